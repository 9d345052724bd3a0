/// <reference lib="esnext.disposable" preserve="true" />
/** A member of a Raft group. */
import { ArgumentError, describe, isBytes } from "../error.js";
import { checkCount, checkData } from "../instance.js";
import { ask, call, left, made, packed, send } from "./call.js";
import {
  putConfChange,
  putConfig,
  putData,
  putEntries,
  putList,
  putMessage,
  putNumber,
  putPairs,
  putSnapshot,
  putStored,
  putWide,
  readConfState,
  readEntry,
  readEntryId,
  readHardState,
  readOutput,
  readProposed,
  readStatus,
} from "./codec.js";
import { checkFields } from "./fields.js";
import type { Output, ProposalResult, Status } from "./output.js";
import {
  type ConfChangeInit,
  type ConfState,
  type Config,
  type Data,
  type Entry,
  type EntryId,
  type EntryInit,
  type HardState,
  type MessageInit,
  type NodeId,
  ROLES,
  type Role,
  type SnapshotInit,
  type Stored,
} from "./types.js";
import { Handle, fromOutbox, raw, toInbox } from "./wasm.js";

/**
 * {@members raft::Node} A member of a Raft group.
 *
 * Report events with its methods. After each call, carry out the outputs of {@link drain} or {@link poll}, in order. A
 * rejected call throws a `RaftError` and, unless that is `SnapshotOverdue`, changes nothing. After an input that
 * contradicts the committed log, every input method throws `Corrupt`.
 *
 * ```js
 * const node = new Node({ id: 1, seed: 42 }, Stored.group([1]), { groupId: 7 });
 * node.campaign();
 * for (const output of node.drain()) {
 *   if (output.kind === "persist") node.persisted(output.ticket);
 * }
 * node.role; // "leader"
 * ```
 *
 * It holds WebAssembly memory until `free()` is called or it is garbage-collected.
 */
export class Node {
  readonly #handle: Handle<raw.RawNode>;

  /**
   * @param config Its settings.
   * @param stored What it finds: `Stored.group` for the first members of a new group, `{}` for one that is added later, and what was
   * persisted for one that starts again.
   * @param options `groupId`, from 1 to 9,000,000, is the same for every member at every start. The disks and messages of other groups
   * are refused. `undefined` is for a group that was started without an ID.
   * @throws {ConfigError}
   * @throws {StoredError}
   * @throws {MembershipError}
   */
  constructor(config: Config, stored: Stored, options: { readonly groupId: number | undefined }) {
    // A clone and a state bring their own.
    if (config instanceof Handle) {
      this.#handle = config;
      return;
    }
    if (typeof options !== "number") checkFields(options ?? {}, "options", { groupId: true });
    if (!Object.hasOwn(options ?? {}, "groupId")) {
      const example = typeof options === "number" ? String(options) : "7";
      throw new ArgumentError(`a node needs the ID of its group, as in new Node(config, stored, { groupId: ${example} }); pass undefined as groupId for a group that was started without one`);
    }
    const { groupId } = options;
    if (groupId !== undefined && !(Number.isSafeInteger(groupId) && groupId >= 0)) throw new ArgumentError(`options.groupId must be a whole number, or undefined for none; found ${describe(groupId)}`);
    const inbox = packed(() => {
      putConfig(config);
      putStored(stored);
    });
    this.#handle = new Handle("Node", () => made(raw.make_node(toInbox(inbox), groupId ?? -1)));
  }

  /**
   * {@core}
   *
   * @throws {StateError}
   */
  static fromState(state: Uint8Array): Node {
    if (!(isBytes(state))) throw new ArgumentError(`state must be a Uint8Array, found ${describe(state)}`);
    return new Node(new Handle("Node", () => made(raw.node_from_state(toInbox(state)))) as never, {}, undefined as never);
  }

  /** {@summary raft::Node::poll} */
  poll(): Output | undefined {
    const node = this.#handle.live;
    return ask(() => node.poll()) ? left(readOutput) : undefined;
  }

  /** All that there is to do, in order, in one crossing. */
  drain(): Output[] {
    const node = this.#handle.live;
    const count = ask(() => node.drain());
    if (count === 0) return [];
    return left((reader) => {
      const outputs: Output[] = [];
      for (let i = 0; i < count; i += 1) outputs.push(readOutput(reader));
      return outputs;
    });
  }

  // ---- inputs

