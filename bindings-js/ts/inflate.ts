/**
 * Unpacks the embedded WebAssembly. Browsers inflate only asynchronously, but this package's entries are ready as soon
 * as they are imported. The build bundles fflate into this file, so the package has no dependencies.
 */
import { inflateSync } from "fflate/browser";

/** Returns the `size` bytes that `packed`, DEFLATE data in base64, unpacks to. */
export function unpack(packed: string, size: number): Uint8Array<ArrayBuffer> {
  const text = atob(packed);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i += 1) bytes[i] = text.charCodeAt(i);
  return inflate(bytes, size);
}

/** Returns the `size` bytes that the DEFLATE data unpacks to. */
export function inflate(data: Uint8Array, size: number): Uint8Array<ArrayBuffer> {
  const out = new Uint8Array(size);
  inflateSync(data, { out });
  return out;
}
