/// <reference lib="esnext.disposable" preserve="true" />
/** A Redis Sentinel. */
import { ArgumentError } from "../error.js";
import { checkCount, checkData } from "../instance.js";
import type { Reply } from "../resp/value.js";
import { ALL, type Data, ask, call, checkObject, checkState, checkText, checkTime, made, outputs, packedArguments, shown } from "./call.js";
import { sentinelError } from "./error.js";
import { checkLines } from "./files.js";
import type { Output } from "./output.js";
import type { Quorum } from "./quorum.js";
import { count, flag, list, millis, object, optional, port, seed, size, text, texts, word } from "../settings.js";
import { type Status, withoutNever } from "./status.js";
import type { Address, Config, ScriptExit } from "./types.js";
import { packedReply } from "../packed.js";
import { Handle, fromOutbox, raw, toInbox } from "./wasm.js";

const u32 = count(0xffff_ffff);
const master = object(
  {
    name: text,
    host: text,
    port,
    quorum: u32,
    downAfter: millis,
    failoverTimeout: millis,
    parallelSyncs: u32,
    masterRebootDownAfter: millis,
    authUser: optional(text),
    authPass: optional(text),
    notificationScript: optional(text),
    clientReconfigScript: optional(text),
    renamedCommands: texts,
  },
  ["name", "host", "port", "quorum"],
);
const timing = object({
  ping: millis,
  info: millis,
  ask: millis,
  publish: millis,
  defaultDownAfter: millis,
  defaultFailoverTimeout: millis,
  tiltTrigger: millis,
  tiltPeriod: millis,
  slaveReconfTimeout: millis,
  minLinkReconnect: millis,
  electionTimeout: millis,
  scriptMaxRuntime: millis,
  scriptRetryDelay: millis,
});
const settings = object(
  {
    id: text,
    seed,
    ip: text,
    port,
    profile: word({ compat: "compat", strict: "strict" }),
    masters: list(master),
    announceIp: optional(text),
    announcePort: optional(port),
    resolveHostnames: flag,
    announceHostnames: flag,
    requirepass: optional(text),
    sentinelUser: optional(text),
    sentinelPass: optional(text),
    denyScriptsReconfig: flag,
    timing,
    trace: flag,
    maxInstances: size,
  },
  ["id", "seed"],
);

/**
 * {@members sentinel::Sentinel} A Redis Sentinel as a state machine without I/O. It interoperates with real sentinels.
 *
 * Report events with its methods. After each call, carry out the outputs of {@link drain} or {@link poll}, in order.
 * Outputs that depend on a durable vote are held back until {@link persisted}. A rejected call throws a `SentinelError`
 * and changes nothing. Times are whole milliseconds of any clock; one that goes backwards triggers TILT mode, as in
 * Redis.
 *
 * It holds WebAssembly memory until `free()` is called or it is garbage-collected.
 */
export class Sentinel {
  readonly #handle: Handle<raw.RawSentinel>;

  /**
   * {@core new}
   *
   * @throws {SentinelError} `invalid_config`
   * @throws {LineError}
   */
  constructor(config: Config, options: { readonly lines?: Iterable<string>; readonly now?: number } = {}) {
    // A clone and a state bring their own.
    if (config instanceof Handle) {
      this.#handle = config;
      return;
    }
    if (typeof options !== "object" || options === null || Symbol.iterator in options) throw new ArgumentError("options must be an object; the call is new Sentinel(config, { lines, now })");
    const { lines = [], now = 0, ...others } = options;
    for (const name of Object.keys(others)) throw new ArgumentError(`${name} is no option; the call is new Sentinel(config, { lines, now })`);
    checkTime(now, "now");
    const json = settings(config, "config");
    const inbox = packedArguments([json, ...checkLines(lines, "lines")], "lines");
    this.#handle = new Handle("Sentinel", () => made(raw.sentinel_of(toInbox(inbox), now), sentinelError));
  }

  /**
   * Makes a sentinel that goes on where the one that gave `state` was, in this release or an earlier one.
   *
   * @throws {SentinelError} `invalid_state`
   */
  static fromState(state: Uint8Array): Sentinel {
    checkState(state);
    return new Sentinel(new Handle("Sentinel", () => made(raw.sentinel_from_state(toInbox(state)), sentinelError)) as never);
  }

  poll(): Output | undefined {
    const sentinel = this.#handle.live;
    return outputs<Output>(() => sentinel.drain(1))[0];
  }

  /** All that there is to do, in order, in one crossing. After a `persist` comes nothing before it is answered: drain until it is empty. */
  drain(): Output[] {
    const sentinel = this.#handle.live;
    return outputs<Output>(() => sentinel.drain(ALL));
  }

  // ---- inputs

  tick(now: number): void {
    const sentinel = this.#handle.live;
    checkTime(now, "now");
    ask(() => sentinel.tick(now));
  }

  connected(link: number): void {
    const sentinel = this.#handle.live;
    checkCount(link, "link");
    call(() => sentinel.connected(link), sentinelError);
  }

  disconnected(link: number): void {
    const sentinel = this.#handle.live;
    checkCount(link, "link");
    call(() => sentinel.disconnected(link), sentinelError);
  }

  /**
   * These bytes came over the connection, in pieces of any size.
   *
   * @throws {SentinelError} `unknown_link`; `unexpected_reply` for more replies than commands.
   * @throws {ProtocolError} for bytes that are no replies. After this and the one before, close the connection and say `disconnected`.
   */
  received(link: number, bytes: Data, now: number): void {
    const sentinel = this.#handle.live;
    checkCount(link, "link");
    checkData(bytes, "bytes");
    checkTime(now, "now");
    call(() => sentinel.received(link, toInbox(bytes), now), sentinelError);
  }

