/** What a cluster's administrator does, as lists of steps: create a cluster, move slots, balance them, and fix it. */
import { checkList, checkObject, checkWord } from "../check.js";
import { ArgumentError, describe, isInstance } from "../error.js";
import { checkCount } from "../instance.js";
import { packed, putReply } from "../packed.js";
import type { Reply } from "../resp/value.js";
import { type Setting, count, flag, list, object, pair, port, seed as seedOf, text } from "../settings.js";
import { address, ask, call, left, outputs, refusal } from "./call.js";
import { clusterError } from "./error.js";
import { type SlotMap, rawMap, withViews } from "./map.js";
import type { Address, Slots } from "./types.js";
import { raw, toInbox } from "./wasm.js";

/** {@core cluster::planning::Step} */
export type Step =
  | {
      /** {@core cluster::planning::Step::Command} */
      readonly kind: "command";
      readonly node: Address;
      readonly argv: readonly string[];
    }
  | {
      /** {@core cluster::planning::Step::MigrateKeys} */
      readonly kind: "migrate_keys";
      readonly slot: number;
      readonly from: Address;
      readonly to: Address;
    }
  | {
      /** {@core cluster::planning::Step::AwaitAgreement} */
      readonly kind: "await_agreement";
      readonly nodes: readonly Address[];
    }
  | {
      /** {@core cluster::planning::Step::AwaitEpochs} */
      readonly kind: "await_epochs";
      readonly nodes: readonly Address[];
    };

/** A step of a plan for more than one database. */
export type StepInDatabases =
  | Step
  | {
      /**
       * Move all keys of a slot, in each database from 0 on: `SELECT` it on a connection to `from`, then do there as in `migrate_keys`, with the
       * database's number in `MIGRATE`.
       */
      readonly kind: "migrate_keys_in_databases";
      readonly slot: number;
      readonly databases: number;
      readonly from: Address;
      readonly to: Address;
    };

/** A step of a plan by which slots move as a whole. */
export type StepOfMigration =
  | Extract<Step, { kind: "command" | "await_agreement" }>
  | {
      /** Ask a node this again and again, until {@link migrationOver} says of the reply that it is so. */
      readonly kind: "await_migration";
      readonly node: Address;
      readonly argv: readonly string[];
    };

/** {@core cluster::planning::Creation} */
export interface Creation {
  readonly primaries: readonly { readonly node: number; readonly slots: Slots }[];
  readonly replicas: readonly { readonly node: number; readonly primary: number }[];
  readonly affinity: number;
}

/** {@core cluster::planning::SlotMove} */
export interface SlotMove {
  readonly slot: number;
  readonly from: string;
  readonly to: string;
}

/** {@core cluster::planning::Balance} */
export interface Balance {
  readonly weights?: { readonly [name: string]: number } | undefined;
  readonly useEmpty?: boolean | undefined;
  readonly threshold?: number | undefined;
}

/** {@core cluster::planning::NodeSlots} */
export interface NodeSlots {
  readonly address: Address;
  readonly name: string;
  readonly owned: Iterable<number>;
  readonly migrating?: Iterable<readonly [slot: number, name: string]> | undefined;
  readonly importing?: Iterable<readonly [slot: number, name: string]> | undefined;
  /** {@core} Default: none. */
  readonly keys?: Iterable<readonly [slot: number, keys: number]> | undefined;
}

/** {@core cluster::planning::Meeting} */
export interface Meeting {
  readonly ip?: string | undefined;
  readonly busPort?: number | undefined;
}

/** {@core cluster::planning::FixOptions} */
export interface FixOptions {
  /**
   * {@core} Without them, the plan stops with `Slot … is already busy` at an unowned slot that may belong to a primary that is down.
   */
  readonly maps?: Iterable<SlotMap> | undefined;
  /** {@core} Default false. */
  readonly force?: boolean | undefined;
}

/** A node with its name. */
export interface NamedNode {
  readonly address: Address;
  readonly name: string;
}

/** @internal */
export const number: Setting = (value, what) => {
  if (typeof value !== "number" || !Number.isFinite(value)) throw new ArgumentError(`${what} must be a number, found ${describe(value)}`);
  return String(value);
};
const slotOf = port;
const size = count(0xffff_ffff);
const open = list(pair(slotOf, text));
const toldSlots = list(object({ address, name: text, owned: list(slotOf), migrating: open, importing: open, keys: list(pair(slotOf, count())) }, ["address", "name", "owned"]));
const addresses = list(address);

/**
 * {@core cluster::planning::create}
 *
 * @param seed From 0 to 2^64 - 1.
 * @throws {ClusterError} `too_few_primaries`, `node_twice`
 */
