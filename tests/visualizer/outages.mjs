// Stages outages on real servers. Each function returns their logs, and the names that a report should use.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { freePort, until } from "../live/js/cluster-net.mjs";

/** The servers of one test, which stop when it ends. */
class Deployment {
  folder = mkdtempSync(join(tmpdir(), "quorate-outage-"));
  servers = [];

  constructor(context) {
    context.after(async () => {
      for (const server of this.servers) await server.kill();
      rmSync(this.folder, { recursive: true });
    });
  }

  /** Starts a server. After `kill`, its `start` appends to the same log. */
  start(name, program, args) {
    const server = { name, log: "" };
    server.start = (...more) => {
      const child = spawn(program, [...args.split(" "), ...more], { cwd: this.folder });
      const ended = once(child, "close");
      server.kill = () => (child.kill("SIGKILL"), ended);
      for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (server.log += text));
    };
    server.start();
    this.servers.push(server);
    return server;
  }

  run(program, args) {
    return promisify(execFile)(program, args.split(" "), { cwd: this.folder });
  }

  async redis(settings, flag = "") {
    const port = await freePort();
    writeFileSync(
      join(this.folder, `${port}.conf`),
      `port ${port}\nbind 127.0.0.1\nsave ""\ndbfilename ${port}.rdb\nrepl-diskless-sync-delay 0\n${settings}\n`,
    );
    const server = this.start(port, "redis-server", `${port}.conf${flag}`);
    server.address = `127.0.0.1:${port}`;
    server.command = (words) => this.run("redis-cli", `-p ${port} ${words}`);
    return logged([server], /Ready to accept|\+monitor/);
  }

  get logs() {
    return Object.fromEntries(this.servers.map(({ name, log }) => [`${name}.log`, log]));
  }
}

/** Waits until one of the servers has logged the pattern, and returns that server. */
const logged = (servers, pattern) => until(String(pattern), () => servers.find(({ log }) => pattern.test(log)));

async function allLogged(servers, pattern) {
  for (const server of servers) await logged([server], pattern);
}

// ---- Sentinel

async function withSentinels(context, { both = "", replica: own = "", sentinel = () => "" } = {}) {
  const deployment = new Deployment(context);
  const master = await deployment.redis(both);
  const replica = await logged(
    [await deployment.redis(`replicaof 127.0.0.1 ${master.name}\n${both}\n${own}`)],
    /Finished with success/,
  );
  const sentinels = [];
  for (let index = 0; index < 3; index++) {
    const settings = `sentinel monitor m 127.0.0.1 ${master.name} 2\nsentinel down-after-milliseconds m 4000\nsentinel failover-timeout m 4000\n${sentinel(index)}`;
    sentinels.push(await deployment.redis(settings, " --sentinel"));
  }
  const result = () => ({
    logs: deployment.logs,
    old: master.address,
    next: replica.address,
    sentinels: sentinels.map(({ name }) => name),
  });
  return { master, replica, sentinels, result };
}

/** Kills the master after `dead` of its sentinels, and waits for `end`. */
async function killMaster(context, end, settings, dead = 0) {
  const { master, sentinels, result } = await withSentinels(context, settings);
  await allLogged(sentinels, /\+sentinel[^]*\+sentinel/);
  for (const server of [...sentinels.slice(0, dead), master]) await server.kill();
  await logged(sentinels, end);
  return result();
}

export const sentinel = {
  failover: (context) => killMaster(context, /\+switch-master/),
  noMajority: (context) => killMaster(context, /(\+sdown[^]*){3}/, {}, 2),
  noFitReplica: (context) => killMaster(context, /no-good-slave/, { replica: "replica-priority 0" }),
  promotionTimesOut: (context) =>
    killMaster(context, /abort-slave-timeout/, { replica: "rename-command CONFIG hidden" }),

  async planned(context) {
    const { sentinels, result } = await withSentinels(context);
    await allLogged(sentinels, /\+sentinel[^]*\+sentinel/);
    await until("the failover to start", async () =>
      (await sentinels[0].command("sentinel failover m")).stdout.startsWith("OK"),
    );
    await allLogged(sentinels, /\+switch-master/);
    return result();
  },

  async restartsEmpty(context) {
    const { master, replica, sentinels, result } = await withSentinels(context);
    await allLogged(sentinels, /\+sentinel[^]*\+sentinel/);
    await master.command("mset a 1 b 2");
    await master.kill();
    master.start();
    await logged([replica], /(Finished with success[^]*){2}/);
    await logged(sentinels, /\+reboot/);
    return result();
  },

  async oneLacksThePassword(context) {
    const settings = {
      both: "requirepass secret\nmasterauth secret",
      sentinel: (index) => (index ? "sentinel auth-pass m secret" : ""),
    };
    const { sentinels, result } = await withSentinels(context, settings);
    await logged([sentinels[0]], /\+sdown master/);
    await allLogged(sentinels.slice(1), /\+sentinel/);
    return result();
  },
};

// ---- Redis Cluster

/** Starts three masters, with `replicas` replicas each. */
async function withCluster(context, replicas) {
  const deployment = new Deployment(context);
  for (let index = 0; index < 3 + 3 * replicas; index++) {
    await deployment.redis(
      `cluster-enabled yes\ncluster-config-file nodes-${index}\ncluster-node-timeout 3000\ncluster-replica-validity-factor 0`,
    );
  }
  const { servers } = deployment;
  await deployment.run(
    "redis-cli",
    `--cluster create ${servers.map(({ address }) => address).join(" ")} --cluster-replicas ${replicas} --cluster-yes`,
  );
  await allLogged(servers.slice(3), /Finished with success/);
  await allLogged(servers, /changed: ok/);
  for (const server of servers)
    await until(
      "all roles to be known",
      async () => (await server.command("cluster nodes")).stdout.split("slave").length === 3 * replicas + 1,
    );
  const replicaOf = (master) =>
    servers.find(({ log }) => new RegExp(`Connecting to (MASTER|PRIMARY) ${master.address}`).test(log));
  return { deployment, servers, replicaOf };
}

