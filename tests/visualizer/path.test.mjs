// The beginner's path: the first page, and steps that draw what they name.
import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { Browser } from "./browser.mjs";
import { PHONE, openForWalk, walk } from "./walk.mjs";

let browser;
let path;
before(async () => {
  browser = await Browser.start();
  const page = await browser.open({ hash: "#view=lessons", ready: false, still: true });
  await page.locator(".path").waitFor();
  path = await page.locator(".path [data-tour]").evaluateAll((all) => all.map(({ dataset }) => dataset.tour));
});
afterEach(() => Promise.all(browser.chromium.contexts().map((context) => context.close())));
after(() => browser?.close());

const inLab = (page, run, argument) => page.locator("quorum-lab").evaluate(run, argument);
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();

/** The class that draws each part of a picture. */
const PARTS = {
  epochs: "badge",
  holder: "holder",
  key: "pin",
  leases: "lease",
  logs: "cell",
  map: "note",
  network: "knife",
  opinions: "note",
  queue: "waiting",
  read: "read",
  replicas: "copies",
  revisions: "revisions",
  roles: "role",
  slots: "ranges",
  terms: "badge",
  timers: "timer",
  values: "value",
  votes: "note",
  waiting: "note",
  workers: "workers",
  writes: "beads",
};

/** Returns what a step names and its picture lacks, and the messages that it draws without naming them. */
function faultsOf({
  show = [],
  sentence,
  parts,
  figures,
  flows,
  flowLabels,
  cutArrows,
  hidesTimer,
  covered,
  cutOff,
  fault,
}) {
  const topics = show.flatMap((word) => /^[A-Z][A-Za-z]+(?=:|$)/.exec(word) ?? []);
  const names = [...show.filter((word) => !word.includes(":")), sentence].join(" ").match(/\b(S|Sen|c)\d\b/g) ?? [];
  return [
    show.length === 0 && "names no subject",
    ...names.map((name) => !figures.includes(name.replace(/^S(en)?/, "")) && `lacks ${name}`),
    ...show.map((word) => /^[a-z]{2}/.test(word) && !parts.includes(PARTS[word.split(":")[0]]) && `lacks ${word}`),
    ...topics.map((topic) => !flows.some((flow) => flow.topic === topic) && `lacks ${topic}`),
    ...flows.map(({ topic }) => !topics.includes(topic) && `draws ${topic}`),
    ...flows.map(({ label }) => !flowLabels.includes(label) && `has no label "${label}"`),
    ...flows.map(({ topic, length }) => length < 24 && `hides the arrow of ${topic}`),
    parts.includes("message") && "draws single messages",
    ...cutArrows.map((label) => `cuts the arrow of ${label}`),
    hidesTimer && "hides a timer's end",
    ...covered,
    cutOff && `out of sight: ${cutOff}`,
    fault,
  ].filter(Boolean);
}

for (const [device, screen] of [
  ["laptop", { height: 720 }],
  ["phone", PHONE],
]) {
  for (const locale of ["en", "zh-CN"]) {
    test(`on a ${device}, in ${locale}, each step draws its subject, and no label or server is displaced`, async () => {
      const page = await openForWalk(browser, { ...screen, locale });
      const faults = [];
      assert.ok(path.length >= 12);
      for (const name of path) {
        const steps = await walk(page, name);
        const homes = new Map();
        for (const step of steps) {
          const moved = step.places.filter(([id, x, y]) => {
            const [homeX, homeY] = homes.get(id) ?? homes.set(id, [x, y]).get(id);
            return Math.hypot(x - homeX, y - homeY) > 2;
          });
          const all = [...faultsOf(step), ...moved.map(([id]) => `moves ${id}`)];
          if (step.text.split(" ").length > 20) all.push("has more than 20 words");
          if (/§|[a-z][A-Z]/.test(step.text)) all.push("cites a section or a function");
          if (locale === "zh-CN" && !/\p{Script=Han}/u.test(step.sentence)) all.push("is not translated");
          faults.push(...all.map((fault) => `${name}, step ${step.number}: ${fault}`));
        }
        if (!steps.some(({ isInteractive }) => isInteractive)) faults.push(`${name}: the student only reads`);
      }
      assert.deepEqual(faults, []);
    });
  }
}

