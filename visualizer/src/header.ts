/** The bar at the top: the views, how things look, and what can be taken away or brought along. */
import { type TemplateResult, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import type { QuorumLab } from "./lab.js";
import { LARGEST, LONGEST, isRun, toLink } from "./link.js";
import type { RespView } from "./resp.js";
import type { Session } from "./session.js";
import { languageOf } from "./texts.js";
import { VIEWS, type ViewName } from "./views.js";
import { type Words, words } from "./words.js";

/** For how many milliseconds something is said. */
const SAYING = 10_000;

/** What the bar asks of the page that has it. */
export interface Opened {
  /** What is open now: a world, or bytes of RESP. */
  opened(): Session | RespView | undefined;
  show(view: ViewName): void;
  open(files: readonly File[]): void;
  lecture(): void;
}

export class Header {
  readonly #lab: QuorumLab;
  readonly #page: Opened;
  #sheet: "keys" | "save" | undefined;
  /** Whether the tools are shown where there is no room for them. */
  #isOpen = false;
  #said = "";

  constructor(lab: QuorumLab, page: Opened) {
    [this.#lab, this.#page] = [lab, page];
  }

  get #session(): Session | undefined {
    const opened = this.#page.opened();
    return opened && "run" in opened ? opened : undefined;
  }

  /** Says something above the picture, for a while. */
  say(text: string): void {
    this.#said = text;
    this.#lab.requestUpdate();
    setTimeout(() => {
      if (this.#said !== text) return;
      this.#said = "";
      this.#lab.requestUpdate();
    }, SAYING);
  }

  /** Opens a sheet, or closes it if it is open; without a name, closes whichever is. */
  toggle(sheet?: "keys" | "save"): void {
    this.#sheet = this.#sheet === sheet ? undefined : sheet;
    this.#lab.requestUpdate();
  }

  draw(): TemplateResult {
    const lab = this.#lab;
    const language = languageOf(lab.lang);
    const w = words(language);
    const themes = { auto: w.auto, light: w.light, dark: w.dark };
    return html`<header>
      <h1>${w.title}</h1>
      <nav aria-label=${w.views}>
        ${VIEWS.map((view) => html`<button aria-current=${lab.view === view ? "page" : "false"} @click=${() => this.#page.show(view)}>${w[view]}</button>`)}
      </nav>
      <label class="file logs-file">${w.openLogs}<input class="unseen" type="file" multiple @change=${this.#picked} /></label>
      <button class="menu" aria-expanded=${this.#isOpen} @click=${() => { this.#isOpen = !this.#isOpen; lab.requestUpdate(); }}>${w.menu}</button>
      <div class="tools${this.#isOpen ? " open" : ""}">
        <select aria-label=${w.language} @change=${(event: Event) => { lab.lang = (event.target as HTMLSelectElement).value; }}>
          <option value="en" .selected=${live(language === "en")} lang="en">English</option>
          <option value="zh-CN" .selected=${live(language === "zh-CN")} lang="zh-CN">中文</option>
        </select>
        <select aria-label=${w.theme} @change=${(event: Event) => { lab.theme = (event.target as HTMLSelectElement).value as "auto"; }}>
          ${Object.entries(themes).map(([value, name]) => html`<option value=${value} .selected=${live(lab.theme === value)}>${name}</option>`)}
        </select>
        <button @click=${() => this.#page.open([])}>${w.paste}</button>
        <button @click=${() => this.#page.lecture()}>${w.lecture}</button>
        <button @click=${() => this.#share(w)}>${w.share}</button>
        ${!this.#session ? nothing : html`<button aria-expanded=${this.#sheet === "save"} @click=${() => this.toggle("save")}>${w.save}</button>`}
        <button aria-expanded=${this.#sheet === "keys"} @click=${() => this.toggle("keys")}>${w.help}</button>
      </div>
      ${this.#sheet === "keys" ? html`<dl class="sheet keys">${w.keys.filter(([keys]) => lab.view !== "resp" || keys!.startsWith("PgDn")).map(([keys, text]) => html`<div><dt>${keys}</dt><dd>${text}</dd></div>`)}</dl>` : nothing}
      ${this.#sheet === "save" && this.#session ? this.#drawSaving(w) : nothing}
      ${this.#said ? html`<p class="said" role="status">${this.#said}</p>` : nothing}
    </header>`;
  }

  #picked = (event: Event) => {
    const input = event.target as HTMLInputElement;
    this.#page.open([...(input.files ?? [])]);
    input.value = "";
  };

  #drawSaving(w: Words): TemplateResult {
    const save = (what: "script" | "events" | "svg" | "png") => async () => {
      const { saveAs } = await import("./export.js");
      const session = this.#session;
      if (session) await saveAs(what, session, this.#lab.renderRoot.querySelector<HTMLElement>(".lab")!, this.#lab.theme);
    };
    return html`<div class="sheet">
      <button @click=${save("script")}>${w.saveScript}</button>
      <button @click=${save("events")}>${w.saveEvents}</button>
      <button @click=${save("svg")}>${w.saveSvg}</button>
      <button @click=${save("png")}>${w.savePng}</button>
      <button @click=${() => this.#copyFrame(w)}>${w.frame}</button>
      <label class="file">${w.open}<input class="unseen" type="file" multiple @change=${this.#picked} /></label>
    </div>`;
  }

  /** Copies the element that shows this in somebody's page. */
  async #copyFrame(w: Words): Promise<void> {
    const session = this.#session;
    if (!session) return;
    const link = await linkOf(session);
    if (!link) return this.say(w.shareLong);
    const address = `${location.href.split("#")[0]}${link}&frame=${languageOf(this.#lab.lang)}`;
    const element = `<iframe src="${address}" title="${w.title}" width="100%" height="760" style="border:0"></iframe>`;
    this.say((await isCopied(element)) ? w.frameCopied : element);
  }

  async #share(w: Words): Promise<void> {
    const opened = this.#page.opened();
    if (!opened) return this.say(w.noLink);
    const link = await ("run" in opened ? linkOf(opened) : opened.link());
    const isLong = "run" in opened && location.href.split("#")[0]!.length + (link?.length ?? 0) > LONGEST;
    // A tour's texts often exceed the limit, and its author has the file already.
    if (!link || (isLong && (opened.run.isTouched || !opened.chapter))) return this.say(w.shareLong);
    history.replaceState(null, "", link);
    this.say(`${(await isCopied(location.href)) ? w.copied : w.shared}${isLong ? w.longLink : ""}`);
  }
}

/** Returns the link to what is shown. Until the user changes a tour's world, that is the tour: by its name, or with its texts. */
async function linkOf({ run, tour, chapter, place, isTold }: Session): Promise<string | undefined> {
  const at = run.now;
  const step = isTold && (place > 0 || at > 0) && chapter!.moment.at === at ? place + 1 : undefined;
  // A time alone is one on the tour's first branch.
  if (run.isTouched || !chapter || (!step && run.branch !== tour.chapters[0]!.branch)) return toLink({ script: run.toScript(), at });
  if (tour.name) return toLink({ tour: tour.name, at, step });
  return isRun(tour.timed) && new Blob([tour.timed]).size <= LARGEST ? toLink({ script: tour.timed, at, step }) : undefined;
}

async function isCopied(text: string): Promise<boolean> {
  return (await navigator.clipboard?.writeText(text).then(() => true, () => false)) ?? false;
}