export function createCluster(nodes: Iterable<Address>, replicas = 0, seed: number | bigint = 0): Creation {
  const json = `[${addresses(nodes, "nodes")},${size(replicas, "replicas")}]`;
  const start = BigInt(seedOf(seed, "seed"));
  call(() => raw.create_cluster(toInbox(json), start), clusterError);
  const plan = left<{ primaries: [number, Slots][]; replicas: [number, number][]; affinity: number }>();
  return {
    primaries: plan.primaries.map(([node, slots]) => ({ node, slots })),
    replicas: plan.replicas.map(([node, primary]) => ({ node, primary })),
    affinity: plan.affinity,
  };
}

const range = object({ start: slotOf, end: slotOf }, ["start", "end"]);

/**
 * {@summary cluster::planning::Creation::steps}
 *
 * @throws {ClusterError} `invalid_nodes`, `node_twice`
 * @deprecated These steps check no server, and cannot be resumed. Use `Operation`.
 */
export function creationSteps(creation: Creation, nodes: Iterable<Address>, names: Iterable<string>, meeting: Meeting = {}): Step[] {
  checkObject(creation, "creation");
  const pairs = <T>(all: Iterable<T>, of: (each: T) => unknown[], what: string): unknown[][] => checkList(all, what, "objects").map((each) => of(each ?? ({} as T)));
  const primaries = list(pair(size, range))(pairs(creation.primaries, ({ node, slots }) => [node, slots], "creation.primaries"), "creation.primaries");
  const replicas = list(pair(size, size))(pairs(creation.replicas, ({ node, primary }) => [node, primary], "creation.replicas"), "creation.replicas");
  const plan = `{"primaries":${primaries},"replicas":${replicas},"affinity":${size(creation.affinity, "creation.affinity")}}`;
  const json = `[${plan},${addresses(nodes, "nodes")},${list(text)(names, "names")},${object({ ip: text, busPort: port })(meeting, "meeting")}]`;
  return steps(() => raw.creation_steps(toInbox(json)));
}

/**
 * {@core cluster::planning::reshard}
 *
 * @throws {ClusterError} `no_such_primary`, `to_itself`, `no_slots`, `primary_unreachable`, `slot_open`, `slot_unassigned`
 */
export function reshard(map: SlotMap, slots: number, to: string, from: Iterable<string> = []): SlotMove[] {
  const known = rawMap(map);
  checkCount(slots, "slots", 0xffff);
  const json = `[${text(to, "to")},${list(text)(from, "from")}]`;
  call(() => raw.reshard(known, slots, toInbox(json)), clusterError);
  return left();
}

/**
 * {@core cluster::planning::rebalance}
 *
 * @throws {ClusterError} `no_such_primary`, `invalid_weight`, `no_slots`, `primary_unreachable`, `slot_open`, `slot_unassigned`
 */
export function rebalance(map: SlotMap, balance: Balance = {}): SlotMove[] {
  const known = rawMap(map);
  const { weights = {}, useEmpty = false, threshold = 2, ...rest } = balance;
  for (const name of Object.keys(rest)) throw new ArgumentError(`balance.${name} is no setting; there are weights, useEmpty, threshold`);
  const pairs = list(pair(text, number))(isInstance(weights, Map) ? weights : Object.entries(weights), "balance.weights");
  const json = `{"weights":${pairs},"use_empty":${flag(useEmpty, "balance.useEmpty")},"threshold":${number(threshold, "balance.threshold")}}`;
  call(() => raw.rebalance(known, toInbox(json)), clusterError);
  return left();
}

/**
 * Plans how open slots are closed, slots that nobody has are given to somebody, and slots that several have are given to one of them, from what
 * each primary says of itself, as `redis-cli --cluster fix` does. The chosen node receives the keys of all that own or import the slot. A migration that both sides know of is always completed. {@members cluster::planning::try_fix}
 *
 * @param databases As in {@link moveSlots}.
 * @param options Pass `maps`, so that a primary that is down is noticed.
 * @throws {ClusterError} `primary_unreachable` if the plan could lose the keys of a missing primary, `node_twice`
 * @deprecated A list of steps can lose keys if the cluster changes while it runs. Use `Operation`.
 */