test("the failover lesson ends when the replicas and the client follow the new master", async () => {
  const page = await openForWalk(browser);
  const steps = await walk(page, "sentinel/s01-clean-failover");
  const state = await inLab(page, ({ run }) => ["follows 1", "follows 3", "value 2 x"].map((one) => run.ask(one)));
  assert.deepEqual(state, ["2", "2", "2"]);
  assert.deepEqual(
    steps.slice(-3).map(({ flowLabels }) => flowLabels.filter((label) => /^(order|write|OK)/.test(label))),
    [["order: copy S2"], ["write x=2", "OK"], ["order: copy S2"]],
  );
});

test("pictures show what their sentences state", async () => {
  const page = await openForWalk(browser);
  const faults = [];
  for (const [name, ...claims] of [
    ["raft/r01-first-election", [/two votes arrive/i, ({ flows }) => flows.length === 2]],
    ["raft/r05-replicate-and-commit", [/catches up/, ({ shown }) => shown.includes("copy x=1, x=2")]],
    ["sentinel/s00-replication", [/without waiting/, ({ shown }) => shown.includes("copy (delayed)")]],
    ["sentinel/s04-split-brain-lost-writes", [/replaces all/, ({ shown }) => /lost\s+108/.test(shown)]],
    ["cluster/c04-master-fails", [/with epoch 1/, ({ shown }) => /S1\s+epoch 1/.test(shown)]],
    ["revision/e02-watch-resumes", [/receives revision 2/, ({ parts }) => !parts.includes("received")]],
    [
      "revision/e04-five-consumers",
      [/still believes/, ({ shown }) => /c2\s+has the lock[^]*c4\s+paused\s+thinks it has the lock/.test(shown)],
      [/must refuse/, ({ shown }) => /c4\s+write refused\s+c5/.test(shown)],
    ],
  ]) {
    const steps = await walk(page, name);
    for (const [sentence, isShown] of claims)
      if (!isShown(steps.find(({ text }) => sentence.test(text)))) faults.push(`${name}: ${sentence}`);
  }
  assert.deepEqual(faults, []);
});

test("a prediction is judged only when the simulation has answered it", async () => {
  const page = await browser.open({ hash: "#tour=sentinel/s04-split-brain-lost-writes&step=3", still: true });
  const card = () => page.locator(".card").innerText();
  for (const [option, verdict] of [
    ["An error", /It answers OK[^]*“An error” was wrong/],
    ["OK, as before", /It answers OK[^]*“OK, as before” was right/],
  ]) {
    await press(page, option);
    assert.doesNotMatch(await card(), /answer is|Correct/);
    assert.equal(await page.locator(".options :is(.right, .not)").count(), 0);
    await press(page, "Next");
    assert.match(await card(), verdict);
    await press(page, "Back");
  }
  await press(page, "Next");
  assert.match(await card(), /It answers OK/);
  assert.doesNotMatch(await card(), /Your answer/);
});

