/** What all handles of a client know of its connections, and the events that node-redis' programs expect. */
import { EventEmitter } from "node:events";
import { ClientError } from "./error.js";
import { Reconnector } from "./reconnector.js";
import type { ClientEvent } from "./reports.js";

/** The events of a client, with their arguments. */
export interface ClientEvents {
  /** The first connection, or the first after a failed attempt, is established. */
  connect: [];
  /** Follows `connect`. */
  ready: [];
  /** A connection attempt failed while no data server was connected, or a listener's subscription cannot resume. */
  error: [error: Error];
  /** Follows the `error` of a connection attempt. */
  reconnecting: [];
  /** The client was closed. */
  end: [];
}

/** @internal */
export class Status {
  readonly events = new EventEmitter();
  state: "new" | "open" | "closed" = "new";
  wasConnected = false;
  reconnector = new Reconnector((signal) => this.#probe(signal));
  /** Whether the URL has addresses to spare, so that the failure of one says nothing about the others. */
  readonly #hasSpares: boolean;
  readonly #ping: (signal: AbortSignal) => Promise<unknown>;
  #isConnected = false;
  /** The established connections to data servers. */
  #connections = 0;

  constructor(url: string, ping: (signal: AbortSignal) => Promise<unknown>) {
    this.#hasSpares = /^\w+-(sentinel|cluster):/i.test(url);
    this.#ping = ping;
  }

  emit<Name extends keyof ClientEvents>(event: Name, ...values: ClientEvents[Name]): boolean {
    return this.events.listenerCount(event) > 0 && this.events.emit(event, ...values);
  }

  reopen(): void {
    this.reconnector = new Reconnector((signal) => this.#probe(signal));
    this.state = "new";
    this.#isConnected = false;
    this.#connections = 0;
  }

  /** Returns whether another attempt is needed. */
  async #probe(signal: AbortSignal): Promise<boolean> {
    try {
      await this.#ping(signal);
      return false;
    } catch (error) {
      return !signal.aborted && this.reportFailure(error);
    }
  }

  /** Emits the failure of a first attempt, unless its event has done so. Returns whether waiting may help. */
  reportFailure(error: unknown): boolean {
    if (!(error instanceof ClientError) || error.code === "closed") return false;
    if (this.#hasSpares && !this.wasConnected) this.#emitOutage(error.message);
    return error.code !== "refused";
  }

  #emitOutage(message: string): void {
    this.#isConnected = false;
    this.emit("error", new ClientError("unreachable", message));
    this.emit("reconnecting");
  }

  translate({ kind, level, message }: ClientEvent): void {
    this.#connections += Number(kind === "connect") - Number(kind === "disconnect");
    if (kind === "connect" && !this.#isConnected) {
      this.#isConnected = true;
      this.wasConnected = true;
      if (this.state === "new" && this.reconnector.isRunning) this.state = "open";
      this.emit("connect");
      this.emit("ready");
    } else if (this.#connections > 0) {
      return;
    } else if (kind === "connect_failed" && (this.wasConnected || !this.#hasSpares)) {
      this.#emitOutage(message);
    } else if (kind === "disconnect" && level === "warning" && this.state === "open") {
      this.reconnector.start();
    }
  }
}
