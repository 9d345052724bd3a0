/** Moves bytes between real sockets and a simulated world, and advances the world's clock. */
import { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { performance } from "node:perf_hooks";
import * as timers from "node:timers";
import { raw } from "../sim/wasm.js";
import { MILLISECOND, type World, ask, shown } from "../sim/world.js";
import { GrpcConnection, type Link, PREFACE, type Receiver } from "./grpc.js";
import { Port } from "./port.js";

// Test runners replace the global timers with fake ones, which would stop the servers too.
export const { setTimeout, clearTimeout } = timers;
export const readClock = performance.now.bind(performance);

export class Listener {
  readonly #world: World;
  readonly #mayLead: boolean;
  readonly #ports: Port[] = [];
  readonly #speaksGrpc: boolean;
  /** The earlier ports of machines, which stay reserved so that a stale client reaches no other world. */
  readonly #oldPorts: Port[] = [];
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
    for (const port of [...this.#ports, ...this.#oldPorts]) port.close();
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
    for (let machine; (machine = ask(() => raw.take_readdressed(world.raw)));)
      this.#readdress(machine).catch(console.error);
    const down = world.downMachines();
    for (const [index, port] of this.#ports.entries()) port.setListening(!down.includes(index + 1));
    this.#updateSilence();
    for (let output = world.pollGuests(); output; output = world.pollGuests()) {
      if (output.kind === "data") this.#send(output.link, output.data);
      if (output.kind === "closed") this.#end(output.link);
    }
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => {
        this.withWorld(() => undefined);
      },
      Math.ceil(sleep / MILLISECOND),
    );
  }

  #send(link: number, data: Uint8Array): void {
    const socket = this.#socketOf(link);
    if (socket && ask(() => raw.exceeds_output_limit(this.#world.raw, link, socket.writableLength + data.length)))
      socket.destroy();
    else this.#receivers.get(link)?.write(data);
    if (socket && this.#speaksGrpc) this.#reportUnsent(link, socket);
  }

  #reportUnsent(link: number, socket: Socket): void {
    ask(() => {
      raw.report_unsent(this.#world.raw, link, socket.writableLength);
    });
  }

  #end(link: number): void {
    const socket = this.#socketOf(link);
    if (ask(() => raw.take_reset(this.#world.raw, link)) && socket) socket.resetAndDestroy();
    else this.#receivers.get(link)?.end();
  }

  #socketOf(link: number): Socket | undefined {
    const receiver = this.#receivers.get(link) as Socket;
    return this.#sockets.has(receiver) ? receiver : undefined;
  }

  async #readdress(machine: number): Promise<void> {
    const port = await this.#ports[machine - 1]?.openAnother();
    if (!port || !this.#isOpen) return port?.close();
    this.#oldPorts.push(...this.#ports.splice(machine - 1, 1, port));
    this.#oldPorts.at(-1)?.setListening(false);
    this.withWorld(() => {
      this.#world.announce(this.ports);
    });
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
    socket.on("data", (data: Uint8Array) => {
      if (!this.#isOpen || ask(() => raw.is_half_open(this.#world.raw, link.number))) return;
      if (start) {
        data = start = Buffer.concat([start, data]);
        const matches = start.subarray(0, PREFACE.length).every((byte, index) => byte === PREFACE[index]);
        if (matches && start.length < PREFACE.length) return;
        start = undefined;
        if (matches)
          this.#grpc.set((grpc = new GrpcConnection(socket, (call) => this.#connect(machine, call))), machine);
        this.#updateSilence();
      }
      if (grpc) grpc.received(data);
      else link.write(data);
    });
    socket.on("drain", () => {
      if (!this.#isOpen || !this.#speaksGrpc) return;
      this.withWorld(() => {
        this.#reportUnsent(link.number, socket);
      });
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
      number: link,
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
