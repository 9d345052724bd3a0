/** What a cluster's administrator does, as lists of steps: create a cluster, move slots, balance them, and fix it. */
import { checkList, checkObject, checkWord } from "../check.js";
import { ArgumentError, describe } from "../error.js";
import { checkCount } from "../instance.js";
import { packed, putReply } from "../packed.js";
import type { Reply } from "../resp/value.js";
import { type Setting, count, flag, list, object, pair, port, seed as seedOf, text } from "../settings.js";
import { address, ask, call, left, outputs, refusal } from "./call.js";
import { clusterError } from "./error.js";
import { type SlotMap, rawMap, withViews } from "./map.js";
import type { Address, Slots } from "./types.js";
import { raw, toInbox } from "./wasm.js";

/** One step of a plan. Steps are carried out in order; each is over when its reply is there. */
export type Step =
  | {
      /**
       * Send a command to a node. Its reply must be no error.
       *
       * One error is harmless: `Please use SETSLOT only with …` to `SETSLOT … NODE id`, if the node is now a replica of that very `id`. It gave
       * away its last slot. From any other replica it means a failover, and going on deletes keys. {@link moveSlots} needs no exception.
       */
      readonly kind: "command";
      readonly node: Address;
      readonly argv: readonly string[];
    }
  | {
      /**
       * Move all keys of a slot, in database 0: ask `from` for `CLUSTER GETKEYSINSLOT slot 10`, send it `MIGRATE` with them, until it has none left.
       *
       * `BUSYKEY` means that an earlier `MIGRATE` timed out and left a key on both nodes. Keep the copy that clients see. Ask the
       * sender `EXISTS key`. On 1, migrate that key with `REPLACE`. On `MOVED`, send it `ASKING` and `DEL key`.
       */
      readonly kind: "migrate_keys";
      readonly slot: number;
      readonly from: Address;
      readonly to: Address;
    }
  | {
      /** Wait until all these nodes tell the same of who serves which slot. */
      readonly kind: "await_agreement";
      readonly nodes: readonly Address[];
    }
  | {
      /**
       * Wait until each of these primaries has heard which config epochs the others have, and no two have the same (`CLUSTER NODES`, the seventh
       * field). That takes at most about half of `cluster-node-timeout`. Without it a node may lose a slot that it has just been given, and the
       * keys with it.
       */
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

/** Who does what in a new cluster. Nodes are places in the list that was given. */
export interface Creation {
  /** The primaries, and the slots of each. */
  readonly primaries: readonly { readonly node: number; readonly slots: Slots }[];
  /** The replicas, and the primary of each. */
  readonly replicas: readonly { readonly node: number; readonly primary: number }[];
  /** How bad it is that hosts hold more than one node of a shard: 0 is best, and every 10,000 is a replica beside its primary. */
  readonly affinity: number;
}

/** A slot and where it goes. Nodes go by their names. */
export interface SlotMove {
  readonly slot: number;
  readonly from: string;
  readonly to: string;
}

/** How slots are balanced. */
export interface Balance {
  /** The weight of nodes by name; 1 where nothing is said. A node of weight 0 gives all that it has. */
  readonly weights?: { readonly [name: string]: number } | undefined;
  /** Whether primaries without slots get some, whatever their weight. Dead ones never do. Default false. */
  readonly useEmpty?: boolean | undefined;
  /** By more than how many percent a node must be off for anything to be done. Default 2; with 0 nothing ever is, as `redis-cli` has it. */
  readonly threshold?: number | undefined;
}

/** What one primary says of its slots. Slots that go or come have the name of the other node. */
export interface NodeSlots {
  readonly address: Address;
  readonly name: string;
  /** The slots that it says are its own. */
  readonly owned: Iterable<number>;
  /** The slots that it gives away, and who gets them. */
  readonly migrating?: Iterable<readonly [slot: number, name: string]> | undefined;
  /** The slots that it takes over, and who gives them. */
  readonly importing?: Iterable<readonly [slot: number, name: string]> | undefined;
  /** How many keys it has of slots that are nobody's, open, or claimed twice (`CLUSTER COUNTKEYSINSLOT`), in all databases together. With `maps`, keys of any other slot go back to its owner. Default none. */
  readonly keys?: Iterable<readonly [slot: number, keys: number]> | undefined;
}

/** Where the other nodes reach the first node of a new cluster. */
export interface Meeting {
  /** The first node's IP address. Required if its host is a name. */
  readonly ip?: string | undefined;
  /** The first node's bus port: the number after `@` in its `CLUSTER NODES`. Required if the server sets `cluster-port`. */
  readonly busPort?: number | undefined;
}

/** The options of {@link fix}. */
export interface FixOptions {
  /**
   * The `CLUSTER NODES` of every node in the input. They show which primaries are missing. Without them, a primary that is down keeps its slots
   * only if it has more than 64, or an open slot names it: the plan then stops with `Slot … is already busy`.
   */
  readonly maps?: Iterable<SlotMap> | undefined;
  /** Whether to give up the keys of missing primaries. Default false. */
  readonly force?: boolean | undefined;
}

/** A node with its name. */
export interface NamedNode {
  readonly address: Address;
  readonly name: string;
}

const number: Setting = (value, what) => {
  if (typeof value !== "number" || !Number.isFinite(value)) throw new ArgumentError(`${what} must be a number, found ${describe(value)}`);
  return String(value);
};
const slotOf = port;
const size = count(0xffff_ffff);
const open = list(pair(slotOf, text));
const toldSlots = list(object({ address, name: text, owned: list(slotOf), migrating: open, importing: open, keys: list(pair(slotOf, count())) }, ["address", "name", "owned"]));
const addresses = list(address);

/**
 * Plans a cluster of these nodes, as `redis-cli --cluster create` would: hosts take turns in being given primaries, slots are dealt out in
 * order, and replicas go to other hosts than their primary's and each other's, as far as there are some. {@link creationSteps} makes it so.
 *
 * @param replicas How many replicas each primary has.
 * @param seed Decides which replicas are exchanged where that is not had at once, from 0 to 2^64 - 1.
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
 * The steps that make a cluster as it was planned, in the order that is safe.
 *
 * @param nodes Those that it was planned for.
 * @param names Their ids (`CLUSTER MYID`).
 * @throws {ClusterError} `invalid_nodes`, `node_twice`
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
 * Plans which slots move to a primary, as `redis-cli --cluster reshard` would: each source gives in proportion to what it has, its lowest
 * slots first. Exactly `slots` slots move if the sources have that many. {@link moveSlots} returns the steps.
 *
 * @param to The name of the node that gets them.
 * @param from The names of those that give them; default all other primaries.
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
 * Plans which slots move so that each primary has its share, as `redis-cli --cluster rebalance` would. Nothing moves if everybody is within the
 * threshold.
 *
 * @throws {ClusterError} `no_such_primary`, `invalid_weight`, `no_slots`, `primary_unreachable`, `slot_open`, `slot_unassigned`
 */
export function rebalance(map: SlotMap, balance: Balance = {}): SlotMove[] {
  const known = rawMap(map);
  const { weights = {}, useEmpty = false, threshold = 2, ...rest } = balance;
  for (const name of Object.keys(rest)) throw new ArgumentError(`balance.${name} is no setting; there are weights, useEmpty, threshold`);
  const pairs = list(pair(text, number))(weights instanceof Map ? weights : Object.entries(weights), "balance.weights");
  const json = `{"weights":${pairs},"use_empty":${flag(useEmpty, "balance.useEmpty")},"threshold":${number(threshold, "balance.threshold")}}`;
  call(() => raw.rebalance(known, toInbox(json)), clusterError);
  return left();
}

/**
 * Plans how open slots are closed, slots that nobody has are given to somebody, and slots that several have are given to one of them, from what
 * each primary says of itself, as `redis-cli --cluster fix` does. No step loses a key. A migration that both sides know of is always completed.
 *
 * @param databases As in {@link moveSlot}.
 * @param options Pass `maps`, so that a primary that is down is noticed.
 * @throws {ClusterError} `primary_unreachable` if the plan could lose the keys of a missing primary, `node_twice`
 */
export function fix(nodes: Iterable<NodeSlots>, databases: number, options?: FixOptions): StepInDatabases[];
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
 * The steps by which a slot moves while clients go on. Prefer {@link moveSlots}, which checks the move and handles a primary's last slot.
 *
 * @param others The remaining primaries.
 * @param databases How many the cluster has: what `CONFIG GET cluster-databases` says, and 1 where that says nothing. Without it, the steps move
 * database 0, and the old owner refuses to give up a slot that has keys in another. Unless it is 1, the old owner is told first, so the two nodes
 * redirect clients to each other until the next step.
 */
export function moveSlot(slot: number, from: NamedNode, to: NamedNode, others: Iterable<Address> | undefined, databases: number): StepInDatabases[];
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
 * @param databases As in {@link moveSlot}.
 * @throws {ClusterError} `no_such_primary`, `primary_unreachable`, `to_itself`, `not_owner`, `slot_unassigned`, `slot_open`, `invalid_nodes`
 */
export function moveSlots(map: SlotMap, moves: Iterable<SlotMove>, databases = 0): StepInDatabases[] {
  const known = rawMap(map);
  checkCount(databases, "databases", 0xffff_ffff);
  const json = slotMoves(moves, "moves");
  return steps(() => raw.move_slots(known, databases, toInbox(json)));
}

/**
 * The steps by which slots move as a whole, with all their keys in all databases: no client meets a slot that is half here and half there.
 * The last steps send each new owner an `EXISTS`, which it answers with `MOVED` if the slots did not arrive.
 *
 * @param servers Whose command it is: servers do it by themselves, `"valkey"` since version 9, `"redis"` since 8.4.
 * @throws {ClusterError} `no_slots`, and those of {@link moveSlots}
 */
export function migrateSlots(map: SlotMap, moves: Iterable<SlotMove>, servers: "valkey" | "redis"): StepOfMigration[] {
  const known = rawMap(map);
  checkWord(servers, ["valkey", "redis"], "servers");
  const json = `[${slotMoves(moves, "moves")},"${servers}"]`;
  return steps<StepOfMigration>(() => raw.migrate_slots(known, toInbox(json)));
}

/**
 * Reads what a node answered in an `await_migration`: whether its latest migration has succeeded and none is in progress. Redis retries a
 * failed import without limit, so that is not an end.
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

