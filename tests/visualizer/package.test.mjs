// The npm package `quorum-lab`, installed in an empty project.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  cpSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { gzipSync } from "node:zlib";
import { RELEASE_ONLY, checkBudgets } from "../packaging/budgets.mjs";
import { Browser, DIST } from "./browser.mjs";
import { firstVisit } from "./first-visit.mjs";

const ROOT = join(import.meta.dirname, "../..");
const tools = createRequire(join(ROOT, "bindings-js/package.json"));
const vite = await import(createRequire(join(ROOT, "visualizer/package.json")).resolve("vite"));
const project = realpathSync(mkdtempSync(join(tmpdir(), "quorate-")));
const run = (program, ...args) => execFileSync(program, args, { cwd: project, encoding: "utf8" });
const write = (name, text) => writeFileSync(join(project, name), text);
const html = (script) =>
  `<!doctype html><html lang="de"><link rel="icon" href="data:,"><script type="module" src="${script}"></script><quorum-lab></quorum-lab></html>`;

let browser;
before(async () => {
  write("package.json", '{ "type": "module" }');
  write("main.js", 'import "quorum-lab";');
  run(
    "npm",
    "install",
    "--offline",
    "--no-audit",
    "--no-fund",
    join(DIST, `quorum-lab-${tools("./package.json").version}.tgz`),
  );
  browser = await Browser.start();
});
after(async () => {
  await browser?.close();
  rmSync(project, { recursive: true });
});

async function serve(t, outDir, headers) {
  const server = await vite.preview({
    root: project,
    configFile: false,
    logLevel: "error",
    build: { outDir },
    preview: { host: "127.0.0.1", port: 0, headers },
  });
  t.after(() => server.close());
  return server.resolvedUrls.local[0];
}

async function checkPage(t, outDir) {
  const page = await firstVisit(browser, await serve(t, outDir));
  assert.equal(await page.locator("html").getAttribute("lang"), "de");
  await page.context().close();
  assert.deepEqual(browser.complaints, []);
}

test("the element runs without a bundler", (t) => {
  write("index.html", html("node_modules/quorum-lab/quorum-lab.js"));
  return checkPage(t, ".");
});

test("the element runs when Vite bundles it", async (t) => {
  write("index.html", html("/main.js"));
  await vite.build({ root: project, configFile: false, logLevel: "error", build: { reportCompressedSize: false } });
  await checkPage(t, "dist");
});

test("a server can import the package", () => assert.equal(run(process.execPath, "main.js"), ""));

test("a second copy of the element leaves the first in place", (t) => {
  cpSync(join(project, "node_modules/quorum-lab"), join(project, "copy"), { recursive: true });
  write("twice.js", 'import "./node_modules/quorum-lab/quorum-lab.js"; import "./copy/quorum-lab.js";');
  write("index.html", html("twice.js"));
  return checkPage(t, ".");
});

test("under a policy that forbids fetch and workers, the element runs and reports what it cannot do", async (t) => {
  write("index.html", html("node_modules/quorum-lab/quorum-lab.js"));
  const policy = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'unsafe-inline'; img-src data:";
  const page = await browser.open({
    url: await serve(t, ".", { "Content-Security-Policy": policy }),
    hash: "",
    ready: false,
  });
  await page.getByText("1,000 runs").first().click();
  assert.deepEqual(browser.complaints, []);
  await page.getByRole("button", { name: /^Run / }).first().click();
  await page.getByRole("alert").getByText("worker-src blob:").waitFor();
  await page.locator("quorum-lab").evaluate((lab) => Object.assign(lab, { view: "resp", scenario: "resp/absent" }));
  await page.getByRole("alert").getByText("There is no such lesson: resp/absent").waitFor();
  await page.context().close();
  browser.complaints = [];
});

test("the package, the site and the single file have their licences", () => {
  const names = ["LICENSE-APACHE", "LICENSE-BUNDLED.md", "LICENSE-MIT", "LICENSE-THIRD-PARTY"];
  for (const folder of [join(project, "node_modules/quorum-lab"), join(DIST, "visualizer/site")]) {
    assert.deepEqual(
      readdirSync(folder).filter((name) => name.startsWith("LICENSE")),
      names,
    );
  }
  const single = readFileSync(join(DIST, "visualizer/single/index.html"), "utf8");
  for (const text of ["The Quorate authors", "Google LLC", "lua-vm"]) assert.ok(single.includes(text), text);
});

test("TypeScript knows the element and its events", () => {
  write(
    "use.ts",
    `import "quorum-lab";
    const lab = document.createElement("quorum-lab");
    lab.addEventListener("ql-answer", ({ detail }) => detail.right && lab.act("crash 1"));
    // @ts-expect-error: there is no such view
    lab.view = "paxos";`,
  );
  assert.equal(
    run(process.execPath, join(ROOT, "visualizer/node_modules/typescript/bin/tsc"), "--strict", "--noEmit", "use.ts"),
    "",
  );
});

test("the manual's election is typed, elects a leader, and another after a click", async (t) => {
  cpSync(join(ROOT, "examples/election"), project, { recursive: true });
  for (const name of ["quorate", "vite"])
    symlinkSync(join(ROOT, "visualizer/node_modules", name), join(project, "node_modules", name));
  assert.ok(
    readFileSync(join(ROOT, "docs/teaching/draw-your-own.md"), "utf8").includes(
      readFileSync(join(project, "main.ts"), "utf8"),
    ),
  );
  assert.equal(
    run(process.execPath, join(ROOT, "visualizer/node_modules/typescript/bin/tsc"), "--strict", "--noEmit", "main.ts"),
    "",
  );
  const { output } = await vite.build({
    root: project,
    configFile: false,
    logLevel: "error",
    build: { reportCompressedSize: false },
  });
  const page = await browser.open({ url: await serve(t, "dist"), hash: "", ready: false });
  const leader = async () =>
    (
      await page.waitForFunction(
        () => document.querySelector("[fill=gold]")?.getBoundingClientRect().toJSON(),
        undefined,
        { timeout: 90_000 },
      )
    ).jsonValue();
  const { x, y, width } = await leader();
  await page.mouse.click(x + width / 2, y + width / 2);
  await page.waitForFunction(() => document.querySelector("svg").textContent.includes("down"));
  assert.notEqual((await leader()).x, x);
  await page.context().close();
  assert.deepEqual(browser.complaints, []);
  await t.test("it loads under 250 kB", RELEASE_ONLY, () => {
    const bytes = output.reduce((sum, { code, source }) => sum + gzipSync(code ?? source).length, 0);
    checkBudgets([{ name: "the election example, compressed", bytes, budget: 250_000 }]);
  });
});
