/** Draws events as lines that lead to their moment. */
import { type TemplateResult, html, nothing } from "lit";
import type { Event, Trace } from "quorate/trace/slim";
import type { Moment } from "./moment.js";
import { say } from "./words.js";

/** The number of events that are listed before and after the present one. */
const CONTEXT = 2;

export function drawEvents(moment: Moment, trace: Trace): TemplateResult {
  const { at, report, language } = moment;
  const t = say(language);
  return html`<h3>${t.events}</h3>
    ${drawLines(trace.events(Math.max(at - CONTEXT, 0), at + CONTEXT + 1), moment)}
    <p class="hint">${t.summary(report.events, report.nodes.length, report.skippedLines)} ${t.orders[report.order]}</p>`;
}

export function drawLines(events: readonly Event[], { at, seek }: Moment): TemplateResult {
  return html`<ol class="lines">
    ${events.map(
      ({ number, file, line, text }) => html`<li>
      <button aria-current=${number === at ? "step" : nothing} title="${file}:${line}" @click=${() => seek(number)}><small><span>${file}</span>:${line}</small> <code>${text}</code></button>
    </li>`,
    )}
  </ol>`;
}
