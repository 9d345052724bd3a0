/** The stage: machines where their kind puts them, the links that are cut, and messages on their way. A function of one moment. */
import type { Event, InFlight, View } from "quorate/sim/slim";
import { type TemplateResult, nothing, svg } from "lit";
import { repeat } from "lit/directives/repeat.js";
import type { Figure, KindOfWorld, MessageLook, Sign } from "../kinds/kind.js";
import { Labels, widthOf } from "../labels.js";
import { indexOf } from "../run.js";
import { addressName, involvesGuest, isClient, withLabels } from "./figures.js";
import { type Layout, type Place, reaches, targetOf } from "./layout.js";

export interface StageState {
  readonly figures: readonly Figure[];
  readonly layout: Layout;
  readonly kind: KindOfWorld;
  readonly view: View;
  /** What happened, and what is known to come. */
  readonly events: readonly Event[];
  /** How long a message is drawn at least, in time of the world. */
  readonly linger: number;
  /** The stage's units per pixel. Text grows with it, so that it stays legible on a small screen. */
  readonly unit: number;
  readonly chosen: string | undefined;
  readonly hovered: string | undefined;
  /** Whether the world goes on: else what has arrived is where it went to. */
  readonly isPlaying: boolean;
  /** Whether things move; if not, a message is an arrow. */
  readonly moves: boolean;
  /** Whether it is only a picture: it has no controls, and most links that work are left out. */
  readonly isPicture?: boolean;
  /** The size of the figures' labels, in the stage's units. */
  readonly font?: number;
  /** Places further labels, and returns the function that draws them with their lines. */
  overlay?(layout: Layout, labels: Labels, unit: number): () => unknown;
  /** Returns the label for a kind of message. Without it, messages have no labels. */
  name?(kind: string): string;
  choose(id: string | undefined): void;
  hover(id: string | undefined): void;
  act(action: string): void;
}

/** The place of what is nearest. */
function nearest<T>(all: readonly T[], distance: (one: T) => number): number {
  const distances = all.map(distance);
  return distances.indexOf(Math.min(...distances));
}

/** The height of a line, as a multiple of the font size. */
const LINE = 1.25;

export function drawStage(state: StageState): TemplateResult {
  const { kind, view, figures } = state;
  const { places, islands, knives } = state.layout;
  const labels = new Labels();
  const drawn = figures.map((figure) => machine(figure, places.get(figure.id)!, state, labels));
  const flights = [...view.flights.filter((flight) => state.linger === 0 || flight.held || !kind.isQuiet(flight)), ...lingering(state)];
  // Every label has its place before any line is drawn. A name is written once.
  const names = new Set<string>();
  const signs = new Labels();
  const messages = flights.map((flight) => message(flight, state, labels, names, signs));
  const overlay = state.overlay?.(state.layout, labels, state.unit);
  const groups = islands.length ? islands.map(({ ids }) => ids.filter((id) => !isClient(id))) : [[...places.keys()].filter((id) => !isClient(id))];
  return svg`${islands.map(({ outline }) => svg`<polygon class="island" points=${outline.map(({ x, y }) => `${x},${y}`).join(" ")} />`)}
    <g class="links">
      ${knives.map((ends) => svg`<path class="knife" d=${labels.around(...ends)} />`)}
      ${groups.map((ids) => ids.map((from, at) => ids.slice(at + 1).map((to) => link(from, to, labels, state, ids.length))))}
      ${view.clients.map((client) => {
        const ids = [`c${client.client}`, targetOf(view, client)] as const;
        const [from, to] = ids.map((id) => places.get(id));
        return from && to && reaches(view, ...ids) ? svg`<path class="tie" d=${labels.around(from, to)} />` : nothing;
      })}
      ${overlay?.()}
    </g>
    <g class="flights" @click=${(event: MouseEvent) => state.choose(messageOf(event))} @pointerover=${(event: PointerEvent) => state.hover(messageOf(event))}
      @pointerout=${() => state.hover(undefined)}>${repeat(flights, ({ id }) => id, (_, index) => messages[index]?.())}</g>
    <g class="figures">${repeat(figures, ({ id }) => id, (_, index) => drawn[index])}</g>` as unknown as TemplateResult;
}

