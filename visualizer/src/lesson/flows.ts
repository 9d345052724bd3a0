/** Draws the messages that a step names, as one labelled arrow for each sender and receiver, and the links of replicas. */
import { nothing, svg } from "lit";
import type { View } from "quorate/sim/slim";
import { Labels, widthOf } from "../labels.js";
import { type Run, indexOf } from "../run.js";
import { type Layout, type Place, type Point, distance, reaches } from "../stage/layout.js";
import { type Language, texts } from "../texts.js";
import type { Subject } from "./subject.js";
import { topicOf } from "./topics.js";

const say = texts({ late: (label: string) => `${label} (delayed)` }, { late: (label) => `${label}（延迟）` });

/** The most entries that a label lists. */
const LISTED = 3;

export interface Flow {
  readonly topic: string;
  readonly from: string;
  readonly to: string;
  readonly label: string;
  /** Whether it cannot arrive, because the link is cut or the receiver is down. */
  readonly isBlocked: boolean;
  /** Whether it is still on its way, because it is held or its receiver is slow. */
  readonly isLate: boolean;
}

/** Returns the last message of each named topic on each link, among those that were on their way since the last step. */
export function flowsOf(run: Run, { routes, since }: Subject, language: Language): Flow[] {
  const { view, events } = run;
  const window = events.slice(indexOf(events, "number", since?.events ?? 0), run.known());
  const delivered = new Set(window.flatMap((event) => (event.what === "delivered" ? event.message : [])));
  const messages = [
    ...view.flights.map((flight) => ({ ...flight, message: flight.id })),
    ...window.flatMap((event) => {
      if (event.what === "lost" && event.message === null) return event;
      return event.what === "sent" || event.what === "delivered" ? event : [];
    }),
  ];
  const busy = new Set(view.clients.flatMap(({ client, busy }) => (busy ? `c${client}` : [])));
  const flows = new Map<string, Flow>();
  const carried = new Map<string, string[]>();
  for (const sent of messages) {
    const { from, to, message } = sent;
    const [topic, name = "", entries = []] =
      topicOf({ ...sent, isRoutine: busy.has(from) || busy.has(to) }, run.kind, language) ?? [];
    const route = routes.find(
      (one) => one.topic === topic && [from, ""].includes(one.from) && [to, ""].includes(one.to),
    );
    const isDown = view.machines.some(({ node, up }) => String(node) === to && !up);
    const isBlocked = !delivered.has(message ?? -1) && (isDown || !reaches(view, from, to));
    const flight = view.flights.find(({ id }) => id === message);
    const isLate = flight !== undefined && (flight.held || view.slow.some(({ address }) => address === to));
    if (!route) continue;
    const key = `${topic} ${from} ${to}`;
    carried.set(key, [...new Set([...(carried.get(key) ?? []), ...entries])]);
    const label = `${name} ${carried.get(key)!.slice(-LISTED).join(", ")}`.trim();
    flows.set(key, {
      topic: route.topic,
      from,
      to,
      label: isLate ? say(language).late(label) : label,
      isBlocked,
      isLate,
    });
  }
  return [...flows.values()];
}

/** How far apart the arrows of both directions are from their link's middle. */
const SIDE = 11;
/** The share of its way at which a blocked or late message ends. */
const STOPS_AT = 0.62;
/** The shortest part of an arrow that is drawn. Its head needs that much. */
const SHORTEST = 24;
/** How far a figure's caption reaches along an arrow. */
const STUB = 70;
/** Where along an arrow its label is tried, in this order. */
const LABEL_SHARES = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8];
/** The room that a label keeps from other labels and lines, tried in this order. Only the last lets it cut a line. */
const CLEARANCES = [20, 10, 2, undefined];

