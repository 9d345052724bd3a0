// The mistakes of a driver that a node corrects or refuses, as JavaScript sees them. tests/core/raft_driver.rs has the rules.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Entry, HardState, Message, Node, ReadyNode, Stored } from "quorate/raft";

const CONFIG = { id: 1, seed: 1 };
const adding = (nodeId) => ({ changes: [{ kind: "add_node", nodeId }] });

/** Handles a node's writes, and returns its other outputs. */
function run(node, disk) {
  const others = [];
  for (let output; (output = node.poll());) {
    if (output.kind === "persist") {
      disk.snapshot = output.snapshot ?? disk.snapshot;
      disk.entries = [...(disk.entries ?? []), ...output.entries];
      disk.hardState = output.hardState ?? disk.hardState;
      node.persisted(output.ticket);
    } else {
      others.push(output);
    }
  }
  return others;
}

function leader(disk, options = { groupId: undefined }) {
  const node = new Node(CONFIG, Stored.group([1]), options);
  node.campaign();
  run(node, disk);
  return node;
}

test("a node restarts from what it persisted, in its own group only", () => {
  const disk = {};
  leader(disk, { groupId: 9_000_000 });
  const again = new Node(CONFIG, disk, { groupId: 9_000_000 });
  assert.deepEqual([again.term, again.confState.voters], [9_000_000_000_000_002, [1]]);
  assert.throws(() => new Node(CONFIG, disk, { groupId: 8 }), { name: "StoredError" });
  assert.throws(() => leader({}, { groupId: 0 }), { name: "ConfigError" });
  assert.throws(() => leader({}, { group_id: 7 }), /options\.group_id is unknown/);
});

test("a misnamed or mistyped field of Stored is refused", () => {
  const disk = {};
  leader(disk);
  const { hardState, snapshot, entries } = disk;
  for (const Class of [Node, ReadyNode]) {
    for (const [stored, message] of [
      [{ snapshot, entries, hard_state: hardState }, /stored\.hard_state is unknown/],
      [{ ...disk, conf_state: { voters: [2] } }, /stored\.conf_state is unknown/],
      [{ ...disk, hardState: HardState.encode(hardState) }, /stored\.hardState must be an object/],
      [{ ...disk, hardState: { term: 2, votedFor: 1, commit: 2 } }, /stored\.hardState\.votedFor is unknown/],
      [{ ...disk, hardState: Promise.resolve(hardState) }, /stored\.hardState must be an object/],
      [{ ...disk, snapshot: { metadata: snapshot } }, /stored\.snapshot\.metadata is unknown/],
      [{ ...disk, confState: [1, 2] }, /stored\.confState must be an object/],
      [{ ...disk, entries: [new Uint8Array(3)] }, /stored\.entries\[0\] must be an object/],
      [Promise.resolve(disk), /await a promise/],
    ]) {
      assert.throws(() => new Class(CONFIG, stored, { groupId: undefined }), message);
    }
  }
  assert.equal(
    new Node(CONFIG, { ...disk, hardState: { ...hardState, rowid: 1 } }, { groupId: undefined }).hardState.vote,
    1,
  );
});

test("dropped changes and wrong snapshots throw, and a skipped change is declined", () => {
  const disk = {};
  const node = leader(disk);
  node.applied(2);
  assert.throws(() => node.snapshotTaken({ index: 2, term: 3, confState: node.confState }), {
    name: "UselessSnapshot",
    index: 2,
  });
  node.proposeConfChange(adding(2));
  assert.throws(() => node.proposeConfChange(adding(3)), {
    name: "ProposalDropped",
    refusal: "conf_change_pending",
  });
  run(node, disk);
  node.applied(3);
  assert.deepEqual(node.confState.voters, [1]);
});

test("a misshapen change or message is refused, and not taken for another", () => {
  const node = new Node({ id: 1, seed: 1 }, Stored.group([1]), { groupId: 7 });
  for (const [run, message] of [
    [() => node.proposeConfChange({ kind: "add_node", nodeId: 4 }), /ConfChange\.addNode\(4\)/],
    [() => node.proposeConfChange([{ kind: "add_node", nodeId: 4 }]), /ConfChange\.addNode\(4\)/],
    [() => node.proposeConfChange({ changes: [{ kind: "add_node", node_id: 4 }] }), /node_id is unknown/],
    [() => node.applyConfChange(new Uint8Array(3)), /Entry\.confChange\(entry\)/],
    [() => node.step({ kind: "vote", log_term: 1 }), /log_term must be in camel case/],
    [() => Stored.group([1], { learners: [2] }), /Stored\.group\(\[1, 2, 3\]\)/],
    [() => new Node({ id: 1, seed: 1 }, [1], { groupId: 7 }), /Stored\.group\(voters\)/],
    [() => new Node({ id: 1, seed: 1 }, Stored.group([1]), 7), /\{ groupId: 7 \}/],
    [() => node.step(Message.encode({ kind: "heartbeat" })), /Message\.decode\(bytes\)/],
  ]) {
    assert.throws(run, { name: "ArgumentError", message });
  }
});

test("the end of a joint configuration cannot be declined", () => {
  const disk = {};
  const node = leader(disk, { groupId: 7 });
  const nextChange = () => Entry.confChange(run(node, disk).at(-1).entries[0]);
  node.applied(2);
  node.proposeConfChange({ changes: [{ kind: "add_learner_node", nodeId: 2 }], transition: "joint_implicit" });
  node.applyConfChange(nextChange());
  node.applied(3);
  const leave = nextChange();
  assert.throws(() => node.applied(4), { name: "ConfChangeSkipped", code: "conf_change_skipped", index: 4 });
  node.applyConfChange(leave);
  node.applied(4);
});

test("a follower reports a leader that ignores its request for a snapshot", () => {
  const node = new Node({ ...CONFIG, electionTick: 10 }, Stored.group([1, 2]), { groupId: undefined });
  const append = { kind: "app", to: 1, from: 2, term: 1, logTerm: 1, index: 1 };
  node.step(append);
  node.requestSnapshot();
  for (let ticks = 0; ticks < 200; ticks += 1) {
    node.step(append);
    node.tick();
  }
  assert.throws(() => node.step(append), { name: "SnapshotOverdue", code: "snapshot_overdue" });
});
