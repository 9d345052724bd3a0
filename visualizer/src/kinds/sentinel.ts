/** Redis Sentinel: who thinks that the master is down, who votes for whom, and what becomes of writes that were acknowledged. */
import type { Event, MachineView, SentinelView, ServerView } from "quorate/sim/slim";
import { html, nothing } from "lit";
import type { Goal } from "../goals.js";
import type { Run } from "../run.js";
import { sentinelEvents } from "../sentinel-events.js";
import { involvesGuest } from "../stage/figures.js";
import { texts } from "../texts.js";
import type { Deed, Figure, KindOfWorld, MessageLook, Scene } from "./kind.js";

const say = texts(
  {
    master: "master",
    sentinel: "sentinel",
    watches: (master: string, isDown: boolean) => (isDown ? `“${master} is down”` : `watches ${master}`),
    slave: "replica",
    down: "down",
    follows: (node: number) => `copies S${node}`,
    server: (name: string, role: string, writes: number) => `${name}: ${role}, has ${writes} write${writes === 1 ? "" : "s"}`,
    watcher: (name: string, epoch: number, master: string, isDown: boolean) => `${name}: sentinel in epoch ${epoch}; its master is ${master}${isDown ? ", which it thinks is down" : ""}`,
    votes: "Quorum and majority",
    votesHint: "To call a master down takes the quorum. To replace it takes the votes of a majority of all sentinels, and at least of the quorum.",
    heldDown: "think the master is down",
    quorum: "quorum",
    voted: "vote for one of them to lead",
    majority: "majority",
    epoch: "Epoch",
    itsMaster: "Its master",
    isDown: "Considers down",
    vote: "Votes for",
    failover: "Failover",
    nobody: "none",
    ledger: "Acknowledged writes",
    ledgerHint: "Each square is an acknowledged write: filled when a replica has it, hollow while one server alone has it, red when that server was replaced, struck through when it is lost.",
    some: (count: number, all: string, isRisky: boolean) => (isRisky ? `${count} of ${all}, starting at the first that no replica has:` : `The latest ${count} of ${all}:`),
    acknowledged: "acknowledged",
    replicated: "on a replica",
    atRisk: "on one server alone",
    lost: "lost",
    refused: "rejected: too few replicas",
    window: (ms: string) => `The lost writes span ${ms} ms`,
    role: "Role",
    copies: "Replica of",
    link: "Link",
    offset: "Offset",
    priority: "Priority",
    values: "Key-value data",
    refusedWrites: "Writes rejected: too few replicas",
    state: { replicated: "on a replica", "one-copy": "on one server alone", forked: "in a history that was given up", lost: "lost" },
    failoverNow: "Fail over now",
    clock: "Jump its clock by 5 s",
    promoted: (node: number) => `S${node} is the master now`,
    demoted: (node: number) => `S${node} is a replica now`,
    colon: ": ",
    loses: (node: number, writes: number) => `S${node} loses ${writes} write${writes === 1 ? "" : "s"} that had been acknowledged`,
    needed: (name: string, count: number) => `(${name}: ${count})`,
    replicas: "Replicas online",
    servers: "Servers",
    sentinels: "Sentinels",
    quorumDial: "Quorum",
    downAfter: "down-after-milliseconds",
    minReplicas: "min-replicas-to-write",
    maxLag: "min-replicas-max-lag, in seconds",
    clients: "Background clients",
    priorities: "replica-priority",
  },
  {
    master: "主节点",
    sentinel: "哨兵",
    watches: (master, isDown) => (isDown ? `“${master} 已下线”` : `监视 ${master}`),
    slave: "副本",
    down: "已宕机",
    follows: (node) => `复制 S${node}`,
    server: (name, role, writes) => `${name}：${role}，有 ${writes} 次写入`,
    watcher: (name, epoch, master, isDown) => `${name}：哨兵，纪元 ${epoch}；它认为主节点是 ${master}${isDown ? "，并认为它已下线" : ""}`,
    votes: "法定人数与多数派",
    votesHint: "判定主节点下线需要达到法定人数（quorum）。要替换它，还需要所有哨兵中多数派的选票，并且不少于法定人数。",
    heldDown: "个哨兵认为主节点已下线",
    quorum: "法定人数",
    voted: "个哨兵投票给同一个哨兵，由它主持故障转移",
    majority: "多数派",
    epoch: "纪元",
    itsMaster: "它认为的主节点",
    isDown: "认为已下线",
    vote: "投票给",
    failover: "故障转移",
    nobody: "无",
    ledger: "已确认的写入",
    ledgerHint: "每个方块是一次客户端已得到确认的写入：实心表示已在副本上，空心表示只在一台服务器上，红色表示那台服务器已被替换，带斜线表示已丢失。",
    some: (count, all, isRisky) => (isRisky ? `共 ${all} 次，这里是从第一次不在副本上的写入起的 ${count} 次：` : `最近 ${count} 次（共 ${all} 次）：`),
    acknowledged: "已确认",
    replicated: "已在副本上",
    atRisk: "只在一台服务器上",
    lost: "丢失",
    refused: "因副本不足被拒绝",
    window: (ms) => `从第一次丢失的写入到最后一次，相隔 ${ms} 毫秒`,
    role: "角色",
    copies: "复制自",
    link: "连接状态",
    offset: "偏移量",
    priority: "优先级",
    values: "键值数据",
    refusedWrites: "因副本不足拒绝的写入",
    state: { replicated: "已在副本上", "one-copy": "只在一台服务器上", forked: "在已放弃的历史中", lost: "丢失" },
    failoverNow: "立即故障转移",
    clock: "时钟向前跳 5 秒",
    promoted: (node) => `S${node} 成为主节点`,
    demoted: (node) => `S${node} 成为副本`,
    colon: "：",
    loses: (node, writes) => `S${node} 丢失 ${writes} 次已确认的写入：再没有服务器拥有它们`,
    needed: (name, count) => `（${name}：${count}）`,
    replicas: "在线的副本",
    servers: "服务器",
    sentinels: "哨兵",
    quorumDial: "法定人数（quorum）",
    downAfter: "down-after-milliseconds",
    minReplicas: "min-replicas-to-write",
    maxLag: "min-replicas-max-lag（秒）",
    clients: "持续写入的客户端",
    priorities: "replica-priority",
  },
);
type Language = Parameters<typeof say>[0];

