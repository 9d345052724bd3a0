/** Messages of etcd, with the names and fields of its JSON gateway. Bytes are bytes, not base64, and numbers numbers. */
import { type Codec, type Int, bytes, choice, count, flag, int, intOr, list, octets, oneOf, optional, struct, text, variant, word } from "./codec.js";

/** Bytes that go in. Text is UTF-8. */
export type Data = Uint8Array | string;
export type { Int } from "./codec.js";

const SORT_ORDERS = ["NONE", "ASCEND", "DESCEND"] as const;
const SORT_TARGETS = ["KEY", "VERSION", "CREATE", "MOD", "VALUE"] as const;
const COMPARE_TARGETS = ["VERSION", "CREATE", "MOD", "VALUE", "LEASE"] as const;
const COMPARE_RESULTS = ["EQUAL", "GREATER", "LESS", "NOT_EQUAL"] as const;
const FILTERS = ["NOPUT", "NODELETE"] as const;

/** {@core revision::ResponseHeader} */
export interface ResponseHeader {
  readonly cluster_id: Int;
  readonly member_id: Int;
  readonly revision: number;
  readonly raft_term: Int;
}

/** A key as it was at one revision. */
export interface KeyValue {
  readonly key: Uint8Array;
  /** The revision in which it was created last. 0 in the event of its deletion. */
  readonly create_revision: number;
  /** The revision in which it was changed last. */
  readonly mod_revision: number;
  /** How often it was put since it was created. 0 in the event of its deletion. */
  readonly version: number;
  readonly value: Uint8Array;
  /** The lease that it lives by; 0 for none. */
  readonly lease: Int;
}

/** Which keys, and what of them. */
export interface RangeRequest {
  /** The key, or the first of a range. */
  readonly key: Data;
  /** The key behind the last one. Empty for a single key; one zero byte for all keys from `key` on. `prefixEnd` makes that of a prefix. */
  readonly range_end?: Data;
  /** The most keys that are wanted. 0 for all. */
  readonly limit?: Int;
  /** The revision that is asked about. 0 for the present one. */
  readonly revision?: Int;
  readonly sort_order?: (typeof SORT_ORDERS)[number];
  readonly sort_target?: (typeof SORT_TARGETS)[number];
  readonly serializable?: boolean;
  /** Leave values out. */
  readonly keys_only?: boolean;
  /** Only say how many there are. */
  readonly count_only?: boolean;
  readonly min_mod_revision?: Int;
  readonly max_mod_revision?: Int;
  readonly min_create_revision?: Int;
  readonly max_create_revision?: Int;
}

/** What there is. */
export interface RangeResponse {
  /** The store's revision, not the one that was asked about. */
  readonly header: ResponseHeader;
  readonly kvs: readonly KeyValue[];
  /** Whether there are more than the limit. */
  readonly more: boolean;
  /** How many keys are in the range, whatever filters and limit leave out. */
  readonly count: number;
}

/** A key to be written. */
export interface PutRequest {
  readonly key: Data;
  readonly value?: Data;
  /** The lease that it lives by from now on; 0 for none. */
  readonly lease?: Int;
  /** Answer with what it was before. */
  readonly prev_kv?: boolean;
  /** Keep the value that it has. */
  readonly ignore_value?: boolean;
  /** Keep the lease that it has. */
  readonly ignore_lease?: boolean;
}

/** A key was written. */
export interface PutResponse {
  /** The revision in which it was. */
  readonly header: ResponseHeader;
  /** What it was before, if that was asked for and it was there. */
  readonly prev_kv: KeyValue | null;
}

/** Keys to be deleted. */
export interface DeleteRangeRequest {
  readonly key: Data;
  readonly range_end?: Data;
  /** Answer with what they were before. */
  readonly prev_kv?: boolean;
}

/** Keys were deleted. */
export interface DeleteRangeResponse {
  /** The revision in which they were; the present one if there were none. */
  readonly header: ResponseHeader;
  readonly deleted: number;
  readonly prev_kvs: readonly KeyValue[];
}

/** A condition of a transaction. Of the operands only that of the target counts. */
export interface Compare {
  readonly key: Data;
  /** What is compared; the version if nothing is said. Of a key that is not there the value fulfils nothing, and all others are 0. */
  readonly target?: (typeof COMPARE_TARGETS)[number];
  /** How it is compared; `EQUAL` if nothing is said. */
  readonly result?: (typeof COMPARE_RESULTS)[number];
  readonly version?: Int;
  readonly create_revision?: Int;
  readonly mod_revision?: Int;
  readonly value?: Data;
  readonly lease?: Int;
  /** All keys of a range must fulfil it. */
  readonly range_end?: Data;
}

