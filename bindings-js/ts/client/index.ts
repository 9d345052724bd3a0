export { ArgumentError, FreedError, InternalError, NotInitializedError, QuorateError } from "../error.js";
export type { ReplyShape } from "../resp/shape.js";
export { type Reply, ReplyError } from "../resp/value.js";
export { ClientError } from "./error.js";
export {
  type Channels,
  Client,
  type ClientOptions,
  type ClientOutput,
  type Close,
  commandName,
  type Connect,
  type ConnectOptions,
  type Credentials,
  type CredentialsNeeded,
  type Done,
  type Ended,
  type EventOutput,
  type Failed,
  type Interrupted,
  type Invalidated,
  type Message,
  type Monitored,
  type Nodes,
  scriptHash,
  type Send,
} from "./machine.js";
export type { ClientEvent, ClientStats, EventLevel } from "./reports.js";
