/// <reference lib="esnext.disposable" preserve="true" />
/** etcd's history of every key. */
import { checkFlag, checkText } from "../check.js";
import { ArgumentError, describe } from "../error.js";
import { checkCount, checkData } from "../instance.js";
import { ALL, ask, call, checkState, left, leftText, made, packedArguments, put } from "./call.js";
import { checkInt, int, optional, struct } from "./codec.js";
import { type StoreOutput, storeOutputs } from "./output.js";
import { type Now, type Options, checkNoOthers, checkOperands, fieldsOf, timeOf, withRequest, withUsage } from "./arguments.js";
import * as types from "./types.js";
import { Handle, fromOutbox, raw, toInbox } from "./wasm.js";

/** {@core revision::Served} */
export interface Served {
  readonly status: number;
  readonly body: string;
}

/** {@core revision::prefix_end} */
export function prefixEnd(prefix: types.Data): Uint8Array {
  checkData(prefix, "prefix");
  ask(() => raw.prefix_end(toInbox(prefix)));
  return fromOutbox();
}

/**
 * {@members revision::Store} etcd's multi-version key-value store, with watches and leases.
 *
 * Requests are methods, and return immediately. Each takes the arguments of Python's method, as in
 * `put(key, value, { prevKv })`, and {@link apply} takes etcd's whole request. Responses have etcd's fields.
 *
 * Watch responses and expired leases come from {@link drain}. Times are milliseconds of any monotonic clock, and affect only leases and progress notifications.
 *
 * It holds WebAssembly memory until `free()` is called or it is garbage-collected.
 */
export class Store {
  readonly #handle: Handle<raw.RawStore>;

