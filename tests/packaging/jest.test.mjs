// The package in CommonJS projects: under Jest without configuration, in TypeScript, and beside an import of it.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));
const TOOLS = path("../../bindings-js/node_modules");
const project = mkdtempSync(join(tmpdir(), "quorate-jest-"));
after(() => rmSync(project, { recursive: true }));

const write = (file, text) => writeFileSync(join(project, file), text);
write("package.json", "{}");
cpSync(path("jest"), project, { recursive: true });
cpSync(path("../node_modules/quorate"), join(project, "node_modules/quorate"), { recursive: true });

function run(...args) {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: project,
    env: { TMPDIR: project },
    encoding: "utf8",
    timeout: 120_000,
  });
  assert.equal(status, 0, stdout + stderr);
  return stdout + stderr;
}

test("Jest runs the client, the drop-ins and the simulated servers, and exits", () => {
  // Each client is in a workspace, where only its test file finds it.
  for (const [name, target] of [
    ["ioredis", "ioredis"],
    ["ioredis", "ioredis6"],
    ["iovalkey", "iovalkey"],
    ["redis", "redis"],
  ]) {
    cpSync(path("jest/drop-in.cjs"), join(project, target, "node_modules/drop-in.cjs"));
    symlinkSync(join(TOOLS, target), join(project, target, "node_modules", name));
    write(`${target}/drop-in.test.js`, `require("drop-in.cjs")("${name}");`);
  }
  write("client.test.js", 'require("./client.cjs");');
  const output = run(join(TOOLS, "jest/bin/jest.js"), "--detectOpenHandles");
  assert.match(output, /Test Suites: 5 passed/);
  assert.doesNotMatch(output, /open handle/);
  // client.test.js loads both drop-ins where there is no client.
  assert.deepEqual(output.match(/(?<=Warning: quorate\S+ )\S+ \S+ \S+/g), ["found no ioredis", "found no node-redis"]);
});

test("import and require give the same classes, in Node and in bundles", () => {
  write("required.cjs", 'exports.Redis = require("quorate/node").Redis; exports.Decoder = require("quorate").Decoder;');
  write(
    "both.mjs",
    `import { Decoder } from "quorate"; import { Redis } from "quorate/node"; import required from "./required.cjs";
    console.log(Redis === required.Redis && Decoder === required.Decoder);`,
  );
  assert.equal(run("--no-warnings", "both.mjs"), "true\n");
  const { buildSync } = createRequire(TOOLS)("esbuild");
  for (const conditions of [undefined, ["production"]]) {
    buildSync({
      absWorkingDir: project,
      entryPoints: ["both.mjs"],
      outfile: "bundle.cjs",
      bundle: true,
      platform: "node",
      conditions,
    });
    assert.equal(run("bundle.cjs"), "true\n");
  }
});

test("TypeScript compiles to CommonJS, with the same types as for an import", () => {
  write(
    "typed.cts",
    `import type { Redis } from "quorate/node";
    import slot from "quorate/compat/cluster-key-slot";
    import { keySlot } from "quorate/slots";
    export const close = (redis: Redis) => redis.close();
    // @ts-expect-error
    const wrong: string = keySlot("foo");
    console.log(slot("foo"), wrong);`,
  );
  write(
    "mixed.mts",
    'import type { Redis } from "quorate/node"; import { close } from "./typed.cjs"; (redis: Redis) => close(redis);',
  );
  run(
    join(TOOLS, "typescript/bin/tsc"),
    "--strict",
    "--module",
    "node16",
    "--target",
    "es2022",
    "typed.cts",
    "mixed.mts",
  );
  for (const flag of ["--no-warnings", "--no-experimental-require-module"])
    assert.equal(run(flag, "typed.cjs"), "12182 12182\n");
});
