/** `<quorum-lab>`: a world of machines, drawn while it runs, with all that can be done to it. */
import { LitElement, type TemplateResult, html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import type { QuorumLabElement } from "../package/quorum-lab.js";
import { Address } from "./address.js";
import { loadLanguage } from "./deferred-texts.js";
import { isBroken, kindOf, withEngine } from "./engine.js";
import { loadedPhrases } from "./feed.js";
import { findReached } from "./goals.js";
import { drawGuide, drawSettings } from "./guide.js";
import { Header } from "./header.js";

import { actionOf, isForControl } from "./keys.js";
import type { Scene } from "./kinds/kind.js";
import { FRAME_FIELD, type Linked, fromLink, frameOf, toLink } from "./link.js";
import { type Look, lookOf, sizeOf } from "./look.js";
import { isCalm } from "./motion.js";
import type { RespView } from "./resp.js";
import type { Lived, Run } from "./run.js";
import { Pace, type Page, Session, type Stride } from "./session.js";
import { drawDiagram, messageAt, timeAt, zoomOf } from "./spacetime.js";
import { addressName } from "./stage/figures.js";
import { Stage } from "./stage/stage.js";
import { style } from "./style/index.js";
import { drawBelow, drawHeadline } from "./surround.js";
import { drawTabs, panelNames, tabsOf } from "./tabs.js";
import type { Sweeping } from "./sweep.js";
import { type Language, languageOf } from "./texts.js";
import { drawTimeline, overview } from "./timeline.js";
import { type Tour, play, scenario, settingsOf } from "./tour.js";
import { PATH, VIEWS, type ViewName, loadKind } from "./views.js";
import { drawWelcome } from "./welcome.js";
import { type Words, words } from "./words.js";

/** Where a link begins. */
type Beginning = Pick<Linked, "at" | "step" | "bytes" | "isWorkbench">;

/** The most mistakes of a script that are listed. */
const MISTAKES = 100;

export class QuorumLab extends LitElement implements QuorumLabElement {
  static override styles = style;
  static override properties = {
    view: {},
    scenario: {},
    lang: { reflect: true },
    theme: { reflect: true },
    controls: {},
    seed: {},
    nodes: {},
    paused: { type: Boolean },
    watch: { type: Boolean },
  };

  declare view: ViewName;
  declare scenario: string | null;
  declare lang: string;
  declare theme: "auto" | "light" | "dark";
  declare controls: "all" | "min";
  declare seed: string | null;
  declare nodes: string | null;
  declare paused: boolean;
  /** Whether a tour goes on by itself, after time enough to read. */
  declare watch: boolean;

  /** What is open: a world, or something in its place. */
  #session: Session | undefined;
  #instead: (() => TemplateResult) | undefined;
  #resp: RespView | undefined;
  /** Loaded with the first tour. */
  #lessons: typeof import("./lesson/lesson.js") | undefined;
  readonly #address = new Address(this);
  readonly #pace = new Pace();
  readonly #page = this.#pageOf();
  readonly #header = new Header(this, {
    opened: () => this.#session ?? this.#resp,
    show: (view) => this.#show(view),
    open: (files) => void this.openFiles(files),
    lecture: () => this.#lecture(true),
    lessons: () => void this.#showLessons(),
    speak: (language) => (this.lang = this.#address.language = language),
    address: this.#address,
  });
  readonly #stage = new Stage(() => this.requestUpdate());

  /** Changes when panels of text are to be drawn anew. */
  #calm = 0;
  #wrong: Error | undefined;
  #sweeping: Sweeping | undefined;
  /** The settings of the world that is open: the next one begins with them. */
  #dials: Record<string, string> = {};
  #isLecture = false;
  /** Whether the page was opened at its bare address, and the visitor has not gone on yet. */
  #isWelcome = false;
  /** Whether it stands in a frame of somebody's page, as its address says. */
  #isFramed = false;
  #hadFocus = false;
  #hasBegun = false;
  #lastStep: { lesson: Session | RespView; place: number } | undefined;
  /** Which view and tour were opened last, and when the next is to begin, or with which bytes. */
  #shown: string | undefined;
  #next: Beginning = { at: 0 };
  /** Which opening is the latest: what an earlier one loads is not wanted any more. */
  #opening = 0;

  constructor() {
    super();
    this.view = "raft";
    this.scenario = null;
    this.lang = "";
    this.theme = "auto";
    this.controls = "all";
    this.seed = null;
    this.nodes = null;
    this.paused = false;
    this.watch = false;
    this.addEventListener("fullscreenchange", () => this.matches(":fullscreen") || this.#lecture(false));
  }

  // ---- for pages that hold it

  /** The world's time, in microseconds. */
  get time(): number {
    return this.run?.now ?? 0;
  }

  get run(): Run | undefined {
    return this.#session?.run;
  }

  /** The tour that is open: what it tells when, and whether its scenario went as it says. */
  get tour(): Tour | undefined {
    return this.#session?.tour;
  }

  play(): void {
    this.#session?.play();
  }

  pause(): void {
    this.#session?.pause();
  }

  /** Lets so many things happen, or takes them back: each `"event"`, what is a `"message"` or is told of, or what is a `"turn"`. */
  step(count = 1, by?: Stride): void {
    if (this.#session?.step(count, by) === false) this.#header.say(this.#words.nothingAhead);
  }

  /** Goes to a time of the world, in microseconds. */
  seek(at: number): void {
    this.#session?.seek(at);
  }

  /** Does something to the world, as a line of a script says it. */
  act(action: string): void {
    this.#wrong = undefined;
    this.#leaveWelcome();
    try {
      this.#session?.act(action);
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Opens a script: a world, what is done to it, and what is told. It begins at a time, in microseconds. */
  load(script: string, at = 0): Promise<void> {
    return this.#open(script.replace(/\r\n?/g, "\n"), this.#claim(), undefined, { at });
  }

  override focus(options?: FocusOptions): void {
    this.renderRoot.querySelector<HTMLElement>(".lab")?.focus(options);
    this.requestUpdate();
  }

  exportTrace(): string {
    return this.run?.toScript() ?? "";
  }

  // ---- life

  override connectedCallback(): void {
    super.connectedCallback();
    this.addEventListener("keydown", this.#key);
    this.requestUpdate();
    globalThis.addEventListener?.("hashchange", this.#navigated);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.removeEventListener("keydown", this.#key);
    globalThis.removeEventListener?.("hashchange", this.#navigated);
    this.#claim();
    this.#leave();
    this.#shown = undefined;
  }

  protected override async scheduleUpdate(): Promise<void> {
    this.lang ||= languageOf((this.#address.isOwn ? this.#address.language : document.documentElement.lang) || navigator.language);
    if (this.#address.isOwn && document.documentElement.lang !== this.lang) document.documentElement.lang = this.lang;
    // If the translation cannot be fetched, the page stays usable in English.
    await loadLanguage(this.#language).catch(() => {});
    await super.scheduleUpdate();
  }

  override willUpdate(): void {
    this.#hadFocus = Boolean(this.shadowRoot?.activeElement) || (!this.hasUpdated && this.#address.isAlone);
    if (!this.isConnected || this.#shown === this.#wanted) return;
    this.#shown = this.#wanted;
    void this.#start();
  }

  override updated(): void {
    // What had the focus may be gone. Keys go on to work all the same.
    if (this.#hadFocus && !this.shadowRoot!.activeElement) this.renderRoot.querySelector<HTMLElement>(".lab")?.focus({ preventScroll: true });
    this.#followStep();
    const floor = this.renderRoot.querySelector(".floor");
    const redraw = () => this.requestUpdate();
    const room = floor && sizeOf(floor, redraw);
    if (room?.height && room.width && room !== this.#stage.size) (this.#stage.size = room), redraw();
    const session = this.#session;
    if (!session) return;
    const { run, kind, seen, compared } = session;
    const look = this.#look;
    const draw = (name: string, branch?: Lived) => {
      const canvas = this.renderRoot.querySelector<HTMLCanvasElement>(`canvas.${name}`);
      const size = canvas && sizeOf(canvas, redraw);
      if (size?.height) drawDiagram(canvas!, size, session.diagram(look, branch));
    };
    draw("diagram");
    if (compared !== undefined && session.tab === "comparison") {
      draw("one", run);
      draw("two", run.peek(compared));
    }
    const strip = this.renderRoot.querySelector<HTMLCanvasElement>("canvas.overview");
    if (strip) overview(strip, sizeOf(strip, redraw), { end: run.end, events: seen.events, branches: run.branches, branch: run.branch }, kind, look);
  }

  /** At each step of a lesson, gives Next the focus, and puts the step in the address. */
  #followStep(): void {
    const [lesson, last] = [this.#lesson, this.#lastStep];
    this.#lastStep = lesson && { lesson, place: lesson.place };
    if (!lesson && last && last.lesson === this.#session) this.#address.push(`${location.hash.replace(FRAME_FIELD, "")}&workbench`);
    if (!lesson) return;
    const isNew = last?.lesson !== lesson || last.place !== lesson.place;
    const focused = this.shadowRoot!.activeElement;
    if (focused && (focused.matches(".lab, .options [aria-disabled=true]") || (isNew && !this.watch && !focused.matches(".back:focus-visible")))) {
      this.renderRoot.querySelector<HTMLElement>(".card .primary")?.focus({ preventScroll: true });
    }
    if (!isNew || !this.#address.isOwn) return;
    const link = "run" in lesson ? this.#lessons!.linkOf(lesson) : lesson.link();
    const opening = this.#opening;
    void link.then((link) => link && opening === this.#opening && this.#address.replace(link));
  }

  get #lesson(): Session | RespView | undefined {
    return [this.#session, this.#resp].find((opened) => opened?.isTold);
  }

  get #look(): Look {
    return lookOf(this.renderRoot.querySelector(".lab")!, this.theme);
  }

  get #words(): Words {
    return words(this.#language);
  }

  get #language(): Language {
    return languageOf(this.lang);
  }

  /** What a session, and whatever stands in its place, need to know of the page. */
  #pageOf(): Page & { show(tour: string | null): void; lessons(): void } {
    const lab = this;
    return {
      pace: lab.#pace,
      get language() {
        return lab.#language;
      },
      get watch() {
        return lab.watch;
      },
      set watch(isWanted) {
        lab.watch = isWanted;
      },
      redraw: () => lab.requestUpdate(),
      refresh: () => lab.#refresh(),
      show: (tour) => lab.#show(VIEWS.find((view) => tour?.startsWith(`${view}/`)) ?? lab.view, tour),
      lessons: () => void lab.#showLessons(),
      async keep(session) {
        // Leaving a lesson adds an entry to the history first.
        await lab.updateComplete;
        if (session === lab.#session && !session.isTold && lab.#address.isOwn) lab.#address.keep(session.run.toScript(), session.run.now);
      },
    };
  }

  #refresh(): void {
    this.#calm++;
    this.requestUpdate();
  }

  /** Takes a turn at opening something. What is opened later is wanted instead: the answer says whether this still is the latest. */
  #claim(): () => boolean {
    const opening = ++this.#opening;
    this.#wrong = undefined;
    this.#isWelcome = false;
    return () => opening === this.#opening;
  }

  /** Shows a view, or a tour, also if it is open already; from a link, at its time and with its bytes. */
  #show(view: ViewName, tour: string | null = null, linked?: Beginning): void {
    Object.assign(this, { view, scenario: tour, watch: false });
    this.#next = linked ?? { at: 0, isWorkbench: !tour };
    if (!linked) void toLink({ ...(tour ? { tour } : { view }), at: 0 }).then((link) => this.#address.push(link));
    this.#shown = undefined;
    this.requestUpdate();
  }

  get #wanted(): string {
    return `${this.view} ${this.scenario ?? ""}`;
  }

  #navigated = (): void => {
    if (!location.hash && this.#address.isOwn && !this.#address.kept) this.#show("raft", null, { at: 0 });
    else void this.#linked();
  };

  /** Shows what the address says, if it says something. Another page's own anchors are no errors. */
  async #linked(): Promise<boolean> {
    const { isRead, isOwn } = this.#address;
    if (!isRead) return false;
    const linked = this.#address.kept ?? (await fromLink(location.hash));
    const frame = (linked || isOwn) && frameOf(location.hash);
    if (frame) [this.#isFramed, this.lang] = [true, frame];
    const view = VIEWS.find((view) => view === (linked?.view ?? linked?.tour?.split("/")[0]));
    if (linked?.view === "lessons") await this.#showLessons();
    else if (linked?.script) await this.#open(linked.script, this.#claim(), undefined, linked);
    else if (linked && view) this.#show(view, linked.tour ?? null, linked);
    else {
      if (isOwn ? location.hash.length > 1 : location.hash.startsWith("#run=")) this.#header.say(this.#words.unreadable);
      return false;
    }
    return true;
  }

  /** Shows what the attributes say. */
  async #start(): Promise<void> {
    if (!this.#hasBegun) {
      this.#hasBegun = true;
      if (await this.#linked()) return;
    }
    const isLatest = this.#claim();
    const beginning = this.#next;
    const { at, step, bytes } = beginning;
    this.#next = { at: 0 };
    this.#isWelcome = this.#address.isAlone && !location.hash && !this.#isLecture && !["view", "scenario", "seed", "nodes"].some((name) => this.hasAttribute(name)) && this.#wanted === "raft " && !beginning.isWorkbench;
    try {
      if (this.view === "resp") {
        const { RespView, loadCodec } = await import("./resp.js");
        await loadCodec();
        const resp = new RespView(this.#page);
        if (this.scenario && !(await resp.open(this.scenario, step))) throw new Error(this.#words.noLesson + this.scenario);
        if (!isLatest()) return resp.close();
        if (bytes) resp.read(bytes, at);
        this.#leave();
        this.#resp = resp;
        this.#instead = () => resp.draw(this.#words);
        this.#announce("ql-ready");
        return this.#refresh();
      }
      const script = this.scenario ? await scenario(this.scenario) : await this.#story();
      if (script === undefined) throw new Error(this.#words.noLesson + this.scenario);
      await this.#open(script, isLatest, this.scenario ?? undefined, beginning, Infinity);
      const session = this.#session;
      if (!isLatest() || !session || session.tour.chapters.length) return;
      // What nobody tells of is only how things came to be as they are.
      if (at === 0) session.run.seek(session.run.end);
      this.#refresh();
      if (!this.paused && !isCalm()) this.play();
    } catch (error) {
      if (isLatest()) this.#fail(error);
    }
  }

  /** What is shown where no tour is: the kind's own story, with the settings of the attributes. */
  async #story(): Promise<string> {
    const [first, ...rest] = (await loadKind(this.view)).story.split("\n") as [string, ...string[]];
    // A seed or a size names a run, and Raft's has a client that works on its own. Otherwise the student writes.
    if (first === "raft" && (this.seed || this.nodes)) rest.splice(-1, 0, "clients 1", "think 400ms");
    const own = [this.seed && `seed ${this.seed}`, this.nodes && `nodes ${this.nodes}`].filter(Boolean);
    return [first, ...own, ...rest.filter((line) => !(this.seed && line.startsWith("seed ")))].join("\n");
  }

  /** Opens a script, unless another was opened before it is there. What goes wrong is said. The page's own scripts are known to end, and need no `patience`. */
  async #open(script: string, isLatest: () => boolean, name: string | undefined, { at, step, isWorkbench }: Beginning, patience?: number): Promise<void> {
    try {
      const kind = await loadKind(kindOf(script));
      if (/^\s*(say|question)\s/m.test(script)) this.#lessons ??= await import("./lesson/lesson.js");
      const tour = await play(script, isLatest, panelNames(this.#words, kind), patience);
      if (!isLatest()) return tour.run.free();
      this.#dials = settingsOf(script);
      this.#leave();
      const session = (this.#session = new Session(kind, { ...tour, name }, this.#page));
      Object.assign(this, { view: kind.kind, scenario: name ?? null });
      this.#shown = this.#wanted;
      if (!tour.chapters[0] && /^at \S+ [a-z]/m.test(script) && !script.includes(" guest ")) {
        findReached(kind.goals("en"), tour.run);
        session.tab = "goals";
      }
      if (tour.chapters[0]) this.#header.close();
      if (step && tour.chapters[step - 1]) session.tell(step - 1);
      else if (at) session.beginAt(at);
      // A test's run ends where the test has failed.
      else if (!tour.chapters[0] && script.includes(" guest ")) session.beginAt(tour.run.end);
      else session.tell(0);
      if (isWorkbench && session.isTold) session.experiment();
      this.#refresh();
      // Nobody needs the engine any more that the last one may have needed.
      await withEngine(tour.run.needs, () => {});
      this.#announce("ql-ready");
      this.#refresh();
    } catch (error) {
      if (isLatest()) this.#fail(error);
    }
  }

  /** Tells the page that it stands in. */
  #announce(what: "ql-ready" | "ql-answer", detail?: object): void {
    this.dispatchEvent(new CustomEvent(what, { bubbles: true, composed: true, detail }));
  }

  #describe(error: { readonly code?: string; readonly message: string }): string {
    return loadedPhrases(() => this.requestUpdate())?.error(error, this.#language) ?? error.message;
  }

  #fail(error: unknown): void {
    this.#wrong = error as Error;
    this.#refresh();
  }

  #leave(): void {
    this.#resp?.close();
    this.#resp = this.#instead = undefined;
    this.#session?.close();
    this.#session = undefined;
    this.#sweeping?.cancel();
  }

  // ---- what keys do

  /** The host page does not get the keys that the Lab uses. It cannot see which control has the focus. */
  #key = (event: KeyboardEvent) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.key === "Tab") return;
    const target = event.composedPath()[0] as HTMLElement;
    if (isForControl(event.key, target, this.#isLecture)) return event.stopPropagation();
    if (!this.#press(event.key, target)) return;
    event.preventDefault();
    event.stopPropagation();
  };

  /** Returns whether the key did anything. */
  #press(key: string, { dataset: { id } }: HTMLElement): boolean {
    const session = this.#session;
    if (key === "Escape") {
      const wasOpen = this.#header.close() || this.#isLecture || session?.chosen !== undefined;
      this.#lecture(false);
      return this.#choose(undefined), wasOpen;
    }
    if (id && key === "Enter") return this.#choose(id), true;
    // In another page, a clicker must be able to leave the workbench.
    if (/^(Page|Arrow)/.test(key) && !(this.#lesson || this.#isLecture || this.#address.isOwn || (id && key.startsWith("Arrow")))) return false;
    const page = { PageDown: 1, PageUp: -1, ...((this.#isLecture || this.#lesson) && { ArrowRight: 1, ArrowLeft: -1 }), ...(this.#isLecture && { ArrowDown: 1, ArrowUp: -1 }) }[key] as 1 | -1 | undefined;
    if (page) return (this.#resp ?? session)?.page(page) ?? false;
    if (key === "?" && !this.#isBare) return this.#header.toggle("keys"), true;
    if (!session || (session.isTold && key !== " ")) return false;
    const action = actionOf(key, session);
    if (action) return this.act(action), true;
    switch (key) {
      case "b":
      case " ": return session.toggle(), true;
      case ".": return this.step(), true;
      case ",": return this.step(-1), true;
      case ">": return this.step(1, "turn"), true;
      case "<": return this.step(-1, "turn"), true;
      case "Home": return this.seek(0), true;
      case "[": return this.#pace.faster(-1), this.#refresh(), true;
      case "]": return this.#pace.faster(1), this.#refresh(), true;
      case "ArrowRight": return this.#walk(1), true;
      case "ArrowLeft": return this.#walk(-1), true;

      case "m":
      case "M": return session.walkMessages(), true;
    }
    return false;
  }

  #choose(id: string | undefined): void {
    this.#session?.choose(id);
  }

  /** A button that was clicked gives the focus back, so that Space plays and pauses, or goes to a lesson's next step. */
  #unfocus = ({ detail, target }: MouseEvent) => {
    if (detail > 0 && (target as Element).closest("button, summary, [type=range]")) this.focus({ preventScroll: true });
  };

  /** In a lecture, a list gives the focus back after a choice, because some clickers send arrow keys. */
  #changed = ({ target }: Event) => {
    if (this.#isLecture && target instanceof HTMLSelectElement) this.focus({ preventScroll: true });
  };

  #lecture(isOn: boolean): void {
    this.#isLecture = isOn;
    if (isOn) this.#leaveWelcome();
    // Where the screen is not to be had, large type still is.
    if (isOn) this.requestFullscreen?.().catch(() => {});
    else if (this.matches(":fullscreen")) void document.exitFullscreen();
    this.#refresh();
  }

  #leaveWelcome(): void {
    if (!this.#isWelcome) return;
    this.#isWelcome = false;
    this.#address.push("#view=raft");
    this.#refresh();
  }

  #walk(by: number): void {
    this.#session?.walk(by);
    void this.updateComplete.then(() => this.renderRoot.querySelector<SVGElement>(`.figures [data-id="${this.#session?.chosen}"]`)?.focus());
  }

  // ---- the picture

  override render(): TemplateResult {
    const w = this.#words;
    return html`<div class="lab ${this.theme}${this.#isLecture ? " lecture" : ""}" lang=${this.#language} tabindex="-1" @click=${this.#unfocus} @change=${this.#changed} @dragover=${this.#drop} @drop=${this.#drop}>
      ${this.#isLecture ? html`<button class="leave" @click=${() => this.#lecture(false)}>${w.endLecture}</button>` : this.#isBare ? nothing : this.#header.draw(this.#lesson !== undefined || this.#isWelcome)}
      ${this.#wrong ? html`<p class="wrong" role="alert"><b>${w.failed}:</b> ${this.#describe(this.#wrong)} <button @click=${() => { this.#wrong = undefined; this.requestUpdate(); }}>${w.close}</button></p>` : nothing}
      ${this.#instead ? this.#instead() : this.#session ? this.#world(w, this.#session) : this.#wrong ? nothing : html`<p class="loading" role="status">${w.loading}</p>`}
    </div>`;
  }

  /** Whether there is nothing above the picture. */
  get #isBare(): boolean {
    return this.controls === "min" || this.#isFramed;
  }

  /** Accepts files that are dragged onto the page. */
  #drop = (event: DragEvent) => {
    if (this.#isBare || !event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    if (event.type === "drop") void this.openFiles([...event.dataTransfer.files]);
  };

  /** Opens what was saved: a run, a Raft trace, or the logs of real servers. Files without a byte order mark are in `encoding`, by default UTF-8. */
  async openFiles(files: readonly File[], encoding?: string): Promise<void> {
    const isLatest = this.#claim();
    try {
      const { openFiles } = await import("./logs/open.js");
      const opened = await openFiles(files, this.#language, encoding);
      if (!isLatest()) return;
      if (typeof opened === "string") return await this.load(opened);
      this.#leave();
      this.#instead = () => opened({ language: this.#language, close: () => this.#show(this.view), open: (files, named) => void this.openFiles(files, named), refresh: () => this.#refresh() });
      this.#refresh();
    } catch (error) {
      this.#fail(error);
    }
  }

  #world(w: Words, session: Session): TemplateResult {
    const { run, kind } = session;
    const calmly = (draw: () => unknown) => guard([this.#calm, this.lang], draw);
    const scene: Scene = {
      run,
      view: run.view,
      language: this.#language,
      chosen: session.chosen,
      hidesAnswer: session.hidesAnswer,
      details: session.isTold ? session.chapter!.details : undefined,
      choose: (id) => this.#choose(id),
      act: (action) => this.act(action),
      seek: (at) => this.seek(at),
      refresh: () => this.#refresh(),
    };
    if (this.#isWelcome) return drawWelcome(w, scene, this.#stage.draw(session, scene, w), () => this.#show("raft", PATH[0]), () => this.#leaveWelcome());
    const space = () => html`<canvas class="diagram" role="img" aria-label=${w.diagramHint} title=${w.diagramHint} @click=${this.#clicked} @pointermove=${this.#pointed} @pointerleave=${this.#pointed}></canvas>`;
    const sweeps = () => this.#sweeping?.draw(kind.kind, scene.language) ?? void this.#sweep();
    const tabs = () => tabsOf(w, session, scene, space, sweeps);
    const { mistakes } = session.tour;
    const notices = html`
      ${mistakes[0] ? html`<div class="wrong mistakes" role="alert" tabindex="0">${mistakes.slice(0, MISTAKES).map((mistake) => html`<p><b>${w.line(mistake.line)}:</b> ${this.#describe(mistake)}</p>`)}</div>` : nothing}
      ${isBroken() ? html`<p class="broken" role="note">${w.broken}</p>` : nothing}
      ${session.tour.notice ? html`<p class="hint earlier" role="status">${this.#describe({ code: "earlier_release", message: session.tour.notice })}</p>` : nothing}
      ${session.tour.changed ? html`<p class="broken" role="note">${this.#describe({ code: "run_changed", message: session.tour.changed })}</p>` : nothing}`;
    if (session.isTold) {
      const answered = (right: boolean) => this.#announce("ql-answer", { tour: session.tour.name, right });
      return html`${notices}${this.#lessons!.drawLesson(session, scene, { page: this.#page, stage: this.#stage, tabs: tabs(), answered })}`;
    }
    return html`
      ${session.chapter ? html`<section class="guide" aria-label=${w.tour}><button @click=${() => session.tell(session.place)}>${w.backToTour}</button></section>` : this.#isBare ? nothing : this.#guideBar(w, session)}
      ${notices}
      <main class="world">
        <section class="panel scene" aria-label=${w.stage}>
          ${drawHeadline(w, session, scene)} ${this.#stage.draw(session, scene, w)} ${calmly(() => drawBelow(w, session, scene, this.#dials))}
        </section>
        ${calmly(() => drawTabs(w, session, scene, tabs()))}
      </main>
      ${drawTimeline(w, session, this.#page, (count) => this.step(count), this.#isFramed)}
    `;
  }

  /** Says which message an arrow is, and shows it on the stage too if it is on its way. */
  #pointed = (event: PointerEvent) => {
    const canvas = event.currentTarget as HTMLCanvasElement;
    const session = this.#session!;
    const zoom = zoomOf(canvas.clientWidth);
    const message = event.type === "pointerleave" ? undefined : messageAt(event.offsetX / zoom, event.offsetY / zoom, canvas.clientWidth / zoom, canvas.clientHeight / zoom, session.diagram(this.#look));
    const hovered = message && `#${message.message}`;
    if (hovered === session.hovered) return;
    session.hovered = hovered;
    canvas.title = message ? `${session.kind.name(message.kind)} ${addressName(message.from, session.run.view)} → ${addressName(message.to, session.run.view)}: ${message.text}` : this.#words.diagramHint;
    this.requestUpdate();
  };

  #clicked = (event: MouseEvent) => {
    const canvas = event.currentTarget as HTMLCanvasElement;
    const { run, span } = this.#session!;
    const zoom = zoomOf(canvas.clientWidth);
    this.seek(Math.min(timeAt(event.offsetY / zoom, canvas.clientHeight / zoom, { run, span }), run.end));
  };

  // ---- tours

  #guideBar(w: Words, { kind, tour }: Session): TemplateResult {
    const settings = drawSettings(w, this.#language, kind, this.#dials, (settings) => {
      const lines = Object.entries(settings).map(([name, value]) => `${name} ${value}`);
      void this.load([kind.kind, ...lines].join("\n")).then(() => this.play());
    });
    return drawGuide(w, this.#language, kind.kind, tour.name, (tour) => this.#show(kind.kind, tour), html`${settings}
      <button class="plain" @click=${() => this.#showLessons()}>${w.lessons}</button>
      ${kind.kind === "raft" && !tour.name ? html`<button class="plain" @click=${() => this.#show("raft", PATH[0])}>${w.beginner}</button>` : nothing}`);
  }

  async #showLessons(): Promise<void> {
    const isLatest = this.#claim();
    const { drawLessons } = await import("./lessons.js");
    if (!isLatest()) return;
    this.#leave();
    this.#instead = () => drawLessons(this.#language, (view, tour) => this.#show(view, tour));
    this.#address.push(await toLink({ view: "lessons", at: 0 }));
    this.#refresh();
  }

  /** What runs thousands of worlds is loaded when somebody asks for it. */
  #sweep = async () => {
    const { Sweeping } = await import("./sweep.js");
    this.#sweeping ??= new Sweeping(() => this.#refresh());
    this.#refresh();
  };
}
