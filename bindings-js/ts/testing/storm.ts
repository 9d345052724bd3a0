/** A search for faults under which a scenario fails. */
import { emitWarning, stderr } from "node:process";
import { ArgumentError, QuorateError } from "../error.js";
import { checkCount } from "../instance.js";
import type { Fault } from "../sim/guest.js";
import { raw } from "../sim/wasm.js";
import { type World, ask, shown } from "../sim/world.js";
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

/** A run that the simulator's search asks for. */
interface PlannedRun {
  readonly id: number;
  readonly seed: number;
  readonly faults: readonly Fault[];
}

/** A finished run. Its world is not freed yet. */
interface Run extends PlannedRun {
  readonly servers: Servers;
  readonly failure: { readonly error: unknown } | undefined;
}

type Verdict =
  | { readonly kind: "passed"; readonly runs: number; readonly faults: [string, number][]; readonly summary: string }
  | { readonly kind: "failed"; readonly id: number; readonly recurred: boolean }
  | { readonly kind: "no_faults"; readonly message: string };

/**
 * Runs a scenario under random faults, once for each seed, until it throws. Returns that run, without the faults that it does not need.
 *
 * A first run without faults shows when and where the scenario uses the servers, and the faults aim at that.
 *
 * @throws {NoFaultsError} if no fault took effect, or if none of the scenario's commands succeeded.
 */
export async function storm(system: System, scenario: Scenario, options: StormOptions = {}): Promise<Trouble | undefined> {
  const hasFixedPorts = Array.isArray(options.ports) && options.ports.some(Boolean);
  const { seed: onlySeed, seeds = 1000, jobs = hasFixedPorts ? 1 : 8, progress = printProgress, summary, ...settings } = options;
  if (!(seeds >= 1 && jobs >= 1)) throw new ArgumentError(`seeds and jobs must be at least 1, found ${String(seeds)} and ${String(jobs)}`);
  if (hasFixedPorts && jobs > 1) throw new ArgumentError("runs on fixed ports need jobs to be 1");
  const attempt = async (run: PlannedRun): Promise<Run> => runScenario(await Servers.start(system, { ...settings, seed: run.seed }), scenario, run);
  if (onlySeed !== undefined) checkCount(Number(onlySeed), "seed");
  const probe = await attempt({ id: 0, seed: 1, faults: [] });
  if (probe.failure) return troubleOf(probe, true);
  const { world } = probe.servers;
  ask(() => {
    raw.search_start(world.raw, seeds, onlySeed === undefined ? undefined : Number(onlySeed));
  });
  const failures = await performRuns(world, attempt, Math.min(jobs, seeds), progress);
  const [verdict, warning] = shown<[Verdict, string | null]>(() => {
    raw.search_verdict(world.raw);
  });
  world.free();
  if (verdict.kind === "failed") return failures.filter(({ id }) => id === verdict.id).map((run) => troubleOf(run, verdict.recurred))[0];
  if (warning) emitWarning(warning);
  if (verdict.kind === "no_faults") throw new NoFaultsError("no_faults", verdict.message);
  if (summary) summary(verdict.runs, Object.fromEntries(verdict.faults));
  else stderr.write(`${verdict.summary}\n`);
  return undefined;
}

/** Performs the runs of the search that `probe` holds, `jobs` at a time, until it has a verdict. Returns the failed ones. */
async function performRuns(probe: World, attempt: (run: PlannedRun) => Promise<Run>, jobs: number, progress: typeof printProgress): Promise<Run[]> {
  const failures: Run[] = [];
  const nextRun = (): PlannedRun | null =>
    shown(() => {
      raw.search_next_run(probe.raw);
    });
  // Shrinking has one run at a time, so the last worker that is left does it.
  const work = async (): Promise<void> => {
    for (let planned = nextRun(); planned; planned = nextRun()) {
      const run = await attempt(planned);
      const counts = shown<[number, number] | null>(() => {
        raw.search_finished(probe.raw, run.id, run.servers.world.raw, run.faults.length, run.failure !== undefined);
      });
      if (counts) progress(...counts);
      if (run.failure) failures.push(run);
      else run.servers.world.free();
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
  return failures;
}

async function runScenario(servers: Servers, scenario: Scenario, run: PlannedRun): Promise<Run> {
  let failure: Run["failure"];
  let result: unknown;
  try {
    for (const [after, action] of run.faults.flat()) servers.after(after, action);
    result = await scenario(servers);
  } catch (error) {
    failure = { error };
  } finally {
    servers.close();
  }
  if (Object.prototype.toString.call(result).endsWith("Generator]")) throw new ArgumentError("a scenario must not be a generator");
  return { ...run, servers, failure };
}

function troubleOf({ seed, faults: planned, servers, failure }: Run, recurred: boolean): Trouble {
  const error = failure?.error;
  const faults = shown<Fault[]>(() => {
    raw.applied_faults(servers.world.raw, planned.length);
  });
  const remark = shown<string>(() => {
    raw.search_remark(faults.length > 0, recurred);
  });
  const report = `seed ${String(seed)}: ${String(error)}\n${remark}${servers.report()}\nrepeat it: storm(..., { seed: ${String(seed)} })`;
  return { seed, faults, error, script: servers.world.toScript(), report, recurred };
}

function printProgress(done: number, seeds: number): void {
  if (stderr.isTTY) stderr.write(`storm ${String(done)} of ${String(seeds)}\r`);
}
