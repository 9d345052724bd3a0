/// <reference lib="esnext.disposable" preserve="true" />
/** Cluster administration: check, create, add and remove nodes, fail over, move slots, rebalance, and repair. */
import { checkObject, checkText, checkWord } from "../check.js";
import { ArgumentError, describe, isBytes, isInstance } from "../error.js";
import { checkCount } from "../instance.js";
import { type Setting, count, flag, list, object, pair, port, size, text } from "../settings.js";
import { address, ask, made, outputs } from "./call.js";
import { type ClusterError, clusterError, errorOf } from "./error.js";
import { type SlotMove, number } from "./planning.js";
import type { Address } from "./types.js";
import { Handle, raw, toInbox } from "./wasm.js";

/** {@core cluster::operation::Goal} */
export type Goal =
  | {
      /** {@core cluster::operation::Goal::Check} */
      readonly kind: "check";
    }
  | {
      /** {@core cluster::operation::Goal::Create} */
      readonly kind: "create";
      readonly replicas?: number;
    }
  | {
      /** {@core cluster::operation::Goal::AddNode} */
      readonly kind: "add_node";
      readonly node: Address;
      readonly replicaOf?: string | undefined;
    }
  | {
      /** {@core cluster::operation::Goal::RemoveNode} */
      readonly kind: "remove_node";
      readonly node: string;
    }
  | {
      /** {@core cluster::operation::Goal::Dissolve} */
      readonly kind: "dissolve";
      readonly node: string;
    }
  | {
      /** {@core cluster::operation::Goal::Failover} */
      readonly kind: "failover";
      readonly node: string;
    }
  | {
      /** {@core cluster::operation::Goal::Replicate} */
      readonly kind: "replicate";
      readonly node: string;
      readonly primary: string;
    }
  | {
      /** {@core cluster::operation::Goal::MoveSlots} */
      readonly kind: "move_slots";
      readonly slots: Iterable<number>;
      readonly to: string;
    }
  | {
      /** {@core cluster::operation::Goal::Reshard} */
      readonly kind: "reshard";
      readonly total: number;
      readonly to: string;
    }
  | {
      /** {@core cluster::operation::Goal::Rebalance} */
      readonly kind: "rebalance";
      readonly weights?: Readonly<Record<string, number>> | ReadonlyMap<string, number>;
    }
  | {
      /** {@core cluster::operation::Goal::RebalanceMemory} */
      readonly kind: "rebalance_memory";
      readonly weights?: Readonly<Record<string, number>> | ReadonlyMap<string, number>;
    }
  | {
      /** {@core cluster::operation::Goal::Fix} */
      readonly kind: "fix";
    };

/** {@core cluster::operation::Config} */
export interface OperationConfig {
  readonly seeds: Iterable<Address>;
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  readonly dryRun?: boolean | undefined;
  readonly force?: boolean | undefined;
  readonly atomic?: boolean | undefined;
  readonly timeoutMs?: number | undefined;
  readonly keysPerMigrate?: number | undefined;
  readonly allowLargeKeys?: boolean | undefined;
  readonly allowEviction?: boolean | undefined;
  readonly allowLessRedundancy?: boolean | undefined;
  readonly allowServerFaults?: boolean | undefined;
}

/** {@core cluster::operation::Report} */
export interface OperationReport {
  readonly changes: readonly string[];
  readonly problems: readonly string[];
  readonly moves: readonly SlotMove[];
  readonly notes: readonly string[];
}

/** {@core cluster::operation::Error} */
export interface OperationError extends ClusterError {
  readonly node: Address | undefined;
  readonly openSlots: readonly number[];
  readonly slotsMoved: number;
}

/** {@core cluster::operation::Output} */
export type OperationOutput =
  | {
      /** {@core cluster::operation::Output::Connect} */
      readonly kind: "connect";
      readonly link: number;
      readonly node: Address;
      readonly tlsName: string;
    }
  | {
      /** {@core cluster::operation::Output::Send} */
      readonly kind: "send";
      readonly link: number;
      readonly bytes: Uint8Array;
    }
  | {
      /** {@core cluster::operation::Output::Close} */
      readonly kind: "close";
      readonly link: number;
    }
  | {
      /** {@core cluster::operation::Output::Progress} */
      readonly kind: "progress";
      readonly done: number;
      readonly total: number;
      readonly text: string;
    }
  | {
      /** {@core cluster::operation::Output::Done} */
      readonly kind: "done";
      readonly report: OperationReport;
    }
  | {
      /** {@core cluster::operation::Output::Failed} */
      readonly kind: "failed";
      readonly error: OperationError;
    };

interface RawFailure {
  readonly parts: [code: string, message: string, node: Address | null, openSlots: number[], slotsMoved: number];
}

