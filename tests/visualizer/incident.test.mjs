// Incident reports of recorded logs and excerpts, in every form that people bring them in.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { gzipSync } from "node:zlib";
import { Browser } from "./browser.mjs";
import "./causes.mjs";
import { A, B, C, etcd, nodeId, redis } from "./lines.mjs";
import { headlines, report, reportText, simulated, under } from "./report.mjs";

let browser;
let page;
before(async () => {
  browser = await Browser.start();
  page = await browser.open({ still: true });
});
after(() => browser?.close());

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");
const recorded = (system, names, change = (text) => text) =>
  Object.fromEntries(names.map((name) => [`host-${name}.log`, change(read(`recordings/${system}-${name}.log`), name)]));
const byLine = (wrap) => (text, name) => text.replace(/.+/g, (line) => wrap(line, 27411 + name));

test("every form of a Redis log gives the same report", async () => {
  const forms = [
    (text) => gzipSync(text),
    (text) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le"),
    byLine((line, port) => `\x1b[36m${port}  | \x1b[0m${line}`),
    byLine((line) => JSON.stringify({ log: `${line}\n`, stream: "stdout" })),
    byLine((line) => `2026-12-17T14:45:38.725000000Z stdout F ${line}`),
    byLine((line) => `> ${line.replaceAll(" ", "\u00a0")}`),
    byLine((line) => `Dec 17 14:45:38 db redis-sentinel[6]: ${line}`),
    byLine((line) => line.replace(/17 Dec 2026 14(\S+)/, "2026-12-17T16$1+02:00")),
    byLine((line) =>
      line.replace(/(\d+):X (.{24}) . (.*)/, 'pid=$1 role=sentinel timestamp="$2" level=notice message="$3"'),
    ),
    byLine((line, port) => `[pod/${port}] 2026-12-17T14:45:38.725000000Z ${line}`),
  ];
  const plain = await report(page, recorded("sentinel", [1, 2, 3]));
  assert.match(plain, /127.0.0.1:27403 took over from 127.0.0.1:27401[^]*27412.* voted for 27414/);
  for (const form of forms) assert.equal(await report(page, recorded("sentinel", [1, 2, 3], form)), plain);
  assert.equal(await report(page, { all: Object.values(recorded("sentinel", [1, 2, 3], forms[2])).join("") }), plain);
});

