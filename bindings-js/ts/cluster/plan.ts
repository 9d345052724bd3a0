/// <reference lib="esnext.disposable" preserve="true" />
/** From a command to the nodes that it goes to, and from their replies to one. */
import { type Data, checkList, checkObject, checkText } from "../check.js";
import { ArgumentError, describe } from "../error.js";
import { checkCount } from "../instance.js";
import { packed, packedArguments, putReply } from "../packed.js";
import { Reader } from "../reader.js";
import type { Reply } from "../resp/value.js";
import * as scratch from "../scratch.js";
import { type Setting, seed, text } from "../settings.js";
import { ask, call, leftText, made } from "./call.js";
import { clusterError } from "./error.js";
import { NONE, type SlotMap, rawMap } from "./map.js";
import { Handle, fromOutbox, raw, toInbox } from "./wasm.js";

/**
 * Which node of a shard reads go to: its `primary`; its replicas in turn, or any of them, and the primary if there is none; all nodes in turn,
 * or any; the node that answers soonest; or the replicas of a zone, then those of others, then the primary, which comes second if it is
 * `zone_with_primary` and in the zone. Whoever reads from replicas may read what is out of date, and has to say `READONLY` to them once a
 * connection.
 */
export type ReadPolicy =
  | "primary"
  | "round_robin_replicas"
  | "round_robin"
  | "random_replica"
  | "random"
  | "lowest_latency"
  | { readonly kind: "zone" | "zone_with_primary"; readonly zone: string };

const POLICIES: Readonly<Record<string, string>> = {
  primary: "Primary",
  round_robin_replicas: "RoundRobinReplicas",
  round_robin: "RoundRobin",
  random_replica: "RandomReplica",
  random: "Random",
  lowest_latency: "LowestLatency",
};
const ZONES: Readonly<Record<string, string>> = { zone: "Zone", zone_with_primary: "ZoneWithPrimary" };

/** A policy as a setting. */
export const policy: Setting = (value, what) => {
  if (typeof value === "string" && Object.hasOwn(POLICIES, value)) return JSON.stringify(POLICIES[value]);
  const { kind, zone } = (value ?? {}) as { kind?: string; zone?: unknown };
  if (typeof kind === "string" && Object.hasOwn(ZONES, kind)) return `{"${ZONES[kind]}":${text(zone, `${what}.zone`)}}`;
  throw new ArgumentError(`${what} must be one of ${Object.keys(POLICIES).join(", ")}, or have a kind of ${Object.keys(ZONES).join(", ")}`);
};

let rawReads: (reads: ReadRouter) => raw.RawReadRouter;

/**
 * {@core cluster::ReadRouter}
 *
 * It holds memory of the WebAssembly until `free()`, or until it is collected.
 */
export class ReadRouter {
  readonly #handle: Handle<raw.RawReadRouter>;

  static {
    rawReads = (reads) => {
      if (!(reads instanceof ReadRouter)) throw new ArgumentError(`reads must be a ReadRouter, found ${describe(reads)}`);
      return reads.#handle.live;
    };
  }

  /** {@core new} It is from 0 to 2^64 - 1. */
  constructor(reads: ReadPolicy, seed?: number | bigint);
  /** @internal */
  constructor(made: Handle<raw.RawReadRouter>);
  constructor(reads: ReadPolicy | Handle<raw.RawReadRouter>, from: number | bigint = 0) {
    if (reads instanceof Handle) {
      this.#handle = reads;
      return;
    }
    const json = policy(reads, "reads");
    const start = BigInt(seed(from, "seed"));
    this.#handle = new Handle("ReadRouter", () => made(raw.read_router_of(toInbox(json), start), clusterError));
  }

  /** {@core} */
  measured(node: string, microseconds: number): void {
    const reads = this.#handle.live;
    checkText(node, "node");
    checkCount(microseconds, "microseconds");
    ask(() => reads.measured(toInbox(node), microseconds));
  }

  /**
   * The node that the next read of a slot goes to, as its place in the map: {@link SlotMap.node}. `undefined` if the slot has no node that
   * can be reached.
   */
  choose(map: SlotMap, slot: number): number | undefined {
    const reads = this.#handle.live;
    const known = rawMap(map);
    checkCount(slot, "slot", 0x3fff);
    const shard = map.shardIndex(slot);
    if (shard === undefined) return undefined;
    const node = ask(() => reads.choose(known, shard));
    return node === NONE ? undefined : node;
  }

