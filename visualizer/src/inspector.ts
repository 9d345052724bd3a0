/** What is known of whatever is chosen. */
import { type TemplateResult, html, nothing } from "lit";
import { idleClient } from "./deeds.js";
import type { KindOfWorld, Scene } from "./kinds/kind.js";
import { addressName, withLabels } from "./stage/figures.js";
import { time } from "./texts.js";
import type { Words } from "./words.js";

export function inspect(scene: Scene, kind: KindOfWorld, w: Words): TemplateResult {
  const { view, chosen } = scene;
  if (chosen?.startsWith("#")) return flight(scene, kind, w);
  if (chosen?.startsWith("c")) return client(scene, kind, w);
  const machine = view.machines.find(({ node }) => String(node) === chosen);
  if (!machine) return html`<h2>${w.machine}</h2><p class="hint">${w.chosenNothing}</p>${asking(scene, w, idleClient(view))}`;
  const id = String(machine.node);
  const all = view.machines.map(({ node }) => String(node));
  const others = all.filter((other) => other !== id);
  return html`<h2>${addressName(id, view)}</h2>
    <table class="facts"><tbody>${kind.facts(machine, scene.run, scene.language).map(([name, value]) => html`<tr><th scope="row">${name}</th><td>${withLabels(value, view)}</td></tr>`)}</tbody></table>
    ${drawLinks(scene, w, id, [...others, ...view.clients.map(({ client }) => `c${client}`)])}`;
}

/** Both directions of each link, to be cut and mended one by one. */
function drawLinks(scene: Scene, w: Words, id: string, others: readonly string[]): TemplateResult | typeof nothing {
  const isCut = (from: string, to: string) => scene.view.cuts.some((cut) => cut.from === from && cut.to === to);
  const link = (from: string, to: string, text: string) => html`<label><input type="checkbox" .checked=${!isCut(from, to)} @change=${() => scene.act(`${isCut(from, to) ? "mend" : "cut"} ${from} ${to}`)} />${text}</label>`;
  if (others.length === 0) return nothing;
  return html`<details><summary>${w.links}</summary><div class="links">${others.map((other) => html`<span>${link(id, other, w.linkTo(addressName(other, scene.view)))}${link(other, id, w.linkFrom(addressName(other, scene.view)))}</span>`)}</div></details>`;
}

function flight(scene: Scene, kind: KindOfWorld, w: Words): TemplateResult {
  const message = scene.view.flights.find(({ id }) => `#${id}` === scene.chosen);
  if (!message) return html`<h2>${w.message} ${scene.chosen}</h2><p class="hint">${w.messageGone}</p>`;
  const id = `#${message.id}`;
  return html`<h2>${kind.name(message.kind)} ${id}</h2>
    <table class="facts"><tbody>
      <tr><th scope="row">${w.from}</th><td>${addressName(message.from, scene.view)}</td></tr>
      <tr><th scope="row">${w.to}</th><td>${addressName(message.to, scene.view)}</td></tr>
      <tr><th scope="row">${w.content}</th><td>${message.text}</td></tr>
      <tr><th scope="row">${w.arrives}</th><td>${message.held ? w.held : time(message.arrives)}</td></tr>
    </tbody></table>`;
}

function client(scene: Scene, kind: KindOfWorld, w: Words): TemplateResult {
  const { view, language } = scene;
  const client = view.clients.find(({ client }) => `c${client}` === scene.chosen);
  return html`<h2>${w.client} ${scene.chosen}</h2>
    ${client?.last ? html`<p><code>${client.last.op}</code> ${w.fate[client.last.fate]}${client.last.answer ? html` <code>${client.last.answer}</code>` : nothing}</p>` : nothing}
    ${client?.doing ? html`<p>${kind.doing?.(client, language) ?? client.doing}</p>` : nothing}

    ${asking(scene, w, scene.chosen!)}
    ${drawLinks(scene, w, scene.chosen!, view.machines.map(({ node }) => String(node)))}`;
}

function asking(scene: Scene, w: Words, client: string): TemplateResult {
  const ask = (event: SubmitEvent) => {
    event.preventDefault();
    const op = String(new FormData(event.target as HTMLFormElement).get("op")).trim().replace(/\s*(\+?=)\s*|\s+(\?)/, "$1$2").replace(/\s+S(\d+)$/i, " $1");
    if (op) scene.act(`ask ${client} ${op}`);
  };
  return html`<form class="ask" @submit=${ask}><label>${w.client} ${client}<input name="op" value="x=1" size="8" title=${w.askHint} autocomplete="off" /></label><button>${w.ask}</button><small>${w.askHint}</small></form>`;
}
