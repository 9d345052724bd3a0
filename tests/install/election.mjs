// Fails unless the Lab at an address shows an election, and can break a rule: `node election.mjs URL`.
import assert from "node:assert/strict";
import { Browser } from "../visualizer/browser.mjs";

const browser = await Browser.start();
try {
  const page = await browser.open({ url: process.argv[2], hash: "", ready: false });
  await page.locator('.headline h2:has-text("leads. It needs 3 of 5")').waitFor({ timeout: 120_000 });
  await page.locator("quorum-lab").evaluate((lab) => lab.load("raft\nbroken forget-vote"));
  await page.locator("p.broken").waitFor({ timeout: 120_000 });
  assert.deepEqual(browser.complaints, []);
} finally {
  await browser.close();
}
