/** Redis Cluster: who has which slots, how a key finds its node, and what a client still believes. */
import type { Details, Event, MachineView, MemberView, View } from "quorate/sim/slim";
import { html, nothing } from "lit";
import { ref } from "lit/directives/ref.js";
import type { Run } from "../run.js";
import { involvesGuest } from "../stage/figures.js";
import { texts } from "../texts.js";
import type { Deed, Figure, KindOfWorld, MessageLook, Scene } from "./kind.js";
import { onRing } from "./kind.js";
import { drawLedger, lostWrite, sentinel, serverFacts } from "./sentinel.js";

const say = texts(
  {
    master: "master",
    slave: "replica",
    down: "down",
    member: (name: string, role: string, slots: number, epoch: number, state: string) => `${name}: ${role}, ${slots} slot${slots === 1 ? "" : "s"} since epoch ${epoch}; to it the cluster is ${state}`,
    follows: (node: number) => `copies S${node}`,
    count: (slots: number) => `${slots} slot${slots === 1 ? "" : "s"}`,
    slots: "16,384 slots",
    slotsHint: "A square a slot, row by row. Each master has its colour; what nobody serves is blank. Choose a slot, or type a key.",
    key: "Key",
    find: "Find its node",
    keyWay: (key: string, slot: string, owners: string) => `CRC16 of "${key}" modulo 16,384 is slot ${slot}. It is served by ${owners}.`,
    tag: (tag: string) => `Of this key only the part in braces counts: "${tag}".`,
    believes: (client: string, node: string) => `${client} would ask ${node}.`,
    moveHint: "Move this slot, with its keys, while clients go on:",
    move: (node: number) => `to S${node}`,
    open: "Migrating slots",
    ledger: "Acknowledged writes",
    epoch: "Epoch",
    configEpoch: "configEpoch",
    voteEpoch: "lastVoteEpoch",
    state: "cluster_state",
    slotCount: "Slots",
    knows: "Suspects",
    reply: "The last answers to commands",
    nobody: "nobody",
    failover: "CLUSTER FAILOVER",
    force: "CLUSTER FAILOVER FORCE",
    takeover: "CLUSTER FAILOVER TAKEOVER",
    reshard: "Give it 1,000 slots",
    fix: "Close open slots",
    told: {
      pfail: (node, { peer }) => `S${node} suspects S${peer}`,
      fail: (node, { peer, informant }) => `S${node} takes S${peer} for failed${informant ? `, as it hears from S${informant}` : ""}`,
      well: (node, { peer }) => `S${node} hears S${peer} again`,
      plans: (node, { delayMs, rank }) => `S${node} will ask for votes in ${delayMs}ms${rank ? `, for ${rank} replicas have more of the data` : ""}`,
      asks: (node, { term }) => `S${node} asks for votes, epoch ${term}`,
      votes: (node, { peer, term }) => `S${node} votes for S${peer} in epoch ${term}`,
      refuses: (node, { peer, reason = "" }) => `S${node} refuses S${peer} its vote: ${REFUSALS[reason]?.[0] ?? reason}`,
      wins: (node, { term, count }) => `S${node} is elected: epoch ${term} by ${count} votes`,
      migrates: (node, { peer }) => `S${node} becomes a replica of S${peer}, which has none`,
    } as { readonly [channel: string]: (node: number, details: Details) => string },
    redirected: (client: number, { peer, reason, slot, target }: Details) =>
      `S${peer} sends c${client} to S${target}${reason === "ASK" ? `, this once: slot ${slot} is on its way there` : `: slot ${slot} is there`} (${reason})`,
    refused: (client: number, { peer, reason }: Details) => `S${peer} does not serve c${client}: ${reason}`,
    promoted: (node: number) => `S${node} is a master now`,
    demoted: (node: number) => `S${node} is a replica now`,
    masters: "Masters",
    replicas: "Replicas per master",
    spares: "Servers without slots",
    clients: "Background clients",
    timeout: "cluster-node-timeout",
    coverage: "cluster-require-full-coverage",
  },
  {
    master: "主节点",
    slave: "副本",
    down: "已宕机",
    member: (name, role, slots, epoch, state) => `${name}：${role}，自纪元 ${epoch} 起拥有 ${slots} 个槽；它认为集群状态为 ${state}`,
    follows: (node) => `复制 S${node}`,
    count: (slots) => `${slots} 个槽`,
    slots: "16384 个槽",
    slotsHint: "每个小方格是一个槽，逐行排列。每个主节点一种颜色；无人负责的为空白。点选一个槽，或输入一个键。",
    key: "键",
    find: "找到它的节点",
    keyWay: (key, slot, owners) => `“${key}” 的 CRC16 对 16384 取模，得到槽 ${slot}，由 ${owners} 负责。`,
    tag: (tag) => `这个键只有花括号里的部分参与计算：“${tag}”。`,
    believes: (client, node) => `${client} 会去问 ${node}。`,
    moveHint: "在客户端继续工作的同时，把这个槽连同其中的键移走：",
    move: (node) => `移到 S${node}`,
    open: "正在迁移的槽",
    ledger: "已确认的写入",
    epoch: "纪元",
    configEpoch: "配置纪元（configEpoch）",
    voteEpoch: "上次投票的纪元",
    state: "集群状态（cluster_state）",
    slotCount: "槽数",
    knows: "怀疑",
    reply: "最近一条命令的回复",
    nobody: "无",
    failover: "手动故障转移（CLUSTER FAILOVER）",
    force: "强制故障转移（FORCE）",
    takeover: "不经投票直接接管（TAKEOVER）",
    reshard: "分给它 1000 个槽",
    fix: "收尾未完成的槽迁移",
    told: {
      pfail: (node, { peer }) => `S${node} 怀疑 S${peer}`,
      fail: (node, { peer, informant }) => `S${node} 判定 S${peer} 已失效${informant ? `，消息来自 S${informant}` : ""}`,
      well: (node, { peer }) => `S${node} 重新联系上 S${peer}`,
      plans: (node, { delayMs, rank }) => `S${node} 将在 ${delayMs}ms 后拉票${rank ? `，因为有 ${rank} 个副本的数据比它新` : ""}`,
      asks: (node, { term }) => `S${node} 请求投票（纪元 ${term}）`,
      votes: (node, { peer, term }) => `S${node} 投票给 S${peer}（纪元 ${term}）`,
      refuses: (node, { peer, reason = "" }) => `S${node} 拒绝投票给 S${peer}：${REFUSALS[reason]?.[1] ?? reason}`,
      wins: (node, { term, count }) => `S${node} 当选：纪元 ${term}，得 ${count} 票`,
      migrates: (node, { peer }) => `S${node} 转为 S${peer} 的副本，因为后者没有副本`,
    },
    redirected: (client, { peer, reason, slot, target }) => `S${peer} 让 c${client} ${reason === "ASK" ? `这一次去问 S${target}：槽 ${slot} 正在迁往那里` : `去问 S${target}：槽 ${slot} 在那里`}（${reason}）`,
    refused: (client, { peer, reason }) => `S${peer} 没有为 c${client} 执行命令：${reason}`,
    promoted: (node) => `S${node} 成为主节点`,
    demoted: (node) => `S${node} 成为副本`,
    masters: "主节点",
    replicas: "每个主节点的副本",
    spares: "没有槽的服务器",
    clients: "持续请求的客户端",
    timeout: "cluster-node-timeout",
    coverage: "cluster-require-full-coverage",
  },
);

