/** Draws a trace's nodes and messages on the Lab's stage. */
import { type TemplateResult, html, nothing } from "lit";
import type { InFlight, View } from "quorate/sim/slim";
import type { MessageView, NodeView } from "quorate/trace/slim";
import { type Figure, type KindOfWorld, type MessageLook, onRing } from "../kinds/kind.js";
import { raft } from "../kinds/raft.js";
import type { Size } from "../look.js";
import { drawStage } from "../stage/draw.js";
import { layOut } from "../stage/layout.js";
import { type Moment, stageIds } from "./moment.js";
import { type Words, say } from "./words.js";

const KIND: KindOfWorld = { ...raft, look, isQuiet: () => false };

export function drawNodes(moment: Moment, size: Size): TemplateResult {
  const { view, at, chosen, language } = moment;
  const t = say(language);
  const ids = stageIds(moment.report.nodes);
  const figures = view.nodes.map((node, place) => ({
    ...onRing(place, view.nodes.length),
    ...figure(node, ids.get(node.name)!, t),
  }));
  // The stage reads only these parts of a world's view. A trace has no cuts and no clients.
  const world = {
    now: at,
    events: 0,
    machines: figures.map(({ id }) => ({ node: id })),
    flights: view.messages.map((message) => flight(message, ids)),
    cuts: [],
    clients: [],
  } as unknown as View;
  const layout = layOut(figures, world, size.width / size.height);
  const choose = (id: string | undefined) => moment.choose([...ids].find(([, own]) => own === id)?.[0]);
  const ignore = () => {};
  const unit = layout.width / size.width;
  const selected = view.nodes.find(({ name }) => name === chosen);
  return html`<div class="floor">
      <svg class="stage" viewBox="0 0 ${layout.width} ${layout.height}" style="--unit:${unit.toFixed(2)}" role="group" aria-label=${t.nodes} @keydown=${pressKey}>
        ${drawStage({ figures, layout, unit, kind: KIND, view: world, events: [], linger: 0, name: shortName, chosen: chosen && ids.get(chosen), hovered: undefined, isPlaying: true, moves: false, choose, hover: ignore, act: ignore })}
      </svg>
    </div>
    ${selected ? html`<p class="hint variables">${variables(selected, t)}</p>` : nothing}`;
}

function figure(node: NodeView, id: string, t: Words): Figure {
  const { name, up, role, term } = node;
  const label = !up ? t.down : role ? t.roles[role] : t.unknownRole;
  return {
    id,
    shape: "circle",
    tone: up && term !== null ? Math.max(term, 0) : null,
    ...(term === null ? {} : { badge: t.inTerm(term) }),
    role: label,
    note: id.endsWith(name) ? "" : name.length > 21 ? `…${name.slice(-20)}` : name,
    standing: role === "leader" ? "leads" : role === "candidate" || role === "pre_candidate" ? "asks" : "follows",
    state: up ? "up" : "down",
    says: `${variables(node, t)}, ${label}`,
  };
}

function variables({ name, term, votedFor, commitIndex, lastApplied }: NodeView, t: Words): string {
  const values = Object.entries({ currentTerm: term, votedFor, commitIndex, lastApplied });
  return `${t.node(name)}: ${values.map(([key, value]) => `${key} ${value ?? "–"}`).join(", ")}`;
}

/** Times are event numbers. The margins keep a message clear of its nodes at both of its events. */
function flight({ from, to, name, fields, sent, received }: MessageView, ids: ReadonlyMap<string, string>): InFlight {
  const margin = ((received ?? sent) - sent + 1) / 4;
  return {
    id: sent,
    kind: name,
    from: ids.get(from) ?? "",
    to: ids.get(to) ?? "",
    sent: sent - margin,
    arrives: (received ?? sent) + margin,
    held: false,
    text: fields,
  };
}

function shortName(kind: string): string {
  return kind.length > 24 ? `${kind.slice(0, 23)}…` : kind;
}

/** Guesses a message's shape from its name, which the user's program chose. */
function look({ kind, text }: Pick<InFlight, "kind" | "text">): MessageLook {
  if (/resp|reply|result|_ok$/i.test(kind)) {
    const isRefusal = /"(?:success|vote_?granted|granted|ok)":false|"reject":true/i.test(text);
    return { sign: "circle", filled: true, mark: isRefusal ? "-" : "+" };
  }
  if (/vote/i.test(kind)) return { sign: "diamond", filled: !/pre/i.test(kind) };
  if (/snap/i.test(kind)) return { sign: "hexagon", filled: true };
  if (/app|heartbeat/i.test(kind))
    return { sign: "square", filled: !/heartbeat/i.test(kind) && !/"entries":(?:\[\]|null|0)/i.test(text) };
  return { sign: "triangle", filled: true };
}

/** Makes Enter and Space select the focused node, as on a button. */
function pressKey(event: KeyboardEvent): void {
  if (event.key !== "Enter" && event.key !== " ") return;
  event.preventDefault();
  event.target?.dispatchEvent(new MouseEvent("click"));
}
