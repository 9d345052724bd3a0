/** The Node driver's sockets: TCP, TLS and Unix connections, and the reasons why they fail. */
import type { OnReadOpts, Socket } from "node:net";
import { ArgumentError } from "../error.js";
import { loadTls, net, nextTick } from "./builtins.js";
import type { Connect } from "./machine.js";
import { checkFunction, checkOptions } from "./options.js";
import type { Settings } from "./reports.js";
import { type TlsOptions, TlsSettings } from "./tls.js";

const READ_BUFFER_BYTES = 1 << 16;
/** The system counts the keepalive time in whole seconds, and Linux refuses more than these. */
const MAX_KEEPALIVE_SECONDS = 32_767;

type MappedAddress = { readonly host: string; readonly port: number } | null | undefined;

/** Returns the address to connect to in place of `address`, which is `host:port`. With `null` or `undefined`, the address stays. */
export type AddressMap = (address: string) => MappedAddress | PromiseLike<MappedAddress>;

/** @internal */
export interface ConnectionOptions {
  readonly tls: TlsOptions | undefined;
  readonly sentinelTls: TlsOptions | undefined;
  readonly addressMap: AddressMap | undefined;
}

/**
 * Receives the events of connections. None is delivered during a call to {@link Connections}, or after its `close`.
 *
 * @internal
 */
export interface ConnectionEvents {
  connected(link: number): void;
  /** Returns the memory that a connection should read into next, unless it is the shared buffer. */
  space(link: number): Uint8Array | undefined;
  /** The first `length` bytes of `buffer` were read. The shared buffer is valid only during the call. */
  received(link: number, buffer: Uint8Array, length: number): void;
  /** `description` is empty if the server closed the connection in an orderly way. */
  closed(link: number, description: string, cause: unknown): void;
}

/**
 * The open connections of one client, by link number.
 *
 * @internal
 */
export class Connections {
  readonly #events: ConnectionEvents;
  readonly #tls: TlsSettings;
  readonly #sentinelTls: TlsSettings;
  readonly #addressMap: AddressMap | undefined;
  readonly #sockets = new Map<number, Socket>();
  /** The links without a socket: their address is being mapped, or their failure is still to be reported. */
  readonly #pending = new Set<number>();
  /** Shared by all sockets, since each read is consumed at once. A stream's own buffering costs more than the rest of a command. */
  #readBuffer: Uint8Array | undefined;

  constructor(events: ConnectionEvents, { tls, sentinelTls, addressMap }: ConnectionOptions, settings: Settings) {
    if (addressMap !== undefined) {
      checkFunction(addressMap, "addressMap, unlike the URL's address_map,");
      if (settings.port === 0) throw new ArgumentError("addressMap does not apply to a Unix socket");
    }
    if (
      settings.keepaliveMs !== undefined &&
      [tls, sentinelTls].some((given) => (given?.keepAlive ?? given?.keepAliveInitialDelay) !== undefined)
    ) {
      throw new ArgumentError("keepalive is set both in the URL and in the TLS options");
    }
    this.#events = events;
    this.#tls = new TlsSettings(tls, settings.tlsName);
    this.#sentinelTls = new TlsSettings(sentinelTls ?? tls, settings.sentinelTlsName, sentinelTls === undefined);
    this.#addressMap = addressMap;
  }

