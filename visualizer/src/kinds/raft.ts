/** A Raft group: roles, terms, votes, and logs with what keeps their entries from being committed. */
import type { ClientView, Details, Event, InFlight, MachineView, View } from "quorate/sim/slim";
import { type RaftNode as Node, type Tally, isMember } from "../quorum.js";
import { drawLogs } from "../raft/logs.js";
import { messageName } from "../raft/messages.js";
import { figure2Panel } from "../raft/panel.js";
import type { Asked } from "../run.js";
import { deferredTexts } from "../deferred-texts.js";
import { type Deed, type Fact, type Figure, type KindOfWorld, type MessageLook, onRing } from "./kind.js";

export const say = deferredTexts(
  {
    follower: "follower",
    "pre-candidate": "pre-candidate",
    candidate: "candidate",
    leader: "leader",
    down: "down",
    spare: "not a member",
    paused: "paused",
    machine: (name: string, role: string, term: number, last: number, commit: number) =>
      `${name}: ${role} in term ${term}; its log ends at ${last}, committed up to ${commit}`,
    role: (node: number, role: string, term: number) => `S${node} is ${role === "leader" ? "the leader" : role === "follower" ? "a follower" : "a candidate"} of term ${term}`,
    preCandidate: (node: number, term: number) => `S${node} asks whether it could win an election after term ${term}`,
    committed: (node: number, index: number) => `S${node} advances commitIndex to ${index}`,
    snapshot: (node: number, index: number) => `S${node} has a snapshot up to ${index}`,
    configured: (node: number, text: string) => `S${node} knows other members: ${text}`,
    told: {
      votes: (node, { peer, term }) => `S${node} votes for S${peer} in term ${term}`,
      "would vote": (node, { peer }) => `S${node} would vote for S${peer}`,
      refuses: (node, { peer, reason = "" }) => `S${node} refuses S${peer} its vote: ${REFUSALS[reason] ?? reason}`,
      ignores: (node, { peer }) => `S${node} ignores S${peer}, which asks for votes: it hears from its leader`,
      rejects: (node, { peer, index, term, ownTerm }) =>
        `S${node} rejects AppendEntries from S${peer}: the previous entry does not match (term ${term} at ${index}, has ${ownTerm ? `term ${ownTerm}` : "nothing"})`,
      drops: (node, { index, term, ownTerm }) => `S${node} drops its log from entry ${index} on: it has term ${ownTerm} there, and the leader has term ${term}`,
      "steps down": (node: number) => `S${node} steps down: no majority responds`,
      "gives way": (node: number) => `S${node} steps down: its disk lacks entries that other voters have long stored`,
      "refuses members": (node: number) => `S${node} takes no new members yet: one change at a time`,
    } as { readonly [channel: string]: (node: number, details: Details) => string },
    elect: "Trigger election timeout",
    snapshotNow: "Take a snapshot",
    transfer: "Transfer leadership here",
    add: "Add to the cluster",
    remove: "Remove from the cluster",
    log: "Logs",
    logHint: "The colour is the entry's term. Filled, with ✓: known to be committed.",
    inTerm: (term: number) => `term ${term}`,
    votedFor: (node: number) => `voted for S${node}`,
    index: "index",
    empty: "empty",
    start: "start",
    fenced: "fenced",
    learner: "learner",
    endsAt: (index: number) => `← ends at ${index}`,
    coming: "on its way",
    held: "held back",
    unsaved: "not yet on disk",
    tooFew: (index: number, { have, of, side }: Tally) => `Entry ${index} is not committed: ${have} of ${of}${side ? ` ${side} members` : ""} are known to have it.`,
    notOnDisk: (node: number) => `S${node} does not have it on its own disk yet.`,
    oldTerm: (index: number, term: number, now: number) => `Entry ${index} is not committed, though a majority has it: it is of term ${term}, and the leader counts copies only of entries of its own term, ${now} (§5.4.2).`,
    term: "currentTerm",
    vote: "votedFor",
    lead: "Leader",
    commit: "commitIndex",
    applied: "lastApplied",
    last: "Last log index",
    timer: "Ticks until election timeout",
    members: "Members",
    values: "Key-value data",
    nobody: "none",
    nodes: "Machines",
    spares: "Spare machines",
    prevote: "Pre-vote",
    checkQuorum: "Check quorum",
    stepDown: "Step down when removed",
    electionTicks: "Election timeout, in ticks",
    latency: "Latency",
    jitter: "Jitter",
    loss: "Message loss",
    clients: "Background clients",
    snapshotEvery: "Snapshot after entries",
    snapshotTo: (index: number) => `snapshot up to ${index}`,
    goals: {
      twoLeaders: { text: "Have two machines believe that they lead.", why: "They lead in different terms. The older one cannot commit anything, for a majority no longer answers it." },
      unknownWrite: { text: "Have a client not know whether its write was done.", why: "Whoever gets no answer knows nothing. It may ask again only if asking twice does no harm." },
      sameTerm: { text: "Have two leaders in one term.", why: "Each machine votes once a term, on its disk, and two majorities always share a machine." },
      lostWrite: { text: "Lose an acknowledged write.", why: "A majority has it, and nobody wins an election without a vote from there; who votes compares the logs." },
    },
    legend: ["A colour is a term. A log entry with a dotted edge is not yet on disk.", "The ring around a machine is the time until it stands for election. ✓ ✗: who gave it a vote, and who refused.", "◆ RequestVote, ■ AppendEntries (□ without entries), ● reply: + success, − rejection. ⬢ InstallSnapshot, ▲ client request.", "A client shows what it was told: ✓ done, ✗ refused, … waits, ? does not know."],
    invariants: {
      "election-safety": "Election Safety: one leader per term",
      "leader-append-only": "Leader Append-Only",
      "log-matching": "Log Matching",
      "leader-completeness": "Leader Completeness",
      "state-machine-safety": "State Machine Safety",
      "commit-monotone": "commitIndex never decreases",
      "one-vote": "One vote per term",
      linearizable: "Linearizability",
      "configuration-safety": "Quorums overlap",
      fence: "No impossible message arrives",
    },
  },
  "raft",
);

