/** The space-time diagram: a lane a machine, time runs down, an arrow is a message. It draws what it shows, and never the whole. */
import type { Event, View } from "quorate/sim/slim";
import type { KindOfWorld } from "./kinds/kind.js";
import { Labels, widthOf } from "./labels.js";
import type { Look, Size } from "./look.js";
import { type Lived, indexOf } from "./run.js";
import { FATES, addressName, involvesGuest, isGuestRequest } from "./stage/figures.js";

export interface Diagram {
  readonly run: Lived;
  readonly kind: Pick<KindOfWorld, "isQuiet" | "holds"> & Partial<Pick<KindOfWorld, "name">>;
  /** The machines and clients, in the order of their lanes. */
  readonly lanes: readonly string[];
  /** How much time the picture holds. */
  readonly span: number;
  readonly hovered: string | undefined;
  readonly look: Look;
  /** Tells sentinels from servers. */
  readonly view?: View;
  /** Returns the label of a term. */
  term?(term: number): string;
}

const TOP = 26;
const LEFT = 52;
/** Where the present is, from the top. */
export const PRESENT = 0.72;
/** Up to how much time in a picture heartbeats do not fill it. */
const ROOMY = 200_000;
/** Up to how much time in a picture arrows say what they carry, and in how many letters. */
const CLOSE = 30_000;
const LABEL = 18;
/** How tall a client's bar has to be to have its text beside it, and how wide a letter is. */
const ROW = 14;
const LETTER = 7;
/** How long the line of a lost message is, and how little an arrow falls that is drawn as a line. */
const LOST = 14;
const LEVEL = 3;
/** How far below the picture messages are looked for that began in it, in pictures. */
const REACH = 0.5;

/** The time at a height of the picture. */
export function timeAt(y: number, height: number, { run, span }: Pick<Diagram, "run" | "span">): number {
  return run.now + ((y - TOP) / (height - TOP) - PRESENT) * span;
}

/** Where a diagram of that size has its lanes and its times. */
function measure(width: number, height: number, { run, lanes, span }: Pick<Diagram, "run" | "lanes" | "span">) {
  const from = run.now - PRESENT * span;
  // What a client asks stands to the right of its lane.
  const step = (width - LEFT) / (lanes.length + (lanes.at(-1)?.startsWith("c") ? 0.5 : 0));
  return {
    from,
    to: from + span,
    step,
    y: (at: number) => TOP + ((at - from) / span) * (height - TOP),
    places: new Map(lanes.map((lane, at) => [lane, LEFT + (at + 0.5) * step])),
  };
}

type Delivered = Extract<Event, { what: "delivered" }>;

/** How near one has to be to an arrow to mean it, in pixels. */
const NEAR = 7;

/** The message whose arrow is at that point of the picture. */
export function messageAt(px: number, py: number, width: number, height: number, diagram: Pick<Diagram, "run" | "lanes" | "span" | "kind">): Delivered | undefined {
  const { from, to, y, places } = measure(width, height, diagram);
  const { events } = diagram.run;
  let [nearest, found]: [number, Delivered | undefined] = [NEAR, undefined];
  for (let at = indexOf(events, "at", from); at < events.length && events[at]!.at < to + diagram.span * REACH; at++) {
    const event = events[at]!;
    if (event.what !== "delivered" || diagram.kind.isQuiet(event)) continue;
    const [ax, bx] = [places.get(event.from), places.get(event.to)];
    if (ax === undefined || bx === undefined) continue;
    const [ay, dx, dy] = [y(event.sent), bx - ax, y(event.at) - y(event.sent)];
    const along = Math.min(Math.max(((px - ax) * dx + (py - ay) * dy) / (dx * dx + dy * dy || 1), 0), 1);
    const distance = Math.hypot(px - ax - along * dx, py - ay - along * dy);
    if (distance < nearest) [nearest, found] = [distance, event];
  }
  return found;
}

