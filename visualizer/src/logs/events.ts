/** Recognizes the messages of Redis, Valkey and etcd. */
import type { ParsedLine } from "./parse.js";
import { ALL_WARNINGS, WARNINGS, type Warning } from "./warnings.js";

export type System = "sentinel" | "cluster" | "replication" | "etcd";

/**
 * The patterns by system and event, in the order in which they are tried. The group `subject` is the server that the event is about; in a
 * sentinel's event, `master` is the current master of `group`.
 */
const INSTANCE = String.raw`(?:master|primary) (?<group>\S+) (?<master>\S+ \d+)`;
const OF_MASTER = String.raw`(?: @ (?<group>\S+) (?<master>\S+ \d+))?`;
const REPLICA = String.raw`(?:slave|replica) \S+ (?<subject>\S+ \d+)${OF_MASTER}`;
const ID = "[0-9a-f]{8,16}";
const pattern = (source: TemplateStringsArray, ...parts: string[]) => new RegExp(String.raw(source, ...parts));

const PATTERNS = {
  // sentinel.c
  sentinel: [
    ["down", pattern`^\+sdown ${INSTANCE}`],
    ["back", pattern`^-sdown ${INSTANCE}`],
    ["agreed", pattern`^\+odown ${INSTANCE}(?: #quorum (?<count>\d+)/(?<quorum>\d+))?`],
    ["monitors", pattern`^\+monitor ${INSTANCE} quorum (?<quorum>\d+)`],
    ["asks", pattern`^\+try-failover ${INSTANCE}`],
    ["votes", /^\+vote-for-leader (?<subject>[0-9a-f]+)\b(?: (?<term>\d+))?/],
    ["heardVote", /^(?<voter>\S+) voted for (?<subject>\S+) (?<term>\d+)/],
    ["elected", pattern`^\+elected-leader ${INSTANCE}`],
    ["selected", pattern`^\+(?:selected-slave|failover-state-wait-promotion) ${REPLICA}`],
    ["promoted", pattern`^\+promoted-slave ${REPLICA}`],
    ["switched", /^\+switch-master (?<group>\S+) (?<master>\S+ \d+) (?<subject>\S+ \d+)/],
    ["updated", pattern`^\+config-update-from sentinel \S+ \S+ \d+${OF_MASTER}`],
    ["aborted", pattern`^-failover-abort-(?<reason>\S+) ${INSTANCE}`],
    ["ordered", /^Executing user requested (?:\w+ )?FAILOVER of '(?<group>[^']+)'/],
    ["demoted", pattern`^\+convert-to-slave ${REPLICA}`],
    ["rebooted", pattern`^\+reboot ${INSTANCE}`],
    ["replicaDown", pattern`^\+sdown ${REPLICA}`],
    ["replicaUp", pattern`^(?:\+slave|-sdown) ${REPLICA}`],
    ["unreached", pattern`^\+sdown sentinel (?<subject>\S+) (?<address>\S+ \d+)${OF_MASTER}`],
    ["reached", pattern`^(?:-sdown|\+sentinel) sentinel (?<subject>\S+) (?<address>\S+ \d+)${OF_MASTER}`],
    ["forgotten", pattern`^\+reset-master ${INSTANCE}`],
    ["tilt", /^\+tilt/],
    [
      "routine",
      /^(?:\+(?:new-epoch|config-update-from|failover-(?:state|end)|slave-reconf|fix-slave|sentinel-|reboot|set |role-change)|-(?:odown|tilt|role-change|dup-sentinel|monitor)|Next failover delay|Sentinel (?:new conf|ID|runid|is now ready))/,
    ],
  ],
  // cluster.c and cluster_legacy.c
  cluster: [
    ["down", /^(?:Marking node|FAIL message received from \S+ about) (?<subject>[\w.-]+)/],
    ["back", /^Clear FAIL state for node (?<subject>[\w.-]+)/],
    ["created", /^No cluster configuration found/],
    ["stopped", /^Cluster state changed: fail/],
    ["serving", /^Cluster state changed: ok/],
    ["minority", /^Cluster is currently down: I am part of a minority/],
    ["asks", /^Starting a failover election for epoch (?<term>\d+)/],
    ["votes", /^Failover auth granted to (?<subject>[\w.-]+) for epoch (?<term>\d+)/],
    ["refused", /^Failover auth denied to (?<subject>[\w.-]+)[^:]*: (?<reason>.*)/],
    ["rejected", /^Failover auth NACK \[(?<reason>[^\]]+)\] from (?<voter>[0-9a-f]+)/],
    ["promoted", /^Failover election won/],
    ["replaced", /^Setting myself to primary .*my old primary is (?<master>[0-9a-f]+)/],
    ["unable", /^Currently unable to failover: (?<reason>.*)/],
    ["unable", /^Failover election in progress for epoch \d+, but (?<reason>received a claim from .*? epoch \d+)/],
    ["tally", /^Needed quorum: (?<quorum>\d+)\. Number of votes received so far: (?<count>\d+)/],
    [
      "demoted",
      /^Configuration change detected\. Reconfiguring myself as a replica of (?:node )?(?<subject>[0-9a-f]+)/,
    ],
    ["ordered", /^Manual failover user request accepted/],
    ["orderedBy", /^Manual failover requested by replica (?<subject>[0-9a-f]+)/],
    ["forced", /^Forced failover \w+ request accepted/],
    ["seized", /^Taking over the (?:master|primary)/],
    ["caughtUp", /^All (?:master|primary) replication stream processed/],
    ["aborted", /^Manual failover timed out/],
    [
      "routine",
      /^(?:Start of election delayed|configEpoch set|IP address for this|Node configuration loaded|Received replication offset|This is the best ranked|NODE \S+ possibly|Node \S+ (?:reported|is now|is no longer)|Cluster meet|Successfully completed handshake|Reconfiguring node|A failover occurred in shard|Cluster is currently down)/,
    ],
  ],
  // replication.c and rdb.c
  replication: [
    ["lostMaster", /^(?:Connection with (?:master|primary) lost|(?:MASTER|PRIMARY) timeout)/],
    ["connects", /^(?:Connecting|Reconnecting) to (?:MASTER|PRIMARY) (?<subject>\S+)/],
    ["madeMaster", /^(?:MASTER|PRIMARY) MODE enabled(?:.* name=(?<sentinel>sentinel-\w+)-cmd)?/],
    ["follows", /^(?:REPLICAOF|SLAVE OF|REPLICA OF) \S+ enabled|^Migrating to orphaned/],
    [
      "fullResync",
      /^Full resync from (?:master|primary): \w+:(?<offset>\d+)|^PSYNC is not possible, initialize RDB channel|<-> (?:REPLICA|SLAVE) sync: Flushing old data/,
    ],
    ["resumed", /^Successful partial resynchronization/],
    ["loaded", /^Done loading RDB, keys loaded: (?<count>\d+)/],
    ["finalSave", /^Saving the final RDB/],
    ["loadFailed", /^Failed trying to load the (?:MASTER|PRIMARY) synchronization DB/],
    ["synced", /^(?:MASTER|PRIMARY) <-> (?:REPLICA|SLAVE) sync: Finished with success/],
  ],
  // etcd-io/raft, rafthttp and etcdserver
  etcd: [
    ["timedOut", pattern`^${ID} is starting a new election at term (?<term>\d+)`],
    ["preVotes", pattern`^${ID} became pre-candidate at term (?<term>\d+)`],
    ["asks", pattern`^${ID} became candidate at term (?<term>\d+)`],
    ["promoted", pattern`^(?<subject>${ID}) became leader at term (?<term>\d+)`],
    [
      "switched",
      pattern`^raft\.node: \S+ (?:elected leader|changed leader from (?<master>\S+) to) (?<subject>\S+) at term (?<term>\d+)`,
    ],
    ["down", /^raft\.node: \S+ lost leader (?<subject>\S+) at term (?<term>\d+)/],
    [
      "higherTerm",
      /\[term: (?<term>\d+)\] received a (?<message>\w+) message with higher term from (?<subject>\w+) \[term: (?<newTerm>\d+)/,
    ],
    ["becameFollower", pattern`^${ID} became follower`],
    ["steppedDown", /stepped down to follower since quorum is not active/],
    ["votes", / cast MsgVote for (?<subject>\S+) .*at term (?<term>\d+)/],
    ["refused", /\] (?:rejected|ignored) Msg(?:Pre)?Vote from (?<subject>\S+) /],
    ["rejected", / received Msg(?:Pre)?VoteResp rejection from (?<subject>\S+) at/],
    ["ownVote", pattern`^(${ID}) (?:received (?:MsgVoteResp|vote) from \1|has received 1 MsgVoteResp votes)`],
    ["granted", / received MsgVoteResp from (?<subject>\S+) at term (?<term>\d+)/],
    ["requests", /\] sent (?<message>Msg(?:Pre)?Vote|vote) request to (?<subject>\S+) at term (?<term>\d+)/],
    [
      "ordered",
      /(?<term>\b\d+)\] (?:starts to transfer leadership to (?<subject>\S+)|received MsgTimeoutNow from (?<master>\S+))/,
    ],
    ["voters", /switched to configuration voters=\((?<voters>[\d ]+)\)|^newRaft \S+ \[peers: \[(?<peers>[\w,]+)\]/],
    ["forced", /^forcing restart (?:of )?member.*?(?:commit.index[ =](?<count>\d+))?$/],
    ["removed", pattern`^removed member (?:removed-remote-peer-id=)?(?<subject>${ID})`],
    ["alarmCleared", /^alarm disarmed/],
    ["alarm", /^alarm (?:raised.* alarm=)?(?<reason>NOSPACE|CORRUPT)|database space exceeded|exceeded backend quota/],
    ["certificate", /(?<reason>x509: [^"]*|tls: [^"]*certificate[^"]*)/],
    [
      "closedStream",
      pattern`failed to read (?<subject>${ID}) on stream [\w ]+ \((?:context|net/http: request) canceled\)`,
    ],
    [
      "reached",
      pattern`^(?:peer|the connection with) (?:became active peer-id=|(?=\S+ became active))(?<subject>${ID})`,
    ],
    [
      "unreached",
      pattern`^(?:(?:peer|the connection with) (?:became inactive.*? peer-id=|(?=\S+ became inactive))|health check for peer |cannot get the version of member |failed to get version remote-member-id=|prober detected unhealthy status remote-peer-id=|failed to reach the peer ?URL.*?(?:of member |remote-member-id=))(?<subject>${ID})`,
    ],
    [
      "routine",
      pattern`^(?:${ID} (?:received Msg|has received|\[|sends MsgTimeoutNow|switched to|initialized peer|(?:starts|finished) leadership)|newRaft |(?:start|stopp)(?:ed|ing) (?:remote )?(?:peer|stream|HTTP|TCP)|(?:established|lost|closed) (?:a |the )?TCP streaming|(?:added|removed) (?:remote )?(?:peer|member)|(?:re)?starting (?:an |local )?(?:etcd|member|server)|published |ready to serve|leadership transfer |(?:set|setting up)(?: the)? initial cluster version|enabled capabilities|serving (?:insecure )?(?:client|peer)|set message encoder|initialized peer)`,
    ],
  ],
} as const satisfies Record<System, readonly (readonly [string, RegExp])[]>;

const STARTED = /is starting o|just started|^Running mode|^etcd Version|^starting an etcd server/;
const ROUTINE =
  /^Configuration loaded|^monotonic clock|^Server initialized|^Ready to accept|^closing etcd server|^server is likely overloaded|<-> (?:REPLICA|SLAVE) sync|^Non blocking connect|replied to PING|[Pp]artial resynchronization|asks for synchronization|^Full resync requested|^Starting BGSAVE|^Background (?:RDB|saving|AOF)|^AOF write error looks solved|^Fork CoW|^Replication backlog created|RDB transfer|^Diskless rdb|^Synchronization with|cached (?:master|primary)|^Caching the disconnected|^Loading RDB|^RDB (?:age|memory)|^Setting secondary replication|^sent database snapshot|sent out successfully|^CONFIG REWRITE executed|^DB (?:saved|loaded)|^BGSAVE done|^Starting to (?:deliver|receive) RDB|replication ID changed|^(?:Git SHA|Go Version|Go OS)|changes in \d+ seconds/;

export type EventType = (typeof PATTERNS)[System][number][0] | "started";

export interface LogEvent {
  /** Undefined for a message that any server may log. */
  readonly system: System | undefined;
  readonly type: EventType;
  /** The named groups of its pattern. */
  readonly values: Readonly<Record<string, string | undefined>>;
  readonly warning: Warning | undefined;
}

const SYSTEMS = {
  redis: ["sentinel", "cluster", "replication"],
  etcd: ["etcd"],
  any: ["sentinel", "cluster", "replication", "etcd"],
} as const;

/** Rules out most lines in one search. It ignores case, because some of its parts do. */
const ANY_WARNING = new RegExp(
  ALL_WARNINGS.flatMap(({ match }) => (typeof match === "string" ? [] : match.source)).join("|"),
  "i",
);
const EVENT_WARNINGS = ALL_WARNINGS.filter(({ match }) => typeof match === "string");

/** Returns the event of a message, or undefined if it is unknown. */
export function recognize({ text, format, role, isFatal }: ParsedLine): LogEvent | undefined {
  // Newer servers put a name in brackets after each id.
  const bare = text.replace(/([0-9a-f]{40}) \([^)]*\)/g, "$1").replace(/ {2,}/g, " ");
  // These notices read like failures. One comes at every start, and the other when a server cancels its child.
  if (/^WARNING:? (?:Memory overcommit|overcommit_memory)|^Received SIGUSR1 in child/.test(bare))
    return { system: undefined, type: "routine", values: {}, warning: undefined };
  if (format && STARTED.test(bare)) return { system: undefined, type: "started", values: {}, warning: undefined };
  const warningOf = (type?: EventType) => {
    const found = (ANY_WARNING.test(bare) ? ALL_WARNINGS : EVENT_WARNINGS).find(
      ({ match, role: only = role }) =>
        only === role && (typeof match === "string" ? match === type : match.test(bare)),
    );
    return found?.incident !== "always" && (isFatal || (found && WARNINGS.fatal.match.test(bare)))
      ? WARNINGS.fatal
      : found;
  };
  for (const system of SYSTEMS[format ?? "any"]) {
    for (const [type, pattern] of PATTERNS[system]) {
      const match = pattern.exec(bare);
      if (match) return { system, type, values: match.groups ?? {}, warning: warningOf(type) };
    }
  }
  const warning = warningOf();
  return warning || (format && ROUTINE.test(bare))
    ? { system: undefined, type: "routine", values: {}, warning }
    : undefined;
}
