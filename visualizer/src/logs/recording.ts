/** Merges files into one sequence of lines, each with its server. */
import { type Text, text } from "./messages.js";
import { NOTES } from "./notes/index.js";
import type { ParsedLine } from "./parse.js";
import { type Recognized, recognize } from "./recognize.js";
import { findRepeats, readRows } from "./repair.js";
import { type Stamp, completeTime } from "./time.js";

export interface LogFile {
  readonly name: string;
  readonly text: string;
}

/** A line as the user gave it. */
export interface RawLine {
  readonly file: string;
  readonly number: number;
  readonly raw: string;
}

export interface Line extends RawLine, Recognized {
  /** A line without a time has that of the line before it. */
  readonly at: number;
  /** Its place in the timeline: its time, but not before the line above it. */
  readonly order: number;
  readonly stamp: Stamp | undefined;
  /** One of the recording's servers, or "?" if the line could be from several. */
  readonly server: string;
  readonly text: string;
}

export interface Recording {
  readonly servers: readonly string[];
  /** The lines that were recognized, if only by their level, in order of time. */
  readonly lines: readonly Line[];
  /** The lines whose message is not known. */
  readonly unknown: readonly RawLine[];
  /** The number of lines, known or not. */
  readonly total: number;
  /** What was repaired, and what makes the order of the lines uncertain. */
  readonly caveats: readonly Text[];
  /** Returns the server whose own log has this node id or member id. */
  readonly nameOf: (id: string) => string | undefined;
}

interface Item extends RawLine, ParsedLine {
  readonly event: Recognized | undefined;
  at: number;
  order: number;
  /** Counts the steps back in time above the line. */
  section: number;
  server?: string;
}

/** The lines of one server. */
interface Log {
  readonly file: string;
  readonly source: string;
  readonly items: Item[];
}

/** The lines that have one file and one prefix, by writer. A file includes its rotated parts. */
interface Stream {
  readonly file: string;
  readonly source: string;
  readonly writers: Map<string, Item[]>;
}

/** The file name of pasted text. It names no server. */
export const PASTED = "pasted";

