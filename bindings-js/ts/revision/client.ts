/// <reference lib="esnext.disposable" preserve="true" />
/** What clients of etcd do, without the connections. */
import { checkWord } from "../check.js";
import { isBytes } from "../error.js";
import { checkCount, checkData } from "../instance.js";
import { ALL, ask, call, checkState, left, made, packedArguments, put } from "./call.js";
import { type Codec, checkInt, intOr, list, octets, optional, struct } from "./codec.js";
import { type SnowflakeConfig, layout } from "./snowflake.js";
import { type ClientOutput, type StoreOutput, clientOutputs, storeOutputs } from "./output.js";
import * as types from "./types.js";
import { Handle, fromOutbox, raw, toInbox } from "./wasm.js";

/**
 * {@core revision::client::Client}
 *
 * Call {@link drain} until it is empty, and carry out the outputs. Send each `call`, and pass its response to
 * {@link answer}. Open a stream for each `watch`, and pass its lines to {@link watched}. Call {@link tick} at
 * {@link nextTickMs}. Times are milliseconds of any monotonic clock.
 *
 * It holds WebAssembly memory until `free()` is called or it is garbage-collected.
 */
export abstract class Client {
  /** @internal */
  readonly handle: Handle<raw.RawClient>;

  /** @internal */
  protected constructor(name: string, make: Handle<raw.RawClient> | (() => raw.RawClient)) {
    this.handle = make instanceof Handle ? make : new Handle(name, make);
  }

  /** @internal The machine of a lock or a candidate: by the number of a lease, or in place of a session, which is a part of it then. */
  protected static byLease(name: types.Data, lease: types.Int | Session, of: ByLease): Handle<raw.RawClient> | (() => raw.RawClient) {
    if (!(lease instanceof Session)) return placeOf(name, lease, of.number);
    checkData(name, "name");
    const { handle } = lease as Client;
    const session = handle.live;
    call(() => of.session(session, toInbox(name)));
    return handle;
  }

  /**
   * Makes a client that goes on where the one that gave `state` was, of the same class, in this release or an earlier one.
   *
   * @throws {RevisionError} `invalid_state`
   */
  static fromState(state: Uint8Array): AnyClient {
    checkState(state);
    return clientOf(new Handle("Client", () => made(raw.client_from_state(toInbox(state)))));
  }

  /**
   * {@core}
   *
   * `body` is the gateway's response body, whatever the HTTP status, or `undefined` if the connection failed or timed
   * out.
   *
   * @throws {RevisionError} `invalid_message` if `body` is not a gateway response; pass `undefined` then.
   */
  answer(id: number, body: types.Data | undefined, now: number): void {
    const client = this.handle.live;
    checkCount(id, "id");
    checkCount(now, "now");
    if (body === undefined) return ask(() => client.lost(id, now));
    checkData(body, "body");
    call(() => client.answer(id, toInbox(body), now));
  }

  /**
   * {@core}
   *
   * `news` is a line of the gateway's stream, or a response from a {@link Store}.
   *
   * @throws {RevisionError} `invalid_message` for a malformed line; the watch is then lost.
   */
  watched(news: types.Data | types.WatchResponse, now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    if (typeof news === "string" || isBytes(news)) return call(() => client.watched(toInbox(news), now));
    const length = put(types.watchResponse, news, "news");
    call(() => client.news(length, now));
  }

  watchLost(now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    ask(() => client.watch_lost(now));
  }

  tick(now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    ask(() => client.tick(now));
  }

  get nextTickMs(): number | undefined {
    const at = this.handle.live.next_tick_ms();
    return Number.isNaN(at) ? undefined : at;
  }

  /** @internal */
  protected wait(patienceMs: number): void {
    const client = this.handle.live;
    checkCount(patienceMs, "patienceMs");
    ask(() => client.set_patience_ms(patienceMs));
  }

  poll(): ClientOutput | undefined {
    const client = this.handle.live;
    ask(() => client.drain(1));
    return left(clientOutputs)[0];
  }

  /** All that there is to do, in order, in one crossing. */
  drain(): ClientOutput[] {
    const client = this.handle.live;
    ask(() => client.drain(ALL));
    return left(clientOutputs);
  }

  get needsToken(): boolean {
    return this.handle.live.needs_token();
  }

  /** All that it is, for {@link Client.fromState} of this release and later ones. */
  state(): Uint8Array {
    const client = this.handle.live;
    ask(() => client.state());
    return fromOutbox();
  }

