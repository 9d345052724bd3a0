/** What can be done to whatever is chosen. */
import type { View } from "quorate/sim/slim";
import type { Deed, KindOfWorld, Scene } from "./kinds/kind.js";
import type { Run } from "./run.js";
import { hasActivity } from "./stage/figures.js";
import type { Words } from "./words.js";

/** What parts some from others. `partition` would mend the cuts that there are. */
export function split(some: readonly string[], others: readonly string[], { cuts }: View): string {
  if (cuts.length === 0) return `partition ${some.join(" ")} | ${others.join(" ")}`;
  return some.flatMap((a) => others.map((b) => `cut ${a} ${b}\ncut ${b} ${a}`)).join("\n");
}

/** What parts a machine from all others. */
export function isolation(node: number, view: View): string {
  return split([String(node)], view.machines.flatMap((other) => (other.node === node ? [] : String(other.node))), view);
}

export function deedsOf({ view, chosen, language }: Pick<Scene, "view" | "chosen" | "language">, kind: KindOfWorld, w: Words): Deed[] {
  const deed = (verb: "crash" | "restart" | "pause" | "resume" | "drop" | "deliver" | "hold" | "duplicate", key = "") => ({ label: w[verb], action: `${verb} ${chosen}`, key });
  const message = view.flights.find(({ id }) => `#${id}` === chosen);
  if (message) {
    const route = `${message.kind} ${message.from} ${message.to}`;
    const isRuled = view.rules.some(({ kind, from, to }) => `${kind} ${from} ${to}` === route);
    const rule = isRuled ? { label: w.release, action: `release ${route}` } : { label: w.holdAll, action: `rule hold ${route}` };
    return [deed("drop", "d"), deed("deliver"), ...(message.held ? [] : [deed("hold")]), deed("duplicate"), { label: w.delay, action: `delay ${chosen} 50ms` }, rule];
  }
  const machine = view.machines.find(({ node }) => String(node) === chosen);
  if (!machine) return view.clients.flatMap((client) => (`c${client.client}` === chosen ? kind.deeds(client, view, language) : []));
  return [
    ...(machine.up ? [deed("crash", "k"), deed(machine.paused ? "resume" : "pause", "p")] : [deed("restart", "r")]),
    ...(view.machines.length > 1 ? [{ label: w.isolate, action: isolation(machine.node, view), key: "x" }] : []),
    ...kind.deeds(machine, view, language),
  ];
}

/** The first client that does not ask all the time by itself: it has time for what somebody asks. */
export function idleClient({ clients }: View): string {
  const busy = clients.filter((client) => client.busy || hasActivity(client)).map(({ client }) => client);
  return `c${[...busy, 0].findIndex((_, at) => !busy.includes(at + 1)) + 1}`;
}

/** Returns the command of the next write by hand: `x=1`, then `x=2`. */
export function nextWrite(run: Run): string {
  const last = run.events.findLast((event) => event.what === "acted" && event.at <= run.now && /^(ask|propose) \S+ x=\d+( |$)/.test(event.text));
  return `x=${last?.what === "acted" ? Number.parseInt(last.text.split("=")[1]!) + 1 : 1}`;
}

/** Has a client write, at a machine or wherever it sees fit. */
export function write({ run, act }: Pick<Scene, "run" | "act">, client: string, machine = ""): void {
  // A client asks one thing at a time.
  if (run.view.clients.some((one) => `c${one.client}` === client && one.last?.fate === "pending")) run.step((event) => event.what === "answered" && `c${event.client}` === client);
  act(`ask ${client} ${nextWrite(run)} ${machine}`);
}
