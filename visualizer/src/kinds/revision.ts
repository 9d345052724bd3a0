/** etcd: one revision for every change of any key, watches that miss none, and a lock whose holder may be late. */
import type { ClientView, Details, Event, MachineView, StoreView, View } from "quorate/sim/slim";
import { html, nothing } from "lit";
import { drawLogs } from "../raft/logs.js";
import { messageName } from "../raft/messages.js";
import { figure2Panel } from "../raft/panel.js";
import { hasActivity } from "../stage/figures.js";
import { texts } from "../texts.js";
import type { Deed, Figure, KindOfWorld, Scene } from "./kind.js";
import { leaderOf, raft, raftDeeds, raftFacts, raftFigures, raftInvariants, raftLegend, raftLook, tellRaft } from "./raft.js";

const say = texts(
  {
    history: "Revisions",
    historyHint: "A column a revision, a row a key. Every change of any key, and every transaction, makes one. Read any column: that is what etcd answers for that revision.",
    compacted: "compacted",
    deleted: "deleted",
    lock: "The lock",
    lockHint: "Whoever's key was created first has it. The revision of that key is the token: storage that knows a later one refuses the write.",
    holder: "has the lock",
    waits: "waits",
    dead: "is dead, and its lease is running out",
    roles: { dead: "dead", asleep: "asleep", watches: "watches", proxy: "proxy", waits: "waits", holds: "token", worker: "worker" } as { readonly [state: string]: string },
    token: "token",
    free: "Nobody has the lock.",
    left: (seconds: number) => `${seconds} s left`,
    logs: "Raft log",
    revision: "Revision",
    compactRevision: "Compacted up to",
    keys: "Keys",
    watches: "Watches",
    // What clients learn, and what members say of leases.
    learned: {
      queues: (who) => `${who} takes its place in the queue`,
      holds: (who, { token }) => `${who} has the lock, with token ${token}`,
      leads: (who, { token }) => `${who} is elected, with token ${token}`,
      releases: (who) => `${who} gives it back`,
      loses: (who, { token }) => `${who} finds its lease ended${token ? ", and with it the lock" : ""}`,
      watched: (who, { revision }) => `${who} is told of revision ${revision}`,
      relists: (who) => `${who} cannot go on from where it was, and reads all anew`,
      numbered: (who, { worker }) => `${who} is worker ${worker}`,
      "lease ended": (who, { client }) => `${who} finds that the lease of c${client} ran out, and has it revoked`,
    } as { readonly [channel: string]: (who: string, details: Details) => string },
    activities: { idle: "", waits: "waits for the lock", stands: "stands for election", holds: "holds #", claims: "claims a number", worker: "worker #", watches: "watches", told: "told up to #", proxy: "proxy for # watches" },
    process: { asleep: "asleep", dead: "dead" },
    comma: ", ",
    revoke: "Revoke its lease",
    lockIt: "Queue for the lock",
    unlock: "Release the lock",
    kill: "Kill",
    start: "Restart",
    sleep: "Pause",
    wake: "Resume",
    txn: "Write two keys in a transaction",
    compact: "Compact to the latest revision",
    members: "Members",
    consumers: "Clients that queue for the lock",
    watchers: "Clients that watch",
    clients: "Clients that write and read",
    ttl: "Lease TTL",
    guard: "Writes only while the lock is held (fencing)",
    retention: "Retained revisions",
  },
  {
    history: "修订版本",
    historyHint: "每列一个修订，每行一个键。任何键的每次改动、每个事务都产生一个修订。读任意一列，就是 etcd 对那个修订的回答。",
    compacted: "已压缩",
    deleted: "已删除",
    lock: "锁",
    lockHint: "谁的键最先创建，谁就持有锁。那个键的修订就是令牌：存储若见过更大的令牌，就拒绝写入。",
    holder: "持有锁",
    waits: "等待中",
    dead: "已终止，等待租约到期",
    roles: { dead: "已终止", asleep: "停顿", watches: "监听", proxy: "代理", waits: "等待", holds: "令牌", worker: "编号" },
    token: "令牌",
    free: "没有人持有锁。",
    left: (seconds) => `剩余 ${seconds} 秒`,
    logs: "底层日志",
    revision: "修订",
    compactRevision: "已压缩到",
    keys: "键",
    watches: "正在服务的监听",
    learned: {
      queues: (who) => `${who} 排进队列`,
      holds: (who, { token }) => `${who} 持有锁，令牌 ${token}`,
      leads: (who, { token }) => `${who} 当选，令牌 ${token}`,
      releases: (who) => `${who} 释放了它`,
      loses: (who, { token }) => `${who} 发现自己的租约已结束${token ? "，锁也随之失去" : ""}`,
      watched: (who, { revision }) => `${who} 得知修订 ${revision}`,
      relists: (who) => `${who} 无法从上次的位置继续，重新读取全部`,
      numbered: (who, { worker }) => `${who} 取得编号 ${worker}`,
      "lease ended": (who, { client }) => `${who} 发现 c${client} 的租约到期，提议撤销它`,
    },
    activities: { idle: "", waits: "等待锁", stands: "参选中", holds: "持有令牌 #", claims: "申请编号中", worker: "编号 #", watches: "监听中", told: "已得知到修订 #", proxy: "代理，承载 # 个监听" },
    process: { asleep: "停顿中", dead: "已死" },
    comma: "，",
    revoke: "撤销它的租约",
    lockIt: "排队等锁",
    unlock: "释放锁",
    kill: "终止它的进程",
    start: "启动新的进程",
    sleep: "让它停顿一会儿",
    wake: "让它继续",
    txn: "在一个事务中写两个键",
    compact: "只保留最新的修订",
    members: "成员",
    consumers: "排队等锁的客户端",
    watchers: "监听的客户端",
    clients: "读写的客户端",
    ttl: "租约时长",
    guard: "只在仍持有锁时写入（fencing）",
    retention: "保留多少修订",
  },
);

