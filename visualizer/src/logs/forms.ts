/** One line of a log, out of whatever Docker, Kubernetes or the journal have put around it. */

export interface Line {
  /** Milliseconds since 1970. A time without a zone counts as UTC. */
  readonly at: number;
  readonly text: string;
  /** The service, pod or host that its prefix names. */
  readonly source: string;
  readonly isEtcd: boolean;
  /** What the writer calls itself in it. */
  readonly name?: string | undefined;
}

/** How much of a line is read. */
const LONGEST = 8_000;
/** Redis and Valkey, by any form of dates; their signal handler; Valkey's logfmt. */
const REDIS = [
  /\b\d+:[A-Z] (\d\d? \w{3} \d{4} [\d:.]+|\d\S+) [#*.-] (.*)/,
  /\b\d+:signal-handler \((\d+)\) (.*)/,
  /\bpid=\d+ role=\S+ timestamp="([^"]+)" level=\w+ message="(.*)"/,
];
/** etcd's text up to 3.4, that of Raft within it, and the console form. */
const ETCD = [
  /(\d{4}-\d\d-\d\d [\d:.]+) [A-Z] \| [\w/]+: (.*)/,
  /raft(\d{4}\/\d\d\/\d\d [\d:]+) [A-Z]+: (.*)/,
  /(\d{4}-\d\d-\d\dT\S+)\s+[a-zA-Z]+\s+(?:\S+\s+)?\S+\.go:\d+\s+(.*?)(?:\s(\{["}].*))?$/,
];
/** docker compose, kubectl, the journal. */
const SOURCE = /^(\S+) +\| |^\[(?:pod\/)?([^\]]+)\] | (\S+ [\w@.-]+)\[\d+\]: $/;

export function readLine(whole: string): Line | undefined {
  const raw = whole.slice(0, LONGEST).replace(/\x1b\[[\d;]*m/g, "").trimEnd();
  const brace = raw.indexOf('{"');
  const fields = brace < 0 ? {} : fieldsOf(raw.slice(brace));
  const wrapped = fields["log"] ?? fields["MESSAGE"];
  if (wrapped) {
    const line = readLine(wrapped);
    return line && { ...line, source: fields["CONTAINER_NAME"] ?? fields["_HOSTNAME"] ?? "" };
  }
  const made = (start: number, time: string, said: string, isEtcd: boolean): Line | undefined => {
    const peer = fields["peer-id"];
    const text = peer ? said.replace(/^peer became/, () => `peer ${peer} became`) : said;
    const source = SOURCE.exec(raw.slice(0, start))?.slice(1).find(Boolean) ?? "";
    const at = timeOf(time);
    return Number.isNaN(at) ? undefined : { at, text, source, isEtcd, name: said === "starting an etcd server" ? fields["name"] : /^name = (\S+)/.exec(said)?.[1] };
  };
  const [time, said] = [fields["ts"] ?? fields["timestamp"], fields["msg"] ?? fields["message"]];
  if (time && said) return made(brace, time, said, "ts" in fields);
  for (const form of [...REDIS, ...ETCD]) {
    const found = form.exec(raw);
    if (found) return made(found.index, found[1]!, found[2]!, ETCD.includes(form));
  }
  return undefined;
}

function fieldsOf(json: string): Record<string, string> {
  try {
    return Object.fromEntries(Object.entries(JSON.parse(json)).map(([name, value]) => [name, String(value)]));
  } catch {
    return {};
  }
}

function timeOf(text: string): number {
  if (/^[\d.]+$/.test(text)) return new Date(Number(text) * (Number(text) < 1e11 ? 1_000 : 1)).getTime();
  const [, seconds, part] = /^(\d\d? \w{3} .*)\.(\d{3})$/.exec(text) ?? [];
  if (seconds) return Date.parse(`${seconds} UTC`) + Number(part);
  return Date.parse(text.includes("T") ? text : `${text.replaceAll("/", "-").replace(" ", "T")}Z`);
}
