/// <reference lib="esnext.disposable" preserve="true" />
/** The client of a cluster as a machine. */
import { ALL } from "../call.js";
import type { CommandArgument } from "../argument.js";
import { checkFlag } from "../check.js";
import { checkCount } from "../instance.js";
import { parse } from "../json.js";
import { packedCommand, packedCommands, packedReply } from "../packed.js";
import { Reader } from "../reader.js";
import { type ReplyShape, checkShape } from "../resp/shape.js";
import type { Reply } from "../resp/value.js";
import { count, flag, list, object, seed } from "../settings.js";
import { address, ask, call, checkAddress, checkState, made, refusal } from "./call.js";
import { type ClusterError, clusterError, errorOf } from "./error.js";
import { type RawChange, SlotMap, change, rawMap } from "./map.js";
import { type ReadPolicy, policy } from "./plan.js";
import type { Address, Change } from "./types.js";
import { Handle, fromOutbox, raw, toInbox } from "./wasm.js";

/** Settings of a {@link Router}. {@members cluster::RouterConfig} */
export interface RouterConfig {
  readonly seeds: Iterable<Address>;
  readonly reads?: ReadPolicy | undefined;
  readonly maxRedirects?: number | undefined;
  readonly maxRetries?: number | undefined;
  readonly backoffMs?: number | undefined;
  readonly maxBackoffMs?: number | undefined;
  readonly refreshEveryMs?: number | undefined;
  readonly avoidForMs?: number | undefined;
  readonly retryWrites?: boolean | undefined;
  /** {@core} From 0 to 2^64 - 1. */
  readonly seed?: number | bigint | undefined;
  /** {@core cluster::Router::set_answer_timeout_ms} */
  readonly answerTimeoutMs?: number | undefined;
  /** {@core cluster::Router::learn} Default false. */
  readonly learn?: boolean | undefined;
}

const u32 = count(0xffff_ffff);
const millis = count();
const settings = object(
  {
    seeds: list(address),
    reads: policy,
    maxRedirects: u32,
    maxRetries: u32,
    backoffMs: millis,
    maxBackoffMs: millis,
    refreshEveryMs: millis,
    avoidForMs: millis,
    retryWrites: flag,
    seed,
    answerTimeoutMs: millis,
    learn: flag,
  },
  ["seeds"],
);

/**
 * Write these bytes to a node in one go, and hand each of so many replies to {@link Router.reply}; or call {@link Router.lost}. {@members cluster::RouterOutput::Send}
 */
export interface SendCommand {
  readonly kind: "send";
  readonly id: number;
  readonly node: Address;
  readonly bytes: Uint8Array;
  readonly replies: number;
  readonly readonly: boolean;
  /** {@core cluster::Router::is_blocking} */
  readonly blocking: boolean;
}

/** {@core cluster::RouterOutput::Refresh} */
export interface RefreshMap {
  readonly kind: "refresh";
  readonly nodes: readonly Address[];
}

/** A request is over: with what the nodes replied, errors of theirs too, or with why there is no reply. */
export type Done =
  | { readonly kind: "done"; readonly request: number; readonly reply: Reply; readonly error?: undefined }
  | { readonly kind: "done"; readonly request: number; readonly reply?: undefined; readonly error: ClusterError };

/** The map changed. */
export interface MapChanged {
  readonly kind: "changed";
  readonly changes: readonly Change[];
}

/** {@core cluster::RouterOutput::Reconnect} */
export interface ReconnectNode {
  readonly kind: "reconnect";
  readonly node: Address;
}

/** {@core cluster::RouterOutput::Close} */
export interface CloseConnection {
  readonly kind: "close";
  readonly id: number;
}

/** {@core cluster::RouterOutput} `kind` identifies the variant. */
export type RouterOutput = SendCommand | RefreshMap | Done | MapChanged | ReconnectNode | CloseConnection;

/** What an output is. Written by `src/cluster/routing/router.rs`. */
const enum Kind {
  Json = 0,
  Send = 1,
  Done = 2,
  Failed = 3,
}