/** {@core revision::RequestOp} */
export type RequestOp =
  | { readonly request_range: RangeRequest }
  | { readonly request_put: PutRequest }
  | { readonly request_delete_range: DeleteRangeRequest }
  | { readonly request_txn: TxnRequest };

/** Several requests as one: those of `success` if all conditions hold, else those of `failure`. */
export interface TxnRequest {
  readonly compare?: readonly Compare[];
  readonly success?: readonly RequestOp[];
  readonly failure?: readonly RequestOp[];
}

/** {@core revision::ResponseOp} Exactly one field is set. */
export interface ResponseOp {
  readonly response_range?: RangeResponse;
  readonly response_put?: PutResponse;
  readonly response_delete_range?: DeleteRangeResponse;
  readonly response_txn?: TxnResponse;
}

/** What a transaction did. */
export interface TxnResponse {
  /** The revision behind it. */
  readonly header: ResponseHeader;
  /** Whether the conditions held. */
  readonly succeeded: boolean;
  readonly responses: readonly ResponseOp[];
}

/** History to be forgotten. */
export interface CompactionRequest {
  /** What was superseded before that revision goes. */
  readonly revision: Int;
  /** Answer only when it has gone. */
  readonly physical?: boolean;
}

/** An answer that says no more than the revision. */
export interface HeaderResponse {
  readonly header: ResponseHeader;
}

/** A question for the hash of all that is stored. */
export interface HashKvRequest {
  /** Up to which revision. 0 for the present one. */
  readonly revision?: Int;
}

/** A hash by which members can be compared: those that have forgotten the same have the same. */
export interface HashKvResponse extends HeaderResponse {
  /** CRC-32C over the bytes that etcd stores. */
  readonly hash: number;
  /** Up to where history is forgotten. */
  readonly compact_revision: number;
}

/** A lease to be granted. */
export interface LeaseGrantRequest {
  /** How long it lasts without being kept alive, in seconds. */
  readonly TTL: Int;
  /** Its number. 0 to have one chosen. */
  readonly ID?: Int;
}

/** Which lease. */
export interface LeaseRequest {
  readonly ID: Int;
}

/** How a lease stands after it was granted or kept alive. */
export interface LeaseResponse extends HeaderResponse {
  readonly ID: Int;
  /** How long it lasts from now on, in seconds. 0 if there is no such lease any more. */
  readonly TTL: number;
}

/** A question about a lease. */
export interface LeaseTimeToLiveRequest extends LeaseRequest {
  /** Whether its keys are wanted. */
  readonly keys?: boolean;
}

/** How a lease stands. */
export interface LeaseTimeToLiveResponse extends HeaderResponse {
  readonly ID: Int;
  /** How many seconds are left. -1 if there is no such lease. */
  readonly TTL: number;
  /** How many it was granted. */
  readonly grantedTTL: number;
  /** The keys that live by it, in order, if they were asked for. */
  readonly keys: readonly Uint8Array[];
}

/** All leases. */
export interface LeaseLeasesResponse extends HeaderResponse {
  /** In the order of their numbers. */
  readonly leases: readonly { readonly ID: Int }[];
}

/** Any request, by its name: what a member of a Raft group does with an entry of its log. */
export type Request =
  | { readonly range: RangeRequest }
  | { readonly put: PutRequest }
  | { readonly delete_range: DeleteRangeRequest }
  | { readonly txn: TxnRequest }
  | { readonly compact: CompactionRequest }
  | { readonly lease_grant: LeaseGrantRequest }
  | { readonly lease_revoke: LeaseRequest }
  | { readonly lease_time_to_live: LeaseTimeToLiveRequest }
  | { readonly lease_leases: object }
  | { readonly hash_kv: HashKvRequest }
  | { readonly lease_keep_alive: LeaseRequest };

/** The answer to a {@link Request}, by the same name: one field is there. */
export interface Response {
  readonly range?: RangeResponse;
  readonly put?: PutResponse;
  readonly delete_range?: DeleteRangeResponse;
  readonly txn?: TxnResponse;
  readonly compact?: HeaderResponse;
  readonly lease_grant?: LeaseResponse;
  readonly lease_revoke?: HeaderResponse;
  readonly lease_time_to_live?: LeaseTimeToLiveResponse;
  readonly lease_leases?: LeaseLeasesResponse;
  readonly hash_kv?: HashKvResponse;
  readonly lease_keep_alive?: LeaseResponse;
}