  /**
   * {@core}
   *
   * Use this for values that `quorate/resp` has already decoded. A top-level string counts as a simple string, such as
   * `PONG`.
   *
   * @throws {SentinelError} as {@link received}.
   */
  reply(link: number, reply: Reply, now: number): void {
    const sentinel = this.#handle.live;
    checkCount(link, "link");
    checkTime(now, "now");
    const inbox = packedReply(reply);
    call(() => sentinel.reply(link, toInbox(inbox), now), sentinelError);
  }

  message(link: number, payload: Data, now: number): void {
    const sentinel = this.#handle.live;
    checkCount(link, "link");
    checkData(payload, "payload");
    checkTime(now, "now");
    call(() => sentinel.message(link, toInbox(payload), now), sentinelError);
  }

  accepted(client: number, address: string, now: number): void {
    const sentinel = this.#handle.live;
    checkCount(client, "client");
    checkText(address, "address");
    checkTime(now, "now");
    ask(() => sentinel.accepted(client, toInbox(address), now));
  }

  scriptMissing(path: string): void {
    const sentinel = this.#handle.live;
    checkText(path, "path");
    ask(() => sentinel.script_missing(toInbox(path)));
  }

  cpuUsed(userUs: number, systemUs: number): void {
    const sentinel = this.#handle.live;
    checkCount(userUs, "userUs");
    checkCount(systemUs, "systemUs");
    ask(() => sentinel.cpu_used(userUs, systemUs));
  }

  /** {@core} `client` is any ID that the driver chooses, and `argv` is the command's name and arguments. */
  command(client: number, argv: Iterable<Data>, now: number): void {
    const sentinel = this.#handle.live;
    checkCount(client, "client");
    checkTime(now, "now");
    const inbox = packedArguments(argv, "argv");
    ask(() => sentinel.command(client, toInbox(inbox), now));
  }

  clientClosed(client: number): void {
    const sentinel = this.#handle.live;
    checkCount(client, "client");
    ask(() => sentinel.client_closed(client));
  }

  resolved(host: string, ip: string | undefined, now: number): void {
    const sentinel = this.#handle.live;
    checkText(host, "host");
    if (ip !== undefined) checkText(ip, "ip");
    checkTime(now, "now");
    const inbox = packedArguments(ip === undefined ? [host] : [host, ip], "host");
    ask(() => sentinel.resolved(toInbox(inbox), now));
  }

  /**
   * {@core}
   *
   * @throws {SentinelError} `unknown_script`
   */
  scriptFinished(script: number, exit: ScriptExit, now: number): void {
    const sentinel = this.#handle.live;
    checkCount(script, "script");
    checkTime(now, "now");
    let how: [number, number] = [2, 0];
    if (exit !== "not_started") {
      checkObject(exit, "exit");
      const ended: { readonly code?: number; readonly signal?: number } = exit;
      how = ended.code !== undefined ? [0, ended.code] : [1, ended.signal as number];
      checkCount(how[1], how[0] === 0 ? "exit.code" : "exit.signal", 255);
    }
    call(() => sentinel.script_finished(script, ...how, now), sentinelError);
  }

  /**
   * {@core}
   *
   * @throws {SentinelError} `unknown_ticket`
   */
  persisted(ticket: number): void {
    const sentinel = this.#handle.live;
    checkCount(ticket, "ticket");
    call(() => sentinel.persisted(ticket), sentinelError);
  }

  /**
   * {@core}
   *
   * @throws {SentinelError} `unknown_ticket`
   */
  persistFailed(ticket: number): void {
    const sentinel = this.#handle.live;
    checkCount(ticket, "ticket");
    call(() => sentinel.persist_failed(ticket), sentinelError);
  }

  // ---- questions

  get id(): string {
    const sentinel = this.#handle.live;
    return ask(() => sentinel.id());
  }

  get currentEpoch(): number {
    return this.#handle.live.current_epoch();
  }

  get inTilt(): boolean {
    return this.#handle.live.in_tilt();
  }

  get tickPeriod(): number {
    return this.#handle.live.tick_period();
  }

  checkQuorum(name: string): Quorum | undefined {
    const sentinel = this.#handle.live;
    checkText(name, "name");
    return shown<Quorum | null>(() => sentinel.check_quorum(toInbox(name))) ?? undefined;
  }

  masterAddress(name: string): Address | undefined {
    const sentinel = this.#handle.live;
    checkText(name, "name");
    return shown<Address | null>(() => sentinel.master_address(toInbox(name))) ?? undefined;
  }

  /** {@core} */
  protocol(client: number): 2 | 3 {
    const sentinel = this.#handle.live;
    checkCount(client, "client");
    return ask(() => sentinel.protocol(client)) as 2 | 3;
  }

  status(): Status {
    const sentinel = this.#handle.live;
    return withoutNever(shown<Status>(() => sentinel.status()));
  }

  lines(): string[] {
    const sentinel = this.#handle.live;
    return shown(() => sentinel.lines());
  }

  /** All that it is, for {@link Sentinel.fromState} of this release and later ones. */
  state(): Uint8Array {
    const sentinel = this.#handle.live;
    ask(() => sentinel.state());
    return fromOutbox();
  }

  stateHash(): bigint {
    const sentinel = this.#handle.live;
    return ask(() => sentinel.state_hash());
  }

  /** A sentinel in the same state that goes its own way. */
  clone(): Sentinel {
    const sentinel = this.#handle.live;
    return new Sentinel(new Handle("Sentinel", () => sentinel.copy()) as never);
  }

  /** Gives back the memory that it holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface Sentinel extends Disposable {}
if (Symbol.dispose) Sentinel.prototype[Symbol.dispose] = Sentinel.prototype.free;
