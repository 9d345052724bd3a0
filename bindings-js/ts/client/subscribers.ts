/** The Node driver's table of subscribers, by channel. */
import type { Data } from "../check.js";
import type { Channels, Message } from "./machine.js";
import type { Messages } from "./messages.js";

/** A channel, pattern or sharded channel. */
export interface Topic {
  readonly name: Data;
  readonly kind: Channels;
}

interface Entry {
  readonly topics: Map<string, Topic>;
  /** The messages of the errors that held at the last interruption, and have been reported. */
  reported: ReadonlySet<string>;
}

/** Routes messages and errors to subscribers. Several may share one subscription at the server. */
export class Subscribers {
  readonly #subscriptions = new Map<Messages, Entry>();
  readonly #byTopic = new Map<string, Set<Messages>>();

  /** Adds topics to a subscriber, which may be new. Returns those that it did not have. */
  add(subscriber: Messages, topics: readonly Topic[]): Topic[] {
    const subscription = this.#subscriptions.get(subscriber) ?? {
      topics: new Map<string, Topic>(),
      reported: new Set<string>(),
    };
    this.#subscriptions.set(subscriber, subscription);
    return topics.filter((topic) => {
      const key = keyOf(topic.name, topic.kind);
      if (subscription.topics.has(key)) return false;
      subscription.topics.set(key, topic);
      this.#byTopic.set(key, (this.#byTopic.get(key) ?? new Set<Messages>()).add(subscriber));
      return true;
    });
  }

  /** Removes topics from a subscriber. Returns those that have no subscriber left. */
  removeTopics(subscriber: Messages, topics: readonly Topic[]): Topic[] {
    return topics.filter(({ name, kind }) => {
      const key = keyOf(name, kind);
      this.#subscriptions.get(subscriber)?.topics.delete(key);
      const subscribers = this.#byTopic.get(key);
      return subscribers?.delete(subscriber) && subscribers.size === 0 && this.#byTopic.delete(key);
    });
  }

  /** Removes a subscriber. Returns the topics that have no subscriber left. */
  remove(subscriber: Messages): Topic[] {
    const topics = [...(this.#subscriptions.get(subscriber)?.topics.values() ?? [])];
    this.#subscriptions.delete(subscriber);
    return this.removeTopics(subscriber, topics);
  }

  /** Returns the number of older messages that were dropped for it. */
  deliver(message: Message): number {
    const size = message.channel.length + message.payload.length;
    let dropped = 0;
    const kind = message.sharded ? "sharded" : message.pattern === undefined ? "channel" : "pattern";
    for (const subscriber of this.#byTopic.get(keyOf(message.pattern ?? message.channel, kind)) ?? [])
      dropped += subscriber.put(message, size);
    return dropped;
  }

  /** Counts a possible gap, and gives each subscriber the errors of its topics that are new to it. */
  interrupt(errorOf: (topic: Topic) => Error | undefined): void {
    for (const [subscriber, subscription] of this.#subscriptions) {
      subscriber.interruptions += 1;
      const current = new Set<string>();
      for (const error of Array.from(subscription.topics.values(), errorOf)) {
        if (error === undefined || current.has(error.message)) continue;
        current.add(error.message);
        if (!subscription.reported.has(error.message)) subscriber.putError(error);
      }
      subscription.reported = current;
    }
  }

  all(): Messages[] {
    return [...this.#subscriptions.keys()];
  }

  /** The number of topics that have a subscriber. */
  get size(): number {
    return this.#byTopic.size;
  }
}

const encoder = new TextEncoder();

/** Returns one character for each byte of the name, so that a string and its UTF-8 have the same key. */
function keyOf(name: Data, kind: Channels): string {
  if (typeof name === "string" && /^[ -~]*$/.test(name)) return `${kind} ${name}`;
  let key = `${kind} `;
  for (const byte of typeof name === "string" ? encoder.encode(name) : name) key += String.fromCharCode(byte);
  return key;
}