/**
 * {@summary cluster::Router}
 *
 * Give it commands; after each method do what {@link drain} or {@link poll} say, in order, and tell it what came of it. Call {@link tick} at
 * {@link nextTickMs}. Times are whole milliseconds of any clock that does not go back.
 *
 * ```js
 * const router = new Router({ seeds: [{ host: "10.0.0.1", port: 6379 }] });
 * const request = router.submit(["GET", "foo"], now()); // 1. a command
 * for (const output of router.drain()) { // 2. do what it says
 *   switch (output.kind) {
 *     case "refresh": router.topology(SlotMap.fromSlots(await ask(output.nodes[0]), output.nodes[0]), now()); break;
 *     case "send": router.reply(output.id, await write(output.node, output.bytes), now()); break; // 3. what came of it
 *     case "done": console.log(output.reply ?? output.error); break;
 *   }
 * }
 * ```
 *
 * It holds memory of the WebAssembly until `free()`, or until it is collected.
 */
export class Router {
  readonly #handle: Handle<raw.RawRouter>;
  readonly #replies: ReplyShape;

  /**
   * {@core new}
   *
   * @param replies What strings, maps and sets of replies are given out as: options of a `Decoder`.
   * @throws {ClusterError} `no_seeds`
   */
  constructor(config: RouterConfig, replies: ReplyShape = {}) {
    this.#replies = checkShape(replies);
    // A clone and a state bring their own.
    if (config instanceof Handle) {
      this.#handle = config;
      return;
    }
    const json = settings(config, "config");
    this.#handle = new Handle("Router", () => made(raw.router_of(toInbox(json)), clusterError));
  }

  /**
   * Makes a router that goes on where the one that gave `state` was, of this release or an earlier one, in any language.
   *
   * @param replies As of the constructor: a state does not have them.
   * @throws {ClusterError} `invalid_state`
   */
  static fromState(state: Uint8Array, replies: ReplyShape = {}): Router {
    checkState(state);
    return new Router(new Handle("Router", () => made(raw.router_from_state(toInbox(state)), clusterError)) as never, replies);
  }

  /** {@core} */
  poll(): RouterOutput | undefined {
    return this.#take(1)[0];
  }

  /** All that there is to do, in order, in one crossing. */
  drain(): RouterOutput[] {
    return this.#take(ALL);
  }

  #take(max: number): RouterOutput[] {
    const router = this.#handle.live;
    const outputs: RouterOutput[] = [];
    const count = ask(() => router.drain(max));
    if (count === 0) return outputs;
    const reader = new Reader(fromOutbox(), this.#replies);
    while (outputs.length < count) outputs.push(read(reader));
    return outputs;
  }

  // ---- inputs

  /**
   * {@core}
   *
   * Arguments are of the types that `encodeCommand` takes.
   *
   * @throws {ClusterError} for one that no map can make right: `unknown_command`, `wrong_arity`, `invalid_arguments`, `cross_slot`; and
   * `changes_connection` for one that changes the connection that it goes over, as `MULTI` and `SUBSCRIBE` do, for others share it
   */
  submit(argv: Iterable<CommandArgument>, now: number): number {
    const router = this.#handle.live;
    checkCount(now, "now");
    const inbox = packedCommand(argv, "argv");
    return request(() => router.submit(toInbox(inbox), now));
  }

  /** {@core} */
  submitToSlot(argv: Iterable<CommandArgument>, slot: number, now: number): number {
    const router = this.#handle.live;
    checkCount(slot, "slot", 0xffff);
    checkCount(now, "now");
    const inbox = packedCommand(argv, "argv");
    return request(() => router.submit_to_slot(toInbox(inbox), slot, now));
  }

  /**
   * {@core}
   *
   * @throws {ClusterError} as {@link submit}
   */
  submitTransaction(commands: Iterable<Iterable<CommandArgument>>, now: number): number {
    const router = this.#handle.live;
    checkCount(now, "now");
    const inbox = packedCommands(commands);
    return request(() => router.submit_transaction(toInbox(inbox), now));
  }

  /**
   * {@core}
   *
   * @throws {ClusterError} `unknown_request` for one that is over
   */
  deadline(request: number, at: number): void {
    const router = this.#handle.live;
    checkCount(request, "request");
    checkCount(at, "at");
    call(() => router.deadline(request, at), clusterError);
  }