/** Messages that have arrived, and are drawn on their way for a while. */
function* lingering({ events, linger, view, kind }: StageState): Generator<InFlight> {
  // A recorded program may send thousands of commands a second. Ten per link are enough to show the traffic, and two for others.
  const shown = new Set<string>();
  for (let at = indexOf(events, "at", view.now - linger); at < events.length && events[at]!.number < view.events; at++) {
    const event = events[at]!;
    if (event.what !== "delivered" || kind.isQuiet(event) || event.sent + linger <= view.now) continue;
    const place = `${event.from} ${event.to} ${involvesGuest(event) ? Math.floor((10 * event.sent) / linger) : event.kind + Math.floor((2 * event.sent) / linger)}`;
    if (shown.has(place)) continue;
    shown.add(place);
    yield { ...event, id: event.message, arrives: event.at, held: false };
  }
}

/** The most machines whose links are all drawn. */
const LINKED = 9;

function link(a: string, b: string, labels: Labels, { view, act, isPicture, layout: { places } }: StageState, machines: number) {
  const [from, to] = [places.get(a)!, places.get(b)!];
  const cuts = view.cuts.filter((cut) => (cut.from === a && cut.to === b) || (cut.from === b && cut.to === a));
  const cut = cuts.length === 0 ? "" : cuts.length === 2 ? " cut" : " half-cut";
  if (!cut && machines > (isPicture ? (view.kind === "raft" ? 3 : 0) : LINKED)) return nothing;
  const middle = { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 };
  const toggle = () => {
    for (const [x, y] of [[a, b], [b, a]]) act(`${cut ? "mend" : "cut"} ${x} ${y}`);
  };
  // Whoever has no pointer finds the same at each machine.
  return svg`<line class="link-reach" x1=${from.x} y1=${from.y} x2=${to.x} y2=${to.y} @click=${toggle} />
    <path class="link${cut}" d=${labels.around(from, to)} />
    ${cut ? svg`<text class="scissors" x=${middle.x} y=${middle.y}>✕</text>` : nothing}`;
}

