/** Delivers an etcd client's events to the user's listeners, and in Node to `diagnostics_channel`. */
import type * as Diagnostics from "node:diagnostics_channel";
import { checkWord } from "../check.js";
import { checkFunction } from "../client/options.js";
import type { EtcdEvent } from "../revision/reports.js";
import { nodeModules } from "./http.js";

const LEVELS = ["debug", "info", "warning"] as const;

/** A function that receives an etcd client's events. If it throws or rejects, that is logged, and the client goes on. */
export type EtcdListener = (event: EtcdEvent) => unknown;

/** @internal The listeners of one client. */
export class Listeners {
  readonly #levels = new Map<EtcdListener, EtcdEvent["level"]>();
  readonly #channel = (nodeModules()?.("node:diagnostics_channel") as typeof Diagnostics | undefined)?.channel(
    "quorate:etcd",
  );

  add(listener: EtcdListener, level: EtcdEvent["level"]): void {
    checkFunction(listener, "listener");
    checkWord(level, LEVELS, "level");
    this.#levels.set(listener, level);
  }

  remove(listener: EtcdListener): void {
    checkFunction(listener, "listener");
    this.#levels.delete(listener);
  }

  /** Delivers an event in a microtask, so that a listener can call the client. */
  async emit(event: EtcdEvent): Promise<void> {
    await Promise.resolve(Object.freeze(event));
    this.#channel?.publish({ event, message: event.message });
    for (const [listener, level] of [...this.#levels]) {
      if (LEVELS.indexOf(event.level) < LEVELS.indexOf(level)) continue;
      new Promise((resolve) => resolve(listener(event))).catch((cause: unknown) => warn("an event listener", cause));
    }
  }
}

/** @internal Reports an exception of the user's code that no call can be rejected with. */
export function warn(source: string, cause: unknown): void {
  console.warn(`quorate: ${source} failed`, cause);
}
