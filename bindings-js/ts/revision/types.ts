/** Messages of etcd, with the names and fields of its JSON gateway. Bytes are bytes, not base64, and numbers numbers. */
import { type Codec, type Int, bytes, choice, count, flag, int, intOr, list, octets, oneOf, optional, struct, text, variant, word } from "./codec.js";
import { RevisionError } from "./error.js";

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

/** {@core revision::KeyValue} */
export interface KeyValue {
  readonly key: Uint8Array;
  readonly create_revision: number;
  readonly mod_revision: number;
  readonly version: number;
  readonly value: Uint8Array;
  readonly lease: Int;
}

/** {@core revision::RangeRequest} */
export interface RangeRequest {
  readonly key: Data;
  /** {@core} `prefixEnd` returns the end for a prefix. */
  readonly range_end?: Data;
  readonly limit?: Int;
  readonly revision?: Int;
  readonly sort_order?: (typeof SORT_ORDERS)[number];
  readonly sort_target?: (typeof SORT_TARGETS)[number];
  readonly serializable?: boolean;
  readonly keys_only?: boolean;
  readonly count_only?: boolean;
  readonly min_mod_revision?: Int;
  readonly max_mod_revision?: Int;
  readonly min_create_revision?: Int;
  readonly max_create_revision?: Int;
}

/** {@core revision::RangeResponse} */
export interface RangeResponse {
  readonly header: ResponseHeader;
  readonly kvs: readonly KeyValue[];
  readonly more: boolean;
  readonly count: number;
}

/** {@core revision::PutRequest} */
export interface PutRequest {
  readonly key: Data;
  readonly value?: Data;
  readonly lease?: Int;
  readonly prev_kv?: boolean;
  readonly ignore_value?: boolean;
  readonly ignore_lease?: boolean;
}

/** {@core revision::PutResponse} */
export interface PutResponse {
  readonly header: ResponseHeader;
  readonly prev_kv: KeyValue | null;
}

/** {@core revision::DeleteRangeRequest} */
export interface DeleteRangeRequest {
  readonly key: Data;
  readonly range_end?: Data;
  readonly prev_kv?: boolean;
}

/** {@core revision::DeleteRangeResponse} */
export interface DeleteRangeResponse {
  readonly header: ResponseHeader;
  readonly deleted: number;
  readonly prev_kvs: readonly KeyValue[];
}

/** {@core revision::Compare} */
export interface Compare {
  readonly key: Data;
  /** {@core} Default `VERSION`, whichever operand is given. For a missing key, a value comparison always fails, and the other fields are 0. */
  readonly target?: (typeof COMPARE_TARGETS)[number];
  /** {@core} Default `EQUAL`. */
  readonly result?: (typeof COMPARE_RESULTS)[number];
  readonly version?: Int;
  readonly create_revision?: Int;
  readonly mod_revision?: Int;
  readonly value?: Data;
  readonly lease?: Int;
  readonly range_end?: Data;
}

/** {@core revision::RequestOp} */
export type RequestOp =
  | { readonly request_range: RangeRequest }
  | { readonly request_put: PutRequest }
  | { readonly request_delete_range: DeleteRangeRequest }
  | { readonly request_txn: TxnRequest };

/** {@core revision::TxnRequest} */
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

/** {@core revision::TxnResponse} */
export interface TxnResponse {
  readonly header: ResponseHeader;
  readonly succeeded: boolean;
  readonly responses: readonly ResponseOp[];
}

/** {@core revision::CompactionRequest} */
export interface CompactionRequest {
  readonly revision: Int;
  readonly physical?: boolean;
}

/** An answer that says no more than the revision. */
export interface HeaderResponse {
  readonly header: ResponseHeader;
}

/** {@core revision::HashKvRequest} */
export interface HashKvRequest {
  readonly revision?: Int;
}

/** {@core revision::HashKvResponse} */
export interface HashKvResponse extends HeaderResponse {
  readonly hash: number;
  readonly compact_revision: number;
}

/** {@core revision::LeaseGrantRequest} */
export interface LeaseGrantRequest {
  /** {@core ttl} */
  readonly TTL: Int;
  /** {@core id} */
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

/** {@core revision::LeaseTimeToLiveRequest} */
export interface LeaseTimeToLiveRequest extends LeaseRequest {
  readonly keys?: boolean;
}

/** {@core revision::LeaseTimeToLiveResponse} */
export interface LeaseTimeToLiveResponse extends HeaderResponse {
  /** {@core id} */
  readonly ID: Int;
  /** {@core ttl} */
  readonly TTL: number;
  readonly grantedTTL: number;
  readonly keys: readonly Uint8Array[];
}

/** {@core revision::LeaseLeasesResponse} */
export interface LeaseLeasesResponse extends HeaderResponse {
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

/** {@core revision::WatchCreateRequest} */
export interface WatchCreateRequest {
  readonly key: Data;
  readonly range_end?: Data;
  readonly start_revision?: Int;
  readonly progress_notify?: boolean;
  readonly filters?: readonly (typeof FILTERS)[number][];
  readonly prev_kv?: boolean;
  readonly watch_id?: Int;
  readonly fragment?: boolean;
}

/** {@core revision::Event} */
export interface Event {
  /** {@core kind} A key whose lease expires is deleted. */
  readonly type: "PUT" | "DELETE";
  readonly kv: KeyValue;
  readonly prev_kv: KeyValue | null;
}

/** {@core revision::WatchResponse} */
export interface WatchResponse {
  readonly header: ResponseHeader;
  readonly watch_id: number;
  readonly created: boolean;
  readonly canceled: boolean;
  readonly compact_revision: number;
  readonly cancel_reason: string;
  readonly fragment: boolean;
  readonly events: readonly Event[];
}

/** {@core revision::client::LeaderKey} */
export interface LeaderKey {
  readonly name: Data;
  readonly key: Data;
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
/** The deepest transaction that the module's decoder reads. */
const MAX_TXN_DEPTH = 50;
let txnDepth = 1;
/** Returns the codec of a nested transaction, which may even contain itself. */
const within = <T>(of: () => Codec<T>): Codec<T> => ({
  put(value: unknown, what: string): void {
    if (txnDepth === MAX_TXN_DEPTH) throw new RevisionError("too_many_ops", `transactions are nested deeper than ${MAX_TXN_DEPTH} levels`);
    txnDepth += 1;
    try {
      of().put(value, what);
    } finally {
      txnDepth -= 1;
    }
  },
  take: (from) => of().take(from),
});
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
