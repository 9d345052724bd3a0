/** Drives a `ClusterClient`. */
import type { DriverOutput } from "../revision/cluster.js";
import type { Client, ClientOutput, ClusterClient, ClusterOutput, Data, RevisionError } from "../revision/index.js";
import type { Exchange, Failure, Listener, NodeTimer, Transport } from "./http.js";
import { Listeners } from "./listeners.js";
import type { Spans } from "./spans.js";

type Done = Extract<ClusterOutput, { kind: "done" }>;
type EventOf<Kind> = Extract<ClientOutput, { kind: Kind }>;

/** The longest delay that `setTimeout` takes. */
const MAX_DELAY_MS = 2 ** 31 - 1;
/** A smaller gain of the wall clock is drift. */
const MIN_SUSPENSION_MS = 1_000;

/** @internal Carries out the machine's outputs, and settles the promises that wait for them. */
export class Driver implements Listener {
  readonly machine: ClusterClient;
  readonly listeners = new Listeners();
  readonly closed: Promise<void>;
  spans: Spans | undefined;
  readonly #transport: Transport;
  readonly #exchanges = new Map<number, Exchange>();
  readonly #pending = new Map<number, (done: Done) => void>();
  readonly #waiters = new Map<number, Set<() => void>>();
  #onClosed: () => void = () => {};
  #timer: { readonly at: number; readonly handle: NodeTimer } | undefined;
  #wallClockLead = Date.now() - performance.now();
  #suspendedMs = 0;

