// Runs the commands of `test_etcd_rules.py` on the Node client.
import { readFileSync } from "node:fs";
import process from "node:process";
import { createInterface } from "node:readline";
import { Etcd } from "quorate/etcd";

const holders = new Map();
const text = (bytes) => new TextDecoder().decode(bytes);
let [etcd, items, kinds] = [];

const commands = {
  connect(folder, servername, user, password, timeoutMs, ...urls) {
    const [ca, cert, key] = folder
      ? ["ca.crt", "client.crt", "client.key"].map((file) => readFileSync(`${folder}/${file}`))
      : [];
    etcd = new Etcd(urls, {
      user,
      password,
      timeoutMs: Number(timeoutMs),
      tls: folder && { ca, cert, key, servername },
    });
    const seen = (kinds = []);
    etcd.onEvent(({ kind }) => seen.push(kind));
  },
  close: () => etcd.close(),
  login: (password) => etcd.login(password),
  put: async (key, value) => void (await etcd.put(key, value)),
  burst: async (prefix, count) =>
    void (await Promise.all(Array.from({ length: count }, (_, number) => etcd.put(prefix + number, "")))),
  async lock(ttl, ...names) {
    const locks = await Promise.all(names.map((name) => etcd.lock(name, { ttlS: Number(ttl) })));
    locks.forEach((lock, index) => holders.set(names[index], lock));
    return locks.map(({ token }) => token).join(" ");
  },
  worker: async (ttl, name) => holders.set(name, await etcd.worker(name, { ttlS: Number(ttl) })).get(name).number,
  id: (name) => holders.get(name).nextId(),
  held: (...names) => names.filter((name) => holders.get(name).isHeld).length,
  release: (name) => holders.get(name).release(),
  watch: (prefix, start) => void (items = etcd.watch(prefix, { prefix: true, startRevision: start && Number(start) })),
  next: async () => (await items.next()).value.events.map(({ kv }) => `${text(kv.key)}=${text(kv.value)}`).join(" "),
  live: () => Number(items.isLive),
  events: () => kinds.join(" "),
  lost: () => etcd.stats().leasesLost,
};

for await (const line of createInterface(process.stdin)) {
  const [name, ...words] = line.split(" ").map((word) => (word === "-" ? undefined : word));
  try {
    console.log(`ok ${(await commands[name](...words)) ?? ""}`);
  } catch (error) {
    console.log(error.code, String(error.cause?.code ?? error.compactRevision ?? "-"), error.message);
  }
}
