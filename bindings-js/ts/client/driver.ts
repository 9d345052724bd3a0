/** Runs a {@link Client} on Node's event loop: moves its bytes, keeps its timer, and settles its callers' promises. */
import { clearTimeout, setImmediate, setTimeout } from "node:timers";
import type { CommandArgument } from "../argument.js";
import { type Reply, Verbatim } from "../resp/value.js";
import { abortError, watch } from "./abort.js";
import { nextTick } from "./builtins.js";
import { Causes } from "./causes.js";
import { type ConnectionOptions, Connections } from "./connections.js";
import { type CredentialProvider, providerOf } from "./credentials.js";
import { DeferredCommands, isImmutable } from "./deferred-commands.js";
import { ClientError } from "./error.js";
import { LargeArguments } from "./large-arguments.js";
import type { Listeners } from "./listeners.js";
import type { Client, DriverOutput } from "./machine.js";
import type { Messages } from "./messages.js";
import { Receiver } from "./receiver.js";
import { CLOSED_GAUGES, type ClientStats } from "./reports.js";
import { RequestTable } from "./request-table.js";
import { Stalls } from "./stalls.js";
import { Subscribers } from "./subscribers.js";
import { Timer } from "./timer.js";
import { Call, Calls, type Waiting } from "./waiting.js";

/** How long a run of cache hits may keep the event loop from its timers and sockets. */
const MAX_HIT_RUN_MS = 5;

/** The signals that abort a call. */
export type Signals = readonly AbortSignal[];

/** Gives the client an input. */
export type Input<T = void> = (client: Client, now: number) => T;

/** The state that a `Redis` shares with those made by its `withAbortSignal`. */
export class Driver {
  readonly listeners: Listeners;
  readonly subscribers = new Subscribers();
  readonly monitors = new Map<number, Messages<string | Uint8Array>>();
  readonly #client: Client;
  readonly #connections: Connections;
  readonly #causes = new Causes();
  readonly #timer = new Timer((now) => this.#handle((client) => client.tick(now), now));
  readonly #stalls = new Stalls();
  readonly #resume = (): void => this.#handle(() => {}, this.#timer.now());
  readonly #waiting = new RequestTable<Waiting>();
  readonly #flattensMap = (request: number): boolean => this.#waiting.get(request)?.flattensMap === true;
  readonly #largeArguments = new LargeArguments();
  readonly #deferred = new DeferredCommands(() => this.#submitDeferred());
  readonly #hasCache: boolean;
  readonly #receiver: Receiver;
  readonly #askProvider: (() => void) | undefined;
  readonly #onClosed: ((stats: ClientStats | undefined) => void)[] = [];
  #state: "open" | "draining" | "closed" = "open";
  #finalStats: ClientStats | undefined;
  #isDue = false;
  /** Whether the last turn answered several callers, who will probably all ask again. */
  #expectsSeveral = false;
  /** When the first cache hit since the event loop last ran was delivered. */
  #firstHitAt: number | undefined;
  /** The number of writes to sockets so far. */
  #writes = 0;
  /** The number of running operations that take several steps. */
  #operations = 0;
  /** The number of messages that were dropped in this turn. */
  #dropped = 0;
  /** The latest requests. */
  #firstSubmitted = 0;
  #countSubmitted = 0;