  stateHash(): bigint {
    const client = this.handle.live;
    return ask(() => client.state_hash());
  }

  /** A client in the same state that goes its own way. */
  clone(): this {
    const client = this.handle.live;
    return clientOf(new Handle("Client", () => client.copy())) as this;
  }

  /** Gives back the memory that it holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface Client extends Disposable {}
if (Symbol.dispose) Client.prototype[Symbol.dispose] = Client.prototype.free;

// What the constructors make; a clone and a state bring their own.

function of<T>(codec: Codec<T>, config: T, make: (length: number) => raw.RawClient | undefined): () => raw.RawClient {
  const length = put(codec, config, "config");
  return () => made(make(length));
}

/** How something is made that is held by a lease. */
interface ByLease {
  readonly number: (length: number, lease: bigint) => raw.RawClient | undefined;
  readonly session: (session: raw.RawClient, length: number) => boolean;
}

const MUTEX: ByLease = { number: raw.mutex_of, session: (session, length) => session.become_mutex(length) };
const ELECTION: ByLease = { number: raw.election_of, session: (session, length) => session.become_election(length) };

/** After how many milliseconds without news who waits looks for itself. */
const PATIENCE_MS = 30_000;

function placeOf(name: types.Data, lease: types.Int, make: ByLease["number"]): () => raw.RawClient {
  checkData(name, "name");
  const id = BigInt(checkInt(lease, "lease"));
  return () => made(make(toInbox(name), id));
}

function stmOf(isolation: Isolation): () => raw.RawClient {
  checkWord(isolation, ISOLATIONS, "isolation");
  return () => raw.stm_of(ISOLATIONS.indexOf(isolation));
}

function question<T>(run: () => void, codec: Codec<T>): T {
  ask(run);
  return left(codec);
}

/** {@core revision::client::Session} For its holder, it ends before the lease can expire on the server. */
export class Session extends Client {
  constructor(config: types.SessionConfig = {}) {
    super("Session", config instanceof Handle ? config : of(types.sessionConfig, config, raw.session_of));
  }

  start(now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    ask(() => client.start(now));
  }

  close(now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    ask(() => client.close(now));
  }

  get lease(): types.Int {
    const lease = this.handle.live.lease();
    return lease <= Number.MAX_SAFE_INTEGER && lease >= -Number.MAX_SAFE_INTEGER ? Number(lease) : lease;
  }

  get validUntilMs(): number {
    return this.handle.live.valid_until_ms();
  }

  isValid(now: number): boolean {
    const client = this.handle.live;
    checkCount(now, "now");
    return ask(() => client.is_valid(now));
  }
}

/**
 * {@summary revision::client::Mutex} It emits `held`, `released` or `failed`. The protected resource must check the
 * fencing token, because a holder may not know yet that it lost the lock.
 *
 * A lock that is given a {@link Session} owns it: it starts the session, keeps it alive, ends it, and reports if it
 * expires. Several locks can instead share a lease by its ID, once the session has emitted `started`. Call
 * {@link sessionEnded} on each when that session ends.
 */
export class Mutex extends Client {
  /**
   * `patienceMs` is after how long without news it looks whether it is its turn: its watch may be dead.
   *
   * @throws {RevisionError} `no_lease` for lease 0, which a session has that has not started; `no_session` for one that is a part of a lock already.
   */
  constructor(name: types.Data, lease: types.Int | Session, patienceMs: number = PATIENCE_MS) {
    super("Mutex", name instanceof Handle ? name : Client.byLease(name, lease, MUTEX));
    if (!(name instanceof Handle)) this.wait(patienceMs);
  }

  lock(): void {
    const client = this.handle.live;
    ask(() => client.lock());
  }

  /** Takes the lock if nobody has it; else says `failed` with the code `locked`. */
  tryLock(): void {
    const client = this.handle.live;
    ask(() => client.try_lock());
  }

  unlock(): void {
    const client = this.handle.live;
    ask(() => client.leave());
  }

  sessionEnded(): void {
    const client = this.handle.live;
    ask(() => client.session_ended());
  }

  get isHeld(): boolean {
    return this.handle.live.is_first();
  }

  get key(): Uint8Array {
    const client = this.handle.live;
    ask(() => client.key());
    return fromOutbox();
  }

