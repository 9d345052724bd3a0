/** What a reply becomes where JavaScript has no type of its own for it. */
import { ArgumentError } from "../error.js";

const encoder = new TextEncoder();
const lossy = new TextDecoder("utf-8", { ignoreBOM: true });

/**
 * Any value of a reply. Which of the string, map and set types occur is chosen by the options of the decoder.
 *
 * Integers are numbers up to 2^53 - 1 on both sides of 0 and bigints beyond; big numbers are always bigints.
 */
export type Reply =
  | string
  | Uint8Array
  | number
  | bigint
  | boolean
  | null
  | ReplyError
  | Verbatim
  | Push
  | Pairs
  | Attributed
  | Reply[]
  | Set<Reply>
  | Map<Reply, Reply>
  | { [key: string]: Reply };

/**
 * An error that the server answered with. It is returned as a value, not thrown, at the top of a reply and inside it: whether
 * it fails anything is the caller's to say.
 */
export class ReplyError extends Error {
  readonly #bytes: Uint8Array | undefined;

  /**
   * @param message The whole line, as the server sent it: `ERR unknown command`.
   * @param bytes Its bytes, where they are not UTF-8 and `message` could not keep them.
   */
  constructor(message: string, bytes?: Uint8Array) {
    super(message);
    this.#bytes = bytes;
  }

  /** The first word of the message: `ERR`, `MOVED`, `WRONGTYPE`. */
  get code(): string {
    const space = this.message.indexOf(" ");
    return space < 0 ? this.message : this.message.slice(0, space);
  }

  /** The bytes of the message, exactly as the server sent them. */
  get bytes(): Uint8Array {
    return this.#bytes ?? encoder.encode(this.message);
  }
}
Object.defineProperty(ReplyError.prototype, "name", { value: "ReplyError", configurable: true, writable: true });

/** V8's setting for how many frames a new error records. Elsewhere it is only a property that nobody reads. */
const stack = Error as { stackTraceLimit?: number | undefined };
/** Whether it may be written: not so where the primordials are frozen. */
const canLimitStack = Object.getOwnPropertyDescriptor(Error, "stackTraceLimit")?.writable === true;

/** Makes a {@link ReplyError} without the stack: it would only name the decoder, and cost more than the rest of the reply. */
export function replyError(message: string, bytes: Uint8Array | undefined): ReplyError {
  if (!canLimitStack) return new ReplyError(message, bytes);
  const limit = stack.stackTraceLimit;
  stack.stackTraceLimit = 0;
  try {
    return new ReplyError(message, bytes);
  } finally {
    stack.stackTraceLimit = limit;
  }
}

/** What the first element of a push says that answers a command. */
const CONFIRMATIONS: readonly unknown[] = ["subscribe", "unsubscribe", "psubscribe", "punsubscribe", "ssubscribe", "sunsubscribe"];

/**
 * Data that the server sent of its own accord: `["message", channel, payload]`, `["invalidate", keys]`. Apart from the replies, but for
 * {@link isConfirmation}.
 */
export class Push extends Array<Reply> {
  /** What `map`, `filter` and `slice` make: a plain array. */
  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }

  /**
   * Whether it answers a command: `SUBSCRIBE`, `UNSUBSCRIBE`, or one of their like for patterns and shards. Such a command has no other answer
   * but an error.
   *
   * There is one for each channel that the command names. To a command that ends subscriptions and names none, there is one for each that there
   * was, and one if there was none. In RESP2 the same comes as an array.
   */
  get isConfirmation(): boolean {
    const [kind] = this;
    return CONFIRMATIONS.includes(kind instanceof Uint8Array ? String.fromCharCode(...kind.subarray(0, 16)) : kind);
  }
}

/** A map as its keys and values in the order of the wire, with every duplicate: what no other type holds exactly. */
export class Pairs extends Array<[Reply, Reply]> {
  /** What `map`, `filter` and `slice` make: a plain array. */
  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }
}

/** Text with a format of three bytes, `txt` or `mkd` for one, as `LATENCY DOCTOR` and `INFO` answer in RESP3. */
export class Verbatim {
  /** The format, a character for each of its three bytes. */
  readonly format: string;
  /** The text; its bytes where they are not UTF-8 or the decoder's `strings` is `"bytes"`. */
  readonly content: string | Uint8Array;

  constructor(format: string, content: string | Uint8Array) {
    if (typeof format !== "string" || !/^[\0-\xff]{3}$/.test(format)) {
      throw new ArgumentError("the format of a verbatim string must be three characters from U+0000 to U+00FF");
    }
    this.format = format;
    this.content = content;
  }

  /** The content as text, with U+FFFD for what is not UTF-8. */
  get text(): string {
    return typeof this.content === "string" ? this.content : lossy.decode(this.content);
  }

  /** The content as bytes. */
  get bytes(): Uint8Array {
    return typeof this.content === "string" ? encoder.encode(this.content) : this.content;
  }

  /** The same as `text`. */
  toString(): string {
    return this.text;
  }
}

/** {@core resp::Attributed} A decoder returns it only if its option `attributes` is true. */
export class Attributed {
  /** {@core} */
  readonly value: Reply;
  /** What decorates it, in the type that the decoder's `maps` chose. */
  readonly attributes: Reply;

  constructor(value: Reply, attributes: Reply) {
    this.value = value;
    this.attributes = attributes;
  }
}

/** The keys and values of a map, which come in turn. */
export function toPairs(flat: Reply[]): Pairs {
  const pairs = new Pairs();
  for (let i = 0; i < flat.length; i += 2) pairs.push([flat[i]!, flat[i + 1]!]);
  return pairs;
}

/** Nothing where a Map cannot hold it exactly: two keys are equal, or one is -0. */
export function toMap(flat: Reply[]): Map<Reply, Reply> | undefined {
  const map = new Map<Reply, Reply>();
  for (let i = 0; i < flat.length; i += 2) {
    const key = flat[i]!;
    if (key === 0 && isMinusZero(key)) return undefined;
    map.set(key, flat[i + 1]!);
  }
  return map.size * 2 === flat.length ? map : undefined;
}

export function isMinusZero(value: Reply): boolean {
  return Object.is(value, -0);
}

/** A big number past what an engine's BigInt can hold stays text, rather than taking the replies around it down. */
export function bigNumber(digits: string): bigint | string {
  try {
    return BigInt(digits);
  } catch {
    return digits;
  }
}
