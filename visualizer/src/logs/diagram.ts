/** An incident in space and time. A row is a line of a log: seconds of waiting and milliseconds of votes would not fit one scale. */
import type { Event } from "quorate/sim/slim";
import { PRESENT, paint } from "../spacetime.js";
import { SvgPen, element } from "../svg.js";
import type { Language } from "../texts.js";
import { type Incident, having } from "./incidents.js";
import { clock } from "./recording.js";
import { say } from "./words.js";

const ROW = 1_000;
const ROWS = 24;

export function diagramOf({ lines, failed }: Incident, language: Language): SVGElement {
  const t = say(language);
  const seen = new Set<string>();
  const rows = having(lines, "down", "agreed", "ordered", "asks", "votes", "elected", "takes over").filter(({ who, fact, subject }) => {
    const key = fact === "takes over" ? (subject ?? who) : `${who} ${fact} ${fact === "votes" && subject}`;
    return !seen.has(key) && seen.add(key);
  }).slice(0, ROWS);
  const names = [...new Set([...failed, ...rows.flatMap(({ who, subject }) => [who, subject ?? who])])];
  const events = rows.flatMap(({ who, fact, subject = who }, row): Event[] => {
    const [when, node, other] = [{ number: row, at: (row + 1) * ROW }, names.indexOf(who), names.indexOf(subject)];
    const text = t.facts[fact as keyof typeof t.facts];
    if (fact === "votes" && other !== node) return [{ ...when, at: when.at + ROW / 2, what: "delivered", message: row, kind: "Vote", from: `${node}`, to: `${other}`, sent: when.at, text }];
    const told: Event = { ...when, what: "told", node: fact === "takes over" ? other : node, channel: "", text };
    if (fact === "asks" || fact === "takes over") return [told, { ...when, what: "role", node: other, role: fact === "asks" ? "candidate" : "leader", term: 0, lead: 0 }];
    return fact === "down" && other !== node ? [told, { ...when, what: "crashed", node: other }] : [told];
  });
  const [pen, span] = [new SvgPen(), (rows.length + 1) * ROW];
  const size = { width: Math.max(52 + names.length * 104, 520), height: 56 + rows.length * 28 };
  paint(pen, size, {
    run: { now: span * PRESENT, end: span, events },
    kind: { isQuiet: () => false },
    lanes: [...names.keys()].map(String),
    span,
    hovered: undefined,
    look: { key: "", font: "system-ui", color: (name) => `var(--${name})` },
    real: { row: ROW, name: (lane) => names[Number(lane)]!.slice(-15), clock: (at) => (rows[at / ROW - 1] ? clock(rows[at / ROW - 1]!.at).slice(3) : "") },
  });
  return element("svg", { viewBox: `-16 0 ${size.width + 56} ${size.height}`, style: `min-width:${size.width * 0.8}px`, "aria-hidden": "true" }, ...pen.drawn);
}