  guard(): types.Compare {
    const client = this.handle.live;
    return question(() => client.guard(), types.compare);
  }
}

/** {@core revision::client::Election} It emits `elected`, `proclaimed`, `resigned`, `not_leader` or `failed`. */
export class Election extends Client {
  /** As {@link Mutex}. */
  constructor(name: types.Data, lease: types.Int | Session, patienceMs: number = PATIENCE_MS) {
    super("Election", name instanceof Handle ? name : Client.byLease(name, lease, ELECTION));
    if (!(name instanceof Handle)) this.wait(patienceMs);
  }

  /** {@core} */
  static resume(leader: types.LeaderKey): Election {
    const length = put(types.leaderKey, leader, "leader");
    return new Election(new Handle("Election", () => made(raw.election_resumed(length))) as never, 0);
  }

  campaign(value: types.Data): void {
    const client = this.handle.live;
    checkData(value, "value");
    ask(() => client.campaign(toInbox(value)));
  }

  proclaim(value: types.Data): void {
    const client = this.handle.live;
    checkData(value, "value");
    ask(() => client.proclaim(toInbox(value)));
  }

  resign(): void {
    const client = this.handle.live;
    ask(() => client.leave());
  }

  sessionEnded(): void {
    const client = this.handle.live;
    ask(() => client.session_ended());
  }

  get isLeader(): boolean {
    return this.handle.live.is_first();
  }

  get leaderKey(): types.LeaderKey {
    const client = this.handle.live;
    return question(() => client.leader_key(), types.leaderKey);
  }

  guard(): types.Compare {
    const client = this.handle.live;
    return question(() => client.guard(), types.compare);
  }
}

/** {@core revision::client::Observer} It emits `leader`. */
export class Observer extends Client {
  /** {@core new} */
  constructor(name: types.Data) {
    super("Observer", name instanceof Handle ? name : placeOf(name, 0, raw.observer_of));
  }
}

const ISOLATIONS = ["serializable_snapshot", "serializable", "repeatable_reads", "read_committed"] as const;
/** {@core revision::client::Isolation} */
export type Isolation = (typeof ISOLATIONS)[number];

/** {@core revision::client::Stm} It emits `answered`, `committed`, `conflict`, `unknown` or `failed`. */
export class Stm extends Client {
  /** {@core new} */
  constructor(isolation: Isolation = "serializable_snapshot") {
    super("Stm", (isolation as unknown) instanceof Handle ? (isolation as never) : stmOf(isolation));
  }

  /**
   * {@core} The result is `null` if the key does not exist, and `undefined` while it is being fetched: read it again
   * after `answered`.
   */
  read(key: types.Data): Uint8Array | null | undefined {
    const client = this.handle.live;
    checkData(key, "key");
    const found = ask(() => client.read(toInbox(key)));
    if (found === 0) return undefined;
    return found === 1 ? null : fromOutbox();
  }

  write(key: types.Data, value: types.Data, lease: types.Int = 0): void {
    const client = this.handle.live;
    const id = BigInt(checkInt(lease, "lease"));
    const inbox = packedArguments([key, value], "write");
    ask(() => client.write(toInbox(inbox), id));
  }

  delete(key: types.Data): void {
    const client = this.handle.live;
    checkData(key, "key");
    ask(() => client.delete(toInbox(key)));
  }

  /** The keys of a range with their values, in order; `undefined` if it has to be asked for first. It is a conflict if one comes, goes or changes. */
  readRange(key: types.Data, rangeEnd: types.Data): { key: Uint8Array; value: Uint8Array }[] | undefined {
    const [client, inbox] = [this.handle.live, packedArguments([key, rangeEnd], "range")];
    const pairs = list(struct<{ key: Uint8Array; value: Uint8Array }>({ key: octets, value: octets }));
    return question(() => client.read_range(toInbox(inbox)), optional(pairs)) ?? undefined;
  }

  deleteRange(key: types.Data, rangeEnd: types.Data): void {
    const [client, inbox] = [this.handle.live, packedArguments([key, rangeEnd], "range")];
    ask(() => client.delete_range(toInbox(inbox)));
  }

  commit(): void {
    const client = this.handle.live;
    ask(() => client.commit());
  }
}

/** {@core revision::client::WatchTracker} It emits `changed`, `progress`, `relisting`, `restarted` or `failed`. */
export class WatchTracker extends Client {
  /** {@core new} */
  constructor(config: types.TrackerConfig) {
    super("WatchTracker", config instanceof Handle ? config : of(types.trackerConfig, config, raw.tracker_of));
  }