function machine(figure: Figure, { x, y, size }: Place, state: StageState, labels: Labels) {
  const { id, tone, standing, timer, votes = [], badge, value } = figure;
  const font = Math.max((state.font ?? 17) * Math.min(state.layout.scale + 0.15, 1), 12 * state.unit);
  const roleFont = isClient(id) ? font : Math.max((standing === "leads" ? 26 : 21) * state.layout.scale, font);
  const ballots = votes.map(({ voter, granted }) => `${granted ? "✓" : "✗"}S${voter}`).join(" ");
  const notes = [ballots, ...(state.isPicture || isClient(id) || state.layout.scale > 0.85 ? (figure.note?.split("\n") ?? []) : [])].filter(Boolean);
  const roleY = size + (isClient(id) ? 6 : 12) + roleFont * 0.55;
  const noteY = (line: number) => roleY + roleFont * 0.6 + font * (line * 1.2 + 0.6);
  const around = size + 9;
  // A timer's ring ends at the top, so the badge stands above it.
  const badgeY = timer === undefined ? -size - font * 0.3 : -around - 5 - font * 0.7;
  const badgeWidth = widthOf(badge ?? "", font) + 6;
  labels.reserve(x, y, size * 2, size * 2);
  labels.reserve(x, y + roleY, widthOf(figure.role, roleFont * 1.1), roleFont * LINE);
  notes.forEach((note, line) => labels.reserve(x, y + noteY(line), widthOf(note, font), font * LINE));
  const cellFont = Math.max(20, font);
  const [cellWidth, cellsY] = [cellFont * 3, noteY(notes.length) + cellFont * 0.6];
  const cells = figure.cells && Array.from({ length: Math.max(figure.cells.length, 2) }, (_, at) => figure.cells![at]);
  if (cells) labels.reserve(x, y + cellsY, cells.length * cellWidth, cellFont * 1.9);
  const name = addressName(id, state.view);
  if (badge) labels.reserve(x, y + badgeY, badgeWidth, font * 1.4);
  const classes = [
    "figure",
    figure.state,
    standing,
    isClient(id) ? "client" : "",
    tone === null ? "no-tone" : `tone-${tone % 7}`,
    state.chosen === id ? "chosen" : "",
    state.hovered === id ? "hovered" : "",
  ].join(" ");
  const length = 2 * Math.PI * around;
  const isFirst = (state.chosen ?? state.view.machines[0]?.node.toString()) === id;
  return svg`<g class=${classes} transform="translate(${x.toFixed(1)} ${y.toFixed(1)})">
    <g class="button" tabindex=${state.isPicture ? nothing : isFirst ? 0 : -1} role=${state.isPicture ? "img" : "button"} aria-pressed=${state.isPicture ? nothing : state.chosen === id} aria-label=${withLabels(figure.says, state.view)} data-id=${id}
      @click=${() => state.choose(id)} @pointerenter=${() => state.hover(id)} @pointerleave=${() => state.hover(undefined)}>
    ${figure.isSubject ? svg`<circle class="spotlight" r=${around + 13} />` : nothing}
    <circle class="reach" r=${Math.max(around, 24)} />
    ${timer === undefined ? nothing : svg`<circle class="timer" r=${around} stroke-dasharray="${(length * timer).toFixed(1)} ${length.toFixed(1)}" transform="rotate(-90)" />`}
    ${standing === "leads" && figure.state === "up" ? outline(figure, around + 2, "halo") : nothing}
    ${outline(figure, size, "body")}
    </g>
    <g aria-hidden="true" class="words" font-size=${font}>
      <text class="name" y=${value ? -size * 0.5 : 0} font-size=${size * (value ? 0.38 : isClient(id) ? 0.85 : name.startsWith("Sen") ? 0.54 : 0.68)}>${name}</text>
      ${value?.split("\n").map((line, index, { length }) => svg`<text class="value" y=${size * (0.3 + 0.42 * index - 0.17 * length)} font-size=${size * Math.min(0.7 / length, 0.55, 1.7 / widthOf(line, 1))}>${line}</text>`)}
      ${badge ? svg`<g class="badge" transform="translate(0 ${badgeY})"><rect x=${-badgeWidth / 2} y=${-font * 0.7} width=${badgeWidth} height=${font * 1.4} rx=${font * 0.7} /><text>${badge}</text></g>` : nothing}
      <text class="role" y=${roleY} font-size=${roleFont}>${figure.role}</text>
      ${notes.map((note, line) => svg`<text class="note" y=${noteY(line)}>${withLabels(note, state.view)}</text>`)}
      ${cells?.map((cell, at) => svg`<g class="cell ${cell ? (cell.isFilled ? "committed" : "stored") : ""}" transform="translate(${(at + 0.5 - cells.length / 2) * cellWidth} ${cellsY})">
        <rect x=${2 - cellWidth / 2} y=${-cellFont * 0.85} width=${cellWidth - 4} height=${cellFont * 1.7} rx="5" /><text font-size=${cellFont}>${cell?.text}</text></g>`)}
    </g>
  </g>`;
}

function outline({ shape }: Figure, size: number, part: string) {
  if (shape === "square") return svg`<rect class=${part} x=${-size} y=${-size} width=${2 * size} height=${2 * size} rx="10" />`;
  if (shape === "hexagon") return svg`<path class=${part} d=${polygon(6, size * 1.08)} />`;
  return svg`<circle class=${part} r=${size} />`;
}

/** The message at which somebody points: the nearest, for a finger covers several. They come and go too fast to listen to each. */
function messageOf(event: MouseEvent): string | undefined {
  const messages = [...(event.currentTarget as SVGGElement).querySelectorAll<SVGGElement>(".message")];
  const place = nearest(messages, (message) => {
    const { x, y, width, height } = message.querySelector(".reach")!.getBoundingClientRect();
    return Math.hypot(x + width / 2 - event.clientX, y + height / 2 - event.clientY);
  });
  return messages[place]?.dataset.id;
}