  constructor(
    client: Client,
    listeners: Listeners,
    options: ConnectionOptions,
    credentials: CredentialProvider | undefined,
  ) {
    this.#client = client;
    // The client's status follows the events of every level.
    client.setEventLevel("debug");
    this.listeners = listeners;
    this.#receiver = new Receiver(client, (request, reply) => this.#take(request)?.answered(reply, request));
    const settings = client.settings();
    this.#hasCache = settings.cacheBytes > 0;
    if (credentials !== undefined)
      this.#askProvider = providerOf(credentials, this.#causes, (input) => this.#handle(input, this.#timer.now()));
    this.#connections = new Connections(
      {
        connected: (link) => this.#handle((client, now) => client.connected(link, now), this.#timer.now()),
        space: (link) => this.#receiver.space(link),
        received: (link, buffer, length) => this.#received(link, buffer, length),
        closed: (link, description, cause) => {
          this.#causes.add(description, cause);
          this.#receiver.forget(link);
          this.#handle((client, now) => client.closed(link, now, description), this.#timer.now());
        },
      },
      options,
      settings,
    );
  }

  // ---- requests

  /** Throws unless a new call is accepted. */
  check(signals: Signals): void {
    if (this.#state !== "open")
      throw new ClientError("closed", this.#state === "closed" ? "the client was closed" : "the client is closing");
    checkNotAborted(signals);
  }

  /** Submits a command, and returns its reply. With `flattensMap`, a map comes as an array of its keys and values. */
  send<T>(argv: readonly CommandArgument[], signals: Signals, flattensMap: boolean): Promise<T> {
    return this.ask((client, now) => this.#largeArguments.submit(client, argv, now), signals, flattensMap);
  }

  /** Like {@link send}, but while other calls wait for replies, the command may be deferred to share a write. */
  sendOrDefer<T>(argv: readonly CommandArgument[], signals: Signals, flattensMap: boolean): Promise<T> {
    // A cache hit needs no write, so it must not wait for one.
    if (this.#waiting.size === 0 || this.#isDue || this.#hasCache || !isImmutable(argv))
      return this.send(argv, signals, flattensMap);
    return new Promise((resolve, reject) => {
      this.check(signals);
      this.#deferred.add({ argv: [...argv], signals, flattensMap, resolve, reject });
    });
  }

  /** Submits a request, and returns its reply. */
  ask<T>(submit: Input<number>, signals: Signals, flattensMap = false): Promise<T> {
    return new Promise((resolve, reject) => {
      this.check(signals);
      this.#start(submit, signals, resolve, reject, flattensMap);
    });
  }

  /** Submits a pipeline, and returns its replies. */
  askAll(commands: Iterable<Iterable<CommandArgument>>, signals: Signals): Promise<Reply[]> {
    return new Promise((resolve, reject) => {
      this.check(signals);
      const requests = this.#client.submitAll(commands, this.#beforeInput());
      if (requests.length === 0) return resolve([]);
      this.#firstSubmitted = requests[0]!;
      this.#countSubmitted = requests.length;
      const calls = new Calls(requests, ...this.#abortable(requests, signals, resolve, reject));
      for (const request of requests) this.#waiting.add(request, calls);
      this.#soon();
    });
  }

  /** Runs an operation of several steps. Once it has begun, {@link quit} waits for it, and accepts its further requests. */
  async operation<T>(run: (ask: <R>(submit: Input<number>) => Promise<R>) => Promise<T>, signals: Signals): Promise<T> {
    this.check(signals);
    this.#operations += 1;
    try {
      return await run(
        (submit) =>
          new Promise((resolve, reject) => {
            if (this.#state === "draining") checkNotAborted(signals);
            else this.check(signals);
            this.#start(submit, signals, resolve, reject);
          }),
      );
    } finally {
      this.#operations -= 1;
      this.#soon();
    }
  }

  /** Gives the client an input whose outcome no caller awaits. Does nothing after closing. */
  tell<T>(input: Input<T>): T | undefined {
    if (this.#state === "closed") return undefined;
    this.#soon();
    return input(this.#client, this.#beforeInput());
  }

  /** Cancels those of the requests that are still pending, and rejects their callers with `reason`. */
  cancel(requests: readonly number[], reason: Error): void {
    for (const request of requests) {
      const waiting = this.#take(request);
      if (waiting === undefined) continue;
      waiting.reject(reason);
      try {
        this.#client.cancel(request, this.#beforeInput());
      } catch (error) {
        // It has ended, and its output is still to be handled.
        if (!(error instanceof ClientError)) throw error;
      }
    }
    this.#soon();
  }

  isPending(request: number): boolean {
    return this.#waiting.get(request) !== undefined;
  }

  stats(): ClientStats {
    this.#submitDeferred();
    return this.#finalStats ? { ...this.#finalStats } : this.#client.stats();
  }

  /** Starts a call. Returns its result, and a function that names its server once it has ended. */
  withPeer<T>(start: () => T): [T, () => { host?: string; port?: number }] {
    this.#countSubmitted = 0;
    const [result, first, count] = [start(), this.#firstSubmitted, this.#countSubmitted];
    return [result, () => (this.#state === "closed" ? {} : this.#client.takePeer(first, count))];
  }

  #take(request: number): Waiting | undefined {
    this.#largeArguments.end(request);
    return this.#waiting.take(request);
  }

  #start(
    submit: Input<number>,
    signals: Signals,
    resolve: (reply: never) => void,
    reject: (error: Error) => void,
    flattensMap = false,
  ): void {
    this.#addCall(submit(this.#client, this.#beforeInput()), signals, resolve, reject, flattensMap);
    // If nobody else asks, it need not wait for the end of the turn.
    if (this.#waiting.size === 1 && !this.#expectsSeveral) this.#flush();
    else this.#soon();
  }

  #addCall(
    request: number,
    signals: Signals,
    resolve: (reply: never) => void,
    reject: (error: Error) => void,
    flattensMap: boolean,
  ): void {
    this.#firstSubmitted = request;
    this.#countSubmitted = 1;
    if (signals.length === 0) this.#waiting.add(request, new Call(resolve, reject, flattensMap));
    else this.#waiting.add(request, new Call(...this.#abortable([request], signals, resolve, reject), flattensMap));
  }

  /** Every later input calls this first, so the client sees calls in their order. */
  #submitDeferred(): void {
    if (this.#deferred.isEmpty) return;
    const commands = this.#deferred.takeAll();
    const now = this.#beforeInput();
    for (const { argv, signals, flattensMap, resolve, reject } of commands) {
      try {
        checkNotAborted(signals);
        this.#addCall(this.#largeArguments.submit(this.#client, argv, now), signals, resolve, reject, flattensMap);
      } catch (error) {
        reject(error as Error);
      }
    }
    this.#soon();
  }

  /** Cancels the requests when a signal aborts. Returns `resolve` and `reject`, changed to stop watching. */
  #abortable<T>(
    requests: readonly number[],
    signals: Signals,
    resolve: (value: T) => void,
    reject: (error: Error) => void,
  ): [typeof resolve, typeof reject] {
    const writes = this.#writes;
    // The client does not say whether a cancelled command was sent, so any write since its submission counts.
    const stop = watch(signals, (signal) => this.cancel(requests, abortError(signal, this.#writes > writes)));
    return [(value) => (stop(), resolve(value)), (error) => (stop(), reject(error))];
  }

  // ---- closing

  /** Refuses new calls, and closes once the pending ones have ended, or after `limitMs`. */
  async quit(limitMs: number): Promise<void> {
    if (this.#state === "closed") return;
    this.#submitDeferred();
    this.#state = "draining";
    const closed = new Promise<void>((resolve) => this.onClosed(() => resolve()));
    // As with the timer, replies that arrived while the event loop was blocked are read first.
    const timeout = limitMs === Infinity ? undefined : setTimeout(() => setImmediate(() => this.close()), limitMs);
    this.#closeIfDrained();
    await closed;
    clearTimeout(timeout);
  }

  /** The callback gets the final statistics, unless an internal error has lost them. */
  onClosed(callback: (stats: ClientStats | undefined) => void): void {
    this.#onClosed.push(callback);
  }

  /** With a `failure`, subscribers get an error too. */
  close(failure?: { readonly cause: unknown }, reason = "the client was closed"): void {
    if (this.#state === "closed") return;
    this.#state = "closed";
    this.#timer.stop();
    this.#connections.closeAll();
    this.#largeArguments.clear();
    this.#receiver.clear();
    const message = failure ? `the client was closed by an internal error: ${String(failure.cause)}` : reason;
    for (const messages of [...this.subscribers.all(), ...this.monitors.values()]) {
      if (failure) messages.putError(new ClientError("closed", message, false, failure));
      messages.close();
    }
    for (const { reject } of new Set(this.#waiting.takeAll()))
      reject(new ClientError("closed", message, true, failure));
    for (const { reject } of this.#deferred.takeAll()) reject(new ClientError("closed", message, false, failure));
    try {
      this.#finalStats = { ...this.#client.stats(), ...CLOSED_GAUGES };
    } catch {
      // After a trap, the WebAssembly instance has no statistics left.
    }
    this.#client.free();
    for (const callback of this.#onClosed.splice(0)) callback(this.#finalStats);
  }

  #closeIfDrained(): void {
    if (this.#state === "draining" && this.#operations === 0 && this.#client.windDown()) this.close();
  }

  // ---- inputs and outputs

  /** Submits the deferred commands, and returns the time. */
  #beforeInput(): number {
    this.#submitDeferred();
    return this.#timer.now();
  }

  /** At the end of the turn, so that what others ask goes along. */
  #soon(): void {
    if (this.#isDue || this.#state === "closed") return;
    this.#isDue = true;
    nextTick(() => this.#flush());
  }

  /** Acts on new requests. Cache hits resolve without I/O, so a loop of them is paused now and then, or it would starve the event loop. */
  #flush(): void {
    if (this.#connections.size > 0 && this.#stalls.defers(this.#timer.lastReading, this.#resume)) return;
    if (this.#firstHitAt !== undefined && this.#timer.now() - this.#firstHitAt >= MAX_HIT_RUN_MS) return;
    const before = this.#waiting.size;
    this.#turn();
    if (this.#waiting.size === before || this.#firstHitAt !== undefined) return;
    this.#firstHitAt = this.#timer.now();
    setImmediate(() => {
      this.#firstHitAt = undefined;
      this.#flush();
    });
  }

  #received(link: number, buffer: Uint8Array, length: number): void {
    this.#handle((_, now) => this.#receiver.received(link, buffer, length, now), this.#timer.now());
    try {
      if (this.#state !== "closed") this.#receiver.takeOver(link, length);
    } catch (cause) {
      this.close({ cause });
    }
  }

  /** Passes an event of a socket, the timer or the credential provider to the client, and acts on the result. */
  #handle(input: Input, now: number): void {
    if (this.#state === "closed") return;
    this.#stalls.polled(now);
    try {
      input(this.#client, now);
    } catch (cause) {
      // The client may have given up the connection meanwhile.
      if (!(cause instanceof ClientError)) this.close({ cause });
    }
    this.#turn();
  }

  /** Handles all outputs. None of the user's code runs meanwhile. */
  #turn(): void {
    this.#isDue = false;
    if (this.#state === "closed") return;
    try {
      const before = this.#waiting.size;
      if (this.#largeArguments.isEmpty) {
        this.#carryOutAll();
      } else {
        this.#connections.gatherWrites(() => this.#carryOutAll());
        this.#largeArguments.release(this.#connections.isWriting);
      }
      this.#expectsSeveral = before - this.#waiting.size > 1;
      // A socket keeps the process alive by itself. Between connections, the timer has to.
      const isInUse = this.#waiting.size > 0 || this.subscribers.size > 0 || this.monitors.size > 0;
      this.#timer.schedule(this.#client.nextTickMs, isInUse && this.#connections.size === 0);
    } catch (cause) {
      // Outputs were lost, as when memory runs out. Their callers would wait for ever.
      this.close({ cause });
    }
    this.#closeIfDrained();
  }

  #carryOutAll(): void {
    for (const output of this.#client.drainForDriver(this.#flattensMap)) this.#carryOut(output);
    if (this.#dropped === 0) return;
    this.#client.messagesDropped(this.#dropped, this.#timer.now());
    this.#dropped = 0;
    this.#carryOutAll();
  }

  #carryOut(output: DriverOutput): void {
    switch (output.kind) {
      case "done": {
        const { reply, request } = output;
        // What `INFO` and its like say is text, whatever its format is called.
        return this.#take(request)?.answered(reply instanceof Verbatim ? reply.content : reply, request);
      }
      case "send":
        return this.#write(output.link, output.bytes);
      case "send_argument":
        return this.#write(output.link, this.#largeArguments.get(output.request, output.index));
      case "connect":
        return this.#connections.open(output);
      case "close":
        this.#receiver.forget(output.link);
        return this.#connections.close(output.link);
      case "failed":
        return this.#fail(output.request, output.error);
      case "message":
        this.#dropped += this.subscribers.deliver(output);
        return;
      case "interrupted":
        return this.subscribers.interrupt(({ name, kind }) => {
          const error = this.#client.subscriptionError(name, kind);
          return error && this.#causes.attach(error);
        });
      case "monitored":
        this.#dropped += this.monitors.get(output.session)?.put(output.line, output.line.length) ?? 0;
        return;
      case "ended":
        return this.monitors.get(output.session)?.close();
      case "event":
        return this.listeners.emit(output.event);
      case "credentials_needed":
        return this.#askProvider?.();
    }
  }

  #write(link: number, data: Uint8Array): void {
    this.#writes += 1;
    this.#connections.write(link, data);
  }

  #fail(request: number, error: ClientError): void {
    const waiting = this.#take(request);
    waiting?.reject(this.#causes.attach(error));
    if (waiting?.requests) this.cancel(waiting.requests, error);
  }
}

function checkNotAborted(signals: Signals): void {
  for (const signal of signals) if (signal.aborted) throw abortError(signal, false);
}
