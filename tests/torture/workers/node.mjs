// The worker for `quorate/node`. Its interrupt blocks the event loop. See `../worker.py` for the protocol.
import { createInterface } from "node:readline";

import { ClientError, ReplyError, connect } from "quorate/node";

const redis = connect(process.argv[2]);

const OPERATIONS = {
  ping: () => null,
  call: ([argv]) => redis.call(...argv),
  pipeline: (commands) => redis.pipeline(commands),
  transaction: (commands) => redis.transaction(commands),
  login: ([[password]]) => redis.login(password),
  session: (commands) =>
    redis.session(async (session) => {
      let last;
      for (const argv of commands) last = await session.call(...argv);
      return last;
    }),
  visit: async ([argv]) => (await subscribe(...argv)).close(),
  async subscribe([[command, name]]) {
    listen(name, await subscribe(command, name));
    // From here on, only the client keeps the process alive.
    process.stdin.unref();
  },
};

function subscribe(command, name) {
  const options = { PSUBSCRIBE: { patterns: [name] }, SSUBSCRIBE: { sharded: [name] } }[command];
  return redis.subscribe(options ? [] : name, options);
}

function report(event) {
  console.log(JSON.stringify(event, (_, value) => (value instanceof ReplyError ? { error: value.message } : value)));
}

function outcomeOf(error) {
  if (error instanceof ReplyError) return { reply: error };
  const isOurs = error instanceof ClientError;
  return { failure: { code: isOurs ? error.code : "exception", message: error.message, may_be_done: !isOurs || error.mayBeDone } };
}

async function listen(subscription, messages) {
  for (;;) {
    try {
      for await (const { payload } of messages) report({ subscription, payload, gaps: messages.interruptions + messages.missed });
      return;
    } catch (error) {
      report({ subscription, ...outcomeOf(error) });
    }
  }
}

async function serve(line) {
  const [id, , kind, interruptUs, ...words] = line.split(" ");
  const commands = words.join(" ").split(" ; ").map((argv) => argv.split(" "));
  const blockMs = Number(interruptUs) / 1000;
  // An immediate runs after the command has been written, and before the next round of timers.
  if (blockMs > 0) setImmediate(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs));
  const event = { id: Number(id), interrupt: blockMs > 0 ? "busy loop" : undefined };
  try {
    report({ ...event, reply: await OPERATIONS[kind](commands) });
  } catch (error) {
    report({ ...event, ...outcomeOf(error) });
  }
}

createInterface({ input: process.stdin })
  .on("line", serve)
  .on("close", () => redis.close());
