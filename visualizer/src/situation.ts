/** How things stand, in one sentence, and the one thing to try next. */
import { isolation } from "./deeds.js";
import { deferredTexts } from "./deferred-texts.js";
import type { Deed } from "./kinds/kind.js";
import { type Tally, ballots, contacts, isMember, shortfall } from "./quorum.js";
import type { Run } from "./run.js";
import { islandsOf } from "./stage/layout.js";
import type { Language } from "./texts.js";

export interface Situation {
  readonly text: string;
  readonly isBad?: boolean;
  /** Its action is empty while it cannot be done. */
  readonly deed: Deed;
}

export const say = deferredTexts(
  {
    leader: (node: number) => `S${node} leads.`,
    spare: ({ have, need, of }: Tally) => ` It needs ${need} of ${of} machine${of > 1 ? "s" : ""}${have === of ? `, so ${of - need || "none"}` : ` and has ${have}, so ${have - need || "no"} more`} may fail.`,
    joint: (next: Tally, old: Tally) => ` It needs ${old.need} of the ${old.of} old members and ${next.need} of the ${next.of} new ones.`,
    candidate: (node: number) => `S${node} wants to lead.`,
    votes: ({ have, need }: Tally) => ` It has ${have} of the ${need} votes it needs.`,
    candidates: (count: number, term: number) => `${count} candidates compete in term ${term}.`,
    noLeader: "No leader.",
    timers: " The first timer to run out starts an election.",
    tooFew: ({ have, need, side }: Tally) => `No majority: ${need} ${side ? `${side} members` : "machines"} must reach each other, and ${have} can.`,
    allDown: "No machine of the group is running.",
    leaders: (old: number, latest: number) => `Two leaders. S${old} does not know that S${latest} has replaced it.`,
    manyLeaders: (count: number, latest: number) => `${count} leaders. S${latest} has the latest term.`,
    outdated: (node: number) => `S${node} still leads, but too many others are in a later term.`,
    removed: (node: number) => `S${node} was removed, but still leads.`,
    sameTerm: (one: number, other: number, term: number) => `Two leaders in term ${term}: S${one} and S${other}. Raft forbids this.`,
    alone: (node: number) => `S${node} still leads, but has lost contact with the majority.`,
    paused: (node: number) => `The leader, S${node}, is paused.`,
    holds: (who: string) => `${who} has the lock.`,
    both: "Two clients believe that they have the lock.",
    free: "No running client has the lock.",
    master: (node: number) => `S${node} is the master.`,
    shared: (count: number) => `${count} masters share the keys.`,
    masters: (count: string, node: number) => `Two masters. ${count} ${count === "1" ? "write is" : "writes are"} on S${node} alone.`,
    split: (count: string) => `The network is split. Writes at risk: ${count}.`,
    twice: "Two masters claim the same keys.",
    groups: (count: number) => `Each of the ${count} groups has one master.`,
    mastersDown: (count: number) => (count > 1 ? `${count} masters are down. Nobody takes their writes.` : "A master is down. Nobody takes its writes."),
    noMaster: "No server is the master right now.",
    unserved: (slots: number) => `${slots.toLocaleString("en")} ${slots === 1 ? "slot has" : "slots have"} no running master.`,
    lost: (count: string) => ` Acknowledged writes lost: ${count}.`,
    crashLeader: "Crash the leader",
    crashMaster: "Crash a master",
    cut: "Cut off the master",
    kill: "Kill the holder",
    heal: "Heal the partition",
    healNetwork: "Heal the network",
    restart: "Restart all",
  },
  "situation",
);
type Said = ReturnType<typeof say>;

const SLOTS = 16_384;

/** Describes the present state. With `hidesAnswer`, it leaves out the thresholds and rules that a tour's question may ask for. */
export function situationOf(run: Run, language: Language, hidesAnswer = false): Situation {
  const t = say(language);
  const { cuts, rules, slow } = run.view;
  const situation = run.kind === "raft" || run.kind === "revision" ? ofRaft(run, t, hidesAnswer) : ofRedis(run, t);
  return cuts.length + rules.length + slow.length ? { ...situation, deed: { label: cuts.length ? t.heal : t.healNetwork, action: "heal" } } : situation;
}

function restarting({ view }: Run, t: Said): Deed {
  return { label: t.restart, action: view.machines.flatMap(({ up, node }) => (up ? [] : `restart ${node}`)).join("\n") };
}