/** Why a vote is refused, by the engine's name for it. */
const REFUSALS: Readonly<Record<string, string>> = {
  voted_for_another: "it voted for another in this term",
  leader_known: "it knows who leads in this term",
  log_behind: "its own log is more up-to-date (§5.4.1)",
  lower_priority: "its own priority is higher",
  earlier_term: "that term is over",
};

const QUIET = new Set(["Heartbeat", "HeartbeatResp"]);

/** The machines that are nodes of Raft: those of etcd are too. */
export function nodesOf(view: View): Node[] {
  return view.machines.filter((machine): machine is Node => machine.kind === "raft" || machine.kind === "store");
}

/** The node that leads in the latest term. */
export function leaderOf(view: View): Node | undefined {
  return nodesOf(view)
    .filter((node) => node.role === "leader")
    .sort((a, b) => b.term - a.term)[0];
}

/** Tells followers from learners and from machines that no node counts as members. */
export function roleOf({ node, role }: Node, view: View): Node["role"] | "spare" | "learner" {
  if (role !== "follower") return role;
  if (leaderOf(view)?.members.learners.includes(node)) return "learner";
  return nodesOf(view).some((other) => other.up && isMember(other, node)) ? role : "spare";
}

export function raftFigures(view: View, language: Parameters<typeof say>[0]): Figure[] {
  const t = say(language);
  const nodes = nodesOf(view);
  return nodes.map((node, place) => {
    const name = `S${node.node}`;

    const isAsking = node.role === "candidate" || node.role === "pre-candidate";

    return {
      ...onRing(place, nodes.length),
      id: String(node.node),

      shape: "circle",
      tone: node.up ? node.term : null,
      badge: t.inTerm(node.term),
      role: t[roleOf(node, view)],
      note: node.paused ? t.paused : node.fenced ? t.fenced : "",
      standing: node.role === "leader" ? "leads" : isAsking ? "asks" : "follows",
      state: !node.up ? "down" : node.paused ? "paused" : "up",
      ...(node.up && node.role !== "leader" ? { timer: 1 - Math.min(node.electionElapsed / Math.max(node.electionTimeout, 1), 1) } : {}),
      ...(isAsking ? { votes: [{ voter: node.node, granted: true }, ...node.votes.filter(({ voter }) => voter !== node.node)] } : {}),
      says: t.machine(name, node.up ? (node.paused ? t.paused : t[node.role]) : t.down, node.term, node.last, node.commit),
    };
  });
}

