/** The engine's messages in the page's language, and the summary of the invariants. */
import { type TemplateResult, html } from "lit";
import type { KindOfWorld, Scene } from "./kinds/kind.js";
import type { Words } from "./words.js";

type Phrases = typeof import("./phrases.js");
let phrases: Phrases | undefined;

/** Returns the translations of the engine's output. The first call starts to load them, and `refresh` is called when they arrive. */
export function loadedPhrases(refresh: () => void): Phrases | undefined {
  if (phrases) return phrases;
  void import("./phrases.js").then((loaded) => {
    phrases = loaded;
    refresh();
  });
  return undefined;
}

/** All lamps as one, beside the picture: it leads to them. */
export function drawLamp(w: Words, { view }: Scene, kind: KindOfWorld, show: () => void): TemplateResult {
  const broke = view.violations.length;
  const count = Object.keys(kind.invariants("en")).length;

  return html`<button class="plain lamp ${broke ? "broke" : "holds"}" @click=${show}><span aria-hidden="true">${broke ? "✗" : "✓"}</span> ${broke ? w.someBroke(broke) : w.allHold(count)}</button>`;
}
