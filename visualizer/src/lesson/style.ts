/** The styles of a lesson, which load with the first one. */
import { html } from "lit";

export const lessonStyle = html`<style>
  .lecture main.lesson { padding-top: 50px; }

  /* The picture takes the room that the sentence leaves. */
  main.lesson { flex: 1 1 640px; min-height: 0; grid-template: minmax(160px, 1fr) auto / minmax(0, 1fr); align-content: stretch; gap: 8px; padding-block: 8px; }
  .lesson :is(.scene, .work) { grid-area: 1 / 1; height: auto; container-type: size; padding: 8px; gap: 2px; }
  .card { grid-area: 2 / 1; display: flex; flex-direction: column; gap: 6px; min-width: 0; overflow-wrap: anywhere; }
  .narration { flex: 1; min-height: 0; overflow: auto; padding: 5px; margin: -5px; }
  .card h2 { display: flex; justify-content: space-between; align-items: baseline; gap: 12px; font-size: 1em; color: var(--faint); }
  .card h2 small { font-weight: 400; white-space: nowrap; }
  .sentence { font-size: clamp(17px, 2.8cqw, 22px); line-height: 1.3; font-weight: 500; }
  .sentence code { font-size: max(12px, 0.6em); }
  .card .options { gap: 4px; line-height: 1.2; }
  .card .buttons { margin: 0; flex-wrap: nowrap; align-items: stretch; line-height: 1.2; }
  .card .buttons button { min-height: 2.6em; min-width: 5em; }
  .card .primary { flex: 1; font-weight: 650; }
  .extras { display: flex; flex-wrap: wrap; justify-content: space-between; align-items: center; gap: 0 12px; color: var(--faint); }
  .extras :is(button, a) { color: var(--accent); text-decoration: underline; }

  .card button.act { background: var(--tone-2); border-color: var(--tone-2); color: #111; }
  .card .options [aria-pressed="true"]:not(.right, .not) { border-color: var(--ink); background: var(--ink); color: var(--panel); opacity: 1; }
  .prediction { font-weight: 650; }
  .prediction.right { color: var(--good); }
  .prediction.not { color: var(--bad); }
  .more { color: var(--faint); }
  .more summary { width: fit-content; min-height: 24px; color: var(--accent); cursor: pointer; }

  .spotlight { fill: var(--tone-0); opacity: 0.45; }
  :is(.flow, .copies) path { fill: none; stroke: var(--accent); stroke-width: 4.5; stroke-linecap: round; stroke-linejoin: round; }
  .copies path { stroke: var(--faint); stroke-width: 2.5; }
  .flow.blocked path { stroke: var(--bad); }
  .flow .label { fill: var(--accent); font-weight: 650; text-anchor: middle; dominant-baseline: central; }
  .flow.blocked .label { fill: var(--bad); }
  @media (prefers-reduced-motion: no-preference) { .flow .shaft { stroke-dasharray: 14 10; animation: flow 0.6s linear infinite; } }
  @keyframes flow { to { stroke-dashoffset: -24; } }
  .cell rect { fill: none; stroke: var(--line); stroke-width: 2.5; }
  .cell.stored rect { fill: var(--panel); stroke: var(--ink); }
  .cell.committed rect { fill: var(--good); stroke: var(--good); }
  .words .cell.committed text { fill: var(--panel); }

  .slot-bar { flex: none; font-size: clamp(12px, min(2.6cqw, 3.2cqh), 28px); line-height: 1.2; }
  .slot-bar.later { visibility: hidden; }
  .slot-bar .pins { position: relative; height: 6em; }
  .pin { position: absolute; bottom: 0; translate: -50%; display: grid; justify-items: center; white-space: pre; text-align: center; }
  .pin code, .revision code, .now code { padding: 0.1em 0.3em; border-radius: 0.3em; background: var(--ink); color: var(--panel); font-size: 1em; }
  .pin::after { content: ""; border: 0.5em solid transparent; border-top-color: var(--ink); border-bottom: 0; }
  .ranges { position: relative; height: 2.2em; line-height: 2.2em; font-weight: 700; text-align: center; }
  .ranges span { position: absolute; height: 100%; min-width: 5px; background: var(--tone); color: var(--on-tone); }
  .ranges .unserved { background: none; outline: 2px dashed var(--bad); outline-offset: -2px; color: var(--bad); }
  .ends { display: flex; justify-content: space-between; color: var(--faint); }

  .revisions { display: grid; grid-template-columns: repeat(6, minmax(0, 1fr)); gap: 0.3em; text-align: center; }
  .revisions > li { display: grid; grid-template: 4.4em 8.6em 4.4em / minmax(0, 1fr); }
  .revisions small { display: block; }
  .revision { display: flex; flex-direction: column; align-items: center; gap: 0.2em; border: 2px solid var(--faint); border-radius: 0.5em; overflow: hidden; }
  .revision h3 { align-self: stretch; padding: 0.1em; background: var(--wash); font-size: 1.3em; line-height: 1.1; }
  .revision h3 small { color: inherit; font-size: max(11px, 0.55em); font-weight: 400; }
  .revision.newest { border-color: var(--accent); }
  .revision.newest h3 { background: var(--accent); color: var(--on-accent); }
  .revision:is(.future, .gone) { border: 2px dashed var(--line); }
  .revision.gone h3 { background: none; color: var(--faint); text-decoration: line-through; }
  .above { align-self: end; }
  .tag { position: relative; margin-block: 0.9em; border: 2px solid var(--faint); border-radius: 0.5em; }
  .tag small { color: inherit; }
  .tag::after { content: ""; position: absolute; left: 50%; translate: -50%; border: 0.7em solid transparent; }
  .above .tag::after { top: 100%; border-top-color: var(--ink); }
  .under .tag::after { bottom: 100%; border-bottom-color: var(--ink); }
  .tag.down { border: 2px dashed var(--bad); color: var(--bad); }
  .tag.down::after { border-bottom-color: var(--bad); }
  .received { color: var(--good); font-size: 1.6em; }
  .now { text-align: center; }
  :is(.tag, .boxes li).subject { box-shadow: 0 0 0 0.25em color-mix(in srgb, var(--tone-0) 60%, transparent); }
  .lease { height: 0.4em; background: var(--good); }

  .lesson svg.stage { pointer-events: none; }
  .lesson .message.quiet .sign { opacity: 1; }
  .lesson .headline { min-height: 0; }
  .lesson .headline h2, .lesson .scene > p { font-size: clamp(12px, 2.3cqw, 30px); font-weight: 400; text-align: center; }
  .lesson :is(.log, .history, .lock, .slots, .votes, .ledger).leaf { font-size: clamp(12px, min(2.9cqw, 3.9cqh), 40px); --small: max(11px, 0.74em); line-height: 1.25;
    display: flex; flex-direction: column; align-items: stretch; justify-content: safe center; gap: 0.4em; }
  .lesson .floor ~ .leaf { flex: none; }
  /* The counters have their room from the first step, so that the servers keep their places. */
  .lesson.guided .floor ~ .ledger { min-height: max(5.6em, 88px); justify-content: start; }
  .lesson :is(.history, .votes, .ledger) > .hint, .lesson .ledger > p, .lesson .counts > :is(:nth-child(2), :last-child:not(.refused)) { display: none; }
  .lesson .counts { margin: 0; justify-content: space-around; text-align: center; gap: 0 1em; }
  .lesson .beads { gap: 0.12em; justify-content: center; }
  .lesson .beads i { border-width: max(1px, 0.1em); }
  .lesson .beads .replicated { display: none; }
  .lesson .beads .one-copy { border-color: var(--faint); }
  .lesson .meter { margin: 0; font-size: max(12px, 0.85em); }
  .lesson .latest { flex: none; }
  .lesson .logs { width: 100%; table-layout: fixed; border-collapse: separate; border-spacing: 0.18em; font: inherit; }
  .lesson .logs :is(th, td) { min-width: 0; vertical-align: middle; }
  .lesson .logs td { height: min(3.8em, 12cqh); border-radius: 0.3em; }
  .lesson .logs thead th:first-child { width: 6.4em; font-weight: 400; }
  .lesson .logs tr > th:first-child { padding: 0; text-align: start; font-weight: 400; white-space: normal; overflow-wrap: anywhere; line-height: 1.1; }
  .lesson .grid :is(th small, th span, .entry span), .lesson .snapshot, .lesson .why { font-size: var(--small); }
  .lesson .grid .entry b { white-space: normal; }
  .lesson .grid .leader th span { font-weight: 700; text-decoration: underline; }
  .lesson .grid .gap { border: 1px solid var(--line); font-size: var(--small); }
  .lesson .grid .entry span { line-height: 1.3; }
  .lesson .dense :is(.gap, .snapshot[colspan="1"]) { font-size: 0; }
  .lesson .dense { border-spacing: 1px 0.18em; }
  .lesson .dense thead th + th { padding: 0; font-size: 0.6em; }
  .lesson .history .entry span { max-width: none; font-size: 1.1em; line-height: 1.3; }
  .lesson .why { min-height: 2.5em; margin: 0; }
  .lock h2 { margin: 0.5em 0 0; font-size: 1em; font-weight: 400; text-align: center; }
  .boxes { display: flex; flex-wrap: wrap; justify-content: center; gap: 0.5em; text-align: center; }
  .boxes > li { flex: 1 0 4.6em; min-width: 0; max-width: 12em; min-height: 6.6em; border: 2px solid var(--tone, var(--faint)); border-radius: 0.6em; overflow: hidden; }
  .boxes h3 { margin-bottom: 0.2em; padding: 0.2em; font-size: 1.4em; background: var(--tone, var(--wash)); color: var(--on-tone, inherit); }
  .vacant { align-content: center; }
  .boxes p { padding-inline: 0.3em; }
  .boxes small { display: block; }
  .boxes .holder { --tone: var(--accent); --on-tone: var(--on-accent); }
  .boxes .down { border: 2px dashed var(--bad); }
  .owners:has(.slot) > li { min-height: 14em; }
  .slot { display: grid; gap: 0.25em; margin: 0.3em; padding: 0.3em 0.2em; border: 3px solid var(--ink); border-radius: 0.4em; }
  .slot.importing { border-style: dashed; }
  .slot code, .stored code { padding: 0.25em 0.1em; border-radius: 0.3em; background: var(--ink); color: var(--panel); overflow-wrap: anywhere; }
  .stored { margin-top: 0.4em; font-size: 1.8em; text-align: center; }
  .replies code { font-size: 0.9em; }
  .replies { min-height: 5em; overflow-wrap: anywhere; line-height: 1.4; }
  .lesson .work { padding: 0; gap: 8px; overflow: auto; }
  .lesson .bytes { font-size: 1.3em; gap: 2px; margin: 0; }
  .lesson .bytes span { width: 1.45em; min-height: 1.4em; }
  .lesson .bytes small { display: none; }
  .lesson .values li :is(ol, ul, li) { display: inline; padding: 0 0.15em; }
  .lesson .values > li { padding: 0.1em 0; }
  .lesson .typed { margin: 0.3em 0 0; }
  .lesson .work h2 + .hint:not(:last-child) { display: none; }
  .lesson .work > * { font-size: clamp(13px, 2.6cqw, 32px); padding-block: 0.5em; line-height: 1.3; }

  @container (min-width: 740px) {
    main.lesson { grid-template: minmax(240px, 1fr) / minmax(0, 5fr) minmax(0, 9fr); gap: 2cqw; padding: 14px 2cqw; }
    .lesson :is(.scene, .work) { grid-area: 1 / 2; }
    .lesson .scene { padding: 12px 16px; }
    .card { grid-area: 1 / 1; gap: 10px; font-size: max(15px, 1.35cqw); }
    .card .sentence { margin: 0.5em 0; font-size: max(17px, 2.1cqw); }
    .card .options { gap: 8px; margin-bottom: 6px; }
    .card .options button { padding: 0.5em 0.7em; }
  }
  @container (max-width: 480px) {
    /* A question of two lines with two rows of options fits, so all steps leave the picture the same room. */
    .guided .narration { min-height: 10em; }
    .guided .card .buttons button { min-height: 2.8em; padding-block: 0; }
    .card .options { display: flex; flex-wrap: wrap; font-size: 14px; }
    .card .options button { flex: auto; min-height: 32px; }
  }
</style>`;
