// `Router`, with sockets around it, through all that happens to a real cluster: what it says was written is there.
import assert from "node:assert/strict";
import { connect } from "node:net";
import { test } from "node:test";
import { ShardSubscriptions, SlotMap, tagForSlot } from "quorate/cluster";
import { Decoder, Push, ReplyError, encodeCommand } from "quorate/resp";
import { Cluster, tell, until } from "./cluster-net.mjs";
import { Client } from "./router-client.mjs";

const skip = process.env.QUORATE_REDIS_PORT ? false : "SKIPPED: QUORATE_REDIS_PORT is not set, so there are no redis-servers";
if (skip && process.env.CI === "true") throw new Error(skip);
if (skip) console.error(skip);

// A failover takes seconds on a busy machine; whoever waits for one has to have the patience.
const client = (seeds, seed) => new Client({ seeds, seed, maxRetries: 120, answerTimeoutMs: 2_000, refreshEveryMs: 200 });
const keyOf = (slot, name) => `{${tagForSlot(slot)}}${name}`;

/** Callers that write and read all the time, each its own keys in each of the slots. */
class Traffic {
  writes = 0;
  reads = 0;
  unknown = 0;
  #stopped = false;
  #callers;

  /** `wait`: a write counts as acknowledged only when a replica has it, too. */
  constructor(seeds, slots, wait) {
    this.#callers = [1, 2, 3].map((seed) => this.#run(client(seeds, seed), slots.map((slot) => keyOf(slot, `:${seed}`)), wait));
    // A caller that fails is found when all are waited for.
    for (const caller of this.#callers) caller.catch(() => (this.#stopped = true));
  }

  async #run(cluster, keys, wait) {
    /** What may be read of a key: what was acknowledged last, up to what was tried last. */
    const counters = new Map(keys.map((key) => [key, { acknowledged: 0, tried: 0 }]));
    const check = (key, read) => {
      const { acknowledged, tried } = counters.get(key);
      const seen = Number(read);
      assert.ok(seen >= acknowledged && seen <= tried, `${key}: ${read} was read, ${acknowledged} acknowledged, ${tried} tried`);
    };
    while (!this.#stopped) {
      for (const key of keys) {
        const counter = counters.get(key);
        counter.tried += 1;
        const value = String(counter.tried);
        try {
          // Sometimes as a transaction: the slot may leave while it is queued.
          const reply = counter.tried % 4 === 0 ? await cluster.transaction([["SET", key, value], ["GET", key]]) : await cluster.call("SET", key, value);
          assert.deepEqual(reply, Array.isArray(reply) ? ["OK", value] : "OK");
          if (!wait || (await cluster.wait(1, 200).catch(() => 0)) >= 1) counter.acknowledged = counter.tried;
        } catch (error) {
          if (error.code !== "unknown_outcome") throw error;
          this.unknown += 1;
        }
        this.writes += 1;
        check(key, await cluster.call("GET", key));
        this.reads += 1;
      }
      // One command with keys of all slots, answered in the order of its keys.
      const backwards = keys.toReversed();
      const values = await cluster.call("MGET", ...backwards);
      assert.equal(values.length, keys.length);
      backwards.forEach((key, nth) => check(key, values[nth]));
    }
    cluster.close();
  }

