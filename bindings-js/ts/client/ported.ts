/** The client with node-redis' defaults and its methods for connecting, closing and listening. */
import { EventEmitter } from "node:events";
import { type CommandArgument, sentForAll } from "../argument.js";
import { word } from "../commands/arguments.js";
import { INSPECT, SEND } from "../commands/methods.js";
import type { Reply } from "../resp/value.js";
import { ClientError } from "./error.js";
import { emitWarning } from "./listeners.js";
import { type MessageListener, MessageListeners } from "./message-listeners.js";
import { checkNoExtra } from "./options.js";
import { type RedisClientOptions, connectArguments } from "./ported-options.js";
import { Reconnector } from "./reconnector.js";
import { CLOSE, REOPEN, Redis, SUBMIT, type SubscribeOptions } from "./redis.js";
import type { ClientEvent } from "./reports.js";
import type { Subscription, TypedMessage } from "./subscription.js";

/** The events of a client of {@link createClient}, with their arguments. */
export interface ClientEvents {
  /** The first connection, or the first after a failed attempt, is established. */
  connect: [];
  /** Follows `connect`. */
  ready: [];
  /** A connection attempt failed while no data server was connected, or a listener's subscription cannot resume. */
  error: [error: Error];
  /** Follows the `error` of a connection attempt. */
  reconnecting: [];
  /** The client was closed. */
  end: [];
}

const EVENTS = ["connect", "ready", "error", "reconnecting", "end"] as const;

/** Returns a client with node-redis' defaults: a plain `set` gives `"OK"`, and `close` waits for pending replies. */
export function createClient(options?: RedisClientOptions): RedisClientType;
export function createClient(options: RedisClientOptions = {}, ...extra: unknown[]): RedisClientType {
  checkNoExtra(extra, "createClient(options)");
  return new RedisClientType(options);
}

/** A client, as {@link createClient} returns it. */
export class RedisClientType extends Redis<string, TypedMessage<string>> {
  readonly #options: RedisClientOptions;
  readonly #events = new EventEmitter();
  #channels = this.#listeners("channels");
  #patterns = this.#listeners("patterns");
  #state: "new" | "open" | "closed" = "new";
  #reconnector = new Reconnector((signal) => this.#probe(signal));
  /** Whether the URL has addresses to spare, so that the failure of one says nothing about the others. */
  readonly #hasSpares: boolean;
  #wasConnected = false;
  #isConnected = false;
  #hasWarnedOfPrefix = false;
  /** The established connections to data servers. */
  #connections = 0;

