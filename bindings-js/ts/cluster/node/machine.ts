/// <reference lib="esnext.disposable" preserve="true" />
/** A node of a Redis Cluster. */
import { ALL } from "../../call.js";
import { type Data, checkFlag, checkObject, checkText } from "../../check.js";
import { checkCount, checkData } from "../../instance.js";
import { Reader, packedArguments } from "../../packed.js";
import type { Reply } from "../../resp/value.js";
import { count, flag, millis, object, port, seed, text, word } from "../../settings.js";
import type { Slots } from "../types.js";
import { nodeError } from "./error.js";
import type { ClusterState, Output, Trace } from "./output.js";
import { Handle, ask, call, checkState, fromOutbox, made, outputs, raw, shown, toInbox } from "./wasm.js";

/** Settings of a {@link Node}. Names are those of `redis.conf`, without `cluster-`. Times are milliseconds. */
export interface Config {
  /** The node's name, if no file of it is read: 40 digits and small letters, drawn at random by whoever makes the first one. */
  readonly id: string;
  /** The port for clients. */
  readonly port: number;
  /** Where randomness begins, from 0 to 2^64 - 1. No two nodes should share it. */
  readonly seed: number | bigint;
  /** Whose rules hold where servers differ: those of Redis 7.0, the default, or of Valkey 8. */
  readonly profile?: "redis" | "valkey" | undefined;
  /** Where others reach it. Default empty: they see where it connects from, and it learns it from them. */
  readonly announceIp?: string | undefined;
  /** The other port for clients: the one over TLS, if the bus is plain. Default 0: none. */
  readonly otherPort?: number | undefined;
  /** The port of the bus. Default 10,000 above `port`. */
  readonly busPort?: number | undefined;
  /** Default empty: none. */
  readonly hostname?: string | undefined;
  /** Silence after which a node is suspected. Default 15,000; at least 1. */
  readonly nodeTimeout?: number | undefined;
  /** How many timeouts a replica may have been without its master to take its place. 0 for any. Default 10. */
  readonly replicaValidityFactor?: number | undefined;
  /** `repl-ping-replica-period` in seconds. Default 10. */
  readonly replPingPeriodS?: number | undefined;
  /** How many replicas a master keeps when another takes one of them. Default 1. */
  readonly migrationBarrier?: number | undefined;
  /** Default true. */
  readonly allowReplicaMigration?: boolean | undefined;
  /** Take the master's place only if told to. Default false. */
  readonly replicaNoFailover?: boolean | undefined;
  /** Down as a whole if a slot is not served. Default true. */
  readonly requireFullCoverage?: boolean | undefined;
  /** The most nodes known at once; those beyond are passed over. Default 4,096; from 1 to 65,534. */
  readonly maxNodes?: number | undefined;
  /** The longest message that is read, in bytes. Default 64 MiB. */
  readonly maxMessage?: number | undefined;
  /** Put out `trace` outputs. Default false. */
  readonly trace?: boolean | undefined;
}

const u32 = count(0xffff_ffff);
const settings = object(
  {
    id: text,
    port,
    seed,
    profile: word({ redis: "redis", valkey: "valkey" }),
    announceIp: text,
    otherPort: port,
    busPort: port,
    hostname: text,
    nodeTimeout: millis,
    replicaValidityFactor: u32,
    replPingPeriodS: u32,
    migrationBarrier: u32,
    allowReplicaMigration: flag,
    replicaNoFailover: flag,
    requireFullCoverage: flag,
    maxNodes: port,
    maxMessage: u32,
    trace: flag,
  },
  ["id", "port", "seed"],
);

/** What a node knows. Nodes go by their names. */
export interface Status {
  readonly id: string;
  /** Whether it takes the cluster to be working. */
  readonly clusterState: ClusterState;
  readonly isMaster: boolean;
  /** Its master, if it is a replica that knows it. */
  readonly master: string | null;
  readonly currentEpoch: number;
  readonly configEpoch: number;
  /** The epoch in which it last gave its vote. */
  readonly lastVoteEpoch: number;
  /** How many masters have slots. */
  readonly size: number;
  /** All that are known, itself included, in the order of their names. */
  readonly nodes: readonly KnownNode[];
}

