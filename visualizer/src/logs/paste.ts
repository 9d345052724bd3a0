/** The form for pasting text, with samples. */
import { html } from "lit";
import type { Screen } from "../screen.js";
import { SAMPLES as TRACE_SAMPLES } from "../trace/open.js";
import { text } from "./messages.js";
import { PASTED } from "./recording.js";
import { style } from "./style.js";

/** Logs of real servers, which the tests read too. */
const RECORDINGS = import.meta.glob<string>("../../../tests/visualizer/recordings/*.log", {
  query: "?raw",
  import: "default",
});
const LOG_SAMPLES = [
  ["sentinel", "sampleSentinel"],
  ["cluster", "sampleCluster"],
  ["etcd", "sampleEtcd"],
] as const;

function loadLogs(system: string): Promise<File[]> {
  const own = Object.entries(RECORDINGS).filter(([path]) => path.includes(`/recordings/${system}-`));
  return Promise.all(own.map(async ([path, load]) => new File([await load()], path.split("/").at(-1)!)));
}

export const pasteForm: Screen = ({ language, open, close }) => {
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    open([new File([new FormData(event.target as HTMLFormElement).get("text")!], PASTED)]);
  };
  return html`${style}<main class="paste">
    <div class="headline"><h2>${text("pasteTitle")(language)}</h2><button @click=${close}>${text("close")(language)}</button></div>
    <form class="panel" @submit=${submit}>
      <label class="typed">${text("pasteLabel")(language)}<textarea name="text" rows="12" spellcheck="false" required></textarea></label>
      <button class="primary">${text("analyze")(language)}</button>
    </form>
    <div class="panel"><h3>${text("samples")(language)}</h3><div class="buttons">
      ${LOG_SAMPLES.map(([system, title]) => html`<button @click=${async () => open(await loadLogs(system))}>${text(title)(language)}</button>`)}
      ${TRACE_SAMPLES.map(({ title, load }) => html`<button @click=${async () => open([await load()])}>${title[language]}</button>`)}
    </div></div>
  </main>`;
};