/** What the picture is drawn with: the context of a canvas, or whatever writes the same down. */
export type Pen = Pick<
  CanvasRenderingContext2D,
  "font" | "textAlign" | "fillStyle" | "strokeStyle" | "lineWidth" | "globalAlpha" | "setLineDash" | "beginPath" | "moveTo" | "lineTo" | "stroke" | "fillRect" | "fillText"
>;

/** How many pixels a unit is: a wide diagram has large type. */
export function zoomOf(width: number): number {
  return Math.max(width / 520, 1);
}

export function drawDiagram(canvas: HTMLCanvasElement, size: Size, diagram: Diagram): void {
  const { width, height } = size;
  const scale = devicePixelRatio || 1;
  if (canvas.width !== Math.round(width * scale)) canvas.width = Math.round(width * scale);
  if (canvas.height !== Math.round(height * scale)) canvas.height = Math.round(height * scale);
  const context = canvas.getContext("2d")!;
  context.setTransform(scale, 0, 0, scale, 0, 0);
  context.clearRect(0, 0, width, height);
  const zoom = zoomOf(width);
  context.scale(zoom, zoom);
  paint(context, { width: width / zoom, height: height / zoom }, diagram);
}

export function paint(pen: Pen, { width, height }: Size, diagram: Diagram): void {
  const { run, look } = diagram;
  const plan = measure(width, height, diagram);
  const { y, places } = plan;
  const sheet: Sheet = { captions: [], ...diagram, ...plan, pen, height, first: indexOf(run.events, "at", plan.from), last: indexOf(run.events, "at", plan.to) };
  pen.font = `12px ${look.font}`;
  drawTimes(sheet, width);
  drawClients(sheet);
  drawMachines(sheet);
  drawMessages(sheet);
  pen.strokeStyle = look.color("accent");
  pen.lineWidth = 2;
  line(pen, LEFT, y(run.now), width, y(run.now));
  drawCaptions(sheet);

  // Names above.
  pen.fillStyle = look.color("panel");
  pen.fillRect(0, 0, width, TOP - 4);
  pen.fillStyle = look.color("ink");
  pen.textAlign = "center";
  for (const [lane, x] of places) pen.fillText(addressName(lane, diagram.view), x, 16);
}

/** What is drawn, where, and with what. */
interface Sheet extends Diagram, ReturnType<typeof measure> {
  readonly pen: Pen;
  /** The labels, each by the left end of its baseline. */
  readonly captions: { text: string; x: number; y: number; isError?: boolean }[];
  readonly height: number;
  /** The places of the first event in the picture, and of the first after it. */
  readonly first: number;
  readonly last: number;
}

/** Draws the labels over all lines, on a clear ground. One that would cover another is left out. */
function drawCaptions({ pen, captions, look }: Sheet): void {
  const labels = new Labels();
  pen.textAlign = "left";
  for (const { text, x, y, isError } of captions) {
    const width = widthOf(text, 11);
    if (!text || !labels.claim(x + width / 2, y, width + 4, ROW)) continue;
    pen.fillStyle = look.color("panel");
    pen.fillRect(x - 2, y - 11, width + 2, ROW);
    pen.fillStyle = look.color(isError ? "bad" : "ink");
    pen.fillText(text, x, y, width);
  }
}

function drawTimes({ pen, span, from, to, y, look }: Sheet, width: number): void {
  pen.fillStyle = pen.strokeStyle = look.color("faint");
  pen.lineWidth = 1;
  pen.textAlign = "right";
  const grid = 10 ** Math.floor(Math.log10(span / 2));
  for (let at = Math.ceil(Math.max(from, 0) / grid) * grid; at < to; at += grid) {
    pen.globalAlpha = 0.25;
    line(pen, LEFT, y(at), width, y(at));
    pen.globalAlpha = 1;
    pen.fillText(mark(at, grid), LEFT - 4, y(at) + 4, LEFT - 6);
  }
}

