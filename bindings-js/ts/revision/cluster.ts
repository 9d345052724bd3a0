/// <reference lib="esnext.disposable" preserve="true" />
/** The client of an etcd cluster, without the connections. */
import type { Refusal } from "../call.js";
import { checkText, checkWord } from "../check.js";
import { ArgumentError } from "../error.js";
import { checkCount, checkData } from "../instance.js";
import { ask, call, left, made, packedArguments, put } from "./call.js";
import { Client, clientOf } from "./client.js";
import { type Codec, type Reader, count, flag, int, list, octets, optional, struct, text } from "./codec.js";
import { RevisionError, revisionError } from "./error.js";
import { type ClientOutput, clientOutputs } from "./output.js";
import type { EtcdEvent, EtcdStats } from "./reports.js";
import * as types from "./types.js";
import { Handle, raw, toInbox } from "./wasm.js";
import { withoutSecrets } from "../secrets.js";

/** Settings of a {@link ClusterClient}. */
export interface ClusterConfig {
  /** {@core revision::cluster::Config::endpoints} */
  readonly endpoints: readonly string[];
  /** {@core revision::cluster::Config::user} */
  readonly user?: string | undefined;
  /** {@core revision::cluster::Config::password} */
  readonly password?: string | undefined;
  /** {@core revision::cluster::Config::timeout_ms} */
  readonly timeoutMs?: number | undefined;
  /** {@core revision::cluster::Config::health_interval_ms} */
  readonly healthIntervalMs?: number | undefined;
  /** {@core revision::cluster::Config::max_in_flight} */
  readonly maxInFlight?: number | undefined;
  /** {@core revision::cluster::Config::seed} */
  readonly seed?: number | undefined;
  /** Whether to omit the header `Grpc-Metadata-hasleader`, which etcd does not allow from web pages. Default false. */
  readonly isBrowser?: boolean | undefined;
  /**
   * Lets the client choose each request's protocol and connections, so that it can leave a failed member behind a balancer. Obey a request's `pool`,
   * `generation` and `staysOpen` then. Send one that has a `message` over HTTP/2, and report its status to {@link ClusterClient.trailers}. Default none.
   */
  readonly protocol?: "auto" | "json" | "grpc" | undefined;
}

/**
 * Send this `POST` request, exactly once and without following redirects. Pass the response to {@link ClusterClient.received} and
 * {@link ClusterClient.ended}, or call {@link ClusterClient.failed}.
 */
export interface HttpRequest {
  readonly kind: "send";
  /** The ID of the exchange. */
  readonly stream: number;
  /** The member's index in the list of endpoints. */
  readonly member: number;
  /** {@core revision::cluster::Attempt::pool} */
  readonly pool?: number;
  /** {@core revision::cluster::Attempt::generation} */
  readonly generation?: number;
  /** Whether this is a health check or a keep-alive. These must never wait behind other requests. */
  readonly isUrgent: boolean;
  /** Whether the response is an endless stream, whose pieces must be passed on as they arrive. */
  readonly isWatch: boolean;
  /** The path, to append to the member's URL. */
  readonly path: string;
  /** The header fields. */
  readonly headers: Readonly<Record<string, string>>;
  /** The JSON body; empty for gRPC. */
  readonly body: string;
  /** The body of a gRPC request: a message with its length prefix. */
  readonly message?: Uint8Array;
  /** Whether to leave the gRPC request open after `message`, for outputs of the kind `write`. */
  readonly staysOpen?: boolean;
}

/**
 * An action or an event from a {@link ClusterClient}. Handle outputs in order.
 *
 * - `write`: append `messages` to that open gRPC request.
 * - `abort`: abort that HTTP exchange.
 * - `done`: a call has completed with a `response` (JSON text for `callRaw`) or an `error`, or a cancelled recipe has released its
 *   lease. It then has an `error` if it had lost that, its lock or its leadership.
 * - `ready`: a recipe has new events or has failed. Call {@link ClusterClient.nextEvent} until it has none.
 * - `closed`: the client is closed, and has no exchanges left.
 */