  constructor(machine: ClusterClient, transport: Transport) {
    this.machine = machine;
    this.#transport = transport;
    machine.drainEvents();
    this.closed = new Promise((resolve) => (this.#onClosed = resolve));
  }

  /** Returns the time in milliseconds. Leases run out while this machine is suspended, but only the wall clock shows that. */
  now(): number {
    const monotonic = performance.now();
    const lead = Date.now() - monotonic;
    if (lead - this.#wallClockLead > MIN_SUSPENSION_MS) this.#suspendedMs += lead - this.#wallClockLead;
    this.#wallClockLead = lead;
    return Math.trunc(monotonic + this.#suspendedMs);
  }

  /** Starts a call with `start`, which returns its ID, and returns its result. */
  call(start: (now: number) => number, signal?: AbortSignal): Promise<Done["response"]> {
    signal?.throwIfAborted();
    const id = start(this.now());
    return this.spans?.record(id, () => this.result(id, signal)) ?? this.result(id, signal);
  }

  /** Returns the result of an operation that was just started or cancelled. */
  async result(id: number, signal?: AbortSignal): Promise<Done["response"]> {
    const cancel = (): void => this.cancel(id);
    signal?.addEventListener("abort", cancel);
    const { response, error } = await new Promise<Done>((resolve) => {
      this.#pending.set(id, resolve);
      this.flush();
    });
    signal?.removeEventListener("abort", cancel);
    // The signal's reason would hide that a cancelled write may have run.
    if (error?.code === "closed") signal?.throwIfAborted();
    if (error) throw error;
    return response;
  }

  /** Waits until a recipe has events or has failed, or until the signal aborts. */
  ready(id: number, signal?: AbortSignal): Promise<void> {
    const waiters = this.#waiters.get(id) ?? new Set();
    this.#waiters.set(id, waiters);
    return new Promise((resolve) => {
      const wake = (): void => {
        waiters.delete(wake);
        signal?.removeEventListener("abort", wake);
        resolve();
      };
      waiters.add(wake);
      signal?.addEventListener("abort", wake);
      this.flush();
    });
  }

  cancel(id: number): void {
    this.machine.cancel(id, this.now());
    this.flush();
  }

  close(): Promise<void> {
    this.machine.close(this.now());
    this.flush();
    return this.closed;
  }

  received(stream: number, status: number, piece: Uint8Array): void {
    this.machine.received(stream, status, piece, this.now());
    this.flush();
  }

  ended(stream: number, status: number): void {
    this.#exchanges.delete(stream);
    this.machine.ended(stream, status, this.now());
    this.flush();
  }

  trailers(stream: number, status: string, message: string): void {
    this.#exchanges.delete(stream);
    this.machine.trailers(stream, status, message, this.now());
    this.flush();
  }

  failed(stream: number, { name, wasConnected, cause }: Failure): void {
    this.#exchanges.delete(stream);
    this.machine.failedWith(stream, name, wasConnected, cause, this.now());
    this.flush();
  }

  /** Carries out all outputs, and sets the timer. Call this after every input. */
  flush(): void {
    for (const output of this.machine.drainForDriver() as DriverOutput[]) {
      switch (output.kind) {
        case "send":
          this.#exchanges.set(output.stream, this.#transport.send(output, this));
          break;
        case "write":
          this.#exchanges.get(output.stream)?.write?.(output.messages);
          break;
        case "event":
          void this.listeners.emit(output.event);
          break;
        case "abort":
          take(this.#exchanges, output.stream)?.abort();
          break;
        case "done":
          take(this.#pending, output.id)?.(output);
          break;
        case "ready":
          for (const wake of take(this.#waiters, output.id) ?? []) wake();
          break;
        case "closed":
          this.#transport.close();
          this.#onClosed();
      }
    }
    this.#setTimer(this.machine.nextTickMs);
  }

  /** An early tick is harmless, and cheaper than a new timer for each request. An idle client's timer lets the process exit. */
  #setTimer(at: number | undefined): void {
    if (at === undefined && this.#timer?.handle.unref) return void this.#timer.handle.unref();
    if (at !== undefined && this.#timer !== undefined && this.#timer.at <= at) return void this.#timer.handle.ref?.();
    clearTimeout(this.#timer?.handle);
    const tick = (): void => {
      this.#timer = undefined;
      this.machine.tick(this.now());
      this.flush();
    };
    this.#timer =
      at === undefined
        ? undefined
        : { at, handle: setTimeout(tick, Math.min(Math.max(at - this.now(), 0), MAX_DELAY_MS)) };
  }
}

/** @internal A recipe that runs on a driver's machine. */
export class Running<Recipe extends Client> {
  readonly #driver: Driver;
  readonly #id: number;
  #stopped: Promise<RevisionError | undefined> | undefined;
  #turn: Promise<unknown> = Promise.resolve();

  /** Starts a recipe, and frees the original. */
  constructor(driver: Driver, recipe: Recipe, namespace: Data) {
    this.#driver = driver;
    try {
      this.#id = driver.machine.start(recipe, driver.now(), namespace);
    } finally {
      recipe.free();
    }
    driver.flush();
  }

  get isHeld(): boolean {
    return this.#driver.machine.isHeld(this.#id, this.#driver.now());
  }

  get isLive(): boolean {
    return this.#driver.machine.isLive(this.#id, this.#driver.now());
  }

  limitWait(waitMs: number): void {
    this.#driver.machine.limitWait(this.#id, waitMs);
  }

  get isStopped(): boolean {
    return this.#stopped !== undefined;
  }

  /** Returns the next event of one of `kinds`, skipping others. Throws the recipe's error if it no longer runs. */
  async next<Kind extends ClientOutput["kind"]>(kinds: readonly Kind[], signal?: AbortSignal): Promise<EventOf<Kind>> {
    try {
      for (;;) {
        signal?.throwIfAborted();
        const event = this.#driver.machine.nextEvent(this.#id, this.#driver.now());
        if (event === undefined) await this.#driver.ready(this.#id, signal);
        else if (kinds.includes(event.kind as Kind)) return event as EventOf<Kind>;
      }
    } catch (error) {
      this.#driver.flush();
      throw error;
    }
  }

  /** Like {@link next}, within a span. */
  acquire<Kind extends ClientOutput["kind"]>(kinds: readonly Kind[], signal?: AbortSignal): Promise<EventOf<Kind>> {
    return this.#driver.spans?.record(this.#id, () => this.next(kinds, signal)) ?? this.next(kinds, signal);
  }

  /** Returns a worker's next ID. An error with `waitMs` means that the caller must wait and retry. */
  generateId(): bigint {
    try {
      return this.#driver.machine.generateId(this.#id, Date.now(), this.#driver.now());
    } finally {
      this.#driver.flush();
    }
  }

  /** Returns the reason once the recipe no longer runs. */
  async ended(): Promise<RevisionError> {
    for (;;) {
      const error = this.#driver.machine.error(this.#id);
      if (error) return error;
      await this.#driver.ready(this.#id);
    }
  }

  /** Calls `change` with the recipe and the time. Throws the recipe's error if it no longer runs. */
  update<Result>(change: (recipe: Recipe, now: number) => Result): Result {
    const now = this.#driver.now();
    try {
      return this.#driver.machine.update(this.#id, now, (recipe: Recipe) => change(recipe, now));
    } finally {
      this.#driver.flush();
    }
  }

  /** Runs `task` after the earlier ones, because a recipe has one request at a time. */
  inTurn<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#turn.then(task, task);
    this.#turn = result;
    return result;
  }

  /** Cancels the recipe, and waits until its lease is revoked or the timeout has passed. Returns the error by which it had lost what it held. */
  stop(): Promise<RevisionError | undefined> {
    this.#stopped ??= this.#cancel();
    return this.#stopped;
  }

  async #cancel(): Promise<RevisionError | undefined> {
    const error = this.#driver.machine.error(this.#id);
    if (error?.code === "closed") return error;
    this.#driver.machine.cancel(this.#id, this.#driver.now());
    return this.#driver.result(this.#id).then(
      () => undefined,
      (loss: RevisionError) => loss,
    );
  }
}

function take<Value>(map: Map<number, Value>, key: number): Value | undefined {
  const value = map.get(key);
  map.delete(key);
  return value;
}
