/** Where figures stand: as their kind has them. They move only if straight lines cannot separate the parts of a split network. */
import type { ClientView, View } from "quorate/sim/slim";
import { type Figure, onRing } from "../kinds/kind.js";
import type { Size } from "../look.js";
import { isClient } from "./figures.js";
import { type Division, type Island, SHORE, UNDIVIDED, contains, divide, rectangle } from "./islands.js";

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Place extends Point {
  /** Half of its width. */
  readonly size: number;
}

export interface Layout extends Size, Division {
  readonly places: ReadonlyMap<string, Place>;
  /** Below 1 where figures have to be small. */
  readonly scale: number;
}

/** The stage has the shape of its element, and always this area in its own units. */
const AREA = 560_000;
const SIZES = { leads: 62, asks: 46, follows: 42, client: 26 };
/** How far apart machines of full size are; the room for a row or column of clients, and between islands. */
const APART = 165;
const AISLE = 96;

export function reaches({ cuts }: View, a: string, b: string): boolean {
  return !cuts.some(({ from, to }) => from === a && to === b) || !cuts.some(({ from, to }) => from === b && to === a);
}

/** The groups of machines between which nothing gets through. */
export function islandsOf(view: View): string[][] {
  const left = new Set(view.machines.map(({ node }) => String(node)));
  const islands: string[][] = [];
  for (const first of left) {
    const island = [first];
    left.delete(first);
    for (const id of island) for (const other of left) if (reaches(view, id, other) && left.delete(other)) island.push(other);
    islands.push(island);
  }
  return islands;
}

/** Returns the id of the figure that a client talks to. With a proxy, only that talks to a member. */
export function targetOf({ clients }: View, { client, target }: ClientView): string {
  const proxy = clients.find(({ activity }) => activity.kind === "proxy");
  return proxy && proxy.client !== client ? `c${proxy.client}` : String(target);
}

/** Returns the size of a stage of that shape, in its own units. */
export function unitsOf(aspect: number, zoom = 1): Size {
  return { width: Math.sqrt(AREA * aspect) / zoom, height: Math.sqrt(AREA / aspect) / zoom };
}

export function sizeOfFigure({ id, standing, value }: Figure, scale: number): number {
  return isClient(id) ? SIZES.client : SIZES[value === undefined ? standing : "leads"] * scale;
}

/** `below` is the room for the labels under a machine's middle, and `aisle` that for clients at the sides. */
export function layOut(figures: readonly Figure[], view: View, aspect: number, { zoom = 1, below = 122, aisle = Infinity } = {}): Layout {
  const size = unitsOf(aspect, zoom);
  return arrange(figures, view, size, below, aisle, false) ?? arrange(figures, view, size, below, aisle, true)!;
}

