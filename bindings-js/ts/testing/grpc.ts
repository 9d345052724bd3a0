/** Serves a socket's HTTP/2 with `node:http2`. Each gRPC call is a connection to the world, with the frames of `docs/reference/gateway.md`. */
import { Buffer } from "node:buffer";
import type * as Http2 from "node:http2";
import { createRequire } from "node:module";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";

/** The first bytes of every HTTP/2 connection (RFC 9113, section 3.4). */
export const PREFACE = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "latin1");

const [HEAD, DATA, END, FLUSH, STATUS] = [1, 2, 3, 4, 5];
const PREFIX = 5;
const RESPONSE = { ":status": 200, "content-type": "application/grpc" };
const UNLIMITED = 2 ** 31;
// Node's defaults end a connection that has 10 MB of responses, or many cancelled calls. etcd does neither.
const OPTIONS = { maxSessionMemory: UNLIMITED, streamResetBurst: UNLIMITED, settings: { initialWindowSize: 4 << 20 } };

/** Where the output of a connection to the world goes. */
export interface Receiver {
  write(data: Uint8Array): unknown;
  end(): unknown;
}

/** A connection to the world. */
export interface Link {
  readonly number: number;
  write(data: Uint8Array): void;
  close(): void;
}

export class GrpcConnection {
  readonly #socket: Socket;
  readonly #pipe: Duplex;
  /** The bytes that wait while the machine is silent. */
  #held: Uint8Array[] | undefined;

  /** `connect` opens a connection to the socket's machine. */
  constructor(socket: Socket, connect: (receiver: Receiver) => Link) {
    this.#socket = socket;
    this.#pipe = new Duplex({
      read: () => undefined,
      write: (data, _, done) => {
        if (this.#held) this.#held.push(data);
        else socket.write(data);
        done();
      },
    });
    const session = loadHttp2().performServerHandshake(this.#pipe, OPTIONS);
    session.on("stream", (stream, headers) => new Call(stream, headers, connect));
    session.on("error", () => socket.end());
    session.on("close", () => socket.end());
    socket.on("close", () => {
      session.destroy();
    });
  }

  received(data: Uint8Array): void {
    this.#pipe.push(data);
  }

  /** Holds back everything that would be sent, even the answer to a `PING`, or sends it now. */
  setSilent(isSilent: boolean): void {
    if (!isSilent) for (const data of this.#held ?? []) this.#socket.write(data);
    this.#held = isSilent ? (this.#held ?? []) : undefined;
  }
}

class Call implements Receiver {
  readonly #stream: Http2.ServerHttp2Stream;
  readonly #link: Link;
  #unwritten = 0;
  #isFlushing = false;
  #hasStatus = false;

  constructor(
    stream: Http2.ServerHttp2Stream,
    headers: Http2.IncomingHttpHeaders,
    connect: (receiver: Receiver) => Link,
  ) {
    this.#stream = stream;
    this.#link = connect(this);
    const fields = Object.entries(headers).filter(([name]) => !name.startsWith(":"));
    this.#send(
      HEAD,
      Buffer.from([headers[":path"], ...fields.map(([name, value]) => `${name}: ${String(value)}`)].join("\n"), "utf8"),
    );
    stream.on("data", (data: Uint8Array) => {
      this.#send(DATA, data);
    });
    stream.on("end", () => {
      this.#send(END);
    });
    // An error closes the stream too.
    stream.on("error", () => undefined);
    stream.on("close", () => {
      this.#link.close();
    });
  }

  /** Handles the world's frames, which always arrive whole. */
  write(frames: Uint8Array): void {
    const view = new DataView(frames.buffer, frames.byteOffset, frames.byteLength);
    for (let start = 0, end; start < frames.length && !this.#stream.closed && !this.#stream.destroyed; start = end) {
      end = start + PREFIX + view.getUint32(start + 1);
      const payload = frames.subarray(start + PREFIX, end);
      if (frames[start] === DATA) this.#writeData(payload);
      if (frames[start] === STATUS) this.#writeStatus(payload);
      if (frames[start] === FLUSH) this.#isFlushing = true;
    }
  }

  end(): void {
    if (!this.#hasStatus) this.#stream.close(loadHttp2().constants.NGHTTP2_CANCEL);
  }

  #writeData(data: Uint8Array): void {
    if (!this.#stream.headersSent) this.#stream.respond(RESPONSE, { waitForTrailers: true });
    this.#unwritten++;
    this.#stream.write(data, () => {
      if (--this.#unwritten > 0 || !this.#isFlushing) return;
      this.#isFlushing = false;
      this.#send(FLUSH);
    });
  }

  #writeStatus(payload: Uint8Array): void {
    const stream = this.#stream;
    const message = new TextDecoder().decode(payload.subarray(1));
    const trailers = { "grpc-status": String(payload[0]), ...(message && { "grpc-message": message }) };
    this.#hasStatus = true;
    if (!stream.headersSent) {
      stream.respond({ ...RESPONSE, ...trailers }, { endStream: true });
      return;
    }
    stream.on("wantTrailers", () => {
      stream.sendTrailers(trailers);
    });
    stream.end();
  }

  #send(kind: number, payload: Uint8Array = new Uint8Array()): void {
    const frame = new Uint8Array(PREFIX + payload.length);
    frame[0] = kind;
    new DataView(frame.buffer).setUint32(1, payload.length);
    frame.set(payload, PREFIX);
    this.#link.write(frame);
  }
}

let http2: typeof Http2 | undefined;

/** Returns `node:http2`. It is loaded on first use, because only gRPC needs it. */
function loadHttp2(): typeof Http2 {
  return (http2 ??= createRequire("/")("node:http2") as typeof Http2);
}
