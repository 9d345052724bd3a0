/** The Node driver's sockets: TCP and TLS connections, and the reasons why they fail. */
import { connect as connectTcp, isIP, type OnRead, type Socket } from "node:net";
import { nextTick } from "node:process";
import { connect as connectTls, createSecureContext } from "node:tls";
import { ArgumentError } from "../error.js";
import type { Connect } from "./machine.js";
import { isRecord } from "./options.js";

const READ_BUFFER_BYTES = 1 << 16;
const KEEPALIVE_IDLE_MS = 15_000;
/** How many distinct socket errors are remembered for {@link Connections.causeOf}. */
const MAX_CAUSES = 32;
/** Options of `tls.connect` that would replace the connection, or take its data. */
const RESERVED_TLS_OPTIONS = ["path", "socket", "fd", "handle", "onread"];

type TlsOptions = Readonly<Record<string, unknown>>;

/** Receives the events of connections. None is delivered during a call to {@link Connections}, or after its `close`. */
export interface ConnectionEvents {
  connected(link: number): void;
  /** `bytes` is valid only during the call. */
  received(link: number, bytes: Uint8Array): void;
  /** `cause` is empty if the server closed the connection in an orderly way. */
  closed(link: number, cause: string): void;
}

/** Checks the `tls` option of `connect`. Returns the options for `tls.connect`, or `undefined` if the URL alone decides. */
export function checkTls(tls: unknown, url: string): TlsOptions | undefined {
  if (tls === false && /^(rediss|valkeys)\b/i.test(url)) throw new ArgumentError("tls is false, but the URL's scheme asks for TLS");
  if (tls === undefined || tls === null || tls === false) return undefined;
  if (tls === true) return {};
  if (!isRecord(tls)) throw new ArgumentError("tls must be an object with options of tls.connect");
  const reserved = RESERVED_TLS_OPTIONS.find((name) => tls[name] !== undefined);
  if (reserved !== undefined) throw new ArgumentError(`tls.${reserved} is not supported: the client opens its own connections, to the URL's servers`);
  // Node's own error would show the value.
  if (tls.passphrase && typeof tls.passphrase !== "string") throw new ArgumentError("tls.passphrase must be a string");
  return tls;
}

/** The open connections of one client, by link number. */
export class Connections {
  readonly #events: ConnectionEvents;
  readonly #tls: TlsOptions;
  /** The socket is `undefined` if it could not be created, until that has been reported. */
  readonly #sockets = new Map<number, Socket | undefined>();
  /** Recent socket errors by their descriptions, oldest first. */
  readonly #causes = new Map<string, unknown>();
  #context: { readonly options: TlsOptions; readonly secureContext: unknown } | undefined;
  /** Shared by all sockets, since each read is consumed at once. A stream's own buffering costs more than the rest of a command. */
  #readBuffer: Uint8Array | undefined;

  constructor(events: ConnectionEvents, tls: TlsOptions = {}) {
    this.#events = events;
    this.#tls = tls;
  }

  /** Starts to connect. Never throws: any failure is reported as `closed`. */
  open(target: Connect): void {
    const { link } = target;
    const onread: OnRead = {
      buffer: (this.#readBuffer ??= new Uint8Array(READ_BUFFER_BYTES)),
      callback: (length, buffer) => {
        if (this.#sockets.has(link)) this.#events.received(link, buffer.subarray(0, length));
        return true;
      },
    };
    let socket: Socket;
    try {
      socket = this.#createSocket(target, onread);
    } catch (error) {
      this.#sockets.set(link, undefined);
      nextTick(() => this.#lose(link, error));
      return;
    }
    this.#sockets.set(link, socket);
    socket.setNoDelay(true);
    socket.on(target.tls ? "secureConnect" : "connect", () => {
      if (!this.#sockets.has(link)) return;
      // Only now is it certain which of a name's addresses, and so which descriptor, is used.
      socket.setKeepAlive(this.#tls.keepAlive !== false, Number(this.#tls.keepAliveInitialDelay ?? KEEPALIVE_IDLE_MS));
      this.#events.connected(link);
    });
    socket.on("error", (error) => this.#lose(link, error));
    // After the server's FIN, "close" would wait for writes that the server may never read.
    socket.on("end", () => this.#lose(link));
    socket.on("close", () => this.#lose(link));
  }

  write(link: number, bytes: Uint8Array): void {
    this.#sockets.get(link)?.write(bytes);
  }

  close(link: number): void {
    this.#sockets.get(link)?.destroy();
    this.#sockets.delete(link);
  }

  closeAll(): void {
    for (const link of this.#sockets.keys()) this.close(link);
  }

  get size(): number {
    return this.#sockets.size;
  }

  /** Returns the socket error that an error of the client quotes, if any. */
  causeOf({ message }: Error): unknown {
    return [...this.#causes].reverse().find(([description]) => message.includes(description))?.[1];
  }

  #createSocket({ host, port, tls }: Connect, onread: OnRead): Socket {
    if (!tls) return connectTcp({ host, port, onread, autoSelectFamily: true });
    for (const [name, value] of Object.entries({ host, port })) {
      const given = this.#tls[name] ?? value;
      if (String(given) !== String(value)) throw new ArgumentError(`tls.${name} contradicts the server's ${name}, ${value}`);
    }
    // SNI must not be an IP address (RFC 6066, section 3).
    const sni = isIP(host) === 0 ? { servername: host } : {};
    return connectTls({ autoSelectFamily: true, ...sni, ...this.#tls, secureContext: this.#secureContext(), host, port, onread });
  }

  /** Parsing certificates is slow, so the context is rebuilt only if an option was replaced, as when a certificate is renewed. */
  #secureContext(): unknown {
    const options = { ...this.#tls };
    const old = this.#context;
    if (old && Object.keys({ ...old.options, ...options }).every((name) => old.options[name] === options[name])) return old.secureContext;
    this.#context = { options, secureContext: options.secureContext ?? createSecureContext(options) };
    return this.#context.secureContext;
  }

  #lose(link: number, error?: unknown): void {
    if (!this.#sockets.has(link)) return;
    this.close(link);
    const description = error === undefined ? "" : describeError(error);
    if (description !== "") {
      this.#causes.delete(description);
      this.#causes.set(description, error);
      if (this.#causes.size > MAX_CAUSES) this.#causes.delete(this.#causes.keys().next().value!);
    }
    this.#events.closed(link, description);
  }
}

function describeError(error: unknown): string {
  const { errors, library, reason, message = error } = Object(error) as Record<string, unknown>;
  // When every address of a name fails, Node's AggregateError has an empty message.
  if (Array.isArray(errors)) return errors.map(describeError).join("; ");
  // OpenSSL's full message has a thread id and a source path around the reason.
  return typeof library === "string" && typeof reason === "string" ? `${library}: ${reason}` : String(message).trim();
}
