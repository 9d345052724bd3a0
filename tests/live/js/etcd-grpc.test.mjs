// gRPC in Node: the client at a real etcd, and real clients at the simulated cluster.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import http2 from "node:http2";
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { createServer as createTlsServer } from "node:tls";
import { promisify } from "node:util";
import { ArgumentError, Etcd } from "quorate/etcd";
import { World } from "quorate/sim";
import { withServers } from "quorate/testing";
import { Etcd as Server, isMissing } from "./etcd.mjs";

const run = promisify(execFile);

async function started(t) {
  const server = await Server.start();
  t.after(() => server.stop());
  return server;
}

function grpcClient(t, urls, options = {}) {
  const etcd = new Etcd(urls, { protocol: "grpc", ...options });
  t.after(() => etcd.close());
  return etcd;
}

describe("the client over gRPC", { skip: isMissing(), timeout: 120_000 }, () => {
  test("gets what the JSON gateway gives", async (t) => {
    const server = await started(t);
    const [grpc, json] = [grpcClient(t, server.url), new Etcd(server.url, { protocol: "json" })];
    await Promise.all(
      Array.from({ length: 12 }, (_, index) => grpc.put(`k${index}`, new Uint8Array(1 << 20).fill(index))),
    );
    assert.deepEqual(await grpc.getPrefix("k"), await json.getPrefix("k"));
    await grpc.call("/v3/auth/role/add", { name: "r" });
    await grpc.call("/v3/auth/role/grant", {
      name: "r",
      perm: { permType: "READWRITE", key: "YQ==", range_end: "Yg==" },
    });
    for (const [path, body] of Object.entries({
      "auth/role/get": { role: "r" },
      "cluster/member/list": {},
      "maintenance/hash": {},
      "kv/range": { key: "azE=", keys_only: true },
    })) {
      assert.deepEqual(await grpc.call(`/v3/${path}`, body), await json.call(`/v3/${path}`, body));
    }
    for (const client of [grpc, json])
      await assert.rejects(client.put("large", new Uint8Array(3 << 20)), { code: "request_too_large", grpcCode: 8 });
    await assert.rejects(grpc.call("/version", {}), /over gRPC/u);
  });

  test("logs in with a password", async (t) => {
    const { url } = await started(t);
    const root = grpcClient(t, url, { user: "root", password: "secret" });
    await root.call("/v3/auth/user/add", { name: "root", password: "secret" });
    await root.call("/v3/auth/user/grant", { user: "root", role: "root" });
    await root.call("/v3/auth/enable", {});
    await root.put("a", "1");
    await assert.rejects(grpcClient(t, url, { user: "root", password: "wrong" }).get("a"), { code: "auth_failed" });
  });

  test("knows that a write to a closed port was not sent, and refuses options without effect", async (t) => {
    await assert.rejects(grpcClient(t, "http://127.0.0.1:1", { timeoutMs: 1_000 }).put("a", ""), {
      code: "unreachable",
      message: /ECONNREFUSED/u,
    });
    for (const options of [{ protocol: "h2" }, { protocol: "grpc", fetch }])
      assert.throws(() => new Etcd("http://127.0.0.1:1", options), ArgumentError);
  });

  test("replaces a connection that the network has dropped silently", async (t) => {
    const server = await started(t);
    const sockets = [];
    const relay = createServer((near) => {
      const far = connect(Number(new URL(server.url).port), "127.0.0.1");
      for (const socket of [near, far]) sockets.push(socket.on("error", () => undefined));
      near.pipe(far).pipe(near);
    }).listen(0, "127.0.0.1");
    await once(relay, "listening");
    const etcd = grpcClient(t, `http://127.0.0.1:${relay.address().port}`, { timeoutMs: 60_000 });
    t.after(() => [relay.close(), ...sockets.map((socket) => socket.destroy())]);
    await etcd.put("a", "1");
    for (const socket of sockets) socket.unpipe();
    await assert.rejects(etcd.get("a", { signal: AbortSignal.timeout(300) }));
    assert.equal(await etcd.get("a"), "1");
  });

  test("reads thousands of responses over TLS, where data can come before the event of its headers", async (t) => {
    const server = await started(t);
    const request =
      "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=test -addext subjectAltName=IP:127.0.0.1";
    const { stdout: pem } = await run("openssl", request.split(" "));
    const relay = createTlsServer({ key: pem, cert: pem, ALPNProtocols: ["h2"] }, (near) => {
      pipeline(near, connect(Number(new URL(server.url).port), "127.0.0.1"), near, () => undefined);
    }).listen(0, "127.0.0.1");
    await once(relay, "listening");
    t.after(() => relay.close());
    const etcd = grpcClient(t, `https://127.0.0.1:${relay.address().port}`, { tls: { ca: pem }, timeoutMs: 100_000 });
    await etcd.put("a", "1");
    assert.deepEqual(new Set(await Promise.all(Array.from({ length: 3_000 }, () => etcd.get("a")))), new Set(["1"]));
  });

  test("does not keep Node running when it is idle", async (t) => {
    const program = `import { Etcd } from "quorate/etcd"; console.log(await new Etcd(process.argv[1], { protocol: "grpc" }).put("a", ""));
      setTimeout(() => process.exit(1), 20_000).unref();`;
    const { stdout } = await run(process.execPath, ["--input-type=module", "-e", program, (await started(t)).url], {
      cwd: import.meta.dirname,
    });
    assert.equal(stdout, "2\n");
  });
});

