/** One run of a scenario in a drill or a storm. */
import { emitWarning } from "node:process";
import { ArgumentError, QuorateError } from "../error.js";
import { raw } from "../sim/wasm.js";
import { type Duration, MILLISECOND, SECOND, type World, shown } from "../sim/world.js";
import { RUN_TIMEOUT_S } from "./defaults.js";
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
  { ports, jobs, timeout }: RunLimits & { ports?: readonly number[]; jobs?: number },
  usual: number,
): number {
  if (timeout !== undefined && typeof timeout !== "string")
    throw new ArgumentError(`timeout needs a unit, as in "30s", found ${String(timeout)}`);
  if (timeout !== undefined) microseconds(timeout);
  const hasFixedPorts = Array.isArray(ports) && ports.some(Boolean);
  const count = jobs ?? (hasFixedPorts ? 1 : usual);
  if (!(count >= 1)) throw new ArgumentError(`jobs must be at least 1, found ${String(count)}`);
  if (hasFixedPorts && count > 1) throw new ArgumentError("runs on fixed ports need jobs to be 1");
  return Math.floor(count);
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
  const [start, limit] = [readClock(), microseconds(timeout ?? RUN_TIMEOUT_S * SECOND)];
  let timer: ReturnType<typeof setTimeout> | undefined;
  const hang = new Promise((_, reject) => {
    const check = (): void => {
      const isLate = readClock() - start > limit / MILLISECOND;
      const reason = isLate
        ? `the scenario did not end within ${String(limit / SECOND)}s`
        : timeout === undefined && optionalText(raw.drill_hang, servers.world);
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
