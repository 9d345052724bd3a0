// The notes and role changes of incident reports. These tests need no browser.
// recordings/runs has logs of real servers, without some start-up notices, stream notices and repeats.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { NOTES, findings } from "./findings.mjs";
import { A, B, C, etcd, nodeId, redis } from "./lines.mjs";

const RECORDINGS = new URL("recordings/", import.meta.url);
const read = (path) => readFileSync(new URL(path, RECORDINGS), "utf8");
const run = (name) => findings(read(`runs/${name}.log`));
const ofRedis = (message, role = "M") => redis(role, [[0, message]]);
const ofEtcd = (message, fields) => etcd([[0, message, fields]]);

const MASTER = "master m 10.0.0.1 6379";
const REPLICA = "slave 10.0.0.2:6379 10.0.0.2 6379 @ m 10.0.0.1 6379";
const NODE = nodeId("a");

/** A line for each note. */
const EXAMPLES = {
  diskFull: ofRedis("Write error saving DB on disk: No space left on device"),
  noMemory: ofRedis("Out Of Memory allocating 64 bytes!"),
  noDescriptors: ofRedis("Accepting client connection: accept: Too many open files"),
  noPort: ofRedis("Failed listening on port 6379 (tcp), aborting."),
  noName: ofEtcd(`health check for peer ${B} could not connect: lookup e1: no such host`),
  badConfig: ofEtcd('couldn\'t find local name "e9" in the initial cluster configuration'),
  shutDown: "1:signal-handler (1) You insist... exiting now.",
  ownReplica: ofRedis("+convert-to-slave slave 10.0.0.1:6379 10.0.0.1 6379 @ m 10.0.0.1 6379"),
  noFitReplica: ofRedis(`-failover-abort-no-good-slave ${MASTER}`),
  promotionTimedOut: ofRedis(`-failover-abort-slave-timeout ${MASTER}`),
  notElected: ofRedis(`-failover-abort-not-elected ${MASTER}`),
  tilt: ofRedis("+tilt #tilt mode entered"),
  masterRebooted: ofRedis(`+reboot ${MASTER}`),
  reconfigurationTimedOut: ofRedis(`+failover-end-for-timeout ${MASTER}`),
  masterDown: ofRedis(`+sdown ${MASTER}`),
  quorumAgreed: ofRedis(`+odown ${MASTER} #quorum 2/2`),
  switched: ofRedis("+switch-master m 10.0.0.1 6379 10.0.0.2 6379"),
  sameAddress: ofRedis("+switch-master m 10.0.0.1 6379 10.0.0.1 6379"),
  failoverRequested: ofRedis("Executing user requested FAILOVER of 'm'"),
  sentinelDown: ofRedis(`+sdown sentinel ${NODE} 10.0.0.2 26379 @ m 10.0.0.1 6379`),
  converted: ofRedis(`+convert-to-slave ${REPLICA}`),
  redirected: ofRedis(`+fix-slave-config ${REPLICA}`),
  movedSentinel: ofRedis(`+sentinel-address-switch ${MASTER} ip 10.0.0.2 port 26379 for ${NODE}`),
  replicaDown: ofRedis(`+sdown ${REPLICA}`),
  replicaRebooted: ofRedis(`+reboot ${REPLICA}`),
  transferEnded: ofRedis("Diskless rdb transfer, last replica dropped, killing fork child."),
  lowerTerm: ofEtcd(`${A} [term: 9] ignored a MsgHeartbeat message with lower term from ${B} [term: 8]`),
  failoverDelayed: ofRedis("Next failover delay: I will not start a failover before Fri May  1 00:06:00 2026"),
  badNodesFile: ofRedis("Unrecoverable error: corrupted cluster config file."),
  replicaTooOld: ofRedis("Currently unable to failover: Disconnected from master for longer than allowed."),
  manualTimedOut: ofRedis("Manual failover timed out."),
  noVotes: ofRedis("Currently unable to failover: Failover attempt expired."),
  voteDenied: ofRedis(`Failover auth denied to ${NODE} (): its master is up`),
  forcedFailover: ofRedis("Forced failover user request accepted."),
  markedFailed: ofRedis(`Marking node ${NODE} (a name) as failing (quorum reached).`),
  stateFail: ofRedis("Cluster state changed: fail"),
  electionWon: ofRedis("Failover election won: I'm the new primary."),
  manualFailover: ofRedis("Manual failover user request accepted."),
  reconfigured: ofRedis(`Configuration change detected. Reconfiguring myself as a replica of ${NODE}`),
  strayKeys: ofRedis("I have keys for unassigned slot 7. Taking responsibility for it."),
  addressChanged: ofRedis(`Address updated for node ${NODE} (), now 10.0.0.9:6379`),
  noFork: ofRedis("Can't save in background: fork: Cannot allocate memory"),
  noSave: ofRedis("Background saving terminated by signal 9"),
  replicaCannotPersist: ofRedis("Guru Meditation: Replica was unable to write command to disk. #server.c:4094"),
  noExit: ofRedis("Error trying to save the DB, can't exit."),
  noAppend: ofRedis("Error writing to the AOF file: Input/output error"),
  noRewrite: ofRedis("Background AOF rewrite terminated with error"),
  rdbVersion: ofRedis("Can't handle RDB format version 12"),
  badRdb: ofRedis("Short read or OOM loading DB. Unrecoverable error, aborting now."),
  badAof: ofRedis("Bad file format reading the append only file a.aof"),
  shortAof: ofRedis("AOF a.aof loaded anyway because aof-load-truncated is enabled"),
  slowAof: ofRedis("Asynchronous AOF fsync is taking too long (disk is busy?)."),
  emptyRdb: ofRedis("Done loading RDB, keys loaded: 0, keys expired: 0."),
  finalSave: ofRedis("Saving the final RDB snapshot before exiting."),
  replicaBuffer: ofRedis("Client id=4 flags=S cmd=psync closed for overcoming of output buffer limits."),
  noAuth: ofRedis("Unexpected reply to PSYNC from master: -NOAUTH Authentication required."),
  noCopyFile: ofRedis("Opening the temp file needed for MASTER <-> REPLICA synchronization: Permission denied"),
  copyNotLoaded: ofRedis("Failed trying to load the MASTER synchronization DB from disk"),
  diverged: ofRedis("== CRITICAL == This replica is sending an error to its master: 'unknown command'"),
  syncTimeout: ofRedis("Disconnecting timedout replica (full sync): 10.0.0.2:6379"),
  shortBacklog: ofRedis("Unable to partial resync with replica 10.0.0.2:6379 for lack of backlog"),
  masterLoading: ofRedis("Master is currently unable to PSYNC but should be in the future: -LOADING"),
  masterIsReplica: ofRedis("Master is currently unable to PSYNC but should be in the future: -NOMASTERLINK"),
  noMaster: ofRedis("Error condition on socket for SYNC: Connection refused"),
  copyNotSent: ofRedis("Write error sending DB to replica: Broken pipe"),
  noCopy: ofRedis("I/O error trying to sync with MASTER: connection lost"),
  replicaAhead: ofRedis("Partial resynchronization not accepted: Requested offset for second ID was 9"),
  otherHistory: ofRedis("Partial resynchronization not accepted: Replication ID mismatch"),
  madeMaster: ofRedis("MASTER MODE enabled (user request from 'id=4')"),
  madeReplica: ofRedis("REPLICAOF 10.0.0.1:6379 enabled (user request from 'id=4')"),
  lostMaster: ofRedis("Connection with master lost."),
  lostReplica: ofRedis("Connection with replica 10.0.0.2:6379 lost."),
  childCrashed: ofRedis("Redis 7.0.15 crashed by signal: 11", "C"),
  crashed: ofRedis("Redis 7.0.15 crashed by signal: 11"),
  noConfigSave: ofRedis("WARNING: Sentinel was not able to save the new configuration on disk!!!: Permission denied"),
  badTls: ofRedis("Failed to configure TLS. Check logs for more info."),
  noModule: ofRedis("Can't load module from a.so: server aborting"),
  slowScript: ofRedis("Slow script detected: still in execution after 5000 milliseconds."),
  clientBuffer: ofRedis("Client id=4 flags=P cmd=subscribe closed for overcoming of output buffer limits."),
  notAccepted: ofRedis("Error accepting a client connection: wrong version number"),
  httpRequest: ofRedis("Possible SECURITY ATTACK detected."),
  quota: 'May 01 00:00:00 db etcd[7]: failed to apply request "put:<key:\\"k\\">", err is etcdserver: no space',
  corruptAlarm: ofEtcd("alarm raised", { alarm: "CORRUPT" }),
  lostLog: ofEtcd("tocommit(900) is out of range [lastIndex(0)].", { level: "panic" }),
  corrupt: ofEtcd("failed to recover v3 backend from snapshot"),
  noDirectory: ofEtcd("cannot access data directory: permission denied"),
  lockedDatabase: ofEtcd("db file is flocked by another process, or taking too long"),
  forcedNewCluster: ofEtcd("forcing restart member"),
  slowDisk: ofEtcd("slow fdatasync", { took: "2s" }),
  wrongCluster: ofEtcd("request cluster ID mismatch"),
  cannotJoin: ofEtcd("discovery failed", { level: "fatal", error: `member ${A} has already been bootstrapped` }),
  expelled: ofEtcd("server error", { error: "the member has been permanently removed from the cluster" }),
  wrongVersion: ofEtcd("request sent was ignored by remote peer due to server version incompatibility"),
  certificate: ofEtcd("rejected connection", { error: "remote error: tls: bad certificate" }),
  plainText: ofEtcd("rejected connection", { error: "tls: first record does not look like a TLS handshake" }),
  wrongMember: ofEtcd("ignored streaming request; ID mismatch"),
  noMemberList: ofEtcd("failed to get cluster response", { error: "EOF" }),
  snapshotNotSent: ofEtcd("failed to send database snapshot"),
  clockDrift: ofEtcd("prober found high clock drift"),
  unreached: ofEtcd("prober detected unhealthy status", { "remote-peer-id": B }),
  droppedMessages: ofEtcd("dropped internal Raft message since sending buffer is full"),
  removedPeer: ofEtcd("rejected stream from remote peer because it was removed"),
  removed: ofEtcd(`removed member ${B}`),
  unknownPeer: ofEtcd("failed to find remote peer in cluster"),
  rejectedConnection: ofEtcd("rejected connection", { error: "EOF" }),
  steppedDown: ofEtcd(`${A} stepped down to follower since quorum is not active`),
  lateHeartbeat: ofEtcd("leader failed to send out heartbeat on time; took too long"),
  notPublished: ofEtcd("failed to publish local member to cluster", { error: "etcdserver: request timed out" }),
  higherTerm: ofEtcd(`${A} [term: 4] received a MsgAppResp message with higher term from ${B} [term: 9]`),
  transfer: ofEtcd(`${A} [term 4] starts to transfer leadership to ${B}`),
  noLeader: ofEtcd(`${A} no leader at term 9; dropping index reading msg`),
  election: ofEtcd(`${A} is starting a new election at term 7`),
  lostLeader: ofEtcd(`raft.node: ${A} lost leader ${B} at term 9`),
  slowRequests: ofEtcd("apply request took too long", { took: "2.5s" }),
  timeout: ofEtcd("timed out waiting for read index response"),
  fatal: ofEtcd("a novelty", { level: "fatal", error: "request timed out" }),
  otherWarning: ofEtcd("a novelty", { level: "warn" }),
};

