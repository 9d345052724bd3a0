/** Notes on how Redis and Valkey save and load their data. */
import type { Note } from "./note.js";

export const PERSISTENCE = {
  // rdbSaveBackground
  noFork: {
    match: /^Can't save in background: fork: (?:Cannot allocate|Out of) memory/,
    severity: "fault",
    title: ["A save could not fork for lack of memory", "内存不足，无法 fork 保存进程"],
    meaning: [
      "Redis logs this when the kernel refuses to create the child process for a save. Without overcommit, that can happen while memory is still free. After a failed background save, a master with save points refuses writes with MISCONF until a save succeeds, unless stop-writes-on-bgsave-error is off.",
      "内核拒绝创建用于保存的子进程时，Redis 会记录这一行。未开启 overcommit 时，即使还有空闲内存也可能如此。后台保存失败后，配置了 save 的主节点会以 MISCONF 拒绝写入，直到保存成功，除非关闭了 stop-writes-on-bgsave-error。",
    ],
    check: [
      "Set vm.overcommit_memory to 1, and leave free memory beyond maxmemory.",
      "把 vm.overcommit_memory 设为 1，并在 maxmemory 之外留出空闲内存。",
    ],
  },
  // rdbSaveInternal, rdbSave, rdbSaveBackground and backgroundSaveDoneHandlerDisk. Redis cancels its own children
  // with SIGUSR1, which is 10 on Linux and 30 on macOS.
  noSave: {
    match:
      /^(?:Can't save in background|Background saving (?:error|terminated by signal (?![13]0))|Failed opening .* for saving|Write error (?:while )?saving DB|Error moving temp DB)/,
    severity: "fault",
    title: ["A save failed", "保存失败"],
    meaning: [
      "Redis logs this when it cannot write an RDB file, or when the child that writes it fails or is killed. After a failed background save, a master with save points refuses writes with MISCONF until a save succeeds, unless stop-writes-on-bgsave-error is off.",
      "无法写入 RDB 文件，或负责写入的子进程失败或被终止时，Redis 会记录这一行。后台保存失败后，配置了 save 的主节点会以 MISCONF 拒绝写入，直到保存成功，除非关闭了 stop-writes-on-bgsave-error。",
    ],
    check: [
      "Check that dir and dbfilename are the ones that you set, and writable. After a failed fork, check the limits on processes. Signal 9 may be from the OOM killer. Then run BGSAVE.",
      "确认 dir 和 dbfilename 是你设置的值，且可以写入。如果是 fork 失败，检查进程数限制。信号 9 可能来自 OOM killer。然后运行 BGSAVE。",
    ],
  },
  // processCommand
  replicaCannotPersist: {
    match: /^Guru Meditation: Replica was unable to write command to disk/,
    severity: "fault",
    title: ["A replica stopped because it could not persist writes", "副本因无法持久化写入而停止"],
    meaning: [
      "A replica panics on purpose when its master sends a write while its last background save, or a write or sync of its AOF, has failed. Possible causes are a full, read-only or faulty disk, a failed fork, and a child that was killed.",
      "上一次后台保存失败，或 AOF 的写入或同步失败之后，如果主节点又发来写入，副本会主动 panic。可能的原因有磁盘已满、只读或有故障，fork 失败，以及子进程被终止。",
    ],
    check: [
      "Find the error of the save or the AOF in the lines before it. With replica-ignore-disk-write-errors yes, a replica keeps running without persistence instead.",
      "在它之前的日志中查找保存或 AOF 的错误。设置 replica-ignore-disk-write-errors yes 后，副本会在无法持久化的情况下继续运行。",
    ],
  },
  // finishShutdown
  noExit: {
    match: /, can't exit\.|rrors trying to shut down the server/,
    severity: "fault",
    title: ["A shutdown failed", "关闭失败"],
    meaning: [
      "Redis logs this when it gives up a shutdown and keeps running, as when the final save fails or its first append-only file is unfinished. Killing the process can lose its unsaved writes.",
      "Redis 放弃关闭并继续运行时会记录这一行，例如退出前的保存失败，或第一个 AOF 文件尚未写完。强行结束进程可能丢失尚未保存的写入。",
    ],
    check: [
      "Let a save succeed first, or give up those writes with SHUTDOWN NOSAVE.",
      "先让保存成功，或用 SHUTDOWN NOSAVE 放弃这些写入。",
    ],
  },
  // flushAppendOnlyFile, aofOpenIfNeededOnServerStart and finishShutdown
  noAppend: {
    match:
      /^(?:Error writing to|Short write while writing to|Fail to fsync) the AOF file|^Can't open (?:the|or create) append-only/,
    severity: "fault",
    title: ["The append-only file could not be written", "无法写入 AOF 文件"],
    meaning: [
      "Redis logs this when opening, writing or syncing its AOF fails, as on a full, read-only or faulty disk. The server may then refuse writes with MISCONF, exit, or leave the AOF off.",
      "打开、写入或同步 AOF 失败时，Redis 会记录这一行，例如磁盘已满、只读或有故障。服务器随后可能以 MISCONF 拒绝写入、退出，或保持 AOF 关闭。",
    ],
    check: ["Check the owner, permissions, free space and disk of dir.", "检查 dir 的属主、权限、剩余空间和所在磁盘。"],
  },
  // rewriteAppendOnlyFile, rewriteAppendOnlyFileBackground and backgroundRewriteDoneHandler
  noRewrite: {
    match:
      /^(?:Can't rewrite|Error moving temp|Write error writing) append only file|^Opening the temp file for AOF|^Error trying to \w+ the (?:temporary|existing) AOF|^Background AOF rewrite (?:terminated (?:with error|by signal (?![13]0))|has repeatedly failed)/,
    severity: "fault",
    title: ["A rewrite of the append-only file failed", "AOF 重写失败"],
    meaning: [
      "Redis logs this when it cannot fork for a rewrite, cannot write or rename the new file, or when the child is killed. A file that is in use grows until a rewrite succeeds.",
      "无法为重写而 fork、无法写入或重命名新文件，或子进程被终止时，Redis 会记录这一行。重写成功之前，正在使用的文件会不断增大。",
    ],
    check: [
      "Check the permissions and free space of dir. After a failed fork or signal 9, check free memory and vm.overcommit_memory. Then run BGREWRITEAOF.",
      "检查 dir 的权限和剩余空间。如果是 fork 失败或信号 9，检查空闲内存和 vm.overcommit_memory。然后运行 BGREWRITEAOF。",
    ],
  },
  // rdbLoadRioWithLoadingCtx
  rdbVersion: {
    match: /^Can't handle RDB format version/,
    severity: "fault",
    title: ["An RDB version is not supported", "不支持的 RDB 版本"],
    meaning: [
      "Redis logs this when a file, or a master's copy, has a format that it does not know. A later version or another product may have written it, as after a downgrade, or when a master is upgraded before its replicas.",
      "文件或主节点发来的数据使用了未知的格式时，Redis 会记录这一行。数据可能由更新的版本或其他产品写出，例如降级之后，或主节点先于副本升级时。",
    ],
    check: [
      "Run the product that wrote the data, in the same or a later version. Upgrade replicas before their master.",
      "使用写出这份数据的产品的相同或更新版本。先升级副本，再升级主节点。",
    ],
  },
  // rdbLoadRioWithLoadingCtx and rdbReportError
  badRdb: {
    match: /^(?:Short read or OOM loading|Wrong signature trying|Wrong RDB checksum|Internal error in RDB reading)/,
    severity: "fault",
    title: ["RDB data could not be read", "无法读取 RDB 数据"],
    meaning: [
      "Redis logs this when RDB data ends early or fails a check. The file may be damaged or from another product. With diskless loading, a broken connection gives the same line.",
      "RDB 数据提前结束或未通过校验时，Redis 会记录这一行。文件可能已损坏或来自其他产品。使用无盘载入时，连接中断也会产生同样的日志。",
    ],
    check: [
      "Keep the file, and run redis-check-rdb on it. If it is damaged, use a backup or another server's copy.",
      "保留该文件，用 redis-check-rdb 检查。如果已损坏，请使用备份或其他服务器上的数据。",
    ],
  },
  // loadSingleAppendOnlyFile, loadAppendOnlyFiles and getAppendOnlyFileSize
  badAof: {
    match:
      /^(?:Bad file format|Unexpected end of file|Unrecoverable error|Unknown command \S+) reading the append only file|AOF loading aborted|^The append log file .* doesn't exist/,
    severity: "fault",
    title: ["An append-only file could not be read", "无法读取 AOF 文件"],
    meaning: [
      "Redis logs this when a part of its AOF is missing, cut off or damaged, or has a command that it does not know. At start-up, it then exits.",
      "AOF 的某一部分缺失、不完整、已损坏或含有未知命令时，Redis 会记录这一行。如果发生在启动时，它随后会退出。",
    ],
    check: [
      "Back the file up, and run redis-check-aof. Its --fix discards everything after the damage. An unknown command needs its module or its original name instead.",
      "备份该文件，再运行 redis-check-aof。--fix 会丢弃损坏处之后的全部内容。如果是未知命令，则需要加载模块或恢复命令原名。",
    ],
  },
  // loadSingleAppendOnlyFile
  shortAof: {
    match: /loaded anyway because aof-load-truncated/,
    severity: "failure",
    title: ["An append-only file was loaded without its end", "载入了末尾不完整的 AOF 文件"],
    meaning: [
      "Redis logs this when its AOF ends within a command or a transaction. It drops that incomplete part, and goes on.",
      "AOF 在某条命令或某个事务的中间结束时，Redis 会记录这一行。它丢弃不完整的部分，然后继续。",
    ],
    check: ["Look for a power cut or a full disk, and check appendfsync.", "排查断电或磁盘写满，并检查 appendfsync。"],
  },
  // flushAppendOnlyFile
  slowAof: {
    match: /fsync is taking too long/,
    severity: "failure",
    title: ["Syncing the append-only file was slow", "AOF 同步缓慢"],
    meaning: [
      "Redis logs this when it has put off a write to the AOF for two seconds, because the previous fsync has not finished. All commands wait while a write to the AOF blocks.",
      "上一次 fsync 迟迟未完成，导致 AOF 写入被推迟两秒时，Redis 会记录这一行。AOF 写入阻塞时，所有命令都要等待。",
    ],
    check: [
      "Look for other load on the disk. no-appendfsync-on-rewrite avoids the wait during saves, but risks more writes in a power cut.",
      "排查磁盘上的其他负载。no-appendfsync-on-rewrite 可以避免保存期间的等待，但断电时可能丢失更多写入。",
    ],
  },
  // rdbLoadRioWithLoadingCtx
  emptyRdb: {
    match: /^Done loading RDB, keys loaded: 0,/,
    severity: "symptom",
    title: ["No keys were loaded from RDB data", "从 RDB 数据中没有载入任何键"],
    meaning: [
      "Redis logs this after it reads a file, or a master's copy, without live keys. That is routine in a new deployment, for a master without slots, and for the base of an AOF. A replica also logs it when it copies a master that restarted without its data.",
      "读取的文件或主节点发来的数据中没有有效的键时，Redis 会记录这一行。对新部署、没有槽的主节点和 AOF 的基础文件来说，这是正常的。主节点重启后丢失了数据，副本再复制它时，也会这样记录。",
    ],
    check: [
      "If you expected keys, run DBSIZE, and check dir, save and appendonly on the master. A master without persistence must not restart automatically.",
      "如果本应有数据，请运行 DBSIZE，并检查主节点的 dir、save 和 appendonly。没有持久化的主节点不应自动重启。",
    ],
  },
  // finishShutdown
  finalSave: {
    match: /^Saving the final RDB/,
    severity: "notice",
    title: ["A save began before a shutdown", "关闭前开始保存"],
    meaning: [
      'Redis logs this in a normal shutdown, and "DB saved on disk" when the save is complete. If the process is killed in between, the previous RDB file stays.',
      "正常关闭时 Redis 会记录这一行，保存完成后再记录“DB saved on disk”。如果进程在此期间被终止，留下的是上一个 RDB 文件。",
    ],
    check: [
      "Give the shutdown more time than a save takes, with TimeoutStopSec or terminationGracePeriodSeconds.",
      "用 TimeoutStopSec 或 terminationGracePeriodSeconds 为关闭留出比一次保存更长的时间。",
    ],
  },
} as const satisfies Record<string, Note>;
