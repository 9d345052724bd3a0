/** The problems that one line of a log states, each with its consequence and its remedy. */
import type { EventType } from "./events.js";
import type { Sentence } from "./messages.js";

export interface Warning {
  /** A pattern for the message, or its event. */
  readonly match: RegExp | EventType;
  /** Redis' letter for the process, if it applies to only one. */
  readonly role?: string;
  /** When it is an incident beside others. A `lasting` one is, unless it ends soon. Healthy servers log the `repeated` ones now and then. */
  readonly incident: "always" | "lasting" | "repeated" | "never";
  /** How it can make other servers lose this one. Without an effect, it is never given as the cause of a failover or an election. */
  readonly effect?: "stops" | "stalls" | "isolates";
  /** The message in which the same server shows that the problem is over. */
  readonly recovery?: RegExp;
  /** `$1` is the server, `$2` the event's subject, and `$3` the message. */
  readonly fact: Sentence;
  readonly consequence: Sentence;
  readonly remedy: Sentence;
}

const SYNCED =
  /sync: Finished with success|^Successful partial resync|^Synchronization with .* succeeded|^Partial resynchronization request .* accepted|MODE enabled/;
const SAVED = /^Background saving terminated with success|^DB saved on disk/;
const DOWN: Sentence = [
  "A process that has ended serves nothing until it is started again.",
  "进程结束后，在重新启动之前不提供任何服务。",
];
const STALE: Sentence = [
  "While its link is down, a replica receives no writes, and by default serves stale data.",
  "连接断开期间，副本收不到写入，默认仍用旧数据响应读取。",
];
const UNPROTECTED: Sentence = [
  "Until it is in sync again, that replica lacks the master's new writes.",
  "重新同步之前，该副本缺少主节点的新写入。",
];
const MISCONF: Sentence = [
  "After a failed background save, a master with save points refuses writes with MISCONF until a save succeeds, unless stop-writes-on-bgsave-error is off.",
  "后台保存失败后，配置了 save 的主节点会以 MISCONF 拒绝写入，直到保存成功，除非关闭了 stop-writes-on-bgsave-error。",
];
const UNLOADABLE: Sentence = [
  "A server that cannot load this file does not start, or does not finish copying its master.",
  "无法载入这个文件的服务器不能启动，或不能完成对主节点的复制。",
];
const REPLACE_MEMBER: Sentence = [
  "If a majority still runs, replace the member: etcdctl member remove, move its data directory aside, then member add. Otherwise restore a snapshot.",
  "如果多数派仍在运行，请替换该成员：etcdctl member remove，移走它的数据目录，再 member add。否则从快照恢复。",
];
const SLOW_REQUESTS = {
  fact: ["$1 was slow to serve requests.", "$1 处理请求很慢。"],
  consequence: ["Clients wait, and may time out.", "客户端需要等待，可能超时。"],
  remedy: [
    "Check the disk with etcd_disk_backend_commit_duration_seconds, then the CPU, the network and large range requests.",
    "用 etcd_disk_backend_commit_duration_seconds 检查磁盘，再检查 CPU、网络和大范围的 range 请求。",
  ],
} as const;
const CRASH = {
  match: /crashed by signal|ASSERTION FAILED|^==> .* is not true|^Guru Meditation/,
  incident: "always",
  remedy: [
    "Search the issues of the server and its modules for the top of the stack trace, and try the latest patch release.",
    "在服务器及其模块的 issue 中搜索堆栈顶部的函数，并尝试最新的补丁版本。",
  ],
} as const;
const TILT = {
  fact: ["$1 stalled or its clock jumped (TILT).", "$1 卡顿或时钟跳变（TILT）。"],
  consequence: [
    "A sentinel starts no failover for 30 s after each TILT.",
    "每次 TILT 之后的 30 秒内，哨兵不会发起故障转移。",
  ],
  remedy: [
    "Look for CPU throttling, slow DNS, a slow disk and steps of the clock.",
    "排查 CPU 限流、DNS 缓慢、磁盘缓慢和时钟跳变。",
  ],
} as const;
const UNREACHED = {
  fact: ["$1 could not reach $2.", "$1 联系不上 $2。"],
  consequence: [
    "An unreachable server cannot help in an election or a failover.",
    "联系不上的服务器无法参与选举或故障转移。",
  ],
  remedy: [
    "Check that the other server runs, and that the address and port that it announces are reachable.",
    "确认对方在运行，且它公布的地址和端口可以访问。",
  ],
} as const;

