/** The changes of role that one line states. */
import type { Sentence } from "./messages.js";

export interface RoleChange {
  /** In the sentence, `$1` is the server that wrote the line, and `$2` onwards are these values. */
  readonly sentence: Sentence;
  /** Ids, addresses, names and terms, as the line has them. */
  readonly values: readonly string[];
}

const CHANGES: readonly (readonly [RegExp, Sentence])[] = [
  // sentinelFailoverSwitchToPromotedSlave, sentinelProcessHelloMessage and sentinelRefreshInstanceInfo
  [
    /^\+switch-master (\S+) (?<old>\S+ \d+) (?!\k<old>\b)(\S+ \d+)/,
    ["$1 changed the master of $2 from $3 to $4.", "$1 把 $2 的主节点从 $3 改为 $4。"],
  ],
  [/^\+promoted-slave \w+ \S+ (\S+ \d+)/, ["$1 saw $2 report the role of master.", "$1 看到 $2 报告了主节点角色。"]],
  [
    /^\+(?:convert-to-slave|fix-slave-config) \w+ \S+ (\S+ \d+) @ \S+ (\S+ \d+)/,
    ["$1 told $2 to replicate $3.", "$1 让 $2 复制 $3。"],
  ],
  // replicaofCommand and syncCommand
  [/^(?:MASTER|PRIMARY) MODE enabled/, ["$1 became a master on a command.", "$1 按命令成为主节点。"]],
  [
    /^(?:REPLICAOF|SLAVE OF|REPLICA OF) (\S+) enabled/,
    ["$1 became a replica of $2 on a command.", "$1 按命令成为 $2 的副本。"],
  ],
  // updateFailoverStatus, which then calls replicationSetMaster. "Before turning into a replica" also comes at a start.
  [
    /^(?:Failover target|FAILOVER to) (\S+) (?:is synced|time out exceeded), failing over/,
    ["$1 became a replica of $2 during FAILOVER.", "$1 在 FAILOVER 过程中成为 $2 的副本。"],
  ],
  // clusterHandleSlaveFailover, clusterCommandSpecial, clusterUpdateSlotsConfigWith and clusterHandleSlaveMigration
  [/^Failover election won/, ["$1 won an election, and became a master.", "$1 赢得选举，成为主节点。"]],
  [
    /^Taking over the (?:master|primary)/,
    ["$1 became a master on a command, without an election.", "$1 按命令成为主节点，未经选举。"],
  ],
  [
    /(?:Reconfiguring myself as a replica of (?:node |grandmaster )?|^Migrating to orphaned \w+ )([0-9a-f]{8,40})\b/,
    ["$1 became a replica of $2.", "$1 成为 $2 的副本。"],
  ],
  // raft.becomeLeader, node.run and stepLeader. These lines name their own member.
  [/^([0-9a-f]{8,16}) became leader at term (\d+)/, ["$2 became the leader of term $3.", "$2 成为任期 $3 的领导者。"]],
  [
    /^raft\.node: (?<winner>\w+) (?:elected leader|changed leader from \w+ to) \k<winner> at term (\d+)/,
    ["$2 recognized itself as the leader of term $3.", "$2 确认自己是任期 $3 的领导者。"],
  ],
  [
    /^raft\.node: (?<former>\w+) lost leader \k<former> at term (\d+)/,
    ["$2 was no longer the leader, in term $3.", "在任期 $3，$2 不再是领导者。"],
  ],
  [
    /^raft\.node: (\w+) (?:elected leader|changed leader from \w+ to) (\w+) at term (\d+)/,
    ["$2 recognized $3 as the leader of term $4.", "$2 确认 $3 是任期 $4 的领导者。"],
  ],
  [
    /^raft\.node: (\w+) lost leader (\w+) at term (\d+)/,
    ["$2 no longer had $3 as its leader, in term $4.", "在任期 $4，$2 不再以 $3 为领导者。"],
  ],
  [
    /^([0-9a-f]{8,16}) stepped down to follower/,
    ["$2 stepped down from leader to follower.", "$2 从领导者退为跟随者。"],
  ],
];

const ANY_CHANGE = new RegExp(CHANGES.map(([pattern]) => pattern.source).join("|"));

/** Returns the change of role that a message states, if any. */
export function roleChangeOf(message: string): RoleChange | undefined {
  if (!ANY_CHANGE.test(message)) return undefined;
  const [pattern, sentence] = CHANGES.find(([one]) => one.test(message))!;
  return { sentence, values: pattern.exec(message)!.slice(1) };
}
