// The page that `cargo xtask demo` builds, behind the demo's own server, in Chromium with its default limits.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { after, afterEach, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { oversized } from "../browser/oversized.mjs";
import { Browser, DIST } from "./browser.mjs";

const servers = [];
let browser;
let url;

/** Starts the demo's server, and returns its process and the address that it printed. */
async function serve() {
  const script = fileURLToPath(new URL("../../visualizer/serve.mjs", import.meta.url));
  const child = spawn(process.execPath, [script, `${DIST}/visualizer/site`], { stdio: ["pipe", "pipe", "inherit"] });
  servers.push(child);
  for await (const address of createInterface({ input: child.stdout })) return { child, address };
  throw new Error("the server printed no address");
}

/** Waits until the page shows `selector`, and fails at once if it shows an error. */
async function shows(page, selector) {
  await page.locator(`${selector}, .wrong`).first().waitFor({ timeout: 120_000 });
  assert.deepEqual(await page.locator(".wrong").allInnerTexts(), []);
}

before(async () => {
  browser = await Browser.start();
  url = (await serve()).address;
});
afterEach(() => Promise.all(browser.chromium.contexts().map((context) => context.close())));
after(async () => {
  for (const child of servers) child.kill();
  await browser?.close();
});

test("the demo's page shows an election", async () => {
  const page = await browser.open({ url, hash: "", ready: false });
  await shows(page, '.headline h2:has-text("leads. It needs 3 of 5")');
});

test("the demo's page checks a trace", async () => {
  const page = await browser.open({ url });
  await page
    .locator(".logs-file input")
    .setInputFiles(fileURLToPath(new URL("../../examples/trace/samples/forgotten-vote.jsonl", import.meta.url)));
  await shows(page, '.verdict h2:has-text("Election Safety is violated")');
});

test("every module starts when it is over Chromium's limit for synchronous instantiation", async () => {
  // The RESP view loads no simulator, so all of its modules are requested after the route is set.
  const page = await browser.open({ url, hash: "#view=resp", ready: false });
  await page.route("**/*.wasm", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ contentType: "application/wasm", body: oversized(await response.body()) });
  });
  await page.reload();
  await shows(page, "main.resp");

  const load = (script) => page.locator("quorum-lab").evaluate((lab, script) => lab.load(script), script);
  for (const [script, kind] of [
    ["raft\nseed 1", "raft"],
    ["sentinel\nseed 1", "sentinel"],
    ["raft\nbroken commit-old-term", "raft"],
  ]) {
    await load(script);
    await shows(page, "main.world");
    assert.equal(await page.evaluate(() => document.querySelector("quorum-lab").run.view.kind), kind);
  }
  await shows(page, ".broken");

  await page.locator("[data-tab=sweeps]").click();
  await page.locator(".sweeps button").first().click();
  await shows(page, ".sweeps svg.plot");
});

test("a second server takes another port, and exits when its parent closes stdin", async () => {
  const { child, address } = await serve();
  assert.match(address, /^http:\/\/127\.0\.0\.1:\d+\/$/);
  assert.notEqual(address, url);
  child.stdin.end();
  assert.deepEqual(await once(child, "exit"), [0, null]);
});

test("nothing is logged to the console", () => assert.deepEqual(browser.complaints, []));
