/// <reference lib="esnext.disposable" preserve="true" />
/** etcd's history of every key. */
import { checkFlag, checkText } from "../check.js";
import { ArgumentError, describe } from "../error.js";
import { checkCount, checkData } from "../instance.js";
import { ALL, ask, call, checkState, left, leftText, made, packedArguments, put } from "./call.js";
import { checkInt, int, optional, struct } from "./codec.js";
import { type StoreOutput, storeOutputs } from "./output.js";
import * as types from "./types.js";
import { Handle, fromOutbox, raw, toInbox } from "./wasm.js";

/** An answer as HTTP has it. */
export interface Served {
  /** 200, or one for an error. */
  readonly status: number;
  /** The JSON. */
  readonly body: string;
}

/** The range end for all keys that begin with `prefix`: for the empty prefix together with a key of one zero byte. */
export function prefixEnd(prefix: types.Data): Uint8Array {
  checkData(prefix, "prefix");
  ask(() => raw.prefix_end(toInbox(prefix)));
  return fromOutbox();
}

/**
 * etcd's history of every key, as a plain value: a store that remembers each version, tells what changes, and forgets when told to.
 *
 * Requests are methods, with etcd's names and fields, and answer at once. What watches are told, and which leases have ended, comes from
 * {@link drain}. Times are milliseconds of any clock that does not go back; they matter to leases and to progress alone.
 *
 * It holds memory of the WebAssembly until `free()`, or until it is collected.
 */
export class Store {
  readonly #handle: Handle<raw.RawStore>;

  constructor(config: types.Config = {}) {
    // A clone and a state bring their own.
    if (config instanceof Handle) {
      this.#handle = config;
      return;
    }
    const length = put(types.config, config, "config");
    this.#handle = new Handle("Store", () => made(raw.store_of(length)));
  }

  /**
   * Makes a store that goes on where the one that gave `state` was, in this release or an earlier one.
   *
   * @throws {RevisionError} `invalid_state`
   */
  static fromState(state: Uint8Array): Store {
    checkState(state);
    return new Store(new Handle("Store", () => made(raw.store_from_state(toInbox(state)))) as never);
  }

  // ---- requests

  /**
   * Carries out any request: what a member of a Raft group does with an entry of its log. Leases that are granted so end only where
   * {@link setPrimary} said so.
   *
   * @throws {RevisionError} what the request's own method has.
   */
  apply(request: types.Request, now = 0): types.Response {
    const store = this.#handle.live;
    checkCount(now, "now");
    const length = put(types.request, request, "request");
    call(() => store.apply(length, now));
    return left(types.response);
  }

  /**
   * Reads a key, or a range of them, as they are or as they were.
   *
   * @throws {RevisionError} `empty_key`, `future_revision`, `compacted`
   */
  range(request: types.RangeRequest): types.RangeResponse {
    return this.apply({ range: request }).range!;
  }

  /** The value of a key as it is, or as it was at a revision; `undefined` if there is none. */
  get(key: types.Data, revision: types.Int = 0): Uint8Array | undefined {
    return this.range({ key, revision }).kvs[0]?.value;
  }

  /**
   * Writes a key.
   *
   * @throws {RevisionError} `empty_key`, `value_provided`, `lease_provided`, `lease_not_found`, `key_not_found`
   */
  put(request: types.PutRequest): types.PutResponse {
    return this.apply({ put: request }).put!;
  }

  /**
   * Deletes a key, or a range of them.
   *
   * @throws {RevisionError} `empty_key`
   */
  deleteRange(request: types.DeleteRangeRequest): types.DeleteRangeResponse {
    return this.apply({ delete_range: request }).delete_range!;
  }

  /**
   * Carries out several requests as one, in one revision.
   *
   * @throws {RevisionError} any that its requests can have, `too_many_ops`, `duplicate_key`. Nothing of it is done then.
   */
  txn(request: types.TxnRequest): types.TxnResponse {
    return this.apply({ txn: request }).txn!;
  }

  /**
   * Forgets what was superseded before a revision. It is so at once for all who ask; what is dropped goes bit by bit.
   *
   * @throws {RevisionError} `compacted`, `future_revision`
   */
  compact(request: types.CompactionRequest): types.HeaderResponse {
    return this.apply({ compact: request }).compact!;
  }

