/** The page of an incident report. */
import { type TemplateResult, html, nothing } from "lit";
import { download } from "../download.js";
import type { Host, Screen } from "../screen.js";
import {
  type Analysis,
  type Notable,
  abridge,
  analyze,
  legendOf,
  listOf,
  messageOf,
  restate,
  timeOf,
} from "./analysis.js";
import { toMarkdown } from "./markdown.js";
import { type Message, text } from "./messages.js";
import type { Line, RawLine, Recording } from "./recording.js";
import { style } from "./style.js";

/** The most lines that a kind's count unfolds to. */
const MAX_LINES = 1_000;
const MAX_SERVERS = 30;
/** How many lines each click on "Show earlier lines" adds. */
const PAGE = 500;

export function reportOf(recording: Recording): Screen {
  const report = new Report(analyze(recording));
  return (host) => report.draw(host);
}

class Report {
  #host!: Host;
  /** The lists whose lines were unfolded. Other lines are not in the page. */
  readonly #opened = new Set<object>();
  /** How many of the latest lines each list shows. */
  readonly #shown = { roleChanges: 12, timeline: 100 };

  constructor(private readonly analysis: Analysis) {}

  #say(message: Message, ...args: (string | number)[]): string {
    return text(message, ...args)(this.#host.language);
  }

  draw(host: Host): TemplateResult {
    this.#host = host;
    const { analysis } = this;
    const { servers, total, unknown, caveats } = analysis.recording;
    const save = () =>
      download("incident-report.md", new Blob([toMarkdown(analysis, host.language)], { type: "text/markdown" }));
    return html`${style}<main class="recorded">
      <div class="headline"><h2>${this.#say("title")}</h2><button @click=${save}>${this.#say("save")}</button><button @click=${host.close}>${this.#say("close")}</button></div>
      <div class="hint">
        <p>${this.#say("sources", listOf(servers, MAX_SERVERS))}</p>
        <p><b>${this.#say("understood", total - unknown.length, total)}</b> ${caveats.map((caveat) => caveat(host.language)).join(" ")}</p>
      </div>
      <div class="columns">
        <section class="notables">
          <h2>${this.#say(analysis.notables.length ? "notables" : "nothingFound")}</h2>
          <p class="hint">${this.#say(analysis.notables.length ? "notesAreGeneral" : "notAllClear")}</p>
          ${analysis.notables.map((notable) => this.#notable(notable))}
        </section>
        ${this.#list("roleChanges", (line) => this.#roleChange(line))}
      </div>
      ${this.#list("timeline", (line) => this.#timelineRow(line))}
      ${unknown.length ? html`<div class="panel">${this.#fold(this.#say("notUnderstood", unknown.length), unknown)}</div>` : nothing}
    </main>`;
  }

  #notable({ note, lines, quotes, count }: Notable): TemplateResult {
    return html`<article class="panel incident ${note.severity}">
      <h3>${this.#say(note.title)}</h3>
      ${quotes.map((line) => this.#quote(line))}
      <p>${this.#say(note.meaning)}</p>
      <p><b>${this.#say("checks")}</b> ${this.#say(note.check)}</p>
      ${this.#fold(count(this.#host.language), lines)}
    </article>`;
  }

  #quote(line: Line): TemplateResult {
    const details = [line.server, timeOf(line), legendOf(line, this.analysis.recording)].filter(Boolean);
    return html`<blockquote><code>${messageOf(line)}</code><small>${details.join(" · ")} · <cite>${line.file}:${line.number}</cite></small></blockquote>`;
  }

  #roleChange(line: Line): TemplateResult {
    return html`<li><p>${restate(line, this.analysis.recording)(this.#host.language)}</p>${this.#quote(line)}</li>`;
  }

  #timelineRow(line: Line): TemplateResult {
    return html`<li class=${line.note || line.change ? "notable" : ""}><small>${timeOf(line)}</small> <b>${line.server}</b> <code>${messageOf(line)}</code></li>`;
  }

  /** Draws the latest lines of a list, below a button for the earlier ones. */
  #list(name: "roleChanges" | "timeline", row: (line: Line) => TemplateResult): TemplateResult | typeof nothing {
    const lines = this.analysis[name];
    if (lines.length === 0) return nothing;
    const earlier = lines.length - this.#shown[name];
    const showEarlier = () => {
      this.#shown[name] += PAGE;
      this.#host.refresh();
    };
    return html`<section class=${name === "timeline" ? "merged" : "roles"}>
      <h2>${this.#say(name)}</h2>
      <p class="hint">${this.#say(`${name}Hint`)}</p>
      <div class="panel">
        ${earlier > 0 ? html`<button @click=${showEarlier}>${this.#say("earlier", earlier)}</button>` : nothing}
        <ol>${lines.slice(-this.#shown[name]).map(row)}</ol>
      </div>
    </section>`;
  }

  /** Draws a summary that unfolds to lines, exactly as the files have them. */
  #fold(summary: string, lines: readonly RawLine[]): TemplateResult {
    const open = () => {
      this.#opened.add(lines);
      this.#host.refresh();
    };
    const row = ({ file, number, raw }: RawLine) =>
      html`<li><cite>${file}:${number}</cite><code>${raw.slice(0, 1_000)}</code></li>`;
    const [first, omitted, last] = abridge(this.#opened.has(lines) ? lines : [], MAX_LINES);
    return html`<details @toggle=${open}>
      <summary>${summary}</summary>
      <ol>${first.map(row)}${omitted ? html`<li>${this.#say("omitted", omitted)}</li>` : nothing}${last.map(row)}</ol>
    </details>`;
  }
}
