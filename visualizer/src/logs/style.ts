/** The styles of incident reports, which load with the first report. */
import { html } from "lit";

export const style = html`<style>
  .recorded time { margin-inline-end: 0.5em; }
  .incident { border-top: 4px solid var(--good); }
  .incident.unresolved { border-top-color: var(--bad); }
  .incident h3 { font-size: 1.45em; line-height: 1.25; margin: 2px 0 12px; overflow-wrap: anywhere; }
  .incident .both { display: grid; gap: 12px 28px; grid-template-columns: repeat(auto-fit, minmax(min(100%, 440px), 1fr)); margin-bottom: 12px; }
  .recorded dt { font-weight: 650; margin-top: 10px; }
  .incident dd { overflow-wrap: anywhere; }
  .incident svg { width: 100%; overflow: visible; }
  .recorded details { margin-top: 8px; }
  .recorded li { padding: 4px 0; border-bottom: 1px solid var(--line); }
  .recorded code { display: block; color: var(--faint); overflow-wrap: anywhere; }
</style>`;