  startAt(revision: number): void {
    checkCount(revision, "revision");
    const client = this.handle.live;
    ask(() => client.start_at(revision));
  }

  get revision(): number {
    return this.handle.live.revision();
  }

  get isLive(): boolean {
    return this.handle.live.is_live();
  }
}

/** {@core revision::client::WatchCache} */
export class WatchCache extends Client {
  constructor(config: types.CacheConfig) {
    super("WatchCache", config instanceof Handle ? config : of(types.cacheConfig, config, raw.cache_of));
  }

  /**
   * Reads the copy, as {@link Store.range}.
   *
   * @throws {RevisionError} as there.
   */
  range(request: types.RangeRequest): types.RangeResponse {
    const client = this.handle.live;
    const length = put(types.rangeRequest, request, "request");
    call(() => client.range(length));
    return left(types.rangeResponse);
  }

  /** Up to which revision of etcd's the copy goes. */
  get revision(): number {
    return this.handle.live.revision();
  }

  /** {@core revision::client::WatchTracker::heard_ms} */
  get heardMs(): number {
    return this.handle.live.heard_ms();
  }

  /** Makes a watch on the copy, as {@link Store.watch}. What it is told comes from {@link drainWatches}. */
  watch(stream: number, request: types.WatchCreateRequest): void {
    const client = this.handle.live;
    checkCount(stream, "stream");
    const length = put(types.watchRequest, request, "request");
    call(() => client.watch(stream, length));
  }

  /** {@core} */
  closeStream(stream: number): void {
    const client = this.handle.live;
    checkCount(stream, "stream");
    ask(() => client.close_stream(stream));
  }

  /** What the watches on the copy are told. */
  drainWatches(): StoreOutput[] {
    const client = this.handle.live;
    return question(() => client.drain_watches(), storeOutputs);
  }

  /** {@core} */
  refresh(): void {
    const client = this.handle.live;
    ask(() => client.refresh());
  }
}

/** {@core revision::client::Worker} No ID is repeated, even with clock jumps and pauses. */
export class Worker extends Client {
  /** Its lease lasts `ttlS` seconds, 60 by default. */
  constructor(config: SnowflakeConfig & { readonly name: types.Data; readonly ttlS?: number }) {
    super("Worker", config instanceof Handle ? config : of(struct({ name: octets, ttlS: intOr(60), ...layout }, ["name"]), config, raw.worker_of));
  }

  claim(unixMs: number, now: number): void {
    const client = this.handle.live;
    checkCount(unixMs, "unixMs");
    checkCount(now, "now");
    ask(() => client.claim(unixMs, now));
  }

  release(now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    ask(() => client.release(now));
  }

  /**
   * Returns the next ID. `unixMs` is the wall clock and `now` the monotonic clock, both in milliseconds.
   *
   * @throws {RevisionError} as `Snowflake.nextId`, and `no_number` if it has no number or its lease may have expired.
   *   After `id_not_due`, call {@link drain}.
   */
  nextId(unixMs: number, now: number): bigint {
    const client = this.handle.live;
    checkCount(unixMs, "unixMs");
    checkCount(now, "now");
    return made(ask(() => client.next_id(unixMs, now)));
  }

  get number(): number | undefined {
    return this.handle.live.number();
  }
}

/** Any client. */
export type AnyClient = Session | Mutex | Election | Observer | Stm | WatchTracker | WatchCache;

/** In the order in which the module numbers them. */
const CLASSES = [Session, Mutex, Election, Observer, Stm, WatchTracker, WatchCache, Worker] as const;

/** @internal */
export function clientOf(handle: Handle<raw.RawClient>): AnyClient {
  const Class = CLASSES[handle.live.kind()]! as unknown as new (handle: Handle<raw.RawClient>) => AnyClient;
  return new Class(handle);
}

/** {@core revision::client::Fence} */
export class Fence {
  readonly #handle = new Handle("Fence", () => raw.fence_of());

  get greatest(): number {
    return this.#handle.live.greatest();
  }

  /**
   * {@core}
   *
   * @throws {StaleTokenError}
   */
  admit(token: types.Int): void {
    const fence = this.#handle.live;
    const checked = BigInt(checkInt(token, "token"));
    call(() => fence.admit(checked));
  }

  /** Gives back the memory that it holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

export interface Fence extends Disposable {}
if (Symbol.dispose) Fence.prototype[Symbol.dispose] = Fence.prototype.free;
