/** A search for faults under which a scenario fails. */
import { emitWarning, stderr } from "node:process";
import { ArgumentError, QuorateError } from "../error.js";
import type { Fault } from "../sim/guest.js";
import type { World } from "../sim/world.js";
import { type Scenario, Servers, type ServersOptions, type System } from "./servers.js";

/** How to search, and the settings of the worlds. With `seed`, every run has that seed. */
export type StormOptions = ServersOptions & {
  /** The number of runs. Default 1000. With `seed`, there are at most ten. */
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
  /** Whether the scenario failed again under these faults. If not, they may not be the cause. */
  readonly recurred: boolean;
}

/** A storm proved nothing, because no fault took effect while its scenario was using the servers. `code` is `no_faults`. */
export class NoFaultsError extends QuorateError {}

// The name is a string, so that it survives a minifier.
Object.defineProperty(NoFaultsError.prototype, "name", { value: "NoFaultsError", configurable: true, writable: true });

// A program's timing varies, so a failure may need several runs to show again.
const RERUNS = 10;
const CONFIRMATIONS = 3;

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
 * @throws {NoFaultsError} if no fault took effect, or if none of the scenario's commands succeeded.
 */
export async function storm(system: System, scenario: Scenario, options: StormOptions = {}): Promise<Trouble | undefined> {
  const hasFixedPorts = Array.isArray(options.ports) && options.ports.some(Boolean);
  const { seed: onlySeed, seeds = 1000, jobs = hasFixedPorts ? 1 : 8, progress = printProgress, summary = printSummary, ...settings } = options;
  if (!(seeds >= 1 && jobs >= 1)) throw new ArgumentError(`seeds and jobs must be at least 1, found ${String(seeds)} and ${String(jobs)}`);
  if (hasFixedPorts && jobs > 1) throw new ArgumentError("runs on fixed ports need jobs to be 1");
  const count = Math.floor(onlySeed === undefined ? seeds : Math.min(seeds, RERUNS));
  const attempt: Attempt = async (seed, planned) => runScenario(await Servers.start(system, { ...settings, seed }), scenario, seed, planned);
  const probe = await attempt(1, []);
  if (probe.failure) return troubleOf(probe, true);
  const { world } = probe.servers;

  const kinds: Record<string, number> = {};
  const failures: Run[] = [];
  let [started, done] = [0, 0];
  const work = async (): Promise<void> => {
    while (started < count && failures.length === 0) {
      started++;
      const seed = Number(onlySeed ?? started);
      const run = await attempt(seed, world.aimedFaults(seed));
      progress(++done, count);
      for (const kind of run.faults.map(kindOf)) kinds[kind] = (kinds[kind] ?? 0) + 1;
      if (run.failure) failures.push(run);
      else run.servers.world.free();
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, count) }, work));
  const [isServed, { unsupported }, probeReport] = [world.hasServedGuests(), world.findings(), world.guestReport()];
  world.free();
  const [failed] = failures.sort((a, b) => a.seed - b.seed);
  if (failed) {
    const smallest = await shrink(failed, attempt);
    return troubleOf(smallest, await recurs(smallest, attempt));
  }
  if (!isServed) throw new NoFaultsError("no_faults", `none of the scenario's commands succeeded, even without faults\n${probeReport}`.trim());
  if (unsupported.length > 0) emitWarning(`the scenario uses commands that the simulator lacks: ${unsupported.join(", ")}`);
  if (Object.keys(kinds).length === 0) throw new NoFaultsError("no_faults", `no fault took effect in ${String(count)} runs: the scenario ended before each of them`);
  summary(count, kinds);
  return undefined;
}

async function runScenario(servers: Servers, scenario: Scenario, seed: number, planned: readonly Fault[]): Promise<Run> {
  let failure: Run["failure"];
  let result: unknown;
  try {
    for (const [after, action] of planned.flat()) servers.after(after, action);
    result = await scenario(servers);
  } catch (error) {
    failure = { error };
  } finally {
    servers.close();
  }
  if (Object.prototype.toString.call(result).endsWith("Generator]")) throw new ArgumentError("a scenario must not be a generator");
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

async function recurs({ seed, planned }: Run, attempt: Attempt): Promise<boolean> {
  for (let tries = 0; tries < CONFIRMATIONS; tries++) {
    const { servers, failure } = await attempt(seed, planned);
    servers.world.free();
    if (failure) return true;
  }
  return false;
}

function troubleOf({ seed, faults, servers, failure }: Run, recurred: boolean): Trouble {
  const error = failure?.error;
  let remark = faults.length === 0 ? "The scenario fails without any fault.\n" : "";
  if (!recurred) remark = `The failure did not recur in ${String(CONFIRMATIONS)} more runs, so the faults may not be its cause.\n`;
  const report = `seed ${String(seed)}: ${String(error)}\n${remark}${servers.report()}\nrepeat it: storm(..., { seed: ${String(seed)} })`;
  return { seed, faults, error, script: servers.world.toScript(), report, recurred };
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
