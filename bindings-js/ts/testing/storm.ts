/** A search for faults under which a scenario fails. */
import { emitWarning, stderr } from "node:process";
import { ArgumentError, QuorateError } from "../error.js";
import type { Fault } from "../sim/guest.js";
import type { World } from "../sim/world.js";
import { type Scenario, Servers, type ServersOptions, type System } from "./servers.js";

/** How to search, and the settings of the worlds. With `seed`, only that seed is run. */
export type StormOptions = ServersOptions & {
  /** The number of runs. Default 1000. */
  readonly seeds?: number;
  /** The number of runs at a time, on this thread. Default 8, or 1 with fixed ports. */
  readonly jobs?: number;
  /** Called after each run. The default writes to a terminal. */
  readonly progress?: (done: number, seeds: number) => void;
  /** Called after a storm that passed, with the number of each kind of fault that took effect. The default writes to stderr. */
  readonly summary?: (runs: number, faults: Readonly<Record<string, number>>) => void;
};

/** A run that failed. */
export interface Trouble {
  /** Pass it to {@link storm} as `seed` to repeat the run. */
  readonly seed: number;
  /** Without any one of them, the scenario passed. */
  readonly faults: readonly Fault[];
  /** What the scenario threw. */
  readonly error: unknown;
  /** Repeats the run without the program. */
  readonly script: string;
  readonly report: string;
}

/** A storm proved nothing, because no fault took effect while its scenario was running. `code` is `no_faults`. */
export class NoFaultsError extends QuorateError {}

// The name is a string, so that it survives a minifier.
Object.defineProperty(NoFaultsError.prototype, "name", { value: "NoFaultsError", configurable: true, writable: true });

/** A finished run. Its world is not freed yet. */
interface Run {
  readonly seed: number;
  readonly planned: readonly Fault[];
  /** The faults that took effect, with the times at which they did. */
  readonly faults: readonly Fault[];
  readonly servers: Servers;
  readonly failure: { readonly error: unknown } | undefined;
}

type Attempt = (seed: number, planned: readonly Fault[]) => Promise<Run>;

/**
 * Runs a scenario under random faults, once for each seed, until it throws. Returns that run, without the faults that it does not need.
 *
 * A first run without faults shows when and where the scenario uses the servers, and the faults aim at that.
 *
 * @throws {NoFaultsError} if no fault took effect.
 */
export async function storm(system: System, scenario: Scenario, options: StormOptions = {}): Promise<Trouble | undefined> {
  const hasFixedPorts = Array.isArray(options.ports) && options.ports.some(Boolean);
  const { seeds = 1000, seed, jobs = hasFixedPorts ? 1 : 8, progress = printProgress, summary = printSummary, ...settings } = options;
  if (!(seeds >= 1 && jobs >= 1)) throw new ArgumentError(`seeds and jobs must be at least 1, found ${String(seeds)} and ${String(jobs)}`);
  if (hasFixedPorts && jobs > 1) throw new ArgumentError("runs on fixed ports need jobs to be 1");
  const [first, count] = seed === undefined ? [1, Math.floor(seeds)] : [Number(seed), 1];
  const attempt: Attempt = async (seed, planned) => runScenario(await Servers.start(system, { ...settings, seed }), scenario, seed, planned);
  const probe = await attempt(1, []);
  if (probe.failure) return troubleOf(probe);
  const { world } = probe.servers;
  if (!world.toScript().includes("guest 1 connect")) emitWarning("the scenario never connected to the simulated servers");

  const kinds: Record<string, number> = {};
  const failures: Run[] = [];
  let [started, done] = [0, 0];
  const work = async (): Promise<void> => {
    while (started < count && failures.length === 0) {
      const seed = first + started++;
      const run = await attempt(seed, world.aimedFaults(seed));
      progress(++done, count);
      for (const kind of run.faults.map(kindOf)) kinds[kind] = (kinds[kind] ?? 0) + 1;
      if (run.failure) failures.push(run);
      else run.servers.world.free();
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, count) }, work));
  world.free();
  const [failed] = failures.sort((a, b) => a.seed - b.seed);
  if (failed) return troubleOf(await shrink(failed, attempt));
  if (Object.keys(kinds).length === 0) throw new NoFaultsError("no_faults", `no fault took effect in ${String(count)} runs: the scenario ended before each of them`);
  summary(count, kinds);
  return undefined;
}

async function runScenario(servers: Servers, scenario: Scenario, seed: number, planned: readonly Fault[]): Promise<Run> {
  let failure: Run["failure"];
  try {
    for (const [after, action] of planned.flat()) servers.after(after, action);
    await scenario(servers);
  } catch (error) {
    failure = { error };
  } finally {
    servers.close();
  }
  return { seed, planned, faults: appliedFaults(servers.world, planned.length), servers, failure };
}

/** Returns those of the first `count` planned faults that took effect. The scenario's own plans follow them. */
function appliedFaults(world: World, count: number): Fault[] {
  const plans = world.plans();
  const pairs = Array.from({ length: count }, (_, index) => plans.slice(2 * index, 2 * index + 2)).filter(([start]) => start?.applied);
  return pairs.map((pair): Fault => pair.map(({ after, action }) => [after ?? 0, action])).sort((a, b) => (a[0]?.[0] ?? 0) - (b[0]?.[0] ?? 0));
}

/** Removes faults one at a time, as long as the scenario still fails. */
async function shrink(failed: Run, attempt: Attempt): Promise<Run> {
  for (const index of failed.planned.keys()) {
    const run = await attempt(failed.seed, failed.planned.filter((_, other) => other !== index));
    if (run.failure) return shrink(run, attempt);
    run.servers.world.free();
  }
  return failed;
}

function troubleOf({ seed, faults, servers, failure }: Run): Trouble {
  const error = failure?.error;
  const remark = faults.length === 0 ? "The scenario fails without any fault.\n" : "";
  const report = `seed ${String(seed)}: ${String(error)}\n${remark}${servers.report()}\nrepeat it: storm(..., { seed: ${String(seed)} })`;
  return { seed, faults, error, script: servers.world.toScript(), report };
}

function kindOf([start]: Fault): string {
  return start?.[1].split(" ")[0] ?? "";
}

function printProgress(done: number, seeds: number): void {
  if (stderr.isTTY) stderr.write(`storm ${String(done)} of ${String(seeds)}\r`);
}

function printSummary(runs: number, faults: Readonly<Record<string, number>>): void {
  const kinds = Object.entries(faults).map(([kind, count]) => `${String(count)} ${kind}`);
  stderr.write(`storm: ${String(runs)} runs passed. Faults that took effect: ${kinds.join(", ")}\n`);
}
