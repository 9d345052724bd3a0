/** Argument checks that keep the client from ignoring an option. Their errors show no values, since any of them may be a misplaced password. */
import { ArgumentError } from "../error.js";

/** Throws unless `options` is an object that sets only `known` options. */
export function checkOptions(options: unknown, known: readonly string[], method: string): void {
  if (!isRecord(options))
    throw new ArgumentError(`the options of ${method} must be an object with any of: ${known.join(", ")}`);
  for (const name in options) {
    if (options[name] !== undefined && !known.includes(name)) {
      throw new ArgumentError(`${method} has no option ${name}; its options are: ${known.join(", ")}`);
    }
  }
}

/** Throws if a method was given `extra` arguments after those in its `signature`. */
export function checkNoExtra(extra: readonly unknown[], signature: string): void {
  if (extra.length === 0 || isFromMap(extra[0], extra[1])) return;
  if (extra.some((argument) => argument !== undefined)) throw new ArgumentError(`too many arguments for ${signature}`);
}

/** Returns whether two arguments are the index and the array that `Array.prototype.map` passes after each element. */
export function isFromMap(index: unknown, array: unknown): boolean {
  return typeof index === "number" && Array.isArray(array) && index < array.length;
}

/** Throws unless a username or password is a string without NUL. */
export function checkCredential(value: unknown, what: string): void {
  if (typeof value !== "string" || value.includes("\0"))
    throw new ArgumentError(`${what} must be a string without NUL`);
}

/** Returns a numeric option. Accepts a numeric string too, as environment variables give. */
export function nonNegative(value: unknown, what: string): number {
  const number = typeof value === "number" || typeof value === "string" ? Number(value) : NaN;
  if (!(number >= 0)) throw new ArgumentError(`${what} must be a number, and not negative`);
  return number;
}

/** Returns a time limit in milliseconds that a timer can hold, or `Infinity`. */
export function timeLimit(value: unknown, what: string): number {
  const limit = nonNegative(value, what);
  if (limit >= 2 ** 31 && limit !== Infinity) throw new ArgumentError(`${what} must be below 2^31, or Infinity`);
  return limit;
}

/** Throws unless a value is a function. */
export function checkFunction(value: unknown, what: string): void {
  if (typeof value !== "function") throw new ArgumentError(`${what} must be a function`);
}

/** Returns whether a value is an object, and not a collection. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !(Symbol.iterator in value);
}
