/** Messages of the cluster bus, taken apart: for inspectors, and for tests that make their own. */
import { checkObject, checkText } from "../../check.js";
import { ArgumentError } from "../../error.js";
import { checkData } from "../../instance.js";
import { nodeError } from "./error.js";
import { call, fromOutbox, left, raw, toInbox } from "./wasm.js";

/** {@core cluster::bus::NodeFlags} Each is one bit. */
export const NodeFlags = Object.freeze({
  /** {@core MASTER} */
  master: 1,
  /** {@core REPLICA} */
  replica: 2,
  /** {@core PFAIL} */
  pfail: 4,
  /** {@core FAIL} */
  fail: 8,
  /** {@core MYSELF} */
  myself: 16,
  /** {@core HANDSHAKE} */
  handshake: 32,
  /** {@core NO_ADDRESS} */
  noAddress: 64,
  /** {@core MEET} */
  meet: 128,
  /** {@core MIGRATE_TO} */
  migrateTo: 256,
  /** {@core NO_FAILOVER} */
  noFailover: 512,
});

/** {@core cluster::bus::Header} A node ID is text if it is 40 digits and lowercase letters, and otherwise its bytes in hex. */
export interface Header {
  readonly sender: string;
  readonly port: number;
  readonly otherPort: number;
  readonly busPort: number;
  readonly currentEpoch: number | bigint;
  readonly configEpoch: number | bigint;
  readonly offset: number | bigint;
  /** {@core} Each pair is the first and last slot of a range. */
  readonly slots: readonly (readonly [number, number])[];
  readonly replicaOf: string | null;
  /** {@core} It is 46 bytes in hex, all 0 if empty; {@link addressOf} decodes them. */
  readonly ip: string;
  /** {@core} See {@link NodeFlags}. */
  readonly flags: number;
  readonly clusterDown: boolean;
  /** Three bytes of bits: 1 in the first if clients' writes are held back, 2 if votes are to be given in any case, 4 if there are extensions. */
  readonly messageFlags: readonly number[];
  readonly reserved: readonly number[];
}

/** {@core cluster::bus::Gossip} */
export interface Gossip {
  readonly node: string;
  readonly pingSent: number;
  readonly pongReceived: number;
  /** {@core} It is in hex; {@link addressOf} decodes it. */
  readonly ip: string;
  readonly port: number;
  readonly busPort: number;
  readonly otherPort: number;
  readonly flags: number;
  readonly reserved: number;
}

/** {@core cluster::bus::Extension} */
export interface Extension {
  /** The extension type. 0 is a hostname. */
  readonly kind: number;
  readonly reserved: number;
  readonly data: readonly number[];
}

/** What a message says. Data are bytes as numbers. */
export type Body =
  | { readonly is: "ping" | "pong" | "meet"; readonly value: { readonly gossip: readonly Gossip[]; readonly extensions: readonly Extension[] } }
  | { readonly is: "fail"; readonly node: string }
  | { readonly is: "publish" | "publish_shard"; readonly channel: readonly number[]; readonly message: readonly number[] }
  | { readonly is: "auth_request" | "auth_ack" | "manual_failover_start" }
  | {
      readonly is: "update";
      readonly configEpoch: number | bigint;
      readonly node: string;
      readonly slots: readonly (readonly [number, number])[];
    }
  | { readonly is: "module"; readonly module: number | bigint; readonly kind: number; readonly payload: readonly number[] };

/** {@core cluster::bus::Message} */
export interface Message {
  readonly header: Header;
  readonly body: Body;
}

export const Message = Object.freeze({
  /**
   * {@core cluster::bus::Message::decode}
   *
   * @throws {NodeError} `truncated`, `bad_signature` and others of the bus
   */
  decode(bytes: Uint8Array): Message {
    checkData(bytes, "bytes");
    call(() => raw.decode_message(toInbox(bytes)), nodeError);
    const [header, body] = left<[Header, Body | string]>();
    return { header, body: typeof body === "string" ? ({ is: body } as Body) : body };
  },

  /**
   * {@core cluster::bus::Message::encode}
   *
   * @throws {NodeError} `invalid_config` for what is no message.
   */
  encode(message: Message): Uint8Array {
    checkObject(message, "message");
    checkObject(message.body, "message.body");
    checkText(message.body.is, "message.body.is");
    const { is, ...fields } = message.body as { is: string; value?: object };
    const name = is.replace(/(?:^|_)([a-z])/g, (_, letter: string) => letter.toUpperCase());
    const body = Object.keys(fields).length === 0 ? name : { [name]: fields.value ?? fields };
    const json = text({ header: message.header, body });
    call(() => raw.encode_message(toInbox(json)), nodeError);
    return fromOutbox();
  },
});

/** The text of an address' bytes. */
export function addressOf(ip: string): string {
  checkText(ip, "ip");
  const bytes: readonly string[] = ip.match(/../g) ?? [];
  const end = bytes.indexOf("00");
  return String.fromCharCode(...bytes.slice(0, end < 0 ? bytes.length : end).map((byte) => Number.parseInt(byte, 16)));
}

const MAX_DEPTH = 16;

/** JSON with the core's names of fields, and numbers as they are. */
function text(value: unknown, depth = 0): string {
  if (depth > MAX_DEPTH) throw new ArgumentError(`message must not be nested more than ${MAX_DEPTH} deep`);
  if (typeof value === "bigint") return String(value);
  if (value === null || typeof value !== "object") return JSON.stringify(value) ?? "null";
  if (Array.isArray(value)) return `[${value.map((each) => text(each, depth + 1)).join(",")}]`;
  const name = (key: string): string => (/^[A-Z]/.test(key) ? key : key.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`));
  return `{${Object.entries(value).map(([key, each]) => `"${name(key)}":${text(each, depth + 1)}`).join(",")}}`;
}
