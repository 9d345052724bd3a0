/**
 * The slots of Redis Cluster in plain JavaScript: for pages that may not compile WebAssembly, and for whoever needs no more.
 *
 * @packageDocumentation
 */
import { type Key, SLOTS, hashTag, plainSlot, tagForSlot } from "./cluster/short.js";

export { type Key, SLOTS, hashTag, tagForSlot };

/**
 * {@core cluster::key_slot}
 *
 * @throws {ArgumentError} if the key is neither bytes nor text.
 */
export function keySlot(key: Key): number {
  return plainSlot(key);
}
