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
 * A client of etcd, whichever it is: all are driven alike.
 *
 * Drain {@link drain} until nothing comes, and do what the outputs say: send a `call` and hand the answer to {@link answer}; open a stream for a
 * `watch` and hand its lines to {@link watched}. Call {@link tick} at {@link nextTickMs}. Times are milliseconds of any clock that does not go
 * back.
 *
 * It holds memory of the WebAssembly until `free()`, or until it is collected.
 */
export abstract class Client {
  /** @internal */
  protected readonly handle: Handle<raw.RawClient>;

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
   * The answer to a `call`: the body that etcd's gateway answered with, whatever the HTTP status was; `undefined` if there is none, because the
   * connection failed or time ran out. An answer that came too late is passed over.
   *
   * @throws {RevisionError} `invalid_message` for what is no answer of the gateway: `undefined` is to be said then.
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
   * News of the watch that was asked for last: a line of the gateway's stream, or what a {@link Store} says.
   *
   * @throws {RevisionError} `invalid_message` for a line that is none: the watch is lost then.
   */
  watched(news: types.Data | types.WatchResponse, now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    if (typeof news === "string" || isBytes(news)) return call(() => client.watched(toInbox(news), now));
    const length = put(types.watchResponse, news, "news");
    call(() => client.news(length, now));
  }

  /** The stream of the watch is lost, or could not be made. */
  watchLost(now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    ask(() => client.watch_lost(now));
  }

  /** The clock reads `now`. */
  tick(now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    ask(() => client.tick(now));
  }

  /** When {@link tick} has something to do next; `undefined` while there is nothing. */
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

  /** The next thing to do; `undefined` when there is nothing. */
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

  /**
   * Whether requests wait for a new token: the last one was refused because its own is not valid any more. Get one from
   * `/v3/auth/authenticate`; they are sent again by themselves.
   */
  get needsToken(): boolean {
    return this.handle.live.needs_token();
  }

  /** All that it is, for {@link Client.fromState} of this release and later ones. */
  state(): Uint8Array {
    const client = this.handle.live;
    ask(() => client.state());
    return fromOutbox();
  }

  /** A hash of all that it knows, the same for the same state on every platform and in every language. */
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

/**
 * A lease of one's own, which is kept alive three times in its life. It says `started`, and in the end `ended`, or `failed` if the server refused
 * it. It ends for its holder before it can end for the server.
 */
export class Session extends Client {
  constructor(config: types.SessionConfig = {}) {
    super("Session", config instanceof Handle ? config : of(types.sessionConfig, config, raw.session_of));
  }

  /** Asks for the lease. */
  start(now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    ask(() => client.start(now));
  }

  /** Ends the lease, and with it all keys that live by it. */
  close(now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    ask(() => client.close(now));
  }

  /** The lease's number; 0 if there is none yet. */
  get lease(): types.Int {
    const lease = this.handle.live.lease();
    return lease <= Number.MAX_SAFE_INTEGER && lease >= -Number.MAX_SAFE_INTEGER ? Number(lease) : lease;
  }

  /** Up to when its holder may act on what rests on the lease. */
  get validUntilMs(): number {
    return this.handle.live.valid_until_ms();
  }

  /** Whether its holder may act now. */
  isValid(now: number): boolean {
    const client = this.handle.live;
    checkCount(now, "now");
    return ask(() => client.is_valid(now));
  }
}

/**
 * A lock over a name, held by a lease. It says `held`, `released` or `failed`. A lock alone excludes nobody, for who held it may not know yet that
 * it lost it: what it protects must look at the token.
 *
 * Give it a {@link Session}, and that is a part of the lock: it is begun and ended with it, kept alive by the same loop, and when it ends the lock
 * says so. Several locks can share a lease by its number, as soon as the session has said `started`; tell them when it ends ({@link sessionEnded}).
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

  /** Takes the lock, and waits for it if somebody has it. Who has it already by the same lease has it again. */
  lock(): void {
    const client = this.handle.live;
    ask(() => client.lock());
  }

  /** Takes the lock if nobody has it; else says `failed` with the code `locked`. */
  tryLock(): void {
    const client = this.handle.live;
    ask(() => client.try_lock());
  }

  /** Gives the lock back, or stops to wait for it. It is not held from now on; `released` says that others can have it. */
  unlock(): void {
    const client = this.handle.live;
    ask(() => client.leave());
  }

