/** The members' URLs, as the core parses them. */
import { checkText } from "../check.js";
import { ArgumentError } from "../error.js";
import { left, made, put } from "../revision/call.js";
import { count, flag, list, optional, struct, text } from "../revision/codec.js";
import { RevisionError } from "../revision/index.js";
import { raw } from "../revision/wasm.js";

/** @internal */
export interface Endpoint {
  /** The URL, with its port and without a final slash. */
  readonly url: string;
  readonly host: string;
  readonly port: number;
  readonly prefix: string;
  /** The name or the address that the certificate must have, or `null` without TLS. */
  readonly tlsName: string | null;
  /** The name to send in the handshake, if there is one. */
  readonly serverName: string | null;
}

const settings = struct({ endpoints: list(text), servername: optional(text), hasTls: flag });
const endpoints = list(
  struct<Endpoint>({
    url: text,
    host: text,
    port: count(),
    prefix: text,
    tlsName: optional(text),
    serverName: optional(text),
  }),
);

/** @internal */
export function parseEndpoints(urls: readonly string[], tls: { readonly servername?: string } | undefined): Endpoint[] {
  const length = put(
    settings,
    { endpoints: urls.map(resolve), servername: tls?.servername, hasTls: tls !== undefined },
    "tls",
  );
  try {
    made(raw.parse_endpoints(length));
  } catch (error) {
    throw error instanceof RevisionError ? new ArgumentError(error.message) : error;
  }
  return left(endpoints);
}

/** @internal Returns the URL of the page or web worker, if this runs in one. */
export function pageUrl(): string | undefined {
  return (globalThis as { location?: { href?: string } }).location?.href;
}

/** In a web page, a path such as `/etcd` has the page's host and port. */
function resolve(url: string): string {
  checkText(url, "endpoints");
  const resolved = URL.canParse(url) ? null : URL.parse(url, pageUrl());
  if (resolved === null || resolved.username !== "" || resolved.password !== "") return url;
  const { protocol, hostname, port, pathname } = resolved;
  return `${protocol}//${hostname}:${port || (protocol === "https:" ? 443 : 80)}${pathname}`;
}
