// The manual's pages on the site. These tests are short, and need no API reference.
import assert from "node:assert/strict";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { BOOK, open, read, ROOT, SITE, WITH_LABS } from "./site.mjs";

test("search leads to a page", async () => {
  const page = await open("install.html");
  await page.locator("#mdbook-search-toggle").click();
  await page.locator("#mdbook-searchbar").pressSequentially("snowflake");
  await page.locator('#mdbook-searchresults a[href*="reference/ids.html"]').first().click();
  assert.match(await page.locator("main h1").innerText(), /snowflake/i);
});

test("a tab shows all five jobs in its language", async () => {
  const page = await open("core.html");
  const shown = () =>
    page
      .locator(".tabs details[open] > pre:first-of-type > code")
      .evaluateAll((all) => all.map((code) => code.classList[0]));
  assert.deepEqual(await shown(), Array(5).fill("language-python"));
  await page.getByRole("button", { name: "C", exact: true }).last().click();
  assert.deepEqual(await shown(), Array(5).fill("language-c"));
});

test("every internal link leads to a file of the site, and to its heading", () => {
  const links = BOOK.flatMap((path) =>
    [...read(path).matchAll(/<\w[^<>]* (?:href|src)="(?!\w+:)([^"]+)"/g)].map(([, link]) => ({ path, link })),
  );
  assert.ok(links.some(({ link }) => link.endsWith("files/CONTRIBUTING.html")));
  const broken = links.filter(({ path, link }) => {
    const { href } = new URL(link, ROOT + path);
    const [file, id] = decodeURI(href.slice(ROOT.length)).split("#");
    return !href.startsWith(ROOT) || !existsSync(join(SITE, file)) || (id && !read(file).includes(` id="${id}"`));
  });
  assert.deepEqual(broken, []);
});

test("every embedded lab names a scenario of the corpus", () => {
  const names = WITH_LABS.flatMap((path) => read(path).match(/(?<=<quorum-lab [^>]*scenario=")[^"]+/g) ?? []);
  assert.notDeepEqual(names, []);
  const corpus = readdirSync(new URL("../corpus", import.meta.url), { recursive: true, encoding: "utf8" });
  const known = new Set(corpus.map((path) => path.replace("scenarios/", "")));
  assert.deepEqual(
    names.filter((name) => !known.has(`${name}.txt`)),
    [],
  );
});

test("arrow keys go to a lab that has the focus, and otherwise turn the page", async () => {
  const path = WITH_LABS.find((path) => path.startsWith("teaching/")) ?? assert.fail("no page has a lab");
  const page = await open(path);
  const lab = page.locator("quorum-lab").first();
  await lab.locator("main.lesson").waitFor();
  await lab.evaluate((lab) => {
    window.keys = [];
    lab.addEventListener("keydown", (event) => event.defaultPrevented && window.keys.push(`lab ${event.key}`));
    document.addEventListener("keydown", (event) => window.keys.push(`page ${event.key}`));
    lab.focus();
  });
  // A tour has nothing before its start.
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.press("ArrowRight");
  assert.deepEqual(await page.evaluate(() => window.keys), ["lab ArrowRight"]);

  await page.reload();
  await lab.locator("main.lesson").waitFor();
  const next = await page.locator(".nav-chapters.next").evaluate((link) => link.href);
  await page.keyboard.press("ArrowRight");
  await page.waitForURL(next);
});

test("a lab follows the page's theme", async () => {
  const page = await open(WITH_LABS[0], { colorScheme: "dark" });
  const lab = page.locator("quorum-lab").first();
  assert.equal(await lab.getAttribute("theme"), "dark");
  await page.locator("#mdbook-theme-toggle").click();
  await page.locator("#mdbook-theme-light").click();
  assert.equal(await lab.getAttribute("theme"), "light");
});

test("the sidebar opens the Lab", async () => {
  const page = await open("reference/client.html");
  await page.locator("#mdbook-sidebar").getByText("Open Quorum Lab").click();
  await page.waitForURL(`${ROOT}lab/**`);
  await page.locator("main.world").waitFor();
});

test("no example offers to run on the Rust playground", () => {
  assert.ok(BOOK.some((path) => read(path).includes("language-rust")));
  assert.ok(!BOOK.some((path) => read(path).includes('class="playground"')));
});
