/** The stage of a step that names its subject. It has only what the lesson has introduced, and nothing changes its place. */
import type { MachineView, View } from "quorate/sim/slim";
import type { Figure } from "../kinds/kind.js";
import type { Size } from "../look.js";
import type { Session } from "../session.js";
import { figuresOf, isClient } from "../stage/figures.js";
import { UNDIVIDED, divide } from "../stage/islands.js";
import { type Layout, type Point, islandsOf, layOut, reaches, sizeOfFigure, unitsOf } from "../stage/layout.js";
import type { Picture } from "../stage/stage.js";
import { type Language, texts } from "../texts.js";
import { words } from "../words.js";
import { type Flow, drawFlows } from "./flows.js";
import { type Subject, idOf } from "./subject.js";
import { writesOf } from "./topics.js";

const say = texts(
  {
    client: "client",
    server: "server",
    waits: "waits",
    votes: (count: number) => `has ${count} vote${count === 1 ? "" : "s"}`,
    suspects: (names: string) => `suspects ${names}`,
    failed: (names: string) => `“${names} has failed”`,
    map: (slot: string, node: string) => `map: ${slot} → S${node}`,
  },
  {
    client: "客户端",
    server: "服务器",
    waits: "等待中",
    votes: (count) => `已有 ${count} 票`,
    suspects: (names) => `怀疑 ${names}`,
    failed: (names) => `“${names} 已故障”`,
    map: (slot, node) => `映射：${slot} → S${node}`,
  },
);

const FONT = 20;

export function castOf(
  session: Session,
  subject: Subject,
  flows: readonly Flow[],
  language: Language,
  size: Size,
): Picture {
  const { known, named } = subject;
  const all = session.run.view;
  const view = {
    ...all,
    machines: all.machines.filter(({ node }) => known.has(String(node))),
    flights: [],
    clients: [],
  };
  const servers = figuresOf(session.kind, all, language).flatMap((figure) => {
    const machine = view.machines.find(({ node }) => String(node) === figure.id);
    return machine ? serverOf(figure, machine, session, subject, language) : [];
  });
  const clients = [...known].filter((id) => /^c\d+$/.test(id)).map((id) => clientOf(id, session, subject, language));
  const isGroupPicture = [...servers, ...clients].every(({ id }) => named.has(id));
  const figures = [...servers, ...clients].map((figure) => ({
    ...figure,
    isSubject: named.has(figure.id) && !isGroupPicture,
    says: [figure.role, figure.value, figure.badge, figure.note].filter(Boolean).join("; "),
  }));
  return {
    view,
    figures,
    font: FONT,
    layout: placed(figures, view, session, size) ?? layOut(figures, view, size.width / size.height),
    overlay: (layout, labels, unit) => drawFlows(flows, view, layout, labels, unit),
  };
}

function serverOf(
  figure: Figure,
  machine: MachineView,
  { run }: Session,
  { known, named }: Subject,
  language: Language,
): Figure {
  const t = say(language);
  const isRaft = machine.kind === "raft" || machine.kind === "store";
  const hasRole = !isRaft || !machine.up || known.has("roles");
  const hasTerm = known.has("terms") || known.has("epochs");
  const values = machine.kind === "sentinel" ? undefined : Object.entries(machine.values).slice(0, 2);
  const votes = isRaft && named.has("votes") && machine.up && figure.standing === "asks" ? machine : undefined;
  const yes = votes && new Set([votes.node, ...votes.votes.flatMap(({ voter, granted }) => (granted ? voter : []))]);
  const notes = [yes && t.votes(yes.size), machine.up && known.has("opinions") && opinionOf(figure, machine, language)];
  const entries =
    isRaft && known.has("logs") ? machine.log.filter(({ command }) => writesOf(command).length > 0) : undefined;
  return {
    ...figure,
    role: hasRole ? figure.role : t.server,
    standing: hasRole && (isRaft || figure.standing === "leads") ? figure.standing : "follows",
    tone: hasTerm || run.kind === "cluster" ? figure.tone : null,
    badge: hasTerm ? (figure.badge ?? lastEpochOf(machine, run.view, language)) : undefined,
    timer: known.has("timers") ? figure.timer : undefined,
    votes: [],
    note: notes.filter(Boolean).join("\n"),
    ...(values &&
      known.has("values") && { value: values.map((pair) => pair.join("=")).join("\n") || (machine.up ? "–" : "") }),
    cells: entries?.map(({ command, index }) => ({
      text: writesOf(command).at(-1)!,
      isFilled: isRaft && index <= machine.commit,
    })),
  };
}

