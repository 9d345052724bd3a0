/** What goes into a module in one piece. */
import { type CommandArgument, dataOf, sentForAll } from "./argument.js";
import { type Data, checkList } from "./check.js";
import { ArgumentError, describe, isBytes, isInstance } from "./error.js";
import { Attributed, Pairs, Push, type Reply, ReplyError, Verbatim } from "./resp/value.js";
import * as scratch from "./scratch.js";

/** What `put` puts together, good until the next call. Whatever it throws is the caller's own. */
export function packed(put: () => void): Uint8Array {
  scratch.begin();
  put();
  return scratch.view();
}

/** Strings and bytes, each after its length. */
export function packedArguments(args: Iterable<Data>, what: string): Uint8Array {
  return sizedAll(dataOf(args, what));
}

/** A command's name and arguments, as `encodeCommand` takes them, each after its length. */
export function packedCommand(argv: Iterable<CommandArgument>, what: string): Uint8Array {
  return sizedAll(sentForAll(argv, what));
}

/** Commands, each after how many arguments it has. */
export function packedCommands(commands: Iterable<Iterable<CommandArgument>>): Uint8Array {
  const all = checkList(commands, "commands", "commands").map((argv, at) => sentForAll(argv, "commands", at));
  return packed(() => {
    for (const argv of all) {
      scratch.putU32(argv.length);
      for (const argument of argv) scratch.putSized(argument);
    }
  });
}

function sizedAll(all: readonly Data[]): Uint8Array {
  return packed(() => {
    for (const each of all) scratch.putSized(each);
  });
}

/** What the module reads, and more than any sentinel answers. */
const DEEPEST = 1000;
const MAX_I64 = 2n ** 63n - 1n;

/** A value as `quorate/resp` gives it, as bytes of RESP3 that are good until the next call. */
export function packedReply(value: Reply): Uint8Array {
  return packed(() => putReply(value));
}

/** Puts a value as bytes of RESP3. */
export function putReply(value: Reply): void {
  put(value, 0);
}

function put(value: Reply, depth: number): void {
  if (depth > DEEPEST) throw new ArgumentError(`reply must not be nested more than ${DEEPEST} deep`);
  if (typeof value === "string" || isBytes(value)) return scratch.putBulk(value);
  if (value === null) return line("_");
  if (typeof value === "boolean") return line(value ? "#t" : "#f");
  if (typeof value === "bigint") return line(value <= MAX_I64 && value >= -MAX_I64 - 1n ? `:${value}` : `(${value}`);
  if (typeof value === "number") {
    if (Number.isSafeInteger(value) && !Object.is(value, -0)) return line(`:${value}`);
    return line(Number.isFinite(value) ? `,${Object.is(value, -0) ? "-0" : value}` : `,${String(value).toLowerCase().replace("infinity", "inf")}`);
  }
  // Other clients have errors of their own.
  if (isInstance(value, Error)) return sized("!", value instanceof ReplyError ? value.bytes : encoder.encode((value as Error).message));
  if (value instanceof Verbatim) return sized("=", value.bytes, `${value.format}:`);
  if (value instanceof Attributed) {
    const { attributes } = value;
    pairs("|", isInstance(attributes, Map) || attributes instanceof Pairs ? [...attributes] : Object.entries(attributes as object), depth);
    return put(value.value, depth + 1);
  }
  if (value instanceof Push) return items(">", value, depth);
  if (value instanceof Pairs) return pairs("%", value, depth);
  if (Array.isArray(value)) return items("*", value, depth);
  if (isInstance(value, Set)) return items("~", [...value], depth);
  if (isInstance(value, Map)) return pairs("%", [...value], depth);
  if (typeof value !== "object") throw new ArgumentError(`reply must be a value of RESP, found ${describe(value)}`);
  pairs("%", Object.entries(value), depth);
}

function items(type: string, values: readonly Reply[], depth: number): void {
  line(`${type}${values.length}`);
  for (const value of values) put(value, depth + 1);
}

function pairs(type: string, entries: readonly (readonly [Reply, Reply])[], depth: number): void {
  line(`${type}${entries.length}`);
  for (const [key, value] of entries) {
    put(key, depth + 1);
    put(value, depth + 1);
  }
}

function sized(type: string, bytes: Uint8Array, before = ""): void {
  line(`${type}${bytes.length + before.length}`);
  for (let at = 0; at < before.length; at += 1) scratch.putByte(before.charCodeAt(at));
  scratch.putBytes(bytes);
  line("");
}

/** What is ASCII, and an end of line. */
function line(text: string): void {
  for (let at = 0; at < text.length; at += 1) scratch.putByte(text.charCodeAt(at));
  scratch.putByte(13);
  scratch.putByte(10);
}

const encoder = new TextEncoder();
