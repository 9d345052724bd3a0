/** The stage: machines where their kind puts them, the links that are cut, and messages on their way. A function of one moment. */
import type { Event, InFlight, View } from "quorate/sim/slim";
import { type TemplateResult, nothing, svg } from "lit";
import { repeat } from "lit/directives/repeat.js";
import type { Figure, KindOfWorld, MessageLook, Sign } from "../kinds/kind.js";
import { Labels } from "../labels.js";
import { indexOf } from "../run.js";
import { addressName, isClient } from "./figures.js";
import type { Layout, Place } from "./layout.js";

type Places = Layout["places"];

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

/** Returns an upper bound for the width of a text. Chinese characters are square. */
function widthOf(text: string, font: number): number {
  return text.length * font * (/^[ -~]*$/.test(text) ? 0.68 : 1);
}

export function drawStage(state: StageState): TemplateResult {
  const { kind, view, figures } = state;
  const { places, islands, height } = state.layout;
  const labels = new Labels();
  for (const { id, role, standing } of figures) {
    const { x, y, size } = places.get(id)!;
    const font = Math.max(standing === "leads" ? 28 : 21, 12 * state.unit);
    labels.reserve(x, y, size * 2, size * 2);
    labels.reserve(x, y + size + (isClient(id) ? 18 : 26), widthOf(role, font), font * LINE);
  }
  const groups = islands.length ? islands.map(({ ids }) => ids) : [[...places.keys()].filter((id) => !isClient(id))];
  return svg`${islands.map(({ x, width }) => svg`<rect class="island" x=${x + 2} y="2" width=${Math.max(width - 4, 0)} height=${height - 4} rx="44" />`)}
    <g class="links">
      ${groups.map((ids) => ids.map((from, at) => ids.slice(at + 1).map((to) => link(from, to, places, state, ids.length))))}
      ${view.clients.map(({ client, target }) => {
        const [from, to] = [places.get(`c${client}`), places.get(String(target))];
        return from && to ? svg`<path class="tie" d="M${from.x} ${from.y}L${to.x} ${to.y}" />` : nothing;
      })}
    </g>
    <g class="flights" @click=${(event: MouseEvent) => state.choose(messageOf(event))} @pointerover=${(event: PointerEvent) => state.hover(messageOf(event))}
      @pointerout=${() => state.hover(undefined)}>${repeat(
      [...view.flights.filter((flight) => state.linger === 0 || flight.held || !kind.isQuiet(flight.kind)), ...lingering(state)],
      ({ id }) => id,
      (flight) => message(flight, places, state, labels),
    )}</g>
    <g class="figures">${repeat(
      figures,
      ({ id }) => id,
      (figure) => machine(figure, places.get(figure.id)!, state),
    )}</g>` as unknown as TemplateResult;
}

/** Messages that have arrived, and are drawn on their way for a while. */
function* lingering({ events, linger, view, kind }: StageState): Generator<InFlight> {
  for (let at = indexOf(events, "at", view.now - linger); at < events.length && events[at]!.number < view.events; at++) {
    const event = events[at]!;
    if (event.what !== "delivered" || kind.isQuiet(event.kind) || event.sent + linger <= view.now) continue;
    yield { id: event.message, kind: event.kind, from: event.from, to: event.to, sent: event.sent, arrives: event.at, held: false, text: event.text };
  }
}

/** The most machines whose links are all drawn. */
const LINKED = 9;

function link(a: string, b: string, places: Places, { view, act }: StageState, machines: number) {
  const [from, to] = [places.get(a)!, places.get(b)!];
  const cuts = view.cuts.filter((cut) => (cut.from === a && cut.to === b) || (cut.from === b && cut.to === a));
  const cut = cuts.length === 0 ? "" : cuts.length === 2 ? " cut" : " half-cut";
  if (!cut && machines > LINKED) return nothing;
  const middle = { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 };
  const toggle = () => {
    for (const [x, y] of [[a, b], [b, a]]) act(`${cut ? "mend" : "cut"} ${x} ${y}`);
  };
  // Whoever has no pointer finds the same at each machine.
  return svg`<line class="link-reach" x1=${from.x} y1=${from.y} x2=${to.x} y2=${to.y} @click=${toggle} />
    <line class="link${cut}" x1=${from.x} y1=${from.y} x2=${to.x} y2=${to.y} />
    ${cut ? svg`<text class="scissors" x=${middle.x} y=${middle.y}>✕</text>` : nothing}`;
}

