/** Runs a scenario once for each named incident. */
import { mkdtempSync, rmdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { env, stderr } from "node:process";
import { QuorateError } from "../error.js";
import { raw, toInbox } from "../sim/wasm.js";
import { type World, ask, shown, simError } from "../sim/world.js";
import {
  type Failure,
  NoFaultsError,
  type RunLimits,
  jobsOf,
  optionalText,
  runScenario,
  warnOfMissingCommands,
} from "./runs.js";
import { type Scenario, Servers, type ServersOptions, type System } from "./servers.js";

/** How to run a drill, and the settings of its worlds. */
export type DrillOptions = ServersOptions &
  RunLimits & {
    /** The names of the incidents to run, instead of all. */
    readonly incidents?: readonly string[];
    /** The names of incidents to leave out. */
    readonly skip?: readonly string[];
    /** The number of runs at a time, on this thread. The default is all, or 1 with fixed ports. */
    readonly jobs?: number;
  };

/** The result of one incident. */
export interface DrillRow {
  /** The incident's name. */
  readonly incident: string;
  /** Inconclusive if the run was not judged, or the incident does not apply. */
  readonly verdict: "passed" | "failed" | "inconclusive";
  /** The longest time for which one of the scenario's activities did not work, if all worked again. */
  readonly recoveryMs: number | null;
  /** The number of acknowledged writes that were lost. Only Redis writes are counted. */
  readonly lost: number | null;
  /** The number of Redis writes that seem to have run twice. */
  readonly repeated: number | null;
  /** What the scenario did. Empty if it passed. */
  readonly explanation: string;
  /** How the run failed, if it did. */
  readonly failure: string | null;
  /** The option that repeats a failed run. */
  readonly repeat: string | null;
  /** The servers' report of a failed run. */
  readonly report: string | null;
  /** False if the incident cannot affect this scenario. The row is then inconclusive, but the drill can pass. */
  readonly applies?: boolean;
  /** What gives an inconclusive run a verdict. */
  readonly remedy?: string | null;
}

/** A scenario has failed an incident. `code` is `drill_failed`, the message is the table, and `cause` is the first exception. */
export class DrillError extends QuorateError {
  /** The results of all incidents. */
  rows: readonly DrillRow[] = [];
}

Object.defineProperty(DrillError.prototype, "name", { value: "DrillError", configurable: true, writable: true });

/** The part of `node:test`'s context that {@link withDrill} uses. */
export interface DrillContext {
  /** Runs a subtest. */
  test(name: string, options: { skip: string | false }, run: () => void): Promise<unknown>;
  /** Adds a line to the test's output. */
  diagnostic(message: string): void;
}

interface Run {
  readonly row: DrillRow;
  readonly text: string;
  readonly failure: Failure;
}

/**
 * Runs a scenario without faults, and then once for each incident. Prints the table, and returns its rows. For a verdict on every incident, the scenario should
 * keep working for a minute.
 *
 * @throws {DrillError} if an incident fails.
 * @throws {NoFaultsError} if an incident that applies was not judged, or none applies.
 */
export async function drill(system: System, scenario: Scenario, options: DrillOptions = {}): Promise<DrillRow[]> {
  const { runs, verdict, table } = await perform(system, scenario, options);
  const rows = runs.map(({ row }) => row);
  if (verdict === "failed")
    throw Object.assign(new DrillError("drill_failed", table), {
      rows,
      cause: runs.find(({ failure }) => failure)?.failure?.error,
    });
  if (verdict === "inconclusive") throw new NoFaultsError("no_faults", table);
  stderr.write(`${table}\n`);
  return rows;
}

/** Returns the body of a test for `node:test`, with a subtest for each incident of a {@link drill}. One that does not apply is skipped, and one that was not judged fails. In Jest, it is one test. */
export function withDrill(
  system: System,
  scenario: Scenario,
  options: DrillOptions = {},
): (context?: DrillContext) => Promise<void> {
  // Jest would take a declared parameter for a `done` callback.
  return async (...[context]) => {
    if (context === undefined) return void (await drill(system, scenario, options));
    const { runs, table } = await perform(system, scenario, options);
    if (!runs.some(({ row }) => row.applies)) throw new NoFaultsError("no_faults", table);
    for (const { row, text, failure } of runs) {
      await context.test(row.incident, { skip: !row.applies && `does not apply: ${row.explanation}` }, () => {
        if (row.verdict === "failed") throw new Error(text, { cause: failure?.error });
        if (row.verdict === "inconclusive" && row.applies) throw new NoFaultsError("no_faults", text);
      });
    }
    for (const line of table.split("\n\n").at(-1)?.split("\n") ?? []) context.diagnostic(line);
  };
}

async function perform(
  system: System,
  scenario: Scenario,
  options: DrillOptions,
): Promise<{ runs: Run[]; verdict: DrillRow["verdict"]; table: string }> {
  const { incidents = [], skip = [], jobs, timeout, strict, ...settings } = options;
  const selection = [system, incidents, skip].flat().join("\0");
  if (!ask(() => raw.drill_select(toInbox(selection), [incidents].flat().length))) throw simError();
  const names = shown<string[]>(() => undefined);
  const workers = jobsOf({ ...settings, jobs, timeout }, Infinity);
  const probe = await runProbe(await Servers.start(system, settings), scenario, { timeout, strict });
  const planned = shown<[string, number][]>(() => {
    raw.drill_schedule(probe.raw, toInbox(names.join("\0")));
  });
  const failures = new Map<string, Failure>();
  const waiting = planned.values();
  let done = 0;
  const work = async (): Promise<void> => {
    for (const [name, index] of waiting) {
      const servers = await Servers.start(system, settings);
      ask(() => {
        raw.drill_plan(probe.raw, servers.world.raw, toInbox(name), index);
      });
      const failure = await runScenario(servers, scenario, { timeout, strict });
      judge(probe, servers.world, name, failure);
      failures.set(name, failures.get(name) ?? failure);
      if (stderr.isTTY) stderr.write(`drill ${String(++done)} of ${String(planned.length)}\r`);
    }
  };
  await Promise.all(Array.from({ length: Math.min(workers, planned.length) }, work));
  const [verdict, table, rows] = shown<[DrillRow["verdict"], string, [DrillRow, string][]]>(() => {
    raw.drill_summary(probe.raw);
  });
  return { runs: rows.map(([row, text]) => ({ row, text, failure: failures.get(row.incident) })), verdict, table };
}

/** Performs the run without faults. Its world then holds the drill. */
async function runProbe(servers: Servers, scenario: Scenario, limits: RunLimits): Promise<World> {
  const failure = await runScenario(servers, scenario, limits);
  if (failure)
    throw new Error(`the scenario fails without any fault: ${String(failure.error)}\n${servers.report()}`, {
      cause: failure.error,
    });
  warnOfMissingCommands(servers.world);
  const reason = optionalText(raw.drill_start, servers.world);
  if (reason) throw new NoFaultsError("no_faults", reason);
  return servers.world;
}

function judge(probe: World, world: World, name: string, failure: Failure): void {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  const path = join(folder, "run.txt");
  const input = [
    `{ incidents: ["${name}"] }`,
    path,
    env["QUORATE_LAB"] ?? "",
    ...(failure ? [String(failure.error)] : []),
  ];
  const namesScript = shown<boolean>(() => {
    raw.drill_finished(probe.raw, world.raw, toInbox(input.join("\0")));
  });
  if (namesScript) writeFileSync(path, world.toScript());
  else rmdirSync(folder);
}