type Store = MachineView & StoreView;

const QUIET = new Set(["Heartbeat", "HeartbeatResp", "Progress"]);

/** The member whose store is shown: the leader's, or that of whoever is furthest. */
export function storeOf(view: View): Store | undefined {
  const stores = view.machines.filter((machine): machine is Store => machine.kind === "store" && machine.up);
  return (leaderOf(view) as Store | undefined) ?? stores.sort((a, b) => b.revision - a.revision)[0];
}

export const revision: KindOfWorld = {
  kind: "revision",
  story: "revision\nseed 4\nconsumers 5\nttl 5s\nuntil holder != none within 5s",
  pace: 500_000,
  slow: 60_000,
  linger: 0.35,
  figures(view, language): Figure[] {
    const clients = view.clients.filter(hasActivity);
    return [
      ...raftFigures(view, language),
      ...clients.map((client): Figure => {
        const { process, activity } = client;
        const number = heldNumber(client);
        return {
          id: `c${client.client}`,
          shape: "square",
          tone: null,
          role: `${say(language).roles[process === "awake" ? activity.kind : process] ?? ""} ${number ?? ""}`,
          standing: number === undefined ? "follows" : "leads",
          state: process === "dead" ? "down" : process === "asleep" ? "paused" : "up",
          says: `c${client.client}: ${describeClient(client, language)}`,
        };
      }),
    ];
  },
  look: raftLook,
  name: messageName,
  isQuiet: ({ kind }) => QUIET.has(kind),
  tell(event: Event, language) {
    const { learned } = say(language);
    if (event.what === "learned") return learned[event.channel]?.(`c${event.client}`, event.details);
    if (event.what === "told" && learned[event.channel]) return learned[event.channel]!(`S${event.node}`, event.details);
    // Entries that overtake each other are routine here.
    const isRoutine = event.what === "committed" || (event.what === "told" && event.channel === "rejects");
    return isRoutine ? undefined : tellRaft(event, language);
  },
  doing: describeClient,
  holds: { holds: true, leads: true, releases: false, loses: false },
  rank: raft.rank,
  deeds(who, view, language): Deed[] {
    return "client" in who ? clientDeeds(who, view, language) : raftDeeds(who, view, language);
  },
  facts(machine, world, language) {
    const t = say(language);
    if (machine.kind !== "store") return [];
    return [
      [t.revision, String(machine.revision)],
      [t.compactRevision, machine.compactRevision < 0 ? "-" : String(machine.compactRevision)],
      [t.keys, String(machine.keys.length)],
      [t.watches, String(machine.watches)],
      // Its registers are its keys.
      ...raftFacts(machine, world, language).slice(0, -1),
    ];
  },
  dials(language) {
    const t = say(language);
    return [
      { name: "nodes", label: t.members, values: ["5", "1", "3"] },
      { name: "consumers", label: t.consumers, values: ["5", "0", "1", "2", "9"] },
      { name: "watchers", label: t.watchers, values: ["0", "1", "2"] },
      { name: "clients", label: t.clients, values: ["0", "1", "2", "4"] },
      { name: "ttl", label: t.ttl, values: ["5s", "2s", "10s"] },
      { name: "guard", label: t.guard, values: ["on", "off"] },
      { name: "retention", label: t.retention, values: ["0", "5", "20"] },
    ];
  },
  panels(language) {
    const t = say(language);
    return [
      { id: "lock", title: t.lock, about: /\b(lock|queue)\b/i, draw: drawLock },
      { id: "history", title: t.history, about: /\b(revisions?|history)\b/i, wide: true, draw: drawHistory },
      { id: "log", title: t.logs, about: /\blogs?\b/i, wide: true, draw: drawLogs },
      figure2Panel(language),
    ];
  },
  legend: (language) => [
    ...raftLegend(language),
    language === "en" ? "A client with a token has the lock. In the sequence diagram a bar is the lock, for as long as its holder believes in it; it is hollow while the holder is paused." : "带令牌的客户端持有锁。时空图中的粗条表示客户端认为自己持有锁的时间；空心表示它正在停顿。",
  ],
  goals: (language) =>
    language === "en"
      ? [
          { text: "Have two clients believe that they have the lock.", met: ({ view }) => view.clients.filter(({ activity }) => activity.kind === "holds").length > 1, why: "Whoever sleeps longer than its lease lasts does not know that it ended. That is why a lock needs a token that storage looks at." },
          { text: "Have the late one write all the same.", met: ({ view }) => view.violations.some(({ invariant }) => invariant === "no-stale-writes"), why: "Only in a world whose writers do not ask whether they still have the lock: set that off, and put the holder to sleep." },
          { text: "Have a watcher miss a change.", why: "It goes on from the revision after the last that it was told. If that was forgotten, it is told so, and reads all anew." },
        ]
      : [
          { text: "让两个客户端都认为自己持有锁。", met: ({ view }) => view.clients.filter(({ activity }) => activity.kind === "holds").length > 1, why: "停顿时间超过租约的客户端，不知道租约已经结束。所以锁需要一个令牌，由存储来检查。" },
          { text: "让迟到的那个仍然写入成功。", met: ({ view }) => view.violations.some(({ invariant }) => invariant === "no-stale-writes"), why: "只有在写入者不检查自己是否仍持有锁的世界里才行：关掉那个设置，再让持有者停顿。" },
          { text: "让监听者错过一次改动。", why: "它从上次收到的修订的下一个继续。如果那里已被压缩，它会得到通知，然后重新读取全部。" },
        ],
  invariants: (language) => ({
    ...(language === "en"
      ? {
          ordered: "Watchers see changes in order",
          unique: "None twice",
          reliable: "None is missed",
          atomic: "No transaction in parts",
          resumable: "Nothing is lost by going on later",
          bookmarkable: "Progress is never ahead",
          "one-holder": "One holder of the lock",
          "no-stale-writes": "No write by an old token",
          "holds-by-key": "Who holds has a key",
          "session-lasts": "Sessions last as long as leases",
          served: "Whoever waits is served",
          "cleaned-up": "No key is left in a queue",
        }
      : {
          ordered: "监听者按顺序看到改动",
          unique: "不会重复",
          reliable: "不会遗漏",
          atomic: "事务不会被拆开",
          resumable: "中断后继续监听也不丢失",
          bookmarkable: "进度通知不会超前",
          "one-holder": "锁只有一个持有者",
          "no-stale-writes": "旧令牌不能写入",
          "holds-by-key": "持有者的键必定存在",
          "session-lasts": "会话与租约同寿",
          served: "等待者终会得到锁",
          "cleaned-up": "队列中不遗留键",
        }),
    ...raftInvariants(language),
  }),
};

