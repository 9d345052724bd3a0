/**
 * Builds values from a tape: the whole batch crossed in one call, and from here on nothing leaves JavaScript.
 *
 * The tape's layout is `core/src/resp/decoder/tape.rs`. Nothing recurses, so that no depth of nesting overflows the stack.
 */
import { type Memory, memory } from "../wasm.js";
import { LONG, LONGEST, type Slab, type Window, ascii, bufferOf, lossy as lossyText, plainOf, text, textOf } from "./text.js";
import { Attributed, Push, type Reply } from "./value.js";

/** The numbers of the kinds of tokens. */
const enum Kind {
  SimpleString = 1,
  SimpleError = 2,
  Integer = 3,
  BulkString = 4,
  Null = 5,
  NullBulk = 6,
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
  StreamedString = 18,
  Chunk = 19,
  End = 20,
}

/** Whether a string is ASCII, other UTF-8 or neither, as `src/resp/value/text.rs` marks it. */
const enum Text {
  Ascii = 0,
  Utf8 = 1,
  Bytes = 2,
}

/** What each type becomes. */
export interface Shape {
  /** Whether simple strings, bulk strings and the text of verbatim ones are bytes. */
  simpleBytes: boolean;
  bulkBytes: boolean;
  verbatimBytes: boolean;
  /** Whether bytes are Node's buffers. */
  buffers: boolean;
  /** Whether text that is not UTF-8 is text all the same, with U+FFFD in it. */
  lossy: boolean;
  /** Whether strings that are keys are text where they can be: a Map finds a Uint8Array by identity only. */
  keyed: boolean;
  /** Whether each string is a copy of its own. */
  copyStrings: boolean;
  integers: "number" | "double" | "string";
  /** What is made of the text of a double and of a big number, where it is not a number. */
  double: ((text: string) => unknown) | undefined;
  bigNumber: (digits: string) => unknown;
  boolean: ((value: boolean) => unknown) | undefined;
  /** What is made of an error: of its message and, where that could not keep them, its bytes. */
  error: (message: string, bytes: Uint8Array | undefined, isBulk: boolean) => unknown;
  verbatim: (format: string, content: string | Uint8Array) => unknown;
  /** What is made of a map, from its keys and values in turn, and of the elements of a set. */
  map: (flat: Reply[]) => unknown;
  set: (values: Reply[]) => unknown;
  /** Whether attributes are given out. */
  attributes: boolean;
}

/** Where a batch lies in the instance's memory. */
export interface Batch {
  /** The tape, in units of four bytes, and how many tokens it has. */
  tape: number;
  tokens: number;
  /** The memory as it was when the batch was read. It is empty once the memory has grown. */
  u32: Uint32Array;
  /** The first token that no value was made of. */
  next: number;
  /** The bytes that the tape's positions count from, and where the decoder's input ends. */
  bytes: number;
  limit: number;
  /** A {@link Text} for each token, or 0 if all bytes are ASCII. */
  classes: number;
  /** Whether an error or a push was among the values that were made last. */
  isMixed: boolean;
  /** What was copied of the bytes. */
  window: Window;
  slab: Slab;
}

/** An aggregate that is being filled, while one inside it is. */
interface Frame {
  target: (Reply | undefined)[];
  at: number;
  left: number;
  kind: Kind;
  attributes: Reply[] | undefined;
}

/** Arrays up to this length are made at once. Beyond it they grow: V8 would make a table of a very long one. */
const AT_ONCE = 1 << 20;
/** Builds values of batches. */
export class Builder {
  /** Whether no string is given out as text, but for keys, errors and what has a format. */
  readonly bytesOnly: boolean;
  readonly #shape: Shape;
  /** What is open while a batch is built; empty in between. */
  readonly #stack: Frame[] = [];

  constructor(shape: Shape) {
    this.#shape = shape;
    this.bytesOnly = shape.simpleBytes && shape.bulkBytes;
  }

  /** What becomes of a bulk string that was read outside the instance. */
  string(bytes: Uint8Array): Reply {
    const { bulkBytes, buffers, lossy } = this.#shape;
    if (bulkBytes || bytes.length > LONGEST) return buffers ? bufferOf(bytes) : plainOf(bytes);
    return lossy ? lossyText(bytes) : (textOf(bytes) ?? plainOf(bytes));
  }

