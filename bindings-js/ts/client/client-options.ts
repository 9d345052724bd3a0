/** Turns the options of node-redis' `createClient` into the arguments of `connect`. */
import { checkText } from "../check.js";
import { flag } from "../commands/arguments.js";
import { ArgumentError, checkData } from "../error.js";
import { checkOptions } from "./options.js";
import type { RedisOptions } from "./setup.js";

/** The options of `createClient`: node-redis' common ones, and those of `connect`. Others go in the URL. */
export interface RedisClientOptions extends Omit<RedisOptions, "strings"> {
  /** The servers, and any options in its query. Default `redis://localhost:6379`. */
  url?: string | undefined;
  /** The server, in place of `url`. Certificates go in the option `tls`. */
  socket?:
    | {
        host?: string | undefined;
        port?: number | undefined;
        tls?: boolean | undefined;
        connectTimeout?: number | undefined;
      }
    | undefined;
  /** The ACL user. */
  username?: string | undefined;
  /** The password for the data servers. */
  password?: string | undefined;
  /** The database's number. Default 0. It must agree with the URL's path. */
  database?: number | undefined;
  /** The connection's name in `CLIENT LIST`. */
  name?: string | undefined;
  /** The protocol version. Default 3. */
  RESP?: 2 | 3 | undefined;
  /** The URL's `health_check_ms`. */
  pingInterval?: number | undefined;
  /** The URL's `fail_fast`. */
  disableOfflineQueue?: boolean | undefined;
  /** The URL's `key_prefix`. Unlike in node-redis, it also applies to the patterns and results of `keys` and `scan`. */
  keyPrefix?: string | undefined;
}

const URL_NAMES = {
  username: "username",
  password: "password",
  database: "db",
  name: "client_name",
  RESP: "protocol",
  pingInterval: "health_check_ms",
  disableOfflineQueue: "fail_fast",
  keyPrefix: "key_prefix",
} as const;
const DRIVER_NAMES = [
  "tls",
  "sentinelTls",
  "addressMap",
  "credentials",
  "telemetry",
  "strings",
  "maps",
  "sets",
] as const;

/** @internal */
export function connectArguments(options: RedisClientOptions): [string, RedisOptions] {
  checkOptions(options, ["url", "socket", ...Object.keys(URL_NAMES), ...DRIVER_NAMES], "createClient");
  const { socket = {} } = options;
  checkOptions(socket, ["host", "port", "tls", "connectTimeout"], "socket");
  checkDatabase(options);
  let url = withOption(baseUrl(options), "connect_timeout_ms", socket.connectTimeout);
  for (const [name, inUrl] of Object.entries(URL_NAMES))
    url = withOption(url, inUrl, options[name as keyof typeof URL_NAMES]);
  const own: Record<string, unknown> = Object.fromEntries(
    DRIVER_NAMES.map((name) => [name, (options as RedisOptions)[name]]),
  );
  if (socket.tls !== undefined) own.tls ??= flag(socket.tls, "socket.tls") && {};
  return [url, own];
}

/** In the URL, `db` replaces the path. In node-redis, the path replaces `database`. */
function checkDatabase({ url, database }: RedisClientOptions): void {
  const inPath = /^(?!unix|redis\+socket)[\w+-]+:\/\/[^/?]*\/(\d+)(\?|$)/.exec(String(url))?.[1];
  if (inPath !== undefined && Number(database ?? inPath) !== Number(inPath))
    throw new ArgumentError(`database is ${String(database)}, but the URL's path says ${inPath}`);
}

function baseUrl({ url, socket = {} }: RedisClientOptions): string {
  if (url !== undefined) {
    checkText(url, "url");
    if (socket.host !== undefined || socket.port !== undefined)
      throw new ArgumentError("give the server as url or in socket, not both");
    return url;
  }
  const { host = "localhost", port = 6379 } = socket;
  checkText(host, "socket.host");
  return `redis://${host.includes(":") ? `[${host}]` : encodeURIComponent(host)}:${encodeURIComponent(port)}`;
}

function withOption(url: string, name: string, value: string | number | boolean | null | undefined): string {
  if (value === undefined || value === null) return url;
  if (Object(value) === value) throw new ArgumentError(`${name} must be a string, a number or a boolean`);
  if (typeof value === "string") checkData(value, name);
  return `${url}${url.includes("?") ? "&" : "?"}${name}=${encodeURIComponent(typeof value === "boolean" ? Number(value) : value)}`;
}
