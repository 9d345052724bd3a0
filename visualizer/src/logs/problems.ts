/** Decides whether a warning is the cause of an incident, an incident by itself, or a remark. */
import {
  type Cause,
  type Findings,
  type Incident,
  type Statement,
  countBefore,
  inferred,
  ofType,
  shown,
  splitAtGaps,
  titleOf,
  withCause,
  writers,
} from "./incident.js";
import { type MessageKey, type Text, text } from "./messages.js";
import { type Line, type Recording, groupBy } from "./recording.js";
import { ALL_WARNINGS, WARNINGS, type Warning, canCause } from "./warnings.js";

export type WarningLine = Line & { readonly warning: Warning };
export type Remark = Statement & { readonly title?: Text };

// All in milliseconds. A warning this close to an incident is shown with it.
const NEAR = 60_000;
/** A stall that ended longer ago than this explains no timeout. */
const STALL = 15_000;
/** Servers that start or stop one after another miss each other for up to this long. */
const BRIEF = 60_000;
const SEPARATE = 300_000;
const SECOND = 1_000;

const MIN_REPEATS = 3;
/** How many of the latest incidents a warning may join. */
const MAX_OPEN = 20;
const MAX_QUOTE = 200;
const FILE_ERROR =
  /permission denied|read-only file system|no such file or directory|device or resource busy|input\/output error/i;
/** The warnings that any failover or election brings. */
const EXPECTED: readonly Warning[] = [WARNINGS.unreached, WARNINGS.lostMaster, WARNINGS.lostReplica, WARNINGS.noLeader];
/** The warnings that healthy servers log. */
const ORDINARY: readonly Warning[] = [WARNINGS.shutDown, WARNINGS.removed, WARNINGS.subsecondDelays];
/** The open questions and the general advice that a cause with each effect makes needless. */
const SETTLED: Readonly<Record<NonNullable<Warning["effect"]>, readonly MessageKey[]>> = {
  stops: ["crashOrCut", "reallyDown", "checkOldServer", "checkEtcdDisk", "checkLatency", "checkSentinelAuth"],
  stalls: ["checkOldServer", "checkEtcdDisk", "checkQuorum"],
  isolates: ["checkOldServer", "checkEtcdDisk", "checkQuorum"],
};

export class Problems {
  readonly lines: readonly WarningLine[];
  readonly #recoveries: ReadonlyMap<Line, Line>;
  readonly #starts: ReadonlyMap<string, Line[]>;
  readonly #shutdowns: ReadonlyMap<string, Line[]>;