  tick(): void {
    const node = this.#handle.live;
    call(() => node.tick());
  }

  /**
   * {@core}
   *
   * Only `Corrupt` is about this node, which must then be stopped. Any other error only rejects the message, and the
   * driver continues.
   *
   * @throws {UnknownPeer} for an answer of somebody who was removed. It happens, and means nothing.
   * @throws {ProposalDropped} for a proposal that was forwarded here; `ReadDropped` likewise. It happens while leadership
   * changes, and whoever asked asks again.
   * @throws {InvalidMessage} for one that no member sends; `LocalMessage` and `MembershipError` likewise. It is worth a line in
   * a log.
   */
  step(message: MessageInit): void {
    const node = this.#handle.live;
    send(
      () => putMessage(message, "message"),
      (length) => node.step(length),
    );
  }

  /** {@core} The first error is thrown at the end, as by `step`. */
  stepMany(messages: Iterable<MessageInit>): void {
    const node = this.#handle.live;
    send(
      () => putList(messages, "messages", putMessage),
      (length) => node.step_many(length),
    );
  }

  /**
   * {@core}
   *
   * @throws {UnknownTicket}
   */
  persisted(ticket: number): void {
    const node = this.#handle.live;
    checkCount(ticket, "ticket");
    call(() => node.persisted(ticket));
  }

  /**
   * {@core}
   *
   * @throws {NotApplying}
   */
  applied(index: number): void {
    const node = this.#handle.live;
    checkCount(index, "index");
    call(() => node.applied(index));
  }

  /**
   * {@core}
   *
   * @throws {ProposalDropped}
   */
  propose(command: Data): ProposalResult {
    const node = this.#handle.live;
    checkData(command, "command");
    call(() => node.propose(toInbox(command)));
    return left(readProposed);
  }

  /**
   * {@core}
   *
   * @throws {ProposalDropped}
   */
  proposeBatch(commands: Iterable<Data>): ProposalResult {
    const node = this.#handle.live;
    send(
      () => putList(commands, "commands", putData),
      (length) => node.propose_batch(length),
    );
    return left(readProposed);
  }

  /**
   * {@core}
   *
   * @throws {ProposalDropped}
   */
  proposeEntries(entries: Iterable<EntryInit>): ProposalResult {
    const node = this.#handle.live;
    send(
      () => putEntries(entries, "entries"),
      (length) => node.propose_entries(length),
    );
    return left(readProposed);
  }

  /**
   * {@core}
   *
   * @throws {ProposalDropped} also on a leader that cannot make it now.
   * @throws {MembershipError} on a leader, if it cannot be made at all.
   */
  proposeConfChange(change: ConfChangeInit): ProposalResult {
    const node = this.#handle.live;
    send(
      () => putConfChange(change, "change"),
      (length) => node.propose_conf_change(length),
    );
    return left(readProposed);
  }

  /**
   * {@core}
   *
   * @throws {MembershipError}
   */
  applyConfChange(change: ConfChangeInit): ConfState {
    const node = this.#handle.live;
    send(
      () => putConfChange(change, "change"),
      (length) => node.apply_conf_change(length),
    );
    return left(readConfState);
  }

  /**
   * {@core}
   *
   * @throws {ReadDropped}
   */
  readIndex(context: Data): void {
    const node = this.#handle.live;
    checkData(context, "context");
    call(() => node.read_index(toInbox(context)));
  }

  transferLeader(to: NodeId): void {
    const node = this.#handle.live;
    const id = checkId(to, "to");
    call(() => node.transfer_leader(id));
  }

  campaign(): void {
    const node = this.#handle.live;
    call(() => node.campaign());
  }

  forgetLeader(): void {
    const node = this.#handle.live;
    call(() => node.forget_leader());
  }

  reportUnreachable(peer: NodeId): void {
    const node = this.#handle.live;
    const id = checkId(peer, "peer");
    call(() => node.report_unreachable(id));
  }

  reportSnapshot(peer: NodeId, result: { readonly ok: boolean } | boolean): void {
    const ok = typeof result === "object" ? result?.ok : result;
    const node = this.#handle.live;
    const id = checkId(peer, "peer");
    checkFlag(ok, "ok");
    call(() => node.report_snapshot(id, ok));
  }

