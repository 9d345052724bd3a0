/**
 * OpenTelemetry spans and metrics, by the semantic conventions for database clients and for Redis.
 *
 * Only command names and error codes are recorded. An error's message is not, since error replies quote arguments.
 */
import type { CommandArgument } from "../argument.js";
import { ArgumentError, QuorateError } from "../error.js";
import { ReplyError } from "../resp/value.js";
import * as names from "./constants.js";
import type { Driver } from "./driver.js";
import { warn } from "./listeners.js";
import { commandName, isServerErrorCode } from "./machine.js";
import { checkFunction, checkOptions } from "./options.js";
import { CLOSED_GAUGES, type ClientStats, type Settings } from "./reports.js";
import type { Script } from "./script.js";

type Attributes = Record<string, string | number>;

interface Peer {
  readonly host?: string;
  readonly port?: number;
}

interface Span {
  setAttributes(attributes: Attributes): unknown;
  setStatus(status: { code: number }): unknown;
  end(): void;
}

interface Histogram {
  record(value: number, attributes: Attributes): void;
}

/** The part of OpenTelemetry's `Tracer` that the client uses. */
export interface Tracer {
  startSpan(name: string, options: { kind: number; attributes: Attributes }): Span;
}

/** The part of OpenTelemetry's `Meter` that the client uses. */
export interface Meter {
  createHistogram(
    name: string,
    options: { description: string; unit: string; advice: { explicitBucketBoundaries: number[] } },
  ): Histogram;
  createObservableCounter(name: string, options: { unit: string }): object;
  createObservableUpDownCounter(name: string, options: { unit: string }): object;
  addBatchObservableCallback(
    callback: (result: { observe(instrument: object, value: number, attributes: Attributes): void }) => void,
    instruments: object[],
  ): void;
}

/** The destinations of OpenTelemetry data, such as `trace.getTracer("quorate")` and `metrics.getMeter("quorate")`. */
export interface TelemetryOptions {
  /** Gets a span for each command, pipeline, transaction and script. */
  readonly tracer?: Tracer | undefined;
  /** Gets the histogram `db.client.operation.duration`, and each statistic as `quorate.client.FIELD`. */
  readonly meter?: Meter | undefined;
}

/** `SpanKind.CLIENT` and `SpanStatusCode.ERROR` of `@opentelemetry/api`. */
const CLIENT = 2;
const ERROR = 2;

/**
 * Records the operations of one client.
 *
 * @internal
 */
export class Telemetry {
  readonly #driver: Driver;
  readonly #tracer: Tracer | undefined;
  readonly #duration: Histogram | undefined;
  readonly #attributes: Attributes;

  constructor(options: TelemetryOptions, { host, port, database }: Settings, driver: Driver) {
    checkOptions(options, ["tracer", "meter"], "telemetry");
    const { tracer, meter } = options;
    if (tracer === undefined && meter === undefined) throw new ArgumentError("telemetry needs a tracer or a meter");
    if (tracer !== undefined) checkFunction(tracer?.startSpan, "telemetry.tracer.startSpan");
    if (meter !== undefined)
      checkFunction(meter?.addBatchObservableCallback, "telemetry.meter.addBatchObservableCallback");
    this.#driver = driver;
    this.#tracer = tracer;
    this.#attributes = {
      [names.SYSTEM_NAME]: names.SYSTEM,
      [names.NAMESPACE]: String(database),
      [names.SERVER_ADDRESS]: host,
      ...(port > 0 && { [names.SERVER_PORT]: port }),
    };
    this.#duration = meter?.createHistogram(names.DURATION, {
      description: names.DURATION_DESCRIPTION,
      unit: "s",
      advice: { explicitBucketBoundaries: names.BUCKETS },
    });
    if (meter !== undefined) observe(meter, this.#attributes, driver);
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
    const attributes = { ...this.#attributes, ...server, [names.OPERATION_NAME]: name };
    const span = guarded(() =>
      this.#tracer?.startSpan(name, { kind: CLIENT, attributes: { ...attributes, ...spanOnly } }),
    );
    const start = performance.now();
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
      const peer = describePeer(takePeer());
      guarded(() => this.#duration?.record((performance.now() - start) / 1000, { ...attributes, ...peer, ...failure }));
      guarded(() => {
        span?.setAttributes({ ...peer, ...failure });
        if (failure) span?.setStatus({ code: ERROR });
      });
      guarded(() => span?.end());
    }
  }
}

/** Keeps a failure of the tracer or the meter from changing a command's outcome. */
function guarded<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch (cause) {
    warn("telemetry", cause);
    return undefined;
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

function describePeer({ host, port }: Peer): Attributes {
  if (host === undefined) return {};
  return {
    [names.SERVER_ADDRESS]: host,
    [names.PEER_ADDRESS]: host,
    ...(port && { [names.SERVER_PORT]: port, [names.PEER_PORT]: port }),
  };
}

function describeFailure(error: unknown): Attributes {
  if (!(error instanceof ReplyError))
    return { [names.ERROR_TYPE]: error instanceof QuorateError ? error.code : names.OTHER };
  return isServerErrorCode(error.code)
    ? { [names.ERROR_TYPE]: error.code, [names.STATUS_CODE]: error.code }
    : { [names.ERROR_TYPE]: names.OTHER };
}

/** The clients that report to one meter with the same attributes. Their statistics are added up, since a series has one value. */
interface Group {
  readonly open: Set<Driver>;
  /** The sum for the closed ones, so that counters never go down. */
  closed: ClientStats;
}

const groups = new WeakMap<Meter, Map<string, Group>>();

function observe(meter: Meter, attributes: Attributes, driver: Driver): void {
  const byAttributes = groups.get(meter) ?? new Map<string, Group>();
  const key = JSON.stringify(attributes);
  // A new client's statistics are all zero.
  const group = byAttributes.get(key) ?? createGroup(meter, attributes, driver.stats());
  groups.set(meter, byAttributes.set(key, group));
  group.open.add(driver);
  driver.onClosed((stats) => {
    group.open.delete(driver);
    if (stats) group.closed = add(group.closed, stats);
  });
}

function createGroup(meter: Meter, attributes: Attributes, zeros: ClientStats): Group {
  const group: Group = { open: new Set(), closed: zeros };
  const fields = Object.keys(zeros) as (keyof ClientStats)[];
  const instruments = fields.map((field) => {
    const name = `${names.STATS_PREFIX}${field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}`;
    const options = { unit: field.endsWith("Bytes") ? "By" : "" };
    return field in CLOSED_GAUGES
      ? meter.createObservableUpDownCounter(name, options)
      : meter.createObservableCounter(name, options);
  });
  meter.addBatchObservableCallback((result) => {
    const total = [...group.open].reduce((sum, driver) => add(sum, driver.stats()), group.closed);
    fields.forEach((field, index) => result.observe(instruments[index]!, total[field], attributes));
  }, instruments);
  return group;
}

function add(left: ClientStats, right: ClientStats): ClientStats {
  const sum = { ...left };
  for (const field of Object.keys(sum) as (keyof ClientStats)[]) sum[field] += right[field];
  return sum;
}
