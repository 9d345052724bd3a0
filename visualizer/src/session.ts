/** A world that is open: how its time passes, what its tour tells, and what somebody has chosen in it. */
import type { Event } from "quorate/sim/slim";
import type { KindOfWorld } from "./kinds/kind.js";
import type { Look } from "./look.js";
import { isCalm } from "./motion.js";
import { type Lived, type Run, indexOf } from "./run.js";
import { type Diagram, PRESENT } from "./spacetime.js";
import { figuresOf, isGuestRequest } from "./stage/figures.js";
import { Tempo } from "./tempo.js";
import type { Language } from "./texts.js";
import { REVEALED, type Translations, inLanguage } from "./narration.js";
import { type Chapter, type Tour } from "./tour.js";
import { words } from "./words.js";

/** How much faster or slower than the usual pace. */
const SPEEDS = [1 / 16, 1 / 8, 1 / 4, 1 / 2, 1, 2, 4, 8, 16, 64];
/** What a step is. */
export const STRIDES = ["message", "event", "turn"] as const;
export type Stride = (typeof STRIDES)[number];
/** How many milliseconds it takes to read a letter. */
const READING: Record<Language, number> = { en: 50, "zh-CN": 160 };

/** How many seconds of playing the diagram holds. */
const PICTURE = 4;
/** The least time that it holds, in microseconds. */
const CLOSEST = 4_000;
/** For how many seconds of playing a step looks ahead. */
const PATIENCE = 30;
/** How often panels of text are drawn anew while the world runs, in milliseconds. */
const CALM = 120;
/** After how many milliseconds the way to a step plays twice as fast. It then gets faster still. */
const HURRY = 1_500;

/** How somebody likes to go through time, whichever world is open. */
export class Pace {
  static readonly slowest = 0;
  static readonly fastest = SPEEDS.length - 1;
  /** The place among the speeds. */
  speed = SPEEDS.indexOf(1);
  stride: Stride = "message";

  get factor(): number {
    return SPEEDS[this.speed]!;
  }

  faster(by: number): void {
    this.speed = Math.min(Math.max(this.speed + by, Pace.slowest), Pace.fastest);
  }
}

/** The page that shows it. */
export interface Page {
  readonly language: Language;
  readonly pace: Pace;
  /** Whether a tour goes on by itself, after time enough to read. */
  watch: boolean;
  /** Draws the picture anew. */
  redraw(): void;
  /** Draws the panels of text anew, too. */
  refresh(): void;
  /** Puts the run in the browser's history, so that a reload keeps it. */
  keep(session: Session): Promise<void>;
}

export class Session {
  readonly run: Run;
  /** Which text of the tour is told, and what was answered. */
  place = -1;
  answer: number | undefined;
  /** What is chosen, and what is pointed at: a machine, a client, or a message as `#12`. */
  chosen: string | undefined;
  hovered: string | undefined;
  /** The branch that is shown beside the present one. */
  compared: number | undefined;

  /** The panel that somebody has opened. Without one, it is that which the text speaks of. */
  tab: string | undefined;

  readonly #page: Page;
  /** How far somebody has been in each branch of a tour. */
  readonly #been = new Map<number, number>();
  /** The option that was chosen at each prediction, by its place. */
  readonly #predictions = new Map<number, number | undefined>();
  #isPlaying = false;
  /** The frame that is asked for, when the last one was, and when panels of text were drawn last. */
  #waiting = 0;
  #last = 0;
  #drawn = 0;
  /** The milliseconds since it began to play. */
  #played = 0;
  /** What ends the time for reading. */
  #reading = 0;
  readonly #tempo: Tempo;
  /** In a recorded run, the time from the program's last request to the end. */
  readonly #silence: { from: number; to: number } | undefined;

  /** Takes over the tour's run. */
  constructor(
    readonly kind: KindOfWorld,
    readonly tour: Tour,
    page: Page,
  ) {
    this.run = tour.run;
    this.#page = page;
    this.#tempo = new Tempo(kind, this.run);
    const last = this.run.events.findLast((event) => event.what === "delivered" && isGuestRequest(event));
    if (last && !tour.chapters[0]) this.#silence = { from: last.at, to: this.run.end };
  }

  close(): void {
    this.#stop();
    this.#stopReading();
    this.run.free();
  }

  // ---- time

  get isPlaying(): boolean {
    return this.#isPlaying;
  }