/** One server's lines are out of order by less than this many milliseconds: with whole seconds, and with exact times. */
const JITTER = { seconds: 1_500, exact: 100 };
const MEMBER = /^(?:raft\.node: |newRaft |(?:re)?starting member |forcing restart of member )?([0-9a-f]{8,16}) /;
const OWN_ID = /(?:I'm|Sentinel (?:ID|runid) is) ([0-9a-f]{40})/;

const PORT = /^Running mode=\w+, port=(\d+)/;
const ETCD_NAME = /^(?:name = |starting an etcd server name=)(\S+)/;
/** This field stands beside the member's id, so it names a member in a mixed log too. */
const PUBLISHED_NAME = /local-member-attributes\W+Name:(\S+)/;
const FORK = / started by pid (\d+)/;
/** Stands for the writer of a line that could be from any of several servers. */
const UNKNOWN_WRITER = "?";

export function record(given: readonly LogFile[]): Recording {
  const files = [...groupBy(given, (file) => file.text).values()].map(([first]) => first!);
  const unknown: RawLine[] = [];
  const caveats: Text[] = [];
  const withRepeats = files.map((file) => parseFile(file, unknown, caveats));
  const repeats = findRepeats(withRepeats);
  const parsed = withRepeats.map((items) => items.filter((item) => !repeats.has(item)));
  if (files.length < given.length) caveats.push(text("sameFile"));
  if (repeats.size) caveats.push(text("repeats", repeats.size));
  const all = parsed.flat();
  const reference = ["full", "year", "date"]
    .map((lacks) => all.find(({ stamp }) => stamp && (stamp.lacks ?? "full") === lacks)?.stamp?.at)
    .find((at) => at !== undefined);

  const streams = new Map<string, Stream>();
  const sequences: Item[][] = [];
  for (const [position, { name }] of files.entries()) {
    // Rotated files belong to one server. Files of the same name belong to several.
    const file = files.some((other, at) => other.name === name && at !== position)
      ? `${name} ${position + 1}`
      : name.replace(/(\.(log|txt)([.-]\d+)?)?(\.gz)?$/i, "");
    for (const [source, items] of groupBy(parsed[position]!, (item) => item.source)) {
      const stream = streams.get(`${file} ${source}`) ?? { file, source, writers: new Map<string, Item[]>() };
      streams.set(`${file} ${source}`, stream);
      setTimes(items, reference, caveats);
      sequences.push(items);
      for (const [writer, own] of splitWriters(items, caveats)) {
        stream.writers.set(writer, stream.writers.get(writer)?.concat(own) ?? own);
      }
    }
  }
  const logs: Log[] = [];
  for (const { file, source, writers } of streams.values()) {
    const rest = writers.get(UNKNOWN_WRITER) ?? [];
    writers.delete(UNKNOWN_WRITER);
    const groups = joinRestarts([...writers.values()], caveats);
    if (groups.length === 1) groups[0] = groups[0]!.concat(rest);
    for (const items of groups) logs.push({ file, source, items });
  }
  const servers = nameServers(logs);
  for (const [position, { items }] of logs.entries()) {
    // Containers share process ids. If one id started on several ports, any of those servers may have written a line.
    const ports = new Set(items.flatMap(({ text }) => PORT.exec(text)?.[1] ?? []));
    for (const item of items) item.server = ports.size > 1 ? UNKNOWN_WRITER : servers[position]!;
  }

  const total = unknown.length + all.length;
  const lines: Line[] = [];
  for (const { event, file, number, raw, at, order, stamp, text, server = UNKNOWN_WRITER } of sequences.flat()) {
    if (!event || event.note === NOTES.otherWarning) unknown.push({ file, number, raw });
    if (!event) continue;
    // Objects that are built by spreading are several times slower to read.
    const { kind, note, change } = event;
    lines.push({ kind, note, change, file, number, raw, at, order, stamp, text, server });
  }
  lines.sort((a, b) => a.order - b.order);
  const unattributed = lines.find(({ server, kind }) => server === UNKNOWN_WRITER && kind !== "routine");
  if (unattributed) caveats.unshift(text("mixed", unattributed.file));
  const names = namesById(logs, servers);
  return {
    servers,
    lines,
    unknown,
    total,
    caveats: [...caveats.slice(0, 5), ...timeCaveats(lines, servers.length)],
    nameOf: (id) => names.get(id),
  };
}

/** Returns the lines that come from a server. Adds the other lines that are not blank to `unknown`. */
function parseFile({ name, text: content }: LogFile, unknown: RawLine[], caveats: Text[]): Item[] {
  const { rows, wasWrapped } = readRows(content);
  if (wasWrapped) caveats.push(text("wrapped", name));
  /** By prefix: the file that `tail` last announced. */
  const headers = new Map<string, string>();
  return rows.flatMap(({ number, raw, parsed }) => {
    const { text, stamp, source: prefix, format, role, pid, member, level } = parsed;
    const header = /^==> (?:.*\/)?(.+?)(?:\.log)? <==$/.exec(text)?.[1];
    if (header) headers.set(prefix, header);
    if (header || !(text || format)) return [];
    const source = headers.has(prefix) ? `${prefix} ${headers.get(prefix)}`.trimStart() : prefix;
    const event = recognize(parsed);
    return format || event
      ? {
          file: name,
          number,
          raw,
          text,
          stamp,
          source,
          format,
          role,
          pid,
          member,
          level,
          event,
          at: 0,
          order: 0,
          section: 0,
        }
      : (unknown.push({ file: name, number, raw }), []);
  });
}

/** Sets the times of one source's lines, and their sections. */
function setTimes(items: Item[], reference: number | undefined, caveats: Text[]): void {
  let near = reference;
  const timed = items.filter(({ stamp }) => stamp);
  for (const item of timed) near = item.at = completeTime(item.stamp!, near);
  const steps = timed.slice(1).map(({ at }, before) => at - timed[before]!.at);
  // Some log viewers show the newest line first.
  const [backwards, forwards] = [steps.filter((step) => step < 0).length, steps.filter((step) => step > 0).length];
  if (backwards > 1 && backwards > 4 * forwards) {
    items.reverse();
    caveats.push(text("reversed", items[0]!.file));
  }

  let section = 0;
  let last = items.find(({ stamp }) => stamp)?.at ?? reference ?? 0;
  for (const item of items) {
    const isNext = goesBack(item, last);
    if (isNext) section += 1;
    if (!item.stamp) item.at = last;
    last = isNext ? item.at : Math.max(item.at, last);
    item.order = last;
    item.section = section;
  }
}

function goesBack({ stamp, at }: Item, last: number): boolean {
  return stamp !== undefined && last - at >= (stamp.isWholeSeconds ? JITTER.seconds : JITTER.exact);
}

/**
 * Groups one source's lines by the process or member that they name. A line that names none goes with the rest of its
 * section, unless some section has several writers. Its neighbours are no evidence then, because logs may be interleaved.
 */
function splitWriters(items: readonly Item[], caveats: Text[]): Map<string, Item[]> {
  const processes = processesOf(items);
  const stated = items.map((item, index) => processes[index] ?? memberOf(item));
  const sections = [...groupBy([...items.keys()], (index) => items[index]!.section).values()].map((indexes) => ({
    first: items[indexes[0]!]!,
    writers: [...new Set(indexes.flatMap((index) => stated[index] ?? []))],
  }));
  const seen = new Set<string>();
  for (const { first, writers } of sections) {
    const isExplained = writers.some((writer) => seen.has(writer) || !writer.startsWith("pid "));
    if (first.section > 0 && !isExplained) caveats.push(text("backwards", first.file, first.number));
    for (const writer of writers) seen.add(writer);
  }
  const isMixed = sections.some(({ writers }) => writers.length > 1);
  return groupBy(
    items,
    ({ section }, index) =>
      stated[index] ?? (isMixed ? UNKNOWN_WRITER : (sections[section]!.writers[0] ?? `section ${section}`)),
  );
}

/** Returns for each line a key for the Redis server that wrote it, if the line says so. A child counts as its parent. */
function processesOf(items: readonly Item[]): (string | undefined)[] {
  const pidsOf = (test: (item: Item) => boolean) => new Set(items.filter(test).map(({ pid }) => pid));
  // A server has the role of a child while it starts, and a child's signal handler has no role.
  const servers = pidsOf(({ role, stamp, event }) => (role ? role !== "C" : !!stamp || event?.kind !== "routine"));
  const sentinels = pidsOf(({ role }) => role === "X");
  const dataServers = pidsOf(({ role }) => role === "M" || role === "S");
  const parents = new Map<string, string>();
  const latest = new Map<string, { at: number; repeats: number }>();
  return items.map((item) => {
    const { pid, role, at, event } = item;
    if (!pid) return undefined;
    if (event?.kind === "start") parents.delete(pid);
    if ((!role || role === "C") && parents.has(pid)) return parents.get(pid);
    if (!servers.has(pid) || (!role && sentinels.has(pid) && dataServers.has(pid))) return undefined;

    // Containers share process ids. Where the time of one id goes backwards, the next server's log begins.
    const process = `pid ${pid} ${role ? role === "X" : sentinels.has(pid)}`;
    const before = latest.get(process) ?? { at, repeats: 0 };
    const now = goesBack(item, before.at)
      ? { at, repeats: before.repeats + 1 }
      : { at: Math.max(at, before.at), repeats: before.repeats };
    latest.set(process, now);
    const key = `${process} ${now.repeats}`;
    const child = FORK.exec(item.text)?.[1];
    if (child) parents.set(child, key);
    return key;
  });
}

/** Joins the processes that started on one port, unless two of them ran at the same time, as on different hosts. */
function joinRestarts(processes: readonly Item[][], caveats: Text[]): Item[][] {
  const byPort = groupBy(processes, (items, index) => onlyMatch(items, PORT) ?? index);
  const servers = [...byPort.values()].flatMap((group) => {
    const spans = group.map(spanOf).sort((a, b) => a.start - b.start);
    return spans.every(({ start }, index) => index === 0 || spans[index - 1]!.end <= start) ? [group.flat()] : group;
  });
  const mayBeRestart = (items: readonly Item[], index: number) => {
    const [before, first] = [servers[index - 1]?.at(-1), items[0]!];
    if (!before?.pid || !first.pid || before.pid === first.pid) return false;
    return before.at <= first.at && !(onlyMatch(items, PORT) && onlyMatch(servers[index - 1]!, PORT));
  };
  const [first] = servers.find(mayBeRestart) ?? [];
  if (first) caveats.push(text("newProcess", first.file, first.number));
  return servers;
}

function spanOf(items: readonly Item[]): { start: number; end: number } {
  return {
    start: items.reduce((least, { at }) => Math.min(least, at), Infinity),
    end: items.reduce((most, { at }) => Math.max(most, at), -Infinity),
  };
}

/** Returns the id of the etcd member that wrote a line, if the line has it. */
function memberOf({ format, member, text }: Item): string | undefined {
  return format === "redis" ? undefined : (member ?? MEMBER.exec(text)?.[1]);
}

/**
 * Names each server by the first of these that is unique: its prefix, its etcd name, its port, its file, its member id,
 * its process id. A log that states several names, ports or process ids has none.
 */
function nameServers(logs: readonly Log[]): string[] {
  const choices = logs.map(({ source, file, items }, position) => {
    const label = file === PASTED ? "" : file;
    const prefix = source || label;
    const pid = logs.length > 1 ? only(items.map((item) => (item.role === "C" ? undefined : item.pid))) : undefined;
    return [
      source,
      only(items.map(({ text, raw }) => (ETCD_NAME.exec(text) ?? PUBLISHED_NAME.exec(raw))?.[1])),
      onlyMatch(items, PORT),
      label,
      only(items.map(memberOf)),
      pid && (prefix ? `${prefix} (pid ${pid})` : `pid ${pid}`),
      prefix ? `${prefix} (${position + 1})` : `server-${position + 1}`,
    ];
  });
  const byRank = choices[0]?.map((_, rank) => groupBy(choices, (names) => names[rank])) ?? [];
  return choices.map((names) => names.find((name, rank) => name && byRank[rank]!.get(name)!.length === 1)!);
}

/** Returns the servers by the ids that their own logs state. An id has no name if it shares a log, or is in several. */
function namesById(logs: readonly Log[], servers: readonly string[]): Map<string, string | undefined> {
  const names = new Map<string, string | undefined>();
  for (const [position, { items }] of logs.entries()) {
    const ids = new Set(items.flatMap((item) => memberOf(item) ?? OWN_ID.exec(item.text)?.[1] ?? []));
    for (const id of ids) names.set(id, names.has(id) || ids.size > 1 ? undefined : servers[position]);
  }
  return names;
}

function timeCaveats(lines: readonly Line[], servers: number): Text[] {
  const checks = [
    ["noTime", lines.some(({ stamp, kind }) => !stamp && kind === "event")],
    ["noDate", lines.some(({ stamp }) => stamp?.lacks === "date")],
    ["noYear", lines.some(({ stamp }) => stamp?.lacks === "year")],
    ["wholeSeconds", servers > 1 && lines.some(({ stamp }) => stamp?.isWholeSeconds)],
    ["clocks", servers > 1],
  ] as const;
  return checks.flatMap(([key, applies]) => (applies ? text(key) : []));
}

/** Returns the one value that occurs, or undefined if there are none or several. */
function only(values: readonly (string | undefined)[]): string | undefined {
  const distinct = new Set(values.filter(Boolean));
  return distinct.size === 1 ? [...distinct][0] : undefined;
}

function onlyMatch(items: readonly Item[], pattern: RegExp): string | undefined {
  return only(items.map(({ text }) => pattern.exec(text)?.[1]));
}

export function groupBy<T, Key>(items: readonly T[], keyOf: (item: T, index: number) => Key): Map<Key, T[]> {
  const groups = new Map<Key, T[]>();
  for (const [index, item] of items.entries()) {
    const key = keyOf(item, index);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
  }
  return groups;
}