/** A client that there always is. */
const OPERATOR = 9;

/** Returns the fencing token or the worker number that a client believes it has. */
function heldNumber({ activity }: ClientView): number | undefined {
  return activity.kind === "holds" ? activity.token : activity.kind === "worker" ? activity.worker : undefined;
}

/** Describes a client's process and activity. Of one that sleeps, only what it holds is named. */
function describeClient(client: ClientView, language: Parameters<typeof say>[0]): string {
  const t = say(language);
  const { process, activity } = client;
  const number = activity.kind === "watches" ? activity.revision : activity.kind === "proxy" ? activity.watches : heldNumber(client);
  const text = t.activities[activity.kind === "watches" && number !== null ? "told" : activity.kind].replace("#", String(number));
  return process === "awake" ? text : t.process[process] + (heldNumber(client) === undefined ? "" : t.comma + text);
}

function clientDeeds({ client, process, activity }: ClientView, view: View, language: Parameters<typeof say>[0]): Deed[] {
  const t = say(language);
  const id = `c${client}`;
  // An operator ends leases at any client; it had better be one that answers.
  const operator = view.clients.find((other) => other.client !== client && other.process === "awake")?.client ?? OPERATOR;
  const hasLease = storeOf(view)?.leases.some(({ owner }) => owner === client);
  const revoke = hasLease ? [{ label: t.revoke, action: `revoke c${operator} ${id}` }] : [];
  if (process === "dead") return [{ label: t.start, action: `start ${id}` }, ...revoke];
  if (process === "asleep") return [{ label: t.wake, action: `wake ${id}` }, ...revoke];
  const latest = storeOf(view)?.revision ?? 0;
  return [
    activity.kind === "holds" || activity.kind === "waits" ? { label: t.unlock, action: `unlock ${id}` } : { label: t.lockIt, action: `lock ${id}` },
    { label: t.sleep, action: `sleep ${id}` },
    { label: t.kill, action: `kill ${id}`, key: "k" },
    { label: t.txn, action: `txn ${id} a=${latest} b=${latest}` },
    ...revoke,
    ...(latest > 1 ? [{ label: t.compact, action: `compact ${id} ${latest}` }] : []),
  ];
}

