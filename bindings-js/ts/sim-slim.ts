/**
 * `quorate/sim` without the WebAssembly inside, for those who load `quorate/sim.wasm` themselves; or `quorate/sim/raft.wasm`, which has
 * worlds of kind `raft` alone and is a quarter of the size.
 *
 * @packageDocumentation
 */
import type { WasmSource } from "./source.js";
import { instantiate, replaceSync, start, startSync } from "./sim/wasm.js";

export * from "./sim/index.js";
export type { WasmSource } from "./source.js";

/**
 * Loads and starts the WebAssembly. Await it once before anything else of this entry; later calls change nothing.
 * In Chromium, a module over 8 MB needs it again after an `InternalError`.
 *
 * @throws What the engine throws where the source cannot be fetched or compiled.
 */
export async function init(source: WasmSource | Promise<WasmSource>): Promise<void> {
  await start(source);
}

/** {@link init} on the spot, from bytes or a compiled module that are at hand. */
export function initSync(module: BufferSource | WebAssembly.Module): void {
  startSync(module);
}

/**
 * Starts another module in place of the one that runs: the whole of worlds, say, where only those of Raft were loaded. Each world of the one
 * before is lost: write it down first, with `toScript()`.
 */
export function replace(module: BufferSource | WebAssembly.Module): void {
  replaceSync(module);
}

/**
 * Instantiates a module asynchronously, and returns a function that puts it in place as {@link replace} does. Use it in browsers: Chromium
 * instantiates no module over 8 MB synchronously. Worlds keep working until that function is called; a second call does nothing.
 *
 * @throws What the engine throws where the module cannot be compiled or instantiated.
 */
export async function prepareReplace(module: BufferSource | WebAssembly.Module): Promise<() => void> {
  const compiled = module instanceof WebAssembly.Module ? module : await WebAssembly.compile(module);
  let instance: WebAssembly.Instance | undefined = await instantiate(compiled);
  return () => {
    if (instance) replaceSync(compiled, instance);
    instance = undefined;
  };
}