  /** The session has ended, or must be thought to have: the lock is lost. */
  sessionEnded(): void {
    const client = this.handle.live;
    ask(() => client.session_ended());
  }

  /** Whether the lock is held, as far as is known. */
  get isHeld(): boolean {
    return this.handle.live.is_first();
  }

  /** The key that stands for this holder; empty as long as there is no lease. */
  get key(): Uint8Array {
    const client = this.handle.live;
    ask(() => client.key());
    return fromOutbox();
  }

  /** A condition for transactions: they do nothing if the lock is not held any more. */
  guard(): types.Compare {
    const client = this.handle.live;
    return question(() => client.guard(), types.compare);
  }
}

/** A candidate for a name, by a lease or a session of its own, as a {@link Mutex}. It says `elected`, `proclaimed`, `resigned`, `not_leader` or `failed`. */
export class Election extends Client {
  /** As {@link Mutex}. */
  constructor(name: types.Data, lease: types.Int | Session, patienceMs: number = PATIENCE_MS) {
    super("Election", name instanceof Handle ? name : Client.byLease(name, lease, ELECTION));
    if (!(name instanceof Handle)) this.wait(patienceMs);
  }

  /** Goes on as the leader that {@link leaderKey} named: for a program that was started anew. */
  static resume(leader: types.LeaderKey): Election {
    const length = put(types.leaderKey, leader, "leader");
    return new Election(new Handle("Election", () => made(raw.election_resumed(length))) as never, 0);
  }

  /** Becomes a candidate with a value, and waits until it is elected. */
  campaign(value: types.Data): void {
    const client = this.handle.live;
    checkData(value, "value");
    ask(() => client.campaign(toInbox(value)));
  }

  /** Puts another value in place of the leader's. */
  proclaim(value: types.Data): void {
    const client = this.handle.live;
    checkData(value, "value");
    ask(() => client.proclaim(toInbox(value)));
  }

  /** Stops to lead, or to be a candidate. */
  resign(): void {
    const client = this.handle.live;
    ask(() => client.leave());
  }

  /** The session has ended, or must be thought to have: it leads no more. */
  sessionEnded(): void {
    const client = this.handle.live;
    ask(() => client.session_ended());
  }

  /** Whether it leads, as far as is known. */
  get isLeader(): boolean {
    return this.handle.live.is_first();
  }

  /** The key by which it leads, or will. */
  get leaderKey(): types.LeaderKey {
    const client = this.handle.live;
    return question(() => client.leader_key(), types.leaderKey);
  }

  /** A condition for transactions: they do nothing if it does not lead any more. */
  guard(): types.Compare {
    const client = this.handle.live;
    return question(() => client.guard(), types.compare);
  }
}

/** Somebody who wants to know who leads, without being a candidate. It says `leader`. */
export class Observer extends Client {
  constructor(name: types.Data) {
    super("Observer", name instanceof Handle ? name : placeOf(name, 0, raw.observer_of));
  }
}

const ISOLATIONS = ["serializable_snapshot", "serializable", "repeatable_reads", "read_committed"] as const;
/** What a transaction may see of others. */
export type Isolation = (typeof ISOLATIONS)[number];

/**
 * A transaction that reads first and writes later. Read, write and commit; at `conflict`, do the same again. It says `answered`, `committed`,
 * `conflict`, `unknown` or `failed`.
 */
export class Stm extends Client {
  constructor(isolation: Isolation = "serializable_snapshot") {
    super("Stm", (isolation as unknown) instanceof Handle ? (isolation as never) : stmOf(isolation));
  }

  /**
   * Reads a key: as this transaction wrote it, or as it is in the store; `null` if there is none. `undefined` says that it has to be asked for
   * first: read again when `answered` has come.
   */
  read(key: types.Data): Uint8Array | null | undefined {
    const client = this.handle.live;
    checkData(key, "key");
    const found = ask(() => client.read(toInbox(key)));
    if (found === 0) return undefined;
    return found === 1 ? null : fromOutbox();
  }

  /** Writes a key, once the transaction is committed. */
  write(key: types.Data, value: types.Data, lease: types.Int = 0): void {
    const client = this.handle.live;
    const id = BigInt(checkInt(lease, "lease"));
    const inbox = packedArguments([key, value], "write");
    ask(() => client.write(toInbox(inbox), id));
  }