test("an excerpt may lack the year, the date or the time, and the report says so", async () => {
  const forms = [
    [byLine((line) => line.replace(" 2026 ", " ")), /have no year[^]*12-17 14:45:47/],
    [byLine((line) => line.replace(/^(\d+):X (.*?) 2026 /, "[$1] $2 ")), /have no year/],
    [byLine((line) => line.replace(/^.*? 2026 /, "")), /have no date[^]*\n14:45:47/],
    [byLine((line) => line.replace(/^.*? [#*] /, "")), /have no time/],
    [byLine((line) => line.replace(/^.*? (14:\S{5})\S+ [#*] /, "Dec 17 $1 db redis[6]: ")), /± 1 s passed/],
    [(text) => text.trimEnd().split("\n").reverse().join("\n"), /newest line first/],
  ];
  for (const [form, notice] of forms) {
    const text = await report(page, recorded("sentinel", [1], form));
    assert.deepEqual(await headlines(page), ["127.0.0.1:27403 took over from 127.0.0.1:27401"], text);
    assert.match(text, notice);
  }
});

test("times without a year or a date run on past midnight", async () => {
  const lines = (first, second) =>
    `1:X ${first}23:59:59.000 # +sdown master m 10.0.0.1 6379\n1:X ${second}00:00:02.000 # +switch-master m 10.0.0.1 6379 10.0.0.2 6379`;
  for (const log of [lines("31 Dec ", "01 Jan "), lines("", "")])
    assert.match(await report(page, { log }), /3\.0 s passed/);
});

test("logs that are pasted one after another are told apart", async () => {
  const text = await report(page, { all: Object.values(recorded("sentinel", [1, 2, 3])).join("") });
  assert.match(text, /logs of 27412, 27413, 27414\.[^]*time goes backwards at all:33/);
  assert.equal((await headlines(page)).length, 1);
  assert.match(
    await report(page, { all: Object.values(recorded("etcd", [1, 2, 3])).join("") }),
    /logs of m1, m2, m3\.[^]*m3 took over from m1/,
  );
});

test("nodes with one port go by their files, in Valkey's wording too", async () => {
  const valkey = (text) =>
    text
      .replace(/port=\d+/g, "port=6379")
      .replace(/(node|to|from|about) [0-9a-f]{40}/g, "$& ()")
      .replaceAll("master", "primary");
  assert.match(
    await report(page, recorded("cluster", [17001, 17002, 17003, 17004], valkey)),
    /host-17004 took over from host-17001[^]*host-17002.* voted for host-17004/,
  );
  assert.match(
    await report(
      page,
      recorded("cluster", [17001, 17002], (text) => text.replace(/.*Configuration change.*/, "")),
    ),
    /17001 failed, and came back without slots after a vote for 67a3c033/,
  );
});

test("etcd's console form is read, warnings are shown, and unknown lines are counted and stay text", async () => {
  const inConsole = (text) =>
    text.replace(/^\{.*/gm, (line) =>
      (({ ts, level, caller, msg, ...rest }) => [ts, level, caller, msg, JSON.stringify(rest)].join("\t"))(
        JSON.parse(line),
      ),
    );
  const logs = recorded("etcd", [1, 2, 3], inConsole);
  const plain = await report(page, logs);
  assert.equal(plain, await report(page, recorded("etcd", [1, 2, 3])));
  logs["host-1.log"] +=
    "2026-12-17 19:00:18.000000 W | etcdserver: leader is overloaded likely from slow disk\n<img src=x>\n";
  const text = await report(page, logs);
  assert.match(text, /m3 took over from m1[^]*m1 waited for its disk[^]*No majority: 2 of the 3/);
  const counts = (report) => /understood: (\d+) of (\d+)/.exec(report).slice(1).map(Number);
  assert.deepEqual(counts(text), [counts(plain)[0] + 1, counts(plain)[1] + 2]);
  await page.getByText("Lines that were not understood").click();
  await page.getByText("<img src=x>").waitFor();
  assert.equal(await page.locator("img").count(), 0);
  assert.match(await report(page, { "notes.txt": "milk\n- eggs" }), /No line of these files/);
});

test("finding nothing is no all-clear", async () => {
  const text = await report(page, {
    log: redis("M", [
      [0, "Something new happened"],
      [1, "Ready to accept connections"],
      [2, "User requested shutdown..."],
    ]),
  });
  assert.match(
    text,
    /understood: 2 of 3[^]*was shut down.*liveness probe[^]*No incident was recognized\s+This is no all-clear/,
  );
});

test("the cause is the heading, and a fatal line stays text in the page and in Markdown", async () => {
  await report(page, {
    log: etcd([
      [0, "<img src=x> $1", { level: "fatal", "local-member-id": B }],
      [1, `raft.node: ${A} changed leader from ${B} to ${C} at term 5`],
    ]),
  });
  assert.deepEqual(await page.locator(".incident hgroup > *").allInnerTexts(), [
    `${B} logged a fatal error: <img src=x> $1`,
    `${C} took over from ${B}`,
  ]);
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Save as Markdown" }).click(),
  ]);
  assert.doesNotMatch(readFileSync(await download.path(), "utf8").replace(/^ {4}.*/gm, ""), /(?<!\\)</);
});

test("each statement opens to its lines", async () => {
  await report(page, recorded("sentinel", [1]));
  const statements = await page.locator(":is(.shown, .inferred, .unknown) details").all();
  assert.ok(statements.length > 4);
  const source = read("recordings/sentinel-1.log").split("\n");
  for (const statement of statements) {
    await statement.locator("summary").click();
    const [, number] = (await statement.locator("cite").first().innerText()).split("host-1.log:");
    assert.equal(await statement.locator("li code").first().innerText(), source[number - 1]);
  }
  await page.getByText("Lines that show the outcome").click();
  assert.match(await page.locator(".outcome li").last().innerText(), /\+switch-master/);
  assert.match(await statements[0].innerText(), /considered .* down[^]*host-1.log:17\s+.*\+sdown master/);
});

test("incidents that overlap stay apart", async () => {
  const [one, two] = ["master one 10.0.0.1 6379", "master two 10.0.1.1 6379"];
  await report(page, {
    log: redis("X", [
      [0, `+sdown ${one}`],
      [1, `+sdown ${two}`],
      [2, `+odown ${two} #quorum 2/2`],
      [3, "+switch-master two 10.0.1.1 6379 10.0.1.2 6379"],
      [90, `-sdown ${one}`],
    ]),
  });
  assert.deepEqual(await headlines(page), [
    "10.0.0.1:6379 was unreachable and came back",
    "10.0.1.2:6379 took over from 10.0.1.1:6379",
  ]);
  assert.match(await under(page, "shown"), /2\.0 s passed/);

  // Either of two failed nodes may be the one that was replaced.
  const failing = (digit) => `Marking node ${nodeId(digit)} as failing (quorum reached).`;
  await report(page, {
    log: redis("S", [
      [0, failing("a")],
      [0.1, failing("b")],
      [1, "Starting a failover election for epoch 9."],
      [1.1, "Failover election won: I'm the new master."],
    ]),
  });
  assert.deepEqual(await headlines(page), [
    "aaaaaaaa was marked as failed",
    "bbbbbbbb was marked as failed",
    "log took over",
  ]);
  assert.match(await under(page, "unknown"), /Which master it replaced/);
});

test("failovers that do not finish are named by their cause, and are not simulated as a success", async () => {
  const master = "master m 10.0.0.1 6379";
  const cases = [
    [
      redis("X", [
        [0, `+odown ${master} #quorum 2/2`],
        [1, `+try-failover ${master}`],
        [12, `-failover-abort-not-elected ${master}`],
      ]),
      /election of a sentinel .* failed/,
    ],
    [
      redis("X", [
        [0, `+sdown ${master}`],
        [1, `+try-failover ${master}`],
      ]),
      /has no outcome/,
    ],
    [
      redis("S", [
        [0, "Manual failover user request accepted."],
        [5, "Manual failover timed out."],
      ]),
      /planned failover to log timed out/,
    ],
    [
      redis("S", [
        [0, `FAIL message received from ${nodeId("a")} about ${nodeId("b")}`],
        [6, "Currently unable to failover: Disconnected from master for longer than allowed."],
      ]),
      /log tried to replace its master/,
    ],
    [
      etcd(
        [5, 6, 7].flatMap((term) =>
          [A, B].flatMap((id) => [
            [term, `${id} is starting a new election at term ${term}`],
            [term, `${id} became candidate at term ${term + 1}`],
          ]),
        ),
      ),
      /No leader on .* after 6 elections/,
    ],
  ];
  for (const [log, headline] of cases) {
    await report(page, { log });
    assert.match(String(await headlines(page)), headline);
    assert.equal(await simulated(page), undefined);
  }
  assert.match(await under(page, "shown"), /splits the vote/);
});

test("a forced failover gives no promise about writes", async () => {
  await report(page, {
    log: redis("S", [
      [0, "Forced failover user request accepted."],
      [0.1, "Failover election won: I'm the new master."],
    ]),
  });
  assert.match(await under(page, "unknown"), /Whether writes were lost/);
});

test("a member that is cut off for a while is not reported as a failover", async () => {
  const leads = `raft.node: ${A} elected leader ${B} at term 4`;
  await report(page, {
    log: etcd([
      [0, leads],
      [60, `${A} is starting a new election at term 4`],
      [60, `${A} became pre-candidate at term 4`],
      [60, `raft.node: ${A} lost leader ${B} at term 4`],
      [100, leads],
    ]),
  });
  assert.deepEqual(await headlines(page), ["log was without a leader for a while"]);
  assert.match(await under(page, "shown"), /no leader for 40\.0 s/);
});

test("an alarm ends when it is disarmed, and damage withdraws the promise about committed writes", async () => {
  const change = [50, `raft.node: ${A} changed leader from ${B} to ${C} at term 5`];
  assert.match(await report(page, { log: etcd([change]) }), /should have lost none/);
  const text = await report(page, {
    log: etcd([[0, "alarm raised", { alarm: "CORRUPT" }], [30, "alarm disarmed", { alarm: "CORRUPT" }], change]),
  });
  assert.match(text, /CORRUPT alarm[^]*disarmed after 30\.0 s[^]*took over/);
  assert.doesNotMatch(text, /lost none/);
});

test("a simulation that would end otherwise is not offered", async () => {
  // Two members cannot elect a leader after one crashes, so here the old leader must have come back.
  const log = (voters) =>
    etcd([
      [0, `${A} switched to configuration voters=(${voters})`],
      [9, "peer became inactive", { "peer-id": B }],
      [10, `raft.node: ${A} changed leader from ${B} to ${A} at term 5`],
    ]);
  await report(page, { log: log("1 2") });
  assert.equal(await simulated(page), undefined);
  await report(page, { log: log("1 2 3") });
  assert.match(await simulated(page), /S[23] (leads|is the leader)/);
});

test("wrapped and repeated lines give the same incidents, and the report says what it repaired", async () => {
  const wrap = (width) =>
    byLine((line) =>
      line
        .match(new RegExp(`.{1,${width}}`, "g"))
        .map((row) => row.trimEnd())
        .join("\n"),
    );
  const forms = [
    [wrap(80), /wrapped lines/],
    [wrap(101), /wrapped lines/],
    [byLine((line) => `${line}\n${line}`), /Repeated lines/],
    [(text) => text + text, /Repeated lines/],
  ];
  const incidents = () => page.locator(".incident").allInnerTexts();
  for (const system of ["sentinel", "etcd"]) {
    assert.doesNotMatch(await report(page, recorded(system, [2, 3])), /wrapped|Repeated/);
    const plain = await incidents();
    for (const [form, notice] of forms) {
      assert.match(await report(page, recorded(system, [2, 3], form)), notice);
      assert.deepEqual(await incidents(), plain);
    }
    assert.match(
      await report(page, { ...recorded(system, [2, 3]), copy: read(`recordings/${system}-2.log`) }),
      /read once/,
    );
    assert.deepEqual(await incidents(), plain);
  }
});

test("labels, the headers of tail, and process ids tell servers apart", async () => {
  const down = (pid, second) => redis("X", [[second, "+sdown master m 10.0.0.1 6379"]]).replace("1:", `${pid}:`);
  assert.match(await report(page, { log: `east - ${down(1, 0)}west.log:${down(1, 1)}` }), /logs of east, west\.log\./);
  assert.match(
    await report(page, { log: `==> /var/log/east.log <==\n${down(1, 0)}==> /var/log/west.log <==\n${down(1, 1)}` }),
    /logs of east, west\./,
  );
  assert.match(await report(page, { log: down(7, 0) + down(8, 1) + down(7, 2) }), /logs of log \(1\), log \(2\)\./);
  assert.match(await report(page, { log: down(7, 0) + down(8, 1) }), /logs of log \(1\), log \(2\)\./);
  assert.match(await report(page, { log: down(7, 0) + down(8, 1) }), /may be one server that restarted/);
  assert.doesNotMatch(await report(page, { log: down(7, 0) + down(8, 1) + down(7, 2) }), /may be one server/);
  const restart = redis("X", [
    [1, "Redis version=7.0.15, bits=64, commit=00000000, modified=0, pid=8, just started"],
  ]).replace("1:", "8:");
  assert.match(await report(page, { log: down(7, 0) + restart + down(8, 2) }), /logs of log\./);
});

test("a report names the causes that the logs state", async () => {
  const master = "master m 10.0.0.1 6379";
  const failing = (name) => `Marking node ${name} as failing (quorum reached).`;
  const absent = (digit) => `+sdown sentinel ${nodeId(digit)} 10.0.1.${digit} 26379 @ m 10.0.0.1 6379`;
  const cases = [
    [
      redis("X", [
        [0, absent("2")],
        [0, absent("3")],
        [5, `+sdown ${master}`],
        [30, "+switch-master m 10.0.0.1 6379 10.0.0.2 6379"],
      ]),
      /could not reach these sentinels: 10.0.1.2:26379, 10.0.1.3:26379/,
    ],
    [
      redis("X", [
        [0, `+try-failover ${master}`],
        [0, "+vote-for-leader a 5"],
        [9, "+vote-for-leader b 6"],
        [9, `-failover-abort-not-elected ${master}`],
      ]),
      /for a in epoch 5[^]*for b in epoch 6[^]*check failover-timeout/,
    ],
    [
      redis("M", [
        [0, failing("M1")],
        [70, "Cluster state changed: fail"],
      ]),
      /state was fail on log\n[^]*not cleared: M1/,
    ],
    [
      redis(
        "M",
        ["a", "b", "c"].map((name) => [0, failing(name)]),
      ),
      /3 nodes were marked as failed at about the same time/,
    ],
    [
      redis("S", [
        [0, failing("a")],
        [0, "Cluster state changed: fail"],
        [1, "Starting a failover election for epoch 2."],
        [2, "Needed quorum: 4. Number of votes received so far: 3"],
      ]),
      /a failed and the cluster stopped serving[^]*3 of the 4 votes/,
    ],
    [
      redis("S", [
        [0, "MASTER <-> REPLICA sync: Flushing old data"],
        [0, "Failed trying to load the MASTER synchronization DB from disk"],
      ]),
      /could not load the copy[^]*deleted its data/,
    ],
    [
      redis("M", [[0, "MASTER MODE enabled (user request from 'id=4 name=sentinel-0a1b2c3d-cmd age=1')"]]),
      /log was made a master[^]*from sentinel-0a1b2c3d/,
    ],
    [
      etcd([
        [0, "removed member", { "removed-remote-peer-id": B }],
        [1, `raft.node: ${A} changed leader from ${B} to ${C} at term 5`],
      ]),
      /which was removed from the cluster(?![^]*crashed)/,
    ],
    [
      etcd([
        [0, `${A} became leader at term 4`],
        [9, "peer became inactive", { "peer-id": B }],
        [10, `${A} stepped down to follower since quorum is not active`],
        [22, `${A} became leader at term 9`],
      ]),
      /no leader for 12\.0 s, and was then elected[^]*could not reach 2b2b/,
    ],
  ];
  for (const [log, expected] of cases) assert.match(await report(page, { log }), expected);
  const routine = [
    [0, "Currently unable to failover: Waiting the delay before I can start a new failover."],
    [1, "Failover election won: I'm the new master."],
  ];
  assert.doesNotMatch(await report(page, { log: redis("S", routine) }), /could not take over/);
});

test("earlier incidents are shown on request", async () => {
  const lines = Array.from({ length: 25 }, (_, minute) => [
    [60 * minute, "+sdown master m 10.0.0.1 6379"],
    [60 * minute + 5, "-sdown master m 10.0.0.1 6379"],
  ]);
  await report(page, { log: redis("X", lines.flat()) });
  assert.equal((await headlines(page)).length, 20);
  await page.getByRole("button", { name: "Show earlier incidents (5)" }).click();
  await page.locator(".incident").nth(24).waitFor();
});

test("lanes of long host names stay distinct", async () => {
  const host = (number) => `redis-node-${number}.redis-headless.prod.svc.cluster.local 6379`;
  await report(page, {
    log: redis("X", [
      [0, `+sdown master m ${host(0)}`],
      [1, `+switch-master m ${host(0)} ${host(1)}`],
      [9, `+switch-master m ${host(1)} ${host(2)}`],
    ]),
  });
  assert.ok((await page.locator(".incident svg text").allTextContents()).includes("redis-node-1"));
});

test("logs can be pasted, dropped, or taken from a sample", async () => {
  const log = read("recordings/sentinel-1.log");
  const paste = () => page.getByRole("button", { name: "Paste", exact: true }).click();
  await paste();
  await page.locator(".paste textarea").fill(log);
  await page.getByRole("button", { name: "Analyze" }).click();
  assert.match(await reportText(page), /27403 took over/);

  await paste();
  const dataTransfer = await page.evaluateHandle((text) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([text], "dropped.log"));
    return transfer;
  }, log);
  await page.locator(".paste").dispatchEvent("drop", { dataTransfer });
  assert.match(await reportText(page), /27403 took over/);

  for (const [name, headline] of [
    ["A Sentinel failover", /27403 took over/],
    ["A Redis Cluster failover", /17004 took over from 17001/],
    ["An etcd election", /m3 took over from m1/],
  ]) {
    await paste();
    await page.getByRole("button", { name }).click();
    assert.match(await reportText(page), headline);
  }
  await page.getByRole("button", { name: "Link", exact: true }).click();
  assert.match(await page.locator(".said").innerText(), /no link/);
});

test("the Markdown has every statement with its lines, and no markup from the logs", async () => {
  const hostile = "<b>[x](y)</b>";
  await report(page, {
    "`a`.log": redis("X", [
      [0, `+sdown master ${hostile} ${hostile} 6379`],
      [1, `+switch-master ${hostile} ${hostile} 6379 10.0.0.2 6379`],
    ]),
  });
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Save as Markdown" }).click(),
  ]);
  const markdown = readFileSync(await download.path(), "utf8");
  assert.match(markdown, /^## 10\.0\.0\.2:6379 took over from \\<b\\>\\\[x\\\]/m);
  assert.match(
    markdown,
    /^### What the logs show\n\n- .* down .*\n\n {6}`a`\.log:1: 1:X .*\+sdown[^]*^### What the logs cannot tell[^]*^### What to check next/m,
  );
  assert.match(markdown, /^## .*\n\n.*\n\n {4}`a`\.log:2: .*\+switch-master/m);
  assert.equal(
    markdown.match(/^- .*\n\n {6}/gm).length,
    await page.locator(":is(.shown, .inferred, .unknown) details").count(),
  );
  assert.doesNotMatch(markdown.replace(/^ {4}.*/gm, ""), /(?<!\\)[<[`]/);
});

test("the form and the report are accessible and fit a phone, in both themes and languages", async () => {
  for (const [colorScheme, locale, width] of [
    ["light", "en", 1280],
    ["dark", "zh-CN", 390],
  ]) {
    const own = await browser.open({ still: true, colorScheme, locale, width });
    await own.evaluate(read("../../visualizer/node_modules/axe-core/axe.min.js"));
    const check = async () => {
      assert.deepEqual(
        (await own.evaluate(() => globalThis.axe.run())).violations.map(({ id }) => id),
        [],
      );
      assert.equal(await own.evaluate(() => document.documentElement.scrollWidth), width);
    };
    await own.locator(".tools button").first().dispatchEvent("click");
    await own.locator("main.paste").waitFor();
    await check();
    await own.locator(".paste .buttons button").first().click();
    assert.match(await reportText(own), locale === "en" ? /took over/ : /接替了/);
    await own.locator(".shown summary").first().click();
    await check();
    await own.context().close();
  }
});

test("nothing is logged to the console", () => assert.deepEqual(browser.complaints, []));
