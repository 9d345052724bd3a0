/** The unread items of a subscription or a monitor. */
import { MAX_UNREAD_BYTES, MESSAGE_OVERHEAD } from "./constants.js";

interface Entry<Item> {
  readonly item: Item;
  readonly size: number;
  next: Entry<Item> | undefined;
}

/** A queue that drops its oldest items. It is a linked list, because `shift` copies a long array. */
export class Backlog<Item> {
  length = 0;
  readonly #limit: number;
  readonly #maxBytes: number;
  #bytes = 0;
  #first: Entry<Item> | undefined;
  #last: Entry<Item> | undefined;

  /** Without a `limit`, items are dropped by their size. The newest is always kept. */
  constructor(limit: number | undefined) {
    this.#limit = limit ?? 1;
    this.#maxBytes = limit === undefined ? MAX_UNREAD_BYTES : 0;
  }

  /** Returns the number of items that were dropped. */
  push(item: Item, size: number): number {
    const entry = { item, size: size + MESSAGE_OVERHEAD, next: undefined };
    if (this.#last) this.#last.next = entry;
    this.#first ??= entry;
    this.#last = entry;
    this.#bytes += entry.size;
    const before = ++this.length;
    while (this.length > this.#limit && this.#bytes - entry.size >= this.#maxBytes) this.shift();
    return before - this.length;
  }

  shift(): Item | undefined {
    const entry = this.#first;
    if (entry === undefined) return undefined;
    this.#first = entry.next;
    if (--this.length === 0) this.#last = undefined;
    this.#bytes -= entry.size;
    return entry.item;
  }
}
