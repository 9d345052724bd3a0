/** Draws the checker's result: a violation with its evidence, the broken rules, and the five properties. */
import { type TemplateResult, html, nothing } from "lit";
import type { Cause, Violation } from "quorate/trace/slim";
import { drawLines } from "./events.js";
import type { Moment } from "./moment.js";
import { say } from "./words.js";

export function drawVerdict(moment: Moment, close: () => void): TemplateResult {
  const { violation, language, report } = moment;
  const t = say(language);
  const warnings = report.warnings.filter(({ kind }) => kind !== violation?.cause?.kind);
  const [style, title] = violation
    ? ["violated", t.violated(t.properties[violation.property].name)]
    : warnings.length > 0
      ? ["warned", t.brokenRule]
      : ["", t.noViolation];
  return html`<section class="panel verdict ${style}" aria-label=${t.result}>
    <div class="title"><h2>${title}</h2><button @click=${close}>${t.close}</button></div>
    ${violation ? explain(violation, moment) : nothing}
    ${warnings.map((warning) => drawCause(t.warning, warning, moment))}
    ${style === "" ? html`<p>${t.onlyThisRun}</p>` : nothing}
    ${report.ok && report.gaps.length > 0 ? html`<p>${t.incomplete(report.gaps.map((gap) => t.gaps[gap]))}</p>` : nothing}
  </section>`;
}

export function drawProperties({ report, violation: shown, show, language }: Moment): TemplateResult {
  const t = say(language);
  return html`<h3>${t.figure3}</h3>
    <ul class="properties">
      ${report.properties.map(({ property, checks }) => {
        const violation = report.violations.find((found) => found.property === property);
        const { name, rule } = t.properties[property];
        return html`<li title=${rule}>
          <span>${name}</span>
          ${
            violation
              ? html`<button class="broke" aria-pressed=${violation === shown} @click=${() => show(violation)}>✗ ${t.violatedAt(violation.at + 1)}</button>`
              : checks
                ? html`<span class="holds">✓ ${t.passed(checks)}</span>`
                : html`<span class="hint">${t.unchecked}</span>`
          }
        </li>`;
      })}
    </ul>`;
}

function explain({ kind, events, cause, ...numbers }: Violation, moment: Moment): TemplateResult {
  const t = say(moment.language);
  const facts = { a: events[0].node, b: events[1].node, ...numbers };
  return html`<p>${t.violations[kind](facts)}</p>
    ${drawLines(events, moment)}
    ${cause ? drawCause(t.likelyCause, cause, moment, numbers.index) : nothing}`;
}

function drawCause(label: string, { kind, events }: Cause, moment: Moment, index?: Violation["index"]): TemplateResult {
  const t = say(moment.language);
  return html`<p><b>${label}</b> ${t.node(events[0].node)} ${t.causes[kind].replace("ENTRY", t.causeEntry(index))}</p>${drawLines(events, moment)}`;
}
