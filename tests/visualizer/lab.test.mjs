// The visualizer as it is built, in headless Chromium: what its tours show is what the tests of the machines show, for everybody.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { deflateRawSync } from "node:zlib";
import { parse } from "../js/corpus.mjs";
import { scenarioFiles } from "../js/scenario-files.mjs";
import { Browser, DIST } from "./browser.mjs";

const corpus = new URL("../corpus/", import.meta.url);
const axe = readFileSync(new URL("../../visualizer/node_modules/axe-core/axe.min.js", import.meta.url), "utf8");
const VIEWS = ["raft", "sentinel", "cluster", "revision", "resp"];
const LANGUAGES = ["en", "zh-CN"];
let browser;

before(async () => {
  browser = await Browser.start();
});
after(() => browser?.close());

/** Shows a view, and waits until it is there. */
const show = (page, view) =>
  page.evaluate(async (view) => {
    const lab = document.querySelector("quorum-lab");
    Object.assign(lab, { scenario: null, view });
    const isThere = () => (view === "resp" ? lab.renderRoot.querySelector("main.resp") : lab.run?.kind === view);
    while (!isThere()) await new Promise((resolve) => setTimeout(resolve, 20));
    lab.pause();
    await lab.updateComplete;
  }, view);

/** Opens a tour, and says how its scenario went. */
const guide = (page, name) =>
  page.evaluate(async (name) => {
    const lab = document.querySelector("quorum-lab");
    const ready = new Promise((resolve) => lab.addEventListener("ql-ready", resolve, { once: true }));
    Object.assign(lab, { view: name.split("/")[0], scenario: name });
    await ready;
    await lab.updateComplete;
    const { ok, report, hash, chapters } = lab.tour;
    const isSaid = Boolean(lab.renderRoot.querySelector("p.broken"));
    return { ok, report, hash, isSaid, texts: chapters.length, questions: chapters.filter(({ question }) => question).length };
  }, name);

test("space stops a tour that goes on by itself", async () => {
  const page = await browser.open({ hash: "#tour=raft/r01-first-election" });
  await page.getByLabel("Autoplay").check();
  await page.keyboard.press(" ");
  const found = await page.evaluate(async () => {
    const lab = document.querySelector("quorum-lab");
    await lab.updateComplete;
    return [lab.watch, lab.time, lab.shadowRoot.querySelector(".extras input").checked];
  });
  assert.deepEqual(found, [false, 0, false]);
  await page.context().close();
});

test("every scenario is a tour, and ends as it does natively", async () => {
  const page = await browser.open();
  const files = scenarioFiles(corpus);
  assert.ok(files.length >= 46);
  for (const file of files) {
    const name = file.replace("scenarios/", "").replace(/\.txt$/, "");
    const { ok, report, hash, isSaid, texts, questions } = await guide(page, name);
    assert.ok(ok, `${name}: ${report}`);
    assert.ok(readFileSync(new URL(file, corpus), "utf8").endsWith(`hash ${hash}\n`), name);
    assert.ok(texts >= 5 && questions >= 1, `${name} tells ${texts} texts and asks ${questions} questions`);
    assert.equal(isSaid, name.includes("/broken/"), `${name}: whether the page says that a rule is broken`);
  }
  await page.context().close();
});

