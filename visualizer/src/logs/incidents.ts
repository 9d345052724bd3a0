/** The outages in a recording: each from the first who missed a leader until somebody led again. */
import type { Fact } from "./meanings.js";
import { type Noted, first } from "./recording.js";

interface Outage {
  readonly first: Noted;
  readonly failed: Set<string>;
  readonly successors: Set<string>;
  /** When somebody took over last, before it. */
  readonly after: number;
  ended?: number;
}

export interface Incident extends Outage {
  /** The first sign of it. */
  readonly began: number;
  readonly lines: readonly Noted[];
  /** How many may vote, as far as the logs tell, and whom of them the last witness did not reach. */
  readonly voters: number;
  readonly unreached: readonly string[];
  readonly quorum: number | undefined;
  readonly servers: number;
  /** Who got the last vote, if nobody is seen to take over and its own log is missing. */
  readonly candidate: string | undefined;
}

/** Milliseconds: how far back causes are looked for, and how long after an outage others may still learn of it. */
const BEFORE = 60_000;
const ECHO = 10_000;
/** How many are told: the latest. */
export const MOST = 20;

export const having = (lines: readonly Noted[], ...facts: Fact[]): Noted[] => lines.filter(({ fact }) => fact && facts.includes(fact));
const groupOf = ({ system, group }: Noted) => `${system} ${group}`;

export function outagesOf(noted: readonly Noted[]): Outage[] {
  const outages: Outage[] = [];
  const latest = new Map<string, Outage>();
  const leaders = new Map<string, { name: string; at: number }>();
  for (const line of having(noted, "down", "ordered", "back", "takes over")) {
    const { fact, subject, at, who, system } = line;
    const [last, leader] = [latest.get(groupOf(line)), leaders.get(groupOf(line))];
    const recent = last && at - (last.ended ?? at) < ECHO ? last : undefined;
    const open = () => {
      const outage: Outage = { first: line, failed: new Set(), successors: new Set(), after: Math.max(leader?.at ?? 0, last?.ended ?? 0) };
      latest.set(groupOf(line), outage);
      return outages.push(outage), outage;
    };
    if (fact === "back") {
      if (recent) recent.ended ??= at;
    } else if (fact === "takes over") {
      const name = subject ?? who;
      // The first election of etcd is no outage.
      const outage = recent ?? (leader?.name === name || (system === "etcd" && !leader) ? undefined : open());
      if (outage) (outage.ended ??= at), outage.successors.add(name);
      if (leader?.name !== name) leaders.set(groupOf(line), { name, at });
    } else {
      const isEcho = fact === "down" && (!subject || (recent?.successors.size && !recent.successors.has(subject) && (recent.failed.has(subject) || !recent.failed.size)));
      const outage = recent && (recent.ended === undefined || isEcho) ? recent : open();
      if (subject) outage.failed.add(subject);
    }
  }
  return outages;
}

export function incidentOf(outage: Outage, outages: readonly Outage[], noted: readonly Noted[]): Incident {
  const { first: start, failed, ended = Infinity, after } = outage;
  const next = outages.slice(outages.indexOf(outage) + 1).find((other) => groupOf(other.first) === groupOf(start));
  const until = Math.min((next?.first.at ?? Infinity) - 1, ended + BEFORE);
  const own = noted.filter((line) => line.at <= until && (groupOf(line) === groupOf(start) || (line.system === "redis" && start.system === "sentinel")));
  const near = own.filter((line) => line === start || line.at > Math.max(start.at - BEFORE, after));
  const signs = having(near, "unreached").filter(({ at, subject }) => at <= start.at && (!subject || failed.has(subject)));
  const began = signs.find(({ at }) => signs.at(-1)!.at - at < 1_000)?.at ?? start.at;
  const lines = near.filter(({ at, fact }) => (fact === "reason" ? at <= ended : at >= began - (fact === "asks" || fact === "votes" ? 1_000 : 0)));
  const during = own.filter(({ at, system }) => at <= ended && system === start.system);
  const witness = having(during, "down", "asks").at(-1)?.who;
  const peers = new Map(having(during, "reached", "unreached").flatMap(({ who, subject, fact }) => (who === witness && subject ? [[subject, fact]] : [])));
  const replicas = new Set(during.flatMap((line) => first([line], /^\+slave \S+ (\S+)/) ?? []));
  const voted = having(lines, "votes").at(-1)?.subject;
  return {
    ...outage,
    candidate: start.system !== "cluster" || outage.successors.size || own.some(({ who }) => who === voted) ? undefined : voted,
    began,
    lines,
    voters: Math.max(peers.size + 1, new Set(during.map(({ who }) => who)).size),
    unreached: [...peers].flatMap(([peer, fact]) => (fact === "unreached" ? peer : [])),
    quorum: Number(first(during, /quorum (?:\d+\/)?(\d+)$/)) || undefined,
    servers: Math.max(new Set([...replicas, ...failed]).size, 2),
  };
}

/** Why nobody took over. */
export function obstacleOf({ first: { system }, lines, voters, unreached, failed, ended }: Incident): "majority" | "masters" | "replica" | "quorum" | "returned" | "served" | "unknown" {
  if (system !== "cluster" && unreached.length * 2 >= voters) return "majority";
  if (first(lines, /(no-good-slave)/)) return "replica";
  if (system === "cluster" && !failed.size && !having(lines, "ordered").length) return "masters";
  if (system === "cluster" && !first(lines, /(changed: fail|^Failover)/)) return "served";
  if (ended !== undefined) return "returned";
  return system === "sentinel" && !having(lines, "agreed", "votes").length ? "quorum" : "unknown";
}
