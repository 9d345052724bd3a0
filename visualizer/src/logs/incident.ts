/** An incident, and the functions that the analyses of all systems share. */
import type { EventType } from "./events.js";
import type { Likeness } from "./likeness.js";
import { type Message, type MessageKey, type Text, text } from "./messages.js";
import { type Line, groupBy } from "./recording.js";
import { duration } from "./time.js";

export const BASES = ["shown", "inferred", "unknown"] as const;

export interface Statement {
  /** Whether the logs show it, suggest it, or cannot tell. */
  readonly basis: (typeof BASES)[number];
  readonly message: Message;
  readonly text: Text;
  /** The evidence. For an unknown, the lines that raise the question. */
  readonly lines: readonly [Line, ...Line[]];
  /** The server's own words, where they have details that the sentence lacks. */
  readonly quote?: string;
}

export interface Findings {
  /** What happened. Without lines that show it, the first of `statements` takes its place. */
  readonly headline: Statement | undefined;
  /** Why it happened: the one of `statements` that the report leads with. */
  readonly cause?: Statement | undefined;
  /** Returns whether a warning is from a server whose trouble would explain the incident. */
  readonly isSuspect?: (line: Line) => boolean;
  /** Whether the logs show that it ended well. */
  readonly isResolved: boolean;
  readonly statements: readonly Statement[];
  readonly checks: readonly Message[];
  /** The simulated world that should end as the logs do, if there is one. */
  readonly likeness?: Likeness | undefined;
}

export interface Incident {
  /** In order of time; never empty. */
  readonly lines: readonly Line[];
  /** The master's name, for sentinels. */
  readonly group?: string | undefined;
  /** Runs only for the incidents that are displayed, because it may read the whole recording. */
  explain(): Findings;
}

export interface Cause {
  /** The first one states the cause. */
  readonly statements: readonly Statement[];
  readonly checks: readonly Message[];
  /** The open questions and the general advice that it makes needless. */
  readonly settles: readonly Message[];
}

/** Returns findings that lead with a cause. */
export function withCause(findings: Findings, { statements, checks, settles }: Cause): Findings {
  return {
    ...findings,
    cause: statements[0] ?? findings.cause,
    statements: [...statements, ...findings.statements.filter(({ message }) => !settles.includes(message))],
    checks: [...new Set([...checks, ...findings.checks.filter((check) => !settles.includes(check))])],
  };
}

type Argument = string | number;

/** Returns the statement in a list, or an empty list if it has no lines or one of them is missing. */
const statement =
  (basis: Statement["basis"]) =>
  (lines: readonly (Line | undefined)[], message: Message, ...args: Argument[]): Statement[] => {
    const [first, ...rest] = inOrder(lines);
    return first && !lines.includes(undefined)
      ? [{ basis, message, text: text(message, ...args), lines: [first, ...rest] }]
      : [];
  };
export const shown = statement("shown");
export const inferred = statement("inferred");
export const unknown = statement("unknown");

/** Returns a headline that cites those of the lines that exist. */
export function outcome(
  lines: readonly (Line | undefined)[],
  message: Message,
  ...args: Argument[]
): Statement | undefined {
  return shown(inOrder(lines), message, ...args)[0];
}

export function titleOf({ text: sentence }: Statement): Text {
  return (language) => sentence(language).replace(/[.。]$/, "");
}

export function inOrder(lines: readonly (Line | undefined)[]): Line[] {
  return [...new Set(lines)].filter((line) => line !== undefined).sort((a, b) => a.index - b.index);
}

export function ofType(lines: readonly Line[], ...types: EventType[]): Line[] {
  return lines.filter(({ type }) => types.includes(type));
}

export function distinct(names: readonly (string | undefined)[]): string[] {
  return [...new Set(names)].filter((name) => name !== undefined);
}

const MAX_NAMES = 9;

export function list(names: readonly (string | undefined)[]): string {
  const all = distinct(names);
  return all.slice(0, MAX_NAMES).join(", ") + (all.length > MAX_NAMES ? ", …" : "");
}

export function writers(lines: readonly Line[]): string {
  return list(lines.map(({ server }) => server));
}

export function subjects(lines: readonly Line[]): string {
  return list(lines.map(({ values }) => values["subject"]));
}

/** States the time between two lines, as the first argument of the message, if both have one. */
export function elapsed(
  from: Line | undefined,
  to: Line | undefined,
  key: MessageKey,
  ...args: Argument[]
): Statement[] {
  const time = from && to && duration(from, to);
  return time ? shown([from, to], key, time, ...args) : [];
}

const MAX_ELECTIONS = 3;

/** States who voted for whom in the last elections among the lines. */
export function lastVotes(lines: readonly Line[]): Statement[] {
  const byTerm = [...groupBy(ofType(lines, "votes", "heardVote"), ({ values }) => Number(values["term"] ?? 0))].sort(
    ([a], [b]) => a - b,
  );
  return byTerm
    .slice(-MAX_ELECTIONS)
    .flatMap(([term, votes]) =>
      [...groupBy(votes, ({ values }) => values["subject"]!)].flatMap(([candidate, own]) =>
        shown(
          own,
          byTerm.length > 1 && term ? "votedInEpoch" : "voted",
          list(own.map(({ server, values }) => values["voter"] ?? server)),
          candidate,
          term,
        ),
      ),
    );
}

/** Returns the last line about each peer that `server` could not reach at the end of the lines. */
export function unreachedBy(server: string, lines: readonly Line[]): Line[] {
  const last = new Map(
    ofType(lines, "reached", "unreached").flatMap((line) =>
      line.server === server ? [[line.values["subject"], line] as const] : [],
    ),
  );
  return ofType([...last.values()], "unreached");
}

/** Splits lines before each one that `isStart` accepts, given the line before it. */
export function splitWhere<T extends Line>(lines: readonly T[], isStart: (line: T, previous: T) => boolean): T[][] {
  let run = 0;
  return [...groupBy(lines, (line, index) => (index > 0 && isStart(line, lines[index - 1]!) ? ++run : run)).values()];
}

/** Splits lines wherever more than `gap` milliseconds pass between two. */
export function splitAtGaps<T extends Line>(lines: readonly T[], gap: number): T[][] {
  return splitWhere(lines, (line, previous) => line.at - previous.at > gap);
}

/** Returns how many items satisfy `isBefore`, in a list where all of those come first. */
export function countBefore<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(items[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
