/** The reads and writes of an optimistic transaction (STM). */
import { checkOptions } from "../client/options.js";
import { type Data, type Int, RevisionError, type Stm, prefixEnd } from "../revision/index.js";
import type { Running } from "./driver.js";
import { textOf } from "./text.js";

/** One attempt of a transaction, which `Etcd.stm` passes to its function. Reads see the transaction's own writes. */
export class Transaction {
  readonly #running: Running<Stm>;
  #hasConflict = false;

  private constructor(running: Running<Stm>) {
    this.#running = running;
  }

  /** @internal Runs `apply` and commits, until there is no conflict. */
  static async run<Result>(
    running: Running<Stm>,
    apply: (transaction: Transaction) => Result | Promise<Result>,
  ): Promise<Result> {
    for (;;) {
      const transaction = new Transaction(running);
      try {
        const result = await apply(transaction);
        await running.inTurn(async () => transaction.#update((stm) => stm.commit()));
        if ((await running.acquire(["committed", "conflict"])).kind === "committed") return result;
        transaction.#hasConflict = true;
      } catch (error) {
        if (!transaction.#hasConflict) throw error;
      }
    }
  }

  /** Returns the value of a key as text, or `null` if it does not exist. */
  async get(key: Data): Promise<string | null> {
    return textOf(await this.getBytes(key));
  }

  /** Returns the value of a key, or `null` if it does not exist. */
  getBytes(key: Data): Promise<Uint8Array | null> {
    return this.#read((stm) => stm.read(key));
  }

  /** Returns the keys that start with `prefix`, in order, with their values. */
  getPrefix(prefix: Data): Promise<{ key: Uint8Array; value: Uint8Array }[]> {
    return this.#read((stm) => stm.readRange(prefix, prefixEnd(prefix)));
  }

  /** Writes a key when the transaction commits. With the ID of a `lease`, the key is deleted when that ends. */
  put(key: Data, value: Data, options: { readonly lease?: Int } = {}): void {
    checkOptions(options, ["lease"], "put");
    this.#update((stm) => stm.write(key, value, options.lease));
  }

  /** Deletes a key, or with `prefix` all keys that start with it, when the transaction commits. */
  delete(key: Data, options: { readonly prefix?: boolean } = {}): void {
    checkOptions(options, ["prefix"], "delete");
    this.#update((stm) => stm.deleteRange(key, options.prefix ? prefixEnd(key) : ""));
  }

  #update<Result>(change: (stm: Stm) => Result): Result {
    if (this.#hasConflict)
      throw new RevisionError("compacted", "this attempt of the transaction has ended in a conflict");
    return this.#running.update(change);
  }

  #read<Result>(read: (stm: Stm) => Result | undefined): Promise<Result> {
    return this.#running.inTurn(async () => {
      for (;;) {
        const result = this.#update(read);
        if (result !== undefined) return result;
        this.#hasConflict = (await this.#running.next(["answered", "conflict"])).kind === "conflict";
      }
    });
  }
}
