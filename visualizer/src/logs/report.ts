/** The page of an incident report. */
import { type TemplateResult, html, nothing } from "lit";
import { download } from "../download.js";
import type { Host, Screen } from "../screen.js";
import { Analysis, type Section, abridge } from "./analysis.js";
import { diagramOf } from "./diagram.js";
import { BASES, type Statement } from "./incident.js";
import { endsAsExpected, scriptOf } from "./likeness.js";
import { toMarkdown } from "./markdown.js";
import { type Message, type MessageKey, type Text, text } from "./messages.js";
import type { RawLine, Recording } from "./recording.js";
import { style } from "./style.js";

const MAX_LINES = 1_000;
const MAX_SERVERS = 30;

export function reportOf(recording: Recording): Screen {
  const report = new Report(new Analysis(recording));
  return (host) => report.draw(host);
}

class Report {
  #host!: Host;
  /** Whether each script ends as its incident does; undefined while it runs. */
  readonly #verdicts = new Map<string, boolean | undefined>();
  /** The statements and lists whose lines were opened. Other lines are not in the page. */
  readonly #opened = new Set<object>();

  constructor(private readonly analysis: Analysis) {}

  #say(key: Message, ...args: (string | number)[]): string {
    return text(key, ...args)(this.#host.language);
  }

  draw(host: Host): TemplateResult {
    this.#host = host;
    const { analysis } = this;
    const { servers, lines, unknown, caveats } = analysis.recording;
    const save = () =>
      download("incident-report.md", new Blob([toMarkdown(analysis, host.language)], { type: "text/markdown" }));
    const showEarlier = () => {
      analysis.explainMore();
      host.refresh();
    };
    const sections = analysis.sections.map((section) => this.#section(section));
    return html`${style}<main class="recorded" aria-busy=${[...this.#verdicts.values()].includes(undefined)}>
      <div class="headline"><h2>${this.#say("title")}</h2><button @click=${save}>${this.#say("save")}</button><button @click=${host.close}>${this.#say("close")}</button></div>
      <div class="hint">
        <p>${this.#say("sources", servers.slice(0, MAX_SERVERS).join(", ") + (servers.length > MAX_SERVERS ? ", …" : ""))}</p>
        <p><b>${this.#say("understood", lines.length, lines.length + unknown.length)}</b> ${caveats.map((caveat) => caveat(host.language)).join(" ")}</p>
      </div>
      ${analysis.earlierCount ? html`<button @click=${showEarlier}>${this.#say("earlier", analysis.earlierCount)}</button>` : nothing}
      ${sections}
      ${analysis.warnings.length ? html`<div class="panel"><h3>${analysis.warningsTitle(host.language)}</h3>${analysis.warnings.map((one) => this.#statement(one))}</div>` : nothing}
      ${sections.length ? nothing : html`<div class="panel"><h3>${this.#say("nothingFound")}</h3><p>${this.#say("notAllClear")}</p></div>`}
      ${unknown.length ? html`<div class="panel">${this.#cite(text("notUnderstood"), unknown)}</div>` : nothing}
    </main>`;
  }

  #section(section: Section): TemplateResult {
    const { language, simulate } = this.#host;
    const { title, cause, headline, statements, warnings, checks, likeness, lines } = section;
    const group = (key: MessageKey, items: readonly TemplateResult[]) =>
      items.length ? html`<section class=${key}><h4>${this.#say(key)}</h4>${items}</section>` : nothing;
    const diagram = diagramOf(lines, language);
    const script = likeness && scriptOf(likeness);
    return html`<article class="panel incident${section.isResolved ? "" : " unresolved"}">
      <small>${section.caption}</small>
      <hgroup><h3>${title(language)}</h3>${cause ? html`<p>${headline.text(language)}</p>` : nothing}</hgroup>
      <div class="both"><div>
        ${BASES.map((basis) =>
          group(
            basis,
            statements.filter((one) => one.basis === basis).map((one) => this.#statement(one)),
          ),
        )}
        ${group(
          "checks",
          checks.map((key) => html`<p>${this.#say(key)}</p>`),
        )}
        ${group(
          "nearby",
          warnings.map((one) => this.#statement(one)),
        )}
      </div>${diagram ? html`<div class="scroll" tabindex="0" role="img" aria-label=${this.#say("diagram")}>${diagram}</div>` : nothing}</div>
      ${script && this.#endsAlike(script) ? html`<button class="primary" @click=${() => simulate(script)}>${this.#say("simulate")}</button>` : nothing}
      ${statements.includes(headline) ? nothing : html`<div class="outcome">${this.#cite(text("outcomeLines"), headline.lines)}</div>`}
      ${this.#cite(text("allLines"), lines)}
    </article>`;
  }

  /** Returns whether a script is known to end as its incident does. The first call starts the run that decides it. */
  #endsAlike(script: string): boolean {
    if (!this.#verdicts.has(script)) {
      this.#verdicts.set(script, undefined);
      void endsAsExpected(script).then((verdict) => {
        this.#verdicts.set(script, verdict);
        this.#host.refresh();
      });
    }
    return this.#verdicts.get(script) === true;
  }

  #statement({ text: words, lines, quote }: Statement): TemplateResult {
    return this.#cite(words, lines, quote ? html`<code>${quote}</code>` : nothing);
  }

  /** Draws a sentence that opens to the lines that it rests on. */
  #cite(words: Text, lines: readonly RawLine[], below: unknown = nothing): TemplateResult {
    const { language, refresh } = this.#host;
    const open = () => {
      this.#opened.add(lines);
      refresh();
    };
    const row = ({ file, number, raw }: RawLine) =>
      html`<li><cite>${file}:${number}</cite><code>${raw.slice(0, 1_000)}</code></li>`;
    const [first, omitted, last] = abridge(this.#opened.has(lines) ? lines : [], MAX_LINES);
    return html`<details @toggle=${open}>
      <summary>${words(language)} <span class="count">${lines.length === 1 ? this.#say("oneLine") : this.#say("lines", lines.length)}</span>${below}</summary>
      <ol>${first.map(row)}${omitted ? html`<li>${this.#say("omitted", omitted)}</li>` : nothing}${last.map(row)}</ol>
    </details>`;
  }
}
