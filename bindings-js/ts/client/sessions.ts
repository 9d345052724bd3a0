/** The Node driver's reserved connections: sessions and monitors. */
import type { CommandArgument } from "../argument.js";
import type { Reply } from "../resp/value.js";
import { watch } from "./abort.js";
import { withBuffers } from "./buffers.js";
import type { Signals } from "./driver.js";
import { ClientError } from "./error.js";
import type { Client } from "./machine.js";
import { Messages } from "./messages.js";
import type { Parts } from "./setup.js";

type Submit = <R>(argv: CommandArgument[]) => Promise<R>;
type Transact = (commands: CommandArgument[][]) => Promise<Reply[] | null>;

/** Reserves a connection as long as `run` takes, or until a signal aborts. Calls that still wait then are rejected. */
export async function runSession<T>(
  run: (submit: Submit, transact: Transact) => Promise<T>,
  signals: Signals,
  { driver, telemetry, givesBuffers }: Parts,
): Promise<T> {
  driver.check(signals);
  const session = driver.tell((client) => client.session())!;
  const pending = new Map<number, Promise<unknown>>();
  let hasEnded = false;

  const submit: Submit = (argv) =>
    start(
      (client, now) => client.submitIn(session, argv, now),
      (ask) => telemetry?.command(argv, ask) ?? ask(),
    );
  const transact: Transact = (commands) =>
    start(
      (client, now) => client.submitTransactionIn(session, commands, now),
      (ask) => telemetry?.batch("MULTI", commands, ask) ?? ask(),
    );

  function start<R>(
    send: (client: Client, now: number) => number,
    trace: (ask: () => Promise<R>) => Promise<R>,
  ): Promise<R> {
    let request = -1;
    const sent = trace(() => driver.ask((client, now) => (request = send(client, now)), signals));
    const reply = givesBuffers ? sent.then(withBuffers) : sent;
    // Replies come in order, so the settled calls are the oldest.
    for (const earlier of pending.keys()) {
      if (driver.isPending(earlier)) break;
      pending.delete(earlier);
    }
    pending.set(request, reply);
    return reply;
  }

  function end(): void {
    if (hasEnded) return;
    hasEnded = true;
    stopWatching();
    driver.tell((client, now) => client.endSession(session, now));
    // A call that was deliberately not awaited must not end the process as an unhandled rejection.
    for (const [request, reply] of pending) if (driver.isPending(request)) reply.catch(() => {});
  }

  // Cancelling a session's blocked command leaves its connection open, so the session has to end with it.
  const stopWatching = watch(signals, end);
  try {
    return await run(submit, transact);
  } finally {
    end();
    const unanswered = [...pending.keys()].filter((request) => driver.isPending(request));
    if (unanswered.length > 0)
      driver.cancel(unanswered, new ClientError("closed", "the session ended before the reply arrived", true));
  }
}

/** Starts `MONITOR` on a reserved connection, and returns its lines. */
export async function startMonitor(
  limit: number | undefined,
  signals: Signals,
  { driver, givesBuffers }: Parts,
): Promise<Messages<string | Uint8Array>> {
  driver.check(signals);
  const session = driver.tell((client) => client.session())!;
  const lines = new Messages<string | Uint8Array>(limit, givesBuffers, () => {
    driver.monitors.delete(session);
    driver.tell((client, now) => client.endSession(session, now));
  });
  driver.monitors.set(session, lines);
  try {
    await driver.ask((client, now) => client.submitIn(session, ["MONITOR"], now), signals);
  } catch (error) {
    lines.close();
    throw error;
  }
  return lines;
}
