// The node of a cluster: nodes that meet, own slots and take over, and messages as real servers sent them.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { SlotMap } from "quorate/cluster";
import { ArgumentError, FreedError, Message, Node, NodeError, NodeFlags, addressOf } from "quorate/cluster/node";
import { ReplyError } from "quorate/resp";

const code = (code) => (error) => error instanceof NodeError && error.code === code && error.message !== "";
const START = 1_700_000_000_000;

/** Nodes in one process and in virtual time: what one sends is there at once. */
class Net {
  now = START;
  nodes = new Map();
  wires = new Map();
  happened = [];

  add(port, settings = {}) {
    const id = port.toString(16).padStart(40, "0");
    const node = new Node({ id, port, seed: port, nodeTimeout: 1000, replicaValidityFactor: 0, trace: true, ...settings }, this.now);
    this.nodes.set(port, node);
    return node;
  }

  /** Does what a node says; whoever is not there does not answer. */
  work(port, node) {
    for (const output of node.drain()) {
      const wire = this.wires.get(`${port} ${output.link}`);
      if (output.kind === "persist" && output.fsync) node.persisted(output.ticket);
      else if (output.kind === "connect") this.connect(port, node, output);
      else if (output.kind === "send" && this.nodes.has(wire?.port)) this.nodes.get(wire.port).received(wire.link, output.bytes, this.now);
      else if (output.kind !== "send") this.happened.push([port, output]);
    }
  }

  connect(port, node, { link, port: bus }) {
    const other = this.nodes.get(bus - 10_000);
    if (other === undefined) return node.disconnected(link, this.now);
    const accepted = other.accept("127.0.0.1", "127.0.0.1", this.now);
    this.wires.set(`${port} ${link}`, { port: bus - 10_000, link: accepted });
    this.wires.set(`${bus - 10_000} ${accepted}`, { port, link });
    node.connected(link, this.now);
  }

  run(milliseconds) {
    for (const end = this.now + milliseconds; this.now < end; this.now += 100) {
      for (const node of this.nodes.values()) node.tick(this.now);
      for (let turn = 0; turn < 10; turn += 1) for (const [port, node] of this.nodes) this.work(port, node);
    }
  }

  traces(port, event) {
    return this.happened.filter(([at, output]) => at === port && output.kind === "trace" && output.trace.event === event).map(([, { trace }]) => trace);
  }
}

/** Three masters with slots, and a replica of the first. */
function cluster() {
  const net = new Net();
  const [a, b, c, replica] = [7000, 7001, 7002, 7003].map((port) => net.add(port));
  [[a, 0, 5460], [b, 5461, 10922], [c, 10923, 16383]].forEach(([node, from, to]) => {
    assert.equal(node.command(["CLUSTER", "ADDSLOTSRANGE", String(from), String(to)], net.now), "OK");
  });
  for (const [epoch, node] of [a, b, c, replica].entries()) node.command(["CLUSTER", "SET-CONFIG-EPOCH", String(epoch + 1)], net.now);
  for (const node of [b, c, replica]) assert.equal(node.command(["CLUSTER", "MEET", "127.0.0.1", "7000"], net.now), "OK");
  net.run(5000);
  assert.equal(replica.command(["CLUSTER", "REPLICATE", a.status().id], net.now), "OK");
  replica.setReplication(100, { lastHeard: net.now }, net.now);
  net.run(3000);
  return net;
}

test("nodes meet, agree, and a replica takes a failed master's place", () => {
  const net = cluster();
  const [a, b, , replica] = net.nodes.values();
  for (const node of net.nodes.values()) {
    const status = node.status();
    assert.deepEqual([status.clusterState, status.size, status.nodes.length], ["ok", 3, 4]);
    assert.equal(node.owner(0), a.status().id);
  }
  assert.deepEqual([replica.status().isMaster, replica.status().master], [false, a.status().id]);
  const map = SlotMap.fromNodes(b.nodesText(), { host: "127.0.0.1", port: 7001 });
  assert.deepEqual([map.coverage().assigned, map.nodeForSlot(0).address.port], [16384, 7000]);

  net.nodes.delete(7000);
  replica.setReplication(100, { downSince: net.now }, net.now);
  net.run(10_000);
  assert.equal(replica.status().isMaster, true);
  assert.equal(b.owner(0), replica.status().id);
  assert.equal(b.status().clusterState, "ok");
  assert.ok(net.traces(7003, "election_won")[0].votes >= 2);
  assert.equal(net.traces(7001, "vote_granted")[0].to, replica.status().id);
  assert.ok(net.happened.some(([port, { kind }]) => port === 7003 && kind === "become_primary"));
});

