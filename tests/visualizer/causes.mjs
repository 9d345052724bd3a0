// The causes and the evidence in incident reports. These tests call the analysis without a browser, so each takes milliseconds.
// recordings/causes has logs of real servers, without some start-up notices, stream notices and repeats.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { A, B, C, etcd, nodeId, redis } from "./lines.mjs";
import { PROOFS } from "./proofs.mjs";

const VISUALIZER = new URL("../../visualizer/", import.meta.url);
const RECORDINGS = new URL("recordings/", import.meta.url);
const { runnerImport } = await import(pathToFileURL(createRequire(VISUALIZER).resolve("vite")));
const { Analysis, WARNINGS, record, toMarkdown } = (
  await runnerImport(fileURLToPath(new URL("analysis.mjs", import.meta.url)))
).module;

const read = (path) => readFileSync(new URL(path, RECORDINGS), "utf8");
const recorded = (name) => read(`causes/${name}.log`);
const analyze = (text, name = "log") => new Analysis(record([{ name, text }]));
/** Returns a report's own words, without the cited lines. */
const prose = (analysis) =>
  toMarkdown(analysis, "en")
    .replace(/^ {4}.*/gm, "")
    .replaceAll("\\", "")
    .replace(/\n+/g, "\n");
const titles = (log) => analyze(log).sections.map(({ title }) => title("en"));
const repeated = (message, fields) => [0, 5, 10].map((second) => [second, message, fields]);

/** The warnings whose remedy no report of `leads` has given so far. */
const untested = new Map(Object.entries(WARNINGS).map(([name, warning]) => [warning, name]));

