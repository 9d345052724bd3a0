// Outages of real servers, for their logs.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { freePort, until } from "../live/js/cluster-net.mjs";

/** Servers that end with a test. */
class Night {
  folder = mkdtempSync(join(tmpdir(), "quorate-outage-"));
  servers = [];

  constructor(context) {
    context.after(async () => {
      for (const server of this.servers) await server.kill();
      rmSync(this.folder, { recursive: true });
    });
  }

  start(name, program, args) {
    const child = spawn(program, args.split(" "), { cwd: this.folder });
    const ended = once(child, "close");
    const server = { name, log: "", kill: () => (child.kill("SIGKILL"), ended) };
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (server.log += text));
    this.servers.push(server);
    return server;
  }

  async redis(settings, flag = "") {
    const port = await freePort();
    writeFileSync(join(this.folder, `${port}.conf`), `port ${port}\nbind 127.0.0.1\nsave ""\ndbfilename ${port}.rdb\nrepl-diskless-sync-delay 0\n${settings}\n`);
    const server = this.start(port, "redis-server", `${port}.conf${flag}`);
    return wrote([server], /Ready to accept|\+monitor/);
  }

  get logs() {
    return Object.fromEntries(this.servers.map(({ name, log }) => [`${name}.log`, log]));
  }
}

const wrote = (servers, pattern) => until(String(pattern), () => servers.find(({ log }) => pattern.test(log)));

/** A master dies, after so many of its three sentinels. */
export async function ofSentinel(context, dead) {
  const night = new Night(context);
  const master = await night.redis("");
  const replica = await wrote([await night.redis(`replicaof 127.0.0.1 ${master.name}`)], /Finished with success/);
  const sentinels = [];
  for (let count = 0; count < 3; count++) sentinels.push(await night.redis(`sentinel monitor m 127.0.0.1 ${master.name} 2\nsentinel down-after-milliseconds m 2500\nsentinel failover-timeout m 4000`, " --sentinel"));
  for (const sentinel of sentinels) await wrote([sentinel], /\+sentinel[^]*\+sentinel/);
  for (const server of [...sentinels.slice(0, dead), master]) await server.kill();
  await wrote(sentinels, dead ? /(\+sdown[^]*){3}/ : /\+switch-master/);
  return { logs: night.logs, old: `127.0.0.1:${master.name}`, next: `127.0.0.1:${replica.name}` };
}

export async function ofCluster(context) {
  const night = new Night(context);
  for (let place = 0; place < 6; place++) await night.redis(`cluster-enabled yes\ncluster-config-file nodes-${place}\ncluster-node-timeout 2000\ncluster-replica-validity-factor 0`);
  const { servers } = night;
  await promisify(execFile)("redis-cli", ["--cluster", "create", ...servers.map(({ name }) => `127.0.0.1:${name}`), "--cluster-replicas", "1", "--cluster-yes"]);
  for (const replica of servers.slice(3)) await wrote([replica], /Finished with success/);
  await servers[0].kill();
  const next = await wrote(servers, /election won/);
  return { logs: night.logs, old: servers[0].name, next: next.name };
}

export async function ofEtcd(context) {
  const night = new Night(context);
  const url = async () => `http://127.0.0.1:${await freePort()}`;
  const peers = [await url(), await url(), await url()];
  for (const [place, peer] of peers.entries()) {
    const client = await url();
    night.start(`e${place}`, "etcd", `--name e${place} --listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer} --listen-client-urls ${client} --advertise-client-urls ${client} --initial-cluster ${peers.map((peer, at) => `e${at}=${peer}`)}`);
  }
  for (const server of night.servers) await wrote([server], /ready to serve/);
  const term = ({ log }) => Number([...log.matchAll(/became leader at term (\d+)/g)].at(-1)?.[1] ?? 0);
  const [old] = night.servers.toSorted((a, b) => term(b) - term(a));
  await old.kill();
  const next = await until("a new leader", () => night.servers.find((server) => term(server) > term(old)));
  return { logs: night.logs, old: old.name, next: next.name };
}
