/// <reference lib="esnext.disposable" preserve="true" />
/** Which node serves which slot. */
import { type Data, checkFlag, checkList } from "../check.js";
import { ArgumentError, describe, isBytes } from "../error.js";
import { checkCount, checkData } from "../instance.js";
import { packed, putReply } from "../packed.js";
import { type Reply, Verbatim } from "../resp/value.js";
import * as scratch from "../scratch.js";
import { ask, checkAddress, left, made, shown } from "./call.js";
import { clusterError } from "./error.js";
import { type Key, SLOTS, slotOf } from "./short.js";
import type { Address, Change, ClusterNode, Coverage, Moved, OpenSlot, Shard, SlotRange } from "./types.js";
import { Handle, memory, raw, toInbox } from "./wasm.js";

/**
 * No place.
 *
 * @internal
 */
export const NONE = 0xffff;

/** The answers that a map is read from, as the module numbers them. */
const enum Answer {
  Slots = 0,
  Shards = 1,
  Nodes = 2,
}

/**
 * The raw map behind a map.
 *
 * @internal
 */
export let rawMap: (map: SlotMap, what?: string) => raw.RawSlotMap;

/** {@core cluster::Merged} */
export interface Merged {
  readonly map: SlotMap;
  readonly disputed: readonly number[];
  readonly outdated: readonly number[];
}

/**
 * {@core cluster::SlotMap} A lookup does not call into WebAssembly.
 *
 * ```js
 * const map = SlotMap.fromSlots(await client.call("CLUSTER", "SLOTS"), { host: "10.0.0.1", port: 6379 });
 * map.nodeForKey("user:7")?.address; // { host: "10.0.0.3", port: 6379 }
 * ```
 *
 * It holds memory of the WebAssembly until `free()`, or until it is collected.
 */
export class SlotMap {
  readonly #handle: Handle<raw.RawSlotMap>;
  /** What was looked at already. */
  #table: Uint16Array | undefined;
  #nodes: (ClusterNode | undefined)[] = [];
  #shards: (Shard | undefined)[] = [];
  /** By the place of their shard. */
  #primaries: (ClusterNode | undefined)[] = [];

  static {
    rawMap = (map, what = "map") => {
      if (!(map instanceof SlotMap)) throw new ArgumentError(`${what} must be a SlotMap, found ${describe(map)}`);
      return map.#handle.live;
    };
  }

  /** {@core new} */
  constructor();
  /** @internal */
  constructor(made: Handle<raw.RawSlotMap>);
  constructor(made?: Handle<raw.RawSlotMap>) {
    this.#handle = made instanceof Handle ? made : new Handle("SlotMap", () => new raw.RawSlotMap());
  }

  /**
   * {@core}
   *
   * @param reply The reply from any decoder, or its raw bytes, which is fastest.
   * @throws {ClusterError} `refused`, `unexpected_answer`, `slot_claimed_twice`, `too_many_nodes`
   */
  static fromSlots(reply: Reply, asked: Address): SlotMap {
    return read(Answer.Slots, reply, asked);
  }

  /**
   * {@core}
   *
   * `reply` is decoded or raw, as in {@link fromSlots}.
   */
  static fromShards(reply: Reply, asked: Address): SlotMap {
    return read(Answer.Shards, reply, asked);
  }

  /**
   * {@core}
   *
   * Pass the text itself, without RESP framing.
   */
  static fromNodes(text: Data | Verbatim, asked: Address): SlotMap {
    const content = text instanceof Verbatim ? text.content : text;
    checkData(content, "text");
    return read(Answer.Nodes, content, asked);
  }

  /** {@core} */
  static merge(views: Iterable<SlotMap>): Merged {
    return withViews(views, (all) => {
      const map = new SlotMap(new Handle("SlotMap", () => all.merge()));
      const [disputed, outdated] = left<[number[], number[]]>();
      return { map, disputed, outdated };
    });
  }

  /**
   * {@core}
   *
   * @throws {ClusterError} `no_views`, `views_tied`, `views_too_rare`
   */
  static plurality(views: Iterable<SlotMap>, lastTry = false): number {
    checkFlag(lastTry, "lastTry");
    return withViews(views, (all) => made(ask(() => all.plurality(lastTry)), clusterError));
  }

  // ---- looking up

  /** {@core} */
  nodeForKey(key: Key): ClusterNode | undefined {
    return this.nodeForSlot(slotOf(key, crossed));
  }