test("the cases of RESP are tours, and show what the corpus expects of every decoder", async () => {
  const folder = new URL("resp/", corpus);
  const files = readdirSync(folder).filter((file) => /^p\d/.test(file));
  assert.ok(files.length >= 5);
  const page = await browser.open({ still: true });
  for (const file of files) {
    const text = readFileSync(new URL(file, folder), "utf8");
    const questions = text.match(/^# question en /gm).length;
    await page.evaluate((scenario) => Object.assign(document.querySelector("quorum-lab"), { view: "resp", scenario }), `resp/${file.slice(0, -4)}`);
    const title = /^# title en (.*)$/m.exec(text)[1];
    await page.locator(".card h2", { hasText: title }).waitFor();
    let asked = 0;
    for (const [place, { expected, line }] of parse(text).entries()) {
      await page.locator(".card small", { hasText: `${place + 1} of ` }).waitFor();
      const options = page.locator(".card .options button");
      if ((await options.count()) > 0) {
        asked += 1;
        const wasThere = await page.locator(".values > li").count();
        await options.first().click();
        assert.ok((await page.locator(".values > li").count()) >= wasThere);
      }
      const found = await page.evaluate(() => {
        const root = document.querySelector("quorum-lab").shadowRoot;
        const bytes = [...root.querySelectorAll(".bytes > span")];
        return { values: root.querySelectorAll(".values > li").length, fault: bytes.findIndex((byte) => byte.matches(".fault")), come: bytes.every((byte) => byte.matches(".come")) };
      });
      const fault = expected.map((line) => /^error \S+ @(\d+)$/.exec(line)?.[1]).find(Boolean);
      const values = expected.filter((line) => !/^(need_more|error )/.test(line)).length;
      assert.deepEqual(found, { values, fault: fault ? Number(fault) : -1, come: true }, `${file}, line ${line}`);
      await page.keyboard.press("PageDown");
    }
    assert.equal(asked, questions);
  }
  await page.context().close();
});

test("to go to a time is to play to it, whichever way one comes", async () => {
  const page = await browser.open();
  for (const view of VIEWS.slice(0, 4)) {
    await show(page, view);
    const differences = await page.evaluate(() => {
      const { run } = document.querySelector("quorum-lab");
      const end = run.now + 2_000_000;
      // Whole times, far from each other, in an order that goes back and on.
      const times = Array.from({ length: 50 }, (_, at) => run.now + ((at * 7_919_993) % 2_000_000)).sort((a, b) => a - b);
      const played = times.map((time) => (run.seek(time), run.hash()));
      run.seek(end);
      const order = times.map((_, at) => (at * 17) % times.length);
      return order.filter((at) => (run.seek(times[at]), run.hash() !== played[at])).map((at) => times[at]);
    });
    assert.deepEqual(differences, [], view);
  }
  await page.context().close();
});

test("what is done in the past begins a branch, and the other one stays", async () => {
  const page = await browser.open();
  const found = await page.evaluate(() => {
    const lab = document.querySelector("quorum-lab");
    const { run } = lab;
    lab.pause();
    run.seek(1_000_000);
    const before = run.hash();
    run.seek(300_000);
    run.act(`crash ${run.ask("leader")}`);
    run.seek(1_000_000);
    const otherwise = run.hash();
    run.switchTo(run.branches[0].id);
    return { branches: run.branches.length, isSame: run.hash() === before, differs: otherwise !== before };
  });
  assert.deepEqual(found, { branches: 2, isSame: true, differs: true });
  await page.context().close();
});

test("a tour can be taken by keys alone", async () => {
  const page = await browser.open({ still: true });
  const focused = () => page.evaluate(() => document.querySelector("quorum-lab").shadowRoot.activeElement?.textContent.trim() ?? "");
  const tabTo = async (isIt) => {
    for (let tries = 0; !isIt(await focused()); tries++) {
      assert.ok(tries < 200, "there is no way there by Tab");
      await page.keyboard.press("Tab");
    }
  };
  const card = () =>
    page.evaluate(() => {
      const card = document.querySelector("quorum-lab").shadowRoot.querySelector(".card");
      return card && { step: card.querySelector("small").textContent, next: card.querySelector(".primary").textContent, options: [...card.querySelectorAll("fieldset button")].map(({ textContent }) => textContent) };
    });
  await tabTo((text) => text.startsWith("Free play"));
  await page.keyboard.press("ArrowDown");
  await page.waitForFunction(() => document.querySelector("quorum-lab").shadowRoot.querySelector(".card"));
  const count = Number(/of (\d+)/.exec((await card()).step)[1]);
  for (let at = 1; at < count; at++) {
    const { step, options } = await card();
    assert.equal(step, `${at} of ${count}`);
    if (options.length > 0) {
      await tabTo((text) => options.includes(text));
      await page.keyboard.press("Enter");
    }
    const { next } = await card();
    await tabTo((text) => text === next);
    await page.keyboard.press("Enter");
  }
  assert.equal((await card()).step, `${count} of ${count}`);
  await page.context().close();
});

test("keys break and mend machines, and stay out of fields", async () => {
  const page = await browser.open({ still: true });
  await page.locator("svg.stage [data-id='1']").focus();
  await page.keyboard.press("Enter");
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("k");
  const up = () => page.evaluate(() => document.querySelector("quorum-lab").run.view.machines.map(({ up }) => up));
  assert.equal((await up()).filter((up) => !up).length, 1);
  await page.keyboard.press("r");
  assert.ok((await up()).every(Boolean));
  await page.keyboard.press("Escape");
  await page.locator("[data-tab=inspector]").click();
  await page.locator("input[name=op]").first().focus();
  await page.keyboard.press("k");
  assert.ok((await up()).every(Boolean));
  await page.context().close();
});

test("a finger does on a phone what a pointer does", async () => {
  const page = await browser.open({ width: 390, height: 844, touch: true });
  const ask = (what) => page.evaluate((what) => new Function("lab", `return ${what}`)(document.querySelector("quorum-lab")), what);
  await page.getByRole("button", { name: "Pause", exact: true }).tap();
  await ask("lab.seek(400000)");
  await page.locator('.figures [data-id="2"]').tap();
  await page.getByRole("button", { name: "Crash", exact: true }).tap();
  assert.equal(await ask("lab.run.view.machines[1].up"), false);
  // Whoever leads has something on its way, sooner or later.
  await ask("lab.act('ask c1 x=1')");
  const message = page.locator(".flights .message:not(.quiet)").first();
  for (let tries = 0; tries < 20 && !(await message.count()); tries++) await page.getByRole("button", { name: "Step", exact: true }).tap();
  assert.ok((await message.locator(".reach").boundingBox()).width >= 24);
  const id = await message.getAttribute("data-id");
  // The nearest is meant, also where others lie above it.
  await message.locator(".reach").tap({ force: true });
  assert.equal(await page.locator(".flights .chosen").getAttribute("data-id"), id);
  await page.getByRole("button", { name: "Drop", exact: true }).tap();
  assert.ok(await ask(`lab.run.events.some(({ what, message }) => what === "lost" && message === ${id.slice(1)})`));
  // A link is cut where it is touched.
  await page.locator(".link-reach").first().tap();
  assert.equal(await ask("lab.run.view.cuts.length"), 2);
  await page.context().close();
});

test("no barrier in any view, theme or language", async () => {
  for (const colorScheme of ["light", "dark"]) {
    for (const locale of LANGUAGES) {
      // High enough that nothing is behind the bar at the bottom.
      const page = await browser.open({ colorScheme, locale, height: 5_000, still: true });
      await page.evaluate(axe);
      const lessons = (colorScheme === "light") === (locale === "en") ? ["raft/r00-why-consensus&step=5", "raft/r05-replicate-and-commit&step=6", "sentinel/s04-split-brain-lost-writes&step=9", "cluster/c01-key-to-slot&step=9", "cluster/c04-master-fails&step=4", "revision/e01-revisions&step=12", "revision/e02-watch-resumes&step=5", "raft/r06-log-repair&step=4", "cluster/c03-live-reshard&step=4", "revision/e04-five-consumers&step=4", "resp/p01-pipeline&step=3"] : [];
      for (const view of [...VIEWS, ...lessons, "#view=lessons", "#"]) {
        if (VIEWS.includes(view)) await show(page, view);
        else if (view.startsWith("#")) await page.evaluate((hash) => (location.hash = hash), view), await page.locator(view === "#" ? ".welcome" : ".path").waitFor();
        else await page.evaluate((view) => new Promise((resolve) => (addEventListener("ql-ready", () => setTimeout(resolve)), (location.hash = `tour=${view}`))), view);
        const { violations } = await page.evaluate(() => globalThis.axe.run({ runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"] }));
        const found = violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html, failureSummary }) => `${html.slice(0, 150)} ${failureSummary}`).slice(0, 3).join("; ")}`);
        assert.deepEqual(found, [], `${view}, ${colorScheme}, ${locale}`);
      }
      await page.context().close();
    }
  }
});

test("nothing is cut off on any screen, in either language", async () => {
  for (const [width, height] of [[360, 740], [768, 1024], [1280, 800]]) {
    for (const locale of LANGUAGES) {
      const page = await browser.open({ width, height, locale, still: true });
      for (const view of VIEWS) {
        await show(page, view);
        const cut = await page.evaluate(() => {
          const root = document.querySelector("quorum-lab").shadowRoot;
          const small = [...root.querySelectorAll("button, label, h1, h2, p, th, td, legend, summary")].filter((element) => {
            const style = getComputedStyle(element);
            return element.checkVisibility() && element.clientWidth > 0 && style.overflowX !== "auto" && element.scrollWidth > element.clientWidth + 1 && !element.closest(".unseen");
          });
          const wide = root.querySelector(".lab").scrollWidth > innerWidth ? ["the page is too wide"] : [];
          return [...wide, ...small.map((element) => element.outerHTML.slice(0, 160))];
        });
        assert.deepEqual(cut, [], `${view}, ${width} px, ${locale}`);
      }
      await page.context().close();
    }
  }
});

test("the Chinese page says in Chinese what happened, what is done and what is broken", async () => {
  const page = await browser.open({ locale: "zh-CN" });
  // Some words are loaded when they are first needed.
  await page.evaluate(() => document.querySelector("quorum-lab").act("crash 9"));
  await page.locator(".wrong", { hasText: "没有机器 S9" }).waitFor();
  const known = /[+-][a-z]+[a-z-]* |请求：|发送：/;
  for (const file of scenarioFiles(corpus)) {
    const name = file.replace("scenarios/", "").replace(/\.txt$/, "");
    await guide(page, name);
    const lines = await page.evaluate(async () => {
      const lab = document.querySelector("quorum-lab");
      const lines = new Set();
      const { end } = lab.run;
      lab.seek(end);
      lab.shadowRoot.querySelector(".extras button").click();
      lab.pause();
      for (const part of [0.25, 0.5, 0.75, 1]) {
        lab.seek(end * part);
        await lab.updateComplete;
        for (const tab of ["feed", "lamps"]) {
          lab.shadowRoot.querySelector(`[data-tab=${tab}]`).click();
          await lab.updateComplete;
          while (!lab.shadowRoot.querySelector(`.leaf.${tab} > *`)) await new Promise(requestAnimationFrame);
          for (const line of lab.shadowRoot.querySelectorAll(".leaf li, .headline, .wrong")) lines.add(line.textContent.replace(/\s+/g, " ").trim());
        }
      }
      return [...lines];
    });
    // Names and what servers say to the letter are no sentences: three words in a row are.
    const english = lines.filter((line) => !known.test(line) && /[a-z]{2,},? [a-z]{2,},? [a-z]{2,}/i.test(line));
    assert.deepEqual(english, [], name);
  }
  await page.context().close();
});

test("each message key and error code of the simulator has a translation", () => {
  const folder = new URL("../../simulator/src/", import.meta.url);
  const read = (file) => readFileSync(new URL(file, folder), "utf8").split("#[cfg(test)]")[0];
  const sources = readdirSync(folder, { recursive: true }).filter((file) => file.endsWith(".rs")).map(read).filter((text) => text.includes("Message::new"));
  const messages = sources.flatMap((text) => [...text.matchAll(/\(\s*"([a-z-]+)",\s*"([^"]*\{\}[^"]*)"/g)].map(([, key, template]) => [key, template.split("{}").length - 1]));
  const codes = [...read("base/error.rs").matchAll(/=> "(\w+)"/g)].map(([, code]) => [code, 2]); // Its subject and its message.
  assert.ok(messages.length > 40 && codes.length > 10);
  const phrases = read("../../visualizer/src/phrases.ts");
  for (const [key, count] of [...messages, ...codes]) {
    const [, template] = new RegExp(`^  "?${key}"?: "(.*)",$`, "m").exec(phrases) ?? assert.fail(`${key} has no translation`);
    for (const [, place] of template.matchAll(/[$@](\d)/g)) assert.ok(place <= count, `${key} has no value ${place}`);
  }
});

test("a step never leaps over what it has nothing to say of", async () => {
  const page = await browser.open();
  const steps = await page.evaluate(() => {
    const lab = document.querySelector("quorum-lab");
    lab.pause();
    lab.seek(3_000_000);
    return ["message", "turn"].map((by) => {
      const began = lab.time;
      lab.step(1, by);
      return lab.time - began;
    });
  });
  // Heartbeats come ten times a second; nobody else is elected.
  assert.ok(steps[0] < 200_000, `${steps[0]} us`);
  assert.equal(steps[1], 0);
  await page.context().close();
});

test("a tour tells what belongs to the moment that somebody goes to", async () => {
  const page = await browser.open({ still: true });
  await guide(page, "raft/r10-minority-leader");
  const told = await page.evaluate(async () => {
    const lab = document.querySelector("quorum-lab");
    const { chapters, run } = lab.tour;
    const told = [];
    for (const place of [3, 1, chapters.length - 1]) {
      lab.seek(chapters[place].moment.at);
      await lab.updateComplete;
      told.push(lab.shadowRoot.querySelector(".card small").textContent);
    }
    return [...told, run.now === chapters.at(-1).moment.at];
  });
  assert.match(told[0], /^[45] of/);
  assert.match(told[1], /^[23] of/);
  assert.match(told[2], /^(\d+) of \1$/);
  await page.context().close();
});

test("what a split brain loses is counted, by the setting that bounds it", async () => {
  const page = await browser.open({ hash: "#view=sentinel" });
  await page.locator("[data-tab=sweeps]").click();
  await page.locator(".sweeps button").first().click();
  await page.waitForFunction(() => {
    const bars = document.querySelector("quorum-lab").shadowRoot.querySelectorAll("svg.plot text[text-anchor]");
    return Number(bars[0]?.textContent) > 10 && Number(bars[2]?.textContent) > 0;
  });
  const [none, one] = await page.locator(".sweeps svg.plot rect").evaluateAll((bars) => bars.map((bar) => Number(bar.getAttribute("height"))));
  assert.ok(none > one, "more is lost where no replica is asked for");
  await page.context().close();
});

test("writes that are lost stay in sight, however many follow them", async () => {
  const page = await browser.open({ hash: "#view=sentinel" });
  const [lost, seen, after] = await page.evaluate(async () => {
    const lab = document.querySelector("quorum-lab");
    // The master's clients go on writing to it, while the others elect another.
    await lab.load("sentinel\nseed 7\nclients 2\nuntil converged == yes within 15s\npartition 1 | 2 3 4 5 6\nrun 12s\nheal\nrun 30s");
    lab.seek(lab.run.end);
    await lab.updateComplete;
    const beads = [...lab.renderRoot.querySelectorAll(".beads i")];
    return [Number(lab.run.ask("lost")), beads.filter((bead) => bead.className === "lost").length, Number(lab.run.ask("acknowledged")) - beads.length];
  });
  assert.ok(lost > 0 && after > 0, `${lost} lost, ${after} not shown`);
  assert.equal(seen, lost);
  await page.context().close();
});

test("a lease is revoked, and the next in the queue has the lock at once", async () => {
  const page = await browser.open();
  await show(page, "revision");
  const found = await page.evaluate(async () => {
    const lab = document.querySelector("quorum-lab");
    const holder = lab.run.ask("holder");
    lab.shadowRoot.querySelector(`.figures [data-id="${holder}"]`).dispatchEvent(new MouseEvent("click", { bubbles: true }));
    await lab.updateComplete;
    const began = lab.time;
    [...lab.shadowRoot.querySelectorAll(".deeds button")].find(({ textContent }) => textContent === "Revoke its lease").click();
    lab.seek(began + 1_000_000);
    return { holder, next: lab.run.ask("holder"), queue: lab.run.ask("queue"), events: lab.run.events.filter(({ what, at }) => what === "learned" && at > began).map(({ channel }) => channel) };
  });
  assert.notEqual(found.next, found.holder);
  assert.ok(found.events.includes("holds"));
  await page.context().close();
});

test("a run travels in a link", async () => {
  const page = await browser.open();
  const sent = await page.evaluate(async () => {
    const lab = document.querySelector("quorum-lab");
    lab.pause();
    lab.seek(400_000);
    lab.act(`crash ${lab.run.ask("leader")}`);
    lab.seek(900_000);
    [...lab.shadowRoot.querySelectorAll("header button")].find((button) => button.textContent === "Link").click();
    while (!location.hash.startsWith("#run")) await new Promise((resolve) => setTimeout(resolve, 10));
    return { hash: location.hash, state: lab.run.hash() };
  });
  const other = await browser.open({ hash: sent.hash });
  await other.waitForFunction(() => document.querySelector("quorum-lab").time === 900_000);
  assert.equal(await other.evaluate(() => document.querySelector("quorum-lab").run.hash()), sent.state);
  await page.context().close();
  await other.context().close();
});

test("a link to a run that has changed opens, and says so", async () => {
  const page = await browser.open();
  const saved = await page.evaluate(() => document.querySelector("quorum-lab").exportTrace());
  assert.equal(await page.getByRole("note").count(), 0);
  const old = saved.replace(/;rules=\d+;hash=\w+/, ";rules=1;hash=0000000000000abc");
  for (const [locale, notice] of [["en", /has changed .* 0000000000000abc/], ["zh-CN", /与保存时不同.*0000000000000abc/]]) {
    const other = await browser.open({ locale, hash: `#run=${deflateRawSync(old).toString("base64url")}` });
    await other.getByRole("note").filter({ hasText: notice }).waitFor();
    await other.evaluate(() => document.querySelector("quorum-lab").load("raft\nrun 1s\nhash 0000000000000def"));
    await other.getByRole("note").filter({ hasText: locale === "en" ? /def, found .*: this run has changed/ : /与保存时不同.*def/ }).waitFor();
    await other.context().close();
  }
  await page.context().close();
});

test("bytes of one's own travel in a link, too", async () => {
  const page = await browser.open({ hash: `#${new URLSearchParams({ reply: "*2\\r\\n$1\\r\\na\\r\\n:1+\\r\\n", at: 11 })}`, ready: false });
  await page.getByText("11 of 16 bytes have come").waitFor();
  await page.locator("textarea").fill("GET a&b\\r\\n");
  await page.getByRole("combobox", { name: "Reads" }).selectOption("request");
  await page.getByRole("button", { name: "Link", exact: true }).click();
  await page.locator(".said").waitFor();
  const other = await browser.open({ hash: new URL(page.url()).hash, ready: false });
  await other.getByText("9 of 9 bytes have come").waitFor();
  assert.equal(await other.locator("textarea").inputValue(), "GET a&b\\r\\n");
  assert.match(await other.locator("ol.values").innerText(), /"GET" "a&b"/);
  await page.context().close();
  await other.context().close();
});

/** Saves the picture, and gives what `find` finds in it. */
const inPicture = async (page, find) => {
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Save SVG" }).click()]);
  return page.evaluate(([svg, find]) => new Function("picture", `return (${find})(picture)`)(new DOMParser().parseFromString(svg, "image/svg+xml")), [String(await readFile(await download.path())), String(find)]);
};

test("the picture does not show what somebody is asked to foresee", async () => {
  const page = await browser.open({ hash: "#tour=raft/r10-minority-leader" });
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("button", { name: "Open and Save", exact: true }).click();
  // How far down anything is drawn but the lines of the times, which are faint.
  const lowest = (picture) =>
    Math.max(
      ...[...picture.querySelectorAll("svg > svg[x] > *")]
        .filter((drawn) => drawn.localName !== "text" && drawn.getAttribute("opacity") !== "0.25")
        .flatMap((drawn) => (drawn.localName === "rect" ? [Number(drawn.getAttribute("y")) + Number(drawn.getAttribute("height"))] : [...drawn.getAttribute("d").matchAll(/ ([\d.]+)/g)].map(([, y]) => Number(y)))),
    );
  while (!(await page.locator(".options").count())) {
    await page.getByRole("button", { name: "Next" }).click();
    await page.waitForTimeout(100);
  }
  const present = await inPicture(page, lowest);
  assert.ok(present < 520, `${present}`);
  // Who has been further may look back, and sees what came then.
  await page.locator(".options button").first().click();
  assert.ok((await inPicture(page, lowest)) < 520);
  await page.locator("quorum-lab").evaluate((lab) => lab.seek(lab.run.end));
  await page.locator("quorum-lab").evaluate((lab) => lab.seek(200_000));
  assert.ok((await inPicture(page, lowest)) > 600);
  // This step shows logs and no stage, which leaves no gap.
  assert.equal(await inPicture(page, (picture) => picture.querySelector("svg > svg[x]").getAttribute("x")), "0");
  await page.context().close();
});

test("a machine that stands still is faint in space and time, and keeps its role", async () => {
  const page = await browser.open({ hash: "#tour=raft/r01-first-election&step=10" });
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("button", { name: "Open and Save", exact: true }).click();
  const faint = await page.evaluate(() => getComputedStyle(document.querySelector("quorum-lab").renderRoot.querySelector(".lab")).getPropertyValue("--faint"));
  // A leader has two lines beside each other; lines from top to bottom are those of machines.
  const lines = async () =>
    (await inPicture(page, (picture) => [...picture.querySelectorAll("svg > svg:nth-of-type(2) > path")].map((path) => [path.getAttribute("d"), path.getAttribute("stroke"), path.getAttribute("opacity")])))
      .filter(([d, stroke, opacity]) => /^M([\d.]+) [\d.]+L\1 /.test(d) && stroke === faint && opacity === "1").length;
  const go = (action) =>
    page.evaluate((action) => {
      const lab = document.querySelector("quorum-lab");
      lab.act(action);
      // So far that what was done is above all that is drawn.
      lab.seek(lab.run.now + 3_000_000);
    }, action);
  assert.equal(await lines(), 0);
  await go("pause 1");
  assert.equal(await lines(), 2);
  await go("resume 1");
  assert.equal(await lines(), 0);
  await page.context().close();
});

test("two clients that believe to hold one lock are seen side by side", async () => {
  // c1 sleeps with the lock, its lease runs out, and c2 has it: so says the tour's text.
  const page = await browser.open({ hash: "#tour=revision/e05a-late-writer&at=13000000" });
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("button", { name: "Open and Save", exact: true }).click();
  const accent = await page.evaluate(() => getComputedStyle(document.querySelector("quorum-lab").renderRoot.querySelector(".lab")).getPropertyValue("--accent"));
  const bars = async () => (await inPicture(page, (picture) => [...picture.querySelectorAll("rect")].map((bar) => bar.getAttribute("fill")))).filter((fill) => fill === accent).length;
  assert.equal(await bars(), 2);
  await page.evaluate(() => document.querySelector("quorum-lab").seek(20_000_000));
  assert.equal(await bars(), 1);
  await page.context().close();
});

test("what is saved holds all there is to see, and the run can be opened again", async () => {
  const page = await browser.open({ hash: "#tour=raft/r10-minority-leader&at=200000", still: true });
  await page.getByRole("button", { name: "Open the workbench", exact: true }).click();
  await page.getByRole("button", { name: "Open and Save", exact: true }).click();
  const save = async (name) => {
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name }).click()]);
    return readFile(await download.path());
  };
  const svg = String(await save("Save SVG"));
  const texts = await page.evaluate((svg) => [...new DOMParser().parseFromString(svg, "image/svg+xml").querySelectorAll("text")].map((text) => text.textContent), svg);
  const count = (name) => texts.filter((text) => text.split(" ")[0] === name).length;
  // Each machine and client is on the stage and above its lane, and so is what the client waits for. Below them are the logs.
  const logs = await page.evaluate(() => document.querySelector("quorum-lab").run.view.machines.map(({ log }) => log.map(({ text }) => text).join()));
  assert.deepEqual(["S1", "S5", "c1", "x=old"].map(count), [3, 3, 2, 2 + logs.filter((log) => log.includes("x=old")).length]);
  const png = await save("Save PNG");
  const [, height] = /height="([\d.]+)"/.exec(svg);
  assert.ok(Number(height) > 700, "the logs have room below the stage");
  assert.deepEqual([png.readUInt32BE(16), png.readUInt32BE(20)], [2520, Math.floor(Number(height)) * 2]);
  const events = String(await save("Save events")).trim().split("\n").map(JSON.parse);
  assert.equal(events.length, await page.evaluate(() => document.querySelector("quorum-lab").run.events.length));
  const script = await save("Save script");
  const hash = () => page.evaluate(() => document.querySelector("quorum-lab").run.hash());
  const saved = await page.evaluate(() => {
    const { run } = document.querySelector("quorum-lab");
    run.seek(run.end);
    return run.hash();
  });
  const ready = page.evaluate(() => new Promise((resolve) => document.querySelector("quorum-lab").addEventListener("ql-ready", resolve, { once: true })));
  await page.locator(".sheet input[type=file]").setInputFiles({ name: "run.txt", mimeType: "text/plain", buffer: script });
  await ready;
  await page.evaluate(() => document.querySelector("quorum-lab").seek(document.querySelector("quorum-lab").run.end));
  assert.equal(await hash(), saved);
  await page.context().close();
});