/** How each machine was since when. */
function drawMachines({ pen, captions, term = String, run, lanes, to, y, places, height, first, last, look }: Sheet): void {
  const { events } = run;
  const [ink, faint] = [look.color("ink"), look.color("faint")];
  const states = before(events, first, lanes);
  const draw = (lane: string, at: number) => {
    const { role, since, isStill } = states.get(lane)!;
    const x = places.get(lane)!;
    const [top, bottom] = [Math.max(y(since), TOP), Math.min(y(at), height)];
    if (bottom <= top) return;
    pen.strokeStyle = role === "down" || isStill ? faint : ink;
    pen.lineWidth = role === "leader" ? 2 : 1.5;
    pen.setLineDash(role === "candidate" ? [5, 4] : role === "down" ? [1, 6] : []);
    for (const beside of role === "leader" ? [-2.5, 2.5] : [0]) line(pen, x + beside, top, x + beside, bottom);
    pen.setLineDash([]);
  };
  for (let at = first; at < last; at++) {
    const event = events[at]!;
    const lane = "node" in event ? String(event.node) : "";
    const state = states.get(lane);
    const changed = state && stateOf(event);
    if (!changed) continue;
    draw(lane, event.at);
    states.set(lane, { ...state, ...changed, since: event.at });
    if (changed.term) captions.push({ text: term(changed.term), x: places.get(lane)! + 7, y: y(event.at) + 4 });
  }
  for (const lane of states.keys()) draw(lane, Math.min(to, run.end));
}

/** What clients were about, as bars: what they hold, for as long as they believe in it, and what they asked, until they were answered. */
function drawClients(sheet: Sheet): void {
  const { pen, run, kind, lanes, to, y, places, height, look } = sheet;
  pen.strokeStyle = look.color("faint");
  pen.lineWidth = 1;
  for (const lane of lanes) if (lane.startsWith("c")) line(pen, places.get(lane)!, Math.max(y(0), TOP), places.get(lane)!, Math.min(y(Math.min(to, run.end)), height));
  if (kind.holds) drawBars(sheet, holding);
  if (kind.holds) drawBars(sheet, sleeping);
  drawBars(sheet, asking);
}

/** What begins a client's bar, with its text, or ends it, with a sign of how. */
interface Turn {
  readonly lane: string;
  /** Whoever asks again asks the same. */
  readonly serial?: number;
  readonly begins?: string;
  readonly sign?: string;
}

function drawBars({ pen, captions, run, kind, lanes, to, y, step, places, height, first, last, look }: Sheet, turnOf: (event: Event, kind: Diagram["kind"]) => Turn | undefined): void {
  const { events } = run;
  const clients = lanes.filter((lane) => lane.startsWith("c"));
  const draw = ({ lane, begins, at }: Turn & { at: number }, until: number, sign = "") => {
    const x = places.get(lane);
    if (x === undefined || begins === undefined) return;
    const [top, bottom] = [Math.max(y(at), TOP), Math.min(y(until), height)];
    const [color, width] = turnOf === sleeping ? ["panel", 2] : [sign === FATES.ok ? "good" : sign ? "bad" : turnOf === holding ? "accent" : "faint", 6];
    pen.fillStyle = look.color(color);
    pen.fillRect(x - width / 2, top, width, Math.max(bottom - top, 2));
    if (bottom - top < ROW) return;
    captions.push({ text: short(begins, Math.floor((step - 8) / LETTER)), x: x + 6, y: top + 10 });
    if (bottom < height) captions.push({ text: sign, x: x + 6, y: bottom });
  };
  // What each did last before the picture begins may reach into it.
  const latest = new Map<string, Turn & { at: number }>();
  for (let place = first - 1; place >= 0 && latest.size < clients.length; place--) {
    const turn = turnOf(events[place]!, kind);
    if (turn && !latest.has(turn.lane)) latest.set(turn.lane, { ...turn, at: events[place]!.at });
  }
  for (let place = first; place < last; place++) {
    const { at } = events[place]!;
    const turn = turnOf(events[place]!, kind);
    if (!turn) continue;
    const begun = latest.get(turn.lane);
    if (begun?.begins !== undefined && turn.serial !== undefined && begun.serial === turn.serial) continue;
    if (begun) draw(begun, at, turn.sign);
    latest.set(turn.lane, { ...turn, at });
  }
  for (const turn of latest.values()) draw(turn, Math.min(to, run.end));
}