  /** One in the same state that goes its own way. */
  clone(): ReadRouter {
    const reads = this.#handle.live;
    return new ReadRouter(new Handle("ReadRouter", () => reads.copy()));
  }

  /** Gives back the memory that it holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface ReadRouter extends Disposable {}
if (Symbol.dispose) ReadRouter.prototype[Symbol.dispose] = ReadRouter.prototype.free;

/** {@core cluster::Scope} `slot` means keys of one slot, and `slots` keys of several, with one command for each. */
export type Scope = "any_node" | "slot" | "slots" | "all_shards" | "all_nodes";
const SCOPES: readonly Scope[] = ["any_node", "slot", "slots", "all_shards", "all_nodes"];

/** {@core cluster::Part} */
export interface Part {
  readonly slot: number | undefined;
  readonly node: number;
  readonly arguments: readonly number[];
  readonly keys: readonly number[];
}

/** {@core cluster::Plan} */
export interface Plan {
  /** The command's name, as {@link commandInfo} has it. */
  readonly command: string;
  readonly scope: Scope;
  readonly parts: readonly Part[];
  readonly keys: number;
}

/**
 * {@core cluster::plan}
 *
 * Without `reads`, reads go to primaries.
 *
 * ```js
 * const { parts } = plan(argv, map);
 * for (const part of parts) send(map.node(part.node).address, encodeCommand(part.arguments.map((at) => argv[at])));
 * ```
 *
 * @throws {ClusterError} `unknown_command`, `wrong_arity`, `invalid_arguments`, `cross_slot`, `slot_unserved`, `no_nodes`
 */
export function plan(argv: Iterable<Data>, map: SlotMap, reads?: ReadRouter): Plan {
  const known = rawMap(map);
  const chosen = reads === undefined ? undefined : rawReads(reads);
  const inbox = packedArguments(argv, "argv");
  const words = made(ask(() => (chosen === undefined ? known.plan(toInbox(inbox)) : chosen.plan(known, toInbox(inbox)))), clusterError);
  const command = leftText();
  const parts: Part[] = [];
  for (let at = 2; at < words.length; ) {
    const slot = words[at]!;
    const node = words[at + 1]!;
    const keys = at + 4 + words[at + 2]!;
    const end = keys + words[at + 3]!;
    parts.push({ slot: slot === NONE ? undefined : slot, node, arguments: numbers(words, at + 4, keys), keys: numbers(words, keys, end) });
    at = end;
  }
  return { command, scope: SCOPES[words[0]!]!, parts, keys: words[1]! };
}

function numbers(words: Uint32Array, from: number, to: number): number[] {
  // Most parts have few: a view of the words would cost more than the numbers, and a list that grows has room for 16.
  const list = new Array<number>(to - from);
  for (let at = from; at < to; at += 1) list[at - from] = words[at]!;
  return list;
}

/**
 * {@core cluster::merge}
 *
 * @throws {ClusterError} `parts_failed`, with `failed`; `wrong_reply_count`, `unexpected_reply`
 */
export function merge(plan: Plan, replies: Iterable<Reply | undefined>): Reply {
  checkObject(plan, "plan");
  checkText(plan.command, "plan.command");
  const keysOf = checkList(plan.parts, "plan.parts", "parts").map((part, at) => checkList(part?.keys, `plan.parts[${at}].keys`, "numbers"));
  const all = checkList(replies, "replies", "replies");
  const inbox = packed(() => {
    scratch.putSized(plan.command);
    for (const number of [SCOPES.indexOf(plan.scope), plan.keys, keysOf.length]) scratch.putU32(number);
    for (const keys of keysOf) {
      scratch.putU32(keys.length);
      for (const key of keys) scratch.putU32(key);
    }
    scratch.putU32(all.length);
    for (const reply of all) scratch.putByte(reply === undefined ? 0 : 1);
    for (const reply of all) if (reply !== undefined) putReply(reply);
  });
  call(() => raw.merge_replies(toInbox(inbox)), clusterError);
  return new Reader(fromOutbox()).reply();
}