/** Places a message's label, and returns the function that draws both. */
function message(flight: InFlight, state: StageState, labels: Labels, names: Set<string>, signs: Labels) {
  const { places } = state.layout;
  const [from, to] = [places.get(flight.from), places.get(flight.to)];
  if (!from || !to) return undefined;
  const { kind, view } = state;
  // A connection holds what is sent over a cut link.
  if (kind.linger > 0 && view.cuts.some((cut) => cut.from === flight.from && cut.to === flight.to)) return undefined;
  const id = `#${flight.id}`;
  const look = kind.look(flight);
  const hasArrived = !state.isPlaying && flight.arrives <= view.now;
  const share = flight.held ? 0.5 : hasArrived ? 1 : Math.min((view.now - flight.sent) / Math.max(flight.arrives - flight.sent, state.linger, 1), 1);
  // From edge to edge, and a little to the side, so that what goes both ways does not meet.
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const [ux, uy] = [(to.x - from.x) / length, (to.y - from.y) / length];
  const [first, last] = [from.size + 24, length - to.size - 38];
  const at = (along: number) => ({ x: from.x + ux * along - uy * 7, y: from.y + uy * along + ux * 7 });
  const exact = at(first + share * (last - first));
  // At rest, it takes the nearest place on its way at which it covers no label and no other message.
  const wanted = state.isPicture ? 0.35 + 0.4 * share : share;
  const spots = state.isPlaying ? [] : Array.from({ length: 21 }, (_, step) => step / 20).sort((a, b) => Math.abs(a - wanted) - Math.abs(b - wanted));
  const free = spots.map((share) => at(first + share * (last - first))).find(({ x, y }) => labels.claim(x + ux * 8, y + uy * 8, 24 + 18 * Math.abs(ux), 24 + 18 * Math.abs(uy)));
  if (state.isPicture && !state.isPlaying && !free) return undefined;
  const { x, y } = free ?? exact;
  const isRoutine = kind.linger > 0 && (isClient(flight.from) || isClient(flight.to));
  // A busy client's link is short, so a message that has arrived is left out where it would cover another.
  if (isRoutine && !signs.claim(x, y, 26, 26) && flight.arrives <= view.now) return undefined;
  const classes = `message ${kind.isQuiet(flight) ? "quiet" : ""} ${flight.held ? "held" : ""} ${look.filled ? "filled" : "hollow"} ${look.mark === "-" ? "no" : ""} ${state.chosen === id ? "chosen" : ""} ${state.hovered === id ? "hovered" : ""}`;
  const name = state.name?.(flight.kind);
  const font = Math.max(16, 12 * state.unit);
  const width = widthOf(name ?? "", font);
  const [beside, above] = [width / 2 + 30, font * 0.63 + 30];
  const offsets = name === undefined || isRoutine || names.has(name) ? [] : ([[0, -above], [0, above], [beside, 0], [-beside, 0]] as const);
  const offset = offsets.find(([dx, dy]) => Math.abs(x + dx - state.layout.width / 2) * 2 + width < state.layout.width && labels.claim(x + dx, y + dy, width, font * LINE));
  if (offset) names.add(name!);
  return () => svg`${state.moves && state.isPlaying ? nothing : svg`<path class="trace" d=${labels.around(at(0), at(length))} />`}
    <g class=${classes} transform="translate(${x.toFixed(1)} ${y.toFixed(1)})" data-id=${id}>
    <title>${name ?? flight.kind} ${addressName(flight.from, view)} → ${addressName(flight.to, view)}: ${flight.text}</title>
    <circle class="reach" r="13" />
    <g class="sign" transform="scale(${kind.isQuiet(flight) || isRoutine ? 1 : 1.5})">${sign(look)}<path class="arrow" transform="matrix(${ux} ${uy} ${-uy} ${ux} 0 0)" d="M7 0H18M13 -5L18 0L13 5" /></g>
    ${offset ? svg`<text class="label" x=${offset[0]} y=${offset[1]}>${name}</text>` : nothing}
  </g>`;
}

/** What a message looks like, about its middle. */
function sign({ sign, mark }: MessageLook) {
  if (sign === "circle") return svg`<circle r="7" />${mark ? svg`<path class="mark" d=${mark === "+" ? "M-4 0H4M0 -4V4" : "M-4 0H4"} />` : nothing}`;
  return svg`<path d=${SIGNS[sign]} />`;
}

const SIGNS: Record<Exclude<Sign, "circle">, string> = {
  diamond: polygon(4, 9),
  square: "M-6 -6H6V6H-6Z",
  hexagon: polygon(6, 9),
  triangle: polygon(3, 9),
};

function polygon(corners: number, radius: number): string {
  const points = Array.from({ length: corners }, (_, at) => {
    const angle = (2 * Math.PI * at) / corners - Math.PI / 2;
    return `${(radius * Math.cos(angle)).toFixed(1)} ${(radius * Math.sin(angle)).toFixed(1)}`;
  });
  return `M${points.join("L")}Z`;
}
