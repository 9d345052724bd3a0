/** What a cluster node asks of its driver, and what it tells. */
import type { Slots } from "../types.js";

/** A channel or a message: text, or its bytes where they are not UTF-8. */
export type Word = string | Uint8Array;

/** {@core cluster::node::ClusterState} */
export type ClusterState = "ok" | "fail";

/** {@core cluster::node::Output::Connect} */
export interface Connect {
  readonly kind: "connect";
  readonly link: number;
  readonly ip: string;
  readonly port: number;
}

/** {@core cluster::node::Output::Close} */
export interface Close {
  readonly kind: "close";
  readonly link: number;
}

/** {@core cluster::node::Output::Send} */
export interface Send {
  readonly kind: "send";
  readonly link: number;
  readonly bytes: Uint8Array;
}

/** {@core cluster::node::Output::Persist} */
export interface Persist {
  readonly kind: "persist";
  readonly ticket: number;
  readonly text: string;
  readonly fsync: boolean;
}

/** {@core cluster::node::Output::BecomeReplicaOf} */
export interface BecomeReplicaOf {
  readonly kind: "become_replica_of";
  readonly node: string;
  readonly ip: string;
  readonly port: number;
}

/** `become_primary`: stop replicating, and keep the data. `delete_all_keys`: a replica was reset. `resume_writes`: take them again. */
export interface Order {
  readonly kind: "become_primary" | "delete_all_keys" | "resume_writes";
}

/** {@core cluster::node::Output::StateChanged} */
export interface StateChanged {
  readonly kind: "state_changed";
  readonly state: ClusterState;
}

/** {@core cluster::node::Output::SlotsLost} */
export interface SlotsLost {
  readonly kind: "slots_lost";
  readonly slots: readonly Slots[];
}

/** {@core cluster::node::Output::PauseWrites} */
export interface PauseWrites {
  readonly kind: "pause_writes";
  readonly until: number;
}

/** {@core cluster::node::Output::Published} */
export interface Published {
  readonly kind: "published";
  readonly channel: Word;
  readonly message: Word;
  readonly sharded: boolean;
}

/** {@core cluster::node::Output::ModuleMessage} */
export interface ModuleMessage {
  /** The kind of output. */
  readonly kind: "module_message";
  readonly from: string;
  readonly module: number | bigint;
  /** {@core kind} */
  readonly type: number;
  readonly payload: Uint8Array;
}

/** {@core cluster::node::Output::Trace} */
export interface Traced {
  readonly kind: "trace";
  readonly trace: Trace;
}

/** {@core cluster::node::Output} `kind` identifies the variant. */
export type Output =
  | Connect
  | Close
  | Send
  | Persist
  | BecomeReplicaOf
  | Order
  | StateChanged
  | SlotsLost
  | PauseWrites
  | Published
  | ModuleMessage
  | Traced;

type Of<Event extends string, Fields = unknown> = { readonly event: Event } & Readonly<Fields>;
type Kind<Name extends string, Fields> = { readonly kind: Name } & Readonly<Fields>;

/** {@core cluster::node::VoteRefusal} */
export type VoteRefusal =
  | "not_voting"
  | "is_master"
  | "unknown_master"
  | "master_is_up"
  | Kind<"old_epoch", { requested: number; current: number }>
  | Kind<"already_voted", { epoch: number }>
  | Kind<"too_soon", { waitMs: number }>
  | Kind<"stale_slots", { slot: number; ownerEpoch: number; requestedEpoch: number }>;

/** {@core cluster::node::Trace} Nodes are given by ID. */
export type Trace =
  | Of<"handshake_completed" | "node_removed" | "suspicion_cleared" | "failure_cleared" | "replica_of", { node: string }>
  | Of<"node_added" | "failure_reported" | "report_withdrawn", { node: string; by: string }>
  | Of<"address_changed", { node: string; ip: string; port: number }>
  | Of<"suspected", { node: string; silentMs: number }>
  | Of<"failure_not_agreed", { node: string; reports: number; needed: number }>
  | Of<"failed", { node: string; by: string | null; reports: number }>
  | Of<"state_changed", { state: ClusterState; reachable: number; size: number }>
  | Of<"election_scheduled", { delayMs: number; rank: number; offset: number }>
  | Of<"rank_grew", { rank: number; addedMs: number }>
  | Of<"election_started", { epoch: number; needed: number }>
  | Of<"vote_received", { from: string; votes: number }>
  | Of<"vote_ignored", { from: string }>
  | Of<"election_won", { epoch: number; votes: number }>
  | Of<"election_overtaken", { by: string; epoch: number }>
  | Of<"cannot_fail_over", { reason: "data_age" | "waiting_delay" | "expired" | "waiting_votes" }>
  | Of<"vote_granted", { to: string; epoch: number }>
  | Of<"vote_refused", { to: string; reason: VoteRefusal }>
  | Of<"config_epoch_changed", { epoch: number; collidedWith: string | null }>
  | Of<"slots_moved", { to: string; epoch: number; count: number }>
  | Of<"update_sent", { to: string; about: string }>
  | Of<"migrated", { to: string }>
  | Of<"manual_failover_offset", { offset: number }>
  | Of<"manual_failover_started" | "manual_failover_ready" | "manual_failover_timed_out">;
