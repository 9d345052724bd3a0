/// <reference lib="esnext.disposable" preserve="true" />
/** The objects that represent a lease, a lock, a leadership and a worker number while they are held. */
import {
  type Client,
  type Compare,
  type Data,
  type Election,
  type Int,
  RevisionError,
  type Worker,
} from "../revision/index.js";
import type { Running } from "./driver.js";

/** Something that is held through a lease, until it is released or lost. */
export abstract class Holder {
  /** Resolves with the reason if it is lost, or if its client is closed. After {@link release}, it never resolves. */
  readonly lost: Promise<RevisionError>;
  readonly #running: Running<Client>;

  /** @internal */
  constructor(running: Running<Client>) {
    this.#running = running;
    this.lost = new Promise((resolve) => {
      void running.ended().then((error) => {
        if (!running.isStopped || error.code !== "closed") resolve(error);
        return running.stop();
      });
    });
  }

  /** Whether it is still held. This is false from the moment that its lease may have expired. */
  get isHeld(): boolean {
    return this.#running.isHeld;
  }

  /**
   * Revokes its lease. If no member can be reached within the timeout, the lease is left to expire.
   *
   * It is rejected if this was lost before, with a code such as `session_expired` or `closed`. Work that relied on it may then have overlapped with
   * another holder's. A worker reports only `closed`, because its IDs stay unique.
   */
  async release(): Promise<void> {
    const loss = await this.#running.stop();
    if (loss) throw loss;
  }

  /** Calls {@link release}, for `await using`. */
  declare [Symbol.asyncDispose]: () => Promise<void>;
}

if (Symbol.asyncDispose) Holder.prototype[Symbol.asyncDispose] = Holder.prototype.release;

/** A lease that is kept alive, from `Etcd.lease`. */
export class Lease extends Holder {
  /** The lease ID, for the `lease` option of `Etcd.put`. */
  readonly id: Int;

  /** @internal */
  constructor(running: Running<Client>, id: Int) {
    super(running);
    this.id = id;
  }
}

/**
 * A held lock, from `Etcd.lock`.
 *
 * A holder can be paused between checking `isHeld` and acting. So a write to etcd needs {@link condition}, and any other resource must check
 * {@link token}, as `Fence` of `quorate/revision` does.
 */
export class Lock extends Holder {
  /** The fencing token, which is greater than that of every earlier holder. */
  readonly token: number;
  /** The comparison that this is still held, for `Etcd.txn` of the same namespace. */
  readonly condition: Compare;

  /** @internal */
  constructor(running: Running<Client>, token: number, condition: Compare) {
    super(running);
    this.token = token;
    this.condition = condition;
  }
}

/** The leadership of an election, from `Etcd.lead`. */
export class Leader extends Lock {
  readonly #running: Running<Election>;

  /** @internal */
  constructor(running: Running<Election>, token: number, condition: Compare) {
    super(running, token, condition);
    this.#running = running;
  }

  /** Whether this candidate is still the leader. This is false from the moment that its lease may have expired. */
  get isLeader(): boolean {
    return this.isHeld;
  }

  /** Replaces the leader's published value, without a new election. */
  async proclaim(value: Data): Promise<void> {
    await this.#running.inTurn(() => {
      this.#running.update((election) => election.proclaim(value));
      return this.#running.next(["proclaimed"]);
    });
  }
}

/** A generator of Snowflake IDs, from `Etcd.worker`. It leases its worker number, and claims one again if it loses that. */
export class IdWorker extends Holder {
  readonly #running: Running<Worker>;

  /** @internal */
  constructor(running: Running<Worker>) {
    super(running);
    this.#running = running;
  }

  /** The worker number, or `undefined` while it has none. */
  get number(): number | undefined {
    return this.isHeld ? (this.#running.update((worker) => worker.number) ?? undefined) : undefined;
  }

  /**
   * Returns the next ID. It waits first if its timestamp is not due, or for etcd to confirm its number. It is rejected with the code
   * `unreachable` while that has taken longer than the client's timeout.
   */
  async nextId(): Promise<bigint> {
    for (;;) {
      try {
        return this.#running.generateId();
      } catch (error) {
        if (!(error instanceof RevisionError) || error.waitMs === undefined) throw error;
        await new Promise((resolve) => setTimeout(resolve, error.waitMs));
      }
    }
  }
}
