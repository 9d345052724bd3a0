/** The screen of a trace: the position in it, playback, and the layout of the panels. */
import { LitElement, type TemplateResult, html } from "lit";
import type { Report, Trace, Violation } from "quorate/trace/slim";
import { type Size, sizeOf } from "../look.js";
import type { Host } from "../screen.js";
import { drawEvents } from "./events.js";
import { drawLogs } from "./logs.js";
import type { Moment } from "./moment.js";
import { drawNodes } from "./stage.js";
import { Timeline } from "./timeline.js";
import { drawProperties, drawVerdict } from "./verdict.js";
import { say } from "./words.js";

/** The time between two events during playback, in milliseconds. */
const PLAY_INTERVAL = 400;

class TraceElement extends LitElement {
  static override properties = { host: { attribute: false } };
  declare host: Host;
  declare trace: Trace;
  declare report: Report;

  #timeline!: Timeline;
  #at = 0;
  #violation: Violation | undefined;
  #chosen: string | undefined;
  #timer: ReturnType<typeof setInterval> | undefined;
  #stageSize: Size = { width: 700, height: 320 };

  /** Renders without a shadow root, so that the Lab's styles apply. */
  override createRenderRoot(): HTMLElement {
    return this;
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#pause();
  }

  override willUpdate(): void {
    if (this.hasUpdated) return;
    this.#timeline = new Timeline(this.trace, this.report);
    this.#violation = this.report.violations[0];
    this.#at = this.#violation?.at ?? this.report.warnings[0]?.events.at(-1)?.number ?? this.report.events - 1;
  }

  override render(): TemplateResult {
    const moment = this.#moment();
    const t = say(moment.language);
    return html`<main class="traced">
        ${drawVerdict(moment, this.host.close)}
        <section class="panel nodes" aria-label=${t.nodes}>${drawNodes(moment, this.#stageSize)}</section>
        <section class="panel entries" aria-label=${t.logs}>${drawLogs(moment)}</section>
        <section class="panel details" aria-label=${t.details}>${drawProperties(moment)}${drawEvents(moment, this.trace)}</section>
      </main>
      ${this.#timeline.draw(moment, this.#timer !== undefined, () => this.#toggle())}`;
  }

  override updated(): void {
    const redraw = () => this.requestUpdate();
    const size = sizeOf(this.querySelector(".floor")!, redraw);
    if (size !== this.#stageSize && size.width > 0 && size.height > 0) {
      this.#stageSize = size;
      queueMicrotask(redraw);
    }
    this.#timeline.paint(this.querySelector("canvas")!, redraw);
    // Keeps the marked entry, or else the latest one, in sight.
    const logs = this.querySelector<HTMLElement>(".entries .scroll")!;
    const marked = logs.querySelector<HTMLElement>("th.marked");
    const left = marked
      ? marked.offsetLeft + 2 * marked.offsetWidth - logs.clientWidth
      : logs.scrollWidth - logs.clientWidth;
    // Starts at a whole column: half a term would read as another number.
    const names = logs.querySelector<HTMLElement>("thead td")!.offsetWidth;
    const first = [...logs.querySelectorAll<HTMLElement>("thead th")].find(
      ({ offsetLeft }) => offsetLeft - names >= left,
    );
    logs.scrollLeft = left > 0 && first ? first.offsetLeft - names : 0;
    const details = this.querySelector<HTMLElement>(".details")!;
    const current = details.querySelector(".lines [aria-current]")!;
    details.scrollTop += Math.max(current.getBoundingClientRect().bottom - details.getBoundingClientRect().bottom, 0);
  }

  #moment(): Moment {
    const violation = this.#violation;
    const isEvidence = [...(violation?.events ?? []), ...(violation?.cause?.events ?? [])].some(
      ({ number }) => number === this.#at,
    );
    const index = isEvidence && violation?.index != null && violation.index >= 0 ? violation.index : undefined;
    return {
      report: this.report,
      at: this.#at,
      view: this.trace.view(this.#at, index),
      violation,
      index,
      chosen: this.#chosen,
      language: this.host.language,
      seek: (at) => {
        this.#pause();
        this.#go(at);
      },
      show: (shown) => {
        this.#violation = shown;
        this.#pause();
        this.#go(shown.at);
      },
      choose: (name) => {
        this.#chosen = name === this.#chosen ? undefined : name;
        this.requestUpdate();
      },
    };
  }

  #go(at: number): void {
    this.#at = Math.min(Math.max(at, 0), this.report.events - 1);
    if (this.#at === this.report.events - 1) this.#pause();
    this.requestUpdate();
  }

  #toggle(): void {
    if (this.#timer === undefined) {
      this.#timer = setInterval(() => this.#go(this.#at + 1), PLAY_INTERVAL);
      this.#go(this.#at === this.report.events - 1 ? 0 : this.#at);
    } else {
      this.#pause();
      this.requestUpdate();
    }
  }

  #pause(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}

if (!customElements.get("quorum-trace")) customElements.define("quorum-trace", TraceElement);
