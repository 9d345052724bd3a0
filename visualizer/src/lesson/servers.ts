/** Chooses what the stage shows of each server and client in a lesson's step. */
import type { ClientView, Event, InFlight, MachineView, MemberView, SentinelView, View } from "quorate/sim/slim";
import type { Figure } from "../kinds/kind.js";
import { nodesOf, say as raftWords } from "../kinds/raft.js";
import { isSubjectivelyDown, nodeOf } from "../kinds/sentinel.js";
import type { Size } from "../look.js";
import { type RaftNode, isMember } from "../quorum.js";
import { indexOf } from "../run.js";
import type { Session } from "../session.js";
import { FATES, addressName, figuresOf, hasActivity } from "../stage/figures.js";
import { idleClient } from "../run.js";
import { layOut, reaches } from "../stage/layout.js";
import type { Picture } from "../stage/stage.js";
import { type Language, texts } from "../texts.js";
import { drawFlows } from "./flows.js";

const say = texts(
  {
    members: "members",
    old: "old",
    new: "new",
    clock: "clock",
    priority: "priority",
    suspects: "suspects",
    elected: "elected",
    client: "client",
    undecided: (command: string) => `${command} undecided`,
    logged: (command: string) => `${command} in its log`,
    names: (node: string) => `names S${node}`,
    knows: (count: number) => `knows ${count} other${count === 1 ? "" : "s"}`,
    watches: (count: number) => `watches: ${count}`,
    mastersDown: (count: number) => `masters down: ${count}`,
    rules: { drop: "Lost", hold: "Held back", delay: "Delayed" },
    cut: "Cut",
    replicaOf: (node: number) => `replica of S${node}`,
  },
  {
    members: "成员",
    old: "旧",
    new: "新",
    clock: "时钟",
    priority: "优先级",
    suspects: "怀疑",
    elected: "已当选",
    client: "客户端",
    undecided: (command) => `${command} 未决`,
    logged: (command) => `日志中有 ${command}`,
    names: (node) => `指定 S${node}`,
    knows: (count) => `认识其他 ${count} 个`,
    watches: (count) => `监听：${count}`,
    mastersDown: (count) => `${count} 个主节点下线`,
    rules: { drop: "丢失", hold: "被扣住", delay: "被延迟" },
    cut: "已切断",
    replicaOf: (node) => `复制 S${node}`,
  },
);

type Note = string | false | undefined;

export function pictureOf(session: Session, language: Language, size: Size): Picture {
  const view = shownPart(session);
  const figures = figuresOf(session.kind, view, language).map((figure) => {
    const machine = view.machines.find(({ node }) => String(node) === figure.id);
    const client = view.clients.find(({ client }) => `c${client}` === figure.id);
    if (!machine)
      return client && hasActivity(client) ? figure : { ...figure, role: lastRequest(client) ?? say(language).client };
    const [own, notes] = describe(figure, machine, session, language);
    const delay = view.slow.find(({ address }) => address === figure.id);
    notes.push(
      delay && `+${delay.by / 1_000} ms`,
      machine.drift !== 0 && `${say(language).clock} ×${(1e6 + machine.drift) / 1e6}`,
    );
    notes.push(clockJump(machine, session.run, language));
    const note = machine.up ? notes.filter(Boolean).join("\n") : "";
    return { ...own, note, says: [own.says, own.value, note].filter(Boolean).join("; ") };
  });
  const zoom = view.machines.length <= 3 && figures.length <= 5 ? 1.15 : 1;
  // Text is at least 12 pixels high, so it takes more of a small picture.
  const line = Math.max(21, 10_800 / zoom / Math.sqrt(size.width * size.height));
  const below = 88 + line * (view.kind === "cluster" || session.subject === "members" ? 3 : 2);
  return {
    view,
    figures,
    events: session.isPlaying ? recentEvents(session) : [],
    overlay: (layout, labels, unit) => drawFlows([], view, layout, labels, unit),
    layout: layOut(figures, view, size.width / size.height, { zoom, below, aisle: view.clients.length > 0 ? 80 : 10 }),
  };
}

