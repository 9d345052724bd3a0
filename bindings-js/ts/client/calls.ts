/// <reference lib="esnext.disposable" preserve="true" />
/** The methods of the Node client that send commands. */
import { type CommandArgument, sentForAll } from "../argument.js";
import { checkList } from "../check.js";
import { checkSignal } from "./abort.js";
import { withBuffers } from "./buffers.js";
import type { Driver, Input, Signals } from "./driver.js";
import { ClientError } from "./error.js";
import type { ClientStats, EventLevel, Message, Nodes, Reply } from "./index.js";
import { ReplyError } from "../resp/value.js";
import type { ClientListener } from "./listeners.js";
import { type LockOptions, type RedisLock, acquire } from "./lock.js";
import type { Messages } from "./messages.js";
import { addressesOf, callOnEach } from "./nodes.js";
import { checkNoExtra, checkOptions, isFromMap, nonNegative, timeLimit } from "./options.js";
import { Script, type ScriptInput, type ScriptOptions, scriptCommand, submitScript } from "./script.js";
import { runSession, startMonitor } from "./sessions.js";
import { type Parts, type RedisOptions, setUp } from "./setup.js";
import { Subscription, type TopicOptions, topicsOf } from "./subscription.js";
import type { Telemetry } from "./telemetry.js";
import { flatten } from "../commands/arguments.js";
import { Batch, type ExecOptions, throwsOnError } from "../commands/batch.js";
import { SEND, Sender } from "../commands/methods.js";
import { serverInfo } from "../commands/replies.js";
import { CommandSession } from "../commands/session.js";
import type { Arguments, Fields } from "../commands/types.js";

/** What {@link Redis.subscribe} listens to beside channels. */
export interface SubscribeOptions extends TopicOptions {
  /** The most messages that wait to be read. By default, 128 MiB of them do. */
  readonly limit?: number;
}

/** @internal */
export const SUBMIT = Symbol("submit");
/** @internal */
export const CLOSE = Symbol("close");
/** @internal */
export const HANDLE = Symbol("handle");
/** @internal */
export const REOPEN = Symbol("reopen");

type CommandList = Iterable<Iterable<CommandArgument>>;
type BatchKind = "PIPELINE" | "MULTI";

/** The function of {@link Redis.transaction}. It reads on `session`, and adds the transaction's commands to `writes`. */
export type Watcher<Text = string> = (session: CommandSession<Text>, writes: Batch<null, Text>) => unknown;

/**
 * The calls of a {@link Redis}.
 *
 * `Text` is the type of its data, and `Received` the type of its messages.
 */
export abstract class Calls<
  Text extends string | Uint8Array = string,
  Received extends Message = Message,
