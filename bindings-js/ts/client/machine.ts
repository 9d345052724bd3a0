/// <reference lib="esnext.disposable" preserve="true" />
/** The client as a machine. */
import { type CommandArgument, sentForAll } from "../argument.js";
import { type Data, checkFlag, checkText, checkWord } from "../check.js";
import { ArgumentError } from "../error.js";
import { checkCount, checkData } from "../instance.js";
import { Reader } from "../reader.js";
import { type ReplyShape, checkShape } from "../resp/shape.js";
import type { Reply } from "../resp/value.js";
import { ClientError, causedBy, clientError } from "./error.js";
import { type Checked, checkedCommand, checkedCommands, putCommand, putCommands } from "./inbox.js";
import { checkCredential, checkOptions } from "./options.js";
import { type ClientEvent, type ClientStats, type EventLevel, LEVELS, type Settings, readRecord } from "./reports.js";
import { Handle, ask, call, made, memory, raw, refusal, toInbox } from "./wasm.js";
import { withoutSecrets } from "../secrets.js";

/** {@core client::Output::Connect} */
export interface Connect {
  readonly kind: "connect";
  readonly link: number;
  readonly host: string;
  readonly port: number;
  /** Whether it is encrypted. The certificate is to be that of the host. */
  readonly tls: boolean;
  /** The options that the URL sets for it. */
  readonly options: ConnectOptions;
}

/** {@core client::Output::Send} */
export interface Send {
  readonly kind: "send";
  readonly link: number;
  readonly bytes: Uint8Array;
}

/** {@core client::Output::Close} */
export interface Close {
  readonly kind: "close";
  readonly link: number;
}

/** {@core client::Output::Done} */
export interface Done {
  readonly kind: "done";
  readonly request: number;
  /** The server's reply. An error reply is a `ReplyError`. */
  readonly reply: Reply;
}

/** {@core client::Output::Failed} */
export interface Failed {
  readonly kind: "failed";
  readonly request: number;
  readonly error: ClientError;
}

/** {@core client::Output::Message} Its parts are strings if they are UTF-8, unless `strings` is `"bytes"`. */
export interface Message {
  readonly kind: "message";
  readonly channel: string | Uint8Array;
  readonly pattern: string | Uint8Array | undefined;
  readonly payload: string | Uint8Array;
  /** {@core is_sharded} */
  readonly sharded: boolean;
}

/** {@core client::Output::Interrupted} */
export interface Interrupted {
  readonly kind: "interrupted";
}

/** A key changed whose replies were kept: whoever keeps something made of them does so no longer. Only with `cache_mb`. */
export interface Invalidated {
  readonly kind: "invalidated";
  /** Which; `undefined` if any may have. */
  readonly key: string | Uint8Array | undefined;
}

/** {@core client::Output::Monitored} */
export interface Monitored {
  readonly kind: "monitored";
  readonly session: number;
  readonly line: string | Uint8Array;
}

/** {@core client::Output::Ended} */
export interface Ended {
  readonly kind: "ended";
  readonly session: number;
}

/** {@core client::Output} `kind` identifies the variant. */
export type ClientOutput = Connect | Send | Close | Done | Failed | Message | Interrupted | Invalidated | Monitored | Ended | EventOutput | CredentialsNeeded;

/** How to open a connection. {@members client::ConnectOptions} */
export interface ConnectOptions {
  /** Whether `host` is the path of a Unix socket. */
  readonly isUnix: boolean;
  readonly isSentinel: boolean;
  readonly tlsName: string;
  readonly keepaliveMs: number;
}

/** Something happened that an operator may want to know. Emitted only after {@link Client.setEventLevel}. */
export interface EventOutput {
  readonly kind: "event";
  readonly event: ClientEvent;
}

/** Ask the credential provider, then call {@link Client.credentialsProvided} or {@link Client.credentialsFailed}. */
export interface CredentialsNeeded {
  readonly kind: "credentials_needed";
}

/** @internal Write an argument that was passed by reference. */
export interface SendArgument {
  readonly kind: "send_argument";
  readonly link: number;
  readonly request: number;
  readonly index: number;
}

/** @internal An output of {@link Client.drainForDriver}. */
export type DriverOutput = ClientOutput | SendArgument;

/** @internal An argument that the driver holds: its index in the command, and its length in bytes. */
export interface Reference {
  readonly index: number;
  readonly length: number;
}

/** @internal Returns whether a request's reply should be an array of keys and values if it is a map. */
export type FlattensMap = (request: number) => boolean;

