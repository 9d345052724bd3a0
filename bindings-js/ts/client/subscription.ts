/** A subscription of the Node driver, whose channels can be changed. */
import { dataOf } from "../argument.js";
import type { Driver, Signals } from "./driver.js";
import type { Channels, Message } from "./machine.js";
import { Messages } from "./messages.js";
import { checkNoExtra, checkOptions } from "./options.js";
import type { Parts } from "./setup.js";
import type { Topic } from "./subscribers.js";

/** The patterns and sharded channels that are named beside ordinary channels. */
export interface TopicOptions {
  /** All channels that these match. */
  readonly patterns?: readonly string[];
  /** Channels that a cluster keeps apart by their slots (`SSUBSCRIBE`). */
  readonly sharded?: readonly string[];
}

/** A {@link Message} whose parts have the type of its client's data. */
export interface TypedMessage<Text extends string | Uint8Array> extends Message {
  readonly channel: Text;
  readonly pattern: Text | undefined;
  readonly payload: Text;
}

/** The {@link Messages} of a set of channels and patterns. Other subscriptions to the same channels are independent of it. */
export class Subscription<Item extends Message = Message> extends Messages<Item> {
  readonly #driver: Driver;

  /** @internal */
  constructor({ driver, givesBuffers }: Parts, limit: number | undefined) {
    super(limit, givesBuffers, () => this.#release(driver.subscribers.remove(this)));
    this.#driver = driver;
  }

  /** Adds channels, and waits until the server has confirmed them. If one is refused, none is added. */
  subscribe(channels: string | readonly string[], options?: TopicOptions): Promise<void>;
  async subscribe(
    channels: string | readonly string[],
    options: TopicOptions = {},
    ...extra: unknown[]
  ): Promise<void> {
    checkNoExtra(extra, "subscribe(channels, options)");
    checkOptions(options, ["patterns", "sharded"], "subscribe");
    await this.add(topicsOf(channels, options), []);
  }

  /** Removes the named channels. Their queued messages can still be read, and the subscription stays open even if it has no channel left. */
  unsubscribe(channels: string | readonly string[], options?: TopicOptions): Promise<void>;
  async unsubscribe(
    channels: string | readonly string[],
    options: TopicOptions = {},
    ...extra: unknown[]
  ): Promise<void> {
    checkNoExtra(extra, "unsubscribe(channels, options)");
    checkOptions(options, ["patterns", "sharded"], "unsubscribe");
    const topics = topicsOf(channels, options);
    const driver = this.#driver;
    driver.check([]);
    this.checkOpen();
    const unused = driver.subscribers.removeTopics(this, topics);
    await Promise.all(
      unused.map(({ name, kind }) => driver.ask((client, now) => client.unsubscribe(name, now, kind), [])),
    );
  }

  /** @internal */
  async add(topics: readonly Topic[], signals: Signals): Promise<void> {
    const driver = this.#driver;
    driver.check(signals);
    this.checkOpen();
    const added = driver.subscribers.add(this, topics);
    // Subscribing again is harmless, and gives each subscriber of a channel its own confirmation or error.
    const requests: number[] = [];
    const confirmed = topics.map(({ name, kind }, index) =>
      driver.ask((client, now) => (requests[index] = client.subscribe(name, now, kind)), signals),
    );
    try {
      await Promise.all(confirmed);
    } catch (error) {
      driver.cancel(requests, error as Error);
      this.#release(driver.subscribers.removeTopics(this, added));
      throw error;
    }
  }

  #release(unused: readonly Topic[]): void {
    this.#driver.tell((client, now) => unused.forEach(({ name, kind }) => client.unsubscribe(name, now, kind)));
  }
}

/** @internal */
export function topicsOf(channels: string | readonly string[], { patterns = [], sharded = [] }: TopicOptions): Topic[] {
  const of = (names: readonly string[], what: string, kind: Channels): Topic[] =>
    dataOf(names, what).map((name) => ({ name, kind }));
  return [
    ...of(typeof channels === "string" ? [channels] : channels, "channels", "channel"),
    ...of(patterns, "patterns", "pattern"),
    ...of(sharded, "sharded", "sharded"),
  ];
}