function machine(figure: Figure, { x, y, size }: Place, state: StageState) {
  const { id, tone, standing, timer, votes = [], epoch } = figure;
  const classes = [
    "figure",
    figure.state,
    standing,
    isClient(id) ? "client" : "",
    tone === null ? "no-tone" : `tone-${tone % 7}`,
    state.chosen === id ? "chosen" : "",
    state.hovered === id ? "hovered" : "",
  ].join(" ");
  const around = size + 9;
  const length = 2 * Math.PI * around;
  const isFirst = (state.chosen ?? state.view.machines[0]?.node.toString()) === id;
  return svg`<g class=${classes} transform="translate(${x.toFixed(1)} ${y.toFixed(1)})">
    <g class="button" tabindex=${isFirst ? 0 : -1} role="button" aria-pressed=${state.chosen === id} aria-label=${figure.says} data-id=${id}
      @click=${() => state.choose(id)} @pointerenter=${() => state.hover(id)} @pointerleave=${() => state.hover(undefined)}>
    <circle class="reach" r=${Math.max(around, 24)} />
    ${timer === undefined ? nothing : svg`<circle class="timer" r=${around} stroke-dasharray="${(length * timer).toFixed(1)} ${length.toFixed(1)}" transform="rotate(-90)" />`}
    ${standing === "leads" && figure.state === "up" ? outline(figure, around + 2, "halo") : nothing}
    ${outline(figure, size, "body")}
    ${figure.state === "down" ? svg`<path class="cross" d="M${-size * 0.7} ${-size * 0.7}L${size * 0.7} ${size * 0.7}M${size * 0.7} ${-size * 0.7}L${-size * 0.7} ${size * 0.7}" />` : nothing}
    </g>
    <g aria-hidden="true" class="words">
      <text class="name" font-size=${size * (isClient(id) ? 0.85 : 0.68)}>${addressName(id)}</text>
      ${epoch === undefined ? nothing : svg`<g class="badge" transform="translate(${size * 0.85} ${-size * 0.85})"><circle r="16" /><text>${epoch}</text></g>`}
      <text class="role" y=${size + (isClient(id) ? 18 : 26)}>${figure.role}</text>
      <text class="note" y=${size + 50}>${votes.map(({ voter, granted }) => svg`<tspan class=${granted ? "yes" : "no"}>${granted ? "✓" : "✗"}S${voter} </tspan>`)}${state.layout.scale > 0.85 ? figure.note : nothing}</text>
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

function message(flight: InFlight, places: Places, state: StageState, labels: Labels) {
  const [from, to] = [places.get(flight.from), places.get(flight.to)];
  if (!from || !to) return nothing;
  const { kind, view } = state;
  // A connection holds what is sent over a cut link.
  if (kind.linger > 0 && view.cuts.some((cut) => cut.from === flight.from && cut.to === flight.to)) return nothing;
  const id = `#${flight.id}`;
  const look = kind.look(flight);
  const hasArrived = !state.isPlaying && flight.arrives <= view.now;
  const share = flight.held ? 0.5 : hasArrived ? 1 : Math.min((view.now - flight.sent) / Math.max(flight.arrives - flight.sent, state.linger, 1), 1);
  // From edge to edge, and a little to the side, so that what goes both ways does not meet.
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const [ux, uy] = [(to.x - from.x) / length, (to.y - from.y) / length];
  const along = from.size + 14 + share * (length - 14 - from.size - to.size - (hasArrived ? 22 : 0));
  const x = from.x + ux * along - uy * 7;
  const y = from.y + uy * along + ux * 7;
  const classes = `message ${kind.isQuiet(flight.kind) ? "quiet" : ""} ${flight.held ? "held" : ""} ${look.filled ? "filled" : "hollow"} ${look.mark === "-" ? "no" : ""} ${state.chosen === id ? "chosen" : ""} ${state.hovered === id ? "hovered" : ""}`;
  const name = state.name?.(flight.kind);
  const isRoutine = kind.linger > 0 && (isClient(flight.from) || isClient(flight.to));
  // Near a machine, the label moves towards the middle of the link, where no figure covers it.
  const shift = Math.min(Math.max(along, length * 0.48), length * 0.6) - along;
  const font = Math.max(16, 12 * state.unit);
  // The label stands above the link if there is room, or else below it.
  const rise = name === undefined || isRoutine ? undefined : [-1, 1, -2, 2].map((lines) => uy * shift + lines * (font + 10)).find((dy) => labels.claim(x + ux * shift, y + dy, widthOf(name, font), font * LINE));
  return svg`<g class=${classes} transform="translate(${x.toFixed(1)} ${y.toFixed(1)})" data-id=${id}>
    <title>${name ?? flight.kind} ${addressName(flight.from)} → ${addressName(flight.to)}: ${flight.text}</title>
    ${state.moves ? nothing : svg`<line class="trace" x1=${(from.x + ux * from.size - x).toFixed(1)} y1=${(from.y + uy * from.size - y).toFixed(1)} x2="0" y2="0" />`}
    <circle class="reach" r="13" />
    <g class="sign" transform="scale(${kind.isQuiet(flight.kind) || isRoutine ? 1 : 1.7})">${sign(look)}</g>
    ${rise === undefined ? nothing : svg`<path class="pointer" d="M0 0L${ux * shift} ${rise}" /><text class="label" x=${ux * shift} y=${rise}>${name}</text>`}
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
