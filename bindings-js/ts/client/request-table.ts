/** A map from request IDs, which are mostly consecutive and short-lived. */

const MIN_SLOTS = 64;
/** A larger table is given up when it becomes empty. */
const MAX_IDLE_SLOTS = 1 << 12;
/** No request has this ID. */
const FREE = -1;

/**
 * Keeps each value in the slot that the low bits of its ID name.
 *
 * A `Map` replaces its table after every few deletions, and V8 links each old table to the next. Once one of them is in the old generation, all later
 * ones survive with their values until a full collection, which costs a quarter of a command's time.
 */
export class RequestTable<T> {
  #ids = new Float64Array(MIN_SLOTS).fill(FREE);
  #values = new Array<T | undefined>(MIN_SLOTS).fill(undefined);
  /** The requests that were still pending when a later one needed their slot. */
  readonly #displaced = new Map<number, T>();
  #size = 0;

  /** Adds a request that is not in the table. */
  add(request: number, value: T): void {
    this.#size += 1;
    if (this.#size - this.#displaced.size > this.#ids.length / 2) this.#resize(2 * this.#ids.length);
    this.#place(request, value);
  }

  /** Removes a request, and returns its value. */
  take(request: number): T | undefined {
    const value = this.get(request);
    if (value === undefined) return undefined;
    const slot = this.#slotOf(request);
    if (this.#ids[slot] === request) {
      this.#ids[slot] = FREE;
      this.#values[slot] = undefined;
    } else {
      this.#displaced.delete(request);
    }
    this.#size -= 1;
    if (this.#size === 0 && this.#ids.length > MAX_IDLE_SLOTS) this.#resize(MIN_SLOTS);
    return value;
  }

  /** Removes all requests, and returns their values, the oldest first. */
  takeAll(): T[] {
    const requests = [...this.#displaced.keys(), ...this.#ids.filter((id) => id !== FREE)];
    return requests.sort((one, other) => one - other).map((request) => this.take(request)!);
  }

  get(request: number): T | undefined {
    const slot = this.#slotOf(request);
    return this.#ids[slot] === request ? this.#values[slot] : this.#displaced.get(request);
  }

  get size(): number {
    return this.#size;
  }

  #slotOf(request: number): number {
    return request & (this.#ids.length - 1);
  }

  #place(request: number, value: T): void {
    const slot = this.#slotOf(request);
    if (this.#ids[slot] !== FREE) this.#displaced.set(this.#ids[slot]!, this.#values[slot]!);
    this.#ids[slot] = request;
    this.#values[slot] = value;
  }

  #resize(slots: number): void {
    const [ids, values] = [this.#ids, this.#values];
    this.#ids = new Float64Array(slots).fill(FREE);
    this.#values = new Array<T | undefined>(slots).fill(undefined);
    ids.forEach((id, slot) => id !== FREE && this.#place(id, values[slot]!));
  }
}