/** Places the flows' labels, and returns the function that draws them once all labels have their places. */
export function drawFlows(
  flows: readonly Flow[],
  view: View,
  layout: Layout,
  labels: Labels,
  unit: number,
): () => unknown {
  const { places } = layout;
  const font = Math.max(21, 12 * unit);
  const links = view.machines.flatMap((machine) => {
    const [master, replica] = ["follows" in machine ? String(machine.follows) : "", String(machine.node)];
    const [from, to] = [places.get(master), places.get(replica)];
    const isUp = view.machines.every(({ node, up }) => up || ![master, replica].includes(String(node)));
    const hasFlow = flows.some((flow) => [flow.from, flow.to].every((id) => id === master || id === replica));
    return from && to && isUp && !hasFlow && reaches(view, master, replica) ? lineBetween(from, to, 0) : [];
  });
  const arrows = flows
    .toSorted((a, b) => Number(a.isBlocked) - Number(b.isBlocked))
    .flatMap((flow) => {
      const [from, to] = [places.get(flow.from), places.get(flow.to)];
      if (!from || !to) return [];
      const isTwoWay = flows.some((other) => other.from === flow.to && other.to === flow.from);
      const { at, normal } = lineBetween(from, to, isTwoWay ? SIDE : 0);
      const end = flow.isBlocked || flow.isLate ? STOPS_AT : 1;
      return { flow, isTwoWay, normal, at: (share: number) => at(share * end) };
    });
  const spots = new Map<Flow, Point>();
  for (const clearance of CLEARANCES) {
    for (const own of arrows) {
      const { flow, isTwoWay, normal, at } = own;
      // Of three or more equal arrows, one has the label.
      const equals = flows.filter(({ label }) => label === flow.label);
      if (spots.has(flow) || (equals.length > 2 && equals.some((equal) => spots.has(equal)))) continue;
      const [width, height] = [widthOf(flow.label, font), font * 1.3];
      const [wide, high] = [width + 2 * (clearance ?? 0), height + 2 * (clearance ?? 0)];
      const others = clearance === undefined ? [] : [...links, ...arrows.filter((other) => other !== own)];
      // Beside the arrow, on its outer side.
      const away = 8 + (Math.abs(normal.x) * width + Math.abs(normal.y) * height) / 2;
      const beside = isTwoWay ? [away] : [away, -away];
      const offsets = clearance === undefined ? [...beside, 0, away + height, -away - height] : beside;
      const spot = offsets
        .flatMap((offset) =>
          LABEL_SHARES.map(at).map(({ x, y }) => ({ x: x + normal.x * offset, y: y + normal.y * offset })),
        )
        .find(
          ({ x, y }) =>
            Math.abs(2 * x - layout.width) + width < layout.width &&
            Math.abs(2 * y - layout.height) + height < layout.height &&
            labels.isFree(x, y, wide, high) &&
            !crossesAny(others, { x, y }, wide, high),
        );
      if (!spot) continue;
      labels.reserve(spot.x, spot.y, width, height);
      spots.set(flow, spot);
    }
  }
  return () => [
    links.map(({ at }) => svg`<g class="copies">${arrow(at(0), at(1), labels, false)}</g>`),
    arrows.map(({ flow, at }) => {
      const spot = spots.get(flow);
      return svg`<g class="flow ${flow.isBlocked ? "blocked" : ""}" data-topic=${flow.topic} data-label=${flow.label}>
        ${arrow(at(0), at(1), labels, flow.isBlocked)}
        ${spot ? svg`<text class="label" x=${spot.x} y=${spot.y} font-size=${font}>${flow.label}</text>` : nothing}</g>`;
    }),
  ];
}

function crossesAny(
  lines: readonly { at: (share: number) => Point }[],
  { x, y }: Point,
  width: number,
  height: number,
): boolean {
  const box = new Labels();
  box.reserve(x, y, width, height);
  return lines.some(({ at }) => box.around(at(0), at(1)) !== new Labels().around(at(0), at(1)));
}

/** Returns the line from edge to edge of two figures, moved to its right by `side`. */
function lineBetween(from: Place, to: Place, side: number): { at: (share: number) => Point; normal: Point } {
  const length = distance(from, to) || 1;
  const [along, down] = [(to.x - from.x) / length, (to.y - from.y) / length];
  const [first, last] = [from.size + 16, length - to.size - 18];
  const at = (share: number) => ({
    x: from.x + along * (first + share * (last - first)) - down * side,
    y: from.y + down * (first + share * (last - first)) + along * side,
  });
  return { at, normal: { x: -down, y: along } };
}

/** Draws a line that leaves out the labels. Its head, or a cross, is where its last visible part ends. */
function arrow(start: Point, end: Point, labels: Labels, isBlocked: boolean): unknown {
  const parts = labels.visibleParts(start, end).filter(([from, to]) => distance(from, to) >= SHORTEST);
  // An arrow that passes its sender's caption starts behind it.
  if (parts.length > 1 && distance(start, parts[0]![1]) < STUB) parts.shift();
  const { x, y } = parts.at(-1)?.[1] ?? end;
  const degrees = (Math.atan2(end.y - start.y, end.x - start.x) * 180) / Math.PI;
  return svg`<path class="shaft" d=${parts.map(([from, to]) => `M${from.x} ${from.y}L${to.x} ${to.y}`).join("")} />
    <path class="head" transform="translate(${x} ${y}) rotate(${degrees})" d=${isBlocked ? "M-10 -10L10 10M-10 10L10 -10" : "M-16 -9L0 0L-16 9"} />`;
}
