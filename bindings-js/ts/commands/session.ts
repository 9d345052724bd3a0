/** A session with command methods. */
import type { CommandArgument } from "../argument.js";
import { ClientError } from "../client/error.js";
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
  /** Whether `MULTI` was sent, and not yet `EXEC` or `DISCARD`. */
  #isQueueing = false;
  /** Set if a batch has sent that `MULTI`. No other command may join its transaction. */
  #batchState: "queueing" | "interrupted" | undefined;

  /** @internal */
  constructor(submit: <T>(argv: CommandArgument[]) => Promise<T>) {
    super();
    this.#submit = submit;
  }

  /** Sends a command like `Redis.call`, and also accepts `WATCH`, `UNWATCH`, `MULTI`, `EXEC` and `DISCARD`. */
  // A property, so that it works when it is destructured.
  readonly call = <T = Reply>(...argv: CommandArgument[]): Promise<T> => {
    const first = text(argv[0] ?? "");
    const name = typeof first === "string" ? first.toUpperCase() : "";
    if (this.#batchState === "interrupted" && name === "DISCARD") this.#batchState = undefined;
    if (this.#batchState) return Promise.reject(this.#queueingError());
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

  /** Returns a builder of a transaction on this connection. Its `exec` gives `null` if a watched key has changed. */
  multi(): Batch<null, Text>;
  multi(...extra: unknown[]): Batch<null, Text> {
    checkNoExtra(extra, "multi()");
    return new Batch<null, Text>((commands) => this.#transact(commands));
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
    if (this.#batchState === "interrupted")
      return new ClientError("session_lost", "the session's transaction was interrupted; start a new session");
    if (this.#batchState) return new ArgumentError("the session's transaction is running; wait for its result first");
    return new ArgumentError("after MULTI the server only replies QUEUED; queue commands with call(), or use multi()");
  }

  /** Waits for each reply: after a refused `MULTI`, commands that were sent with it would run on their own. */
  async #transact(commands: CommandArgument[][]): Promise<Reply[] | null> {
    if (this.#isQueueing) throw this.#queueingError();
    // The caller may reuse its buffers while the earlier commands wait.
    const copies = commands.map((argv) =>
      argv.map((argument) => (argument instanceof Uint8Array ? new Uint8Array(argument) : argument)),
    );
    this.#isQueueing = true;
    this.#batchState = "queueing";
    try {
      await this.#submit(["MULTI"]);
    } catch (error) {
      this.#isQueueing = error instanceof ClientError ? error.mayBeDone : !(error instanceof ReplyError);
      this.#batchState = this.#isQueueing ? "interrupted" : undefined;
      throw error;
    }
    try {
      for (const argv of copies) await this.#submit(argv);
    } catch (error) {
      this.#batchState = undefined;
      // If this fails too, the connection is lost, and the first error says why.
      await this.call("DISCARD").catch(() => {});
      throw error;
    }
    this.#batchState = undefined;
    return this.call<Reply[] | null>("EXEC");
  }
}
