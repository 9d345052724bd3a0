/** Notes on the membership of etcd, and on the connections between its members. */
import type { Note } from "./note.js";

export const ETCD_PEERS = {
  // checkClusterCompatibilityFromHeader, streamReader.dial and checkPostResponse
  wrongCluster: {
    match: /cluster ID mismatch/i,
    severity: "fault",
    title: ["Two peers had different cluster IDs", "两个对端的集群 ID 不同"],
    meaning: [
      "Either side can log this when a message comes from another cluster. A member may have been started afresh or restored separately, or an old member may still use this address. Members with different cluster IDs ignore each other's votes and entries.",
      "消息来自另一个集群时，任何一方都可能记录这一行。可能有成员被重新初始化或单独恢复过，也可能有旧成员仍在使用这个地址。集群 ID 不同的成员会忽略彼此的选票和日志条目。",
    ],
    check: [
      "Find the member whose data directory or --initial-cluster is from another cluster. Move its data aside, and add it again with --initial-cluster-state existing.",
      "找出数据目录或 --initial-cluster 属于另一个集群的成员。移走它的数据，再用 --initial-cluster-state existing 重新加入。",
    ],
  },
  // NewServer
  cannotJoin: {
    match: /has already been bootstrapped|error validating peerURLs|cannot fetch cluster info from peer/,
    severity: "fault",
    title: ["A member without data could not join its cluster", "没有数据的成员无法加入集群"],
    meaning: [
      "etcd logs this, and exits, when it starts without a log and its peers do not answer, have another member list, or know it as a member that has run before.",
      "成员启动时没有日志，而对端没有响应、成员列表不同，或认为它以前运行过时，etcd 会记录这一行并退出。",
    ],
    check: [
      "Check --data-dir, and that the peers run. If the data is gone, run etcdctl member remove and member add, and start with the printed --initial-cluster and --initial-cluster-state.",
      "检查 --data-dir，并确认其他成员在运行。如果数据已丢失，运行 etcdctl member remove 和 member add，再用输出的 --initial-cluster 和 --initial-cluster-state 启动。",
    ],
  },
  // EtcdServer.applyEntries, and rafthttp's errMemberRemoved
  expelled: {
    match: /member has been permanently removed/,
    severity: "fault",
    title: ["A member learned that it was removed", "成员得知自己已被移除"],
    meaning: [
      "etcd logs this when it applies its own removal, or when a peer refuses it as removed. That is routine after etcdctl member remove. A removed member stops, and cannot rejoin with its old data.",
      "应用了对自己的移除，或被对端当作已移除的成员拒绝时，etcd 会记录这一行。执行 etcdctl member remove 之后这是正常的。被移除的成员会停止，且不能带着旧数据重新加入。",
    ],
    check: [
      "If you still need it, run etcdctl member add, and start it with an empty data directory.",
      "如果仍需要它，运行 etcdctl member add，再用空的数据目录启动。",
    ],
  },
  // checkClusterCompatibilityFromHeader, streamReader.dial and mustDetectDowngrade
  wrongVersion: {
    match:
      /server version incompatibility|failed version compatibility check|remote member is not compatible|cluster cannot be downgraded|invalid downgrade/,
    severity: "fault",
    title: ["A check of etcd's versions failed", "etcd 版本检查未通过"],
    meaning: [
      "etcd logs this when a member's version is too far from a peer's, or below the cluster's version.",
      "成员的版本与对端相差太远，或低于集群的版本时，etcd 会记录这一行。",
    ],
    check: [
      "Run the cluster's version on that member, and upgrade by one minor version at a time.",
      "让该成员运行与集群相同的版本，每次只升级一个次版本。",
    ],
  },
  // Errors of Go's crypto/x509 and crypto/tls, which the listeners and rafthttp pass on.
  certificate: {
    match: /x509: |tls: [^"]{0,200}certificate|tls: "[^"]*" does not match any of DNSNames/,
    severity: "fault",
    title: ["A certificate was refused or missing", "证书被拒绝或缺失"],
    meaning: [
      'Any Go program, such as etcd, can log this when a certificate is missing or fails a check. It may have expired, have an unknown CA, or lack the name or usage in question. "remote error" means that the other side refused. For etcd, that side may be a member, a client or a probe.',
      "证书缺失或未通过检查时，etcd 等任何 Go 程序都可能记录这一行。证书可能已过期、CA 未知，或缺少所需的名称或用途。“remote error”表示是对方拒绝的。对 etcd 来说，对方可能是成员、客户端或探针。",
    ],
    check: [
      "Check each certificate's expiry, its CA, and that its subject alternative names include the address in the URL.",
      "检查每张证书的有效期和 CA，以及其 SAN 是否包含 URL 中的地址。",
    ],
  },
  // Errors of Go's crypto/tls and net/http.
  plainText: {
    match: /does not look like a TLS handshake|server gave HTTP response to HTTPS/,
    severity: "failure",
    title: ["Only one end of a connection used TLS", "连接只有一端使用 TLS"],
    meaning: [
      "Any Go program, such as etcd, can log this when it expects TLS and receives something else. For etcd, the other side may be a member, a client or a probe.",
      "期待 TLS 却收到其他内容时，etcd 等任何 Go 程序都可能记录这一行。对 etcd 来说，对方可能是成员、客户端或探针。",
    ],
    check: [
      "Compare http and https on both sides. For etcd, check the listen URLs, etcdctl member list, and clients and probes.",
      "比较两端的 http 与 https。对于 etcd，请检查监听 URL、etcdctl member list、客户端和探针。",
    ],
  },
  // streamHandler.ServeHTTP
  wrongMember: {
    match: /^ignored streaming request; ID mismatch|^streaming request ignored \(ID mismatch/,
    severity: "failure",
    title: ["A stream was meant for another member ID", "收到了发给其他成员 ID 的流"],
    meaning: [
      "etcd logs this when a peer expects another member at its address, as after a member is replaced, or when a name resolves to the wrong host.",
      "对端在这个地址上期待的是另一个成员时，etcd 会记录这一行，例如成员被替换之后，或名称解析到了错误的主机。",
    ],
    check: [
      "Compare the IDs and peer URLs in etcdctl member list with each member's own, and check DNS and the data directory.",
      "将 etcdctl member list 中的 ID 和 peer URL 与各成员自身的进行比较，并检查 DNS 和数据目录。",
    ],
  },
  // getClusterFromRemotePeers
  noMemberList: {
    match: /^(?:failed to|could not) get cluster response/,
    severity: "failure",
    title: ["A peer did not give its member list", "对端没有给出成员列表"],
    meaning: [
      "A member that joins logs this for each peer that it asks in vain. One answer is enough, so the line is routine while some peers are down.",
      "正在加入的成员每向一个对端询问失败，就会记录这一行。只要有一个回答就够了，所以部分对端未运行时这是正常的。",
    ],
    check: [
      "Check that the peers in --initial-cluster run, and that they accept this member's address and certificate.",
      "确认 --initial-cluster 中的对端在运行，并且接受该成员的地址和证书。",
    ],
  },
  // snapshotSender.send
  snapshotNotSent: {
    match: /^failed to send database snapshot|^database snapshot \[.*failed to be sent/,
    severity: "failure",
    title: ["A snapshot could not be sent", "快照发送失败"],
    meaning: [
      "A leader logs this when the transfer of its database to a member fails. A member that is behind the compacted log cannot catch up without one.",
      "向某个成员传输数据库失败时，领导者会记录这一行。落后于已压缩日志的成员没有快照就无法追上。",
    ],
    check: ["Check that the receiver runs, then its disk and the network.", "确认接收方在运行，再检查它的磁盘和网络。"],
  },
  // monitorProbingStatus
  clockDrift: {
    match: /^prober found high clock drift|^the clock difference against peer/,
    severity: "failure",
    title: ["A probe measured a difference between clocks", "探测发现时钟不一致"],
    meaning: [
      "etcd logs this when a peer's clock seems to differ by more than a second. Raft does not depend on clocks that agree, but the order of this report's timeline does.",
      "对端的时钟看起来相差超过一秒时，etcd 会记录这一行。Raft 不依赖时钟一致，但本报告时间线的顺序依赖它。",
    ],
    check: [
      "Check NTP on all members. A slow answer from a peer gives the same warning.",
      "检查所有成员的 NTP。对端响应缓慢也会产生同样的警告。",
    ],
  },
  // peerStatus.deactivate, monitorProbingStatus and getVersion
  unreached: {
    match:
      /^(?:peer|the connection with) (?:\w+ )?became inactive|^(?:health check for peer|cannot get the version of member|failed to get version|prober detected unhealthy status|failed to reach the peer ?URL|failed to (?:dial|read|write|heartbeat) [0-9a-f]+ on |the connection to peer \w+ is unhealthy)/,
    severity: "symptom",
    title: ["A connection to a peer failed or closed", "与对端的连接失败或关闭"],
    meaning: [
      "etcd logs this when a stream, a probe or a request to a peer fails. That is routine while either member starts or stops, and a probe can report a failure that is over. Otherwise the peer may be down or cut off. A cluster works as long as a majority is connected.",
      "到对端的流、探测或请求失败时，etcd 会记录这一行。任何一方启动或停止期间这都是正常的，探测也可能报告已经结束的故障。除此之外，对端可能已宕机或被隔离。只要多数成员保持连接，集群就能工作。",
    ],
    check: [
      "Read the error in the line. Run etcdctl endpoint status on each member, and check that each peer URL is reachable from the others.",
      "阅读这一行中的错误。对每个成员运行 etcdctl endpoint status，并确认其他成员能访问它的 peer URL。",
    ],
  },
  // peer.send and streamReader.decodeLoop
  droppedMessages: {
    match: /(?:sending|receiving) buffer is full/,
    severity: "symptom",
    title: ["Raft messages were dropped at a full buffer", "Raft 消息因缓冲区已满而被丢弃"],
    meaning: [
      "etcd logs this when messages for or from a peer pile up. The peer may be down, or the network or a member may be overloaded. Raft sends again what is needed.",
      "发往或来自对端的消息积压时，etcd 会记录这一行。可能是对端已宕机，也可能是网络或成员过载。Raft 会重发需要的内容。",
    ],
    check: [
      "Check that the peer runs, then the network and the load between the two.",
      "确认对端在运行，再检查两者之间的网络和负载。",
    ],
  },
  // streamHandler.ServeHTTP and EtcdServer.Process
  removedPeer: {
    match: /^rejected (?:the )?stream from .* it was removed|^reject(?:ed Raft)? message from removed member/,
    severity: "symptom",
    title: ["A removed member was refused", "已移除的成员被拒绝"],
    meaning: [
      "etcd logs this when a member that was removed still contacts it. That is routine until the removed member stops.",
      "已被移除的成员仍来联系时，etcd 会记录这一行。在该成员停止之前这是正常的。",
    ],
    check: [
      "If this goes on, stop the removed member. To use it again, add it with an empty data directory.",
      "如果持续出现，请停止已移除的成员。要再次使用它，请用空的数据目录重新添加。",
    ],
  },
  // RaftCluster.RemoveMember
  removed: {
    match: /^removed member /,
    severity: "symptom",
    title: ["The removal of a member was applied", "应用了移除成员的变更"],
    meaning: [
      "Each member logs this after etcdctl member remove or --force-new-cluster. It can log it again at a later start, when it replays its log.",
      "执行 etcdctl member remove 或 --force-new-cluster 之后，每个成员都会记录这一行。以后启动并重放日志时，还可能再次记录。",
    ],
    check: ["Check etcdctl member list.", "查看 etcdctl member list。"],
  },
  // streamHandler.ServeHTTP. Transport.Stop empties the table of peers.
  unknownPeer: {
    match: /^failed to find (?:remote peer|member \w+) in cluster/,
    severity: "notice",
    title: ["A member had no connection entry for a peer that contacted it", "成员没有来访对端的连接记录"],
    meaning: [
      "etcd logs this for its regular peers while it is stopping or starting. It also logs it when it has not yet applied the addition of a new member, or when the peer is from another cluster with the same ID.",
      "etcd 正在停止或启动时，对正常的对端也会记录这一行。尚未应用新成员的加入，或对端来自 ID 相同的另一个集群时，同样如此。",
    ],
    check: [
      "If this goes on while the member runs, compare etcdctl member list on all members.",
      "如果成员运行期间持续出现，请比较各成员上的 etcdctl member list。",
    ],
  },
  // The HandshakeFailure callback of Config.setupLogging.
  rejectedConnection: {
    match: /^rejected connection (?:from|on|error=)/,
    severity: "notice",
    title: ["A TLS handshake failed", "TLS 握手失败"],
    meaning: [
      "etcd logs this when an incoming connection ends or fails during the handshake. With EOF, the other side closed it, as a TCP health check does.",
      "传入的连接在握手期间结束或失败时，etcd 会记录这一行。错误为 EOF 表示是对方关闭的，TCP 健康检查就会这样。",
    ],
    check: ["Identify the other side by its address, and read its log.", "根据地址确定对方，并查看它的日志。"],
  },
} as const satisfies Record<string, Note>;
