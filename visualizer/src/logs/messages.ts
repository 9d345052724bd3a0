/** The sentences of incident reports, in English and Chinese. `$1` is the first argument. */
import type { Language } from "../texts.js";

export type Sentence = readonly [english: string, chinese: string];

const MESSAGES = {
  // The page.
  title: ["Incident report", "故障报告"],
  close: ["Back to the lab", "回到实验室"],
  save: ["Save as Markdown", "保存为 Markdown"],
  sources: [
    "From the logs of $1. Times are each server's own, in UTC where a log names its zone. Nothing leaves this browser.",
    "依据 $1 的日志。时间来自各服务器自己的时钟；日志注明时区的，换算为 UTC。数据不会离开浏览器。",
  ],
  understood: ["Lines understood: $1 of $2.", "已识别的日志：$1 行，共 $2 行。"],
  nothingFound: ["No incident was recognized", "没有识别出故障"],
  notAllClear: [
    "This is no all-clear. An outage may be in the lines that were not understood, in another server's log, or outside this period.",
    "这不代表一切正常。故障可能藏在未能识别的日志行、其他服务器的日志或这段时间之外。",
  ],
  shown: ["What the logs show", "日志显示"],
  inferred: ["What can be inferred", "可以推断"],
  unknown: ["What the logs cannot tell", "日志无法说明"],
  checks: ["What to check next", "下一步检查"],
  warnings: ["Warnings in the logs", "日志中的警告"],
  nearby: ["Warnings around this time", "这段时间前后的警告"],
  oneLine: ["1 line", "1 行"],
  lines: ["$1 lines", "$1 行"],
  omitted: ["Lines left out: $1", "省略了 $1 行"],
  outcomeLines: ["Lines that show the outcome", "表明结果的日志"],
  allLines: ["All lines of this incident", "这次故障的全部日志"],
  notUnderstood: ["Lines that were not understood", "未能识别的日志"],
  earlier: ["Show earlier incidents ($1)", "显示更早的故障（$1 个）"],
  earlierOmitted: ["Earlier incidents that are not included: $1", "未包含的更早故障：$1 个"],
  diagram: ["The order of events, with one lane for each server", "事件顺序，每台服务器一条竖线"],
  simulate: ["Simulate this", "模拟这次故障"],
  likeness: ["A world like your incident", "与你的故障相似的世界"],
  before: [
    "This world has the size that your logs suggest, with the simulator's own timeouts. The next step causes a similar event.",
    "这个世界的规模依据你的日志推断，超时采用模拟器的默认值。下一步将发生类似的事件。",
  ],
  after: [
    "It ends as your logs do. Go back in time and try something else.",
    "结局与你的日志相同。可以回到过去，试试别的做法。",
  ],
  pasteTitle: ["Paste logs or a Raft trace", "粘贴日志或 Raft 跟踪"],
  pasteLabel: [
    "Logs of Redis, Valkey or etcd, or a trace of your own Raft. You can also drop files on this page. Nothing leaves this browser.",
    "Redis、Valkey 或 etcd 的日志，或你自己的 Raft 的跟踪。也可以把文件拖到这个页面上。数据不会离开浏览器。",
  ],
  analyze: ["Analyze", "分析"],
  samples: ["Or open a sample", "或者打开示例"],
  sampleSentinel: ["A Sentinel failover", "哨兵故障转移"],
  sampleCluster: ["A Redis Cluster failover", "Redis 集群故障转移"],
  sampleEtcd: ["An etcd election", "etcd 选举"],
  noLog: [
    "No line of these files was recognized as a log of Redis, Valkey or etcd, or as a Raft trace, and the first is no saved run.",
    "这些文件中没有识别出 Redis、Valkey、etcd 的日志或 Raft 跟踪，第一个文件也不是保存的运行。",
  ],
  tooLarge: [
    "The files hold more than 100 MB of text. Cut them down to the part that matters.",
    "文本超过 100 MB。请只保留相关的部分。",
  ],

  // The diagram.
  markDown: ["notices", "发现"],
  markAgreed: ["quorum", "达到法定人数"],
  markOrdered: ["requested", "收到命令"],
  markAsks: ["asks for votes", "拉票"],
  markVotes: ["votes", "投票"],
  markElected: ["elected", "当选"],
  markPromoted: ["takes over", "接管"],
  markAborted: ["aborts", "放弃"],

  // The order of lines.
  reversed: [
    "$1 lists the newest line first, and was read from the bottom.",
    "$1 把最新的日志放在最前，已从末尾向前读取。",
  ],
  wrapped: ["$1 has wrapped lines, which were joined.", "$1 中有被折行的日志，已重新拼接。"],
  sameFile: ["Files with the same content were read once.", "内容相同的文件只读取了一次。"],
  repeats: ["Repeated lines that were left out: $1.", "已略去的重复日志：$1 行。"],
  newProcess: [
    "The process id changes at $1:$2. Each process is read as a server, but they may be one server that restarted.",
    "$1:$2 处进程号改变。每个进程按一台服务器处理，但也可能是同一台服务器重启了。",
  ],
  backwards: [
    "The time goes backwards at $1:$2. The lines from there on are read as another server's log.",
    "$1:$2 处时间倒退。此后的内容按另一台服务器的日志处理。",
  ],
  noTime: [
    "Some lines have no time. They keep their order within a log; their order across logs is unknown.",
    "有些日志行没有时间。它们在各自日志中的顺序不变；不同日志之间的顺序未知。",
  ],
  noDate: [
    "Some lines have no date. Each is taken to be within 12 hours of the line before it, so their order may be wrong.",
    "有些日志行没有日期。假定每一行与前一行相隔不超过 12 小时，因此顺序可能有误。",
  ],
  noYear: [
    "Some lines have no year. Each is taken to be within six months of the line before it.",
    "有些日志行没有年份。假定每一行与前一行相隔不超过半年。",
  ],
  wholeSeconds: [
    "Some lines have whole seconds only. Within a second, their order across servers is unknown.",
    "有些日志行只精确到秒。同一秒内，不同服务器之间的顺序未知。",
  ],
  clocks: [
    "The order across servers is only as exact as their clocks and time zones agree.",
    "不同服务器之间的顺序，取决于它们的时钟和时区是否一致。",
  ],

  // Headlines.
  tookOver: ["$1 took over", "$1 已接管"],
  tookOverFrom: ["$1 took over from $2", "$1 接替了 $2"],
  planned: ["$1 took over in a planned failover", "$1 在计划内的切换中接管"],
  plannedFrom: ["$1 took over from $2 in a planned failover", "$1 在计划内的切换中接替了 $2"],
  failoverBegan: ["A failover began; these lines do not name its master", "故障转移已开始，但这些日志没有指明主节点"],
  noFitReplica: ["No replica was fit to replace $1", "没有合适的副本可以接替 $1"],
  promotionFailed: ["The promotion of $2 to replace $1 timed out", "把 $2 提升为主节点以接替 $1 时超时"],
  failoverAborted: ["The failover of $1 was aborted", "$1 的故障转移被中止"],
  sentinelsLackMajority: [
    "$1 was considered down, and too few sentinels were reachable to replace it",
    "$1 被认为已下线，但能联系上的哨兵太少，无法替换它",
  ],
  noSentinelElected: ["The election of a sentinel to replace $1 failed", "选举负责替换 $1 的哨兵失败了"],
  downAndBack: ["$1 was unreachable and came back", "$1 一度联系不上，后来恢复"],
  failoverUnfinished: ["The failover of $1 has no outcome in these logs", "这些日志中没有 $1 故障转移的结果"],
  onlyOneSentinel: ["Only one sentinel, $2, considered $1 down", "只有哨兵 $2 认为 $1 已下线"],
  belowQuorum: [
    "$2 considered $1 down; these logs show no quorum for that",
    "$2 认为 $1 已下线；日志中没有达到法定人数的记录",
  ],
  sentinelIsolated: ["$1 could not reach $2 of the $3 sentinels in its log", "$1 联系不上其日志中 $3 个哨兵里的 $2 个"],
  restarted: ["The master $1 restarted", "主节点 $1 重启了"],
  restartedEmpty: [
    "The master $1 restarted, and $2 copied an empty dataset from it",
    "主节点 $1 重启，$2 从它复制了空的数据集",
  ],
  copiedEmpty: [
    "$2 lost its master, and then copied an empty dataset from it",
    "$2 与主节点断开，随后从它复制了空的数据集",
  ],
  copiedNewHistory: [
    "$1 lost its master, and then copied a new replication history from it",
    "$1 与主节点断开，随后从它复制了新的复制历史",
  ],
  copiedSlowly: ["$2 spent $1 on a full copy of its master", "$2 全量复制主节点用了 $1"],
  loadedSlowly: ["$2 took $1 to load the copy of its master", "$2 用了 $1 才载入主节点的数据副本"],
  saveUnfinished: [
    "$1 started again, and these logs show no end of its final save",
    "$1 重新启动了，而这些日志未显示其退出前的保存已完成",
  ],
  copyNotLoaded: ["$1 could not load the copy of its master", "$1 无法载入主节点的数据副本"],
  madeMaster: ["$1 was made a master", "$1 被提升为主节点"],
  manualFailed: ["The planned failover to $1 timed out", "切换到 $1 的计划内故障转移超时"],
  replacedByUnknown: [
    "$1 was replaced; these logs do not name the new master",
    "$1 已被接替；这些日志未给出新的主节点",
  ],
  backWithoutSlots: ["$1 failed, and came back without slots", "$1 失效后恢复，但已没有槽"],
  backAfterVote: [
    "$1 failed, and came back without slots after a vote for $2",
    "$1 失效；在 $2 获得选票之后，它恢复了，但已没有槽",
  ],
  gotVotes: [
    "$1 got at least one vote to replace its master; the outcome is not in these logs",
    "$1 获得了接替主节点的选票；这些日志中没有结果",
  ],
  wasRefused: ["$1 was refused a vote to replace its master", "$1 请求接替主节点的投票遭到拒绝"],
  gotMajority: [
    "$1 got a majority of the votes in term $2, where these logs end",
    "$1 在任期 $2 获得多数选票，日志到此结束",
  ],
  notPromoted: [
    "$1 tried to replace its master; these logs show no success",
    "$1 试图接替主节点；日志中没有成功的记录",
  ],
  stoppedAndNotPromoted: [
    "$1 failed and the cluster stopped serving; these logs show no success of its replica $2",
    "$1 失效，集群停止服务；日志中没有它的副本 $2 接管成功的记录",
  ],
  clusterStopped: ["The cluster state was fail on $1", "$1 上的集群状态为 fail"],
  masterNotReplaced: [
    "$1 failed and the cluster stopped serving; these logs show no election",
    "$1 失效，集群停止服务；日志中没有选举",
  ],
  failedThenServing: ["$1 failed; the cluster stopped serving and recovered", "$1 失效；集群停止服务，后来恢复"],
  replicaFailed: ["The replica $1 was marked as failed", "副本 $1 被判定失效"],
  nodeFailed: ["$1 was marked as failed", "$1 被判定失效"],
  manyFailed: ["$1 nodes were marked as failed at about the same time", "$1 个节点几乎同时被判定失效"],
  reelected: ["$1 was elected leader again", "$1 再次当选领导者"],
  electedLate: ["$1 had no leader for $2, and was then elected", "$1 有 $2 没有领导者，随后自己当选"],
  tookOverLate: ["$1 took over from $3, after $2 without a leader", "$1 在 $2 没有领导者之后接替了 $3"],
  tookOverFromRemoved: ["$1 took over from $2, which was removed from the cluster", "$2 被移出集群，$1 接替了它"],
  becameLeader: ["$1 was elected leader", "$1 当选领导者"],
  leaderLeft: ["$1 is no longer the leader", "$1 不再是领导者"],
  memberCutOff: ["$1 was without a leader for a while", "$1 一度没有领导者"],
  noLeaderNoMajority: ["$1 has no leader, and cannot reach a majority", "$1 没有领导者，也联系不上多数派"],
  noLeaderAfterElections: ["No leader on $1 after $2 elections", "经过 $2 次选举，$1 仍没有领导者"],
  noLeaderAtEnd: ["No leader on $1 when the logs end", "日志结束时，$1 没有领导者"],
  forcedNewCluster: ["$1 was restarted with --force-new-cluster", "$1 以 --force-new-cluster 重启"],
  noSpaceAlarm: ["The database exceeded its quota (NOSPACE)", "数据库超出配额（NOSPACE）"],
  corruptAlarm: ["etcd raised a CORRUPT alarm", "etcd 发出 CORRUPT 告警"],
  badCertificates: ["TLS connections failed on a certificate", "TLS 连接因证书问题而失败"],

  // What logs show.
  ordered: ["$1 received SENTINEL FAILOVER.", "$1 收到 SENTINEL FAILOVER 命令。"],
  consideredDown: ["$1 considered $2 down (+sdown).", "$1 认为 $2 已下线（+sdown）。"],
  quorumAgreed: ["A quorum agreed that $1 was down (+odown).", "认为 $1 已下线的哨兵达到法定人数（+odown）。"],
  voted: ["$1 voted for $2.", "$1 投票给 $2。"],
  votedInEpoch: ["$1 voted for $2 in epoch $3.", "$1 在纪元 $3 投票给 $2。"],
  ledFailover: ["$1 led the failover.", "$1 主持故障转移。"],
  selected: ["The replica $1 was selected.", "选中了副本 $1。"],
  abortNotElected: [
    "Attempts that ended because the sentinel was not elected: $1.",
    "因哨兵未能当选而中止的尝试：$1 次。",
  ],
  abortNoReplica: ["Attempts that found no fit replica: $1.", "找不到合适副本的尝试：$1 次。"],
  abortPromotion: [
    "Attempts in which the selected replica did not become a master in time: $1.",
    "选中的副本没有及时成为主节点的尝试：$1 次。",
  ],
  abortOther: ["Attempts that were aborted with $2: $1.", "因 $2 而中止的尝试：$1 次。"],
  becameMaster: ["$1 became the master.", "$1 成为主节点。"],
  promotedBy: ["$1 became the master, on a command from $2.", "$1 按 $2 的命令成为主节点。"],
  untilPromotion: [
    "$1 passed from the first line of this incident to the promotion.",
    "从这次故障的第一行日志到提升完成，用时 $1。",
  ],
  sinceLinkLoss: [
    "$1 passed from the replica's loss of its master to the promotion.",
    "从副本与主节点断开到提升完成，用时 $1。",
  ],
  convertedOldMaster: [
    "$1 still had the role of master, and was told to become a replica.",
    "$1 仍是主节点角色，被要求成为副本。",
  ],
  reachableAgain: ["$1 was reachable again.", "重新联系上了 $1。"],
  backAsReplica: ["$1 was reachable again, as a replica.", "重新联系上了 $1，此时它是副本。"],
  untilRecovery: ["It was considered down for $1.", "它被认为下线的时间为 $1。"],
  replicasDown: ["Replicas that were considered down at some time: $1.", "曾被认为下线的副本：$1。"],
  sentinelsAbsent: [
    "When this began, $1 could not reach these sentinels: $2.",
    "故障开始时，$1 联系不上这些哨兵：$2。",
  ],
  cannotReach: ["$1 could not reach $2.", "$1 联系不上 $2。"],
  sawRestart: ["$1 saw that $2 had restarted (+reboot).", "$1 发现 $2 已重启（+reboot）。"],
  fullCopy: [
    "$1 lost the connection, and then made a full copy of its master.",
    "$1 断开连接，随后从主节点做了全量复制。",
  ],
  noKeys: ["$1 loaded 0 keys.", "$1 载入了 0 个键。"],
  flushed: ["$1 deleted its data to make room for the copy.", "$1 为载入副本清空了自己的数据。"],
  loadFailed: ["$1 failed to load the copy.", "$1 载入副本失败。"],
  loadedLater: ["$1 loaded a later copy.", "$1 后来成功载入了另一份副本。"],
  manualRequested: ["CLUSTER FAILOVER was requested.", "收到 CLUSTER FAILOVER 命令。"],
  forcedRequested: [
    "$1 received a failover request with FORCE or TAKEOVER, which does not wait for replication.",
    "$1 收到 FORCE 或 TAKEOVER 方式的故障转移请求，不会等待复制完成。",
  ],
  markedFailed: [
    "A majority of the masters could not reach $1, and it was marked as failed.",
    "多数主节点联系不上 $1，它被判定失效。",
  ],
  manyMarked: ["Marked as failed: $1.", "被判定失效：$1。"],
  stillMarked: [
    "Marked as failed by about this time, and not cleared: $1.",
    "到这个时间前后已被判定失效且尚未恢复：$1。",
  ],
  stoppedServing: ["The cluster state became fail on $1.", "$1 上的集群状态变为 fail。"],
  inMinority: ["$1 could not reach a majority of the masters.", "$1 联系不上多数主节点。"],
  askedForVotes: ["Elections that $1 started: at least $2.", "$1 至少发起了 $2 次选举。"],
  refusedVote: ["$1 refused to vote: $2", "$1 拒绝投票：$2"],
  refusedCandidates: ["$1 refused to vote for $2.", "$1 拒绝投票给 $2。"],
  votesCounted: [
    "At its last count, $1 had $2 of the $3 votes that it needed.",
    "最后一次统计时，$1 得到 $2 票，而它需要 $3 票。",
  ],
  unableToFailOver: ["$1 could not take over: $2", "$1 无法接管：$2"],
  manualTimedOut: ["The manual failover timed out.", "手动故障转移超时。"],
  servingAgain: ["The cluster state became ok on $1.", "$1 上的集群状态恢复为 ok。"],
  refusedCommands: ["The state was fail for $1 on $2.", "$2 上的 fail 状态持续了 $1。"],
  caughtUp: [
    "$1 processed the whole replication stream of the paused master.",
    "$1 处理完了已暂停的主节点的全部复制流。",
  ],
  steppedDown: [
    "$1 stepped down as leader, because no majority answered it.",
    "$1 得不到多数派的回应，不再担任领导者。",
  ],
  steppedDownUnreached: [
    "$1 stepped down because no majority answered it: it could not reach $2.",
    "$1 因得不到多数派的回应而卸任：它联系不上 $2。",
  ],
  steppedDownTransfer: ["$1 stepped down to hand leadership to $2.", "$1 为把领导权移交给 $2 而卸任。"],
  steppedDownVote: [
    "$1 stepped down because $2 asked for votes in the higher term $3.",
    "$1 卸任，因为 $2 在更高的任期 $3 请求投票。",
  ],
  steppedDownReplaced: [
    "$1 stepped down because $2 already led the higher term $3.",
    "$1 卸任，因为 $2 已是更高任期 $3 的领导者。",
  ],
  steppedDownAnswer: [
    "$1 stepped down because $2 answered with the higher term $3 ($4).",
    "$1 卸任，因为 $2 的回复带有更高的任期 $3（$4）。",
  ],
  steppedDownRemoved: [
    "$1 stopped leading because it was removed from the cluster.",
    "$1 因被移出集群而不再担任领导者。",
  ],
  lostLeader: ["$1 lost the leader $2.", "$1 失去了领导者 $2。"],
  startedElections: ["Elections that $1 started: at least $2.", "$1 至少发起了 $2 次选举。"],
  splitVote: [
    "Several members were candidates in the same term, which splits the vote: $1.",
    "同一任期有多个候选者，选票被分散：$1。",
  ],
  refusedVotes: ["$1 rejected or ignored at least one request for a vote.", "$1 拒绝或忽略了投票请求。"],
  transferred: [
    "Leadership was handed to $1, as on move-leader or a clean shutdown.",
    "领导权被移交给 $1，move-leader 或正常关闭时会这样。",
  ],
  electedInTerm: ["$1 became the leader of term $2.", "$1 成为任期 $2 的领导者。"],
  sinceUnreached: [
    "$1 passed from the first failure to reach $2 to the election.",
    "从首次联系不上 $2 到选举完成，用时 $1。",
  ],
  leaderless: ["$2 knew no leader for $1.", "$2 有 $1 没有领导者。"],
  leaderlessToEnd: [
    "The elections go on for $1, up to the last of these lines.",
    "选举持续了 $1，直到这些日志的最后一行。",
  ],
  followsAgain: ["$1 then followed $2.", "$1 随后跟随 $2。"],
  forcedRestart: ["$1 was forced to restart as a cluster of one member.", "$1 被强制以单成员集群重启。"],
  forcedAtIndex: [
    "$1 was forced to restart as a cluster of one member, at commit index $2.",
    "$1 被强制以单成员集群重启，提交索引为 $2。",
  ],
  quotaLogged: ["$1 logged that the quota was exceeded.", "$1 记录了配额超限。"],
  corruptLogged: ["$1 logged the alarm.", "$1 记录了这个告警。"],
  alarmCleared: ["The alarm was disarmed after $1.", "告警在 $1 后解除。"],
  recovered: ["$1 later logged a recovery.", "$1 后来记录了恢复。"],
  tlsError: ["$1 logged: $2", "$1 记录了：$2"],

  // Inferences.
  likelyCause: [
    "The event in the heading is the likely cause: its server and its time fit this incident.",
    "标题中的事件很可能就是原因：它的服务器和时间都与这次故障吻合。",
  ],
  cannotLeadFailover: [
    "Unless it knows more sentinels than these, $1 has no majority, and cannot lead a failover.",
    "除非还认识其他哨兵，否则 $1 得不到多数票，无法主持故障转移。",
  ],
  discardedWrites: [
    "Any writes that $1 accepted after the promotion were discarded when it copied the new master.",
    "$1 在提升之后接收的写入（如果有），在它复制新主节点时被丢弃。",
  ],
  severalPromoted: [
    "More than one replica was promoted, so there may have been two masters.",
    "不止一个副本被提升，因此可能同时存在过两个主节点。",
  ],
  promotionRefused: [
    "The replica was unreachable, or it rejected the sentinel's transaction with REPLICAOF NO ONE.",
    "副本联系不上，或者拒绝了哨兵包含 REPLICAOF NO ONE 的事务。",
  ],
  noMajority: [
    "No majority: $1 of the $2 known voters could not be reached, and an election needs $3.",
    "没有多数派：已知的 $2 个投票者中有 $1 个联系不上，而选举需要 $3 票。",
  ],
  tooFewVotes: [
    "The sentinel had not counted enough votes when its time ran out. It needs both the quorum and a majority of all sentinels that it has ever seen, within failover-timeout and at most 10 s.",
    "时间用尽时，这个哨兵统计到的票数还不够。它必须在 failover-timeout（最长 10 秒）内，既达到法定人数，也得到它见过的所有哨兵中的多数票。",
  ],
  othersSilent: [
    "The logs of $1 have no such line. If they cover this time, the fault is probably in the connection or password of $2.",
    "$1 的日志中没有这样的记录。如果它们涵盖这段时间，问题很可能出在 $2 的连接或密码上。",
  ],
  probablyRestarted: [
    "A history that starts at offset 0 suggests that the master restarted.",
    "历史从偏移量 0 开始，说明主节点很可能重启过。",
  ],
  allKeysGone: [
    "The master had no keys, and the copy replaced the replica's data. Any keys from before are gone from both.",
    "主节点没有任何键，副本的数据也被这次复制覆盖。之前的键（如果有）在两者上都不存在了。",
  ],
  noReadsWhileLoading: [
    "While a replica deletes and loads data, its clients wait or get LOADING.",
    "副本清空和载入数据期间，其客户端会等待或收到 LOADING。",
  ],
  unsavedWrites: [
    "If the process was killed during that save and has no AOF, it lacks the writes since the save before.",
    "如果进程在保存期间被终止且没有 AOF，它将缺少上一次保存之后的写入。",
  ],
  leftEmpty: [
    "$1 has none of its earlier keys in memory until a copy succeeds.",
    "在某次复制成功之前，$1 的内存中没有任何原有的键。",
  ],
  commonCause: [
    "So many failures at once suggest one cause, such as a host, the network or a stall.",
    "这么多节点同时失效，很可能有同一个原因，例如主机、网络或卡顿。",
  ],
  matchedByTime: [
    "$1 is taken to have replaced $2, the only node whose failure fits the time of the election.",
    "推断 $1 接替的是 $2，因为只有它失效的时间与这次选举吻合。",
  ],
  plannedKeptWrites: [
    "The replica had caught up, so the switch should have lost no acknowledged write.",
    "副本已经追上主节点，因此这次切换应当没有丢失已确认的写入。",
  ],
  manualNeedsMaster: [
    "A replica has five seconds to catch up and to win its election.",
    "副本必须在五秒内追上主节点并赢得选举。",
  ],
  minorityOrUncovered: [
    "Either a majority of the masters was unreachable, so that no failover was possible, or slots had no working owner.",
    "要么多数主节点联系不上，无法进行故障转移；要么有槽没有正常工作的主节点。",
  ],
  wasMaster: [
    "$1 was a master with slots, because the cluster stopped when it was marked.",
    "$1 被判定失效时集群停止服务，所以它是负责槽的主节点。",
  ],
  wasReplica: [
    "$1 last logged as a replica, so its failure alone stops no service.",
    "$1 最后一次记录日志时是副本，因此仅它失效不会中断服务。",
  ],
  stayedOk: [
    "No node logged the state fail at that moment. $1 may have had no slots, or cluster-require-full-coverage is off.",
    "当时没有节点记录 fail 状态。可能 $1 没有槽，也可能关闭了 cluster-require-full-coverage。",
  ],
  noStopLogged: [
    "No node logged the state fail at that moment. $1 may have had no slots, the cluster may have been down already, or cluster-require-full-coverage is off.",
    "当时没有节点记录 fail 状态。可能 $1 没有槽，可能集群此前已经停止服务，也可能关闭了 cluster-require-full-coverage。",
  ],
  electionKeepsWrites: [
    "Raft elects only a member that has all committed writes, so this election should have lost none of them.",
    "Raft 只会选出拥有全部已提交写入的成员，因此这次选举应当没有丢失它们。",
  ],
  noNewElection: [
    "No election was won in that time, so probably only $1 was cut off or slow.",
    "这段时间没有新的选举成功，因此很可能只是 $1 被隔离或太慢。",
  ],
  certificatesBlockVotes: [
    "Certificate errors at the same time probably keep the members from voting.",
    "同一时间的证书错误很可能导致成员无法投票。",
  ],
  noWritesWithoutLeader: [
    "Without a leader, writes and linearizable reads fail on $1.",
    "没有领导者时，$1 上的写入和线性一致读都会失败。",
  ],
  othersKeepLeader: [
    "The logs of $1 go on without such lines, so those members may have a leader.",
    "$1 的日志此后没有这样的记录，它们可能仍有领导者。",
  ],
  forcedLosesWrites: [
    "Writes that $1 did not know to be committed are gone, even if clients saw them succeed.",
    "$1 不知道已提交的写入都已丢失，即使客户端得到过成功的回复。",
  ],
  quotaRefuses: [
    "Until the alarm is disarmed, all members refuse puts and lease grants. Reads and deletes still work.",
    "告警解除之前，所有成员都拒绝 put 和租约申请。读取和删除不受影响。",
  ],
  corruptRefuses: [
    "The members' data differ. Until the alarm is disarmed, they refuse reads and writes of keys.",
    "成员之间的数据不一致。告警解除之前，它们拒绝读写键。",
  ],
  peersCannotTalk: [
    "Members that reject each other's certificates can neither vote nor replicate.",
    "互不认可证书的成员之间无法投票，也无法复制。",
  ],

  // What logs cannot tell.
  beginsLate: ["How it began: the first detection is not in these logs.", "故障如何开始：这些日志中没有最初的发现。"],
  outcomeMissing: ["Whether a replica was promoted.", "是否有副本被提升。"],
  laterUnknown: ["What happened after the last line.", "最后一行之后发生了什么。"],
  crashOrCut: [
    "Whether $1 crashed, stalled or was cut off. That began up to one timeout before it was noticed.",
    "$1 是崩溃、卡顿还是被隔离。故障最多比被发现时早一个超时周期。",
  ],
  stalledOrCut: [
    "Why $1 missed the election: it may have stalled or been cut off.",
    "$1 为何错过了选举：它可能卡顿或被隔离。",
  ],
  whichSilent: ["Which members did not answer.", "哪些成员没有回应。"],
  copyUnknown: [
    "Whether $1 has copied the new master. These logs show no finished copy.",
    "$1 是否已复制新主节点。这些日志中没有复制完成的记录。",
  ],
  writesUnknown: [
    "Whether writes were lost. Writes that had not reached $1 are gone, and logs do not count them.",
    "是否丢失了写入。尚未到达 $1 的写入会丢失，而日志不记录其数量。",
  ],
  plannedWritesUnknown: [
    "Whether writes were lost. Unless it is COORDINATED, this command does not pause the old master, whose last writes may not reach $1.",
    "是否丢失了写入。除非使用 COORDINATED，这条命令不会暂停旧主节点，它最后的写入可能到不了 $1。",
  ],
  whyUnfit: [
    "Why: a replica is skipped if it is down, has priority 0, or has been disconnected from its master for too long.",
    "具体原因：副本下线、优先级为 0 或与主节点断开太久，都会被跳过。",
  ],
  whyPromoted: ["Why it was promoted.", "它为何被提升。"],
  otherSide: [
    "Whether the others were down, or only cut off and still working together.",
    "其他节点是已宕机，还是只是被隔开、彼此仍在正常工作。",
  ],
  clientsUnknown: ["Which requests of clients failed, and for how long.", "客户端的哪些请求失败了，持续了多久。"],
  reallyDown: [
    "Whether $1 was really down. It may have served clients all the time.",
    "$1 是否真的下线。它可能一直在正常服务。",
  ],
  keysBefore: ["How many keys there were before.", "之前有多少个键。"],
  dataAfterRestart: [
    "Which data the master loaded from its disk. Writes since its last save may be gone.",
    "主节点从磁盘载入了哪些数据。上次保存之后的写入可能已丢失。",
  ],
  oldMasterUnknown: ["Which master it replaced.", "它接替的是哪个主节点。"],
  candidateLogMissing: [
    "Whether $1 won. No log here is known to be its own.",
    "$1 是否当选。这里没有已知属于它的日志。",
  ],
  noElectionLogged: [
    "Whether $1 had a replica that could take over. None logs an attempt here.",
    "$1 是否有可以接替的副本。这些日志中没有副本尝试接管。",
  ],
  forcedUnknown: [
    "Which writes those are, and how long the cluster was down before.",
    "具体是哪些写入，以及此前集群停了多久。",
  ],
  whoConnected: ["Whether the other end was a member or a client.", "对端是成员还是客户端。"],

  // What to check next.
  checkOldServer: [
    "Read the failed server's own log, and its host's: a crash, the OOM killer, a restart or an eviction.",
    "查看故障服务器及其主机的日志：崩溃、OOM killer、重启或驱逐。",
  ],
  checkTrigger: [
    "Open the earlier lines and the other servers' logs, to see whether this was requested or followed a failure.",
    "打开更早的日志和其他服务器的日志，确认这是人为发起的，还是由故障引起的。",
  ],
  checkWrites: [
    "Compare the last writes of your clients with the new master. WAIT and min-replicas-to-write reduce such losses.",
    "把客户端最后的写入与新主节点对比。WAIT 和 min-replicas-to-write 可以减少这类丢失。",
  ],
  checkReplicas: [
    "Run SENTINEL REPLICAS, and look at flags, slave-priority and master-link-down-time.",
    "运行 SENTINEL REPLICAS，查看 flags、slave-priority 和 master-link-down-time。",
  ],
  checkPromotion: [
    "Check that the replica lets sentinels run MULTI, SLAVEOF, CONFIG and CLIENT: look for rename-command and ACL rules.",
    "确认副本允许哨兵执行 MULTI、SLAVEOF、CONFIG 和 CLIENT：检查 rename-command 和 ACL 规则。",
  ],
  checkSentinels: [
    "Run SENTINEL CKQUORUM. Sentinels that are gone still count until SENTINEL RESET.",
    "运行 SENTINEL CKQUORUM。已不存在的哨兵在 SENTINEL RESET 之前仍被计入。",
  ],
  checkSentinelPort: [
    "Check that the other sentinels run, and that their port (26379 by default) is open. Then check bind, protected-mode, announce-ip and their passwords.",
    "确认其他哨兵在运行，且端口（默认 26379）已开放。再检查 bind、protected-mode、announce-ip 和它们的密码。",
  ],
  checkTimeout: [
    "If the sentinel had the votes, or gave up before they arrived, check failover-timeout, its clock, and duplicates in SENTINEL SENTINELS.",
    "如果哨兵已得到足够的选票，或在选票到达前就已放弃，请检查 failover-timeout、它的时钟，以及 SENTINEL SENTINELS 中是否有重复项。",
  ],
  checkOtherSentinels: ["Open the logs of all sentinels together.", "同时打开所有哨兵的日志。"],
  checkSentinelAuth: [
    "From that sentinel's host, PING the master with its auth-user and auth-pass.",
    "在那个哨兵的主机上，用它的 auth-user 和 auth-pass 向主节点发送 PING。",
  ],
  checkLatency: [
    "Look for slow commands in SLOWLOG, and compare them with down-after-milliseconds.",
    "在 SLOWLOG 中查找慢命令，并与 down-after-milliseconds 比较。",
  ],
  checkPersistence: [
    "Check save and appendonly. A master without persistence must not restart automatically.",
    "检查 save 和 appendonly。没有持久化的主节点不应自动重启。",
  ],
  checkLoading: [
    "Check the replica's free memory and swap. A larger repl-backlog-size makes full copies rarer.",
    "检查副本的可用内存和交换空间。增大 repl-backlog-size 可减少全量复制。",
  ],
  checkStopTimeout: [
    "Give the shutdown more time than a save takes, with TimeoutStopSec or terminationGracePeriodSeconds.",
    "用 TimeoutStopSec 或 terminationGracePeriodSeconds 为关闭留出比一次保存更长的时间。",
  ],
  checkCopy: [
    "Check that the master in INFO replication is yours, and that the replica has its version and modules.",
    "确认 INFO replication 中的主节点确实是你的，且副本的版本和模块与它一致。",
  ],
  checkManual: [
    "Check the replica's link and lag in INFO replication. If the master is down, CLUSTER FAILOVER needs FORCE.",
    "在 INFO replication 中检查副本的连接和延迟。主节点已下线时，CLUSTER FAILOVER 需要加 FORCE。",
  ],
  checkOtherNodes: [
    "Open the logs of the master's replicas too. CLUSTER NODES shows whether it has any.",
    "同时打开该主节点各副本的日志。CLUSTER NODES 可以看出它是否有副本。",
  ],
  checkValidity: [
    "Check cluster-replica-validity-factor, and whether the replica ever finished a sync.",
    "检查 cluster-replica-validity-factor，以及副本是否完成过同步。",
  ],
  checkMasters: [
    "Run CLUSTER NODES, and count the masters flagged fail? or fail. A failover needs a majority of the masters.",
    "运行 CLUSTER NODES，统计带 fail? 或 fail 标记的主节点。故障转移需要多数主节点。",
  ],
  checkEtcdDisk: [
    "Look at the metrics etcd_disk_wal_fsync_duration_seconds and etcd_network_peer_round_trip_time_seconds.",
    "查看指标 etcd_disk_wal_fsync_duration_seconds 和 etcd_network_peer_round_trip_time_seconds。",
  ],
  checkPeers: [
    "Check that each member runs, and that its peer URL is reachable from the others.",
    "确认每个成员都在运行，且其他成员能访问它的 peer URL。",
  ],
  checkVoters: [
    "Read the logs of the members that refused. A member refuses if it has voted for another, or if the candidate's log is behind its own.",
    "查看拒绝投票的成员的日志。已投票给其他成员，或候选者的日志比自己的旧时，成员会拒绝投票。",
  ],
  checkCandidate: [
    "Read the candidate's log: it either missed heartbeats, or was told to take over (MsgTimeoutNow).",
    "查看候选者的日志：它要么没有收到心跳，要么被要求接管（MsgTimeoutNow）。",
  ],
  checkPreVote: [
    "Read the log of the member with the higher term. If it held elections while it was cut off, set --pre-vote on all members, which is the default from etcd 3.5.",
    "查看任期更高的成员的日志。如果它在被隔离期间发起过选举，请在所有成员上设置 --pre-vote（etcd 3.5 起默认开启）。",
  ],
  checkQuorum: [
    "Bring members back until a majority runs. Restoring a snapshot or forcing a new cluster can lose writes.",
    "恢复成员，直到多数派在运行。从快照恢复或强制新建集群都可能丢失写入。",
  ],
  checkForced: [
    "Keep the old members' data directories, and compare their revisions with this one. Remove the flag before the next start.",
    "保留旧成员的数据目录，把它们的修订号与这个成员比较。下次启动前去掉这个参数。",
  ],
  checkQuota: [
    "Run etcdctl compact, defrag on each member, and alarm disarm. Then check auto-compaction and --quota-backend-bytes.",
    "运行 etcdctl compact，在每个成员上 defrag，再 alarm disarm。然后检查自动压缩和 --quota-backend-bytes。",
  ],
  checkCorrupt: [
    "Compare the members with etcdctl endpoint hashkv --cluster, and replace the one that differs.",
    "用 etcdctl endpoint hashkv --cluster 比较各成员，替换不一致的那个。",
  ],
  checkCertificates: [
    "Check each certificate's expiry, its CA, and that its subject alternative names include the address in the URL.",
    "检查每张证书的有效期和 CA，以及其 SAN 是否包含 URL 中的地址。",
  ],
} as const satisfies Record<string, Sentence>;

export type MessageKey = keyof typeof MESSAGES;
export type Message = MessageKey | Sentence;

/** A sentence that is not yet in a language. */
export type Text = (language: Language) => string;

export function text(message: Message, ...args: readonly (string | number)[]): Text {
  const sentence = typeof message === "string" ? MESSAGES[message] : message;
  return (language) =>
    sentence[language === "en" ? 0 : 1].replace(/\$(\d)/g, (_, position: string) => String(args[Number(position) - 1]));
}
