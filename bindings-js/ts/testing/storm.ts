/** A search for faults under which a scenario fails. */
import { stderr } from "node:process";
import { ArgumentError } from "../error.js";
import type { Fault } from "../sim/guest.js";
import { type Scenario, Servers, type ServersOptions, type System } from "./servers.js";

/** How to search, and the settings of the worlds. */
export type StormOptions = ServersOptions & {
  /** How many storms are tried. Default 1000. */
  readonly seeds?: number;
  /** How many run at a time, on this thread. Default 8. */
  readonly jobs?: number;
  /** Is told after each. The default writes to a terminal. */
  readonly progress?: (done: number, seeds: number) => void;
};

/** A run that failed. */
export interface Trouble {
  readonly seed: number;
  /** Without any one of them, the scenario passed. */
  readonly faults: readonly Fault[];
  /** What the scenario threw. */
  readonly error: unknown;
  /** Repeats the run without the program. */
  readonly script: string;
  readonly report: string;
}

/** Runs a scenario under storms until it throws, and leaves out the faults that it does not need for that. */
export async function storm(system: System, scenario: Scenario, options: StormOptions = {}): Promise<Trouble | undefined> {
  const { seeds = 1000, jobs = 8, progress = count, ...settings } = options;
  if (!(seeds >= 1 && jobs >= 1)) throw new ArgumentError(`seeds and jobs must be at least 1, found ${seeds} and ${jobs}`);
  const attempt = async (seed: number, chosen?: readonly Fault[]) => {
    const servers = await Servers.start(system, { ...settings, seed });
    const faults = chosen ?? servers.world.faults(seed);
    try {
      for (const [after, action] of faults.flat()) servers.after(after, action);
      await scenario(servers);
    } catch (error) {
      return { seed, faults, error, servers };
    } finally {
      servers.close();
    }
    servers.world.free();
    return undefined;
  };
  let [next, done] = [1, 0];
  const work = async () => {
    while (next <= seeds) {
      const failed = await attempt(next++);
      progress(++done, seeds);
      if (failed) return (next = Infinity), [failed];
    }
    return [];
  };
  const [first] = (await Promise.all(Array.from({ length: Math.min(jobs, seeds) }, work))).flat().sort((a, b) => a.seed - b.seed);
  if (!first) return undefined;
  let least = first;
  for (let place = 0; place < least.faults.length; place++) {
    const fewer = await attempt(least.seed, least.faults.filter((_, other) => other !== place));
    if (fewer) [least, place] = [fewer, -1];
  }
  const { servers, ...trouble } = least;
  return { ...trouble, script: servers.world.toScript(), report: `seed ${least.seed}: ${least.error}\n${servers.report()}` };
}

function count(done: number, seeds: number): void {
  if (stderr.isTTY) stderr.write(`storm ${done} of ${seeds}\r`);
}
