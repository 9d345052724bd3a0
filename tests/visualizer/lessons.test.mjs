// Lessons agree with the engine, show the panel that they talk about, and keep their answers until the student asks.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, afterEach, before, test } from "node:test";
import { deflateRawSync } from "node:zlib";
import { scenarioFiles } from "../js/scenario-files.mjs";
import { Browser } from "./browser.mjs";
import { PHONE, openForWalk, walk } from "./walk.mjs";

const corpus = new URL("../corpus/", import.meta.url);
const TOURS = scenarioFiles(corpus).map((file) => file.replace("scenarios/", "").replace(/\.txt$/, ""));

let browser;
before(async () => (browser = await Browser.start()));
afterEach(() => Promise.all(browser.chromium.contexts().map((context) => context.close())));
after(() => browser?.close());

const inLab = (page, run, argument) => page.locator("quorum-lab").evaluate(run, argument);
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const runLink = (script) => `#run=${deflateRawSync(script).toString("base64url")}`;

/** Returns what a sentence states and its picture lacks: a leader, a server that is down, or the value of a key. */
function missing(text, shown) {
  const picture = shown.replace(/\s+/g, " ");
  const role =
    (name) =>
    ([, server]) =>
      new RegExp(`${server} (\\S+=\\S+ |– )?((term|epoch) \\d+ )?${name}`);
  const claims = [
    [/^(S\d) leads\b/g, role("leader")],
    [/^(S\d) (?:has crashed|crashed|is down)[.,]/g, role("down")],
    [/^(S\d) is (?:a master now|the new master)/g, role("master")],
    [/^(c\d) has the lock/g, ([, client]) => new RegExp(`${client} (paused )?(has the lock|token)`)],
    [/(?:has written|wrote) (x=\w{3})/g, ([, value]) => new RegExp(value)],
    [/\bslot (\d{4,})/g, ([slot]) => new RegExp(slot)],
    [/(\d+) (?:acknowledged )?writes (?:are|were)/g, ([, count]) => new RegExp(`\\b${count}\\b`)],
  ];
  return claims.flatMap(([claim, proof]) =>
    [...text.matchAll(claim)].filter((found) => !proof(found).test(picture)).map(([words]) => words),
  );
}

