/** The Node client: its handles, and its methods for connecting, closing and listening. */
import { type CommandArgument, sentForAll } from "../argument.js";
import { word } from "../commands/arguments.js";
import { SEND } from "../commands/methods.js";
import type { Reply } from "../resp/value.js";
import { ClientError } from "./error.js";
import { Listeners, emitWarning } from "./listeners.js";
import { type MessageListener, MessageListeners } from "./message-listeners.js";
import { checkNoExtra } from "./options.js";
import { type RedisClientOptions, connectArguments } from "./client-options.js";
import { CLOSE, Calls, HANDLE, REOPEN, SUBMIT, type SubscribeOptions } from "./calls.js";
import type { Signals } from "./driver.js";
import type { Message } from "./machine.js";
import { type Parts, type RedisOptions, setUp } from "./setup.js";
import { type ClientEvents, Status } from "./status.js";
import type { Subscription, TypedMessage } from "./subscription.js";

const CREATE = Symbol("create");
const EVENTS = ["connect", "ready", "error", "reconnecting", "end"] as const;

/** Returns the same client as `connect`, from node-redis' options. */
export function createClient(options?: RedisClientOptions): RedisClientType;
export function createClient(options: RedisClientOptions = {}, ...extra: unknown[]): RedisClientType {
  checkNoExtra(extra, "createClient(options)");
  return Redis[CREATE](options);
}

/** The type of the client that {@link createClient} returns. */
export type RedisClientType = Redis<string, TypedMessage<string>>;

/** What all handles of a client share. */
interface Shared {
  readonly root: RedisClientType;
  readonly settings: [string, RedisOptions];
  readonly status: Status;
  /** The options of a duplicate, and those that it shows. The URL of `connect` is hidden, because it may hold a password. */
  given: RedisClientOptions;
  options: RedisClientOptions;
  listeners: { channels?: MessageListeners; patterns?: MessageListeners };
}

/** The arguments with which `withAbortSignal` makes a second handle of a client. */
class Handle {
  constructor(
    readonly shared: Shared,
    readonly parts: Parts,
    readonly signals: Signals,
  ) {}
}

/**
 * A client, as `connect` and `createClient` return it.
 *
 * `Text` is the type of its data, and `Received` the type of its messages.
 */
export class Redis<Text extends string | Uint8Array = string, Received extends Message = Message> extends Calls<
  Text,
  Received
