/// <reference lib="esnext.disposable" preserve="true" />
/** Values to bytes, as servers send them: for servers, proxies and visualizers. */
import { ArgumentError, describe, EncodeError, isBytes, isInstance } from "../error.js";
import * as scratch from "../scratch.js";
import { Handle, checkCount, checkData, fromOutbox, raw, toInbox, trapped } from "../wasm.js";
import { Attributed, Pairs, Push, ReplyError, Verbatim } from "./value.js";

/** {@core resp::Protocol} RESP3 adds types such as maps, sets, doubles and pushes. */
export type Protocol = 2 | 3;

/** What {@link encode} takes: all that a decoder gives out, and what naturally becomes it. */
export type Encodable =
  | string
  | Uint8Array
  | number
  | bigint
  | boolean
  | null
  | Error
  | Verbatim
  | Attributed
  | readonly Encodable[]
  | ReadonlySet<Encodable>
  | ReadonlyMap<Encodable, Encodable>
  | { readonly [key: string]: Encodable };

/** The calls of an encoder, as one byte each. Read by `src/resp/encoder/mod.rs`; where there is a kind of token, its number. */
const enum Op {
  SimpleString = 1,
  SimpleError = 2,
  Integer = 3,
  BulkString = 4,
  Null = 5,
  NullArray = 7,
  Boolean = 8,
  Double = 9,
  BigNumber = 10,
  BulkError = 11,
  Verbatim = 12,
  Array = 13,
  Map = 14,
  Set = 15,
  Push = 16,
  Attribute = 17,
  StreamString = 18,
  Chunk = 19,
  End = 20,
  EndString = 21,
  StreamArray = 22,
  StreamMap = 23,
  StreamSet = 24,
}

/** What the instance answers when nothing was refused. */
const DONE = 0;

const MIN_I64 = -(2n ** 63n);
const MAX_I64 = 2n ** 63n - 1n;

/**
 * The bytes of one value.
 *
 * Strings and bytes become bulk strings, whole numbers and bigints of 64 bits integers, other numbers doubles, larger bigints
 * big numbers; arrays, a `Set`, a `Map` and {@link Pairs}, a plain object, {@link Push}, {@link Verbatim}, {@link Attributed}
 * and errors what they are called. In RESP2 each becomes what a Redis server sends in its place.
 *
 * @throws {ArgumentError} for anything else.
 * @throws {EncodeError} where the value cannot be written: a push inside a value, or one that contains itself.
 */
export function encode(value: Encodable, protocol: Protocol = 3): Uint8Array {
  checkProtocol(protocol);
  scratch.begin();
  putValue(value);
  try {
    if (raw.encode(toInbox(scratch.view()), protocol) !== DONE) throw encodeError();
    return fromOutbox();
  } catch (cause) {
    throw trapped(cause);
  }
}

/**
 * {@core resp::Encoder}
 *
 * Every method can throw an {@link EncodeError}, which changes nothing, and an {@link ArgumentError} for a wrong type.
 *
 * ```js
 * const encoder = new Encoder();
 * encoder.map(1);
 * encoder.bulkString("answer");
 * encoder.integer(42);
 * socket.write(encoder.take());
 * ```
 */
export class Encoder {
  readonly #handle: Handle<raw.RawEncoder>;

  constructor(protocol: Protocol = 3) {
    checkProtocol(protocol);
    this.#handle = new Handle("Encoder", () => new raw.RawEncoder(protocol));
  }

  simpleString(text: string | Uint8Array): void {
    this.#sized(Op.SimpleString, text);
  }

  simpleError(text: string | Uint8Array): void {
    this.#sized(Op.SimpleError, text);
  }

  /** {@core} It must fit in 64 bits. */
  integer(value: number | bigint): void {
    const wide = typeof value === "number" && Number.isSafeInteger(value) ? BigInt(value) : value;
    if (typeof wide !== "bigint" || wide < MIN_I64 || wide > MAX_I64) {
      throw new ArgumentError(`an integer must be a whole number of 64 bits, a bigint beyond 2^53 - 1; found ${describe(value)}`);
    }
    this.#begin(Op.Integer);
    scratch.putI64(wide);
    this.#apply();
  }

  bulkString(text: string | Uint8Array): void {
    this.#sized(Op.BulkString, text);
  }

  null(): void {
    this.#bare(Op.Null);
  }

  nullArray(): void {
    this.#bare(Op.NullArray);
  }

  boolean(value: boolean): void {
    if (typeof value !== "boolean") throw new ArgumentError(`a boolean must be true or false, found ${describe(value)}`);
    this.#begin(Op.Boolean);
    scratch.putByte(value ? 1 : 0);
    this.#apply();
  }

