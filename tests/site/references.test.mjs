// The four generated API references on the site.
import assert from "node:assert/strict";
import { test } from "node:test";
import { open, PAGES, PHONE, read, ROOT } from "./site.mjs";

/** The start of the comment on a setting of Raft, which all bindings take from the core. */
const ELECTION_TICK = "The minimum number of ticks without a message from the leader";

for (const [language, folder] of Object.entries({ Python: "python", JavaScript: "js", Rust: "rust", C: "c" })) {
  test(`the sidebar opens the ${language} reference`, async () => {
    const page = await open("clients/reference/client.html");
    await page.locator("#mdbook-sidebar").getByText(`${language} API`, { exact: true }).click();
    await page.waitForURL(`${ROOT}api/${folder}/**`, { waitUntil: "networkidle" });
    assert.match(await page.title(), /quorate/i);
    assert.equal(await page.locator("#mdbook-sidebar").count(), 0, "the placeholder is still there");
  });

  test(`the ${language} reference explains a setting, on a page that fits a phone`, async () => {
    const pages = PAGES.filter((path) => path.startsWith(`api/${folder}/`) && !path.includes("/src/"));
    const path = pages.find((path) => read(path).includes(ELECTION_TICK)) ?? assert.fail("no page has the text");
    const page = await open(path, PHONE);
    assert.match(await page.locator("body").innerText(), /election_?tick/i);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), PHONE.width);
  });
}
