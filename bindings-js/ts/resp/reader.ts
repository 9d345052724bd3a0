/** Reads the replies of one stream out of the instance: many at a crossing, which are given out together or one by one. */
import { CommitError, ProtocolError } from "../error.js";
import { Handle, memory, raw, trapped, writeUtf8 } from "../wasm.js";
import { type Limits, numbers } from "./limits.js";
import { CR, LF, LongString } from "./long.js";
import { type Batch, type Builder, endOf } from "./tape.js";
import { Slab, Window } from "./text.js";
import { type Token, tokensOf } from "./token.js";
import type { Reply } from "./value.js";

/** What `poll` of the instance says; what its report holds then is said in `src/resp/decoder/mod.rs`. */
const NOTHING = 0;
const BATCH = 1;
const STRING = 3;
const LAST = 4;
/** How much of a chunk is taken in at once: what is read while it is in the processor's caches is read faster. */
const PORTION = 1 << 14;
/** How much is taken in behind a long string: enough for the header of another, whose content then stays outside. */
const PEEK = 32;
/** As many as there are. */
const ALL = 0xffff_ffff;

const encoder = new TextEncoder();
const NOTHING_YET = new Uint8Array(0);

/** Gets a reply, and whether it may be an error or a push: looking each one up would cost as much as making it. */
type Give = (reply: Reply, isMixed: boolean) => void;

/** Returns the builder for a complete reply: the next of the batch, or else a long string. It is never called without one. */
type Choose = (batch?: Batch) => Builder;

/** Whether buffers in replies may be views of the chunks given to `run`. That is faster, but safe only if the caller never reuses a chunk. */
export type Buffers = "copies" | "views";

/** A raw decoder, and what was read of it ahead. */
export class Reader {
  readonly #handle: Handle<raw.RawDecoder>;
  /** Where the instance reports to, in units of four bytes. */
  readonly #report: number;
  readonly #batch: Batch = { tape: 0, tokens: 0, u32: new Uint32Array(0), next: 0, bytes: 0, limit: 0, classes: 0, isMixed: false, window: new Window(), slab: new Slab() };
  /** Whether the batch is known to be the last until more comes. */
  #isLast = false;
  /** Whether strings were wanted as text once: only then it is looked up which of them are. */
  #isText = false;
  /** How many replies {@link next} reads at once: more, the more of them are asked for. */
  #ahead = 1;
  /** Where on the tape the replies start that were made last. */
  #from = 0;
  /** Where {@link each} has a reply put. */
  readonly #one: (Reply | undefined)[] = [undefined];
  #portion = PORTION;
  /** The long string that is being read, and the one that the latest poll gave out. */
  #long: LongString | undefined;
  #given: LongString | undefined;
  /** Where {@link reserve} made room. */
  #room = 0;
  /** The absolute offset of the next byte to come. */
  #end = 0;
  /** The chunk that {@link run} was given, and the offset of its first byte. */
  #chunk: Uint8Array | undefined;
  #chunkStart = 0;
  readonly #buffers: Buffers;

  constructor(limits?: Limits, buffers: Buffers = "copies") {
    this.#buffers = buffers;
    const [depth, bulk, line, elements, reply] = numbers(
      limits,
      ["maxDepth", "maxBulk", "maxLine", "maxElements", "maxReply"],
      "limits",
    ) as [number, number, number, number, number];
    this.#handle = new Handle("Decoder", () => new raw.RawDecoder(depth, bulk, line, elements, reply));
    this.#report = this.#handle.live.report() >> 2;
  }