> {
  readonly #shared: Shared;
  readonly #status: Status;

  /** See `connect`. */
  constructor(url: string, options: RedisOptions = {}) {
    const handle = options instanceof Handle ? options : undefined;
    const listeners = new Listeners(() => this);
    super(handle?.parts ?? setUp(url, options, listeners), handle?.signals ?? []);
    this.#status = handle?.shared.status ?? new Status(url, (signal) => this.withAbortSignal(signal).ping());
    this.#shared = handle?.shared ?? {
      root: this as unknown as RedisClientType,
      settings: [url, options],
      status: this.#status,
      given: { url, ...options },
      options: {},
      listeners: {},
    };
    if (!handle) this.onEvent((event) => this.#status.translate(event));
  }

  /** @internal */
  static [CREATE]<Text extends string | Uint8Array, Received extends Message>(
    options: RedisClientOptions,
  ): Redis<Text, Received> {
    const redis = new Redis<Text, Received>(...connectArguments(options));
    redis.#shared.options = redis.#shared.given = { ...options };
    return redis;
  }

  /** The options that were passed to `createClient`. */
  get options(): RedisClientOptions {
    return this.#shared.options;
  }

  /** Whether {@link connect} was called, and the client is not closed. After a failed first `connect`, it is false until `ready`. */
  get isOpen(): boolean {
    return this.#status.state === "open";
  }

  /**
   * Whether it is open, and has reached its server. It stays true in a later outage, because commands wait for its end.
   *
   * A library that finds it false waits for `ready`. The attempts to connect then keep the process alive.
   */
  get isReady(): boolean {
    if (this.isOpen && !this.#status.wasConnected && this.#status.events.listenerCount("ready") > 0)
      this.#status.reconnector.keepProcessAlive();
    return this.isOpen && this.#status.wasConnected;
  }

  /**
   * Checks that the server answers, and opens a closed client again, without its subscriptions. Commands work without it.
   *
   * If the client has never reached its server, this rejects at the first failure, and the client keeps trying.
   */
  async connect(): Promise<this> {
    if (this.#status.state === "closed") this.#reopen();
    if (this.#status.state === "new") this.#status.state = "open";
    try {
      await this.ping();
    } catch (error) {
      const isClosed = error instanceof ClientError && error.code === "closed";
      if (this.#status.state === "open" && !isClosed && !this.#status.wasConnected) this.#status.state = "new";
      if (this.#status.reportFailure(error)) this.#status.reconnector.start();
      throw error;
    }
    this.#status.wasConnected = true;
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
  duplicate(overrides?: RedisClientOptions): Redis<Text, Received> {
    return Redis[CREATE]({ ...this.#shared.given, ...overrides });
  }

  /** Sends a command like `call`. */
  sendCommand<T = Reply>(argv: readonly CommandArgument[]): Promise<T>;
  async sendCommand<T>(argv: readonly CommandArgument[], ...extra: unknown[]): Promise<T> {
    checkNoExtra(extra, "sendCommand(argv)");
    return this[SEND](sentForAll(argv, "argv"), false);
  }

  /** Calls `listener` with each message of the channels. */
  override subscribe(channels: string | readonly string[], listener: MessageListener): Promise<void>;
  /** Returns the messages as an iterator. */
  override subscribe(channels: string | readonly string[], options?: SubscribeOptions): Promise<Subscription<Received>>;
  override async subscribe(
    channels: string | readonly string[],
    given?: MessageListener | SubscribeOptions,
    ...extra: unknown[]
  ): Promise<unknown> {
    checkNoExtra(extra, "subscribe(channels, listener)");
    return typeof given === "function"
      ? this.#listeners("channels").add(channels, given)
      : super.subscribe(channels, given);
  }

  /** Calls `listener` with each message of the channels that the patterns match. */
  pSubscribe(patterns: string | readonly string[], listener: MessageListener): Promise<void>;
  async pSubscribe(
    patterns: string | readonly string[],
    listener: MessageListener,
    ...extra: unknown[]
  ): Promise<void> {
    checkNoExtra(extra, "pSubscribe(patterns, listener)");
    return this.#listeners("patterns").add(patterns, listener);
  }

  /** Removes a listener, or all, from these channels, or from all. */
  unsubscribe(channels?: string | readonly string[], listener?: MessageListener): Promise<void> {
    return this.#listeners("channels").remove(channels, listener);
  }

  /** Removes a listener, or all, from these patterns, or from all. */
  pUnsubscribe(patterns?: string | readonly string[], listener?: MessageListener): Promise<void> {
    return this.#listeners("patterns").remove(patterns, listener);
  }

  /** Adds a listener for an event. */
  on<Name extends keyof ClientEvents>(event: Name, listener: (...values: ClientEvents[Name]) => unknown): this {
    this.#status.events.on(word(event, EVENTS, "event"), listener);
    return this;
  }

  /** Adds a listener for the next such event. */
  once<Name extends keyof ClientEvents>(event: Name, listener: (...values: ClientEvents[Name]) => unknown): this {
    this.#status.events.once(word(event, EVENTS, "event"), listener);
    return this;
  }

  /** Removes a listener for an event. */
  off<Name extends keyof ClientEvents>(event: Name, listener: (...values: ClientEvents[Name]) => unknown): this {
    this.#status.events.off(word(event, EVENTS, "event"), listener);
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
      this.#status.events.removeAllListeners(name);
    return this;
  }

  /** Returns the number of an event's listeners. */
  listenerCount(event: keyof ClientEvents): number {
    return this.#status.events.listenerCount(word(event, EVENTS, "event"));
  }

  /** Calls an event's listeners, and returns whether there are any. An `error` without listeners is not thrown. */
  emit<Name extends keyof ClientEvents>(event: Name, ...values: ClientEvents[Name]): boolean {
    return this.#status.emit(event, ...values);
  }

  override async quit(...given: Parameters<Calls["quit"]>): Promise<void> {
    this.#status.reconnector.stop();
    await super.quit(...given);
    this.destroy();
  }

  /** Closes at once. Pending calls are rejected (code `closed`). */
  override destroy(): void {
    if (this.#status.state === "closed") return;
    this.#status.state = "closed";
    this.#status.reconnector.stop();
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
    if (this.#status.state === "closed") return Promise.reject(new ClientError("closed", "The client is closed"));
    return super[SEND](argv, flattensMap);
  }

  /** @internal */
  protected [HANDLE](parts: Parts, signals: Signals): this {
    return new Redis("", new Handle(this.#shared, parts, signals) as RedisOptions) as this;
  }

  #reopen(): void {
    this[REOPEN](...this.#shared.settings, this.#status.wasConnected);
    this.#shared.listeners = {};
    this.#status.reopen();
  }

  #listeners(kind: "channels" | "patterns"): MessageListeners {
    return (this.#shared.listeners[kind] ??= new MessageListeners(
      kind,
      () => this.#shared.root.subscribe([]),
      (error) => this.emit("error", error) || emitWarning(error.message),
    ));
  }
}