/** The settings of a {@link Client} that a URL cannot express. All are false by default. */
export interface ClientOptions {
  /** Turns TLS on, whatever the URL's scheme. */
  readonly tls?: boolean | undefined;
  /** Turns TLS on for sentinels. */
  readonly sentinelTls?: boolean | undefined;
  /** Gets the credentials through {@link CredentialsNeeded} outputs. The URL must then have no password. */
  readonly credentialProvider?: boolean | undefined;
}

/** The answer of a credential provider. */
export interface Credentials {
  readonly password: string;
  /** Without it, the user stays the same. */
  readonly username?: string | undefined;
  /** How long the password is valid, in milliseconds. The provider is asked again after four fifths of it. */
  readonly lifetimeMs?: number | undefined;
}

/** What an output is. Written by `src/client.rs`. */
const enum Kind {
  Connect = 0,
  Send = 1,
  Close = 2,
  Done = 3,
  Failed = 4,
  Message = 5,
  Interrupted = 6,
  Invalidated = 7,
  Monitored = 8,
  Ended = 9,
  Event = 10,
  CredentialsNeeded = 11,
  SendArgument = 12,
}

/** What the module returns where the core has no request ID or length. */
const NONE = -2;

/**
 * A client of Redis or Valkey without its sockets: of one server, of the master that sentinels name, or of a cluster.
 *
 * Give it commands; after each method do what {@link drain} says, in order, and tell it what connections do. Call {@link tick} at
 * {@link nextTickMs}. Times are whole milliseconds of any clock that does not go back. `quorate/node` does all this.
 *
 * It holds memory of the WebAssembly until `free()`, or until it is collected. {@members client::Client}
 */
export class Client {
  readonly #handle: Handle<raw.RawClient>;
  readonly #replies: ReplyShape;

  /**
   * @param url `redis://user:password@host:port/database`, `redis-sentinel://host,host?master=name` or `redis-cluster://host,host`; with `rediss` it
   * is TLS.
   * @param replies What strings, maps and sets of replies are given out as: options of a `Decoder`.
   * @throws {ClientError} `invalid_url`
   */
  constructor(url: string, replies: ReplyShape = {}, options: ClientOptions = {}) {
    checkText(url, "url");
    this.#replies = checkShape(replies);
    checkOptions(options, ["tls", "sentinelTls", "credentialProvider"], "Client");
    const { tls = false, sentinelTls = false, credentialProvider = false } = options;
    for (const [name, flag] of Object.entries({ tls, sentinelTls, credentialProvider })) checkFlag(flag, `options.${name}`);
    // The seed spreads clients over replicas and staggers their retries. It protects no secret.
    // V8 draws 52 bits, so a larger factor would make every seed even.
    const seed = Math.floor(Math.random() * 2 ** 52);
    this.#handle = new Handle("Client", () => made(raw.client_of(toInbox(url), tls, sentinelTls, credentialProvider, seed), clientError));
  }

  /** Returns all pending outputs in order. */
  drainAll(): ClientOutput[] {
    return withoutSecrets(this.drainForDriver(undefined) as ClientOutput[]);
  }

