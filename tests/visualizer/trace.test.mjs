// The Lab opens the trace of a user's own Raft.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { Browser, DIST } from "./browser.mjs";

let browser;
let page;
before(async () => {
  browser = await Browser.start();
  page = await browser.open({ still: true });
});
after(() => browser?.close());

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");
const sample = (name) => read(`../../examples/trace/samples/${name}.jsonl`);
const jsonLines = (events) => events.map((event) => `${JSON.stringify(event)}\n`).join("");
const verdict = (on = page) => on.locator(".verdict, .wrong").innerText({ timeout: 120_000 });
const position = () => page.locator("footer output").innerText();
const click = (name) => page.getByRole("button", { name, exact: true }).click();

async function showForm(on = page) {
  await on.locator(".tools button").first().dispatchEvent("click");
  await on.locator("main.paste").waitFor();
}

/** Picks files, given as `{name: content}`, and returns the text of the verdict. */
async function open(files, on = page) {
  await showForm(on);
  await on
    .locator(".logs-file input")
    .setInputFiles(
      Object.entries(files).map(([name, content]) => ({ name, mimeType: "text/plain", buffer: Buffer.from(content) })),
    );
  return verdict(on);
}

test("the checker loads with the first trace", async () => {
  const checkers = () => browser.fetched.filter(({ path }) => /trace.*\.wasm$/.test(path)).length;
  await showForm();
  assert.equal(checkers(), 0);
  await open({ a: sample("correct") });
  assert.equal(checkers(), 1);
});

for (const [title, expected, leaders] of [
  ["a correct run", /^No violation found/, 1],
  [
    "a forgotten vote",
    /^Election Safety is violated[^]*both became leader in term 1[^]*Node 3 voted for two candidates/,
    2,
  ],
  [
    "a commit of an old term's entry",
    /^Leader Completeness is violated[^]*Node 5 is the leader of term 4 without entry 1[^]*§5\.4\.2/,
    1,
  ],
  ["a truncation by a stale AppendEntries", /^Leader Completeness is violated[^]*Node 2 removed entry 2/, 1],
]) {
  test(`the sample of ${title} opens at its verdict`, async () => {
    await showForm();
    await click(`Raft trace: ${title}`);
    assert.match(await verdict(), expected);
    assert.deepEqual(await page.locator(".properties li > :first-child").allInnerTexts(), [
      "Election Safety",
      "Leader Append-Only",
      "Log Matching",
      "Leader Completeness",
      "State Machine Safety",
    ]);
    assert.equal(await page.locator(".stage .figure.leads:not(.down)").count(), leaders);
  });
}

test("applies out of order are explained, messages are labelled, and nothing offers to save a world", async () => {
  const apply = (node, index) => ({ raft: "apply", node, index });
  const send = { raft: "send", node: 1, to: 2, type: "AppendEntries" };
  assert.match(
    await open({ run: jsonLines([apply(2, 2), apply(1, 1), apply(1, 3), send]) }),
    /Node 1 skipped entry 2 when it applied entry 3/,
  );
  await click("Next event");
  assert.equal(await page.locator(".message .label").textContent(), "AppendEntries");
  await click("Open and Save");
  assert.deepEqual(
    [await page.locator("header .sheet button").count(), await page.locator("header .sheet input[type=file]").count()],
    [0, 1],
  );
  await click("Open and Save");
});

test("a broken rule without harm opens at its line, and an incomplete trace says so", async () => {
  const text = await open({ run: jsonLines([2, 1, 3].map((index) => ({ raft: "commit", node: 1, index }))) });
  assert.match(
    text,
    /^A rule is broken[^]*Warning: Node 1 lowered its commitIndex[^]*too incomplete[^]*no node becomes leader/,
  );
  assert.equal(await position(), "2 / 3");
});

test("events in another letter case, or inside a JSON string, are refused with that cause", async () => {
  for (const line of [
    { Raft: "commit", Node: 1, Index: 1 },
    { Output: jsonLines([{ raft: "commit", node: 1, index: 1 }]) },
  ]) {
    assert.match(await open({ run: jsonLines([line]) }), /in lower case and not inside a JSON string/);
  }
});

test("evidence, properties and the timeline lead to their events", async () => {
  const lines = sample("stale-truncation").trimEnd().split("\n");
  const at = (line) => `${line} / ${lines.length}`;
  await open({ run: lines.join("\n") });
  const elected = lines.findIndex((line) => line.includes('"term": 2, "role": "leader"')) + 1;
  assert.equal(await position(), at(elected));
  assert.equal(await page.locator(".logs th.marked").innerText(), "2");

  const entries = () => page.locator(".logs tbody tr").nth(1).locator(".entry").count();
  await page.locator(".verdict .lines button").last().click();
  assert.equal(await entries(), 1);
  await click("Previous event");
  assert.equal(await entries(), 2);
  assert.equal(await page.locator(".stage .message").count(), 1);

  await page.locator(".properties .broke").last().click();
  assert.match(await verdict(), /^State Machine Safety is violated/);
  await click("First event");
  assert.equal(await position(), at(1));
  await click("Play");
  await page
    .locator("footer output")
    .filter({ hasNotText: at(1) })
    .waitFor();
  await click("Pause");
  await page.getByRole("slider").fill(String(lines.length - 1));
  assert.equal(await position(), at(lines.length));
  await click("Close");
  await page.locator("main.world").waitFor();
});

