/** Notes on the replication of Redis and Valkey. */
import type { Note } from "./note.js";

export const REPLICATION = {
  // closeClientOnOutputBufferLimitReached
  replicaBuffer: {
    match: / flags=[A-Za-z]{0,9}S.*output buffer limits/,
    severity: "fault",
    title: ["A replica was dropped at its output buffer limit", "副本因输出缓冲区超限而被断开"],
    meaning: [
      "A master logs this when the writes that wait for a replica exceed the limit. That happens during a long full copy, after a burst of writes, or with a slow replica. Unless the backlog covers the gap, the replica starts its copy again. Under the same load, it may never finish.",
      "等待发给副本的写入超过上限时，主节点会记录这一行。全量复制耗时过长、写入突增或副本太慢时都会如此。除非积压缓冲区能补上差距，副本会重新开始复制。负载不变时，可能永远无法完成。",
    ],
    check: [
      "Raise client-output-buffer-limit replica on the master, so that it holds all writes during one full copy.",
      "调高主节点的 client-output-buffer-limit replica，使它能容纳一次全量复制期间的全部写入。",
    ],
  },
  // syncWithMaster and slaveTryPartialResynchronization
  noAuth: {
    match:
      /^Unable to AUTH to|^(?:\(Non critical\)|Unexpected reply to PSYNC|Error reply to PING|Dual channel sync failed|\w+ aborted replication).*(?:NOAUTH|WRONGPASS|NOPERM)/,
    severity: "fault",
    title: ["A replica was not authenticated or authorized by its master", "副本没有通过主节点的认证或授权"],
    meaning: [
      "A replica logs this when its AUTH fails, or when its master answers the handshake with NOAUTH, WRONGPASS or NOPERM. The password may be wrong, missing or not expected, the ACL user may lack a command, or the line may name another error.",
      "AUTH 失败，或主节点在握手时回复 NOAUTH、WRONGPASS 或 NOPERM 时，副本会记录这一行。密码可能错误、缺失或多余，ACL 用户可能缺少某条命令的权限，也可能是这一行给出的其他错误。",
    ],
    check: [
      "Make masterauth and masteruser match the master's requirepass or ACL. Set them on masters too, which become replicas after a failover.",
      "让 masterauth 和 masteruser 与主节点的 requirepass 或 ACL 一致。主节点也要设置，因为故障转移后它会成为副本。",
    ],
  },
  // syncWithMaster and readSyncBulkPayload
  noCopyFile: {
    match: /^(?:Opening the temp file|Write error or short write|Failed trying to (?:rename|sync)) .*synchronization/,
    severity: "fault",
    title: ["A replica could not store its master's copy", "副本无法保存主节点发来的数据"],
    meaning: [
      "A replica logs this when it cannot create, write or rename the file for a full copy.",
      "无法创建、写入或重命名全量复制所用的文件时，副本会记录这一行。",
    ],
    check: [
      "Check that dir is writable, and that dir and the master in INFO replication are the ones that you set.",
      "确认 dir 可以写入，且 dir 和 INFO replication 中的主节点都是你设置的。",
    ],
  },
  // readSyncBulkPayload
  copyNotLoaded: {
    match: /^Failed trying to load the (?:MASTER|PRIMARY) synchronization DB/,
    severity: "fault",
    title: ["A replica could not load its master's copy", "副本无法载入主节点发来的数据"],
    meaning: [
      "A replica logs this when loading a full copy fails. The copy may be damaged or incomplete, or need another version or module. The replica may have deleted its own data by then.",
      "载入全量数据失败时，副本会记录这一行。数据可能已损坏、不完整，或需要其他版本或模块。此时副本可能已经清空了自己的数据。",
    ],
    check: [
      "Check that the master in INFO replication is yours, and that the replica has its version and modules.",
      "确认 INFO replication 中的主节点确实是你的，且副本的版本和模块与它一致。",
    ],
  },
  // afterErrorReply
  diverged: {
    match: /^== CRITICAL == This \w+ is sending an error to its (?:master|primary)/,
    severity: "fault",
    title: ["A replica rejected a command from its master", "副本拒绝了主节点发来的命令"],
    meaning: [
      "A replica logs this when a replicated command fails on it. The replica's data may differ from the master's.",
      "复制过来的命令执行失败时，副本会记录这一行。副本的数据可能与主节点不一致。",
    ],
    check: [
      "Give both the same version, modules and renamed commands. Then make a full copy.",
      "让两者的版本、模块和重命名的命令一致，然后做一次全量复制。",
    ],
  },
  // replicationCron
  syncTimeout: {
    match: /^(?:Timeout receiving bulk data|Disconnecting timedout|(?:MASTER|PRIMARY) timeout)/,
    severity: "failure",
    title: ["Replication timed out", "复制超时"],
    meaning: [
      "A master or a replica logs this, and closes the link, when the other side has been silent for repl-timeout. That side may be down, stalled, cut off, or busy with a large copy.",
      "对端超过 repl-timeout 没有动静时，主节点或副本会记录这一行并断开连接。对端可能已宕机、卡顿、被隔离，或正忙于大量数据的复制。",
    ],
    check: [
      "Look for a stall of the other server or of the network. repl-timeout must exceed the longest stall, on both servers.",
      "排查对端服务器或网络的卡顿。两端的 repl-timeout 都必须大于最长的卡顿时间。",
    ],
  },
  // masterTryPartialResynchronization
  shortBacklog: {
    match: /^Unable to partial resync with .* lack of backlog/,
    severity: "failure",
    title: ["The backlog did not cover a replica's offset", "积压缓冲区不包含副本请求的偏移量"],
    meaning: [
      "A master logs this when a replica asks to continue from an offset outside the backlog, as after a long disconnection or a restart. The replica needs a full copy, for which the master forks and sends all its data.",
      "副本请求从积压缓冲区之外的偏移量继续复制时，主节点会记录这一行，例如长时间断开或重启之后。副本需要全量复制，主节点为此要 fork 并发送全部数据。",
    ],
    check: [
      "Find why the replica was disconnected. If it was behind, raise repl-backlog-size to hold the writes of such a gap.",
      "查明副本为何断开。如果它落后于主节点，请调高 repl-backlog-size，使它能容纳断开期间的写入。",
    ],
  },
  // slaveTryPartialResynchronization and syncWithMaster
  masterLoading: {
    match: /(?:unable to PSYNC|reply to PING).*-LOADING/,
    severity: "symptom",
    title: ["A replica's master was loading its data", "副本的主节点正在载入数据"],
    meaning: [
      "A replica logs this when its master answers with LOADING, which is routine after that master starts. The replica tries again.",
      "主节点回复 LOADING 时，副本会记录这一行；主节点刚启动时这是正常的。副本会重试。",
    ],
    check: [
      "INFO persistence on the master shows the progress. If it starts again and again, look for a liveness probe that ends it early.",
      "主节点的 INFO persistence 会显示进度。如果它反复重启，请检查是否有存活探针过早地终止了它。",
    ],
  },
  // slaveTryPartialResynchronization, with the reply of syncCommand
  masterIsReplica: {
    match: /NOMASTERLINK/,
    severity: "failure",
    title: ["A replica's master answered with NOMASTERLINK", "副本的主节点回复了 NOMASTERLINK"],
    meaning: [
      "A server gives this answer while it is itself a replica without a link to its master, or while it runs FAILOVER. That is brief during a failover, but lasts if servers replicate each other or themselves.",
      "服务器本身是与主节点断开的副本，或正在执行 FAILOVER 时，会这样回复。故障转移期间这只是暂时的；但如果服务器互为副本或复制自己，就会一直持续。",
    ],
    check: [
      "Run ROLE on each server. If they follow each other or themselves, run REPLICAOF NO ONE on the one with the newest data.",
      "在每台服务器上运行 ROLE。如果它们互为副本或以自己为主节点，请在数据最新的那台上运行 REPLICAOF NO ONE。",
    ],
  },
  // syncWithMaster, connectWithMaster and replicationCron
  noMaster: {
    match:
      /Error condition on socket for SYNC|^Timeout connecting to the|^Unable to connect to (?:MASTER|PRIMARY)|^Error reply to PING|^Sending command to \w+ in .*handshake/,
    severity: "symptom",
    title: ["A replica's connection or handshake with its master failed", "副本与主节点的连接或握手失败"],
    meaning: [
      "A replica logs this for each failed attempt, which is routine while its master restarts. Otherwise the address may be wrong or blocked, or the master may answer with an error.",
      "每次尝试失败，副本都会记录这一行；主节点重启期间这是正常的。除此之外，可能是地址错误或不通，也可能是主节点返回了错误。",
    ],
    check: [
      "From the replica's host, PING the master at the address in the log. Check bind, protected-mode, tls-replication and the firewall.",
      "在副本的主机上，按日志中的地址 PING 主节点。检查 bind、protected-mode、tls-replication 和防火墙。",
    ],
  },
  // sendBulkToSlave, rdbPipeReadHandler, updateSlavesWaitingBgsave and backgroundSaveDoneHandlerSocket
  copyNotSent: {
    match:
      /error sending (?:DB|RDB preamble) to|^SYNC failed\.|^BGSAVE for replication failed|^Background transfer error/,
    severity: "symptom",
    title: ["A master could not send a full copy", "主节点无法发送全量数据"],
    meaning: [
      "A master logs this when the save for a full copy fails, or when the replica's connection closes during the transfer. Either side may have closed it.",
      "为全量复制而做的保存失败，或副本的连接在传输中关闭时，主节点会记录这一行。关闭连接的可能是任何一方。",
    ],
    check: [
      "Read the replica's log at this time. On the master, check free memory and the disk.",
      "查看副本同一时间的日志。在主节点上检查空闲内存和磁盘。",
    ],
  },
  // rdbPipeReadHandler
  transferEnded: {
    match: /last replica dropped/,
    severity: "notice",
    title: ["The last receiver of a diskless copy disconnected", "无盘复制的最后一个接收方断开了连接"],
    meaning: [
      "A master logs this, and stops its child, when no receiver is left. A replica may have been dropped, or a tool such as redis-cli --rdb may have left after it received everything.",
      "没有接收方时，主节点会记录这一行并终止子进程。可能是副本被断开，也可能是 redis-cli --rdb 之类的工具收完数据后离开了。",
    ],
    check: ["Read the receiver's log or output at this time.", "查看接收方同一时间的日志或输出。"],
  },
  // readSyncBulkPayload, slaveTryPartialResynchronization and syncWithMaster, and Valkey's dual channel replication
  noCopy: {
    match:
      /I\/O error (?:trying to sync|reading bulk count|writing to (?:MASTER|PRIMARY))|^Unable to send PSYNC|^Failed to read response from the server|aborted replication with an error|^Unexpected reply to PSYNC|^Bad protocol from|is currently unable to PSYNC|Aborting dual channel sync|^\w+ did not (?:reply to PSYNC|respond to)/,
    severity: "symptom",
    title: ["A replica's synchronization broke off", "副本的同步中断"],
    meaning: [
      "A replica logs this when its master closes the connection, falls silent, or gives an unexpected answer during a synchronization, or when it cancels one itself. It tries again if it is still a replica.",
      "同步期间主节点关闭连接、没有响应或给出意外的回复，或副本自己取消同步时，副本会记录这一行。如果它仍是副本，就会重试。",
    ],
    check: [
      "Read the master's log at this time. Look for client-output-buffer-limit, repl-timeout, a failed save, or a master that is itself a disconnected replica.",
      "查看主节点同一时间的日志。排查 client-output-buffer-limit、repl-timeout、保存失败，或主节点本身是已断开的副本。",
    ],
  },
  // masterTryPartialResynchronization
  replicaAhead: {
    match: /^Partial resynchronization not accepted: Requested offset for second ID/,
    severity: "symptom",
    title: ["A replica asked for an offset beyond the shared history", "副本请求的偏移量超出了共同的历史"],
    meaning: [
      "A master logs this when a replica has more of an earlier replication stream than the master has. That is common when an old master returns after a failover. The full copy replaces the extra part, which may hold writes or only pings.",
      "副本拥有的旧复制流比主节点更长时，主节点会记录这一行。故障转移后旧主节点回来时，这很常见。全量复制会覆盖多出的部分，其中可能有写入，也可能只有 PING。",
    ],
    check: [
      "Compare the last writes of your clients with the master. Pause writes before a planned failover.",
      "将客户端最后的写入与主节点进行比较。计划内故障转移之前请先暂停写入。",
    ],
  },
  // masterTryPartialResynchronization
  otherHistory: {
    match: /^Partial resynchronization not accepted: (?:Replication ID|Runid) mismatch/,
    severity: "notice",
    title: ["A replica had another replication history", "副本的复制历史不同"],
    meaning: [
      "A master logs this when it does not know a replica's replication ID. The replica needs a full copy, which replaces its data if it succeeds.",
      "主节点不认识副本的复制 ID 时会记录这一行。该副本需要全量复制；复制成功后，其数据会被替换。",
    ],
    check: [
      "That is normal for a new replica. Otherwise check whether either server restarted or changed its role, and with which data.",
      "对新副本来说这是正常的。否则请检查两者是否重启过或改变过角色，以及当时有哪些数据。",
    ],
  },
  // replicaofCommand and syncCommand
  madeMaster: {
    match: /^(?:MASTER|PRIMARY) MODE enabled/,
    severity: "symptom",
    title: ["A replica was made a master by a command", "副本被命令提升为主节点"],
    meaning: [
      "A replica logs this on REPLICAOF NO ONE, and as the target of FAILOVER. A sentinel, an operator, a script or any other client may have sent the command.",
      "收到 REPLICAOF NO ONE，或成为 FAILOVER 的目标时，副本会记录这一行。发送命令的可能是哨兵、运维人员、脚本或任何其他客户端。",
    ],
    check: [
      'Identify the sender by addr and name in the line. The names of sentinels\' connections begin with "sentinel-".',
      "根据这一行中的 addr 和 name 确定发送者。哨兵的连接名称以“sentinel-”开头。",
    ],
  },
  // replicaofCommand
  madeReplica: {
    match: /^(?:REPLICAOF|SLAVE OF|REPLICA OF) \S+ enabled/,
    severity: "notice",
    title: ["A server was told to replicate another", "服务器被要求复制另一台服务器"],
    meaning: [
      "Redis logs this on REPLICAOF, which sentinels send in failovers, and operators during setup. The server may continue with a partial resynchronization, which keeps its data, or need a full copy, which replaces it.",
      "收到 REPLICAOF 时 Redis 会记录这一行；哨兵在故障转移时、运维人员在部署时都会发送它。服务器随后可能进行部分重同步并保留数据，也可能需要全量复制，数据因此被替换。",
    ],
    check: [
      "Check that the master's address and the sender's addr in the line are yours. If not, close the port and set a password.",
      "确认这一行中主节点的地址和发送者的 addr 都是你的。如果不是，请关闭端口并设置密码。",
    ],
  },
  // freeClient
  lostMaster: {
    match: /^Connection with (?:master|primary) lost/,
    severity: "notice",
    title: ["A replica's connection to its master closed", "副本与主节点的连接关闭"],
    meaning: [
      "A replica logs this whenever that connection closes: when the master stops or drops it, when the network fails, and also when the replica is promoted, reset or given another master.",
      "只要该连接关闭，副本就会记录这一行：主节点停止或主动断开、网络故障，以及副本被提升、重置或改换主节点时都是如此。",
    ],
    check: ["Read the master's log at this time.", "查看主节点同一时间的日志。"],
  },
  // freeClient
  lostReplica: {
    match: /^Connection with (?:replica|slave) .*lost/,
    severity: "notice",
    title: ["A connection that was opened for replication closed", "为复制而建立的连接关闭"],
    meaning: [
      "A server logs this whenever such a connection closes. A replica may have stopped, changed its role or been dropped, or the network may have failed. It is also routine after redis-cli --rdb, and for the extra connection of a full copy in newer servers.",
      "只要这类连接关闭，服务器就会记录这一行。可能是副本停止、改变角色或被断开，也可能是网络故障。redis-cli --rdb 结束后，或较新的服务器关闭全量复制所用的额外连接时，这也是正常的。",
    ],
    check: ["Read the other side's log or output at this time.", "查看对方同一时间的日志或输出。"],
  },
} as const satisfies Record<string, Note>;
