/** Converts values to text. */
import { RevisionError } from "../revision/index.js";

const decoder = new TextDecoder("utf-8", { ignoreBOM: true, fatal: true });

/** @internal Decodes a value. Replacing invalid bytes would lose data silently. */
export function textOf(value: Uint8Array | null): string | null {
  try {
    return value && decoder.decode(value);
  } catch {
    throw new RevisionError("invalid_message", "the value is not UTF-8 text; read it with getBytes");
  }
}