test("an event in another encoding is not guessed at", async () => {
  await showForm();
  const buffer = Buffer.from('caf\xe9\n{"raft":"crash","node":"caf\xe9"}\n', "latin1");
  await page.locator(".logs-file input").setInputFiles({ name: "old.log", mimeType: "text/plain", buffer });
  assert.match(await page.locator("form.encoding").innerText(), /old\.log, line 2, is not text in UTF-8/);
  await page.locator("form.encoding .primary").click();
  await page.locator("quorum-trace", { hasText: "café" }).waitFor();
});

test("a trace may be pasted, dropped, compressed, in UTF-16, or mixed with other output", async () => {
  const text = sample("forgotten-vote");
  const expected = await open({ pasted: text });
  assert.match(expected, /pasted\s*:23/);
  for (const content of [
    gzipSync(text),
    `\ufeff${text}`,
    Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le"),
    `${text.replace(/^(?=.)/gm, "12:00:01 raft.go:7: ")}PASS\n`,
  ]) {
    assert.equal(await open({ pasted: content }), expected);
  }

  await showForm();
  await page.locator("textarea").fill(text);
  await click("Analyze");
  assert.equal(await verdict(), expected);

  await showForm();
  const dataTransfer = await page.evaluateHandle((text) => {
    const data = new DataTransfer();
    data.items.add(new File([text], "pasted"));
    return data;
  }, text);
  await page.locator("main.paste").dispatchEvent("drop", { dataTransfer });
  assert.equal(await verdict(), expected);
});

test("each node may have its own file", async () => {
  const lines = sample("old-term-commit").split(/(?<=\n)/);
  const files = [5, 3, 1, 2, 4].map((node) => [
    `${node}.log`,
    lines.filter((line) => JSON.parse(line).node === node).join(""),
  ]);
  assert.match(await open(Object.fromEntries(files)), /^Leader Completeness is violated[^]*1\.log[^]*5\.log/);
  assert.match(await page.locator(".details").innerText(), /order across files is estimated/);
});

test("a property without evidence is not called passed", async () => {
  assert.match(
    await open({ a: jsonLines([{ raft: "state", node: 1, term: 1, role: "leader" }]) }),
    /^No violation found/,
  );
  assert.deepEqual(await page.locator(".properties li > :last-child").allInnerTexts(), [
    "✓ passed 1 check",
    ...Array(4).fill("nothing to check"),
  ]);
});

test("a bad line is named, and so is a limit", async () => {
  assert.match(
    await open({ a: sample("correct"), b: 'output\n{"raft":"commit","node":1}\n' }),
    /^Line 2 of b is not a valid event[^]*"index" must be/,
  );
  assert.match(await open({ a: '{"raft":"State","node":1}\n' }), /^Line 1 of a is not a valid event[^]*found "State"/);
  assert.match(await open({ a: '{"raft":"crash","node":1}\n'.repeat(1_000_001) }), /more than 1000000 events/);
});

test("100,000 events open at their violation", async () => {
  const events = Array.from({ length: 100_000 }, (_, at) => ({
    raft: "append",
    node: at % 5,
    index: Math.floor(at / 5),
    term: 1,
    command: at === 77_777,
  }));
  assert.match(await open({ long: jsonLines(events) }), /^Log Matching is violated/);
  assert.equal(await position(), "77778 / 100000");
  assert.equal(await page.locator(".logs th.marked").innerText(), "15555");
});

test("markup in a trace stays text", async () => {
  const markup = '<img src="x" id="injected">';
  const events = [markup, "c1"].flatMap((node) => [
    { raft: "append", node, index: 1, term: 1, command: markup },
    { raft: "send", node, to: "c1", type: markup, note: markup },
    { raft: "state", node, term: 1, role: "leader", votedFor: markup },
  ]);
  assert.ok((await open({ [markup]: jsonLines(events) })).includes(`Node ${markup} and node c1`));
  await page.locator(".logs th button").last().click();
  assert.ok((await page.locator(".variables").innerText()).includes(`votedFor ${markup}`));
  await page.getByRole("slider").fill("1");
  assert.equal(await page.locator(".stage .message").count(), 1);
  assert.equal(await page.locator("#injected").count(), 0);
  assert.ok(
    (await open({ [markup]: jsonLines([...events, { raft: markup, node: 1 }]) })).includes(`of ${markup} is not`),
  );
  assert.equal(await page.locator("#injected").count(), 0);
});

test("the screens are accessible and fit, in both themes and languages", async () => {
  for (const [colorScheme, locale, width, headline] of [
    ["light", "en", 1280, /is violated/],
    ["dark", "zh-CN", 390, /违反了领导者完整性/],
  ]) {
    const own = await browser.open({ still: true, colorScheme, locale, width });
    await own.evaluate(read("../../visualizer/node_modules/axe-core/axe.min.js"));
    for (const text of [sample("correct"), '{"raft":"crash"}\n', sample("old-term-commit")]) {
      await open({ "run.jsonl": text }, own);
      assert.deepEqual(
        (await own.evaluate(() => globalThis.axe.run())).violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`),
        [],
      );
      assert.equal(await own.evaluate(() => document.documentElement.scrollWidth), width);
    }
    assert.match(await verdict(own), headline);
    await own.context().close();
  }
});

test("the single file opens a trace without a server", async () => {
  const own = await browser.open({ url: pathToFileURL(`${DIST}/visualizer/single/index.html`).href, still: true });
  assert.match(await open({ a: sample("forgotten-vote") }, own), /^Election Safety is violated/);
  await own.context().close();
});

test("nothing is logged to the console", () => assert.deepEqual(browser.complaints, []));