/** Tests that an incident has the headline, that `then` follows it, and that `never` is nowhere in the report. */
function leads(name, log, headline, then, never) {
  test(`cause: ${name}`, () => {
    const analysis = analyze(log);
    const text = prose(analysis);
    for (const { warning } of analysis.recording.lines)
      if (warning && text.includes(warning.remedy[0])) untested.delete(warning);
    const section = text.split(/^## /m).find((part) => headline.test(part.split("\n")[0]));
    assert.ok(section, `${headline} in ${text}`);
    assert.match(section, then);
    if (never) assert.doesNotMatch(text, never);
  });
}

for (const [name, ...expected] of [
  [
    "redis7-buffer-limit",
    /^19400 dropped a replica at its output buffer limit/,
    /client-output-buffer-limit/,
    /shut down/,
  ],
  ["redis7-saves-fail", /could not save/, /later logged a recovery[^]*MISCONF/],
  ["redis7-manual-timeout", /planned failover to .* timed out/, /FORCE/, /Whether .* won/],
  ["redis7-sentinel-alone", /could not reach 2 of the 3 sentinels/, /cannot lead a failover[^]*26379/],
  ["redis7-bad-config", /rejected its configuration/, /Correct/],
  ["redis8-bad-rdb", /could not read an RDB/, /redis-check-rdb/, /lacked memory/],
  ["redis8-shard-dies", /^19410 could not take over: Disconnected/, /validity-factor/, /19410 was a master/],
  ["valkey9-no-masterauth", /^19401 was shut down/, /19405 took over/, /crashed|were discarded/],
  ["valkey9-no-masterauth", /^19401 could not authenticate/, /masterauth/],
  ["etcd34-erased", /^e1 lacks log entries/, /member remove/],
  ["etcd35-other-cluster", /cluster ID/, /No leader[^]*data directory/, /Bring members back/],
  ["etcd35-quorum", /^e1 stepped down .* could not reach 91de32b0212ea811, a03aff81b56e6edc/, /Bring members back/],
  ["etcd34-transfer", /^e0 stepped down to hand leadership to e1/, /planned/],
  ["etcd35-shutdown", /^e2 was shut down/, /e2 stepped down to hand leadership to e0/],
  ["etcd34-removed", /^e0 was removed/, /e0 stopped leading because it was removed/, /crashed/],
  ["etcd34-frozen", /^e0 stepped down/, /e2 took over from e0/, /crashed|pre-vote/],
  [
    "etcd34-rejoin",
    /^e2 stepped down because e\d answered with the higher term 7/,
    /--pre-vote/,
    /No election was won/,
  ],
])
  leads(name, recorded(name), ...expected);

const elected = [0, `${A} became leader at term 4`];
const higher = (message) => [30, `${A} [term: 4] received a ${message} message with higher term from ${B} [term: 9]`];
const lostItself = [30, `raft.node: ${A} lost leader ${A} at term 9`];
for (const [message, reason] of [
  ["MsgVote", "asked for votes"],
  ["MsgAppResp", "answered"],
  ["MsgHeartbeatResp", "answered"],
  ["MsgApp", "already led"],
  ["MsgHeartbeat", "already led"],
  ["MsgSnap", "already led"],
]) {
  const headline = new RegExp(`^log stepped down because ${B} ${reason}`);
  leads(`${message} deposes an elected leader`, etcd([elected, higher(message)]), headline, /check next/);
  leads(
    `${message} deposes a leader whose election is not logged`,
    etcd([higher(message), lostItself]),
    headline,
    /check next/,
  );
}
leads(
  "a leader loses its quorum and names no peer",
  etcd([[0, `${A} stepped down to follower since quorum is not active`]]),
  /no majority answered/,
  /Which members/,
);

test("a follower or a restarted leader that sees a higher term does not step down", () => {
  for (const before of [[], [elected, [20, `${A} became follower at term 4`]]])
    assert.doesNotMatch(prose(analyze(etcd([...before, higher("MsgVote")]))), /stepped down/);
});

const election = [12, `${A} is starting a new election at term 7`];
const change = [12, `raft.node: ${A} changed leader from ${B} to ${C} at term 5`];
leads(
  "a slow disk before an election",
  etcd([[10, "slow fdatasync"], election]),
  /waited for its disk/,
  /No leader[^]*fsync/,
  /Bring members back/,
);
leads(
  "a bystander's slow disk is no cause",
  etcd([[10, "slow fdatasync"], change]),
  /took over/,
  /waited for its disk.*fsync/,
);
leads(
  "a shutdown before a restart is no cause",
  etcd([[0, "received signal; shutting down"], [5, "starting an etcd server"], election]),
  /^No leader/,
  /shut down/,
);
leads(
  "a shutdown that fails",
  redis("M", [
    [0, "User requested shutdown..."],
    [0, "Error trying to save the DB, can't exit."],
  ]),
  /refused to shut down/,
  /NOSAVE/,
  /was shut down/,
);

leads(
  "a voter that answers is not missing",
  etcd([election, [12, `${A} received MsgPreVoteResp rejection from ${B} at term 7`]]),
  /^No leader/,
  /2b refused to vote for log/,
  /Bring members back/,
);
leads(
  "slow requests are listed once",
  etcd([change, ...["2s", "200ms"].map((took) => [13, "apply request took too long", { took }])]),
  /took over/,
  /was slow/,
  /was slow[^]*was slow/,
);
const nextChange = [40, `raft.node: ${A} changed leader from ${C} to ${B} at term 6`];
leads(
  "a warning is listed with the nearest incident, below the advice",
  etcd([change, [35, "slow fdatasync"], nextChange]),
  /^2b\w+ took over/,
  /check next[^]*waited for/,
  /waited for[^]*waited for/,
);
leads(
  "a child's crash is not its server's",
  redis("C", [[0, "Redis 7.0.15 crashed by signal: 11"]]),
  /^A child process of log crashed/,
  /keeps running/,
  /serves nothing/,
);
leads(
  "a master that is a disconnected replica",
  redis("S", repeated("Master is currently unable to PSYNC but should be in the future: -NOMASTERLINK").slice(1)),
  /itself a disconnected replica/,
  /ROLE/,
);

const attempt = [0, "+try-failover master m 10.0.0.1 6379"];
leads(
  "a line that is cut off opens no second failover",
  redis("X", [attempt, [1, "+selected-slave slave 10.0.0.2:6379 10.0.0.2 6379 @ m 10."]]),
  /failover of 10.0.0.1/,
  /was selected/,
  /failover of has/,
);
leads(
  "a vote needs an id",
  redis("X", [attempt, [1, "+vote-for-leader master m"]]),
  /failover of/,
  /promoted/,
  /voted for/,
);
const lateSignal = `${redis("M", [[0, "Ready to accept connections"]])}1:signal-handler (1) Received SIGTERM scheduling shutdown...\n`;
leads(
  "a signal without a time is no cause",
  lateSignal + redis("X", [[9, "+sdown master m 10.0.0.1 6379"]]),
  /considered .* down/,
  /really down/,
);

const failing = (digit) => [0, `Marking node ${nodeId(digit)} as failing (quorum reached).`];
leads(
  "either of two failed nodes may have had slots",
  redis("M", [failing("a"), failing("b"), [0, "Cluster state changed: fail"]]),
  /stopped serving/,
  /marked/,
  /was a master/,
);

for (const [message, headline, then] of [
  ["Can't save in background: fork: Cannot allocate memory", /lacked memory/, /MISCONF[^]*overcommit/],
  ["Write error saving DB on disk: No space left on device", /full disk/, /df/],
  ["Background saving terminated by signal 9", /could not save/, /OOM killer/],
  ["Error writing to the AOF file: Input/output error", /could not write its append-only/, /MISCONF/],
  ["Background AOF rewrite terminated with error", /could not rewrite/, /grows/],
  ["Bad file format reading the append only file a.aof", /could not read its append-only/, /redis-check-aof/],
  ["AOF a.aof loaded anyway because aof-load-truncated is enabled", /cut off/, /appendfsync/],
  ["Can't handle RDB format version 12", /RDB version/, /version/],
  ["Out Of Memory allocating 64 bytes!", /ran out of memory/, /maxmemory/],
  ["Failed listening on port 6379 (tcp), aborting.", /could not listen/, /ss -ltnp/],
  ["Unrecoverable error: corrupted cluster config file.", /cluster configuration file/, /cluster-config-file/],
  [
    "WARNING: Sentinel was not able to save the new configuration on disk!!!: Device or resource busy",
    /could not write its configuration/,
    /directory/,
  ],
  ["Client id=4 flags=P cmd=subscribe closed for overcoming of output buffer limits.", /closed a connection/, /pubsub/],
  ["Disconnecting timedout replica (full sync): 10.0.0.2:6379", /Replication timed out/, /repl-timeout/],
  ["Error condition on socket for SYNC: Connection refused", /could not connect to its master/, /protected-mode/],
  [
    "Sending command to master in replication handshake: -Writing to master: Broken pipe",
    /could not connect to its master/,
    /PING/,
  ],
  ["I/O error trying to sync with MASTER: connection lost", /could not get a copy/, /master's log/],
  ["Accepting client connection: accept: Too many open files", /file descriptors/, /LimitNOFILE/],
  ["Asynchronous AOF fsync is taking too long (disk is busy?).", /waited for its disk/, /no-appendfsync/],
  ["Failed to resolve hostname 'db'", /resolve/, /resolve-hostnames/],
  ["+tilt #tilt mode entered", /TILT/, /no failover/],
  ["Redis 7.0.15 crashed by signal: 11, si_code: 1", /crashed/, /stack trace/],
])
  leads(message, redis("M", repeated(message)), headline, then);

for (const [message, headline, then, fields] of [
  ["failed to recover v3 backend from snapshot", /damaged or missing data/, /restore/],
  [`member ${A} has already been bootstrapped`, /could not join/, /initial-cluster-state/],
  ["request sent was ignored by remote peer due to server version incompatibility", /incompatible/, /minor version/],
  ["prober found high clock drift", /clocks differ/, /NTP/],
  [
    "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk",
    /heartbeats late/,
    /CPU/,
  ],
  ["dropped internal Raft message since sending buffer is full", /dropped Raft messages/, /network/],
  ["apply request took too long", /slow/, /range/, { took: "2.5s" }],
  ["timed out waiting for read index response", /timed out/, /endpoint status/],
  ["prober detected unhealthy status", /could not reach 2b/, /port/, { "remote-peer-id": B }],
])
  leads(message, etcd(repeated(message, fields)), headline, then);

for (const [message, headline, then] of [
  ["I/O error trying to sync with MASTER: connection lost", /could not get a copy/, /client-output-buffer-limit/],
  ["Timeout receiving bulk data from MASTER...", /Replication timed out/, /repl-timeout/],
  ["Timeout connecting to the MASTER...", /could not connect/, /firewall/],
  [
    "Unable to partial resync with replica 10.0.0.2:6379 for lack of backlog (Replica request was: 7).",
    /backlog/,
    /repl-backlog-size/,
  ],
  ["Write error sending DB to replica: Broken pipe", /could not send a copy/, /replica's log/],
  ["Connection with replica 10.0.0.2:6379 lost.", /lost the connection/, /connection to a replica/],
  ["Slow script detected: still in execution after 5000 milliseconds.", /script/, /BUSY[^]*SCRIPT KILL/],
  ["Failed to configure TLS. Check logs for more info.", /TLS/, /key/],
  ["Redis will now exit to prevent data corruption. Note that", /fatal error/, /no specific advice/],
  [
    "Opening the temp file needed for MASTER <-> REPLICA synchronization: Permission denied",
    /could not store/,
    /writable/,
  ],
  [
    "== CRITICAL == This replica is sending an error to its master: 'unknown command'",
    /rejected a command/,
    /differ[^]*modules/,
  ],
  ["+sdown slave 10.0.0.2:6379 10.0.0.2 6379 @ m 10.0.0.1 6379", /could not reach 10.0.0.2/, /announces/],
  ["Connection with master lost.", /lost the connection/, /stale data/],
  ["-tilt #tilt mode exited", /stalled/, /TILT/],
])
  leads(`once: ${message}`, redis("M", [[0, message]]), headline, then);

for (const [message, headline, then] of [
  [`health check for peer ${B} could not connect: lookup e1: no such host`, /resolve/, /DNS/],
  [`${A} [logterm: 1, index: 5] sent MsgVote request to ${B} at term 9`, /^No leader/, /peer URL/],
  [`${A} no leader at term 9; dropping index reading msg`, /had no leader/, /majority/],
  ["cannot access data directory: permission denied", /data directory/, /owner/],
  ["db file is flocked by another process, or taking too long", /open its database/, /another etcd/],
  ['couldn\'t find local name "e9" in the initial cluster configuration', /rejected its configuration/, /Correct/],
  ["failed to find remote peer in cluster", /was contacted by a peer/, /member list/],
  [`removed member ${B}`, /applied the removal/, /remaining members/],
  ["failed to send database snapshot", /snapshot/, /catch up/],
  ["rejected connection error=tls: first record does not look like a TLS handshake", /only one end/, /https/],
])
  leads(`once: ${message}`, etcd([[0, message]]), headline, then);

leads(
  "a remark after an id is no name",
  redis("M", [[0, `Marking node ${nodeId("a")} (why this one?) as failing`]]),
  /^a{8} was marked/,
  /majority/,
);
leads(
  "a cut-off line is no wrapped tail",
  `${redis("M", [failing("a")])}1:M 01 May 20`,
  /was marked/,
  /majority/,
  /wrapped/,
);
leads(
  "a switch alone shows no failure",
  redis("X", [[0, "+switch-master m 10.0.0.1 6379 10.0.0.2 6379"]]),
  /took over/,
  /requested/,
  /failed server/,
);
leads(
  "a won election alone shows no failure",
  redis("S", [[0, "Failover election won"]]),
  /took over/,
  /requested/,
  /failed server/,
);
leads(
  "an election without an old leader shows no failure",
  etcd([election, [12, `${A} became leader at term 8`]]),
  /was elected/,
  /requested/,
  /failed server/,
);
leads(
  "etcd 2 elects its only member",
  etcd([election, [12, `${A} received vote from ${A} at term 8`], [12, `${A} became leader at term 8`]]),
  /^No incident/,
  /all-clear/,
);

for (const [message, fields] of [
  ["slow fdatasync", { took: "9.5s" }],
  ["sync duration of 1m2.5s, expected less than 1s"],
  ["leader failed to send out heartbeat on time", { "exceeded-duration": "9s" }],
  ["failed to send out heartbeat on time (exceeded the 100ms timeout for 9s)"],
]) {
  leads(
    `a stall that covers the election: ${message}`,
    etcd([change, [20, message, { ...fields, "local-member-id": B }]]),
    /^2b\w+ (waited|sent)/,
    /took over/,
  );
}
for (const took of ["7.5s", "900ms"])
  leads(
    `a stall of ${took} begins after the election`,
    etcd([change, [20, "slow fdatasync", { took, "local-member-id": B }]]),
    /took over/,
    /waited/,
    /likely cause/,
  );

test("errors share an incident only if one can cause the other", () => {
  const on = (server, second, message) => `${server} | ${redis("M", [[second, message]])}`;
  const [full, unsaved] = ["Write error saving DB on disk: No space left on device", "Background saving error"];
  const dropped = "Client id=4 flags=S closed for overcoming of output buffer limits.";
  assert.deepEqual(titles(on("a", 0, dropped) + on("a", 1, "Redis 7.0.15 crashed by signal: 11")), [
    "a dropped a replica at its output buffer limit",
    "a crashed",
  ]);
  assert.deepEqual(titles(on("a", 0, full) + on("a", 1, unsaved)), ["a had a full disk"]);
  assert.deepEqual(titles(on("a", 0, full) + on("b", 1, unsaved)), ["a had a full disk", "b could not save its data"]);
  assert.deepEqual(titles(on("a", 0, full) + on("a", 200, unsaved)), [
    "a had a full disk",
    "a could not save its data",
  ]);
  assert.deepEqual(titles(on("a", 0, unsaved) + on("b", 9, unsaved)), ["a could not save its data"]);
  assert.equal(titles(on("a", 0, "FATAL: one") + on("b", 0, "FATAL: another")).length, 2);
  assert.equal(titles(on("a", 0, "Wrong RDB checksum") + on("a", 0, "Fatal error loading the DB")).length, 1);
  for (const [second, count] of [
    [1, 1],
    [50, 2],
  ])
    assert.equal(titles(on("b", 0, "I/O error trying to sync with MASTER") + on("a", second, dropped)).length, count);
});

const probe = (second) => [second, `health check for peer ${B} could not connect: lookup e1: no such host`];
leads(
  "a probe that reports an old failure",
  etcd([probe(0), [4, `peer ${B} became active`], probe(5), [90, election[1]]]),
  /^No leader/,
  /peer URL/,
  /could not reach|## .*resolve/,
);
leads("a probe that keeps failing", etcd([[4, `peer ${B} became active`], probe(5), probe(10)]), /resolve/, /DNS/);

const peer = (digit) => `sdown sentinel ${nodeId(digit)} 10.0.1.${digit} 26379 @ m 10.0.0.1 6379`;
const peersDown = [
  [0, `+${peer("2")}`],
  [0, `+${peer("3")}`],
];
leads(
  "a cut-off line ends a sentinel's isolation",
  redis("X", [...peersDown, [9, `-${peer("2").slice(0, 60)}`]]),
  /could not reach 10.0.1.3:26379$/,
  /could not reach/,
  /no majority/,
);
leads(
  "a cut-off line ends a master's absence",
  redis("X", [
    [0, "+sdown master m 10.0.0.1 6379"],
    [9, "-sdown master m 10."],
  ]),
  /came back/,
  /9.0 s/,
);
leads(
  "a cut-off line that names no peer ends nothing",
  redis("X", [...peersDown, [9, "-sdown sentinel"]]),
  /2 of the 3/,
  /no majority/,
);
leads("unreachable sentinels get advice", redis("X", [...peersDown, attempt]), /no outcome/, /SENTINEL RESET/);
leads(
  "a sentinel that votes is counted",
  redis("X", [
    ...peersDown,
    attempt,
    [1, `${nodeId("4")} voted for a 1`],
    [9, "-failover-abort-not-elected master m 10.0.0.1 6379"],
  ]),
  /too few sentinels/,
  /2 of the 4/,
);
leads("one TILT", redis("X", [[0, "+tilt #tilt mode entered"]]), /TILT/, /30 s/);
leads(
  "a node that returns as a replica",
  redis("M", [failing("a"), [1, `Clear FAIL state for node ${nodeId("a")}: replica is reachable again.`]]),
  /was marked/,
  /again, as a replica/,
);
for (const message of [
  "Opening the temp file for AOF rewrite in f()",
  "Error moving temp append only file",
  "Write error writing append only file on disk",
  "Error trying to rename the temporary AOF base file",
]) {
  leads(message, redis("C", [[0, `${message}: Permission denied`]]), /could not rewrite/, /permissions/);
}
leads(
  "a missing part of the AOF",
  redis("M", [[0, "The append log file a.aof doesn't exist: No such file"]]),
  /could not read its append-only/,
  /does not start/,
);
leads(
  "a peer's version cannot be fetched",
  etcd(repeated(`cannot get the version of member ${B} (i/o timeout)`)),
  /could not reach 2b/,
  /port/,
);
leads("a voter's log ends within an election", etcd([higher("MsgVote")]), /had no leader/, /majority/);
leads(
  "a voter soon learns of the leader",
  etcd([higher("MsgVote"), [30, `raft.node: ${A} elected leader ${B} at term 9`]]),
  /^No incident/,
  /all-clear/,
  /had no leader/,
);

test("a crash quotes its assertion", () => {
  const { sections } = analyze(
    redis("M", [
      [0, "=== ASSERTION FAILED ==="],
      [0, "==> db.c:1 'key != NULL' is not true"],
    ]),
  );
  assert.match(sections[0].headline.quote, /key != NULL/);
});

test("unknown fatal and panic lines are quoted in every format, however many incidents follow", () => {
  const later = etcd(Array.from({ length: 30 }, (_, hour) => [3_600 * (hour + 1), "request cluster ID mismatch"]));
  for (const line of [
    etcd([[0, "a novelty", { level: "fatal", error: "request timed out" }]]),
    etcd([
      [0, "the first", { level: "panic" }],
      [0, "a novelty", { level: "panic" }],
    ]),
    "2026-05-01T00:00:00.000Z\tFATAL\tetcdmain/etcd.go:1\ta novelty\n",
    "2026-05-01 00:00:00.000000 C | etcdmain: a novelty\n",
    "panic: a novelty\n",
    "fatal error: a novelty\n",
    redis("M", [[0, "FATAL: a novelty"]]),
    redis("M", [[0, "Found a novelty. Exiting."]]),
  ]) {
    assert.match(prose(analyze(line)), /^## log logged a fatal error/m);
    assert.match(prose(analyze(line + later)), /fatal error: .*a novelty/);
  }
});

leads(
  "a master that is made its own replica",
  redis("X", [[0, "+convert-to-slave slave 10.0.0.1:6379 10.0.0.1 6379 @ m 10.0.0.1 6379"]]),
  /told the master 10.0.0.1:6379 to replicate itself/,
  /REPLICAOF NO ONE/,
);
leads(
  "a member that cannot finish starting",
  etcd(repeated("failed to publish local member to cluster through raft", { error: "etcdserver: request timed out" })),
  /could not announce itself/,
  /majority/,
  /A write that timed out/,
);
leads(
  "a timeout heads the full copy that follows it",
  redis("M", [
    [0, "Disconnecting timedout replica: 10.0.0.2:6379"],
    [40, "Unable to partial resync with replica 10.0.0.2:6379 for lack of backlog"],
  ]),
  /^Replication timed out/,
  /backlog/,
);
leads(
  "Markdown's escapes",
  redis("M", [[0, "Background saving error"]]).replace("#", "\\#"),
  /^log could not save/,
  /2026-05-01/,
);
leads(
  "a TILT keeps the peers that were lost before it",
  redis("X", [
    [0, `+sdown sentinel ${nodeId("a")} 10.0.0.2 26379 @ m 10.0.0.1 6379`],
    [9, "+tilt #tilt mode entered"],
    [39, "-tilt #tilt mode exited"],
  ]),
  /TILT/,
  /could not reach 10.0.0.2/,
  /for 30 s[^]*for 30 s/,
);
leads(
  "refusals in the candidate's log",
  redis("S", [
    [0, "Starting a failover election for epoch 4"],
    [1, `Failover auth NACK [already-voted] from ${nodeId("a")} (m2) for epoch 4 (NACKs 1/3)`],
  ]),
  /tried to replace/,
  /m2 refused to vote: already-voted/,
);
leads(
  "without an incident, a single warning heads the report",
  etcd([
    [0, "slow fdatasync", { took: "7s" }],
    [1, "apply request took too long", { took: "9s" }],
  ]),
  /waited for its disk/,
  /slow to serve/,
  /No incident/,
);
leads(
  "beside an incident, a single warning is a remark",
  redis("M", [
    [0, "Background saving error"],
    [900, "Asynchronous AOF fsync is taking too long"],
  ]),
  /^Warnings/,
  /waited for its disk/,
);
leads(
  "a master that is loading",
  redis("S", [[0, "Master is currently unable to PSYNC but should be in the future: -LOADING"]]),
  /was loading/,
  /INFO persistence/,
  /buffer-limit/,
);
leads(
  "a replica with another history",
  redis("M", [[0, "Partial resynchronization not accepted: Replication ID mismatch"]]),
  /history/,
  /full copy/,
);
leads(
  "a sentinel with two addresses",
  redis("X", repeated(`+sentinel-address-switch master m 10.0.0.1 6379 ip 10.0.0.2 port 26379 for ${nodeId("a")}`)),
  /change its address/,
  /myid/,
);
leads(
  "a stream for another member",
  etcd(repeated("ignored streaming request; ID mismatch")),
  /another member ID/,
  /member list/,
);
leads(
  "runs of spaces, and a prefix that touches the process id",
  `UTC${redis("X", [[0, "+sdown master m 10.0.0.1  6379"]])}`,
  /10.0.0.1:6379 down/,
  /2026-05-01/,
);
leads(
  "labels in brackets separate servers",
  `[10.0.0.8]${redis("X", [[0, "User requested shutdown..."]])}[10.0.0.9]${redis("X", [[9, "+sdown master m 10.0.0.1 6379"]])}`,
  /^10.0.0.9 considered/,
  /10.0.0.8 was shut down/,
);
leads(
  "an id with two addresses is named by neither",
  redis(
    "X",
    [2, 3, 3].map((host, second) => [second, `+sdown sentinel ${nodeId("a")} 10.0.0.${host} 26379 @ m 10.0.0.1 6379`]),
  ),
  /could not reach/,
  /could not reach aaaaaaaa/,
);
leads(
  "a voter sees the old master return without slots",
  redis("M", [
    [0, `Marking node ${nodeId("a")} as failing`],
    [1, `Failover auth granted to ${nodeId("b")} for epoch 7`],
    [9, `Clear FAIL state for node ${nodeId("a")}: master without slots is reachable again.`],
  ]),
  /^aaaaaaaa failed, and came back without slots/,
  /bbbbbbbb is taken to have replaced/,
  /outcome is not/,
);
leads(
  "a pod's name in an unknown prefix",
  ["M", "S"]
    .map((role, pod) => `"May 1st","db-node-${pod}","${redis(role, [[pod, "Background saving error"]]).trim()}"\n`)
    .join(""),
  /^db-node-0 could not save/,
  /db-node-1 could not save/,
  /error"/,
);
leads(
  "a peer that gives no member list",
  etcd([[0, "failed to get cluster response", { error: "EOF" }]]),
  /could not get the member list/,
  /--initial-cluster/,
);
leads(
  "the second line of a late heartbeat",
  etcd([
    [0, "failed to send out heartbeat on time"],
    [0, "server is likely overloaded"],
  ]),
  /heartbeats late/,
  /election/,
  /slow to serve/,
);
leads(
  "the file system's error is in the headline",
  redis("C", [[0, "Failed opening the RDB file dump.rdb for saving: Permission denied"]]),
  /could not save its data \(Permission denied\)$/,
  /writable/,
);
leads(
  "one vote",
  redis("M", [[0, `Failover auth granted to ${nodeId("b")} for epoch 7`]]),
  /got at least one vote/,
  /Whether bbbbbbbb won/,
);
leads(
  "a replica that is ahead of the new master",
  redis("M", [
    [0, "MASTER MODE enabled"],
    [1, "Partial resynchronization not accepted: Requested offset for second ID was 900, but I can reply up to 500"],
  ]),
  /was made a master/,
  /further in the replication stream[^]*discards/,
);
leads(
  "an excerpt that ends before +switch-master",
  redis("X", [
    [0, "+sdown master m 10.0.0.1 6379"],
    [1, `+config-update-from sentinel ${nodeId("a")} 10.0.0.2 26379 @ m 10.0.0.1 6379`],
  ]),
  /^10.0.0.1:6379 was replaced/,
  /WAIT/,
  /no quorum/,
);
leads(
  "a node in a minority",
  redis("M", [
    [0, "Cluster state changed: fail"],
    [0, "Cluster is currently down: I am part of a minority partition."],
  ]),
  /could not reach a majority/,
  /CLUSTER NODES/,
);
leads(
  "a failure while the state is ok",
  redis("M", [
    [0, "Cluster state changed: ok"],
    [9, `Marking node ${nodeId("a")} as failing`],
  ]),
  /marked as failed/,
  /no slots/,
  /down already/,
);
leads(
  "a master that returns without slots",
  redis("S", [
    [0, `Marking node ${nodeId("a")} as failing`],
    [0, "Cluster state changed: fail"],
    [9, `Clear FAIL state for node ${nodeId("a")}: master without slots is reachable again.`],
  ]),
  /came back without slots$/,
  /became fail/,
);
leads(
  "a replica that migrates",
  redis("S", [
    [0, `Migrating to orphaned master ${nodeId("a")}`],
    [0, "Connection with master lost."],
  ]),
  /^No incident/,
  /all-clear/,
  /lost the connection/,
);

leads(
  "a slow request's statistics",
  etcd([[0, "request stats", { "time spent": "2.9s" }]]),
  /was slow to serve/,
  /Clients wait/,
);
leads(
  "a configuration error's reason",
  "*** FATAL CONFIG FILE ERROR ***\nCan't resolve instance hostname.",
  /could not resolve/,
  /rejected its configuration/,
  /## .* rejected/,
);
leads(
  "an election that a newer epoch ends",
  redis("S", [
    [0, "Starting a failover election for epoch 4"],
    [
      1,
      `Failover election in progress for epoch 4, but received a claim from node ${nodeId("a")} with an equal or higher epoch 4.`,
    ],
  ]),
  /received a claim/,
  /majority/,
  /validity/,
);
leads(
  "a log that ends with the winning vote",
  etcd([
    [0, `${A} became candidate at term 8`],
    ...[B, C].map((peer) => [0, `${A} [logterm: 7, index: 9] sent MsgVote request to ${peer} at term 8`]),
    [1, `${A} received MsgVoteResp from ${B} at term 8`],
  ]),
  /got a majority/,
  /after the last line/,
  /Bring members back/,
);
leads(
  "two processes without a restart",
  `${redis("S", [[0, "Failover election won: I'm the new master."]])}\n${redis("M", [[4, "Cluster state changed: fail"]]).replace(/^\d+/, "77")}`,
  /state was fail on .*2/,
  /majority/,
);
const marked = [0, `Marking node ${nodeId("a")} as failing (quorum reached).`];
leads(
  "a master that returns with its slots",
  redis("M", [
    marked,
    [
      40,
      `Clear FAIL state for node ${nodeId("a")}: is reachable again and nobody is serving its slots after some time.`,
    ],
  ]),
  /marked as failed/,
  /reachable again/,
  /no slots/,
);
leads(
  "an old master learns late of a promotion",
  redis("M", [
    [0, `Failover auth granted to ${nodeId("a")} for epoch 4`],
    [26, `Configuration change detected. Reconfiguring myself as a replica of ${nodeId("a")}`],
  ]),
  /took over/,
  /became the master/,
  /to the promotion/,
);
leads(
  "a long transfer",
  redis("S", [
    [0, `Full resync from master: ${nodeId("a")}:7`],
    [300, "Done loading RDB, keys loaded: 9, keys expired: 0."],
  ]),
  /spent .* on a full copy/,
  /repl-backlog-size/,
);
leads(
  "failures that are noticed seconds apart",
  redis(
    "M",
    ["a", "b", "c"].map((name, place) => [place * 3, `Marking node ${nodeId(name)} as failing (quorum reached).`]),
  ),
  /^3 nodes were marked/,
  /one cause/,
);

test("a warning that makes no incident still heads the report", () => {
  assert.match(
    /^## .*/m.exec(prose(analyze(etcd([[0, "request took too long (400ms)"]]))))[0],
    /was slow to serve requests$/,
  );
});

test("of delays below a second, the longest is quoted", () => {
  const [{ quote }] = analyze(
    etcd(["120.25ms", "130ms", "900ms"].map((took, second) => [second, `request took too long (${took})`])),
  ).warnings;
  assert.match(quote, /900ms/);
});

test("a long quote keeps its end", () => {
  const [{ headline }] = analyze(
    etcd([[0, `read-only range request ${"k".repeat(300)} took too long (5.8s) to execute`]]),
  ).sections;
  assert.match(headline.quote, /^read-only .{0,200}\(5.8s\) to execute$/);
});

test("of several stalls, the longest is quoted", () => {
  const [{ headline }] = analyze(
    etcd(["1.25s", "1.5s", "9s"].map((took, second) => [second, "slow fdatasync", { took }])),
  ).sections;
  assert.match(headline.quote, /took=9s/);
});

test("a copy that takes minutes to load is an incident", () => {
  const copy = (seconds) =>
    redis("S", [
      [0, "MASTER <-> REPLICA sync: Flushing old data"],
      [seconds, "MASTER <-> REPLICA sync: Finished with success"],
    ]);
  assert.deepEqual(titles(copy(600)), ["log took 600.0 s to load the copy of its master"]);
  assert.deepEqual(titles(copy(5)), []);
});

test("a restart during the final save is an incident", () => {
  const restart = (...between) =>
    redis("M", [
      [0, "Saving the final RDB snapshot before exiting."],
      ...between,
      [90, "Running mode=standalone, port=7000."],
    ]);
  assert.deepEqual(titles(restart()), ["7000 started again, and these logs show no end of its final save"]);
  assert.deepEqual(titles(restart([1, "DB saved on disk"])), []);
});

test("a sentinel that learns of a failover late adds no second one", () => {
  const change = (second, from, to) => [second, `+switch-master m 10.0.0.${from} 6379 10.0.0.${to} 6379`];
  assert.equal(titles(redis("X", [change(0, 1, 2), change(900, 1, 2)])).length, 1);
  assert.equal(titles(redis("X", [change(0, 1, 2), change(400, 2, 1), change(900, 1, 2)])).length, 3);
});

test("a line that is cut off in its date is not joined to the line before it", () => {
  const { lines, caveats } = analyze(
    `2026-05-01 00:00:00.000000 I | raft: ${A} became leader at term 7\n2026-05`,
  ).recording;
  assert.deepEqual([lines[0].values.term, caveats], ["7", []]);
});

test("a stream that a member closes itself is no unreachable peer", () => {
  const inactive = (reason) =>
    etcd([[0, "peer became inactive", { "peer-id": B, error: `failed to read ${B} on stream Message (${reason})` }]]);
  assert.match(prose(analyze(inactive("unexpected EOF"))), /could not reach/);
  assert.doesNotMatch(prose(analyze(inactive("context canceled"))), /could not reach/);
  assert.doesNotMatch(
    prose(
      analyze(
        etcd([
          [0, `failed to read ${B} on stream Message (net/http: request canceled)`],
          [0, `peer ${B} became inactive`],
        ]),
      ),
    ),
    /could not reach/,
  );
});

test("every warning has a test", () => assert.deepEqual([...untested.values()], []));

test("healthy runs raise no incident", () => {
  const runs = ["etcd34", "etcd34-single", "redis7-late-master", "valkey9-cluster", "redis8-sentinel"].map((name) =>
    recorded(`healthy-${name}`),
  );
  const notices = [
    "Background saving terminated by signal 10",
    "Warning: Could not create server TCP listening socket ::*:6379: unable to bind socket, errno: 97",
    "WARNING Memory overcommit must be enabled!",
  ];
  for (const log of [
    ...runs,
    "db | FATAL: role does not exist",
    ...notices.map((notice) => redis("M", repeated(notice))),
    etcd(repeated("apply request took too long", { took: "120.5ms" })),
  ]) {
    assert.match(prose(analyze(log)), /No incident was recognized/);
  }
});

test("a pasted log's server goes by its member id or a number", () => {
  assert.deepEqual(analyze(etcd([election]), "pasted").recording.servers, [A]);
  assert.deepEqual(analyze(redis("M", [failing("a")]), "pasted").recording.servers, ["server-1"]);
});

function isProven({ text, lines }) {
  const [, ...needed] = PROOFS.find(([claim]) => claim.test(text("en"))) ?? [];
  return needed.length > 0 && needed.every((pattern) => lines.some(({ raw }) => pattern.test(raw)));
}

test("outcomes that no recording has cite their proof", () => {
  const abort = (reason) => [9, `-failover-abort-${reason} master m 10.0.0.1 6379`];
  const selected = [1, "+selected-slave slave 10.0.0.2:6379 10.0.0.2 6379 @ m 10.0.0.1 6379"];
  const reboot = [0, "+reboot master m 10.0.0.1 6379"];
  const copy = [
    [1, "Connection with master lost."],
    [2, "Full resync from master: a:0"],
    [3, "Done loading RDB, keys loaded: 0"],
  ];
  for (const log of [
    ...[
      [abort("no-good-slave")],
      [abort("not-elected")],
      [abort("slave-timeout")],
      [selected, abort("slave-timeout")],
      [...peersDown, abort("not-elected")],
    ].map((lines) => redis("X", [attempt, ...lines])),
    ...[
      [reboot],
      [reboot, ...copy],
      copy,
      copy.slice(0, 2),
      [[0, "Failed trying to load the MASTER synchronization DB"]],
      ["a", "b", "c"].map(failing),
    ].map((lines) => redis("S", lines)),
    ...["alarm NOSPACE raised", "alarm CORRUPT raised", "forcing restart member", "x509: expired"].map((message) =>
      etcd([[0, message]]),
    ),
  ]) {
    const { headline } = analyze(log).sections[0];
    assert.ok(isProven(headline), headline.text("en"));
  }
});

test("every statement cites its proof, in each recording and in excerpts of it", () => {
  const paths = readdirSync(RECORDINGS, { recursive: true }).filter((path) => path.endsWith(".log"));
  const together = (system) =>
    paths
      .filter((path) => path.startsWith(system))
      .map(read)
      .join("");
  const unproven = new Set();
  for (const log of [...paths.map(read), ...["sentinel", "cluster", "etcd"].map(together)]) {
    const all = log.split("\n");
    for (const rows of [
      all,
      all.slice(0, all.length >> 1),
      all.slice(all.length >> 1),
      all.filter((_, index) => index % 3 < 2),
    ]) {
      const { sections, warnings } = analyze(rows.join("\n"));
      for (const { basis, text, lines } of [
        ...warnings,
        ...sections.flatMap((section) =>
          [section.headline, section.cause ?? [], section.statements, section.warnings].flat(),
        ),
      ]) {
        assert.ok(lines.length > 0 && lines.every(({ number, raw }) => raw === rows[number - 1]), text("en"));
        assert.match(text("zh-CN"), /\p{Script=Han}/u);
        assert.doesNotMatch(text("en") + text("zh-CN"), /undefined|NaN|^ /);
        if (basis !== "unknown" && !isProven({ text, lines })) unproven.add(text("en"));
      }
    }
  }
  assert.deepEqual([...unproven], []);
});