/**
 * {@core cluster::operation::Operation}
 *
 * After each input, carry out the outputs of {@link drain} in order. It holds WebAssembly memory until `free()` is called or it is
 * garbage-collected.
 */
export class Operation {
  readonly #handle: Handle<raw.RawOperation>;

  /**
   * {@core new}
   *
   * @throws {ClusterError} `invalid_config`, `invalid_weight`, `no_slots`, `too_few_primaries`, `node_twice`
   */
  constructor(config: OperationConfig, goal: Goal, now: number) {
    if (config instanceof Handle) {
      this.#handle = config as Handle<raw.RawOperation>;
      return;
    }
    const settings = {
      seeds: list(address),
      username: text,
      password: text,
      dryRun: flag,
      force: flag,
      atomic: flag,
      timeoutMs: count(),
      keysPerMigrate: size,
      allowLargeKeys: flag,
      allowEviction: flag,
      allowLessRedundancy: flag,
      allowServerFaults: flag,
    };
    const json = `[${object(settings, ["seeds"])(config, "config")},${encodeGoal(goal)}]`;
    checkCount(now, "now");
    this.#handle = new Handle("Operation", () => made(raw.make_operation(toInbox(json), now), clusterError));
  }

  /** {@core} */
  received(link: number, bytes: Uint8Array, now: number): void {
    const operation = this.#handle.live;
    checkCount(link, "link");
    checkCount(now, "now");
    if (!isBytes(bytes)) throw new ArgumentError(`bytes must be a Uint8Array, found ${describe(bytes)}`);
    ask(() => operation.received(link, toInbox(bytes), now));
  }

  /** {@core} */
  closed(link: number, reason: string, now: number): void {
    const operation = this.#handle.live;
    checkCount(link, "link");
    checkText(reason, "reason");
    checkCount(now, "now");
    ask(() => operation.closed(link, toInbox(reason), now));
  }

  /** {@core} */
  tick(now: number): void {
    const operation = this.#handle.live;
    checkCount(now, "now");
    ask(() => operation.tick(now));
  }

  /** {@core} */
  stop(): void {
    this.#handle.live.stop();
  }

  /** Returns all pending outputs, in order. */
  drain(): OperationOutput[] {
    const operation = this.#handle.live;
    return outputs<OperationOutput | RawFailure>(() => operation.drain()).map((output) => {
      if (!("parts" in output)) return output;
      const [code, message, node, openSlots, slotsMoved] = output.parts;
      return {
        kind: "failed",
        error: Object.assign(errorOf(code, message), { node: node ?? undefined, openSlots, slotsMoved }),
      };
    });
  }

  /** {@core} */
  get nextTickMs(): number | undefined {
    const at = this.#handle.live.next_tick_ms();
    return Number.isNaN(at) ? undefined : at;
  }

  /** Returns an independent copy. */
  clone(): Operation {
    const operation = this.#handle.live;
    return new Operation(new Handle("Operation", () => operation.copy()) as never, { kind: "check" }, 0);
  }

  /** Releases its memory. Any later use throws a `FreedError`. */
  free(): void {
    this.#handle.free();
  }

  /** Calls {@link free}. */
  declare [Symbol.dispose]: () => void;
}

// An engine without `using` has no such symbol.
if (Symbol.dispose) Operation.prototype[Symbol.dispose] = Operation.prototype.free;

function encodeGoal(goal: Goal): string {
  const weights: Setting = (value, what) => {
    checkObject(value, what);
    return list(pair(text, number))(isInstance(value, Map) ? value : Object.entries(value), what);
  };
  const goals: Record<Goal["kind"], [fields: Setting, defaults?: object]> = {
    check: [object({})],
    create: [object({ replicas: size }, ["replicas"]), { replicas: 0 }],
    add_node: [object({ node: address, replicaOf: text }, ["node"])],
    remove_node: [object({ node: text }, ["node"])],
    dissolve: [object({ node: text }, ["node"])],
    failover: [object({ node: text }, ["node"])],
    replicate: [object({ node: text, primary: text }, ["node", "primary"])],
    move_slots: [object({ slots: list(port), to: text }, ["slots", "to"])],
    reshard: [object({ total: port, to: text }, ["total", "to"])],
    rebalance: [object({ weights }, ["weights"]), { weights: {} }],
    rebalance_memory: [object({ weights }, ["weights"]), { weights: {} }],
    fix: [object({})],
  };
  checkObject(goal, "goal");
  const { kind, ...given } = goal;
  checkWord(kind, Object.keys(goals), "goal.kind");
  const [fields, defaults] = goals[kind];
  const json = fields({ ...defaults, ...given }, "goal");
  return json === "{}" ? `"${kind}"` : `{"${kind}":${json}}`;
}
