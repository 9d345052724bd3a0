/** Moves bytes between sockets and a world, and lets its time pass. */
import { type Server, type Socket, createServer } from "node:net";
import { MILLISECOND, type World } from "../sim/world.js";

export const HOST = "127.0.0.1";
/** How much time passes in a real millisecond while a guest waits. */
const STRIDE = 100 * MILLISECOND;
/** Milliseconds of silence after which guests are taken to sleep: the world's clock follows the real one then. */
const IDLE = 50;

export class Door {
  readonly ports: number[] = [];
  readonly #listeners: Server[] = [];
  readonly #sockets = new Map<number, Socket>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #last = performance.now();

  constructor(private readonly world: World, private readonly realTime: boolean) {}

  async open(): Promise<void> {
    for (const place of this.world.view().machines.keys()) {
      const listener = createServer((socket) => this.#accept(socket, place + 1));
      this.#listeners.push(listener);
      await new Promise<void>((listens, fails) => listener.on("error", fails).listen(0, HOST, listens));
      this.ports.push(listener.address().port);
    }
    this.world.announce(this.ports);
    this.turn();
  }

  /** Lets time pass as is due, does something to the world, and hands out what came of it. */
  turn(change?: () => void): void {
    if (this.#listeners.length === 0) return change?.();
    const passed = performance.now() - this.#last;
    this.#last += passed;
    if (this.realTime || passed >= IDLE) this.world.serveGuests(Math.round(passed * MILLISECOND), 0);
    let waits = true;
    try {
      change?.();
      waits = this.realTime || this.world.serveGuests(0, STRIDE);
      for (let output = this.world.pollGuests(); output; output = this.world.pollGuests()) {
        if (output.kind === "data") this.#sockets.get(output.link)?.write(output.data);
        if (output.kind === "closed") this.#sockets.get(output.link)?.end();
      }
    } finally {
      if (!this.realTime) this.#last = performance.now();
      clearTimeout(this.#timer);
      // Timers round, and may come early.
      this.#timer = setTimeout(() => this.turn(), waits ? 1 : IDLE + 5);
    }
  }

  close(): void {
    clearTimeout(this.#timer);
    for (const listener of this.#listeners.splice(0)) listener.close();
    for (const socket of this.#sockets.values()) socket.destroy();
    this.#sockets.clear();
  }

  #accept(socket: Socket, machine: number): void {
    this.turn(() => {
      const link = this.world.connect(String(machine));
      this.#sockets.set(link, socket);
      socket.setNoDelay(true).on("error", () => socket.destroy());
      socket.on("data", (data) => this.turn(() => this.world.write(link, data)));
      socket.on("close", () => this.#sockets.delete(link) && this.turn(() => this.world.disconnect(link)));
    });
  }
}
