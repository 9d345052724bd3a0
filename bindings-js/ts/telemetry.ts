/** OpenTelemetry spans and metrics of any client, by the semantic conventions for database clients. */
import * as names from "./client/constants.js";
import { checkFunction, checkOptions } from "./client/options.js";
import { ArgumentError } from "./error.js";

/** The attributes of a span or a measurement. */
export type Attributes = Record<string, string | number>;

/** @internal */
export interface Peer {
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
  /** Gets a span for each operation. */
  readonly tracer?: Tracer | undefined;
  /** Gets the histogram `db.client.operation.duration`, and each statistic as `quorate.client.FIELD` or `quorate.etcd.FIELD`. */
  readonly meter?: Meter | undefined;
}

type Stats = Readonly<Record<string, number>>;

/** @internal What a recorder needs to know about its client. */
export interface Observed {
  /** The attributes of all its data. */
  readonly attributes: Attributes;
  /** The start of its instruments' names, and the statistics that can fall. */
  readonly prefix: string;
  readonly gauges: readonly string[];
  stats(): object;
  /** Calls `listener` once the client is closed, with its last statistics if it has any. */
  onClosed(listener: (stats: object | undefined) => void): void;
  /** Reports a failure of the tracer or the meter. */
  warn(source: string, cause: unknown): void;
}

/** `SpanKind.CLIENT` and `SpanStatusCode.ERROR` of `@opentelemetry/api`. */
const CLIENT = 2;
const ERROR = 2;

/** @internal Records the operations and the statistics of one client. */
export class Recorder {
  readonly #client: Observed;
  readonly #tracer: Tracer | undefined;
  readonly #duration: Histogram | undefined;

  constructor(options: TelemetryOptions, client: Observed) {
    checkOptions(options, ["tracer", "meter"], "telemetry");
    const { tracer, meter } = options;
    if (tracer === undefined && meter === undefined) throw new ArgumentError("telemetry needs a tracer or a meter");
    if (tracer !== undefined) checkFunction(tracer?.startSpan, "telemetry.tracer.startSpan");
    if (meter !== undefined)
      checkFunction(meter?.addBatchObservableCallback, "telemetry.meter.addBatchObservableCallback");
    this.#client = client;
    this.#tracer = tracer;
    this.#duration = meter?.createHistogram(names.DURATION, {
      description: names.DURATION_DESCRIPTION,
      unit: "s",
      advice: { explicitBucketBoundaries: names.BUCKETS },
    });
    if (meter !== undefined) observe(meter, client);
  }

  /** Starts an operation's span. Returns the function that ends it, given its server and the attributes of its failure. */
  start(name: string, server: Attributes = {}, spanOnly: Attributes = {}): (peer: Peer, failure?: Attributes) => void {
    const attributes = { ...this.#client.attributes, ...server, [names.OPERATION_NAME]: name };
    const span = this.#guarded(() =>
      this.#tracer?.startSpan(name, { kind: CLIENT, attributes: { ...attributes, ...spanOnly } }),
    );
    const start = performance.now();
    return (peer, failure) => {
      const outcome = { ...describePeer(peer), ...failure };
      this.#guarded(() => this.#duration?.record((performance.now() - start) / 1000, { ...attributes, ...outcome }));
      this.#guarded(() => {
        span?.setAttributes(outcome);
        if (failure) span?.setStatus({ code: ERROR });
      });
      this.#guarded(() => span?.end());
    };
  }

  /** Keeps a failure of the tracer or the meter from changing an operation's outcome. */
  #guarded<T>(run: () => T): T | undefined {
    try {
      return run();
    } catch (cause) {
      this.#client.warn("telemetry", cause);
      return undefined;
    }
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

/** The clients that report to one meter with the same attributes. Their statistics are added up, since a series has one value. */
interface Group {
  readonly open: Set<Observed>;
  /** The sum for the closed ones, so that counters never go down. */
  closed: Stats;
}

const groups = new WeakMap<Meter, Map<string, Group>>();

function observe(meter: Meter, client: Observed): void {
  const byAttributes = groups.get(meter) ?? new Map<string, Group>();
  const key = JSON.stringify(client.attributes);
  const group = byAttributes.get(key) ?? createGroup(meter, client);
  groups.set(meter, byAttributes.set(key, group));
  group.open.add(client);
  client.onClosed((stats) => {
    group.open.delete(client);
    if (stats) group.closed = add(group.closed, stats);
  });
}

function createGroup(meter: Meter, first: Observed): Group {
  const { attributes, prefix, gauges } = first;
  // A new client's statistics are all zero.
  const group: Group = { open: new Set(), closed: first.stats() as Stats };
  const fields = Object.keys(group.closed);
  const instruments = fields.map((field) => {
    const name = `${prefix}${field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}`;
    const options = { unit: field.endsWith("Bytes") ? "By" : "" };
    return gauges.includes(field)
      ? meter.createObservableUpDownCounter(name, options)
      : meter.createObservableCounter(name, options);
  });
  meter.addBatchObservableCallback((result) => {
    const total = [...group.open].reduce((sum, client) => add(sum, client.stats()), group.closed);
    fields.forEach((field, index) => result.observe(instruments[index]!, total[field]!, attributes));
  }, instruments);
  return group;
}

function add(sum: Stats, stats: object): Stats {
  return Object.fromEntries(Object.entries(sum).map(([field, value]) => [field, value + (stats as Stats)[field]!]));
}
