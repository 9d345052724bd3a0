/// <reference lib="esnext.disposable" preserve="true" />
/**
 * A server of etcd's JSON gateway without its sockets: before a store, or as a proxy before a cluster.
 *
 * @module
 */
import module from "#gateway";
import * as raw from "../pkg/gateway.js";
import { callsOf } from "./call.js";
import { checkText } from "./check.js";
import { OwnedHandle, checkCount, checkData, instanceOf } from "./instance.js";
import { revisionError } from "./revision/error.js";

const instance = instanceOf(raw, "quorate/gateway");
instance.startSync(module());
const { ask, made, checkState } = callsOf(raw, instance);

/** What a {@link Gateway} wants done: connect to a member (from 0 on), write, or close once all is written. */
export type GatewayOutput =
  | { readonly kind: "connect"; readonly link: number; readonly member: number }
  | { readonly kind: "send"; readonly link: number; readonly bytes: Uint8Array }
  | { readonly kind: "close"; readonly link: number };

/** Say {@link accept} for each connection of a client, hand over what is read, {@link tick} at {@link nextTickMs}, and do what {@link drain} says. */
export class Gateway {
  readonly #handle: OwnedHandle<raw.RawGateway>;

  private constructor(make: () => raw.RawGateway) {
    this.#handle = new OwnedHandle(instance, "Gateway", make);
  }

  /** Answers from a copy of a `Store` of `quorate/revision`, as a cluster of one member that clients find at `url`. */
  static ofStore(store: { state(): Uint8Array }, url: string): Gateway {
    const state = store.state();
    checkState(state);
    checkText(url, "url");
    return new Gateway(() => made(raw.gateway_of_store(instance.toInbox(state), url), revisionError));
  }

  /** Answers by asking so many members, each of which may take `timeoutMs`. Serializable reads are cached for `cacheMs`. */
  static ofProxy(members: number, { timeoutMs = 5_000, cacheMs = 1_000 }: { timeoutMs?: number; cacheMs?: number } = {}): Gateway {
    checkCounts({ members, timeoutMs, cacheMs });
    return new Gateway(() => raw.gateway_of_proxy(members, timeoutMs, cacheMs));
  }

  /** A client has connected. Returns what the connection is called. */
  accept(): number {
    return this.#tell({}, (gateway) => gateway.accept());
  }

  /** A connection to a member stands. */
  connected(link: number): void {
    this.#tell({ link }, (gateway) => gateway.connected(link));
  }

  /** Bytes came, in whatever pieces. */
  received(link: number, bytes: Uint8Array | string, now: number): void {
    checkData(bytes, "bytes");
    this.#tell({ link, now }, (gateway) => gateway.received(link, instance.toInbox(bytes), now));
  }

  /** A connection is gone, or did not come about. */
  closed(link: number, now: number): void {
    this.#tell({ link, now }, (gateway) => gateway.closed(link, now));
  }

  /** The clock reads `now`: milliseconds of any clock that does not go back. */
  tick(now: number): void {
    this.#tell({ now }, (gateway) => gateway.tick(now));
  }

  /** When {@link tick} has something to do. */
  get nextTickMs(): number | undefined {
    return this.#handle.live.next_tick_ms();
  }

  /** All that is to be done, in order. */
  drain(): GatewayOutput[] {
    const [gateway, outputs] = [this.#handle.live, [] as GatewayOutput[]];
    for (let kind; (kind = ask(() => gateway.poll())); ) {
      const { link, member } = gateway;
      if (kind === 1) outputs.push({ kind: "connect", link, member });
      else outputs.push(kind === 2 ? { kind: "send", link, bytes: instance.fromOutbox() } : { kind: "close", link });
    }
    return outputs;
  }

  /** Gives its memory back now. */
  free(): void {
    this.#handle.free();
  }

  #tell<T>(counts: Record<string, number>, run: (gateway: raw.RawGateway) => T): T {
    const gateway = this.#handle.live;
    checkCounts(counts);
    return ask(() => run(gateway));
  }
}

export interface Gateway extends Disposable {}
if (Symbol.dispose) Gateway.prototype[Symbol.dispose] = Gateway.prototype.free;

function checkCounts(counts: Record<string, number>): void {
  for (const [name, count] of Object.entries(counts)) checkCount(count, name);
}