/** Why a vote is refused, by the engine's name for it. */
const REFUSALS: { readonly [why: string]: readonly [english: string, chinese: string] } = {
  not_voting: ["only masters with slots vote", "只有拥有槽的主节点才能投票"],
  old_epoch: ["that epoch is over", "那个纪元已经过去"],
  already_voted: ["it gave its vote in this epoch", "这个纪元它已投过票"],
  is_master: ["a master needs no votes", "主节点不需要选票"],
  unknown_master: ["it does not know whose replica that is", "它不知道那是谁的副本"],
  master_is_up: ["to it, the master is well", "它认为那个主节点仍然正常"],
  too_soon: ["it voted for a replica of that master not long ago", "它不久前刚投票给那个主节点的副本"],
  stale_slots: ["the slots have a later owner", "那些槽已归纪元较新的节点所有"],
};

const LOUD = new Set(["Fail", "VoteRequest", "Vote", "Update", "Takeover", "Migrate", "Write", "WriteReply", "Read", "ReadReply"]);

type Member = MachineView & MemberView;

function membersOf(view: View): Member[] {
  return view.machines.filter((machine): machine is Member => machine.kind === "member");
}

/** Masters with their replicas, in an order that a failover does not change. */
function groupsOf(members: readonly Member[]): Member[][] {
  const groups = [...new Set(members.map(({ group }) => group))].map((name) => members.filter(({ group }) => group === name));
  // Who is down alone was replaced by one of its replicas, which lacks one now.
  const isLost = (group: Member[]) => group.length === 1 && !group[0]!.up;
  const others = groups.filter((group) => !isLost(group));
  for (const [lost] of groups.filter(isLost)) {
    const smallest = others.reduce<Member[] | undefined>((least, group) => (least && least.length <= group.length ? least : group), undefined);
    if (smallest) smallest.push(lost!);
    else others.push([lost!]);
  }
  const leads = ({ up, role }: Member) => Number(up && role === "master");
  for (const group of others) group.sort((a, b) => leads(b) - leads(a) || a.node - b.node);
  const first = (group: Member[]) => Math.min(...group.map(({ node }) => node));
  return others.sort((a, b) => first(a) - first(b));
}

