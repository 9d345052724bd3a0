/**
 * Unpacks the embedded WebAssembly. Browsers inflate only asynchronously, but this package's entries are ready as soon
 * as they are imported. The build bundles fflate into this file, so the package has no dependencies.
 */
import type * as Fflate from "fflate/browser";

/** Runs fflate's module, which takes as long to fill its tables as zlib to unpack a client. The build defines this. */
declare function loadFflate(): Pick<typeof Fflate, "inflateSync">;

let fflate: ReturnType<typeof loadFflate> | undefined;

interface Builtins {
  "node:zlib": { inflateRawSync(data: Uint8Array, options: { chunkSize: number }): Uint8Array<ArrayBuffer> };
}

interface Host {
  readonly process?: { getBuiltinModule?<Name extends keyof Builtins>(name: Name): Builtins[Name] | undefined };
}

/** Returns the `size` bytes that `packed`, DEFLATE data in base64, unpacks to. */
export function unpack(packed: string, size: number): Uint8Array<ArrayBuffer> {
  const bytes = Uint8Array.fromBase64(packed);
  // An import would make bundlers for browsers look for these modules.
  const { process } = globalThis as Host;
  const zlib = process?.getBuiltinModule?.("node:zlib");
  // With a byte to spare, zlib finds the end in its first chunk, and copies nothing.
  return zlib ? zlib.inflateRawSync(bytes, { chunkSize: size + 1 }) : inflate(bytes, size);
}

/** Returns the `size` bytes that the DEFLATE data unpacks to. */
export function inflate(data: Uint8Array, size: number): Uint8Array<ArrayBuffer> {
  const out = new Uint8Array(size);
  fflate ??= loadFflate();
  fflate.inflateSync(data, { out });
  return out;
}