test("each note is given for its example, and no other note is", () => {
  for (const name of Object.keys(NOTES)) assert.deepEqual(findings(EXAMPLES[name] ?? "").kinds, [name]);
});

test("notes have no placeholders, and are in both languages", () => {
  for (const { title, meaning, check } of Object.values(NOTES)) {
    for (const [english, chinese] of [title, meaning, check]) {
      assert.doesNotMatch(english, /\$\d|\p{Script=Han}/u);
      assert.match(chinese, /^[^$]*\p{Script=Han}[^$]*$/u);
    }
  }
});

test("lines that only resemble a problem are not notable", () => {
  for (const log of [
    ofRedis("Background saving terminated by signal 10"),
    ofRedis("WARNING Memory overcommit must be enabled!"),
    ofRedis("Done loading RDB, keys loaded: 10, keys expired: 0."),
    ofRedis("Currently unable to failover: Waiting the delay before I can start a new failover."),
    ofEtcd("alarm disarmed", { alarm: "NOSPACE" }),
    ofEtcd("request stats", { "time spent": "2.5ms" }),
    "9:signal-handler (1) Received SIGUSR1 in child, exiting now.",
    "db | FATAL: role does not exist",
    "May 01 00:00:00 db proxy[7]: received signal SIGHUP, reloading",
    "May 01 00:00:00 db kernel: eth0: frame dropped, crc mismatch",
    "May 01 00:00:00 db fsck[7]: the volume cannot be repaired",
    "May 01 00:00:00 db shop[7]: ASSERTION FAILED: the cart is empty",
  ])
    assert.deepEqual(findings(log).kinds, [], log);
});

