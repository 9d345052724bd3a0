/** `<quorum-lab>`: a world of machines, drawn while it runs, with all that can be done to it. */
import { LitElement, type TemplateResult, html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import type { QuorumLabElement } from "../package/quorum-lab.js";
import type { Card, drawCard } from "./card.js";
import { loadLanguage } from "./deferred-texts.js";
import { isBroken, kindOf, withEngine } from "./engine.js";
import { loadedPhrases } from "./feed.js";
import { drawGuide, drawSettings } from "./guide.js";
import { Header } from "./header.js";

import { actionOf } from "./keys.js";
import type { Scene } from "./kinds/kind.js";
import { type Linked, fromLink, frameOf, toLink } from "./link.js";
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
import { drawTabs, panelNames } from "./tabs.js";
import type { Sweeping } from "./sweep.js";
import { type Language, languageOf, time } from "./texts.js";
import { drawTimeline, overview } from "./timeline.js";
import { type Tour, inLanguage, play, scenario, settingsOf, toursOf } from "./tour.js";
import { FIRST_TOUR, VIEWS, type ViewName, loadKind } from "./views.js";
import { type Words, words } from "./words.js";

/** Where a link begins. */
type Beginning = Pick<Linked, "at" | "step" | "bytes">;

/** The width in pixels from which the styles put the text beside the stage. */
const WIDE = 900;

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
  #drawCard: typeof drawCard | undefined;
  readonly #pace = new Pace();
  readonly #page = this.#pageOf();
  readonly #header = new Header(this, {
    opened: () => this.#session ?? this.#resp,
    show: (view) => this.#show(view),
    open: (files) => void this.openFiles(files),
    lecture: () => this.#lecture(true),
  });
  readonly #stage = new Stage(() => this.requestUpdate());

  /** Changes when panels of text are to be drawn anew. */
  #calm = 0;
  #wrong: Error | undefined;
  #sweeping: Sweeping | undefined;
  /** The settings of the world that is open: the next one begins with them. */
  #dials: Record<string, string> = {};
  #isLecture = false;
  /** Whether it stands in a frame of somebody's page, as its address says. */
  #isFramed = false;
  #hadFocus = false;
  #hasBegun = false;
  #lastStep: { session: Session; place: number } | undefined;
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
    try {
      this.#session?.act(action);
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Opens a script: a world, what is done to it, and what is told. It begins at a time, in microseconds. */
  load(script: string, at = 0): Promise<void> {
    return this.#open(script, this.#claim(), undefined, { at });
  }

  exportTrace(): string {
    return this.run?.toScript() ?? "";
  }

  // ---- life

  override connectedCallback(): void {
    super.connectedCallback();
    this.addEventListener("keydown", this.#key);
    this.requestUpdate();
    globalThis.addEventListener?.("hashchange", this.#linked);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.removeEventListener("keydown", this.#key);
    globalThis.removeEventListener?.("hashchange", this.#linked);
    this.#claim();
    this.#leave();
    this.#shown = undefined;
  }

  protected override async scheduleUpdate(): Promise<void> {
    // If the translation cannot be fetched, the page stays usable in English.
    await loadLanguage(languageOf(this.lang || document.documentElement.lang || navigator.language)).catch(() => {});
    await super.scheduleUpdate();
  }

  override willUpdate(): void {
    this.#hadFocus = Boolean(this.shadowRoot?.activeElement);
    if (this.lang === "") this.lang = languageOf(document.documentElement.lang || navigator.language);
    if (!this.isConnected || this.#shown === this.#wanted) return;
    this.#shown = this.#wanted;
    void this.#start();
  }

  override updated(): void {
    // What had the focus may be gone. Keys go on to work all the same.
    if (this.#hadFocus && !this.shadowRoot!.activeElement) this.renderRoot.querySelector<HTMLElement>(".lab")?.focus({ preventScroll: true });
    const floor = this.renderRoot.querySelector(".floor");
    const redraw = () => this.requestUpdate();
    const room = floor && sizeOf(floor, redraw);
    if (room?.height && room.width && room !== this.#stage.size) (this.#stage.size = room), redraw();
    const session = this.#session;
    if (!session) return;
    this.#scrollToStep(session);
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

  /** On a narrow screen, the text and the picture fit only without the header. Scrolls past it when the user turns to another step. */
  #scrollToStep(session: Session): void {
    const last = this.#lastStep;
    this.#lastStep = { session, place: session.place };
    if (last?.session !== session || last.place === session.place || !this.#hadFocus || this.watch || this.clientWidth >= WIDE) return;
    this.renderRoot.querySelector(".card")?.scrollIntoView();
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
  #pageOf(): Page & { show(tour: string | null): void } {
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
      show: (tour) => lab.#show("resp", tour),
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
    return () => opening === this.#opening;
  }

  /** Shows a view, or a tour, also if it is open already; from a link, at its time and with its bytes. */
  #show(view: ViewName, tour: string | null = null, next: Beginning = { at: 0 }): void {
    Object.assign(this, { view, scenario: tour, watch: false });
    this.#next = next;
    const { at, step, bytes } = next;
    if (!this.#isBare) void toLink({ ...(tour ? { tour } : bytes ? { bytes } : { view }), at, step }).then((link) => history.replaceState(null, "", link));
    this.#shown = undefined;
    this.requestUpdate();
  }

  get #wanted(): string {
    return `${this.view} ${this.scenario ?? ""}`;
  }

  /** Shows what the address says, if it says something. */
  #linked = async (): Promise<boolean> => {
    const frame = this.controls === "min" ? undefined : frameOf(location.hash);
    if (frame) [this.#isFramed, this.lang] = [true, frame];
    const linked = this.controls === "min" ? undefined : await fromLink(location.hash);
    if (!linked) {
      if (this.controls !== "min" && location.hash.length > 1) this.#header.say(this.#words.unreadable);
      return false;
    }
    const view = VIEWS.find((view) => view === (linked.view ?? linked.tour?.split("/")[0]));
    if (linked.view === "lessons") await this.#showLessons();
    else if (linked.script) await this.#open(linked.script, this.#claim(), undefined, linked);
    else if (view) {
      this.#show(view, linked.tour ?? null, linked);
    } else this.#fail(new Error(this.#words.unreadable));
    return true;
  };

  /** Shows what the attributes say. */
  async #start(): Promise<void> {
    if (!this.#hasBegun) {
      this.#hasBegun = true;
      if (await this.#linked()) return;
    }
    const isLatest = this.#claim();
    const { at, step, bytes } = this.#next;
    this.#next = { at: 0 };
    try {
      if (this.view === "resp") {
        const { RespView, loadCodec } = await import("./resp.js");
        await loadCodec();
        const resp = new RespView(this.#page);
        if (this.scenario && !(await resp.open(this.scenario))) throw new Error(this.#words.noLesson + this.scenario);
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
      await this.#open(script, isLatest, this.scenario ?? undefined, { at, step });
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
    const own = [this.seed && `seed ${this.seed}`, this.nodes && `nodes ${this.nodes}`].filter(Boolean);
    return [first, "rules latest", ...own, ...rest.filter((line) => !(this.seed && line.startsWith("seed ")))].join("\n");
  }

  /** Opens a script, unless another was opened before it is there. What goes wrong is said. */
  async #open(script: string, isLatest: () => boolean, name: string | undefined, { at, step }: Beginning): Promise<void> {
    try {
      const kind = await loadKind(kindOf(script));
      if (/^\s*(say|question)\s/m.test(script)) this.#drawCard ??= (await import("./card.js")).drawCard;
      const tour = await play(script, isLatest);
      if (!isLatest()) return tour.run.free();
      this.#dials = settingsOf(script);
      this.#leave();
      const session = (this.#session = new Session(kind, { ...tour, name }, this.#page));
      Object.assign(this, { view: kind.kind, scenario: name ?? null });
      this.#shown = this.#wanted;
      const panels = panelNames(this.#words, kind);
      const unknown = tour.chapters.find(({ panel }) => panel && !panels.includes(panel))?.panel;
      if (unknown) this.#fail(new RangeError(`there is no panel ${unknown}, only ${panels.join(", ")}`));
      if (step && tour.chapters[step - 1]) session.tell(step - 1);
      else if (at) session.beginAt(at);
      // A test's run ends where the test has failed.
      else if (!tour.chapters[0] && script.includes(" guest ")) session.beginAt(tour.run.end);
      else session.tell(0);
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

  #key = (event: KeyboardEvent) => {
    const target = event.composedPath()[0] as HTMLElement;
    if (event.ctrlKey || event.metaKey || event.altKey || /^(INPUT|TEXTAREA)$/.test(target.tagName)) return;
    // A list keeps the focus after a choice, and must not take the clicker's keys.
    if (target.tagName === "SELECT" && !event.key.startsWith("Page")) return;
    if (event.key === " " && /^(BUTTON|SUMMARY)$/.test(target.tagName)) return;
    // What can be scrolled is, by the keys for that.
    if (/^(Arrow|Page|Home)/.test(event.key) && target.matches(".scroll, .leaf") && !this.#isLecture) return;
    if (event.key === "Escape") this.#lecture(false);
    const { id } = target.dataset;
    if (id && event.key === "Enter") {
      event.preventDefault();
      return this.#choose(id);
    }
    const page = { PageDown: 1, PageUp: -1, ...(this.#isLecture && { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }) }[event.key] as 1 | -1 | undefined;
    const paged = this.#resp ?? this.#session;
    if (page && paged) return event.preventDefault(), paged.page(page);
    if (event.key === "?") return event.preventDefault(), this.#header.toggle("keys");
    const session = this.#session;
    if (!session) return;
    const done = ((): unknown => {
      const action = actionOf(event.key, session);
      if (action) return this.act(action), true;
      switch (event.key) {
        case "b":
        case " ": return session.toggle(), true;
        case ".": return this.step(), true;
        case ",": return this.step(-1), true;
        case ">": return this.step(1, "turn"), true;
        case "<": return this.step(-1, "turn"), true;
        case "Home": return this.seek(0), true;
        case "[": return this.#pace.faster(-1), this.#refresh(), true;
        case "]": return this.#pace.faster(1), this.#refresh(), true;
        case "Escape": return this.#header.toggle(), this.#choose(undefined), true;
        case "ArrowRight": return this.#walk(1), true;
        case "ArrowLeft": return this.#walk(-1), true;

        case "m":
        case "M": return session.walkMessages(), true;
      }
      return false;
    })();
    if (done) event.preventDefault();
  };

  #choose(id: string | undefined): void {
    this.#session?.choose(id);
  }

  /** A button that was clicked gives the focus back, so that Space plays and pauses. */
  #unfocus = ({ detail, target, currentTarget }: MouseEvent) => {
    if (detail > 0 && (target as Element).closest("button, summary, [type=range]")) (currentTarget as HTMLElement).focus({ preventScroll: true });
  };

  /** In a lecture, a list gives the focus back after a choice, because some clickers send arrow keys. */
  #changed = ({ target, currentTarget }: Event) => {
    if (this.#isLecture && target instanceof HTMLSelectElement) (currentTarget as HTMLElement).focus({ preventScroll: true });
  };

  #lecture(isOn: boolean): void {
    this.#isLecture = isOn;
    // Where the screen is not to be had, large type still is.
    if (isOn) this.requestFullscreen?.().catch(() => {});
    else if (this.matches(":fullscreen")) void document.exitFullscreen();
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
      ${this.#isLecture ? html`<button class="leave" @click=${() => this.#lecture(false)}>${w.endLecture}</button>` : this.#isBare ? nothing : this.#header.draw()}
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

  /** Opens what was saved: a run, or the logs of real servers. */
  async openFiles(files: readonly File[]): Promise<void> {
    const isLatest = this.#claim();
    try {
      const { openFiles } = await import("./logs/open.js");
      const opened = await openFiles(files, this.#language);
      if (!isLatest()) return;
      if (typeof opened === "string") return await this.load(opened);
      this.#leave();
      this.#instead = () => opened({ language: this.#language, close: () => this.#show(this.view), simulate: (script) => void this.load(script), open: (files) => void this.openFiles(files), refresh: () => this.#refresh() });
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
      choose: (id) => this.#choose(id),
      act: (action) => this.act(action),
      seek: (at) => this.seek(at),
      refresh: () => this.#refresh(),
    };
    const space = () => html`<canvas class="diagram" role="img" aria-label=${w.diagramHint} title=${w.diagramHint} @click=${this.#clicked} @pointermove=${this.#pointed} @pointerleave=${this.#pointed}></canvas>`;
    const sweeps = () => this.#sweeping?.draw(kind.kind, scene.language) ?? void this.#sweep();
    return html`
      ${this.#isBare ? nothing : this.#guideBar(w, session)}
      ${isBroken() ? html`<p class="broken" role="note">${w.broken}</p>` : nothing}
      ${session.tour.oldRules ? html`<p class="hint old-rules">${this.#describe({ code: "old_rules", message: session.tour.oldRules })}</p>` : nothing}
      ${session.tour.changed ? html`<p class="broken" role="note">${this.#describe({ code: "run_changed", message: session.tour.changed })}</p>` : nothing}
      <main class="world${session.chapter ? " told" : ""}${session.subject && !session.subject.isSecondary ? " panel-first" : ""}">
        ${this.#card(w, session)}
        <section class="panel scene" aria-label=${w.stage}>
          ${drawHeadline(session, scene)} ${this.#stage.draw(session, scene, w)} ${calmly(() => drawBelow(w, session, scene, this.#dials))}
        </section>
        ${calmly(() => drawTabs(w, session, scene, space, sweeps))}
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
    canvas.title = message ? `${session.kind.name(message.kind)} ${addressName(message.from)} → ${addressName(message.to)}: ${message.text}` : this.#words.diagramHint;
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
      ${kind.kind === "raft" && !tour.name ? html`<button class="plain" @click=${() => this.#show("raft", FIRST_TOUR)}>${w.beginner}</button>` : nothing}`);
  }

  async #showLessons(): Promise<void> {
    const isLatest = this.#claim();
    const { drawLessons } = await import("./lessons.js");
    if (!isLatest()) return;
    this.#leave();
    this.#instead = () => drawLessons(this.#language, (view, tour) => this.#show(view, tour));
    history.replaceState(null, "", await toLink({ view: "lessons", at: 0 }));
    this.#refresh();
  }

  #card(w: Words, session: Session): TemplateResult | typeof nothing {
    const language = this.#language;
    const { tour, place, chapter } = session;
    if (!chapter) return nothing;
    const title = inLanguage(tour.title, language);
    if (!session.isTold) {
      return html`<section class="panel card" role="status" aria-label=${w.tour}><h2>${title}</h2><p>${w.ownWay}</p>
        <div class="buttons"><button class="primary" @click=${() => session.tell(place)}>${w.backToTour}</button></div></section>`;
    }
    const all = toursOf(this.view);
    const following = all[all.findIndex(({ name }) => name === tour.name) + 1];
    const isOtherWay = place > 0 && tour.chapters[place - 1]!.branch !== chapter.branch;
    const card: Card = {
      title,
      place,
      count: tour.chapters.length,
      chapter,
      answer: session.answer,
      hint: isOtherWay ? w.wentBack(time(chapter.moment.at)) : undefined,
      beside: html`<label><input type="checkbox" .checked=${this.watch} @change=${() => { this.watch = !this.watch; session.read(); }} />${w.byItself}</label>`,
      following: tour.name && following ? { title: inLanguage(following.title, language), show: () => this.#show(this.view, following.name) } : undefined,
      choose: (option) => {
        session.answer = option;
        session.read();
        this.#announce("ql-answer", { tour: tour.name, right: option === chapter.question?.answer });
        this.#refresh();
      },
      back: () => session.tell(place - 1),
      next: () => session.next(),
    };
    return this.#drawCard!(card, w, language);
  }

  /** What runs thousands of worlds is loaded when somebody asks for it. */
  #sweep = async () => {
    const { Sweeping } = await import("./sweep.js");
    this.#sweeping ??= new Sweeping(() => this.#refresh());
    this.#refresh();
  };
}

if (!customElements.get("quorum-lab")) customElements.define("quorum-lab", QuorumLab);
