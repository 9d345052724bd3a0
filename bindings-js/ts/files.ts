/**
 * Reads the WebAssembly from the package's files, which is much faster than unpacking the embedded copies.
 *
 * The manifest selects this module under the condition `node-addons`, which Node sets and bundlers do not. A tracer such
 * as `@vercel/nft` does not set it either, and deploys the embedded copy without the file. So the module for the
 * condition `node` refers to this one, and this one falls back to the embedded copy.
 */
import type * as Fs from "node:fs";
import type * as Modules from "node:module";

/** Importing `node:fs` would load its promises and streams. */
declare const process: {
  getBuiltinModule(name: "node:fs"): typeof Fs;
  getBuiltinModule(name: "node:module"): typeof Modules;
};

type Source = () => BufferSource | WebAssembly.Module;

export const client = sourceOf("client");
export const cluster = sourceOf("cluster");
export const gateway = sourceOf("gateway");
export const node = sourceOf("node");
export const quorate = sourceOf("quorate");
export const raft = sourceOf("raft");
export const revision = sourceOf("revision");
export const sentinel = sourceOf("sentinel");
export const sim = sourceOf("sim");
export const trace = sourceOf("trace");

function sourceOf(name: string): Source {
  return () => {
    try {
      // A bundler or a tracer would take `new URL(path, import.meta.url)` for a reference to all of the files.
      const url = new URL(import.meta.url.replace(/\/files\.js(\?.*)?$/, `/${name}.wasm`));
      return process.getBuiltinModule("node:fs").readFileSync(url);
    } catch {
      const load = process.getBuiltinModule("node:module").createRequire(import.meta.url);
      return (load(`./embedded/${name}.js`) as Record<string, Source>)[name]!();
    }
  };
}
