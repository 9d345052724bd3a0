/** The card of a tour: what is told at this moment, or asked. */
import { type TemplateResult, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import type { Language } from "./texts.js";
import { type Translations, inLanguage } from "./narration.js";
import { type Chapter } from "./tour.js";
import type { Words } from "./words.js";

export interface Card {
  readonly title: string;
  /** Which of its texts it is, from 0 on. */
  readonly place: number;
  readonly count: number;
  readonly chapter: Pick<Chapter, "text" | "question" | "more" | "act">;
  /** Rewrites the names in a text. */
  relabel?(text: string): string;
  /** Which option was chosen. */
  readonly answer: number | undefined;
  /** Whether the next step answers the question, so that this one must not. */
  readonly isPrediction?: boolean;
  /** The option that was chosen in the step before, if this step answers it. */
  readonly prediction?: { readonly option: Translations; readonly isRight: boolean } | undefined;
  /** What is to be known before the text is read. */
  readonly hint?: string | undefined;
  /** What stands beside the way on. */
  readonly beside?: TemplateResult | typeof nothing;
  /** Where the last step leads. */
  readonly following?: { readonly label: string; show(): void } | undefined;
  choose(option: number): void;
  back(): void;
  next(): void;
  experiment(): void;
}

export function drawCard(card: Card, w: Words, language: Language): TemplateResult {
  const { chapter, place, count, answer, following, prediction } = card;
  const isLast = place === count - 1;
  const isAsked = chapter.question !== undefined && answer === undefined;
  const act = isAsked && !card.isPrediction ? undefined : chapter.act;
  const read = (text: Translations) => card.relabel?.(inLanguage(text, language)) ?? inLanguage(text, language);
  return html`<section class="card" aria-label=${w.tour}>
    <div class="narration" role="status">
      <h2>${card.title} <small>${w.step(place + 1, count)}</small></h2>
      ${card.hint ? html`<p class="hint">${card.hint}</p>` : nothing}
      ${chapter.question ? drawQuestion(card, chapter.question, w, read) : html`<p class="sentence">${drawSentence(read(chapter.text))}</p>`}
      ${prediction ? html`<p class="prediction ${prediction.isRight ? "right" : "not"}">${w.predicted(read(prediction.option), prediction.isRight)}</p>` : nothing}
      ${chapter.more ? keyed(chapter, html`<details class="more"><summary>${w.menu}</summary><p>${read(chapter.more)}</p></details>`) : nothing}
      ${isLast && !isAsked ? html`<p class="hint">${w.done}</p>` : nothing}
    </div>
    <div class="buttons">
      <button class="back" aria-disabled=${place === 0} @click=${() => card.back()}>${w.back}</button>
      ${isLast ? nothing : html`<button class="primary${act ? " act" : ""}" @click=${() => card.next()}>${act ? read(act) : w.next}</button>`}
      ${isLast && following ? html`<button class="primary" @click=${() => following.show()}>${following.label}</button>` : nothing}
    </div>
    <div class="extras"><button class="plain" @click=${() => card.experiment()}>${w.workbench}</button>${card.beside}</div>
  </section>`;
}

/** Sets the names of Redis' own functions in small type. */
function drawSentence(text: string): unknown[] {
  return text.split(/\b((?:cluster|sentinel|mark|compare|get|key)[A-Z]\w+)/).map((part, index) => (index % 2 ? html`<code>${part}</code>` : part));
}

function drawQuestion({ answer, choose, isPrediction }: Card, { text, options, answer: right }: NonNullable<Chapter["question"]>, w: Words, read: (text: Translations) => string): TemplateResult {
  const isJudged = answer !== undefined && !isPrediction;
  const look = (at: number) => (!isJudged ? "" : at === right ? "right" : at === answer ? "not" : "");
  return html`<fieldset>
    <legend class="sentence">${read(text)}</legend>
    <div class="options">${options.map(
      (option, at) => html`<button class=${look(at)} aria-pressed=${answer === at} aria-disabled=${answer !== undefined} @click=${() => answer === undefined && choose(at)}>${read(option)}</button>`,
    )}</div>
    ${!isJudged ? nothing : html`<p>${answer === right ? w.right : w.notSo(read(options[right] ?? {}))}</p>`}
  </fieldset>`;
}
