// Incident reports: of outages that are made here, and of recorded ones in every form that logs come in.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { gzipSync } from "node:zlib";
import { Browser } from "./browser.mjs";
import { ofCluster, ofEtcd, ofSentinel } from "./outages.mjs";

let browser, page;
before(async () => {
  browser = await Browser.start();
  page = await browser.open({ still: true });
});
after(() => browser?.close());

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");
const recorded = (system, names, change = (text) => text) => Object.fromEntries(names.map((name) => [`host-${name}.log`, change(read(`recordings/${system}-${name}.log`), name)]));

/** What the report says without anything unfolded. */
async function report(logs) {
  await page.getByRole("button", { name: "RESP" }).click();
  await page.locator("main.resp").waitFor();
  await page.getByLabel("Open logs").setInputFiles(Object.entries(logs).map(([name, text]) => ({ name, mimeType: "text/plain", buffer: Buffer.from(text) })));
  return page.locator("main.recorded, .wrong").innerText();
}

/** How the world ends that the last incident looks like. */
async function simulated() {
  await page.getByRole("button", { name: "Simulate this" }).last().click();
  await page.getByRole("button", { name: "Next" }).click();
  assert.ok(await page.locator("quorum-lab").evaluate(({ tour }) => tour.ok));
  return page.locator(".headline").innerText();
}

for (const [system, make, end] of [["Sentinel", (context) => ofSentinel(context, 0), /S2 is the master/], ["Redis Cluster", ofCluster, /3 masters/], ["etcd", ofEtcd, /S[23] leads/]]) {
  test(`a real failover of ${system}`, async (context) => {
    const { logs, old, next } = await make(context);
    const told = await report(logs);
    assert.match(told, new RegExp(`${next} took over from ${old}\\s+Who noticed[^]*Who voted for whom\\s+[\\d:.]{12} \\w{2,5} → \\w{2,5}\\b[^]* s of service`));
    assert.match(await simulated(), end);
  });
}

test("two of three real sentinels are dead", async (context) => {
  assert.match(await report((await ofSentinel(context, 2)).logs), /No majority: 2 of the 3/);
  assert.match(await simulated(), /A master is down/);
});

test("every form of a log of Redis gives the same report", async () => {
  const byLine = (wrap) => (text, name) => text.replace(/.+/g, (line) => wrap(line, 27411 + name));
  const forms = [
    gzipSync,
    (text) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le"),
    byLine((line, port) => `\x1b[36m${port}  | \x1b[0m${line}`),
    byLine((line, port) => `[pod/${port}] 2026-12-17T14:45:38.725000000Z ${line}`),
    byLine((line) => JSON.stringify({ log: `${line}\n`, stream: "stdout" })),
    byLine((line) => `2026-12-17T14:45:38.725000000Z stdout F ${line}`),
    byLine((line) => `Dec 17 14:45:38 db redis-sentinel[6]: ${line}`),
    byLine((line) => line.replace(/17 Dec 2026 14(\S+)/, "2026-12-17T16$1+02:00")),
    byLine((line) => line.replace(/(\d+):X (.{24}) . (.*)/, 'pid=$1 role=sentinel timestamp="$2" level=notice message="$3"')),
  ];
  const plain = await report(recorded("sentinel", [1, 2, 3]));
  assert.match(plain, /127.0.0.1:27403 took over from 127.0.0.1:27401[^]*14:45:47.962 27412 → 27414/);
  for (const form of forms) assert.equal(await report(recorded("sentinel", [1, 2, 3], form === gzipSync ? (text) => form(text) : form)), plain);
  assert.equal(await report({ all: Object.values(recorded("sentinel", [1, 2, 3], forms[2])).join("") }), plain);
});

test("nodes with one port go by their files, in today's wording too", async () => {
  const today = (text) => text.replace(/port=\d+/g, "port=6379").replace(/(node|to|from|about) [0-9a-f]{40}/g, "$& ()").replaceAll("master", "primary");
  assert.match(await report(recorded("cluster", [17001, 17002, 17003, 17004], today)), /host-17004 took over from host-17001[^]*host-17002 → host-17004/);
  assert.match(await report(recorded("cluster", [17001, 17002])), /got votes to replace 17001/);
});

test("etcd's console form is read, a cause is shown, and what is not understood is counted and stays text", async () => {
  const inConsole = (text) => text.replace(/^\{.*/gm, (line) => (({ ts, level, caller, msg, ...rest }) => [ts, level, caller, msg, JSON.stringify(rest)].join("\t"))(JSON.parse(line)));
  const logs = recorded("etcd", [1, 2, 3], inConsole);
  const plain = await report(logs);
  assert.equal(plain, await report(recorded("etcd", [1, 2, 3])));
  logs["host-1.log"] += "2026-12-17 19:00:18.000000 W | etcdserver: leader is overloaded likely from slow disk\n<img src=x>\n";
  const told = await report(logs);
  assert.match(told, /m3 took over from m1[^]*m1 waits for its disk[^]*No majority: 2 of the 3/);
  const unknown = (text) => Number(/not understood \((\d+)/.exec(text)[1]);
  assert.deepEqual([unknown(told) - unknown(plain), await page.locator("img").count()], [1, 0]);
  await page.evaluate(read("../../visualizer/node_modules/axe-core/axe.min.js"));
  assert.deepEqual((await page.evaluate(() => globalThis.axe.run())).violations.map(({ id }) => id), []);
  assert.match(await report({ "notes.txt": "milk" }), /No line of these files/);
  assert.deepEqual(browser.complaints, []);
});