test("an element in a page of one's own shows what its attributes say", async () => {
  const page = await browser.open();
  const shown = await page.evaluate(async () => {
    const lab = document.createElement("quorum-lab");
    const ready = new Promise((resolve) => lab.addEventListener("ql-ready", resolve, { once: true }));
    for (const [name, value] of Object.entries({ view: "revision", seed: "9", nodes: "3", lang: "zh-CN", controls: "min", paused: "" })) lab.setAttribute(name, value);
    document.body.append(lab);
    await ready;
    const { run } = lab;
    const before = [run.kind, run.view.machines.length, lab.shadowRoot.querySelector("header")];
    // Moved elsewhere, it begins anew.
    document.body.prepend(lab);
    while (!lab.run || lab.run === run) await new Promise((resolve) => setTimeout(resolve, 20));
    return [...before, lab.run.kind];
  });
  assert.deepEqual(shown, ["revision", 3, null, "revision"]);
  await page.context().close();
});

test("in the frame of a page there is the picture, and a way to the whole lab", async () => {
  const page = await browser.open({ hash: "#tour=raft/r10-minority-leader&frame=zh-CN", ready: false });
  await page.locator(".card").waitFor();
  assert.equal(await page.locator("header").count(), 0);
  assert.match(await page.locator(".extras a").getAttribute("href"), /#tour=raft\/r10-minority-leader$/);
  assert.equal(await page.evaluate(() => document.querySelector("quorum-lab").lang), "zh-CN");
  await page.context().close();
});

test("the element that is copied shows the same in somebody's page", async () => {
  const page = await browser.open({ hash: "#tour=raft/r10-minority-leader&at=400000" });
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("button", { name: "Open and Save", exact: true }).click();
  await page.getByRole("button", { name: "Copy embed code" }).click();
  await page.locator(".said").waitFor();
  const element = await page.evaluate(() => navigator.clipboard.readText());
  await page.evaluate((element) => document.body.insertAdjacentHTML("beforeend", element), element);
  const frame = page.frameLocator("iframe");
  await frame.locator(".card").waitFor();
  const time = (where) => where.locator("quorum-lab").evaluate((lab) => lab.time);
  assert.equal(await time(frame), await time(page));
  await page.context().close();
});

test("a hostile link does no harm", async () => {
  const packed = (text) => `#run=${deflateRawSync(text).toString("base64url")}`;
  const hashes = [
    "#run=AAAA",
    "#run=%%%",
    "#tour=../../secret",
    "#tour=raft/none",
    "#at=1e999",
    packed("x".repeat(50_000_000)),
    packed("raft\nrun 9999999999999s"),
    packed("raft\nnodes 99999999999"),
    packed("raft\nlatency 0us\njitter 0us\ndisk 0us\nthink 0us\nclients 64\nat 3600s"),
    packed("raft\nnodes 9\nclients 9\nat 0s run 3600s"),
    packed("raft\nnodes 9\nclients 9\nat 0s#9999999"),
    `${packed("raft\nnodes 9\nclients 9\nat 1s")}&at=3600000000`,
    "#tour=__proto__",
    packed("<img src=x onerror=alert(1)>"),
    packed("raft\nseed 1\nat 1s ask c1 <img/src=x/onerror=alert(1)>=1\nat 2s"),
  ];
  for (const hash of hashes) {
    const page = await browser.open({ hash, ready: false });
    // Whatever came of it, the page is alive and can show something else.
    await page.waitForTimeout(300);
    await show(page, "resp");
    await show(page, "raft");
    await page.context().close();
  }
});

test("thousands of runs are counted beside the page, and can be stopped", async () => {
  const page = await browser.open();
  await page.locator("[data-tab=sweeps]").click();
  await page.locator(".sweeps button").first().click();
  await page.locator(".sweeps svg.plot rect").first().waitFor();
  await page.locator(".sweeps progress").waitFor();
  await page.locator(".sweeps button", { hasText: "Stop" }).click();
  await page.locator(".sweeps progress").waitFor({ state: "detached" });
  await page.context().close();
});

test("one file works without any server", async () => {
  const url = pathToFileURL(`${DIST}/visualizer/single/index.html`).href;
  const page = await browser.open({ url });
  const { ok } = await guide(page, "sentinel/s04-split-brain-lost-writes");
  assert.ok(ok);
  await page.context().close();
});

test("no word on the console, and no request to anybody else", () => assert.deepEqual(browser.complaints, []));
