/** Who is on the stage: the kind's machines, and clients. */
import type { ClientView, View } from "quorate/sim/slim";
import type { Figure, KindOfWorld } from "../kinds/kind.js";
import { GUESTS } from "../run.js";
import type { Language } from "../texts.js";
import { words } from "../words.js";

/** What became of what a client asked. */
export const FATES = { pending: "…", ok: "✓", refused: "✗", unknown: "?" } as const;

export const isClient = (id: string): boolean => id.startsWith("c");

/** Whether an address is that of the user's program in a recorded run. */
export const isGuest = (id: string): boolean => id === `c${GUESTS}`;

/** Whether a message comes from that program or goes to it. */
export const involvesGuest = ({ from, to }: { from: string; to: string }): boolean => isGuest(from) || isGuest(to);

/** Whether a message is one of that program's commands, or opens a connection for them. */
export const isGuestRequest = ({ from, kind }: { from: string; kind: string }): boolean => isGuest(from) && kind !== "Close";

/** What people call whoever the engine names `3` or `c1`. */
export function addressName(id: string, view?: View): string {
  if (view?.kind === "sentinel" && view.machines.some(({ node, kind }) => kind === "sentinel" && String(node) === id)) return `Sen${id}`;
  return isGuest(id) ? "app" : /^\d/.test(id) ? `S${id}` : id;
}

/** Gives the sentinels in a text their labels. Scripts and the engine call every machine `S4`. */
export function withLabels(text: string, view: View): string {
  return view.kind === "sentinel" ? text.replace(/\bS(\d+)\b/g, (_, id: string) => addressName(id, view)) : text;
}

export function figuresOf(kind: KindOfWorld, view: View, language: Language): Figure[] {
  const known = kind.figures(view, language);
  // Who is on one side of a partition has a place, even before it asks anything.
  const ids = new Set([...view.clients.map(({ client }) => `c${client}`), ...view.cuts.map(({ from }) => from).filter(isClient)]);
  for (const { id } of known) ids.delete(id);
  const clients = [...ids].sort().map((id): Figure => {
    const { last, doing } = view.clients.find(({ client }) => `c${client}` === id) ?? {};
    const says = `${id}: ${doing || (last ? `${last.op} ${last.fate}` : "-")}`;
    return { id, shape: "square", tone: null, role: last ? `${last.op.slice(0, 9)} ${FATES[last.fate]}` : "", standing: "follows", state: "up", says };
  });
  const isCutOff = (id: string) => isClient(id) && view.machines.every(({ node }) => view.cuts.some(({ from, to }) => from === id && to === String(node)));
  return [...known, ...clients].map((figure) => (isCutOff(figure.id) ? { ...figure, note: words(language).cutOff } : figure));
}

/** Returns whether a client does more than read and write, or its process is not running. */
export function hasActivity({ process, activity }: ClientView): boolean {
  return process !== "awake" || activity.kind !== "idle";
}
