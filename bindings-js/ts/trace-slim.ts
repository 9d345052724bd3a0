/**
 * `quorate/trace` without the embedded WebAssembly. Load `quorate/trace.wasm` yourself, and pass it to {@link init}.
 *
 * @packageDocumentation
 */
import type { WasmSource } from "./source.js";
import { instance } from "./trace/wasm.js";

export * from "./trace/index.js";
export type { WasmSource } from "./source.js";

/** Loads and starts the WebAssembly. Await it before any other call; later calls do nothing. */
export async function init(source: WasmSource | Promise<WasmSource>): Promise<void> {
  await instance.start(source);
}

/** Like {@link init}, but synchronous, from bytes or a compiled module. */
export function initSync(module: BufferSource | WebAssembly.Module): void {
  instance.startSync(module);
}
