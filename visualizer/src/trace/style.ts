/** The styles of a trace's screen, which load with the first trace. */
import { html } from "lit";

export const style = html`<style>
  quorum-trace { display: contents; }
  .verdict { display: grid; grid-template-columns: minmax(0, 1fr); gap: 6px; align-content: start; border-top: 4px solid var(--good); overflow-wrap: anywhere; line-height: 1.35; }
  .verdict.violated { border-top-color: var(--bad); }
  .verdict.warned { border-top: 4px dashed var(--bad); }
  .verdict .title { display: flex; align-items: center; justify-content: space-between; gap: 12px; }
  .verdict .title button { flex: none; }
  .verdict h2 { margin: 0; font-size: 1.3em; }
  .traced .nodes { display: flex; flex-direction: column; height: 320px; padding: 6px; }
  .traced svg.stage, .traced .message { cursor: default; }
  .traced .link-reach { display: none; }
  .traced .variables { text-align: center; overflow-wrap: anywhere; }
  .traced .entries { padding-block: 6px; }
  .traced .entries .scroll { position: relative; max-height: 32vh; }
  .traced .logs tr > :first-child { position: sticky; left: 0; min-width: 0; background: var(--panel); }
  .traced .logs { margin-inline-end: 6em; }
  .traced .logs thead td { height: auto; }
  .traced .logs td { height: 28px; }
  .traced .logs .entry :is(b, span) { display: inline-block; margin-inline: 0.25em; vertical-align: middle; line-height: 1.2; }
  .traced .logs th.marked { border-radius: 4px; background: var(--bad); color: var(--panel); }
  .traced .logs td.marked:not(.entry) { background: var(--wash); }
  .traced h3 { margin: 0 0 2px; font-size: 1em; }
  .traced .properties { margin-bottom: 10px; }
  .traced .properties li { display: flex; align-items: center; justify-content: space-between; gap: 12px; min-height: 27px; border-bottom: 1px solid var(--line); }
  .traced .properties li > :last-child { font-size: var(--small); text-align: end; }
  .traced .holds { color: var(--good); }
  .traced .broke { min-height: 24px; padding-block: 0; color: var(--bad); font-weight: 650; }
  .traced .broke[aria-pressed="true"] { border-color: var(--bad); }
  .traced .lines button { display: block; width: 100%; min-height: 24px; padding: 2px 6px; border: 0; border-inline-start: 3px solid var(--line); border-radius: 0; text-align: start; line-height: 1.25; overflow-wrap: anywhere; }
  .traced .lines button[aria-current] { border-color: var(--accent); background: var(--wash); }
  .traced .lines small span { display: inline-block; max-width: 11em; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; vertical-align: bottom; }
  .traced .lines + .hint { margin-top: 6px; }
  @container (min-width: 900px) {
    main.traced { flex: 1 0 520px; contain: size; grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr) minmax(0, 1fr); }
    .traced .nodes { grid-area: 1 / 1 / 3; height: auto; }
    .traced .entries { grid-area: 3 / 1; }
    .traced .verdict { grid-area: 1 / 2; max-height: 60vh; overflow: auto; }
    .traced .details { grid-area: 2 / 2 / 4; overflow: auto; }
  }
</style>`;
