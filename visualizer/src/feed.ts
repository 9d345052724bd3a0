/** The engine's messages in the page's language, and the summary of the invariants. */
import { type TemplateResult, html } from "lit";
import type { KindOfWorld, Scene } from "./kinds/kind.js";
import type { Language } from "./texts.js";
import type { Words } from "./words.js";

/** What says the engine's own words in those of the page. Nobody loads it before there are any. */
type Phrases = typeof import("./phrases.js");
let phrases: Phrases | undefined;

/** Says something of the engine's once that can be done, and has it drawn anew then. */
export function inWords(text: string, what: keyof Phrases, language: Language, refresh: () => void): string {
  if (phrases) return phrases[what](text, language);
  void import("./phrases.js").then((loaded) => {
    phrases = loaded;
    refresh();
  });
  return text;
}

/** All lamps as one, beside the picture: it leads to them. */
export function drawLamp(w: Words, { view }: Scene, kind: KindOfWorld, show: () => void): TemplateResult {
  const broke = view.violations.length;
  const count = Object.keys(kind.invariants("en")).length;

  return html`<button class="plain lamp ${broke ? "broke" : "holds"}" @click=${show}><span aria-hidden="true">${broke ? "✗" : "✓"}</span> ${broke ? w.someBroke(broke) : w.allHold(count)}</button>`;
}