function drawLock({ run, view, language, choose }: Scene) {
  const t = say(language);
  const queue = run.ask("queue");
  const holder = run.ask("holder");
  const places = queue === "none" || queue === "" ? [] : queue.split(" ").map((place) => place.split("@") as [string, string]);
  const leases = storeOf(view)?.leases ?? [];
  return html`<p class="hint">${t.lockHint}</p>
    ${places.length
      ? html`<ol class="queue">${places.map(([client, token]) => {
          const lease = leases.find(({ owner }) => `c${owner}` === client);
          return html`<li class=${client === holder ? "holder" : ""}><button class="plain" @click=${() => choose(client)}><b>${client}</b> ${client === holder ? t.holder : view.clients.some((one) => `c${one.client}` === client && one.process === "dead") ? t.dead : t.waits}, ${t.token} ${token}</button>
            ${lease ? html`<small>${t.left(lease.leftS)}</small>` : nothing}</li>`;
        })}</ol>`
      : html`<p>${t.free}</p>`}`;
}

/** How many revisions are shown: the latest. */
const COLUMNS = 20;
/** Keys that are longer than that are shown by their ends. */
const LONG = 24;

function drawHistory({ run, view, language, details }: Scene) {
  const t = say(language);
  const store = storeOf(view);
  if (!store) return html``;
  const first = Math.max(1, store.revision - (details ? 8 : COLUMNS) + 1);
  const revisions = Array.from({ length: store.revision - first + 1 }, (_, at) => first + at);
  const value = (key: string, revision: number) => (revision < store.compactRevision ? undefined : run.ask(`at ${store.node} ${key} ${revision}`));
  // Keys that were deleted meanwhile, too.
  const lived = revisions.map((revision) => run.ask(`keys ${store.node} ${revision}`)).filter((keys) => keys !== "none");
  const keys = [...new Set(lived.flatMap((keys) => keys.split(" ")))].sort();
  return html`<p class="hint">${t.historyHint}</p>
    <div class="scroll latest" tabindex=${details ? nothing : 0} role="group" aria-label=${t.history}><table class="logs">
      <thead><tr><th scope="col">${t.revision}</th>${revisions.map((revision) => html`<th scope="col">${revision}</th>`)}</tr></thead>
      <tbody>${keys.map(
        (key) => html`<tr><th scope="row" title=${key}>${key.length > LONG ? `…${key.slice(-LONG)}` : key}</th>
          ${revisions.map((revision) => {
            const now = value(key, revision);
            if (now === undefined) return revision === first ? html`<td class="snapshot" colspan=${store.compactRevision - first}>${t.compacted}</td>` : nothing;
            if (now === "none") return value(key, revision - 1) === "none" || revision === first ? html`<td></td>` : html`<td title=${t.deleted}>✕</td>`;
            const isNew = run.ask(`changed ${store.node} ${key} ${revision}`) === String(revision);
            return html`<td class="entry ${isNew ? "changed" : "kept"}"><span>${now}</span></td>`;
          })}</tr>`,
      )}</tbody>
    </table></div>`;
}
