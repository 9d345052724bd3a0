/// <reference lib="esnext.disposable" preserve="true" />
/**
 * A client of etcd for Node, browsers and other runtimes with `fetch`. It speaks gRPC in Node, and etcd's JSON gateway elsewhere.
 *
 * ```js
 * import { Etcd } from "quorate/etcd";
 *
 * const etcd = new Etcd("http://localhost:2379");
 * const lock = await etcd.lock("jobs");
 * console.log(lock.token);
 * await lock.release(); // or `await using lock = …`
 * ```
 *
 * `ClusterClient` of `quorate/revision` makes the decisions: the member, logins, deadlines and retries.
 *
 * @packageDocumentation
 */
import "./revision/inline.js";
import type * as Dns from "node:dns";
import type * as Http2 from "node:http2";
import type * as Https from "node:https";
import type * as Tls from "node:tls";
import { withoutExponent } from "./argument.js";
import { checkWord } from "./check.js";
import { checkOptions, timeLimit } from "./client/options.js";
import { ArgumentError } from "./error.js";
import { DEFAULT_TTL_S } from "./etcd/defaults.js";
import { Driver, Running } from "./etcd/driver.js";
import { type Endpoint, pageUrl, parseEndpoints } from "./etcd/endpoints.js";
import { grpcPool } from "./etcd/grpc.js";
import { IdWorker, Leader, Lease, Lock } from "./etcd/holders.js";
import {
  type TlsOptions,
  type Transport,
  checkCredentials,
  fetchTransport,
  jsonPool,
  nodeModules,
  tlsOptions,
} from "./etcd/http.js";
import type { EtcdListener } from "./etcd/listeners.js";
import { pooledTransport } from "./etcd/pools.js";
import { Spans } from "./etcd/spans.js";
import { textOf } from "./etcd/text.js";
import { Transaction } from "./etcd/transaction.js";
import { checkData } from "./instance.js";
import {
  ClusterClient,
  Election,
  Mutex,
  Observer,
  Session,
  Stm,
  WatchTracker,
  Worker,
  prefixEnd,
} from "./revision/index.js";
import type {
  Changed,
  Client,
  Data,
  Int,
  Isolation,
  KeyValue,
  Request,
  Response,
  SnowflakeConfig,
  TxnRequest,
  TxnResponse,
} from "./revision/index.js";
import type { EtcdEvent, EtcdStats } from "./revision/reports.js";
import type { TelemetryOptions } from "./telemetry.js";

export { Holder, IdWorker, Leader, Lease, Lock } from "./etcd/holders.js";
export type { TlsOptions } from "./etcd/http.js";
export type { EtcdListener } from "./etcd/listeners.js";
export type { EtcdEvent, EtcdStats } from "./revision/reports.js";
export type { Meter, TelemetryOptions, Tracer } from "./telemetry.js";
export { Transaction } from "./etcd/transaction.js";
export { ArgumentError, type Changed, type KeyValue, QuorateError, RevisionError } from "./revision/index.js";

/** Settings of an {@link Etcd}. */
export interface EtcdOptions {
  /** How to talk to the members. The default, `auto`, is gRPC, or the JSON gateway at an endpoint that does not speak gRPC. Only Node has gRPC. */
  readonly protocol?: "auto" | "json" | "grpc" | undefined;
  /** The user to log in as, if etcd has authentication enabled. */
  readonly user?: string | undefined;
  /** The user's password. */
  readonly password?: string | undefined;
  /** The time in milliseconds that a request may take, including its retries. Default 10,000. */
  readonly timeoutMs?: number | undefined;
  /** The authorities and the client certificate. All endpoints must then begin with `https://`. Only in Node. */
  readonly tls?: TlsOptions | undefined;
  /** The function that sends requests. Default: `node:http` and `node:http2` in Node, and the global `fetch` elsewhere. It must not retry. */
  readonly fetch?: typeof fetch | undefined;
  /** Gives each call, commit and acquisition a span and a duration, and reports the statistics. */
  readonly telemetry?: TelemetryOptions | undefined;
}