  /** @internal */
  constructor(options: RedisClientOptions) {
    super(...connectArguments(options));
    this.#options = { ...options };
    const { keyPrefix } = options;
    if (keyPrefix) this[INSPECT] = (argv) => this.#checkPattern(argv, keyPrefix);
    this.#hasSpares = /^\w+-(sentinel|cluster):/i.test(options.url ?? "");
    this.onEvent((event) => this.#translate(event));
  }

  /** The options that it was created with. */
  get options(): RedisClientOptions {
    return this.#options;
  }

  /** Whether {@link connect} was called, and the client is not closed. After a failed first `connect`, it is false until `ready`. */
  get isOpen(): boolean {
    return this.#state === "open";
  }

  /**
   * Whether it is open, and has reached its server. It stays true in a later outage, because commands wait for its end.
   *
   * A library that finds it false waits for `ready`. The attempts to connect then keep the process alive.
   */
  get isReady(): boolean {
    if (this.isOpen && !this.#wasConnected && this.#events.listenerCount("ready") > 0)
      this.#reconnector.keepProcessAlive();
    return this.isOpen && this.#wasConnected;
  }

  /**
   * Checks that the server answers, and opens a closed client again, without its subscriptions. Commands work without it.
   *
   * If the client has never reached its server, this rejects at the first failure, and the client keeps trying.
   */
  async connect(): Promise<this> {
    if (this.#state === "closed") this.#reopen();
    if (this.#state === "new") this.#state = "open";
    try {
      await this.ping();
    } catch (error) {
      const isClosed = error instanceof ClientError && error.code === "closed";
      if (this.#state === "open" && !isClosed && !this.#wasConnected) this.#state = "new";
      if (this.#reportFailure(error)) this.#reconnector.start();
      throw error;
    }
    this.#wasConnected = true;
    return this;
  }

  /** Names the connection that callers share, also after a reconnect. The option `name` names every connection. */
  clientSetName(name: CommandArgument): Promise<"OK">;
  async clientSetName(name: CommandArgument, ...extra: unknown[]): Promise<"OK"> {
    checkNoExtra(extra, "clientSetName(name)");
    await this[SUBMIT](["CLIENT", "SETNAME", name], (client, now) => client.submitName(name, now));
    return "OK";
  }

  /** Returns another client with the same options, apart from `overrides`. */
  duplicate(overrides?: RedisClientOptions): RedisClientType {
    return new RedisClientType({ ...this.#options, ...overrides });
  }

  /** Sends a command like `call`. */
  sendCommand<T = Reply>(argv: readonly CommandArgument[]): Promise<T>;
  async sendCommand<T>(argv: readonly CommandArgument[], ...extra: unknown[]): Promise<T> {
    checkNoExtra(extra, "sendCommand(argv)");
    return this[SEND](sentForAll(argv, "argv"), false);
  }

  /** Calls `listener` with each message of the channels. */
  override subscribe(channels: string | readonly string[], listener: MessageListener): Promise<void>;
  /** Returns the messages as an iterator, like a client of `connect`. */
  override subscribe(
    channels: string | readonly string[],
    options?: SubscribeOptions,
  ): Promise<Subscription<TypedMessage<string>>>;
  override async subscribe(
    channels: string | readonly string[],
    given?: MessageListener | SubscribeOptions,
    ...extra: unknown[]
  ): Promise<unknown> {
    checkNoExtra(extra, "subscribe(channels, listener)");
    return typeof given === "function" ? this.#channels.add(channels, given) : super.subscribe(channels, given);
  }

  /** Calls `listener` with each message of the channels that the patterns match. */
  pSubscribe(patterns: string | readonly string[], listener: MessageListener): Promise<void>;
  async pSubscribe(
    patterns: string | readonly string[],
    listener: MessageListener,
    ...extra: unknown[]
  ): Promise<void> {
    checkNoExtra(extra, "pSubscribe(patterns, listener)");
    return this.#patterns.add(patterns, listener);
  }

  /** Removes a listener, or all, from these channels, or from all. */
  unsubscribe(channels?: string | readonly string[], listener?: MessageListener): Promise<void> {
    return this.#channels.remove(channels, listener);
  }

  /** Removes a listener, or all, from these patterns, or from all. */
  pUnsubscribe(patterns?: string | readonly string[], listener?: MessageListener): Promise<void> {
    return this.#patterns.remove(patterns, listener);
  }

  /** Adds a listener for an event. */
  on<Name extends keyof ClientEvents>(event: Name, listener: (...values: ClientEvents[Name]) => unknown): this {
    this.#events.on(word(event, EVENTS, "event"), listener);
    return this;
  }

  /** Adds a listener for the next such event. */
  once<Name extends keyof ClientEvents>(event: Name, listener: (...values: ClientEvents[Name]) => unknown): this {
    this.#events.once(word(event, EVENTS, "event"), listener);
    return this;
  }

  /** Removes a listener for an event. */
  off<Name extends keyof ClientEvents>(event: Name, listener: (...values: ClientEvents[Name]) => unknown): this {
    this.#events.off(word(event, EVENTS, "event"), listener);
    return this;
  }

  /** The same as {@link on}. */
  addListener<Name extends keyof ClientEvents>(
    event: Name,
    listener: (...values: ClientEvents[Name]) => unknown,
  ): this {
    return this.on(event, listener);
  }

  /** The same as {@link off}. */
  removeListener<Name extends keyof ClientEvents>(
    event: Name,
    listener: (...values: ClientEvents[Name]) => unknown,
  ): this {
    return this.off(event, listener);
  }

  /** Removes the listeners of one event, or of all. */
  removeAllListeners(event?: keyof ClientEvents): this {
    for (const name of event === undefined ? EVENTS : [word(event, EVENTS, "event")])
      this.#events.removeAllListeners(name);
    return this;
  }

  /** Returns the number of an event's listeners. */
  listenerCount(event: keyof ClientEvents): number {
    return this.#events.listenerCount(word(event, EVENTS, "event"));
  }

  /** Calls an event's listeners, and returns whether there are any. An `error` without listeners is not thrown. */
  emit<Name extends keyof ClientEvents>(event: Name, ...values: ClientEvents[Name]): boolean {
    return this.#events.listenerCount(event) > 0 && this.#events.emit(event, ...values);
  }

  override async quit(...given: Parameters<Redis["quit"]>): Promise<void> {
    this.#reconnector.stop();
    await super.quit(...given);
    this.destroy();
  }

  /** Waits for pending replies and closes, like `quit`. */
  override close(): Promise<void> {
    return this.quit();
  }

  /** Closes at once. Pending calls are rejected (code `closed`). */
  destroy(): void {
    if (this.#state === "closed") return;
    this.#state = "closed";
    this.#reconnector.stop();
    // Libraries recognize node-redis' error by these words.
    this[CLOSE]("Disconnects client");
    this.emit("end");
  }

  /** The name of {@link destroy} in node-redis 4. */
  disconnect(): Promise<void> {
    this.destroy();
    return Promise.resolve();
  }

  /** @internal */
  override [SEND]<T>(argv: CommandArgument[], flattensMap: boolean): Promise<T> {
    // node-redis' error has no code, so programs recognize it by these words.
    if (this.#state === "closed") return Promise.reject(new ClientError("closed", "The client is closed"));
    this[INSPECT]?.(argv);
    return super[SEND](argv, flattensMap);
  }

  #checkPattern(argv: CommandArgument[], prefix: string): void {
    const words = /^(keys|scan)$/i.test(String(argv[0])) ? argv.slice(1) : [];
    if (this.#hasWarnedOfPrefix || !words.some((word) => String(word).startsWith(prefix))) return;
    this.#hasWarnedOfPrefix = true;
    emitWarning("a pattern begins with keyPrefix; unlike node-redis, this client adds the prefix to patterns itself");
  }

  /** Returns whether another attempt is needed. */
  async #probe(signal: AbortSignal): Promise<boolean> {
    try {
      await this.withAbortSignal(signal).ping();
      return false;
    } catch (error) {
      return !signal.aborted && this.#reportFailure(error);
    }
  }

  /** Emits the failure of a first attempt, unless its event has done so. Returns whether waiting may help. */
  #reportFailure(error: unknown): boolean {
    if (!(error instanceof ClientError) || error.code === "closed") return false;
    if (this.#hasSpares && !this.#wasConnected) this.#emitOutage(error.message);
    return error.code !== "refused";
  }

  #emitOutage(message: string): void {
    this.#isConnected = false;
    this.emit("error", new ClientError("unreachable", message));
    this.emit("reconnecting");
  }

  #reopen(): void {
    this[REOPEN](...connectArguments(this.#options), this.#wasConnected);
    this.#channels = this.#listeners("channels");
    this.#patterns = this.#listeners("patterns");
    this.#reconnector = new Reconnector((signal) => this.#probe(signal));
    this.#state = "new";
    this.#isConnected = false;
    this.#connections = 0;
  }

  #listeners(kind: "channels" | "patterns"): MessageListeners {
    return new MessageListeners(
      kind,
      () => this.subscribe([]),
      (error) => this.emit("error", error) || emitWarning(error.message),
    );
  }

  #translate({ kind, level, message }: ClientEvent): void {
    this.#connections += Number(kind === "connect") - Number(kind === "disconnect");
    if (kind === "connect" && !this.#isConnected) {
      this.#isConnected = true;
      this.#wasConnected = true;
      if (this.#state === "new" && this.#reconnector.isRunning) this.#state = "open";
      this.emit("connect");
      this.emit("ready");
    } else if (this.#connections > 0) {
      return;
    } else if (kind === "connect_failed" && (this.#wasConnected || !this.#hasSpares)) {
      this.#emitOutage(message);
    } else if (kind === "disconnect" && level === "warning" && this.isOpen) {
      this.#reconnector.start();
    }
  }
}
