/** Draws a cluster's masters with their slots, and where the keys of a lesson's step are. */
import { type TemplateResult, html, nothing } from "lit";
import type { MachineView, MemberView, Moment } from "quorate/sim/slim";
import type { Scene } from "../kinds/kind.js";
import { indexOf } from "../run.js";
import { texts } from "../texts.js";

const say = texts(
  {
    slots: (count: number) => `${count.toLocaleString("en")} slots`,
    slot: (slot: number) => `slot ${slot}`,
    down: "down",
    replica: "replica",
    migrating: (node: string) => `migrating to S${node}`,
    importing: (node: string) => `importing from S${node}`,
    map: (client: number, slot: number, node: string) => `c${client}'s map: slot ${slot} is on S${node}`,
  },
  {
    slots: (count) => `${count} 个槽`,
    slot: (slot) => `槽 ${slot}`,
    down: "已宕机",
    replica: "副本",
    migrating: (node) => `正在迁往 S${node}`,
    importing: (node) => `正在从 S${node} 迁入`,
    map: (client, slot, node) => `c${client} 的映射：槽 ${slot} 在 S${node}`,
  },
);

type Member = MachineView & MemberView;

/** The most ranges of a master, and the most replies, that are shown. */
const RANGES = 4;
const REPLIES = 3;

/** `since` is the moment of the previous step. The replies after it are listed. */
export function drawOwners(scene: Scene, since: Moment | undefined): TemplateResult {
  const { run, view, details = [], language } = scene;
  const t = say(language);
  const keys = new Map(details.map((key) => [key, Number(run.ask(`slot ${key}`))]));
  const slots = [...new Set(keys.values())];
  const members = view.machines.filter((machine) => machine.kind === "member");
  const count = ({ node, up, slotCount }: Member) =>
    up
      ? slotCount
      : Math.max(0, ...members.map(({ peers }) => peers.find((peer) => peer.node === node)?.slotCount ?? 0));
  // A key that no server stores yet stands in its slot without a value.
  const keysOn = ({ values }: Member, slot: number) =>
    details
      .filter((key) => keys.get(key) === slot)
      .flatMap((key) =>
        Object.hasOwn(values, key)
          ? `${key} = ${values[key]}`
          : members.some((other) => Object.hasOwn(other.values, key))
            ? []
            : key,
      );
  const drawSlot = (master: Member, slot: number) => {
    const isOwner = master.slots.some(([first, last]) => first <= slot && slot <= last);
    const [, way, other = ""] =
      master.open.map((open) => open.split(/(->|<-)/)).find(([number]) => number === String(slot)) ?? [];
    return isOwner || way
      ? html`<div class="slot ${isOwner ? "" : "importing"}"><b>${t.slot(slot)}</b>
      ${way && html`<small>${way === "->" ? t.migrating(other) : t.importing(other)}</small>`} ${keysOn(master, slot).map((key) => html`<code>${key}</code>`)}</div>`
      : nothing;
  };
  const maps = view.clients
    .flatMap(({ client }) => slots.map((slot) => [client, slot, run.ask(`map c${client} ${slot}`)] as const))
    .filter(([, , node]) => node !== "none");
  return html`<ul class="boxes owners">${members
    .filter((member) => member.role === "master" || count(member) > 0)
    .map(
      (master) => html`<li class=${master.up ? `tone-${master.node % 7}` : "down"}>
      <h3>S${master.node}</h3><p>${t.slots(count(master))}</p>
      <small>${
        master.up
          ? master.slots
              .slice(0, RANGES)
              .map((range) => [...new Set(range)].join("–"))
              .join(", ")
          : t.down
      }${master.slots.length > RANGES ? ", …" : ""}</small>
      ${members.map(({ node, follows }) => (follows === master.node && slots.length === 0 ? html`<p>${t.replica} S${node}</p>` : nothing))}
      ${slots.map((slot) => drawSlot(master, slot))}
    </li>`,
    )}</ul>
    <ol class="replies">${[...(since && slots.length > 0 ? replies(scene, since) : []).map((reply) => html`<li><code>${reply}</code></li>`), maps.map((map) => html`<li>${t.map(...map)}</li>`)]}</ol>`;
}

/** Returns the replies to clients or, if there are none, each server's reply to its last command. */
function replies({ run }: Scene, since: Moment): string[] {
  const events = run.events.slice(indexOf(run.events, "number", since.events), run.known());
  const [lines, asked] = [[] as string[], new Map<string, string>()];
  for (const event of events) {
    if (event.what !== "delivered") continue;
    if (/^(Read|Write)$/.test(event.kind)) asked.set(event.from, event.text);
    else if (/^(Read|Write)Reply$/.test(event.kind) && asked.has(event.to))
      lines.push(`${event.to} → S${event.from}: ${asked.get(event.to)} ⇒ ${event.text}`);
  }
  const actions = run.events
    .slice(0, run.known())
    .flatMap((event) => (event.what === "acted" ? event.text : []))
    .slice(since.actions);
  const commands = new Map(
    actions
      .map((action) => /^(?:try )?command (\d+) (.*)/.exec(action))
      .flatMap((found) => (found ? [[found[1], found[2]]] : [])),
  );
  const shown =
    lines.length > 0
      ? lines
      : [...commands].map(([node, command]) => `S${node}: ${command} ⇒ ${run.ask(`reply ${node}`)}`);
  return shown.slice(-REPLIES).map((line) =>
    line
      .replace(/10\.0\.0\.(\d+)[: ]6379|@(\d+)/g, "S$1$2")
      .replace(/!?"| c\d+#\d+/g, "")
      .replace(/(\[|, )(?=[,\]])/g, "$1nil"),
  );
}
