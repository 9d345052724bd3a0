// The npm package `quorum-lab`, installed in an empty project.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Browser, DIST } from "./browser.mjs";
import { firstVisit } from "./first-visit.mjs";

const ROOT = join(import.meta.dirname, "../..");
const tools = createRequire(join(ROOT, "bindings-js/package.json"));
const vite = await import(createRequire(join(ROOT, "visualizer/package.json")).resolve("vite"));
const project = realpathSync(mkdtempSync(join(tmpdir(), "quorate-")));
const run = (program, ...args) => execFileSync(program, args, { cwd: project, encoding: "utf8" });
const write = (name, text) => writeFileSync(join(project, name), text);
const html = (script) => `<!doctype html><html lang="de"><link rel="icon" href="data:,"><script type="module" src="${script}"></script><quorum-lab></quorum-lab></html>`;

let browser;
before(async () => {
  write("package.json", '{ "type": "module" }');
  write("main.js", 'import "quorum-lab";');
  run("npm", "install", "--offline", "--no-audit", "--no-fund", join(DIST, `quorum-lab-${tools("./package.json").version}.tgz`));
  browser = await Browser.start();
});
after(async () => {
  await browser?.close();
  rmSync(project, { recursive: true });
});

async function checkPage(t, outDir) {
  const server = await vite.preview({ root: project, configFile: false, logLevel: "error", build: { outDir }, preview: { host: "127.0.0.1", port: 0 } });
  t.after(() => server.close());
  const page = await firstVisit(browser, server.resolvedUrls.local[0]);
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

test("the package has its licences", () => {
  const files = readdirSync(join(project, "node_modules/quorum-lab")).filter((name) => name.startsWith("LICENSE"));
  assert.deepEqual(files, ["LICENSE-APACHE", "LICENSE-BUNDLED.md", "LICENSE-MIT", "LICENSE-THIRD-PARTY"]);
});

test("TypeScript knows the element and its events", () => {
  write("use.ts", `import "quorum-lab";
    const lab = document.createElement("quorum-lab");
    lab.addEventListener("ql-answer", ({ detail }) => detail.right && lab.act("crash 1"));
    // @ts-expect-error: there is no such view
    lab.view = "paxos";`);
  assert.equal(run(process.execPath, join(ROOT, "visualizer/node_modules/typescript/bin/tsc"), "--strict", "--noEmit", "use.ts"), "");
});
