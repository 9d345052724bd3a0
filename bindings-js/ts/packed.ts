/** What goes into a module in one piece, and replies that come out of it. */
import { type CommandArgument, sentForAll } from "./argument.js";
import { type Data, checkList } from "./check.js";
import { ArgumentError, describe, isBytes } from "./error.js";
import { Buffer, checkData } from "./instance.js";
import { type ReplyShape, mapOf, setOf } from "./resp/shape.js";
import { Attributed, Pairs, Push, type Reply, ReplyError, Verbatim, bigNumber, replyError } from "./resp/value.js";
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
  const all = checkList(commands, "commands", "commands").map((argv, at) => sentForAll(argv, `commands[${at}]`));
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

/** A list of strings and bytes, checked. Nothing of a caller's runs while they are put together. */
export function dataOf(args: Iterable<Data>, what: string): Data[] {
  const all = checkList(args, what, "strings and Uint8Arrays");
  for (let at = 0; at < all.length; at += 1) {
    const each = all[at];
    if (typeof each !== "string") checkData(each, `${what}[${at}]`);
  }
  return all;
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
  if (value instanceof Error) return sized("!", value instanceof ReplyError ? value.bytes : encoder.encode((value as Error).message));
  if (value instanceof Verbatim) return sized("=", value.bytes, `${value.format}:`);
  if (value instanceof Attributed) {
    const { attributes } = value;
    pairs("|", attributes instanceof Map || attributes instanceof Pairs ? [...attributes] : Object.entries(attributes as object), depth);
    return put(value.value, depth + 1);
  }
  if (value instanceof Push) return items(">", value, depth);
  if (value instanceof Pairs) return pairs("%", value, depth);
  if (Array.isArray(value)) return items("*", value, depth);
  if (value instanceof Set) return items("~", [...value], depth);
  if (value instanceof Map) return pairs("%", [...value], depth);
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
const lossy = new TextDecoder("utf-8", { ignoreBOM: true });
const strict = new TextDecoder("utf-8", { ignoreBOM: true, fatal: true });

// A view of the bytes themselves would take them out of the engine's own heap, which costs more than reading them.
const number = new Float64Array(1);
const eight = new Uint8Array(number.buffer);

/**
 * Reads bytes that a module wrote: numbers, what has its length before it, and replies in RESP3, which become what a `Decoder` of the same
 * options makes of them. They are right, so nothing is checked.
 */
export class Reader {
  readonly #bytes: Uint8Array;
  readonly #shape: ReplyShape;
  #at: number;

  constructor(bytes: Uint8Array, shape: ReplyShape = {}, at = 0) {
    this.#shape = shape;
    this.#bytes = bytes;
    this.#at = at;
  }

  byte(): number {
    this.#at += 1;
    return this.#bytes[this.#at - 1]!;
  }

  u32(): number {
    const number = this.#length();
    this.#at += 4;
    return number;
  }

  /** What stands there, without going on. */
  #length(): number {
    const [bytes, at] = [this.#bytes, this.#at];
    return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
  }

  f64(): number {
    for (let at = 0; at < 8; at += 1) eight[at] = this.#bytes[this.#at + at]!;
    this.#at += 8;
    return number[0]!;
  }

  /** Bytes of their own. */
  bytes(): Uint8Array {
    const start = this.#at + 4;
    this.#at = start + this.#length();
    return this.#bytes.slice(start, this.#at);
  }

  /** Bytes to be written to a socket: small ones share memory, as what `encodeCommand` gives does. */
  piece(): Uint8Array {
    const start = this.#at + 4;
    this.#at = start + this.#length();
    scratch.begin();
    scratch.putPart(this.#bytes, start, this.#at);
    return scratch.finish();
  }

  text(): string {
    const start = this.#at + 4;
    this.#at = start + this.#length();
    return this.#text(start, this.#at);
  }

  /** Text, or bytes of their own where it is not UTF-8. */
  word(): string | Uint8Array {
    const start = this.#at + 4;
    this.#at = start + this.#length();
    return this.#word(start, this.#at);
  }

  /** Reads a string in the form that the `strings` option asks for. */
  string(): string | Uint8Array {
    return this.#shape.strings === "bytes" ? this.bytes() : this.word();
  }

  #text(start: number, end: number): string {
    return Buffer ? Buffer.prototype.utf8Slice.call(this.#bytes, start, end) : lossy.decode(this.#bytes.subarray(start, end));
  }

  #word(start: number, end: number): string | Uint8Array {
    let ascii = 0;
    for (let at = start; at < end; at += 1) ascii |= this.#bytes[at]!;
    if (ascii < 128) return Buffer ? Buffer.prototype.latin1Slice.call(this.#bytes, start, end) : lossy.decode(this.#bytes.subarray(start, end));
    try {
      return strict.decode(this.#bytes.subarray(start, end));
    } catch {
      return this.#bytes.slice(start, end);
    }
  }

  /** Up to the end of the line. */
  #line(): [start: number, end: number] {
    const start = this.#at;
    const end = this.#bytes.indexOf(13, start);
    this.#at = end + 2;
    return [start, end];
  }

  #number(): number {
    let number = 0;
    for (let digit = this.byte(); digit !== 13; digit = this.byte()) number = number * 10 + digit - 48;
    this.#at += 1;
    return number;
  }

  #sized(): [start: number, end: number] {
    const length = this.#number();
    const start = this.#at;
    this.#at = start + length + 2;
    return [start, start + length];
  }

  #error([start, end]: [start: number, end: number]): ReplyError {
    const word = this.#word(start, end);
    return typeof word === "string" ? replyError(word, undefined) : replyError(lossy.decode(word), word);
  }

  /** A string, as the options have it. */
  #string([start, end]: [start: number, end: number], isKey = false): string | Uint8Array {
    return this.#shape.strings === "bytes" && !isKey ? this.#bytes.slice(start, end) : this.#word(start, end);
  }

  #many(count: number): Reply[] {
    const values: Reply[] = [];
    for (let left = count; left > 0; left -= 1) values.push(this.reply());
    return values;
  }

  #pairs(): Reply {
    const { maps = "map" } = this.#shape;
    const flat: Reply[] = [];
    for (let left = this.#number(); left > 0; left -= 1) flat.push(this.reply(maps !== "pairs"), this.reply());
    return mapOf(flat, maps);
  }

  reply(isKey = false): Reply {
    const type = String.fromCharCode(this.byte());
    switch (type) {
      case "+":
        return this.#string(this.#line(), isKey);
      case "$":
        return this.#string(this.#sized(), isKey);
      case ":": {
        const digits = this.#text(...this.#line());
        const value = Number(digits);
        return Number.isSafeInteger(value) ? value : BigInt(digits);
      }
      case "#":
        return this.#text(...this.#line()) === "t";
      case ",": {
        const digits = this.#text(...this.#line());
        return digits.endsWith("inf") ? (digits.startsWith("-") ? -Infinity : Infinity) : Number(digits);
      }
      case "(":
        return bigNumber(this.#text(...this.#line()));
      case "-":
        return this.#error(this.#line());
      case "!":
        return this.#error(this.#sized());
      case "=": {
        const [start, end] = this.#sized();
        return new Verbatim(String.fromCharCode(...this.#bytes.subarray(start, start + 3)), this.#string([start + 4, end]));
      }
      case "*":
        return this.#many(this.#number());
      case "~":
        return setOf(this.#many(this.#number()), this.#shape.sets ?? "array");
      case ">":
        return Push.from(this.#many(this.#number()));
      case "%":
        return this.#pairs();
      case "|": {
        const attributes = this.#pairs();
        return new Attributed(this.reply(), attributes);
      }
      default:
        // `_`, the only null of RESP3.
        this.#line();
        return null;
    }
  }
}