/** What a node takes another for. */
export interface KnownNode {
  readonly id: string;
  /** As `CLUSTER NODES` writes them: `myself,master`, `slave,fail`. */
  readonly flags: string;
  readonly configEpoch: number;
  readonly slots: readonly Slots[];
}

/** How a replica's connection to its master does: it stands, and something was last heard at that time; or it has not stood since. */
export type ReplicationLink = { readonly lastHeard: number } | { readonly downSince: number };

/**
 * What makes a `redis-server` a member of a cluster, without the server: the failure detector, the election, the epochs and the slots. It
 * speaks the messages of the cluster bus with real servers.
 *
 * Tell it what happened with its methods; after each, do what {@link drain} or {@link poll} say, in order. What must not leave before a vote is
 * durable is held back until {@link persisted}. A method that is refused throws a `NodeError`. Times are whole milliseconds of Unix time.
 *
 * It holds memory of the WebAssembly until `free()`, or until it is collected.
 */
export class Node {
  readonly #handle: Handle<raw.RawNode>;

  /**
   * Makes a node that knows nobody: a master without slots.
   *
   * @throws {NodeError} `invalid_config`
   */
  constructor(config: Config, now: number) {
    // What is made otherwise brings its own.
    this.#handle = config instanceof Handle ? config : make(config, [], now);
  }

  /**
   * Makes a node of its file, the text of the last `persist`. The name in it holds, whatever the settings say.
   *
   * @throws {NodeError} `invalid_config`, `invalid_line`
   */
  static restore(config: Config, text: string, now: number): Node {
    checkText(text, "text");
    return new Node(make(config, [text], now) as never, 0);
  }

  /**
   * Makes a node that goes on where the one that gave `state` was, of this release or an earlier one, in any language.
   *
   * @throws {NodeError} `invalid_state`
   */
  static fromState(state: Uint8Array): Node {
    checkState(state);
    return new Node(new Handle("Node", () => made(raw.node_from_state(toInbox(state)), nodeError)) as never, 0);
  }

  /** The next thing to do; `undefined` when there is nothing, or when a `persist` must be answered first. */
  poll(): Output | undefined {
    return this.#take(1)[0];
  }

  /** All that there is to do, in order, in one crossing. After a `persist` that is to be on the disk comes nothing before it is answered. */
  drain(): Output[] {
    return this.#take(ALL);
  }