  /** The next reply of a batch, if it is an integer or a common string. This spares most replies the preparations of {@link build}. */
  leaf(batch: Batch): Reply | undefined {
    const views = memory();
    const { u32 } = views;
    const shape = this.#shape;
    const word = batch.tape + batch.next * 4;
    const type = ((u32[word + 1]! >>> 24) & 31) as Kind;
    let value: Reply;
    if (type === Kind.BulkString || type === Kind.SimpleString) {
      const start = batch.bytes + u32[word]!;
      const length = u32[word + 2]!;
      if (type === Kind.BulkString ? shape.bulkBytes : shape.simpleBytes) {
        if (!shape.buffers) return undefined;
        value = batch.slab.slice(views, start, length, batch.limit);
      } else {
        if (batch.classes !== 0 || length >= LONG || shape.copyStrings) return undefined;
        value = batch.window.slice(start, length, batch.limit);
      }
    } else if (type === Kind.Integer) {
      value = integerAt(views, word, shape.integers);
    } else {
      return undefined;
    }
    batch.next += 1;
    return value;
  }

  /** Puts the values of the next `max` replies of a batch into `out`, from its start on; of all with -1. */
  build(batch: Batch, out: (Reply | undefined)[], max: number): void {
    const { tape, tokens, bytes, limit, classes, window, slab } = batch;
    const views = memory();
    const { u32, u8, f64 } = views;
    const shape = this.#shape;
    const { simpleBytes, bulkBytes, buffers, keyed, lossy, copyStrings: copy, integers } = shape;
    const stack = this.#stack;
    if (stack.length > 0) stack.length = 0;
    batch.isMixed = false;
    let target = out;
    let at = 0;
    let left = max;
    let kind = 0 as Kind;
    let attributes: Reply[] | undefined;

    for (let token = batch.next; token < tokens; token += 1) {
      const word = tape + token * 4;
      const low = u32[word + 2]!;
      const type = ((u32[word + 1]! >>> 24) & 31) as Kind;
      let value: Reply;
      switch (type) {
        case Kind.SimpleString:
        case Kind.BulkString: {
          const start = bytes + u32[word]!;
          const isBytes = type === Kind.BulkString ? bulkBytes : simpleBytes;
          if ((isBytes && !(keyed && (at & 1) === 0 && (kind === Kind.Map || kind === Kind.Attribute))) || low > LONGEST) {
            value = buffers ? slab.slice(views, start, low, limit) : u8.slice(start, start + low);
          } else if (classes === 0 || u8[classes + token] === Text.Ascii) {
            value = low >= LONG || copy ? ascii(views, start, start + low) : window.slice(start, low, limit);
          } else {
            value = lossy || u8[classes + token] === Text.Utf8 ? text(views, start, start + low) : u8.slice(start, start + low);
          }
          break;
        }
        case Kind.Integer:
          value = integerAt(views, word, integers);
          break;
        case Kind.Null:
        case Kind.NullBulk:
        case Kind.NullArray:
          value = null;
          break;
        case Kind.Boolean:
          value = low !== 0;
          if (shape.boolean) value = shape.boolean(value) as Reply;
          break;
        case Kind.Double:
          value = f64[(word >> 1) + 1]!;
          if (shape.double) value = shape.double(lineAt(views, bytes + u32[word]!)) as Reply;
          break;
        case Kind.BigNumber: {
          const start = bytes + u32[word]!;
          value = shape.bigNumber(ascii(views, start, start + low)) as Reply;
          break;
        }
        case Kind.SimpleError:
        case Kind.BulkError: {
          const start = bytes + u32[word]!;
          const message = content(views, start, start + low, false, classes === 0 ? Text.Ascii : u8[classes + token]!);
          const [words, raw] = typeof message === "string" ? [message, undefined] : [lossyText(message), message];
          value = shape.error(words, raw, type === Kind.BulkError) as Reply;
          batch.isMixed = true;
          break;
        }
        case Kind.Verbatim: {
          const start = bytes + u32[word]!;
          let body = content(views, start, start + low, shape.verbatimBytes, classes === 0 ? Text.Ascii : u8[classes + token]!);
          if (typeof body !== "string") {
            if (lossy && !shape.verbatimBytes && low <= LONGEST) body = lossyText(body);
            else if (buffers) body = bufferOf(body);
          }
          value = shape.verbatim(
            // The format is right before the text, and a colon between them.
            String.fromCharCode(u8[start - 4]!, u8[start - 3]!, u8[start - 2]!),
            body,
          ) as Reply;
          break;
        }
        case Kind.StreamedString: {
          const end = u32[word + 3]!;
          value = this.string(joined(views, tape, token + 1, end, bytes));
          token = end - 1;
          break;
        }
        case Kind.Attribute:
          if (!shape.attributes) {
            // Neither a reply nor an element: passed over with all that is in it.
            token = u32[word + 3]! - 1;
            continue;
          }
        // falls through
        case Kind.Array:
        case Kind.Map:
        case Kind.Set:
        case Kind.Push:
          batch.isMixed ||= type === Kind.Push;
          if (low !== 0) {
            stack.push({ target, at, left, kind, attributes });
            // The count can be trusted by now: every one of these values is on the tape.
            target = type === Kind.Push ? new Push() : low <= AT_ONCE ? new Array<Reply>(low) : [];
            at = 0;
            left = low;
            kind = type;
            attributes = undefined;
            continue;
          }
          if (type === Kind.Attribute) {
            attributes ??= [];
            continue;
          }
          value = type === Kind.Push ? new Push() : this.#finish(type, []);
          break;
        default:
          // The end of a stream, and nothing else.
          continue;
      }

      for (;;) {
        if (attributes !== undefined) {
          value = new Attributed(value, shape.map(attributes) as Reply);
          attributes = undefined;
        }
        target[at] = value;
        at += 1;
        left -= 1;
        if (left !== 0) break;
        if (target === out) {
          batch.next = endOfStreams(batch, token + 1);
          return;
        }
        const done = target as Reply[];
        const closed = kind;
        ({ target, at, left, kind, attributes } = stack.pop()!);
        if (closed === Kind.Attribute) {
          // Several attributes before one value decorate it together.
          attributes = attributes === undefined ? done : attributes.concat(done);
          break;
        }
        value = closed === Kind.Array || closed === Kind.Push ? done : this.#finish(closed, done);
      }
    }
    batch.next = tokens;
  }