/** The slot that was last looked at, a world each. */
const looked = new WeakMap<object, { slot: number; key: string }>();

export const cluster: KindOfWorld = {
  kind: "cluster",
  story: "cluster\nseed 7\nclients 2\nuntil converged == yes within 15s",
  pace: 1_000_000,
  slow: 8_000,
  linger: 0.45,
  figures(view, language): Figure[] {
    const t = say(language);
    const members = membersOf(view);
    // A master and its replicas are neighbours.
    const ring = groupsOf(members).flat();
    return members.map((machine): Figure => {
      return {
        ...onRing(ring.indexOf(machine) - 0.5, ring.length),
        id: String(machine.node),
        shape: "circle",
        tone: machine.slotCount > 0 ? machine.node : null,
        badge: machine.slotCount > 0 ? `${t.epoch.toLowerCase()} ${machine.configEpoch}` : undefined,
        role: t[machine.role],
        standing: machine.slotCount > 0 ? "leads" : "follows",
        state: machine.up ? (machine.paused ? "paused" : "up") : "down",
        note: !machine.up ? "" : machine.follows ? t.follows(machine.follows) : t.count(machine.slotCount),
        says: t.member(`S${machine.node}`, t[machine.role], machine.slotCount, machine.configEpoch, machine.state),
      };
    });
  },
  look({ kind }): MessageLook {
    if (kind === "VoteRequest") return { sign: "diamond", filled: true };
    if (kind === "Vote") return { sign: "circle", filled: true, mark: "+" };
    if (kind === "Fail" || kind === "Update") return { sign: "square", filled: true };
    if (kind === "Migrate" || kind === "Takeover") return { sign: "hexagon", filled: true };
    return kind.endsWith("Reply") ? { sign: "circle", filled: true } : { sign: "triangle", filled: kind === "Write" };
  },
  name: (kind) => ({ VoteRequest: "FAILOVER_AUTH_REQUEST", Vote: "FAILOVER_AUTH_ACK", Fail: "FAIL", Update: "UPDATE", Takeover: "MFSTART", Migrate: "MIGRATE" })[kind] ?? kind,
  isQuiet: (message) => !LOUD.has(message.kind) && !involvesGuest(message),
  tell(event: Event, language) {
    const t = say(language);
    if (event.what === "role") return event.role === "master" ? t.promoted(event.node) : event.role === "slave" ? t.demoted(event.node) : undefined;
    if (event.what === "learned") return (event.details.target ? t.redirected : t.refused)(event.client, event.details);
    return event.what === "told" ? (t.told[event.channel]?.(event.node, event.details) ?? sentinel.tell(event, language)) : undefined;
  },
  rank(event) {
    if (event.what === "told" && event.channel === "wins") return "turn";
    return sentinel.rank(event);
  },
  deeds(who, view, language): Deed[] {
    const t = say(language);
    if (!("node" in who) || !who.up || who.kind !== "member") return [];
    if (who.role === "slave") {
      return [
        { label: t.failover, action: `command ${who.node} cluster failover`, key: "f" },
        { label: t.force, action: `command ${who.node} cluster failover force` },
        { label: t.takeover, action: `command ${who.node} cluster failover takeover` },
      ];
    }
    const isOpen = membersOf(view).some(({ open }) => open.length > 0);
    return [{ label: t.reshard, action: `reshard 1000 ${who.node}` }, ...(isOpen ? [{ label: t.fix, action: "fix" }] : [])];
  },
  facts(machine, world, language) {
    const t = say(language);
    // Of what it knew, only its files are left.
    if (machine.kind !== "member" || !machine.up) return [];
    const suspects = machine.peers.filter(({ flags }) => flags.includes("fail")).map(({ node, flags }) => `S${node} (${flags.split(",").filter((flag) => flag.startsWith("fail")).join()})`);
    return [
      [t.slotCount, String(machine.slotCount)],
      [t.state, machine.state],
      [t.epoch, String(machine.epoch)],
      [t.configEpoch, String(machine.configEpoch)],
      [t.voteEpoch, String(machine.voteEpoch)],
      [t.knows, suspects.join(" ") || t.nobody],
      [t.open, machine.open.join(" ") || "-"],
      [t.reply, world.ask(`reply ${machine.node}`) || "-"],
      ...serverFacts(machine, language),
    ];
  },
  dials(language) {
    const t = say(language);
    return [
      { name: "masters", label: t.masters, values: ["3", "1", "2", "4", "5", "7"] },
      { name: "replicas", label: t.replicas, values: ["1", "0", "2"] },
      { name: "spares", label: t.spares, values: ["0", "1", "2"] },
      { name: "clients", label: t.clients, values: ["2", "0", "1", "4"] },
      { name: "node-timeout", label: t.timeout, values: ["2s", "1s", "5s"] },
      { name: "require-full-coverage", label: t.coverage, values: ["on", "off"] },
    ];
  },
  panels(language) {
    const t = say(language);
    return [
      { id: "ledger", title: t.ledger, about: /\b(writes|lost|acknowledged)\b/i, isSecondary: true, wide: true, draw: drawLedger },
      { id: "slots", title: t.slots, about: /\bslots?\b/i, draw: drawSlots },
    ];
  },
  legend: (language) =>
    language === "en"
      ? ["The badge is the config epoch. A master has the colour of its slots.", "◆ asks for votes, ● answers, ■ tells of a failure or of newer slots, ⬢ carries keys, ▲ is a client's request. Gossip is left out."]
      : ["角标是配置纪元。主节点与它的槽颜色相同。", "◆ 请求投票，● 是回复，■ 通知节点失效或槽的新归属，⬢ 搬运键，▲ 是客户端的请求。Gossip 消息不画出。"],
  goals: (language) =>
    language === "en"
      ? [
          lostWrite(language),
          { text: "Have a master refuse all writes though it is well.", met: hasStopped, why: "Whoever is without a majority of the masters stops after the node timeout, for another may have been elected in its place." },
          { text: "Have one replica elected for two masters.", why: "A replica stands for its own master alone, and each master votes once an epoch." },
        ]
      : [
          lostWrite(language),
          { text: "让一个健康的主节点拒绝所有写入。", met: hasStopped, why: "与多数主节点失去联系的节点，在超时后停止服务，因为别人可能已被选出接替它。" },
          { text: "让一个副本同时接替两个主节点。", why: "副本只为自己的主节点参选，而每个主节点每个纪元只投一票。" },
        ],
  invariants: (language) =>
    language === "en"
      ? {
          "one-owner": "One owner per slot and epoch",
          "one-winner": "One winner per epoch",
          "one-vote": "One vote per epoch",
          "no-late-writes": "An isolated master stops accepting writes",
          "reaches-owner": "Each client finds the owner",
          "ledger-truth": "Lost writes are counted exactly",
          "bounded-loss": "No old data takes over",
          fence: "No impossible message arrives",
        }
      : {
          "one-owner": "每个槽在每个纪元只有一个拥有者",
          "one-winner": "每个纪元只有一个胜者",
          "one-vote": "每个纪元只投一票",
          "no-late-writes": "被隔离的节点停止接受写入",
          "reaches-owner": "每个客户端都能找到拥有者",
          "ledger-truth": "标为丢失的确实丢失",
          "bounded-loss": "陈旧的数据不会接管",
          fence: "没有机器收到不可能的消息",
        },
};