/** Returns the badge of a cluster's master that is down, with the epoch that the others remember. */
function lastEpochOf({ node, up }: MachineView, { machines }: View, language: Language): string | undefined {
  const peers = machines.flatMap((machine) => (machine.kind === "member" ? machine.peers : []));
  const peer = up ? undefined : peers.find((peer) => peer.node === node && peer.flags.split(",").includes("master"));
  return peer && words(language).era(true, peer.configEpoch);
}

/** Returns what a sentinel or a cluster's master believes about the masters. */
function opinionOf({ note }: Figure, machine: MachineView, language: Language): string | undefined {
  if (machine.kind === "sentinel") return note;
  if (machine.kind !== "member" || machine.role !== "master") return undefined;
  const flagged = (flag: string) =>
    machine.peers
      .filter(({ flags, slotCount }) => slotCount > 0 && flags.split(",").includes(flag))
      .map(({ node }) => `S${node}`)
      .join(" ");
  const t = say(language);
  return flagged("fail") ? t.failed(flagged("fail")) : flagged("fail?") && t.suspects(flagged("fail?"));
}

function clientOf(id: string, { run }: Session, subject: Subject, language: Language): Figure {
  const t = say(language);
  const client = run.view.clients.find(({ client }) => `c${client}` === id);
  const slots = subject.argumentsOf("map").map((key) => run.ask(`slot ${key}`));
  const notes = [
    client?.last?.fate === "pending" && !client.busy && subject.named.has("waiting") && t.waits,
    ...slots.map((slot) => t.map(slot, run.ask(`map ${id} ${slot}`))),
  ];
  const note = notes.filter(Boolean).join("\n");
  return { id, shape: "square", tone: null, role: t.client, note, standing: "follows", state: "up", says: "" };
}

/** Returns the layout that the lesson's `#> place` gives, if that has every figure and can show the network's parts. */
function placed(figures: readonly Figure[], view: View, { tour }: Session, size: Size): Layout | undefined {
  const { width, height } = unitsOf(size.width / size.height);
  // Text is at least 12 pixels high, so its margins take more of a small picture.
  const font = Math.max(FONT, (12 * width) / size.width);
  const [side, top, foot] = [26 + 3.4 * font, 62 + font, 56 + 2.8 * font];
  const points = new Map<string, Point>();
  const share = (percent = "") => Math.min(Math.max(Number(percent) || 0, 0), 100) / 100;
  for (const word of tour.chapters.flatMap(({ places }) => places ?? [])) {
    const [name = "", x, y] = word.split(/[@,]/);
    points.set(idOf(name), {
      x: side + share(x) * (width - 2 * side),
      y: top + share(y) * (height - top - foot),
    });
  }
  if (!figures.every(({ id }) => points.has(id))) return undefined;
  const servers = islandsOf(view);
  const clients = figures.map(({ id }) => id).filter(isClient);
  const isAt = (ids: readonly string[]) => (client: string) => ids.some((id) => reaches(view, client, id));
  const homes = (client: string) => servers.filter((ids) => isAt(ids)(client)).length;
  const groups = servers.map((ids) => [...ids, ...clients.filter((id) => isAt(ids)(id) && homes(id) === 1)]);
  const division = groups.length > 1 ? divide(groups, points, { width, height }) : UNDIVIDED;
  const places = new Map(
    figures.map((figure) => [figure.id, { ...points.get(figure.id)!, size: sizeOfFigure(figure, 0.92) }]),
  );
  return division && { ...division, width, height, places, scale: 0.92 };
}
