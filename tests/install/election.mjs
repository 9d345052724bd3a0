// Fails unless the Lab at an address shows an election, and can break a rule: `node election.mjs URL`.
import assert from "node:assert/strict";
import { Browser } from "../visualizer/browser.mjs";
import { firstVisit } from "../visualizer/first-visit.mjs";

const browser = await Browser.start();
try {
  await firstVisit(browser, process.argv[2]);
  assert.deepEqual(browser.complaints, []);
} finally {
  await browser.close();
}
