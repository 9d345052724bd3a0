/** Moves bytes between real sockets and a simulated world, and advances the world's clock. */
import { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { raw } from "../sim/wasm.js";
import { MILLISECOND, type World, shown } from "../sim/world.js";
import { GrpcConnection, type Link, PREFACE, type Receiver } from "./grpc.js";
import { Port } from "./port.js";

// Test runners replace the global timers with fake ones, which would stop the servers too.
const { setTimeout, clearTimeout } = globalThis;
const readClock = performance.now.bind(performance);

export class Listener {
  readonly #world: World;
  readonly #mayLead: boolean;
  readonly #ports: Port[] = [];
  readonly #speaksGrpc: boolean;
  readonly #sockets = new Set<Socket>();
  /** Where the output of each of the world's connections goes: to a socket, or to a gRPC call. */
  readonly #receivers = new Map<number, Receiver>();
  /** The machine of each HTTP/2 connection. */
  readonly #grpc = new Map<GrpcConnection, number>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** The real time in microseconds at which the world's clock was last advanced. */
  #clock = 0;
  #isOpen = false;

  constructor(world: World, realTime: boolean, speaksGrpc: boolean) {
    this.#world = world;
    this.#speaksGrpc = speaksGrpc;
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
    for (const socket of this.#sockets) socket.destroy();
    this.#receivers.clear();
    this.#grpc.clear();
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
    this.#updateSilence();
    for (let output = world.pollGuests(); output; output = world.pollGuests()) {
      if (output.kind === "data") this.#receivers.get(output.link)?.write(output.data);
      if (output.kind === "closed") this.#receivers.get(output.link)?.end();
    }
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.withWorld(() => undefined);
    }, Math.ceil(sleep / MILLISECOND));
  }

  #updateSilence(): void {
    if (this.#grpc.size === 0) return;
    const silent = shown<number[]>(() => {
      raw.silent_machines(this.#world.raw);
    });
    for (const [connection, machine] of this.#grpc) connection.setSilent(silent.includes(machine));
  }

  #accept(socket: Socket, machine: number): void {
    this.#sockets.add(socket);
    const link = this.#connect(machine, socket);
    let grpc: GrpcConnection | undefined;
    /** The bytes so far, while they may be HTTP/2's preface. */
    let start: Uint8Array | undefined = this.#speaksGrpc ? new Uint8Array() : undefined;
    socket.on("data", (data) => {
      if (start) {
        data = start = Buffer.concat([start, data]);
        const matches = start.subarray(0, PREFACE.length).every((byte, index) => byte === PREFACE[index]);
        if (matches && start.length < PREFACE.length) return;
        start = undefined;
        if (matches) this.#grpc.set((grpc = new GrpcConnection(socket, (call) => this.#connect(machine, call))), machine);
        this.#updateSilence();
      }
      if (grpc) grpc.received(data);
      else link.write(data);
    });
    socket.on("close", () => {
      this.#sockets.delete(socket);
      if (grpc) this.#grpc.delete(grpc);
      link.close();
    });
  }

  /** Opens a connection to a machine. Once it or the listener is closed, its input is dropped. */
  #connect(machine: number, receiver: Receiver): Link {
    const world = this.#world;
    const link = this.withWorld(() => {
      if (!this.#isOpen) return 0;
      const link = world.connect(String(machine));
      this.#receivers.set(link, receiver);
      return link;
    });
    return {
      write: (data) => {
        if (!this.#receivers.has(link)) return;
        this.withWorld(() => {
          world.write(link, data);
        });
      },
      close: () => {
        if (!this.#receivers.delete(link)) return;
        this.withWorld(() => {
          world.disconnect(link);
        });
      },
    };
  }
}
