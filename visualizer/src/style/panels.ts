/** What is in the panels. */
import { css } from "lit";

export const panels = css`
  .lamp.holds span, .lamps .holds span:first-child { color: var(--good); }
  .lamp.broke, .lamps .broke { color: var(--bad); font-weight: 650; }
  .legend li { margin-top: 4px; }
  fieldset { min-width: 0; }
  legend { padding: 0; margin-bottom: 4px; }
  .options { display: grid; gap: 6px; }
  fieldset button { text-align: start; }
  fieldset button.right { border-color: var(--good); color: var(--good); opacity: 1; }
  fieldset button.not { border-color: var(--bad); color: var(--bad); opacity: 1; }
  .buttons { display: flex; flex-wrap: wrap; align-items: center; gap: 6px; margin-bottom: 8px; }

  table { border-collapse: collapse; }
  th, td { text-align: start; padding: 2px 8px 2px 0; vertical-align: top; overflow-wrap: anywhere; }
  .facts { width: 100%; }
  .facts th { font-weight: 400; color: var(--faint); overflow-wrap: normal; }
  .facts td { min-width: 50%; }
  .state table th, .state table td, .tokens th, .tokens td { overflow-wrap: normal; }
  .state table th, .state table td { padding: 3px 10px; border-bottom: 1px solid var(--line); }
  .state table td { max-width: 420px; overflow-wrap: break-word; }
  summary { cursor: pointer; }
  .links { display: grid; gap: 2px; }
  .links span { display: flex; gap: 14px; }
  form.ask { display: flex; flex-wrap: wrap; gap: 6px; margin-top: 8px; }

  .logs th, .logs td { padding: 2px; text-align: center; overflow-wrap: normal; white-space: nowrap; }
  .logs th small { display: block; font-size: 0.92em; }
  .logs td { min-width: 4.2em; height: 32px; border: 1px solid transparent; }
  .logs .entry { background: var(--tone); color: var(--on-tone); border: 2px dashed var(--ink); border-radius: 4px; }
  .logs .entry.committed { border-style: solid; }
  .logs .entry.unsaved { border-style: dotted; }
  .logs .entry b { display: block; line-height: 1.15; }
  .logs .entry span { display: block; font-size: 0.92em; line-height: 1; max-width: 74px; overflow: hidden; text-overflow: ellipsis; }
  .logs .snapshot { background: var(--wash); color: var(--faint); overflow: hidden; text-overflow: ellipsis; vertical-align: middle; }
  .logs .entry.changed { background: var(--ink); color: var(--panel); border-style: solid; }
  .grid { table-layout: fixed; width: calc(3.6em + var(--columns) * 5.8em); border-collapse: separate; border-spacing: 2px; }
  .grid thead th:first-child { width: 3.4em; font-weight: 400; }
  .grid td { padding: 0 2px; vertical-align: middle; }
  .desk td.snapshot:not([colspan="1"]) { text-align: end; }
  .grid .gap { color: var(--faint); white-space: normal; line-height: 1; }
  .grid .entry { border: 2px solid var(--tone); }
  .grid .entry b { overflow: hidden; text-overflow: ellipsis; }
  .grid .entry span { max-width: none; }
  .grid .entry:not(.committed) { background: color-mix(in srgb, var(--tone) 14%, var(--panel)); color: var(--ink); }
  /* Starts scrolled to the latest columns, and keeps the row names in sight. */
  .latest { display: flex; flex-direction: row-reverse; }
  .latest table { flex: none; margin-right: auto; }
  .latest tr > :first-child { position: sticky; left: 0; min-width: 0; background: var(--panel); }
  .logs tr.chosen th { background: var(--wash); }

  main.lessons { grid-template-columns: repeat(auto-fill, minmax(280px, 1fr)); }
  .lessons > :is(p, h2, .path) { grid-column: 1 / -1; }
  .lessons .path ol { columns: 280px; list-style: decimal; padding-inline-start: 2em; column-gap: 3em; }
  .lessons .path button { vertical-align: top; }
  .lessons h3 { font-size: 1.05em; }
  .lessons button.plain, .guide .plain { color: var(--accent); min-height: 32px; }

  .meter { display: flex; align-items: center; gap: 10px; margin-top: 6px; }
  .pips { display: inline-flex; gap: 4px; }
  .pips i { width: 14px; height: 14px; border: 2px solid var(--ink); border-radius: 50%; }
  .pips i.have { background: var(--ink); }
  .pips i.need { margin-inline-end: 8px; position: relative; }
  .pips i.need::after { content: ""; position: absolute; inset: -6px -9px -6px auto; border-inline-end: 3px solid var(--accent); }
  .why { min-height: 1.5em; margin: 4px 0; }
  .compare { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 300px), 1fr)); gap: 12px; }
  .desk:has(.compare) .pinned { display: none; }
  .compare canvas { width: 100%; height: 260px; }
  .compare .differs { background: var(--wash); font-weight: 650; }
  .goals li { padding: 6px 0; border-bottom: 1px solid var(--line); }
  .goals .met { color: var(--good); font-weight: 650; }
  .plot { width: 100%; max-width: 640px; }
  .plot text { fill: var(--ink); font-size: var(--small); }
  .plot .bar { fill: var(--accent); }
  .plot .axis { stroke: var(--faint); }
  progress { width: 100%; accent-color: var(--accent); }
  .counts { display: flex; flex-wrap: wrap; gap: 4px 22px; margin: 6px 0; }
  .counts dt { color: var(--faint); font-size: var(--small); }
  .counts dd { font-size: 1.4em; font-weight: 650; line-height: 1.1; }
  .counts .lost dd { color: var(--bad); }
  .beads { display: flex; flex-wrap: wrap; gap: 3px; }
  .beads i { width: 0.8em; height: 0.8em; border: 2px solid var(--good); background: var(--good); border-radius: 2px; }
  .beads .one-copy { background: none; }
  .beads .forked { border-color: var(--bad); background: none; }
  .beads .lost { border-color: var(--bad); background: linear-gradient(45deg, transparent 42%, var(--bad) 42% 58%, transparent 58%); }
  .leaf.slots { display: flex; align-items: start; gap: 12px; }
  .leaf.slots > div { flex: 1; min-width: 0; overflow-wrap: anywhere; }
  canvas.slots { flex: none; height: min(100%, 36cqw, 384px); max-height: max(20cqw, 140px); aspect-ratio: 1; order: -1; image-rendering: pixelated; border: 1px solid var(--ink); cursor: crosshair; }
  .queue li { display: flex; justify-content: space-between; padding: 3px 8px; border-inline-start: 4px solid var(--line); }
  .queue .holder { border-color: var(--good); background: var(--wash); }
  .logs .entry.kept { background: none; color: var(--ink); border: 1px dotted var(--faint); }

  .typed { display: flex; flex-direction: column; align-items: stretch; gap: 2px; margin: 8px 0; }
  .fault { color: var(--bad); }
  textarea { font: var(--small)/1.4 ui-monospace, Menlo, Consolas, monospace; color: inherit; background: var(--paper); border: 1px solid var(--line); border-radius: 6px; padding: 8px; resize: vertical; }

  time { color: var(--faint); }
  .feed .turn { font-weight: 650; }
  .feed .crashed, .feed .fault, .feed .violated { color: var(--bad); }

  .feed { font-size: var(--small); }
  .question, .state { margin-block: 12px; }
`;
