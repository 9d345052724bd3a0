/** Connects the client's errors, which quote their causes as text, with the original exceptions. */
import { causeTexts } from "./error.js";

/** How many distinct exceptions are remembered. */
const MAX_CAUSES = 32;

/** Recent exceptions of sockets and of the user's callbacks. */
export class Causes {
  /** By their descriptions, oldest first. */
  readonly #causes = new Map<string, unknown>();

  /** Remembers an exception, which the client will quote as `description`. */
  add(description: string, cause: unknown): void {
    if (description === "") return;
    this.#causes.delete(description);
    this.#causes.set(description, cause);
    if (this.#causes.size > MAX_CAUSES) this.#causes.delete(this.#causes.keys().next().value!);
  }

  /** Sets `cause` to the exception that caused the error, if any. Returns the error. */
  attach<E extends Error>(error: E): E {
    const text = causeTexts.get(error) ?? "";
    const cause = [...this.#causes].reverse().find(([description]) => text.includes(description))?.[1];
    if (cause !== undefined) error.cause = cause;
    return error;
  }
}