  /** Takes in a copy. */
  feed(chunk: Uint8Array | string): void {
    const decoder = this.#handle.live;
    this.#changed();
    try {
      let rest = chunk;
      if (this.#long !== undefined && this.#long.missing > 0) rest = this.#lengthen(this.#long, chunk);
      if (typeof rest === "string") {
        const size = writeUtf8(rest, decoder.reserve(rest.length * 3));
        decoder.commit(size);
        this.#end += size;
      } else if (rest.length > 0) {
        const at = decoder.reserve(rest.length);
        memory().u8.set(rest, at);
        decoder.commit(rest.length);
        this.#end += rest.length;
      }
    } catch (cause) {
      throw trapped(cause);
    }
  }

  /** Makes room for `size` bytes or more. */
  reserve(size: number): Uint8Array {
    const decoder = this.#handle.live;
    this.#changed();
    try {
      this.#room = decoder.reserve(size);
      return memory().u8.subarray(this.#room, this.#room + decoder.reserved());
    } catch (cause) {
      throw trapped(cause);
    }
  }

  /** Takes in what was written to that room. */
  commit(size: number): void {
    const decoder = this.#handle.live;
    this.#changed();
    try {
      if (this.#long !== undefined && this.#long.missing > 0 && size <= decoder.reserved()) {
        return this.feed(memory().u8.slice(this.#room, this.#room + size));
      }
      if (!decoder.commit(size)) throw new CommitError(raw.error_code(), raw.error_message());
      this.#end += size;
    } catch (cause) {
      throw trapped(cause);
    }
  }

  /** Puts the next reply into `out`. False if there is none. */
  next(builder: Builder, out: (Reply | undefined)[]): boolean {
    const batch = this.#batch;
    this.#switchesToText(builder);
    if (batch.next === batch.tokens) {
      if (this.#giveLong(builder, out)) return true;
      if (!this.#hasMore() || !this.#read(this.#ahead)) return false;
      this.#ahead = Math.min(this.#ahead * 2, ALL);
    }
    this.#make(builder, out, 1);
    return true;
  }

  /** All replies that are complete. */
  all(builder: Builder): Reply[] {
    this.#switchesToText(builder);
    this.settle();
    const long: Reply[] = [];
    const replies: Reply[] = [];
    const hasLong = this.#giveLong(builder, long);
    try {
      if (this.#hasMore() && this.#read(ALL)) this.#make(builder, replies, -1);
    } catch (error) {
      // The next poll says it again.
      if (!hasLong || !(error instanceof ProtocolError)) throw error;
    }
    return hasLong ? long.concat(replies) : replies;
  }

  /**
   * Takes a chunk in, and hands out what is complete as {@link each} does. No more of a long string than its start is copied to the instance.
   */
  run(chunk: Uint8Array, builder: Choose, give: Give): void {
    // One that is being handed out comes before it.
    this.#takeRest();
    if (this.#long?.takesAll(chunk)) {
      this.#end += chunk.length;
      return;
    }
    const start = this.#end;
    const end = start + chunk.length;
    this.#chunk = chunk;
    this.#chunkStart = start;
    if (this.#buffers === "views") this.#batch.slab.share(start, chunk);
    try {
      while (this.#end < end) {
        const at = this.#end - start;
        const size = this.#long?.missing || this.#portion;
        this.#portion = PORTION;
        this.feed(at === 0 && size >= chunk.length ? chunk : chunk.subarray(at, at + size));
        this.each(builder, give);
        // It was fed, or reset, by what it called.
        if (this.#chunk !== chunk) return;
      }
    } finally {
      if (this.#chunk === chunk) this.#takeRest();
      this.#batch.slab.release();
    }
  }

  /** Takes in all that is left of the chunk. */
  #takeRest(): void {
    const chunk = this.#chunk;
    if (chunk === undefined) return;
    const at = this.#end - this.#chunkStart;
    if (at < chunk.length) this.feed(chunk.subarray(at));
    this.#chunk = undefined;
  }

  /**
   * Hands each complete reply to `give`, made by what `builder` returns right before. Where `give` throws, or feeds this reader, the replies behind
   * stay; after a reset there are none.
   */
  each(builder: Choose, give: Give): void {
    const batch = this.#batch;
    const one = this.#one;
    for (;;) {
      if (batch.next === batch.tokens && !(this.#hasMore() && this.#read(ALL))) {
        if (this.#long?.missing !== 0) return;
        this.#giveLong(builder(), one);
        this.#portion = PEEK;
        give(taken(one), false);
        continue;
      }
      const made = builder(batch);
      if (this.#switchesToText(made)) continue;
      const leaf = made.leaf(batch);
      if (leaf !== undefined) {
        give(leaf, false);
      } else {
        this.#make(made, one, 1);
        give(taken(one), batch.isMixed);
      }
    }
  }

  /** Makes the instance forget that it read ahead. */
  settle(): void {
    const batch = this.#batch;
    if (batch.next === batch.tokens) return;
    this.#handle.live.take_back(batch.next);
    batch.tokens = batch.next;
    this.#isLast = false;
    this.#ahead = Math.max(1, this.#ahead >> 2);
  }

  reset(): void {
    const decoder = this.#handle.live;
    this.#batch.next = this.#batch.tokens;
    this.#changed();
    this.#long = undefined;
    this.#chunk = undefined;
    this.#end = 0;
    this.#batch.slab.release();
    decoder.reset();
  }

  /** The absolute offset of the next byte to come. */
  get end(): number {
    return this.#end;
  }

  get needed(): number {
    const decoder = this.#settled();
    return this.#long?.missing || decoder.needed();
  }

  get buffered(): number {
    const decoder = this.#settled();
    return (this.#long?.size ?? 0) + decoder.buffered();
  }

  unread(): Uint8Array {
    const decoder = this.#settled();
    const long = this.#long?.wire() ?? NOTHING_YET;
    const size = decoder.buffered();
    decoder.unread();
    const { u8, u32 } = memory();
    const start = u32[this.#report]!;
    const unread = new Uint8Array(long.length + size);
    unread.set(long);
    unread.set(u8.subarray(start, start + size), long.length);
    return unread;
  }

  get offset(): number {
    const decoder = this.#settled();
    return this.#long?.offset ?? decoder.offset();
  }

  get error(): ProtocolError | undefined {
    return this.#settled().failed() ? protocolError() : undefined;
  }

  stateHash(): bigint {
    const decoder = this.#settled();
    const long = this.#long;
    if (long === undefined) return decoder.state_hash();
    const wire = long.wire();
    try {
      memoryOf(raw.inbox(wire.length), wire);
      return decoder.state_hash_behind(long.offset, wire.length);
    } catch (cause) {
      throw trapped(cause);
    }
  }

  /** The tokens of what the latest poll gave out, or of the reply that is not complete. */
  tokens(last: boolean): Token[] {
    const decoder = this.#settled();
    const long = last && this.#given ? [this.#given.token] : [];
    try {
      const tokens = tokensOf(decoder, last, this.#report);
      return last ? long.concat(tokens.slice(this.#from)) : tokens;
    } catch (cause) {
      throw trapped(cause);
    }
  }

  free(): void {
    this.#batch.next = this.#batch.tokens;
    this.#forget();
    this.#long = undefined;
    this.#handle.free();
  }

  #settled(): raw.RawDecoder {
    const decoder = this.#handle.live;
    this.settle();
    return decoder;
  }

  /** To be called before the input changes. */
  #changed(): void {
    this.settle();
    this.#forget();
  }

  #forget(): void {
    const batch = this.#batch;
    batch.tokens = 0;
    batch.next = 0;
    this.#from = 0;
    this.#clear();
    this.#isLast = false;
    this.#given = undefined;
  }

  #clear(): void {
    this.#batch.window.clear();
    this.#batch.slab.clear();
  }

  /** Returns whether this builder is the first that wants text. Replies that were read ahead as bytes must then be read again. */
  #switchesToText(builder: Builder): boolean {
    if (this.#isText || builder.bytesOnly) return false;
    this.#isText = true;
    this.settle();
    return true;
  }

  /** Whether the instance may have another reply. */
  #hasMore(): boolean {
    this.#from = this.#batch.tokens;
    return !this.#isLast && this.#long === undefined;
  }

  /** Reads up to `max` replies from where the last ones ended. */
  #read(max: number): boolean {
    const decoder = this.#handle.live;
    const batch = this.#batch;
    this.#from = 0;
    batch.next = 0;
    batch.tokens = 0;
    let status: number;
    try {
      status = decoder.poll(max, !this.#isText);
    } catch (cause) {
      throw trapped(cause);
    }
    if (status === NOTHING) return false;
    const { u32 } = memory();
    const report = this.#report;
    if (status === STRING) {
      this.#takeLong(decoder);
      return false;
    }
    if (status !== BATCH && status !== LAST) throw protocolError();
    batch.u32 = u32;
    batch.tape = u32[report]! >>> 2;
    batch.tokens = u32[report + 1]!;
    batch.bytes = u32[report + 2]!;
    batch.limit = u32[report + 3]!;
    batch.classes = u32[report + 4]!;
    this.#isLast = status === LAST;
    // What was copied before is not what is there.
    if (u32[report + 6] !== 0) {
      this.#clear();
      batch.slab.release();
    }
    batch.slab.place(batch.limit, this.#end);
    return true;
  }

  /** Takes the long string that the instance waits for out of it. */
  #takeLong(decoder: raw.RawDecoder): void {
    const { u8, u32 } = memory();
    const length = u32[this.#report]!;
    const start = u32[this.#report + 1]!;
    const size = u32[this.#report + 2]!;
    const header = decoder.buffered() - size;
    const offset = decoder.offset();
    const end = offset + header + length + 2;
    // It may all be in the chunk from which its start came.
    const chunk = this.#chunk;
    const at = offset + header - this.#chunkStart;
    const after = at + length;
    const isThere = chunk !== undefined && at >= 0 && chunk[after] === CR && chunk[after + 1] === LF;
    this.#long = new LongString(offset, u8.slice(start - header, start), length, u8.subarray(start, start + size), isThere ? chunk.subarray(at, after) : undefined);
    if (isThere) this.#end = end;
    decoder.skip_to(end);
  }

  /** Makes the next `max` replies of the batch. One that cannot be made, for what the caller makes of an error throws, is passed over. */
  #make(builder: Builder, out: (Reply | undefined)[], max: number): void {
    const batch = this.#batch;
    this.#from = batch.next;
    try {
      builder.build(batch, out, max);
    } catch (error) {
      batch.next = max === 1 ? endOf(batch, this.#from) : batch.tokens;
      throw error;
    }
  }

  /** Puts the long string into `out`, if it is complete and was not given out. */
  #giveLong(builder: Builder, out: (Reply | undefined)[]): boolean {
    this.#given = undefined;
    const long = this.#long;
    if (long === undefined || long.missing > 0) return false;
    this.#given = long;
    this.#long = undefined;
    out[0] = long.take(builder, this.#buffers);
    return true;
  }

  /** Gives a long string what comes, and returns what is not its own. Of what has no end where it should, the instance tells what is wrong. */
  #lengthen(long: LongString, chunk: Uint8Array | string): Uint8Array {
    const bytes = typeof chunk === "string" ? encoder.encode(chunk) : chunk;
    const taken = long.feed(bytes);
    this.#end += taken;
    const rest = bytes.subarray(taken);
    if (long.missing > 0 && rest.length > 0) {
      const decoder = this.#handle.live;
      this.#long = undefined;
      decoder.skip_to(long.offset);
      const wire = long.wire();
      memoryOf(decoder.reserve(wire.length), wire);
      decoder.commit(wire.length);
    }
    return rest;
  }
}

/** Takes the reply out, so that nothing here keeps it alive. */
function taken(one: (Reply | undefined)[]): Reply {
  const reply = one[0]!;
  one[0] = undefined;
  return reply;
}

/** Writes bytes to the instance's memory. */
function memoryOf(at: number, bytes: Uint8Array): void {
  memory().u8.set(bytes, at);
}

function protocolError(): ProtocolError {
  return new ProtocolError(raw.error_code(), raw.error_message(), raw.error_offset(), raw.error_expected(), raw.error_found());
}