  /**
   * The hash of all that is stored up to a revision, as etcd has it.
   *
   * @throws {RevisionError} `compacted`, `future_revision`
   */
  hashKv(request: types.HashKvRequest = {}): types.HashKvResponse {
    return this.apply({ hash_kv: request }).hash_kv!;
  }

  /**
   * Grants a lease. When its time is over, {@link drain} gives `lease_ended`: have it revoked then. Only members of a Raft group, who
   * {@link apply} what their log says, leave that to the primary.
   *
   * @throws {RevisionError} `lease_exists`, `lease_ttl_too_large`
   */
  leaseGrant(request: types.LeaseGrantRequest, now: number): types.LeaseResponse {
    const store = this.#handle.live;
    checkCount(now, "now");
    const length = put(types.leaseGrantRequest, request, "request.lease_grant");
    call(() => store.lease_grant(length, now));
    return left(types.leaseResponse);
  }

  /**
   * Ends a lease, and deletes its keys in one revision.
   *
   * @throws {RevisionError} `lease_not_found`
   */
  leaseRevoke(request: types.LeaseRequest): types.HeaderResponse {
    return this.apply({ lease_revoke: request }).lease_revoke!;
  }

  /** Keeps a lease alive. Its `TTL` is 0 if there is no such lease any more, or its time is over. */
  leaseKeepAlive(request: types.LeaseRequest, now: number): types.LeaseResponse {
    return this.apply({ lease_keep_alive: request }, now).lease_keep_alive!;
  }

  /**
   * The next checkpoint for the primary of a group to propose. Ask after each tick, and after each keep-alive, which is answered when its
   * checkpoint is applied. Without them each new leader gives a lease its whole time again.
   */
  nextLeaseCheckpoint(now: number): { id: types.Int; remainingS: number } | null {
    const store = this.#handle.live;
    checkCount(now, "now");
    ask(() => store.next_lease_checkpoint(now));
    return left(optional(struct({ id: int, remainingS: int })));
  }

