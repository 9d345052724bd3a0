import { ArgumentError, describe } from "../error.js";
import { checkCount } from "../wasm.js";

/** {@summary resp::Limits} `null` disables a limit. */
export interface Limits {
  maxDepth?: number | null | undefined;
  maxBulk?: number | null | undefined;
  /**
   * Bytes of one line. If it is not given: 64 KiB, but simple strings and errors may be as long as {@link maxBulk}, because servers write whole
   * values in them (`MONITOR`, the status reply of a script).
   */
  maxLine?: number | null | undefined;
  maxElements?: number | null | undefined;
  maxReply?: number | null | undefined;
}

/** What the instance takes for "the default", and for "no limit". */
const DEFAULT = -1;
const OFF = -2;

/** The settings `names` of `options` as numbers for the instance. */
export function numbers<T extends object>(options: T | undefined, names: readonly (keyof T & string)[], what: string): number[] {
  if (options !== undefined && (options === null || typeof options !== "object")) {
    throw new ArgumentError(`${what} must be an object, found ${describe(options)}`);
  }
  for (const name of Object.keys(options ?? {})) {
    if (!names.includes(name as keyof T & string)) throw new ArgumentError(`${what}.${name} is no limit; there are ${names.join(", ")}`);
  }
  return names.map((name) => {
    const value = options?.[name];
    if (value === undefined) return DEFAULT;
    if (value === null) return OFF;
    checkCount(value, `${what}.${name}`);
    return value;
  });
}
