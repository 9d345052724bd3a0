/**
 * The modules of Node that are slow to import. An import reads every property of a module, which loads its optional
 * parts. For `node:process`, it also opens the three standard streams.
 */
import { createRequire } from "node:module";
import type * as Net from "node:net";
import type * as PerfHooks from "node:perf_hooks";
import type * as Tls from "node:tls";

const loadBuiltin = createRequire("/");

export const net = loadBuiltin("node:net") as typeof Net;
export const { performance } = loadBuiltin("node:perf_hooks") as typeof PerfHooks;
export const process = loadBuiltin("node:process") as NodeJS.Process;
export const { nextTick } = process;

let tls: typeof Tls | undefined;

/** Returns `node:tls`. It is loaded on first use, because it brings `node:crypto` along. */
export function loadTls(): typeof Tls {
  return (tls ??= loadBuiltin("node:tls") as typeof Tls);
}