  /** @internal Returns the outputs for the Node driver. Without `flattensMap`, they are those of {@link drainAll}. */
  drainForDriver(flattensMap: FlattensMap | undefined): DriverOutput[] {
    const client = this.#handle.live;
    const count = ask(() => client.drain());
    if (count === 0) return [];
    // It is read where it stands: nothing else is called meanwhile.
    const start = raw.outbox();
    const reader = new Reader(memory().u8, this.#replies, start, start + raw.outbox_length());
    const outputs = new Array<DriverOutput>(count);
    for (let index = 0; index < count; index += 1) outputs[index] = read(reader, flattensMap);
    return outputs;
  }

  // ---- commands

  /**
   * {@core} Arguments are of the types that `encodeCommand` takes.
   *
   * @throws {ClientError} `changes_connection` for one that changes the connection that it goes over, for others share it
   */
  submit(argv: Iterable<CommandArgument>, now: number): number {
    const client = this.#handle.live;
    checkCount(now, "now");
    const command = checkedCommand(argv, "argv");
    return request(() => client.submit(putCommand(command), now));
  }

  /** @internal Submits a command whose referenced arguments are empty. Returns `undefined`, and submits nothing, if it cannot take references. */
  submitByReference(argv: Checked, references: readonly Reference[], now: number): number | undefined {
    const client = this.#handle.live;
    const numbers = references.flatMap(({ index, length }) => [index, length]);
    const id = ask(() => client.submit_by_reference(references.length, putCommand(argv, numbers), now));
    return id === NONE ? undefined : request(() => id);
  }

  /** {@core} */
  submitAll(commands: Iterable<Iterable<CommandArgument>>, now: number): number[] {
    const client = this.#handle.live;
    checkCount(now, "now");
    const all = checkedCommands(commands);
    const first = request(() => client.submit_all(putCommands(all), now));
    return all.map((_, place) => first + place);
  }

  /** {@core} */
  submitTransaction(commands: Iterable<Iterable<CommandArgument>>, now: number): number {
    const client = this.#handle.live;
    checkCount(now, "now");
    const all = checkedCommands(commands);
    return request(() => client.submit_transaction(putCommands(all), now));
  }

  /** {@core} */
  submitScript(argv: Iterable<CommandArgument>, now: number): number {
    const client = this.#handle.live;
    checkCount(now, "now");
    const command = checkedCommand(argv, "argv");
    return request(() => client.submit_script(putCommand(command), now));
  }

  /** {@core} */
  submitAttempt(argv: Iterable<CommandArgument>, waitMs: number, now: number): number {
    const client = this.#handle.live;
    checkCount(waitMs, "waitMs");
    checkCount(now, "now");
    const command = checkedCommand(argv, "argv");
    return request(() => client.submit_attempt(putCommand(command), waitMs, now));
  }

  /** @internal */
  submitName(name: CommandArgument, now: number): number {
    const client = this.#handle.live;
    const command = checkedCommand([name], "name");
    return request(() => client.submit_name(putCommand(command), now));
  }

  /** {@core} */
  submitNodes(nodes: Nodes, now: number): number {
    const client = this.#handle.live;
    checkWord(nodes, NODES, "nodes");
    checkCount(now, "now");
    return request(() => client.submit_nodes(NODES.indexOf(nodes), now));
  }

  /** {@core} */
  submitTo(node: string, argv: Iterable<CommandArgument>, now: number): number {
    const client = this.#handle.live;
    checkText(node, "node");
    checkCount(now, "now");
    const command = checkedCommand([node, ...sentForAll(argv, "argv")], "argv");
    return request(() => client.submit_to(putCommand(command), now));
  }

  /** {@core} */
  session(): number {
    const client = this.#handle.live;
    return ask(() => client.session());
  }

  /** {@core} */
  submitIn(session: number, argv: Iterable<CommandArgument>, now: number): number {
    const client = this.#handle.live;
    checkCount(session, "session");
    checkCount(now, "now");
    const command = checkedCommand(argv, "argv");
    return request(() => client.submit_in(session, putCommand(command), now));
  }

  /** {@core} */
  submitTransactionIn(session: number, commands: Iterable<Iterable<CommandArgument>>, now: number): number {
    const client = this.#handle.live;
    checkCount(session, "session");
    checkCount(now, "now");
    const all = checkedCommands(commands);
    return request(() => client.submit_transaction_in(session, putCommands(all), now));
  }

  /** {@core} */
  endSession(session: number, now: number): void {
    const client = this.#handle.live;
    checkCount(session, "session");
    checkCount(now, "now");
    call(() => client.end_session(session, now), clientError);
  }

  /** {@core} `kind` selects a channel, a pattern or a shard channel. */
  subscribe(name: Data, now: number, kind: Channels = "channel"): number {
    const client = this.#handle.live;
    const data = named(name, now, kind);
    return ask(() => client.subscribe(toInbox(data), CHANNELS.indexOf(kind), now));
  }

  /** {@core} */
  unsubscribe(name: Data, now: number, kind: Channels = "channel"): number {
    const client = this.#handle.live;
    const data = named(name, now, kind);
    return ask(() => client.unsubscribe(toInbox(data), CHANNELS.indexOf(kind), now));
  }

  /** {@core} */
  login(password: string, now: number, username = ""): void {
    const client = this.#handle.live;
    checkCredential(password, "password");
    checkCount(now, "now");
    checkCredential(username, "username");
    ask(() => client.login(toInbox(`${password}\0${username}`), now));
  }

  /** Call this with the provider's answer to {@link CredentialsNeeded}. `now` is in milliseconds. */
  credentialsProvided(credentials: Credentials, now: number): void {
    const client = this.#handle.live;
    checkOptions(credentials, ["password", "username", "lifetimeMs"], "credentials");
    const { password, username = "", lifetimeMs } = credentials;
    checkCredential(password, "password");
    checkCredential(username, "username");
    if (lifetimeMs !== undefined && !(typeof lifetimeMs === "number" && lifetimeMs > 0)) throw new ArgumentError("lifetimeMs must be a number above 0");
    checkCount(now, "now");
    const lifetime = lifetimeMs !== undefined && lifetimeMs <= Number.MAX_SAFE_INTEGER ? Math.ceil(lifetimeMs) : NaN;
    ask(() => client.credentials_provided(toInbox(`${password}\0${username}`), lifetime, now));
  }

  /** {@core} */
  credentialsFailed(cause: string, now: number): void {
    const client = this.#handle.live;
    checkText(cause, "cause");
    checkCount(now, "now");
    ask(() => client.credentials_failed(toInbox(cause), now));
  }

  /** Sets the timeout of the requests that are submitted from now on, including the time for which a command blocks. With `undefined`, the URL's applies again. */
  setTimeout(timeoutMs: number | undefined): void {
    const client = this.#handle.live;
    if (timeoutMs !== undefined) checkCount(timeoutMs, "timeoutMs");
    ask(() => client.set_timeout(timeoutMs));
  }

  /** Sets the lowest level of the events that {@link drainAll} returns. With `undefined`, the default, there are none. */
  setEventLevel(level: EventLevel | undefined): void {
    const client = this.#handle.live;
    if (level !== undefined) checkWord(level, LEVELS, "level");
    ask(() => client.set_event_level(level === undefined ? LEVELS.length : LEVELS.indexOf(level)));
  }

  /** {@core} */
  cancel(request: number, now: number): void {
    const client = this.#handle.live;
    checkCount(request, "request");
    checkCount(now, "now");
    call(() => client.cancel(request, now), clientError);
  }

  // ---- connections and the clock

  /**
   * {@core}
   *
   * @throws {ClientError} `unknown_link`, here and below, for one that was given up meanwhile
   */
  connected(link: number, now: number): void {
    const client = this.#handle.live;
    checkCount(link, "link");
    checkCount(now, "now");
    call(() => client.connected(link, now), clientError);
  }

  /** {@core} */
  received(link: number, bytes: Uint8Array, now: number): void {
    const client = this.#handle.live;
    checkCount(link, "link");
    checkData(bytes, "bytes");
    checkCount(now, "now");
    call(() => client.received(link, toInbox(bytes), now), clientError);
  }

  /** @internal Returns the large string that a connection is receiving, if the driver may read the rest. `start` is valid until the next call. */
  partialString(link: number): { length: number; start: Uint8Array; wantsText: boolean } | undefined {
    const client = this.#handle.live;
    const length = ask(() => client.partial_string(link));
    if (length === NONE) return undefined;
    const at = raw.outbox();
    return { length, start: memory().u8.subarray(at, at + raw.outbox_length()), wantsText: this.#replies.strings !== "bytes" };
  }

  /** @internal Returns the request that a {@link partialString} answers, or `undefined` if the client needs the bytes that were held back. */
  stringReceived(link: number, [first = 0, second = 0]: readonly number[], now: number): number | undefined {
    const client = this.#handle.live;
    const id = ask(() => client.string_received(link, first, second, now));
    return id === NONE ? undefined : id;
  }

  /** {@core} `cause` is the system's or TLS library's message, which errors then quote. */
  closed(link: number, now: number, cause = ""): void {
    const client = this.#handle.live;
    checkCount(link, "link");
    checkCount(now, "now");
    checkText(cause, "cause");
    call(() => client.closed(link, toInbox(cause), now), clientError);
  }

  /** {@core} */
  tick(now: number): void {
    const client = this.#handle.live;
    checkCount(now, "now");
    ask(() => client.tick(now));
  }

  // ---- questions

  /** {@core} */
  subscriptionError(name: Data, kind: Channels = "channel"): ClientError | undefined {
    const client = this.#handle.live;
    checkData(name, "name");
    checkWord(kind, CHANNELS, "kind");
    return ask(() => client.subscription_error(toInbox(name), CHANNELS.indexOf(kind))) ? undefined : causedBy(clientError(refusal()), raw.error_found());
  }

  /** {@core} */
  get nextTickMs(): number | undefined {
    const at = this.#handle.live.next_tick_ms();
    return Number.isNaN(at) ? undefined : at;
  }

  /** {@core} */
  get waiting(): number {
    return this.#handle.live.waiting();
  }

  /** {@core} */
  stats(): ClientStats {
    const client = this.#handle.live;
    ask(() => client.stats());
    return readRecord(new Reader(memory().u8, {}, raw.outbox()));
  }

  /** @internal */
  settings(): Settings {
    const client = this.#handle.live;
    ask(() => client.settings());
    return readRecord(new Reader(memory().u8, {}, raw.outbox()));
  }

  /** @internal */
  messagesDropped(count: number, now: number): void {
    ask(() => this.#handle.live.messages_dropped(count, now));
  }

  /** @internal */
  trustSettings(): void {
    ask(() => this.#handle.live.trust_settings());
  }

  /** {@core} */
  windDown(): boolean {
    const client = this.#handle.live;
    return ask(() => client.wind_down());
  }

  /** @internal */
  trackPeers(): void {
    ask(() => this.#handle.live.track_peers());
  }

  /** @internal */
  takePeer(first: number, count: number): { host?: string; port?: number } {
    ask(() => this.#handle.live.take_peer(first, count));
    return readRecord(new Reader(memory().u8, {}, raw.outbox()));
  }

  /** Gives back the memory that it holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface Client extends Disposable {}
if (Symbol.dispose) Client.prototype[Symbol.dispose] = Client.prototype.free;

/** In the order of `src/client.rs`. */
const CHANNELS = ["channel", "pattern", "sharded"] as const;

/** {@core client::Channels} */
export type Channels = (typeof CHANNELS)[number];

/** In the order of `src/client.rs`. */
const NODES = ["all", "primaries", "replicas"] as const;

/** {@core client::Nodes} */
export type Nodes = (typeof NODES)[number];

/**
 * Returns a command's name for logs and traces: in upper case, with its subcommand, and never with an argument. Returns `undefined` if the first
 * word is unknown and does not look like a command's name.
 */
export function commandName(argv: Iterable<CommandArgument>): string | undefined {
  // No name is this long, so a large value need not be copied.
  const words = sentForAll(argv, "argv").slice(0, 2).map((word) => word.slice(0, 64));
  const command = checkedCommand(words, "argv");
  // This starts the module, if it has not been used yet.
  memory();
  return ask(() => raw.command_name(putCommand(command))) || undefined;
}

/** @internal Returns the size in bytes from which a value is passed by reference. A client must have been made. */
export function largeValue(): number {
  return raw.large_value();
}

/** @internal Returns whether the first word of an error reply is one of the servers' own codes. */
export function isServerErrorCode(word: string): boolean {
  return ask(() => raw.is_server_error_code(toInbox(word)));
}

/** {@summary client::script_hash} */
export function scriptHash(source: Data): string {
  if (typeof source !== "string") checkData(source, "source");
  return ask(() => raw.script_hash(toInbox(source)));
}

function named(name: Data, now: number, kind: Channels): Data {
  if (typeof name !== "string") checkData(name, "name");
  checkCount(now, "now");
  checkWord(kind, CHANNELS, "kind");
  return name;
}

function request(submit: () => number): number {
  const request = ask(submit);
  if (request < 0) throw clientError(refusal());
  return request;
}

function read(reader: Reader, flattensMap: FlattensMap | undefined): DriverOutput {
  const kind = reader.byte() as Kind;
  const number = reader.f64();
  switch (kind) {
    case Kind.Done: {
      const isAscii = reader.byte() === 1;
      const isFlat = flattensMap !== undefined && reader.isMapNext() && flattensMap(number);
      return { kind: "done", request: number, reply: reader.reply(isAscii, isFlat) };
    }
    case Kind.Connect: {
      const tls = reader.byte() === 1;
      const port = reader.u32();
      const host = reader.text();
      const options = { isUnix: reader.byte() === 1, isSentinel: reader.byte() === 1, tlsName: reader.text(), keepaliveMs: reader.f64() };
      return { kind: "connect", link: number, host, port, tls, options };
    }
    case Kind.Send:
      return { kind: "send", link: number, bytes: reader.piece() };
    case Kind.SendArgument:
      return { kind: "send_argument", link: number, request: reader.f64(), index: reader.u32() };
    case Kind.Close:
      return { kind: "close", link: number };
    case Kind.Failed: {
      const mayBeDone = reader.byte() === 1;
      return { kind: "failed", request: number, error: causedBy(new ClientError(reader.text(), reader.text(), mayBeDone), reader.text()) };
    }
    case Kind.Message: {
      const channel = reader.string();
      const pattern = number === 1 ? reader.string() : undefined;
      return { kind: "message", channel, pattern, payload: reader.string(), sharded: number === 2 };
    }
    case Kind.Interrupted:
      return { kind: "interrupted" };
    case Kind.Invalidated: {
      const key = reader.string();
      return { kind: "invalidated", key: number === 1 ? key : undefined };
    }
    case Kind.Monitored:
      return { kind: "monitored", session: number, line: reader.string() };
    case Kind.Ended:
      return { kind: "ended", session: number };
    case Kind.Event:
      return { kind: "event", event: readRecord(reader) };
    case Kind.CredentialsNeeded:
      return { kind: "credentials_needed" };
  }
}
