/** What a Raft node says: outputs, what became of a proposal, its status, and what is ready. */
import type { Trace } from "./trace.js";
import type { ConfState, Entry, EntryId, HardState, Message, NodeId, ProgressState, Role, Snapshot } from "./types.js";

/** {@core raft::Output::Send} */
export interface Send {
  readonly kind: "send";
  readonly message: Message;
}

/** {@core raft::Output::Persist} */
export interface Persist {
  readonly kind: "persist";
  readonly ticket: number;
  readonly hardState: HardState | undefined;
  readonly snapshot: Snapshot | undefined;
  readonly entries: readonly Entry[];
  readonly mustSync: boolean;
}

/** {@core raft::Output::Apply} */
export interface Apply {
  readonly kind: "apply";
  /** The entries, without a gap; at least one. */
  readonly entries: readonly Entry[];
}

/** {@core raft::Output::ReadReady} */
export interface ReadReady {
  readonly kind: "read_ready";
  readonly index: number;
  readonly context: Uint8Array;
}

/** {@core raft::Output::ReadLost} */
export interface ReadLost {
  readonly kind: "read_lost";
  readonly context: Uint8Array;
}

/** {@core raft::Output::RoleChanged} */
export interface RoleChanged {
  readonly kind: "role_changed";
  readonly role: Role;
  readonly lead: NodeId;
  readonly term: number;
}

/** {@core raft::Output::Fetch} */
export interface Fetch {
  readonly kind: "fetch";
  readonly to: NodeId;
  readonly previous: number;
  readonly end: number;
}

/** {@core raft::Output::Trace} */
export interface Traced {
  readonly kind: "trace";
  readonly trace: Trace;
}

/** {@core raft::Output} `kind` identifies the type. */
export type Output = Send | Persist | Apply | ReadReady | ReadLost | RoleChanged | Fetch | Traced;

/** {@core raft::Proposed::At} */
export interface Proposed {
  readonly kind: "proposed";
  /** {@core raft::EntryId::index} For a batch, that of the last entry. */
  readonly index: number;
  /** {@core raft::EntryId::term} */
  readonly term: number;
}

/** {@core raft::Proposed::Forwarded} */
export interface Forwarded {
  readonly kind: "forwarded";
  /** {@core raft::Dropped::NotForwarded::lead} */
  readonly lead: NodeId;
}

/** {@core raft::Proposed} */
export type ProposalResult = Proposed | Forwarded;

/** {@core raft::LogSummary} */
export interface LogSummary {
  readonly committed: number;
  readonly applied: number;
  readonly applying: number;
  readonly stableEnd: number;
  readonly persistingEnd: number;
  readonly unstable: number;
}

/** {@core raft::Progress} */
export interface Progress {
  readonly matched: number;
  readonly next: number;
  readonly state: ProgressState;
  /** {@core} Otherwise 0. */
  readonly pendingSnapshot: number;
  readonly recentActive: boolean;
  /** Whether nothing is sent before an answer comes. */
  readonly paused: boolean;
  /** How many messages were sent and not acknowledged. */
  readonly inflight: number;
  readonly isLearner: boolean;
  readonly commitGroup: number;
}

/** {@core raft::Status} */
export interface Status {
  readonly id: NodeId;
  readonly role: Role;
  readonly lead: NodeId;
  readonly hardState: HardState;
  readonly log: LogSummary;
  readonly firstIndex: number;
  readonly last: EntryId;
  /** {@core config} */
  readonly confState: ConfState;
  readonly progress: ReadonlyMap<NodeId, Progress>;
  readonly votes: ReadonlyMap<NodeId, boolean>;
  readonly transferee: NodeId;
  readonly electionElapsed: number;
  readonly electionTimeout: number;
  readonly fenced: string | undefined;
}

/** {@core raft::SoftState} */
export interface SoftState {
  readonly role: Role;
  readonly lead: NodeId;
}

/** {@core raft::ReadState} */
export interface ReadState {
  readonly index: number;
  readonly context: Uint8Array;
}

/** {@core raft::Ready} */
export interface Ready {
  readonly softState: SoftState | undefined;
  readonly hardState: HardState | undefined;
  readonly readStates: readonly ReadState[];
  readonly entries: readonly Entry[];
  readonly snapshot: Snapshot | undefined;
  readonly committedEntries: readonly Entry[];
  readonly messages: readonly Message[];
  readonly mustSync: boolean;
}