describe("the simulated cluster's gRPC", { skip: isMissing(), timeout: 120_000 }, () => {
  test("serves etcdctl beside JSON through a leader's crash, and its script replays", (t) =>
    withServers("etcd", async (servers) => {
      const etcdctl = async (...words) =>
        (
          await run("etcdctl", [
            "--command-timeout=60s",
            `--endpoints=${servers.ports.map((port) => `127.0.0.1:${port}`)}`,
            ...words,
          ])
        ).stdout;
      const urls = servers.ports.map((port) => `http://127.0.0.1:${port}`);
      const leader = Number(servers.ask("leader"));
      const watch = grpcClient(t, [urls[leader - 1], ...urls]).watch("k");
      await watch.next();
      await etcdctl("put", "k", "1");
      servers.act(`crash ${leader}`);
      servers.advance("5s");
      await new Etcd(urls).put("k", "2");
      assert.equal(await etcdctl("get", "k"), "k\n2\n");
      await assert.rejects(etcdctl("lease", "revoke", "5"), /requested lease not found/u);
      const revisions = [];
      while (revisions.length < 2)
        revisions.push(...(await watch.next()).value.events.map(({ kv }) => kv.mod_revision));
      assert.deepEqual(revisions, [2, 3]);
      assert.ok(World.fromScript(servers.world.toScript()).run().ok);
    })());

  test(
    "answers no PING while its machine is paused",
    withServers("etcd", async (servers) => {
      const session = http2.connect(servers.url).on("error", () => undefined);
      await once(session, "remoteSettings");
      servers.act("pause 1");
      const answer = new Promise((resolve) => session.ping(() => resolve("answered")));
      assert.equal(await Promise.race([answer, sleep(300, "silent")]), "silent");
      servers.act("resume 1");
      assert.equal(await answer, "answered");
      session.destroy();
    }),
  );

  test("pauses a watch that is not read, and resumes it", (t) =>
    withServers("etcd", async (servers) => {
      const session = http2.connect(servers.url).on("error", () => undefined);
      const watch = session.request({
        ":method": "POST",
        ":path": "/etcdserverpb.Watch/Watch",
        "content-type": "application/grpc",
      });
      watch.on("error", () => undefined).write(Buffer.from("00000000050a030a016b", "hex"));
      await once(watch, "response");
      const etcd = grpcClient(t, servers.url);
      for (let count = 0; count < 6; count++) await etcd.put("k", new Uint8Array(1 << 20));
      const responses = Number(servers.ask("sent News"));
      assert.ok(responses <= 4, `${responses} responses were sent to a stream without room`);
      let size = 0;
      for await (const data of watch) if ((size += data.length) > 6 << 20) break;
      session.destroy();
    })());
});