/** Returns the events whose messages may still be drawn. Those of busy clients would cover their link. */
function recentEvents({ run, linger }: Session): Event[] {
  const isBusy = (id: string) => run.view.clients.some(({ client, busy }) => busy && `c${client}` === id);
  const recent = run.events.slice(indexOf(run.events, "at", run.now - linger), run.known());
  return recent.filter((event) => event.what === "delivered" && !isBusy(event.from) && !isBusy(event.to));
}

/** Leaves out unused servers and routine messages, and adds the clients that the sentence names. */
function shownPart({ run: { view }, kind, subject, chapter, tour, isPlaying }: Session): View {
  const sentence = Object.values((chapter!.question ?? chapter!).text).join(" ");
  const isUsed = (machine: MachineView) =>
    subject !== "values" || machine.kind !== "raft" || nodesOf(view).some((node) => isMember(node, machine.node));
  const named = [...new Set(sentence.match(/\bc\d\b/g))]
    .map((name) => Number(name[1]))
    .filter((number) => view.clients.every(({ client }) => client !== number));
  const hasClients = !tour.name || tour.chapters.some(({ text }) => /\bc\d/.test(text.en ?? ""));
  const isShown = ({ kind: name, from, to }: InFlight) => {
    if (!reaches(view, from, to)) return false;
    if (kind.isQuiet({ kind: name, from, to })) return name === "Heartbeat" && /heartbeat/i.test(sentence);
    return isPlaying || (subject === "stage" && !(tour.name && name.startsWith("App")));
  };
  const flights = view.flights.filter(isShown);
  return {
    ...view,
    machines: view.machines.filter(isUsed),
    flights: isPlaying
      ? flights
      : [...new Map(flights.map((flight) => [`${flight.kind} ${flight.from} ${flight.to}`, flight])).values()],
    clients: [...(hasClients ? view.clients : []), ...named.map(idleClient)],
  };
}

function clockJump({ node }: MachineView, run: Session["run"], language: Language): Note {
  const jump =
    run.kind === "sentinel" &&
    run.events
      .slice(0, run.known())
      .findLast((event) => event.what === "acted" && event.text.startsWith(`clock ${node} `));
  return jump && jump.what === "acted" && `${say(language).clock} ${jump.text.split(" ")[2]}`;
}

function lastRequest(client: ClientView | undefined): string | undefined {
  if (!client?.last || client.busy || /^k\d/.test(client.last.op)) return undefined;
  const { op, fate, answer } = client.last;
  return fate === "ok" && answer && /\?|\+=/.test(op) ? `${op} → ${answer}` : `${op} ${FATES[fate]}`;
}

function describe(figure: Figure, machine: MachineView, session: Session, language: Language): [Figure, Note[]] {
  const { view } = session.run;
  if (machine.kind === "sentinel") return [figure, sentinelNotes(figure, machine, session, language)];
  const values = Object.entries(machine.values)
    .slice(0, 2)
    .map(([key, value]) => `${key}=${value}`);
  const shown = session.subject === "values" ? { ...figure, value: values.join("\n") || "–" } : figure;
  if (machine.kind === "raft" || machine.kind === "store") {
    const hasTimer =
      session.subject === "stage" && machine.kind === "raft" && session.run.ask("setting timers") === "on";
    const knowsTerms = session.tour.chapters.some(({ text }) => /\bterm\b/.test(text.en ?? ""));
    return [
      {
        ...shown,
        ...(shown.value && !knowsTerms && { tone: null, badge: undefined }),
        timer: hasTimer ? figure.timer : undefined,
      },
      [figure.note, ...raftNotes(machine, session, language)],
    ];
  }
  const role = machine.up && machine.follows ? say(language).replicaOf(machine.follows) : figure.role;
  if (machine.kind === "member") return [{ ...shown, role }, clusterNotes(figure, machine, session, language)];
  const hasPriorities = view.machines.some(
    (other) => other.kind === "server" && other.up && other.priority !== machine.priority,
  );
  if (view.machines.length > 9) return [shown, [machine.group]];
  return [{ ...shown, role }, [hasPriorities && `${say(language).priority} ${machine.priority}`]];
}