test("a note names each of several causes or consequences, and asserts none", () => {
  for (const [kind, pattern] of Object.entries({
    promotionTimedOut: /Possible causes are .*connection.*refused.*undid the promotion/,
    madeReplica: /may continue .*partial resynchronization.*or .*full copy/,
    lostReplica: /replica.*redis-cli --rdb/,
    fatal: /redis\.log/,
    crashed: /Possible causes.*on purpose/,
    lateHeartbeat: /^[^.]+\. Possible causes are .*disk.*CPU/,
  }))
    assert.match(findings(EXAMPLES[kind]).notables[0].note.meaning[0], pattern);
});

test("a heading says no more than any line of its kind", () => {
  for (const [log, excess] of [
    [EXAMPLES.noAuth, /credentials|password/],
    [EXAMPLES.sameAddress, /changed/],
    [ofRedis("Fatal: a script wrote this"), /error was logged/],
    [ofRedis("Connection with replica 10.0.0.2:<unknown-replica-port> lost."), /master|replica\b/],
  ])
    assert.doesNotMatch(findings(log).notables[0].note.title[0], excess);
});

test("the errors of Go's libraries are not credited to etcd", () => {
  for (const error of [
    "x509: certificate signed by unknown authority",
    "http: server gave HTTP response to HTTPS client",
    "context deadline exceeded",
  ]) {
    const { notables } = findings(`May 01 00:00:00 db dockerd[7]: Get https://registry.example/: ${error}`);
    assert.match(notables[0].note.meaning[0], /^Any Go program/);
  }
});

