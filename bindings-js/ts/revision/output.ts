/** What a store and clients of etcd say. */
import { type Codec, count, flag, int, list, struct, text, told, variant } from "./codec.js";
import { type Event, type Int, type KeyValue, type LeaderKey, type WatchResponse, event, leader, leaderKey, watchResponse } from "./types.js";

/** {@core revision::Output::News} */
export interface News {
  readonly kind: "news";
  readonly stream: number;
  readonly response: WatchResponse;
}

/** {@core revision::Output::LeaseEnded} */
export interface LeaseEnded {
  readonly kind: "lease_ended";
  readonly id: Int;
}

/** {@core revision::Output} `kind` identifies the type. */
export type StoreOutput = News | LeaseEnded;

/** {@core revision::client::Call} `POST` it to the gateway, and pass the response body to `answer`. */
export interface Call {
  readonly kind: "call";
  readonly id: number;
  /** The gateway path, such as `/v3/kv/txn`. */
  readonly path: string;
  /** The JSON request body. */
  readonly body: string;
}

/**
 * Make a watch on a new stream (`/v3/watch`), in place of the last one; hand over each line that comes with `watched`, or say `watchLost`.
 */
export interface Watch {
  readonly kind: "watch";
  /** The JSON. */
  readonly body: string;
  /**
   * What HTTP sends with it; for gRPC it is the metadata `hasleader`. The server ends the stream then when it has lost its leader; else it says
   * nothing, and keeps it open.
   */
  readonly headers: Readonly<Record<string, string>>;
}

/**
 * {@core revision::client::Output::RequestProgress} If the transport cannot, ignore this output: the watch is recreated
 * when no response arrives.
 */
export interface RequestProgress {
  readonly kind: "request_progress";
}

/** {@core revision::client::Output::EndWatch} */
export interface EndWatch {
  readonly kind: "end_watch";
}

/** {@core revision::client::Output::Started} */
export interface Started {
  readonly kind: "started";
  readonly lease: Int;
}

/** {@core revision::client::Output::Ended} */
export interface Ended {
  readonly kind: "ended";
  /**
   * {@core} `closed`: by the application. `expired`: the server no longer has the lease. `unsure`: no keep-alive was
   * acknowledged in time.
   */
  readonly reason: "closed" | "expired" | "unsure";
}

/** {@core revision::client::Output::Held} */
export interface Held {
  readonly kind: "held";
  readonly token: number;
  readonly revision: number;
}

/** {@core revision::client::Output::Released} */
export interface Released {
  readonly kind: "released";
}

/** {@core revision::client::Output::Elected} */
export interface Elected {
  readonly kind: "elected";
  readonly leader: LeaderKey;
  readonly revision: number;
}

/** {@core revision::client::Output::Proclaimed} */
export interface Proclaimed {
  readonly kind: "proclaimed";
  readonly revision: number;
}

/** {@core revision::client::Output::Resigned} */
export interface Resigned {
  readonly kind: "resigned";
}

/** {@core revision::client::Output::NotLeader} */
export interface NotLeader {
  readonly kind: "not_leader";
}

/** {@core revision::client::Output::Leader} */
export interface Leader {
  readonly kind: "leader";
  /** The leader's key; `null` if nobody leads. */
  readonly kv: KeyValue | null;
}

/** {@core revision::client::Output::Answered} */
export interface Answered {
  readonly kind: "answered";
}

/** {@core revision::client::Output::Committed} */
export interface Committed {
  readonly kind: "committed";
  readonly revision: number;
}

/** {@core revision::client::Output::Conflict} */
export interface Conflict {
  readonly kind: "conflict";
}

/** {@core revision::client::Output::Unknown} */
export interface Unknown {
  readonly kind: "unknown";
}

/** {@core revision::client::Output::Relisting} */
export interface Relisting {
  readonly kind: "relisting";
  /**
   * {@core} `start`: the tracker is starting. `compacted`: its next revision was compacted. `behind`: the server is
   * behind a revision already reported. `other_cluster`: the cluster ID changed.
   */
  readonly reason: "start" | "compacted" | "behind" | "other_cluster";
}

/** {@core revision::client::Output::Changed} */
export interface Changed {
  readonly kind: "changed";
  readonly revision: number;
  readonly events: readonly Event[];
  readonly relisted: boolean;
}

/** {@core revision::client::Output::Progress} */
export interface Progress {
  readonly kind: "progress";
  readonly revision: number;
}

/** {@core revision::client::Output::Restarted} */
export interface Restarted {
  readonly kind: "restarted";
  readonly from: number;
  readonly to: number;
}

/** {@core revision::client::Output::Failed} */
export interface Failed {
  readonly kind: "failed";
  /** A stable name: `session_expired`, `locked`, `watch_ended`, `no_lease`, or that of what etcd refused. */
  readonly code: string;
  readonly message: string;
}

/** What a client wants done, or says: `kind` says which. */
export type ClientOutput =
  | Call
  | Watch
  | RequestProgress
  | EndWatch
  | Started
  | Ended
  | Held
  | Released
  | Elected
  | Proclaimed
  | Resigned
  | NotLeader
  | Leader
  | Answered
  | Committed
  | Conflict
  | Unknown
  | Relisting
  | Changed
  | Progress
  | Restarted
  | Failed;

export const storeOutputs = list(
  told<StoreOutput>([
    ["news", struct({ stream: count(), response: watchResponse })],
    ["lease_ended", struct({ id: int })],
  ]),
);

const revision = struct({ revision: int });
/** In the order of the core's variants; those that are written otherwise never come so. */
const said = told<ClientOutput>([
  ["call"],
  ["watch"],
  ["request_progress"],
  ["end_watch"],
  ["started", struct({ lease: int })],
  ["ended", struct({ reason: variant(["closed", "expired", "unsure"]) })],
  ["held", struct({ token: int, revision: int })],
  ["released"],
  ["elected", struct({ leader: leaderKey, revision: int })],
  ["proclaimed", revision],
  ["resigned"],
  ["not_leader"],
  ["leader", leader],
  ["answered"],
  ["committed", revision],
  ["conflict"],
  ["unknown"],
  ["relisting", struct({ reason: variant(["start", "compacted", "behind", "other_cluster"]) })],
  ["changed", struct({ revision: int, events: list(event), relisted: flag })],
  ["progress", revision],
  ["restarted", struct({ from: int, to: int })],
  ["failed"],
]);

export const clientOutputs: Codec<ClientOutput[]> = list({
  put: said.put,
  take(from): ClientOutput {
    switch (from.count()) {
      case 0:
        return { kind: "call", ...(struct<Omit<Call, "kind">>({ id: count(), path: text, body: text }).take(from)) };
      case 1:
        return { kind: "watch", body: from.text(), headers: { "Grpc-Metadata-hasleader": "true" } };
      case 2:
        return { kind: "failed", code: from.text(), message: from.text() };
      default:
        return said.take(from);
    }
  },
});
