/** Recognizes one message of Redis, Valkey or etcd, without regard to any other. */
import { NOTES, NOTES_BY_FORMAT } from "./notes/index.js";
import type { Note } from "./notes/note.js";
import type { ParsedLine } from "./parse.js";
import { type RoleChange, roleChangeOf } from "./roles.js";

export interface Recognized {
  /** An `event` and a `start` are in the timeline, and a `routine` line is not. */
  readonly kind: "event" | "start" | "routine";
  readonly note?: Note | undefined;
  readonly change?: RoleChange | undefined;
}

const anyOf = (patterns: readonly RegExp[], flags = ""): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join("|"), flags);

/** These read like failures, but come at most starts, or when a server cancels its own child. */
const HARMLESS = anyOf([
  /^WARNING:? (?:Memory overcommit|overcommit_memory|The TCP backlog|you have Transparent|Your system|Your kernel)/,
  /^Warning: [Nn]o config file|^Received SIGUSR1 in child|terminated by signal [13]0$/,
  /^WARNING: (?:Changing databases number|\w+ does not require authentication)|^New configEpoch set/,
  /^(?:simple token is not crypto|Running http and grpc server on single port|no data-dir provided|'data-dir' was empty)/,
  /^stopp(?:ing|ed) (?:in)?secure grpc server due to error.*use of closed network connection/,
]);

const START = /^Running mode|^etcd Version|^starting an etcd server|is starting o|just started/;

/** The steps of elections, failovers and recoveries. They need no note, but help to read the timeline. */
const STEP = anyOf([
  // Sentinel.
  /^[+-](?:[so]down|monitor|try-failover|vote-for-leader|elected-leader|selected-slave|failover-|config-update-from)/,
  /^\+(?:new-epoch|reboot|reset-master|slave|sentinel)|^\S+ voted for \S+ \d/,
  // Redis Cluster.
  /^(?:Clear FAIL state|Cluster state changed|Starting a failover election|Failover auth granted|Needed quorum)/,
  /^(?:Currently unable to failover|No cluster configuration found|Setting myself to primary)/,
  /^All (?:master|primary) replication stream processed/,
  // Replication and persistence.
  /^(?:Full resync from|Successful partial resync|Done loading RDB|Ready to accept|DB saved on disk)/,
  /sync: (?:Flushing old data|Finished with success)|^Synchronization with .* succeeded|^AOF write error looks solved/,
  /^FAILOVER (?:requested|to .*aborted)/,
  // etcd.
  /^[0-9a-f]{8,16} became (?:follower|(?:pre-)?candidate)|\] (?:cast|rejected|ignored) Msg(?:Pre)?Vote /,
  /message with higher term from|^(?:peer|the connection with) (?:\w+ )?became active/,
  /^(?:alarm disarmed|added member|published |updated (?:the )?cluster version)/,
]);

/** Routine lines that no other program writes, so that they count even without their prefix. */
const ROUTINE = anyOf([
  /^(?:\+set |[+-]role-change|Sentinel (?:new conf|ID|runid))/,
  /^(?:Start of election delayed|configEpoch (?:set|updated)|Node configuration loaded)/,
  /^(?:Received replication offset|This is the best ranked|NODE \S+ possibly|Node \S+ (?:reported|is now|is no longer))/,
  /^(?:Cluster meet|Successfully completed handshake|Reconfiguring node|A failover occurred in shard)/,
  /^(?:Connecting|Reconnecting) to (?:MASTER|PRIMARY)|^PSYNC is not possible/,
  /^[0-9a-f]{8,16} (?:received (?:Msg|vote)|has received|\[|sends MsgTimeoutNow|switched to|initialized peer)/,
  /^[0-9a-f]{8,16} (?:starts|finished) leadership|^newRaft |^leadership transfer (?:starting|finished)/,
  /^(?:start|stopp)(?:ed|ing) (?:remote )?(?:peer|stream|HTTP|TCP)|^(?:added|removed) (?:remote )?peer/,
  /^(?:established|lost|closed) (?:an? |the )?(?:existing )?TCP streaming/,
  /^(?:re)?starting (?:local )?(?:etcd|member|server)|^(?:set|setting up)(?: the)? initial cluster version/,
  /^(?:ready to serve|enabled capabilities|serving (?:insecure )?(?:client|peer)|set message encoder|initialized peer)/,
]);

/** Routine lines that count only with a server's prefix. */
const ROUTINE_WITH_PREFIX = anyOf([
  /^(?:Configuration loaded|monotonic clock|Server (?:initialized|started)|closing etcd server|Git SHA|Go Version|Go OS)/,
  /<-> (?:REPLICA|SLAVE) sync|^Non blocking connect|replied to PING|[Pp]artial resynchronization|asks for synchronization/,
  /^(?:Full resync requested|Starting BGSAVE|Background (?:RDB|saving|AOF)|Fork CoW|Replication backlog created)/,
  /RDB transfer|^Diskless rdb|cached (?:master|primary)|^Caching the disconnected|^Loading RDB|^RDB (?:age|memory)/,
  /^(?:Setting secondary replication|sent database snapshot|CONFIG REWRITE executed|DB loaded|BGSAVE done)/,
  /sent out successfully|^Starting to (?:deliver|receive) RDB|replication ID changed|changes in \d+ seconds/,
]);

/** Rules out most lines in one search. It ignores case, because some of its parts do. */
const ANY_NOTE = anyOf(
  NOTES_BY_FORMAT.unknown.flatMap(({ match }) => match ?? []),
  "i",
);

/** Newer servers put a name in brackets after each node's id. */
const NODE_NAME = /([0-9a-f]{40}) \([^)]*\)/g;
/** Keys, commands and scripts of clients, which may have any words. */
const CLIENT_DATA = anyOf(
  [
    /\b(?:key|range_end):\\?"[^"]*"/,
    /(?:qbuf initial bytes: |Query buffer during protocol error: |^<lua> ).*/,
    // afterErrorReply and showLatestBacklog, then logCurrentClient in a crash report.
    /: '(?<=^== CRITICAL == [^']*').*|^Latest backlog is: .*|^argv\[\d+\]: .*|^key '.*/,
  ],
  "g",
);

/** Returns what is known about a line, or undefined if it is unknown and has a low level. */
export function recognize(line: ParsedLine): Recognized | undefined {
  const message = line.text.replace(NODE_NAME, "$1").replace(CLIENT_DATA, "").replace(/ {2,}/g, " ");
  if (HARMLESS.test(message)) return { kind: "routine" };
  if (line.format && START.test(message)) return { kind: "start" };
  const note = noteOf(message, line);
  const change = roleChangeOf(message);
  if (note || change || STEP.test(message)) return { kind: "event", note, change };
  if (ROUTINE.test(message) || (line.format && ROUTINE_WITH_PREFIX.test(message))) return { kind: "routine" };
  return line.format && line.level === "warning" ? { kind: "event", note: NOTES.otherWarning } : undefined;
}

function noteOf(message: string, { format, role, level }: ParsedLine): Note | undefined {
  const candidates = ANY_NOTE.test(message) ? NOTES_BY_FORMAT[format ?? "unknown"] : [];
  const note = candidates.find((one) => (!one.role || one.role === role) && one.match?.test(message));
  if (note?.severity === "fault" || note === NOTES.shutDown) return note;
  // A fatal line must not rank as the timeout or the lost connection that it mentions.
  return level === "fatal" || NOTES.fatal.match.test(message) ? NOTES.fatal : note;
}
