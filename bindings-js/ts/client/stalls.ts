/** Notices that the event loop has been blocked. A server may have closed a connection meanwhile, and a write to it would have an unknown outcome. */
import { setImmediate } from "node:timers";
import { performance } from "./builtins.js";

const MAX_BUSY_MS = 250;
const SAMPLE_INTERVAL_MS = 50;

/** Measures for how long the event loop was busy since the sockets were last read. */
export class Stalls {
  #readAt = 0;
  #idleTime = 0;
  #isWaiting = false;

  /** Call this when the event loop has polled the sockets. */
  polled(now: number): void {
    if (now - this.#readAt < SAMPLE_INTERVAL_MS) return;
    this.#readAt = now;
    this.#idleTime = idleTime();
  }

  /** Returns whether a write has to wait. If so, `resume` is called after the next poll. */
  defers(now: number, resume: () => void): boolean {
    const passed = now - this.#readAt;
    if (this.#isWaiting || passed < MAX_BUSY_MS || passed - (idleTime() - this.#idleTime) < MAX_BUSY_MS)
      return this.#isWaiting;
    // Within an I/O callback, one immediate would run before that poll.
    setImmediate(() =>
      setImmediate(() => {
        this.#isWaiting = false;
        resume();
      }),
    );
    return (this.#isWaiting = true);
  }
}

/** Other runtimes may not measure it. */
function idleTime(): number {
  return performance.nodeTiming?.idleTime ?? 0;
}
