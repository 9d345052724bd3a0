/**
 * Plain data to and from the module, as `quorate::saved::encode` writes it: fields in their order and without names, numbers as LEB128, signed
 * ones in zigzag, text, bytes and lists after their length, of enums the number of the variant.
 *
 * It stays beside the shared JSON serializer, with which a read of one key takes 2.5 times as long, and one of 1,000 keys 7 times.
 */
import { checkWord } from "../check.js";
import { ArgumentError, describe, isBytes } from "../error.js";
import { checkData } from "../instance.js";
import * as scratch from "../scratch.js";

/** How a kind of value is checked and written, and how it is read. What is not given is as it is by default. */
export interface Codec<T> {
  put(value: unknown, what: string): void;
  take(from: Reader): T;
}

/** Any number, of which a `number` cannot say all. */
export type Int = number | bigint;

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** What a module left. It is right, so nothing is checked. */
export class Reader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** A number without a sign. */
  number(): Int {
    let value = 0;
    let scale = 1;
    for (let place = 0; place < 7; place += 1) {
      const byte = this.#bytes[this.#at]!;
      this.#at += 1;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
      scale *= 128;
    }
    let wide = BigInt(value);
    for (let shift = 49n; ; shift += 7n) {
      const byte = this.#bytes[this.#at]!;
      this.#at += 1;
      wide |= BigInt(byte & 127) << shift;
      if (byte < 128) return narrow(wide);
    }
  }

  count(): number {
    return this.number() as number;
  }

  bytes(): Uint8Array {
    const length = this.count();
    this.#at += length;
    return this.#bytes.slice(this.#at - length, this.#at);
  }

  text(): string {
    const length = this.count();
    this.#at += length;
    return decoder.decode(this.#bytes.subarray(this.#at - length, this.#at));
  }
}

/** A number where it is exact. */
function narrow(value: bigint): Int {
  return value <= Number.MAX_SAFE_INTEGER && value >= -Number.MAX_SAFE_INTEGER ? Number(value) : value;
}

function putNumber(value: Int): void {
  if (typeof value === "bigint") {
    for (; value > 127n; value >>= 7n) scratch.putByte(Number(value & 127n) | 128);
    return scratch.putByte(Number(value));
  }
  // Beyond 32 bits there is no shifting.
  for (; value > 0x7fff_ffff; value = Math.floor(value / 128)) scratch.putByte((value % 128) | 128);
  for (; value > 127; value >>>= 7) scratch.putByte((value & 127) | 128);
  scratch.putByte(value);
}

function whole(value: unknown, min: bigint, max: bigint, what: string): Int {
  if (typeof value === "bigint" ? value >= min && value <= max : Number.isSafeInteger(value) && (value as number) >= min) return value as Int;
  const bits = min === 0n ? "0 to 2^64 - 1" : "-2^63 to 2^63 - 1";
  throw new ArgumentError(`${what} must be a whole number from ${bits}, exact if it is a number, found ${describe(value)}`);
}

/** Checks a signed number of 64 bits. */
export function checkInt(value: unknown, what: string): Int {
  return whole(value, -(2n ** 63n), 2n ** 63n - 1n, what);
}

/** A signed number of 64 bits. */
export const int: Codec<Int> = {
  put(value, what) {
    if (value === undefined) return putNumber(0);
    const checked = checkInt(value, what);
    if (typeof checked === "number" && Math.abs(checked) < 2 ** 51) return putNumber(checked < 0 ? -2 * checked - 1 : 2 * checked);
    const wide = BigInt(checked);
    putNumber(wide < 0n ? -2n * wide - 1n : 2n * wide);
  },
  take(from) {
    const value = from.number();
    if (typeof value === "number") return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
    return narrow(value % 2n === 0n ? value / 2n : -(value + 1n) / 2n);
  },
};

/** A number of 64 bits without a sign. */
export const count = (usual: Int = 0): Codec<Int> => ({
  put: (value, what) => putNumber(value === undefined ? usual : whole(value, 0n, 2n ** 64n - 1n, what)),
  take: (from) => from.number(),
});

/** The same, signed, with a usual value. */
export const intOr = (usual: number): Codec<Int> => ({ put: (value, what) => int.put(value ?? usual, what), take: int.take });

export const flag: Codec<boolean> = {
  put(value, what) {
    if (value !== undefined && typeof value !== "boolean") throw new ArgumentError(`${what} must be a boolean, found ${describe(value)}`);
    scratch.putByte(value ? 1 : 0);
  },
  take: (from) => from.number() === 1,
};

function putBytes(value: Uint8Array | string): void {
  const bytes = typeof value === "string" ? encoder.encode(value) : value;
  putNumber(bytes.length);
  scratch.putBytes(bytes);
}

/** Bytes; text goes in too. */
export const bytes: Codec<Uint8Array> = {
  put(value, what) {
    if (value === undefined) return scratch.putByte(0);
    checkData(value, what);
    putBytes(value);
  },
  take: (from) => from.bytes(),
};

/** The same, as a list of numbers. */
export const octets: Codec<Uint8Array> = {
  put(value, what) {
    if (value === undefined) return scratch.putByte(0);
    checkData(value, what);
    const all = typeof value === "string" ? encoder.encode(value) : value;
    putNumber(all.length);
    for (const byte of all) putNumber(byte);
  },
  take: (from) => Uint8Array.from({ length: from.count() }, () => from.count()),
};

export const text: Codec<string> = {
  put(value, what) {
    if (value !== undefined && typeof value !== "string") throw new ArgumentError(`${what} must be a string, found ${describe(value)}`);
    putBytes((value as string | undefined) ?? "");
  },
  take: (from) => from.text(),
};

