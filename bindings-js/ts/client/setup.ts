/** Checks the options of `connect`, and builds the parts of a Node client from them. */
import { ArgumentError, checkData } from "../error.js";
import type { ReplyShape } from "../resp/shape.js";
import type { AddressMap } from "./connections.js";
import type { CredentialProvider } from "./credentials.js";
import { Driver } from "./driver.js";
import type { Listeners } from "./listeners.js";
import { Client } from "./machine.js";
import { checkOptions } from "./options.js";
import { Telemetry } from "./telemetry.js";
import type { TelemetryOptions } from "../telemetry.js";
import { checkTls } from "./tls.js";

/** The settings of `connect` that a URL cannot express. */
export interface RedisOptions extends ReplyShape {
  /**
   * Options of `tls.connect`, as `ca`, `cert` and `key`. They turn TLS on, whatever the URL's scheme. The server is verified unless they say
   * otherwise. They cannot change the host or the port.
   */
  readonly tls?: object | undefined;
  /** Replaces `tls` for sentinels, and turns TLS on for them. For sentinels without TLS, put `sentinel_tls=0` in the URL. */
  readonly sentinelTls?: object | undefined;
  /** Replaces addresses, as behind NAT. It is called for each connection attempt, after the URL's `address_map`. If it throws, that attempt fails. */
  readonly addressMap?: AddressMap | undefined;
  /**
   * Supplies the password in place of the URL. It is called before the first connection, when a server refuses its last answer, and after four fifths
   * of `lifetimeMs`. If it throws, the connection attempt fails, with the exception as the error's `cause`.
   */
  readonly credentials?: CredentialProvider | undefined;
  /** Turns on OpenTelemetry spans and metrics. They never contain keys, values or passwords. */
  readonly telemetry?: TelemetryOptions | undefined;
}

/** The settings of a client whose data are `Buffer`s. */
export interface BufferOptions extends Omit<RedisOptions, "strings"> {
  /** Gives the strings in replies as `Buffer`s. */
  readonly strings: "buffer";
}

/** @internal What all handles of a client share. */
export interface Parts {
  readonly driver: Driver;
  readonly telemetry: Telemetry | undefined;
  readonly givesBuffers: boolean;
}

/**
 * The parts of a client.
 *
 * @internal
 */
export function setUp(url: string, options: RedisOptions | BufferOptions, listeners: Listeners): Parts {
  checkOptions(
    options,
    ["tls", "sentinelTls", "addressMap", "credentials", "telemetry", "strings", "maps", "sets"],
    "connect",
  );
  if (typeof url === "string") checkData(url, "url");
  const { strings, maps, sets, addressMap, credentials } = options;
  if ((options.tls as unknown) === false && /^(rediss|valkeys)\b/i.test(url))
    throw new ArgumentError("tls is false, but the URL's scheme asks for TLS");
  if ((options.sentinelTls as unknown) === false)
    throw new ArgumentError("sentinelTls cannot be false; put sentinel_tls=0 in the URL");
  const tls = checkTls(options.tls, "tls");
  const sentinelTls = checkTls(options.sentinelTls, "sentinelTls");
  const givesBuffers = strings === "buffer";
  const client = new Client(
    url,
    { strings: givesBuffers ? "bytes" : strings, maps, sets },
    {
      tls: tls !== undefined,
      sentinelTls: sentinelTls !== undefined,
      credentialProvider: credentials !== undefined,
    },
  );
  const driver = new Driver(client, listeners, { tls, sentinelTls, addressMap }, credentials);
  if (options.telemetry !== undefined) client.trackPeers();
  return {
    driver,
    givesBuffers,
    telemetry:
      options.telemetry === undefined ? undefined : new Telemetry(options.telemetry, client.settings(), driver),
  };
}