  double(value: number): void {
    if (typeof value !== "number") throw new ArgumentError(`a double must be a number, found ${describe(value)}`);
    this.#sized(Op.Double, doubleText(value));
  }

  /** {@core} It may also be a bigint. */
  bigNumber(value: bigint | string | Uint8Array): void {
    this.#sized(Op.BigNumber, typeof value === "bigint" ? value.toString() : value);
  }

  bulkError(text: string | Uint8Array): void {
    this.#sized(Op.BulkError, text);
  }

  /** {@core} The tag has three characters. */
  verbatim(format: string, text: string | Uint8Array): void {
    checkData(text, "text");
    const checked = new Verbatim(format, text);
    this.#begin(Op.Verbatim);
    putVerbatim(checked);
    this.#apply();
  }

  array(count: number): void {
    this.#counted(Op.Array, count);
  }

  /** `%2`: the next `count` pairs of values are its keys and values. */
  map(count: number): void {
    this.#counted(Op.Map, count);
  }

  set(count: number): void {
    this.#counted(Op.Set, count);
  }

  /** {@core} Valid only at the top level. */
  push(count: number): void {
    this.#counted(Op.Push, count);
  }

  /** `|1`: the next `count` pairs of values decorate the value after them. */
  attributes(count: number): void {
    this.#counted(Op.Attribute, count);
  }

  /** {@core} RESP3 only. */
  streamString(): void {
    this.#bare(Op.StreamString);
  }

  /** {@core} An empty one is rejected, because it would end the string. */
  chunk(text: string | Uint8Array): void {
    this.#sized(Op.Chunk, text);
  }

  endString(): void {
    this.#bare(Op.EndString);
  }

  /** {@core} RESP3 only. */
  streamArray(): void {
    this.#bare(Op.StreamArray);
  }

  /** {@core} RESP3 only. */
  streamSet(): void {
    this.#bare(Op.StreamSet);
  }

  /** {@core} RESP3 only. */
  streamMap(): void {
    this.#bare(Op.StreamMap);
  }

  end(): void {
    this.#bare(Op.End);
  }

  /** Writes a whole value, as {@link encode} does. */
  value(value: Encodable): void {
    // Looked up first, so that a freed encoder says so whatever it is given.
    void this.#handle.live;
    scratch.begin();
    // Only a push can be refused when some of the value is written already.
    this.#apply(putValue(value));
  }

  /**
   * {@core} Set it as a server does after `HELLO`. Setting it while a value is incomplete throws an {@link EncodeError}
   * with the code `incomplete`.
   */
  get protocol(): Protocol {
    return this.#handle.live.protocol() as Protocol;
  }

  set protocol(protocol: Protocol) {
    const encoder = this.#handle.live;
    checkProtocol(protocol);
    if (encoder.set_protocol(protocol) !== DONE) throw encodeError();
  }

  get isComplete(): boolean {
    return this.#handle.live.is_complete();
  }

  take(): Uint8Array {
    const encoder = this.#handle.live;
    try {
      encoder.take();
      return fromOutbox();
    } catch (cause) {
      throw trapped(cause);
    }
  }

  /** {@core as_bytes} The result is a copy. */
  get bytes(): Uint8Array {
    const encoder = this.#handle.live;
    try {
      encoder.peek();
      return fromOutbox();
    } catch (cause) {
      throw trapped(cause);
    }
  }

  clear(): void {
    this.#handle.live.clear();
  }

