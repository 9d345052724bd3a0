/**
 * OpenTelemetry spans and metrics, by the semantic conventions for database clients and for Redis.
 *
 * Only command names and error codes are recorded. An error's message is not, since error replies quote arguments.
 */
import type { CommandArgument } from "../argument.js";
import { QuorateError } from "../error.js";
import { ReplyError } from "../resp/value.js";
import { type Attributes, type Peer, Recorder, type TelemetryOptions } from "../telemetry.js";
import * as names from "./constants.js";
import type { Driver } from "./driver.js";
import { warn } from "./listeners.js";
import { commandName, isServerErrorCode } from "./machine.js";
import { CLOSED_GAUGES, type Settings } from "./reports.js";
import type { Script } from "./script.js";

/**
 * Records the operations of one client.
 *
 * @internal
 */
export class Telemetry {
  readonly #driver: Driver;
  readonly #recorder: Recorder;

  constructor(options: TelemetryOptions, { host, port, database }: Settings, driver: Driver) {
    this.#driver = driver;
    this.#recorder = new Recorder(options, {
      attributes: {
        [names.SYSTEM_NAME]: names.SYSTEM,
        [names.NAMESPACE]: String(database),
        [names.SERVER_ADDRESS]: host,
        ...(port > 0 && { [names.SERVER_PORT]: port }),
      },
      prefix: names.STATS_PREFIX,
      gauges: Object.keys(CLOSED_GAUGES),
      stats: () => driver.stats(),
      onClosed: (listener) => driver.onClosed(listener),
      warn,
    });
  }

  /** Records a command. `node` is its server, if the caller chose one. */
  command<T>(argv: readonly CommandArgument[], run: () => Promise<T>, node?: string): Promise<T> {
    const [, host, port] = /^\[?(.+?)\]?:(\d+)$/.exec(typeof node === "string" ? node : "") ?? [];
    return this.#record(
      nameOf(argv),
      run,
      host === undefined ? {} : { [names.SERVER_ADDRESS]: host, [names.SERVER_PORT]: Number(port) },
      {},
    );
  }

  script<T>({ sha, readOnly }: Script, run: () => Promise<T>): Promise<T> {
    return this.#record(readOnly ? "EVALSHA_RO" : "EVALSHA", run, {}, { [names.SCRIPT_NAME]: sha });
  }

  /** Records a pipeline or a transaction. */
  batch<T>(
    kind: "PIPELINE" | "MULTI",
    commands: readonly (readonly CommandArgument[])[],
    run: () => Promise<T>,
  ): Promise<T> {
    const [first, ...others] = new Set(commands.map(nameOf));
    const name = first === undefined || first === names.OTHER || others.length > 0 ? kind : `${kind} ${first}`;
    return this.#record(name, run, {}, commands.length === 1 ? {} : { [names.BATCH_SIZE]: commands.length }, true);
  }

  async #record<T>(
    name: string,
    run: () => Promise<T>,
    server: Attributes,
    spanOnly: Attributes,
    isBatch = false,
  ): Promise<T> {
    const end = this.#recorder.start(name, server, spanOnly);
    let failure: Attributes | undefined;
    let takePeer = (): Peer => ({});
    try {
      let pending: Promise<T>;
      [pending, takePeer] = this.#driver.withPeer(run);
      const result = await pending;
      const error: unknown =
        isBatch && Array.isArray(result) ? result.find((reply) => reply instanceof ReplyError) : undefined;
      if (error !== undefined) failure = describeFailure(error);
      return result;
    } catch (error) {
      failure = describeFailure(error);
      throw error;
    } finally {
      end(takePeer(), failure);
    }
  }
}

function nameOf(argv: readonly CommandArgument[]): string {
  try {
    return commandName(argv.slice(0, 2)) ?? names.OTHER;
  } catch {
    // The call itself reports an invalid argument.
    return names.OTHER;
  }
}

function describeFailure(error: unknown): Attributes {
  if (!(error instanceof ReplyError))
    return { [names.ERROR_TYPE]: error instanceof QuorateError ? error.code : names.OTHER };
  return isServerErrorCode(error.code)
    ? { [names.ERROR_TYPE]: error.code, [names.STATUS_CODE]: error.code }
    : { [names.ERROR_TYPE]: names.OTHER };
}
