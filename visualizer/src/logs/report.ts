/** The page of an incident report. */
import { type TemplateResult, html, nothing } from "lit";
import type { Language } from "../texts.js";
import { diagramOf } from "./diagram.js";
import { type Incident, MOST, having, incidentOf, obstacleOf, outagesOf } from "./incidents.js";
import { scriptOf } from "./likeness.js";
import { type Noted, type Recording, clock } from "./recording.js";
import { style } from "./style.js";
import { say } from "./words.js";

export interface Reader {
  readonly language: Language;
  close(): void;
  simulate(script: string): void;
}

/** The most lines of a list: the latest. */
const LINES = 1_000;

export function reportOf({ servers, noted, unknown }: Recording): (reader: Reader) => TemplateResult {
  const outages = outagesOf(noted);
  const incidents = outages.slice(-MOST).map((outage) => incidentOf(outage, outages, noted));
  const told = new Set(incidents.flatMap(({ lines }) => lines));
  const rest = noted.filter((line) => !told.has(line));
  return (reader) => {
    const { language } = reader;
    const t = say(language);
    return html`${style}<main class="recorded">
      <div class="headline"><h2>${t.title}</h2><button @click=${reader.close}>${t.close}</button></div>
      <p class="hint">${t.read(servers.join(", "))} ${outages.length > MOST ? t.earlier(outages.length - MOST) : nothing}</p>
      ${incidents.length ? incidents.map((incident) => drawIncident(incident, reader)) : html`<p class="panel">${t.none}</p>`}
      <div class="panel"><dl>${entry(t.reasons, reasons(rest, language))}</dl>${folded(t.rest, rest, language)}${folded(t.notUnderstood, unknown, language)}</div>
    </main>`;
  };
}

function drawIncident(incident: Incident, { language, simulate }: Reader): TemplateResult {
  const t = say(language);
  const { first, lines, began, ended, unreached, voters, candidate } = incident;
  const [failed, next] = [[...incident.failed].join(", "), [...incident.successors].join(", ")];
  const obstacle = next || candidate ? undefined : obstacleOf(incident);

  const lost = [
    ended === undefined ? t.open(clock(began)) : t.outage(((ended - began) / 1_000).toFixed(1), clock(began), clock(ended)),
    ...(next ? [first.system === "etcd" ? t.kept : t.writes] : []),
    ...having(lines, "demoted").filter(({ who, subject = who }) => incident.failed.has(subject)).slice(0, 1).map(({ who, subject = who, at }) => t.demoted(subject, clock(at))),
  ];
  return html`<article class="panel incident${next ? "" : " unresolved"}">
    <small>${new Date(began).toISOString().slice(0, 10)} ${clock(began)} ${first.group}</small>
    <h3>${next ? t.tookOver(next, failed) : candidate ? t.gotVotes(candidate, failed) : t.noFailover(failed)}</h3>
    <div class="both"><dl>
      ${entry(t.why, !obstacle ? [] : [obstacle === "majority" ? t.majority(unreached.length, voters, unreached.join(", ")) : t[obstacle]])}
      ${entry(t.noticed, alike(having(lines, "down"), ({ who }) => who).map(([line]) => stamped(line)))}
      ${entry(t.votes, alike(having(lines, "votes"), ({ who, subject }) => `${who} ${subject}`).map(([line, times]) => html`${stamped(line)} → ${line.subject}${times}`))}
      ${entry(t.elected, having(lines, "elected").slice(-1).map(stamped))}
      ${entry(t.lost, obstacle === "served" || candidate ? [] : lost)}
      ${entry(t.reasons, reasons(lines, language))}
    </dl><div class="scroll" tabindex="0" role="img" aria-label=${t.diagram}>${diagramOf(incident, language)}</div></div>
    <button class="primary" @click=${() => simulate(scriptOf(incident))}>${t.simulate}</button>
    ${folded(t.lines, lines, language)}
  </article>`;
}

function stamped({ at, who }: Noted): TemplateResult {
  return html`<time>${clock(at)}</time> ${who}`;
}

function entry(name: string, items: readonly unknown[]): TemplateResult | typeof nothing {
  return items.length ? html`<dt>${name}</dt>${items.map((item) => html`<dd>${item}</dd>`)}` : nothing;
}

/** Every kind of complaint of every server, however many lines there are. */
function reasons(lines: readonly Noted[], language: Language): TemplateResult[] {
  const kinds = alike(having(lines, "reason", "ordered"), ({ who, text }) => who + text.replace(/\d+|".*"/g, ""));
  return kinds.map(([line, times]) => html`${stamped(line)} ${line.means[language]}${times}<code>${line.text}</code>`);
}

/** The first of all lines with one key, and how many they are if several. */
function alike(lines: readonly Noted[], keyOf: (line: Noted) => string): [Noted, string][] {
  const found = new Map<string, [Noted, number]>();
  for (const line of lines) {
    const [first, count] = found.get(keyOf(line)) ?? [line, 0];
    found.set(keyOf(line), [first, count + 1]);
  }
  return [...found.values()].map(([line, count]) => [line, count > 1 ? ` (${count}×)` : ""]);
}

function folded(title: (count: number) => string, lines: readonly (Noted | string)[], language: Language): TemplateResult {
  const draw = (line: Noted | string) => (typeof line === "string" ? html`<code>${line.slice(0, 500)}</code>` : html`${stamped(line)} ${line.means[language]}<code>${line.text}</code>`);
  return html`<details><summary>${title(lines.length)}</summary>${lines.length > LINES ? say(language).earlier(lines.length - LINES) : nothing}
    <ol>${lines.slice(-LINES).map((line) => html`<li>${draw(line)}</li>`)}</ol></details>`;
}
