/// <reference lib="esnext.disposable" preserve="true" />
/**
 * A server of etcd's JSON gateway without its sockets: before a store, or as a proxy before a cluster.
 *
 * @module
 */
import { gateway as module } from "#gateway";
import * as raw from "../pkg/gateway.js";
import { callsOf } from "./call.js";
import { checkText } from "./check.js";
import { ArgumentError } from "./error.js";
import { OwnedHandle, checkCount, checkData, instanceOf } from "./instance.js";
import { revisionError } from "./revision/error.js";
import { withoutSecrets } from "./secrets.js";

const instance = instanceOf(raw, "quorate/gateway");
instance.startSync(module());
const { ask, made, checkState } = callsOf(raw, instance);

/**
 * {@core revision::gateway::Output}
 *
 * `connect` opens a connection to a member, by index from 0. `close` takes effect after all pending bytes are written.
 */
export type GatewayOutput =
  | { readonly kind: "connect"; readonly link: number; readonly member: number }
  | { readonly kind: "send"; readonly link: number; readonly bytes: Uint8Array }
  | { readonly kind: "close"; readonly link: number };

/**
 * {@summary revision::gateway::Gateway}
 *
 * Call {@link accept} for each client connection, pass incoming bytes to {@link received}, call {@link tick} at {@link nextTickMs},
 * and carry out the outputs of {@link drain}.
 */
export class Gateway {
  readonly #handle: OwnedHandle<raw.RawGateway>;

  private constructor(make: () => raw.RawGateway) {
    this.#handle = new OwnedHandle(instance, "Gateway", make);
  }

  /** {@core} It uses a copy of `store`, a `Store` of `quorate/revision`. */
  static ofStore(store: { state(): Uint8Array }, url: string): Gateway {
    const state = store.state();
    checkState(state);
    checkText(url, "url");
    return new Gateway(() => made(raw.gateway_of_store(instance.toInbox(state), url), revisionError));
  }

  /**
   * Creates a proxy for the members at `memberUrls`. Each request has its member's host and path prefix.
   * The member list names `url`, the gateway's own client URL. A member may take `timeoutMs`. Serializable reads are cached for `cacheMs`.
   *
   * It refuses web pages, and any host name but `localhost` and that of `url`, unless `allow` has that origin or name.
   */
  static ofProxyAt(url: string, memberUrls: readonly string[], { timeoutMs = 5_000, cacheMs = 1_000, allow = [] }: { timeoutMs?: number; cacheMs?: number; allow?: readonly string[] } = {}): Gateway {
    checkText(url, "url");
    checkCounts({ timeoutMs, cacheMs });
    if (!Array.isArray(memberUrls) || !memberUrls.every((member) => typeof member === "string" && /^\S+$/u.test(member))) {
      throw new ArgumentError("memberUrls must be an array of URLs");
    }
    if (!Array.isArray(allow) || !allow.every((name) => typeof name === "string")) throw new ArgumentError("allow must be an array of origins and host names");
    const gateway = new Gateway(() => raw.gateway_of_proxy_at(url, memberUrls.join("\n"), timeoutMs, cacheMs));
    for (const name of allow) gateway.#tell({}, (proxy) => proxy.allow(name));
    return gateway;
  }

  /** {@core} */
  accept(): number {
    return this.#tell({}, (gateway) => gateway.accept());
  }

  /** {@core} */
  connected(link: number): void {
    this.#tell({ link }, (gateway) => gateway.connected(link));
  }

  /** {@core} */
  received(link: number, bytes: Uint8Array | string, now: number): void {
    checkData(bytes, "bytes");
    this.#tell({ link, now }, (gateway) => gateway.received(link, instance.toInbox(bytes), now));
  }

  /** {@core} */
  closed(link: number, now: number): void {
    this.#tell({ link, now }, (gateway) => gateway.closed(link, now));
  }

  /** {@core} */
  tick(now: number): void {
    this.#tell({ now }, (gateway) => gateway.tick(now));
  }

  /** {@core} */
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
    return withoutSecrets(outputs);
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
