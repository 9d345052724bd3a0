// What an application may write with etcd's store and its clients, as the strictest compiler sees it.
import { Client, Election, Fence, Mutex, Observer, RevisionError, Session, StaleTokenError, Stm, Store, WatchCache, WatchTracker, prefixEnd } from "quorate/revision";
import type {
  Answered, AnyClient, CacheConfig, Call, Changed, ClientOutput, Committed, CompactionRequest, Compare, Config, Conflict, Data, DeleteRangeRequest,
  DeleteRangeResponse, Elected, EndWatch, Ended, Event, Failed, HashKvRequest, HashKvResponse, HeaderResponse, Held, Int, Isolation, KeyValue, Leader,
  LeaderKey, LeaseEnded, LeaseGrantRequest, LeaseLeasesResponse, LeaseRequest, LeaseResponse, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, News,
  NotLeader, Proclaimed, Progress, PutRequest, PutResponse, RangeRequest, RangeResponse, Released, Relisting, Request, RequestOp, RequestProgress,
  Resigned, Response, ResponseHeader, ResponseOp, Restarted, Served, SessionConfig, Started, StoreOutput, TrackerConfig, TxnRequest, TxnResponse,
  Unknown, Watch, WatchCreateRequest, WatchResponse,
} from "quorate/revision";
import * as slim from "quorate/revision/slim";
import { type KeyView, type LeaseView, type RevisionSettings, type StoreView, World } from "quorate/sim";

const config: Config = { clusterId: 2n ** 64n - 1n, profile: "v3_4" };
const store = new Store(config);
const same: slim.Store = store;
const put: PutRequest = { key: new Uint8Array(1), value: "1", lease: 2n ** 62n };
const before: KeyValue | null = store.put(put.key, "1", { lease: 2n ** 62n }).prev_kv;
const range: RangeRequest = { key: "k/", range_end: prefixEnd("k/"), sort_order: "DESCEND", sort_target: "MOD" };
const found: readonly KeyValue[] = store.range(range.key, range.range_end, { sortOrder: "DESCEND" }).kvs;
const value: Uint8Array | undefined = store.get("k/1", { revision: 2 });
const guard: Compare = { key: "k/1", target: "CREATE", result: "GREATER", create_revision: 1 };
const done: TxnResponse = store.txn([guard], [{ request_put: put }, { request_range: range }]);
const first: PutResponse | undefined = done.responses[0]?.response_put;
const granted: LeaseResponse | undefined = store.apply({ lease_grant: { TTL: 60 } }, 0).lease_grant;
const served: Served = store.serve("/v3/kv/range", "{}");
const size: number = store.size.keys + store.size.versions;

/** Every output of a store, taken apart: nothing is left at the end. */
export function tell(output: StoreOutput): string {
  switch (output.kind) {
    case "news":
      return output.response.events.map(({ type, kv, prev_kv }) => `${type} ${kv.mod_revision + 1} ${prev_kv?.version}`).join();
    case "lease_ended":
      return store.leaseRevoke(output.id).header.revision.toFixed();
  }
  const nothing: never = output;
  return nothing;
}

const settings: SessionConfig = { ttlS: 10, marginMs: 500 };
const session = new Session(settings);
session.start(0);
const lock = new Mutex("queue", session.lease);
const clients: AnyClient[] = [session, lock, new Election("e", 1n), new Observer("e"), new Stm("serializable"), new WatchTracker({ key: "k", progressMs: null })];
const any: Client[] = clients;

/** Every output of a client. */
export function perform(client: Client, output: ClientOutput): string {
  switch (output.kind) {
    case "call":
      client.answer(output.id, store.serve(output.path, output.body).body, 0);
      return output.path;
    case "watch":
      return output.body;
    case "started":
      return `${output.lease}`;
    case "ended":
      return output.reason === "unsure" ? "stop" : output.reason;
    case "held":
      new Fence().admit(output.token);
      return `${output.revision + 1}`;
    case "elected":
      return Election.resume(output.leader).isLeader ? "leads" : "waits";
    case "leader":
      return `${output.kv?.value.length}`;
    case "proclaimed":
    case "committed":
    case "progress":
      return `${output.revision + 1}`;
    case "relisting":
      return output.reason;
    case "changed":
      return output.relisted ? "" : output.events.map(({ type }) => type).join();
    case "restarted":
      return `${output.to - output.from}`;
    case "failed":
      return `${output.code}: ${output.message}`;
    case "request_progress":
    case "end_watch":
    case "released":
    case "resigned":
    case "not_leader":
    case "answered":
    case "conflict":
    case "unknown":
      return output.kind;
  }
  const nothing: never = output;
  return nothing;
}

const isolation: Isolation = "repeatable_reads";
const stm = new Stm(isolation);
const read: Uint8Array | null | undefined = stm.read("k");
const cache = new WatchCache({ key: "k", window: 10 });
const copied: RangeResponse = cache.range({ key: "k" });
const again: AnyClient = Client.fromState(lock.state());
const twin: Mutex = lock.clone();
const next: number | undefined = twin.nextTickMs;
const hash: bigint = store.stateHash() + again.stateHash();
for (const each of [store, cache, ...any, new Fence()]) each[Symbol.dispose]();
slim.initSync(new Uint8Array(0));
const loaded: Promise<void> = slim.init("revision.wasm");

try {
  store.compact(9);
} catch (error) {
  if (error instanceof StaleTokenError) console.log(error.token + error.greatest);
  else if (error instanceof RevisionError) console.log(error.code, error.grpcCode);
}

// @ts-expect-error: a key is wanted
store.put({ value: "1" });
// @ts-expect-error: there is no such order
store.range("k", { sortOrder: "UP" });
// @ts-expect-error: a request is told by its name
store.txn([], [{ put }]);
// @ts-expect-error: only some outputs have a token
lock.drain()[0]?.token;
// @ts-expect-error: a lock rests on a lease
new Mutex("queue");
// @ts-expect-error: which client it is its class says
new Client("Mutex", () => lock);

const worldSettings: RevisionSettings = { consumers: 5, ttl: "5s", guard: false, nodes: 3 };
const members: StoreView[] = new World("revision", worldSettings).view().machines.flatMap((machine) => (machine.kind === "store" ? [machine] : []));
const key: KeyView | undefined = members[0]?.keys[0];
const lease: LeaseView | undefined = members[0]?.leases[0];

export type Rest = [
  Answered, CacheConfig, Call, Changed, Committed, CompactionRequest, Conflict, Data, DeleteRangeRequest, DeleteRangeResponse, Elected, EndWatch, Ended,
  Event, Failed, HashKvRequest, HashKvResponse, HeaderResponse, Held, Int, Leader, LeaderKey, LeaseEnded, LeaseGrantRequest, LeaseLeasesResponse,
  LeaseRequest, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, News, NotLeader, Proclaimed, Progress, Released, Relisting, Request, RequestOp,
  RequestProgress, Resigned, Response, ResponseHeader, ResponseOp, Restarted, Started, TrackerConfig, TxnRequest, Unknown, Watch, WatchCreateRequest,
  WatchResponse,
];
export { before, copied, first, found, granted, hash, key, lease, loaded, next, read, same, served, size, value };

store.put("k", "v", { prevKv: true });