function ofRaft(run: Run, t: Said, hidesAnswer: boolean): Situation {
  const { view } = run;
  const nodes = view.machines.flatMap((machine) => ("votes" in machine && machine.up && machine.members.voters.length ? machine : [])).sort((a, b) => b.term - a.term);
  const leaders = nodes.filter(({ role }) => role === "leader");
  const [leader, old] = leaders;
  const deed = { label: t.crashLeader, action: leader ? `crash ${leader.node}` : "" };
  const explain = (text: string) => (hidesAnswer ? "" : text);
  if (leader && old) return { text: leader.term === old.term ? t.sameTerm(leader.node, old.node, old.term) : leaders.length > 2 ? t.manyLeaders(leaders.length, leader.node) : t.leaders(old.node, leader.node), isBad: true, deed };
  if (nodes.length === 0) return { text: t.allDown, isBad: true, deed: restarting(run, t) };
  const shortfalls = nodes.flatMap((node) => shortfall(contacts(node, view)) ?? []).sort((a, b) => b.have - a.have);
  if (shortfalls.length === nodes.length && !hidesAnswer) return { text: t.tooFew(shortfalls[0]!), isBad: true, deed: restarting(run, t) };
  if (!leader) {
    const [candidate, ...others] = nodes.filter(({ role }) => role === "candidate");
    if (!candidate) return { text: t.noLeader + explain(t.timers), deed };
    const rivals = others.filter(({ term }) => term === candidate.term).length;
    const [votes, oldVotes] = ballots(candidate);
    return { text: rivals ? t.candidates(rivals + 1, candidate.term) : t.candidate(candidate.node) + explain(oldVotes ? t.joint(votes!, oldVotes) : t.votes(votes!)), deed };
  }
  if (leader.paused) return { text: t.paused(leader.node), isBad: true, deed };
  const tallies = contacts(leader, view, leader.term);
  if (shortfall(tallies)) return { text: (shortfall(contacts(leader, view)) ? t.alone : t.outdated)(leader.node), isBad: true, deed };
  if (!isMember(leader, leader.node)) return { text: t.removed(leader.node), isBad: true, deed };
  if (run.kind === "raft" || !run.ask("queue").includes("@")) return { text: t.leader(leader.node) + explain(tallies[1] ? t.joint(tallies[0]!, tallies[1]) : t.spare(tallies[0]!)), deed };
  const [holder, second] = view.clients.flatMap(({ client, activity }) => (activity.kind === "holds" ? `c${client}` : []));
  return { text: second ? t.both : holder ? t.holds(holder) : t.free, isBad: Boolean(second), deed: { label: t.kill, action: holder ? `kill ${holder}` : "" } };
}

function ofRedis(run: Run, t: Said): Situation {
  const { view } = run;
  const masters = view.machines.flatMap((machine) => ("follows" in machine && machine.role === "master" && (machine.kind === "server" || machine.slotCount > 0) ? machine : []));
  const [first, restart, islands] = [masters[0], restarting(run, t), islandsOf(view).sort((a, b) => a.length - b.length)];
  const groups = new Set(view.machines.flatMap((machine) => (machine.kind === "server" ? machine.group : [])));
  const orphaned = groups.size - new Set(masters.map(({ group }) => group)).size;
  const slots = masters.reduce((sum, master) => sum + (master.kind === "member" ? master.slotCount : 0), 0);
  // How many masters there are for a key, on average.
  const cover = run.kind === "cluster" ? slots / SLOTS : masters.length / groups.size;
  const isServerDown = view.machines.some(({ kind, up }) => kind !== "sentinel" && !up);
  if (!first || (isServerDown && (orphaned > 0 || cover < 1))) {
    return { text: run.kind === "cluster" ? t.unserved(SLOTS - slots) : isServerDown ? t.mastersDown(orphaned) : t.noMaster, isBad: true, deed: restart };
  }
  const deed = restart.action ? restart : run.kind === "cluster" ? { label: t.crashMaster, action: `crash ${first.node}` } : { label: t.cut, action: isolation(first.node, view) };
  if (islands.length > 1) {
    const [alone, other] = view.machines.filter(({ node, kind }) => kind !== "sentinel" && islands[0]!.includes(String(node)));
    return { text: cover > 1 && !other && masters.some((master) => master === alone) ? t.masters(run.ask("at-risk"), alone!.node) : t.split(run.ask("at-risk")), isBad: true, deed };
  }
  const lost = run.ask("lost");
  const text = masters.length === 1 ? t.master(first.node) : cover > 1.01 ? t.twice : run.kind === "cluster" ? t.shared(masters.length) : t.groups(masters.length);
  return { text: text + (lost === "0" ? "" : t.lost(lost)), isBad: lost !== "0", deed };
}