> extends Sender<Text> {
  #parts: Parts;
  #driver: Driver;
  #telemetry: Telemetry | undefined;
  readonly #signals: Signals;

  /** @internal */
  constructor(parts: Parts, signals: Signals) {
    super();
    this.#parts = parts;
    this.#driver = parts.driver;
    this.#telemetry = parts.telemetry;
    this.#signals = signals;
  }

  /**
   * Sends a command, its name and arguments, and gives the reply.
   *
   * It is rejected with a `ReplyError` for an error of the server's, and with a {@link ClientError} where there is no reply; its `mayBeDone` says
   * whether the command may have been carried out.
   */
  call<T = Reply>(...argv: CommandArgument[]): Promise<T> {
    return this.#send(argv);
  }

  /** @internal */
  [SEND]<T>(argv: CommandArgument[], flattensMap: boolean): Promise<T> {
    return this.#send(argv, flattensMap);
  }

  /** @internal Sends a command through another method of the client than `submit`. */
  [SUBMIT]<T>(argv: CommandArgument[], submit: Input<number>): Promise<T> {
    const run = (): Promise<T> => this.#driver.ask(submit, this.#signals);
    return this.#telemetry ? this.#telemetry.command(argv, run) : run();
  }

  /** Returns a builder of a pipeline. */
  pipeline(): Batch<never, Text>;
  /** Sends commands in one write, and gives their replies in their order. Error replies are treated as by {@link Batch.exec}. */
  pipeline(commands: CommandList, options?: ExecOptions): Promise<Reply[]>;
  pipeline(...given: [] | [CommandList, (ExecOptions | undefined)?]): Batch<never, Text> | Promise<Reply[]> {
    if (given.length === 0) return new Batch<never, Text>((commands) => this.#batch("PIPELINE", commands));
    return this.#list("PIPELINE", ...given);
  }

  async #list(
    kind: BatchKind,
    commands: CommandList,
    options: ExecOptions = {},
    ...extra: unknown[]
  ): Promise<Reply[]> {
    const method = kind === "MULTI" ? "transaction" : "pipeline";
    const isMapped = isFromMap(options, extra[0]);
    if (!isMapped) checkNoExtra(extra, `${method}(commands, options)`);
    const throws = isMapped || throwsOnError(options, method);
    const replies = await this.#batch(kind, commands);
    const error = throws && replies.find((reply) => reply instanceof ReplyError);
    if (error) throw error;
    return replies;
  }

  /** Sets several keys one by one, so that in a cluster they may have different slots. A failure may leave some set. */
  mSetNonAtomic(mapping: Fields): Promise<"OK">;
  async mSetNonAtomic(mapping: Fields, ...extra: unknown[]): Promise<"OK"> {
    checkNoExtra(extra, "mSetNonAtomic(mapping)");
    const words = flatten(mapping);
    await this.pipeline(words.flatMap((key, at) => (at % 2 === 0 ? [["SET", key, words[at + 1]!]] : [])));
    return "OK";
  }

  /** Returns a builder of a transaction. */
  transaction(): Batch<never, Text>;
  /** Carries out commands as one, without `MULTI` and `EXEC`, and gives their replies as {@link pipeline} does. */
  transaction(commands: CommandList, options?: ExecOptions): Promise<Reply[]>;
  /**
   * Watches `keys`, and calls `run`, which reads on the session and adds its writes to `writes`. Gives their results.
   *
   * It calls `run` again if a key has changed, or if a failover has come before the transaction.
   */
  transaction(run: Watcher<Text>, keys: Arguments): Promise<unknown[]>;
  transaction(
    ...given: [] | [CommandList, (ExecOptions | undefined)?] | [Watcher<Text>, Arguments]
  ): Batch<never, Text> | Promise<unknown[]> {
    if (given.length === 0) return this.multi();
    return typeof given[0] === "function"
      ? this.#watch(...(given as [Watcher<Text>, Arguments]))
      : this.#list("MULTI", ...(given as [CommandList, ExecOptions?]));
  }

  async #watch(run: Watcher<Text>, keys: Arguments, ...extra: unknown[]): Promise<unknown[]> {
    checkNoExtra(extra, "transaction(run, keys)");
    for (;;) {
      try {
        const results = await this.session(async (own) => {
          const writes = own.multi();
          await own.watch(keys);
          await run(own, writes);
          return writes.exec<unknown[]>();
        });
        if (results) return results;
      } catch (error) {
        if (!(error instanceof ClientError) || error.code !== "session_lost" || error.mayBeDone) throw error;
      }
    }
  }

  /** Returns a builder of a transaction, like `transaction()`. */
  multi(): Batch<never, Text>;
  multi(...extra: unknown[]): Batch<never, Text> {
    checkNoExtra(extra, "multi()");
    return new Batch<never, Text>((commands) => this.#batch("MULTI", commands));
  }

  /** Deletes keys, and gives how many there were. */
  delete(...keys: CommandArgument[]): Promise<number> {
    return this.#send(["DEL", ...keys]);
  }

  /** Returns a Lua script that is sent by its hash, and with its source only to a server that lacks it. */
  script(source: string, options?: ScriptOptions): Script;
  script(source: string, options: ScriptOptions = {}, ...extra: unknown[]): Script {
    checkNoExtra(extra, "script(source, { readOnly })");
    return new Script(source, options, (script, input) => this.runScript(script, input));
  }

  /** Runs a script like {@link Script.run}, but on this client and with its abort signals. */
  runScript<T = Reply>(script: Script, input?: ScriptInput): Promise<T>;
  async runScript<T>(script: Script, input?: ScriptInput, ...extra: unknown[]): Promise<T> {
    const argv = scriptCommand(script, input, extra);
    const run = (): Promise<T> =>
      this.#driver.ask((client, now) => submitScript(client, script, argv, now), this.#signals);
    return this.#typed(this.#telemetry ? this.#telemetry.script(script, run) : run());
  }

  /**
   * Waits for a lock in a key. **A failover can give it two holders**: see {@link RedisLock}.
   *
   * It rejects with the code `lock_not_acquired` after `waitMs`, or like `call` if the server has not answered by then.
   * Abort signals end the wait, and do not affect the lock afterwards.
   */
  lock(key: CommandArgument, options: LockOptions): Promise<RedisLock>;
  async lock(key: CommandArgument, options: LockOptions, ...extra: unknown[]): Promise<RedisLock> {
    checkNoExtra(extra, "lock(key, { ttlMs, waitMs })");
    const attempt = (argv: CommandArgument[], waitMs: number): Promise<unknown> =>
      waitMs > Number.MAX_SAFE_INTEGER
        ? this.call(...argv)
        : this[SUBMIT](argv, (client, now) => client.submitAttempt(argv, Math.ceil(waitMs), now));
    return acquire(key, options, attempt, this[HANDLE](this.#parts, []));
  }

  /** Returns a server's statistics and settings. For a cluster, each primary's text follows a line `# Node host:port`. */
  override info(section?: CommandArgument): Promise<string>;
  override async info(section?: CommandArgument, ...extra: unknown[]): Promise<string> {
    checkNoExtra(extra, "info(section)");
    const argv = section === undefined ? ["INFO"] : ["INFO", section];
    const reply = await this.call(...argv);
    // A cluster's reply is a list that does not name its nodes.
    if (!Array.isArray(reply)) return serverInfo(reply);
    const texts = Array.from(await this.callOnEach("primaries", ...argv), ([node, outcome]) => {
      if (outcome instanceof Error) throw outcome;
      return `# Node ${node}\r\n${serverInfo(outcome)}`;
    });
    return serverInfo(texts);
  }

  /** Returns the sorted addresses of the data servers, as they announce them. Outside a cluster, listing replicas needs permission to run `ROLE`. */
  nodes(which?: Nodes): Promise<string[]>;
  async nodes(which: Nodes = "all", ...extra: unknown[]): Promise<string[]> {
    checkNoExtra(extra, "nodes(which)");
    return addressesOf(await this.#driver.ask((client, now) => client.submitNodes(which, now), this.#signals));
  }

  /** Sends a command to the server at `host:port`, and returns its own reply. Nothing is redirected or retried, and blocking commands are refused. */
  callOn<T = Reply>(node: string, ...argv: CommandArgument[]): Promise<T> {
    const run = (): Promise<T> => this.#driver.ask((client, now) => client.submitTo(node, argv, now), this.#signals);
    return this.#typed(this.#telemetry ? this.#telemetry.command(argv, run, node) : run());
  }

  /** Sends a command to several servers at once, and returns each one's reply or error by its address. It rejects if they cannot be listed. */
  async callOnEach<T = Reply>(
    which: Nodes,
    ...argv: CommandArgument[]
  ): Promise<Map<string, T | ReplyError | ClientError>> {
    return this.#typed(callOnEach<T>(which, argv, this.#signals, this.#driver, this.#telemetry));
  }

  /**
   * Returns a handle of the same client whose calls are cancelled when `signal` aborts, or any signal of this handle.
   *
   * They are rejected with the code `aborted`, and the signal's reason as `cause`. An unsent command is never sent, and a blocked one's connection is
   * closed. `mayBeDone` is false only if the command has certainly not run.
   * A subscription or a monitor is cancelled only while it is being started.
   */
  withAbortSignal(signal: AbortSignal): this;
  withAbortSignal(signal: AbortSignal, ...extra: unknown[]): this {
    checkNoExtra(extra, "withAbortSignal(signal)");
    checkSignal(signal);
    return this[HANDLE](this.#parts, [...this.#signals, signal]);
  }

  /**
   * Listens to channels, and to those that patterns match, until `close()`, or until the `for await` over it ends.
   *
   * Beyond `limit` unread messages, or by default beyond 128 MiB, the oldest are dropped. {@link Messages.missed} counts them.
   * Without `limit`, the reader also gets an error (code `full`) at the gap, and can then read on.
   */
  subscribe(channels: string | readonly string[], options?: SubscribeOptions): Promise<Subscription<Received>>;
  async subscribe(
    channels: string | readonly string[],
    options: SubscribeOptions = {},
    ...extra: unknown[]
  ): Promise<Subscription<Received>> {
    checkNoExtra(extra, "subscribe(channels, options)");
    checkOptions(options, ["patterns", "sharded", "limit"], "subscribe");
    const { limit } = options;
    const topics = topicsOf(channels, options);
    const messages = new Subscription<Received>(
      this.#parts,
      limit === undefined ? undefined : nonNegative(limit, "limit"),
    );
    try {
      await messages.add(topics, this.#signals);
    } catch (error) {
      messages.close();
      throw error;
    }
    return messages;
  }

  /** A connection of one's own, for `WATCH`, as long as `run` takes. What is watched is forgotten then, and calls that still wait are rejected. */
  session<T>(run: (own: CommandSession<Text>) => Promise<T>): Promise<T>;
  async session<T>(run: (own: CommandSession<Text>) => Promise<T>, ...extra: unknown[]): Promise<T> {
    checkNoExtra(extra, "session(run)");
    return runSession((submit, transact) => run(new CommandSession(submit, transact)), this.#signals, this.#parts);
  }

  /** What a server is asked by anybody, line by line, until `close()`, until the `for await` over it ends, or until its connection is lost. */
  monitor(options?: { readonly limit?: number }): Promise<Messages<string | Uint8Array>>;
  async monitor(
    options: { readonly limit?: number } = {},
    ...extra: unknown[]
  ): Promise<Messages<string | Uint8Array>> {
    checkNoExtra(extra, "monitor(options)");
    checkOptions(options, ["limit"], "monitor");
    const limit = options.limit ?? undefined;
    return startMonitor(limit === undefined ? undefined : nonNegative(limit, "limit"), this.#signals, this.#parts);
  }

  /** Says this from now on where connections log in, and to those that stand: tokens that run out are renewed in time. */
  login(password: string, options?: { readonly username?: string }): void;
  login(password: string, options: { readonly username?: string } = {}, ...extra: unknown[]): void {
    checkNoExtra(extra, "login(password, { username })");
    checkOptions(options, ["username"], "login");
    this.#driver.check([]);
    this.#driver.tell((client, now) => client.login(password, now, options.username));
  }

  /** Adds a listener for the events of `level` and above, by default for all. They also go to the `diagnostics_channel` named `quorate:event`. */
  onEvent(listener: ClientListener, options?: { readonly level?: EventLevel | undefined }): void;
  onEvent(
    listener: ClientListener,
    options: { readonly level?: EventLevel | undefined } = {},
    ...extra: unknown[]
  ): void {
    checkNoExtra(extra, "onEvent(listener, { level })");
    checkOptions(options, ["level"], "onEvent");
    this.#driver.listeners.add(listener, options.level ?? "debug");
  }

  /** Removes a listener, if it was added. */
  offEvent(listener: ClientListener): void;
  offEvent(listener: ClientListener, ...extra: unknown[]): void {
    checkNoExtra(extra, "offEvent(listener)");
    this.#driver.listeners.remove(listener);
  }

  /** Returns the current statistics. After closing, the counters keep their last values. */
  stats(): ClientStats;
  stats(...extra: unknown[]): ClientStats {
    checkNoExtra(extra, "stats()");
    return this.#driver.stats();
  }

  /** Refuses new calls, waits for the accepted ones to end, and closes. Those that block without a limit are rejected (code `closed`). */
  close(): Promise<void> {
    return this.quit();
  }

  /** Closes like {@link close}, and also rejects the calls that still wait after `timeoutMs`. */
  quit(options?: { readonly timeoutMs?: number | undefined }): Promise<void>;
  async quit(options: { readonly timeoutMs?: number | undefined } = {}, ...extra: unknown[]): Promise<void> {
    checkNoExtra(extra, "quit({ timeoutMs })");
    checkOptions(options, ["timeoutMs"], "quit");
    await this.#driver.quit(timeLimit(options.timeoutMs ?? Infinity, "timeoutMs"));
  }

  /** Closes all connections at once. What waits for a reply is rejected (code `closed`). */
  destroy(): void {
    this.#driver.close();
  }

  /** @internal Closes like `destroy`, with another message for the pending calls. */
  [CLOSE](reason: string): void {
    this.#driver.close(undefined, reason);
  }

  /** @internal Replaces a closed client. With `wasConnected`, its calls wait for a server that is down. */
  [REOPEN](url: string, options: RedisOptions, wasConnected: boolean): void {
    this.#parts = setUp(url, options, this.#driver.listeners);
    this.#driver = this.#parts.driver;
    this.#telemetry = this.#parts.telemetry;
    if (wasConnected) this.#driver.tell((client) => client.trustSettings());
  }

  [Symbol.dispose](): void {
    void this.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** @internal Returns another handle of the same client. */
  protected abstract [HANDLE](parts: Parts, signals: Signals): this;

  #send<T>(argv: CommandArgument[], flattensMap = false): Promise<T> {
    if (this.#telemetry === undefined) return this.#typed(this.#driver.sendOrDefer(argv, this.#signals, flattensMap));
    return this.#typed(this.#telemetry.command(argv, () => this.#driver.send(argv, this.#signals, flattensMap)));
  }

  #typed<T>(reply: Promise<T>): Promise<T> {
    return this.#parts.givesBuffers ? reply.then(withBuffers) : reply;
  }

  #batch(kind: BatchKind, commands: CommandList): Promise<Reply[]> {
    const run = (all: CommandList): Promise<Reply[]> =>
      kind === "MULTI"
        ? this.#driver.ask((client, now) => client.submitTransaction(all, now), this.#signals)
        : this.#driver.askAll(all, this.#signals);
    if (this.#telemetry === undefined) return this.#typed(run(commands));
    // An iterator can be read only once.
    const all = checkList(commands, "commands", "commands").map((argv, index) => sentForAll(argv, "commands", index));
    return this.#typed(this.#telemetry.batch(kind, all, () => run(all)));
  }
}