/** With `inStrips`, each part of the network gets a strip of the stage, which always succeeds. */
function arrange(figures: readonly Figure[], view: View, { width, height }: Size, foot: number, aisle: number, inStrips: boolean): Layout | undefined {
  const machines = figures.filter(({ id }) => !isClient(id));
  const clients = figures.map(({ id }) => id).filter(isClient);
  const points = new Map<string, Point>();
  /** Fills a strip of the stage with machines, in the shape that is given, and has their clients in a row below them. */
  const fill = (left: number, room: number, ids: readonly string[], shape: readonly Point[], below: readonly string[]) => {
    const margin = Math.min(96, room / 2);
    const xs = stretch(shape.map(({ x }) => x), left + margin, left + room - margin);
    const ys = stretch(shape.map(({ y }) => y), 88, height - foot - (below.length ? AISLE : 0));
    ids.forEach((id, at) => points.set(id, { x: xs[at]!, y: ys[at]! }));
    below.forEach((id, at) => points.set(id, { x: left + (room * (at + 0.5)) / below.length, y: height - 70 }));
  };
  const column = (x: number, ids: readonly string[]) => ids.forEach((id, at) => points.set(id, { x, y: height - 70 - at * Math.min(150, (height - 40) / ids.length) }));

  const groups = islandsOf(view);
  const homeOf = (client: string) => {
    const reached = groups.filter((ids) => ids.some((id) => reaches(view, client, id)));
    return reached.length === 1 ? reached[0] : undefined;
  };
  let division: Division | undefined;
  if (!inStrips) {
    const proxied = view.clients.filter((client) => isClient(targetOf(view, client))).map(({ client }) => `c${client}`);
    const side = width / height > 1.1 && !proxied[0] ? Math.min(Math.max(AISLE, (width - height * 1.2) / 2), aisle) : 0;
    fill(side, width - 2 * side, machines.map(({ id }) => id), machines.map(({ x = 0, y = 0 }) => ({ x, y })), side ? [] : clients);
    if (proxied[0]) {
      const rows = [machines.map(({ id }) => id), clients.filter((id) => !proxied.includes(id)), proxied];
      rows.forEach((ids, row) => ids.forEach((id, at) => points.set(id, { x: (width * (at + 0.5)) / ids.length, y: [88, height * 0.6, height - 70][row]! })));
    }
    if (side) [side * 0.6, width - side * 0.6].forEach((x, which) => column(x, clients.filter((_, at) => at % 2 === which)));
    division = groups.length > 1 ? divide(groups, points, { width, height }) : UNDIVIDED;
  } else {
    const gap = AISLE / Math.sqrt(groups.length - 1);
    const unit = (width - gap * (groups.length - 1)) / groups.reduce((sum, ids) => sum + Math.sqrt(ids.length), 0);
    const membersOf = (ids: readonly string[]) => machines.filter(({ id }) => ids.includes(id));
    const middleOf = (ids: readonly string[]) => membersOf(ids).reduce((sum, { x = 0 }) => sum + x / ids.length, 0);
    const [islands, borders] = [[] as Island[], [] as number[]];
    let x = 0;
    for (const ids of groups.toSorted((a, b) => middleOf(a) - middleOf(b))) {
      const room = unit * Math.sqrt(ids.length);
      const inReadingOrder = (a: Partial<Point>, b: Partial<Point>) => Math.round(100 * ((a.y ?? 0) - (b.y ?? 0))) || (a.x ?? 0) - (b.x ?? 0);
      const downwards = membersOf(ids).sort(inReadingOrder);
      const ring = ids.map((_, at) => onRing(at, ids.length)).sort(inReadingOrder);
      fill(x, room, downwards.map(({ id }) => id), ring, clients.filter((id) => homeOf(id) === ids));
      islands.push({ ids, outline: rectangle(x, room, height) });
      if (x > 0) borders.push(x - gap / 2);
      x += room + gap;
    }
    column(borders[0]!, clients.filter((id) => !homeOf(id)));
    division = { islands, knives: borders.map((x) => [{ x, y: SHORE }, { x, y: height - SHORE }]) };
  }
  if (!division) return undefined;
  // A client that reaches several parts of the network stands on the line between them.
  const isBetween = (client: string) => groups.filter((ids) => ids.some((id) => reaches(view, client, id))).length > 1;
  const [from, to] = division.knives[0] ?? [];
  for (const id of from && to ? clients.filter(isBetween) : []) {
    const others = [...points].flatMap(([other, point]) => (other === id || (isClient(other) && other > id) ? [] : [point, { x: point.x, y: point.y + 70 }]));
    const spots = Array.from({ length: 17 }, (_, step) => 0.08 + step * 0.05).map((share) => ({ x: from!.x + share * (to!.x - from!.x), y: from!.y + share * (to!.y - from!.y) }));
    const room = (spot: Point) => Math.min(...others.map((other) => distance(spot, other)));
    points.set(id, spots.sort((a, b) => room(b) - room(a))[0]!);
  }
  const islandOf = (machine: string | undefined) => division.islands.find(({ ids }) => ids.some((id) => id === machine));
  const closest = machines.reduce((least, { id }, at) => Math.min(least, ...machines.slice(0, at).map((other) => distance(points.get(id)!, points.get(other.id)!))), APART);
  const scale = Math.max(closest / APART, 0.25);
  for (const { client, target, busy } of view.clients.some(({ activity }) => activity.kind === "proxy") ? [] : view.clients) {
    const [id, machine] = [`c${client}`, String(target)];
    // A cluster's busy clients turn to another master with each key, and would never come to rest.
    if (!points.has(id) || isBetween(id) || !points.has(machine) || !reaches(view, id, machine) || (busy && view.kind === "cluster")) continue;
    const spot = spotBeside(id, machine, points, scale, foot, { width, height }, islandOf(machine));
    if (spot) points.set(id, spot);
  }
  // A client that reaches only one part of the network stands in it.
  for (const id of inStrips ? [] : clients) {
    const island = islandOf(homeOf(id)?.[0]);
    if (!island || contains(island, points.get(id)!)) continue;
    const spot = island.ids.map((machine) => spotBeside(id, machine, points, scale, foot, { width, height }, island)).find(Boolean);
    if (!spot) return undefined;
    points.set(id, spot);
  }
  const places = new Map(figures.map((figure) => [figure.id, { ...points.get(figure.id)!, size: sizeOfFigure(figure, scale) }]));
  return { ...division, width, height, places, scale };
}

/** Finds a free place for a client that is nearer to its machine than to any other, preferably on the outer side. */
function spotBeside(client: string, machine: string, points: ReadonlyMap<string, Point>, scale: number, foot: number, area: Size, island: Island | undefined): Point | undefined {
  const home = points.get(machine)!;
  const others = [...points].filter(([id]) => id !== client);
  // Any machine may become the leader, so each is given a leader's room. Labels are below the figures.
  const reach = SIZES.leads * scale + SIZES.client + 22;
  const covers = ({ x, y }: Point, id: string, other: Point) => {
    const [across, above, below] = isClient(id) ? [AISLE, 84, 84] : [reach + 36, reach + 44, reach + foot - 78];
    return Math.abs(x - other.x) < across && y > other.y - above && y < other.y + below;
  };
  const isFree = (spot: Point) =>
    (!island || contains(island, spot)) && Math.abs(spot.x - area.width / 2) < area.width / 2 - 40 && spot.y > 32 && spot.y < area.height - 56 &&
    others.every(([id, other]) => !covers(spot, id, other) && (isClient(id) || distance(spot, other) >= distance(spot, home)));
  const middle = { x: area.width / 2, y: area.height / 2 };
  const rings = [16, 64].flatMap((count) => [24, 56, 110].map((gap) => ({ count, radius: reach + gap })));
  for (const { count, radius } of rings) {
    const spots = Array.from({ length: count }, (_, at) => onRing(at, count, radius)).map(({ x, y }) => ({ x: home.x + x, y: home.y + y }));
    const spot = spots.sort((a, b) => Math.round(distance(b, middle) - distance(a, middle))).find(isFree);
    if (spot) return spot;
  }
  return undefined;
}

export function distance(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y);
}

function stretch(values: readonly number[], from: number, to: number): number[] {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return values.map((value) => from + (to - from) * (most - least < 0.01 ? 0.5 : (value - least) / (most - least)));
}
