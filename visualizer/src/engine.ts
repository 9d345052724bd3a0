/**
 * The engine: the npm package's simulator, in WebAssembly. Worlds of Raft come in a small module, so that the page is there fast; the whole
 * takes its place when another kind is asked for, and a build whose rules can be broken when a tour breaks one.
 */
import { init, prepareReplace } from "quorate/sim/slim";
import raft from "quorate/sim/raft.wasm?url";
import { compile } from "./wasm.js";

/** The modules' URLs, in the order of what they can do. In the npm package a URL contains its module, so the large ones load on demand. */
const MODULES = {
  raft: async () => ({ default: raft }),
  whole: () => import("quorate/sim.wasm?url"),
  broken: () => import("quorate-lab/sim_bg.wasm?url"),
};
export type Engine = keyof typeof MODULES;
const ORDER: readonly Engine[] = ["raft", "whole", "broken"];

/** What holds worlds. They are lost when the module is replaced, so it writes them down and makes them anew. */
export interface Holder {
  readonly needs: Engine;
  save(): void;
  restore(): void;
}

const holders = new Set<Holder>();
let running: Engine | undefined;
let compiled: WebAssembly.Module | undefined;
let turn: Promise<unknown> = Promise.resolve();

/** The kind of a script's world: its first line that says anything. */
export function kindOf(script: string): string {
  return /^[ \t\ufeff]*([^#\s]+)/m.exec(script)?.[1]?.toLowerCase() ?? "";
}

/** Which engine a script needs. */
export function engineOf(script: string): Engine {
  if (/^\s*broken\s/m.test(script)) return "broken";
  return kindOf(script) === "raft" ? "raft" : "whole";
}

/** Whether the machines that run may have a broken rule. */
export function isBroken(): boolean {
  return running === "broken";
}

/** The module that runs, for others that want one of their own. */
export function engineModule(): WebAssembly.Module {
  if (!compiled) throw new Error("no engine runs");
  return compiled;
}

/** Sees to it that a module runs that can do this, then does what needs it. One at a time. */
export function withEngine<T>(needs: Engine, run: () => T | Promise<T>): Promise<T> {
  const next = turn.then(async () => {
    await provide(needs);
    return run();
  });
  turn = next.catch(() => {});
  return next;
}

export function hold(holder: Holder): void {
  holders.add(holder);
}

export function release(holder: Holder): void {
  holders.delete(holder);
}

async function provide(needs: Engine): Promise<void> {
  const wanted = [needs, ...[...holders].map((holder) => holder.needs)].reduce((a, b) => (ORDER.indexOf(a) > ORDER.indexOf(b) ? a : b));
  // The whole can do what the small one does; a build with broken rules is never run for nothing.
  // `init` does nothing, unless the instance trapped.
  if (running === wanted || (running === "whole" && wanted === "raft")) return init(engineModule());
  const { default: url } = await MODULES[wanted]();
  const module = await compile(url);
  const replace = await prepareReplace(module);
  compiled = module;
  // No await from here on: the page must not draw between `save` and `restore`.
  for (const holder of holders) {
    try {
      holder.save();
    } catch {
      // Its worlds were lost with an instance that stopped.
      holders.delete(holder);
    }
  }
  replace();
  running = wanted;
  for (const holder of holders) holder.restore();
}