  /** Whether it plays, or a tour waits until its text can be read. */
  get isGoing(): boolean {
    return this.#isPlaying || this.#reading !== 0;
  }

  toggle(): void {
    if (this.isGoing) this.pause();
    else this.play();
  }

  play(): void {
    if (this.#isPlaying) return;
    this.#isPlaying = true;
    this.#last = this.#played = 0;
    this.#tempo.begin(this.tour.chapters[this.#ahead() ?? -1]?.moment.at);
    this.#waiting = requestAnimationFrame(this.#frame);
    this.#page.redraw();
  }

  pause(): void {
    this.#takeOver();
    this.#stop();
    this.#page.refresh();
  }

  #stop(): void {
    this.#isPlaying = false;
    cancelAnimationFrame(this.#waiting);
  }

  #frame = (real: number) => {
    const { run } = this;
    const passed = this.#last ? Math.min(real - this.#last, 100) : 16;
    this.#last = real;
    this.#played += passed;
    const next = this.#ahead() ?? -1;
    const end = this.tour.chapters[next]?.moment.at ?? Infinity;
    this.#tempo.play((passed / 1000) * this.#page.pace.factor * (next === this.place && next >= 0 ? 1 + (this.#played / HURRY) ** 3 : 1), end);
    if (run.now >= end) return this.tell(next, next === this.place ? this.answer : undefined);
    this.#waiting = requestAnimationFrame(this.#frame);
    if (real - this.#drawn > CALM) {
      this.#drawn = real;
      this.#page.refresh();
    } else this.#page.redraw();
  };

  /**
   * Lets so many things happen, or takes them back: each an `"event"`, what is a `"message"` or is told of, or what is a `"turn"`.
   * Says whether there was anything.
   */
  step(count: number, by: Stride = this.#page.pace.stride): boolean {
    const { run, kind } = this;
    this.#takeOver();
    this.#stop();
    const counts = {
      event: () => true,
      message: (event: Event) => event.what === "role" || kind.tell(event, "en") !== undefined || (event.what === "delivered" && !kind.isQuiet(event)),
      turn: (event: Event) => kind.rank(event) !== undefined,
    }[by];
    let isDone = true;
    for (let at = 0; at < Math.abs(count); at++) {
      if (count < 0) run.stepBack(counts);
      // Where nothing is to be told for long, there are still heartbeats.
      else isDone = run.step(counts, kind.pace * PATIENCE) || (by !== "turn" && run.step((event) => event.what === "delivered"));
    }
    this.#follow();
    this.#page.refresh();
    return isDone;
  }

  /** Goes to a time of the world, in microseconds. */
  seek(at: number): void {
    this.#takeOver();
    this.run.seek(Math.max(Math.round(at), 0));
    this.#follow();
    this.#page.refresh();
  }

  /**
   * Does something to the world, as a line of a script says it.
   *
   * @throws {SimError}
   */
  act(action: string): void {
    this.#takeOver();
    if (this.isTold) this.#leaveLesson([]);
    for (const line of action.trim().split("\n")) this.run.act(line);
    // What comes of it at once does so, also while nothing else goes on.
    this.run.seek(this.run.now);
    this.#page.refresh();
    void this.#page.keep(this);
  }

  /** Opens the workbench at this moment. The rules that staged the lesson's messages end, because the stage does not show them. */
  experiment(): void {
    this.#takeOver();
    this.#leaveLesson([...new Set(this.run.view.rules.map(({ kind }) => `release ${kind ?? "*"} * *`))]);
    if (!isCalm()) this.play();
    this.#page.refresh();
  }

