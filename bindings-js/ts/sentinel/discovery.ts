/// <reference lib="esnext.disposable" preserve="true" />
/** How a client of Redis finds the primary and its replicas through sentinels. */
import { checkCount, checkData } from "../instance.js";
import type { Reply } from "../resp/value.js";
import { ALL, type Data, ask, call, checkState, checkText, checkTime, checkWord, made, outputs, packedArguments, refusal, shown } from "./call.js";
import { sentinelError } from "./error.js";
import type { DiscoveryOutput, HandedOut } from "./output.js";
import { type Setting, count, flag, list, millis, object, optional, pair, port, seed, size, text, word } from "../settings.js";
import { type Address, type AddressInit, type DiscoveryConfig, READ_PREFERENCES, type ReadPreference } from "./types.js";
import { packedReply } from "../packed.js";
import { Handle, fromOutbox, raw, toInbox } from "./wasm.js";

const fields = object({ host: text, ip: text, port }, ["host", "port"]);
/** The module finds out whether the host is an IP address. */
const address: Setting = (value, what) => fields(value === null || typeof value !== "object" ? value : { ip: "", ...definite(value as AddressInit) }, what);
const settings = object(
  {
    name: text,
    sentinels: list(address),
    sentinelTimeoutMs: millis,
    nodeTimeoutMs: millis,
    giveUpAfterMs: optional(millis),
    backoffMs: millis,
    maxBackoffMs: millis,
    checkEveryMs: optional(millis),
    listeners: size,
    minOtherSentinels: size,
    learnSentinels: flag,
    maxSentinels: size,
    maxRequests: size,
    stale: word({ last_resort: "LastResort", never: "Never" }),
    nat: list(pair(address, address)),
    weights: list(pair(address, count(0xffff_ffff))),
    seed,
    trace: flag,
  },
  ["name", "sentinels"],
);

/** What is not undefined of it. */
function definite(address: AddressInit): object {
  return Object.fromEntries(Object.entries(address).filter(([, value]) => value !== undefined));
}

/**
 * {@members sentinel::discovery::Discovery} A state machine that finds the primary and its replicas through sentinels,
 * and detects when they change.
 *
 * Call {@link request} before *every* connection, including a reconnect: addresses are never cached. The result,
 * `resolved`, is an open connection to a server that has confirmed its role, and the caller then owns it. Call
 * {@link disconnected} when it ends and {@link refused} when a command on it gets an error, and close it on
 * `invalidate`. After each call, carry out the outputs of {@link drain} or {@link poll} in order, and call {@link tick}
 * at {@link nextTickMs}. Times are milliseconds of a monotonic clock.
 *
 * It holds WebAssembly memory until `free()` is called or it is garbage-collected.
 */
export class Discovery {
  readonly #handle: Handle<raw.RawDiscovery>;

  /** @throws {SentinelError} `invalid_config` */
  constructor(config: DiscoveryConfig) {
    // A clone and a state bring their own.
    if (config instanceof Handle) {
      this.#handle = config;
      return;
    }
    const json = settings(config, "config");
    this.#handle = new Handle("Discovery", () => made(raw.discovery_of(toInbox(json)), sentinelError));
  }

  /**
   * Makes a discovery that goes on where the one that gave `state` was, in this release or an earlier one.
   *
   * @throws {SentinelError} `invalid_state`
   */
  static fromState(state: Uint8Array): Discovery {
    checkState(state);
    return new Discovery(new Handle("Discovery", () => made(raw.discovery_from_state(toInbox(state)), sentinelError)) as never);
  }

  poll(): DiscoveryOutput | undefined {
    const discovery = this.#handle.live;
    return outputs<DiscoveryOutput>(() => discovery.drain(1))[0];
  }

  /** All that there is to do, in order, in one crossing. */
  drain(): DiscoveryOutput[] {
    const discovery = this.#handle.live;
    return outputs<DiscoveryOutput>(() => discovery.drain(ALL));
  }

  // ---- inputs