  /** Starts to connect. Never throws: any failure is reported as `closed`. */
  open(target: Connect): void {
    const { link } = target;
    const addressMap = this.#addressMap;
    this.#pending.add(link);
    if (addressMap === undefined) return this.#open(target);
    // The user's function may call the client, so it must not run while outputs are handled.
    Promise.resolve()
      .then(() => this.#map(target, addressMap))
      .then(
        (mapped) => this.#pending.has(link) && this.#open(mapped),
        (error: unknown) => this.#lose(link, error, `addressMap failed: ${describeError(error)}`),
      );
  }

  /** Writes bytes, which must stay unchanged while {@link isWriting}. */
  write(link: number, bytes: Uint8Array): void {
    this.#sockets.get(link)?.write(bytes);
  }

  /** Collects the writes of `run`, so that each socket needs one system call. */
  gatherWrites(run: () => void): void {
    const sockets = [...this.#sockets.values()];
    for (const socket of sockets) socket.cork();
    run();
    for (const socket of sockets) socket.uncork();
  }

  close(link: number): void {
    this.#sockets.get(link)?.destroy();
    this.#sockets.delete(link);
    this.#pending.delete(link);
  }

  closeAll(): void {
    for (const link of this.#sockets.keys()) this.close(link);
    this.#pending.clear();
  }

  /** Whether a socket holds bytes that the system has not taken yet. */
  get isWriting(): boolean {
    return [...this.#sockets.values()].some((socket) => socket.writableLength > 0);
  }

  /** The number of sockets, each of which keeps the process alive. */
  get size(): number {
    return this.#sockets.size;
  }

  async #map(target: Connect, addressMap: AddressMap): Promise<Connect> {
    const mapped = await addressMap(`${target.host.includes(":") ? `[${target.host}]` : target.host}:${target.port}`);
    if (mapped === undefined || mapped === null) return target;
    const { host, port } = mapped;
    if (typeof host !== "string" || host === "" || !Number.isInteger(port))
      throw new ArgumentError("it must return { host, port }, null or undefined");
    checkOptions(mapped, ["host", "port"], "its result");
    return { ...target, host, port, options: { ...target.options, tlsName: this.#tlsOf(target).requiredName ?? host } };
  }

  #open(target: Connect): void {
    const { link } = target;
    const onread: OnReadOpts = {
      buffer: () => this.#events.space(link) ?? (this.#readBuffer ??= new Uint8Array(READ_BUFFER_BYTES)),
      callback: (length, buffer) => {
        if (this.#sockets.has(link)) this.#events.received(link, buffer, length);
        return true;
      },
    };
    let socket: Socket;
    try {
      socket = this.#createSocket(target, onread);
    } catch (error) {
      nextTick(() => this.#lose(link, error));
      return;
    }
    this.#pending.delete(link);
    this.#sockets.set(link, socket);
    socket.on(target.tls ? "secureConnect" : "connect", () => {
      if (!this.#sockets.has(link)) return;
      // Only now is it certain which of a name's addresses, and so which descriptor, is used.
      if (!target.options.isUnix) this.#setKeepAlive(socket, target);
      this.#events.connected(link);
    });
    socket.on("error", (error) => this.#lose(link, error));
    // After the server's FIN, "close" would wait for writes that the server may never read.
    socket.on("end", () => this.#lose(link));
    socket.on("close", () => this.#lose(link));
  }

  #createSocket(target: Connect, onread: OnReadOpts): Socket {
    const { host, port, tls, options } = target;
    if (options.isUnix) return net.connect({ path: host, onread });
    if (!tls) return net.connect({ host, port, onread, autoSelectFamily: true }).setNoDelay(true);
    const tlsOptions = { ...this.#tlsOf(target).forServer(host, port, options.tlsName), onread };
    return loadTls().connect(tlsOptions).setNoDelay(true);
  }

  #setKeepAlive(socket: Socket, target: Connect): void {
    const { keepAlive, keepAliveInitialDelay } = this.#tlsOf(target).options;
    const seconds = Math.min(Math.ceil(target.options.keepaliveMs / 1000), MAX_KEEPALIVE_SECONDS);
    socket.setKeepAlive(keepAlive !== false && seconds > 0, Number(keepAliveInitialDelay ?? seconds * 1000));
  }

  #tlsOf({ options }: Connect): TlsSettings {
    return options.isSentinel ? this.#sentinelTls : this.#tls;
  }

  #lose(link: number, error?: unknown, description = error === undefined ? "" : describeError(error)): void {
    if (!this.#sockets.has(link) && !this.#pending.has(link)) return;
    this.close(link);
    this.#events.closed(link, description, error);
  }
}

function describeError(error: unknown): string {
  const { errors, library, reason, message = error } = Object(error) as Record<string, unknown>;
  // When every address of a name fails, Node's AggregateError has an empty message.
  if (Array.isArray(errors)) return errors.map(describeError).join("; ");
  // OpenSSL's full message has a thread id and a source path around the reason.
  if (typeof library === "string" && typeof reason === "string") return `${library}: ${reason}`;
  return typeof message === "object" ? "an error without a message" : String(message).trim();
}