  #leaveLesson(actions: readonly string[]): void {
    const { run } = this;
    const lacksTimers = (run.kind === "raft" || run.kind === "revision") && run.ask("setting timers") === "off";
    this.tab = this.subject;
    run.fork(lacksTimers ? [...actions, "set timers on"] : actions);
  }

  /** Whoever does something is not taken on by the tour any more. */
  #takeOver(): void {
    this.#page.watch = false;
    this.#stopReading();
  }

  /** How much time the diagram holds. Where a tour tells of milliseconds, it shows those. A paused recording reaches back to its program's last requests. */
  get span(): number {
    const usual = this.kind.pace * PICTURE;
    if (!this.#isPlaying && this.#silence && this.run.now <= this.#silence.to) return Math.max(usual, (1.2 * (this.run.now - this.#silence.from)) / PRESENT);
    const [now, before] = [this.chapter, this.tour.chapters[this.place - 1]];
    if (this.#isPlaying || !now || now.branch !== before?.branch || now.moment.at !== this.run.now) return usual;
    const passed = now.moment.at - before.moment.at;
    return passed > 0 && passed < usual / 10 ? Math.max(passed * 2, CLOSEST) : usual;
  }

  /** Whether a question is open, or is about to be asked of this same picture. */
  get hidesAnswer(): boolean {
    const [now, next] = [this.chapter, this.tour.chapters[this.place + 1]];
    if (!now || !this.isTold) return false;
    return this.isAsked || (next?.question !== undefined && next.branch === now.branch && next.moment.at === now.moment.at && next.moment.actions === now.moment.actions);
  }

  /** The panel that the tour's step names, or else the first that its English text mentions. */
  get subject(): string {
    const { chapter } = this;
    const text = (chapter?.question ?? chapter)?.text.en ?? "";
    return chapter?.panel ?? this.kind.panels("en").find(({ about }) => about.test(text))?.id ?? "stage";
  }

  /** What there is to see of it: a tour shows nobody what is still to be told, and least what they are asked to foresee. */
  get seen(): Lived {
    const { run } = this;
    if (!this.isTold) return run;
    const been = Math.max(this.#been.get(run.branch) ?? 0, run.now);
    this.#been.set(run.branch, been);
    if (this.isAsked || been === run.now) return { now: run.now, end: run.now, events: run.events.slice(0, run.known()) };
    return { now: run.now, end: been, events: run.events.slice(0, indexOf(run.events, "at", been + 1)) };
  }

  /** What the space-time diagram is drawn from, or one of a branch to compare. Messages of another branch have other numbers. */
  diagram(look: Look, branch?: Lived): Diagram {
    return { run: branch ?? this.seen, view: this.run.view, kind: this.kind, lanes: this.lanes, span: this.span, hovered: branch ? undefined : (this.hovered ?? this.chosen), look, term: (term) => words(this.#page.language).era(this.kind.kind === "cluster" || this.kind.kind === "sentinel", term) };
  }

  /** The machines and clients, in the order of their lanes. */
  get lanes(): string[] {
    return figuresOf(this.kind, this.run.view, "en").map(({ id }) => id);
  }

  /** For how long a message is drawn at least. From close by, what happened a while ago is out of sight there too. */
  get linger(): number {
    if (this.#isPlaying) return this.#tempo.linger(this.#page.pace.factor);
    return this.kind.linger * Math.min(this.span / PICTURE, CLOSEST * 2);
  }

  // ---- the tour

  /** What is told, or was told last before somebody went another way. */
  get chapter(): Chapter | undefined {
    return this.tour.chapters[this.place];
  }

  /** Whether the picture is what the text speaks of: nobody went another way. */
  get isTold(): boolean {
    return this.chapter?.branch === this.run.branch;
  }

  /** Whether somebody is to foresee what will happen. */
  get isAsked(): boolean {
    return this.isTold && this.chapter?.question !== undefined && this.answer === undefined;
  }

  /** Whether the simulation answers this step's question in the next step. That holds for a question that names its subject. */
  get isPrediction(): boolean {
    return this.chapter?.question !== undefined && this.chapter.show !== undefined && this.place + 1 < this.tour.chapters.length;
  }

  /** What was predicted in the step before, if anything. */
  get prediction(): { option: Translations; isRight: boolean } | undefined {
    const question = this.tour.chapters[this.place - 1]?.question;
    const chosen = this.#predictions.get(this.place - 1) ?? REVEALED;
    const option = question?.options[chosen];
    return option && { option, isRight: chosen === question.answer };
  }

  /** The place of the text that comes next, if the run is still the tour's. */
  #ahead(): number | undefined {
    const next = this.tour.chapters.findIndex(({ branch, moment }, at) => (at > this.place || (at === this.place && moment.at > this.run.now)) && branch === this.run.branch && moment.at >= this.run.now);
    return next < 0 ? undefined : next;
  }

  /** Has the tour tell what belongs to the moment that somebody went to. */
  #follow(): void {
    const { run, tour } = this;
    if (!this.isTold) return;
    const isThere = (place: number) => tour.chapters[place]?.branch === run.branch && tour.chapters[place]!.moment.at <= run.now;
    if (isThere(this.place) && !isThere(this.place + 1)) return;
    const place = tour.chapters.findLastIndex((_, place) => isThere(place));
    if (place >= 0) [this.place, this.answer] = [place, undefined];
  }

  /** Begins at a time, with what was told last before it. */
  beginAt(at: number): void {
    const { run, tour } = this;
    run.seek(Math.min(at, run.end));
    this.place = tour.chapters.findLastIndex(({ branch, moment }) => branch === run.branch && moment.at <= at);
    if (this.place < 0 && tour.chapters[0]) this.place = 0;
  }

  /** Stops at a text's moment, and shows it. */
  tell(place: number, answer?: number): void {
    const chapter = this.tour.chapters[place];
    if (!chapter) return;
    this.#stop();
    this.place = place;
    this.answer = answer;
    this.tab = this.chosen = undefined;
    this.run.switchTo(chapter.branch);
    this.run.seekMoment(chapter.moment);
    this.#page.refresh();
    this.read();
  }

  /** Where a tour goes on by itself: waits until what it tells can be read, then answers its own question, or goes on. */
  read(): void {
    this.#stopReading();
    const { chapter, isAsked } = this;
    const { language, watch } = this.#page;
    if (!watch || !chapter) return;
    const { question } = chapter;
    const texts = !question ? [chapter.text] : isAsked ? [question.text, ...question.options] : [];
    const letters = texts.reduce((sum, text) => sum + inLanguage(text, language).length, 0);
    if (this.place === this.tour.chapters.length - 1 && !isAsked) return;
    this.#reading = window.setTimeout(() => {
      this.#reading = 0;
      if (!isAsked || this.isPrediction) return this.next();
      this.answer = REVEALED;
      this.#page.refresh();
      this.read();
    }, (question && !isAsked && !this.isPrediction ? 6_000 : 2_500) + letters * READING[language]);
  }

  #stopReading(): void {
    clearTimeout(this.#reading);
    this.#reading = 0;
  }

  /** Goes on to the next text. */
  next(): void {
    const { run } = this;
    const next = this.tour.chapters[this.place + 1];
    if (!next || (this.isAsked && !this.isPrediction)) return;
    if (this.isPrediction) this.#predictions.set(this.place, this.answer);
    if (this.#isPlaying) this.tell(this.place);
    // A sentence that names its subject must be true of the picture at once. Only running timers are worth watching.
    const isImmediate = next.show?.every((word) => word !== "timers" && word !== "leases");
    if (isCalm() || isImmediate || next.branch !== run.branch || next.moment.at - run.now < 1_000) return this.tell(this.place + 1);
    // The next sentence stands while the picture plays what it says.
    this.#stopReading();
    [this.place, this.answer] = [this.place + 1, undefined];
    this.play();
  }

  /** What a presenter's clicker does: it also answers questions, and without a tour goes from turn to turn. Returns false at an end. */
  page(by: 1 | -1): boolean {
    if (!this.isTold) return this.step(by, "turn");
    if (by > 0 && this.isAsked && !this.isPrediction) this.answer = REVEALED;
    else if (!this.tour.chapters[this.place + by]) return false;
    else if (by < 0) this.tell(this.place - 1);
    else this.next();
    this.#page.refresh();
    return true;
  }

  // ---- what is chosen

  /** Opens a panel. */
  open(tab: string): void {
    this.tab = tab;
    this.choose(undefined);
  }

  /** Chooses something, or nothing if it was chosen already. */
  choose(id: string | undefined): void {
    this.chosen = this.chosen === id ? undefined : id;
    // A message would have arrived before anything could be done to it.
    if (id?.startsWith("#")) this.#stop();
    this.#page.refresh();
  }

  /** Goes on to the next machine or client, or to the one before. */
  walk(by: number): void {
    const ids = this.lanes;
    const at = ids.indexOf(this.chosen ?? "");
    this.chosen = ids[(at + by + ids.length + (at < 0 && by < 0 ? 1 : 0)) % ids.length];
    this.#page.refresh();
  }

  /** Goes on to the message that arrives next. */
  walkMessages(): void {
    const flights = [...this.run.view.flights].sort((a, b) => a.arrives - b.arrives);
    const next = flights[(flights.findIndex(({ id }) => `#${id}` === this.chosen) + 1) % flights.length];
    if (!next) return;
    this.#stop();
    this.chosen = `#${next.id}`;
    this.#page.refresh();
  }
}
