/** Notes on the data, the quota and the disk of an etcd member. */
import type { Note } from "./note.js";

export const ETCD_DATA = {
  // applyEntryNormal, applierV3backend.Alarm, and the errors ErrNoSpace and ErrGRPCNoSpace
  quota: {
    match:
      /^alarm (?:raised.* alarm=)?NOSPACE|database space exceeded|exceeded backend quota|etcdserver: no space|^no space$|\/health.{0,40}NOSPACE/,
    severity: "fault",
    title: ["etcd reported its space quota as exceeded (NOSPACE)", "etcd 报告空间配额超限（NOSPACE）"],
    meaning: [
      "etcd logs this when a write would take a member's database beyond its quota, and for refusals while the alarm is active. Until the alarm is disarmed, all members refuse puts and lease grants. Reads and deletes still work.",
      "某次写入会使成员的数据库超出配额时，etcd 会记录这一行；告警期间拒绝请求时也会记录。告警解除之前，所有成员都拒绝 put 和租约申请。读取和删除不受影响。",
    ],
    check: [
      "Run etcdctl compact, defrag on each member, and alarm disarm. Then check auto-compaction and --quota-backend-bytes.",
      "运行 etcdctl compact，在每个成员上 defrag，再 alarm disarm。然后检查自动压缩和 --quota-backend-bytes。",
    ],
  },
  // corruptionChecker, applierV3backend.Alarm, and the error ErrCorrupt
  corruptAlarm: {
    match:
      /^alarm (?:raised.* alarm=)?CORRUPT|etcdserver: corrupt cluster|found data inconsistency|^found different hash/,
    severity: "fault",
    title: ["etcd reported that members' data differ", "etcd 报告成员之间的数据不一致"],
    meaning: [
      "etcd logs this when a check finds different hashes for one revision, and while the CORRUPT alarm is active. With that alarm, members refuse reads and writes of keys.",
      "检查发现同一修订号的哈希不同时，以及 CORRUPT 告警期间，etcd 会记录这一行。告警期间，成员拒绝读写键。",
    ],
    check: [
      "Compare the members with etcdctl endpoint hashkv --cluster, and replace the one that differs.",
      "用 etcdctl endpoint hashkv --cluster 比较各成员，替换不一致的那个。",
    ],
  },
  // raftLog.commitTo
  lostLog: {
    match: /tocommit\(\d+\) is out of range/,
    severity: "fault",
    title: ["A member's log was shorter than the commit index that it was given", "成员的日志短于它收到的提交索引"],
    meaning: [
      "Raft panics with this when it is told to commit entries that it does not have. The member may have kept its ID while its data directory was erased or rolled back, or its disk may have lost synced writes.",
      "Raft 被要求提交自己没有的条目时会这样 panic。可能是成员的 ID 没变，而数据目录被清空或回退了；也可能是磁盘丢失了已同步的写入。",
    ],
    check: [
      "If a majority still runs, replace the member: etcdctl member remove, move its data directory aside, then member add. Otherwise restore a snapshot.",
      "如果多数派仍在运行，请替换该成员：etcdctl member remove，移走它的数据目录，再 member add。否则从快照恢复。",
    ],
  },
  // NewServer, recoverSnapshotBackend, readWAL and raft.loadState, and bbolt's checks of its pages
  corrupt: {
    match:
      /(?:^|(?:wal|walpb|snap): )crc mismatch|^failed to find \[SNAPSHOT-INDEX\]|failed to recover v3 backend|recovering backend from snapshot error|(?:WAL,|(?:WAL|wal) error .*) cannot be repaired|state\.commit \d+ is out of range|wal: (?:file not found|max entry size)|freepages: failed|invalid freelist page|database file \S+ (?:of the backend is missing|does not match)/,
    severity: "fault",
    title: ["Damaged or missing data was found", "发现数据损坏或缺失"],
    meaning: [
      "etcd logs this when its log, snapshot or database fails a check, or when they do not fit together. Other programs that use bbolt log the same errors about its pages. Possible causes are a power cut, a faulty or full disk, and files that were deleted or copied in part.",
      "日志、快照或数据库未通过校验，或彼此对不上时，etcd 会记录这一行。使用 bbolt 的其他程序也会记录同样的页面错误。可能的原因有断电、磁盘故障或写满，以及文件被删除或只复制了一部分。",
    ],
    check: [
      "If a majority still runs, replace the member: etcdctl member remove, move its data directory aside, then member add. Otherwise restore a snapshot.",
      "如果多数派仍在运行，请替换该成员：etcdctl member remove，移走它的数据目录，再 member add。否则从快照恢复。",
    ],
  },
  // NewServer and identifyDataDirOrDie
  noDirectory: {
    match: /cannot (?:access|write to) (?:data|member|WAL) directory|(?:failed to list|error listing) data dir/,
    severity: "fault",
    title: ["A member could not use its data directory", "成员无法使用数据目录"],
    meaning: [
      "etcd logs this at start-up, and exits, when it cannot create, list or write that directory.",
      "无法创建、列出或写入该目录时，etcd 会在启动时记录这一行并退出。",
    ],
    check: [
      "Check the owner and the mode (700) of --data-dir, and that its volume is writable.",
      "检查 --data-dir 的属主和权限（700），并确认所在的卷可写。",
    ],
  },
  // openBackend
  lockedDatabase: {
    match: /^db file is flocked|^another etcd process is using/,
    severity: "fault",
    title: ["Opening the database took more than ten seconds", "打开数据库超过十秒"],
    meaning: [
      "etcd logs this when another process holds the lock on its database, or when the file is slow to load. It keeps waiting.",
      "其他进程持有数据库的锁，或文件载入缓慢时，etcd 会记录这一行，并继续等待。",
    ],
    check: [
      "Look for another etcd with the same --data-dir. Otherwise the file may be large or the disk slow: give the start more time.",
      "查找是否有另一个 etcd 使用相同的 --data-dir。否则可能是文件太大或磁盘太慢：请给启动留出更多时间。",
    ],
  },
  // restartAsStandaloneNode
  forcedNewCluster: {
    match: /^forcing restart (?:of )?member/,
    severity: "fault",
    title: ["A member was started with --force-new-cluster", "成员以 --force-new-cluster 启动"],
    meaning: [
      "etcd logs this when that flag makes it a cluster of one, as in a recovery. It keeps only the writes that it knew to be committed, so a member that was behind can lack acknowledged writes.",
      "该参数使成员变为单成员集群时（例如在恢复过程中），etcd 会记录这一行。它只保留自己知道已提交的写入，因此落后的成员可能缺少已确认的写入。",
    ],
    check: [
      "Keep the old members' data directories, and compare their revisions with this one. Remove the flag before the next start.",
      "保留旧成员的数据目录，把它们的修订号与这个成员比较。下次启动前去掉这个参数。",
    ],
  },
  // WAL.sync
  slowDisk: {
    match: /slow fdatasync|sync duration of/,
    severity: "failure",
    title: ["Syncing the write-ahead log was slow", "预写日志同步缓慢"],
    meaning: [
      "etcd logs this when one fdatasync takes more than a second. The disk may be slow, busy or throttled, or the whole process may have been paused. Writes, votes and heartbeats wait too, which can cause timeouts and elections.",
      "一次 fdatasync 超过一秒时，etcd 会记录这一行。可能是磁盘缓慢、繁忙或被限流，也可能是整个进程被暂停过。写入、投票和心跳也要等待，可能引起超时和选举。",
    ],
    check: [
      "Check etcd_disk_wal_fsync_duration_seconds: its 99th percentile should be below 10 ms. Give etcd a fast disk of its own.",
      "检查 etcd_disk_wal_fsync_duration_seconds：99 分位应低于 10 毫秒。给 etcd 单独使用一块快速磁盘。",
    ],
  },
} as const satisfies Record<string, Note>;
