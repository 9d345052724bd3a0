// A newcomer's first minute, and what hands do on the stage.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, afterEach, before, test } from "node:test";
import { deflateRawSync, gzipSync } from "node:zlib";
import { RELEASE_ONLY, checkBudgets } from "../packaging/budgets.mjs";
import { Browser } from "./browser.mjs";

let browser;
before(async () => (browser = await Browser.start()));
afterEach(() => Promise.all(browser.chromium.contexts().map((context) => context.close())));
after(() => browser?.close());

const lab = (page, ask) => page.locator("quorum-lab").evaluate(ask);
const says = (page, hasText) => page.locator(".headline h2", { hasText }).waitFor({ timeout: 60_000 });
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const figure = (page, id) => page.locator(`.figures [data-id="${id}"]`);

test("it opens on an election, and one button leads through two more to the loss of the majority", async () => {
  const page = await browser.open({ hash: "" });
  await says(page, "leads. It needs 3 of 5");
  // The page begins at 120 ms, and plays 90 ms of silence in a second.
  assert.ok((await lab(page, ({ run }) => run.events.find(({ role }) => role === "candidate").at)) < 160_000);
  assert.ok(browser.fetched.some(({ path }) => path === "/quorum-lab.js"));
  await press(page, "Open the workbench");
  for (const next of ["leads.", "leads.", "No majority"]) {
    await press(page, "Crash the leader");
    await says(page, next);
  }
  await page.keyboard.press(" ");
  assert.equal(await page.locator("button.play").getAttribute("title"), "Play");
  assert.equal(await page.locator(".figure.down").count(), 3);
});

test("the first load is within its size budget", RELEASE_ONLY, async () => {
  const earlier = browser.fetched.length;
  await says(await browser.open({ hash: "" }), "leads. It needs 3 of 5");
  const files = browser.fetched.slice(earlier);
  assert.ok(files.some(({ path }) => path.endsWith(".wasm")));
  const bytes = files.reduce((sum, { file }) => sum + gzipSync(readFileSync(file), { level: 9 }).length, 0);
  checkBudgets([{ name: "first load of the Lab, compressed", bytes, budget: 300_000 }]);
});

test("one button makes a split brain, and success is announced at the stage", async () => {
  const page = await browser.open({ hash: "#view=sentinel" });
  await press(page, "Cut off the master");
  await says(page, /Two masters\. \d+ writes are on S1 alone/);
  assert.match(await page.locator(".scene .success").innerText(), /two masters/);
});

test("a sentinel stops calling its master down when that answers again", async () => {
  const script = "sentinel\nat 15s partition 4 | 1 2 3 5 6\nat 22s heal\nat 28s\n";
  for (const [at, count] of [[21_000_000, 1], [28_000_000, 0]]) {
    const page = await browser.open({ hash: `#run=${deflateRawSync(script).toString("base64url")}&at=${at}`, still: true });
    await press(page, "Quorum and majority");
    assert.equal(await page.locator(".meter b").first().innerText(), String(count));
    assert.equal(await page.locator(".figure", { hasText: "S1 is down" }).count(), count);
  }
});

test("both clients stand beside the sentinels' master on a laptop's screen", async () => {
  const page = await browser.open({ hash: "#view=sentinel", height: 720, still: true });
  await says(page, "S1 is the master");
  const replica = await figure(page, 2).boundingBox();
  for (const id of ["c1", "c2"]) assert.ok((await figure(page, id).boundingBox()).x < replica.x, id);
});

test("a line splits the network, a second cut keeps the first, and a client writes where it is dragged", async () => {
  const page = await browser.open({ still: true });
  await lab(page, (lab) => lab.load("raft\nseed 7\nclients 1\nthink 400ms\nat 120ms", 120_000));
  const { x, y, height } = await figure(page, 1).boundingBox();
  await page.mouse.move(x - 150, y + height + 10);
  await page.mouse.down();
  await page.mouse.move(x + 250, y + height + 10, { steps: 4 });
  await page.mouse.up();
  assert.equal(await page.locator(".island").count(), 2);
  await figure(page, 3).click();
  await press(page, "Isolate");
  assert.equal(await page.locator(".island").count(), 3);
  await press(page, "Heal the partition");
  await figure(page, "c1").dragTo(figure(page, 5));
  await page.getByRole("slider", { name: "Loss" }).fill("20");
  await press(page, "Details");
  await page.locator("input[name=op]").fill("x=1 4");
  await press(page, "Send");
  assert.match(await lab(page, (lab) => lab.exportTrace()), /partition 2 3 4 5 \| 1 c1\n[^]* ask c1 x=1 5\n.* set loss 20%\n.* ask c2 x=1 4\n/);
});

