/** Turns a recording into the content of a report, which the page and the Markdown export both display. */
import { clusterIncidents } from "./cluster.js";
import { etcdIncidents } from "./etcd.js";
import { type Findings, type Incident, type Statement, shown } from "./incident.js";
import { type Line, type Recording, groupBy } from "./recording.js";
import { replicationIncidents } from "./replication.js";
import { sentinelIncidents } from "./sentinel.js";
import { clock, date } from "./time.js";

export interface Section extends Findings {
  readonly lines: readonly Line[];
  /** When it began, and the master's name if it has one. */
  readonly caption: string;
  readonly warnings: readonly Statement[];
}

/** How many incidents are explained at a time. */
const PAGE = 20;
/** In milliseconds: how long before and after an incident a warning is shown with it. */
const [BEFORE, AFTER] = [60_000, 1_000];

export class Analysis {
  /** The incidents that are explained so far: the latest ones, oldest first. */
  sections: readonly Section[] = [];
  /** The warnings that no section shows. */
  warnings: readonly Statement[] = [];
  readonly #earlier: Incident[];
  readonly #warningLines: readonly Line[];

  constructor(readonly recording: Recording) {
    this.#earlier = [sentinelIncidents, replicationIncidents, clusterIncidents, etcdIncidents].flatMap((find) => find(recording));
    this.#earlier.sort((a, b) => a.lines[0]!.index - b.lines[0]!.index);
    this.#warningLines = recording.lines.filter((line) => line.warning ?? describe([line]).length);
    this.explainMore();
  }

  get earlierCount(): number {
    return this.#earlier.length;
  }

  explainMore(): void {
    const isNear = (line: Line, lines: readonly Line[]) => line.at >= lines[0]!.at - BEFORE && line.at <= lines.at(-1)!.at + AFTER;
    const more = this.#earlier.splice(-PAGE).map(({ lines, group, explain }): Section => {
      const findings = explain();
      const cited = new Set(findings.statements.flatMap((statement) => statement.lines));
      // Peers come and go in every incident. Its analysis cites the lines that matter.
      const isTelling = ({ warning, type, index, values }: Line) => warning || type === "tilt" || type === "removed" || (type === "replicaDown" && index < lines[0]!.index && !isBack(values["subject"], index));
      const isBack = (replica: string | undefined, since: number) => this.recording.lines.slice(since, lines[0]!.index).some(({ type, values }) => type === "replicaUp" && values["subject"] === replica);
      const nearby = this.#warningLines.filter((line) => isNear(line, lines) && !cited.has(line) && isTelling(line));
      return { ...findings, lines, caption: [date(lines[0]!), clock(lines[0]!), group].filter(Boolean).join(" "), warnings: summarize(nearby) };
    });
    this.sections = [...more, ...this.sections];
    const cited = new Set(this.sections.flatMap(({ statements }) => statements.flatMap(({ lines }) => lines)));
    this.warnings = summarize(this.#warningLines.filter((line) => !cited.has(line) && !this.sections.some(({ lines }) => isNear(line, lines))));
  }
}

/** Returns one statement for each kind of warning of each server, however many lines it has. */
function summarize(lines: readonly Line[]): Statement[] {
  return [...groupBy(lines, ({ server, warning, type, values }) => `${server} ${warning ?? `${type} ${values["subject"]}`}`).values()].flatMap(describe);
}

function describe(lines: readonly Line[]): Statement[] {
  const { server, warning, type, values } = lines[0]!;
  if (warning) return shown(lines, warning, server);
  if (type === "tilt" || type === "lostMaster") return shown(lines, type, server);
  if (type === "removed") return shown(lines, "removedMember", server, values["subject"]!);
  return type === "unreached" || type === "replicaDown" ? shown(lines, "cannotReach", server, values["subject"]!) : [];
}

/** Returns the start and the end of a long list, and the number of items between them. */
export function abridge<T>(items: readonly T[], most: number): [first: readonly T[], omitted: number, last: readonly T[]] {
  return items.length <= most ? [items, 0, []] : [items.slice(0, most / 2), items.length - most, items.slice(-most / 2)];
}
