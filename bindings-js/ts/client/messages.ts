/** The queue between the Node driver and a reader of a subscription or monitor. */
import { clearTimeout, setImmediate, setTimeout } from "node:timers";
import { performance } from "./builtins.js";
import { Backlog } from "./backlog.js";
import { withBuffers } from "./buffers.js";
import { ClientError } from "./error.js";
import type { Message } from "./machine.js";
import { checkNoExtra, checkOptions, timeLimit } from "./options.js";

const MAX_BUSY_MS = 2;
const GAP = "the reader was 128 MiB behind, and the oldest messages were dropped; read on to get the others";

interface Reader<Item> {
  resolve(result: IteratorResult<Item>): void;
  reject(error: Error): void;
}

/**
 * An async iterator over each {@link Message} of a subscription, or each line of a monitor. It keeps the process alive until it is closed.
 *
 * If a subscription cannot resume, the iterator throws the reason once, after the messages that came before. The subscription stays open and the
 * client keeps retrying: iterate again to go on waiting, or call `close()`.
 */
export class Messages<Item = Message> implements AsyncIterableIterator<Item> {
  /** How many were dropped because they were not read in time. */
  missed = 0;
  /** How often the connection was lost. An unknown number of messages may have been missed each time. */
  interruptions = 0;
  readonly #hasOwnLimit: boolean;
  readonly #givesBuffers: boolean;
  readonly #onClose: () => void;
  readonly #queue: Backlog<Item>;
  /** Errors not yet thrown, each with the number of items that were ever queued before it. */
  readonly #errors: { readonly error: Error; readonly position: number }[] = [];
  readonly #readers: Reader<Item>[] = [];
  #queuedTotal = 0;
  #isClosed = false;
  #yieldAt = 0;
  #turn: Promise<void> | undefined;

  /** @internal */
  constructor(limit: number | undefined, givesBuffers: boolean, onClose: () => void) {
    this.#queue = new Backlog(limit);
    this.#hasOwnLimit = limit !== undefined;
    this.#givesBuffers = givesBuffers;
    this.#onClose = onClose;
  }

  /**
   * Returns the number of items that were dropped to make room.
   *
   * @internal
   */
  put(item: Item, size: number): number {
    const message = this.#givesBuffers ? withBuffers(item) : item;
    const reader = this.#readers.shift();
    reader?.resolve({ value: message, done: false });
    if (reader) return 0;
    this.#queuedTotal += 1;
    const dropped = this.#queue.push(message, size);
    if (dropped > 0 && !this.#hasOwnLimit && this.#errors[0]?.position !== -1)
      this.#errors.unshift({ error: new ClientError("full", GAP), position: -1 });
    this.missed += dropped;
    return dropped;
  }

  /** @internal */
  putError(error: Error): void {
    const reader = this.#readers.shift();
    if (reader) return reader.reject(error);
    // Dropping repeats bounds the list if the iterator is never read.
    if (!this.#errors.some((queued) => queued.error.message === error.message))
      this.#errors.push({ error, position: this.#queuedTotal });
  }

  /** Returns the next message. */
  next(): Promise<IteratorResult<Item>> {
    const error = this.#takeError();
    if (error) return Promise.reject(error);
    const value = this.#queue.shift();
    if (value !== undefined) return this.#deliver({ value, done: false });
    if (this.#isClosed) return Promise.resolve({ value: undefined, done: true });
    return new Promise((resolve, reject) => this.#readers.push({ resolve, reject }));
  }

  /**
   * Returns the next message without waiting, or `undefined` if there is none. Messages arrive only while the event loop runs.
   *
   * @throws {ClientError} the errors that iterating throws, and `closed` after the last message of a closed subscription
   */
  poll(): Item | undefined;
  poll(...extra: unknown[]): Item | undefined {
    checkNoExtra(extra, "poll(); to wait, use receive({ timeoutMs })");
    const error = this.#takeError();
    if (error) throw error;
    if (this.#queue.length === 0) this.checkOpen();
    return this.#queue.shift();
  }

  /** Waits for the next message, and returns `undefined` if none comes within `timeoutMs`. It fails as {@link poll} does. */
  receive(options?: { readonly timeoutMs?: number | undefined }): Promise<Item | undefined>;
  async receive(
    options: { readonly timeoutMs?: number | undefined } = {},
    ...extra: unknown[]
  ): Promise<Item | undefined> {
    checkNoExtra(extra, "receive({ timeoutMs })");
    checkOptions(options, ["timeoutMs"], "receive");
    const limit = timeLimit(options.timeoutMs ?? Infinity, "timeoutMs");
    const queued = this.poll();
    if (queued !== undefined) return this.#deliver(queued);
    const result = await this.#wait(limit);
    return result?.done ? this.poll() : result?.value;
  }

  /** Lets the client read its sockets now and then. A reader that never waits would make the server drop the connection. */
  #deliver<Result>(result: Result): Promise<Result> {
    if (!this.#turn && performance.now() < this.#yieldAt) return Promise.resolve(result);
    this.#turn ??= new Promise((resolve) => {
      setImmediate(() => {
        [this.#turn, this.#yieldAt] = [undefined, performance.now() + MAX_BUSY_MS];
        resolve();
      });
    });
    return this.#turn.then(() => result);
  }

  #wait(limitMs: number): Promise<IteratorResult<Item> | undefined> {
    return new Promise((resolve, reject) => {
      const expire = (): void => {
        this.#readers.splice(this.#readers.indexOf(reader), 1);
        resolve(undefined);
      };
      const timeout = limitMs === Infinity ? undefined : setTimeout(expire, limitMs);
      const reader: Reader<Item> = {
        resolve: (result) => (clearTimeout(timeout), resolve(result)),
        reject: (error) => (clearTimeout(timeout), reject(error)),
      };
      this.#readers.push(reader);
    });
  }

  /** Removes the next error, if all earlier messages have been read. */
  #takeError(): Error | undefined {
    const failure = this.#errors[0];
    return failure && failure.position <= this.#queuedTotal - this.#queue.length
      ? this.#errors.shift()?.error
      : undefined;
  }

  /** @internal */
  checkOpen(): void {
    if (this.#isClosed) throw new ClientError("closed", "the subscription or monitor was closed");
  }

  /** Ends the subscription. Queued messages can still be read. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const reader of this.#readers.splice(0)) reader.resolve({ value: undefined, done: true });
    this.#onClose();
  }

  /** Ends the subscription. `for await` calls this on `break` and `return`. */
  return(): Promise<IteratorResult<Item>> {
    this.close();
    return Promise.resolve({ value: undefined, done: true });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
