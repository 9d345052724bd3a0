/** Runs gRPC calls on `node:http2`. */
import type * as Http2 from "node:http2";
import type { HttpRequest } from "../revision/index.js";
import { IDLE_MS, TCP_KEEPALIVE_MS } from "./defaults.js";
import type { Endpoint } from "./endpoints.js";
import { type Exchange, type Listener, type NodeTimer, failureOf } from "./http.js";
import type { Pool } from "./pools.js";

/** The streams that a server should allow at least (RFC 9113, section 6.5.2). */
const USUAL_STREAMS = 100;
/** The receive window. The default of 64 KiB would take a round trip for each part of a large response. */
const WINDOW = 4 << 20;
/** The type of the frame that starts a call (RFC 9113, section 6.2). */
const HEADERS_FRAME = 1;

/** @internal Returns a pool that has one connection, and more if the server limits the streams of each. */
export function grpcPool(http2: typeof Http2, endpoint: Endpoint, options: object): Pool {
  let connections: Connection[] = [];
  return {
    send(request, listener) {
      let connection = connections.find(({ hasRoom }) => hasRoom);
      if (!connection) {
        connection = new Connection(http2, endpoint, options, connections[0]?.capacity ?? USUAL_STREAMS);
        connections = [...connections.filter(({ isUsable }) => isUsable), connection];
      }
      return connection.send(request, listener);
    },
    retire() {
      for (const connection of connections) connection.retire();
    },
  };
}

/** It does not keep Node running. The driver's timer does that while there are calls. */
class Connection {
  capacity: number;
  readonly #http2: typeof Http2;
  readonly #session: Http2.ClientHttp2Session;
  readonly #prefix: string;
  #calls = 0;
  #isRetired = false;
  /** The last stream that the server may process. */
  #lastStreamId = Infinity;
  #error: Error | undefined;
  readonly #idleTimer: NodeTimer;

  constructor(http2: typeof Http2, endpoint: Endpoint, options: object, capacity: number) {
    this.capacity = capacity;
    this.#http2 = http2;
    this.#prefix = endpoint.prefix;
    // The limit on memory is in MB. The core limits each response.
    const session = http2.connect(endpoint.url, {
      ...options,
      maxSessionMemory: 2 ** 31,
      settings: { enablePush: false, initialWindowSize: WINDOW },
    });
    this.#session = session;
    session.on("error", (error) => (this.#error = error));
    session.on("connect", (_, socket) => {
      if (session.destroyed) return;
      socket.setKeepAlive(true, TCP_KEEPALIVE_MS);
      session.setLocalWindowSize(WINDOW);
    });
    session.on("goaway", (_, lastStreamId) => {
      this.#isRetired = true;
      this.#lastStreamId = lastStreamId;
    });
    session.on("remoteSettings", (settings) => (this.capacity = settings.maxConcurrentStreams));
    session.unref();
    this.#idleTimer = setTimeout(() => {
      if (this.#calls === 0) this.retire();
    }, IDLE_MS) as NodeTimer;
    this.#idleTimer.unref?.();
  }

  get hasRoom(): boolean {
    return this.#calls < this.capacity && this.isUsable;
  }

  get isUsable(): boolean {
    return !this.#isRetired && !this.#session.closed && !this.#session.destroyed;
  }

  send({ stream, path, headers, message, staysOpen }: HttpRequest, listener: Listener): Exchange {
    const call = this.#session.request({ ":method": "POST", ":path": this.#prefix + path, ...headers });
    let [head, trailers, error]: [Http2.IncomingHttpHeaders?, Http2.IncomingHttpHeaders?, Error?] = [];
    this.#count(1);
    call.on("response", (fields) => {
      head = fields;
      // A listener that is added earlier can get data before this event.
      call.on("data", (piece: Uint8Array) => {
        listener.received(stream, Number(fields[":status"]), piece);
      });
    });
    call.on("trailers", (fields) => (trailers = fields));
    call.on("error", (cause) => (error = cause));
    // Node refuses a call by itself if the server's GOAWAY arrives before the call's headers have left.
    let isUnsent = false;
    call.on("frameError", (type) => (isUnsent ||= type === HEADERS_FRAME));
    call.on("close", () => {
      this.#count(-1);
      const { "grpc-status": status, "grpc-message": text = "" } = trailers ?? head ?? {};
      const cause = error ?? this.#error;
      if (status !== undefined) listener.trailers(stream, String(status), String(text));
      else if (head && !cause) listener.ended(stream, Number(head[":status"]));
      else if (isUnsent || (call.id ?? 0) > this.#lastStreamId)
        listener.failed(stream, { name: "GOAWAY", wasConnected: true, cause: "the server is closing the connection" });
      else listener.failed(stream, failureOf(cause ?? new Error("the connection was closed")));
    });
    const abort = (): void => {
      call.close(this.#http2.constants.NGHTTP2_CANCEL);
      // Node would still send a call that waits for the connection.
      if (this.#session.connecting) call.destroy();
    };
    if (!staysOpen) {
      call.end(message);
      return { abort };
    }
    const write = (messages: Uint8Array): void => void (call.closed || call.destroyed || call.write(messages));
    // A stream closes only when both sides have ended.
    call.on("end", abort);
    write(message!);
    return { abort, write };
  }

  /** Takes no more calls, and closes once the present ones have ended. */
  retire(): void {
    this.#isRetired = true;
    this.#count(0);
  }

  #count(change: number): void {
    this.#calls += change;
    if (this.#calls > 0) return;
    if (this.#isRetired) {
      clearTimeout(this.#idleTimer);
      this.#session.destroy();
    } else {
      this.#idleTimer.refresh?.();
    }
  }
}