export const cluster = {
  async failover(context) {
    const { deployment, servers } = await withCluster(context, 1);
    await servers[0].kill();
    const next = await logged(servers, /election won[^]*changed: ok/);
    return { logs: deployment.logs, old: servers[0].name, next: next.name };
  },

  async planned(context) {
    const { deployment, servers, replicaOf } = await withCluster(context, 1);
    const next = replicaOf(servers[0]);
    await next.command("cluster failover");
    await logged([servers[0]], /Configuration change detected/);
    await logged([next], /election won/);
    return { logs: deployment.logs, old: servers[0].name, next: next.name };
  },

  async twoDeadMasters(context) {
    const { deployment, servers } = await withCluster(context, 1);
    await Promise.all([servers[0].kill(), servers[1].kill()]);
    await allLogged(servers.slice(2), /changed: fail/);
    return { logs: deployment.logs };
  },

  async noReplica(context) {
    const { deployment, servers } = await withCluster(context, 0);
    await servers[0].kill();
    await allLogged(servers.slice(1), /changed: fail/);
    return { logs: deployment.logs, old: servers[0].name };
  },

  async replicaThenOtherMaster(context) {
    const { deployment, servers, replicaOf } = await withCluster(context, 1);
    const replica = replicaOf(servers[0]);
    await replica.kill();
    await logged(servers, /Marking node/);
    await servers[1].kill();
    const next = await logged(servers, /election won[^]*changed: ok/);
    return { logs: deployment.logs, replica: replica.name, old: servers[1].name, next: next.name };
  },
};

// ---- etcd

const termOf = ({ log }) => Number([...log.matchAll(/became leader at term (\d+)/g)].at(-1)?.[1] ?? 0);

async function startEtcd(deployment, flags, scheme = "http") {
  const peers = [];
  for (let index = 0; index < 3; index++) peers.push(`${scheme}://127.0.0.1:${await freePort()}`);
  for (const [index, peer] of peers.entries()) {
    const client = `http://127.0.0.1:${await freePort()}`;
    const urls = `--listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer} --listen-client-urls ${client} --advertise-client-urls ${client}`;
    const member = deployment.start(
      `e${index}`,
      "etcd",
      `--name e${index} ${urls} --initial-cluster ${peers.map((url, at) => `e${at}=${url}`)} ${flags}`.trim(),
    );
    member.call = async (path, body) =>
      (await fetch(`${client}/v3/${path}`, { method: "POST", body: JSON.stringify(body) })).json();
  }
  return deployment.servers;
}

async function withEtcd(context, flags) {
  const deployment = new Deployment(context);
  await allLogged(await startEtcd(deployment, flags), /published/);
  const [leader, ...followers] = deployment.servers.toSorted((a, b) => termOf(b) - termOf(a));
  const successor = () => until("a new leader", () => followers.find((member) => termOf(member) > termOf(leader)));
  return { deployment, leader, followers, successor };
}

/** Kills all members, and starts one again with more flags. */
async function restartOne(context, flags, more, end) {
  const { deployment, leader, followers } = await withEtcd(context, flags);
  await Promise.all(deployment.servers.map((member) => member.kill()));
  await sleep(2_000);
  const [survivor] = followers;
  const before = survivor.log.length;
  survivor.start(...more);
  await until(String(end), () => end.test(survivor.log.slice(before)));
  return { logs: deployment.logs, old: leader.name, survivor: survivor.name };
}

export const etcd = {
  async failover(context, flags) {
    const { deployment, leader, successor } = await withEtcd(context, flags);
    await leader.kill();
    const next = await successor();
    return { logs: deployment.logs, old: leader.name, next: next.name };
  },

  async planned(context, flags) {
    const { deployment, leader, followers, successor } = await withEtcd(context, flags);
    const { header } = await followers[0].call("maintenance/status", {});
    await leader.call("maintenance/transfer-leadership", { targetID: header.member_id });
    const next = await successor();
    return { logs: deployment.logs, old: leader.name, next: next.name };
  },

  async followersDie(context, flags) {
    const { deployment, leader, followers } = await withEtcd(context, flags);
    await Promise.all(followers.map((member) => member.kill()));
    await logged([leader], /quorum is not active[^]*starting a new election/);
    return { logs: deployment.logs, survivor: leader.name };
  },

  // Each of the two peers is probed on two connections.
  oneOfThreeReturns: (context, flags) => restartOne(context, flags, [], /(connection refused[^]*){4}/),
  forcedNewCluster: (context, flags) => restartOne(context, flags, ["--force-new-cluster"], /became leader/),

  async noSpace(context, flags) {
    const { deployment, leader } = await withEtcd(context, `${flags} --quota-backend-bytes 200000`.trim());
    await until("a put to be refused", async () =>
      /space exceeded/.test((await leader.call("kv/put", { key: "aw==", value: "AAAA".repeat(20_000) })).message),
    );
    await logged([leader], /alarm/);
    return { logs: deployment.logs };
  },

  async badCertificates(context, flags) {
    const deployment = new Deployment(context);
    await deployment.run(
      "openssl",
      "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj /CN=etcd -addext subjectAltName=IP:192.0.2.1",
    );
    const members = await startEtcd(
      deployment,
      `${flags} --peer-cert-file cert --peer-key-file key --peer-trusted-ca-file cert`.trim(),
      "https",
    );
    await allLogged(members, /x509/);
    return { logs: deployment.logs };
  },
};
