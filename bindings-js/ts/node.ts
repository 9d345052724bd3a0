/// <reference lib="esnext.disposable" preserve="true" />
/**
 * A client of Redis and Valkey for Node, Deno and Bun.
 *
 * ```js
 * import { connect } from "quorate/node";
 *
 * const redis = connect("redis://localhost");
 * await redis.set("greeting", "hello");
 * console.log(await redis.get("greeting")); // hello
 * redis.close();
 * ```
 *
 * One connection serves all callers: what they ask in one turn of the loop leaves in one write. Commands that wait for others, as `BLPOP`, have a
 * connection of their own. What there is to decide (greeting, deadlines, failovers, what is sent again) is decided by `quorate/client`.
 *
 * @packageDocumentation
 */
import "./client/inline.js";
import type { CommandArgument } from "./argument.js";
import type { NodeBuffer } from "./client/buffers.js";
import type { Reply } from "./client/index.js";
import { checkNoExtra, isFromMap } from "./client/options.js";
import { Redis } from "./client/redis.js";
import type { BufferOptions, RedisOptions } from "./client/setup.js";
import type { TypedMessage } from "./client/subscription.js";

export { ArgumentError, QuorateError } from "./error.js";
export { ClientError } from "./client/error.js";
export { ReplyError } from "./resp/value.js";
export type { Message, Reply, ReplyShape } from "./client/index.js";
export type { ClientEvent, ClientStats, Credentials, EventLevel, Nodes } from "./client/index.js";
export type { AddressMap } from "./client/connections.js";
export type { CredentialProvider } from "./client/credentials.js";
export type { Meter, TelemetryOptions, Tracer } from "./telemetry.js";
export type { ClientListener } from "./client/listeners.js";
export type { LockOptions, RedisLock } from "./client/lock.js";
export type { MessageListener } from "./client/message-listeners.js";
export { Messages } from "./client/messages.js";
export { type RedisClientType, createClient } from "./client/redis.js";
export type { ClientEvents } from "./client/status.js";
export type { RedisClientOptions } from "./client/client-options.js";
export type { Calls, SubscribeOptions, Watcher } from "./client/calls.js";
export type { Script, ScriptInput, ScriptOptions } from "./client/script.js";
export type { Subscription, TopicOptions, TypedMessage } from "./client/subscription.js";
export type { BufferOptions, NodeBuffer, RedisOptions };
export { Redis };
export type { CommandArgument } from "./argument.js";
export type { Batch, ExecOptions } from "./commands/batch.js";
export type { Commands, QueuedCommands, ScanIterators } from "./commands/generated.js";
export type { CommandSession } from "./commands/session.js";
export type * from "./commands/types.js";

/** Returns a client whose data are `Buffer`s. */
export function connect(url: string | undefined, options: BufferOptions): Redis<NodeBuffer, TypedMessage<NodeBuffer>>;
/** Returns a client whose data are text. */
export function connect(url?: string, options?: RedisOptions & { readonly strings?: "utf8" | undefined }): Redis<string, TypedMessage<string>>;
/**
 * A client of the server at `url`: `redis://user:password@host:port/database`, or `rediss://` for TLS.
 *
 * `redis-sentinel://host,host?master=name` is the master that sentinels name, and `redis-cluster://host,host` a cluster. The connection is made when
 * there is something to do.
 *
 * @throws {ClientError} `invalid_url`
 * @throws {ArgumentError} for an unknown option or an extra argument, here and in every method of the client
 */
export function connect(url?: string, options?: RedisOptions): Redis;
export function connect(url = "redis://localhost", options: RedisOptions | BufferOptions = {}, ...extra: unknown[]): unknown {
  if (isFromMap(options, extra[0])) return new Redis(url);
  checkNoExtra(extra, "connect(url, options)");
  return new Redis(url, options as RedisOptions);
}

/** The part of a {@link CommandSession} that sends any command. If it is lost, so is what was watched (`session_lost`), and one begins again. */
export interface Session {
  /** As {@link Redis.call}. `WATCH`, `UNWATCH`, `MULTI`, `EXEC` and `DISCARD` are taken, too. */
  call<T = Reply>(...argv: CommandArgument[]): Promise<T>;
}
