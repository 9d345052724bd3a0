/** Notes on the process, the settings and the clients of Redis and Valkey. */
import type { Note } from "./note.js";

export const REDIS = {
  // sigsegvHandler, _serverAssert and _serverPanic, in a process with the role C
  childCrashed: {
    match: /crashed by signal|=== (?:RECURSIVE )?ASSERTION FAILED|^==> .* is not true|^Guru Meditation/,
    role: "C",
    severity: "fault",
    title: ["A child process, or a server that was starting, crashed", "子进程或正在启动的服务器崩溃"],
    meaning: [
      "A child logs this on a fatal signal, a failed assertion or a panic. Its save, rewrite or copy fails, which need not end the server. A server marks its own lines as a child's in the first moments of its start.",
      "子进程收到致命信号、断言失败或 panic 时会记录这一行。它负责的保存、重写或复制失败，但服务器不一定因此结束。服务器刚开始启动时，也会把自己的日志标为子进程的。",
    ],
    check: [
      "Search the issues of the server and its modules for the top of the stack trace, and try the latest patch release.",
      "在服务器及其模块的 issue 中搜索堆栈顶部的函数，并尝试最新的补丁版本。",
    ],
  },
  // sigsegvHandler, _serverAssert and _serverPanic
  crashed: {
    match: /crashed by signal|=== (?:RECURSIVE )?ASSERTION FAILED|^==> .* is not true|^Guru Meditation/,
    severity: "fault",
    title: ["A process crashed", "进程崩溃"],
    meaning: [
      "Redis logs this on a fatal signal, a failed assertion or a panic. Possible causes are a bug in the server or a module, damaged data, faulty or exhausted memory, and a signal from another process. Redis also panics on purpose after some errors, which the line then names.",
      "收到致命信号、断言失败或 panic 时，Redis 会记录这一行。可能的原因有服务器或模块的缺陷、数据损坏、内存故障或耗尽，以及其他进程发来的信号。遇到某些错误时 Redis 也会主动 panic，这一行会给出原因。",
    ],
    check: [
      "Search the issues of the server and its modules for the top of the stack trace, and try the latest patch release.",
      "在服务器及其模块的 issue 中搜索堆栈顶部的函数，并尝试最新的补丁版本。",
    ],
  },
  // rewriteConfigOverwriteFile, sentinelFlushConfig and sentinelCheckConfigFile
  noConfigSave: {
    match:
      /^Could not (?:rename|create) tmp config|not able to save the new configuration|^CONFIG REWRITE failed|^Sentinel config file .* not writable/,
    severity: "fault",
    title: ["A configuration file could not be written", "无法写入配置文件"],
    meaning: [
      "Redis logs this when CONFIG REWRITE fails, and a sentinel when it cannot save its state. Changes, such as a new master, are forgotten at a restart unless a later write succeeds. A sentinel does not start with a read-only file.",
      "CONFIG REWRITE 失败时 Redis 会记录这一行；哨兵无法保存状态时也是如此。除非之后写入成功，新主节点等变更会在重启时丢失。配置文件只读时，哨兵无法启动。",
    ],
    check: [
      "Make the file and its directory writable. In a container, mount the directory instead of the file.",
      "让文件及其目录可写。在容器中应挂载目录，而不是单个文件。",
    ],
  },
  // tlsConfigure, createSSLContext and initListeners
  badTls: {
    match: /^Failed to (?:configure TLS|load (?:client )?(?:certificate|private key))/,
    severity: "fault",
    title: ["TLS settings could not be loaded", "无法载入 TLS 设置"],
    meaning: [
      "Redis logs this when a certificate, a key or another TLS setting is missing, unreadable or invalid. At start-up the server exits. A CONFIG SET fails, and the old settings stay.",
      "证书、私钥或其他 TLS 设置缺失、不可读或无效时，Redis 会记录这一行。如果发生在启动时，服务器会退出；如果是 CONFIG SET，则命令失败，原设置不变。",
    ],
    check: [
      "Check that the server's user can read the certificate, the key and the CA file, and that the key fits the certificate.",
      "确认服务器的用户能读取证书、私钥和 CA 文件，且私钥与证书匹配。",
    ],
  },
  // moduleLoad and moduleLoadFromQueue
  noModule: {
    match:
      /^Module \S+ (?:failed to load|initialization failed)|^Can't load module from|^The RDB file contains .*module/,
    severity: "fault",
    title: ["A module was missing or did not load", "模块缺失或无法加载"],
    meaning: [
      "Redis logs this when it cannot load a module's file, when the module refuses to start, or when RDB data needs a module that is not loaded.",
      "无法加载模块文件、模块拒绝启动，或 RDB 数据需要某个未加载的模块时，Redis 会记录这一行。",
    ],
    check: [
      "Check the path, permissions and version of the module in loadmodule. If you did not ask for this module, find the client that sent MODULE LOAD.",
      "检查 loadmodule 中模块的路径、权限和版本。如果你没有要求加载它，请找出发送 MODULE LOAD 的客户端。",
    ],
  },
  // scriptInterrupt
  slowScript: {
    match: /^(?:Lua slow|Slow) script detected/,
    severity: "failure",
    title: ["A script ran for too long", "脚本运行时间过长"],
    meaning: [
      "Redis logs this when a script or a function exceeds busy-reply-threshold. Other clients get BUSY until the script ends.",
      "脚本或函数的运行时间超过 busy-reply-threshold 时，Redis 会记录这一行。脚本结束之前，其他客户端会收到 BUSY。",
    ],
    check: [
      "Run SCRIPT KILL or FUNCTION KILL. If the script has written, only SHUTDOWN NOSAVE stops it. Then shorten the script.",
      "运行 SCRIPT KILL 或 FUNCTION KILL。如果脚本已经写入，只有 SHUTDOWN NOSAVE 能终止它。之后请缩短脚本。",
    ],
  },
  // closeClientOnOutputBufferLimitReached and readQueryFromClient
  clientBuffer: {
    match: /output buffer limits|^Closing client that reached max query buffer/,
    severity: "failure",
    title: ["A connection was closed at a buffer limit", "连接因缓冲区超限而被关闭"],
    meaning: [
      "Redis logs this when a connection's unsent replies, or its unprocessed commands, exceed their limit. The client may read too slowly, or a request or reply may be very large.",
      "连接中未发送的回复或未处理的命令超过上限时，Redis 会记录这一行。可能是客户端读取太慢，也可能是请求或回复非常大。",
    ],
    check: [
      "Find the client by its addr. Reduce its load, or raise client-output-buffer-limit (normal, pubsub or replica) or client-query-buffer-limit.",
      "按 addr 找到客户端。降低它的负载，或调高 client-output-buffer-limit（normal、pubsub 或 replica）或 client-query-buffer-limit。",
    ],
  },
  // clientAcceptHandler and clusterConnAcceptHandler
  notAccepted: {
    match: /^Error accepting (?:a client|cluster node) connection/,
    severity: "symptom",
    title: ["An incoming connection failed", "传入的连接失败"],
    meaning: [
      "Redis logs this when a connection fails before its first command, usually in the TLS handshake. One side may not use TLS or may refuse a certificate. A probe that only opens the port has the same effect.",
      "连接在第一条命令之前就失败时，Redis 会记录这一行，通常发生在 TLS 握手中。可能有一方未使用 TLS 或不接受证书。只打开端口的探针也有同样的效果。",
    ],
    check: [
      "Read the error in the line. Compare the client's TLS settings with tls-auth-clients, tls-replication and tls-cluster.",
      "阅读这一行中的错误。把客户端的 TLS 设置与 tls-auth-clients、tls-replication 和 tls-cluster 进行比较。",
    ],
  },
  // securityWarningCommand
  httpRequest: {
    match: /^Possible SECURITY ATTACK detected/,
    severity: "symptom",
    title: ["A client sent HTTP to a Redis port", "客户端向 Redis 端口发送了 HTTP"],
    meaning: [
      "Redis logs this, and closes the connection, when it receives POST or Host: as a command. The sender may be a health check, a metrics scraper or an attacker.",
      "收到 POST 或 Host: 命令时，Redis 会记录这一行并关闭连接。发送者可能是健康检查、指标采集器或攻击者。",
    ],
    check: [
      "Find the sender, and check that only your own clients can reach the port.",
      "找出发送者，并确认只有你自己的客户端能访问该端口。",
    ],
  },
} as const satisfies Record<string, Note>;