/** Options of a request. */
export interface CallOptions {
  /** Cancels the request. If a write was already sent, it is rejected with the code `unknown_outcome` instead of the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of something that is held through a lease. */
export interface HoldOptions {
  /** The lease's TTL in seconds, after which others take over if this process dies. Default 60. */
  readonly ttlS?: number;
  /** Ends the wait. It has no effect afterwards. */
  readonly signal?: AbortSignal;
}

/** The items of {@link Etcd.watch} or {@link Etcd.observe}. It starts with its first read. */
export interface Watch<Item> extends AsyncGenerator<Item, void> {
  /** Whether it is known to be current. This is false within five seconds of a fault. */
  readonly isLive: boolean;
}

/** A browser opens at most six connections to a member. This leaves room for health checks, keep-alives and a few watches. */
const MAX_IN_FLIGHT_IN_BROWSERS = 2;
/** How long a failed or aborted wait waits for its lease to be revoked. The revocation then goes on in the background. */
const CANCELLED_MS = 1_000;

/**
 * A client of etcd, given its members' URLs.
 *
 * It uses the first member that has a quorum, and changes when that one fails. It never repeats a write that may have run. Errors are
 * {@link RevisionError}s with etcd's own codes, or `unreachable`, `connection_rejected` or `unknown_outcome` for a request without a result.
 * Keys and values are bytes, or text in UTF-8.
 */
export class Etcd {
  readonly #driver: Driver;
  readonly #namespace: Uint8Array;

  /** Creates a client. It connects when it is first used. */
  constructor(endpoints: string | readonly string[] = "http://localhost:2379", options: EtcdOptions = {}) {
    if (options instanceof View) {
      [this.#driver, this.#namespace] = [options.driver, options.namespace];
      return;
    }
    checkOptions(options, ["protocol", "user", "password", "timeoutMs", "tls", "fetch", "telemetry"], "Etcd");
    const { protocol = "auto", user, password, timeoutMs, tls, telemetry } = options;
    checkWord(protocol, ["auto", "json", "grpc"], "protocol");
    const load = options.fetch === undefined ? nodeModules() : undefined;
    if (!load && protocol === "grpc")
      throw new ArgumentError('the protocol "grpc" works only in Node, and not together with fetch');
    if (tls !== undefined) checkOptions(tls, ["ca", "cert", "key", "passphrase", "servername"], "tls");
    if (!(Symbol.iterator in Object(endpoints))) throw new ArgumentError("endpoints must be a URL or a list of URLs");
    const members = parseEndpoints(typeof endpoints === "string" ? [endpoints] : [...endpoints], tls);
    const isBrowser = pageUrl() !== undefined;
    const maxInFlight = isBrowser ? MAX_IN_FLIGHT_IN_BROWSERS : undefined;
    const seed = Math.floor(Math.random() * 2 ** 53);
    if (!load && tls !== undefined)
      throw new ArgumentError(
        "tls works only in Node, and not together with fetch; pass a fetch that has these settings",
      );
    const machine = new ClusterClient({
      endpoints: members.map(({ url }) => url),
      user,
      password,
      timeoutMs,
      maxInFlight,
      seed,
      isBrowser,
      protocol: load && protocol,
    });
    this.#driver = new Driver(
      machine,
      load ? nodeTransport(members, tls, load) : fetchTransport(members, options.fetch),
    );
    if (telemetry !== undefined) this.#driver.spans = new Spans(telemetry, machine, members, this.#driver.closed);
    this.#namespace = new Uint8Array();
  }

