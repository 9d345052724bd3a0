/** A run: a world, how far it was played, and the branches that began where somebody changed its past. */
import { type ClientView, type Event, type Kind, type Moment, type View, World } from "quorate/sim/slim";
import { type Engine, type Holder, engineOf, hold, release } from "./engine.js";

/** What a diagram is drawn from. */
export interface Lived {
  readonly now: number;
  readonly end: number;
  readonly events: readonly Event[];
}

/** What answers the engine's questions: each branch its own. */
export interface Asked {
  ask(question: string): string;
}

/** One way that things went. */
export interface Branch {
  readonly id: number;
  /** When it left the one that it came from, and what was done then. */
  readonly from: number;
  readonly why: string;
}

/** A world that becomes a branch, and how it came to be. */
export interface Way extends Omit<Branch, "id"> {
  readonly world: World;
}

interface Line extends Branch {
  world: World;
  /** Whether it began with something that was done here. */
  readonly isOwn: boolean;
  /** All that happened up to `end`, even while the world is further back. */
  events: Event[];
  /** The number of the world's events before the first of `events`. */
  dropped: number;
  /** The latest moment that was reached. */
  end: Moment;
  /** The world as text, while there is no engine for it. */
  saved?: { script: string; at: Moment };
}

/** The client that stands for programs from outside. */
export const GUESTS = 200;
/** How many milliseconds another branch may go on at once. */
const PEEK = 8;
/** The most branches that are kept. */
const BRANCHES = 8;
/** The most events that are processed between two looks at the clock. */
export const SLICE = 16;
/** After how many events without one that counts a step ends. */
const TRIES = 20_000;

/**
 * Runs a world to a time, or until the real time `until`, and returns whether it arrived. It counts events, because a busy world may
 * need seconds for one microsecond.
 */
export function advance(world: World, at: number, until: number): boolean {
  while (world.now <= at && world.until(`events >= ${world.eventCount + SLICE}`, at - world.now)) {
    if (performance.now() >= until) return false;
  }
  return true;
}

