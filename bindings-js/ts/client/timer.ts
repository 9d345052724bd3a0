/** The Node driver's clock and its one timer. */
import { clearTimeout, setImmediate, setTimeout } from "node:timers";
import { performance } from "./builtins.js";

/** Node fires a longer timer after 1 ms. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** Calls `tick` when a deadline has passed and the sockets have been read since. */
export class Timer {
  readonly #tick: (now: number) => void;
  #timeout: NodeJS.Timeout | undefined;
  #deadline = Infinity;
  #keepsAlive = false;
  #lastReading = 0;

  constructor(tick: (now: number) => void) {
    this.#tick = tick;
  }

  /** Reads the monotonic clock, in whole milliseconds. */
  now(): number {
    return (this.#lastReading = Math.trunc(performance.now()));
  }

  /** The latest result of {@link now}. */
  get lastReading(): number {
    return this.#lastReading;
  }

  /** Arranges a tick at `deadline` or earlier. The timer keeps the process alive only if `keepAlive` is set. */
  schedule(deadline: number | undefined, keepAlive: boolean): void {
    // Most calls move the deadline later. An early tick is cheaper than a new timer for each.
    if (deadline !== undefined && deadline < this.#deadline) this.#start(deadline);
    else if (keepAlive && this.#timeout === undefined) this.#start(Infinity);
    if (keepAlive === this.#keepsAlive) return;
    this.#keepsAlive = keepAlive;
    if (keepAlive) this.#timeout?.ref();
    else this.#timeout?.unref();
  }

  /** Cancels the timer. A tick that is already due may still be delivered. */
  stop(): void {
    clearTimeout(this.#timeout);
    this.#timeout = undefined;
    this.#deadline = Infinity;
  }

  #start(deadline: number): void {
    this.stop();
    this.#deadline = deadline;
    const delay = Math.min(Math.max(0, deadline - this.now()), MAX_DELAY_MS);
    this.#timeout = setTimeout(() => this.#fire(), delay);
    if (!this.#keepsAlive) this.#timeout.unref();
  }

  /**
   * The event loop runs timers, then reads sockets, then runs immediates. So a reply that arrived while the loop was blocked is read before the
   * tick. The tick does not read the clock again, because the loop may have been blocked once more after the sockets were read.
   */
  #fire(): void {
    this.now();
    setImmediate(() => {
      this.stop();
      this.#tick(this.#lastReading);
    });
  }
}