export type ClusterOutput =
  | HttpRequest
  | { readonly kind: "write"; readonly stream: number; readonly messages: Uint8Array }
  | { readonly kind: "abort"; readonly stream: number }
  | {
      readonly kind: "done";
      readonly id: number;
      readonly response?: types.Response | string;
      readonly error?: RevisionError;
    }
  | { readonly kind: "ready"; readonly id: number }
  | { readonly kind: "closed" };

/** @internal The outputs after {@link ClusterClient.drainEvents}. */
export type DriverOutput = ClusterOutput | { readonly kind: "event"; readonly event: EtcdEvent };

const FAILURES = ["not_sent", "rejected", "exhausted", "lost"] as const;
/**
 * The stage at which an HTTP exchange failed: `not_sent` if no connection was established, `rejected` if one side rejected the other's
 * certificate or protocol in the TLS handshake, `exhausted` if the process may open no further file, and `lost` in any other case.
 */
export type HttpFailure = (typeof FAILURES)[number];

const settings = struct<ClusterConfig>(
  {
    endpoints: list(text),
    user: optional(text),
    password: optional(text),
    timeoutMs: count(10_000),
    healthIntervalMs: count(3_000),
    maxInFlight: count(1_024),
    seed: count(),
    isBrowser: flag,
    protocol: optional(text),
  },
  ["endpoints"],
);
const callArguments = struct({ namespace: octets, request: types.request });
const statistics = list(struct<{ name: string; value: number }>({ name: text, value: count() }));
const event = struct<EtcdEvent>({
  kind: text,
  level: text,
  message: text,
  endpoint: optional(text),
  name: optional(text),
  lease: optional(int),
  cause: optional(text),
});
const outputs: Codec<DriverOutput[]> = list({ put: text.put, take: takeOutput });

/**
 * A client of an etcd cluster without IO, with failover, login and retries. `Etcd` of `quorate/etcd` is a driver for it.
 *
 * After every input, carry out the outputs of {@link drain}. Call {@link tick} at {@link nextTickMs}. Times are milliseconds of a clock that
 * never goes back, and that keeps running while the machine is suspended.
 */
export class ClusterClient {
  readonly #handle: Handle<raw.RawCluster>;

  /**
   * Creates a client. It contacts no member until it has an operation.
   *
   * @throws {RevisionError} `invalid_argument` for an invalid setting.
   */
  constructor(config: ClusterConfig) {
    const length = put(settings, config, "config");
    this.#handle = new Handle("ClusterClient", () => made(raw.cluster_of(length)));
  }

  /** Starts a request, whose keys are relative to the prefix `namespace`, and returns its ID. `done` follows within the timeout. */
  call(request: types.Request, now: number, namespace: types.Data = ""): number {
    const client = this.#live({ now });
    const length = put(callArguments, { namespace, request }, "call");
    return made(ask(() => client.call(length, now)));
  }

  /** Starts a put whose key is deleted after `ttlS` seconds, and returns its ID. It first grants a lease for the key. */
  putWithTtl(key: types.Data, value: types.Data, ttlS: number, now: number, namespace: types.Data = ""): number {
    for (const [name, data] of Object.entries({ key, value, namespace })) checkData(data, name);
    const inbox = packedArguments([namespace, key, value], "put");
    return this.#run({ ttlS, now }, (client) => client.put_with_ttl(toInbox(inbox), ttlS, now));
  }

  /** Starts a request to any gateway path, with a JSON body, and returns its ID. It is treated as a write, unless the path is known to be idempotent. */
  callRaw(path: string, body: string, now: number): number {
    const client = this.#live({ now });
    checkText(path, "path");
    checkText(body, "body");
    const inbox = packedArguments([path, body], "call");
    return ask(() => client.call_raw(toInbox(inbox), now));
  }