  /** {@core} */
  nodeForSlot(slot: number): ClusterNode | undefined {
    const map = this.#handle.live;
    const index = (this.#table ??= tableOf(map))[slot];
    if (index === undefined || index === NONE) return undefined;
    return this.#primaries[index] ?? this.#primary(index);
  }

  #primary(index: number): ClusterNode | undefined {
    const primary = this.#shard(index)?.primary;
    return primary == null ? undefined : (this.#primaries[index] = this.node(primary));
  }

  /** {@core} */
  shardForSlot(slot: number): Shard | undefined {
    const index = this.shardIndex(slot);
    return index === undefined ? undefined : this.#shard(index);
  }

  /** {@core} */
  shardIndex(slot: number): number | undefined {
    const map = this.#handle.live;
    const shard = (this.#table ??= tableOf(map))[slot];
    return shard === NONE ? undefined : shard;
  }

  #shard(place: number): Shard | undefined {
    const map = this.#handle.live;
    return (this.#shards[place] ??= shown<Shard | null>(() => map.shard(place)) ?? undefined);
  }

  /** {@core} */
  node(place: number): ClusterNode | undefined {
    const map = this.#handle.live;
    const known = this.#nodes[place];
    if (known !== undefined) return known;
    checkCount(place, "place", NONE);
    return (this.#nodes[place] = shown<ClusterNode | null>(() => map.node(place)) ?? undefined);
  }

  /** {@core} */
  findAddress(address: Address): number | undefined {
    const map = this.#handle.live;
    checkAddress(address, "address");
    return placeOf(ask(() => map.find_address(toInbox(address.host), address.port)));
  }

  /** {@core} */
  findId(id: string): number | undefined {
    const map = this.#handle.live;
    checkData(id, "id");
    return placeOf(ask(() => map.find_id(toInbox(id))));
  }

  /** {@core} */
  shardOfNode(node: number): number | undefined {
    const map = this.#handle.live;
    checkCount(node, "node", NONE);
    return placeOf(ask(() => map.shard_of_node(node)));
  }

  /** {@core} */
  nodes(): ClusterNode[] {
    const map = this.#handle.live;
    return Array.from({ length: map.nodes() }, (_, place) => this.node(place)!);
  }

  /** {@core} */
  shards(): Shard[] {
    const map = this.#handle.live;
    return Array.from({ length: map.shards() }, (_, place) => this.#shard(place)!);
  }

  /** {@core} */
  openSlots(): OpenSlot[] {
    const map = this.#handle.live;
    return shown(() => map.open_slots());
  }

  /** The shard of each slot, 65,535 for nobody's. It is a copy. */
  table(): Uint16Array {
    return tableOf(this.#handle.live);
  }

  /** {@core} */
  ranges(): SlotRange[] {
    const map = this.#handle.live;
    return shown(() => map.ranges());
  }

  /** {@core} */
  coverage(): Coverage {
    const map = this.#handle.live;
    return shown(() => map.coverage());
  }

  // ---- changes

  /** Takes in that `slot` is served at `address`, as `MOVED` says, as far as one slot tells about the others. */
  applyMoved(slot: number, address: Address): Moved {
    const map = this.#handle.live;
    checkCount(slot, "slot", 0xffff);
    checkAddress(address, "address");
    const moved = shown<Moved>(() => map.apply_moved(slot, toInbox(address.host), address.port));
    this.#table = undefined;
    this.#nodes = [];
    this.#shards = [];
    this.#primaries = [];
    return moved;
  }

  /** {@core} */
  diff(old: SlotMap): Change[] {
    const map = this.#handle.live;
    const before = rawMap(old, "old");
    return shown<RawChange[]>(() => map.diff(before)).map(change);
  }

  /** A map that goes its own way. */
  clone(): SlotMap {
    const map = this.#handle.live;
    return new SlotMap(new Handle("SlotMap", () => map.copy()));
  }

  /** Gives back the memory that it holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface SlotMap extends Disposable {}
if (Symbol.dispose) SlotMap.prototype[Symbol.dispose] = SlotMap.prototype.free;

function read(answer: Answer, reply: Reply, asked: Address): SlotMap {
  checkAddress(asked, "asked");
  const inbox = packed(() => {
    scratch.putSized(asked.host);
    // Bytes are the answer itself: no answer that has been decoded is one string.
    if (answer === Answer.Nodes && typeof reply === "string") scratch.putText(reply);
    else if (isBytes(reply)) scratch.putBytes(reply);
    else putReply(reply);
  });
  return new SlotMap(new Handle("SlotMap", () => made(raw.slot_map_of(answer, toInbox(inbox), asked.port), clusterError)));
}

function crossed(key: Key): number {
  return ask(() => raw.key_slot(toInbox(key)));
}

function tableOf(map: raw.RawSlotMap): Uint16Array {
  const at = ask(() => map.table());
  return new Uint16Array(memory().u8.buffer, at, SLOTS).slice();
}

function placeOf(place: number): number | undefined {
  return place === NONE ? undefined : place;
}

/** @internal */
export function withViews<T>(views: Iterable<SlotMap>, run: (all: raw.RawViews) => T): T {
  const maps = checkList(views, "views", "SlotMaps").map((view, at) => rawMap(view, `views[${at}]`));
  const all = new Handle("views", () => new raw.RawViews());
  try {
    for (const map of maps) ask(() => all.live.push(map));
    return run(all.live);
  } finally {
    all.free();
  }
}

/**
 * A change as serde says it: what it has but one of has no name there.
 *
 * @internal
 */
export type RawChange = Exclude<Change, { kind: "joined" | "left" }> | { kind: "joined" | "left"; value: string };

/** @internal */
export function change(change: RawChange): Change {
  return "value" in change ? { kind: change.kind, node: change.value } : change;
}
