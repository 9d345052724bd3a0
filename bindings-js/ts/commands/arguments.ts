/** Turns the parameters of command methods into words. Errors show no values, which may be secret. */
import { checkOptions, isRecord, nonNegative } from "../client/options.js";
import { ArgumentError, isBytes, isInstance } from "../error.js";
import type {
  Area,
  Argument,
  BitRange,
  Coordinates,
  Cursor,
  Expiration,
  Fields,
  Integer,
  Limit,
  OneOrMany,
  Places,
  Scores,
  Streams,
  Trim,
  Weighted,
} from "./types.js";

export const NONE: readonly Argument[] = [];

export function flag(value: unknown, name: string): boolean {
  if (value !== undefined && typeof value !== "boolean") throw new ArgumentError(`${name} must be a boolean`);
  return value === true;
}

export function word<Word extends string>(value: Word, words: readonly Word[], name: string): Word {
  if (!words.includes(value)) throw new ArgumentError(`${name} must be one of: ${words.join(", ")}`);
  return value;
}

export function oneOrMany<T>(values: OneOrMany<T>): readonly T[] {
  return Array.isArray(values) ? values : [values as T];
}

export function counted(keys: OneOrMany<Argument>): Argument[] {
  const listed = oneOrMany(keys);
  return [listed.length, ...listed];
}

export function weighted(keys: Weighted): Argument[] {
  const listed = oneOrMany(keys);
  if (!listed.some(isRecord)) return counted(listed as Argument[]);
  const all = listed.map((item) =>
    isArgument(item) ? { key: item, weight: 1 } : only(item, ["key", "weight"], "a weighted key"),
  );
  return [all.length, ...all.map(({ key }) => key), "WEIGHTS", ...all.map(({ weight }) => weight)];
}

export function flatten(fields: Fields): Argument[] {
  if (Array.isArray(fields) && !fields.some(Array.isArray) && fields.length % 2 === 0) return fields;
  const pairs: unknown = isInstance(fields, Map) ? [...fields] : isRecord(fields) ? Object.entries(fields) : fields;
  if (!Array.isArray(pairs) || !pairs.every((pair) => Array.isArray(pair) && pair.length === 2)) {
    throw new ArgumentError("expected an object, a Map or a list with one value for each name");
  }
  const words: Argument[] = [];
  for (const [name, value] of pairs) words.push(name, value);
  return words;
}

export function hashFields(field: Argument | Fields, value: Argument | undefined): Argument[] {
  if (value === undefined) return flatten(field as Fields);
  if (!isArgument(field)) throw new ArgumentError("too many arguments for hSet(key, fields)");
  return [field, value];
}

export function scores(members: Scores): Argument[] {
  const words: Argument[] = [];
  for (const member of oneOrMany(members)) words.push(only(member, ["score", "value"], "a member").score, member.value);
  return words;
}

export function streams(positions: Streams): Argument[] {
  const all = oneOrMany(positions).map((position) => only(position, ["key", "id"], "a stream"));
  return [...all.map(({ key }) => key), ...all.map(({ id }) => id)];
}

export function sortPatterns(patterns: OneOrMany<Argument>): Argument[] {
  return oneOrMany(patterns).flatMap((pattern) => ["GET", pattern]);
}

export function bitRange(range: BitRange): Argument[] {
  const { start, end, mode } = only(range, ["start", "end", "mode"], "a range");
  return mode === undefined ? [start, end] : [start, end, mode];
}

export function places(given: Places): Argument[] {
  return oneOrMany(given).flatMap((place) => [
    only(place, ["longitude", "latitude", "member"], "a place").longitude,
    place.latitude,
    place.member,
  ]);
}

export function origin(center: Argument | Coordinates): Argument[] {
  return isArgument(center)
    ? ["FROMMEMBER", center]
    : ["FROMLONLAT", only(center, ["longitude", "latitude"], "a center").longitude, center.latitude];
}

export function area(shape: Area): Argument[] {
  checkOptions(shape, ["radius", "width", "height", "unit"], "an area");
  if ("radius" in shape) return ["BYRADIUS", only(shape, ["radius", "unit"], "a circle").radius, shape.unit];
  return ["BYBOX", shape.width, shape.height, shape.unit];
}

export function scriptInput(keys: OneOrMany<Argument> = NONE, values: OneOrMany<Argument> = NONE): Argument[] {
  return [...counted(keys), ...oneOrMany(values)];
}

export function integer<Value extends Argument>(value: Value): Value {
  if (typeof value === "number" && Number.isInteger(value) && !Number.isSafeInteger(value)) {
    throw new ArgumentError("a number of 2^53 or more may have been rounded; pass this integer as a bigint");
  }
  return value;
}

export function cursor(value: Cursor): Cursor {
  if (typeof value === "number" && !Number.isSafeInteger(value)) {
    throw new ArgumentError("a number cannot hold this cursor exactly; pass the string that the scan returned");
  }
  return value;
}

export function rangeBy(by: "SCORE" | "LEX"): string {
  return `BY${by}`;
}

export function limit(part: Limit): Argument[] {
  return [only(part, ["offset", "count"], "LIMIT").offset, part.count];
}

export function trim(options: Trim): Argument[] {
  const known = ["strategy", "strategyModifier", "threshold", "limit"] as const;
  const { strategy = "MAXLEN", strategyModifier = "=", threshold, limit } = only(options, known, "TRIM");
  word(strategy, ["MAXLEN", "MINID"], "strategy");
  word(strategyModifier, ["=", "~"], "strategyModifier");
  return [strategy, strategyModifier, threshold, ...(limit === undefined ? NONE : ["LIMIT", limit])];
}

export function expiration(given: Expiration<"KEEPTTL">): Argument[] {
  const options: { type: string; value?: Integer | Date } = typeof given === "string" ? { type: given } : given;
  const { type, value } = only(options, ["type", "value"], "expiration");
  return expiry(type, value, "KEEPTTL");
}

/** Returns the words for an expiry. `bare` is the command's only type that has no value. */
export function expiry(type: string | undefined, value: Integer | Date | undefined, bare = "PERSIST"): Argument[] {
  if (type === undefined && value === undefined) return [];
  const checked = word(type ?? "", ["EX", "PX", "EXAT", "PXAT", bare], "type");
  if ((checked === bare) !== (value === undefined))
    throw new ArgumentError(`${checked} ${checked === bare ? "takes no" : "needs a"} value`);
  if (value === undefined) return [checked];
  return [
    checked,
    checked === "EXAT" ? unixSeconds(value) : checked === "PXAT" ? unixMilliseconds(value) : (value as Integer),
  ];
}

export function secondsAsMilliseconds(seconds: number): number {
  return Math.round(nonNegative(seconds, "ex") * 1000);
}

export function unixSeconds(when: Integer | Date): Integer {
  return isInstance(when, Date) ? Math.floor(when.getTime() / 1000) : when;
}

export function unixMilliseconds(when: Integer | Date): Integer {
  return isInstance(when, Date) ? when.getTime() : when;
}

function isArgument(value: unknown): value is Argument {
  return typeof value !== "object" || isBytes(value);
}

/** Returns an object, after checking that it has no other properties than the `known` ones. */
function only<T>(object: T, known: readonly (keyof T & string)[], what: string): T {
  checkOptions(object, known, what);
  return object;
}
