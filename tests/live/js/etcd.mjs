// A real etcd on loopback, and the clients of `quorate/revision` over its JSON gateway, with Node's own `fetch`.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Session } from "quorate/revision";
import { freePort } from "./cluster-net.mjs";

/** How long anything is waited for, in milliseconds. It is a limit for what hangs, and no measure. */
const PATIENCE = 60_000;

/** Why there is no etcd to test with; false if there is. */
export function isMissing() {
  const skip = spawnSync("etcd", ["--version"]).error ? "SKIPPED: etcd is not installed" : false;
  if (skip && process.env.CI === "true") throw new Error(skip);
  if (skip) console.error(skip);
  return skip;
}

const base64 = (text) => Buffer.from(text).toString("base64");

export class Etcd {
  #folder = mkdtempSync(join(tmpdir(), "quorate-etcd-js-"));
  #process;

  /** Starts one without keys. */
  static async start(flags = {}) {
    const etcd = new Etcd();
    const [port, peerPort] = [await freePort(), await freePort()];
    etcd.url = `http://127.0.0.1:${port}`;
    const peers = `http://127.0.0.1:${peerPort}`;
    const options = {
      name: "one", "data-dir": join(etcd.#folder, "data"), "listen-client-urls": etcd.url, "advertise-client-urls": etcd.url,
      "listen-peer-urls": peers, "initial-advertise-peer-urls": peers, "initial-cluster": `one=${peers}`, logger: "zap", "log-level": "error", ...flags,
    };
    const log = join(etcd.#folder, "log");
    const file = openSync(log, "w");
    etcd.#process = spawn("etcd", Object.entries(options).map(([name, value]) => `--${name}=${value}`), { stdio: ["ignore", file, file] });
    const end = Date.now() + PATIENCE;
    // A write waits until there is a leader; a read may get lost before (etcd-io/etcd#9566). This one changes nothing.
    while (!(await etcd.delete("none").catch(() => false))) {
      assert.ok(etcd.#process.exitCode === null && Date.now() < end, `etcd does not answer:\n${readFileSync(log, "utf8")}`);
      await sleep(25);
    }
    return etcd;
  }

  async stop() {
    if (this.#process.exitCode === null) {
      this.#process.kill("SIGKILL");
      await once(this.#process, "exit");
    }
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Asks for something, which must not be refused. */
  async ask(path, message) {
    const response = await fetch(this.url + path, { method: "POST", body: JSON.stringify(message) });
    assert.ok(response.ok, `${path}: ${response.status}`);
    return response.json();
  }

  /** Writes a key, and says in which revision. */
  async put(key, value) {
    const { header } = await this.ask("/v3/kv/put", { key: base64(key), value: base64(value) });
    return Number(header.revision);
  }

  async delete(key) {
    const { header } = await this.ask("/v3/kv/deleterange", { key: base64(key) });
    return Number(header.revision);
  }

  /** Begins a session that outlives the test without being kept alive, and gives its lease. */
  async lease() {
    const session = new Session({ ttlS: 60 });
    session.start(0);
    const { kind, lease } = await new Driver(this.url, session).next();
    assert.equal(kind, "started");
    return lease;
  }
}

/** A client with its connections: does what the client says, and hands on what comes. */
export class Driver {
  #url;
  #client;
  #watch;
  #wake = () => {};

  constructor(url, client) {
    this.#url = url;
    this.#client = client;
  }

  get #now() {
    return Math.floor(performance.now());
  }

  /** The next thing that the client says; `undefined` if it says nothing in time. What it wants done is done. */
  async next(patience = PATIENCE) {
    const deadline = this.#now + patience;
    for (;;) {
      const woken = new Promise((resolve) => (this.#wake = resolve));
      this.#client.tick(this.#now);
      for (let output; (output = this.#client.poll()) !== undefined; ) {
        if (output.kind === "call") this.#client.answer(output.id, await this.#answer(output), this.#now);
        else if (output.kind === "watch") this.#open(output);
        else if (output.kind === "end_watch") this.#watch?.abort();
        // Over HTTP/1 a stream takes one message, and that made the watch.
        else if (output.kind !== "request_progress") return output;
      }
      if (this.#now >= deadline) return undefined;
      const until = Math.min(this.#client.nextTickMs ?? deadline, deadline);
      const timer = new AbortController();
      await Promise.race([woken, sleep(until - this.#now, undefined, { signal: timer.signal }).catch(() => {})]);
      timer.abort();
    }
  }

  async #answer({ path, body }) {
    try {
      return await (await fetch(this.#url + path, { method: "POST", body })).text();
    } catch {
      return undefined;
    }
  }

  async #open({ body, headers }) {
    this.#watch?.abort();
    const watch = (this.#watch = new AbortController());
    const { signal } = watch;
    try {
      const response = await fetch(`${this.#url}/v3/watch`, { method: "POST", body, headers, signal });
      let rest = "";
      for await (const text of response.body.pipeThrough(new TextDecoderStream())) {
        const lines = (rest + text).split("\n");
        rest = lines.pop();
        // What came before it was ended is nobody's news.
        for (const line of lines) if (!signal.aborted) this.#client.watched(line, this.#now);
        this.#wake();
      }
    } catch {
      // It ends here in any case.
    }
    if (!signal.aborted) this.cut();
  }

  /** The connection of the watch breaks. */
  cut() {
    this.#watch?.abort();
    this.#client.watchLost(this.#now);
    this.#wake();
  }
}