  /**
   * {@core}
   *
   * @throws {UselessSnapshot} also unless its term is `termAt` its index, and its members are those as of that index.
   */
  snapshotTaken(snapshot: SnapshotInit): void {
    const node = this.#handle.live;
    send(
      () => putSnapshot(snapshot, "snapshot"),
      (length) => node.snapshot_taken(length),
    );
  }

  /**
   * {@core}
   *
   * @throws {NotCompactable}
   */
  compact(index: number): void {
    const node = this.#handle.live;
    checkCount(index, "index");
    call(() => node.compact(index));
  }

  /**
   * {@core}
   *
   * @throws {InvalidMessage} if they do not follow one another.
   */
  entriesFetched(to: NodeId, entries: Iterable<EntryInit>): void {
    const node = this.#handle.live;
    send(
      () => {
        putWide(to, "to");
        putEntries(entries, "entries");
      },
      (length) => node.entries_fetched(length),
    );
  }

  /**
   * {@core}
   *
   * @throws {ProposalDropped} on the leader, while no leader is known, or while a snapshot is being installed.
   */
  requestSnapshot(): void {
    const node = this.#handle.live;
    call(() => node.request_snapshot());
  }

  /** {@core} IDs of non-members are ignored. */
  assignCommitGroups(groups: ReadonlyMap<NodeId, number>): void {
    const node = this.#handle.live;
    send(
      () => putPairs(groups, "groups", putNumber),
      (length) => {
        node.assign_commit_groups(length);
        return true;
      },
    );
  }

  setElectionTimeout(ticks: number): void {
    const node = this.#handle.live;
    checkCount(ticks, "ticks");
    node.set_election_timeout(ticks);
  }

  // ---- questions

  get id(): NodeId {
    return idOf(this.#handle.live.id());
  }

  /** {@core raft::SoftState::role} */
  get role(): Role {
    return ROLES[this.#handle.live.role()]!;
  }

  /** {@core raft::SoftState::lead} */
  get lead(): NodeId {
    return idOf(this.#handle.live.lead());
  }

  get term(): number {
    return this.#handle.live.term();
  }

  get hardState(): HardState {
    const node = this.#handle.live;
    ask(() => node.hard_state());
    return left(readHardState);
  }

  /** {@core membership} */
  get confState(): ConfState {
    const node = this.#handle.live;
    ask(() => node.conf_state());
    return left(readConfState);
  }

  get last(): EntryId {
    const node = this.#handle.live;
    ask(() => node.last());
    return left(readEntryId);
  }

  status(): Status {
    const node = this.#handle.live;
    ask(() => node.status());
    return left(readStatus);
  }

  /** The entries from `low` to before `high`, as far as the window has them. */
  entries(low: number, high: number): Entry[] {
    const node = this.#handle.live;
    checkCount(low, "low");
    checkCount(high, "high");
    ask(() => node.entries(low, high));
    return left((reader) => reader.list(readEntry));
  }

  termAt(index: number): number | undefined {
    const node = this.#handle.live;
    checkCount(index, "index");
    const term = node.term_at(index);
    return term < 0 ? undefined : term;
  }

  state(): Uint8Array {
    const node = this.#handle.live;
    ask(() => node.state());
    return ask(fromOutbox);
  }

  /** {@core} */
  stateHash(): bigint {
    const node = this.#handle.live;
    return ask(() => node.state_hash());
  }

  /** A node in the same state, which goes its own way from here. */
  clone(): Node {
    const node = this.#handle.live;
    return new Node(new Handle("Node", () => node.copy()) as never, {}, undefined as never);
  }

  /** Gives back the memory that the node holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface Node extends Disposable {}
if (Symbol.dispose) Node.prototype[Symbol.dispose] = Node.prototype.free;

/** An id as a number where that is exact. */
export function idOf(id: bigint): NodeId {
  return id <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(id) : id;
}

/** Checks an id, and gives it as the module takes it. */
export function checkId(id: unknown, what: string): bigint {
  if (typeof id === "number" ? Number.isSafeInteger(id) && id >= 0 : typeof id === "bigint" && id >= 0n && id < 2n ** 64n) {
    return BigInt(id as NodeId);
  }
  throw new ArgumentError(`${what} must be a whole number from 0 to 2^64 - 1, a bigint beyond 2^53 - 1; found ${describe(id)}`);
}

export function checkFlag(value: unknown, what: string): asserts value is boolean {
  if (typeof value !== "boolean") throw new ArgumentError(`${what} must be a boolean, found ${describe(value)}`);
}