test("words in a client's key choose no note", () => {
  const log = ofEtcd('read-only range request "key:\\"crc mismatch\\" " took too long (2s) to execute');
  assert.deepEqual(findings(log).kinds, ["slowRequests"]);
  for (const [start, kind] of [
    ["<lua> ", "otherWarning"],
    ["Protocol error from client: id=7. Query buffer during protocol error: ", "otherWarning"],
    ["== CRITICAL == This replica is sending an error to its master: 'unknown command 'x', with args ", "diverged"],
    ["== CRITICAL == This server is sending an error to its AOF-loading-client: '", "otherWarning"],
    ["Latest backlog is: '", "otherWarning"],
    ["argv[1]: '", "otherWarning"],
    ["key '", "otherWarning"],
  ])
    assert.deepEqual(findings(ofRedis(`${start}No space left on device`)).kinds, [kind], start);
});

test("a transfer of leadership that timed out is no slow request", () => {
  const error = "etcdserver: request timed out, leader transfer took too long";
  assert.deepEqual(findings(ofEtcd(`${A} failed to transfer leadership (${error})`)).kinds, ["timeout"]);
});

test("lines of one process id that started on several ports are credited to no server", () => {
  const { roles, recording } = findings(
    redis("M", [
      [0, "Running mode=cluster, port=7001."],
      [0, "Running mode=cluster, port=7002."],
      [1, "Failover election won: I'm the new master."],
    ]),
  );
  assert.deepEqual(roles, ["? won an election, and became a master."]);
  assert.match(recording.caveats[0]("en"), /mixes several servers/);
});