  /**
   * Returns a view of this client whose keys, locks and elections all lie under `prefix`. The view shares the connections, so closing it closes
   * this client. {@link call} is not affected by the prefix.
   */
  namespace(prefix: Data): Etcd {
    checkData(prefix, "prefix");
    const bytes = typeof prefix === "string" ? new TextEncoder().encode(prefix) : prefix;
    return new Etcd([], new View(this.#driver, Uint8Array.from([...this.#namespace, ...bytes])) as EtcdOptions);
  }

  /** Fails the pending requests and watches, releases the locks and leases, and closes the connections. An idle client does not keep Node running. */
  close(): Promise<void> {
    return this.#driver.close();
  }

  /** Calls {@link close}, for `await using`. */
  declare [Symbol.asyncDispose]: () => Promise<void>;

  /** Changes the password for all later logins. Without `user`, the user stays the same. */
  login(password: string, options: { readonly user?: string | undefined } = {}): void {
    checkOptions(options, ["user"], "login");
    this.#driver.machine.login(password, this.#driver.now(), options.user);
    this.#driver.flush();
  }

  /** Adds a listener for the events of `level` and above, by default for all. In Node, they also go to the `diagnostics_channel` named `quorate:etcd`. */
  onEvent(listener: EtcdListener, options: { readonly level?: EtcdEvent["level"] | undefined } = {}): void {
    checkOptions(options, ["level"], "onEvent");
    this.#driver.listeners.add(listener, options.level ?? "debug");
  }

  /** Removes a listener, if it was added. */
  offEvent(listener: EtcdListener): void {
    this.#driver.listeners.remove(listener);
  }

  /** Returns the current statistics. After closing, the counters keep their last values. */
  stats(): EtcdStats {
    return this.#driver.machine.stats();
  }

  /** Returns the value of a key as text, or `null` if it does not exist. It is rejected with the code `invalid_message` if the value is not UTF-8. */
  async get(key: Data, options: CallOptions = {}): Promise<string | null> {
    return textOf(await this.getBytes(key, options));
  }

  /** Returns the value of a key, or `null` if it does not exist. */
  async getBytes(key: Data, options: CallOptions = {}): Promise<Uint8Array | null> {
    return (await this.request({ range: { key: dataOf(key) } }, options)).range!.kvs[0]?.value ?? null;
  }

  /** Returns the keys that start with `prefix`, in order, with their values and revisions. */
  async getPrefix(prefix: Data, options: CallOptions = {}): Promise<readonly KeyValue[]> {
    return (await this.request({ range: { key: prefix, range_end: prefixEnd(prefix) } }, options)).range!.kvs;
  }

  /** Yields the keys that start with `prefix` in pages of up to `size` keys (default 1,000), all as of the first page's revision. */
  async *pages(
    prefix: Data,
    options: CallOptions & { readonly size?: number } = {},
  ): AsyncGenerator<readonly KeyValue[], void> {
    checkOptions(options, ["size", "signal"], "pages");
    const range = { key: prefix, range_end: prefixEnd(prefix), limit: options.size ?? 1_000, revision: 0 };
    checkPositive(range.limit, "size");
    for (;;) {
      const { kvs, more, header } = (await this.#request({ range }, options.signal)).range!;
      const last = kvs.at(-1);
      if (!last) return;
      [range.key, range.revision] = [Uint8Array.from([...last.key, 0]), range.revision || header.revision];
      yield kvs;
      if (!more) return;
    }
  }

  /** Writes a key, and returns the revision. It is deleted after `ttlS` seconds, or when the `lease` with that ID ends. */
  async put(
    key: Data,
    value: Data,
    options: CallOptions & { readonly lease?: Int; readonly ttlS?: number } = {},
  ): Promise<number> {
    checkOptions(options, ["lease", "ttlS", "signal"], "put");
    const { ttlS, signal } = options;
    const put = { key: dataOf(key), value: dataOf(value), lease: options.lease ?? 0 };
    checkData(put.value, "value");
    if (ttlS === undefined) return (await this.#request({ put }, signal)).put!.header.revision;
    checkPositive(ttlS, "ttlS");
    if (put.lease) throw new ArgumentError("pass either ttlS or lease");
    const response = await this.#driver.call(
      (now) => this.#driver.machine.putWithTtl(put.key, put.value, ttlS, now, this.#namespace),
      signal,
    );
    return (response as Response).put!.header.revision;
  }

  /** Deletes a key, or with `prefix` all keys that start with it. Returns the number of keys deleted. */
  async delete(key: Data, options: CallOptions & { readonly prefix?: boolean } = {}): Promise<number> {
    checkOptions(options, ["prefix", "signal"], "delete");
    const range = { key: dataOf(key), range_end: endOf(key, options.prefix) };
    return (await this.#request({ delete_range: range }, options.signal)).delete_range!.deleted;
  }

  /** Runs a transaction atomically: the requests of `success` if all comparisons of `compare` hold, otherwise those of `failure`. */
  async txn(txn: TxnRequest, options: CallOptions = {}): Promise<TxnResponse> {
    return (await this.request({ txn }, options)).txn!;
  }

  /** Sends any request of `quorate/revision`, such as `{ range: { key, limit } }`, and returns its response. */
  async request(request: Request, options: CallOptions = {}): Promise<Response> {
    checkOptions(options, ["signal"], "request");
    return this.#request(request, options.signal);
  }

  /** Sends JSON to any gateway path with a single response, such as `/v3/maintenance/status`, and returns that. Keys and values are base64 in both. */
  async call(path: string, body: object, options: CallOptions = {}): Promise<ReturnType<typeof JSON.parse>> {
    checkOptions(options, ["signal"], "call");
    const json = toJson(body ?? {});
    return JSON.parse(
      (await this.#driver.call((now) => this.#driver.machine.callRaw(path, json, now), options.signal)) as string,
    );
  }

  /**
   * Calls `apply` with a {@link Transaction}, commits its writes, and returns its result. After a conflict with another writer, `apply` is called
   * again. If it throws, nothing is written.
   */
  async stm<Result>(
    apply: (transaction: Transaction) => Result | Promise<Result>,
    options: { readonly isolation?: Isolation } = {},
  ): Promise<Result> {
    checkOptions(options, ["isolation"], "stm");
    const running = this.#start(new Stm(options.isolation));
    try {
      return await Transaction.run(running, apply);
    } finally {
      await running.stop();
    }
  }

  /** Grants a lease, and keeps it alive until it is released. */
  async lease(options: HoldOptions = {}): Promise<Lease> {
    const session = sessionFor(options, "lease");
    session.start(this.#driver.now());
    return this.#acquire(
      session,
      async (running) => new Lease(running, (await running.acquire(["started"], options.signal)).lease),
    );
  }

  /**
   * Acquires a lock, in one queue with `etcdctl lock`. It uses all keys below `name/`. The wait has no deadline, but is rejected with the code
   * `session_expired` if an outage outlasts its lease, or `unreachable` if the client has never reached etcd.
   */
  async lock(name: Data, options: HoldOptions = {}): Promise<Lock> {
    return this.#lock(name, options, Infinity);
  }

  /**
   * Acquires a lock like {@link lock}, but waits at most `timeoutMs` for its holder, and by default not at all. It is rejected with the code `locked`
   * if another still holds it then.
   */
  async tryLock(name: Data, options: HoldOptions & { readonly timeoutMs?: number } = {}): Promise<Lock> {
    checkOptions(options, ["ttlS", "timeoutMs", "signal"], "tryLock");
    const { timeoutMs = 0, ...others } = options;
    return this.#lock(name, others, timeLimit(timeoutMs, "timeoutMs"));
  }

  #lock(name: Data, options: HoldOptions, waitMs: number): Promise<Lock> {
    const mutex = new Mutex(name, sessionFor(options, "lock"));
    mutex.lock();
    return this.#acquire(mutex, async (running) => {
      if (waitMs !== Infinity) running.limitWait(Math.ceil(waitMs));
      const { token } = await running.acquire(["held"], options.signal);
      return new Lock(
        running,
        token,
        running.update((held) => held.guard()),
      );
    });
  }

  /** Campaigns in an election until it wins. `value` is published to observers. It waits like {@link lock}. */
  async lead(name: Data, value: Data, options: HoldOptions = {}): Promise<Leader> {
    const election = new Election(name, sessionFor(options, "lead"));
    election.campaign(value);
    return this.#acquire(election, async (running) => {
      const { leader } = await running.acquire(["elected"], options.signal);
      return new Leader(
        running,
        Number(leader.rev),
        running.update((elected) => elected.guard()),
      );
    });
  }