  constructor({ lines }: Recording) {
    const byServer = (own: readonly Line[]) => groupBy(own, ({ server }) => server);
    const refusals = byServer(lines.filter(({ warning }) => warning === WARNINGS.noExit));
    this.#shutdowns = byServer(lines.filter(({ warning }) => warning === WARNINGS.shutDown));
    // A request to shut down may be refused. Redis' signal handler logs no usable time, but the lines after it do.
    const isSuperseded = (line: Line) =>
      line.warning === WARNINGS.shutDown &&
      !line.text.includes("ready to exit") &&
      (next(refusals, line) || (!line.stamp && next(this.#shutdowns, line)));
    this.#recoveries = findRecoveries(lines);
    const endsWithin = (line: Line, time: number) => (this.#recoveries.get(line)?.at ?? Infinity) - line.at <= time;
    // Every election and every new replica logs these.
    const isHealthy = (line: Line) =>
      (line.warning === WARNINGS.noLeader && endsWithin(line, SECOND)) ||
      (line.warning === WARNINGS.otherHistory && endsWithin(line, BRIEF));
    const migrations = lines.filter((line) => line.text.startsWith("Migrating to orphaned"));
    const disconnections = byServer(ofType(lines, "lostMaster"));
    const intended = new Set(
      migrations.flatMap((line) => [next(disconnections, line)].filter((lost) => lost && lost.at - line.at < SECOND)),
    );
    this.lines = lines.filter(
      (line): line is WarningLine =>
        line.warning !== undefined && !isSuperseded(line) && !isHealthy(line) && !intended.has(line),
    );
    this.#starts = byServer(ofType(lines, "started"));
  }

  /** Explains an incident, and leads with the warnings whose server, effect and time fit it. */
  explain({ lines, explain }: Incident): Findings {
    const findings = explain();
    const [first, last] = [lines[0]!, lines.at(-1)!];
    const fits = (line: WarningLine) => {
      const { effect } = line.warning;
      if (!effect || line.at < first.at - (effect === "stalls" ? STALL : NEAR)) return false;
      // A line without a time may be much later than the line before it.
      if (first.stamp && !line.stamp) return false;
      if ([next(this.#starts, line), this.#recoveries.get(line)].some((end) => end && end.at <= first.at + blur(first)))
        return false;
      // A stall is logged when it ends.
      if (effect === "stalls" && line.at - stallLength(line) <= last.at + blur(last)) return true;
      return line.at <= (effect === "stops" ? first.at + blur(first) : last.at + (findings.isResolved ? SECOND : NEAR));
    };
    const causes = this.lines.filter((line) => fits(line) && findings.isSuspect?.(line));
    const cause = this.#describe(causes);
    return withCause(findings, {
      ...cause,
      statements: [...cause.statements, ...inferred([cause.statements[0]?.lines[0], first], "likelyCause")],
    });
  }

  /** Returns the incidents that warnings make by themselves. In logs that show nothing else, any warning that lasts is one. */
  incidents(lines: readonly WarningLine[], hasOthers: boolean): Incident[] {
    const isLasting = (line: Line) =>
      [this.#recoveries.get(line), next(this.#shutdowns, line)].every((end) => !end || end.at - line.at > BRIEF);
    const isIncident = (same: readonly WarningLine[]) =>
      same[0]!.warning.incident === "always" ||
      same.filter(isLasting).length >= (same[0]!.warning.incident === "lasting" ? 1 : MIN_REPEATS);
    const runsOf = (own: readonly WarningLine[]) =>
      byWarning(own)
        .flatMap(byFact)
        .flatMap((same) => splitAtGaps(same, SEPARATE));
    const grave = runsOf(lines.filter(({ warning }) => warning.incident !== "never")).filter(isIncident);
    const runs =
      grave.length || hasOthers
        ? grave
        : runsOf(lines.filter((line) => !ORDINARY.includes(line.warning) && isLasting(line)));
    return joinRelated(runs).map((own) => {
      const explain = (): Findings => {
        const { statements, checks } = this.#describe(own);
        return {
          headline: statements[0],
          statements,
          checks,
          isResolved: own.every((line) => this.#recoveries.has(line)),
        };
      };
      return { lines: own, explain };
    });
  }

  /** Returns whether a warning adds to an incident. Peers come and go in every incident, and its analysis cites those that matter. */
  isTelling(line: WarningLine, lines: readonly Line[]): boolean {
    const start = lines[0]!;
    if (line.warning === WARNINGS.replicaDown)
      return line.index < start.index && (this.#recoveries.get(line)?.index ?? Infinity) > start.index;
    if (start.warning === WARNINGS.tilt) return line.warning !== WARNINGS.tiltEnded || line.server !== start.server;
    return line.at > lines.at(-1)!.at + SECOND || !EXPECTED.includes(line.warning);
  }

  #describe(lines: readonly WarningLine[]): Cause {
    const groups = byWarning(lines);
    // A milder warning leads if it came before the gravest one and explains it.
    const root = groups.findIndex(
      (same) => (same[0]!.index < groups[0]![0]!.index || isHeading(groups[0]!)) && explains(same, groups[0]!),
    );
    if (root > 0) groups.unshift(...groups.splice(root, 1));
    const warnings = groups.map((same) => same[0]!.warning);
    const recoveries = [...groupBy(lines, ({ server }) => server).values()].flatMap((own) =>
      own.every((line) => this.#recoveries.has(line)) ? this.#recoveries.get(own.at(-1)!)! : [],
    );
    return {
      statements: [
        ...groups.flatMap(facts),
        ...shown(recoveries, "recovered", writers(recoveries)),
        ...[...groupBy(groups.flat(), ({ warning }) => warning.consequence)].flatMap(([consequence, own]) =>
          inferred(own, consequence),
        ),
      ],
      checks: [
        ...new Set(
          warnings.filter((warning, rank) => rank === 0 || warning !== WARNINGS.fatal).map(({ remedy }) => remedy),
        ),
      ],
      settles: warnings.flatMap(({ effect }) => (effect ? SETTLED[effect] : [])),
    };
  }
}

/** Returns the incident that is closest in time to a line, if one is near. */
export function nearest({ at }: Line, incidents: readonly Incident[]): Incident | undefined {
  const distances = incidents.map(({ lines }) => Math.max(lines[0]!.at - at, at - lines.at(-1)!.at, 0));
  return incidents[distances.indexOf(Math.min(NEAR, ...distances))];
}

/** Returns a statement for each warning of each server. The first of a kind adds the consequence and the remedy. */
export function remarks(lines: readonly WarningLine[]): Remark[] {
  return byWarning(lines).flatMap((same) => {
    const { consequence, remedy } = same[0]!.warning;
    return facts(same).map((fact, position): Remark =>
      position
        ? fact
        : {
            ...fact,
            title: titleOf(fact),
            text: (language) => [fact.text, text(consequence), text(remedy)].map((part) => part(language)).join(" "),
          },
    );
  });
}

/** Joins runs of one warning on one server into incidents. Each has a cause, its symptoms, and the same warning on other servers. */
function joinRelated(runs: readonly WarningLine[][]): WarningLine[][] {
  const incidents: { cause: WarningLine[]; runs: WarningLine[][] }[] = [];
  for (const run of runs.toSorted(([a], [b]) => a!.index - b!.index)) {
    const open = incidents.splice(-MAX_OPEN);
    const parent = open.findLast(
      ({ cause, runs: own }) => isAlike(cause, run) || own.slice(0, MAX_OPEN).some((other) => explains(other, run)),
    );
    // A symptom may be logged just before its cause.
    const symptoms = parent
      ? []
      : open.filter(
          ({ cause }) => (cause[0]!.warning.incident !== "always" || isHeading(cause)) && explains(run, cause),
        );
    incidents.push(...open.filter((incident) => !symptoms.includes(incident)));
    if (parent) parent.runs.push(run);
    else incidents.push({ cause: run, runs: [run, ...symptoms.flatMap((incident) => incident.runs)] });
  }
  return incidents.map((incident) => incident.runs.flat().sort((a, b) => a.index - b.index));
}

/** Returns whether a warning comes before the line with its reason. */
function isHeading([line]: readonly WarningLine[]): boolean {
  return line!.warning === WARNINGS.badConfig;
}

function isAlike(earlier: readonly WarningLine[], [line]: readonly WarningLine[]): boolean {
  const { warning, at } = earlier.at(-1)!;
  return warning !== WARNINGS.fatal && warning.fact === line!.warning.fact && line!.at - at <= SEPARATE;
}

function explains(cause: readonly WarningLine[], [symptom]: readonly WarningLine[]): boolean {
  const [first, { warning, server, at }] = [cause[0]!, symptom!];
  const isInTime = at >= first.at - STALL && at <= cause.at(-1)!.at + (warning.effect === "stops" ? SECOND : NEAR);
  return isInTime && canCause(first.warning, warning, first.server === server ? "own" : "peer");
}

/** Groups lines by warning, with the likeliest cause first: errors in order of time, then shutdowns, then the rest as `WARNINGS` lists them. */
function byWarning(lines: readonly WarningLine[]): WarningLine[][] {
  const rank = (warning: Warning) =>
    warning.incident === "always" ? -2 : warning.effect === "stops" ? -1 : ALL_WARNINGS.indexOf(warning);
  return [...groupBy(lines, ({ warning }) => warning.fact).values()].sort(
    ([a], [b]) => rank(a!.warning) - rank(b!.warning),
  );
}

/** Splits the lines of one warning into those that one sentence covers. */
function byFact(lines: readonly WarningLine[]): WarningLine[][] {
  const detail = ({ warning, values, text: message }: WarningLine) =>
    warning === WARNINGS.fatal
      ? message.replace(/^panic: |\d+/g, "")
      : warning.fact[0].includes("$2") && values["subject"];
  return [...groupBy(lines, (line) => `${line.server} ${detail(line)}`).values()];
}

function facts(lines: readonly WarningLine[]): Statement[] {
  return byFact(lines).flatMap((own) => {
    const { warning, server, values } = own[0]!;
    // The details are often in the line after the announcement.
    const message = own
      .slice(0, warning === WARNINGS.fatal ? 1 : 2)
      .map((line) => line.text)
      .reduce((a, b) => (b.length > a.length ? b : a));
    const longest = own.reduce((a, b) => (stallLength(b) > stallLength(a) ? b : a));
    const whole = stallLength(longest) ? longest.text : message;
    const quote = whole.length > MAX_QUOTE ? `${whole.slice(0, MAX_QUOTE / 2)}…${whole.slice(-MAX_QUOTE / 2)}` : whole;
    const statements = shown(own, warning.fact, server, values["subject"] ?? "", quote);
    if (warning === WARNINGS.fatal) return statements;
    const error = FILE_ERROR.exec(whole)?.[0];
    return statements.map((fact): Statement => ({
      ...fact,
      quote,
      text: error ? (language) => fact.text(language).replace(/[.。]$/, ` (${error})$&`) : fact.text,
    }));
  });
}

/** Returns, for each warning that ended, the line that shows its end. */
function findRecoveries(lines: readonly Line[]): Map<Line, Line> {
  const recoveries = new Map<Line, Line>();
  const keyOf = ({ server, values }: Line) => `${server} ${values["subject"] ?? ""}`;
  for (const pattern of new Set(lines.flatMap(({ warning }) => warning?.recovery ?? []))) {
    const following = new Map<string, Line>();
    for (const line of lines.toReversed()) {
      // A warning that names no peer ends with a recovery about any.
      if (pattern.test(line.text)) following.set(keyOf(line), line).set(`${line.server} `, line);
      const recovery = line.warning?.recovery === pattern && following.get(keyOf(line));
      if (recovery) recoveries.set(line, recovery);
    }
  }
  return recoveries;
}

/** Returns the first of a server's lines after one of its own. */
function next(byServer: ReadonlyMap<string, readonly Line[]>, { server, index }: Line): Line | undefined {
  const own = byServer.get(server) ?? [];
  return own[countBefore(own, (line) => line.index <= index)];
}

/** Returns the milliseconds of a stall that etcd logs as a Go duration, or 0 if the line has none. */
function stallLength({ text: message }: Line): number {
  const [, hours = 0, minutes = 0, seconds = 0, milli] =
    /(?:took=|time spent=|too long [([]|duration=|duration of |timeout for )(?:(\d+)h)?(?:(\d+)m)?([\d.]+)(m)?s/.exec(
      message,
    ) ?? [];
  return ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * (milli ? 1 : SECOND);
}

/** Returns how many milliseconds after its time a line may have been written. */
function blur({ stamp }: Line): number {
  return stamp?.isWholeSeconds ? SECOND : 0;
}