/** What decides a failover, and what clients ask. All else is routine. */
const LOUD = new Set(["Ask", "AskReply", "Slaveof", "Write", "WriteReply", "Read", "ReadReply"]);
/** What sentinels publish that is part of the story. */
const TOLD = new Set(["+sdown", "-sdown", "+odown", "-odown", "+try-failover", "+vote-for-leader", "+elected-leader", "+selected-slave", "+promoted-slave", "+switch-master", "+tilt", "-tilt", "-failover-abort-not-elected", "-failover-abort-no-good-slave"]);

type Sentinel = MachineView & SentinelView;
type Server = MachineView & ServerView;

function across(place: number, count: number): number {
  return count === 1 ? 0 : -0.68 + (1.36 * place) / (count - 1);
}

/** Whom an event is about: the last that it names, by address or by id. */
function about(text: string): string {
  const voted = /^[0-9a-f]{40}/.exec(text)?.[0];
  const last = [...text.matchAll(/10\.0\.0\.(\d+)/g)].at(text.includes("@") ? 0 : -1)?.[1];
  return voted ? `S${nodeOf(voted)}` : last ? `S${last}` : "";
}

/** The machine that listens at `10.0.0.N`. */
function nodeAt(address: { host: string } | null | undefined): string {
  return address ? `S${address.host.split(".").at(-1)}` : "-";
}

/** Returns whether a sentinel considers a master down now. `sDownSince` does not tell, because it is kept after a recovery. */
export function isSubjectivelyDown({ instance }: { instance: { flags: readonly string[] } }): boolean {
  return instance.flags.includes("s_down");
}

