// The loop that all Node programs share. It tolerates errors, and then requires the program to work again.
import { EventEmitter, once } from "node:events";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

const WORK_MS = 1000 * (process.env.QUORATE_DRILL_WORK_S ?? 20);
const RECOVERY_MS = 1000 * (process.env.QUORATE_DRILL_RECOVERY_S ?? 30);
const OPERATION_TIMEOUT_MS = 2000;
const SUCCESSES = 12;

/** Each master of a three-shard cluster has one of these keys. */
export const KEYS = ["a", "b", "c"];

/** Loads the version that `NODE_PATH` selects. `import` ignores that variable. */
export const require = createRequire(import.meta.url);

export function addresses(variable = "QUORATE_ADDRESSES") {
  return process.env[variable].split(",").map((address) => {
    const [host, port] = address.replace(/^\w+:\/\//, "").split(":");
    return { host, port: Number(port) };
  });
}

const logged = new Set();

/** Prints each distinct error once. */
export function log(error) {
  if (!logged.has(String(error))) console.log(`${process.uptime().toFixed(1)} s: ${error}`);
  logged.add(String(error));
}

const inbox = new EventEmitter().setMaxListeners(0);

/** Call this when a consumer has received a number. */
export const receive = (number) => inbox.emit(String(number));

/** Waits for `sending`, and until a consumer has received the number. */
export const delivered = (number, sending) => Promise.all([once(inbox, String(number)), sending]);

function finish(code, message) {
  console.log(message);
  process.exit(code);
}

// The watchdog also covers a hung setup.
const watchdog = setTimeout(finish, WORK_MS + RECOVERY_MS, 1, `did not work again within ${RECOVERY_MS / 1000} s`);
process.on("unhandledRejection", log);

/** Calls `operation(number)` for the work time, and exits with 0 once it then succeeds `SUCCESSES` times in a row. */
export async function run(operation) {
  watchdog.refresh();
  console.log("started");
  const end = performance.now() + WORK_MS;
  for (let number = 0, successes = 0; ; number++) {
    const counts = performance.now() >= end;
    try {
      await Promise.race([
        operation(number),
        sleep(OPERATION_TIMEOUT_MS).then(() => Promise.reject(new Error("the operation timed out"))),
      ]);
      if (counts) successes++;
    } catch (error) {
      log(error);
      successes = 0;
    }
    if (successes === SUCCESSES) finish(0, `working after ${number + 1} operations`);
    await sleep(80);
  }
}