  /**
   * {@core} Returns the request's ID.
   *
   * @throws {SentinelError} `too_many_requests`
   */
  request(preference: ReadPreference, now: number): number {
    const discovery = this.#handle.live;
    checkWord(preference, READ_PREFERENCES, "preference");
    checkTime(now, "now");
    const request = ask(() => discovery.request(READ_PREFERENCES.indexOf(preference), now));
    if (request < 0) throw sentinelError(refusal());
    return request;
  }

  /**
   * {@core}
   *
   * @throws {SentinelError} `unknown_request`
   */
  cancel(request: number, now: number): void {
    const discovery = this.#handle.live;
    checkCount(request, "request");
    checkTime(now, "now");
    call(() => discovery.cancel(request, now), sentinelError);
  }

  connected(link: number, now: number): void {
    const discovery = this.#handle.live;
    checkCount(link, "link");
    checkTime(now, "now");
    call(() => discovery.connected(link, now), sentinelError);
  }

  disconnected(link: number, now: number): void {
    const discovery = this.#handle.live;
    checkCount(link, "link");
    checkTime(now, "now");
    call(() => discovery.disconnected(link, now), sentinelError);
  }

  /**
   * These bytes came over the connection, in pieces of any size; not over one that was handed out.
   *
   * @throws {SentinelError} `unknown_link`; `unexpected_reply` for more replies than commands.
   * @throws {ProtocolError} for bytes that are no replies. After this and the one before, close the connection and say `disconnected`.
   */
  received(link: number, bytes: Data, now: number): void {
    const discovery = this.#handle.live;
    checkCount(link, "link");
    checkData(bytes, "bytes");
    checkTime(now, "now");
    call(() => discovery.received(link, toInbox(bytes), now), sentinelError);
  }

  /**
   * {@core} Use this for values that `quorate/resp` has already decoded.
   *
   * @throws {SentinelError} as {@link received}.
   */
  reply(link: number, reply: Reply, now: number): void {
    const discovery = this.#handle.live;
    checkCount(link, "link");
    checkTime(now, "now");
    const inbox = packedReply(reply);
    call(() => discovery.reply(link, toInbox(inbox), now), sentinelError);
  }

  message(link: number, channel: string, payload: Data, now: number): void {
    const discovery = this.#handle.live;
    checkCount(link, "link");
    checkText(channel, "channel");
    checkTime(now, "now");
    const inbox = packedArguments([channel, payload], "message");
    call(() => discovery.message(link, toInbox(inbox), now), sentinelError);
  }

  refused(link: number, error: Data, now: number): boolean {
    const discovery = this.#handle.live;
    checkCount(link, "link");
    checkData(error, "error");
    checkTime(now, "now");
    const answer = ask(() => discovery.refused(link, toInbox(error), now));
    if (answer > 1) throw sentinelError(refusal());
    return answer === 1;
  }

  tick(now: number): void {
    const discovery = this.#handle.live;
    checkTime(now, "now");
    ask(() => discovery.tick(now));
  }

  // ---- questions

  primary(): Address | undefined {
    const discovery = this.#handle.live;
    return shown<Address | null>(() => discovery.primary()) ?? undefined;
  }

  sentinels(): Address[] {
    const discovery = this.#handle.live;
    return shown(() => discovery.sentinels());
  }

  handedOut(): HandedOut[] {
    const discovery = this.#handle.live;
    const list = shown<[HandedOut["link"], Address, HandedOut["role"]][]>(() => discovery.handed_out());
    return list.map(([link, address, role]) => ({ link, address, role }));
  }

  get nextTickMs(): number | undefined {
    const at = this.#handle.live.next_tick_ms();
    return Number.isNaN(at) ? undefined : at;
  }

  /** All that it is, for {@link Discovery.fromState} of this release and later ones. */
  state(): Uint8Array {
    const discovery = this.#handle.live;
    ask(() => discovery.state());
    return fromOutbox();
  }

  stateHash(): bigint {
    const discovery = this.#handle.live;
    return ask(() => discovery.state_hash());
  }

  /** A discovery in the same state that goes its own way. */
  clone(): Discovery {
    const discovery = this.#handle.live;
    return new Discovery(new Handle("Discovery", () => discovery.copy()) as never);
  }

  /** Gives back the memory that it holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface Discovery extends Disposable {}
if (Symbol.dispose) Discovery.prototype[Symbol.dispose] = Discovery.prototype.free;