export const sentinel: KindOfWorld = {
  kind: "sentinel",
  story: "sentinel\nseed 7\nclients 2\nuntil converged == yes within 15s",
  pace: 1_000_000,
  slow: 12_000,
  linger: 0.45,
  figures(view, language): Figure[] {
    const t = say(language);
    const sentinels = view.machines.filter((machine): machine is Sentinel => machine.kind === "sentinel");
    const servers = view.machines.filter((machine): machine is Server => machine.kind === "server");
    return [
      ...sentinels.map((machine, place): Figure => {
        const master = machine.status?.masters[0];
        const isDown = master !== undefined && isSubjectivelyDown(master);
        // During a failover, `currentAddress` is already the promoted replica's, while the flag still describes the old master.
        const watched = nodeAt(isDown ? master.instance.address : master?.currentAddress);
        const epoch = machine.status?.currentEpoch ?? 0;
        return {
          id: String(machine.node),
          x: across(place, sentinels.length),
          y: sentinels.length > 2 && place % 2 ? -0.72 : -0.5,
          shape: "hexagon",
          tone: null,
          badge: epoch > 0 ? `${t.epoch.toLowerCase()} ${epoch}` : undefined,
          role: machine.up ? t.sentinel : t.down,
          note: machine.up ? t.watches(watched, isDown) : "",
          standing: isDown ? "asks" : "follows",
          state: machine.up ? (machine.paused ? "paused" : "up") : "down",
          says: machine.up ? t.watcher(`S${machine.node}`, epoch, watched, isDown) : `S${machine.node}: ${t.down}`,
        };
      }),
      ...servers.map((machine, place): Figure => ({
        id: String(machine.node),
        x: across(place % 10, Math.min(servers.length, 10)),
        y: 0.35 + 0.3 * Math.floor(place / 10) + (servers.length > 2 && place % 2 ? (servers.length > 5 ? 0.6 : 0.2) : 0),
        shape: "circle",
        tone: null,
        role: t[machine.role],
        standing: machine.role === "master" ? "leads" : "follows",
        state: machine.up ? (machine.paused ? "paused" : "up") : "down",
        ...(machine.follows ? { note: t.follows(machine.follows) } : {}),
        says: t.server(`S${machine.node}`, t[machine.role], machine.writeCount),
      })),
    ];
  },
  look({ kind, command, reply }): MessageLook {
    if (kind === "Ask") return { sign: "diamond", filled: command?.at(-1) !== "*" };
    if (kind === "AskReply") return { sign: "circle", filled: true, mark: reply?.[0] === "1" || reply?.[1] !== "*" ? "+" : "-" };
    if (kind === "Slaveof") return { sign: "hexagon", filled: true };
    return kind.endsWith("Reply") ? { sign: "circle", filled: true } : { sign: "triangle", filled: kind === "Write" };
  },
  name: (kind) => ({ Ask: "is-master-down", AskReply: "is-master-down reply", Slaveof: "REPLICAOF" })[kind] ?? kind,
  isQuiet: (message) => !LOUD.has(message.kind) && !involvesGuest(message),
  tell(event: Event, language) {
    const t = say(language);
    if (event.what === "role") return event.role === "master" ? t.promoted(event.node) : event.role === "slave" ? t.demoted(event.node) : undefined;
    if (isLoss(event)) return t.loses(event.node, event.details.count!);
    if (event.what === "told" && TOLD.has(event.channel)) return `S${event.node} ${event.channel} ${about(event.text)}${t.colon}${sentinelEvents(language)[event.channel] ?? ""}`;
    return undefined;
  },
  rank(event) {
    if (event.what === "told" && event.channel === "+switch-master") return "turn";
    return event.what === "crashed" || isLoss(event) ? "fault" : undefined;
  },
  deeds(who, _view, language): Deed[] {
    const t = say(language);
    if (!("node" in who) || !who.up) return [];
    const clock = { label: t.clock, action: `clock ${who.node} +5s` };
    return who.kind === "sentinel" ? [{ label: t.failoverNow, action: `command ${who.node} sentinel failover m1`, key: "f" }, clock] : [clock];
  },
  facts: (machine, _world, language) => factsOf(machine, language),
  dials(language) {
    const t = say(language);
    return [
      { name: "servers", label: t.servers, values: ["3", "2", "4", "5"] },
      { name: "sentinels", label: t.sentinels, values: ["3", "2", "4", "5", "7"] },
      { name: "quorum", label: t.quorumDial, values: ["2", "1", "3", "4"] },
      { name: "clients", label: t.clients, values: ["2", "0", "1", "4"] },
      { name: "min-replicas-to-write", label: t.minReplicas, values: ["0", "1", "2"] },
      { name: "min-replicas-max-lag", label: t.maxLag, values: ["10", "2", "5"] },
      { name: "down-after", label: t.downAfter, values: ["3s", "1s", "10s"] },
      { name: "priorities", label: t.priorities, values: ["100", "100,50,10", "100,0,100"] },
    ];
  },
  panels(language) {
    const t = say(language);
    return [
      { id: "votes", title: t.votes, about: /\b(quorum|majority)\b/i, isSecondary: true, draw: drawVotes },
      { id: "ledger", title: t.ledger, about: /\b(writes|lost|acknowledged)\b/i, isSecondary: true, wide: true, draw: drawLedger },
    ];
  },
  legend: (language) =>
    language === "en"
      ? ["Hexagons are sentinels. Circles are servers.", "◇ asks whether the master is down, ◆ asks for a vote, ● answers, ⬢ tells a server whom to copy, ▲ is a client's request."]
      : ["六边形是哨兵。圆形是服务器。", "◇ 询问主节点是否下线，◆ 请求投票，● 是回复，⬢ 告诉服务器该复制谁，▲ 是客户端的请求。"],
  goals: (language) =>
    language === "en"
      ? [
          lostWrite(language),
          { text: "Have two masters at once.", met: (run) => run.view.machines.filter((machine) => machine.kind === "server" && machine.role === "master").length > 1, why: "A master that is cut off does not know that it was replaced. Clients beside it go on writing to it." },
          { text: "Have the master dead, the quorum reached, and no failover.", met: (run) => isStuck(run), why: "The quorum only says that it is down. To replace it, a majority of all sentinels must vote, those that cannot be reached counted." },
        ]
      : [
          lostWrite(language),
          { text: "让两个主节点同时存在。", met: (run) => run.view.machines.filter((machine) => machine.kind === "server" && machine.role === "master").length > 1, why: "被隔离的主节点不知道自己已被替换，它身边的客户端继续向它写入。" },
          { text: "主节点已死，法定人数已达到，却没有故障转移。", met: (run) => isStuck(run), why: "法定人数只能判定它已下线。要替换它，必须有所有哨兵中的多数派投票，联系不上的也计算在内。" },
        ],
  invariants: (language) =>
    language === "en"
      ? {
          "one-leader": "One leader per failover and epoch",
          "config-agreement": "One master per epoch",
          "one-vote": "One vote per epoch",
          "ledger-truth": "Lost writes are counted exactly",
          "bounded-loss": "No more is lost than min-replicas allows",
          fence: "No impossible message arrives",
        }
      : {
          "one-leader": "每个纪元的故障转移只有一个主持者",
          "config-agreement": "每个纪元只有一个主节点",
          "one-vote": "每个纪元只投一票",
          "ledger-truth": "标为丢失的确实丢失",
          "bounded-loss": "丢失不超过 min-replicas 允许的范围",
          fence: "没有机器收到不可能的消息",
        },
};

