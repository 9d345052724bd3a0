/** Moves bytes between real sockets and a simulated world, and advances the world's clock. */
import type { Socket } from "node:net";
import { MILLISECOND, type World } from "../sim/world.js";
import { Port } from "./port.js";

// Test runners replace the global timers with fake ones, which would stop the servers too.
const { setTimeout, clearTimeout } = globalThis;
const readClock = performance.now.bind(performance);

export class Listener {
  readonly #world: World;
  readonly #mayLead: boolean;
  readonly #ports: Port[] = [];
  readonly #sockets = new Map<number, Socket>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** The real time in microseconds at which the world's clock was last advanced. */
  #clock = 0;
  #isOpen = false;

  constructor(world: World, realTime: boolean) {
    this.#world = world;
    this.#mayLead = !realTime;
  }

  get ports(): number[] {
    return this.#ports.map(({ number }) => number);
  }

  /** Listens for each machine on its entry of `ports`, or on a free port if that is 0. */
  async open(ports: readonly number[]): Promise<void> {
    // A client of a fixed port may connect before the other ports are ready.
    const early: (() => void)[] = [];
    try {
      for (const [index, number] of ports.entries()) {
        const port = new Port((socket) => {
          socket.setNoDelay(true).on("error", () => socket.destroy());
          const accept = (): void => {
            this.#accept(socket, index + 1);
          };
          if (this.#isOpen) accept();
          else early.push(accept);
        });
        this.#ports.push(port);
        await port.open(number);
      }
      this.#world.announce(this.ports);
      this.#world.act(`guest 0 set date ${String(Date.now() + 1)}`);
      this.#clock = Math.round(readClock() * MILLISECOND);
      this.#isOpen = true;
    } finally {
      for (const accept of early) accept();
    }
    this.withWorld(() => undefined);
  }

  /** Advances the world's clock, calls `use`, and sends the world's output to the guests. */
  withWorld<T>(use: () => T): T {
    if (!this.#isOpen) return use();
    this.#keepTime(false);
    try {
      return use();
    } finally {
      this.#respond();
    }
  }

  close(): void {
    this.#isOpen = false;
    clearTimeout(this.#timer);
    for (const port of this.#ports) port.close();
    for (const socket of this.#sockets.values()) socket.destroy();
    this.#sockets.clear();
  }

  #keepTime(mayLead: boolean): number {
    const before = this.#clock;
    this.#clock = Math.round(readClock() * MILLISECOND);
    return this.#world.keepTime(this.#clock - before, mayLead);
  }

  #respond(): void {
    const world = this.#world;
    const sleep = this.#keepTime(this.#mayLead);
    const down = world.downMachines();
    for (const [index, port] of this.#ports.entries()) port.setListening(!down.includes(index + 1));
    for (let output = world.pollGuests(); output; output = world.pollGuests()) {
      if (output.kind === "data") this.#sockets.get(output.link)?.write(output.data);
      if (output.kind === "closed") this.#sockets.get(output.link)?.end();
    }
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.withWorld(() => undefined);
    }, Math.ceil(sleep / MILLISECOND));
  }

  #accept(socket: Socket, machine: number): void {
    const world = this.#world;
    const link = this.withWorld(() => {
      const link = world.connect(String(machine));
      this.#sockets.set(link, socket);
      return link;
    });
    socket.on("data", (data) => {
      this.withWorld(() => {
        world.write(link, data);
      });
    });
    socket.on("close", () => {
      if (!this.#sockets.delete(link)) return;
      this.withWorld(() => {
        world.disconnect(link);
      });
    });
  }
}
