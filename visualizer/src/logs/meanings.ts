/** What lines of servers mean: in words, and for an incident. */
import { sentinelEvents } from "../sentinel-events.js";
import type { Language } from "../texts.js";

/** `down` and `back` are about whoever led; `unreached` and `reached` about a peer. */
export type Fact = "down" | "back" | "agreed" | "ordered" | "asks" | "votes" | "elected" | "takes over" | "demoted" | "unreached" | "reached" | "reason";

export interface Meaning {
  readonly means: { readonly [language in Language]: string };
  readonly fact?: Fact | undefined;
  /** Whom it is about, if not the writer. */
  readonly subject?: string | undefined;
}

/** A line, its words with `$1` for what was found, its fact, and which of the found is the subject. */
type Known = readonly [line: RegExp, english: string, chinese: string, fact?: Fact, subject?: number];

/** What nodes of a Redis Cluster write (`cluster.c`, `replication.c`). */
const REDIS: readonly Known[] = [
  [/^Marking node (\S+) as failing \(quorum reached\)/, "finds that a majority of the masters cannot reach $1: it has failed", "发现多数主节点都联系不上 $1：判定它已失效", "down", 1],
  [/^FAIL message received from (\S+) about (\S+)/, "hears from $1 that $2 has failed", "从 $1 得知 $2 已失效", "down", 2],
  [/^Clear FAIL state for node ([0-9a-f]+)/, "reaches $1 again", "重新联系上 $1", "back", 1],
  [/^Cluster state changed: fail/, "finds that the cluster does not serve all slots, and refuses commands", "发现集群不能负责所有的槽，拒绝执行命令", "down"],
  [/^Cluster state changed: ok/, "finds that the cluster serves all slots", "发现集群能负责所有的槽", "back"],
  [/^Start of election delayed for (\d+) milliseconds \(rank #(\d+)/, "will ask for votes in $1 ms, with $2 replicas before it", "将在 $1 毫秒后拉票，前面还有 $2 个副本"],
  [/^Starting a failover election for epoch (\d+)/, "asks all masters for their votes in epoch $1", "在纪元 $1 向所有主节点拉票", "asks"],
  [/^Failover auth granted to (\S+) for epoch (\d+)/, "votes for $1 in epoch $2", "在纪元 $2 投票给 $1", "votes", 1],
  [/^Failover auth denied to (\S+?):? (.*)/, "refuses its vote to $1", "拒绝投票给 $1", "reason"],
  [/^Failover election won/, "is elected, and takes over the slots of its master", "当选，接管它的主节点的槽", "takes over"],
  [/^Currently unable to failover: (.*)/, "cannot take over: $1", "无法接管：$1", "reason"],
  [/^Configuration change detected\. Reconfiguring myself as a replica of (\S+)/, "sees that its slots have a later owner, and becomes a replica of $1", "发现自己的槽已归纪元较新的节点所有，成为 $1 的副本", "demoted"],
  [/^Manual failover/, "hands over, as an operator asked", "按运维人员的要求交接", "ordered"],
  [/^Connection with (?:master|primary) lost/, "lost its master", "与主节点的连接断开", "unreached"],
  [/^Connection with replica (\S+) lost/, "lost its replica $1", "与副本 $1 的连接断开"],
  [/^Full resync from (?:master|primary)/, "copies everything from its master anew", "从主节点重新复制全部数据"],
  [/^Successful partial resynchronization with (?:master|primary)/, "goes on with its master's history from where it was", "从上次的位置继续复制主节点的历史"],
];

/** What members of etcd write of Raft (`raft.go`, `node.go`), each line behind the member's own id. */
const RAFT: readonly Known[] = [
  [/is starting a new election at term (\d+)/, "has not heard from a leader of term $1 for too long", "太久没有收到任期 $1 的领导者的消息"],
  [/became pre-candidate at term (\d+)/, "asks whether it could win an election", "先询问能否当选", "asks"],
  [/became candidate at term (\d+)/, "asks for votes in term $1", "在任期 $1 拉票", "asks"],
  [/became leader at term (\d+)/, "leads in term $1", "成为任期 $1 的领导者", "takes over"],
  [/became follower at term (\d+)/, "follows in term $1", "在任期 $1 成为跟随者"],
  [/ cast MsgVote for (\S+) /, "votes for $1", "投票给 $1", "votes", 1],
  [/ cast MsgPreVote for (\S+) /, "would vote for $1", "愿意投票给 $1"],
  [/ rejected Msg(?:Pre)?Vote from (\S+) /, "refuses its vote to $1: its own log is further, or it voted for another", "拒绝投票给 $1：自己的日志比对方新，或已投给别人"],
  [/ ignored Msg(?:Pre)?Vote from (\S+) /, "ignores $1, for it hears from its leader", "不理会 $1 的拉票：它仍能收到领导者的消息"],
  [/has received (\d+) MsgVoteResp votes and (\d+) vote rejections/, "has $1 votes, and $2 refused theirs", "得到 $1 票，$2 个拒绝"],
  [/stepped down to follower since quorum is not active/, "leads no more, for no majority answers it", "得不到多数派的回应，不再领导", "reason"],
  [/^raft\.node: \S+ lost leader (\S+) at term/, "knows of no leader any more: $1 was the last", "不再知道谁是领导者：上一个是 $1", "down", 1],
  [/^raft\.node: \S+ elected leader (\S+) at term (\d+)/, "knows that $1 leads", "得知 $1 是领导者", "takes over", 1],
  [/^raft\.node: \S+ changed leader from (\S+) to (\S+) at term/, "knows that $2 leads in place of $1", "得知 $2 取代 $1 成为领导者", "takes over", 2],
  [/^peer (\S+) became inactive/, "does not reach $1 any more", "联系不上 $1", "unreached", 1],
  [/^peer (\S+) became active/, "reaches $1", "联系上 $1", "reached", 1],
];

const ANY: readonly Known[] = [
  [/slow disk|slow fdatasync|sync duration of|fsync is taking too long/i, "waits for its disk", "磁盘太慢", "reason"],
  [/overloaded|heartbeat on time|took too long|sending buffer is full/i, "is too slow", "处理不过来", "reason"],
  [/out of memory|cannot allocate|\bOOM\b|output buffer limits/i, "lacks memory", "内存不足", "reason"],
  [/no space left|space exceeded|NOSPACE/i, "has no room on its disk", "磁盘空间不足", "reason"],
  [/clock (?:difference|drift)/, "finds that clocks differ", "发现时钟不一致", "reason"],
  [/crashed by signal|ASSERTION FAILED|^panic/, "crashes", "崩溃", "reason"],
  [/User requested shutdown|Received SIG|received (?:\w+ )?signal|^closing etcd server/, "is shut down", "被关闭", "reason"],
  [/(?:MASTER|PRIMARY) timeout|Failed to resolve|NOAUTH|WRONGPASS|^Cluster is currently down/, "cannot work with a peer", "无法与对端通信", "reason"],
  [/^Executing user requested FAILOVER|starts to transfer leadership/, "hands over, as it was asked to", "按要求交接", "ordered"],
  [/^(\S+) voted for (\S+) (\d+)/, "hears that $1 voted for $2 in epoch $3", "得知 $1 在纪元 $3 投票给 $2"],
  [/is starting o|just started|^Running mode|^Configuration loaded|^monotonic clock|^Server initialized|^Ready to accept|^Sentinel ID|I'm [0-9a-f]{40}|^starting an etcd/, "starts", "启动"],
  [/configuration saved on disk/, "saves what it knows", "保存配置"],
];

/** Of sentinels' events. What is found is the subject: an id, or a host and a port. */
const EVENTS: readonly (readonly [RegExp, Fact])[] = [
  [/^\+sdown (?:master|primary) \S+ (\S+) (\d+)/, "down"],
  [/^-sdown (?:master|primary) \S+ (\S+) (\d+)/, "back"],
  [/^\+sdown sentinel (\S+)/, "unreached"],
  [/^(?:-sdown|\+sentinel) sentinel (\S+)/, "reached"],
  [/^\+odown/, "agreed"],
  [/^\+try-failover/, "asks"],
  [/^\+vote-for-leader (\S+)/, "votes"],
  [/^\+elected-leader/, "elected"],
  [/^\+(?:promoted-slave|switch-master \S+) \S+ \S+ (\S+) (\d+)/, "takes over"],
  [/^\+convert-to-slave \S+ (\S+)/, "demoted"],
  [/^-failover-abort|^\+tilt/, "reason"],
];

const KNOWN = [...REDIS, ...RAFT, ...ANY];

export function meaningOf(text: string): Meaning | undefined {
  const event = /^[+-][a-z][a-z-]+/.exec(text)?.[0];
  if (event) {
    const [pattern, fact] = EVENTS.find(([pattern]) => pattern.test(text)) ?? [];
    const subject = pattern?.exec(text)?.slice(1).join(":") || undefined;
    return { fact, subject, means: { en: sentinelEvents("en")[event] ?? "", "zh-CN": sentinelEvents("zh-CN")[event] ?? "" } };
  }
  // Newer servers have a name in brackets behind each id.
  const bare = text.replace(/([0-9a-f]{40}) \([^)]*\)/g, "$1");
  for (const [pattern, english, chinese, fact, subject] of KNOWN) {
    const found = pattern.exec(bare);
    const filled = (words: string) => words.replace(/\$(\d)/g, (_, place: string) => found![Number(place)]!);
    if (found) return { fact, subject: subject ? found[subject] : undefined, means: { en: filled(english), "zh-CN": filled(chinese) } };
  }
  return undefined;
}