test("a clicker takes a tour without waiting, on one screen, with the panel that the text speaks of", async () => {
  for (const [tour, panel] of [["raft/r06-log-repair", "log"], ["cluster/c03-live-reshard", "slots"], ["sentinel/s04-split-brain-lost-writes", "ledger"]]) {
    const page = await browser.open({ hash: `#tour=${tour}` });
    const opened = new Set();
    for (let left = 3 * (await lab(page, ({ tour }) => tour.chapters.length)); left > 0; left--) {
      await page.keyboard.press("PageDown");
      opened.add(await page.locator("main").getAttribute("data-subject"));
      assert.equal(await page.locator(".lab").evaluate(({ scrollHeight }) => scrollHeight), 800);
    }
    assert.match(await page.locator(".card small").innerText(), /^(\d+) of \1$/);
    assert.ok(opened.has(panel), tour);
  }
});

test("a lecture has the whole screen and large type", async () => {
  const page = await browser.open({ hash: "#view=sentinel", width: 1920, height: 1080, still: true });
  await press(page, "Lecture");
  await page.waitForFunction(() => document.fullscreenElement);
  assert.ok((await page.locator(".leads .body").boundingBox()).width > 120);
  await press(page, "End lecture");
  await page.locator("header").waitFor();
});

test("in a column of any width, no figure covers another, split or whole", async () => {
  for (const view of ["raft", "sentinel", "cluster", "revision"]) {
    const page = await browser.open({ hash: `#view=${view}`, width: 1400, still: true });
    const wrong = await lab(page, async (lab) => {
      const wrong = [];
      for (const width of [360, 720, 1280]) {
        for (const action of ["heal", `partition 1 2 c1 | ${lab.run.view.machines.slice(2).map(({ node }) => node).join(" ")}`]) {
          lab.style.width = `${width}px`;
          lab.act(action);
          for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
          const boxes = [...lab.renderRoot.querySelectorAll(".body")].map((body) => body.getBoundingClientRect());
          const covers = boxes.some((a, at) => boxes.slice(0, at).some((b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom));
          if (covers || lab.renderRoot.querySelector(".lab").scrollWidth > width) wrong.push([width, action, covers]);
        }
      }
      return wrong;
    });
    assert.deepEqual(wrong, [], view);
  }
});

test("the link of a failed test shows the user's program", async () => {
  const script = "sentinel\nat 1s guest 1 connect 1\nat 2s guest 1 write INCR%20n%0d%0a\nat 3s crash 1\nat 4s\n";
  const page = await browser.open({ hash: `#run=${deflateRawSync(script).toString("base64url")}&at=4000000` });
  await says(page, "A master is down");
  assert.equal(await page.locator(".client .name").textContent(), "app");
  assert.equal(await page.locator(".notation").count(), 0);
});

for (const kind of ["sentinel", "cluster"]) {
  test(`a recorded ${kind} run names the program's command in the diagram, and steps back to it`, async () => {
    const script = `${kind}\nat 11s guest 1 connect 1\nat 12s guest 1 write RPUSH%20b%20second%0d%0a\nat 12100ms\n`;
    const page = await browser.open({ hash: `#run=${deflateRawSync(script).toString("base64url")}`, width: 1400 });
    await page.locator(".client .name").waitFor();
    await page.evaluate(() => {
      const { fillText } = CanvasRenderingContext2D.prototype;
      CanvasRenderingContext2D.prototype.fillText = function (text, ...place) {
        if (text === "RPUSH b second") document.body.dataset.named = "yes";
        fillText.call(this, text, ...place);
      };
    });
    const now = await lab(page, (lab) => (lab.step(-1), lab.run.now));
    assert.ok(now >= 12_000_000 && now < 12_010_000, `stepped to ${now}`);
    await page.waitForFunction(() => document.body.dataset.named);
  });
}

/** Returns the texts that the diagram of a recorded run shows when it opens. */
async function diagramTexts(script) {
  const page = await browser.open({ hash: `#run=${deflateRawSync(script).toString("base64url")}`, width: 1400 });
  await page.locator(".client .name").waitFor();
  return lab(page, async (lab) => {
    const texts = [];
    CanvasRenderingContext2D.prototype.fillText = (text) => texts.push(text);
    lab.requestUpdate();
    await lab.updateComplete;
    return texts;
  });
}

test("a recorded run opens with the program's last command in view, however long ago it was", async () => {
  const texts = await diagramTexts("sentinel\nat 11s guest 1 connect 1\nat 12s guest 1 write INCR%20n%0d%0a\nat 13s crash 1\nat 40s\n");
  assert.ok(texts.includes("INCR n"), texts.join());
});

test("the diagram shows a recorded program's error reply beside its command", async () => {
  const texts = await diagramTexts("sentinel\nat 11s guest 1 connect 2\nat 12s guest 1 write INCR%20n%0d%0a\nat 13s\n");
  assert.ok(texts.includes("INCR n") && texts.some((text) => text.startsWith("READONLY")), texts.join());
});

test("a busy recorded program is drawn with few lines and messages", async () => {
  const writes = Array.from({ length: 200 }, (_, at) => `at ${12_000 + 5 * at}ms guest 1 write ${"INCR%20n%0d%0a".repeat(10)}\n`);
  const script = `sentinel\nat 11s guest 1 connect 1\n${writes.join("")}at 13s\n`;
  const page = await browser.open({ hash: `#run=${deflateRawSync(script).toString("base64url")}`, width: 1400 });
  await page.locator(".client .name").waitFor();
  const most = await lab(page, async (lab) => {
    const most = { lines: 0, messages: 0 };
    let lines = 0;
    CanvasRenderingContext2D.prototype.stroke = () => lines++;
    lab.seek(12_500_000);
    lab.play();
    for (let frame = 0; frame < 5; frame++, lines = 0) {
      await new Promise(requestAnimationFrame);
      most.lines = Math.max(most.lines, lines);
      most.messages = Math.max(most.messages, lab.renderRoot.querySelectorAll(".message").length);
    }
    return most;
  });
  assert.ok(most.lines > 0 && most.lines < 1_000 && most.messages > 0 && most.messages < 100, JSON.stringify(most));
});

test("on a phone, a busy client's messages and caption cover nothing", async () => {
  const page = await browser.open({ hash: "#tour=sentinel/s05-split-brain-bounded&step=2", width: 390, height: 664 });
  await press(page, "Open the workbench");
  const faults = await lab(page, async (lab) => {
    const faults = new Set();
    const boxes = (selector) => [...lab.renderRoot.querySelectorAll(selector)].map((part) => part.getBoundingClientRect());
    const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    const places = () => String(boxes(".body").map(({ x, y }) => [x, y]));
    for (let before; before !== places(); await new Promise(requestAnimationFrame), await new Promise(requestAnimationFrame)) before = places();
    for (const end = lab.time + 2_000_000; lab.time < end; await new Promise(requestAnimationFrame)) {
      const arrived = [...lab.renderRoot.querySelectorAll(".message")].filter(({ dataset }) => lab.run.view.flights.every(({ id }) => `#${id}` !== dataset.id));
      const points = arrived.map((message) => message.transform.baseVal[0].matrix);
      if (points.some((a, at) => points.slice(0, at).some((b) => Math.hypot(a.e - b.e, a.f - b.f) < 20))) faults.add("messages cover each other");
      if (boxes(".client .role").some((caption) => boxes(".halo").some((master) => overlap(caption, master)))) faults.add("a caption covers the master");
    }
    return [...faults];
  });
  assert.deepEqual(faults, []);
  assert.doesNotMatch(await page.locator(".figures").textContent(), /replica\s+replica/);
});

test("Compare shows both branches whole and side by side on a laptop", async () => {
  const page = await browser.open({ height: 720, still: true });
  await lab(page, (lab) => (lab.seek(1_000_000), lab.seek(300_000), lab.act("crash 1")));
  await press(page, "Compare");
  const [one, two, leaf] = await Promise.all([".compare .one", ".compare .two", ".leaf:has(.compare)"].map((part) => page.locator(part).boundingBox()));
  assert.equal(one.y, two.y);
  assert.ok(one.width >= 300 && two.y + two.height <= Math.min(leaf.y + leaf.height, 720), JSON.stringify([one, two, leaf]));
});

test("a headline counts one write in the singular", async () => {
  const script = "sentinel\nat 11s partition 1 | 2 3 4 5 6\nat 50s guest 1 connect 1\nat 51s guest 1 write INCR%20n%0d%0a\nat 52s\n";
  const page = await browser.open({ hash: `#run=${deflateRawSync(script).toString("base64url")}` });
  await says(page, "1 write is on S1 alone");
});

test("no word on the console", () => assert.deepEqual(browser.complaints, []));
