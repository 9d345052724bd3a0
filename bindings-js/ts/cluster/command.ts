/** What is known of commands, and their keys. */
import type { CommandArgument } from "../argument.js";
import { packedCommand } from "../packed.js";
import { ask, made, outputs } from "./call.js";
import { clusterError } from "./error.js";
import { raw, toInbox } from "./wasm.js";

/** What is done to a key. The names are the server's; `not_key` is the channel of sharded pub/sub, which is hashed like a key. */
export type KeyAccess =
  | "RO"
  | "RW"
  | "OW"
  | "RM"
  | "access"
  | "update"
  | "insert"
  | "delete"
  | "not_key"
  | "incomplete"
  | "variable_flags";

/** {@core cluster::KeyPosition} */
export interface KeyPosition {
  readonly index: number;
  /** What is done to it. */
  readonly access: readonly KeyAccess[];
}

/** Which nodes a command goes to: the node of its keys, unless something else is said (`request_policy` among the command's tips). */
export type RequestPolicy = "default" | "all_nodes" | "all_shards" | "multi_shard" | "special";

/** What becomes of the replies to a command that went to several nodes (`response_policy` among the command's tips). */
export type ResponsePolicy =
  | "default"
  | "one_succeeded"
  | "all_succeeded"
  | "agg_logical_and"
  | "agg_logical_or"
  | "agg_min"
  | "agg_max"
  | "agg_sum"
  | "special";

/**
 * How one kind of keys is found among the arguments. The search begins at the argument `index`, or behind the word `keyword`, looked for
 * from the argument `from` on, backwards if it is negative. From there on keys are each `step`-th argument up to `last`, in the part of the
 * rest that `limit` says; or as many as the argument `number` says, from `first` on. What no rule can say is left out.
 */
export interface KeySpec {
  readonly access: readonly KeyAccess[];
  readonly index?: number;
  readonly keyword?: string;
  readonly from?: number;
  readonly last?: number;
  readonly limit?: number;
  readonly number?: number;
  readonly first?: number;
  readonly step?: number;
}

/** What a command is, as the server's `COMMAND` tells it. {@members cluster::CommandInfo} */
export interface CommandInfo {
  readonly name: string;
  readonly arity: number;
  /** What it is, by the names that the server gives it: `readonly`, `write`, `movablekeys`. */
  readonly flags: readonly string[];
  readonly keys: readonly KeySpec[];
  readonly requestPolicy: RequestPolicy;
  readonly responsePolicy: ResponsePolicy;
}

/** What was seen already: there are few. */
const accesses = new Map<number, readonly KeyAccess[]>();

function accessOf(bits: number): readonly KeyAccess[] {
  let access = accesses.get(bits);
  if (access === undefined) {
    const names = ask(() => raw.key_accesses()).split(" ") as KeyAccess[];
    access = Object.freeze(names.filter((_, bit) => bits & (1 << bit)));
    accesses.set(bits, access);
  }
  return access;
}

/**
 * The keys of a command, in the order in which the server finds them, and what is done to each: what its `COMMAND GETKEYSANDFLAGS` says,
 * without asking it. A command without keys has none.
 *
 * ```js
 * keysOf(["ZUNIONSTORE", "sum", 2, "a", "b"]).map(({ index }) => index); // [1, 3, 4]
 * ```
 *
 * @throws {ClusterError} `unknown_command`, `wrong_arity`, `invalid_arguments`
 */
export function keysOf(argv: Iterable<CommandArgument>): KeyPosition[] {
  const inbox = packedCommand(argv, "argv");
  const found = made(ask(() => raw.keys_of(toInbox(inbox))), clusterError);
  return Array.from({ length: found.length / 2 }, (_, nth) => ({ index: found[2 * nth]!, access: accessOf(found[2 * nth + 1]!) }));
}

/** {@core cluster::CommandInfo::find} */
export function commandInfo(argv: Iterable<CommandArgument>): CommandInfo | undefined {
  const inbox = packedCommand(argv, "argv");
  const all = outputs<Record<string, unknown>>(() => (raw.command_info(toInbox(inbox)) ? 1 : 0));
  if (all.length === 0) return undefined;
  const [{ kind: _, ...info }, ...keys] = all as [Record<string, unknown>, ...Record<string, unknown>[]];
  return { ...info, keys: keys.map(({ kind: _, ...spec }) => spec) } as unknown as CommandInfo;
}
