/** Runs HTTP requests: on `node:http` in Node, and on `fetch` elsewhere. */
import type { SecureContextOptions } from "node:tls";
import type * as Https from "node:https";
import type * as Tls from "node:tls";
import { ArgumentError } from "../error.js";
import type { HttpRequest } from "../revision/index.js";
import { IDLE_MS, TCP_KEEPALIVE_MS } from "./defaults.js";
import type { Endpoint } from "./endpoints.js";
import type { Pool } from "./pools.js";

/** The TLS settings of an etcd client in Node. Certificates and keys are in PEM format. */
export interface TlsOptions {
  /** The authorities of the members' certificates. Default: Node's. */
  readonly ca?: string | Uint8Array | readonly (string | Uint8Array)[];
  /** The client certificate. */
  readonly cert?: string | Uint8Array;
  /** The private key of `cert`. */
  readonly key?: string | Uint8Array;
  /** The passphrase of `key`. */
  readonly passphrase?: string;
  /** The host name or IP address that the members' certificates must have. Default: the host of each URL. */
  readonly servername?: string;
}

/** @internal The receiver of a response. After `ended`, `trailers` or `failed`, it ignores further calls. */
export interface Listener {
  received(stream: number, status: number, piece: Uint8Array): void;
  ended(stream: number, status: number): void;
  trailers(stream: number, status: string, message: string): void;
  failed(stream: number, failure: Failure): void;
}

/** @internal What is known about a failed exchange. The core decides what follows from it. */
export interface Failure {
  readonly name: string;
  readonly wasConnected: boolean;
  readonly cause: string;
}

/** @internal A request in flight. */
export interface Exchange {
  abort(): void;
  write?(messages: Uint8Array): void;
}

/** @internal */
export interface Transport {
  /** Starts an exchange. It calls the listener only later. */
  send(request: HttpRequest, listener: Listener): Exchange;
  close(): void;
}

/** @internal A timer, with the methods that it has in Node. */
export type NodeTimer = ReturnType<typeof setTimeout> & { ref?(): void; unref?(): void; refresh?(): void };

interface Runtime {
  readonly process?: { getBuiltinModule?(name: string): unknown };
  readonly navigator?: { readonly userAgent?: string };
}

/** @internal Returns a function that loads Node's modules, or `undefined` elsewhere. Other runtimes imitate them, but do better with their own `fetch`. */
export function nodeModules(): ((name: string) => unknown) | undefined {
  const { process, navigator } = globalThis as Runtime;
  const isNode = (navigator?.userAgent ?? "Node.js").startsWith("Node.js") && process?.getBuiltinModule !== undefined;
  return isNode ? (name) => process.getBuiltinModule?.(name) : undefined;
}

/** @internal */
export function jsonPool(module: typeof Https, { host, port, prefix }: Endpoint, options: object): Pool {
  const agent = new module.Agent({ keepAlive: true, keepAliveMsecs: TCP_KEEPALIVE_MS, timeout: IDLE_MS, ...options });
  const target = { hostname: host, port, method: "POST", agent };
  return {
    send({ stream, isWatch, path, headers, body }, listener) {
      const fail = (error: unknown): void => listener.failed(stream, failureOf(error));
      const request = module.request({ ...target, path: prefix + path, headers }, (response) => {
        const status = response.statusCode ?? 0;
        if (isWatch) response.socket.setKeepAlive(true, TCP_KEEPALIVE_MS);
        response.on("data", (piece: Uint8Array) => listener.received(stream, status, piece));
        // The agent frees the socket in the next tick. A request before that would open an unchecked connection.
        response.on("end", () => queueMicrotask(() => listener.ended(stream, status)));
        response.on("error", fail);
      });
      request.on("error", fail).end(body);
      return { abort: () => request.destroy() };
    },
    retire() {
      agent.maxFreeSockets = 0;
      for (const socket of Object.values(agent.freeSockets).flat()) socket?.destroy();
    },
  };
}

/** @internal Returns the options of a member's TLS sockets. Node checks the name of the handshake by default, which cannot be an IP address. */
export function tlsOptions({ tlsName, serverName }: Endpoint, tls: TlsOptions | undefined, module: typeof Tls): object {
  const checkServerIdentity: typeof Tls.checkServerIdentity = (_, certificate) =>
    module.checkServerIdentity(tlsName!, certificate);
  return { ...tls, servername: serverName ?? "", checkServerIdentity };
}

/** @internal Parses the certificate and the key now. Otherwise every request would throw. */
export function checkCredentials(tls: TlsOptions, module: typeof Tls): void {
  try {
    module.createSecureContext(tls as SecureContextOptions);
  } catch (cause) {
    throw new ArgumentError(
      `tls needs a matching certificate and key, as the contents of PEM files and not their paths: ${(cause as Error).message}`,
    );
  }
}

/** @internal */
export function fetchTransport(endpoints: readonly Endpoint[], customFetch: typeof fetch | undefined): Transport {
  async function perform(
    { stream, member, path, headers, body }: HttpRequest,
    listener: Listener,
    signal: AbortSignal,
  ): Promise<void> {
    const response = await (customFetch ?? fetch)(endpoints[member]!.url + path, {
      method: "POST",
      headers,
      body,
      signal,
      redirect: "manual",
    });
    const reader = response.body?.getReader();
    for (let piece = await reader?.read(); piece?.done === false; piece = await reader?.read())
      listener.received(stream, response.status, piece.value);
    listener.ended(stream, response.status);
  }
  return {
    send(request, listener) {
      const controller = new AbortController();
      perform(request, listener, controller.signal).catch((error: unknown) =>
        listener.failed(request.stream, failureOf(error)),
      );
      return { abort: () => controller.abort() };
    },
    close() {},
  };
}

interface SystemError {
  readonly message?: string;
  readonly code?: unknown;
  readonly syscall?: string;
  readonly cause?: SystemError;
  readonly errors?: readonly SystemError[];
}

/** @internal Describes an error. Browsers reveal neither its name nor its stage. */
export function failureOf(thrown: unknown): Failure {
  const error = (thrown as SystemError | undefined)?.cause ?? (thrown as SystemError | undefined) ?? {};
  // A host name with several addresses has an error for each.
  const attempts = error.errors ?? [error];
  const cause = attempts.map(({ message }) => message?.trim() ?? String(thrown)).join(", ");
  const wasConnected = attempts.some(({ syscall }) => syscall !== "connect" && syscall !== "getaddrinfo");
  // With this code, only the message has OpenSSL's reason.
  return { name: error.code === "EPROTO" ? cause : String(attempts[0]?.code), wasConnected, cause };
}
