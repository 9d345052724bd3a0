/** The OpenTelemetry spans and metrics of an etcd client. Only the names of operations and the codes of errors are recorded. */
import * as names from "../client/constants.js";
import { QuorateError } from "../error.js";
import type { ClusterClient } from "../revision/index.js";
import { Recorder, type TelemetryOptions } from "../telemetry.js";
import { STATS_PREFIX, SYSTEM } from "./defaults.js";
import type { Endpoint } from "./endpoints.js";
import { warn } from "./listeners.js";

/** @internal */
export class Spans {
  readonly #machine: ClusterClient;
  readonly #endpoints: readonly Endpoint[];
  readonly #recorder: Recorder;

  constructor(
    options: TelemetryOptions,
    machine: ClusterClient,
    endpoints: readonly Endpoint[],
    closed: Promise<void>,
  ) {
    const { host, port } = endpoints[0]!;
    this.#machine = machine;
    this.#endpoints = endpoints;
    this.#recorder = new Recorder(options, {
      attributes: { [names.SYSTEM_NAME]: SYSTEM, [names.SERVER_ADDRESS]: host, [names.SERVER_PORT]: port },
      prefix: STATS_PREFIX,
      gauges: ["inFlight", "leases", "watches"],
      stats: () => machine.stats(),
      onClosed: (listener) => void closed.then(() => listener(machine.stats())),
      warn,
    });
  }

  /** Runs the wait for an operation that was just started within a span. */
  async record<Result>(id: number, wait: () => Promise<Result>): Promise<Result> {
    const name = this.#machine.startSpan(id);
    if (name === null) return wait();
    const end = this.#recorder.start(name);
    let errorType: string | undefined;
    try {
      return await wait();
    } catch (error) {
      errorType = error instanceof QuorateError ? error.code : names.OTHER;
      throw error;
    } finally {
      const peer = this.#endpoints[this.#machine.endSpan(id) ?? -1];
      end(peer ?? {}, errorType === undefined ? undefined : { [names.ERROR_TYPE]: errorType });
    }
  }
}
