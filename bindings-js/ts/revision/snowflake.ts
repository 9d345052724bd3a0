/// <reference lib="esnext.disposable" preserve="true" />
/** Ids of a time, a worker's number and a sequence. */
import { checkCount } from "../instance.js";
import { ask, left, made, put } from "./call.js";
import { count, struct, variant } from "./codec.js";
import { Handle, raw } from "./wasm.js";

/** How ids are made. All who make ids of one kind have the same epoch and bits, at most 64 in all. */
export interface SnowflakeConfig {
  /** The Unix time from which milliseconds are counted. Default the beginning of 2020. */
  readonly epochMs?: number;
  /** Default 41. */
  readonly timeBits?: number;
  /** Default 10. */
  readonly workerBits?: number;
  /** Default 12. */
  readonly sequenceBits?: number;
  /** When the clock is behind the last id: throw `id_not_due` (the default), go on with times that are yet to come, or refuse. */
  readonly whenBehind?: "wait" | "borrow" | "refuse";
  /** How far the clock may go back before that is refused in any case, and how much time is borrowed. Default 10,000. */
  readonly toleranceMs?: number;
}

/** @internal */
export const layout = {
  epochMs: count(1_577_836_800_000),
  timeBits: count(41),
  workerBits: count(10),
  sequenceBits: count(12),
  whenBehind: variant(["wait", "borrow", "refuse"]),
  toleranceMs: count(10_000),
};

/** Makes ids that only grow, for a worker whose number is given. */
export class Snowflake {
  readonly #handle: Handle<raw.RawSnowflake>;

  /** `afterMs` is the {@link lastMs} of the worker's last life. */
  constructor(config: SnowflakeConfig & { readonly worker: number; readonly afterMs?: number }) {
    const length = put(struct({ worker: count(), afterMs: count(), ...layout }, ["worker"]), config, "config");
    this.#handle = new Handle("Snowflake", () => made(raw.snowflake_of(length)));
  }

  /**
   * The next id, when the wall clock reads `unixMs`.
   *
   * @throws {RevisionError} `id_not_due` with `waitMs`, `clock_went_back`, `time_out_of_range`
   */
  nextId(unixMs: number): bigint {
    const ids = this.#handle.live;
    checkCount(unixMs, "unixMs");
    return made(ask(() => ids.next_id(unixMs)));
  }

  /** The Unix time in the last id. */
  get lastMs(): number {
    return this.#handle.live.last_ms();
  }

  /** What an id is made of. */
  parts(id: bigint): { unixMs: number; worker: number; sequence: number } {
    const [ids, whole] = [this.#handle.live, BigInt(id)];
    ask(() => ids.parts(whole));
    return left(struct({ unixMs: count(), worker: count(), sequence: count() }));
  }

  /** Gives its memory back now. */
  free(): void {
    this.#handle.free();
  }
}

export interface Snowflake extends Disposable {}
if (Symbol.dispose) Snowflake.prototype[Symbol.dispose] = Snowflake.prototype.free;
