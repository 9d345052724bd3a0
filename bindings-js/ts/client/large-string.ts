/** A large string that is received outside the client's module, whose memory would grow by it for good. */
import { Buffer, constants, isAscii, isUtf8 } from "node:buffer";

/** How much memory an announced length gets. More is allocated only in proportion to what has arrived. */
const FIRST_ALLOCATION = 4 << 20;
const GROWTH = 4;

/** The content of a bulk string, and the two bytes after it. */
export class LargeString {
  /** The bytes that follow the content, which should be CR LF. */
  readonly terminator: number[] = [];
  readonly #length: number;
  /** How much of the content the client has. */
  readonly #startLength: number;
  readonly #wantsText: boolean;
  /** Text while it is wanted and all is ASCII. Joining decoded chunks is several times as fast as making one long string. */
  #content: string | Buffer;
  #received = 0;
  /** The last result of {@link space}. */
  #space: Uint8Array | undefined;

  constructor(length: number, start: Uint8Array, wantsText: boolean) {
    this.#length = length;
    this.#startLength = start.length;
    this.#wantsText = wantsText && length <= constants.MAX_STRING_LENGTH;
    this.#content = this.#wantsText ? "" : Buffer.allocUnsafeSlow(0);
    this.#append(start);
  }

  /** Returns the memory that the socket should read into next, if that saves a copy. */
  space(): Uint8Array | undefined {
    if (typeof this.#content === "string" || this.#received === this.#length) return undefined;
    return (this.#space = this.#reserve(1).subarray(this.#received));
  }

  /** Takes the first `length` bytes of `buffer`, as far as they belong to the string or its terminator. Returns how many did. */
  take(buffer: Uint8Array, length: number): number {
    let taken = Math.min(length, this.#length - this.#received);
    if (buffer === this.#space) this.#received += taken;
    else if (taken > 0) this.#append(buffer.subarray(0, taken));
    this.#space = undefined;
    while (taken < length && !this.isComplete) this.terminator.push(buffer[taken++]!);
    return taken;
  }

  get isComplete(): boolean {
    return this.terminator.length === 2;
  }

  /** Returns the complete string: as text if that is wanted and it is UTF-8. */
  value(): string | Uint8Array {
    const content = this.#content;
    if (typeof content === "string") return content;
    return this.#wantsText && isUtf8(content)
      ? content.toString()
      : new Uint8Array(content.buffer, content.byteOffset, content.length);
  }

  /** Returns the content that the client has not seen. */
  heldBack(): Uint8Array {
    return this.#reserve(0).subarray(this.#startLength, this.#received);
  }

  #append(bytes: Uint8Array): void {
    if (typeof this.#content === "string" && isAscii(bytes))
      this.#content += Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
    else this.#reserve(bytes.length).set(bytes, this.#received);
    this.#received += bytes.length;
  }

  /** Returns the content as bytes, with room for `size` more. */
  #reserve(size: number): Buffer {
    const content = this.#content;
    const end = this.#received + size;
    if (typeof content !== "string" && end <= content.length) return content;
    const larger = Buffer.allocUnsafeSlow(Math.min(this.#length, Math.max(FIRST_ALLOCATION, end * GROWTH)));
    if (typeof content === "string") larger.write(content, "latin1");
    else larger.set(content.subarray(0, this.#received));
    return (this.#content = larger);
  }
}