/** A watch to be made. */
export interface WatchCreateRequest {
  readonly key: Data;
  readonly range_end?: Data;
  /** The first revision whose changes are wanted. 0 for those to come. */
  readonly start_revision?: Int;
  /** Whether to say now and then how far it is, though nothing changes. */
  readonly progress_notify?: boolean;
  /** What is left out. */
  readonly filters?: readonly (typeof FILTERS)[number][];
  /** Tell what the keys were before. */
  readonly prev_kv?: boolean;
  /** Its number on the stream. 0 to have one chosen. */
  readonly watch_id?: Int;
  /** Whether an answer that is too long may be cut in parts. */
  readonly fragment?: boolean;
}

/** A change. */
export interface Event {
  /** A key whose lease ended is deleted. */
  readonly type: "PUT" | "DELETE";
  /** The key as it is now; of a deleted one only its name and the revision. */
  readonly kv: KeyValue;
  /** What it was before, if that was asked for and is known. */
  readonly prev_kv: KeyValue | null;
}

/** News of a watch. */
export interface WatchResponse {
  /** If there are no events, and its revision is not 0: all up to that revision were told. */
  readonly header: ResponseHeader;
  /** Which watch; -1 for all of the stream. */
  readonly watch_id: number;
  readonly created: boolean;
  readonly canceled: boolean;
  /** Not 0 if the watch ended because what it wanted is forgotten: up to there. */
  readonly compact_revision: number;
  readonly cancel_reason: string;
  /** Whether the rest of these events comes with the next answer. */
  readonly fragment: boolean;
  readonly events: readonly Event[];
}

/** The key by which somebody leads, as etcd's election service names it. */
export interface LeaderKey {
  readonly name: Data;
  readonly key: Data;
  /** The revision in which it was made: the fencing token. */
  readonly rev: number;
  readonly lease: Int;
}

/** {@core revision::Config} */
export interface Config {
  readonly profile?: "latest" | "v3_4" | "v3_5" | "v3_6" | "v3_7";
  readonly clusterId?: Int;
  readonly memberId?: Int;
  readonly maxTxnOps?: number;
  readonly minLeaseTtlS?: number;
  /** After how long without news a watch that wants it is told how far it is. Default 600,000. */
  readonly progressNotifyMs?: number;
  readonly maxResponseBytes?: number;
  readonly maxBatchRevisions?: number;
  readonly sweepPerWrite?: number;
}

/** {@core revision::client::SessionConfig} */
export interface SessionConfig {
  readonly ttlS?: Int;
  readonly lease?: Int;
  readonly marginMs?: number;
}

/** {@core revision::client::TrackerConfig} */
export interface TrackerConfig {
  readonly key: Data;
  readonly rangeEnd?: Data;
  readonly prevKv?: boolean;
  readonly progressMs?: number | null;
  readonly patienceMs?: number;
}

/** {@core revision::client::CacheConfig} */
export interface CacheConfig extends TrackerConfig {
  readonly window?: number;
}

// ---- how they are written, in the order of the core's fields

const header = struct<ResponseHeader>({ cluster_id: count(), member_id: count(), revision: int, raft_term: count() });
const keyValue = struct<KeyValue>({ key: bytes, create_revision: int, mod_revision: int, version: int, value: bytes, lease: int });
const key = ["key"];

export const rangeRequest = struct<RangeRequest>(
  {
    key: bytes,
    range_end: bytes,
    limit: int,
    revision: int,
    sort_order: word(SORT_ORDERS),
    sort_target: word(SORT_TARGETS),
    serializable: flag,
    keys_only: flag,
    count_only: flag,
    min_mod_revision: int,
    max_mod_revision: int,
    min_create_revision: int,
    max_create_revision: int,
  },
  key,
);
const putRequest = struct<PutRequest>({ key: bytes, value: bytes, lease: int, prev_kv: flag, ignore_value: flag, ignore_lease: flag }, key);
const deleteRequest = struct<DeleteRangeRequest>({ key: bytes, range_end: bytes, prev_kv: flag }, key);
export const compare = struct<Compare>(
  {
    key: bytes,
    target: word(COMPARE_TARGETS),
    result: word(COMPARE_RESULTS),
    version: int,
    create_revision: int,
    mod_revision: int,
    value: bytes,
    lease: int,
    range_end: bytes,
  },
  key,
);
/** Transactions lie within each other. */
const within = <T>(of: () => Codec<T>): Codec<T> => ({ put: (value, what) => of().put(value, what), take: (from) => of().take(from) });
const requestOp = oneOf<RequestOp>({
  request_range: rangeRequest,
  request_put: putRequest,
  request_delete_range: deleteRequest,
  request_txn: within(() => txnRequest),
});
const txnRequest: Codec<TxnRequest> = struct<TxnRequest>({ compare: list(compare), success: list(requestOp), failure: list(requestOp) });