function asking(event: Event): Turn | undefined {
  if (event.what === "asked") return { lane: `c${event.client}`, serial: event.serial, begins: event.text };
  if (event.what === "answered") return { lane: `c${event.client}`, sign: FATES[event.fate] };
  return killed(event, FATES.unknown);
}

function holding(event: Event, { holds }: Diagram["kind"]): Turn | undefined {
  if (event.what !== "learned") return killed(event, FATES.refused);
  const isHeld = holds![event.channel];
  return isHeld === undefined ? undefined : { lane: `c${event.client}`, ...(isHeld && { begins: event.text }) };
}

/** Whoever stands still holds what it held: its bar is hollow. */
function sleeping(event: Event): Turn | undefined {
  const [, deed, lane] = (event.what === "acted" && /^(sleep|wake|kill) (c\d+)$/.exec(event.text)) || [];
  return lane === undefined ? undefined : { lane, ...(deed === "sleep" && { begins: "" }) };
}

/** A client whose process ends holds nothing, and is told nothing. */
function killed(event: Event, sign: string): Turn | undefined {
  return event.what === "acted" && event.text.startsWith("kill ") ? { lane: event.text.slice(5), sign } : undefined;
}

/** No more letters than there is room for. */
function short(text: string, letters: number): string {
  return text.length > letters ? `${text.slice(0, Math.max(letters - 1, 1))}…` : text;
}

function drawMessages({ pen, captions, run, kind, span, hovered, to, y, places, first, look }: Sheet): void {
  const { events } = run;
  const [ink, accent, bad] = [look.color("ink"), look.color("accent"), look.color("bad")];
  /** The height at which each name was last written. */
  const named = new Map<string, number>();
  /** The last command of the user's program in each row. A handshake often comes just before it. */
  const commands = new Map<number, Delivered>();
  /** The error reply in each row, unless another command follows it there. */
  const errors = new Map<number, Delivered>();
  /** The row of the last line on each of that program's links. A busy program gets one line per row. */
  const drawnRows = new Map<string, number>();
  for (let at = first; at < events.length && events[at]!.at < to + span * REACH; at++) {
    const event = events[at]!;
    if (event.what !== "lost" && event.what !== "delivered") continue;
    const isQuiet = kind.isQuiet(event);
    const [a, b] = [places.get(event.from), places.get(event.to)];
    // Routine is drawn where there is room for it, and faintly.
    if (a === undefined || b === undefined || (isQuiet && (event.what === "lost" || span > ROOMY))) continue;
    if (event.what === "lost") {
      // It left its sender, and did not come far.
      const [x, height] = [a + (b > a ? LOST : -LOST), y(event.at)];
      pen.strokeStyle = bad;
      pen.lineWidth = 1.2;
      line(pen, a, height, x, height);
      line(pen, x - 3, height - 3, x + 3, height + 3);
      line(pen, x - 3, height + 3, x + 3, height - 3);
      continue;
    }
    const isHovered = hovered === `#${event.message}`;
    if (span > CLOSE && involvesGuest(event)) {
      const [link, row] = [event.from + event.to, Math.floor((y(event.sent) - y(0)) / ROW)];
      if (isGuestRequest(event)) {
        commands.set(row, event);
        errors.delete(row);
      } else if (event.error !== undefined) errors.set(row, event);
      if (drawnRows.get(link) === row && !isHovered) continue;
      drawnRows.set(link, row);
    }
    // From far away messages are level lines, and many in one place: arrows would be a black bar.
    const isLevel = y(event.at) - y(event.sent) < LEVEL;
    pen.strokeStyle = isHovered ? accent : ink;
    pen.globalAlpha = isHovered ? 1 : isQuiet ? 0.15 : isLevel ? 0.2 : event.at > run.now || event.kind.endsWith("Resp") ? 0.3 : 0.65;
    pen.lineWidth = isHovered ? 3 : isLevel ? 1 : 1.2;
    (isLevel && !isHovered ? line : arrow)(pen, a, y(event.sent), b, y(event.at));
    // From close by there is room for what it says, beside its beginning. Raft's messages read better by name.
    if (span <= CLOSE && !isQuiet && !event.raft) {
      const text = short(event.text.replace(/^!?"(.*)"$/, "$1"), LABEL);
      captions.push({ text, x: a + (b > a ? 7 : -7 - widthOf(text, 11)), y: y(event.sent) - 5 });
    } else if (kind.name && !isQuiet && !event.kind.endsWith("Resp") && !(event.from + event.to).includes("c")) {
      const [text, middle] = [kind.name(event.kind), (y(event.sent) + y(event.at)) / 2 - 3];
      if (middle > (named.get(text) ?? -Infinity) + 3 * ROW) captions.push({ text, x: (a + b - widthOf(text, 11)) / 2, y: middle });
      named.set(text, middle);
    }
    pen.globalAlpha = 1;
  }
  // An error stands below its line and a command above. Where they crowd, the errors are kept.
  for (const error of [...errors.values()].reverse()) {
    const text = short(error.error!, 2 * LABEL);
    captions.push({ text, x: places.get(error.to)! - 7 - widthOf(text, 11), y: y(error.sent) + ROW, isError: true });
  }
  for (const command of [...commands.values()].reverse()) {
    const text = short(command.text, 2 * LABEL);
    captions.push({ text, x: places.get(command.from)! - 7 - widthOf(text, 11), y: y(command.sent) - 5 });
  }
}

