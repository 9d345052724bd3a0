// The Lab in a teacher's pages, with a teacher's own tour, and with a student's link.
import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { deflateRawSync } from "node:zlib";
import { Browser } from "./browser.mjs";

const REVEAL = `${import.meta.dirname}/../../visualizer/node_modules/reveal.js/dist`;
const LESSON = 'view="raft" scenario="raft/r01-first-election"';

let browser;
before(async () => (browser = await Browser.start()));
afterEach(() => Promise.all(browser.chromium.contexts().map((context) => context.close())));
after(() => browser?.close());

async function host(body, hash = "") {
  const page = await browser.chromium.newPage({
    viewport: { width: 1600, height: 900 },
    locale: "en",
    reducedMotion: "reduce",
  });
  page.on("pageerror", (error) => browser.complaints.push(String(error)));
  await page.route("**/course.html", (route) =>
    route.fulfill({
      contentType: "text/html",
      body: `<!doctype html><html lang="de"><script type="module" src="quorum-lab.js"></script>${body}`,
    }),
  );
  await page.goto(`${browser.url}course.html${hash}`);
  return page;
}

/** Returns the visible parts that reach beyond the element. */
const overhangs = (lab) =>
  lab.evaluate((lab) => {
    const outer = lab.getBoundingClientRect();
    const isOutside = ({ left, right, top, bottom }) =>
      left < outer.left - 1 || right > outer.right + 1 || top < outer.top - 1 || bottom > outer.bottom + 1;
    return [...lab.renderRoot.querySelectorAll(".lab, .stage, button")]
      .filter((part) => part.checkVisibility() && isOutside(part.getBoundingClientRect()))
      .map((part) => part.outerHTML.slice(0, 60));
  });

async function openFile(page, bytes) {
  await page
    .locator("quorum-lab")
    .evaluate((lab, bytes) => lab.openFiles([new File([new Uint8Array(bytes)], "tour.txt")]), [...Buffer.from(bytes)]);
  return (await page.locator(".card, .wrong").allInnerTexts()).join("\n");
}

test("in reveal.js, a lesson fits its slide, and keys turn the slide only after its last step", async () => {
  const page = await host(
    `<div class="reveal"><div class="slides"><section><quorum-lab ${LESSON} controls="min" style="height: 600px"></quorum-lab></section><section>End</section></div></div>`,
  );
  for (const file of ["reveal.css", "theme/black.css"]) await page.addStyleTag({ path: `${REVEAL}/${file}` });
  await page.addScriptTag({ path: `${REVEAL}/reveal.js` });
  await page.evaluate(async () => void (await globalThis.Reveal.initialize({ transition: "none" })));
  await page.getByRole("button", { name: "Next", exact: true }).click();
  assert.deepEqual(await overhangs(page.locator("quorum-lab")), []);
  assert.equal(await page.locator(".card").evaluate((card) => getComputedStyle(card).textAlign), "start");
  const slide = () => page.evaluate(() => globalThis.Reveal.getIndices().h);
  for (const key of [" ", "ArrowRight", ...Array(9).fill("PageDown")]) await page.keyboard.press(key);
  assert.deepEqual([await page.locator(".card small").innerText(), await slide()], ["13 of 13", 0]);
  await page.keyboard.press("PageDown");
  assert.equal(await slide(), 1);
});

test("a click on Next leaves the focus there, without waiting for another redraw", async () => {
  const page = await host(`<quorum-lab ${LESSON}></quorum-lab>`);
  await page.locator(".card").waitFor();
  await page.evaluate(() =>
    addEventListener("click", ({ target }) => (globalThis.focused = target.shadowRoot.activeElement.className)),
  );
  await page.getByRole("button", { name: "Next", exact: true }).click();
  assert.equal(await page.evaluate("focused"), "primary");
});

test("two elements in a narrow column are independent, and leave the page's focus, language and address alone", async () => {
  const page = await host(
    `<input autofocus><div style="width: 340px"><quorum-lab></quorum-lab><quorum-lab ${LESSON}></quorum-lab></div>`,
    "#homework",
  );
  const [free, lesson] = await page.locator("quorum-lab").all();
  await Promise.all([free, lesson].map((lab) => lab.locator("main").waitFor()));
  assert.equal(await page.evaluate(() => document.activeElement.localName), "input");
  const state = () =>
    page.evaluate(() => [location.hash, history.length, document.documentElement.lang, localStorage.length]);
  const [, entries] = await state();
  await free.getByRole("button", { name: "Sentinel" }).click();
  await free.getByText("S1 is the master").waitFor();
  await lesson.getByRole("button", { name: "Next", exact: true }).click();
  assert.match(await lesson.locator(".card h2").innerText(), /2 of 13/);
  await lesson.getByLabel("Language").selectOption("zh-CN");
  assert.deepEqual(await state(), ["#homework", entries, "de", 0]);
  assert.deepEqual(
    [
      ...(await overhangs(free)),
      ...(await overhangs(lesson)),
      ...(await page.locator(".said, .wrong").allInnerTexts()),
    ],
    [],
  );
});