/** Whether a sentinel knows that the quorum is reached, and too few can be asked for a vote. */
function isStuck({ view }: Run): boolean {
  const sentinels = view.machines.filter((machine): machine is Sentinel => machine.kind === "sentinel");
  const masters = sentinels.flatMap(({ up, status }) => (up && status ? status.masters : []));
  const isElected = masters.some(({ failoverState }) => !["none", "wait_start"].includes(failoverState));
  return masters.some(({ instance }) => instance.flags.includes("o_down")) && masters.length < (masters[0]?.majority ?? 0) && !isElected;
}

function factsOf(machine: MachineView, language: Language): [string, string][] {
  const t = say(language);
  if (machine.kind === "sentinel") {
    const master = machine.status?.masters[0];
    if (!machine.status || !master) return [];
    return [
      [t.epoch, String(machine.status.currentEpoch)],
      [t.itsMaster, nodeAt(master.currentAddress)],
      [t.isDown, isSubjectivelyDown(master) ? nodeAt(master.instance.address) : t.nobody],
      [t.vote, master.leader ? `S${nodeOf(master.leader)}` : t.nobody],
      [t.failover, master.failoverState],
    ];
  }
  return machine.kind === "server" || machine.kind === "member" ? serverFacts(machine, language) : [];
}

/** What is known of any server: those of a cluster have it too. */
export function serverFacts(machine: ServerView | Extract<MachineView, { kind: "member" }>, language: Language): [string, string][] {
  const t = say(language);
  return [
    [t.role, t[machine.role]],
    [t.copies, machine.follows ? `S${machine.follows}` : "-"],
    ...((machine.follows ? [[t.link, machine.link]] : []) as [string, string][]),
    [t.offset, String(machine.offset)],
    [t.replicas, String(machine.replicas.filter(({ state }) => state === "online").length)],
    [t.priority, String(machine.priority)],
    [t.refusedWrites, String(machine.refused)],
    [t.values, Object.entries(machine.values).map(([key, value]) => `${key}=${value}`).join(" ") || "-"],
  ];
}