test("the bare address offers the path and the workbench, and Back returns to it", async () => {
  const page = await browser.open({ hash: "", still: true });
  assert.deepEqual(await page.locator("main button").allInnerTexts(), ["Start learning", "Open the workbench"]);
  assert.ok((await page.locator("button:visible, select:visible, input:visible").count()) <= 6);
  for (const [button, shown] of [
    ["Open the workbench", "footer"],
    ["Start learning", ".card"],
  ]) {
    await press(page, button);
    await page.locator(shown).waitFor();
    await page.waitForURL(/#/);
    await page.goBack();
    await page.locator(".welcome").waitFor();
  }
});

test("a step's picture is at its moment as soon as its sentence stands", async () => {
  const page = await browser.open({ hash: "#tour=sentinel/s04-split-brain-lost-writes&step=8" });
  const lost = await inLab(page, async (lab) => {
    await lab.updateComplete;
    lab.renderRoot.querySelector(".card .primary").click();
    return lab.run.ask("lost");
  });
  assert.equal(lost, "108");
});

test("a client that reaches both sides stands on the line, and one that reaches nobody says so", async () => {
  const page = await browser.open({ still: true });
  await inLab(page, (lab) => lab.act("partition 4 5 | 1 2 3\nask c1 x=1 4"));
  const [client, line] = await Promise.all([".client .body", ".knife"].map((part) => page.locator(part).boundingBox()));
  assert.ok(client.x < line.x && line.x < client.x + client.width);
  await inLab(page, (lab) => lab.act("partition c1 | 1 2 3 4 5"));
  await page.locator(".client .note", { hasText: "cut off" }).waitFor();
});

test("each lesson of the path leads to the next, also in another system", async () => {
  const page = await browser.open({ hash: `#tour=${path[3]}&step=9`, still: true });
  await page.getByRole("button", { name: /^Next lesson/ }).click();
  await page.locator(".card h2", { hasText: "1 of" }).waitFor();
  assert.deepEqual(await inLab(page, ({ view, scenario }) => [view, scenario]), ["sentinel", path[4]]);
});

test("a built-in lesson opens however slow the device is, and another script does not", async () => {
  const page = await browser.open({ still: true });
  await page.evaluate(() => {
    const now = performance.now.bind(performance);
    performance.now = () => now() * 3_000;
  });
  await inLab(page, (lab) => Object.assign(lab, { view: "raft", scenario: "raft/r01-first-election" }) && undefined);
  await page.locator(".card").waitFor();
  await inLab(page, (lab) => lab.load("raft\nclients 4\nat 600s"));
  assert.match(await page.locator(".wrong").innerText(), /too long/);
});

test("the workbench writes x=1 and then x=2 with a button, in every system", async () => {
  for (const view of ["raft", "sentinel", "cluster", "revision"]) {
    const page = await browser.open({ hash: `#view=${view}`, still: true });
    await inLab(page, (lab) => lab.seek(lab.time + 500_000));
    await press(page, "Write x=1");
    await press(page, "Write x=2");
    const holders = await inLab(page, ({ run }) => run.view.machines.filter(({ values }) => values?.x === "2").length);
    assert.ok(holders > 0, view);
    if (view === "raft")
      assert.deepEqual([...new Set(await page.locator(".logs .entry b").allInnerTexts())], ["x=1", "x=2"]);
  }
});

test("a line through the workbench's picture moves no server", async () => {
  const page = await browser.open({ still: true });
  const places = () =>
    page.locator(".figure").evaluateAll((all) => all.map((figure) => figure.getAttribute("transform")));
  const before = await places();
  await inLab(page, (lab) => lab.act("partition 4 5 | 1 2 3"));
  await page.locator(".knife").waitFor({ state: "attached" });
  assert.deepEqual(await places(), before);
});

test("sentinels have their own labels, also in a teacher's text, and a subject that is missing is reported", async () => {
  const page = await browser.open({ still: true });
  await inLab(page, (lab) =>
    lab.load("sentinel\nsay en S4 watches S1\n#> show S1, S4 Vote S9 slots\nrun 1s\n#> more en Late\n#> shwo S1"),
  );
  assert.equal(await page.locator(".sentence").innerText(), "Sen4 watches S1");
  assert.deepEqual(await page.locator(".figure .name").allTextContents(), ["Sen4", "S1"]);
  assert.match(String(await page.locator(".scene .fault").allInnerTexts()), /Vote.*S9.*slots/);
  assert.match(await page.locator(".wrong").innerText(), /line 5[^]*line 6/);
});

test("nothing is logged to the console", () => assert.deepEqual(browser.complaints, []));
