/** Notes on etcd's elections, and on requests that wait for Raft. */
import type { Note } from "./note.js";

export const ETCD_RAFT = {
  // stepLeader
  steppedDown: {
    match: /stepped down to follower since quorum is not active/,
    severity: "failure",
    title: ["A leader stepped down without a quorum", "领导者因缺少多数派而卸任"],
    meaning: [
      "A leader logs this when it has not heard from a majority for an election timeout. The others may be down or stalled, or the leader itself may be cut off.",
      "在一个选举超时内没有收到多数派的消息时，领导者会记录这一行。可能是其他成员宕机或卡顿，也可能是领导者自己被隔离。",
    ],
    check: [
      "Check that each member runs, and that its peer URL is reachable from the others.",
      "确认每个成员都在运行，且其他成员能访问它的 peer URL。",
    ],
  },
  // raftNode.processMessages
  lateHeartbeat: {
    match: /heartbeat on time|^server is likely overloaded/,
    severity: "failure",
    title: ["A leader sent heartbeats late", "领导者没能按时发送心跳"],
    meaning: [
      "A leader logs this when more than two intervals pass between its heartbeats to a member. Possible causes are a slow disk, a busy CPU and a paused process, and etcd cannot tell them apart. Followers can start an election if a delay exceeds their election timeout.",
      "发给某个成员的两次心跳相隔超过两个周期时，领导者会记录这一行。可能的原因有磁盘缓慢、CPU 繁忙和进程被暂停，etcd 无法区分它们。延迟超过选举超时，跟随者就可能发起选举。",
    ],
    check: [
      "Check the leader's disk and CPU, then --heartbeat-interval and --election-timeout.",
      "检查领导者的磁盘和 CPU，再检查 --heartbeat-interval 和 --election-timeout。",
    ],
  },
  // EtcdServer.publish and publishV3
  notPublished: {
    match: /^failed to publish local member|^publish error/,
    severity: "failure",
    title: ["A starting member could not announce itself", "正在启动的成员未能发布自己的信息"],
    meaning: [
      "A member logs this when its first write through Raft does not complete, and serves no clients until it does. That is routine while it waits for a majority to start.",
      "成员通过 Raft 的第一次写入没有完成时会记录这一行，完成之前不为客户端提供服务。等待多数成员启动期间这是正常的。",
    ],
    check: [
      "Check that a majority runs, and that this member and the leader reach each other's peer URLs.",
      "确认多数成员在运行，且该成员与领导者能访问彼此的 peer URL。",
    ],
  },
  // raft.Step
  higherTerm: {
    match: /received a Msg(?:App|Heartbeat)Resp message with higher term/,
    severity: "symptom",
    title: ["A reply had a higher term", "回复带有更高的任期"],
    meaning: [
      "A member logs this, and becomes a follower, when a peer answers with a higher term. A newer leader may exist, or the peer may have raised its term in elections while it was cut off.",
      "对端的回复带有更高的任期时，成员会记录这一行并成为跟随者。可能已经有了更新的领导者，也可能是对端在被隔离期间因选举而提高了任期。",
    ],
    check: [
      "Read the log of the member with the higher term. If it held elections while it was cut off, set --pre-vote on all members, which is the default from etcd 3.5.",
      "查看任期更高的成员的日志。如果它在被隔离期间发起过选举，请在所有成员上设置 --pre-vote（etcd 3.5 起默认开启）。",
    ],
  },
  // raft.Step
  lowerTerm: {
    match: /\] ignored a Msg(?:App|Heartbeat) message with lower term/,
    severity: "symptom",
    title: ["A member ignored a leader of an earlier term", "某个成员忽略了较早任期的领导者"],
    meaning: [
      "A member logs this when a leader's message has a lower term than its own. A few late messages are routine after an election. It repeats if the member has raised its term while that leader cannot hear it.",
      "领导者消息中的任期低于成员自己的任期时，成员会记录这一行。选举之后有几条迟到的消息是正常的。如果成员提高了任期，而那个领导者收不到它的消息，这一行会反复出现。",
    ],
    check: [
      "If it repeats, check the connections between the two in both directions, and set --pre-vote on all members.",
      "如果反复出现，请检查两者之间两个方向的连接，并在所有成员上设置 --pre-vote。",
    ],
  },
  // stepLeader and stepFollower
  transfer: {
    match: /\] (?:starts to transfer leadership to|received MsgTimeoutNow from)/,
    severity: "symptom",
    title: ["A transfer of leadership began", "开始移交领导权"],
    meaning: [
      "Members log this on etcdctl move-leader, and when a leader stops cleanly. It is routine in maintenance.",
      "执行 etcdctl move-leader 或领导者正常停止时，成员会记录这一行。这是维护中的常规操作。",
    ],
    check: [
      "If you did not plan it, look for a signal in the old leader's log.",
      "如果不在计划内，请在旧领导者的日志中查找信号。",
    ],
  },
  // stepFollower, stepCandidate, the health endpoint, and the error ErrNoLeader
  noLeader: {
    match: / no leader at term \d+; dropping|\/health (?:false|error); no leader|etcdserver: no leader/,
    severity: "symptom",
    title: ["A member knew no leader for a request", "成员处理请求时没有领导者"],
    meaning: [
      "etcd logs this when a request or a health check arrives while the member knows no leader. That is brief in an election, and lasts while the member cannot reach a majority.",
      "请求或健康检查到达时，如果成员不知道领导者是谁，etcd 会记录这一行。选举期间这只是暂时的；成员联系不上多数派时则会持续。",
    ],
    check: [
      "Check that a majority of the members runs, and that they reach each other's peer URLs.",
      "确认多数成员在运行，且能互相访问 peer URL。",
    ],
  },
  // raft.hup
  election: {
    match: /^[0-9a-f]+ is starting a new election at term/,
    severity: "symptom",
    title: ["A member started an election", "成员发起了选举"],
    meaning: [
      "A member logs this when it has heard from no leader for an election timeout, or when leadership is handed to it. A few are routine at a start or a restart. It repeats while the member gets no majority.",
      "在一个选举超时内没有收到领导者的消息，或领导权被移交给自己时，成员会记录这一行。启动或重启时出现几次是正常的。得不到多数票时，它会反复出现。",
    ],
    check: [
      "If it repeats, check that a majority of the members runs, and that they reach each other's peer URLs.",
      "如果反复出现，请确认多数成员在运行，且能互相访问 peer URL。",
    ],
  },
  // node.run
  lostLeader: {
    match: /^raft\.node: \S+ (?:lost leader|changed leader from)/,
    severity: "symptom",
    title: ["A member lost or changed its leader", "成员失去或更换了领导者"],
    meaning: [
      "A member logs this when it starts an election, steps down, or learns of a higher term. That follows a failure of the leader or of the network, and also a planned transfer or restart.",
      "发起选举、卸任或得知更高的任期时，成员会记录这一行。领导者或网络故障之后如此，计划内的移交或重启之后也是如此。",
    ],
    check: [
      "Read the old leader's log at this time. If leaders change often, look at etcd_disk_wal_fsync_duration_seconds and etcd_network_peer_round_trip_time_seconds.",
      "查看旧领导者同一时间的日志。如果领导者频繁更换，请查看 etcd_disk_wal_fsync_duration_seconds 和 etcd_network_peer_round_trip_time_seconds。",
    ],
  },
  // warnOfExpensiveGenericRequest, logExpensiveRequestStats and requestCurrentIndex. "request stats" is also a debug
  // line for fast requests.
  slowRequests: {
    match:
      /request took too long|request .* took too long \(|entries took too long|^waiting for ReadIndex response took too long|^request stats time spent=[\dm.]*\ds/,
    severity: "symptom",
    title: ["A request was slow", "请求很慢"],
    meaning: [
      "etcd logs this when a request exceeds a threshold, by default 100 ms to apply it. A few such lines are common. Possible causes are a slow disk, a busy CPU, a large range, and a wait for a leader.",
      "请求耗时超过阈值（应用请求默认为 100 毫秒）时，etcd 会记录这一行。偶尔出现很常见。可能的原因有磁盘缓慢、CPU 繁忙、范围过大，以及等待领导者。",
    ],
    check: [
      "Check the disk with etcd_disk_backend_commit_duration_seconds, then the CPU, the network and large range requests.",
      "用 etcd_disk_backend_commit_duration_seconds 检查磁盘，再检查 CPU、网络和大范围的 range 请求。",
    ],
  },
  // requestCurrentIndex, the errors ErrTimeout and its variants, and Go's context
  timeout: {
    match: /request timed out|timed out waiting for read index|context deadline exceeded/,
    severity: "symptom",
    title: ["A request timed out", "请求超时"],
    meaning: [
      "Any Go program, such as etcd or its clients, can log this when a request does not finish by its deadline. If the request was to etcd, there may be no leader or no majority, a member may be slow or unreachable, or the deadline may be short. A write that timed out may still be applied.",
      "请求没有在期限内完成时，etcd 及其客户端等任何 Go 程序都可能记录这一行。如果请求是发给 etcd 的，可能没有领导者或多数派，可能某个成员缓慢或联系不上，也可能期限太短。超时的写入仍可能生效。",
    ],
    check: [
      "If the request was to etcd, run etcdctl endpoint status on each member. Without a leader, check that a majority runs and is reachable. With one, check the disks.",
      "如果请求是发给 etcd 的，对每个成员运行 etcdctl endpoint status。没有领导者时，确认多数派在运行且可以访问；有领导者时，检查磁盘。",
    ],
  },
} as const satisfies Record<string, Note>;
