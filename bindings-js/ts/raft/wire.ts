/** Values that are made and written: `raftpb` and `eraftpb` bytes, and what is easily said. */
import { ArgumentError, describe } from "../error.js";
import { checkData } from "../instance.js";
import { ask, call, left, raftError, send } from "./call.js";
import {
  type Reader,
  checkObject,
  putConfChange,
  putConfChangeV1,
  putEntry,
  putHardState,
  putMessage,
  putSnapshot,
  readConfChange,
  readConfChangeV1,
  readEntry,
  readHardState,
  readMessage,
  readSnapshot,
} from "./codec.js";
import { WireError } from "./error.js";
import {
  type ConfChange as ConfChangeValue,
  type ConfChangeInit,
  type ConfChangeKind,
  type ConfChangeV1 as ConfChangeV1Value,
  type ConfChangeV1Init,
  DIALECTS,
  type Dialect,
  type Entry as EntryValue,
  type EntryInit,
  type HardState as HardStateValue,
  type Message as MessageValue,
  type MessageInit,
  NONE,
  type NodeId,
  type Snapshot as SnapshotValue,
  type SnapshotInit,
  type Stored as StoredValue,
} from "./types.js";
import { fromOutbox, raw, toInbox } from "./wasm.js";

/** {@summary raft::Message} The object of the same name encodes and decodes it. */
export type Message = MessageValue;
export const Message = {
  /** {@core raft::wire::encode_message} The default dialect is `etcd`. */
  encode(message: MessageInit, dialect: Dialect = "etcd"): Uint8Array {
    const raftRs = isRaftRs(dialect);
    return encoded(() => putMessage(message, "message"), (length) => raw.encode_message(length, raftRs));
  },

  /**
   * {@core raft::wire::decode_message} The default dialect is `etcd`.
   *
   * @throws {WireError} if the bytes are malformed, or a term or an index exceeds 2^53 - 1.
   */
  decode(bytes: Uint8Array, dialect: Dialect = "etcd"): Message {
    const raftRs = isRaftRs(dialect);
    return decoded(bytes, (length) => raw.decode_message(length, raftRs), readMessage);
  },
} as const;

/** {@summary raft::Entry} The object of the same name encodes and decodes it. */
export type Entry = EntryValue;
export const Entry = {
  /** {@core raft::wire::encode_entry_as} Name one only if the storage is shared with members of another dialect. */
  encode(entry: EntryInit, dialect: Dialect = "etcd"): Uint8Array {
    const raftRs = isRaftRs(dialect);
    return encoded(() => putEntry(entry, "entry"), (length) => raw.encode_entry(length, raftRs));
  },

  /**
   * {@core raft::wire::decode_entry_as}
   *
   * @throws {WireError}
   */
  decode(bytes: Uint8Array, dialect: Dialect = "etcd"): Entry {
    const raftRs = isRaftRs(dialect);
    return decoded(bytes, (length) => raw.decode_entry(length, raftRs), readEntry);
  },

  /**
   * {@core raft::Entry::conf_change}
   *
   * @throws {WireError} if the entry's data is malformed.
   */
  confChange(entry: EntryInit): ConfChange | undefined {
    let found = 0;
    send(
      () => putEntry(entry, "entry"),
      (length) => {
        found = raw.entry_conf_change(length);
        return true;
      },
    );
    if (found === 2) throw raftError();
    return found === 1 ? left(readConfChange) : undefined;
  },
} as const;

/** {@summary raft::HardState} The object of the same name encodes and decodes it. */
export type HardState = HardStateValue;
export const HardState = {
  /** {@core raft::wire::encode_hard_state} The format is `raftpb`. */
  encode(state: Partial<HardState>): Uint8Array {
    return encoded(() => putHardState(state, "state"), raw.encode_hard_state);
  },

  /**
   * {@core raft::wire::decode_hard_state}
   *
   * @throws {WireError}
   */
  decode(bytes: Uint8Array): HardState {
    return decoded(bytes, raw.decode_hard_state, readHardState);
  },
} as const;

/** {@summary raft::Snapshot} The object of the same name encodes and decodes it. */
export type Snapshot = SnapshotValue;
export const Snapshot = {
  /** {@core raft::wire::encode_snapshot} The format is `raftpb`. */
  encode(snapshot: SnapshotInit): Uint8Array {
    return encoded(() => putSnapshot(snapshot, "snapshot"), raw.encode_snapshot);
  },

  /**
   * {@core raft::wire::decode_snapshot}
   *
   * @throws {WireError}
   */
  decode(bytes: Uint8Array): Snapshot {
    return decoded(bytes, raw.decode_snapshot, readSnapshot);
  },
} as const;

