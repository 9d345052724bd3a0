/** Keeps large arguments outside the client's module, from where they would be copied three more times on their way to a socket. */
import { Buffer } from "node:buffer";
import { type CommandArgument, sentForAll } from "../argument.js";
import type { Data } from "../check.js";
import { type Client, type Reference, largeValue } from "./machine.js";

/** The module counts bytes in 32 bits. */
const MAX_LENGTH = 2 ** 31;
/** The longest character in UTF-8. Text that leaves this much room has not been cut off. */
const MAX_CHARACTER = 4;

/** A copy of an argument, since the caller may change its own bytes while a retry still needs them. */
interface Copy extends Reference {
  readonly memory: Buffer;
}

/** The memory of a finished request. Using it again costs a fraction of new memory, whose pages the system has to provide first. */
let spare: WeakRef<Buffer> | undefined;

/** The large arguments of one client's requests. */
export class LargeArguments {
  readonly #minLength = largeValue();
  readonly #copies = new Map<number, readonly Copy[]>();
  readonly #ended: number[] = [];

  /** Submits a command, by reference if that pays and the client allows it. Returns the request ID. */
  submit(client: Client, argv: readonly CommandArgument[], now: number): number {
    // A command's name and its key are never passed by reference.
    for (let index = 2; index < argv.length; index += 1) {
      if (this.#isLarge(argv[index])) return this.#submitByReference(client, sentForAll(argv, "argv"), now);
    }
    return client.submit(argv, now);
  }

  /** Call this when a request has ended. Its arguments stay until {@link release}, for the outputs that are still to be handled. */
  end(request: number): void {
    if (this.#copies.size > 0 && this.#copies.has(request)) this.#ended.push(request);
  }

  /** Drops the arguments of ended requests. Their memory is used again only if no socket `isWriting`, as it may still be reading from it. */
  release(isWriting: boolean): void {
    for (const request of this.#ended.splice(0)) {
      const memory = this.#copies.get(request)?.[0]?.memory;
      if (memory !== undefined && !isWriting) spare = new WeakRef(memory);
      this.#copies.delete(request);
    }
  }

  clear(): void {
    this.#copies.clear();
  }

  get isEmpty(): boolean {
    return this.#copies.size === 0;
  }

  /** Returns the bytes that the client asks for. */
  get(request: number, index: number): Uint8Array {
    const copy = this.#copies.get(request)?.find((each) => each.index === index);
    if (copy === undefined) throw new Error(`request ${request} has no argument ${index} by reference`);
    return copy.memory.subarray(0, copy.length);
  }

  #isLarge(argument: unknown): boolean {
    const length = typeof argument === "string" || argument instanceof Uint8Array ? argument.length : 0;
    return length >= this.#minLength && length < MAX_LENGTH;
  }

  #submitByReference(client: Client, argv: readonly Data[], now: number): number {
    const copies: Copy[] = [];
    const rest = argv.map((argument, index) => {
      if (index < 2 || !this.#isLarge(argument)) return argument;
      copies.push(copyOf(argument, index));
      return "";
    });
    const request = client.submitByReference(rest, copies, now);
    if (request !== undefined) {
      this.#copies.set(request, copies);
      return request;
    }
    for (const { index, memory, length } of copies) rest[index] = memory.subarray(0, length);
    spare = copies[0] && new WeakRef(copies[0].memory);
    return client.submit(rest, now);
  }
}

function copyOf(argument: Data, index: number): Copy {
  let memory = allocate(argument.length + MAX_CHARACTER);
  if (typeof argument !== "string") {
    memory.set(argument);
    return { index, memory, length: argument.length };
  }
  // Most text is ASCII, and measuring it costs more than writing it.
  let length = memory.write(argument);
  if (length + MAX_CHARACTER > memory.length) {
    memory = allocate(Buffer.byteLength(argument) + MAX_CHARACTER);
    length = memory.write(argument);
  }
  return { index, memory, length };
}

/** Returns at least `size` bytes, with unspecified content. */
function allocate(size: number): Buffer {
  const memory = spare?.deref();
  if (memory === undefined || memory.length < size || memory.length > 4 * size) return Buffer.allocUnsafeSlow(size);
  spare = undefined;
  return memory;
}
