/** Draws the nodes' logs as the Lab's table: a row for each node, and a column for each index. */
import { type TemplateResult, html } from "lit";
import type { NodeView } from "quorate/trace/slim";
import { addressName } from "../stage/figures.js";
import { type Moment, stageIds } from "./moment.js";
import { say } from "./words.js";

export function drawLogs({ report, view, index: marked, chosen, choose, language }: Moment): TemplateResult {
  const t = say(language);
  const ids = stageIds(report.nodes);
  const indexes = [...new Set(view.nodes.flatMap(({ log }) => log.map(({ index }) => index)))].sort((a, b) => a - b);
  const mark = (index: number) => (index === marked ? "marked" : "");
  return html`<div class="scroll" tabindex="0" role="group" aria-label=${t.logs}>
      <table class="logs">
        <thead><tr><td></td>${indexes.map((index) => html`<th scope="col" class=${mark(index)}>${index}</th>`)}</tr></thead>
        <tbody>
          ${view.nodes.map(
            (node) => html`<tr class=${node.name === chosen ? "chosen" : ""}>
            <th scope="row"><button class="plain" title=${node.name} @click=${() => choose(node.name)}>${addressName(ids.get(node.name)!)}</button></th>
            ${indexes.map((index) => cell(node, index, mark(index)))}
          </tr>`,
          )}
        </tbody>
      </table>
    </div>
    <p class="hint">${indexes.length ? t.logHint : t.noEntries}</p>`;
}

function cell({ log, commitIndex, snapshotIndex }: NodeView, index: number, mark: string): TemplateResult {
  const entry = log.find((entry) => entry.index === index);
  if (!entry) return html`<td class=${mark}>${index <= (snapshotIndex ?? -1) ? "▪" : ""}</td>`;
  const isCommitted = index <= Math.max(commitIndex ?? -1, snapshotIndex ?? -1);
  const command = entry.command?.replace(/^"(.*)"$/, "$1") ?? "";
  return html`<td class="entry tone-${Math.max(entry.term, 0) % 7} ${isCommitted ? "committed" : ""} ${mark}" title=${command}><b>${entry.term}</b><span>${command}</span></td>`;
}
