/** The builder of pipelines and transactions. */
import type { CommandArgument } from "../argument.js";
import { checkNoExtra, checkOptions } from "../client/options.js";
import { type Script, type ScriptInput, scriptCommand } from "../client/script.js";
import { ArgumentError } from "../error.js";
import { type Reply, ReplyError } from "../resp/value.js";
import { flag } from "./arguments.js";
import { QUEUE, Queue } from "./methods.js";
import type { Chained, Conversion, ResultsOf } from "./types.js";

/** Options of {@link Batch.exec}. */
export interface ExecOptions {
  /** Whether the first error reply rejects the promise, as by default. If not, errors are among the results. */
  readonly throwOnError?: boolean | undefined;
}

/** @internal */
export function throwsOnError(options: ExecOptions, method: string): boolean {
  checkOptions(options, ["throwOnError"], method);
  return flag(options.throwOnError ?? true, "throwOnError");
}

interface Queued {
  argv: CommandArgument[];
  convert: Conversion | undefined;
}

/**
 * Collects the commands of a pipeline or a transaction. Each command method returns the batch.
 *
 * `Aborted` is `null` for a session's transaction, which does not run if a watched key has changed.
 */
export class Batch<Aborted extends null = never, Text = string> extends Queue<Batch<Aborted, Text>, Text> {
  readonly #run: (commands: CommandArgument[][]) => Promise<Reply[] | Aborted>;
  #queued: Queued[] = [];
  /** Whether its last commands have failed, and none were added since. */
  #hasFailed = false;

  /** @internal */
  constructor(run: (commands: CommandArgument[][]) => Promise<Reply[] | Aborted>) {
    super();
    this.#run = run;
  }

  /** Adds any command. Its result is the unconverted reply. */
  call<Self>(this: Self, ...argv: CommandArgument[]): Chained<Batch<Aborted, Text>, Self, Reply>;
  call(...argv: CommandArgument[]): this {
    return this[QUEUE](argv);
  }

  /** Adds a script. It keeps its place even if the server lacks it. */
  runScript<Self>(this: Self, script: Script, input?: ScriptInput): Chained<Batch<Aborted, Text>, Self, Reply>;
  runScript(script: Script, input?: ScriptInput, ...extra: unknown[]): this {
    return this[QUEUE](scriptCommand(script, input, extra));
  }

  /** Waits up to `timeoutMs` for replicas to have the pipeline's earlier writes, and gives their number. */
  wait<Self>(this: Self, replicas: number, timeoutMs: number): Chained<Batch<Aborted, Text>, Self, number>;
  wait(replicas: number, timeoutMs: number, ...extra: unknown[]): this {
    checkNoExtra(extra, "wait(replicas, timeoutMs)");
    return this[QUEUE](["WAIT", replicas, timeoutMs]);
  }

  /** Waits like {@link wait} until those writes are on disk, and gives the number of primaries and of replicas. */
  waitAof<Self>(
    this: Self,
    local: number,
    replicas: number,
    timeoutMs: number,
  ): Chained<Batch<Aborted, Text>, Self, [number, number]>;
  waitAof(local: number, replicas: number, timeoutMs: number, ...extra: unknown[]): this {
    checkNoExtra(extra, "waitAof(local, replicas, timeoutMs)");
    return this[QUEUE](["WAITAOF", local, replicas, timeoutMs]);
  }

  /**
   * Sends the commands, empties the batch, and returns their results in order. An error reply does not stop the other commands.
   * After a failure or an abort, it rejects until you add commands, so that a retry cannot seem to succeed.
   *
   * The results have their methods' types if one chain of calls has built the batch.
   */
  exec<T extends unknown[] = [...ResultsOf<this>, ...unknown[]]>(options?: {
    readonly throwOnError?: true | undefined;
  }): Promise<T | Aborted>;
  /** With `throwOnError: false`, any result may be a `ReplyError`. */
  exec<T extends unknown[] = unknown[]>(options?: ExecOptions): Promise<T | Aborted>;
  async exec(options: ExecOptions = {}, ...extra: unknown[]): Promise<unknown[] | Aborted> {
    checkNoExtra(extra, "exec(options)");
    const throwOnError = throwsOnError(options, "exec");
    if (this.#hasFailed && this.#queued.length === 0)
      throw new ArgumentError("the batch is empty after its failed exec; add its commands again to retry them");
    const queued = this.#queued;
    this.#queued = [];
    this.#hasFailed = false;
    let results: unknown[] | Aborted | undefined;
    try {
      return (results = await this.#execute(queued, throwOnError));
    } finally {
      this.#hasFailed ||= queued.length > 0 && !results;
    }
  }

  async #execute(queued: readonly Queued[], throwOnError: boolean): Promise<unknown[] | Aborted> {
    const replies = await this.#run(queued.map(({ argv }) => argv));
    if (replies === null) return replies;
    return queued.map(({ argv, convert }, index) => {
      const reply = replies[index];
      if (!(reply instanceof ReplyError)) return convert === undefined ? reply : convert(reply as never, argv);
      if (throwOnError) throw reply;
      return reply;
    });
  }

  /** @internal */
  [QUEUE](argv: CommandArgument[], convert?: Conversion): this {
    this.#queued.push({ argv, convert });
    return this;
  }
}
