/** What a Raft node and its codec refuse, and why. */
import { QuorateError } from "../error.js";
import type { NodeId } from "./types.js";

/** {@core raft::Error} This is the base class of all Raft errors. */
export class RaftError extends QuorateError {}

/** {@core raft::Error::Config} `code` is `invalid_config`. */
export class ConfigError extends RaftError {}

/** {@core raft::Error::Stored} `code` is `invalid_stored`. */
export class StoredError extends RaftError {}

/** {@core raft::Error::ProposalDropped} `code` is `proposal_dropped`. */
export class ProposalDropped extends RaftError {
  /** Why the proposal was dropped. The last two are for a request for a snapshot, and the three before for a membership change. */
  declare readonly refusal: "no_leader" | "not_forwarded" | "removed" | "transferring" | "uncommitted_limit" | "empty" | "conf_change_pending" | "joint" | "not_joint" | "is_leader" | "installing_snapshot";
  /** Who leads (`not_forwarded`) or is to lead (`transferring`); 0 otherwise. */
  declare readonly nodeId: NodeId;
}

/** {@core raft::Error::ReadDropped} Retry it later. `code` is `read_dropped`. */
export class ReadDropped extends RaftError {}

/** {@core raft::Error::SnapshotOverdue} `code` is `snapshot_overdue`. */
export class SnapshotOverdue extends RaftError {}

/** {@core raft::Error::LocalMessage} `code` is `local_message`. */
export class LocalMessage extends RaftError {
  /** The message's kind. */
  declare readonly messageKind: string;
}

/** {@core raft::Error::UnknownPeer} `code` is `unknown_peer`. */
export class UnknownPeer extends RaftError {
  /** Who it is from. */
  declare readonly nodeId: NodeId;
}

/** {@core raft::Error::InvalidMessage} `code` is `invalid_message`. */
export class InvalidMessage extends RaftError {
  /** The message's kind. */
  declare readonly messageKind: string;
}

/**
 * {@core raft::MembershipError}
 *
 * `code` is one of `already_joint`, `no_voters`, `not_joint`, `simple_in_joint`, `too_many_changed`,
 * `removed_all_voters`.
 */
export class MembershipError extends RaftError {}

/** {@core raft::Error::UnknownTicket} `code` is `unknown_ticket`. */
export class UnknownTicket extends RaftError {
  /** The ticket. */
  declare readonly ticket: number;
}

/** {@core raft::Error::NotApplying} `code` is `not_applying`. */
export class NotApplying extends RaftError {
  declare readonly index: number;
  /** {@core from} */
  declare readonly first: number;
  /** {@core to} */
  declare readonly last: number;
}

/** {@core raft::Error::ConfChangeSkipped} `code` is `conf_change_skipped`. */
export class ConfChangeSkipped extends RaftError {
  /** The entry that holds it. */
  declare readonly index: number;
}

/** {@core raft::Error::NotCompactable} `code` is `not_compactable`. */
export class NotCompactable extends RaftError {
  /** The index. */
  declare readonly index: number;
}

/**
 * {@core raft::Error::UselessSnapshot} Also thrown if its term or membership is wrong. `code` is `useless_snapshot`.
 */
export class UselessSnapshot extends RaftError {
  /** {@core raft::Error::InvalidSnapshot::index} */
  declare readonly index: number;
}

/**
 * {@core raft::Error::Corrupt}
 *
 * Every later call that would change the node throws this error. `code` is `corrupt`.
 */
export class Corrupt extends RaftError {
  declare readonly index: number;
  declare readonly committed: number;
  declare readonly last: number;
}

/** {@core raft::Error::State} `code` is `invalid_state`. */
export class StateError extends RaftError {
  declare readonly offset: number;
  declare readonly expected: string;
}

/** {@core raft::wire::WireError} `code` is `invalid_wire`. */
export class WireError extends RaftError {
  declare readonly offset: number;
  declare readonly expected: string;
}

// The names are said as text, so that they survive a minifier.
for (const [type, name] of [
  [RaftError, "RaftError"],
  [ConfigError, "ConfigError"],
  [StoredError, "StoredError"],
  [ProposalDropped, "ProposalDropped"],
  [ReadDropped, "ReadDropped"],
  [SnapshotOverdue, "SnapshotOverdue"],
  [LocalMessage, "LocalMessage"],
  [UnknownPeer, "UnknownPeer"],
  [InvalidMessage, "InvalidMessage"],
  [MembershipError, "MembershipError"],
  [UnknownTicket, "UnknownTicket"],
  [NotApplying, "NotApplying"],
  [ConfChangeSkipped, "ConfChangeSkipped"],
  [NotCompactable, "NotCompactable"],
  [UselessSnapshot, "UselessSnapshot"],
  [Corrupt, "Corrupt"],
  [StateError, "StateError"],
  [WireError, "WireError"],
] as const) {
  Object.defineProperty(type.prototype, "name", { value: name, configurable: true, writable: true });
}

const TYPES: { readonly [code: string]: typeof RaftError } = {
  invalid_config: ConfigError,
  invalid_stored: StoredError,
  proposal_dropped: ProposalDropped,
  read_dropped: ReadDropped,
  local_message: LocalMessage,
  unknown_peer: UnknownPeer,
  invalid_message: InvalidMessage,
  unknown_ticket: UnknownTicket,
  not_applying: NotApplying,
  conf_change_skipped: ConfChangeSkipped,
  snapshot_overdue: SnapshotOverdue,
  not_compactable: NotCompactable,
  useless_snapshot: UselessSnapshot,
  corrupt: Corrupt,
  invalid_state: StateError,
  invalid_wire: WireError,
};

/** The error of that code; every other code is one of a {@link MembershipError}. */
export function errorOf(code: string, message: string, details: object): RaftError {
  return Object.assign(new (TYPES[code] ?? MembershipError)(code, message), details);
}