  /** Claims the lowest free worker number under `name`, for Snowflake IDs. The other options are the layout of the IDs. */
  async worker(name: Data, { signal, ...config }: HoldOptions & SnowflakeConfig = {}): Promise<IdWorker> {
    const worker = new Worker({ ...config, name });
    worker.claim(Date.now(), this.#driver.now());
    return this.#acquire(worker, async (running) => {
      await running.acquire(["held"], signal);
      return new IdWorker(running);
    });
  }

  /**
   * Watches a key, or with `prefix` all keys that start with it. Yields the current state, then each revision's changes. With `prevKv`, events
   * include the previous value.
   *
   * The stream has no gaps or repeats, even if members fail. If the missed history was compacted, the next item has the net changes, and
   * `relisted` set. It ends with its `for await`, by `return()`, or by throwing the reason of `signal`.
   *
   * With `startRevision`, it yields the changes from that revision on, in place of the current state. To resume, pass the last item's revision plus one.
   * It then throws with the code `compacted` if that item's is gone, with the oldest remaining one as `compactRevision`.
   */
  watch(
    key: Data,
    options: {
      readonly prefix?: boolean;
      readonly prevKv?: boolean;
      readonly startRevision?: number;
      readonly signal?: AbortSignal;
    } = {},
  ): Watch<Changed> {
    checkOptions(options, ["prefix", "prevKv", "startRevision", "signal"], "watch");
    const { prefix, prevKv = false, startRevision, signal } = options;
    if (startRevision !== undefined) checkPositive(startRevision, "startRevision");
    const create = (): WatchTracker => {
      const tracker = new WatchTracker({ key, rangeEnd: endOf(key, prefix), prevKv });
      if (startRevision !== undefined) tracker.startAt(startRevision);
      return tracker;
    };
    return this.#follow(create, (running) => running.next(["changed"], signal), signal);
  }

