/** A trace's timeline: playback, steps, and the Lab's strip of leaders, crashes and violations. Its axis counts events. */
import { type TemplateResult, html } from "lit";
import { live } from "lit/directives/live.js";
import type { Event } from "quorate/sim/slim";
import type { Report, Trace } from "quorate/trace/slim";
import { raft } from "../kinds/raft.js";
import { lookOf, sizeOf } from "../look.js";
import { type Past, icon, overview } from "../timeline.js";
import type { Moment } from "./moment.js";
import { say } from "./words.js";

export class Timeline {
  readonly #past: Past;

  constructor(trace: Trace, report: Report) {
    // The strip reads only these fields of a world's events.
    const events = [
      ...trace
        .milestones()
        .map(({ number, term }) =>
          term === null ? { at: number, what: "crashed" } : { at: number, what: "role", role: "leader", term },
        ),
      ...report.violations.map(({ at }) => ({ at, what: "violated" })),
    ] as Event[];
    this.#past = { events, end: report.events - 1, branch: 0, branches: [] };
  }

  draw({ at, seek, language }: Moment, isPlaying: boolean, toggle: () => void): TemplateResult {
    const t = say(language);
    const last = this.#past.end;
    const button = (label: string, path: string, click: () => void, style = "") =>
      html`<button class=${style} aria-label=${label} title=${label} @click=${click}>${icon(path)}</button>`;
    return html`<footer aria-label=${t.timeline}>
      ${button(isPlaying ? t.pause : t.play, isPlaying ? "M6 4V16M14 4V16" : "M5 3L17 10L5 17Z", toggle, "primary play")}
      ${button(t.first, "M5 4V16M16 4L7 10L16 16Z", () => seek(0))}
      ${button(t.previous, "M11 4L4 10L11 16ZM15 4V16", () => seek(at - 1))}
      ${button(t.next, "M5 4V16M9 4L16 10L9 16Z", () => seek(at + 1))}
      <div class="track">
        <canvas aria-hidden="true"></canvas>
        <input type="range" min="0" max=${last} .value=${live(String(at))} aria-label=${t.timeline} aria-valuetext=${t.position(at + 1, last + 1)}
          @input=${(event: InputEvent) => seek(Number((event.target as HTMLInputElement).value))} />
      </div>
      <output aria-live="off">${at + 1} / ${last + 1}</output>
    </footer>`;
  }

  paint(canvas: HTMLCanvasElement, redraw: () => void): void {
    const theme = canvas.closest(".lab")?.className ?? "";
    overview(canvas, sizeOf(canvas, redraw), this.#past, raft, lookOf(canvas, theme));
  }
}
