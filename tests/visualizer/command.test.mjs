// `quorate lab` serves the Lab, with the given files opened.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { scenarioFiles } from "../js/scenario-files.mjs";
import { Browser, DIST } from "./browser.mjs";

const ROOT = join(import.meta.dirname, "../..");

let browser;
before(async () => (browser = await Browser.start()));
after(() => browser?.close());

async function opened(t, ...files) {
  // A release wheel has its own Lab.
  const site = process.env.QUORATE_DIST ? ["--site", join(DIST, "visualizer/site")] : [];
  const command = spawn(join(ROOT, "target/consumer/pytest/bin/quorate"), ["lab", "--port", "0", ...site, ...files], {
    cwd: ROOT,
    stdio: ["ignore", "pipe", "inherit"],
  });
  t.after(() => command.kill());
  const [url] = await once(command.stdout, "data");
  return browser.open({ url: String(url).trim(), hash: "", still: true, ready: false });
}

test("a trace opens at its verdict", async (t) => {
  const page = await opened(t, "examples/trace/samples/correct.jsonl");
  assert.match(await page.locator(".verdict, .wrong").innerText({ timeout: 120_000 }), /^No violation found/u);
});

test("a script opens as its run", async (t) => {
  const page = await opened(t, "tests/corpus/revision/scenarios/e09-proxy.txt");
  await page.waitForFunction(
    () => globalThis.document.querySelector("quorum-lab").run?.view.kind === "revision",
    undefined,
    { timeout: 120_000 },
  );
});

test("a progress bar replaces the default world while a file loads", async (t) => {
  const page = await opened(t, "examples/trace/samples/correct.jsonl");
  await page.locator(".verdict").waitFor({ timeout: 120_000 });
  let hold;
  const held = new Promise((resolve) => (hold = resolve));
  await page.route("**/opened/0", (route) => hold(route));
  await page.goto(page.url().split("#")[0]);
  const request = await held;
  const bar = page.locator("body > progress");
  const opacity = () => page.locator("quorum-lab").evaluate((lab) => globalThis.getComputedStyle(lab).opacity);
  assert.deepEqual([await bar.isVisible(), await opacity()], [true, "0"]);
  await request.continue();
  await bar.waitFor({ state: "detached", timeout: 120_000 });
  assert.equal(await opacity(), "1");
});

test("a test's run opens at its end, where the test has failed", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "run.txt"), "revision\nat 2s guest 1 connect 1\nat 3s crash 1\nat 4s\n");
  const page = await opened(t, join(folder, "run.txt"));
  await page.waitForFunction(
    () => globalThis.document.querySelector("quorum-lab").run?.view.kind === "revision",
    undefined,
    { timeout: 120_000 },
  );
  assert.equal(await page.evaluate(() => globalThis.document.querySelector("quorum-lab").run.now), 4_000_000);
});

test("a reload shows the edited tour, and otherwise keeps the step", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const write = (text) => writeFileSync(join(folder, "tour.txt"), `raft\nsay en ${text}\nsay en The second step.\n`);
  write("The first draft.");
  const page = await opened(t, join(folder, "tour.txt"));
  const shows = (text) => page.locator(".card", { hasText: text }).waitFor({ timeout: 120_000 });
  await shows("The first draft.");
  await page.locator(".card .primary").click();
  await page.waitForURL(/step=2/u);
  await page.reload();
  await shows("The second step.");
  write("The final text.");
  await page.reload();
  await shows("The final text.");
});

test("every lesson that breaks a rule runs", async (t) => {
  const page = await opened(t);
  await page.waitForFunction(() => globalThis.document.querySelector("quorum-lab").run, undefined, {
    timeout: 120_000,
  });
  const files = scenarioFiles(new URL("../corpus/", import.meta.url)).filter((file) => file.includes("/broken/"));
  assert.ok(files.length >= 7);
  for (const name of files.map((file) => file.replace(/scenarios\/|\.txt$/gu, ""))) {
    await page
      .locator("quorum-lab")
      .evaluate((lab, scenario) => void Object.assign(lab, { view: scenario.split("/")[0], scenario }), name);
    await page.waitForFunction((name) => globalThis.document.querySelector("quorum-lab").tour?.name === name, name, {
      timeout: 120_000,
    });
    assert.ok(await page.locator("quorum-lab").evaluate((lab) => lab.tour.ok), name);
  }
});