/** A line has the first warning that matches, so causes come before their symptoms. */
export const WARNINGS = {
  // Errors of the operating system.
  diskFull: {
    match: /no space left on device|disk quota exceeded/i,
    incident: "always",
    recovery: SAVED,
    fact: ["$1 had a full disk.", "$1 磁盘空间不足。"],
    consequence: [
      "When they cannot persist data, Redis and Valkey by default refuse writes with MISCONF, and etcd exits.",
      "无法持久化时，Redis 和 Valkey 默认以 MISCONF 拒绝写入，etcd 则会退出。",
    ],
    remedy: [
      "Check the data volume with df -h and df -i. Free space or enlarge it, without deleting the server's data files.",
      "用 df -h 和 df -i 检查数据卷。释放空间或扩容，但不要删除服务器的数据文件。",
    ],
  },
  noMemory: {
    match: /^Out Of Memory allocating|^fatal error: .*(?:out of|cannot allocate) memory/,
    incident: "always",
    effect: "stops",
    fact: ["$1 ran out of memory.", "$1 内存耗尽。"],
    consequence: DOWN,
    remedy: [
      "Compare the requested size with the memory of the host or container. In Redis and Valkey, set maxmemory well below that.",
      "把申请的大小与主机或容器的内存比较。Redis 和 Valkey 的 maxmemory 应明显低于可用内存。",
    ],
  },
  noDescriptors: {
    match: /too many open files/i,
    incident: "always",
    effect: "isolates",
    fact: ["$1 ran out of file descriptors.", "$1 的文件描述符耗尽。"],
    consequence: ["New connections and new files fail.", "无法建立新连接，也无法打开新文件。"],
    remedy: [
      "Raise ulimit -n or LimitNOFILE, and look for a client that leaks connections.",
      "调高 ulimit -n 或 LimitNOFILE，并查找泄漏连接的客户端。",
    ],
  },
  noPort: {
    match: /^Failed listening on port|bind: address already in use|listen tcp \S+ bind: /i,
    incident: "always",
    effect: "stops",
    fact: ["$1 could not listen on its address.", "$1 无法监听它的地址。"],
    consequence: ["A server does not start without its port.", "没有端口，服务器无法启动。"],
    remedy: [
      "Find the port's owner with ss -ltnp, and check that the configured address belongs to this host.",
      "用 ss -ltnp 查看端口被谁占用，并确认配置的地址属于本机。",
    ],
  },
  noName: {
    match: /Failed to resolve|Can't resolve|no such host|Name or service not known/,
    incident: "lasting",
    effect: "isolates",
    recovery: /became active|sync: Finished with success/,
    fact: ["$1 could not resolve a host name.", "$1 无法解析主机名。"],
    consequence: [
      "It cannot connect to that host until the name resolves.",
      "在名称能够解析之前，它无法连接那台主机。",
    ],
    remedy: [
      "Look the name up in DNS from that server. A pod's name may exist only while the pod is ready. A sentinel also needs resolve-hostnames yes.",
      "在该服务器上用 DNS 查询这个名称。Pod 的名称可能只在它就绪时存在。哨兵还需要 resolve-hostnames yes。",
    ],
  },

  // rdb.c and aof.c
  noFork: {
    match: /^Can't save in background: fork: (?:Cannot allocate|Out of) memory/,
    incident: "always",
    recovery: SAVED,
    fact: ["$1 lacked memory to fork for a save.", "$1 内存不足，无法 fork 保存进程。"],
    consequence: MISCONF,
    remedy: [
      "Set vm.overcommit_memory to 1, and leave free memory beyond maxmemory.",
      "把 vm.overcommit_memory 设为 1，并在 maxmemory 之外留出空闲内存。",
    ],
  },
  noSave: {
    // The server cancels its own children with SIGUSR1, which is 10 on Linux and 30 on macOS.
    match:
      /^(?:Can't save in background|Background saving (?:error|terminated by signal (?![13]0))|Failed opening .* for saving|Write error (?:while )?saving DB|Error moving temp DB)/,
    incident: "always",
    recovery: SAVED,
    fact: ["$1 could not save its data.", "$1 无法保存数据。"],
    consequence: MISCONF,
    remedy: [
      "Check that dir and dbfilename are the ones that you set, and writable. A failed fork points to process limits, and signal 9 to the OOM killer. Then run BGSAVE.",
      "确认 dir 和 dbfilename 是你设置的值，且可以写入。fork 失败多因进程数限制，信号 9 多因 OOM killer。然后运行 BGSAVE。",
    ],
  },
  noExit: {
    match: /, can't exit\.|rrors trying to shut down the server/,
    incident: "always",
    fact: ["$1 refused to shut down, because its data was not saved.", "$1 因数据未能保存而拒绝关闭。"],
    consequence: ["Killing the process loses its unsaved writes.", "强行结束进程会丢失尚未保存的写入。"],
    remedy: [
      "Let a save succeed first, or give up those writes with SHUTDOWN NOSAVE.",
      "先让保存成功，或用 SHUTDOWN NOSAVE 放弃这些写入。",
    ],
  },
  noAppend: {
    match:
      /^(?:Error writing to|Short write while writing to|Fail to fsync) the AOF file|^Can't open (?:the|or create) append-only/,
    incident: "always",
    recovery: /^AOF write error looks solved/,
    fact: ["$1 could not write its append-only file.", "$1 无法写入 AOF 文件。"],
    consequence: [
      "Without a writable AOF, a server refuses writes with MISCONF, or exits.",
      "AOF 不可写时，服务器以 MISCONF 拒绝写入，或者退出。",
    ],
    remedy: [
      "Check the owner, permissions, free space and disk of dir.",
      "检查 dir 的属主、权限、剩余空间和所在磁盘。",
    ],
  },
  noRewrite: {
    match:
      /^(?:Can't rewrite|Error moving temp|Write error writing) append only file|^Opening the temp file for AOF|^Error trying to \w+ the (?:temporary|existing) AOF|^Background AOF rewrite (?:terminated (?:with error|by signal (?![13]0))|has repeatedly failed)/,
    incident: "always",
    recovery: /^Background AOF rewrite finished successfully/,
    fact: ["$1 could not rewrite its append-only file.", "$1 无法重写 AOF 文件。"],
    consequence: ["The file grows until a rewrite succeeds.", "重写成功之前，文件会不断增大。"],
    remedy: [
      "Check the permissions and free space of dir. After a failed fork or signal 9, check free memory and vm.overcommit_memory. Then run BGREWRITEAOF.",
      "检查 dir 的权限和剩余空间。如果是 fork 失败或信号 9，检查空闲内存和 vm.overcommit_memory。然后运行 BGREWRITEAOF。",
    ],
  },
  rdbVersion: {
    match: /^Can't handle RDB format version/,
    incident: "always",
    fact: ["$1 got data in an RDB version that it does not support.", "$1 不支持数据所用的 RDB 版本。"],
    consequence: UNLOADABLE,
    remedy: [
      "Run the product that wrote the data, in the same or a later version. Upgrade replicas before their master.",
      "使用写出这份数据的产品的相同或更新版本。先升级副本，再升级主节点。",
    ],
  },
  badRdb: {
    match: /^(?:Short read or OOM loading|Wrong signature trying|Wrong RDB checksum|Internal error in RDB reading)/,
    incident: "always",
    fact: ["$1 could not read an RDB file.", "$1 无法读取 RDB 文件。"],
    consequence: UNLOADABLE,
    remedy: [
      "Keep the file, and run redis-check-rdb on it. If it is damaged, use a backup or another server's copy.",
      "保留该文件，用 redis-check-rdb 检查。如果已损坏，请使用备份或其他服务器上的数据。",
    ],
  },
  badAof: {
    match:
      /^(?:Bad file format|Unexpected end of file|Unrecoverable error|Unknown command \S+) reading the append only file|AOF loading aborted|^The append log file .* doesn't exist/,
    incident: "always",
    effect: "stops",
    fact: ["$1 could not read its append-only file.", "$1 无法读取 AOF 文件。"],
    consequence: ["The server does not start with this file.", "服务器无法用这个文件启动。"],
    remedy: [
      "Back the file up, and run redis-check-aof. Its --fix discards everything after the damage. An unknown command needs its module or its original name instead.",
      "备份该文件，再运行 redis-check-aof。--fix 会丢弃损坏处之后的全部内容。如果是未知命令，则需要加载模块或恢复命令原名。",
    ],
  },
  shortAof: {
    match: /loaded anyway because aof-load-truncated/,
    incident: "always",
    fact: ["$1 loaded an append-only file whose end was cut off.", "$1 载入了末尾不完整的 AOF 文件。"],
    consequence: ["The last writes before the restart may be missing.", "重启前最后的写入可能已丢失。"],
    remedy: ["Look for a power cut or a full disk, and check appendfsync.", "排查断电或磁盘写满，并检查 appendfsync。"],
  },
  slowAof: {
    match: /fsync is taking too long/,
    incident: "repeated",
    effect: "stalls",
    fact: ["$1 waited for its disk.", "$1 的磁盘太慢。"],
    consequence: ["All commands wait while a write to the AOF blocks.", "AOF 写入阻塞时，所有命令都要等待。"],
    remedy: [
      "Look for other load on the disk. no-appendfsync-on-rewrite avoids the wait during saves, but risks more writes in a power cut.",
      "排查磁盘上的其他负载。no-appendfsync-on-rewrite 可以避免保存期间的等待，但断电时可能丢失更多写入。",
    ],
  },

  // networking.c and replication.c
  replicaBuffer: {
    match: / flags=[A-Za-z]{0,9}S.*output buffer limits/,
    incident: "always",
    fact: ["$1 dropped a replica at its output buffer limit.", "$1 因输出缓冲区超限而断开了副本。"],
    consequence: [
      "Unless the backlog covers the gap, the replica starts its copy again. Under the same load, it may never finish.",
      "除非积压缓冲区能补上差距，副本会重新开始复制。负载不变时，可能永远无法完成。",
    ],
    remedy: [
      "Raise client-output-buffer-limit replica on the master, so that it holds all writes during one full copy.",
      "调高主节点的 client-output-buffer-limit replica，使它能容纳一次全量复制期间的全部写入。",
    ],
  },
  clientBuffer: {
    match: /output buffer limits|^Closing client that reached max query buffer/,
    incident: "always",
    fact: ["$1 closed a connection at a buffer limit.", "$1 因缓冲区超限而关闭连接。"],
    consequence: ["The commands, replies or messages in that buffer are lost.", "该缓冲区中的命令、回复或消息会丢失。"],
    remedy: [
      "Find the client by its addr. Reduce its load, or raise client-output-buffer-limit (normal, pubsub or replica) or client-query-buffer-limit.",
      "按 addr 找到客户端。降低它的负载，或调高 client-output-buffer-limit（normal、pubsub 或 replica）或 client-query-buffer-limit。",
    ],
  },
  noAuth: {
    match:
      /^Unable to AUTH to|^(?:\(Non critical\)|Unexpected reply to PSYNC|Error reply to PING|\w+ aborted replication).*(?:NOAUTH|WRONGPASS|NOPERM)/,
    incident: "always",
    recovery: SYNCED,
    fact: ["$1 could not authenticate to its master.", "$1 向主节点认证失败。"],
    consequence: ["A replica copies nothing until its master accepts it.", "主节点接受它之前，副本复制不到任何数据。"],
    remedy: [
      "Make masterauth and masteruser match the master's requirepass or ACL. Set them on masters too, which become replicas after a failover.",
      "让 masterauth 和 masteruser 与主节点的 requirepass 或 ACL 一致。主节点也要设置，因为故障转移后它会成为副本。",
    ],
  },
  noCopyFile: {
    match: /^(?:Opening the temp file|Write error or short write|Failed trying to (?:rename|sync)) .*synchronization/,
    incident: "always",
    recovery: SYNCED,
    fact: ["$1 could not store the copy of its master.", "$1 无法保存从主节点复制的数据。"],
    consequence: STALE,
    remedy: [
      "Check that dir is writable, and that dir and the master in INFO replication are the ones that you set.",
      "确认 dir 可以写入，且 dir 和 INFO replication 中的主节点都是你设置的。",
    ],
  },
  diverged: {
    match: /^== CRITICAL == This \w+ is sending an error to its (?:master|primary)/,
    incident: "always",
    fact: ["$1 rejected a command from its master.", "$1 拒绝了主节点发来的命令。"],
    consequence: ["The replica's data may differ from the master's.", "副本的数据可能与主节点不一致。"],
    remedy: [
      "Give both the same version, modules and renamed commands. Then make a full copy.",
      "让两者的版本、模块和重命名的命令一致，然后做一次全量复制。",
    ],
  },
  shortBacklog: {
    match: /^Unable to partial resync with .* lack of backlog/,
    incident: "always",
    recovery: SYNCED,
    fact: ["The backlog of $1 did not cover a replica's offset.", "$1 的积压缓冲区不包含副本请求的偏移量。"],
    consequence: [
      "The replica needs a full copy, for which the master forks and sends all its data.",
      "副本需要全量复制，主节点为此要 fork 并发送全部数据。",
    ],
    remedy: [
      "Find why the replica was disconnected. If it was behind, raise repl-backlog-size to hold the writes of such a gap.",
      "查明副本为何断开。如果它落后于主节点，请调高 repl-backlog-size，使它能容纳断开期间的写入。",
    ],
  },
  slowScript: {
    match: /^(?:Lua slow|Slow) script detected/,
    incident: "always",
    effect: "stalls",
    fact: ["A script blocked $1.", "脚本阻塞了 $1。"],
    consequence: ["Other clients get BUSY until the script ends.", "脚本结束之前，其他客户端会收到 BUSY。"],
    remedy: [
      "Run SCRIPT KILL or FUNCTION KILL. If the script has written, only SHUTDOWN NOSAVE stops it. Then shorten the script.",
      "运行 SCRIPT KILL 或 FUNCTION KILL。如果脚本已经写入，只有 SHUTDOWN NOSAVE 能终止它。之后请缩短脚本。",
    ],
  },
  syncTimeout: {
    match: /^(?:Timeout receiving bulk data|Disconnecting timedout|(?:MASTER|PRIMARY) timeout)/,
    incident: "lasting",
    recovery: SYNCED,
    fact: ["Replication timed out on $1.", "$1 上的复制超时。"],
    consequence: STALE,
    remedy: [
      "Look for a stall of the other server or of the network. repl-timeout must exceed the longest stall, on both servers.",
      "排查对端服务器或网络的卡顿。两端的 repl-timeout 都必须大于最长的卡顿时间。",
    ],
  },
  masterLoading: {
    match: /(?:unable to PSYNC|reply to PING).*-LOADING/,
    incident: "lasting",
    recovery: SYNCED,
    fact: ["The master of $1 was loading its data.", "$1 的主节点正在载入数据。"],
    consequence: STALE,
    remedy: [
      "INFO persistence on the master shows the progress. If it starts again and again, look for a liveness probe that ends it early.",
      "主节点的 INFO persistence 会显示进度。如果它反复重启，请检查是否有存活探针过早地终止了它。",
    ],
  },
  noMaster: {
    match:
      /Error condition on socket for SYNC|^Timeout connecting to the|^Unable to connect to (?:MASTER|PRIMARY)|^Error reply to PING|^Sending command to \w+ in .*handshake/,
    incident: "lasting",
    recovery: SYNCED,
    fact: ["$1 could not connect to its master.", "$1 无法连接主节点。"],
    consequence: STALE,
    remedy: [
      "From the replica's host, PING the master at the address in the log. Check bind, protected-mode, tls-replication and the firewall.",
      "在副本的主机上，按日志中的地址 PING 主节点。检查 bind、protected-mode、tls-replication 和防火墙。",
    ],
  },
  masterIsReplica: {
    match: /NOMASTERLINK/,
    incident: "lasting",
    recovery: SYNCED,
    fact: ["The master of $1 was itself a disconnected replica.", "$1 的主节点本身是已断开的副本。"],
    consequence: STALE,
    remedy: [
      "Run ROLE on each server. If they follow each other or themselves, run REPLICAOF NO ONE on the one with the newest data.",
      "在每台服务器上运行 ROLE。如果它们互为副本或以自己为主节点，请在数据最新的那台上运行 REPLICAOF NO ONE。",
    ],
  },
  copyNotSent: {
    match:
      /error sending (?:DB|RDB preamble) to|^SYNC failed\.|^BGSAVE for replication failed|^Background transfer error|last replica dropped/,
    incident: "lasting",
    recovery: SYNCED,
    fact: ["$1 could not send a copy to a replica.", "$1 无法向副本发送全量数据。"],
    consequence: UNPROTECTED,
    remedy: [
      "Read the replica's log at this time. On the master, check free memory and the disk.",
      "查看副本同一时间的日志。在主节点上检查空闲内存和磁盘。",
    ],
  },
  noCopy: {
    match:
      /I\/O error (?:trying to sync|reading bulk count|writing to (?:MASTER|PRIMARY))|^Unable to send PSYNC|^Failed to read response from the server|aborted replication with an error|^Unexpected reply to PSYNC|^Bad protocol from|is currently unable to PSYNC|^\w+ did not (?:reply to PSYNC|respond to)/,
    incident: "lasting",
    recovery: SYNCED,
    fact: ["$1 could not get a copy from its master.", "$1 无法从主节点获得数据。"],
    consequence: [
      "The replica's data is stale or missing until a copy completes.",
      "复制完成之前，副本的数据是旧的或缺失的。",
    ],
    remedy: [
      "Read the master's log at this time. Look for client-output-buffer-limit, repl-timeout, a failed save, or a master that is itself a disconnected replica.",
      "查看主节点同一时间的日志。排查 client-output-buffer-limit、repl-timeout、保存失败，或主节点本身是已断开的副本。",
    ],
  },
  replicaAhead: {
    match: /^Partial resynchronization not accepted: Requested offset for second ID/,
    incident: "repeated",
    fact: [
      "A replica was further in the replication stream than $1 was when it took over.",
      "某个副本在复制流中的位置超过了 $1 接替时的位置。",
    ],
    consequence: [
      "Its full copy discards the bytes between the two offsets, with any writes among them.",
      "全量复制会丢弃两个偏移量之间的字节，包括其中的写入。",
    ],
    remedy: [
      "Compare the last writes of your clients with the master. Pause writes before a planned failover.",
      "将客户端最后的写入与主节点进行比较。计划内故障转移之前请先暂停写入。",
    ],
  },
  otherHistory: {
    match: /^Partial resynchronization not accepted: (?:Replication ID|Runid) mismatch/,
    incident: "repeated",
    recovery: SYNCED,
    fact: ["$1 did not share the replication history of a replica.", "$1 与某个副本的复制历史不同。"],
    consequence: ["The replica needs a full copy, which replaces its data.", "该副本需要全量复制，其数据将被替换。"],
    remedy: [
      "That is normal for a new replica. Otherwise check whether the master restarted, and with which data.",
      "对新副本来说这是正常的。否则请检查主节点是否重启过，以及重启时载入了哪些数据。",
    ],
  },

  // config.c, sentinel.c and cluster_legacy.c
  noConfigSave: {
    match:
      /^Could not (?:rename|create) tmp config|not able to save the new configuration|^CONFIG REWRITE failed|^Sentinel config file .* not writable/,
    incident: "always",
    fact: ["$1 could not write its configuration file.", "$1 无法写入配置文件。"],
    consequence: [
      "Changes, such as a new master, are forgotten at a restart. A sentinel does not start with a read-only file.",
      "新主节点等变更会在重启时丢失。配置文件只读时，哨兵无法启动。",
    ],
    remedy: [
      "Make the file and its directory writable. In a container, mount the directory instead of the file.",
      "让文件及其目录可写。在容器中应挂载目录，而不是单个文件。",
    ],
  },
  badNodesFile: {
    match:
      /corrupted cluster config file|^Sorry, the cluster configuration file|can't update cluster config file|in order to acquire a lock/,
    incident: "always",
    effect: "stops",
    fact: ["$1 could not use its cluster configuration file.", "$1 无法使用集群配置文件。"],
    consequence: DOWN,
    remedy: [
      "Give each node its own writable cluster-config-file. If the file is damaged, restore it, or move it aside and add the node again.",
      "每个节点都要有自己的、可写的 cluster-config-file。如果文件已损坏，请恢复它，或移走后重新加入节点。",
    ],
  },
  badConfig: {
    match:
      /FATAL CONFIG FILE ERROR|^(?:failed to verify|error verifying) flags|couldn't find local name|but missing from --initial-|cluster \S+ has duplicate url|port number too high/,
    incident: "always",
    effect: "stops",
    fact: ["$1 rejected its configuration.", "$1 不接受它的配置。"],
    consequence: ["The server does not start with these settings.", "服务器无法用这些设置启动。"],
    remedy: [
      "Correct the setting that this line or the next ones name, and check that this version has it.",
      "改正这一行或随后几行指出的设置，并确认当前版本支持它。",
    ],
  },
  badTls: {
    match: /^Failed to (?:configure TLS|load (?:client )?(?:certificate|private key))/,
    incident: "always",
    fact: ["$1 could not load its TLS settings.", "$1 无法载入 TLS 设置。"],
    consequence: [
      "At start-up the server exits. A CONFIG SET fails, and the old settings stay.",
      "如果发生在启动时，服务器会退出；如果是 CONFIG SET，则命令失败，原设置不变。",
    ],
    remedy: [
      "Check that the server's user can read the certificate, the key and the CA file, and that the key fits the certificate.",
      "确认服务器的用户能读取证书、私钥和 CA 文件，且私钥与证书匹配。",
    ],
  },
  ownReplica: {
    match: /^\+convert-to-slave \w+ \S+ (?<own>\S+ \d+) @ \S+ \k<own>$/,
    incident: "always",
    fact: ["$1 told the master $2 to replicate itself.", "$1 让主节点 $2 复制它自己。"],
    consequence: [
      "As a replica it refuses writes, and sentinels later consider it down.",
      "它成为副本后会拒绝写入，哨兵随后会认为它已下线。",
    ],
    remedy: [
      "Find why the master is listed among its replicas: known-replica in the sentinel's file, NAT or replica-announce-ip. Then run SENTINEL RESET, and REPLICAOF NO ONE on the master.",
      "查明主节点为何出现在自己的副本列表中：哨兵配置文件里的 known-replica、NAT 或 replica-announce-ip。然后运行 SENTINEL RESET，并在主节点上运行 REPLICAOF NO ONE。",
    ],
  },
  movedSentinel: {
    match: /^\+sentinel-address-switch/,
    incident: "repeated",
    fact: ["$1 saw a sentinel change its address.", "$1 发现某个哨兵的地址变了。"],
    consequence: [
      "Each change drops the connection to that sentinel, and its vote may be missed.",
      "每次变化都会断开与该哨兵的连接，可能因此错过它的选票。",
    ],
    remedy: [
      "If this repeats, give each sentinel its own myid and a fixed announce-ip.",
      "如果反复出现，请为每个哨兵设置各自的 myid 和固定的 announce-ip。",
    ],
  },
  tilt: { ...TILT, match: "tilt", incident: "lasting" },
  tiltEnded: { ...TILT, match: /^-tilt/, incident: "never" },

  // etcd-io/raft's log.go, and etcd's bootstrap.go, wal and rafthttp
  lostLog: {
    match: /tocommit\(\d+\) is out of range/,
    incident: "always",
    effect: "stops",
    fact: ["$1 lacks log entries that the leader knows it had.", "$1 缺少领导者认为它已有的日志条目。"],
    consequence: [
      "Its data was probably erased or rolled back. It panics whenever that leader contacts it.",
      "它的数据很可能被清空或回退过。该领导者每次联系它，它都会 panic。",
    ],
    remedy: REPLACE_MEMBER,
  },
  corrupt: {
    match:
      /crc mismatch|failed to recover v3 backend|recovering backend from snapshot error|cannot be repaired|state\.commit \d+ is out of range|found data inconsistency|wal: (?:file not found|max entry size)|freepages: failed|invalid freelist page|database file \S+ (?:of the backend is missing|does not match)/,
    incident: "always",
    effect: "stops",
    fact: ["$1 found damaged or missing data.", "$1 发现数据损坏或缺失。"],
    consequence: ["A restart does not repair the member's data directory.", "重启不能修复该成员的数据目录。"],
    remedy: REPLACE_MEMBER,
  },
  noDirectory: {
    match: /cannot (?:access|write to) (?:data|member|WAL) directory|(?:failed to list|error listing) data dir/,
    incident: "always",
    effect: "stops",
    fact: ["$1 could not use its data directory.", "$1 无法使用数据目录。"],
    consequence: DOWN,
    remedy: [
      "Check the owner and the mode (700) of --data-dir, and that its volume is writable.",
      "检查 --data-dir 的属主和权限（700），并确认所在的卷可写。",
    ],
  },
  lockedDatabase: {
    match: /^db file is flocked|^another etcd process is using/,
    incident: "always",
    recovery: /^published /,
    fact: ["$1 waited to open its database.", "$1 打开数据库时长时间等待。"],
    consequence: ["The member serves nothing until the file is open.", "文件打开之前，该成员不提供服务。"],
    remedy: [
      "Look for another etcd with the same --data-dir. Otherwise the file is large or the disk slow: give the start more time.",
      "查找是否有另一个 etcd 使用相同的 --data-dir。否则是文件太大或磁盘太慢：请给启动留出更多时间。",
    ],
  },
  wrongCluster: {
    match: /cluster ID mismatch/i,
    incident: "always",
    effect: "isolates",
    fact: ["$1 and a peer have different cluster IDs.", "$1 与某个对端的集群 ID 不同。"],
    consequence: [
      "Members with different cluster IDs ignore each other's votes and entries.",
      "集群 ID 不同的成员会忽略彼此的选票和日志条目。",
    ],
    remedy: [
      "Find the member whose data directory or --initial-cluster is from another cluster. Move its data aside, and add it again with --initial-cluster-state existing.",
      "找出数据目录或 --initial-cluster 属于另一个集群的成员。移走它的数据，再用 --initial-cluster-state existing 重新加入。",
    ],
  },
  cannotJoin: {
    match: /has already been bootstrapped|error validating peerURLs|cannot fetch cluster info from peer/,
    incident: "always",
    effect: "stops",
    fact: ["$1 started without data, and could not join the cluster.", "$1 启动时没有数据，且无法加入集群。"],
    consequence: [
      "The member exits until it reaches a cluster that expects it as a new member.",
      "在连上把它当作新成员的集群之前，该成员每次启动都会退出。",
    ],
    remedy: [
      "Check --data-dir, and that the peers run. If the data is gone, run etcdctl member remove and member add, and start with the printed --initial-cluster and --initial-cluster-state.",
      "检查 --data-dir，并确认其他成员在运行。如果数据已丢失，运行 etcdctl member remove 和 member add，再用输出的 --initial-cluster 和 --initial-cluster-state 启动。",
    ],
  },
  noMemberList: {
    match: /^(?:failed to|could not) get cluster response/,
    incident: "repeated",
    recovery: /^published |^starting (?:local )?member/,
    fact: ["$1 could not get the member list from a peer.", "$1 无法从对端获取成员列表。"],
    consequence: [
      "A new member joins an existing cluster only if one of its peers gives it that list.",
      "新成员只有从某个对端获得该列表，才能加入已有的集群。",
    ],
    remedy: [
      "Check that the peers in --initial-cluster run, and that they accept this member's address and certificate.",
      "确认 --initial-cluster 中的对端在运行，并且接受该成员的地址和证书。",
    ],
  },
  expelled: {
    match: /member has been permanently removed/,
    incident: "always",
    effect: "stops",
    fact: ["$1 was removed from the cluster.", "$1 已被移出集群。"],
    consequence: [
      "A removed member stops, and cannot rejoin with its old data.",
      "被移除的成员会停止，且不能带着旧数据重新加入。",
    ],
    remedy: [
      "If you still need it, run etcdctl member add, and start it with an empty data directory.",
      "如果仍需要它，运行 etcdctl member add，再用空的数据目录启动。",
    ],
  },
  wrongVersion: {
    match:
      /server version incompatibility|failed version compatibility check|remote member is not compatible|cluster cannot be downgraded|invalid downgrade/,
    incident: "always",
    effect: "isolates",
    fact: ["$1 found incompatible etcd versions.", "$1 发现 etcd 版本不兼容。"],
    consequence: [
      "A member with an incompatible version cannot take part in the cluster.",
      "版本不兼容的成员无法参与集群。",
    ],
    remedy: [
      "Run the cluster's version on that member, and upgrade by one minor version at a time.",
      "让该成员运行与集群相同的版本，每次只升级一个次版本。",
    ],
  },
  unknownPeer: {
    match: /^failed to find (?:remote peer|member \w+) in cluster|^rejected (?:the )?stream from .* it was removed/,
    incident: "repeated",
    recovery: /^added member|^published /,
    fact: ["$1 was contacted by a peer that is not in its member list.", "不在成员列表中的对端连接了 $1。"],
    consequence: ["It refuses that peer's Raft streams.", "它会拒绝该对端的 Raft 流。"],
    remedy: [
      "Compare etcdctl member list on all members. Stop the peer if it was removed or belongs to another cluster.",
      "比较各成员上的 etcdctl member list。如果该对端已被移除或属于另一个集群，请停止它。",
    ],
  },
  wrongMember: {
    match: /^ignored streaming request; ID mismatch|^streaming request ignored \(ID mismatch/,
    incident: "repeated",
    fact: ["A peer expected another member ID at the address of $1.", "某个对端在 $1 的地址上期待的是另一个成员 ID。"],
    consequence: ["It refuses that peer's Raft streams.", "它会拒绝该对端的 Raft 流。"],
    remedy: [
      "Compare the IDs and peer URLs in etcdctl member list with each member's own, and check DNS and the data directory.",
      "将 etcdctl member list 中的 ID 和 peer URL 与各成员自身的进行比较，并检查 DNS 和数据目录。",
    ],
  },
  plainText: {
    match: /does not look like a TLS handshake|server gave HTTP response to HTTPS/,
    incident: "repeated",
    fact: ["$1 had a connection on which only one end used TLS.", "$1 的某个连接只有一端使用 TLS。"],
    consequence: ["Such a connection carries no request.", "这样的连接无法传输请求。"],
    remedy: [
      "Compare http and https in the listen URLs, in etcdctl member list, and in clients and probes.",
      "比较监听 URL、etcdctl member list、客户端和探针中的 http 与 https。",
    ],
  },
  slowDisk: {
    match: /slow fdatasync|sync duration of|^leader is overloaded likely from slow disk/,
    incident: "repeated",
    effect: "stalls",
    fact: ["$1 waited for its disk.", "$1 的磁盘太慢。"],
    consequence: [
      "Writes, votes and heartbeats wait too, which can cause timeouts and elections.",
      "写入、投票和心跳也要等待，可能引起超时和选举。",
    ],
    remedy: [
      "Check etcd_disk_wal_fsync_duration_seconds: its 99th percentile should be below 10 ms. Give etcd a fast disk of its own.",
      "检查 etcd_disk_wal_fsync_duration_seconds：99 分位应低于 10 毫秒。给 etcd 单独使用一块快速磁盘。",
    ],
  },
  lateHeartbeat: {
    match: /heartbeat on time/,
    incident: "repeated",
    effect: "stalls",
    fact: ["$1 sent heartbeats late.", "$1 没能按时发送心跳。"],
    consequence: [
      "Followers start an election if a delay exceeds their election timeout.",
      "延迟超过选举超时，跟随者就会发起选举。",
    ],
    remedy: [
      "Check the leader's disk and CPU, then --heartbeat-interval and --election-timeout.",
      "检查领导者的磁盘和 CPU，再检查 --heartbeat-interval 和 --election-timeout。",
    ],
  },
  clockDrift: {
    match: /clock (?:difference|drift)/,
    incident: "repeated",
    fact: ["$1 found that clocks differ.", "$1 发现时钟不一致。"],
    consequence: [
      "Raft does not depend on them, but this report's order of events does.",
      "Raft 不依赖时钟一致，但本报告的事件顺序依赖它。",
    ],
    remedy: [
      "Check NTP on all members. A slow answer from a peer gives the same warning.",
      "检查所有成员的 NTP。对端响应缓慢也会产生同样的警告。",
    ],
  },
  unreached: {
    ...UNREACHED,
    match: "unreached",
    incident: "repeated",
    recovery: /became active|^-sdown sentinel|^removed member/,
  },
  snapshotNotSent: {
    match: /^failed to send database snapshot|^database snapshot \[.*failed to be sent/,
    incident: "lasting",
    recovery: /^sent database snapshot|sent out successfully/,
    fact: ["$1 could not send a snapshot.", "$1 无法发送快照。"],
    consequence: [
      "A member that is behind the compacted log cannot catch up without one.",
      "落后于已压缩日志的成员没有快照就无法追上。",
    ],
    remedy: [
      "Check that the receiver runs, then its disk and the network.",
      "确认接收方在运行，再检查它的磁盘和网络。",
    ],
  },
  noLeader: {
    // A member that takes the term of a candidate forgets its leader.
    match:
      /received a MsgVote message with higher term| no leader at term \d+; dropping|\/health (?:false|error); no leader/,
    incident: "lasting",
    recovery: / (?:elected|changed) leader /,
    fact: ["$1 had no leader.", "$1 没有领导者。"],
    consequence: ["Without a leader, writes and linearizable reads fail.", "没有领导者时，写入和线性一致读都会失败。"],
    remedy: [
      "Check that a majority of the members runs, and that they reach each other's peer URLs.",
      "确认多数成员在运行，且能互相访问 peer URL。",
    ],
  },
  notPublished: {
    match: /^failed to publish local member|^publish error/,
    incident: "lasting",
    recovery: /^published /,
    fact: ["$1 could not announce itself to the cluster at its start.", "$1 启动时未能向集群发布自己的信息。"],
    consequence: [
      "A member serves no clients until it has applied that announcement.",
      "成员在应用这条信息之前不会为客户端提供服务。",
    ],
    remedy: [
      "Check that a majority runs, and that this member and the leader reach each other's peer URLs.",
      "确认多数成员在运行，且该成员与领导者能访问彼此的 peer URL。",
    ],
  },
  droppedMessages: {
    match: /(?:sending|receiving) buffer is full/,
    incident: "repeated",
    fact: ["$1 dropped Raft messages at a full buffer.", "$1 因缓冲区已满而丢弃 Raft 消息。"],
    consequence: ["The receiver falls behind, and requests may time out.", "接收方会落后，请求可能超时。"],
    remedy: [
      "Check that the peer runs, then the network and the load between the two.",
      "确认对端在运行，再检查两者之间的网络和负载。",
    ],
  },
  slowRequests: {
    ...SLOW_REQUESTS,
    match: /(?:took too long (?:took=|[([])|^request stats time spent=)[\dm.]*\ds/,
    incident: "repeated",
  },
  subsecondDelays: { ...SLOW_REQUESTS, match: /took too long/, incident: "never" },
  timeout: {
    match: /request timed out|timed out waiting for read index|context deadline exceeded/,
    incident: "repeated",
    recovery: /^published /,
    fact: ["Requests timed out on $1.", "$1 上的请求超时。"],
    consequence: ["A write that timed out may still be applied.", "超时的写入仍可能生效。"],
    remedy: [
      "Run etcdctl endpoint status on each member. Without a leader, check that a majority runs and is reachable. With one, check the disks.",
      "对每个成员运行 etcdctl endpoint status。没有领导者时，确认多数派在运行且可以访问；有领导者时，检查磁盘。",
    ],
  },

  // Servers that leave.
  replicaDown: {
    ...UNREACHED,
    match: "replicaDown",
    incident: "lasting",
    recovery: /^(?:\+slave|-sdown) (?:slave|replica)/,
  },
  lostMaster: {
    match: "lostMaster",
    incident: "never",
    recovery: SYNCED,
    fact: ["$1 lost the connection to its master.", "$1 与主节点的连接断开。"],
    consequence: STALE,
    remedy: ["Read the master's log at this time.", "查看主节点同一时间的日志。"],
  },
  lostReplica: {
    match: /^Connection with (?:replica|slave) .*lost/,
    incident: "repeated",
    recovery: SYNCED,
    fact: ["$1 lost the connection to a replica.", "$1 与副本的连接断开。"],
    consequence: UNPROTECTED,
    remedy: ["Read the replica's log at this time.", "查看副本同一时间的日志。"],
  },
  removed: {
    match: "removed",
    incident: "never",
    fact: ["$1 applied the removal of the member $2.", "$1 应用了移除成员 $2 的变更。"],
    consequence: ["The majority is counted among the remaining members.", "多数派按剩余的成员计算。"],
    remedy: ["Check etcdctl member list.", "查看 etcdctl member list。"],
  },
  shutDown: {
    match: /^User requested shutdown|^Received SIG(?:TERM|INT)|is now ready to exit|^received (?:\w+ )?signal/,
    incident: "never",
    effect: "stops",
    fact: ["$1 was shut down.", "$1 被关闭。"],
    consequence: DOWN,
    remedy: [
      "If the shutdown was not planned, find the sender of the signal or command: a service manager, a liveness probe or an eviction.",
      "如果关闭不在计划内，请查明信号或命令的来源：服务管理器、存活探针或驱逐。",
    ],
  },
  childCrashed: {
    ...CRASH,
    role: "C",
    fact: ["A child process of $1 crashed.", "$1 的子进程崩溃。"],
    consequence: [
      "The child's save, rewrite or copy fails, while the server keeps running.",
      "子进程负责的保存、重写或复制失败，服务器本身继续运行。",
    ],
  },
  crashed: {
    ...CRASH,
    effect: "stops",
    fact: ["$1 crashed.", "$1 崩溃。"],
    consequence: DOWN,
  },
  fatal: {
    // These have no prefix. Other fatal lines are found by `ParsedLine.isFatal`.
    match: /^(?:panic:|[Ff]atal error\b|\*\*\* FATAL)/,
    incident: "always",
    effect: "stops",
    fact: ["$1 logged a fatal error: $3", "$1 记录了致命错误：$3"],
    consequence: DOWN,
    remedy: [
      "This report has no specific advice for that error. Read the lines around it, and back up the data before any repair.",
      "本报告对这个错误没有具体建议。请阅读它前后的日志，并在修复之前备份数据。",
    ],
  },
} as const satisfies Record<string, Warning>;

export const ALL_WARNINGS: readonly Warning[] = Object.values(WARNINGS);

type Name = keyof typeof WARNINGS;

/** The warnings that a problem brings about on its own server, and on the others. */
type Symptoms = Readonly<Partial<Record<"own" | "peer", readonly Name[]>>>;

const DELAYS = ["droppedMessages", "snapshotNotSent", "slowRequests", "noLeader", "notPublished", "timeout"] as const;
const LOST_CONTACT = [
  "unreached",
  "noMaster",
  "masterLoading",
  "noCopy",
  "syncTimeout",
  "lostReplica",
  ...DELAYS,
] as const;
const FAILED_WRITES = [
  "noSave",
  "noExit",
  "noAppend",
  "noRewrite",
  "noCopyFile",
  "noConfigSave",
  "copyNotSent",
] as const;
const BROKEN_COPY = ["noCopy", "copyNotSent", "lostReplica", "shortBacklog"] as const;

const BY_EFFECT: Readonly<Record<NonNullable<Warning["effect"]>, Symptoms>> = {
  stops: { own: ["fatal", "crashed"], peer: LOST_CONTACT },
  stalls: { own: ["lateHeartbeat", ...DELAYS], peer: DELAYS },
  isolates: { own: ["fatal", ...LOST_CONTACT], peer: LOST_CONTACT },
};
const BY_CAUSE: readonly (readonly [causes: readonly Name[], Symptoms])[] = [
  [["diskFull", "noDescriptors"], { own: [...FAILED_WRITES, "badNodesFile", "fatal"] }],
  [["noFork", "noSave", "childCrashed"], { own: ["noSave", "noExit", "noRewrite", "copyNotSent"], peer: ["noCopy"] }],
  [["rdbVersion", "badRdb", "noAppend", "badTls"], { own: ["fatal", "badAof"] }],
  [["replicaBuffer", "noCopyFile", "syncTimeout", "copyNotSent"], { own: BROKEN_COPY, peer: BROKEN_COPY }],
  [["noAuth", "noMaster", "masterIsReplica", "syncTimeout"], { own: ["noMaster", "masterLoading", "noCopy"] }],
  [["noName"], { own: ["tilt", "replicaDown", "badConfig"] }],
  [["wrongCluster", "expelled"], { own: ["unknownPeer"], peer: ["unknownPeer"] }],
  [["unreached"], { own: DELAYS }],
  [
    ["droppedMessages", "slowRequests", "noLeader", "notPublished"],
    { own: ["slowRequests", "notPublished", "timeout"] },
  ],
];

/** Returns whether one problem can bring about another, on its own server or on a peer. */
export function canCause(cause: Warning, symptom: Warning, place: keyof Symptoms): boolean {
  const has = (warning: Warning, names: readonly Name[] = []) => names.some((name) => WARNINGS[name] === warning);
  return (
    has(symptom, cause.effect && BY_EFFECT[cause.effect][place]) ||
    BY_CAUSE.some(([causes, symptoms]) => has(cause, causes) && has(symptom, symptoms[place]))
  );
}