/** {@summary raft::ConfChangeV2} The object of the same name creates, encodes and decodes it. */
export type ConfChange = ConfChangeValue;
export const ConfChange = {
  /** `nodeId` becomes a voter. */
  addNode: (nodeId: NodeId): ConfChange => of("add_node", nodeId),
  /** `nodeId` becomes a learner: it receives the log and has no vote. */
  addLearnerNode: (nodeId: NodeId): ConfChange => of("add_learner_node", nodeId),
  /** `nodeId` leaves. */
  removeNode: (nodeId: NodeId): ConfChange => of("remove_node", nodeId),
  /** Something that only the application knows of changes for `nodeId`. */
  updateNode: (nodeId: NodeId): ConfChange => of("update_node", nodeId),
  /** {@core raft::ConfChangeV2::leave_joint} */
  leaveJoint: (): ConfChange => ({ changes: [], transition: "auto", context: new Uint8Array(0) }),

  /** {@core raft::wire::encode_change_v2} The format is `raftpb`, as in an entry. */
  encode(change: ConfChangeInit): Uint8Array {
    return encoded(() => putConfChange(change, "change"), raw.encode_conf_change);
  },

  /**
   * {@core raft::wire::decode_change_v2}
   *
   * @throws {WireError}
   */
  decode(bytes: Uint8Array): ConfChange {
    return decoded(bytes, raw.decode_conf_change, readConfChange);
  },
} as const;

/**
 * {@summary raft::ConfChange} The object of the same name encodes and decodes it. A node itself writes
 * {@link ConfChange}.
 */
export type ConfChangeV1 = ConfChangeV1Value;
export const ConfChangeV1 = {
  /** The same as a {@link ConfChange}, which has no `id`. */
  v2: ({ kind, nodeId, context }: ConfChangeV1Init): ConfChangeInit => ({ changes: [{ kind, nodeId }], transition: "auto", context }),

  /** {@core raft::wire::encode_change_v1} Entries of kind `conf_change` hold these bytes. */
  encode(change: ConfChangeV1Init): Uint8Array {
    return encoded(() => putConfChangeV1(change, "change"), raw.encode_conf_change_v1);
  },

  /**
   * {@core raft::wire::decode_change_v1}
   *
   * @throws {WireError}
   */
  decode(bytes: Uint8Array): ConfChangeV1 {
    return decoded(bytes, raw.decode_conf_change_v1, readConfChangeV1);
  },
} as const;

function of(kind: ConfChangeKind, nodeId: NodeId): ConfChange {
  return { changes: [{ kind, nodeId }], transition: "auto", context: new Uint8Array(0) };
}

/**
 * {@summary raft::Stored}
 *
 * - `Stored.group`: for the initial members of a new group.
 * - `{}`: for a member that is added later. It waits for a snapshot that lists it as a member. If the leader has none,
 *   it requests one with a `fetch` output.
 * - The persisted state: for any member that restarts.
 *
 * A group may also start without a snapshot, as with etcd's `Bootstrap`: `{ confState: { voters } }`. A member that is
 * added later must then be given the same. An empty one refuses the log with `InvalidMessage`.
 */
export type Stored = StoredValue;
export const Stored = {
  /** {@core raft::Stored::group} */
  group(voters: Iterable<NodeId>): Stored {
    // `map` passes an index after the voters.
    if (!(Symbol.iterator in Object(voters)) || typeof arguments[1] === "object") throw new ArgumentError("expected one list of voters, as in Stored.group([1, 2, 3])");
    return { ...Stored.ofSnapshot({ index: 1, term: 1, confState: { voters: [...voters] } }), hardState: { term: 1, vote: NONE, commit: 1 } };
  },

  /** A snapshot, applied, and nothing behind it. */
  ofSnapshot(snapshot: SnapshotInit): Stored {
    checkObject(snapshot, "snapshot");
    return { confState: snapshot.confState, snapshot, applied: snapshot.index };
  },
} as const;

function isRaftRs(dialect: Dialect): boolean {
  if (!DIALECTS.includes(dialect)) throw new ArgumentError(`dialect must be "etcd" or "raft_rs", found ${describe(dialect)}`);
  return dialect === "raft_rs";
}

function encoded(put: () => void, run: (length: number) => void): Uint8Array {
  send(put, (length) => {
    run(length);
    return true;
  });
  return ask(fromOutbox);
}

function decoded<T>(bytes: Uint8Array, run: (length: number) => boolean, read: (reader: Reader) => T): T {
  if (typeof bytes === "string") throw new ArgumentError("bytes must be a Uint8Array, found a string");
  checkData(bytes, "bytes");
  call(() => run(toInbox(bytes)));
  return left((reader) => {
    const value = read(reader);
    if (reader.inexact) {
      const expected = "terms and indices up to 2^53 - 1";
      throw Object.assign(new WireError("invalid_wire", `expected ${expected}`), { offset: 0, expected });
    }
    return value;
  });
}