  /** Applies a checkpoint of the group's log. */
  checkpointLease(id: types.Int, remainingS: number): void {
    const [store, lease] = [this.#handle.live, BigInt(checkInt(id, "id"))];
    checkCount(remainingS, "remainingS");
    ask(() => store.checkpoint_lease(lease, remainingS));
  }

  /** @internal */
  static raw(store: Store): raw.RawStore {
    if (!(store instanceof Store)) throw new ArgumentError(`store must be a Store, found ${describe(store)}`);
    return store.#handle.live;
  }

  /** Says how a lease stands. */
  leaseTimeToLive(request: types.LeaseTimeToLiveRequest, now: number): types.LeaseTimeToLiveResponse {
    return this.apply({ lease_time_to_live: request }, now).lease_time_to_live!;
  }

  /** All leases. */
  leaseLeases(): types.LeaseLeasesResponse {
    return this.apply({ lease_leases: {} }).lease_leases!;
  }

  // ---- the gateway

  /**
   * Answers as etcd's JSON gateway does to a `POST` of `body` at `path`. With an HTTP server around it, or without one, a client of etcd finds a
   * store in place of a cluster. Requests of more than 1.5 MiB are refused, as there.
   */
  serve(path: string, body: types.Data, now = 0): Served {
    const store = this.#handle.live;
    checkText(path, "path");
    checkData(body, "body");
    checkCount(now, "now");
    const inbox = packedArguments([path, body], "request");
    const status = ask(() => store.serve(toInbox(inbox), now));
    return { status, body: leftText() };
  }

  /**
   * Takes what a client sends over a stream of watches (`/v3/watch`): JSON with a `create_request`, a `cancel_request` or a
   * `progress_request`.
   *
   * @throws {RevisionError} `invalid_message`
   */
  serveWatch(stream: number, body: types.Data): void {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    checkData(body, "body");
    call(() => store.serve_watch(stream, toInbox(body)));
  }

  // ---- watches

  /**
   * Makes a watch on a stream: from now on, {@link drain} gives what changes. The first answer says that it was made, and its number; or why
   * not.
   */
  watch(stream: number, request: types.WatchCreateRequest): void {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    const length = put(types.watchRequest, request, "request");
    call(() => store.watch(stream, length));
  }

  /** Ends a watch. Says whether there was one; then an answer comes. */
  cancelWatch(stream: number, watchId: number): boolean {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    checkCount(watchId, "watchId");
    return ask(() => store.cancel_watch(stream, BigInt(watchId)));
  }

  /** Asks how far the watches of a stream are. If one of them is behind, no answer comes: ask again. */
  requestProgress(stream: number): void {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    ask(() => store.request_progress(stream));
  }

  /** A stream takes nothing for a while. Its watches keep their places, and cost nothing until {@link resumeStream}. */
  pauseStream(stream: number): void {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    ask(() => store.pause_stream(stream));
  }

  /** A stream takes news again: what it missed comes first, or word that it is forgotten. */
  resumeStream(stream: number): void {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    ask(() => store.resume_stream(stream));
  }

  /** A stream has ended, and its watches with it. Nothing more comes for it. */
  closeStream(stream: number): void {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    ask(() => store.close_stream(stream));
  }

  /** The next thing to do; `undefined` when there is nothing. */
  poll(): StoreOutput | undefined {
    const store = this.#handle.live;
    ask(() => store.drain(1));
    return left(storeOutputs)[0];
  }

  /** All that there is to do, in order, in one crossing. */
  drain(): StoreOutput[] {
    const store = this.#handle.live;
    ask(() => store.drain(ALL));
    return left(storeOutputs);
  }

  // ---- time, and what it is to others

  /** The clock reads `now`: leases end, watches hear how far they are, and what is forgotten is dropped. */
  tick(now: number): void {
    const store = this.#handle.live;
    checkCount(now, "now");
    ask(() => store.tick(now));
  }

  /** When {@link tick} has something to do; `undefined` while there is nothing. */
  get nextTickMs(): number | undefined {
    const at = this.#handle.live.next_tick_ms();
    return Number.isNaN(at) ? undefined : at;
  }

  /**
   * Makes this store the one that looks at the clock for leases, or has it stop: in a group the leader's does. One that stands alone does from its
   * first {@link leaseGrant} on, and needs to be told only after {@link restore}. `extraMs` is what leases last longer at first, because nobody knows
   * when they were kept alive last: an election's time.
   */
  setPrimary(primary: boolean, now: number, extraMs = 0): void {
    const store = this.#handle.live;
    checkFlag(primary, "primary");
    checkCount(now, "now");
    checkCount(extraMs, "extraMs");
    ask(() => store.set_primary(primary, extraMs, now));
  }

  /** The term of the Raft group that the store applies to, which answers carry beside the revision. */
  setTerm(term: number): void {
    const store = this.#handle.live;
    checkCount(term, "term");
    ask(() => store.set_term(term));
  }

  // ---- questions

  /** The present revision. */
  get revision(): number {
    return this.#handle.live.revision();
  }

  /** Up to which revision history is forgotten; -1 if it never was. */
  get compactRevision(): number {
    return this.#handle.live.compact_revision();
  }

  /** How many versions are kept, and how many keys have any. */
  get size(): { readonly versions: number; readonly keys: number } {
    const store = this.#handle.live;
    return { versions: store.versions(), keys: store.keys() };
  }

  // ---- as a whole

  /**
   * Everything that members of a group have in common: keys with their history, revisions, leases. Stores that applied the same requests give the
   * same bytes, in every language.
   */
  snapshot(): Uint8Array {
    const store = this.#handle.live;
    ask(() => store.snapshot());
    return fromOutbox();
  }

  /**
   * Takes over what a snapshot has, in place of what is here. Watches stay, and are told what they did not hear of yet, or that it is forgotten;
   * if it is older than what is here, they end.
   *
   * @throws {RevisionError} `invalid_snapshot`
   */
  restore(snapshot: Uint8Array): void {
    const store = this.#handle.live;
    checkState(snapshot);
    call(() => store.restore(toInbox(snapshot)));
  }

  /** A snapshot, the settings, the clock and what it is to others, for {@link Store.fromState} of this release and later ones. Watches are left out. */
  state(): Uint8Array {
    const store = this.#handle.live;
    ask(() => store.state());
    return fromOutbox();
  }

  /** A hash of all that a snapshot has, the same on every platform and in every language. */
  stateHash(): bigint {
    const store = this.#handle.live;
    return ask(() => store.state_hash());
  }

  /** A store in the same state, watches too, that goes its own way. */
  clone(): Store {
    const store = this.#handle.live;
    return new Store(new Handle("Store", () => store.copy()) as never);
  }

  /** Gives back the memory that it holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface Store extends Disposable {}
if (Symbol.dispose) Store.prototype[Symbol.dispose] = Store.prototype.free;