export const raft: KindOfWorld = {
  kind: "raft",
  // Just before its first election.
  story: "raft\nseed 7\nstep-down-on-removal on\nrun 120ms",
  pace: 30_000,
  slow: 9_000,
  linger: 0,
  figures: raftFigures,
  look: raftLook,
  name: messageName,
  isQuiet: ({ kind }) => QUIET.has(kind),
  tell: tellRaft,
  rank(event) {
    if (event.what === "role" && event.role === "leader") return "turn";
    return event.what === "crashed" ? "fault" : undefined;
  },
  deeds: raftDeeds,
  facts: raftFacts,
  dials(language) {
    const t = say(language);
    return [
      { name: "nodes", label: t.nodes, values: ["5", "1", "2", "3", "4", "6", "7", "8", "9"] },
      { name: "spares", label: t.spares, values: ["0", "1", "2"] },
      { name: "latency", label: t.latency, values: ["5ms", "1ms", "10ms", "20ms", "50ms"] },
      { name: "jitter", label: t.jitter, values: ["10ms", "0s", "2ms", "5ms", "50ms"] },
      { name: "loss", label: t.loss, values: ["0%", "1%", "5%", "20%"] },
      { name: "election-ticks", label: t.electionTicks, values: ["15", "10", "20", "50"] },
      { name: "prevote", label: t.prevote, values: ["off", "on"] },
      { name: "check-quorum", label: t.checkQuorum, values: ["off", "on"] },
      { name: "step-down-on-removal", label: t.stepDown, values: ["on", "off"] },
      { name: "clients", label: t.clients, values: ["0", "1", "2", "4"] },
      { name: "snapshot-every", label: t.snapshotEvery, values: ["0", "5", "10", "50"] },
    ];
  },
  panels: (language) => [{ id: "log", title: say(language).log, about: /\b(logs?|entry|entries|commit\w*|snapshot|(match|next)Index)\b/i, isPinned: true, draw: drawLogs }, figure2Panel(language)],
  legend: raftLegend,
  goals(language) {
    const { goals } = say(language);
    return [
      { ...goals.twoLeaders, met: (run) => run.ask("leaders").includes(" ") },
      { ...goals.unknownWrite, met: (run) => run.view.clients.some(({ last }) => last?.fate === "unknown") },
      goals.sameTerm,
      goals.lostWrite,
    ];
  },
  invariants: raftInvariants,
};

export function raftLook({ kind, raft }: InFlight): MessageLook {
  const isReply = kind.endsWith("Resp");
  if (isReply) return { sign: "circle", filled: true, mark: raft?.reject ? "-" : "+" };
  if (kind === "Vote") return { sign: "diamond", filled: true };
  if (kind === "PreVote") return { sign: "diamond", filled: false };
  if (kind === "Snap") return { sign: "hexagon", filled: true };
  if (kind === "App") return { sign: "square", filled: Boolean(raft?.entries.length) };
  if (kind === "Heartbeat") return { sign: "square", filled: false };
  return { sign: "triangle", filled: kind === "Request" };
}

export function tellRaft(event: Event, language: Parameters<typeof say>[0]): string | undefined {
  const t = say(language);
  switch (event.what) {
    case "role":
      if (event.role === "follower") return undefined;
      return event.role === "pre-candidate" ? t.preCandidate(event.node, event.term) : t.role(event.node, event.role, event.term);
    case "committed":
      return t.committed(event.node, event.index);
    case "snapshot":
      return t.snapshot(event.node, event.index);
    case "configured":
      return t.configured(event.node, event.text);
    case "told":
      return t.told[event.channel]?.(event.node, event.details);
    default:
      return undefined;
  }
}

export function raftDeeds(who: MachineView | ClientView, view: View, language: Parameters<typeof say>[0]): Deed[] {
  const t = say(language);
  if (!("node" in who) || !who.up) return [];
  const leader = leaderOf(view);
  return [
    ...("role" in who && who.role === "leader" ? [] : [{ label: t.elect, action: `timeout ${who.node}`, key: "t" }]),
    ...(leader && leader.node !== who.node ? [{ label: t.transfer, action: `transfer ${leader.node} ${who.node}` }] : []),
    { label: t.snapshotNow, action: `snapshot ${who.node}` },
    ...(leader ? [isMember(leader, who.node) ? { label: t.remove, action: `change ${leader.node} -${who.node}` } : { label: t.add, action: `change ${leader.node} +${who.node}` }] : []),
  ];
}

export function raftFacts(machine: MachineView, _world: Asked, language: Parameters<typeof say>[0]): Fact[] {
  if (machine.kind !== "raft" && machine.kind !== "store") return [];
  const t = say(language);
  const name = (node: number) => (node ? `S${node}` : t.nobody);
  const perPeer = (field: "next" | "matched") => machine.progress.map((progress) => `S${progress.peer}:${progress[field]}`).join(" ");
  const { voters, outgoing, learners } = machine.members;
  const members = [voters.join(" "), outgoing.length ? `(${outgoing.join(" ")})` : "", learners.map((id) => `~${id}`).join(" ")];
  return [
    [t.term, String(machine.term)],
    [t.vote, name(machine.vote)],
    [t.lead, name(machine.lead)],
    [t.commit, String(machine.commit)],
    [t.applied, String(machine.applied)],
    [t.last, String(machine.last)],
    ...(machine.up && machine.role !== "leader" ? ([[t.timer, String(machine.electionTimeout - machine.electionElapsed), true]] as Fact[]) : []),
    ...(machine.progress.length ? ([["nextIndex", perPeer("next")], ["matchIndex", perPeer("matched")]] as Fact[]) : []),
    [t.members, members.filter(Boolean).join(" ")],
    [t.values, Object.entries(machine.values).map(([key, value]) => `${key}=${value}`).join(" ") || "-"],
  ];
}

export function raftLegend(language: Parameters<typeof say>[0]): string[] {
  return [...say(language).legend];
}

export function raftInvariants(language: Parameters<typeof say>[0]): { readonly [name: string]: string } {
  return say(language).invariants;
}