  /**
   * Runs a copy of `recipe` until {@link cancel}, and returns its ID. Its keys are relative to the prefix `namespace`. Start the recipe first,
   * for example with `Mutex.lock`.
   *
   * @throws {RevisionError} `invalid_argument` for a `WatchCache`, and for a lock or a candidate that does not own its `Session`.
   */
  start(recipe: Client, now: number, namespace: types.Data = ""): number {
    const [client, source] = [this.#live({ now }), rawRecipe(recipe)];
    checkData(namespace, "namespace");
    return made(ask(() => client.start(source, toInbox(namespace), now)));
  }

  /**
   * Calls `change` with a running recipe, for example to proclaim a value, and returns its result. `change` must neither keep the recipe nor
   * use this client.
   *
   * @throws {RevisionError} The recipe's {@link error}, if it no longer runs.
   */
  update<Recipe extends Client, Result>(id: number, now: number, change: (recipe: Recipe) => Result): Result {
    const client = this.#live({ id, now });
    const recipe: Client = clientOf(new Handle("Client", () => made(client.recipe(id))));
    try {
      return change(recipe as Recipe);
    } finally {
      call(() => client.update(id, recipe.handle.live, now));
      recipe.free();
    }
  }

  /**
   * Returns a recipe's next event, or `undefined` until the next `ready`. If 16 MiB of a watch's events are unread, its stream is closed until
   * they are read. It then resumes.
   *
   * @throws {RevisionError} The recipe's {@link error}, if it no longer runs.
   */
  nextEvent(id: number, now: number): ClientOutput | undefined {
    const client = this.#live({ id, now });
    call(() => client.next_event(id, now));
    return left(clientOutputs)[0];
  }

  /** Returns the reason that a recipe no longer runs, or `undefined` while it does. After {@link cancel}, its code is `closed`. */
  error(id: number): RevisionError | undefined {
    const client = this.#live({ id });
    try {
      call(() => client.is_running(id));
      return undefined;
    } catch (error) {
      if (error instanceof RevisionError) return error;
      throw error;
    }
  }

  /** {@core revision::cluster::ClusterClient::is_held} */
  isHeld(id: number, now: number): boolean {
    return this.#run({ id, now }, (client) => client.is_held(id, now));
  }

  /** {@core revision::cluster::ClusterClient::is_live} */
  isLive(id: number, now: number): boolean {
    return this.#run({ id, now }, (client) => client.is_live(id, now));
  }

  /** Makes a lock that was just started fail with the code `locked` if another still holds it after `waitMs`. */
  limitWait(id: number, waitMs: number): void {
    const client = this.#live({ id, waitMs });
    call(() => client.limit_wait(id, waitMs));
  }

  /** Cancels a call or stops a recipe. `done` follows, unless it was already done. An unsent write never will be sent. A recipe's lease is revoked first. */
  cancel(id: number, now: number): void {
    this.#run({ id, now }, (client) => client.cancel(id, now));
  }

  /** Cancels all operations, and refuses new ones. `closed` follows once the leases are revoked. */
  close(now: number): void {
    this.#run({ now }, (client) => client.close(now));
  }

  /** Handles a piece of the response body of an {@link HttpRequest}, split at any point. `status` is the HTTP status. */
  received(stream: number, status: number, data: types.Data, now: number): void {
    checkData(data, "data");
    this.#run({ stream, status, now }, (client) => client.received(stream, status, toInbox(data), now));
  }

  /** Call this when the response to an {@link HttpRequest} is complete. `status` is its HTTP status. */
  ended(stream: number, status: number, now: number): void {
    this.#run({ stream, status, now }, (client) => client.ended(stream, status, now));
  }

  /** Call this instead of {@link ended} when a gRPC response is complete, with its `grpc-status` and `grpc-message`. */
  trailers(stream: number, status: string, message: string, now: number): void {
    checkText(status, "status");
    checkText(message, "message");
    this.#run({ stream, now }, (client) => client.trailers(stream, status, message, now));
  }

  /** Call this when an {@link HttpRequest} fails. `cause` appears in error messages. */
  failed(stream: number, failure: HttpFailure, cause: string, now: number): void {
    checkWord(failure, FAILURES, "failure");
    checkText(cause, "cause");
    this.#run({ stream, now }, (client) => client.failed(stream, FAILURES.indexOf(failure), cause, now));
  }

  /** @internal Like {@link failed}, but the core classifies the error by its name. */
  failedWith(stream: number, name: string, wasConnected: boolean, cause: string, now: number): void {
    this.#run({}, (client) => client.failed_with(stream, name, wasConnected, cause, now));
  }

  /** @internal Makes {@link drain} return the events too. */
  drainEvents(): void {
    this.#run({}, (client) => client.drain_events());
  }

  /** @internal Returns a running worker's next ID. An error with `waitMs` means that the caller must wait and retry. */
  generateId(id: number, unixMs: number, now: number): bigint {
    const client = this.#live({});
    return made(ask(() => client.generate_id(id, unixMs, now)));
  }

  /** @internal Returns the name for the span of an operation that was just started. */
  startSpan(id: number): string | null {
    this.#run({}, (client) => client.start_span(id));
    return left(optional(text));
  }

  /** @internal Returns the member that has last got that operation. */
  endSpan(id: number): number | undefined {
    return this.#run({}, (client) => client.end_span(id));
  }

  /** @internal */
  stats(): EtcdStats {
    this.#run({}, (client) => client.stats());
    const camelCase = (name: string): string => name.replace(/_(.)/gu, (_, letter: string) => letter.toUpperCase());
    return Object.fromEntries(
      left(statistics).map(({ name, value }) => [camelCase(name), value]),
    ) as unknown as EtcdStats;
  }

  /** Changes the password for all later logins. Without `user`, the user stays the same. */
  login(password: string, now: number, user = ""): void {
    const client = this.#live({ now });
    if (typeof password !== "string") throw new ArgumentError("password must be a string");
    checkText(user, "user");
    call(() => client.login(user, password, now));
  }

  /** {@core revision::cluster::ClusterClient::tick} */
  tick(now: number): void {
    this.#run({ now }, (client) => client.tick(now));
  }

  /** The time in milliseconds at which {@link tick} is next due, or `undefined` if no timer is pending. */
  get nextTickMs(): number | undefined {
    const at = this.#handle.live.next_tick_ms();
    return Number.isNaN(at) ? undefined : at;
  }

  /** The index of the member that currently gets new requests. */
  get member(): number {
    return this.#handle.live.member();
  }

  /** Returns all pending outputs in order. */
  drain(): ClusterOutput[] {
    return withoutSecrets(this.drainForDriver());
  }

  /** @internal */
  drainForDriver(): ClusterOutput[] {
    return this.#run({}, (client) => client.drain()) ? (left(outputs) as ClusterOutput[]) : [];
  }

  /** Frees its WebAssembly memory now. Any further use throws a `FreedError`; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }

  #live(counts: Record<string, number>): raw.RawCluster {
    for (const name in counts) checkCount(counts[name], name);
    return this.#handle.live;
  }

  #run<T>(counts: Record<string, number>, run: (client: raw.RawCluster) => T): T {
    const client = this.#live(counts);
    return ask(() => run(client));
  }
}

function rawRecipe(recipe: Client): raw.RawClient {
  if (!(recipe instanceof Client))
    throw new ArgumentError("recipe must be a client of quorate/revision, such as a Mutex");
  return recipe.handle.live;
}

/** Decodes a `JsOutput` of `src/revision/cluster.rs`. */
function takeOutput(from: Reader): DriverOutput {
  switch (from.count()) {
    case 0: {
      const head = {
        stream: from.count(),
        member: from.count(),
        pool: from.count(),
        generation: from.count(),
        isUrgent: flag.take(from),
        isWatch: flag.take(from),
      };
      const [staysOpen, path] = [flag.take(from), from.text()];
      const headers: Record<string, string> = {};
      for (let remaining = from.count(); remaining > 0; remaining -= 1) headers[from.text()] = from.text();
      if (headers["content-type"] === "application/grpc")
        return {
          kind: "send",
          ...head,
          path,
          headers,
          body: "",
          message: from.bytes(),
          ...(staysOpen && { staysOpen }),
        };
      return { kind: "send", ...head, path, headers, body: from.text() };
    }
    case 1:
      return { kind: "abort", stream: from.count() };
    case 2:
      return { kind: "done", id: from.count(), response: types.response.take(from) };
    case 3:
      return { kind: "done", id: from.count(), response: from.text() };
    case 4:
      return { kind: "done", id: from.count() };
    case 5: {
      const [id, code, message] = [from.count(), from.text(), from.text()];
      const details = JSON.parse(from.text()) as object;
      return { kind: "done", id, error: revisionError({ code, message, details } as Refusal) as RevisionError };
    }
    case 6:
      return { kind: "ready", id: from.count() };
    case 7:
      return { kind: "closed" };
    case 8:
      return { kind: "write", stream: from.count(), messages: from.bytes() };
    default:
      return { kind: "event", event: event.take(from) };
  }
}
