/** A search for faults under which a scenario fails. */
import { stderr } from "node:process";
import { ArgumentError } from "../error.js";
import { checkCount } from "../instance.js";
import type { Fault } from "../sim/guest.js";
import { raw, toInbox } from "../sim/wasm.js";
import { MILLISECOND, type World, ask, shown } from "../sim/world.js";
import { STORM_JOBS, STORM_SEEDS } from "./defaults.js";
import { readClock } from "./listener.js";
import { type Failure, NoFaultsError, type RunLimits, jobsOf, runScenario, warnOfMissingCommands } from "./runs.js";
import { type Scenario, Servers, type ServersOptions, type System } from "./servers.js";

/** How to search, and the settings of the worlds. With `seed`, every run has that seed. */
export type StormOptions = ServersOptions &
  RunLimits & {
    /** Whether each even seed gets one of a drill's incidents, in place of its faults. */
    readonly incidents?: boolean;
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

/** A run that the simulator's search asks for. */
interface PlannedRun {
  readonly id: number;
  readonly seed: number;
  readonly faults: readonly Fault[];
}

/** A finished run. Its world is not freed yet. */
interface Run extends PlannedRun {
  readonly servers: Servers;
  readonly failure: Failure;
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
export async function storm(
  system: System,
  scenario: Scenario,
  options: StormOptions = {},
): Promise<Trouble | undefined> {
  const {
    seed: onlySeed,
    seeds = STORM_SEEDS,
    jobs,
    progress = printProgress,
    summary,
    timeout,
    strict,
    incidents = false,
    ...settings
  } = options;
  if (!(seeds >= 1)) throw new ArgumentError(`seeds must be at least 1, found ${String(seeds)}`);
  if (typeof incidents !== "boolean") throw new ArgumentError("a storm's option incidents must be true or false");
  const [workers, limits, start] = [
    jobsOf({ ...settings, jobs, timeout }, STORM_JOBS),
    { timeout, strict },
    readClock(),
  ];
  const attempt = async (run: PlannedRun): Promise<Run> => {
    const servers = await Servers.start(system, { ...settings, seed: run.seed });
    for (const [after, action] of run.faults.flat()) servers.after(after, action);
    return { ...run, servers, failure: await runScenario(servers, scenario, limits, run.faults.length) };
  };
  if (onlySeed !== undefined) checkCount(Number(onlySeed), "seed");
  const probe = await attempt({ id: 0, seed: 1, faults: [] });
  if (probe.failure) return troubleOf(probe, true);
  limits.timeout ??= `${String(raw.search_timeout((readClock() - start) * MILLISECOND))}us` as RunLimits["timeout"];
  const { world } = probe.servers;
  ask(() => {
    raw.search_start(world.raw, seeds, onlySeed === undefined ? undefined : Number(onlySeed), incidents);
  });
  const failures = await performRuns(world, attempt, workers, progress);
  const verdict = shown<Verdict>(() => {
    raw.search_verdict(world.raw);
  });
  if (verdict.kind !== "failed") warnOfMissingCommands(world);
  world.free();
  if (verdict.kind === "failed")
    return failures.filter(({ id }) => id === verdict.id).map((run) => troubleOf(run, verdict.recurred))[0];
  if (verdict.kind === "no_faults") throw new NoFaultsError("no_faults", verdict.message);
  if (summary) summary(verdict.runs, Object.fromEntries(verdict.faults));
  else stderr.write(`${verdict.summary}\n`);
  return undefined;
}

/** Performs the runs of the search that `probe` holds, `jobs` at a time, until it has a verdict. Returns the failed ones. */
async function performRuns(
  probe: World,
  attempt: (run: PlannedRun) => Promise<Run>,
  jobs: number,
  progress: typeof printProgress,
): Promise<Run[]> {
  const failures: Run[] = [];
  const nextRun = (): PlannedRun | null =>
    shown(() => {
      raw.search_next_run(probe.raw);
    });
  const running = new Map<number, Promise<Run>>();
  for (;;) {
    for (let planned; running.size < jobs && (planned = nextRun());) running.set(planned.id, attempt(planned));
    if (running.size === 0) return failures;
    const run = await Promise.race(running.values());
    running.delete(run.id);
    const counts = shown<[number, number] | null>(() => {
      raw.search_finished(probe.raw, run.id, run.servers.world.raw, run.faults.length, run.failure !== undefined);
    });
    if (counts) progress(...counts);
    if (run.failure) failures.push(run);
    else run.servers.world.free();
  }
}

function troubleOf({ seed, faults: planned, servers, failure }: Run, recurred: boolean): Trouble {
  const error = failure?.error;
  const faults = shown<Fault[]>(() => {
    raw.applied_faults(servers.world.raw, planned.length);
  });
  const input = `${servers.report()}\0${String(error)}`;
  const report = shown<string>(() => {
    raw.storm_report(toInbox(input), seed, faults.length > 0, recurred);
  });
  return { seed, faults, error, script: servers.world.toScript(), report, recurred };
}

function printProgress(done: number, seeds: number): void {
  if (stderr.isTTY) stderr.write(`storm ${String(done)} of ${String(seeds)}\r`);
}