  /** {@core new} */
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
  apply(request: types.Request, time: Now = 0): types.Response {
    const [store, now] = [this.#handle.live, timeOf(time)];
    checkCount(now, "now");
    const length = put(types.request, request, "request");
    call(() => store.apply(length, now));
    return left(types.response);
  }

  /**
   * {@core}
   *
   * @throws {RevisionError} `empty_key`, `future_revision`, `compacted`
   */
  range(
    ...args:
      | [key: types.Data, options?: Options<types.RangeRequest, "key">]
      | [key: types.Data, rangeEnd: types.Data | undefined, options?: Options<types.RangeRequest, "key" | "range_end">]
  ): types.RangeResponse;
  range(...args: unknown[]): types.RangeResponse {
    return withRequest("range(key, rangeEnd, options)", args, (range) => this.apply({ range }).range!);
  }

  /** The value of a key as it is, or as it was at a revision; `undefined` if there is none. */
  get(key: types.Data, options?: { readonly revision?: types.Int }): Uint8Array | undefined;
  get(key: types.Data, ...args: unknown[]): Uint8Array | undefined {
    return withUsage("get(key, { revision })", () => {
      const { revision = 0, ...others } = fieldsOf([], args);
      checkNoOthers(others);
      checkData(key, "key");
      return this.apply({ range: { key, revision: checkInt(revision, "revision") } }).range!.kvs[0]?.value;
    });
  }

  /**
   * {@core}
   *
   * @throws {RevisionError} `empty_key`, `value_provided`, `lease_provided`, `lease_not_found`, `key_not_found`
   */
  put(
    ...args:
      | [key: types.Data, options: Options<types.PutRequest, "key">]
      | [key: types.Data, value?: types.Data, options?: Options<types.PutRequest, "key" | "value">]
  ): types.PutResponse;
  put(...args: unknown[]): types.PutResponse {
    return withRequest("put(key, value, options)", args, (put) => this.apply({ put }).put!);
  }

  /**
   * {@core}
   *
   * @throws {RevisionError} `empty_key`
   */
  deleteRange(
    ...args:
      | [key: types.Data, options?: Options<types.DeleteRangeRequest, "key">]
      | [key: types.Data, rangeEnd: types.Data | undefined, options?: Options<types.DeleteRangeRequest, "key" | "range_end">]
  ): types.DeleteRangeResponse;
  deleteRange(...args: unknown[]): types.DeleteRangeResponse {
    return withRequest("deleteRange(key, rangeEnd, options)", args, (request) => this.apply({ delete_range: request }).delete_range!);
  }

  /**
   * {@core}
   *
   * @throws {RevisionError} any that its requests can have, `too_many_ops`, `duplicate_key`. Nothing of it is done then.
   */
  txn(
    ...args:
      | [compare: readonly types.Compare[], success?: readonly types.RequestOp[], failure?: readonly types.RequestOp[]]
      | [compare: readonly types.Compare[], success: readonly types.RequestOp[], options: Pick<types.TxnRequest, "failure">]
  ): types.TxnResponse;
  txn(...args: unknown[]): types.TxnResponse {
    return withRequest("txn(compare, success, failure)", args, (txn: types.TxnRequest) => {
      checkOperands(txn.compare);
      return this.apply({ txn }).txn!;
    });
  }

  /**
   * {@core}
   *
   * @throws {RevisionError} `compacted`, `future_revision`
   */
  compact(revision: types.Int, options?: Options<types.CompactionRequest, "revision">): types.HeaderResponse;
  compact(...args: unknown[]): types.HeaderResponse {
    return withRequest("compact(revision, options)", args, (compact) => this.apply({ compact }).compact!);
  }

  /**
   * {@core}
   *
   * @throws {RevisionError} `compacted`, `future_revision`
   */
  hashKv(revision?: types.Int): types.HashKvResponse;
  hashKv(...args: unknown[]): types.HashKvResponse {
    return withRequest("hashKv(revision)", args, (request) => this.apply({ hash_kv: request }).hash_kv!);
  }

  /**
   * {@summary} When the lease expires, {@link drain} returns `lease_ended`: revoke it then. Members of a Raft group use
   * {@link apply} instead, and leave expiry to the primary.
   *
   * @throws {RevisionError} `lease_exists`, `lease_ttl_too_large`
   */
  leaseGrant(
    ...args:
      | [ttl: types.Int, options: { readonly id?: types.Int; readonly now: number }]
      | [ttl: types.Int, id: types.Int, options: { readonly now: number }]
  ): types.LeaseResponse;
  leaseGrant(...args: unknown[]): types.LeaseResponse {
    const store = this.#handle.live;
    return withRequest("leaseGrant(ttl, id, { now })", args, (request, now) => {
      checkCount(now, "now");
      const length = put(types.leaseGrantRequest, request, "request.lease_grant");
      call(() => store.lease_grant(length, now));
      return left(types.leaseResponse);
    });
  }

  /**
   * {@core}
   *
   * @throws {RevisionError} `lease_not_found`
   */
  leaseRevoke(id: types.Int): types.HeaderResponse;
  leaseRevoke(...args: unknown[]): types.HeaderResponse {
    return withRequest("leaseRevoke(id)", args, (request) => this.apply({ lease_revoke: request }).lease_revoke!);
  }

  leaseKeepAlive(id: types.Int, options: { readonly now: number }): types.LeaseResponse;
  leaseKeepAlive(...args: unknown[]): types.LeaseResponse {
    return withRequest("leaseKeepAlive(id, { now })", args, (request, now) => this.apply({ lease_keep_alive: request }, now).lease_keep_alive!);
  }

  /**
   * {@core}
   *
   * @returns `null` if no checkpoint is due.
   */
  nextLeaseCheckpoint(time: Now): { id: types.Int; remainingS: number } | null {
    const [store, now] = [this.#handle.live, timeOf(time)];
    checkCount(now, "now");
    ask(() => store.next_lease_checkpoint(now));
    return left(optional(struct({ id: int, remainingS: int })));
  }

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

  leaseTimeToLive(id: types.Int, options: { readonly keys?: boolean; readonly now: number }): types.LeaseTimeToLiveResponse;
  leaseTimeToLive(...args: unknown[]): types.LeaseTimeToLiveResponse {
    return withRequest("leaseTimeToLive(id, { now })", args, (request, now) => this.apply({ lease_time_to_live: request }, now).lease_time_to_live!);
  }

  leaseLeases(): types.LeaseLeasesResponse {
    return this.apply({ lease_leases: {} }).lease_leases!;
  }

  // ---- the gateway

  /** {@summary} Requests over 1.5 MiB are rejected, as in etcd. */
  serve(path: string, body: types.Data, time: Now = 0): Served {
    const [store, now] = [this.#handle.live, timeOf(time)];
    withUsage("serve(path, json, { now })", () => {
      checkText(path, "path");
      checkData(body, "body");
      checkCount(now, "now");
    });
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

  watch(
    stream: number,
    ...args:
      | [key: types.Data, options?: Options<types.WatchCreateRequest, "key">]
      | [key: types.Data, rangeEnd: types.Data | undefined, options?: Options<types.WatchCreateRequest, "key" | "range_end">]
  ): void;
  watch(stream: number, ...args: unknown[]): void {
    const store = this.#handle.live;
    const usage = "watch(stream, key, rangeEnd, options)";
    withUsage(usage, () => checkCount(stream, "stream"));
    withRequest(usage, args, (request) => {
      const length = put(types.watchRequest, request, "request");
      call(() => store.watch(stream, length));
    });
  }

  cancelWatch(stream: number, watchId: number): boolean {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    checkCount(watchId, "watchId");
    return ask(() => store.cancel_watch(stream, BigInt(watchId)));
  }

  requestProgress(stream: number): void {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    ask(() => store.request_progress(stream));
  }

  pauseStream(stream: number): void {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    ask(() => store.pause_stream(stream));
  }

  resumeStream(stream: number): void {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    ask(() => store.resume_stream(stream));
  }

  closeStream(stream: number): void {
    const store = this.#handle.live;
    checkCount(stream, "stream");
    ask(() => store.close_stream(stream));
  }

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

  tick(now: number): void {
    const store = this.#handle.live;
    checkCount(now, "now");
    ask(() => store.tick(now));
  }

  get nextTickMs(): number | undefined {
    const at = this.#handle.live.next_tick_ms();
    return Number.isNaN(at) ? undefined : at;
  }

  setPrimary(primary: boolean, options: { readonly now: number; readonly extraMs?: number }): void;
  setPrimary(primary: boolean, ...args: unknown[]): void {
    const store = this.#handle.live;
    withUsage("setPrimary(primary, { now, extraMs })", () => {
      const { now, extra_ms: extraMs = 0, ...others } = fieldsOf([], args);
      checkNoOthers(others);
      checkFlag(primary, "primary");
      checkCount(now, "now");
      checkCount(extraMs, "extraMs");
      ask(() => store.set_primary(primary, extraMs, now));
    });
  }

  setTerm(term: number): void {
    const store = this.#handle.live;
    checkCount(term, "term");
    ask(() => store.set_term(term));
  }

  // ---- questions

  get revision(): number {
    return this.#handle.live.revision();
  }

  get compactRevision(): number {
    return this.#handle.live.compact_revision();
  }

  get size(): { readonly versions: number; readonly keys: number } {
    const store = this.#handle.live;
    return { versions: store.versions(), keys: store.keys() };
  }

  // ---- as a whole

  snapshot(): Uint8Array {
    const store = this.#handle.live;
    ask(() => store.snapshot());
    return fromOutbox();
  }

  /**
   * {@core}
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