test("a node is a value, and starts again from its file", () => {
  const net = cluster();
  const [node] = net.nodes.values();
  const again = Node.fromState(node.state());
  assert.equal(again.stateHash(), node.stateHash());
  const other = node.clone();
  other.tick(net.now + 5000);
  assert.notEqual(other.stateHash(), node.stateHash());
  assert.equal(again.nodesText(), node.nodesText());
  node.command(["CLUSTER", "BUMPEPOCH"], net.now);
  const { text } = node.drain().find(({ kind }) => kind === "persist");
  const restored = Node.restore({ id: "f".repeat(40), port: 7000, seed: 1 }, text, net.now);
  assert.equal(restored.status().id, node.status().id, "the name in the file holds");
  assert.equal(restored.status().nodes.length, 4);
  assert.throws(() => Node.restore({ id: "f".repeat(40), port: 7000, seed: 1 }, "nonsense\n", 0), (error) => error.code === "invalid_line" && error.line === 1 && error.text === "nonsense");
  assert.throws(() => Node.fromState(new Uint8Array(9)), code("invalid_state"));
  node.free();
  assert.throws(() => node.tick(0), FreedError);
});

test("what is wrong is refused", () => {
  const node = new Node({ id: "a".repeat(40), port: 7000, seed: 1 }, START);
  assert.throws(() => new Node({ id: "a", port: 7000, seed: 1 }, START), code("invalid_config"));
  assert.throws(() => new Node({ id: "a".repeat(40), port: 7000, seed: 1, nodeTimeout: 0 }, START), code("invalid_config"));
  assert.throws(() => new Node({ id: "a".repeat(40), port: 7000 }, START), ArgumentError);
  assert.throws(() => new Node({ id: "a".repeat(40), port: 7000, seed: 1, patience: 1 }, START), ArgumentError);
  assert.throws(() => node.connected(9, START), code("unknown_link"));
  assert.throws(() => node.persisted(9), code("unknown_ticket"));
  // Its name must be on the disk before anything else is given out.
  const [{ ticket }] = node.drain();
  assert.deepEqual(node.drain(), []);
  node.persisted(ticket);
  const link = node.accept("127.0.0.1", "127.0.0.1", START);
  assert.throws(() => node.received(link, Buffer.from("GET / HTTP/1.1\r\n"), START), code("bad_signature"));
  assert.ok(node.drain().some(({ kind }) => kind === "close"));
  const refused = node.command(["CLUSTER", "ADDSLOTS", "16384"], START);
  assert.ok(refused instanceof ReplyError);
  assert.equal(refused.message, "ERR Invalid or out of range slot");
  assert.equal(node.command(["CLUSTER", "MYID"], START), "a".repeat(40));
});

test("messages that real servers sent are read, and written again byte for byte", () => {
  const recorded = readFileSync(new URL("../../tests/core/cluster_bus/redis-7.0.15.bus", import.meta.url));
  const kinds = new Set();
  for (let at = 0; at < recorded.length; ) {
    const bytes = recorded.subarray(at, at + recorded.readUInt32BE(at + 4));
    const message = Message.decode(bytes);
    kinds.add(message.body.is);
    assert.equal(message.header.sender.length, 40);
    assert.ok(message.header.flags & (NodeFlags.master | NodeFlags.replica));
    if (message.body.is === "ping") for (const { ip } of message.body.value.gossip) assert.match(addressOf(ip), /^(127\.0\.0\.1)?$/);
    assert.ok(bytes.equals(Message.encode(message)), message.body.is);
    at += bytes.length;
  }
  for (const kind of ["ping", "pong", "meet", "fail", "publish", "auth_request", "auth_ack"]) assert.ok(kinds.has(kind), kind);
  assert.throws(() => Message.decode(recorded.subarray(0, 100)), code("truncated"));
  assert.throws(() => Message.encode({ header: {}, body: { is: "ping" } }), code("invalid_config"));
});

test("a human name goes into the node's file", () => {
  const node = new Node({ id: "a".repeat(40), port: 7000, seed: 1 }, 0);
  node.setHumanName("ada", 0);
  assert.match(node.drain().findLast(({ kind }) => kind === "persist").text, /nodename=ada/);
  assert.throws(() => node.setHumanName("a b", 0), NodeError);
});
