// `quorate/etcd` beside npm's `etcd3`, which speaks gRPC, on a real etcd. Values have 20 bytes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { line } from "./client.mjs";

const [COUNT, MANY, CALLERS] = [100, 1_000, 50];
const VALUE = "v".repeat(20);

export async function etcd({ Etcd }, require, tools) {
  const server = spawn("python3", [fileURLToPath(new URL("../python/etcd_server.py", import.meta.url))], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  try {
    const url = String((await once(server.stdout, "data"))[0]).trim();
    const [ours, theirs] = [new Etcd(url), new (require("etcd3").Etcd3)({ hosts: url })];
    const compare = (workload, count, our, their) =>
      line(workload, count, "etcd3 1.1", our, their, { ...tools, suite: "etcd" });
    const repeat =
      (call, count = COUNT) =>
      async () => {
        for (let i = 0; i < count; i++) await call();
      };
    const together = (call) => () => Promise.all(Array.from({ length: CALLERS }, repeat(call, MANY / CALLERS)));
    const reads = [() => ours.get("k"), () => theirs.get("k").string()];
    await compare(
      "put",
      COUNT,
      repeat(() => ours.put("k", VALUE)),
      repeat(() => theirs.put("k").value(VALUE)),
    );
    await compare("get", COUNT, ...reads.map((read) => repeat(read)));
    await compare("get, 50 callers", MANY, ...reads.map(together));

    const watchers = [];
    let [missing, finish] = [0, undefined];
    const count = ({ events }) => (missing -= events.length) === 0 && finish();
    const write = (key, events) => () =>
      new Promise((resolve) => {
        [missing, finish] = [events, resolve];
        server.stdin.write(`${key} ${events}\n`);
      });
    async function watch(key) {
      const prefix = key.endsWith("/");
      const our = ours.watch(`ours/${key}`, { prefix });
      await our.next();
      (async () => {
        for await (const change of our) count(change);
      })().catch(() => undefined);
      watchers.push((await theirs.watch()[prefix ? "prefix" : "key"](`theirs/${key}`).create()).on("data", count));
    }
    const many = Array.from({ length: MANY }, (_, number) => `many/${number}`);
    for (const [workload, key, events, keys = [key]] of [
      ["watch event", "k", COUNT],
      ["burst of events", "burst/", MANY],
      ["1,000 watches", "many/", MANY, many],
    ]) {
      for (const one of keys) await watch(one);
      await compare(workload, events, write(`ours/${key}`, events), write(`theirs/${key}`, events));
    }
    await Promise.all([ours.close(), ...watchers.map((watcher) => watcher.cancel())]);
    theirs.close();
  } finally {
    server.stdin.end();
  }
}
