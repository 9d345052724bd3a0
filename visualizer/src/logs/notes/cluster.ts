/** Notes on Redis Cluster. The functions are in `cluster_legacy.c`, which was `cluster.c`. */
import type { Note } from "./note.js";

export const CLUSTER = {
  // clusterLoadConfig, clusterLockConfig and clusterSaveConfigOrDie
  badNodesFile: {
    match:
      /corrupted cluster config file|^Sorry, the cluster configuration file|can't update cluster config file|in order to acquire a lock/,
    severity: "fault",
    title: ["A node could not use its cluster configuration file", "节点无法使用集群配置文件"],
    meaning: [
      "A node logs this when it cannot parse, lock or write that file. The file may be damaged, from a later version, in use by another node, or on a full or read-only disk.",
      "无法解析、锁定或写入该文件时，节点会记录这一行。文件可能已损坏、来自更新的版本、正被其他节点使用，或所在磁盘已满或只读。",
    ],
    check: [
      "Give each node its own writable cluster-config-file. If the file is damaged, restore it, or move it aside and add the node again.",
      "每个节点都要有自己的、可写的 cluster-config-file。如果文件已损坏，请恢复它，或移走后重新加入节点。",
    ],
  },
  // clusterLogCantFailover, called by clusterHandleSlaveFailover
  replicaTooOld: {
    match: /^Currently unable to failover: Disconnected/,
    severity: "fault",
    title: ["A replica's data was too old for a failover", "副本的数据太旧，无法进行故障转移"],
    meaning: [
      "A replica logs this when its master is marked as failed, but its own link has been down for longer than cluster-replica-validity-factor allows. A replica that has not synchronized since its start counts as too old.",
      "主节点已被判定失效，而副本自己的连接断开时间超过了 cluster-replica-validity-factor 的允许范围时，副本会记录这一行。启动后从未同步过的副本也算作太旧。",
    ],
    check: [
      "Bring the master back if you can. Otherwise CLUSTER FAILOVER FORCE promotes the replica with the data that it has.",
      "尽可能恢复主节点。否则可以用 CLUSTER FAILOVER FORCE 按副本现有的数据提升它。",
    ],
  },
  // manualFailoverCheckTimeout
  manualTimedOut: {
    match: /^Manual failover timed out/,
    severity: "failure",
    title: ["A manual failover timed out", "手动故障转移超时"],
    meaning: [
      "The replica or its master logs this when CLUSTER FAILOVER has not finished in time, by default five seconds. The master may be unreachable, the replica may lag, or votes may be missing.",
      "CLUSTER FAILOVER 没有按时（默认五秒）完成时，副本或它的主节点会记录这一行。可能是主节点联系不上、副本落后，或选票不足。",
    ],
    check: [
      "Check the replica's link and lag in INFO replication. If the master is down, CLUSTER FAILOVER needs FORCE.",
      "在 INFO replication 中检查副本的连接和延迟。主节点已下线时，CLUSTER FAILOVER 需要加 FORCE。",
    ],
  },
  // clusterCommandSpecial and clusterProcessPacket
  manualFailover: {
    match: /^Manual failover (?:user request accepted|requested by)/,
    severity: "symptom",
    title: ["A manual failover was requested", "收到手动故障转移请求"],
    meaning: [
      "A replica logs this on CLUSTER FAILOVER, and its master when the replica asks it to pause writes. It is routine in maintenance.",
      "副本收到 CLUSTER FAILOVER 时会记录这一行；主节点被副本要求暂停写入时也会记录。这是维护中的常规操作。",
    ],
    check: [
      "If you did not plan it, look at the hooks and operators that manage these nodes.",
      "如果不在计划内，请检查管理这些节点的钩子和 Operator。",
    ],
  },
  // clusterLogCantFailover. Valkey also ends an election that it can no longer win.
  noVotes: {
    match:
      /^Currently unable to failover: (?:Waiting for votes|Failover attempt expired)|^Failover election (?:in progress )?for epoch \d+(?:, but received a claim| cannot reach quorum)/,
    severity: "symptom",
    title: ["A replica had not won its election", "副本尚未赢得选举"],
    meaning: [
      "A replica logs this while it lacks the votes of a majority of the masters, or when its attempt ends. A short wait is routine, also in a manual failover. Otherwise masters may be unreachable, or may have refused their votes.",
      "尚未得到多数主节点的选票，或本次尝试结束时，副本会记录这一行。短暂的等待是正常的，手动故障转移时也是如此。除此之外，可能是主节点联系不上或拒绝了投票。",
    ],
    check: [
      "Run CLUSTER NODES, and count the masters flagged fail? or fail. A failover needs a majority of the masters.",
      "运行 CLUSTER NODES，统计带 fail? 或 fail 标记的主节点。故障转移需要多数主节点。",
    ],
  },
  // clusterSendFailoverAuthIfNeeded
  voteDenied: {
    match: /^Failover auth (?:denied to|NACK)/,
    severity: "failure",
    title: ["A master refused a vote", "主节点拒绝投票"],
    meaning: [
      "A master refuses if it has voted in this epoch or lately for that shard, if it does not consider the replica's master failed, or if the request is outdated. That is routine when replicas compete.",
      "如果已在本纪元投过票或最近为该分片投过票、不认为该副本的主节点已失效，或请求已过时，主节点会拒绝投票。多个副本竞争时这是正常的。",
    ],
    check: [
      "Read the reason in the line, and the replica's log for the outcome.",
      "阅读这一行中的原因，并在副本的日志中查看结果。",
    ],
  },
  // clusterCommandSpecial
  forcedFailover: {
    match: /^Forced failover \w+ request accepted|^Taking over the (?:master|primary)/,
    severity: "failure",
    title: ["A failover was forced", "强制故障转移"],
    meaning: [
      "A replica logs this on CLUSTER FAILOVER with FORCE or TAKEOVER, which do not wait for replication. TAKEOVER also skips the election. Valkey can request a forced failover itself when a master stops.",
      "收到带 FORCE 或 TAKEOVER 的 CLUSTER FAILOVER 时，副本会记录这一行；两者都不等待复制完成，TAKEOVER 还会跳过选举。Valkey 的主节点停止时，也可能自行请求强制故障转移。",
    ],
    check: [
      "Compare the last writes of your clients with the new master. WAIT and min-replicas-to-write reduce such losses.",
      "把客户端最后的写入与新主节点对比。WAIT 和 min-replicas-to-write 可以减少这类丢失。",
    ],
  },
  // markNodeAsFailingIfNeeded and clusterProcessPacket
  markedFailed: {
    match: /^Marking node \S+ .{0,80}?as failing|^FAIL message received from/,
    severity: "symptom",
    title: ["A node was marked as failed", "某个节点被判定失效"],
    meaning: [
      "A node logs this when a majority of the masters has had no answer from another node for cluster-node-timeout, or when a peer tells it so. That node may be a master or a replica. It may be stopped on purpose, crashed, stalled or cut off.",
      "多数主节点超过 cluster-node-timeout 没有收到某个节点的回复，或其他节点这样通知时，节点会记录这一行。该节点可能是主节点，也可能是副本；可能是被有意停止、崩溃、卡顿或被隔离。",
    ],
    check: [
      "Read that node's own log and its SLOWLOG, and check its cluster bus port. CLUSTER NODES shows whether it has slots and replicas.",
      "查看该节点自己的日志和 SLOWLOG，并检查它的集群总线端口。CLUSTER NODES 可以看出它是否有槽和副本。",
    ],
  },
  // clusterUpdateState. Valkey adds the reason in a second line.
  stateFail: {
    match: /^Cluster state changed: fail|^Cluster is currently down/,
    severity: "symptom",
    title: ["A node's cluster state was fail", "节点的集群状态为 fail"],
    meaning: [
      "A node logs this when, in its own view, a slot has no working owner or a majority of the masters is out of reach. It answers CLUSTERDOWN while that lasts. In a healthy cluster, a node logs it before it has joined, when del-node resets it, and for a moment when a resharding empties a master.",
      "在节点自己看来，某个槽没有正常的主节点，或联系不上多数主节点时，它会记录这一行，并在此期间回复 CLUSTERDOWN。在健康的集群中，节点尚未加入、被 del-node 重置，或重新分片刚迁空某个主节点的瞬间，也会这样记录。",
    ],
    check: [
      "Run CLUSTER INFO on the other nodes. In CLUSTER NODES, look for unassigned slots, and for masters flagged fail? or fail. A failover needs a majority of the masters.",
      "在其他节点上运行 CLUSTER INFO。在 CLUSTER NODES 中查找未分配的槽，以及带 fail? 或 fail 标记的主节点。故障转移需要多数主节点。",
    ],
  },
  // clusterHandleSlaveFailover
  electionWon: {
    match: /^Failover election won/,
    severity: "symptom",
    title: ["A replica won a failover election", "副本赢得了故障转移选举"],
    meaning: [
      "A replica logs this when a majority of the masters has voted for it, after a failure of its master or after CLUSTER FAILOVER. Only a manual failover without options waits for all of the master's writes.",
      "主节点失效或执行 CLUSTER FAILOVER 之后，副本得到多数主节点的选票时会记录这一行。只有不带选项的手动故障转移才会等待主节点的全部写入。",
    ],
    check: [
      "Look for a request for a manual failover just before it. Without one, read the old master's log.",
      "查看在它之前是否有手动故障转移的请求。如果没有，请查看旧主节点的日志。",
    ],
  },
  // clusterUpdateSlotsConfigWith, and the SETSLOT branch of clusterCommandSpecial
  reconfigured: {
    match: /^(?:Configuration change detected|Lost my last slot[^.]*)\. Reconfiguring myself/,
    severity: "symptom",
    title: ["A node became a replica of another node", "节点成为另一个节点的副本"],
    meaning: [
      "A node logs this when it, or its master, has lost its last slot to another node. That follows a failover, and also a resharding that moves all slots away.",
      "节点自己或它的主节点把最后一个槽交给其他节点后，节点会记录这一行。故障转移之后如此，把所有槽迁走的重新分片之后也是如此。",
    ],
    check: [
      "Check the new layout with CLUSTER NODES. To keep an emptied master as it is, turn cluster-allow-replica-migration off.",
      "用 CLUSTER NODES 检查新的布局。要让迁空的主节点保持原样，请关闭 cluster-allow-replica-migration。",
    ],
  },
  // verifyClusterConfigWithData
  strayKeys: {
    match: /^I have keys for (?:unassigned )?slot/,
    severity: "symptom",
    title: ["A node started with keys of a slot that it does not own", "节点启动时带有不属于它的槽的键"],
    meaning: [
      "A node logs this when its data and its cluster configuration file disagree, as after an interrupted resharding, a restored RDB file or a lost configuration file.",
      "节点的数据与集群配置文件不一致时会记录这一行，例如重新分片中断、恢复了 RDB 文件或配置文件丢失之后。",
    ],
    check: [
      "Run redis-cli --cluster check, and back the data up before --cluster fix.",
      "运行 redis-cli --cluster check，并在 --cluster fix 之前备份数据。",
    ],
  },
  // clusterProcessPacket and nodeUpdateAddressIfNeeded
  addressChanged: {
    match: /^Address updated for node|^IP address for this node updated/,
    severity: "notice",
    title: ["The address of a node was updated", "节点的地址已更新"],
    meaning: [
      "A node logs this when it learns its own address, which is routine when it joins, or when a peer appears at a new one, as after a pod is replaced. With NAT, or a CLUSTER MEET over loopback, the others may not reach that address.",
      "节点得知自己的地址（加入集群时这是正常的），或对端出现在新地址上（例如 Pod 被替换之后）时，会记录这一行。使用 NAT 或通过回环地址执行 CLUSTER MEET 时，其他节点可能访问不到该地址。",
    ],
    check: [
      "Check that all nodes and clients reach the addresses in CLUSTER NODES. cluster-announce-ip sets a node's address.",
      "确认所有节点和客户端都能访问 CLUSTER NODES 中的地址。cluster-announce-ip 可以指定节点的地址。",
    ],
  },
} as const satisfies Record<string, Note>;