  /** Gives back the memory that the encoder holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }

  #begin(op: Op): void {
    void this.#handle.live;
    scratch.begin();
    scratch.putByte(op);
  }

  #bare(op: Op): void {
    this.#begin(op);
    this.#apply();
  }

  #sized(op: Op, text: string | Uint8Array): void {
    checkData(text, "text");
    this.#begin(op);
    scratch.putSized(text);
    this.#apply();
  }

  #counted(op: Op, count: number): void {
    checkCount(count, "count");
    this.#begin(op);
    scratch.putF64(count);
    this.#apply();
  }

  #apply(whole = false): void {
    const encoder = this.#handle.live;
    try {
      if (encoder.apply(toInbox(scratch.view()), whole) !== DONE) throw encodeError();
    } catch (cause) {
      throw trapped(cause);
    }
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface Encoder extends Disposable {}
if (Symbol.dispose) Encoder.prototype[Symbol.dispose] = Encoder.prototype.free;

function checkProtocol(protocol: unknown): void {
  if (protocol !== 2 && protocol !== 3) throw new ArgumentError(`protocol must be 2 or 3, found ${describe(protocol)}`);
}

function encodeError(): EncodeError {
  return new EncodeError(raw.error_code(), raw.error_message());
}

/** Something with values in it that are still to be put. */
interface Level {
  container: object;
  rest: Iterator<unknown>;
}

/** Puts the calls that write a value, without recursion: no depth overflows the stack. Returns whether there is a push in it. */
function putValue(root: unknown): boolean {
  let pushes = false;
  const open = new Set<object>();
  const levels: Level[] = [];
  let value = root;
  for (;;) {
    pushes ||= value instanceof Push;
    const children = putOne(value);
    if (children !== undefined) {
      const container = value as object;
      if (open.has(container)) throw new EncodeError("circular_reference", "the value contains itself");
      open.add(container);
      levels.push({ container, rest: children });
    }
    for (;;) {
      const level = levels.at(-1);
      if (level === undefined) return pushes;
      const next = level.rest.next();
      if (next.done !== true) {
        value = next.value;
        break;
      }
      open.delete(level.container);
      levels.pop();
    }
  }
}

/** Puts a value without what is in it, and returns that. */
function putOne(value: unknown): Iterator<unknown> | undefined {
  switch (typeof value) {
    case "string":
      scratch.putByte(Op.BulkString);
      scratch.putSized(value);
      return undefined;
    case "number":
      if (Number.isSafeInteger(value) && !Object.is(value, -0)) {
        scratch.putByte(Op.Integer);
        scratch.putI64(BigInt(value));
      } else {
        scratch.putByte(Op.Double);
        scratch.putSized(doubleText(value));
      }
      return undefined;
    case "bigint":
      if (value >= MIN_I64 && value <= MAX_I64) {
        scratch.putByte(Op.Integer);
        scratch.putI64(value);
      } else {
        scratch.putByte(Op.BigNumber);
        scratch.putSized(value.toString());
      }
      return undefined;
    case "boolean":
      scratch.putByte(Op.Boolean);
      scratch.putByte(value ? 1 : 0);
      return undefined;
    case "object":
      return value === null ? void scratch.putByte(Op.Null) : putObject(value);
    default:
      throw new ArgumentError(`a value cannot be ${describe(value)}`);
  }
}

function putObject(value: object): Iterator<unknown> | undefined {
  if (isBytes(value)) {
    scratch.putByte(Op.BulkString);
    scratch.putSized(value);
    return undefined;
  }
  if (value instanceof Verbatim) {
    scratch.putByte(Op.Verbatim);
    putVerbatim(value);
    return undefined;
  }
  if (isInstance(value, Error)) {
    const bytes = value instanceof ReplyError ? value.bytes : undefined;
    const lines = /[\r\n]/.test(value.message);
    scratch.putByte(lines ? Op.BulkError : Op.SimpleError);
    scratch.putSized(bytes ?? value.message);
    return undefined;
  }
  if (value instanceof Attributed) {
    const pairs = pairsOf(value.attributes as object);
    putCount(Op.Attribute, pairs.length);
    return [...pairs.flat(), value.value].values();
  }
  if (value instanceof Push) return putItems(Op.Push, value);
  if (Array.isArray(value) && !(value instanceof Pairs)) return putItems(Op.Array, value);
  if (isInstance(value, Set)) return putItems(Op.Set, [...value]);
  const pairs = pairsOf(value);
  putCount(Op.Map, pairs.length);
  return pairs.flat().values();
}

/** The shortest text that reads back as the same double: plain between 1e-5 and 1e17, with an exponent beyond, as in Rust. */
function doubleText(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
  const size = Math.abs(value);
  if (size === 0) return Object.is(value, -0) ? "-0" : "0";
  return size >= 1e-5 && size < 1e17 ? value.toString() : value.toExponential().replace("+", "");
}

function putItems(op: Op, items: readonly unknown[]): Iterator<unknown> {
  putCount(op, items.length);
  return items.values();
}

function putCount(op: Op, count: number): void {
  scratch.putByte(op);
  scratch.putF64(count);
}

function putVerbatim({ format, content }: Verbatim): void {
  for (let i = 0; i < 3; i += 1) scratch.putByte(format.charCodeAt(i));
  scratch.putSized(content);
}

/** The keys and values of whatever can stand for a map. One level of `flat` then gives them in turn. */
function pairsOf(value: object): readonly (readonly [unknown, unknown])[] {
  if (value instanceof Pairs) {
    for (const pair of value) {
      if (!Array.isArray(pair) || pair.length !== 2) throw new ArgumentError("each element of Pairs must be an array of a key and a value");
    }
    return value;
  }
  if (isInstance(value, Map)) return [...value];
  const prototype: unknown = Object.getPrototypeOf(value);
  // The last case is the `Object.prototype` of another realm.
  const isPlain = prototype === null || prototype === Object.prototype || (Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype as object, "isPrototypeOf"));
  if (!isPlain) throw new ArgumentError(`a value cannot be ${describe(value)}`);
  return Object.entries(value);
}