test("a line keeps its own time, and a small step back begins another log", () => {
  const { timeline, recording } = findings(
    redis("X", [
      [1.05, "+new-epoch 1"],
      [1, "+new-epoch 2"],
      [0.5, "+new-epoch 3"],
      [2, "+new-epoch 4"],
    ]),
  );
  assert.deepEqual(
    timeline.map(({ text, at }) => [text.at(-1), at % 10_000]),
    [
      ["3", 500],
      ["1", 1_050],
      ["2", 1_000],
      ["4", 2_000],
    ],
  );
  assert.equal(recording.servers.length, 2);
});

test("old sentinels are told apart by process, and a journal's two names for one process are not", () => {
  const count = (...lines) => findings(lines.join("\n")).recording.servers.length;
  assert.equal(count("[7] 05 Dec 16:40:10.020 # +new-epoch 2", "[8] 05 Dec 16:40:10.798 # +new-epoch 2"), 2);
  assert.equal(count(...["etcd", "start-etcd"].map((tag) => `Jun 13 01:31:30 db ${tag}[7]: panic: no`)), 1);
});

test("lines with a masked process id or without their start are read", () => {
  assert.deepEqual(findings("FG:M 01 May 2026 00:00:00.000 # Background saving error").kinds, ["noSave"]);
  assert.deepEqual(findings('er":"snap/db.go:92","msg":"failed to find [SNAPSHOT-INDEX].snap.db"}').kinds, ["corrupt"]);
});

test("unknown fatal lines and warnings are quoted in every format", () => {
  for (const [log, kind] of [
    [ofEtcd("a novelty", { level: "panic" }), "fatal"],
    ["2026-05-01T00:00:00.000Z\tFATAL\tetcdmain/etcd.go:1\ta novelty\n", "fatal"],
    ["2026-05-01 00:00:00.000000 C | etcdmain: a novelty\n", "fatal"],
    ["panic: a novelty\n", "fatal"],
    [ofRedis("Found a novelty. Exiting."), "fatal"],
    ["2026-05-01T00:00:00.000Z\twarn\tetcdmain/etcd.go:1\ta novelty\n", "otherWarning"],
    ["2026-05-01 00:00:00.000000 E | etcdmain: a novelty\n", "otherWarning"],
    [ofRedis("a novelty"), "otherWarning"],
  ]) {
    const { kinds, notables } = findings(log);
    assert.deepEqual(kinds, [kind], log);
    assert.match(notables[0].quotes[0].text, /a novelty/);
  }
  assert.deepEqual(findings(ofRedis("a # novelty").replace("#", "*")).kinds, []);
});

test("a rare fault comes before earlier and more frequent symptoms", () => {
  const { kinds, notables } = findings(EXAMPLES.lostMaster + EXAMPLES.noMaster.repeat(9) + EXAMPLES.noAuth);
  assert.deepEqual(kinds, ["noAuth", "noMaster", "lostMaster"]);
  assert.equal(notables[1].count("en"), "9 lines, from log");
});

test("a kind quotes up to three wordings, or the first and the longest delay", () => {
  const quoted = (log) => findings(log).notables[0].quotes.map(({ text }) => text);
  const errors = ["one", "one", "two", "three", "four"].map((word, second) => [second, `FATAL: ${word}`]);
  assert.deepEqual(quoted(redis("M", errors)), ["FATAL: one", "FATAL: two", "FATAL: three"]);
  const delays = ["1.5s", "900ms", "1m2s", "9s"].map((took, second) => [second, "slow fdatasync", { took }]);
  assert.deepEqual(quoted(etcd(delays)), ["slow fdatasync took=1.5s", "slow fdatasync took=1m2s"]);
});

