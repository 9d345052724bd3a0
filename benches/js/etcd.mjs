// `quorate/etcd` beside npm's `etcd3`, which speaks gRPC, on a real etcd. One caller handles values of 20 bytes, one at a time.
import { spawn } from "node:child_process";
import { on, once } from "node:events";
import { fileURLToPath } from "node:url";
import { line } from "./client.mjs";

const COUNT = 100;
const VALUE = "v".repeat(20);

export async function etcd({ Etcd }, require, tools) {
  const server = spawn("python3", [fileURLToPath(new URL("../python/etcd_server.py", import.meta.url))], { stdio: ["pipe", "pipe", "inherit"] });
  try {
    const url = String((await once(server.stdout, "data"))[0]).trim();
    const [ours, theirs] = [new Etcd(url), new (require("etcd3").Etcd3)({ hosts: url })];
    const repeat = (call, key) => async () => {
      if (key) server.stdin.write(`${key} ${COUNT}\n`);
      for (let i = 0; i < COUNT; i++) await call();
    };
    const compare = (workload, our, their) => line(workload, COUNT, "etcd3 1.1", our, their, { ...tools, suite: "etcd" });
    await compare("put", repeat(() => ours.put("k", VALUE)), repeat(() => theirs.put("k").value(VALUE)));
    await compare("get", repeat(() => ours.get("k")), repeat(() => theirs.get("k").string()));
    const watcher = await theirs.watch().key("theirs").create();
    const [ourEvents, theirEvents] = [ours.watch("ours"), on(watcher, "put")];
    await ourEvents.next();
    await compare("watch event", repeat(() => ourEvents.next(), "ours"), repeat(() => theirEvents.next(), "theirs"));
    await Promise.all([ours.close(), watcher.cancel()]);
    theirs.close();
  } finally {
    server.stdin.end();
  }
}
