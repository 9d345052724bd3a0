/** Splits one line of a log into its source, time and message, whatever Docker, Kubernetes or the journal put around it. */
import { type Stamp, parseStamp } from "./time.js";

export interface ParsedLine {
  /** The server's message. For etcd's structured logs, the fields that matter follow it as `name=value`. */
  readonly text: string;
  readonly stamp: Stamp | undefined;
  /** The service, pod or host that the prefix names. */
  readonly source: string;
  /** Undefined if the line has only a message. */
  readonly format: "redis" | "etcd" | undefined;
  /** Redis' letter for the process: `M` (master), `S` (replica), `X` (sentinel) or `C` (child). The old format has none. */
  readonly role?: string | undefined;
  /** Redis' process id. */
  readonly pid?: string | undefined;
  /** The id of the etcd member that wrote the line, if a field has it. */
  readonly member?: string | undefined;
  /** `fatal` if etcd's level, or Redis' wording, says that the process ends. etcd's errors count as warnings. */
  readonly level: "fatal" | "warning" | undefined;
}

const MAX_LENGTH = 8_000;
const MAX_PREFIX = 300;
// eslint-disable-next-line no-control-regex -- terminal colours begin with ESC
const COLOUR = /\x1b\[[\d;]*m/g;
/** Markdown's backslash before Redis' sign for the level. */
const ESCAPED_LEVEL = / \\(?=[#*.-] )/;

const ISO = String.raw`\d{4}-\d\d-\d\dT[\d:.,]+(?:Z|[+-]\d\d:?\d\d)?`;
const PREFIXES: readonly RegExp[] = [
  /^[>`\s]+/,
  // docker compose, kubectl, the journal, stern, and timestamps of container runtimes.
  /^(?<source>[\w.@-]+) +\| ?/,
  /^\[(?:pod\/|(?=[a-z]))(?<source>[^\]\s]+)\] /,
  new RegExp(String.raw`^(?<time>[A-Z][a-z]{2} +\d\d? [\d:.]+|${ISO}) (?<source>\S+ [\w@./-]+)(?:\[\d+\])?: `),
  /^(?<source>[a-z][\w.-]*-\w+) (?:redis|valkey|sentinel|etcd)[\w-]* /,
  // A label that a person or grep put before Redis' process id.
  /^(?<source>[A-Za-z][\w./-]*)(?: - |: ?| +)(?=\d+:[A-Z] )/,
  /^\[(?!\d+(?:\.\d+)?\])(?<source>[\w./-]+)\] ?(?=\d+:(?:[A-Z] |signal))/,
  new RegExp(String.raw`^(?<time>${ISO}) (?:std(?:out|err) [FP] |(?![A-Z] \|))`),
];
/** The name of a StatefulSet's pod. */
const POD = /(?<![\w.-])[a-z][\w-]*-\d\d?(?![\w:-])/;

const REDIS: readonly RegExp[] = [
  /(?:(?<!\d)(?<pid>\d+|\b[A-Z]{2,3}):(?<role>[A-Z])|\[(?<oldPid>\d+)(?: \| [\w ]+)?\]|^) ?(?<time>(?:\d\d? \w{3} (?:\d{4} )?)?\d\d?:\d\d:[\d.]+|\d{4}-\S+|\d{13})? ?(?<= |^)[#*.-] (?<text>.*)/,
  // The signal handler's time is in UTC while the other lines have local time, so it is not used.
  /\b(?<pid>\d+):signal-handler \(\d+\) (?<text>.*)/,
  /\bpid=(?<pid>\d+) role=(?<role>\S+) timestamp="(?<time>[^"]+)" level=\w+ message="(?<text>.*)"/,
];
const ETCD: readonly RegExp[] = [
  /(?:(?<time>(?:\d{4}-\d\d-\d\d )?\d\d:[\d:.]+) |^)[A-Z] \| [\w/.]+: (?<text>.*)/,
  /raft(?<time>\d{4}\/\d\d\/\d\d [\d:]+) [A-Z]+: (?<text>.*)/,
  /(?:(?<time>\d{4}-\d\d-\d\dT\S+)\s+|^)[a-zA-Z]+\s+(?:\S+\s+)?\S+\.go:\d+\s+(?<text>.*?)(?:\s\{["}].*)?$/,
];
const FATAL_LEVEL =
  /"level": ?"(?:fatal|panic)"|(?:^|\d )C \| |^(?:\S+\s+)?(?:fatal|panic|FATAL|PANIC)\s+(?:\S+\s+)?\S+\.go:|^raft\S+ \S+ (?:FATAL|PANIC):/;
const WARNING_LEVEL =
  /"level": ?"(?:warn|error)"|(?:^|\d )[WE] \| |^(?:\S+\s+)?(?:warn|error|WARN|ERROR)\s+(?:\S+\s+)?\S+\.go:/;
const REDIS_WARNING_LEVEL = /^[^#*]* # |\blevel(?:=|": ?")warning/;
const FATAL_WORDS =
  /^(?:FATAL|Fatal|Unrecoverable error)\b| will now exit|[.,:] (?:server )?(?:[Ee]xiting|[Aa]borting)(?: now)?\.*$/;
const FIELDS = [
  "name",
  "peer-id",
  "remote-peer-id",
  "remote-member-id",
  "removed-remote-peer-id",
  "alarm",
  "commit-index",
  "took",
  "time spent",
  "exceeded-duration",
  "error",
];
const ROLES: Readonly<Record<string, string>> = {
  primary: "M",
  master: "M",
  replica: "S",
  sentinel: "X",
  "RDB/AOF": "C",
};

export function parseLine(line: string): ParsedLine {
  let rest = line
    .slice(0, MAX_LENGTH)
    .replace(COLOUR, "")
    .replaceAll("\u00a0", " ")
    .replace(ESCAPED_LEVEL, " ")
    .trimEnd();
  let source = "";
  let outer: Stamp | undefined;
  for (const prefix of PREFIXES) {
    const match = prefix.exec(rest);
    // `I | raft: …` is etcd's level, and no service.
    if (!match || /^[A-Z]$/.test(match.groups?.["source"] ?? "")) continue;
    // The journal names a server's own lines by its program, and its stderr by the script that started it.
    source ||= match.groups?.["source"]?.replace(/ (?:start|run)-/, " ") ?? "";
    outer ??= parseStamp(match.groups?.["time"]);
    rest = rest.slice(match[0].length);
  }
  const fields = parseFields(rest);
  const inner = fields["log"] ?? fields["MESSAGE"];
  if (inner) {
    const parsed = parseLine(inner);
    const stamp = parsed.stamp ?? parseStamp(fields["time"] ?? fields["__REALTIME_TIMESTAMP"]);
    return { ...parsed, stamp, source: fields["CONTAINER_NAME"] ?? fields["_HOSTNAME"] ?? source };
  }

  const build = (
    format: ParsedLine["format"],
    message: string,
    time?: string,
    role?: string,
    pid?: string,
  ): ParsedLine => {
    const details =
      format === "etcd" ? FIELDS.filter((name) => fields[name]).map((name) => ` ${name}=${fields[name]}`) : [];
    return {
      text: message + details.join(""),
      stamp: parseStamp(time) ?? outer,
      source,
      format,
      role: ROLES[role ?? ""] ?? role,
      pid,
      member: fields["local-member-id"],
      level: levelOf(format, rest, message),
    };
  };
  if (fields["msg"] && (fields["ts"] || fields["caller"] || /\.go:\d+"/.test(rest)))
    return build("etcd", fields["msg"], fields["ts"]);
  if (fields["message"] && fields["timestamp"])
    return build("redis", fields["message"], fields["timestamp"], fields["role"], fields["pid"]);
  for (const pattern of [...REDIS, ...ETCD]) {
    const match = pattern.exec(rest);
    const { text, time, role, pid, oldPid } = match?.groups ?? {};
    if (text === undefined) continue;
    const unknownPrefix = rest.slice(0, Math.min(match!.index, MAX_PREFIX));
    source ||= POD.exec(unknownPrefix)?.[0] ?? "";
    // A bullet or a comment alone is no log line.
    const format = ETCD.includes(pattern) ? "etcd" : /^[#*.-] /.test(rest) ? undefined : "redis";
    return build(format, unknownPrefix.endsWith('"') ? text.replace(/"$/, "") : text, time, role, pid ?? oldPid);
  }
  const [, time, text = ""] =
    /^(?:(\d\d:\d\d:[\d.]+) )?(?:(?:raft|rafthttp|etcdserver|embed|INFO|WARN): )?(.*)/.exec(rest) ?? [];
  return build(undefined, fields["msg"] ?? text, time);
}

function levelOf(format: ParsedLine["format"], line: string, message: string): ParsedLine["level"] {
  if (format === "redis" ? FATAL_WORDS.test(message) : FATAL_LEVEL.test(line)) return "fatal";
  return (format === "redis" ? REDIS_WARNING_LEVEL : WARNING_LEVEL).test(line) ? "warning" : undefined;
}

/** Returns the fields of the JSON object in a line. Of an object that is cut off, returns the complete string fields. */
function parseFields(line: string): Readonly<Record<string, string>> {
  if (!line.includes('":')) return {};
  try {
    const object = JSON.parse(line.slice(line.indexOf('{"'))) as object;
    return Object.fromEntries(
      Object.entries(object).map(([name, value]) => [name, typeof value === "string" ? value : JSON.stringify(value)]),
    );
  } catch {
    return Object.fromEntries(
      [...line.matchAll(/"([\w-]+)": ?"((?:[^"\\]|\\.)*)"/g)].map(([, name, value]) => [name, value]),
    );
  }
}
