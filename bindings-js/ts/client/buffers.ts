/** Turns the bytes in replies into `Buffer`s. */
import { Buffer } from "node:buffer";

/** Node's `Buffer`, or `Uint8Array` in a program without Node's types. */
export type NodeBuffer = typeof globalThis extends {
  Buffer: { isBuffer(value: unknown): value is infer Bytes extends Uint8Array };
}
  ? Bytes
  : Uint8Array;

/**
 * Replaces each `Uint8Array` in a new reply with a `Buffer` over the same memory.
 *
 * @internal
 */
export function withBuffers<T>(reply: T): T {
  const containers: object[] = [];
  const visit = (value: unknown): unknown => {
    if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    if (typeof value === "object" && value !== null && !(value instanceof Error)) containers.push(value);
    return value;
  };
  const result = visit(reply) as T;
  for (const container of containers) replaceItems(container, visit);
  return result;
}

function replaceItems(container: object, replace: (item: unknown) => unknown): void {
  if (Array.isArray(container)) {
    for (let index = 0; index < container.length; index += 1) container[index] = replace(container[index]);
  } else if (container instanceof Map || container instanceof Set) {
    const entries = [...container.entries()];
    container.clear();
    for (const [key, item] of entries) {
      if (container instanceof Map) container.set(replace(key), replace(item));
      else container.add(replace(item));
    }
  } else {
    for (const [name, item] of Object.entries(container)) Reflect.set(container, name, replace(item));
  }
}