  /** Lets so many more writes pass. */
  async goOn(writes) {
    const enough = this.writes + writes;
    await until("traffic that goes on", () => this.#stopped || this.writes >= enough);
  }

  /** Every request of every caller ended, as it should. */
  async end() {
    this.#stopped = true;
    await Promise.all(this.#callers);
  }
}

test("requests go on while slots move and primaries hand over", { skip, timeout: 90_000 }, async (context) => {
  const cluster = await Cluster.start(5_000);
  context.after(() => cluster.stop());
  await cluster.look();
  const [from, to] = cluster.primaries;
  const moving = cluster.slotsOf(from, 4);
  const loader = client(cluster.nodes.slice(0, 1), 9);
  const many = moving.flatMap((slot) => Array.from({ length: 60 }, (_, nth) => keyOf(slot, `.${nth}`)));
  assert.equal(await loader.call("MSET", ...many.flatMap((key, nth) => [key, String(nth)])), "OK");
  const traffic = new Traffic(cluster.nodes.slice(0, 1), [...moving, ...cluster.primaries.slice(1).flatMap((place) => cluster.slotsOf(place, 2))], false);
  await traffic.goOn(100);

  // There and back.
  for (const [source, target] of [[from, to], [to, from]]) {
    for (const slot of moving) await cluster.moveSlot(slot, source, target);
    await traffic.goOn(50);
  }

  // A slot stays open, with some of its keys on either side (ASK).
  await cluster.openSlot(moving[0], from, to);
  assert.equal(await cluster.migrate(moving[0], cluster.nodes[from], cluster.nodes[to], 30), 30);
  await traffic.goOn(100);
  await cluster.finishMove(moving[0], from, to);

  // A replica takes over by agreement.
  const [heir] = cluster.replicas.get(to);
  await tell(cluster.nodes[heir], "CLUSTER", "FAILOVER");
  await until("a new primary", async () => (await cluster.owner(moving[0])) === heir);
  await traffic.goOn(100);

  await traffic.end();
  // A slot on its way breaks no connection.
  assert.equal(traffic.unknown, 0);
  assert.deepEqual(await loader.call("MGET", ...many.toReversed()), many.map((_, nth) => String(nth)).reverse());
  assert.equal(await loader.call("DEL", ...many), many.length);
  loader.close();
  console.log(`${traffic.writes} writes, ${traffic.reads} reads`);
});

test("a primary that stands still is left behind, and nothing that a replica had is lost", { skip, timeout: 90_000 }, async (context) => {
  const cluster = await Cluster.start(1_000);
  context.after(() => cluster.stop());
  await cluster.look();
  const slots = cluster.primaries.flatMap((place) => cluster.slotsOf(place, 2));
  const victim = cluster.primaries[2];
  const [heir] = cluster.replicas.get(victim);
  const traffic = new Traffic(cluster.nodes, slots, true);
  await traffic.goOn(60);
  const witness = client(cluster.nodes, 9);
  const key = keyOf(slots[4], "witness");
  assert.equal(await witness.call("GET", key), null);
  // It takes what is written to it, and answers nothing.
  cluster.halt(victim);
  // Nobody knows whether that was done, and who asked is told so.
  await assert.rejects(witness.call("SET", key, "1"), { code: "unknown_outcome" });
  await until("a new primary", async () => (await cluster.owner(slots[4], heir)) === heir);
  await traffic.goOn(60);
  await traffic.end();
  assert.equal(await until("a write that is done", () => witness.call("SET", key, "2").catch(() => undefined)), "OK");
  witness.close();
  console.log(`${traffic.writes} writes, ${traffic.reads} reads, ${traffic.unknown} of an unknown outcome`);
});

/** A subscriber to sharded channels: a connection to each node, and `ShardSubscriptions`. */
class Subscriber {
  subscriptions = new ShardSubscriptions();
  messages = [];
  happened = [];
  #links = new Map();

  constructor(nodes, channels) {
    this.nodes = nodes;
    this.channels = channels;
  }

  async work() {
    for (const output of this.subscriptions.drain()) {
      if (output.kind === "subscribe" || output.kind === "unsubscribe") {
        this.#link(output.node).write(encodeCommand(output.kind === "subscribe" ? "SSUBSCRIBE" : "SUNSUBSCRIBE", ...output.channels));
      } else if (output.kind === "message") this.messages.push(output.payload);
      else if (output.kind === "refresh") await this.refresh();
      else this.happened.push(`${output.kind} ${output.channel}`);
    }
  }

  async refresh() {
    this.subscriptions.topology(SlotMap.fromSlots(await tell(this.nodes[0], "CLUSTER", "SLOTS"), this.nodes[0]));
    await this.work();
  }

  #link(node) {
    const known = this.#links.get(node.port);
    if (known !== undefined) return known;
    const socket = connect(node.port, node.host);
    const decoder = new Decoder();
    socket.write(encodeCommand("HELLO", 3));
    socket.on("data", (chunk) => {
      decoder.feed(chunk);
      for (const reply of decoder.pollAll()) {
        if (reply instanceof Push) this.subscriptions.push(node, reply);
        // The map was behind: the slot is another's already.
        else if (reply instanceof ReplyError) this.subscriptions.refused(node, this.channels);
      }
      this.work();
    });
    this.#links.set(node.port, socket);
    return socket;
  }

  close() {
    for (const socket of this.#links.values()) socket.destroy();
  }
}

test("sharded subscriptions go where their slot goes", { skip, timeout: 90_000 }, async (context) => {
  const cluster = await Cluster.start(5_000);
  context.after(() => cluster.stop());
  await cluster.look();
  const [from, to] = cluster.primaries;
  const [slot] = cluster.slotsOf(from, 1);
  const channel = keyOf(slot, "news");
  const subscriber = new Subscriber(cluster.nodes, [channel]);
  context.after(() => subscriber.close());
  await subscriber.refresh();
  subscriber.subscriptions.subscribe([channel]);
  await subscriber.work();
  const standing = () => subscriber.subscriptions.standing().length === 1;
  await until("a subscription", standing);
  assert.equal(await tell(cluster.nodes[from], "SPUBLISH", channel, "before"), 1);
  await until("a message", () => subscriber.messages.length === 1);

  // The server ends the subscription by itself when the slot leaves.
  await cluster.moveSlot(slot, from, to);
  await until("an interruption", () => subscriber.happened.length >= 3 && standing());
  assert.equal(await tell(cluster.nodes[to], "SPUBLISH", channel, "after"), 1);
  await until("a message", () => subscriber.messages.length === 2);
  assert.deepEqual(subscriber.messages, ["before", "after"]);
  assert.deepEqual(subscriber.happened, [`resubscribed ${channel}`, `interrupted ${channel}`, `resubscribed ${channel}`]);
});
