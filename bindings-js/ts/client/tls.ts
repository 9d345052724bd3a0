/** The Node driver's TLS settings, for the data servers or for the sentinels. */
import type { ConnectionOptions, PeerCertificate, checkServerIdentity } from "node:tls";
import { ArgumentError } from "../error.js";
import { loadTls, net } from "./builtins.js";
import { isRecord } from "./options.js";

/** Options of `tls.connect` that would replace the connection, or take its data. */
const RESERVED_OPTIONS = ["path", "socket", "fd", "handle", "onread"];

export type TlsOptions = Readonly<Record<string, unknown>>;

/** Checks the option `tls` or `sentinelTls` of `connect`. Returns the options for `tls.connect`, or `undefined` if the URL alone decides. */
export function checkTls(tls: unknown, what: string): TlsOptions | undefined {
  if (tls === undefined || tls === null || tls === false) return undefined;
  if (tls === true) return {};
  if (!isRecord(tls)) throw new ArgumentError(`${what} must be an object with options of tls.connect`);
  const reserved = RESERVED_OPTIONS.find((name) => tls[name] !== undefined);
  if (reserved !== undefined)
    throw new ArgumentError(
      `${what}.${reserved} is not supported: the client opens its own connections, to the URL's servers`,
    );
  // Node's own error would show the value.
  if (tls.passphrase && typeof tls.passphrase !== "string")
    throw new ArgumentError(`${what}.passphrase must be a string`);
  return tls;
}

/** The user's TLS options for one kind of server. */
export class TlsSettings {
  readonly options: TlsOptions;
  /** The name that the URL requires of every certificate. */
  readonly requiredName: string | undefined;
  #context: { readonly options: TlsOptions; readonly secureContext: unknown } | undefined;

  /** If the options are the data servers' (`isBorrowed`), the required name replaces their `servername`. */
  constructor(options: TlsOptions | undefined, requiredName: string | undefined, isBorrowed = false) {
    this.options = options ?? {};
    this.requiredName = requiredName;
    if (!isBorrowed && requiredName !== undefined && (this.options.servername ?? requiredName) !== requiredName) {
      throw new ArgumentError(`the TLS option servername contradicts the URL's TLS name, ${requiredName}`);
    }
  }

  /** Returns the options of `tls.connect` for a server whose certificate must have `name`, unless the user has set `servername`. */
  forServer(host: string, port: number, name: string): ConnectionOptions {
    for (const [option, value] of Object.entries({ host, port })) {
      const given = this.options[option] ?? value;
      if (String(given) !== String(value))
        throw new ArgumentError(`tls.${option} contradicts the server's ${option}, ${value}`);
    }
    const options: Record<string, unknown> = {
      autoSelectFamily: true,
      ...this.options,
      secureContext: this.#secureContext(),
      host,
      port,
    };
    if (this.requiredName !== undefined) delete options.servername;
    // SNI must not be an IP address (RFC 6066, section 3).
    if (net.isIP(name) === 0) options.servername ??= name;
    // Without SNI, Node would compare the certificate with the host.
    if (!options.servername && name !== host) {
      const check = (this.options.checkServerIdentity ?? loadTls().checkServerIdentity) as typeof checkServerIdentity;
      options.checkServerIdentity = (_: string, certificate: PeerCertificate) => check(name, certificate);
    }
    return options;
  }

  /** Parsing certificates is slow, so the context is rebuilt only if an option was replaced, as when a certificate is renewed. */
  #secureContext(): unknown {
    const options = { ...this.options };
    const old = this.#context;
    if (old && Object.keys({ ...old.options, ...options }).every((name) => old.options[name] === options[name]))
      return old.secureContext;
    this.#context = { options, secureContext: options.secureContext ?? loadTls().createSecureContext(options) };
    return this.#context.secureContext;
  }
}