test("a low element keeps its buttons in sight, and its workbench leaves a clicker to the page", async () => {
  const page = await host(
    `<script>keys = []; addEventListener("keydown", ({ key }) => keys.push(key))</script><quorum-lab ${LESSON} style="width: 800px; height: 400px"></quorum-lab>`,
  );
  await page.locator(".card").waitFor();
  assert.deepEqual(await overhangs(page.locator("quorum-lab")), []);
  await page.locator("quorum-lab").evaluate((lab) => lab.focus());
  await page.keyboard.press("PageDown");
  await page.getByRole("button", { name: "Open the workbench" }).click();
  await page.keyboard.press("ArrowRight");
  assert.deepEqual(await page.evaluate("keys"), ["ArrowRight"]);
});

test("a frame shows its whole lesson, and does not take the focus", async () => {
  const page = await host(
    '<input autofocus><iframe src="index.html#tour=raft/r01-first-election&frame=en" width="720" height="760"></iframe>',
  );
  const frame = page.frameLocator("iframe");
  await frame.locator(".card").waitFor();
  assert.equal(await page.evaluate(() => document.activeElement.localName), "input");
  assert.equal(await frame.locator(".lab").evaluate(({ scrollHeight }) => scrollHeight), 760);
});

test("a teacher's tour shows the text that it has, and each mistake with its line", async () => {
  const page = await browser.open({ still: true });
  const question = "question en Who?\n\noption en A\noption en B";
  for (const [steps, expected] of [
    ["say zh 三台", /^[^:]*三台/],
    ["say de Drei", /^[^:]*Drei/],
    ["say Three servers", /line 3: expected a language[^]*Three servers/],
    ["say en Hi\nexpect leader == S2\nuntil leader == 9 within 1s\nrestart 1", /line 4[^]*line 5[^]*line 6[^]*Hi/],
    [`${question}\nanswer-is en 2`, /^[^:]*Who\?\s+A\s+B/],
    [`${question}\nanswer-is en 3`, /line 7: .*from 1 to 2[^]*Who\?/],
    ["say en Hi\ncrsh 1\nrun 1\nrestart 1", /line 4: cannot parse[^]*line 5[^]*line 6[^]*Hi/],
    [question, /line 3: .*answer-is/],
    ["say en Hi\noption en A", /line 4: option must follow a question/],
  ])
    assert.match(await openFile(page, `raft\nseed 1\n${steps}`), expected);
  assert.match(await openFile(page, "say en Hi"), /first line must be/);
});

test("a tour in UTF-8 or UTF-16 opens as it was saved, with any line end", async () => {
  const page = await browser.open({ still: true });
  for (const [bytes, text] of [
    [Buffer.from("raft\rsay en One\r"), "One"],
    [Buffer.from("raft\nsay de Größe \ufffd"), "Größe \ufffd"],
    [Buffer.from("\ufeffraft\r\nsay zh 三台\r\n", "utf16le"), "三台"],
  ]) {
    await openFile(page, bytes);
    await page.locator(".sentence", { hasText: text }).waitFor();
    assert.equal(await page.locator(".sentence").innerText(), text);
  }
});

test("a tour in another encoding opens once the user has named that", async () => {
  const page = await browser.open({ still: true });
  for (const [bytes, line, encoding, text] of [
    [Buffer.from("raft\r\nsay zh \xc8\xfd\xcc\xa8\r\n", "latin1"), 2, "GBK", "三台"],
    [Buffer.from("raft\n\nsay de Gr\xf6\xdfe w\xe4hlen", "latin1"), 3, "Windows-1252", "Größe wählen"],
    [Buffer.from("raft\nsay en One", "utf16le"), 1, "UTF-16LE", "One"],
  ]) {
    await openFile(page, bytes);
    const form = page.locator("form.encoding");
    assert.match(await form.innerText(), new RegExp(`line ${line}, is not text in UTF-8\\s+Save the file as UTF-8`));
    await form.locator("select").selectOption(encoding);
    await form.locator(".primary").click();
    assert.equal(await page.locator(".sentence").innerText(), text);
  }
});

test("a student's link shows a goal that it reached for a while, and no other", async () => {
  for (const [script, count] of [
    ["raft\nat 0s timeout 1\nat 100ms partition 1 | 2 3 4 5\nat 1s heal\nat 2s", 1],
    ["raft\nat 0s timeout 1\nat 100ms crash 1\nat 2s", 0],
    ["sentinel\nquorum 1\nat 12s crash 5\nat 12s crash 6\nat 12s crash 1\nat 17s", 1],
  ]) {
    const page = await browser.open({
      hash: `#run=${deflateRawSync(script).toString("base64url")}&at=2000000`,
      still: true,
    });
    await page.getByText(`Goals reached in this run: ${count}`).waitFor();
    assert.deepEqual(
      [await page.locator(".success").count(), await page.locator(".met").count()],
      [count, count],
      script,
    );
  }
});

test("nothing is logged to the console", () => assert.deepEqual(browser.complaints, []));
