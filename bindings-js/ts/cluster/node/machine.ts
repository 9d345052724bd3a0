/// <reference lib="esnext.disposable" preserve="true" />
/** A node of a Redis Cluster. */
import { ALL } from "../../call.js";
import { type Data, checkFlag, checkObject, checkText } from "../../check.js";
import { checkCount, checkData } from "../../instance.js";
import { packedArguments } from "../../packed.js";
import { Reader } from "../../reader.js";
import type { Reply } from "../../resp/value.js";
import { count, flag, millis, object, port, seed, text, word } from "../../settings.js";
import type { Slots } from "../types.js";
import { nodeError } from "./error.js";
import type { ClusterState, Output, Trace } from "./output.js";
import { Handle, ask, call, checkState, fromOutbox, made, outputs, raw, shown, toInbox } from "./wasm.js";

/** {@core cluster::node::Config} */
export interface Config {
  readonly id: string;
  readonly port: number;
  /** {@core} From 0 to 2^64 - 1. No two nodes should share it. */
  readonly seed: number | bigint;
  /** {@core} `"redis"` follows Redis 7.0, and `"valkey"` Valkey 9.1. */
  readonly profile?: "redis" | "valkey" | undefined;
  readonly announceIp?: string | undefined;
  readonly otherPort?: number | undefined;
  readonly busPort?: number | undefined;
  readonly hostname?: string | undefined;
  readonly nodeTimeout?: number | undefined;
  readonly replicaValidityFactor?: number | undefined;
  readonly replPingPeriodS?: number | undefined;
  readonly migrationBarrier?: number | undefined;
  readonly allowReplicaMigration?: boolean | undefined;
  readonly replicaNoFailover?: boolean | undefined;
  readonly requireFullCoverage?: boolean | undefined;
  readonly maxNodes?: number | undefined;
  readonly maxMessage?: number | undefined;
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
  /** {@core cluster::node::Node::master} */
  readonly master: string | null;
  readonly currentEpoch: number;
  readonly configEpoch: number;
  /** {@core cluster::node::Node::last_vote_epoch} */
  readonly lastVoteEpoch: number;
  /** {@core cluster::node::Node::size} */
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

/** {@core cluster::node::ReplicationLink} Pass `lastHeard` if it is up, or `downSince` if it is down, in milliseconds of Unix time. */
export type ReplicationLink = { readonly lastHeard: number } | { readonly downSince: number };

/**
 * What makes a `redis-server` a member of a cluster, without the server: the failure detector, the election, the epochs and the slots. It
 * speaks the messages of the cluster bus with real servers.
 *
 * Tell it what happened with its methods; after each, do what {@link drain} or {@link poll} say, in order. What must not leave before a vote is
 * durable is held back until {@link persisted}. A method that is refused throws a `NodeError`. Times are whole milliseconds of Unix time.
 *
 * It holds memory of the WebAssembly until `free()`, or until it is collected. {@members cluster::node::Node}
 */
export class Node {
  readonly #handle: Handle<raw.RawNode>;

  /**
   * {@core new}
   *
   * @throws {NodeError} `invalid_config`
   */
  constructor(config: Config, now: number) {
    // What is made otherwise brings its own.
    this.#handle = config instanceof Handle ? config : make(config, [], now);
  }

  /**
   * {@core}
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

  /** {@core} */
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

  /** {@core} */
  tick(now: number): void {
    const node = this.#handle.live;
    checkCount(now, "now");
    ask(() => node.tick(now));
  }

  /** {@core} */
  accept(peerIp: string, ownIp: string, now: number): number {
    const node = this.#handle.live;
    checkText(peerIp, "peerIp");
    checkText(ownIp, "ownIp");
    checkCount(now, "now");
    const inbox = packedArguments([peerIp, ownIp], "ips");
    return ask(() => node.accept(toInbox(inbox), now));
  }

  /** {@core} */
  setHumanName(name: string, now: number): void {
    const node = this.#handle.live;
    checkText(name, "name");
    checkCount(now, "now");
    const inbox = packedArguments([name], "name");
    call(() => node.set_human_name(toInbox(inbox), now), nodeError);
  }

  /** {@core} */
  connected(link: number, now: number): void {
    const node = this.#handle.live;
    checkCount(link, "link");
    checkCount(now, "now");
    call(() => node.connected(link, now), nodeError);
  }

  /** {@core} */
  disconnected(link: number, now: number): void {
    const node = this.#handle.live;
    checkCount(link, "link");
    checkCount(now, "now");
    call(() => node.disconnected(link, now), nodeError);
  }

  /** {@core} */
  received(link: number, bytes: Uint8Array, now: number): void {
    const node = this.#handle.live;
    checkCount(link, "link");
    checkData(bytes, "bytes");
    checkCount(now, "now");
    call(() => node.received(link, toInbox(bytes), now), nodeError);
  }

  /** {@core} */
  command(argv: Iterable<Data>, now: number): Reply {
    const node = this.#handle.live;
    checkCount(now, "now");
    const inbox = packedArguments(argv, "argv");
    ask(() => node.command(toInbox(inbox), now));
    return new Reader(fromOutbox()).reply();
  }

  /** {@core} */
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

  /** {@core} */
  setKeys(slot: number, keys: number): void {
    const node = this.#handle.live;
    checkCount(slot, "slot", 0xffff);
    checkCount(keys, "keys");
    ask(() => node.set_keys(slot, keys));
  }

  /** {@core} */
  publish(channel: Data, message: Data, sharded: boolean, now: number): void {
    const node = this.#handle.live;
    checkFlag(sharded, "sharded");
    checkCount(now, "now");
    const inbox = packedArguments([channel, message], "message");
    ask(() => node.publish(toInbox(inbox), sharded, now));
  }

  /**
   * {@core}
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

  /** {@core} */
  owner(slot: number): string | undefined {
    const node = this.#handle.live;
    checkCount(slot, "slot", 0xffff);
    const owner = ask(() => node.owner(slot));
    return owner === "" ? undefined : owner;
  }

  /** {@core} `SlotMap.fromNodes` of `quorate/cluster` parses it. */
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

  /** {@core} */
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
