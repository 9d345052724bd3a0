/** What a node does with a command that comes to it: serve it, or say where it should go. */
import { ArgumentError } from "../error.js";
import { checkCount } from "../instance.js";
import { type Setting, count, flag, object, optional } from "../settings.js";
import { address, call, left, union } from "./call.js";
import { clusterError } from "./error.js";
import type { Address } from "./types.js";
import { raw, toInbox } from "./wasm.js";

/** {@core cluster::Owner} */
export type Owner = "nobody" | "me" | { readonly kind: "my_primary" | "other"; readonly address: Address };

/** {@core cluster::SlotServing} */
export interface SlotServing {
  readonly owner: Owner;
  readonly migratingTo?: Address | null | undefined;
  /** {@core} Default false. */
  readonly importing?: boolean | undefined;
}

/** {@core cluster::Asked} Omitted fields are 0 or false, unless they state another default. */
export interface Asked {
  readonly keys: number;
  /** {@core} Default: `keys`. */
  readonly distinctKeys?: number | undefined;
  readonly missingKeys?: number | undefined;
  readonly severalSlots?: boolean | undefined;
  readonly write?: boolean | undefined;
  readonly pubsubShard?: boolean | undefined;
  readonly migrate?: boolean | undefined;
  readonly asking?: boolean | undefined;
  readonly readonly?: boolean | undefined;
  readonly clusterDown?: boolean | undefined;
  readonly allowReadsWhenDown?: boolean | undefined;
  /** {@core} Default true. */
  readonly allowPubsubWhenDown?: boolean | undefined;
}

/** {@summary cluster::Decision} `text` is the server's error reply, or `OK` if the node serves the command. */
export type Decision = { readonly text: string } & (
  | { readonly kind: "moved" | "ask"; readonly slot: number; readonly address: Address }
  | { readonly kind: "serve" | "try_again" | "cross_slot" | "slot_unserved" | "cluster_down" | "cluster_down_read_only" }
);

const ownerOf: Setting = (value, what) => {
  if (value === "nobody") return '"Nobody"';
  if (value === "me") return '"Me"';
  const { kind, address: where } = (value ?? {}) as { kind?: unknown; address?: unknown };
  if (kind !== "my_primary" && kind !== "other") throw new ArgumentError(`${what} must be nobody, me, or have a kind of my_primary or other`);
  return `{"${kind === "other" ? "Other" : "MyPrimary"}":${address(where, `${what}.address`)}}`;
};
const u32 = count(0xffff_ffff);
const NOT_SERVED = { migratingTo: null, importing: false };
const servingOf = object({ owner: ownerOf, migratingTo: optional(address), importing: flag }, ["owner"]);
const counts = { keys: u32, distinctKeys: u32, missingKeys: u32 };
const flags = {
  severalSlots: flag,
  write: flag,
  pubsubShard: flag,
  migrate: flag,
  asking: flag,
  readonly: flag,
  clusterDown: flag,
  allowReadsWhenDown: flag,
  allowPubsubWhenDown: flag,
};
const askedOf = object({ ...counts, ...flags }, ["keys"]);
const NOT_ASKED = Object.fromEntries([...Object.keys(counts).map((name) => [name, 0]), ...Object.keys(flags).map((name) => [name, false])]) as object;

/** {@core cluster::decide} */
export function decide(slot: number, serving: SlotServing, asked: Asked): Decision {
  checkCount(slot, "slot", 0x3fff);
  const defaults = { ...NOT_ASKED, distinctKeys: asked?.keys, allowPubsubWhenDown: true };
  const json = `[${servingOf(filled(serving, NOT_SERVED), "serving")},${askedOf(filled(asked, defaults), "asked")}]`;
  call(() => raw.decide(slot, toInbox(json)), clusterError);
  const [decision, text] = left<[Decision | string, string]>();
  return { ...union(decision), text };
}

/** What was given, and the defaults of what was not. */
function filled(given: object, defaults: object): object {
  return { ...defaults, ...Object.fromEntries(Object.entries(given ?? {}).filter(([, value]) => value !== undefined)) };
}
