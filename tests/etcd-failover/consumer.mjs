// A consumer on the Node driver. `etcd_checker.py` describes its output.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd } from "quorate/etcd";

const [protocol, name, folder, user, password, ttl, ...urls] = process.argv.slice(2);
const [ca, cert, key] = ["ca.crt", "client.crt", "client.key"].map((file) => readFileSync(`${folder}/${file}`));
const etcd = new Etcd(urls, { protocol, user, password, tls: { ca, cert, key } }).namespace("app/");
const print = (...words) => console.log(words.join(" "));
const text = (bytes) => new TextDecoder().decode(bytes);

async function consume() {
  for (;;) {
    // A waiter can lose its lease too: etcd may revoke live ones when a frozen leader wakes up.
    // After a restore, tokens are stale until the revision has passed the earlier ones.
    const lock = await etcd.lock("lock", { ttlS: Number(ttl) }).catch(ignoring("session_expired", "stale_token"));
    if (lock === true) continue;
    print("held", lock.token);
    // It does not ask `isHeld`, so only the fence stops it after a pause.
    while (await commitNextJob(lock).catch(ignoring("unreachable", "unknown_outcome"))) await sleep(20);
    print("lost", lock.token);
    await lock.release().catch(ignoring("session_expired"));
  }
}

/** Returns whether the lock's key still exists. */
async function commitNextJob({ condition, token }) {
  const { range } = await etcd.request({ range: { key: "jobs/", range_end: "jobs0", limit: 1 } });
  for (const { key, mod_revision } of range.kvs) {
    const job = text(key).slice("jobs/".length);
    const success = [{ request_delete_range: { key } }, { request_put: { key: `done/${job}`, value: String(token) } }];
    const { succeeded } = await etcd.txn({ compare: [condition, { key, target: "MOD", mod_revision }], success });
    if (!succeeded) return (await etcd.txn({ compare: [condition] })).succeeded;
    print("done", job, token);
  }
  return true;
}

function ignoring(...codes) {
  return (error) => {
    if (!codes.includes(error.code)) throw error;
    return true;
  };
}

async function watch() {
  for await (const { events } of etcd.watch("register")) for (const { kv } of events) print("saw", kv.mod_revision);
}

const endless = [consume(), watch()].map((task) => task.catch(ignoring("closed")));
let isStopped = false;
process.stdin.once("data", () => (isStopped = true));
for (let number = 0; !isStopped; number += 1) {
  const [kind, start] = [number % 2 === 0 ? "put" : "get", Date.now()];
  let value = `${name}-${number}`;
  const read = async () => {
    const { range } = await etcd.request({ range: { key: "register" } });
    value = text(range.kvs[0].value);
    return range.header.revision;
  };
  const result = await (kind === "put" ? etcd.put("register", value) : read()).catch((error) => error.code);
  print(kind, start, Date.now(), value, result);
  await sleep(100);
}
print("stopped");
await once(process.stdin, "end");
await etcd.close();
await Promise.all(endless);