export const rangeResponse = struct<RangeResponse>({ header, kvs: list(keyValue), more: flag, count: int });
const putResponse = struct<PutResponse>({ header, prev_kv: optional(keyValue) });
const deleteResponse = struct<DeleteRangeResponse>({ header, deleted: int, prev_kvs: list(keyValue) });
const responseOp = oneOf<ResponseOp>({
  response_range: rangeResponse,
  response_put: putResponse,
  response_delete_range: deleteResponse,
  response_txn: within(() => txnResponse),
});
const txnResponse: Codec<TxnResponse> = struct<TxnResponse>({ header, succeeded: flag, responses: list(responseOp) });
const headerResponse = struct<HeaderResponse>({ header });
const lease = struct<LeaseRequest>({ ID: int }, ["ID"]);
export const leaseGrantRequest = struct<LeaseGrantRequest>({ TTL: int, ID: int }, ["TTL"]);
export const leaseResponse = struct<LeaseResponse>({ header, ID: int, TTL: int });

export const request = choice<Request>({
  range: rangeRequest,
  put: putRequest,
  delete_range: deleteRequest,
  txn: txnRequest,
  compact: struct<CompactionRequest>({ revision: int, physical: flag }, ["revision"]),
  lease_grant: leaseGrantRequest,
  lease_revoke: lease,
  lease_time_to_live: struct<LeaseTimeToLiveRequest>({ ID: int, keys: flag }, ["ID"]),
  lease_leases: struct<object>({}),
  hash_kv: struct<HashKvRequest>({ revision: int }),
  lease_keep_alive: lease,
});
export const response = choice<Response>({
  range: rangeResponse,
  put: putResponse,
  delete_range: deleteResponse,
  txn: txnResponse,
  compact: headerResponse,
  lease_grant: leaseResponse,
  lease_revoke: headerResponse,
  lease_time_to_live: struct<LeaseTimeToLiveResponse>({ header, ID: int, TTL: int, grantedTTL: int, keys: list(bytes) }),
  lease_leases: struct<LeaseLeasesResponse>({ header, leases: list(lease) }),
  hash_kv: struct<HashKvResponse>({ header, hash: count(), compact_revision: int }),
  lease_keep_alive: leaseResponse,
});

export const watchRequest = struct<WatchCreateRequest>(
  {
    key: bytes,
    range_end: bytes,
    start_revision: int,
    progress_notify: flag,
    filters: list(word(FILTERS)),
    prev_kv: flag,
    watch_id: int,
    fragment: flag,
  },
  key,
);
export const event = struct<Event>({ type: word(["PUT", "DELETE"]), kv: keyValue, prev_kv: optional(keyValue) });
export const watchResponse = struct<WatchResponse>({
  header,
  watch_id: int,
  created: flag,
  canceled: flag,
  compact_revision: int,
  cancel_reason: text,
  fragment: flag,
  events: list(event),
});
export const leaderKey = struct<LeaderKey>({ name: bytes, key: bytes, rev: int, lease: int }, ["name", "key", "rev", "lease"]);
export const leader = struct<{ kv: KeyValue | null }>({ kv: optional(keyValue) });

export const config = struct<Config>({
  profile: variant(["latest", "v3_4", "v3_5", "v3_6", "v3_7"]),
  clusterId: count(),
  memberId: count(),
  maxTxnOps: count(128),
  minLeaseTtlS: intOr(2),
  progressNotifyMs: count(600_000),
  maxResponseBytes: count(2 ** 21),
  maxBatchRevisions: count(1_000),
  sweepPerWrite: count(16),
});
export const sessionConfig = struct<SessionConfig>({ ttlS: intOr(60), lease: int, marginMs: count(1_000) });
const tracker = { key: octets, rangeEnd: octets, prevKv: flag, progressMs: optional(count(), 60_000), patienceMs: count(30_000) };
export const trackerConfig = struct<TrackerConfig>(tracker, key);
export const cacheConfig = struct<CacheConfig>({ ...tracker, window: intOr(2_048) }, key);
