/** Finds out whether a client's replies pass through the drop-in parsers. */
import { ArgumentError, isBytes } from "../error.js";

/** An import that installs drop-ins: `quorate/compat/ioredis` or `quorate/compat/redis`. */
export type Entry = "ioredis" | "redis";

interface Usage {
  /** The entries for which a client was loaded or a parser was created. */
  readonly entries: Set<Entry>;
  /** The classes that were installed in place of a client's own. */
  readonly classes: WeakSet<object>;
  /** The PING messages of {@link isActive} that no drop-in has read yet. */
  readonly probes: Set<string>;
}

/**
 * Shared by all copies of this package in a process, such as a bundled one and a preloaded one.
 *
 * @internal
 */
export const usage: Usage = ((globalThis as Record<symbol, Usage | undefined>)[Symbol.for("quorate.compat.usage")] ??= {
  entries: new Set(),
  classes: new WeakSet(),
  probes: new Set(),
});

/**
 * Returns whether a client reads its replies with Quorate. It sends one `PING` with a unique message, and checks that a drop-in decoded the reply.
 *
 * @param client A connected client of ioredis, iovalkey or node-redis.
 * @throws What the client's `ping` throws, or an `ArgumentError` if the reply lacks the message.
 */
export async function isActive(client: { ping(message: string): Promise<unknown> }): Promise<boolean> {
  if (typeof client?.ping !== "function")
    throw new ArgumentError("client must be a client of ioredis, iovalkey or node-redis");
  const message = `quorate-${Math.random()}`;
  usage.probes.add(message);
  try {
    const reply = await client.ping(message);
    if (!String(reply).includes(message))
      throw new ArgumentError(`the client answered PING with ${String(reply)}: is it in a transaction?`);
    return !usage.probes.has(message);
  } finally {
    usage.probes.delete(message);
  }
}

/**
 * Returns `give`, wrapped to look for the replies to probes while there are any.
 *
 * @internal
 */
export function observed<Reply>(give: Give<Reply>): Give<Reply> {
  return usage.probes.size === 0 ? give : probing(give);
}

type Give<Reply> = (reply: Reply, isMixed: boolean) => void;

function probing<Reply>(give: Give<Reply>): Give<Reply> {
  return (reply, isMixed) => {
    // A RESP2 subscriber gets ["pong", message].
    const message: unknown = Array.isArray(reply) ? reply[1] : reply;
    if ((typeof message === "string" || isBytes(message)) && message.length < 64) usage.probes.delete(String(message));
    give(reply, isMixed);
  };
}
