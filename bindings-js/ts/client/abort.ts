/** Watches abort signals. A signal has one listener while calls wait on it, and none otherwise. */
import { ArgumentError } from "../error.js";
import { ClientError } from "./error.js";

type OnAbort = (signal: AbortSignal) => void;

/** Shared by all clients, since Node warns about more than ten listeners. */
const watchers = new WeakMap<AbortSignal, Set<OnAbort>>();

/** Throws unless a value works as an `AbortSignal`. It may come from another realm. */
export function checkSignal(value: unknown): void {
  const { aborted, addEventListener } = Object(value) as Partial<AbortSignal>;
  if (typeof aborted !== "boolean" || typeof addEventListener !== "function")
    throw new ArgumentError("signal must be an AbortSignal");
}

export function abortError(signal: AbortSignal, mayBeDone: boolean): ClientError {
  const message = `the call was aborted; ${mayBeDone ? "the command may have run" : "nothing was sent"}`;
  return new ClientError("aborted", message, mayBeDone, { cause: signal.reason });
}

/** Calls `onAbort` when one of the signals aborts. Returns the function that stops watching. */
export function watch(signals: readonly AbortSignal[], onAbort: OnAbort): () => void {
  for (const signal of signals) {
    const callbacks = watchers.get(signal) ?? new Set();
    if (callbacks.size === 0) signal.addEventListener("abort", notify);
    watchers.set(signal, callbacks.add(onAbort));
  }
  return () => {
    for (const signal of signals) {
      const callbacks = watchers.get(signal);
      if (callbacks?.delete(onAbort) && callbacks.size === 0) signal.removeEventListener("abort", notify);
    }
  };
}

function notify(this: AbortSignal): void {
  for (const onAbort of watchers.get(this) ?? []) onAbort(this);
}
