/** Runs the worlds of a sweep, beside the page. */
import { init } from "quorate/sim/slim";
import { SWEEPS, type Sweep, type SweepName } from "./sweeps.js";

export interface Order {
  readonly name: SweepName;
  /** How many worlds there are for each value. */
  readonly seeds: number;
  readonly module: WebAssembly.Module;
}

/** What came out so far: a sum and a count for each value. */
export interface Found {
  readonly done: number;
  readonly sums: readonly number[];
  readonly counts: readonly number[];
}

/** How often it says how far it is, in milliseconds. */
const NEWS = 100;

self.onmessage = async ({ data: { name, seeds, module } }: MessageEvent<Order>) => {
  await init(module);
  const sweep: Sweep = SWEEPS[name];
  const [sums, counts] = [sweep.values.map(() => 0), sweep.values.map(() => 0)];
  let said = performance.now();
  for (let seed = 1; seed <= seeds; seed++) {
    sweep.values.forEach((value, at) => {
      const found = sweep.measure(sweep.setting, value, seed);
      if (found === undefined) return;
      sums[at]! += found;
      counts[at]! += 1;
    });
    if (seed < seeds && performance.now() - said < NEWS) continue;
    said = performance.now();
    self.postMessage({ done: seed, sums, counts } satisfies Found);
  }
};