  /** What an aggregate becomes, from its values in the order of the wire. */
  #finish(kind: Kind, values: Reply[]): Reply {
    const { map, set } = this.#shape;
    return (kind === Kind.Map ? map(values) : kind === Kind.Set ? set(values) : values) as Reply;
  }
}

/** The integer of the token at `word`. */
function integerAt({ u32, i64 }: Memory, word: number, integers: Shape["integers"]): number | bigint | string {
  const low = u32[word + 2]!;
  const high = u32[word + 3]! | 0;
  // Both terms are exact, so the sum is the nearest double.
  const near = high * 0x1_0000_0000 + low;
  if (integers === "double") return near;
  const exact = Math.abs(near) <= Number.MAX_SAFE_INTEGER ? near : i64[(word >> 1) + 1]!;
  return integers === "string" ? exact.toString() : exact;
}

/** One past the last token of the reply whose first token is `token`. */
export function endOf(batch: Batch, token: number): number {
  const { u32 } = memory();
  for (let at = token; ; ) {
    const word = batch.tape + at * 4;
    const kind = ((u32[word + 1]! >>> 24) & 31) as Kind;
    const end = kind >= Kind.Array && kind <= Kind.StreamedString ? u32[word + 3]! : at + 1;
    if (kind !== Kind.Attribute) return end;
    at = end;
  }
}

/** Returns whether the next reply of a batch is a push. */
export function isPushNext({ tape, next, u32 }: Batch): boolean {
  for (let word = tape + next * 4; ; word = tape + memory().u32[word + 3]! * 4) {
    const kind = (((u32[word + 1] ?? memory().u32[word + 1]!) >>> 24) & 31) as Kind;
    if (kind !== Kind.Attribute) return kind === Kind.Push;
  }
}

/** The first token from `token` on that ends no stream: the value before it may be the last of several. */
function endOfStreams({ tape, tokens }: Batch, token: number): number {
  const { u32 } = memory();
  let at = token;
  while (at < tokens && ((u32[tape + at * 4 + 1]! >>> 24) & 31) === Kind.End) at += 1;
  return at;
}

/** The ASCII text from a place up to the CR behind it. */
function lineAt(views: Memory, start: number): string {
  return ascii(views, start, views.u8.indexOf(13, start));
}

function content(views: Memory, start: number, end: number, bytesOnly: boolean, kind: Text): string | Uint8Array {
  if (bytesOnly || kind === Text.Bytes || end - start > LONGEST) return views.u8.slice(start, end);
  return kind === Text.Ascii ? ascii(views, start, end) : text(views, start, end);
}

/** The chunks of a streamed string, which are the tokens from `first` to `end`, in one piece. */
function joined({ u8, u32 }: Memory, tape: number, first: number, end: number, bytes: number): Uint8Array {
  let length = 0;
  for (let token = first; token < end; token += 1) length += u32[tape + token * 4 + 2]!;
  const whole = new Uint8Array(length);
  let at = 0;
  for (let token = first; token < end; token += 1) {
    const start = bytes + u32[tape + token * 4]!;
    const size = u32[tape + token * 4 + 2]!;
    whole.set(u8.subarray(start, start + size), at);
    at += size;
  }
  return whole;
}
