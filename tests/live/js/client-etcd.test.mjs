// `quorate/etcd` at a real etcd: locks that are handed on, leaders, and watches that miss nothing.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { after, before, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { ArgumentError, Etcd, RevisionError } from "quorate/etcd";
import { Etcd as Server, isMissing } from "./etcd.mjs";

describe("a client of etcd", { skip: isMissing(), timeout: 60_000 }, () => {
  let server;
  let etcd;
  before(async () => {
    server = await Server.start();
    // The first does not answer.
    etcd = new Etcd(["http://127.0.0.1:1", server.url]);
  });
  after(() => server.stop());

  test("first lines", async () => {
    await etcd.put("a", "café");
    assert.equal(await etcd.get("a"), "café");
    assert.equal(await etcd.delete("a"), 1);
    assert.equal(await etcd.get("a"), null);
    await assert.rejects(etcd.call("/v3/lease/revoke", { ID: 5 }), /not found/u);
    await assert.rejects(new Etcd("http://127.0.0.1:1", { timeoutMs: 1_000 }).get("a"), { code: "unreachable", message: /ECONNREFUSED/u });
  });

  test("text is stored whole, and other objects are refused", async () => {
    for (const value of ["é".repeat(500_000), "\ufeffwith a byte order mark"]) {
      await etcd.put("text", value);
      assert.ok((await etcd.get("text")) === value);
    }
    for (const value of [[1, 2], {}]) await assert.rejects(etcd.put("text", value), ArgumentError);
    await etcd.put("text", Uint8Array.of(0xff, 0));
    assert.deepEqual(await etcd.getBytes("text"), Uint8Array.of(0xff, 0));
    await assert.rejects(etcd.get("text"), /getBytes/u);
  });

  test("options that would have no effect are refused", () => {
    for (const options of [{ username: "app" }, { tls: {} }]) assert.throws(() => new Etcd(server.url, options), ArgumentError);
    for (const url of ["localhost:2379", "http://app:secret@localhost"]) assert.throws(() => new Etcd(url), ArgumentError);
    assert.throws(() => new Etcd("https://localhost", { tls: { cert: "client.crt", key: "client.key" } }), /PEM/u);
  });

  for (const [transport, options] of Object.entries({ "node:http": { protocol: "json" }, fetch: { fetch }, grpc: { protocol: "grpc" } })) {
    test(`namespaces, leases, transactions, observers and workers, on ${transport}`, async () => {
      const team = new Etcd(["http://127.0.0.1:1", server.url], options).namespace(`${transport}/`);
      const lease = await team.lease({ ttlS: 10 });
      await team.put("a", "1", { lease: lease.id });
      assert.deepEqual([await etcd.get(`${transport}/a`), (await team.getPrefix("")).map((kv) => kv.lease)], ["1", [lease.id]]);
      await lease.release();
      await assert.rejects(team.put("a", "2", { lease: lease.id }), { code: "lease_not_found", grpcCode: 5 });

      const append = async (transaction) => {
        const [value] = await Promise.all([transaction.get("log"), transaction.getPrefix("none/")]);
        transaction.put("log", `${value ?? ""}x`);
      };
      await Promise.all(Array.from({ length: 8 }, () => team.stm(append)));
      assert.equal(await team.get("log"), "xxxxxxxx");

      const leaders = team.observe("chair");
      assert.equal((await leaders.next()).value, null);
      const leader = await team.lead("chair", "one");
      await leaders.next();
      await leader.proclaim("two");
      assert.equal(new TextDecoder().decode((await leaders.next()).value.value), "two");
      assert.equal((await team.txn({ compare: [leader.condition] })).succeeded, true);

      const worker = await team.worker("ids");
      assert.ok((await worker.nextId()) < (await worker.nextId()));
      await team.close();
      assert.deepEqual([(await leader.lost).code, leader.isLeader, await etcd.getPrefix(`${transport}/chair`)], ["closed", false, []]);
      await assert.rejects(leaders.next(), { code: "closed" });
    });
  }

  test("a quiet watch ends by return() or by its signal", async () => {
    const controller = new AbortController();
    const watches = [etcd.watch("quiet"), etcd.watch("quiet", { signal: controller.signal })];
    for (const watch of watches) await watch.next();
    const [returned, aborted] = watches.map((watch) => watch.next());
    await watches[0].return();
    assert.equal((await returned).done, true);
    controller.abort();
    await assert.rejects(aborted, { name: "AbortError" });
  });

  test("a blocked holder knows that its lock is gone", async () => {
    const lock = await etcd.lock("blocked", { ttlS: 4 });
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3_000);
    assert.equal(lock.isHeld, false);
    await assert.rejects(lock.release(), { code: "session_expired" });
  });

  test("a response that is not JSON is a RevisionError", async () => {
    await assert.rejects(etcd.call("/v3/nope", {}), { name: "RevisionError", code: "invalid_response", message: /Not Found/u });
  });

  test("a wrong password fails at once with its cause", async (context) => {
    const secured = await Server.start();
    context.after(() => secured.stop());
    const client = (password) => new Etcd(secured.url, { user: "root", password });
    // Until authentication is enabled, any password works.
    await client("wrong").call("/v3/auth/user/add", { name: "root", password: "right" });
    await secured.ask("/v3/auth/user/grant", { user: "root", role: "root" });
    await secured.ask("/v3/auth/enable", {});
    assert.equal(await client("right").get("a"), null);
    const cause = /invalid user ID or password/u;
    await assert.rejects(client("wrong").get("a"), cause);
    await assert.rejects(client("wrong").lock("jobs", { signal: AbortSignal.timeout(20_000) }), cause);
    await assert.rejects(client("wrong").watch("a").next(), cause);
  });

  test("one at a time holds a lock, beside etcd's own client", async () => {
    let inside = 0;
    const tokens = [];
    const work = async () => {
      const lock = await etcd.lock("jobs");
      inside += 1;
      assert.deepEqual([inside, lock.isHeld], [1, true]);
      tokens.push(lock.token);
      await sleep(10);
      inside -= 1;
      await lock.release();
      assert.equal(lock.isHeld, false);
    };
    const theirs = promisify(execFile)("etcdctl", [`--endpoints=${server.url}`, "lock", "jobs", "echo", "ours"], { env: { ...process.env, ETCDCTL_API: "3" } });
    await Promise.all([work(), work(), work(), theirs.then(({ stdout }) => assert.equal(stdout, "ours\n"))]);
    assert.deepEqual(tokens, [...new Set(tokens)].sort((a, b) => a - b));

    // Who gives up while they wait leaves the queue.
    const lock = await etcd.lock("jobs");
    await assert.rejects(etcd.lock("jobs", { signal: AbortSignal.timeout(200) }), { name: "TimeoutError" });
    await lock.release();
    await work();
  });

  test("a lock that is lost says so", async () => {
    const lock = await etcd.lock("lost", { ttlS: 6 });
    const { kvs } = await etcd.call("/v3/kv/range", { key: btoa("lost/"), range_end: btoa("lost0") });
    await etcd.call("/v3/lease/revoke", { ID: kvs[0].lease });
    const reason = await lock.lost;
    assert.ok(reason instanceof RevisionError);
    assert.deepEqual([reason.code, lock.isHeld], ["session_expired", false]);
    await assert.rejects(lock.release(), { code: "session_expired" });
  });

  test("leaders and watches", async () => {
    const seen = [];
    const watching = (async () => {
      for await (const { events } of etcd.watch("votes/", { prefix: true })) {
        seen.push(...events.map(({ type, kv }) => `${type} ${new TextDecoder().decode(kv.value)}`));
        if (seen.length === 3) return;
      }
    })();
    const first = await etcd.lead("votes", "ada");
    while (seen.length === 0) await sleep(10);
    await first.release();
    const second = await etcd.lead("votes", "eve");
    await watching;
    await second.release();
    assert.deepEqual(seen, ["PUT ada", "DELETE ", "PUT eve"]);
  });
});
