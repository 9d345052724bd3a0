// Incident reports of recorded logs and excerpts, in every form that people bring them in.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { gzipSync } from "node:zlib";
import { Browser } from "./browser.mjs";
import { etcd, redis } from "./lines.mjs";
import "./notes.mjs";
import { report, reportText, statements } from "./report.mjs";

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
const SWITCHED = /changed the master of \S+ from 127.0.0.1:27401 to 127.0.0.1:27403/;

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
    (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
    (text) => Buffer.from(text.replace(/.+/g, "Dec 17 14:45:38 k\xf6ln redis-sentinel[6]: $&"), "latin1"),
  ];
  const plain = await report(page, recorded("sentinel", [1, 2, 3]));
  assert.match(plain, SWITCHED);
  for (const form of forms) assert.equal(await report(page, recorded("sentinel", [1, 2, 3], form)), plain);
  const merged = await report(page, { all: Object.values(recorded("sentinel", [1, 2, 3], forms[2])).join("") });
  assert.equal(merged.replace(/all:\d+/g, ""), plain.replace(/host-\d\.log:\d+/g, ""));
});

test("an excerpt may lack the year, the date or the time, and the report says so", async () => {
  const forms = [
    [byLine((line) => line.replace(" 2026 ", " ")), /have no year[^]*12-17 14:45:47/],
    [byLine((line) => line.replace(/^(\d+):X (.*?) 2026 /, "[$1] $2 ")), /have no year/],
    [byLine((line) => line.replace(/^.*? 2026 /, "")), /have no date[^]* · 14:45:47/],
    [byLine((line) => line.replace(/^.*? [#*] /, "")), /have no time/],
    [byLine((line) => line.replace(/^.*? (14:\S{5})\S+ [#*] /, "Dec 17 $1 db redis[6]: ")), / · 12-17 14:45:47 · /],
    [(text) => text.trimEnd().split("\n").reverse().join("\n"), /newest line first/],
  ];
  for (const [form, notice] of forms) {
    const text = await report(page, recorded("sentinel", [1], form));
    assert.match(text, SWITCHED);
    assert.match(text, notice);
  }
});

test("times without a year or a date run on past midnight", async () => {
  const lines = (first, second) =>
    `1:X ${first}23:59:59.000 # +sdown master m 10.0.0.1 6379\n1:X ${second}00:00:02.000 # +switch-master m 10.0.0.1 6379 10.0.0.2 6379`;
  for (const log of [lines("31 Dec ", "01 Jan "), lines("", "")])
    assert.match(await report(page, { log }), /logs of log\.[^]*Timeline[^]*23:59:59[^]*00:00:02/);
});

test("logs that are pasted one after another are told apart", async () => {
  const text = await report(page, { all: Object.values(recorded("sentinel", [1, 2, 3])).join("") });
  assert.match(text, /logs of 27412, 27413, 27414\.[^]*time goes backwards at all:31/);
  assert.match(
    await report(page, { all: Object.values(recorded("etcd", [1, 2, 3])).join("") }),
    /logs of m1, m2, m3\.[^]*m3 became the leader/,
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
    /= host-17001[^]*host-17004 won an election[^]*host-17001 became a replica of host-17004/,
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
    "2026-12-17 19:00:40.000000 W | etcdserver: sync duration of 2s, expected less than 1s\n<img src=x>\n";
  const text = await report(page, logs);
  assert.match(text, /write-ahead log was slow\s+sync duration of 2s.*\s+m1 · /);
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
    ]).replaceAll("#", "*"),
  });
  assert.match(text, /understood: 1 of 2[^]*No notable line was recognized\s+This is no all-clear/);
});

test("wrapped and repeated lines give the same statements, and the report says what it repaired", async () => {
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
  const incidents = async () => [await statements(page), await page.locator(".incident summary").allInnerTexts()];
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
  assert.match(
    await report(page, { log: down(7, 0) + down(8, 1) + down(7, 2) }),
    /logs of log \(pid 7\), log \(pid 8\)\./,
  );
  assert.match(await report(page, { log: down(7, 0) + down(8, 1) }), /logs of log \(pid 7\), log \(pid 8\)\./);
  assert.match(await report(page, { log: down(7, 0) + down(8, 1) }), /may be one server that restarted/);
  assert.doesNotMatch(await report(page, { log: down(7, 0) + down(8, 1) + down(7, 2) }), /may be one server/);
  const restart = redis("X", [
    [1, "Redis version=7.0.15, bits=64, commit=00000000, modified=0, pid=8, just started"],
  ]).replace("1:", "8:");
  assert.match(
    await report(page, { log: down(7, 0) + restart + down(8, 2) }),
    /logs of log \(pid 7\), log \(pid 8\)\./,
  );
});

test("a notable kind shows its line and its note, and unfolds to the lines of the file", async () => {
  await report(page, recorded("sentinel", [1]));
  const source = read("recordings/sentinel-1.log").split("\n");
  const kinds = await page.locator(".incident").all();
  assert.match(
    await kinds[0].innerText(),
    /master down\s+\+sdown master .*\s+27412 · .* · host-1.log:17\s+A sentinel logs this when.*\s+What to check next: .*\s+1 line, from 27412/,
  );
  for (const kind of kinds) {
    await kind.locator("summary").click();
    const [, number] = (await kind.locator("li cite").first().innerText()).split("host-1.log:");
    assert.equal(await kind.locator("li code").first().innerText(), source[number - 1]);
  }
});

test("the timeline merges servers by time, and shows earlier lines on request", async () => {
  const terms = Array.from({ length: 60 }, (_, term) => term);
  const log = (delay) =>
    redis(
      "X",
      terms.map((term) => [2 * term + delay, `+new-epoch ${term}`]),
    );
  await report(page, { west: log(1), east: log(0) });
  const rows = page.locator(".merged li b");
  assert.equal(await rows.count(), 100);
  await page.getByRole("button", { name: "Show earlier lines (20)" }).click();
  await rows.nth(119).waitFor();
  assert.deepEqual(
    await rows.allInnerTexts(),
    terms.flatMap(() => ["east", "west"]),
  );
});

test("a long message keeps its start and its end", async () => {
  await report(page, { log: etcd([[0, `read-only range request ${"k".repeat(900)} took too long (5.8s)`]]) });
  assert.match(await page.locator(".incident code").innerText(), /^read-only .{0,400}\(5.8s\)$/);
});

test("text from logs stays text, in the page and in the Markdown", async () => {
  const hostile = "<img>[x](y)$1";
  const text = await report(page, {
    "`a`.log": redis("X", [
      [0, `FATAL: ${hostile}`],
      [1, `+switch-master ${hostile} ${hostile} 6379 10.0.0.2 6379`],
    ]),
  });
  assert.ok(text.includes(`changed the master of ${hostile} from ${hostile}:6379`), text);
  assert.equal(await page.locator("img").count(), 0);
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Save as Markdown" }).click(),
  ]);
  const markdown = readFileSync(await download.path(), "utf8");
  assert.match(
    markdown,
    /^### .* a fatal error\n\n1 line.*\n\n {4}`a`\.log:1: .*<img>.*\n\n.*\n\n\*\*What to check next/m,
  );
  assert.match(markdown, /^## Role changes\n\n.*\\<img.*\n\n {4}`a`\.log:2: [^]*^## Timeline\n\n {4}2026/m);
  assert.doesNotMatch(markdown.replace(/^ {4}.*/gm, ""), /(?<!\\)[<[`]/);
});

test("logs can be pasted, dropped, or taken from a sample", async () => {
  const log = read("recordings/sentinel-1.log");
  const paste = () => page.getByRole("button", { name: "Paste", exact: true }).click();
  await paste();
  await page.locator(".paste textarea").fill(log);
  await page.getByRole("button", { name: "Analyze" }).click();
  assert.match(await reportText(page), SWITCHED);

  await paste();
  const dataTransfer = await page.evaluateHandle((text) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([text], "dropped.log"));
    return transfer;
  }, log);
  await page.locator(".paste").dispatchEvent("drop", { dataTransfer });
  assert.match(await reportText(page), SWITCHED);

  for (const [name, role] of [
    ["A Sentinel failover", SWITCHED],
    ["A Redis Cluster failover", /17004 won an election/],
    ["An etcd election", /m3 became the leader/],
  ]) {
    await paste();
    await page.getByRole("button", { name }).click();
    assert.match(await reportText(page), role);
  }
  await page.getByRole("button", { name: "Link", exact: true }).click();
  assert.match(await page.locator(".said").innerText(), /no link/);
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
    assert.match(await reportText(own), locale === "en" ? /considered a master down/ : /认为主节点已下线/);
    await own.locator(".incident summary").first().click();
    await check();
    await own.context().close();
  }
});

test("nothing is logged to the console", () => assert.deepEqual(browser.complaints, []));
