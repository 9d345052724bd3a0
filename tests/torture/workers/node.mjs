// The worker for `quorate/node`. Its interrupt blocks the event loop. See `../worker.py` for the protocol.
import { createInterface } from "node:readline";

import { ClientError, ReplyError, connect } from "quorate/node";

const hasProvider = process.argv.includes("--provider");
const [urlStart, firstPassword, urlEnd] = process.argv[2].split(/:(\w+)@/);
let password = firstPassword;
// The lifetime is below the checker's slack, so no connection may begin with an outdated password.
const redis = hasProvider
  ? connect(`${urlStart}@${urlEnd}`, { credentials: () => ({ password, lifetimeMs: 1000 }) })
  : connect(process.argv[2]);

const OPERATIONS = {
  ping: () => null,
  call: ([argv]) => redis.call(...argv),
  pipeline: (commands) => redis.pipeline(commands, { throwOnError: false }),
  transaction: (commands) => redis.transaction(commands, { throwOnError: false }),
  // One of many scripts, so that servers often lack it.
  script: ([[name, key, tag]]) =>
    redis
      .script(`return redis.call(ARGV[1], KEYS[1], ARGV[2]) -- ${tag.slice(-2)}`)
      .run({ keys: [key], arguments: [name, tag] }),
  node: ([argv]) => redis.callOn(argv[1].split("/")[0], ...argv),
  login([[next]]) {
    password = next;
    if (!hasProvider) redis.login(next);
  },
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
  console.log(
    JSON.stringify(event, (_, value) =>
      value instanceof ReplyError ? { error: value.message } : value instanceof Map ? [...value] : value,
    ),
  );
}

function outcomeOf(error) {
  if (error instanceof ReplyError) return { reply: error };
  const isOurs = error instanceof ClientError;
  return {
    failure: {
      code: isOurs ? error.code : "exception",
      message: error.message,
      may_be_done: !isOurs || error.mayBeDone,
    },
  };
}

async function listen(subscription, messages) {
  for (;;) {
    try {
      for await (const { payload } of messages) {
        report({ subscription, payload, gaps: messages.interruptions + messages.missed });
        if (payload === "burst1") await new Promise((resolve) => setTimeout(resolve, 2000));
      }
      return;
    } catch (error) {
      report({ subscription, ...outcomeOf(error) });
    }
  }
}

async function serve(line) {
  const [id, , kind, interruptUs, ...words] = line.split(" ");
  const commands = words
    .join(" ")
    .split(" ; ")
    .map((argv) => argv.split(" "));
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