/** The longest answer that is shown whole. */
const LONG = 80;
/** Whether a master stopped to serve for want of a majority of the others. Each starts without having heard of them. */
function hasStopped(run: Run): boolean {
  const members = membersOf(run.view);
  const masters = members.filter(({ slotCount }) => slotCount > 0).map(({ node }) => node);
  const isAlone = ({ peers }: Member) => peers.filter(({ node, flags }) => node !== null && masters.includes(node) && flags.includes("fail")).length * 2 >= masters.length;
  return run.now > STARTED && members.some((member) => member.up && member.role === "master" && member.state === "fail" && isAlone(member));
}

/** After how long a cluster has found together, in microseconds. */
const STARTED = 3_000_000;
/** How many slots are in a row of the map. */
const ROW = 128;

function drawSlots({ run, view, language, act, refresh }: Scene) {
  const t = say(language);
  const members = membersOf(view);
  const chosen = looked.get(run);
  const look = (slot: number, key: string) => {
    looked.set(run, { slot, key });
    refresh();
  };
  const find = (event: SubmitEvent) => {
    event.preventDefault();
    const key = String(new FormData(event.target as HTMLFormElement).get("key")).replace(/\s/g, "");
    if (key) look(Number(run.ask(`slot ${key}`)), key);
  };
  // A canvas has no styles until it is attached, which happens after its `ref` is called.
  const paint = (element: Element | undefined) => {
    if (!(element instanceof HTMLCanvasElement)) return;
    const style = getComputedStyle(element);
    const context = element.getContext("2d")!;
    context.clearRect(0, 0, ROW, ROW);
    for (const { node, slots } of members) {
      context.fillStyle = style.getPropertyValue(`--tone-${node % 7}`);
      for (const [first, last] of slots) {
        for (let slot = first; slot <= last; ) {
          const end = Math.min(last, slot - (slot % ROW) + ROW - 1);
          context.fillRect(slot % ROW, Math.floor(slot / ROW), end - slot + 1, 1);
          slot = end + 1;
        }
      }
    }
    if (chosen) {
      context.strokeStyle = style.getPropertyValue("--ink");
      context.strokeRect((chosen.slot % ROW) - 2, Math.floor(chosen.slot / ROW) - 2, 5, 5);
    }
  };
  const replies = members.flatMap(({ node }) => {
    const reply = run.ask(`reply ${node}`);
    return reply ? [html`<li><b>S${node}</b> <code>${reply.slice(0, LONG)}</code></li>`] : [];
  });
  const tag = chosen && /^[^{]*\{([^}]+)\}/.exec(chosen.key)?.[1];
  const owners = chosen ? run.ask(`owners ${chosen.slot}`) : "";
  const others = members.filter(({ node, role, up }) => up && role === "master" && String(node) !== owners);
  return html`<div>${replies.length ? html`<p class="hint">${t.reply}</p><ul>${replies}</ul>` : nothing}
    <p class="hint">${t.slotsHint}</p>
    <form class="ask" @submit=${find}><label>${t.key}<input name="key" value=${chosen?.key || "user:1000"} size="12" autocomplete="off" /></label><button>${t.find}</button></form>
    ${chosen
      ? html`<p>${t.keyWay(chosen.key || "…", String(chosen.slot), names(owners, t.nobody))} ${tag ? t.tag(tag) : nothing}</p>
          <p>${view.clients.map(({ client }) => html`${t.believes(`c${client}`, names(run.ask(`map c${client} ${chosen.slot}`), t.nobody))} `)}</p>
          <p>${t.moveHint} ${others.map(({ node }) => html`<button @click=${() => act(`move-slot ${chosen.slot} ${node}`)}>${t.move(node)}</button> `)}</p>`
      : nothing}</div>
    <canvas class="slots" width=${ROW} height=${ROW} role="img" aria-label=${members.filter(({ slotCount }) => slotCount).map(({ node, slotCount }) => `S${node}: ${slotCount}`).join(", ")}
      ${ref((canvas) => queueMicrotask(() => paint(canvas)))}
      @click=${(event: MouseEvent) => {
        const { clientWidth, clientHeight } = event.currentTarget as HTMLCanvasElement;
        const [column, row] = [event.offsetX / clientWidth, event.offsetY / clientHeight].map((share) => Math.min(Math.floor(share * ROW), ROW - 1)) as [number, number];
        look(row * ROW + column, "");
      }}></canvas>`;
}

/** Machines that the engine names by their numbers. */
function names(answer: string, nobody: string): string {
  return answer === "none" ? nobody : answer.split(" ").map((node) => (node === "none" ? nobody : `S${node}`)).join(", ");
}
