/// <reference lib="esnext.disposable" preserve="true" />
/**
 * A client of etcd, for everything that has `fetch`: locks, leaders and watches over the JSON gateway.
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
 * What there is to decide is decided by `quorate/revision`.
 *
 * @packageDocumentation
 */
import "./revision/inline.js";
import { checkText } from "./check.js";
import { type Changed, type Client, type ClientOutput, Election, Mutex, RevisionError, Session, type Watch, WatchTracker, prefixEnd } from "./revision/index.js";

export { ArgumentError, type Changed, QuorateError, RevisionError } from "./revision/index.js";

/** Settings of an {@link Etcd}. */
export interface EtcdOptions {
  /** Who logs in, where etcd wants that. */
  readonly user?: string | undefined;
  readonly password?: string | undefined;
}

/** How many milliseconds a member may take to answer. */
const PATIENCE = 10_000;
/** The gRPC status with which etcd rejects a user name or password. That response stands in for the request's. */
const WRONG_LOGIN = 3;

/** etcd, by the addresses of members. The next is asked when one does not answer. */
export class Etcd {
  #endpoints: readonly string[];
  readonly #login: string | undefined;
  #token: string | undefined;

  constructor(endpoints: string | readonly string[] = "http://localhost:2379", { user, password = "" }: EtcdOptions = {}) {
    this.#endpoints = typeof endpoints === "string" ? [endpoints] : [...endpoints];
    for (const endpoint of this.#endpoints) checkText(endpoint, "endpoints");
    this.#login = user === undefined ? undefined : JSON.stringify({ name: user, password });
  }

  /**
   * Asks for anything that the gateway has: `await etcd.call("/v3/maintenance/status", {})`. Keys and values are in base64 there.
   *
   * It is rejected with a {@link RevisionError} for what etcd refuses, and with the code `unreachable` if no member answers.
   */
  async call(path: string, body: object): Promise<any> {
    for (const _ of this.#endpoints) {
      const answer = await this.post(path, JSON.stringify(body));
      if (answer === undefined) continue;
      const told = parseResponse(answer);
      if ((told.error ?? told.code) !== undefined) throw new RevisionError("server", String(told.message ?? told.error));
      return told;
    }
    throw new RevisionError("unreachable", `no member of etcd answers at ${this.#endpoints.join(", ")}`);
  }

  /** The value of a key as text, or `null`. */
  async get(key: string): Promise<string | null> {
    const { kvs = [] } = await this.call("/v3/kv/range", { key: packed(key) });
    return kvs.length === 0 ? null : unpacked(kvs[0].value ?? "");
  }

  /** Writes a key, and gives the revision. */
  async put(key: string, value: string): Promise<number> {
    return Number((await this.call("/v3/kv/put", { key: packed(key), value: packed(value) })).header.revision);
  }

  /** Deletes a key, and gives how many there were. */
  async delete(key: string): Promise<number> {
    return Number((await this.call("/v3/kv/deleterange", { key: packed(key) })).deleted ?? 0);
  }

  /**
   * Waits for a lock, in one queue with `etcdctl lock`. If this program dies, others have it after `ttlS` seconds.
   *
   * `signal` ends the waiting.
   */
  async lock(name: string, { ttlS = 60, signal }: { readonly ttlS?: number; readonly signal?: AbortSignal } = {}): Promise<Lock> {
    const mutex = new Mutex(name, new Session({ ttlS }));
    const driver = new Driver(this, mutex);
    mutex.lock();
    const leave = async (): Promise<void> => {
      if (!driver.failed) {
        mutex.unlock();
        await driver.next("released").catch(() => {});
      }
      driver.close();
    };
    try {
      const { token } = await driver.next("held", signal);
      return new Lock(token, driver, () => mutex.isHeld, leave);
    } catch (error) {
      await leave();
      throw error;
    }
  }

  /** Waits until this program leads. `value` is for all to see. Else as {@link lock}. */
  async lead(name: string, value: string, { ttlS = 60, signal }: { readonly ttlS?: number; readonly signal?: AbortSignal } = {}): Promise<Lock> {
    const election = new Election(name, new Session({ ttlS }));
    const driver = new Driver(this, election);
    election.campaign(value);
    const leave = async (): Promise<void> => {
      if (!driver.failed) {
        election.resign();
        await driver.next("resigned").catch(() => {});
      }
      driver.close();
    };
    try {
      const { leader } = await driver.next("elected", signal);
      return new Lock(Number(leader.rev), driver, () => election.isLeader, leave);
    } catch (error) {
      await leave();
      throw error;
    }
  }

  /**
   * What changes in a key, or with `prefix` in all that begin so: first what there is, then each revision, without a gap, whatever becomes of connections. It
   * ends with its `for await`.
   */
  async *watch(key: string, { prefix = false }: { readonly prefix?: boolean } = {}): AsyncGenerator<Changed, void> {
    const driver = new Driver(this, new WatchTracker(prefix ? { key, rangeEnd: prefixEnd(key) } : { key }));
    try {
      for (;;) yield await driver.next("changed");
    } finally {
      driver.close();
    }
  }

  /** @internal The answer, or `undefined` if there is none: then the next member is asked next. */
  async post(path: string, body: string): Promise<string | undefined> {
    try {
      return await (await this.open(path, body, {}, AbortSignal.timeout(PATIENCE))).text();
    } catch {
      this.#endpoints = [...this.#endpoints.slice(1), this.#endpoints[0]!];
      return undefined;
    }
  }

  /** @internal */
  async open(path: string, body: string, headers: Readonly<Record<string, string>>, signal: AbortSignal): Promise<Response> {
    if (this.#login !== undefined && this.#token === undefined && path !== "/v3/auth/authenticate") {
      const answer = (await this.post("/v3/auth/authenticate", this.#login)) ?? "{}";
      const { token, code } = JSON.parse(answer);
      if (code === WRONG_LOGIN) return new Response(answer);
      this.#token = token;
    }
    const login = this.#token === undefined ? {} : { Authorization: this.#token };
    return fetch(this.#endpoints[0]!.replace(/\/$/u, "") + path, { method: "POST", body, headers: { ...headers, ...login }, signal });
  }

  /** @internal The token is not valid any more. */
  forgetToken(): void {
    this.#token = undefined;
  }
}

/**
 * What {@link Etcd.lock} and {@link Etcd.lead} give. Who held it may not know yet that it is lost: what it protects must look at the token, as `Fence` of
 * `quorate/revision` does.
 */
export class Lock {
  /** Greater than that of everybody who held it before. */
  readonly token: number;
  /** Settled with the reason when it is lost. */
  readonly lost: Promise<RevisionError>;
  readonly #isHeld: () => boolean;
  readonly #leave: () => Promise<void>;
  #left: Promise<void> | undefined;

  /** @internal */
  constructor(token: number, driver: Driver, isHeld: () => boolean, leave: () => Promise<void>) {
    this.token = token;
    this.lost = driver.failing;
    this.#isHeld = isHeld;
    this.#leave = leave;
  }

  /** Whether it is held, as far as is known. */
  get isHeld(): boolean {
    return this.#left === undefined && this.#isHeld();
  }

  /** Gives it back, so that others can have it. */
  release(): Promise<void> {
    this.#left ??= this.#leave();
    return this.#left;
  }
}

// Where the engine has no `await using` yet there is no such symbol either.
export interface Lock extends AsyncDisposable {}
if (Symbol.asyncDispose) Lock.prototype[Symbol.asyncDispose] = Lock.prototype.release;

type Said<Kind> = Extract<ClientOutput, { kind: Kind }>;

/** Does what a client says, and hands on what it has to say. */
class Driver {
  readonly #etcd: Etcd;
  readonly #client: Client;
  readonly #said: ClientOutput[] = [];
  readonly failing: Promise<RevisionError>;
  failed: RevisionError | undefined;
  #fail!: (error: RevisionError) => void;
  #wake: () => void = () => {};
  #stream: AbortController | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;

  constructor(etcd: Etcd, client: Client) {
    this.#etcd = etcd;
    this.#client = client;
    this.failing = new Promise((resolve) => (this.#fail = resolve));
  }

  /** The next thing of that kind. */
  async next<Kind extends ClientOutput["kind"]>(kind: Kind, signal?: AbortSignal): Promise<Said<Kind>> {
    this.#goOn();
    const wake = (): void => this.#wake();
    signal?.addEventListener("abort", wake);
    try {
      for (;;) {
        signal?.throwIfAborted();
        const said = this.#said.shift();
        if (said?.kind === kind) return said as Said<Kind>;
        if (said) continue;
        if (this.failed) throw this.failed;
        await new Promise<void>((resolve) => (this.#wake = resolve));
      }
    } finally {
      signal?.removeEventListener("abort", wake);
    }
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#stream?.abort();
    this.#client.free();
  }

  #goOn(): void {
    if (this.#isClosed) return;
    for (const output of this.#client.drain()) {
      switch (output.kind) {
        case "call":
          void this.#call(output.id, output.path, output.body);
          break;
        case "watch":
          void this.#watch(output);
          break;
        case "end_watch":
          this.#stream?.abort();
          break;
        case "failed":
          this.failed = new RevisionError(output.code, output.message);
          this.#fail(this.failed);
          break;
        case "request_progress":
          // Over HTTP/1 a stream takes one message, and that made the watch.
          break;
        default:
          this.#said.push(output);
      }
    }
    if (this.#client.needsToken) this.#etcd.forgetToken();
    clearTimeout(this.#timer);
    const at = this.#client.nextTickMs;
    const tick = (): void => this.#tell(() => this.#client.tick(now()));
    if (at !== undefined) this.#timer = setTimeout(tick, Math.max(0, at - now()));
    this.#wake();
  }

  /** Tells the client something, if it is still there. */
  #tell(what: () => void): void {
    if (this.#isClosed) return;
    what();
    this.#goOn();
  }

  async #call(id: number, path: string, body: string): Promise<void> {
    const answer = await this.#etcd.post(path, body);
    this.#tell(() => {
      try {
        this.#client.answer(id, answer, now());
      } catch {
        // It is no answer of etcd's.
        this.#client.answer(id, undefined, now());
      }
    });
  }

  async #watch({ body, headers }: Watch): Promise<void> {
    this.#stream?.abort();
    const stream = (this.#stream = new AbortController());
    const { signal } = stream;
    try {
      const { body: lines } = await this.#etcd.open("/v3/watch", body, headers, signal);
      const reader = lines!.pipeThrough(new TextDecoderStream()).getReader();
      let rest = "";
      for (;;) {
        const { value, done } = await reader.read();
        if (done) break;
        const whole = (rest + value).split("\n");
        rest = whole.pop()!;
        for (const line of whole) if (!signal.aborted) this.#tell(() => this.#client.watched(line, now()));
      }
    } catch {
      // It ends here in any case.
    }
    if (signal.aborted) return;
    stream.abort();
    this.#tell(() => this.#client.watchLost(now()));
  }
}

const { performance } = globalThis;

function now(): number {
  return Math.trunc(performance.now());
}

function parseResponse(body: string): ReturnType<typeof JSON.parse> {
  try {
    return JSON.parse(body);
  } catch {
    throw new RevisionError("server", `the response is not JSON: ${body.slice(0, 200).trim()}`);
  }
}

function packed(text: string): string {
  // An object would be stored as its string form, such as "1,2" for bytes.
  if (typeof text === "object") checkText(text, "a key or value");
  return btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(""));
}

function unpacked(text: string): string {
  return new TextDecoder("utf-8", { ignoreBOM: true }).decode(Uint8Array.from(atob(text), (byte) => byte.charCodeAt(0)));
}
