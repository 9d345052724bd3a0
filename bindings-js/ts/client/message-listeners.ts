/** Passes the messages of a subscription to listener functions, as node-redis does. */
import { oneOrMany } from "../commands/arguments.js";
import { checkFunction } from "./options.js";
import type { Subscription, TopicOptions, TypedMessage } from "./subscription.js";

/** Receives a published message. */
export type MessageListener = (message: string, channel: string) => unknown;

type Source = Subscription<TypedMessage<string>>;

/** @internal The listeners of one client's channels, or of its patterns. */
export class MessageListeners {
  readonly #byName = new Map<string, Set<MessageListener>>();
  #source: Promise<Source> | undefined;

  constructor(
    private readonly kind: "channels" | "patterns",
    private readonly open: () => Promise<Source>,
    private readonly report: (error: Error) => void,
  ) {}

  async add(names: string | readonly string[], listener: MessageListener): Promise<void> {
    checkFunction(listener, "listener");
    const added = oneOrMany(names).filter((name) => !this.#byName.get(name)?.has(listener));
    for (const name of added)
      this.#byName.set(name, (this.#byName.get(name) ?? new Set<MessageListener>()).add(listener));
    this.#source ??= this.open().then((source) => {
      void this.#dispatch(source);
      return source;
    });
    try {
      await (await this.#source).subscribe(...this.#topics(oneOrMany(names)));
    } catch (error) {
      this.#forget(added, listener);
      throw error;
    }
  }

  async remove(
    names: string | readonly string[] = [...this.#byName.keys()],
    listener?: MessageListener,
  ): Promise<void> {
    const unused = this.#forget(oneOrMany(names), listener);
    await (await this.#source)?.unsubscribe(...this.#topics(unused));
  }

  /** Returns the names that have no listener left. */
  #forget(names: readonly string[], listener: MessageListener | undefined): string[] {
    return names.filter((name) => {
      const listeners = this.#byName.get(name);
      if (listener === undefined) listeners?.clear();
      else listeners?.delete(listener);
      return listeners?.size === 0 && this.#byName.delete(name);
    });
  }

  #topics(names: readonly string[]): [readonly string[], TopicOptions] {
    return this.kind === "channels" ? [names, {}] : [[], { patterns: names }];
  }

  async #dispatch(source: Source): Promise<void> {
    for (;;) {
      try {
        const next = await source.next();
        if (next.done) return;
        const { channel, pattern, payload } = next.value;
        // A listener's exception is an unhandled rejection, and does not end the subscription.
        for (const listener of this.#byName.get(pattern ?? channel) ?? [])
          void Promise.resolve().then(() => listener(payload, channel));
      } catch (error) {
        this.report(error as Error);
      }
    }
  }
}
