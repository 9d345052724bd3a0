/** How things stand, in one sentence, and the one thing to try next. */
import { isolation } from "./deeds.js";
import type { Deed } from "./kinds/kind.js";
import type { Run } from "./run.js";
import { islandsOf } from "./stage/layout.js";
import { type Language, texts } from "./texts.js";

export interface Situation {
  readonly text: string;
  readonly isBad?: boolean;
  /** Its action is empty while it cannot be done. */
  readonly deed: Deed;
}

const say = texts(
  {
    leads: (node: number, need: number, of: number) => `S${node} leads. It needs ${need} of ${of} machines, so ${of - need || "none"} may fail.`,
    asks: (node: number, have: number, need: number) => `S${node} wants to lead. It has ${have} of the ${need} votes it needs.`,
    waits: "No leader. The first timer to run out starts an election.",
    tooFew: (have: number, need: number) => `No majority: ${need} machines must reach each other, and ${have} can.`,
    leaders: (old: number, latest: number) => `Two leaders. S${old} does not know that S${latest} has replaced it.`,
    alone: (node: number) => `S${node} is cut off from the majority, and still leads.`,
    holds: (who: string) => `${who} has the lock.`,
    both: "Two clients believe that they have the lock.",
    free: "No running client has the lock.",
    master: (node: number) => `S${node} is the master.`,
    shared: (count: number) => `${count} masters share the keys.`,
    masters: (count: string, node: number) => `Two masters. ${count} writes are on S${node} alone.`,
    split: (count: string) => `The network is split. Writes at risk: ${count}.`,
    twice: "Two masters have the same keys.",
    noMaster: "A master is down. Nobody takes its writes.",
    lost: (count: string) => ` Acknowledged writes lost: ${count}.`,
    crashLeader: "Crash the leader",
    crashMaster: "Crash a master",
    cut: "Cut off the master",
    kill: "Kill the holder",
    heal: "Mend the network",
    restart: "Restart all",
  },
  {
    leads: (node, need, of) => `S${node} 是领导者。${of} 台中需要 ${need} 台，可容忍 ${of - need} 台故障。`,
    asks: (node, have, need) => `S${node} 正在竞选：需要 ${need} 票，已有 ${have} 票。`,
    waits: "没有领导者。谁的定时器先到期，谁就发起选举。",
    tooFew: (have, need) => `没有多数派：需要 ${need} 台互通，现在只有 ${have} 台。`,
    leaders: (old, latest) => `两个领导者。S${old} 不知道自己已被 S${latest} 取代。`,
    alone: (node) => `S${node} 与多数派断开，却仍在领导。`,
    holds: (who) => `${who} 持有锁。`,
    both: "两个客户端都认为自己持有锁。",
    free: "运行中的客户端都没有持有锁。",
    master: (node) => `S${node} 是主节点。`,
    shared: (count) => `${count} 个主节点分担所有的键。`,
    masters: (count, node) => `两个主节点。${count} 次写入只在 S${node} 上。`,
    split: (count) => `网络已分区。${count} 次写入有丢失的风险。`,
    twice: "两个主节点负责相同的键。",
    noMaster: "主节点已宕机，没有节点接收它的写入。",
    lost: (count) => `已确认的写入丢失了 ${count} 次。`,
    crashLeader: "让领导者宕机",
    crashMaster: "让一个主节点宕机",
    cut: "隔离主节点",
    kill: "终止持有者",
    heal: "恢复网络",
    restart: "全部重启",
  },
);
type Said = ReturnType<typeof say>;

export function situationOf(run: Run, language: Language): Situation {
  const t = say(language);
  const { cuts, rules, slow } = run.view;
  const situation = run.kind === "raft" || run.kind === "revision" ? ofRaft(run, t) : ofRedis(run, t);
  return cuts.length + rules.length + slow.length ? { ...situation, deed: { label: t.heal, action: "heal" } } : situation;
}

function restarting({ view }: Run, t: Said): Deed {
  return { label: t.restart, action: view.machines.flatMap(({ up, node }) => (up ? [] : `restart ${node}`)).join("\n") };
}

function ofRaft(run: Run, t: Said): Situation {
  const { view } = run;
  const nodes = view.machines.flatMap((machine) => ("votes" in machine && machine.up ? machine : [])).sort((a, b) => b.term - a.term);
  const [leader, old] = nodes.filter(({ role }) => role === "leader");
  const voters = (leader ?? nodes[0])?.members.voters ?? view.machines.map(({ node }) => node);
  const need = (voters.length >> 1) + 1;
  const islands = islandsOf(view).map((ids) => nodes.filter(({ node }) => voters.includes(node) && ids.includes(String(node))));
  const most = Math.max(...islands.map(({ length }) => length));
  const deed = { label: t.crashLeader, action: leader ? `crash ${leader.node}` : "" };
  if (leader && old) return { text: t.leaders(old.node, leader.node), isBad: true, deed };
  if (most < need) return { text: t.tooFew(most, need), isBad: true, deed: restarting(run, t) };
  if (!leader) {
    const candidate = nodes.find(({ role }) => role === "candidate");
    return { text: candidate ? t.asks(candidate.node, candidate.votes.filter(({ granted }) => granted).length, need) : t.waits, deed };
  }
  if (islands.some((island) => island.includes(leader) && island.length < need)) return { text: t.alone(leader.node), isBad: true, deed };
  if (run.kind === "raft" || !run.ask("queue").includes("@")) return { text: t.leads(leader.node, need, voters.length), deed };
  const [holder, second] = view.clients.flatMap(({ client, doing }) => (doing.includes("holds") ? `c${client}` : []));
  return { text: second ? t.both : holder ? t.holds(holder) : t.free, isBad: Boolean(second), deed: { label: t.kill, action: holder ? `kill ${holder}` : "" } };
}

function ofRedis(run: Run, t: Said): Situation {
  const { view } = run;
  const masters = view.machines.flatMap((machine) => ("follows" in machine && machine.role === "master" && (machine.kind === "server" || machine.slotCount > 0) ? machine : []));
  // How many masters there are for a key, on average.
  const groups = Math.max(1, ...view.machines.map((machine) => (machine.kind === "sentinel" && machine.status?.masters.length) || 0));
  const cover = masters.reduce((sum, master) => sum + (master.kind === "member" ? master.slotCount : 1), 0) / (run.kind === "cluster" ? 16_384 : groups);
  const [first, restart, islands] = [masters[0], restarting(run, t), islandsOf(view).sort((a, b) => a.length - b.length)];
  if (!first || (cover < 1 && restart.action)) return { text: t.noMaster, isBad: true, deed: restart };
  const deed = restart.action ? restart : run.kind === "cluster" ? { label: t.crashMaster, action: `crash ${first.node}` } : { label: t.cut, action: isolation(first.node, view) };
  if (islands.length > 1) {
    const [alone, other] = view.machines.filter(({ node, kind }) => kind !== "sentinel" && islands[0]!.includes(String(node)));
    return { text: cover > 1 && !other && masters.some((master) => master === alone) ? t.masters(run.ask("at-risk"), alone!.node) : t.split(run.ask("at-risk")), isBad: true, deed };
  }
  const lost = run.ask("lost");
  const text = masters.length === 1 ? t.master(first.node) : cover > 1.01 ? t.twice : t.shared(masters.length);
  return { text: text + (lost === "0" ? "" : t.lost(lost)), isBad: lost !== "0", deed };
}