/** The machine whose run id that is: its first digits are its number. */
export function nodeOf(id: string): number {
  return Number.parseInt(id.slice(0, 4), 16);
}

function drawVotes({ view, language, hidesAnswer }: Scene) {
  const t = say(language);
  const sentinels = view.machines.filter((machine): machine is Sentinel => machine.kind === "sentinel");
  const masters = sentinels.flatMap(({ up, status }) => (up && status?.masters[0] ? [status.masters[0]] : []));
  const down = masters.filter(isSubjectivelyDown).length;
  const epoch = Math.max(0, ...masters.map(({ leaderEpoch }) => leaderEpoch));
  const votes = new Map<string, number>();
  for (const { leader, leaderEpoch } of masters) if (leader && leaderEpoch === epoch) votes.set(leader, (votes.get(leader) ?? 0) + 1);
  const most = Math.max(0, ...votes.values());
  const quorum = masters[0]?.quorum ?? 0;
  const needed = Math.max(masters[0]?.majority ?? 0, quorum);
  const meter = (have: number, need: number, text: string, name: string) => html`<div class="meter">
    <span class="pips" role="img" aria-label="${have} / ${sentinels.length}">${sentinels.map((_, at) => html`<i class="${at < have ? "have" : ""}${at === need - 1 && !hidesAnswer ? " need" : ""}"></i>`)}</span>
    <span><b>${have}</b> ${text} ${hidesAnswer ? nothing : t.needed(name, need)}</span></div>`;
  return html`<p class="hint">${t.votesHint}</p>${meter(down, quorum, t.heldDown, t.quorum)}${meter(most, needed, t.voted, needed === masters[0]?.majority ? t.majority : t.quorum)}`;
}

/** What any world of servers can be brought to. */
export function lostWrite(language: Language): Goal {
  return language === "en"
    ? { text: "Lose an acknowledged write.", done: "You lost an acknowledged write", met: (run) => Number(run.ask("lost")) > 0, why: "Replication is asynchronous: the answer does not wait for the replicas. min-replicas-to-write bounds the loss, and WAIT asks for more." }
    : { text: "丢掉一次已确认的写入。", done: "你丢掉了一次已确认的写入", met: (run) => Number(run.ask("lost")) > 0, why: "复制是异步的：回复不会等待副本。min-replicas-to-write 限制丢失的范围，WAIT 可以要求更多。" };
}

/** Whether acknowledged writes are lost by it. */
function isLoss(event: Event): event is Event & { what: "told" } {
  return event.what === "told" && event.channel === "loses";
}

/** How a write stands, by the engine's letter for it. */
const STANDS: { readonly [letter: string]: "replicated" | "one-copy" | "forked" | "lost" } = { "+": "replicated", 1: "one-copy", "?": "forked", "-": "lost" };

/** What became of the writes that clients were told are done. Worlds of a cluster have it too. */
export function drawLedger({ run, language }: Scene) {
  const t = say(language);
  const counts = [
    ["acknowledged", t.acknowledged],
    ["replicated", t.replicated],
    ["at-risk", t.atRisk],
    ["lost", t.lost],
    ["refused", t.refused],
  ] as const;
  const window = run.ask("window");
  const ledger = run.ask("ledger");
  const standing = ledger === "none" ? "" : ledger;
  return html`<p class="hint">${t.ledgerHint}</p>
    <dl class="counts">${counts.map(([question, name]) => {
      const count = run.ask(question);
      return html`<div class=${count === "0" ? "" : question}><dt>${name}</dt><dd>${count}</dd></div>`;
    })}</dl>
    ${Number(window) > 0 ? html`<p>${t.window(window)}</p>` : nothing}
    ${standing.length < Number(run.ask("acknowledged")) ? html`<p class="hint shown">${t.some(standing.length, run.ask("acknowledged"), !standing.startsWith("+"))}</p>` : nothing}
    <div class="beads" aria-hidden="true">${[...standing].map((letter) => html`<i class=${STANDS[letter] ?? ""} title=${t.state[STANDS[letter]!]}></i>`)}</div>`;
}