/** One of some words, written as it is. The first is the usual one. */
export function word<const Word extends string>(words: readonly Word[]): Codec<Word> {
  return {
    put(value, what) {
      if (value !== undefined) checkWord(value, words, what);
      putBytes((value as Word | undefined) ?? words[0]!);
    },
    take: (from) => from.text() as Word,
  };
}

/** The same, written as its place. */
export function variant<const Word extends string>(words: readonly Word[]): Codec<Word> {
  return {
    put(value, what) {
      if (value !== undefined) checkWord(value, words, what);
      scratch.putByte(value === undefined ? 0 : words.indexOf(value as Word));
    },
    take: (from) => words[from.count()]!,
  };
}

export function list<T>(of: Codec<T>): Codec<T[]> {
  return {
    put(value, what) {
      if (value === undefined) return scratch.putByte(0);
      if (!Array.isArray(value)) throw new ArgumentError(`${what} must be an array, found ${describe(value)}`);
      putNumber(value.length);
      for (let at = 0; at < value.length; at += 1) of.put(value[at], `${what}[${at}]`);
    },
    take(from) {
      const values: T[] = [];
      for (let left = from.count(); left > 0; left -= 1) values.push(of.take(from));
      return values;
    },
  };
}

/** A value that may be absent: `null` out of the module, `undefined` or `null` into it. */
export function optional<T>(of: Codec<T>, usual?: unknown): Codec<T | null> {
  return {
    put(value, what) {
      const given = value === undefined ? usual : value;
      if (given === undefined || given === null) return scratch.putByte(0);
      scratch.putByte(1);
      of.put(given, what);
    },
    take: (from) => (from.count() === 0 ? null : of.take(from)),
  };
}

type Fields = Readonly<Record<string, Codec<unknown>>>;

/** An object of which the `wanted` fields must be there. Names go in as they are; those that no field has are a mistake. */
export function struct<T>(fields: Fields, wanted: readonly string[] = []): Codec<T> {
  const all = Object.entries(fields);
  return {
    put(value, what) {
      if (value === null || typeof value !== "object" || isBytes(value)) throw new ArgumentError(`${what} must be an object, found ${describe(value)}`);
      const given = value as Record<string, unknown>;
      for (const name in given) {
        if (!Object.hasOwn(fields, name)) throw new ArgumentError(`${what}.${name} is no field; there are ${Object.keys(fields).join(", ")}`);
      }
      for (const name of wanted) {
        if (given[name] === undefined) throw new ArgumentError(`${what}.${name} is wanted`);
      }
      for (const [name, codec] of all) codec.put(given[name], `${what}.${name}`);
    },
    take(from) {
      const made: Record<string, unknown> = {};
      for (const [name, codec] of all) made[name] = codec.take(from);
      return made as T;
    },
  };
}

/** An object with one field of several: which one, says the name. As the protocol has the requests of a transaction. */
export function oneOf<T>(fields: Fields): Codec<T> {
  const all = Object.entries(fields);
  const which = (value: unknown, what: string): string => {
    const names = value === null || typeof value !== "object" ? [] : Object.keys(value);
    if (names.length === 1 && Object.hasOwn(fields, names[0]!)) return names[0]!;
    throw new ArgumentError(`${what} must be an object with one of ${Object.keys(fields).join(", ")}, found ${names.length > 0 ? names.join(", ") : describe(value)}`);
  };
  return {
    put(value, what) {
      const name = which(value, what);
      for (const [other, codec] of all) {
        scratch.putByte(other === name ? 1 : 0);
        if (other === name) codec.put((value as Record<string, unknown>)[name], `${what}.${name}`);
      }
    },
    take(from) {
      const made: Record<string, unknown> = {};
      for (const [name, codec] of all) if (from.count() === 1) made[name] = codec.take(from);
      return made as T;
    },
  };
}

/** The same, written as the place of the field and its value. */
export function choice<T>(fields: Fields): Codec<T> {
  const all = Object.entries(fields);
  return {
    put(value, what) {
      const name = value === null || typeof value !== "object" ? undefined : Object.keys(value)[0];
      const place = all.findIndex(([known]) => known === name);
      if (place < 0) throw new ArgumentError(`${what} must be an object with one of ${Object.keys(fields).join(", ")}, found ${name ?? describe(value)}`);
      const second = Object.keys(value as object).find((other) => other !== name && Object.hasOwn(fields, other) && (value as Record<string, unknown>)[other] !== undefined);
      if (second !== undefined) throw new ArgumentError(`${what} must have one request, found ${name} and ${second}`);
      scratch.putByte(place);
      all[place]![1].put((value as Record<string, unknown>)[name!], `${what}.${name}`);
    },
    take(from) {
      const [name, codec] = all[from.count()]!;
      return { [name]: codec.take(from) } as T;
    },
  };
}

/** What is told: an object whose `kind` says which it is. It only comes out. */
export function told<T>(kinds: readonly (readonly [kind: string, codec?: Codec<unknown>])[]): Codec<T> {
  return {
    put() {
      throw new ArgumentError("this is not to be written");
    },
    take(from) {
      const [kind, codec] = kinds[from.count()]!;
      return { kind, ...(codec?.take(from) as object | undefined) } as T;
    },
  };
}

/** What `codec` writes of a value, good until the next call. Whatever it throws is the caller's own. */
export function encoded<T>(codec: Codec<T>, value: unknown, what: string): Uint8Array {
  scratch.begin();
  codec.put(value, what);
  return scratch.view();
}