test("each role change restates its line", () => {
  for (const [log, sentence] of [
    [EXAMPLES.switched, "log changed the master of m from 10.0.0.1:6379 to 10.0.0.2:6379."],
    [ofRedis(`+promoted-slave ${REPLICA}`), "log saw 10.0.0.2:6379 report the role of master."],
    [EXAMPLES.converted, "log told 10.0.0.2:6379 to replicate 10.0.0.1:6379."],
    [EXAMPLES.madeMaster, "log became a master on a command."],
    [EXAMPLES.madeReplica, "log became a replica of 10.0.0.1:6379 on a command."],
    ...["Failover target 10.0.0.2:6379 is synced", "FAILOVER to 10.0.0.2:6379 time out exceeded"].map((start) => [
      ofRedis(`${start}, failing over.`),
      "log became a replica of 10.0.0.2:6379 during FAILOVER.",
    ]),
    [EXAMPLES.electionWon, "log won an election, and became a master."],
    [ofRedis("Taking over the master (user request)."), "log became a master on a command, without an election."],
    [EXAMPLES.reconfigured, "log became a replica of aaaaaaaa."],
    [ofRedis(`Migrating to orphaned master ${NODE}`), "log became a replica of aaaaaaaa."],
    [ofEtcd(`${A} became leader at term 4`), "log became the leader of term 4."],
    [ofEtcd(`raft.node: ${A} elected leader ${A} at term 4`), "log recognized itself as the leader of term 4."],
    [
      ofEtcd(`raft.node: ${A} changed leader from ${B} to ${C} at term 5`),
      `log recognized ${C} as the leader of term 5.`,
    ],
    [ofEtcd(`raft.node: ${A} lost leader ${A} at term 9`), "log was no longer the leader, in term 9."],
    [EXAMPLES.lostLeader, `log no longer had ${B} as its leader, in term 9.`],
    [EXAMPLES.steppedDown, "log stepped down from leader to follower."],
  ])
    assert.deepEqual(findings(log).roles, [sentence]);
  assert.deepEqual(findings(ofRedis("+switch-master m 10.0.0.1 6379 10.")).roles, []);
  assert.deepEqual(findings(EXAMPLES.sameAddress).roles, []);
  assert.equal(findings(ofRedis("+switch-master m 10.0.0.1 637 10.0.0.1 6379")).roles.length, 1);
});

test("an id is named only by the one log that claims it", () => {
  const claims = (second) => redis("M", [[second, `Node configuration loaded, I'm ${NODE}`]]);
  const roles = (logs) => findings({ a: EXAMPLES.reconfigured, ...logs }).roles;
  assert.deepEqual(roles({ b: claims(0) }), ["a became a replica of b."]);
  assert.deepEqual(roles({ b: claims(0), c: claims(1) }), ["a became a replica of aaaaaaaa."]);
});

