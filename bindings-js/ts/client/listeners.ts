/** Delivers a client's events to the user's listeners and to `diagnostics_channel`. */
import { channel } from "node:diagnostics_channel";
import { checkWord } from "../check.js";
import { process } from "./builtins.js";
import { checkFunction } from "./options.js";
import { type ClientEvent, type EventLevel, LEVELS } from "./reports.js";

const diagnostics = channel("quorate:event");

/** A function that receives a client's events. If it throws or rejects, the process emits a warning, and the client goes on. */
export type ClientListener = (event: ClientEvent) => unknown;

/** The listeners of one client. */
export class Listeners {
  readonly #client: () => object;
  readonly #levels = new Map<ClientListener, EventLevel>();

  /** `client` returns what is published with each event. */
  constructor(client: () => object) {
    this.#client = client;
  }

  add(listener: ClientListener, level: EventLevel): void {
    checkFunction(listener, "listener");
    checkWord(level, LEVELS, "level");
    this.#levels.set(listener, level);
  }

  remove(listener: ClientListener): void {
    checkFunction(listener, "listener");
    this.#levels.delete(listener);
  }

  /** Delivers an event in a microtask, so that a listener can call the client. */
  emit(event: ClientEvent): void {
    Object.freeze(event);
    // Fake timers would hold back `queueMicrotask`.
    void Promise.resolve().then(() => {
      diagnostics.publish({ client: this.#client(), event });
      for (const [listener, level] of [...this.#levels]) {
        if (LEVELS.indexOf(event.level) < LEVELS.indexOf(level) || !this.#levels.has(listener)) continue;
        new Promise((resolve) => resolve(listener(event))).catch((cause: unknown) => warn("an event listener", cause));
      }
    });
  }
}

/** Reports an exception of the user's code that no call can be rejected with. */
export function warn(source: string, cause: unknown): void {
  emitWarning(`${source} failed${cause instanceof Error ? `: ${cause.message}` : ""}`, { cause });
}

/** Emits a process warning, which Node prints by default. */
export function emitWarning(message: string, options?: ErrorOptions): void {
  const warning = new Error(message, options);
  warning.name = "QuorateWarning";
  process.emit("warning", warning);
}
