/** A long string that is read outside the instance, whose memory would grow by it for good and be missed by all others. */
import { Buffer } from "../instance.js";
import type { Buffers } from "./reader.js";
import type { Builder } from "./tape.js";
import type { Token } from "./token.js";
import type { Reply } from "./value.js";

/** How much is made room for before anything came. Beyond it, memory is taken by what came and not by what was announced. */
const AT_FIRST = 1 << 18;
/** How much larger the next piece of memory is, so that little is copied. */
const GROWTH = 4;

export const CR = 13;
export const LF = 10;

const NONE = new Uint8Array(0);

/** The memory of the last string that became text, which nobody else has: using it again costs less than new memory. */
let spare: Uint8Array = NONE;

/** Memory whose content is unspecified, where there is such: clearing it would cost as much as filling it. */
function room(size: number): Uint8Array {
  const used = spare;
  spare = NONE;
  if (size <= used.length && used.length <= 2 * size) return used;
  return Buffer ? Buffer.allocUnsafeSlow(size) : new Uint8Array(size);
}

/** A bulk string at the top of a stream, of which some is still to come. */
export class LongString {
  /** The absolute offset of its type byte. */
  readonly offset: number;
  readonly #header: Uint8Array;
  readonly #length: number;
  #bytes: Uint8Array;
  /** Whether the bytes are the caller's. */
  readonly #isLent: boolean;
  #at = 0;
  /** How much of its CR LF came. */
  #ended = 0;

  /** @param whole What it holds, if all of it is there. */
  constructor(offset: number, header: Uint8Array, length: number, start: Uint8Array, whole?: Uint8Array) {
    this.offset = offset;
    this.#header = header;
    this.#length = length;
    this.#isLent = whole !== undefined;
    if (whole !== undefined) {
      this.#bytes = whole;
      this.#at = length;
      this.#ended = 2;
      return;
    }
    this.#bytes = room(Math.min(length, Math.max(AT_FIRST, start.length * GROWTH)));
    this.#put(start);
  }

  /** Takes in what belongs to it, and returns how much that was. It ends where something else than its CR LF follows, too. */
  feed(chunk: Uint8Array): number {
    const size = Math.min(chunk.length, this.#length - this.#at);
    this.#put(size === chunk.length ? chunk : chunk.subarray(0, size));
    let taken = size;
    while (this.#at === this.#length && this.#ended < 2 && chunk[taken] === (this.#ended === 0 ? CR : LF)) {
      this.#ended += 1;
      taken += 1;
    }
    return taken;
  }

  /** Takes in a chunk if all of it is content. */
  takesAll(chunk: Uint8Array): boolean {
    if (chunk.length >= this.#length - this.#at) return false;
    this.#put(chunk);
    return true;
  }

  /** How many bytes are still to come. */
  get missing(): number {
    return this.#length - this.#at + 2 - this.#ended;
  }

  /** How many bytes came. */
  get size(): number {
    return this.#header.length + this.#at + this.#ended;
  }

  /** What it holds, once all is there. It lets go of it. */
  take(builder: Builder, buffers: Buffers): Reply {
    const bytes = this.#bytes;
    this.#bytes = NONE;
    // What is left of an earlier string is nothing for the owner of this one.
    const reply = builder.string(bytes.length === this.#length ? bytes : bytes.fill(0, this.#length).subarray(0, this.#length));
    if (typeof reply === "string") {
      if (!this.#isLent && bytes.length <= AT_FIRST) spare = bytes;
    } else if (this.#isLent && buffers === "copies") {
      return builder.string(new Uint8Array(bytes));
    }
    return reply;
  }

  /** What came, as it came. */
  wire(): Uint8Array {
    const wire = new Uint8Array(this.size);
    wire.set(this.#header);
    wire.set(this.#bytes.subarray(0, this.#at), this.#header.length);
    wire.set([CR, LF].slice(0, this.#ended), this.#header.length + this.#at);
    return wire;
  }

  /** Its token. */
  get token(): Token {
    const [header, length] = [this.#header.length, this.#length];
    return { kind: "bulk_string", streamed: false, offset: this.offset, depth: 0, header, length, elements: 0, size: header + length + 2 };
  }

  #put(part: Uint8Array): void {
    const end = this.#at + part.length;
    if (end > this.#bytes.length) {
      const larger = room(Math.min(this.#length, end * GROWTH));
      larger.set(this.#bytes.subarray(0, this.#at));
      this.#bytes = larger;
    }
    this.#bytes.set(part, this.#at);
    this.#at = end;
  }
}