  /**
   * {@core}
   *
   * @throws {ClusterError} `unknown_request` for one that is over
   */
  cancel(request: number): void {
    const router = this.#handle.live;
    checkCount(request, "request");
    call(() => router.cancel(request), clusterError);
  }

  /**
   * {@core} The reply may come from `quorate/resp` or any other decoder.
   *
   * @throws {ClusterError} `unknown_send`
   */
  reply(id: number, reply: Reply, now: number): void {
    const router = this.#handle.live;
    checkCount(id, "id");
    checkCount(now, "now");
    const inbox = packedReply(reply);
    call(() => router.reply(id, toInbox(inbox), now), clusterError);
  }

  /**
   * {@core}
   *
   * @throws {ClusterError} `unknown_send`
   */
  lost(id: number, sent: boolean, now: number): void {
    const router = this.#handle.live;
    checkCount(id, "id");
    checkFlag(sent, "sent");
    checkCount(now, "now");
    call(() => router.lost(id, sent, now), clusterError);
  }

  /** {@core} The map is copied. */
  topology(map: SlotMap, now: number): void {
    const router = this.#handle.live;
    const known = rawMap(map);
    checkCount(now, "now");
    ask(() => router.topology(known, now));
  }

  /** {@core} */
  topologyFailed(now: number): void {
    const router = this.#handle.live;
    checkCount(now, "now");
    ask(() => router.topology_failed(now));
  }

  /** {@core} */
  tick(now: number): void {
    const router = this.#handle.live;
    checkCount(now, "now");
    ask(() => router.tick(now));
  }

  /** {@core} */
  measured(node: Address, microseconds: number): void {
    const router = this.#handle.live;
    checkAddress(node, "node");
    checkCount(microseconds, "microseconds");
    ask(() => router.measured(toInbox(node.host), node.port, microseconds));
  }

  // ---- questions

  /** {@core} */
  get nextTickMs(): number | undefined {
    const at = this.#handle.live.next_tick_ms();
    return Number.isNaN(at) ? undefined : at;
  }

  /** {@core} The result is a copy. */
  map(): SlotMap {
    const router = this.#handle.live;
    return new SlotMap(new Handle("SlotMap", () => router.map()));
  }

  /** {@core} */
  get pending(): number {
    return this.#handle.live.pending();
  }

  /** All that it is, for {@link Router.fromState} of this release and later ones. */
  state(): Uint8Array {
    const router = this.#handle.live;
    ask(() => router.state());
    return fromOutbox();
  }

  /** {@core} */
  stateHash(): bigint {
    const router = this.#handle.live;
    return ask(() => router.state_hash());
  }

  /** A router in the same state that goes its own way. */
  clone(): Router {
    const router = this.#handle.live;
    return new Router(new Handle("Router", () => router.copy()) as never, this.#replies);
  }

  /** Gives back the memory that it holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface Router extends Disposable {}
if (Symbol.dispose) Router.prototype[Symbol.dispose] = Router.prototype.free;

function request(submit: () => number): number {
  const request = ask(submit);
  if (request < 0) throw clusterError(refusal());
  return request;
}

function read(reader: Reader): RouterOutput {
  const kind = reader.byte() as Kind;
  if (kind === Kind.Send) {
    const marks = reader.byte();
    const [id, replies, port] = [reader.f64(), reader.u32(), reader.u32()];
    const [readonly, blocking] = [(marks & 1) !== 0, (marks & 2) !== 0];
    return { kind: "send", id, node: { host: reader.text(), port }, bytes: reader.bytes(), replies, readonly, blocking };
  }
  if (kind === Kind.Json) {
    const output = parse(reader.text()) as RefreshMap | ReconnectNode | CloseConnection | { kind: "changed"; value: RawChange[] };
    return output.kind === "changed" ? { kind: "changed", changes: output.value.map(change) } : output;
  }
  const request = reader.f64();
  if (kind === Kind.Done) return { kind: "done", request, reply: reader.reply() };
  const [code, message, details] = [reader.text(), reader.text(), reader.text()];
  return { kind: "done", request, error: errorOf(code, message, details === "" ? undefined : (parse(details) as object)) };
}
