/// <reference lib="esnext.disposable" preserve="true" />
/** Sharded pub/sub across a cluster that changes. */
import { ALL } from "../call.js";
import { type Data } from "../check.js";
import { dataOf } from "../argument.js";
import { packed, packedArguments, putReply } from "../packed.js";
import type { Reply } from "../resp/value.js";
import * as scratch from "../scratch.js";
import { ask, checkAddress, checkState, made, outputs } from "./call.js";
import { clusterError } from "./error.js";
import { type SlotMap, rawMap } from "./map.js";
import type { Address } from "./types.js";
import { Handle, fromOutbox, raw, toInbox } from "./wasm.js";

/** A channel or a payload: text, or its bytes where they are not UTF-8. */
export type Word = string | Uint8Array;

/** {@core cluster::SubscriptionOutput} `kind` identifies the variant. */
export type SubscriptionOutput =
  | {
      /** Send `SSUBSCRIBE`, or `SUNSUBSCRIBE`, with these channels, all of one slot, to a node. */
      readonly kind: "subscribe" | "unsubscribe";
      readonly node: Address;
      readonly channels: readonly Word[];
    }
  | {
      /** {@core cluster::SubscriptionOutput::Refresh} */
      readonly kind: "refresh";
    }
  | {
      /** {@core cluster::SubscriptionOutput::Message} */
      readonly kind: "message";
      readonly channel: Word;
      readonly payload: Word;
    }
  | {
      /**
       * `interrupted`: from here on messages on the channel may be missed, for its slot moved or the connection was lost. `resubscribed`: they come
       * again, or for the first time.
       */
      readonly kind: "interrupted" | "resubscribed";
      readonly channel: Word;
    };

/**
 * {@core cluster::ShardSubscriptions}
 *
 * After each method, carry out the outputs of {@link drain} or {@link poll}, in order.
 *
 * It holds memory of the WebAssembly until `free()`, or until it is collected.
 */
export class ShardSubscriptions {
  readonly #handle: Handle<raw.RawShardSubscriptions>;

  /** {@core new} */
  constructor();
  /** @internal */
  constructor(made: Handle<raw.RawShardSubscriptions>);
  constructor(made?: Handle<raw.RawShardSubscriptions>) {
    this.#handle = made instanceof Handle ? made : new Handle("ShardSubscriptions", () => new raw.RawShardSubscriptions());
  }

  /**
   * Restores subscriptions from a state that any language saved, in this release or an earlier one.
   *
   * @throws {ClusterError} `invalid_state`
   */
  static fromState(state: Uint8Array): ShardSubscriptions {
    checkState(state);
    return new ShardSubscriptions(new Handle("ShardSubscriptions", () => made(raw.subscriptions_from_state(toInbox(state)), clusterError)));
  }

  /** {@core} */
  subscribe(channels: Iterable<Data>): void {
    const subscriptions = this.#handle.live;
    const inbox = packedArguments(channels, "channels");
    ask(() => subscriptions.subscribe(toInbox(inbox)));
  }

  /** {@core} */
  unsubscribe(channels: Iterable<Data>): void {
    const subscriptions = this.#handle.live;
    const inbox = packedArguments(channels, "channels");
    ask(() => subscriptions.unsubscribe(toInbox(inbox)));
  }

  /** {@core} */
  topology(map: SlotMap): void {
    const subscriptions = this.#handle.live;
    const known = rawMap(map);
    ask(() => subscriptions.topology(known));
  }

  /** {@core} */
  push(node: Address, push: Reply): void {
    const subscriptions = this.#handle.live;
    checkAddress(node, "node");
    const inbox = packed(() => {
      scratch.putSized(node.host);
      putReply(push);
    });
    ask(() => subscriptions.push(toInbox(inbox), node.port));
  }

  /** {@core} */
  refused(node: Address, channels: Iterable<Data>): void {
    const subscriptions = this.#handle.live;
    checkAddress(node, "node");
    const inbox = packedArguments([node.host, ...dataOf(channels, "channels")], "channels");
    ask(() => subscriptions.refused(toInbox(inbox), node.port));
  }

  /** {@core} */
  lost(node: Address): void {
    const subscriptions = this.#handle.live;
    checkAddress(node, "node");
    ask(() => subscriptions.lost(toInbox(node.host), node.port));
  }

  /** {@core} */
  poll(): SubscriptionOutput | undefined {
    const subscriptions = this.#handle.live;
    return outputs<SubscriptionOutput>(() => subscriptions.drain(1))[0];
  }

  /** All that there is to do, in order, in one crossing. */
  drain(): SubscriptionOutput[] {
    const subscriptions = this.#handle.live;
    return outputs<SubscriptionOutput>(() => subscriptions.drain(ALL));
  }

  /** {@core} */
  standing(): Word[] {
    const subscriptions = this.#handle.live;
    return outputs<{ channels: Word[] }>(() => subscriptions.standing())[0]!.channels;
  }

  /** Returns the subscriptions as bytes, for {@link ShardSubscriptions.fromState}. */
  state(): Uint8Array {
    const subscriptions = this.#handle.live;
    ask(() => subscriptions.state());
    return fromOutbox();
  }

  /** {@core} */
  stateHash(): bigint {
    const subscriptions = this.#handle.live;
    return ask(() => subscriptions.state_hash());
  }

  /** One in the same state that goes its own way. */
  clone(): ShardSubscriptions {
    const subscriptions = this.#handle.live;
    return new ShardSubscriptions(new Handle("ShardSubscriptions", () => subscriptions.copy()));
  }

  /** Gives back the memory that it holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface ShardSubscriptions extends Disposable {}
if (Symbol.dispose) ShardSubscriptions.prototype[Symbol.dispose] = ShardSubscriptions.prototype.free;
