/** Files as one recording: who wrote each line, with names in place of ids. */
import { type Line, readLine } from "./forms.js";
import { type Meaning, meaningOf } from "./meanings.js";

export interface Noted extends Meaning {
  readonly at: number;
  readonly who: string;
  readonly text: string;
  readonly system: "sentinel" | "cluster" | "etcd" | "redis";
  /** The master's name, to sentinels. */
  readonly group: string;
}

export interface Recording {
  readonly servers: readonly string[];
  readonly noted: readonly Noted[];
  /** What was not understood, each with where it stood. */
  readonly unknown: readonly string[];
}

const OWN_ID = /(?:I'm|Sentinel ID is) ([0-9a-f]{40})|^([0-9a-f]{6,16}) became/;
const ADDRESSED = /([0-9a-f]{40}) (?:\(([^)]+)\)|(\S+) (\d+) @)/g;
const GROUP = /@ (\S+)|^[+-]\S+ (?:master|primary) (\S+)|^\+switch-master (\S+)|FAILOVER of '(\S+)'/;

export function record(files: readonly { readonly name: string; readonly text: string }[]): Recording {
  const unknown: string[] = [];
  const logs = new Map<string, { file: string; lines: Line[] }>();
  files.forEach(({ name, text }, place) => {
    // Rotated files are one server's. Files of one name are from several.
    const file = files.filter((other) => other.name === name).length > 1 ? `${name} ${place + 1}` : name.replace(/(\.log([.-]\d+)?)?(\.gz)?$/, "");
    for (const raw of text.split(/[\r\n]+/)) {
      const line = readLine(raw);
      if (!line) raw.trim() && unknown.push(`${name}: ${raw}`);
      else {
        const key = `${file} ${line.source}`;
        const { lines } = logs.get(key) ?? logs.set(key, { file, lines: [] }).get(key)!;
        // Some lines have whole seconds only, among others that have more.
        const before = lines.at(-1)?.at ?? 0;
        lines.push(before > line.at && before - line.at < 1_000 ? { ...line, at: before } : line);
      }
    }
  });
  const all = [...logs].map(([key, { file, lines }]) => ({ lines, choices: [lines[0]!.source, lines.find(({ name }) => name)?.name, first(lines, /^Running mode=\w+, port=(\d+)/), file, key] }));
  const servers = all.map(({ choices }) => choices.find((name, rank) => name && all.filter((other) => other.choices[rank] === name).length === 1)!);

  const names = new Map<string, string>();
  for (const { lines } of all) for (const { text } of lines) for (const [, id, name, host, port] of text.matchAll(ADDRESSED)) names.set(id!, name ?? `${host}:${port}`);
  all.forEach(({ lines }, place) => names.set(first(lines, OWN_ID) ?? "", servers[place]!));
  const named = (text: string) => text.replace(/\b[0-9a-f]{6,40}\b/g, (id) => names.get(id) ?? (id.length === 40 ? id.slice(0, 8) : id));

  const noted = all.flatMap(({ lines }, place) => {
    const who = servers[place]!;
    const system = lines[0]!.isEtcd ? "etcd" : first(lines, /^([+-][a-z])/) ? "sentinel" : first(lines, /(mode=cluster|^Cluster state|^Failover (?:auth|election)|^FAIL |^Marking node)/) ? "cluster" : "redis";
    let group = "";
    return lines.flatMap((line): Noted[] => {
      const { at, text } = line;
      const meaning = meaningOf(text);
      if (!meaning) return unknown.push(`${clock(at)} ${who}: ${text}`), [];
      // A vote does not name its master: it is taken to be about the last that was named.
      if (system === "sentinel") group = first([line], GROUP) ?? group;
      const { fact, subject, means } = meaning;
      return [{ at, who, system, group, fact, text: named(text), subject: subject && named(subject), means: { en: named(means.en), "zh-CN": named(means["zh-CN"]) } }];
    });
  });
  return { servers, unknown, noted: noted.sort((a, b) => a.at - b.at) };
}

/** What a pattern finds in the first line that it fits. */
export function first(lines: readonly { readonly text: string }[], pattern: RegExp): string | undefined {
  return pattern.exec(lines.find(({ text }) => pattern.test(text))?.text ?? "")?.slice(1).find(Boolean);
}

export function clock(at: number): string {
  return new Date(at).toISOString().slice(11, 23);
}