/** The words by which a step refers to each panel. */
const SUBJECTS = {
  raft: { log: /\b(logs?|entry|entries|commit(ted|Index)?|snapshot|(match|next)Index)\b/i },
  sentinel: { votes: /\b(quorum|majority)\b/i, ledger: /\b(writes|acknowledged)\b/i },
  cluster: { slots: /\bslots?\b/i, ledger: /\b(writes|acknowledged)\b/i },
  revision: { lock: /\b(lock|queue)\b/i, history: /\b(revisions?|history)\b/i },
};
/** Steps that use such a word in passing. They introduce the servers, or are about members, roles or connections. */
const IN_PASSING = {
  c05: [1, 3],
  c07: [3],
  r12: [3, 5],
  r13: [1, 2, 6],
  "broken/r12": [2],
  "broken/r17": [6],
  e03: [1],
  e09: [4],
  "broken/e03": [1],
  "broken/e06": [2, 4],
  s02: [8],
  s03: [2],
  t02: [1],
  t03: [1, 3],
  t05: [4],
  t06: [1],
};
/** Steps that are about a panel without naming it. */
const IMPLIED = {
  "raft/r07-old-term-commit": { log: [5, 8] },
  "raft/r08-old-term-commit-fixed": { log: [7] },
  "raft/r09-voter-overlap": { log: [3] },
  "raft/broken/r07-commit-old-term": { log: [4, 6, 8] },
  "revision/e08-revoked-lease": { lock: [4] },
  "sentinel/s02-quorum-is-not-majority": { votes: [5] },
};
/** The page's own explanations, and the thresholds that questions ask for. */
const EXPLANATIONS = /is not committed|\bneeds\b|must reach|starts an election|\((majority|quorum): \d/;

test("every step of every tour agrees with the engine, shows its panel on a 720p projector, and keeps its answer", async () => {
  const page = await openForWalk(browser, { height: 720 });
  await press(page, "Lecture");
  const faults = [];
  let count = 0;
  for (const name of TOURS) {
    const steps = await walk(page, name);
    count += steps.length;
    for (const {
      number,
      text,
      isQuestion,
      headline,
      wrong,
      panel,
      controls,
      cutOff,
      shown,
      marked,
      covered,
      show,
    } of steps) {
      const fault = (what) => faults.push(`${name}, step ${number}: ${what}`);
      if (wrong) fault(`"${headline}": ${wrong}`);
      if (!panel) fault("names no subject");
      if (controls > 10) fault(`${controls} controls`);
      for (const claim of missing(text, shown)) fault(`does not show "${claim}"`);
      const implied = Object.entries(IMPLIED[name] ?? {}).filter(([, numbers]) => numbers.includes(number));
      const named = Object.entries(SUBJECTS[name.split("/")[0]]).filter(([, words]) => words.test(text));
      const subjects = [...named, ...implied].map(([id]) => id);
      const isShown =
        subjects.includes(panel) || (implied.length === 0 && named.some(([, words]) => words.test(shown)));
      // `path.test.mjs` checks the steps that name their subject.
      if (!show && subjects.length > 0 && !isShown && !IN_PASSING[name.replace(/^\w+\/|-.*/g, "")]?.includes(number))
        fault(`shows ${panel}, not ${subjects}: ${text}`);
      covered.forEach(fault);
      if (cutOff) fault(`out of sight: ${cutOff}`);
      if (isQuestion && (marked || EXPLANATIONS.test(shown))) fault(`gives its answer away: ${shown.slice(0, 200)}`);
    }
  }
  assert.ok(count >= 470, `${count} steps`);
  assert.deepEqual(faults, []);
});

test("Figure 8 explains the old term's entry after the question, and fits a laptop and a phone", async () => {
  for (const screen of [{ width: 1366, height: 650 }, PHONE]) {
    const page = await openForWalk(browser, screen);
    const steps = await walk(page, "raft/r07-old-term-commit");
    assert.equal(steps.find(({ shown }) => /though a majority/.test(shown)).number, 7);
    assert.deepEqual(
      steps.flatMap(({ covered }) => covered),
      [],
    );
    assert.deepEqual(
      steps.filter(({ cutOff }) => cutOff).map(({ number }) => number),
      [],
      `${screen.width} px`,
    );
  }
});

test("after every lesson, a crashed leader or master is replaced exactly if a majority is left", async () => {
  const page = await browser.open({ still: true });
  const unreplaced = await inLab(
    page,
    async (lab, names) => {
      const unreplaced = [];
      for (const name of names) {
        const ready = new Promise((resolve) => lab.addEventListener("ql-ready", resolve, { once: true }));
        Object.assign(lab, { view: name.split("/")[0], scenario: name });
        await ready;
        while (!lab.dispatchEvent(new KeyboardEvent("keydown", { key: "PageDown", cancelable: true })));
        await lab.updateComplete;
        lab.renderRoot.querySelector(".extras button").click();
        const patience = { raft: 2e6, revision: 2e6, cluster: 12e6, sentinel: 30e6 }[lab.view];
        const leaders = () =>
          lab.run.view.machines
            .filter(({ role }) => role === "leader" || role === "master")
            .sort((a, b) => (b.term ?? 0) - (a.term ?? 0))
            .map(({ node }) => node);
        // A failover may still be running.
        lab.seek(lab.time + patience / 2);
        const before = leaders();
        if (before[0]) lab.act(`crash ${before[0]}`);
        const isReplaced = () => leaders().some((node) => !before.includes(node));
        for (let turn = 0; turn < 20 && !isReplaced(); turn++) lab.seek(lab.time + patience / 10);
        if (!isReplaced()) unreplaced.push(name.replace(/^\w+\/|-.*/g, ""));
      }
      return unreplaced;
    },
    TOURS,
  );
  const reasons = {
    "too few voters run and are connected": ["r04", "r13", "r16a", "r16c", "r20", "broken/r16", "s03"],
    "its term has a second leader": ["broken/r17"],
    "no replica is left, known or fresh": ["s05", "t03", "t04", "t05"],
  };
  assert.deepEqual(unreplaced.sort(), Object.values(reasons).flat().sort());
});

test("the workbench opens at the step's moment with its logs, and leads back", async () => {
  const page = await browser.open({ hash: "#tour=raft/r07-old-term-commit&step=5", still: true });
  const state = () => inLab(page, ({ run }) => [run.now, run.ask("log 1"), run.ask("setting timers")]);
  const before = await state();
  await press(page, "Open the workbench");
  assert.deepEqual(await state(), before.with(2, "on"));
  await press(page, "Events");
  assert.ok(await page.locator(".logs").isVisible());
  await press(page, "Back to the tour");
  assert.deepEqual(await state(), before);
  await press(page, "Open the workbench");
  await page.goBack();
  await page.getByText("5 of 11").waitFor();
});

test("Next reveals an answer without praise, if the question names no subject", async () => {
  const script = "raft\nquestion en Safe?\noption en Yes\noption en No\nanswer-is en 2\nrun 1ms\nsay en It is not.";
  const page = await browser.open({ still: true });
  await inLab(page, (lab, script) => lab.load(script), script);
  for (const text of [/The answer is “No”/, /It is not/]) {
    await press(page, "Next");
    assert.match(await page.locator(".card").innerText(), text);
  }
});

test("Next leads from a prediction straight to its outcome", async () => {
  const page = await browser.open({ hash: "#tour=raft/r00-why-consensus&step=5" });
  for (const [button, text] of [
    ["Cut the network", /The network is cut/],
    ["Next", /safely go on/],
    ["Next", /makes c1 wait/],
  ]) {
    await press(page, button);
    assert.match(await page.locator(".card").innerText(), text);
  }
  await page.locator(".figure .note", { hasText: "waits" }).waitFor();
});

test("in a deeper lesson, Next shows the next sentence while its picture plays", async () => {
  const page = await browser.open({ hash: "#tour=raft/r02-leader-crash" });
  const [before, moment] = await inLab(page, async (lab) => {
    await lab.updateComplete;
    lab.renderRoot.querySelector(".card .primary").click();
    return [lab.time, lab.tour.chapters[1].moment.at];
  });
  assert.ok(before < moment);
  assert.match(await page.locator(".card").innerText(), /S4 leads/);
  await page.waitForFunction((moment) => document.querySelector("quorum-lab").time === moment, moment);
});

test("Next has the focus, and reload and Back keep the lesson, the step and the language", async () => {
  for (const title of ["A split vote", "Pipelining"]) {
    const page = await browser.open({ hash: "#view=lessons", ready: false, still: true });
    const second = page.locator(".card h2", { hasText: "第 2" });
    await press(page, title);
    await page.locator(".card .primary:focus").waitFor();
    await page.keyboard.press("Enter");
    await page.getByLabel("Language").selectOption("zh-CN");
    const heading = await second.innerText();
    await page.reload();
    assert.equal(await second.innerText(), heading);
    await page.goBack();
    await page.getByText("从这里开始").waitFor();
    await page.goForward();
    assert.equal(await second.innerText(), heading);
  }
});

test("a reload keeps an experiment in the workbench", async () => {
  const page = await browser.open({ still: true });
  await inLab(page, (lab) => lab.act("crash 2"));
  await page.waitForFunction(() => history.state);
  await page.reload();
  await page.waitForFunction(() => document.querySelector("quorum-lab").run);
  assert.equal(await inLab(page, (lab) => lab.run.ask("up 2")), "no");
});

test("as many machines may fail as the headline says, and no more", async () => {
  const page = await browser.open({ still: true });
  const faults = ["", "crash 2", "crash 2\ncrash 3", "pause 2", "cut 2 1", "crash 2\npause 3"];
  for (const [nodes, fault] of [
    ...[2, 3, 4].map((nodes) => [nodes, ""]),
    ...faults.map((fault) => [5, fault]),
    [7, faults[2]],
  ]) {
    const commits = await inLab(
      page,
      async (lab, [nodes, fault]) => {
        await lab.load(`raft\nnodes ${nodes}\ntimers off\ntimeout 1\nrun 200ms\n${fault}\nrun 10ms`, 210_000);
        await lab.updateComplete;
        const spare = Number(/so (\d+)/.exec(lab.renderRoot.querySelector(".headline h2").textContent)?.[1] ?? 0);
        const commitsWithout = (count) => {
          for (let node = nodes; node > nodes - count; node--)
            if (lab.run.ask(`up ${node}`) === "yes") lab.run.act(`crash ${node}`);
          lab.run.act("propose 1 x=1");
          lab.run.seek(lab.time + 200_000);
          return lab.run.ask("commit 1") === lab.run.ask("last 1");
        };
        return [commitsWithout(spare), commitsWithout(spare + 1)];
      },
      [nodes, fault],
    );
    assert.deepEqual(commits, [true, false], `${nodes} machines, ${fault}`);
  }
});

test("headlines are true of unusual groups", async () => {
  const page = await browser.open({ still: true });
  const elected = "timers off;timeout 1;until leader == 1;run 100ms";
  const replaced = `nodes 5;${elected};partition 1 | 2 3 4 5;timeout 2;until leader == 2;run 100ms`;
  for (const [script, headline] of [
    [`${replaced};partition 1 | 2 | 3 4 5;timeout 3;until leader == 3;run 100ms`, "3 leaders. S3 has the latest term."],
    [`${replaced};crash 2;heal`, "S1 still leads, but too many others are in a later term."],
    [`nodes 3;${elected};change 1 -1;run 100ms`, "S1 was removed, but still leads."],
    [
      `nodes 3;spares 2;${elected};change 1 explicit +4 +5 -2 -3;run 300ms;crash 4;crash 5`,
      "No majority: 2 new members must reach each other, and 1 can.",
    ],
  ]) {
    await inLab(page, (lab, script) => lab.load(script, 3_600_000_000), `raft;${script}`.replaceAll(";", "\n"));
    assert.equal(await page.locator(".headline h2").textContent(), headline);
  }
});

test("in free play, a leader that is removed steps down", async () => {
  const page = await browser.open({ still: true });
  const [old, next] = await inLab(page, (lab) => {
    lab.seek(2_000_000);
    const old = lab.run.ask("leader");
    lab.act(`change ${old} -${old}`);
    lab.seek(5_000_000);
    return [old, lab.run.ask("leaders")];
  });
  assert.match(next, new RegExp(`^[^${old}]$`));
});

test("a tour that names an unknown panel is told the choices", async () => {
  const page = await browser.open({ still: true });
  await inLab(page, (lab) => lab.load("raft\n# panel figure2\nsay en Look"));
  assert.match(await page.locator(".wrong").innerText(), /line 2.*figure2.*log, rules/);
  await inLab(page, (lab) => lab.load("raft\n# panel goals\nsay en Look"));
  assert.match(await page.locator(".leaf.goals").innerText(), /two leaders in one term/);
  assert.equal(await page.locator(".wrong").count(), 0);
});

test("while the world plays, the headline names the leader that the stage shows", async () => {
  const page = await browser.open();
  const frames = await inLab(page, async (lab) => {
    const frames = [];
    for (let elections = 0; elections < 3;) {
      await new Promise(requestAnimationFrame);
      await lab.updateComplete;
      const leader = lab.renderRoot.querySelector(".figure.leads:not(.down) .name")?.textContent;
      frames.push([leader, /^(S\d) leads/.exec(lab.renderRoot.querySelector(".headline h2").textContent)?.[1]]);
      if (!leader) continue;
      elections++;
      lab.act(`crash ${leader.slice(1)}\nrestart ${leader.slice(1)}`);
      lab.play();
    }
    return frames;
  });
  assert.deepEqual(
    frames.filter(([stage, headline]) => stage !== headline),
    [],
  );
});

test("the events show the reply to a tour's command", async () => {
  const page = await browser.open({ hash: "#tour=cluster/c03-live-reshard&step=5", still: true });
  assert.match(await page.locator(".replies").innerText(), /mget foo \{foo\}1 ⇒ TRYAGAIN/);
  await press(page, "Open the workbench");
  await press(page, "Events");
  assert.match(await page.locator(".feed li").first().innerText(), /mget foo \{foo\}1 → TRYAGAIN/);
});

test("a phone shows both masters of a split brain together with the text", async () => {
  const page = await browser.open({ hash: "#tour=sentinel/s04-split-brain-lost-writes", ...PHONE });
  for (let step = 0; step < 5; step++) await page.keyboard.press("PageDown");
  const boxes = await page
    .locator(".card, .leads .body")
    .evaluateAll((all) => all.map((element) => element.getBoundingClientRect().toJSON()));
  assert.deepEqual(
    boxes.map(({ top, bottom }) => top >= 0 && bottom <= PHONE.height),
    [true, true, true],
  );
});

test("a clicker pages through the tour that was picked from the list", async () => {
  const page = await browser.open({ still: true });
  await page.locator(".guide select").first().focus();
  await page.keyboard.press("ArrowDown");
  const first = await page.locator(".card h2").innerText();
  await page.keyboard.press("PageDown");
  assert.equal(await page.locator(".card h2").innerText(), first.replace("1 of", "2 of"));
});

test("the slot map has a colour for each master when its panel opens", async () => {
  const page = await browser.open({ hash: "#tour=cluster/c03-live-reshard", still: true });
  await press(page, "Open the workbench");
  await press(page, "Events");
  await press(page, "16,384 slots");
  const colours = await page
    .locator("canvas.slots")
    .evaluate(
      (map) =>
        new Set(new Uint32Array(map.getContext("2d").getImageData(0, 0, map.width, map.height).data.buffer)).size,
    );
  assert.equal(colours, 3);
});

test("sentinels call only the failed master down", async () => {
  const page = await browser.open({ hash: "#view=sentinel", still: true });
  const accused = await inLab(page, async (lab) => {
    const names = new Set();
    lab.act("crash 1");
    for (let step = 0; step < 80; step++) {
      lab.seek(lab.time + 100_000);
      await lab.updateComplete;
      for (const [, name] of lab.renderRoot.querySelector(".figures").textContent.matchAll(/(S\d) is down/g))
        names.add(name);
    }
    return [...names];
  });
  assert.deepEqual(accused, ["S1"]);
});

test("a client stands beside the machine that it talks to", async () => {
  const page = await browser.open({ still: true });
  for (const isSplit of [false, true]) {
    for (const target of [1, 2, 3, 4, 5]) {
      const split = !isSplit ? "" : target < 3 ? "partition 1 2 c1 | 3 4 5" : "partition 1 2 | 3 4 5 c1";
      const nearest = await inLab(
        page,
        async (lab, script) => {
          await lab.load(script, 1_000);
          await lab.updateComplete;
          const middle = (id) => {
            const { x, y, width, height } = lab.renderRoot
              .querySelector(`.figures [data-id="${id}"] .body`)
              .getBoundingClientRect();
            return [x + width / 2, y + height / 2];
          };
          const distance = (id) => Math.hypot(...middle(id).map((value, axis) => value - middle("c1")[axis]));
          return [1, 2, 3, 4, 5].sort((a, b) => distance(a) - distance(b))[0];
        },
        `raft\n${split}\nask c1 x=1 ${target}\nrun 1ms`,
      );
      assert.equal(nearest, target, split);
    }
  }
});

test("the index lists every tour once, and opens it", async () => {
  const page = await browser.open({ hash: "#view=lessons", ready: false, still: true });
  await page.locator("main.lessons").waitFor();
  const names = await page.locator("[data-tour]").evaluateAll((all) => all.map(({ dataset }) => dataset.tour));
  assert.deepEqual(names.filter((name) => !name.startsWith("resp/")).sort(), [...TOURS].sort());
  await press(page, "Why consensus?");
  await page.locator(".card", { hasText: "This is a server" }).waitFor();
});

test("messages in flight have the paper's names", async () => {
  const page = await browser.open({ hash: "#tour=raft/r03-split-vote&step=2", still: true });
  assert.equal(await page.locator(".message .label").first().textContent(), "RequestVote");
});

test("Figure 2 highlights a rule exactly when the engine's state changes as that rule says", async () => {
  const page = await browser.open({ still: true });
  const [faults, seen] = await inLab(page, async (lab) => {
    const [faults, seen] = [[], new Set()];
    const all = (selector) => [...lab.renderRoot.querySelectorAll(selector)];
    await lab.load("raft\nnodes 3\ntimers off");
    await lab.updateComplete;
    all("[data-tab=rules]")[0].click();
    while (!all(".applied").length) await new Promise(requestAnimationFrame);
    const { run } = lab;
    const state = () =>
      [1, 2, 3].map((node) =>
        Object.fromEntries(
          ["role", "term", "vote", "commit", "applied", "log"].map((name) => [name, run.ask(`${name} ${node}`)]),
        ),
      );
    const actions = [
      "timeout 1",
      "propose 1 a=1",
      "partition 1 | 2 3",
      "propose 1 b=1",
      "timeout 2",
      "propose 2 c=1",
      "heal",
      "timeout 1",
      "timeout 3",
    ];
    for (const action of actions) {
      for (let step = 0; step < 45; step++) {
        const old = state();
        if (step === 0) run.act(action);
        else run.step();
        lab.pause();
        await lab.updateComplete;
        const shown = Object.fromEntries(
          all("[data-rule]").map((rule) => [rule.dataset.rule, rule.querySelector("code").textContent]),
        );
        for (const [index, now] of state().entries()) {
          const was = old[index];
          const moved = (name) => `${was[name]} → ${now[name]}`;
          const expected = {
            campaign: now.term !== was.term && now.role === "candidate" && moved("term"),
            higherTerm: now.term !== was.term && now.role === "follower" && moved("term"),
            elected: now.role === "leader" && was.role !== "leader" && `currentTerm ${now.term}`,
            grant:
              now.role === "follower" &&
              now.vote !== "0" &&
              `${now.vote} ${now.term}` !== `${was.vote} ${was.term}` &&
              `votedFor S${now.vote}`,
            commit: now.role === "leader" && now.commit !== was.commit && moved("commit"),
            followCommit: now.role === "follower" && now.commit !== was.commit && moved("commit"),
            command: was.role === "leader" && now.role === "leader" && now.log !== was.log && "log[",
            append: now.role === "follower" && now.log !== was.log && "log[",
            conflict: was.log !== "none" && !now.log.startsWith(was.log) && "log[",
            apply: now.applied !== was.applied && moved("applied"),
          };
          if (!Object.values(expected).some(Boolean)) continue;
          if (
            all(".applied")[0].dataset.node !== String(index + 1) ||
            all(".rules [aria-current=true]").length !== Object.keys(shown).length
          )
            faults.push(`${action}, ${step}: wrong node or highlight`);
          for (const [rule, values] of Object.entries(expected)) {
            if (values) seen.add(rule);
            if (values ? !shown[rule]?.includes(values) : rule in shown)
              faults.push(`${action}, ${step}: ${rule} shows ${shown[rule]}, not ${values}`);
          }
        }
      }
    }
    return [faults, [...seen].sort()];
  });
  assert.deepEqual(faults, []);
  assert.deepEqual(seen, [
    "append",
    "apply",
    "campaign",
    "command",
    "commit",
    "conflict",
    "elected",
    "followCommit",
    "grant",
    "higherTerm",
  ]);
});

test("Figure 2 shows the rules that answer a message, with the message's values", async () => {
  const page = await browser.open({ still: true });
  await press(page, "Figure 2");
  // The panel's module loads on first use, and the steps below never yield to the network.
  await inLab(page, async (lab) => {
    while (!lab.renderRoot.querySelector(".applied")) await new Promise(requestAnimationFrame);
  });
  const elected = "nodes 3;timers off;timeout 1;until leader == 1;run 100ms";
  const diverged = `${elected};partition 1 | 2 3;propose 1 x=1;timeout 2;until leader == 2;propose 2 y=1;run 100ms`;
  const behind = `${elected};partition 1 2 | 3;propose 1 x=1;run 100ms;heal`;
  for (const [rule, script, values] of [
    ["refuse", `${behind};timeout 3`, /^candidateId S3, lastLogIndex 2, lastLogTerm 2; votedFor –$/],
    ["staleTerm", `${diverged};heal;propose 1 x=2`, /^term 2 < currentTerm 3$/],
    ["mismatch", `${behind};timeout 2`, /^prevLogIndex 3, prevLogTerm 2; log\[3\]\.term –$/],
    ["failure", `${behind};timeout 2`, /^nextIndex\[S3\] 4 → 3$/],
    ["heartbeat", `${elected};propose 1 x=1`, /^currentTerm 2$/],
    ["success", `${elected};propose 1 x=1`, /^matchIndex\[(S\d)\] 2 → 3, nextIndex\[\1\] 4$/],
    [
      "concede",
      "nodes 3;timers off;rule drop Vote 2 *;rule drop VoteResp 2 *;timeout 1;timeout 2",
      /^leaderId S1, term 2$/,
    ],
  ]) {
    const shown = await inLab(
      page,
      async (lab, [rule, script]) => {
        await lab.load(script, 3_600_000_000);
        await lab.updateComplete;
        lab.renderRoot.querySelector("[data-tab=rules]").click();
        for (let step = 0; step < 120; step++) {
          lab.step(1, "event");
          await lab.updateComplete;
          const found = lab.renderRoot.querySelector(`[data-rule=${rule}] code`);
          if (found) return found.textContent;
        }
        return "never shown";
      },
      [rule, `raft;${script}`.replaceAll(";", "\n")],
    );
    assert.match(shown, values, rule);
  }
});

/** Presses Link, and opens the address in another page. */
async function follow(page) {
  await press(page, "More");
  await press(page, "Link");
  await page.locator(".said").waitFor();
  return browser.open({ hash: new URL(page.url()).hash, still: true });
}

test("a teacher's own tour travels in a link, with its texts, questions, panels and branches", async () => {
  const contents = (page) =>
    inLab(page, async (lab) => {
      const { title, chapters, run } = lab.tour;
      const card = lab.renderRoot.querySelector(".card h2").innerText;
      return {
        title,
        chapters,
        card,
        hashes: chapters.map(({ branch, moment }) => (run.switchTo(branch), run.seekMoment(moment), run.hash())),
      };
    });
  for (const file of [
    "raft/scenarios/r12-joint-consensus",
    "raft/scenarios/r07-old-term-commit",
    "raft/scenarios/r19-leadership-transfer",
    "cluster/scenarios/c01-key-to-slot",
  ]) {
    const page = await browser.open({ still: true });
    await inLab(page, (lab, script) => lab.load(script), readFileSync(new URL(`${file}.txt`, corpus), "utf8"));
    for (let step = 0; step < 7; step++) await page.keyboard.press("PageDown");
    const other = await follow(page);
    assert.deepEqual(await contents(other), await contents(page), file);
  }
});

test("a link to a tour's first step opens before the action that follows it", async () => {
  const page = await browser.open({ still: true });
  await inLab(page, (lab) =>
    lab.load("raft\nnodes 3\ntimeout 1\nuntil leader == 1\nsay en S1 will crash\ncrash 1\nsay en It has"),
  );
  assert.equal(await inLab(await follow(page), (lab) => lab.run.ask("up 1")), "yes");
});

test("a link to a question opens the question, not the answer at the same moment", async () => {
  const page = await browser.open({ hash: "#tour=revision/e08-revoked-lease", still: true });
  for (let step = 0; step < 6; step++) await page.keyboard.press("PageDown");
  assert.match(await (await follow(page)).locator(".card").innerText(), /What if c3 had not been dead/);
});

test("a tour in a link cannot hang the page", async () => {
  const busy = "raft\nnodes 9\nclients 64\nthink 1us\ntitle en Busy";
  const refused = [
    "run 3600s",
    "until leader == 0 within 3600s",
    "say en a\rrun 3600s",
    "at 0s never leader == 0 for 3600s",
    `mark a\n${"back a\n".repeat(5_000)}`,
  ];
  const page = await browser.open({ still: true });
  for (const line of refused) {
    const other = await browser.open({ hash: runLink(`${busy}\n${line}`), ready: false });
    await other.locator(".said", { hasText: "could not be read" }).waitFor({ timeout: 10_000 });
    await other.context().close();
  }
  // A long wait is allowed, and runs in slices between which the page responds.
  for (const lines of ["seed 2\nat 3600s", "say en Wait\n# panel log\nat 3600s", "mark a\nat 1ms\nback a\nat 3600s"]) {
    await page.evaluate((hash) => (location.hash = hash), runLink(`${busy}\n${lines}`));
    await page.waitForTimeout(300);
    await page.getByRole("button", { name: "RESP", exact: true }).click({ timeout: 10_000 });
    await page.locator("main.resp").waitFor();
  }
});

test("nothing is logged to the console", () => assert.deepEqual(browser.complaints, []));