function raftNotes(node: RaftNode, { subject, run, hidesAnswer }: Session, language: Language): Note[] {
  const t = say(language);
  const { voters, outgoing } = node.members;
  const list = (label: string, members: readonly number[]) => members.length > 0 && `${label} ${members.join(" ")}`;
  if (subject === "members") return [list(t.old, outgoing), list(outgoing.length > 0 ? t.new : t.members, voters)];
  if (node.kind === "store") return [run.ask("setting proxy") === "on" && !hidesAnswer && t.watches(node.watches)];
  if (subject !== "values")
    return [node.vote !== 0 && node.role === "follower" && node.lead === 0 && raftWords(language).votedFor(node.vote)];
  const pending = node.log.findLast(({ index, text }) => index > node.applied && text.includes("="));
  const isDecided =
    pending &&
    nodesOf(run.view).some(
      ({ commit, log }) =>
        commit >= pending.index && log.some(({ index, term }) => index === pending.index && term === pending.term),
    );
  return [pending && (isDecided ? t.logged : t.undecided)(pending.text.split(" ").at(-1)!)];
}

function sentinelNotes({ note }: Figure, { status }: SentinelView, { chapter }: Session, language: Language): Note[] {
  const t = say(language);
  const masters = status?.masters ?? [];
  const [master] = masters;
  if (!status || !master) return [];
  const led = masters.filter(({ failoverState }) => failoverState !== "none" && failoverState !== "wait_start");
  if (masters.length > 1)
    return [
      t.mastersDown(masters.filter(isSubjectivelyDown).length),
      led[0] && `${t.elected}: ${led.map(({ name }) => name).join(" ")}`,
    ];
  const known = chapter!.details.includes("peers") && t.knows(master.sentinels.length);
  const promoted = master.failoverState === "reconf_slaves" && t.names(master.currentAddress.host.split(".").at(-1)!);
  const vote =
    master.leader !== null &&
    master.leaderEpoch === status.currentEpoch &&
    raftWords(language).votedFor(nodeOf(master.leader));
  return [status.tiltSince !== null && "TILT", known || promoted || note, led[0] ? t.elected : vote];
}

function clusterNotes(
  { note }: Figure,
  { peers, role, state, voteEpoch }: MemberView,
  { run, chapter }: Session,
  language: Language,
): Note[] {
  const t = say(language);
  const [suspected, failed] = [
    ["fail?", t.suspects],
    ["fail", "FAIL:"],
  ].map(([flag, label]) => {
    const names = peers
      .filter(({ flags, slotCount }) => slotCount > 0 && flags.split(",").includes(flag!))
      .map(({ node }) => `S${node}`);
    return names.length > 0 && `${label} ${names.join(" ")}`;
  });
  if (chapter!.details.includes("peers")) return [t.knows(peers.length)];
  if (role !== "master") return [failed, suspected];
  const [winner, epoch] = run.ask("elections").split(" ").at(-1)!.split("@");
  const vote = Number(epoch) === voteEpoch && raftWords(language).votedFor(Number(winner));
  return [state === "fail" && (suspected || failed) ? "CLUSTERDOWN" : note, vote || failed, suspected];
}

/** Describes the faults of the network that the stage cannot draw: rules for messages, and links that fail one way. */
export function faultsOf({ run: { view }, kind }: Session, language: Language): string[] {
  const t = say(language);
  const oneWay = view.cuts.filter(({ from, to }) => !view.cuts.some((other) => other.from === to && other.to === from));
  const faults = [
    ...oneWay.map((link) => ({ ...link, label: t.cut })),
    ...view.rules
      .filter(({ rule }) => rule !== "hold" || view.flights.some(({ held }) => held))
      .map((rule) => ({
        ...rule,
        label: `${t.rules[rule.rule.split(" ")[0] as "drop"]}${rule.kind ? ` (${kind.name(rule.kind)})` : ""}`,
      })),
  ];
  return [...new Set(faults.map(({ label }) => label))].map((label) => {
    const links = faults
      .filter((fault) => fault.label === label)
      .map(({ from, to }) => `${addressName(from, view)}→${addressName(to, view)}`);
    return links.length > 8 ? label : `${label}: ${links.join(", ")}`;
  });
}
