/**
 * Turns replies into the results of command methods.
 *
 * Each function accepts the forms of RESP2 and RESP3 under any `strings`, `maps` and `sets`. Data stays as `strings` made it.
 */
import { type Reply, Verbatim } from "../resp/value.js";
import type { Argument, Autoclaimed, Entry } from "./types.js";

/** A reply that pairs items: a map of any shape, a list of pairs, or a list in which the two parts alternate. */
type Paired = Reply[] | Map<Reply, Reply> | Record<string, Reply>;
type Page = [cursor: Reply, items: Reply[]];
type Fields = Record<string, Reply> | Map<Reply, Reply>;

const utf8 = new TextDecoder("utf-8", { ignoreBOM: true, fatal: true });

/** Returns a name, a status, an ID or a number as a string. Bytes that are not UTF-8 stay bytes. */
export function text(reply: Reply): string {
  if (typeof reply === "string") return reply;
  try {
    return utf8.decode(reply as Uint8Array);
  } catch {
    return reply as unknown as string;
  }
}

export function optionalText(reply: Reply): string | null {
  return reply === null ? null : text(reply);
}

export function texts(reply: Reply[]): string[] {
  return reply.map(text);
}

export function setResult(reply: Reply, argv: readonly Argument[]): Reply {
  // The condition and GET come last, after the key, the value and any expiry.
  const last = argv.length > 3 ? argv[argv.length - 1] : undefined;
  return last === "GET" ? reply : optionalText(reply);
}

/** Returns the text of `INFO`. A cluster's nodes follow each other. */
export function serverInfo(reply: Reply): string {
  const parts = Array.isArray(reply) ? reply : [reply];
  return parts.map((part) => text(part instanceof Verbatim ? part.content : part)).join("\r\n");
}

export function score(reply: Reply): number {
  if (typeof reply === "number") return reply;
  const digits = text(reply);
  return digits === "inf" ? Infinity : digits === "-inf" ? -Infinity : Number(digits);
}

export function optionalScore(reply: Reply): number | null {
  return reply === null ? null : score(reply);
}

export function scores(reply: Reply[]): (number | null)[] {
  return reply.map(optionalScore);
}

export function array(reply: Reply[] | Set<Reply>): Reply[] {
  return Array.isArray(reply) ? reply : [...reply];
}

/** Returns an object, or a `Map` if a name is not UTF-8 and so cannot be a property. */
export function record(reply: Paired): Fields {
  if (!Array.isArray(reply) && !(reply instanceof Map)) return reply;
  const flat = reply instanceof Map || Array.isArray(reply[0]) ? alternating(reply as Iterable<[Reply, Reply]>) : reply;
  const object: Record<string, Reply> = {};
  for (let index = 0; index < flat.length; index += 2) {
    const name = text(flat[index]!);
    const value = flat[index + 1]!;
    if (typeof name !== "string") return new Map(pairs(reply).map(([field, value]) => [text(field), value]));
    // Assigning to this one name would set the prototype instead.
    if (name === "__proto__")
      Object.defineProperty(object, name, { value, writable: true, enumerable: true, configurable: true });
    else object[name] = value;
  }
  return object;
}

export function fields(reply: Paired): { field: Reply; value: Reply }[] {
  return pairs(reply).map(([field, value]) => ({ field, value }));
}

export function scored(reply: Paired): { value: Reply; score: number }[] {
  return pairs(reply).map(([value, points]) => ({ value, score: score(points) }));
}

export function firstScored(reply: Paired): object | null {
  return scored(reply)[0] ?? null;
}

export function poppedElement(reply: [Reply, Reply] | null): object | null {
  return reply && { key: reply[0], element: reply[1] };
}

export function poppedMember(reply: [Reply, Reply, Reply] | null): object | null {
  return reply && { key: reply[0], value: reply[1], score: score(reply[2]) };
}

export function keyPage([cursor, keys]: Page): object {
  return { cursor: text(cursor), keys };
}

export function setPage([cursor, members]: Page): object {
  return { cursor: text(cursor), members };
}

export function hashPage([cursor, items]: Page): object {
  return { cursor: text(cursor), entries: fields(items) };
}

export function scoredPage([cursor, items]: Page): object {
  return { cursor: text(cursor), members: scored(items) };
}

export function entries(reply: Reply[] | null): (Entry<Fields | null> | null)[] {
  // The server answers `COUNT 0` with a null.
  return (reply ?? []).map(entry);
}

export function streams(reply: Paired | null): object[] | null {
  return reply && pairs(reply).map(([name, items]) => ({ name: text(name), messages: entries(items as Reply[]) }));
}

export function autoclaimed([next, items, deleted = []]: [Reply, Reply[], Reply[]?]): Autoclaimed<unknown> {
  return { nextId: text(next), messages: entries(items), deletedMessages: texts(deleted) };
}

export function autoclaimedIds([next, ids, deleted = []]: [Reply, Reply[], Reply[]?]): Autoclaimed<string> {
  return { nextId: text(next), messages: texts(ids), deletedMessages: texts(deleted) };
}

export function pending([count, first, last, consumers]: [number, Reply, Reply, [Reply, Reply][] | null]): object {
  return {
    pending: count,
    firstId: optionalText(first),
    lastId: optionalText(last),
    consumers: consumers && consumers.map(([name, own]) => ({ name: text(name), deliveriesCounter: score(own) })),
  };
}

export function deliveries(reply: [Reply, Reply, number, number][]): object[] {
  return reply.map(([id, consumer, millisecondsSinceLastDelivery, deliveriesCounter]) => ({
    id: text(id),
    consumer: text(consumer),
    millisecondsSinceLastDelivery,
    deliveriesCounter,
  }));
}

export function streamInfo(reply: Paired): object {
  const all = info(reply);
  return { ...all, "first-entry": entry(all["first-entry"] ?? null), "last-entry": entry(all["last-entry"] ?? null) };
}

export function infos(reply: Paired[]): object[] {
  return reply.map(info);
}

function info(reply: Paired): Record<string, Reply> {
  return Object.fromEntries(
    pairs(reply).map(([name, value]) => [text(name), value instanceof Uint8Array ? text(value) : value]),
  );
}

function entry(reply: Reply): Entry<Fields | null> | null {
  if (reply === null) return null;
  const [id, message] = reply as [Reply, Paired | null];
  return { id: text(id), message: message && record(message) };
}

function alternating(all: Iterable<[Reply, Reply]>): Reply[] {
  const flat: Reply[] = [];
  for (const [first, second] of all) flat.push(first, second);
  return flat;
}

function pairs(reply: Paired): [Reply, Reply][] {
  if (reply instanceof Map) return [...reply];
  if (!Array.isArray(reply)) return Object.entries(reply);
  if (Array.isArray(reply[0])) return reply as [Reply, Reply][];
  const all: [Reply, Reply][] = [];
  for (let index = 0; index < reply.length; index += 2) all.push([reply[index]!, reply[index + 1]!]);
  return all;
}
