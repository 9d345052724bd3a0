/** One run of a scenario in a drill or a storm. */
import { emitWarning } from "node:process";
import { ArgumentError, QuorateError } from "../error.js";
import { raw } from "../sim/wasm.js";
import { type Duration, MILLISECOND, type World, shown } from "../sim/world.js";
import { clearTimeout, readClock, setTimeout } from "./listener.js";
import { type Scenario, type Servers, checkRun, microseconds } from "./servers.js";

const POLL_MS = 200;

/** The options that fail a run whose scenario has thrown nothing. */
export interface RunLimits {
  /**
   * The real time after which a run fails, such as `"30s"`. In a drill, the default is 300 seconds, or 75 without a recovery. In a storm, it is a minute
   * plus ten times the first run's time.
   */
  readonly timeout?: Exclude<Duration, number> | undefined;
  /** Whether a lost or repeated Redis write fails a run. */
  readonly strict?: boolean | undefined;
}

/** A drill left an incident unjudged, or no fault of a storm took effect while its scenario was using the servers. `code` is `no_faults`. */
export class NoFaultsError extends QuorateError {}

// The name is a string, so that it survives a minifier.
Object.defineProperty(NoFaultsError.prototype, "name", { value: "NoFaultsError", configurable: true, writable: true });

/** @internal */
export type Failure = { readonly error: unknown } | undefined;

/**
 * Checks the options that drills and storms share, and returns the number of runs at a time.
 *
 * @internal
 */
export function jobsOf(
  { ports, jobs, timeout }: RunLimits & { ports?: readonly number[]; jobs?: number | undefined },
  usual: number,
): number {
  if (timeout !== undefined && typeof timeout !== "string")
    throw new ArgumentError(`timeout needs a unit, as in "30s", found ${String(timeout)}`);
  const limit = timeout === undefined ? undefined : microseconds(timeout);
  const count = shown<number | string>(() => {
    raw.concurrent_runs(jobs, usual, Array.isArray(ports) && ports.some(Boolean), limit);
  });
  if (typeof count === "string") throw new ArgumentError(count);
  return count;
}

/**
 * Runs a scenario, and closes its servers. `faults` is the number that a storm has planned.
 *
 * @internal
 */
export async function runScenario(
  servers: Servers,
  scenario: Scenario,
  { timeout, strict = false }: RunLimits,
  faults = 0,
): Promise<Failure> {
  const [start, limit] = [readClock(), timeout === undefined ? undefined : microseconds(timeout)];
  let timer: ReturnType<typeof setTimeout> | undefined;
  const hang = new Promise((_, reject) => {
    const check = (): void => {
      const reason = shown<string | null>(() => {
        raw.overdue_run(servers.world.raw, (readClock() - start) * MILLISECOND, limit);
      });
      if (reason) reject(new Error(reason));
      else timer = setTimeout(check, POLL_MS);
    };
    check();
  });
  let result: unknown;
  try {
    result = await Promise.race([scenario(servers), hang]);
    checkRun(servers, faults, strict);
  } catch (error) {
    return { error };
  } finally {
    clearTimeout(timer);
    servers.close();
  }
  if (Object.prototype.toString.call(result).endsWith("Generator]"))
    throw new ArgumentError("a scenario must not be a generator");
  return undefined;
}

/** @internal */
export function warnOfMissingCommands(probe: World): void {
  const warning = optionalText(raw.unsupported_warning, probe);
  if (warning) emitWarning(warning);
}

/** @internal */
export function optionalText(write: (world: World["raw"]) => void, world: World): string | null {
  return shown(() => {
    write(world.raw);
  });
}
