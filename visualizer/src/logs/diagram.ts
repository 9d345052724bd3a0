/** An incident as a sequence diagram. Each row is one line of a log: seconds of waiting and milliseconds of voting would not fit one scale. */
import type { Event } from "quorate/sim/slim";
import { PRESENT, paint } from "../spacetime.js";
import { SvgPen, element } from "../svg.js";
import type { Language } from "../texts.js";
import type { EventType } from "./events.js";
import { distinct } from "./incident.js";
import { type MessageKey, text } from "./messages.js";
import type { Line } from "./recording.js";
import { clock } from "./time.js";

const ROW = 1_000;
const MAX_ROWS = 24;
const MAX_LABEL = 15;
const MARKS: Partial<Record<EventType, MessageKey>> = {
  down: "markDown",
  agreed: "markAgreed",
  ordered: "markOrdered",
  asks: "markAsks",
  votes: "markVotes",
  elected: "markElected",
  promoted: "markPromoted",
  switched: "markPromoted",
  aborted: "markAborted",
};

/** Returns the diagram, or undefined if the lines involve only one server. */
export function diagramOf(lines: readonly Line[], language: Language): SVGElement | undefined {
  const firsts = new Map<string, { line: Line; mark: MessageKey; target: string }>();
  for (const line of lines) {
    const mark = MARKS[line.type];
    const target =
      mark === "markVotes" || mark === "markPromoted" ? (line.values["subject"] ?? line.server) : line.server;
    const key = mark === "markPromoted" ? target : `${line.server} ${mark} ${target}`;
    if (mark && !firsts.has(key)) firsts.set(key, { line, mark, target });
  }
  const rows = [...firsts.values()].slice(0, MAX_ROWS);
  const names = distinct(
    rows.flatMap(({ line, mark, target }) => (mark === "markPromoted" ? target : [line.server, target])),
  );
  if (names.length < 2) return undefined;

  const events = rows.flatMap(({ line, mark, target }, row): Event[] => {
    const when = { number: row, at: (row + 1) * ROW };
    const [from, node] = [names.indexOf(line.server), names.indexOf(target)];
    const label = text(mark)(language);
    if (mark === "markVotes" && from !== node)
      return [
        {
          ...when,
          at: when.at + ROW / 2,
          what: "delivered",
          message: row,
          kind: "Vote",
          from: `${from}`,
          to: `${node}`,
          sent: when.at,
          text: label,
        },
      ];
    const told: Event = { ...when, what: "told", node, channel: "", text: label };
    return mark === "markAsks" || mark === "markPromoted"
      ? [told, { ...when, what: "role", node, role: mark === "markAsks" ? "candidate" : "leader", term: 0, lead: 0 }]
      : [told];
  });
  const pen = new SvgPen();
  const span = (rows.length + 1) * ROW;
  const size = { width: Math.max(52 + names.length * 104, 520), height: 56 + rows.length * 28 };
  const labels = shorten(names);
  paint(pen, size, {
    run: { now: span * PRESENT, end: span, events },
    kind: { isQuiet: () => false },
    lanes: [...names.keys()].map(String),
    span,
    hovered: undefined,
    look: { key: "", font: "system-ui", color: (name) => `var(--${name})` },
    real: {
      row: ROW,
      name: (lane) => labels[Number(lane)]!,
      clock: (at) => (rows[at / ROW - 1] ? clock(rows[at / ROW - 1]!.line).slice(3) : ""),
    },
  });
  return element(
    "svg",
    {
      viewBox: `-16 0 ${size.width + 56} ${size.height}`,
      style: `min-width:${size.width * 0.8}px`,
      "aria-hidden": "true",
    },
    ...pen.drawn,
  );
}

/** Shortens names so that they stay distinct. A long host name loses its domain first. */
function shorten(names: readonly string[]): string[] {
  const short = names.map((name) => {
    const host = name.length > MAX_LABEL ? name.replace(/\.[a-z][\w.-]*(:\d+)?$/i, "") : name;
    return host.length > MAX_LABEL ? `…${host.slice(1 - MAX_LABEL)}` : host;
  });
  return short.map((label, position) =>
    short.indexOf(label) === short.lastIndexOf(label)
      ? label
      : `${label.slice(-8)}…${names[position]!.slice(-5)} ${position + 1}`,
  );
}