  /** Follows an election. Yields the leader's key and value, or `null` without a leader, and again after each change. It ends like {@link watch}. */
  observe(name: Data, options: { readonly signal?: AbortSignal } = {}): Watch<KeyValue | null> {
    checkOptions(options, ["signal"], "observe");
    const { signal } = options;
    return this.#follow(
      () => new Observer(name),
      async (running) => (await running.next(["leader"], signal)).kv,
      signal,
    );
  }

  #request(request: Request, signal: AbortSignal | undefined): Promise<Response> {
    return this.#driver.call(
      (now) => this.#driver.machine.call(request, now, this.#namespace),
      signal,
    ) as Promise<Response>;
  }

  #start<Recipe extends Client>(recipe: Recipe): Running<Recipe> {
    return new Running(this.#driver, recipe, this.#namespace);
  }

  /** Runs a recipe, and stops it again if `wait` fails. */
  async #acquire<Recipe extends Client, Held>(
    recipe: Recipe,
    wait: (running: Running<Recipe>) => Promise<Held>,
  ): Promise<Held> {
    const running = this.#start(recipe);
    try {
      return await wait(running);
    } catch (error) {
      await atMost(CANCELLED_MS, running.stop());
      throw error;
    }
  }

  /** Yields a recipe's items. A generator queues `return()` behind a pending `next()`, so this one first stops the recipe. */
  #follow<Recipe extends Client, Item>(
    create: () => Recipe,
    next: (running: Running<Recipe>) => Promise<Item>,
    signal?: AbortSignal,
  ): Watch<Item> {
    let running: Running<Recipe> | undefined;
    let isReturning = false;
    const stop = (): void => void running?.stop();
    const start = (): Running<Recipe> => (running = this.#start(create()));
    const generator = (async function* () {
      const started = start();
      signal?.addEventListener("abort", stop);
      try {
        for (;;) yield await next(started);
      } catch (error) {
        if (!isReturning) throw error;
      } finally {
        signal?.removeEventListener("abort", stop);
        stop();
      }
    })();
    const finish = generator.return.bind(generator);
    generator.return = (value) => {
      isReturning = true;
      stop();
      return finish(value);
    };
    return Object.defineProperty(generator, "isLive", { get: () => running?.isLive ?? false }) as Watch<Item>;
  }
}

if (Symbol.asyncDispose) Etcd.prototype[Symbol.asyncDispose] = Etcd.prototype.close;

/** The state of a client that {@link Etcd.namespace} creates. */
class View {
  readonly driver: Driver;
  readonly namespace: Uint8Array;

  constructor(driver: Driver, namespace: Uint8Array) {
    this.driver = driver;
    this.namespace = namespace;
  }
}

function nodeTransport(
  endpoints: readonly Endpoint[],
  tls: TlsOptions | undefined,
  load: (name: string) => unknown,
): Transport {
  if (tls !== undefined) checkCredentials(tls, load("node:tls") as typeof Tls);
  return pooledTransport(load("node:dns") as typeof Dns, ({ member, message }, socketOptions) => {
    const endpoint = endpoints[member]!;
    const hasTls = endpoint.tlsName !== null;
    const options = { ...socketOptions, ...(hasTls && tlsOptions(endpoint, tls, load("node:tls") as typeof Tls)) };
    if (message) return grpcPool(load("node:http2") as typeof Http2, endpoint, options);
    return jsonPool(load(hasTls ? "node:https" : "node:http") as typeof Https, endpoint, options);
  });
}

function endOf(key: Data, prefix: boolean | undefined): Data {
  if (typeof prefix === "string") throw new ArgumentError("prefix must be true or false, and not a text");
  return prefix ? prefixEnd(key) : "";
}

function checkPositive(value: number, name: string): void {
  if (!Number.isSafeInteger(value) || value < 1)
    throw new ArgumentError(`${name} must be a whole number of at least 1`);
}

/** Waits for a promise, but no longer than `milliseconds`. */
async function atMost(milliseconds: number, promise: Promise<unknown>): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  await Promise.race([promise, new Promise((resolve) => (timer = setTimeout(resolve, milliseconds)))]);
  clearTimeout(timer);
}

function sessionFor(options: HoldOptions, method: string): Session {
  checkOptions(options, ["ttlS", "signal"], method);
  options.signal?.throwIfAborted();
  return new Session({ ttlS: options.ttlS ?? DEFAULT_TTL_S });
}

/** Numbers and booleans are stored as their text. */
function dataOf(value: Data): Data {
  if (typeof value === "number" && Number.isFinite(value)) return withoutExponent(value);
  return ["number", "bigint", "boolean"].includes(typeof value) ? String(value) : value;
}

function toJson(body: object): string {
  try {
    return JSON.stringify(body);
  } catch (error) {
    // The runtime throws these for a body that is cyclic, too deep or has a bigint.
    if (error instanceof TypeError || error instanceof RangeError)
      throw new ArgumentError(`body cannot be written as JSON: ${error.message}`);
    throw error;
  }
}
