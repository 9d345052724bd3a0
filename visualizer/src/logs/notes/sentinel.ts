/** Notes on the events of Sentinel. The functions are in `sentinel.c`. */
import type { Note } from "./note.js";

export const SENTINEL = {
  // sentinelRefreshInstanceInfo
  ownReplica: {
    match: /^\+convert-to-slave \w+ \S+ (?<own>\S+ \d+) @ \S+ \k<own>$/,
    severity: "fault",
    title: ["A sentinel told a master to replicate its own address", "哨兵让主节点复制它自己的地址"],
    meaning: [
      "A sentinel logs this when it lists the master's address among the replicas too, and sends REPLICAOF there. A server that replicates itself refuses writes by default.",
      "哨兵把主节点的地址也列为副本，并向它发送 REPLICAOF 时，会记录这一行。复制自己的服务器默认会拒绝写入。",
    ],
    check: [
      "Find why the master is listed among its replicas: known-replica in the sentinel's file, NAT or replica-announce-ip. Then run SENTINEL RESET, and REPLICAOF NO ONE on the master.",
      "查明主节点为何出现在自己的副本列表中：哨兵配置文件里的 known-replica、NAT 或 replica-announce-ip。然后运行 SENTINEL RESET，并在主节点上运行 REPLICAOF NO ONE。",
    ],
  },
  // sentinelFailoverSelectSlave, with the rules of sentinelSelectSlave
  noFitReplica: {
    match: /^-failover-abort-no-good-slave/,
    severity: "failure",
    title: ["A failover found no replica to promote", "故障转移找不到可提升的副本"],
    meaning: [
      "A sentinel logs this when it knows no replica, or skips them all. It skips one that is down, has not answered lately, has priority 0, or has been disconnected from its master for too long.",
      "哨兵不知道任何副本，或跳过了所有副本时，会记录这一行。已下线、最近没有响应、优先级为 0 或与主节点断开太久的副本都会被跳过。",
    ],
    check: [
      "Run SENTINEL REPLICAS, and look at flags, slave-priority and master-link-down-time.",
      "运行 SENTINEL REPLICAS，查看 flags、slave-priority 和 master-link-down-time。",
    ],
  },
  // sentinelFailoverSendSlaveOfNoOne and sentinelFailoverWaitPromotion
  promotionTimedOut: {
    match: /^-failover-abort-slave-timeout/,
    severity: "failure",
    title: ["A sentinel did not see its promotion succeed in time", "哨兵没有及时看到提升成功"],
    meaning: [
      "A sentinel logs this when it has not seen the selected replica report the role of master within failover-timeout. Possible causes are a lost connection, a refused command, and another sentinel or script that undid the promotion.",
      "在 failover-timeout 内没有看到选中的副本报告主节点角色时，哨兵会记录这一行。可能的原因有连接中断、命令被拒绝，以及其他哨兵或脚本撤销了提升。",
    ],
    check: [
      "Look for MASTER MODE in the replica's log, and for +convert-to-slave in other sentinels' logs. Check that rename-command and ACL rules let sentinels run MULTI, SLAVEOF, CONFIG and CLIENT.",
      "在副本的日志中查找 MASTER MODE，在其他哨兵的日志中查找 +convert-to-slave。确认 rename-command 和 ACL 规则允许哨兵执行 MULTI、SLAVEOF、CONFIG 和 CLIENT。",
    ],
  },
  // sentinelFailoverWaitStart
  notElected: {
    match: /^-failover-abort-not-elected/,
    severity: "failure",
    title: ["A sentinel was not elected to lead a failover", "哨兵未能当选故障转移的主持者"],
    meaning: [
      "A sentinel logs this when it has not won its election in time. It needs both the quorum and a majority of all sentinels that it knows. Others may be unreachable, the vote may be split, or another sentinel may have won.",
      "没能及时赢得选举时，哨兵会记录这一行。它既要达到法定人数，也要得到它所知的全部哨兵中的多数票。可能是其他哨兵联系不上、选票被分散，或另一个哨兵已经当选。",
    ],
    check: [
      "Run SENTINEL CKQUORUM. Sentinels that are gone still count until SENTINEL RESET.",
      "运行 SENTINEL CKQUORUM。已不存在的哨兵在 SENTINEL RESET 之前仍被计入。",
    ],
  },
  // sentinelCheckTiltCondition and sentinelHandleRedisInstance
  tilt: {
    match: /^[+-]tilt/,
    severity: "failure",
    title: ["A sentinel entered or left TILT mode", "哨兵进入或退出 TILT 模式"],
    meaning: [
      "A sentinel enters TILT when its timer is more than two seconds late, or its clock goes back. It starts no failover until it leaves TILT, which by default takes 30 s without another such jump.",
      "定时器延迟超过两秒或时钟倒退时，哨兵会进入 TILT。退出 TILT 之前，它不会发起故障转移；默认要连续 30 秒没有再出现这种跳变才会退出。",
    ],
    check: [
      "Look for CPU throttling, slow DNS, a slow disk and steps of the clock.",
      "排查 CPU 限流、DNS 缓慢、磁盘缓慢和时钟跳变。",
    ],
  },
  // sentinelRefreshInstanceInfo
  masterRebooted: {
    match: /^\+reboot (?:master|primary) /,
    severity: "failure",
    title: ["A sentinel found a new process at a master's address", "哨兵在主节点的地址上发现了新进程"],
    meaning: [
      "A sentinel logs this when the run ID at that address changes, as after a planned or unplanned restart. A master that restarts before a failover can stay the master, and its replicas then copy whatever data it loaded.",
      "该地址上的 run ID 改变时，哨兵会记录这一行，例如计划内或计划外的重启之后。在故障转移之前重启的主节点可能仍是主节点，这时副本会复制它载入的任何数据。",
    ],
    check: [
      "Read the master's log for the reason, and check save and appendonly. A master without persistence must not restart automatically.",
      "在主节点的日志中查找原因，并检查 save 和 appendonly。没有持久化的主节点不应自动重启。",
    ],
  },
  // sentinelFailoverDetectEnd and sentinelFailoverReconfNextSlave
  reconfigurationTimedOut: {
    match: /^\+failover-end-for-timeout|^-slave-reconf-sent-timeout/,
    severity: "failure",
    title: ["A sentinel stopped waiting for replicas to follow the new master", "哨兵不再等待副本跟随新主节点"],
    meaning: [
      "A sentinel logs this after a promotion, when it has not seen another replica connect to the new master in time. A long full copy, a refused command or a wrong address can cause that.",
      "提升之后，没有及时看到其他副本连上新主节点时，哨兵会记录这一行。全量复制太慢、命令被拒绝或地址错误都可能导致这种情况。",
    ],
    check: [
      "Run INFO replication on each replica. Check masterauth, parallel-syncs and failover-timeout.",
      "在每个副本上运行 INFO replication。检查 masterauth、parallel-syncs 和 failover-timeout。",
    ],
  },
  // sentinelCommand
  failoverRequested: {
    match: /^Executing user requested (?:\w+ )?FAILOVER/,
    severity: "symptom",
    title: ["A client requested a failover", "客户端请求了故障转移"],
    meaning: [
      "A sentinel logs this on SENTINEL FAILOVER, from an operator or a script such as a shutdown hook. Unless it is COORDINATED, the command needs no agreement, and does not pause the old master.",
      "收到运维人员或脚本（例如关闭钩子）发来的 SENTINEL FAILOVER 时，哨兵会记录这一行。除非使用 COORDINATED，这条命令不需要其他哨兵同意，也不会暂停旧主节点。",
    ],
    check: [
      "If you did not plan it, look at the hooks and operators that manage these servers.",
      "如果不在计划内，请检查管理这些服务器的钩子和 Operator。",
    ],
  },
  // sentinelCheckSubjectivelyDown
  masterDown: {
    match: /^\+sdown (?:master|primary) /,
    severity: "symptom",
    title: ["A sentinel considered a master down", "哨兵认为主节点已下线"],
    meaning: [
      "A sentinel logs this when a master has given it no valid answer for down-after-milliseconds, or keeps reporting the role of replica. The master may be stopped, stalled or cut off, or this sentinel may have the wrong address, password or TLS settings. It is one sentinel's view, and an automatic failover needs the configured quorum of them.",
      "主节点超过 down-after-milliseconds 没有给出有效回复，或持续报告副本角色时，哨兵会记录这一行。主节点可能已停止、卡顿或被隔离，也可能是这个哨兵的地址、密码或 TLS 设置有误。这只是一个哨兵的看法；持这种看法的哨兵达到配置的法定人数，才会自动进行故障转移。",
    ],
    check: [
      "Read the master's log at this time. From the sentinel's host, PING the master with its auth-user and auth-pass. If you expected a failover, run SENTINEL CKQUORUM.",
      "查看主节点同一时间的日志。在哨兵的主机上，用它的 auth-user 和 auth-pass 向主节点发送 PING。如果本应发生故障转移，请运行 SENTINEL CKQUORUM。",
    ],
  },
  // sentinelCheckObjectivelyDown
  quorumAgreed: {
    match: /^\+odown /,
    severity: "symptom",
    title: ["A quorum of sentinels considered a master down", "达到法定人数的哨兵认为主节点已下线"],
    meaning: [
      "A sentinel logs this when at least the configured quorum, itself included, considers the master down. A failover may then start, but it also needs the votes of a majority.",
      "包括自己在内，认为主节点已下线的哨兵达到配置的法定人数时，哨兵会记录这一行。随后可以开始故障转移，但还需要多数哨兵的选票。",
    ],
    check: [
      "Read the logs of the master and its host: look for a shutdown, a crash, the OOM killer or a slow command.",
      "查看主节点及其主机的日志：排查关闭、崩溃、OOM killer 或慢命令。",
    ],
  },
  // sentinelFailoverSwitchToPromotedSlave and sentinelProcessHelloMessage
  sameAddress: {
    match: /^\+switch-master \S+ (?<same>\S+ \d+) \k<same>\b/,
    severity: "symptom",
    title: ["A sentinel logged a switch between two equal addresses", "哨兵记录了一次前后地址相同的切换"],
    meaning: [
      "A sentinel logs this when it completes a failover, or learns of a newer configuration, and the master's new address reads like the old one. A replica may announce its master's address, or one name may stand for several servers.",
      "哨兵完成故障转移或得知更新的配置，而主节点的新地址与旧地址写法相同时，会记录这一行。可能是副本公布了主节点的地址，也可能是同一个名称对应多台服务器。",
    ],
    check: [
      "Run ROLE at that address. Check replica-announce-ip, NAT and DNS, so that each server has an address of its own.",
      "在该地址上运行 ROLE。检查 replica-announce-ip、NAT 和 DNS，确保每台服务器都有自己的地址。",
    ],
  },
  // sentinelFailoverSwitchToPromotedSlave and sentinelProcessHelloMessage
  switched: {
    match: /^\+switch-master /,
    severity: "symptom",
    title: ["A sentinel changed the address of a master", "哨兵更改了主节点的地址"],
    meaning: [
      "Each sentinel logs this when it completes a failover, or learns of a newer configuration from another sentinel. The failover may be automatic or requested. Writes that had not been replicated can be lost in either kind, and logs do not count them.",
      "每个哨兵在完成故障转移，或从其他哨兵得知更新的配置时，都会记录这一行。故障转移可能是自动的，也可能是人为发起的。两种情况下，尚未复制的写入都可能丢失，而日志不记录其数量。",
    ],
    check: [
      "Compare the last writes of your clients with the new master. WAIT and min-replicas-to-write reduce such losses.",
      "把客户端最后的写入与新主节点对比。WAIT 和 min-replicas-to-write 可以减少这类丢失。",
    ],
  },
  // sentinelCheckSubjectivelyDown
  sentinelDown: {
    match: /^\+sdown sentinel /,
    severity: "symptom",
    title: ["A sentinel considered another sentinel down", "哨兵认为另一个哨兵已下线"],
    meaning: [
      "A sentinel logs this when another has given it no valid answer for down-after-milliseconds. That one may be restarting, gone for good or unreachable. It still counts towards the majority that a failover needs.",
      "另一个哨兵超过 down-after-milliseconds 没有给出有效回复时，哨兵会记录这一行。对方可能正在重启、已不存在或联系不上。计算故障转移所需的多数时，它仍被计入。",
    ],
    check: [
      "Run SENTINEL CKQUORUM. Check the other sentinel's port, bind, announce-ip and password. SENTINEL RESET forgets sentinels that are gone.",
      "运行 SENTINEL CKQUORUM。检查对方的端口、bind、announce-ip 和密码。SENTINEL RESET 可以清除已不存在的哨兵。",
    ],
  },
  // sentinelRefreshInstanceInfo
  converted: {
    match: /^\+convert-to-slave /,
    severity: "symptom",
    title: ["A sentinel told a server to become a replica", "哨兵让某台服务器成为副本"],
    meaning: [
      "A sentinel logs this when a server that it lists as a replica reports the role of master. That is routine when an old master returns. It can also undo a promotion that this sentinel has not heard of.",
      "被哨兵列为副本的服务器报告主节点角色时，哨兵会记录这一行。旧主节点回来时这是正常的。它也可能撤销一次这个哨兵尚不知情的提升。",
    ],
    check: [
      "Run SENTINEL GET-MASTER-ADDR-BY-NAME on every sentinel, and compare the answers. Check whether clients wrote to that server meanwhile.",
      "在每个哨兵上运行 SENTINEL GET-MASTER-ADDR-BY-NAME 并比较结果。检查这期间是否有客户端写入了那台服务器。",
    ],
  },
  // sentinelRefreshInstanceInfo
  redirected: {
    match: /^\+fix-slave-config /,
    severity: "symptom",
    title: ["A sentinel pointed a replica at its master", "哨兵让副本改为跟随它认定的主节点"],
    meaning: [
      "A sentinel logs this when a replica follows another address than the master that the sentinel knows. The replica may have missed a failover, or the two may name one master differently.",
      "副本跟随的地址与哨兵所知的主节点不同时，哨兵会记录这一行。副本可能错过了一次故障转移，也可能两者对同一主节点使用了不同的名称。",
    ],
    check: [
      "If this repeats, compare replicaof with the master's address on every sentinel.",
      "如果反复出现，请把 replicaof 与各哨兵记录的主节点地址进行比较。",
    ],
  },
  // sentinelProcessHelloMessage
  movedSentinel: {
    match: /^\+sentinel-(?:address-switch|invalid-addr)|^-dup-sentinel/,
    severity: "symptom",
    title: ["A sentinel's ID or address changed", "某个哨兵的 ID 或地址变了"],
    meaning: [
      "A sentinel logs this when a known ID announces another address, or a known address another ID. That is routine when a container is replaced. It repeats if sentinels share an ID or an address.",
      "已知的 ID 公布了另一个地址，或已知的地址公布了另一个 ID 时，哨兵会记录这一行。容器被替换时这是正常的。如果多个哨兵共用 ID 或地址，它会反复出现。",
    ],
    check: [
      "If this repeats, give each sentinel its own myid and a fixed announce-ip.",
      "如果反复出现，请为每个哨兵设置各自的 myid 和固定的 announce-ip。",
    ],
  },
  // sentinelCheckSubjectivelyDown
  replicaDown: {
    match: /^\+sdown (?:slave|replica) /,
    severity: "symptom",
    title: ["A sentinel considered a replica down", "哨兵认为某个副本已下线"],
    meaning: [
      "A sentinel logs this when a replica has given it no valid answer for down-after-milliseconds. After a failover, the old master is listed as a replica, so it gets this line while it is away.",
      "副本超过 down-after-milliseconds 没有给出有效回复时，哨兵会记录这一行。故障转移之后，旧主节点被列为副本，所以它不在线时也会有这一行。",
    ],
    check: [
      "Check that the other server runs, and that the address and port that it announces are reachable.",
      "确认对方在运行，且它公布的地址和端口可以访问。",
    ],
  },
  // sentinelRefreshInstanceInfo
  replicaRebooted: {
    match: /^\+reboot (?:slave|replica) /,
    severity: "symptom",
    title: ["A sentinel found a new process at a replica's address", "哨兵在副本的地址上发现了新进程"],
    meaning: [
      "A sentinel logs this when the run ID at that address changes, as after a restart. It repeats if one address leads to several servers in turn.",
      "该地址上的 run ID 改变时，哨兵会记录这一行，例如重启之后。如果同一个地址轮流指向多台服务器，它会反复出现。",
    ],
    check: [
      "Read the replica's log. If it did not restart, check its announced address and any load balancer.",
      "查看副本的日志。如果它没有重启，请检查它公布的地址和负载均衡器。",
    ],
  },
  // sentinelStartFailoverIfNeeded
  failoverDelayed: {
    match: /^Next failover delay/,
    severity: "notice",
    title: ["A sentinel put off its own attempt at a failover", "哨兵推迟了自己的故障转移尝试"],
    meaning: [
      "A sentinel waits for twice failover-timeout after it has tried a failover or voted for another sentinel. The line is routine while another sentinel leads.",
      "尝试过故障转移或投票给其他哨兵之后，哨兵会等待两倍的 failover-timeout。其他哨兵正在主持时，这一行是正常的。",
    ],
    check: ["Open the logs of all sentinels together.", "同时打开所有哨兵的日志。"],
  },
} as const satisfies Record<string, Note>;
