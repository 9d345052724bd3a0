/** Chromium's main thread compiles and instantiates a module synchronously only up to this many bytes. */
export const SYNC_LIMIT = 8 * 1024 * 1024;

/** Returns a WebAssembly module padded beyond {@link SYNC_LIMIT}, by a custom section with an empty name. */
export function oversized(module) {
  // Section id 0, then the length 2^23 in LEB128.
  return Buffer.concat([module, Buffer.from([0, 0x80, 0x80, 0x80, 0x04]), Buffer.alloc(SYNC_LIMIT)]);
}
