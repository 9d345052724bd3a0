/** Runs gRPC calls on `node:http2`. */
import type * as Http2 from "node:http2";
import type * as Tls from "node:tls";
import { ArgumentError } from "../error.js";
import type { HttpRequest } from "../revision/index.js";
import { IDLE_MS, type Listener, TCP_KEEPALIVE_MS, type TlsOptions, type Transport, checkCredentials, classify, nodeModules, prefixOf } from "./http.js";

/** The receive window. The default of 64 KiB would take a round trip for each part of a large response. */
const WINDOW = 4 << 20;

/** @internal */
export function grpcTransport(urls: readonly URL[], tls: TlsOptions | undefined): Transport {
  const load = nodeModules();
  if (!load) throw new ArgumentError('the protocol "grpc" works only in Node');
  if (tls !== undefined) checkCredentials(tls, load("node:tls") as typeof Tls);
  const http2 = load("node:http2") as typeof Http2;
  // Each member has a connection for urgent calls, and one for the others.
  const current = new Map<number, Connection>();
  return {
    send(request, listener) {
      const slot = 2 * request.member + Number(request.isUrgent);
      const url = urls[request.member] ?? new URL("");
      let connection = current.get(slot);
      if (!connection?.isUsable) current.set(slot, (connection = new Connection(http2, url, tls)));
      return connection.send(request, listener);
    },
    close() {
      for (const connection of current.values()) connection.retire();
    },
  };
}

class Connection {
  readonly #http2: typeof Http2;
  readonly #session: Http2.Http2Session;
  readonly #prefix: string;
  #calls = 0;
  #isRetired = false;
  #error: Error | undefined;
  #idleTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(http2: typeof Http2, url: URL, tls: TlsOptions | undefined) {
    this.#http2 = http2;
    this.#prefix = prefixOf(url);
    // The limit on memory is in MB. The core limits each response.
    const session = http2.connect(url.origin, { ...tls, maxSessionMemory: 2 ** 31, settings: { enablePush: false, initialWindowSize: WINDOW } });
    this.#session = session;
    session.on("error", (error) => (this.#error = error));
    session.on("connect", (_, socket) => {
      if (session.destroyed) return;
      socket.setKeepAlive(true, TCP_KEEPALIVE_MS);
      session.setLocalWindowSize(WINDOW);
    });
    session.on("goaway", () => (this.#isRetired = true));
  }

  get isUsable(): boolean {
    return !this.#isRetired && !this.#session.closed && !this.#session.destroyed;
  }

  send({ stream, path, headers, message }: HttpRequest, listener: Listener): () => void {
    const call = this.#session.request({ ":method": "POST", ":path": this.#prefix + path, ...headers });
    let [head, trailers, error]: [Http2.Headers?, Http2.Headers?, Error?] = [];
    this.#count(1);
    call.on("response", (fields) => {
      head = fields;
      // A listener that is added earlier can get data before this event.
      call.on("data", (piece) => {
        listener.received(stream, Number(fields[":status"]), piece);
      });
    });
    call.on("trailers", (fields) => (trailers = fields));
    call.on("error", (cause) => (error = cause));
    call.on("close", () => {
      this.#count(-1);
      const { "grpc-status": status, "grpc-message": text = "" } = trailers ?? head ?? {};
      const cause = error ?? this.#error;
      if (status !== undefined) listener.trailers(stream, String(status), String(text));
      else if (head && !cause) listener.ended(stream, Number(head[":status"]));
      else listener.failed(stream, ...classify(cause ?? new Error("the connection was closed")));
    });
    call.end(message);
    return () => {
      // The network may have dropped the connection without telling either end.
      if (!head) this.#isRetired = true;
      call.close(this.#http2.constants.NGHTTP2_CANCEL);
      // Node would still send a call that waits for the connection.
      if (this.#session.connecting) call.destroy();
    };
  }

  /** Takes no more calls, and closes once the present ones have ended. */
  retire(): void {
    this.#isRetired = true;
    this.#count(0);
  }

  /** Updates the number of calls. Without any, the connection does not keep Node running. */
  #count(change: number): void {
    this.#calls += change;
    clearTimeout(this.#idleTimer);
    if (this.#calls > 0) {
      this.#session.ref();
    } else if (this.#isRetired) {
      this.#session.destroy();
    } else {
      this.#session.unref();
      this.#idleTimer = setTimeout(() => {
        this.retire();
      }, IDLE_MS);
      (this.#idleTimer as unknown as { unref?: () => void }).unref?.();
    }
  }
}
