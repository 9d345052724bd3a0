/** A Lua script that is sent by its hash. */
import { type CommandArgument, sentForAll } from "../argument.js";
import { checkFlag, checkText } from "../check.js";
import { ArgumentError, QuorateError } from "../error.js";
import type { Reply } from "../resp/value.js";
import { type Client, scriptHash } from "./machine.js";
import { checkNoExtra, checkOptions } from "./options.js";

/** The `KEYS` and `ARGV` of a script. */
export interface ScriptInput {
  readonly keys?: readonly CommandArgument[] | undefined;
  readonly arguments?: readonly CommandArgument[] | undefined;
}

/** The options of a {@link Script}. */
export interface ScriptOptions {
  /** Sends `EVALSHA_RO` (Redis 7 and later). The script cannot write, may go to a replica, and is retried after a lost connection. */
  readonly readOnly?: boolean | undefined;
}

type Runner = <T>(script: Script, input: ScriptInput | undefined) => Promise<T>;

/** A Lua script. It survives `SCRIPT FLUSH`, restarts, failovers and new nodes: a server that lacks it gets the source. */
export class Script {
  /** The SHA-1 hash by which servers know it. */
  readonly sha: string;
  readonly readOnly: boolean;
  readonly #source: string;
  readonly #run: Runner;

  /** @internal */
  constructor(source: string, options: ScriptOptions, run: Runner) {
    checkText(source, "source");
    checkOptions(options, ["readOnly"], "script");
    const { readOnly = false } = options;
    checkFlag(readOnly, "readOnly");
    this.sha = scriptHash(source);
    this.readOnly = readOnly;
    this.#source = source;
    this.#run = run;
  }

  /** Runs the script on the client that made it. It runs at most once, but a later command may overtake it if the server lacked it. */
  run<T = Reply>(input?: ScriptInput): Promise<T>;
  async run<T>(input?: ScriptInput, ...extra: unknown[]): Promise<T> {
    checkNoExtra(extra, "run({ keys, arguments })");
    return this.#run(this, input);
  }

  /** Returns the `EVAL` or `EVAL_RO` command with the source, for a list of commands in a pipeline or a transaction. */
  command(input?: ScriptInput): CommandArgument[];
  command(input: ScriptInput = {}, ...extra: unknown[]): CommandArgument[] {
    checkNoExtra(extra, "command({ keys, arguments })");
    checkOptions(input, ["keys", "arguments"], "a script");
    const keys = sentForAll(input.keys ?? [], "keys");
    return [
      this.readOnly ? "EVAL_RO" : "EVAL",
      this.#source,
      keys.length,
      ...keys,
      ...sentForAll(input.arguments ?? [], "arguments"),
    ];
  }
}

/**
 * Returns the command for the arguments of a `runScript` method.
 *
 * @internal
 */
export function scriptCommand(
  script: Script,
  input: ScriptInput | undefined,
  extra: readonly unknown[],
): CommandArgument[] {
  checkNoExtra(extra, "runScript(script, { keys, arguments })");
  if (!(script instanceof Script)) throw new ArgumentError("script must come from redis.script(source)");
  return script.command(input);
}

/**
 * Submits a script's command by its hash, and with its source only if the client does not know that.
 *
 * @internal
 */
export function submitScript(
  client: Client,
  { sha, readOnly }: Script,
  argv: readonly CommandArgument[],
  now: number,
): number {
  try {
    return client.submitScript([readOnly ? "EVALSHA_RO" : "EVALSHA", sha, ...argv.slice(2)], now);
  } catch (error) {
    if (!(error instanceof QuorateError) || error.code !== "invalid_argument") throw error;
    return client.submitScript(argv, now);
  }
}
