/** Turns a recording into the content of a report, which the page and the Markdown export both display. */
import { type Text, text } from "./messages.js";
import { RANKED_NOTES } from "./notes/index.js";
import type { Note } from "./notes/note.js";
import { type Line, type Recording, groupBy } from "./recording.js";
import { clock, date } from "./time.js";

/** The lines of one kind. */
export interface Notable {
  readonly note: Note;
  /** In order of time; never empty. */
  readonly lines: readonly Line[];
  /** The few of `lines` that are shown without unfolding. */
  readonly quotes: readonly Line[];
  /** How many lines there are, and in which servers' logs. */
  readonly count: Text;
}

export interface Analysis {
  readonly recording: Recording;
  /** Worst first. */
  readonly notables: readonly Notable[];
  /** The lines that state a change of role, in order of time. */
  readonly roleChanges: readonly Line[];
  /** All lines that are not routine, in order of time. */
  readonly timeline: readonly Line[];
}

/** The most lines that the report quotes for one kind. */
const MAX_QUOTES = 3;
const MAX_NAMES = 9;
const MAX_MESSAGE = 400;
const ID = /\b(?:[0-9a-f]{40}|[0-9a-f]{12,16})\b/g;
const DURATION =
  /(?:took=|time spent=|too long [([]|duration=|duration of |timeout for )(?:(\d+)h)?(?:(\d+)m)?([\d.]+)(m)?s/;

export function analyze(recording: Recording): Analysis {
  const { lines } = recording;
  const byNote = groupBy(lines, ({ note }) => note);
  const notables = RANKED_NOTES.flatMap((note) => {
    const own = byNote.get(note);
    return own ? { note, lines: own, quotes: quotesOf(own), count: countOf(own) } : [];
  });
  return {
    recording,
    notables,
    roleChanges: lines.filter(({ change }) => change),
    timeline: lines.filter(({ kind }) => kind !== "routine"),
  };
}

/** Returns the first line of each of the first few wordings. Of delays, returns the first line and the longest. */
function quotesOf(lines: readonly Line[]): Line[] {
  const longest = lines.reduce((best, line) => (secondsIn(line) > secondsIn(best) ? line : best));
  if (secondsIn(longest) > 0) return [...new Set([lines[0]!, longest])];

  const byWording = new Map<string, Line>();
  for (const line of lines) {
    // Numbers within a short message are addresses, which tell servers apart. Others are terms, offsets and counters.
    const wording = line.text.length < 80 ? line.text.replace(/\d+\.?$/, "") : line.text.replace(/\d+/g, "");
    if (!byWording.has(wording)) byWording.set(wording, line);
    if (byWording.size === MAX_QUOTES) break;
  }
  return [...byWording.values()];
}

/** Returns the delay that a line of etcd states, or 0. */
function secondsIn({ text: message }: Line): number {
  const match = DURATION.exec(message);
  if (!match) return 0;
  const [, hours = 0, minutes = 0, amount, milli] = match;
  return Number(hours) * 3_600 + Number(minutes) * 60 + Number(amount) / (milli ? 1_000 : 1);
}

function countOf(lines: readonly Line[]): Text {
  const servers = listOf([...new Set(lines.map(({ server }) => server))], MAX_NAMES);
  return lines.length === 1 ? text("oneLineFrom", servers) : text("linesFrom", lines.length, servers);
}

export function listOf(names: readonly string[], most: number): string {
  return names.slice(0, most).join(", ") + (names.length > most ? ", …" : "");
}

/** Restates the change of role in a line, with names for its ids. */
export function restate({ server, change }: Line, { nameOf }: Recording): Text {
  const values = change!.values.map(
    (value) => nameOf(value) ?? (/^[0-9a-f]{40}$/.test(value) ? value.slice(0, 8) : value.replace(" ", ":")),
  );
  return text(change!.sentence, server, ...values);
}

/** Returns the date and the time of a line, as far as it has them. */
export function timeOf(line: Line): string {
  return `${date(line)} ${clock(line)}`.trim();
}

/** Returns a line's message. A long one loses its middle, because the error is usually at its end. */
export function messageOf({ text: message }: Line): string {
  return message.length <= MAX_MESSAGE
    ? message
    : `${message.slice(0, MAX_MESSAGE / 2)} … ${message.slice(-MAX_MESSAGE / 2)}`;
}

/** Returns the names of the ids in a line, such as `8e9e05c5… = m1`, or "" if none is known. */
export function legendOf(line: Line, { nameOf }: Recording): string {
  return [...new Set(messageOf(line).match(ID))]
    .flatMap((id) => (nameOf(id) && nameOf(id) !== id ? `${id.slice(0, 8)}… = ${nameOf(id)}` : []))
    .join(", ");
}

/** Returns the start and the end of a long list, and the number of items between them. */
export function abridge<T>(
  items: readonly T[],
  most: number,
): [first: readonly T[], omitted: number, last: readonly T[]] {
  return items.length <= most
    ? [items, 0, []]
    : [items.slice(0, most / 2), items.length - most, items.slice(-most / 2)];
}
