/** Notes on lines that Redis, Valkey and etcd all log: errors of the operating system, bad settings, and signals. */
import type { Note } from "./note.js";

export const SYSTEM = {
  // ENOSPC and EDQUOT, as in Redis' rdbSaveInternal and etcd's WAL.Save.
  diskFull: {
    match: /no space left on device|disk quota exceeded/i,
    severity: "fault",
    title: ["No space was left on a device", "设备空间不足"],
    meaning: [
      "The operating system gives this error when a volume has no free blocks or inodes, or when a quota or another limit is used up. When they cannot persist data, Redis and Valkey by default refuse writes with MISCONF, and etcd exits.",
      "卷上没有空闲的块或 inode，或配额等限额用尽时，操作系统会返回这个错误。无法持久化时，Redis 和 Valkey 默认以 MISCONF 拒绝写入，etcd 则会退出。",
    ],
    check: [
      "Check the data volume with df -h and df -i. Free space or enlarge it, without deleting the server's data files.",
      "用 df -h 和 df -i 检查数据卷。释放空间或扩容，但不要删除服务器的数据文件。",
    ],
  },
  // Redis' redisOutOfMemoryHandler, and Go's runtime.
  noMemory: {
    match: /^Out Of Memory allocating|^fatal error: .*(?:out of|cannot allocate) memory/,
    severity: "fault",
    title: ["An allocation of memory failed", "内存分配失败"],
    meaning: [
      "A process logs this when the system refuses it memory, and then ends. Memory may be used up, or one request may be far too large, as with damaged data.",
      "系统拒绝分配内存时，进程会记录这一行并退出。可能是内存耗尽，也可能是单次申请过大，例如数据损坏时。",
    ],
    check: [
      "Compare the requested size with the memory of the host or container. In Redis and Valkey, set maxmemory well below that.",
      "把申请的大小与主机或容器的内存比较。Redis 和 Valkey 的 maxmemory 应明显低于可用内存。",
    ],
  },
  // EMFILE and ENFILE, as in Redis' connSocketAcceptHandler.
  noDescriptors: {
    match: /too many open files/i,
    severity: "fault",
    title: ["Too many files were open", "打开的文件过多"],
    meaning: [
      "The operating system gives this error at its limit of file descriptors. New connections and new files then fail.",
      "文件描述符达到上限时，操作系统会返回这个错误。此时无法建立新连接，也无法打开新文件。",
    ],
    check: [
      "Raise ulimit -n or LimitNOFILE, and look for a client that leaks connections.",
      "调高 ulimit -n 或 LimitNOFILE，并查找泄漏连接的客户端。",
    ],
  },
  // Redis' listenToPort, initListeners and clusterInitLast, and etcd's StartEtcd.
  noPort: {
    match: /^Failed listening on port|bind: address already in use|listen tcp \S+ bind: /i,
    severity: "fault",
    title: ["A server could not listen on an address", "服务器无法监听某个地址"],
    meaning: [
      "A server logs this when it cannot open a listening socket. Another process may have the port, perhaps an earlier copy of the server, or the address may not belong to this host.",
      "服务器无法打开监听套接字时会记录这一行。端口可能被其他进程占用（也许是尚未退出的同一服务），地址也可能不属于本机。",
    ],
    check: [
      "Find the port's owner with ss -ltnp, and check that the configured address belongs to this host.",
      "用 ss -ltnp 查看端口被谁占用，并确认配置的地址属于本机。",
    ],
  },
  // Sentinel's createSentinelAddr, and the resolvers of C and Go.
  noName: {
    match: /Failed to resolve|Can't resolve|no such host|Name or service not known/,
    severity: "fault",
    title: ["A host name could not be resolved", "无法解析主机名"],
    meaning: [
      "A server logs this when DNS gives no address for a name. That is routine while a container or pod restarts. A sentinel also logs it for every name unless resolve-hostnames is on, and slow lookups can stall it.",
      "DNS 查不到某个名称的地址时，服务器会记录这一行。容器或 Pod 重启期间这很常见。未开启 resolve-hostnames 时，哨兵对任何名称都会这样记录；缓慢的查询还可能使它卡顿。",
    ],
    check: [
      "Look the name up in DNS from that server. A pod's name may exist only while the pod is ready. A sentinel also needs resolve-hostnames yes.",
      "在该服务器上用 DNS 查询这个名称。Pod 的名称可能只在它就绪时存在。哨兵还需要 resolve-hostnames yes。",
    ],
  },
  // Redis' loadServerConfigFromString, and etcd's startEtcdOrProxyV2 and VerifyBootstrap.
  badConfig: {
    match:
      /FATAL CONFIG FILE ERROR|^Bad directive or wrong number|^Can't chdir to|^(?:failed to verify|error verifying) flags|^flag provided but not defined|couldn't find local name|but missing from --initial-|cluster \S+ has duplicate url|port number too high/,
    severity: "fault",
    title: ["A server rejected its configuration", "服务器不接受它的配置"],
    meaning: [
      "A server logs this at start-up, and exits, when a setting is unknown, has an unusable value, or contradicts another.",
      "某项设置未知、取值不可用或与其他设置矛盾时，服务器会在启动时记录这一行并退出。",
    ],
    check: [
      "Correct the setting that this line or the next ones name, and check that this version has it.",
      "改正这一行或随后几行指出的设置，并确认当前版本支持它。",
    ],
  },
  // Redis' prepareForShutdown and sigShutdownHandler, and etcd's HandleInterrupts.
  shutDown: {
    match:
      /^User requested shutdown|^Received (?:SIG(?:TERM|INT)|shutdown signal)|^You insist|is now ready to exit|^received (?:\w+ )?signal[,;] shutting down/,
    severity: "symptom",
    title: ["A server was asked to stop", "服务器被要求停止"],
    meaning: [
      'A server logs this on SIGTERM or SIGINT, and Redis also on SHUTDOWN. It is routine in a restart or an upgrade. "User requested" does not mean that a person sent it.',
      "收到 SIGTERM 或 SIGINT 时服务器会记录这一行，Redis 收到 SHUTDOWN 时也是如此。重启或升级时这是正常的。“User requested”并不表示是人发出的。",
    ],
    check: [
      "If the shutdown was not planned, find the sender of the signal or command: a service manager, a liveness probe or an eviction.",
      "如果关闭不在计划内，请查明信号或命令的来源：服务管理器、存活探针或驱逐。",
    ],
  },
} as const satisfies Record<string, Note>;