  #take(max: number): Output[] {
    const node = this.#handle.live;
    const all = outputs<Output>(() => node.drain(max));
    return all.map((output) => {
      // What has no fields comes as a word.
      const trace: unknown = output.kind === "trace" ? output.trace : undefined;
      return typeof trace === "string" ? { kind: "trace", trace: { event: trace } as Trace } : output;
    });
  }

  // ---- inputs

  /** The clock reads `now`. To be called every 100 ms. */
  tick(now: number): void {
    const node = this.#handle.live;
    checkCount(now, "now");
    ask(() => node.tick(now));
  }

  /** Somebody connected to the bus, from `peerIp`, to `ownIp` of this machine. Returns what the connection is called. */
  accept(peerIp: string, ownIp: string, now: number): number {
    const node = this.#handle.live;
    checkText(peerIp, "peerIp");
    checkText(ownIp, "ownIp");
    checkCount(now, "now");
    const inbox = packedArguments([peerIp, ownIp], "ips");
    return ask(() => node.accept(toInbox(inbox), now));
  }

  /** `cluster-announce-human-nodename`: what other nodes call this one in their logs and files. */
  setHumanName(name: string, now: number): void {
    const node = this.#handle.live;
    checkText(name, "name");
    checkCount(now, "now");
    const inbox = packedArguments([name], "name");
    call(() => node.set_human_name(toInbox(inbox), now), nodeError);
  }

  /** A connection that was asked for stands. */
  connected(link: number, now: number): void {
    const node = this.#handle.live;
    checkCount(link, "link");
    checkCount(now, "now");
    call(() => node.connected(link, now), nodeError);
  }

  /** A connection is gone, or did not come about. */
  disconnected(link: number, now: number): void {
    const node = this.#handle.live;
    checkCount(link, "link");
    checkCount(now, "now");
    call(() => node.disconnected(link, now), nodeError);
  }

  /** These bytes came over a connection, in pieces of any size. */
  received(link: number, bytes: Uint8Array, now: number): void {
    const node = this.#handle.live;
    checkCount(link, "link");
    checkData(bytes, "bytes");
    checkCount(now, "now");
    call(() => node.received(link, toInbox(bytes), now), nodeError);
  }

  /**
   * A client sent a command of the family `CLUSTER`, its name included. Returns the answer, which may be given once the outputs are carried
   * out. All of Redis 7.0 is there but what is about keys themselves.
   */
  command(argv: Iterable<Data>, now: number): Reply {
    const node = this.#handle.live;
    checkCount(now, "now");
    const inbox = packedArguments(argv, "argv");
    ask(() => node.command(toInbox(inbox), now));
    return new Reader(fromOutbox()).reply();
  }

  /** How far the replication of this node is, in bytes of its history, and how its connection to the master does. */
  setReplication(offset: number, link: ReplicationLink, now: number): void {
    const node = this.#handle.live;
    checkObject(link, "link");
    const connected = "lastHeard" in link;
    const at = connected ? link.lastHeard : link.downSince;
    checkCount(offset, "offset");
    checkCount(at, connected ? "link.lastHeard" : "link.downSince");
    checkCount(now, "now");
    ask(() => node.set_replication(offset, connected, at, now));
  }

  /** How many keys there are in a slot. */
  setKeys(slot: number, keys: number): void {
    const node = this.#handle.live;
    checkCount(slot, "slot", 0xffff);
    checkCount(keys, "keys");
    ask(() => node.set_keys(slot, keys));
  }

  /** Sends a message of `PUBLISH` to all nodes, or one of `SPUBLISH` to those of the same shard. */
  publish(channel: Data, message: Data, sharded: boolean, now: number): void {
    const node = this.#handle.live;
    checkFlag(sharded, "sharded");
    checkCount(now, "now");
    const inbox = packedArguments([channel, message], "message");
    ask(() => node.publish(toInbox(inbox), sharded, now));
  }

  /**
   * The file of that ticket is on the disk.
   *
   * @throws {NodeError} `unknown_ticket`
   */
  persisted(ticket: number): void {
    const node = this.#handle.live;
    checkCount(ticket, "ticket");
    call(() => node.persisted(ticket), nodeError);
  }

  // ---- questions

  /** What the node knows. */
  status(): Status {
    const node = this.#handle.live;
    return shown(() => node.status());
  }

  /** The name of the node that serves a slot, as far as it knows. */
  owner(slot: number): string | undefined {
    const node = this.#handle.live;
    checkCount(slot, "slot", 0xffff);
    const owner = ask(() => node.owner(slot));
    return owner === "" ? undefined : owner;
  }

  /** What it answers to `CLUSTER NODES`: `SlotMap.fromNodes` of `quorate/cluster` reads it. */
  nodesText(): string {
    const node = this.#handle.live;
    return ask(() => node.nodes_text());
  }

  /** All that it is, for {@link Node.fromState} of this release and later ones. */
  state(): Uint8Array {
    const node = this.#handle.live;
    ask(() => node.state());
    return fromOutbox();
  }

  /** A hash of all that it knows, the same for the same state on every platform and in every language. */
  stateHash(): bigint {
    const node = this.#handle.live;
    return ask(() => node.state_hash());
  }

  /** A node in the same state that goes its own way. */
  clone(): Node {
    const node = this.#handle.live;
    return new Node(new Handle("Node", () => node.copy()) as never, 0);
  }

  /** Gives back the memory that it holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface Node extends Disposable {}
if (Symbol.dispose) Node.prototype[Symbol.dispose] = Node.prototype.free;

function make(config: Config, file: readonly string[], now: number): Handle<raw.RawNode> {
  checkCount(now, "now");
  const inbox = packedArguments([settings(config, "config"), ...file], "config");
  return new Handle("Node", () => made(raw.node_of(toInbox(inbox), now), nodeError));
}
