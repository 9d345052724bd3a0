/** Strings out of the instance's memory, at the cost of one slice each where that can be. */
import { Buffer } from "../instance.js";
import { type Memory, memory } from "../wasm.js";

const utf8 = new TextDecoder("utf-8", { ignoreBOM: true });
const strict = new TextDecoder("utf-8", { ignoreBOM: true, fatal: true });
/** Gives a character for each byte, the right one for ASCII. */
const single = new TextDecoder("latin1");

/**
 * How far a window reaches. A string sliced from it keeps the whole window alive, so it must not be huge; but only one that is too
 * large for the young generation is spared being copied at each of its collections.
 */
const WINDOW = 1 << 18;
/** Strings from this length on are decoded on their own: they pay for the call, and pin nothing. */
export const LONG = 1 << 10;

/** The longest string of V8. A longer one comes as bytes, rather than taking the replies around it down. */
export const LONGEST = 0x1fff_ffe8;

/**
 * One decoded stretch of memory, from which the strings in it are sliced: decoding each by itself costs four times as much.
 *
 * It has a character for each byte, so that positions are those of memory. Only its ASCII parts are read.
 */
export class Window {
  #start = 0;
  #end = 0;
  #text = "";

  /** Forgets the stretch: memory there is about to change. */
  clear(): void {
    this.#start = 0;
    this.#end = 0;
    this.#text = "";
  }

  /** The ASCII text of `length` bytes at `at`; text up to `limit` may be asked for next. */
  slice(at: number, length: number, limit: number): string {
    let start = at - this.#start;
    if (start < 0 || at + length > this.#end) {
      this.#start = at;
      this.#end = Math.min(limit, at + WINDOW);
      this.#text = ascii(memory(), at, this.#end);
      start = 0;
    }
    return this.#text.slice(start, start + length);
  }
}

type Views = new (memory: ArrayBufferLike, at: number, length: number) => Uint8Array;

/** The class of Node's buffers behind `Buffer`, whose constructor takes a third of the time of `subarray`. */
const NodeViews = (Buffer as unknown as { [Symbol.species]?: Views } | undefined)?.[Symbol.species];

/**
 * One copied stretch of memory, which Node's buffers are views of, as those are that a socket gives: a copy for each string costs twice as much.
 */
export class Slab {
  #start = 0;
  #end = 0;
  #memory!: ArrayBufferLike;
  /** What turns an address into an offset in that memory. */
  #shift = 0;
  /** A chunk of the caller's that buffers may be views of, with its absolute offset. */
  #chunk = NONE;
  /** The address at which the absolute offset 0 would be. */
  #origin = 0;

  /** Forgets what was copied: the instance's memory there is about to change. What was given out stays. */
  clear(): void {
    this.#end = 0;
  }

  /** Lets buffers be views of a chunk, which is the input from an absolute offset on. */
  share(start: number, { buffer, byteOffset, length }: Uint8Array): void {
    this.#chunk = { start, length, memory: buffer, at: byteOffset };
  }

  /** Lets go of that chunk. */
  release(): void {
    this.#chunk = NONE;
  }

  /** Says where the byte at an absolute offset is. */
  place(address: number, offset: number): void {
    this.#origin = address - offset;
  }

  /** The `length` bytes at `at`; bytes up to `limit` may be asked for next. */
  slice(views: Memory, at: number, length: number, limit: number): Uint8Array {
    const chunk = this.#chunk;
    const inChunk = at - this.#origin - chunk.start;
    if (inChunk >= 0 && inChunk + length <= chunk.length) return view(chunk.memory, chunk.at + inChunk, length);
    if (at < this.#start || at + length > this.#end) {
      // The copy ends where the chunk begins.
      const end = Math.max(at + length, Math.min(limit, at + STRETCH, inChunk < 0 ? at - inChunk : limit));
      // Node takes short ones from its pool.
      const copy = Buffer!.allocUnsafe(end - at);
      views.node!.copy(copy, 0, at, end);
      this.#start = at;
      this.#end = end;
      this.#memory = copy.buffer;
      this.#shift = copy.byteOffset - at;
    }
    return view(this.#memory, at + this.#shift, length);
  }
}

const NONE = { start: 0, length: -1, memory: new ArrayBuffer(0) as ArrayBufferLike, at: 0 };

/** A buffer that is kept keeps so much alive. */
const STRETCH = 1 << 16;

function view(memory: ArrayBufferLike, at: number, length: number): Uint8Array {
  return NodeViews ? new NodeViews(memory, at, length) : Buffer!.from(memory, at, length);
}

/** The same memory as a buffer of Node's. */
export function bufferOf(bytes: Uint8Array): Uint8Array {
  return view(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** The text of ASCII bytes. */
export function ascii({ u8, node }: Memory, start: number, end: number): string {
  return node ? node.latin1Slice(start, end) : single.decode(u8.subarray(start, end));
}

/** The text of bytes that are known to be UTF-8. */
export function text({ u8, node }: Memory, start: number, end: number): string {
  return node ? node.utf8Slice(start, end) : utf8.decode(u8.subarray(start, end));
}

/** The same memory as a `Uint8Array` and nothing else. */
export function plainOf(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
}

interface Host {
  process?: { getBuiltinModule?(name: "node:buffer"): { isAscii?(bytes: Uint8Array): boolean } | undefined };
}

/** Node's test takes a fraction of the time that decoding UTF-8 does. It is looked up, so that no bundler sees an import. */
const isAscii = (globalThis as Host).process?.getBuiltinModule?.("node:buffer")?.isAscii;

/** The text of bytes, with U+FFFD for what is not UTF-8. */
export function lossy(bytes: Uint8Array): string {
  const buffer = Buffer && bytes.length >= LONG ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length) : undefined;
  if (buffer === undefined) return utf8.decode(bytes);
  return isAscii?.(buffer) ? buffer.latin1Slice(0, buffer.length) : buffer.utf8Slice(0, buffer.length);
}

/** The text of bytes, or nothing where they are not UTF-8. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    return strict.decode(bytes);
  } catch {
    return undefined;
  }
}