  /** Deletes a key, once the transaction is committed. */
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

  /** Deletes a range, once the transaction is committed. What is written into it afterwards stays. */
  deleteRange(key: types.Data, rangeEnd: types.Data): void {
    const [client, inbox] = [this.handle.live, packedArguments([key, rangeEnd], "range")];
    ask(() => client.delete_range(toInbox(inbox)));
  }

  /** Does it, if what it read still holds. */
  commit(): void {
    const client = this.handle.live;
    ask(() => client.commit());
  }
}

/**
 * A watch that misses nothing, repeats nothing and splits nothing, whatever becomes of its connection. It begins with what there is. It says
 * `changed`, `progress`, `relisting`, `restarted` or `failed`.
 */
export class WatchTracker extends Client {
  constructor(config: types.TrackerConfig) {
    super("WatchTracker", config instanceof Handle ? config : of(types.trackerConfig, config, raw.tracker_of));
  }

  /** Up to which revision everything was told; -1 before anything was. */
  get revision(): number {
    return this.handle.live.revision();
  }

  /** Whether the watch stands, so that what is told is new. */
  get isLive(): boolean {
    return this.handle.live.is_live();
  }
}

/**
 * A copy of a range of keys that follows etcd: reads and watches of one's own, without asking. Drive it as a {@link WatchTracker}; what it says
 * changed is in the copy already.
 */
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

  /** When that was heard: how old what is read can be. */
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

  /** A stream of watches on the copy has ended. */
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

  /** Has it catch up with etcd. After `answered`, a read sees every write that was done before. The driver has to carry out `request_progress`. */
  refresh(): void {
    const client = this.handle.live;
    ask(() => client.refresh());
  }
}

/**
 * The least free number under a name, for as long as its own lease lives, and ids that are made with it. It says `held`, `released` and `failed`.
 * No id comes twice, whatever clocks and pauses do.
 */
export class Worker extends Client {
  /** Its lease lasts `ttlS` seconds, 60 by default. */
  constructor(config: SnowflakeConfig & { readonly name: types.Data; readonly ttlS?: number }) {
    super("Worker", config instanceof Handle ? config : of(struct({ name: octets, ttlS: intOr(60), ...layout }, ["name"]), config, raw.worker_of));
  }

  /** Claims a number. `unixMs` is the wall clock, `now` the clock that does not go back. */
  claim(unixMs: number, now: number): void {
    const client = this.handle.live;
    checkCount(unixMs, "unixMs");
    checkCount(now, "now");
    ask(() => client.claim(unixMs, now));
  }

  /** Gives the number back, so that the next holder need not wait. */
  release(now: number): void {
    const client = this.handle.live;
    checkCount(now, "now");
    ask(() => client.release(now));
  }

  /** As `Snowflake.nextId`; throws `no_number` if it has none, or its lease may have ended. After `id_not_due`, drain it. */
  nextId(unixMs: number, now: number): bigint {
    const client = this.handle.live;
    checkCount(unixMs, "unixMs");
    checkCount(now, "now");
    return made(ask(() => client.next_id(unixMs, now)));
  }

  /** Its number, while it holds one. */
  get number(): number | undefined {
    return this.handle.live.number();
  }
}

/** Any client. */
export type AnyClient = Session | Mutex | Election | Observer | Stm | WatchTracker | WatchCache;

/** In the order in which the module numbers them. */
const CLASSES = [Session, Mutex, Election, Observer, Stm, WatchTracker, WatchCache, Worker] as const;

function clientOf(handle: Handle<raw.RawClient>): AnyClient {
  const Class = CLASSES[handle.live.kind()]! as unknown as new (handle: Handle<raw.RawClient>) => AnyClient;
  return new Class(handle);
}

/** What a resource that a lock protects has to do, if it is not etcd itself: remember the greatest token, and refuse lesser ones. */
export class Fence {
  readonly #handle = new Handle("Fence", () => raw.fence_of());

  /** The greatest token so far. Keep it with what is protected; after a restart, {@link admit} it to a new fence. */
  get greatest(): number {
    return this.#handle.live.greatest();
  }

  /**
   * Lets a holder in, and keeps out all who held the lock before it.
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
