/** What needs the module of the cluster: all but slots. */
export { type CommandInfo, type KeyAccess, type KeyPosition, type KeySpec, type RequestPolicy, type ResponsePolicy, commandInfo, keysOf } from "./command.js";
export { ClusterError, type PartFailure } from "./error.js";
export { type Merged, SlotMap } from "./map.js";
export { type Goal, Operation, type OperationConfig, type OperationError, type OperationOutput, type OperationReport } from "./operation.js";
export { type Part, type Plan, type ReadPolicy, ReadRouter, type Scope, merge, plan } from "./plan.js";
export {
  type Balance,
  type Creation,
  type SlotMove,
  createCluster,
  rebalance,
  reshard,
} from "./planning.js";
export { ShardSubscriptions, type SubscriptionOutput, type Word } from "./pubsub.js";
export { parseRedirect } from "./redirect.js";
export {
  type CloseConnection,
  type Done,
  type MapChanged,
  type ReconnectNode,
  type RefreshMap,
  Router,
  type RouterConfig,
  type RouterOutput,
  type SendCommand,
} from "./router.js";
export type { ReplyShape } from "../resp/shape.js";
export { type Asked, type Decision, type Owner, type SlotServing, decide } from "./serve.js";
export type {
  Address,
  AnyRedirect,
  Change,
  ClusterNode,
  Coverage,
  Health,
  Moved,
  NodeRole,
  OpenSlot,
  Redirect,
  Shard,
  SlotRange,
  Slots,
} from "./types.js";
