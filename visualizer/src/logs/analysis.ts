/** Turns a recording into the content of a report, which the page and the Markdown export both display. */
import { clusterIncidents } from "./cluster.js";
import { etcdIncidents } from "./etcd.js";
import { type Findings, type Incident, type Statement, titleOf } from "./incident.js";
import { type Text, text } from "./messages.js";
import { Problems, type Remark, nearest, remarks } from "./problems.js";
import { type Line, type Recording, groupBy } from "./recording.js";
import { replicationIncidents } from "./replication.js";
import { sentinelIncidents } from "./sentinel.js";
import { clock, date } from "./time.js";

export interface Section extends Findings {
  readonly headline: Statement;
  readonly lines: readonly Line[];
  /** The cause if it is known, and otherwise the headline. */
  readonly title: Text;
  /** When it began, and the master's name if it has one. */
  readonly caption: string;
  readonly warnings: readonly Statement[];
}

/** How many failovers and elections are explained at a time, and how many incidents that consist of warnings. */
const PAGE = 20;

export class Analysis {
  /** The incidents that are explained so far: the latest ones, oldest first. */
  sections: readonly Section[] = [];
  /** The warnings that no section shows. */
  warnings: readonly Remark[] = [];
  earlierCount = 0;
  readonly #earlier: Incident[];
  readonly #explained: (Findings & Incident)[] = [];
  readonly #problems: Problems;
  #pages = 0;

  constructor(readonly recording: Recording) {
    this.#earlier = [sentinelIncidents, replicationIncidents, clusterIncidents, etcdIncidents]
      .flatMap((find) => find(recording))
      .sort(byStart);
    this.#problems = new Problems(recording);
    this.explainMore();
  }

  /** The heading of `warnings`. In a report without an incident, it is the first of them. */
  get warningsTitle(): Text {
    return (this.sections.length === 0 && this.warnings[0]?.title) || text("warnings");
  }

  explainMore(): void {
    const problems = this.#problems;
    const explain = (incident: Incident) => ({ ...incident, ...problems.explain(incident) });
    const uncited = (findings: readonly Findings[]) => {
      // An error counts as shown only where its own sentence cites it.
      const cited = new Set(
        findings.flatMap(({ statements }) =>
          statements.flatMap(({ lines, message }) =>
            lines.filter(({ warning }) => warning?.incident !== "always" || warning.fact === message),
          ),
        ),
      );
      return problems.lines.filter((line) => !cited.has(line));
    };

    this.#pages += 1;
    this.#explained.push(...this.#earlier.splice(-PAGE).map(explain));
    // Near a failover, timeouts and failed connections are its symptoms. Those among the earlier failovers wait for their page.
    const since = this.#earlier.length ? Math.min(...this.#explained.map(({ lines }) => lines[0]!.index)) : 0;
    const standalone = problems.incidents(
      uncited(this.#explained).filter(
        (line) => line.warning.incident === "always" || (line.index >= since && !nearest(line, this.#explained)),
      ),
      this.#explained.length > 0,
    );
    const all = [...this.#explained, ...standalone.splice(-PAGE * this.#pages).map(explain)].sort(byStart);
    const rest = groupBy(uncited(all), (line) => nearest(line, all));
    this.sections = all.map((incident) => {
      const { lines, group, cause, statements, headline = statements[0]! } = incident;
      return {
        ...incident,
        headline,
        title: titleOf(cause ?? headline),
        caption: [date(lines[0]!), clock(lines[0]!), group].filter(Boolean).join(" "),
        warnings: remarks(rest.get(incident)?.filter((line) => problems.isTelling(line, lines)) ?? []),
      };
    });
    this.warnings = remarks(rest.get(undefined) ?? []);
    this.earlierCount = this.#earlier.length + standalone.length;
  }
}

function byStart(a: Incident, b: Incident): number {
  return a.lines[0]!.index - b.lines[0]!.index;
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
