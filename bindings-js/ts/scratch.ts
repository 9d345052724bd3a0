/**
 * Where calls put bytes together before they leave. One place for all: no call is inside another.
 *
 * Small results are views of one slab, as Node's own small buffers are: memory of its own for each would cost more than the rest
 * of the call. What was handed out is never written again.
 */
import { Buffer } from "./instance.js";

const encoder = new TextEncoder();

/** The size of a slab. A result of more than half of it gets memory of its own. */
const SLAB = 8192;
/** Up to this length, copying text byte by byte is faster than calling an encoder. */
const SHORT = 24;
/** The most bytes that RESP puts around a string. */
const MAX_FRAMING = 22;
const BULK = 0x24;

type Bytes = Uint8Array<ArrayBuffer> & { utf8Write?(text: string, at: number, length: number): number };

let buffer = allocate(SLAB);
/** Asking an array for its memory is a call. */
let memory = buffer.buffer;
let data = new DataView(memory);
/** The same as an ordinary array, of which a view costs less. */
let plain = new Uint8Array(buffer.buffer);
/** Where what is being put together starts and ends; before it is what was handed out. */
let start = 0;
let length = 0;

function allocate(size: number): Bytes {
  const bytes = new Uint8Array(size);
  return Buffer ? (Buffer.from(bytes.buffer) as Bytes) : bytes;
}

/** Starts anew. */
export function begin(): void {
  // Somebody may have transferred the memory of a result, and the slab with it.
  if (buffer.length === 0) use(allocate(SLAB));
  length = start;
}

/** What was put in since {@link begin}. */
export function finish(): Uint8Array {
  const size = length - start;
  if (size <= SLAB / 2 && buffer.length === SLAB) {
    const bytes = new Uint8Array(memory, start, size);
    start = length;
    return bytes;
  }
  const bytes = new Uint8Array(size);
  bytes.set(buffer.subarray(start, length));
  if (buffer.length > SLAB) use(allocate(SLAB));
  return bytes;
}

/** What was put in since {@link begin}, good until the next call. */
export function view(): Uint8Array {
  return plain.subarray(start, length);
}

function use(bytes: Bytes): void {
  buffer = bytes;
  memory = bytes.buffer;
  data = new DataView(bytes.buffer);
  plain = new Uint8Array(bytes.buffer);
  start = 0;
}

function room(size: number): void {
  if (length + size > buffer.length) grow(size);
}

function grow(size: number): void {
  const used = length - start;
  const larger = allocate(used + size <= SLAB ? SLAB : Math.max(2 * used, used + size));
  larger.set(buffer.subarray(start, length));
  use(larger);
  length = used;
}

/** Puts one byte. */
export function putByte(byte: number): void {
  room(1);
  buffer[length] = byte;
  length += 1;
}

/** Puts four bytes, little endian. */
export function putU32(value: number): void {
  room(4);
  data.setUint32(length, value, true);
  length += 4;
}

/** Puts eight bytes, little endian: a 64-bit integer in two's complement. */
export function putI64(value: bigint): void {
  room(8);
  data.setBigInt64(length, value, true);
  length += 8;
}

/** Puts eight bytes, little endian: a double. */
export function putF64(value: number): void {
  room(8);
  data.setFloat64(length, value, true);
  length += 8;
}

/** Puts bytes. */
export function putBytes(bytes: Uint8Array): void {
  room(bytes.length);
  buffer.set(bytes, length);
  length += bytes.length;
}

/** Puts a part of other bytes. */
export function putPart(bytes: Uint8Array, from: number, to: number): void {
  const size = to - from;
  if (size > SHORT) return putBytes(bytes.subarray(from, to));
  room(size);
  for (let at = 0; at < size; at += 1) buffer[length + at] = bytes[from + at]!;
  length += size;
}

/** Puts text as UTF-8, or bytes, after their length as four bytes. */
export function putSized(content: Uint8Array | string): void {
  if (typeof content !== "string") {
    putU32(content.length);
    putBytes(content);
    return;
  }
  // The room is made beforehand, so that the place of the length does not move.
  room(4 + content.length * 3);
  const at = length;
  putU32(content.length);
  if (content.length <= SHORT && writeAscii(buffer, length, content)) {
    length += content.length;
    return;
  }
  putText(content);
  data.setUint32(at, length - at - 4, true);
}

/** Puts text as UTF-8, with U+FFFD for lone surrogates. */
export function putText(text: string): void {
  room(text.length * 3);
  length += writeText(buffer, length, text);
}

/** Puts a RESP header line: a type byte, a count, CR LF. */
export function putHeader(type: number, count: number): void {
  room(MAX_FRAMING);
  length = header(buffer, length, type, count);
}

/** Puts a RESP bulk string. */
export function putBulk(content: Uint8Array | string): void {
  const isText = typeof content === "string";
  const size = content.length;
  room(MAX_FRAMING + (isText ? 3 * size : size));
  const target = buffer;
  // The header is right for bytes and for ASCII, and is corrected for other text.
  const at = header(target, length, BULK, size);
  let end = at + size;
  if (!isText) {
    target.set(content, at);
  } else if (size > SHORT || !writeAscii(target, at, content)) {
    const written = writeText(target, at, content);
    if (written !== size) end = correctHeader(at, written);
  }
  target[end] = 13;
  target[end + 1] = 10;
  length = end + 2;
}

/** Rewrites the header before the `size` bytes at `at`, and moves them if it grows. Returns where they end. */
function correctHeader(at: number, size: number): number {
  const moved = length + 3 + digits(size);
  if (moved !== at) buffer.copyWithin(moved, at, at + size);
  return header(buffer, length, BULK, size) + size;
}

// These write where there is room.

/** Returns false if the text is not ASCII. */
function writeAscii(target: Bytes, at: number, text: string): boolean {
  let all = 0;
  for (let i = 0; i < text.length; i += 1) all |= target[at + i] = text.charCodeAt(i);
  return all < 128;
}

/** Returns the number of bytes. */
function writeText(target: Bytes, at: number, text: string): number {
  return target.utf8Write ? target.utf8Write(text, at, text.length * 3) : encoder.encodeInto(text, target.subarray(at)).written;
}

/** Writes a header line, and returns where it ends. */
function header(target: Bytes, at: number, type: number, count: number): number {
  target[at] = type;
  let end = at + 2;
  if (count < 10) {
    target[at + 1] = 48 + count;
  } else {
    end = at + 1 + digits(count);
    for (let place = end - 1, rest = count; place > at; place -= 1) {
      const digit = rest % 10;
      target[place] = 48 + digit;
      rest = (rest - digit) / 10;
    }
  }
  target[end] = 13;
  target[end + 1] = 10;
  return end + 2;
}

/** How many decimal digits a count has. */
function digits(count: number): number {
  let digits = 1;
  for (let power = 10; count >= power; power *= 10) digits += 1;
  return digits;
}