/** A time beside its line, with no more digits than tell it from the next: `1.2 s`, `130 ms`. */
function mark(at: number, grid: number): string {
  return at < 1_000_000 ? `${at / 1_000} ms` : `${(at / 1_000_000).toFixed(Math.max(6 - Math.log10(grid), 0))} s`;
}

type Role = "leader" | "candidate" | "follower" | "down";

/** How a machine is: one that stands still keeps its role. */
interface State {
  readonly role: Role;
  readonly isStill: boolean;
  readonly term?: number;
}

/** What an event says of how its machine is. */
function stateOf(event: Event): Partial<State> | undefined {
  switch (event.what) {
    case "paused":
      return { isStill: event.paused };
    case "crashed":
      return { role: "down", isStill: false };
    case "started":
      return { role: "follower", isStill: false };
    case "role":
      return { role: event.role === "leader" || event.role === "master" ? "leader" : event.role.endsWith("candidate") ? "candidate" : "follower", term: event.term };
    default:
      return undefined;
  }
}

/** How machines were at the place `at` of the events: looked for from there back to when each took its role. */
function before(events: readonly Event[], at: number, lanes: readonly string[]): Map<string, State & { since: number }> {
  const machines = lanes.filter((lane) => !lane.startsWith("c"));
  const known = new Map<string, Partial<State>>();
  const open = new Set(machines);
  for (let place = at - 1; place >= 0 && open.size > 0; place--) {
    const event = events[place]!;
    const lane = "node" in event ? String(event.node) : "";
    const told = open.has(lane) && stateOf(event);
    if (!told) continue;
    // What came later counts.
    known.set(lane, { ...told, ...known.get(lane) });
    if (told.role) open.delete(lane);
  }
  return new Map(machines.map((lane) => [lane, { role: "follower", isStill: false, ...known.get(lane), since: 0 }]));
}

function line(pen: Pen, x1: number, y1: number, x2: number, y2: number): void {
  pen.beginPath();
  pen.moveTo(x1, y1);
  pen.lineTo(x2, y2);
  pen.stroke();
}

function arrow(pen: Pen, x1: number, y1: number, x2: number, y2: number): void {
  line(pen, x1, y1, x2, y2);
  const angle = Math.atan2(y2 - y1, x2 - x1);
  pen.beginPath();
  pen.moveTo(x2 - 7 * Math.cos(angle - 0.4), y2 - 7 * Math.sin(angle - 0.4));
  pen.lineTo(x2, y2);
  pen.lineTo(x2 - 7 * Math.cos(angle + 0.4), y2 - 7 * Math.sin(angle + 0.4));
  pen.stroke();
}
