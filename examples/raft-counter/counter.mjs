// One member of a replicated counter. docs/teaching/build-on-raft.md explains it.
import { randomBytes, randomInt } from "node:crypto";
import fs from "node:fs";
import net from "node:net";
import { dirname } from "node:path";
import { createInterface } from "node:readline";
import * as raft from "quorate/raft";

const [TICK, TIMEOUT, SNAPSHOT_EVERY, MAX_BUFFER] = [50, 2000, 20, 1 << 24];
const [path, group, member, mode, ...ports] = process.argv.slice(2);
if (!["first", "join", "recover"].includes(mode) || ports.length === 0) {
  throw new Error("usage: counter.mjs FILE GROUP ID first|join|recover PORT...");
}
const id = Number(member);
const recovering = mode === "recover";
const hex = (bytes) => Buffer.from(bytes).toString("hex");
const unhex = (text) => Buffer.from(text, "hex");

const saved = fs.existsSync(path) ? JSON.parse(fs.readFileSync(path, "utf8")) : undefined;
const disk = {
  hardState: raft.HardState.decode(unhex(saved?.hard ?? "")),
  snapshot: saved?.snapshot ? raft.Snapshot.decode(unhex(saved.snapshot)) : undefined,
  entries: (saved?.entries ?? []).map((entry) => raft.Entry.decode(unhex(entry))),
};
if (recovering && !disk.snapshot) throw new Error(`${path} has no state to recover`);
let stored = recovering ? { ...disk, confState: { voters: [id] } } : disk;
if (mode === "first" && !saved) stored = raft.Stored.group([1, 2, 3]);
const config = { id, seed: randomInt(2 ** 47), preVote: true, checkQuorum: true, disableProposalForwarding: true };
const node = new raft.Node(config, stored, { groupId: Number(group) });
const peers = new Map();
const waiting = new Map(); // Writes by index and term, reads by context.
let [value, applied, isScheduled] = [0, 0, false];
if (disk.snapshot) load(disk.snapshot);

if (recovering) {
  // Commit the whole log as the only voter, and store that membership in a snapshot.
  const end = node.last.index;
  while (applied <= end) tick();
  takeSnapshot();
} else {
  net.createServer({ noDelay: true, allowHalfOpen: true }, serve).listen(Number(ports[id - 1]), "127.0.0.1");
  setInterval(tick, TICK);
}

function tick() {
  node.tick();
  work();
}

/** Polls once for all inputs of a turn of the event loop, so that they share messages and a sync. */
function schedule() {
  if (!isScheduled) setImmediate(work);
  isScheduled = true;
}

function work() {
  isScheduled = false;
  let fetch = false;
  for (let output; (output = node.poll());) {
    if (output.kind === "send") send(output.message);
    if (output.kind === "persist") persist(output);
    if (output.kind === "apply") {
      output.entries.forEach(apply);
      node.applied(output.entries.at(-1).index);
    }
    if (output.kind === "read_ready") waiting.get(hex(output.context))?.(`ok ${value}`);
    if (output.kind === "read_lost") waiting.get(hex(output.context))?.("retry 0");
    if (output.kind === "fetch") fetch = true;
  }
  if (fetch || (disk.snapshot && applied >= disk.snapshot.index + SNAPSHOT_EVERY)) takeSnapshot();
}

function persist({ ticket, hardState, snapshot, entries, mustSync }) {
  if (snapshot) {
    Object.assign(disk, { snapshot, entries: [] });
    load(snapshot);
  }
  if (entries.length > 0) disk.entries = [...disk.entries.filter((old) => old.index < entries[0].index), ...entries];
  disk.hardState = hardState ?? disk.hardState;
  if (mustSync) save(); // Otherwise only the commit index is new, and it goes with the next write.
  node.persisted(ticket);
}