/** The place of the first event at or after that number, or time. */
export function indexOf(events: readonly Event[], by: "number" | "at", from: number): number {
  let [low, high] = [0, events.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (events[middle]![by] < from) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class Run implements Holder {
  readonly kind: Kind;
  readonly needs: Engine;
  readonly #lines: Line[];
  #line: Line;
  #next = 0;
  readonly #hasGuests: boolean;
  /** Whether anything was done to it. */
  isTouched = false;
  #view: View | undefined;

  /** Takes the world over, at whatever moment it is. */
  constructor(way: Way) {
    this.kind = way.world.view().kind;
    const script = way.world.toScript();
    this.needs = engineOf(script);
    this.#hasGuests = /^at \S+ guest /m.test(script);
    this.#line = this.#lineOf(way, false);
    this.#lines = [this.#line];
    hold(this);
  }

  free(): void {
    release(this);
    for (const { world } of this.#lines) world.free();
  }

  // ---- this moment

  get now(): number {
    return this.#line.world.now;
  }

  /** How far it was played. */
  get end(): number {
    return Math.max(this.#line.end.at, this.now);
  }

  get view(): View {
    if (this.#view) return this.#view;
    const view = this.#line.world.view();
    const guests = { ...idleClient(GUESTS), busy: true };
    return (this.#view = this.#hasGuests ? { ...view, clients: [...view.clients, guests] } : view);
  }

  /** What happened in this branch, its known future too, in order. */
  get events(): readonly Event[] {
    return this.#line.events;
  }

  /** How many of them happened up to this moment. */
  known(): number {
    const { world, events, dropped } = this.#line;
    // What was done at this very moment has the number of the event that comes next.
    const first = indexOf(events, "number", world.eventCount);
    return first + world.events(dropped + first).length;
  }

  ask(question: string): string {
    return this.#line.world.ask(question);
  }

  /** Returns the views of earlier moments of this branch. The run stays where it is. */
  viewsAt(...moments: Moment[]): View[] {
    const { world } = this.#line;
    const now = world.moment();
    const views = moments.map((moment) => (world.seekMoment(moment), world.view()));
    world.seekMoment(now);
    return views;
  }

  hash(): string {
    return this.#line.world.stateHash();
  }

  // ---- time

  /**
   * Goes to a time, back or on. Stops early where that would take longer than so many milliseconds, and says whether it arrived.
   */
  seek(at: number, within = Infinity): boolean {
    const { world, end } = this.#line;
    const until = performance.now() + within;
    if (at <= end.at) world.seek(Math.max(at, 0));
    else if (world.now < end.at) world.seekMoment(end);
    const hasArrived = at <= end.at || advance(world, at, until);
    this.#moved();
    return hasArrived;
  }

  seekMoment(moment: Moment): void {
    this.#line.world.seekMoment(moment);
    this.#moved();
  }

  /** Lets things happen until one of them counts. If none does within that time, in microseconds, all is as it was, and it says so. */
  step(counts: (event: Event) => boolean = () => true, within = Infinity): boolean {
    const { world } = this.#line;
    const began = world.moment();
    for (let tries = 0; tries < TRIES && world.now - began.at <= within; tries++) {
      const before = world.eventCount;
      if (!world.step()) break;
      this.#moved();
      const { events } = this.#line;
      for (let at = indexOf(events, "number", before); events[at] && events[at]!.number < world.eventCount; at++) if (counts(events[at]!)) return true;
    }
    this.seekMoment(began);
    return false;
  }

  /** Goes back to before the last thing that counts. */
  stepBack(counts: (event: Event) => boolean = () => true): void {
    const { world, events } = this.#line;
    let at = indexOf(events, "number", world.eventCount - 1) - 1;
    while (at >= 0 && !counts(events[at]!)) at--;
    world.seekEvent(at >= 0 ? events[at]!.number + 1 : 0);
    this.#moved();
  }

  // ---- what is done

  /**
   * Does something to the world, now. What was known of its future becomes a branch of its own.
   *
   * @throws {SimError}
   */
  act(action: string): void {
    this.isTouched = true;
    const line = this.#line;
    const isPast = line.world.eventCount < line.end.events || line.world.now < line.end.at;
    if (isPast) this.fork([action]);
    else line.world.act(action);
    this.#moved();
  }

  /**
   * Starts a branch at this moment, with these actions. The last one names it.
   *
   * @throws {SimError}
   */
  fork(actions: readonly string[]): void {
    const line = this.#line;
    const world = line.world.branch();
    try {
      for (const action of actions) world.act(action);
    } catch (error) {
      world.free();
      throw error;
    }
    this.#line = this.#lineOf({ world, why: actions.at(-1) ?? "…", from: world.now }, true);
    this.#lines.push(this.#line);
    const oldest = this.#lines.find((old) => old.isOwn && old !== this.#line && old !== line);
    if (this.#lines.length > BRANCHES && oldest) this.#drop(oldest);
    this.#moved();
  }

  /** Adds what happened otherwise from somewhere on. */
  addBranch(way: Way): number {
    const line = this.#lineOf(way, false);
    this.#lines.push(line);
    return line.id;
  }

  get branches(): readonly Branch[] {
    return this.#lines;
  }

  /** Another branch at this time. If it was not played so far, it goes on, for as long as a frame may take. */
  peek(id: number): Lived & Asked & { readonly view: View } {
    const line = this.#lines.find((line) => line.id === id) ?? this.#line;
    line.world.seek(Math.min(this.now, line.end.at));
    advance(line.world, this.now, performance.now() + PEEK);
    extend(line);
    return {
      now: line.world.now,
      end: line.end.at,
      events: line.events,
      ask: (question) => line.world.ask(question),
      get view() {
        return line.world.view();
      },
    };
  }

  get branch(): number {
    return this.#line.id;
  }

  /** Goes over to another branch, to the same time if it was ever there. */
  switchTo(id: number): void {
    const line = this.#lines.find((line) => line.id === id);
    if (!line || line === this.#line) return;
    const { now } = this;
    this.#line = line;
    line.world.seek(Math.min(now, line.end.at));
    this.#moved();
  }

  #lineOf(way: Way, isOwn: boolean): Line {
    return { ...way, isOwn, id: this.#next++, events: way.world.events(), dropped: droppedEvents(way.world), end: way.world.moment() };
  }

  #drop(line: Line): void {
    line.world.free();
    this.#lines.splice(this.#lines.indexOf(line), 1);
  }

  // ---- as text

  /** The script that leads to the end of this branch. */
  toScript(): string {
    const { world, end } = this.#line;
    const now = world.moment();
    world.seekMoment(end);
    const script = world.toScript();
    world.seekMoment(now);
    return script;
  }

  /** Before the engine is replaced. */
  save(): void {
    const current = this.#line;
    for (const line of this.#lines) {
      this.#line = line;
      line.saved = { at: line.world.moment(), script: this.toScript() };
      line.world.free();
    }
    this.#line = current;
  }

  /** After it was. */
  restore(): void {
    for (const line of this.#lines) {
      if (!line.saved) continue;
      line.world = World.fromScript(line.saved.script);
      line.world.run();
      line.world.seekMoment(line.saved.at);
      delete line.saved;
    }
    this.#view = undefined;
  }

  // ---- within

  #moved(): void {
    this.#view = undefined;
    extend(this.#line);
  }
}

function droppedEvents(world: World): number {
  return Number(world.ask("dropped-events"));
}

/** Notes what a branch has come to know, if it came further than ever before. */
function extend(line: Line): void {
  const moment = line.world.moment();
  if (moment.events <= line.end.events && moment.actions <= line.end.actions && moment.at <= line.end.at) return;
  const dropped = droppedEvents(line.world);
  if (dropped > line.dropped + line.events.length) [line.events, line.dropped] = [[], dropped];
  for (const event of line.world.events(line.dropped + line.events.length)) line.events.push(event);
  line.end = moment;
}

/** Returns the view of a client that has done nothing. */
export function idleClient(client: number): ClientView {
  return { client, busy: false, target: 0, attempts: 0, last: null, process: "awake", activity: { kind: "idle" }, doing: "" };
}
