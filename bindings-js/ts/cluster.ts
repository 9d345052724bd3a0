/**
 * Redis Cluster: which slot a key belongs to, which node serves it, where any command goes, and a client that follows the cluster through
 * resharding and failovers; and operations that create, reshard and repair it.
 *
 * {@link keySlot} and what else is about slots alone is that of `quorate`. The rest has a WebAssembly module of its own, which is started when
 * something of it is used first; a bundler leaves it out where nothing is.
 *
 * @packageDocumentation
 */
import "./inline.js";
import * as client from "./cluster/client.js";
import { carry } from "./cluster/wasm.js";
import { cluster as module } from "#cluster";

export * from "./cluster/index.js";
export * from "./errors.js";
export type * from "./cluster/client.js";

/** The same, with its module at hand. */
function carried<T>(value: T): T {
  carry(module);
  return value;
}

// Classes are types too. A name that nobody imports is dropped by a bundler, and with the last of them the module.
export const ClusterError = /* @__PURE__ */ carried(client.ClusterError);
export type ClusterError = client.ClusterError;
export const Operation = /* @__PURE__ */ carried(client.Operation);
export type Operation = client.Operation;
export const ReadRouter = /* @__PURE__ */ carried(client.ReadRouter);
export type ReadRouter = client.ReadRouter;
export const Router = /* @__PURE__ */ carried(client.Router);
export type Router = client.Router;
export const ShardSubscriptions = /* @__PURE__ */ carried(client.ShardSubscriptions);
export type ShardSubscriptions = client.ShardSubscriptions;
export const SlotMap = /* @__PURE__ */ carried(client.SlotMap);
export type SlotMap = client.SlotMap;
export const commandInfo = /* @__PURE__ */ carried(client.commandInfo);
export const createCluster = /* @__PURE__ */ carried(client.createCluster);
export const decide = /* @__PURE__ */ carried(client.decide);
export const keysOf = /* @__PURE__ */ carried(client.keysOf);
export const merge = /* @__PURE__ */ carried(client.merge);
export const parseRedirect = /* @__PURE__ */ carried(client.parseRedirect);
export const plan = /* @__PURE__ */ carried(client.plan);
export const rebalance = /* @__PURE__ */ carried(client.rebalance);
export const reshard = /* @__PURE__ */ carried(client.reshard);
