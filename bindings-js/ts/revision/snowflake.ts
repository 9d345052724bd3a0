/// <reference lib="esnext.disposable" preserve="true" />
/** Ids of a time, a worker's number and a sequence. */
import { checkCount } from "../instance.js";
import { ask, left, made, put } from "./call.js";
import { count, struct, variant } from "./codec.js";
import { Handle, raw } from "./wasm.js";

/** {@core revision::client::SnowflakeConfig} */
export interface SnowflakeConfig {
  readonly epochMs?: number;
  readonly timeBits?: number;
  readonly workerBits?: number;
  readonly sequenceBits?: number;
  /**
   * {@core} `wait` throws `id_not_due`, `borrow` continues with future timestamps, and `refuse` throws
   * `clock_went_back`.
   */
  readonly whenBehind?: "wait" | "borrow" | "refuse";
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

/** {@core revision::client::Snowflake} */
export class Snowflake {
  readonly #handle: Handle<raw.RawSnowflake>;

  /** {@core new} */
  constructor(config: SnowflakeConfig & { readonly worker: number; readonly afterMs?: number }) {
    const length = put(struct({ worker: count(), afterMs: count(), ...layout }, ["worker"]), config, "config");
    this.#handle = new Handle("Snowflake", () => made(raw.snowflake_of(length)));
  }

  /**
   * {@core}
   *
   * @throws {RevisionError} `id_not_due` with `waitMs`, `clock_went_back`, `time_out_of_range`
   */
  nextId(unixMs: number): bigint {
    const ids = this.#handle.live;
    checkCount(unixMs, "unixMs");
    return made(ask(() => ids.next_id(unixMs)));
  }

  get lastMs(): number {
    return this.#handle.live.last_ms();
  }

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
