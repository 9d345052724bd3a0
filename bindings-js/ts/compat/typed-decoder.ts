/** A decoder whose values are chosen by a mapping from the types of RESP to classes, which may be another one for each reply: as node-redis and ioredis 6 have it. */
import { type Buffers, Reader } from "../resp/reader.js";
import { type Batch, type Builder, isPushNext } from "../resp/tape.js";
import { Push, type Reply } from "../resp/value.js";
import { observed } from "./active.js";
import type { Builders } from "./builders.js";

/** The types of RESP: the bytes by which they begin. */
export const RESP_TYPES = {
  NULL: 95,
  BOOLEAN: 35,
  NUMBER: 58,
  BIG_NUMBER: 40,
  DOUBLE: 44,
  SIMPLE_STRING: 43,
  BLOB_STRING: 36,
  VERBATIM_STRING: 61,
  SIMPLE_ERROR: 45,
  BLOB_ERROR: 33,
  ARRAY: 42,
  SET: 126,
  MAP: 37,
  ATTRIBUTE: 124,
  PUSH: 62,
} as const;

/**
 * What each type becomes, where it is not the default: `{ [RESP_TYPES.BLOB_STRING]: Buffer }`.
 *
 * | type | default | others |
 * |---|---|---|
 * | strings | `String` | `Buffer` |
 * | verbatim strings | `String` | `Buffer`, `VerbatimString` |
 * | numbers and doubles | `Number` | `String`; doubles also `Buffer` |
 * | big numbers | `BigInt` | `String` |
 * | booleans | `Boolean` | `Number` |
 * | maps | an object | `Map`, `Array` of keys and values in turn |
 * | sets | `Array` | `Set` |
 */
export type TypeMapping = { readonly [type: number]: unknown };

/** What a {@link TypedDecoder} is made with. */
export interface DecoderOptions {
  onReply(reply: any): unknown;
  onErrorReply(error: any): unknown;
  onPush(push: any[]): unknown;
  /** What the next reply is to be made of. */
  getTypeMapping(): TypeMapping;
}

/** Hands out what a server replies. */
export class TypedDecoder {
  declare onReply: DecoderOptions["onReply"];
  declare onErrorReply: DecoderOptions["onErrorReply"];
  declare onPush: DecoderOptions["onPush"];
  declare getTypeMapping: DecoderOptions["getTypeMapping"];
  readonly #reader: Reader;
  readonly #builders: Builders;
  #mapping: TypeMapping | undefined;
  #builder: Builder | undefined;
  #pushBuilder: Builder | undefined;
  #errors: unknown[] | undefined;

  /** @internal */
  constructor(options: DecoderOptions, builders: Builders, buffers: Buffers) {
    this.#reader = new Reader(undefined, buffers);
    this.onReply = options.onReply;
    this.onErrorReply = options.onErrorReply;
    this.onPush = options.onPush;
    this.getTypeMapping = options.getTypeMapping;
    this.#builders = builders;
  }

  /** Forgets what was read of a reply. */
  reset(): void {
    this.#reader.reset();
  }

  /**
   * Takes what came, and hands out each reply that is complete.
   *
   * @returns What the callbacks threw. It keeps no reply from being handed out.
   * @throws {ProtocolError} for what is not RESP, until {@link reset}.
   */
  write(chunk: Uint8Array): unknown[] | undefined {
    this.#errors = undefined;
    this.#reader.run(chunk, this.#choose, observed(this.#give));
    return this.#errors;
  }

  readonly #choose = (batch?: Batch): Builder => {
    // node-redis 5 has a mapping only while a command waits for its reply.
    if (batch !== undefined && isPushNext(batch)) return (this.#pushBuilder ??= this.#builders.forPushes(this));
    const mapping = this.getTypeMapping();
    if (mapping !== this.#mapping || this.#builder === undefined) {
      this.#mapping = mapping;
      this.#builder = this.#builders.of(mapping);
    }
    return this.#builder;
  };

  readonly #give = (reply: Reply, isMixed: boolean): void => {
    try {
      if (!isMixed) this.onReply(reply);
      else if (reply instanceof Push) this.onPush(Array.from(reply));
      else if (this.#builders.isError(reply)) this.onErrorReply(reply);
      else this.onReply(reply);
    } catch (error) {
      (this.#errors ??= []).push(error);
    }
  };
}
