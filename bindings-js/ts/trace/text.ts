/** Decodes files as the command does. */
import { callsOf } from "../call.js";
import { checkText } from "../check.js";
import { ArgumentError, describe, isBytes } from "../error.js";
import { instance, raw } from "./wasm.js";

const { call, leftText } = callsOf(raw, instance);

/**
 * Returns a file's text. A byte order mark selects UTF-8 or UTF-16; without one, `encoding` applies. Each invalid
 * sequence becomes NUL, which the checker refuses inside an event and skips elsewhere.
 *
 * @throws {ArgumentError} if the encoding is unknown.
 */
export function decodeText(bytes: Uint8Array, encoding = "utf-8"): string {
  if (!isBytes(bytes)) throw new ArgumentError(`bytes must be a Uint8Array, found ${describe(bytes)}`);
  checkText(encoding, "encoding");
  const name = new TextEncoder().encode(encoding);
  const length = name.length + bytes.length;
  const decode = (): boolean => {
    const start = raw.inbox(length) >>> 0;
    instance.memory().u8.set(name, start);
    instance.memory().u8.set(bytes, start + name.length);
    return raw.decode_text(length, name.length);
  };
  call(decode, ({ message }) => new ArgumentError(message));
  return leftText();
}
