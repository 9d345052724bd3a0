/** The arithmetic of cluster administration, which an `Operation` carries out. */
import { ArgumentError, describe, isInstance } from "../error.js";
import { checkCount } from "../instance.js";
import { type Setting, count, flag, list, pair, seed as seedOf, text } from "../settings.js";
import { address, call, left } from "./call.js";
import { clusterError } from "./error.js";
import { type SlotMap, rawMap } from "./map.js";
import type { Address, Slots } from "./types.js";
import { raw, toInbox } from "./wasm.js";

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

/** @internal */
export const number: Setting = (value, what) => {
  if (typeof value !== "number" || !Number.isFinite(value)) throw new ArgumentError(`${what} must be a number, found ${describe(value)}`);
  return String(value);
};
const size = count(0xffff_ffff);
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
