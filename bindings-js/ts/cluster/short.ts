/** Slots of keys without WebAssembly: for short ones a crossing would cost more than the hash. */
import { SlotError, checkData, describe } from "../error.js";
import { ofBytes, ofPlainText, ofText } from "./crc16.js";

/** {@core cluster::SLOTS} */
export const SLOTS = 16384;

/** A key: bytes, or text, which hashes as the UTF-8 that is sent for it (lone surrogates as U+FFFD). */
export type Key = string | Uint8Array;

const OPEN = 0x7b;
const CLOSE = 0x7d;
/** From this length on, the crossing to WebAssembly costs less than it saves. */
const LONG = 96;

/** The slot of a key; `long` finds it for one that is worth the crossing. */
export function slotOf(key: Key, long: (key: Key) => number): number {
  if (typeof key === "string") return key.length < LONG ? slotOfText(key) : long(key);
  checkData(key, "key");
  return key.length < LONG ? slotOfBytes(key) : long(key);
}

/** The slot of a key of any length, without a crossing. */
export function plainSlot(key: Key): number {
  if (typeof key === "string") return slotOfText(key);
  checkData(key, "key");
  return slotOfBytes(key);
}

function slotOfBytes(key: Uint8Array): number {
  const [open, close] = tagOf(key);
  return (close > open + 1 ? ofBytes(key, open + 1, close) : ofBytes(key, 0, key.length)) & (SLOTS - 1);
}

function slotOfText(key: string): number {
  const plain = ofPlainText(key);
  if (plain >= 0) return plain & (SLOTS - 1);
  const open = key.indexOf("{");
  if (open >= 0) {
    const close = key.indexOf("}", open + 1);
    if (close > open + 1) return ofText(key, open + 1, close) & (SLOTS - 1);
  }
  return ofText(key, 0, key.length) & (SLOTS - 1);
}

/** Where the first `{` of a key is, and the first `}` after it. */
export function tagOf(key: Uint8Array): [open: number, close: number] {
  const open = find(key, OPEN, 0);
  return [open, open < 0 ? -1 : find(key, CLOSE, open + 1)];
}

/** As the method of typed arrays, whose call alone costs more than a short search. */
function find(key: Uint8Array, byte: number, from: number): number {
  for (let i = from; i < key.length; i += 1) {
    if (key[i] === byte) return i;
  }
  return -1;
}

/**
 * {@core cluster::hash_tag}
 *
 * For bytes, the result is a view of `key`.
 *
 * @throws {ArgumentError} if the key is neither bytes nor text.
 */
export function hashTag(key: string): string;
export function hashTag(key: Uint8Array): Uint8Array;
export function hashTag(key: Key): Key;
export function hashTag(key: Key): Key {
  if (typeof key !== "string") checkData(key, "key");
  const [open, close] = typeof key === "string" ? [key.indexOf("{"), key.indexOf("}", key.indexOf("{") + 1)] : tagOf(key);
  if (open < 0 || close <= open + 1) return key;
  return typeof key === "string" ? key.slice(open + 1, close) : key.subarray(open + 1, close);
}

/** What tags are made of, in the order in which they are tried. */
const LETTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

/**
 * {@summary cluster::tag_for_slot}
 *
 * In braces, it puts any key in that slot: `{${tagForSlot(5)}}:key`.
 *
 * @throws {SlotError} if `slot` is not a whole number from 0 to 16,383.
 */
export function tagForSlot(slot: number): string {
  if (typeof slot !== "number" || !Number.isInteger(slot) || slot < 0 || slot >= SLOTS) {
    throw new SlotError("unknown_slot", `a slot is a whole number from 0 to ${SLOTS - 1}, found ${describe(slot)}`);
  }
  return (tags ??= allTags())[slot]!;
}

/** The tags of all slots, once one was asked for. */
let tags: string[] | undefined;

function allTags(): string[] {
  const found: string[] = [];
  let left = SLOTS;
  // Three letters are enough for every slot.
  for (let shorter = [""]; left > 0; ) {
    const longer: string[] = [];
    for (const text of shorter) {
      for (const letter of LETTERS) {
        const tag = text + letter;
        longer.push(tag);
        const slot = ofText(tag, 0, tag.length) % SLOTS;
        if (found[slot] !== undefined) continue;
        found[slot] = tag;
        left -= 1;
      }
    }
    shorter = longer;
  }
  return found;
}