export function fix(nodes: Iterable<NodeSlots>, databases: number, options?: FixOptions): StepInDatabases[];
/** @deprecated A list of steps can lose keys if the cluster changes while it runs. Use `Operation`. */
export function fix(nodes: Iterable<NodeSlots>): Step[];
export function fix(nodes: Iterable<NodeSlots>, databases = 0, options: FixOptions = {}): StepInDatabases[] {
  checkObject(options, "options");
  const { maps = [], force = false, ...rest } = options;
  for (const name of Object.keys(rest)) throw new ArgumentError(`options.${name} is no setting; there are maps, force`);
  flag(force, "options.force");
  const whole = (node: NodeSlots): NodeSlots => ({ ...node, migrating: node?.migrating ?? [], importing: node?.importing ?? [], keys: node?.keys ?? [] });
  const json = toldSlots(checkList(nodes, "nodes", "objects").map(whole), "nodes");
  checkCount(databases, "databases", 0xffff_ffff);
  return withViews(maps, (views) => steps(() => raw.fix(views, databases, force, toInbox(json))));
}

const named = object({ address, name: text }, ["address", "name"]);

/**
 * {@summary cluster::planning::move_slot}
 *
 * @param others The remaining primaries.
 * @deprecated A list of steps can lose keys if the cluster changes while it runs. Use `Operation`.
 */
export function moveSlot(slot: number, from: NamedNode, to: NamedNode, others: Iterable<Address> | undefined, databases: number): StepInDatabases[];
/** @deprecated A list of steps can lose keys if the cluster changes while it runs. Use `Operation`. */
export function moveSlot(slot: number, from: NamedNode, to: NamedNode, others?: Iterable<Address>): Step[];
export function moveSlot(slot: number, from: NamedNode, to: NamedNode, others: Iterable<Address> = [], databases = 0): StepInDatabases[] {
  checkCount(slot, "slot", 0x3fff);
  checkCount(databases, "databases", 0xffff_ffff);
  for (const [node, what] of [[from, "from"], [to, "to"]] as const) named({ address: node?.address, name: node?.name }, what);
  const side = (node: NamedNode): string => `[${address(node.address, "address")},${text(node.name, "name")}]`;
  const json = `[${side(from)},${side(to)},${addresses(others, "others")}]`;
  return steps(() => raw.move_slot(slot, databases, toInbox(json)));
}

const slotMoves = list(object({ slot: slotOf, from: text, to: text }, ["slot", "from", "to"]));

/**
 * Returns the steps for `moves`, one slot after the other. Dead primaries are not told of the moves. A primary that gives away its last slot
 * becomes a replica, and gets no later commands. Before each claim, the plan checks that the source has not failed over.
 *
 * @param databases How many the cluster has: what `CONFIG GET cluster-databases` says, and 1 where that says nothing. Without it, the steps move
 * database 0, and the old owner refuses to give up a slot that has keys in another. Unless it is 1, the old owner is told first, so the two nodes
 * redirect clients to each other until the next step.
 * @throws {ClusterError} `no_such_primary`, `primary_unreachable`, `to_itself`, `not_owner`, `slot_unassigned`, `slot_open`, `invalid_nodes`
 * @deprecated A list of steps can lose keys if the cluster changes while it runs. Use `Operation`.
 */
export function moveSlots(map: SlotMap, moves: Iterable<SlotMove>, databases = 0): StepInDatabases[] {
  const known = rawMap(map);
  checkCount(databases, "databases", 0xffff_ffff);
  const json = slotMoves(moves, "moves");
  return steps(() => raw.move_slots(known, databases, toInbox(json)));
}

/**
 * {@core cluster::planning::migrate}
 *
 * @param servers Whose command it is: servers do it by themselves, `"valkey"` since version 9, `"redis"` since 8.4.
 * @throws {ClusterError} `no_slots`, and those of {@link moveSlots}
 * @deprecated Use `Operation`, which also waits through failures.
 */
export function migrateSlots(map: SlotMap, moves: Iterable<SlotMove>, servers: "valkey" | "redis"): StepOfMigration[] {
  const known = rawMap(map);
  checkWord(servers, ["valkey", "redis"], "servers");
  const json = `[${slotMoves(moves, "moves")},"${servers}"]`;
  return steps<StepOfMigration>(() => raw.migrate_slots(known, toInbox(json)));
}

/**
 * {@core cluster::planning::migration_over}
 *
 * @throws {ClusterError} `migration_failed` if the latest migration failed or was cancelled, or if the node lists none, as after a restart.
 */
export function migrationOver(reply: Reply): boolean {
  const inbox = packed(() => putReply(reply));
  const is = ask(() => raw.migration_over(toInbox(inbox)));
  if (is === undefined) throw clusterError(refusal());
  return is;
}

function steps<Planned extends StepInDatabases | StepOfMigration = Step>(run: () => number | undefined): Planned[] {
  return outputs<Planned>(() => {
    const count = ask(run);
    if (count === undefined) throw clusterError(refusal());
    return count;
  });
}