/** Replaces the file atomically. */
function save() {
  const text = JSON.stringify({
    hard: hex(raft.HardState.encode(disk.hardState)),
    snapshot: disk.snapshot ? hex(raft.Snapshot.encode(disk.snapshot)) : null,
    entries: disk.entries.map((entry) => hex(raft.Entry.encode(entry))),
  });
  fs.writeFileSync(`${path}.new`, text);
  sync(`${path}.new`);
  fs.renameSync(`${path}.new`, path);
  sync(dirname(path));
}

function sync(name) {
  const file = fs.openSync(name, "r");
  fs.fsyncSync(file);
  fs.closeSync(file);
}

function apply(entry) {
  if (entry.index <= applied) return; // A snapshot covers it.
  if (entry.kind !== "normal") {
    // Recovery declines old changes, which would bring lost members back.
    node.applyConfChange(recovering ? addNode(0) : raft.ConfChange.decode(entry.data));
  } else if (entry.data.length > 0) {
    value += 1; // A new leader's first entry is empty.
  }
  applied = entry.index;
  waiting.get(position(entry))?.(`ok ${value}`);
}

function load(snapshot) {
  [value, applied] = [Number(Buffer.from(snapshot.data).toString()), snapshot.index];
}

function takeSnapshot() {
  const term = node.termAt(applied);
  if (term === undefined || disk.snapshot?.index >= applied) return;
  const snapshot = { index: applied, term, confState: node.confState, data: String(value) };
  node.snapshotTaken(snapshot);
  Object.assign(disk, { snapshot, entries: disk.entries.filter((entry) => entry.index > applied) });
  save();
  node.compact(applied);
}

function send(message) {
  const { to } = message;
  if (recovering || !ports[to - 1]) return;
  if (!peers.has(to)) {
    const socket = net.connect({ host: "127.0.0.1", port: Number(ports[to - 1]), noDelay: true });
    socket.on("error", () => node.reportUnreachable(to)).on("close", () => peers.delete(to));
    peers.set(to, socket.resume());
  }
  const socket = peers.get(to);
  if (socket.writableLength < MAX_BUFFER) socket.write(`raft ${hex(raft.Message.encode(message))}\n`);
}

function serve(socket) {
  let replies = Promise.resolve();
  const lines = createInterface({ input: socket });
  for (const source of [socket, lines]) source.on("error", () => socket.destroy());
  lines.on("close", () => replies.then(() => socket.end()));
  lines.on("line", (line) => {
    if (socket.readableEnded) return; // The sender died within this line.
    if (line.startsWith("raft ")) step(unhex(line.slice(5)));
    else replies = replies.then(async () => socket.write(`${await answer(line.trim())}\n`));
  });
}

function step(data) {
  try {
    node.step(raft.Message.decode(data));
  } catch (error) {
    const is = (...kinds) => kinds.some((kind) => error instanceof kind);
    if (is(raft.WireError, raft.InvalidMessage, raft.LocalMessage)) console.error(error.message);
    else if (!is(raft.ProposalDropped, raft.ReadDropped, raft.UnknownPeer)) throw error;
  }
  schedule();
}

async function answer(line) {
  const added = Number(/^add (\d+)$/.exec(line)?.[1]);
  let key;
  try {
    if (line === "get") node.readIndex(unhex((key = hex(randomBytes(16)))));
    else if (line === "incr") key = position(node.propose("incr"));
    else if (ports[added - 1]) key = position(node.proposeConfChange(addNode(added)));
    else return "error expected get, incr or add ID";
  } catch (error) {
    if (error instanceof raft.ProposalDropped || error instanceof raft.ReadDropped) return `retry ${node.lead}`;
    throw error;
  }
  const reply = new Promise((resolve) => waiting.set(key, resolve));
  const timer = setTimeout(waiting.get(key), TIMEOUT, "unknown");
  schedule();
  return reply.finally(() => {
    clearTimeout(timer);
    waiting.delete(key);
  });
}

function position({ index, term }) {
  return `${index}/${term}`;
}

function addNode(nodeId) {
  return { changes: [{ kind: "add_node", nodeId }] };
}
