/** Where everything stands. It follows the width of the element, not that of the window. */
import { css } from "lit";

export const layout = css`
  header { display: flex; flex-wrap: wrap; align-items: center; gap: 8px 12px; padding: 8px 16px; border-bottom: 1px solid var(--line); background: var(--panel); }
  nav { display: flex; gap: 2px; }
  nav button { border-color: transparent; background: none; }
  nav button[aria-current="page"] { background: var(--wash); font-weight: 650; box-shadow: inset 0 -2px var(--accent); }
  .menu { display: none; }
  .tools { display: flex; flex-wrap: wrap; gap: 2px; font-size: var(--small); }
  .tools > * { border-color: transparent; padding-inline: 7px; }
  .sheet { order: 9; flex-basis: 100%; display: flex; flex-wrap: wrap; gap: 6px 18px; padding: 8px 0; }
  .keys dt { display: inline-block; min-width: 44px; margin-inline-end: 8px; font-weight: 650; }
  .keys dd { display: inline; }
  .said { flex-basis: 100%; font-weight: 650; white-space: normal; overflow-wrap: anywhere; }
  .file { position: relative; }
  .logs-file { margin-inline-start: auto; border-color: var(--accent); color: var(--accent); }
  .earlier { margin: 6px 16px 0; }
  .wrong, .broken { margin: 10px 16px 0; padding: 8px 12px; border: 1px solid var(--bad); border-radius: 8px; }
  .wrong { color: var(--bad); }
  .loading { margin: auto; color: var(--faint); }

  .guide { display: flex; flex-wrap: wrap; align-items: start; gap: 8px 18px; padding: 10px 16px 0; }
  .guide label { min-width: 0; white-space: nowrap; }
  .dials summary { min-height: 32px; padding: 4px 0; cursor: pointer; color: var(--accent); }
  .dials form { display: flex; flex-wrap: wrap; gap: 8px 16px; padding: 8px 0; }

  .guide select { width: 22em; }
  .sizes { display: flex; align-items: center; gap: 2px; }
  .sizes button, .tabs button { border-color: transparent; border-radius: 2em; background: none; color: var(--faint); }
  :is(.sizes, .tabs) [aria-pressed="true"] { background: var(--ink); color: var(--panel); }

  main { flex: 1 0 auto; display: grid; gap: 12px; padding: 12px 16px; grid-template-columns: minmax(0, 1fr); align-content: start; }
  .panel { min-width: 0; background: var(--panel); border: 1px solid var(--line); border-radius: 14px; padding: 12px 16px; }
  .work, .side { display: grid; gap: 12px; min-width: 0; align-content: start; }
  .scroll { overflow: auto; max-width: 100%; }
  .scene { height: 560px; }
  .desk { display: flex; flex-direction: column; gap: 8px; height: 440px; padding: 10px 12px; }
  .desk .pinned ~ .leaf { min-height: 120px; }
  :where(.desk):has(.pinned) { height: 620px; overflow: auto; }
  .tabs { flex: none; display: flex; flex-wrap: wrap; font-size: var(--small); padding-bottom: 6px; border-bottom: 1px solid var(--line); }
  .tabs button { min-height: 26px; padding: 0 8px; }
  .leaf { position: relative; flex: 1; min-height: 0; overflow: auto; }
  canvas.diagram { position: absolute; width: 100%; height: 100%; cursor: pointer; }
  .pinned { flex: none; }
  .pinned :is(.why, .hint) { min-height: 2.5em; margin: 0; line-height: 1.25; font-size: var(--small); }
  .pinned :is(.why:not(:has(p)), .why:has(p) + .hint) { display: none; }
  .mistakes { flex: none; max-height: 8em; overflow: auto; }
  .icon { width: 20px; height: 20px; display: block; margin: auto; fill: currentColor; stroke: currentColor; stroke-width: 2.5; stroke-linejoin: round; }
  footer { position: sticky; bottom: 0; display: flex; flex-wrap: wrap; align-items: center; gap: 6px 10px; padding: 8px 16px; border-top: 1px solid var(--line); background: var(--panel); }
  footer button { min-width: 40px; min-height: 36px; }
  .speed input { width: 110px; }
  .track { position: relative; flex: 1 1 260px; height: 36px; }
  .track canvas { position: absolute; inset: 0 8px; width: calc(100% - 16px); height: 100%; }
  .track input { position: absolute; inset: 0; width: 100%; height: 100%; margin: 0; background: none; appearance: none; cursor: pointer; }
  .track input::-webkit-slider-runnable-track { height: 100%; background: linear-gradient(var(--faint), var(--faint)) 8px 50% / calc(100% - 16px) 2px no-repeat; }
  .track input::-webkit-slider-thumb { appearance: none; width: 16px; height: 36px; border-radius: 6px; background: var(--accent); border: 3px solid var(--panel); }
  .track input::-moz-range-track { height: 2px; background: var(--faint); }
  .track input::-moz-range-thumb { width: 10px; height: 30px; border-radius: 6px; background: var(--accent); border: 3px solid var(--panel); }
  output { min-width: 76px; text-align: end; }

  footer a { color: var(--accent); }

  .leave { position: absolute; top: 10px; right: 16px; }
  .lecture .guide { padding-inline-end: 10em; }
  .lecture :is(.guide, footer, .leave) { font-size: var(--small); }

  /* The stage, and beside it the text and one panel: all on one screen. */
  @container (min-width: 900px) {
    main.world, main.resp:not(.lesson) { grid-template: auto minmax(0, 1fr) / minmax(0, 4fr) minmax(0, 3fr); }
    main.world { flex: 1 1 600px; min-height: 460px; max-height: 70cqw; contain: size; }
    main.world:has(.compare) { grid-template-columns: minmax(0, 2fr) minmax(0, 3fr); }
    .world:has(.compare) .headline { flex-wrap: wrap; }
    .world:has(.compare) .headline h2 { flex-basis: 100%; min-height: 2.5em; font-size: 1.05em; }
    .scene, .work { grid-area: 1 / 1 / 3; height: auto; }
    .desk, .side { grid-area: 1 / 2 / 3; height: auto; }
    .lab.lecture { font-size: 1.45cqw; --small: max(13px, 1cqw); }
  }
  @container (min-width: 1700px) {
    .lab { font-size: 20px; --small: 17px; }
  }
  @container (max-width: 1150px) {
    .menu { display: block; }
    .tools:not(.open) { display: none; }
    .tools { order: 3; flex-basis: 100%; }
  }
  @container (max-width: 720px) {
    header, .guide, main, footer, .panel { padding-inline: 10px; }
    header, footer { gap: 4px 6px; }
    h1 { font-size: 15px; }
    nav { order: 2; flex-basis: 100%; justify-content: space-between; }
    nav button { padding-inline: 6px; }
    .guide > label, .guide > label > select { flex: 1; width: 0; }
    .guide > label { flex-basis: 60%; }
    .dials[open], .branches { flex-basis: 100%; }
    .headline h2 { font-size: 1.05em; }
    .headline { min-height: 5.4em; }
    .world .headline { flex-wrap: wrap; gap: 4px 8px; }
    .world .headline h2 { flex-basis: 100%; min-height: 2.5em; }
    .headline button { max-width: 55%; border-radius: 14px; line-height: 1.2; }
    footer output { min-width: 64px; font-size: var(--small); }
    .track { flex: 1 1 80px; min-width: 0; }
    button, .tabs button, select, .file { min-height: 38px; }
    .speed, .stride, .sizes, footer button:nth-child(2) { display: none; }
  }
  .in-lesson .menu { display: block; }
  .in-lesson .tools { order: 3; flex-basis: 100%; }
  .brief :is(nav, .logs-file, .tools) { display: none; }
  header.brief { gap: 4px; white-space: nowrap; }
  .brief h1 { margin-inline-end: auto; }
  .brief :is(button, select) { border-color: transparent; }
  @container (max-width: 480px) {
    header.brief { padding-block: 0; font-size: 14px; justify-content: space-between; }
    .brief h1 { position: absolute; clip-path: inset(50%); }
  }
`;