test("a new process joins a server only if it starts on the same port, after that server's last line", () => {
  const line = (pid, second, message) => redis("M", [[second, message]]).replace("1:", `${pid}:`);
  const start = (pid, second, port) => line(pid, second, `Running mode=standalone, port=${port}.`);
  const promoted = (pid, second) => line(pid, second, "MASTER MODE enabled");
  const writers = (...lines) => findings(lines.join("")).roleChanges.map(({ server }) => server);
  assert.deepEqual(writers(start(7, 0, 7001), promoted(8, 1)), ["log (pid 8)"]);
  assert.deepEqual(writers(start(7, 0, 7001), promoted(7, 1), start(8, 2, 7001), promoted(8, 3)), ["7001", "7001"]);
  assert.deepEqual(writers(start(7, 0, 7001), start(8, 1, 7002), promoted(8, 2)), ["7002"]);
  // Two hosts use one port.
  assert.deepEqual(writers(start(7, 0, 7001), start(8, 1, 7001), promoted(7, 2)), ["log (pid 7)"]);
  // Two containers use one process id.
  assert.deepEqual(writers(start(1, 0, 7001), start(1, 1, 7002), promoted(1, 2)), ["?"]);

  for (const form of [
    (text) => text.replace(/^(\d+):M (.*?) 2026/gm, "[$1] $2"),
    (text) => text.replace(/^(\d+):M (.{24}) # (.*)/gm, 'pid=$1 role=primary timestamp="$2" level=notice message="$3"'),
    (text) => text.replace(/^(\d+):M (.{24}) # (.*)/gm, '{"pid":$1,"role":"primary","timestamp":"$2","message":"$3"}'),
  ])
    assert.deepEqual(writers(form(start(7, 0, 7001) + promoted(8, 1))), ["log (pid 8)"]);
});

test("a child's and a signal handler's lines go with their own server, and not with the line above", () => {
  const log = [
    "7:M 01 May 2026 00:00:00.000 * Background saving started by pid 9",
    "8:M 01 May 2026 00:00:01.000 * Ready to accept connections",
    "9:C 01 May 2026 00:00:02.000 * DB saved on disk",
    "7:signal-handler (1) Received SIGTERM scheduling shutdown...",
    "10:C 01 May 2026 00:00:03.000 * DB saved on disk",
  ];
  const { timeline, markdown } = findings({ pasted: log.join("\n") });
  assert.deepEqual(
    timeline.map(({ server }) => server),
    ["pid 8", "pid 7", "pid 7", "?"],
  );
  assert.match(markdown(), /logs of pid 7, pid 8\.[^]*do not say which/);
});

test("undated lines of mixed members keep their order", () => {
  const rows = [`${A} became leader at term 2`, "slow fdatasync", `${B} became leader at term 3`, "slow fdatasync"];
  assert.deepEqual(
    findings(rows.join("\n")).timeline.map(({ server }) => server),
    [A, "?", B, "?"],
  );
});

test("lines after a step back in time are not given to the only member that has an id", () => {
  const first = etcd([[9, `${A} became leader at term 2`]]);
  assert.deepEqual(findings({ pasted: first + EXAMPLES.slowDisk }).recording.servers, [A, "server-2"]);
});

test("in the recordings, merged by time or joined end to end, no line or id goes to another server", () => {
  for (const name of readdirSync(new URL("runs/", RECORDINGS))) {
    const apart = findings(read(`runs/${name}`));
    const { lines, servers, nameOf } = apart.recording;
    const ids = new Set(read(`runs/${name}`).match(/\b[0-9a-f]{12,40}\b/g));
    const byTime = lines.toSorted((a, b) => a.at - b.at);
    for (const rows of [byTime, lines.toSorted((a, b) => a.number - b.number)]) {
      const merged = findings({ pasted: rows.map(({ raw }) => raw).join("\n") }).recording;
      // A name from the separate logs must be the right one, and any other name must stand for one server.
      const meanings = new Map(servers.map((server) => [server, server]));
      const check = (given, truth) => {
        if (!meanings.has(given)) meanings.set(given, truth);
        assert.equal(meanings.get(given), truth, `${name}: ${given}`);
      };
      for (const { server, number } of merged.lines) if (server !== "?") check(server, rows[number - 1].server);
      for (const id of ids) if (merged.nameOf(id)) check(merged.nameOf(id), nameOf(id));
    }
  }
});

test("merged members keep their names if one line has both the name and the id", () => {
  const rows = read("runs/etcd35-scale-out.log").match(/^\{.*/gm);
  const time = (row) => Date.parse(JSON.parse(row).ts);
  const { roles } = findings(rows.toSorted((a, b) => time(a) - time(b)).join("\n"));
  assert.deepEqual(roles.toSorted(), run("etcd35-scale-out").roles.toSorted());
});

test("servers are named by labels, pods, member ids or numbers", () => {
  const servers = (text) => findings({ pasted: text }).recording.servers;
  assert.deepEqual(servers(EXAMPLES.election), [A]);
  assert.deepEqual(servers(EXAMPLES.stateFail), ["server-1"]);
  assert.deepEqual(servers(`[10.0.0.8]${EXAMPLES.tilt}[10.0.0.9]${EXAMPLES.masterDown}`), ["10.0.0.8", "10.0.0.9"]);
  const exported = [0, 1].map((pod) => `"May 1st","db-node-${pod}","${EXAMPLES.noSave.trim()}"\n`);
  assert.deepEqual(servers(exported.join("")), ["db-node-0", "db-node-1"]);
});

test("Markdown's escapes, runs of spaces and touching prefixes are read", () => {
  const line = EXAMPLES.switched;
  for (const log of [line.replace("#", "\\#"), line.replace(" 6379", "  6379"), `UTC${line}`]) {
    assert.deepEqual(findings(log).roles, findings(line).roles);
    assert.match(findings(log).markdown(), /2026-05-01 00:00:00.000 log/);
  }
});

test("a line that is cut off in its date is not joined to the line before it", () => {
  const { roles, recording } = findings(`2026-05-01 00:00:00.000000 I | raft: ${A} became leader at term 7\n2026-05`);
  assert.deepEqual([roles, recording.caveats], [["log became the leader of term 7."], []]);
});

test("the telling line of each recorded outage is among the first three", () => {
  for (const [name, kind] of Object.entries({
    "redis7-buffer-limit": "replicaBuffer",
    "redis7-saves-fail": "noSave",
    "redis7-manual-timeout": "manualTimedOut",
    "redis7-sentinel-alone": "sentinelDown",
    "redis7-bad-config": "badConfig",
    "redis8-bad-rdb": "badRdb",
    "redis8-shard-dies": "replicaTooOld",
    "valkey9-no-masterauth": "noAuth",
    "etcd34-erased": "lostLog",
    "etcd34-frozen": "lostLeader",
    "etcd34-rejoin": "higherTerm",
    "etcd34-removed": "expelled",
    "etcd34-transfer": "transfer",
    "etcd35-other-cluster": "wrongCluster",
    "etcd35-quorum": "steppedDown",
    "etcd35-shutdown": "shutDown",
  }))
    assert.ok(run(name).kinds.slice(0, 3).includes(kind), `${name}: ${run(name).kinds}`);
});

test("healthy runs and maintenance have no fault or failure", () => {
  const names = readdirSync(new URL("runs/", RECORDINGS)).filter((name) => /healthy|scale|rolling|upgrade/.test(name));
  assert.equal(names.length, 12);
  for (const name of names) {
    const severe = run(name.slice(0, -4)).kinds.filter((kind) => /fault|failure/.test(NOTES[kind].severity));
    assert.deepEqual(severe, [], name);
  }
});

test("a scale-in has one role change, and its notes name resharding and del-node", () => {
  const { roles, markdown } = run("redis7-scale-in");
  assert.deepEqual(roles, ["14790 became a replica of 15540."]);
  assert.match(markdown(), /state changed: fail\n\n.*del-node[^]*Configuration change detected.*\n\n.*resharding/);
});

test("a scale-out changes no master, and a new member only recognizes the leader", () => {
  assert.deepEqual(run("redis7-scale-out").roles, []);
  assert.deepEqual(
    run("etcd35-scale-out").roles.filter((role) => /became|^e3/.test(role)),
    ["e2 became the leader of term 2.", "e3 recognized e2 as the leader of term 2."],
  );
});

test("an upgrade leads with the shutdowns, and each server keeps its name in the new version", () => {
  for (const [name, servers, changes] of [
    [
      "redis7-to-8-upgrade",
      ["19401", "19417", "19420", "19422", "19424"],
      ["19417 became a master on a command.", "19401 became a replica of 127.0.0.1:19417 on a command."],
    ],
    [
      "etcd34-to-35-upgrade",
      ["e0", "e1", "e2"],
      ["e2 became the leader of term 2.", "e0 became the leader of term 3."],
    ],
  ]) {
    const { kinds, roles, recording } = run(name);
    assert.deepEqual(
      [kinds[0], recording.servers, roles.filter((role) => role.includes("became"))],
      ["shutDown", servers, changes],
    );
  }
});

test("a rolling restart leads with the shutdowns, and its note on unknown peers names stopping", () => {
  const { kinds, markdown } = run("etcd34-rolling-restart");
  assert.equal(kinds[0], "shutDown");
  assert.match(markdown(), /failed to find member .*\n\n.*while it is stopping/);
  assert.equal(run("redis7-sentinel-rolling-restart").kinds[0], "shutDown");
});

test("every line of every recording means the same when it is read alone", () => {
  for (const path of readdirSync(RECORDINGS, { recursive: true }).filter((one) => one.endsWith(".log"))) {
    const rows = read(path).split("\n");
    const { timeline } = findings(read(path));
    assert.ok(timeline.length > 0, path);
    for (const { number, note, change } of timeline) {
      const [alone] = findings(rows[number - 1]).timeline;
      assert.deepEqual([alone.note, alone.change], [note, change], `${path}:${number}`);
    }
  }
});
