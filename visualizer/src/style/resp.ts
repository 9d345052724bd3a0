/** The styles of the RESP view, which load with it. */
import { html } from "lit";

export const style = html`<style>
  .tokens td, .tokens th { padding: 2px 10px 2px 0; }
  .bytes { display: flex; flex-wrap: wrap; gap: 3px; margin: 12px 0; font-size: 1.2em; }
  .bytes span { width: 1.9em; text-align: center; border: 1px dashed var(--line); border-radius: 3px; line-height: 1.15; padding: 2px 0; color: var(--faint); }
  .bytes .begins { margin-inline-start: 0.8em; }
  .bytes small { display: block; font-size: 11px; color: inherit; }
  .bytes .come { border-style: solid; border-color: var(--ink); color: var(--on-tone, var(--ink)); background: var(--tone, none); }
  .bytes .fault { color: var(--bad); outline: 3px solid var(--bad); }
  .values ol, .values ul { padding-inline-start: 20px; }
  .values { font-family: ui-monospace, "Cascadia Mono", Menlo, Consolas, monospace; }
  .values > li { padding: 6px 0; border-bottom: 1px solid var(--line); overflow-wrap: anywhere; }
</style>`;
