/** What a mapping of types makes of replies. */
import { Buffer } from "../instance.js";
import { Builder } from "../resp/tape.js";
import { type Reply, bigNumber } from "../resp/value.js";
import { type DecoderOptions, RESP_TYPES, type TypeMapping } from "./typed-decoder.js";

/** The classes of what is given out. */
export interface Classes {
  SimpleError: new (message: string) => Error;
  BlobError: new (message: string) => Error;
  VerbatimString: new (format: string, text: string) => String;
  /** Whether the objects of maps have no prototype, as in node-redis 5. */
  nullPrototype?: boolean;
}

/** Returns the mapping that a decoder uses for all of its pushes. */
export type PushMapping = (decoder: DecoderOptions) => TypeMapping;

/** What `Buffer` is in a mapping. */
const NodeBuffer = Buffer as unknown;

/** What makes values, for each mapping that was asked for. */
export class Builders {
  readonly #classes: Classes;
  readonly #pushMapping: PushMapping;
  readonly #choices: [type: number, classes: unknown[]][];
  readonly #known = new Map<number, Builder>();

  constructor(classes: Classes, pushMapping: PushMapping) {
    this.#classes = classes;
    this.#pushMapping = pushMapping;
    this.#choices = [
      [RESP_TYPES.SIMPLE_STRING, [NodeBuffer]],
      [RESP_TYPES.BLOB_STRING, [NodeBuffer]],
      [RESP_TYPES.VERBATIM_STRING, [NodeBuffer, classes.VerbatimString]],
      [RESP_TYPES.NUMBER, [String]],
      [RESP_TYPES.DOUBLE, [String, NodeBuffer]],
      [RESP_TYPES.BIG_NUMBER, [String]],
      [RESP_TYPES.BOOLEAN, [Number]],
      [RESP_TYPES.MAP, [Map, Array]],
      [RESP_TYPES.SET, [Set]],
    ];
  }

  isError(reply: unknown): boolean {
    return reply instanceof this.#classes.SimpleError || reply instanceof this.#classes.BlobError;
  }

  of(mapping: TypeMapping): Builder {
    const key = this.#keyOf(mapping);
    let known = this.#known.get(key);
    if (known === undefined) {
      known = this.#make(mapping);
      this.#known.set(key, known);
    }
    return known;
  }

  /** Returns the builder for a decoder's pushes. */
  forPushes(decoder: DecoderOptions): Builder {
    return this.of(this.#pushMapping(decoder));
  }

  /** A number for each mapping that makes other values; 0 for that which chooses nothing. */
  #keyOf(mapping: TypeMapping): number {
    if (isEmpty(mapping)) return 0;
    let key = 0;
    for (const [type, classes] of this.#choices) key = key * 3 + classes.indexOf(mapping[type]) + 1;
    return key;
  }

  #make(mapping: TypeMapping): Builder {
    const { SimpleError, BlobError, VerbatimString, nullPrototype } = this.#classes;
    const { [RESP_TYPES.DOUBLE]: double, [RESP_TYPES.VERBATIM_STRING]: verbatim, [RESP_TYPES.MAP]: map } = mapping;
    return new Builder({
      simpleBytes: mapping[RESP_TYPES.SIMPLE_STRING] === NodeBuffer,
      bulkBytes: mapping[RESP_TYPES.BLOB_STRING] === NodeBuffer,
      verbatimBytes: verbatim === NodeBuffer,
      buffers: true,
      lossy: true,
      keyed: map !== Array,
      copyStrings: false,
      integers: mapping[RESP_TYPES.NUMBER] === String ? "string" : "double",
      double: double === String ? (text) => text : double === NodeBuffer ? textBuffer : undefined,
      boolean: mapping[RESP_TYPES.BOOLEAN] === Number ? Number : undefined,
      bigNumber: mapping[RESP_TYPES.BIG_NUMBER] === String ? (digits) => digits : bigNumber,
      error: (message, _, isBlob) => new (isBlob ? BlobError : SimpleError)(message),
      verbatim(format, content) {
        return verbatim === VerbatimString ? new VerbatimString(format, String(content)) : content;
      },
      map: map === Array ? (flat) => flat : map === Map ? toMap : (flat) => toObject(flat, nullPrototype ? Object.create(null) : {}),
      set: mapping[RESP_TYPES.SET] === Set ? (values) => new Set(values) : (values) => values,
      attributes: false,
    });
  }
}

/** Text as a buffer. */
export function textBuffer(text: string): Uint8Array {
  return (Buffer as unknown as { from(text: string): Uint8Array }).from(text);
}

function isEmpty(mapping: TypeMapping): boolean {
  for (const _ in mapping) return false;
  return true;
}

function toMap(flat: Reply[]): Map<Reply, Reply> {
  const map = new Map<Reply, Reply>();
  for (let at = 0; at < flat.length; at += 2) map.set(flat[at]!, flat[at + 1]!);
  return map;
}

function toObject(flat: Reply[], object: { [key: string]: Reply }): object {
  for (let at = 0; at < flat.length; at += 2) {
    const key = String(flat[at]);
    const value = flat[at + 1]!;
    // Assigning to this one name would set the prototype instead.
    if (key === "__proto__") Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
    else object[key] = value;
  }
  return object;
}
