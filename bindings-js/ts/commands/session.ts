/** A session with command methods. */
import type { CommandArgument } from "../argument.js";
import { checkNoExtra } from "../client/options.js";
import { type Script, type ScriptInput, scriptCommand } from "../client/script.js";
import { ArgumentError } from "../error.js";
import { type Reply, ReplyError } from "../resp/value.js";
import { oneOrMany } from "./arguments.js";
import { Batch } from "./batch.js";
import { SEND, Sender } from "./methods.js";
import { text } from "./replies.js";
import type { Arguments } from "./types.js";

/** A reserved connection, from `Redis.session`. If it is lost, so are the watched keys (`session_lost`): start a new session. */
export class CommandSession<Text = string> extends Sender<Text> {
  readonly #submit: <T>(argv: CommandArgument[]) => Promise<T>;
  readonly #transact: (commands: CommandArgument[][]) => Promise<Reply[] | null>;
  /** Whether `MULTI` was sent, and not yet `EXEC` or `DISCARD`. */
  #isQueueing = false;

  /** @internal */
  constructor(
    submit: <T>(argv: CommandArgument[]) => Promise<T>,
    transact: (commands: CommandArgument[][]) => Promise<Reply[] | null>,
  ) {
    super();
    this.#transact = transact;
    this.#submit = submit;
  }

  /** Sends a command like `Redis.call`, and also accepts `WATCH`, `UNWATCH`, `MULTI`, `EXEC` and `DISCARD`. */
  // A property, so that it works when it is destructured.
  readonly call = <T = Reply>(...argv: CommandArgument[]): Promise<T> => {
    const first = text(argv[0] ?? "");
    const name = typeof first === "string" ? first.toUpperCase() : "";
    const reply = this.#submit<T>(argv);
    if (name === "EXEC" || name === "DISCARD" || name === "RESET") {
      this.#isQueueing = false;
    } else if (name === "MULTI" && !this.#isQueueing) {
      this.#isQueueing = true;
      reply.catch((error) => (this.#isQueueing &&= !(error instanceof ReplyError)));
    }
    return reply;
  };

  /** Runs a script on this connection. Its source is sent, so that it keeps its place even if the server lacks it. */
  runScript<T = Reply>(script: Script, input?: ScriptInput): Promise<T>;
  async runScript<T>(script: Script, input?: ScriptInput, ...extra: unknown[]): Promise<T> {
    return this[SEND](scriptCommand(script, input, extra));
  }

  /** Makes the next transaction give `null` if one of these keys changes before it. */
  watch(keys: Arguments): Promise<"OK">;
  async watch(keys: Arguments, ...extra: unknown[]): Promise<string> {
    checkNoExtra(extra, "watch(keys)");
    return text(await this[SEND](["WATCH", ...oneOrMany(keys)]));
  }

  /** Stops watching all keys. */
  unwatch(): Promise<"OK">;
  async unwatch(...extra: unknown[]): Promise<string> {
    checkNoExtra(extra, "unwatch()");
    return text(await this[SEND](["UNWATCH"]));
  }

  /** Waits up to `timeoutMs` for replicas to have the session's writes, and gives their number. */
  wait(replicas: number, timeoutMs: number): Promise<number>;
  async wait(replicas: number, timeoutMs: number, ...extra: unknown[]): Promise<number> {
    checkNoExtra(extra, "wait(replicas, timeoutMs)");
    return this[SEND](["WAIT", replicas, timeoutMs]);
  }

  /** Waits like {@link wait} until those writes are on disk, and gives the number of primaries and of replicas. */
  waitAof(local: number, replicas: number, timeoutMs: number): Promise<[number, number]>;
  async waitAof(local: number, replicas: number, timeoutMs: number, ...extra: unknown[]): Promise<[number, number]> {
    checkNoExtra(extra, "waitAof(local, replicas, timeoutMs)");
    return this[SEND](["WAITAOF", local, replicas, timeoutMs]);
  }

  /** Returns a builder of a transaction on this connection. Its `exec` gives `null` if a watched key has changed. */
  multi(): Batch<null, Text>;
  multi(...extra: unknown[]): Batch<null, Text> {
    checkNoExtra(extra, "multi()");
    return new Batch<null, Text>((commands) =>
      this.#isQueueing ? Promise.reject(this.#queueingError()) : this.#transact(commands),
    );
  }

  /** The same as {@link multi}. */
  transaction(): Batch<null, Text>;
  transaction(...extra: unknown[]): Batch<null, Text> {
    checkNoExtra(extra, "a session's transaction()");
    return this.multi();
  }

  /** @internal */
  [SEND]<T>(argv: CommandArgument[]): Promise<T> {
    if (this.#isQueueing) throw this.#queueingError();
    return this.#submit(argv);
  }

  /** The reply `QUEUED` is not of a method's type, and could pass for a key's value. */
  #queueingError(): Error {
    return new ArgumentError("after MULTI the server only replies QUEUED; queue commands with call(), or use multi()");
  }
}
