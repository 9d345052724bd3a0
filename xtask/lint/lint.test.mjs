// Each linter fails on a bad new file, and only exempt or ignored files escape it.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { exemptPaths } from "./files.mjs";

const BAD_JS = "export const answer = undeclared;\n";
const BAD_TS = "export const answer: any = 42;\n";
const UNFORMATTED = "export const answer  =  'yes'\n";
const FORMATTED = 'export const answer = "yes";\n';
const BAD_C = "int read_null(void) {\n    int *pointer = 0;\n    return *pointer;\n}\n";

/** Returns a statement of `width` columns that Prettier can wrap. */
const lineOf = (width) => `${'console.log(1, "'.padEnd(width - 3, "x")}");\n`;

/** Runs a linter on a temporary project that consists of `files`. `texts` are their contents afterwards. */
function lint(linter, files) {
  const root = mkdtempSync(join(tmpdir(), "quorate-lint-test-"));
  try {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
    }
    const script = fileURLToPath(new URL("run.mjs", import.meta.url));
    const { status, stdout, stderr } = spawnSync(process.execPath, [script, linter, root], { encoding: "utf8" });
    const texts = Object.keys(files).map((path) => readFileSync(join(root, path), "utf8"));
    return { status, output: stdout + stderr, texts };
  } finally {
    rmSync(root, { recursive: true });
  }
}

for (const [linter, path, text, finding] of [
  ["eslint", "tests/js/new.test.mjs", BAD_JS, /no-undef/],
  ["eslint", "bindings-js/ts/commands/generated.ts", BAD_TS, /@typescript-eslint\/no-explicit-any/],
  ["eslint", ".new/folder/new.ts", BAD_TS, /@typescript-eslint\/no-explicit-any/],
  [
    "eslint",
    "only-a-warning.js",
    "// eslint-disable-next-line no-undef\nexport const answer = 42;\n",
    /warning +Unused/,
  ],
  ["prettier", "tests/js/new.test.mjs", UNFORMATTED, /new\.test\.mjs[^]*run\.mjs format/],
  ["prettier", ".new/folder/new.ts", UNFORMATTED, /new\.ts[^]*run\.mjs format/],
  ["prettier", "too-wide.js", lineOf(121), /too-wide\.js[^]*run\.mjs format/],
  ["prettier", "invalid.ts", "export const = ;\n", /SyntaxError/],
  ["clang-tidy", "tests/c/new.c", BAD_C, /clang-analyzer-core\.NullDereference/],
  ["clang-tidy", "new/folder/new.h", "#define TWICE(x) x * 2\nint twice(int x);\n", /bugprone-macro-parentheses/],
  ["clang-tidy", "only-a-warning.c", "int answer(int unused) { return 42; }\n", /clang-diagnostic-unused-parameter/],
]) {
  test(`${linter} fails on ${path}`, () => {
    const { status, output } = lint(linter, { [path]: text });
    assert.match(output, finding);
    assert.equal(status, 1);
  });
}

test("eslint accepts good files, and skips exempt and ignored ones", () => {
  const { status, output } = lint("eslint", {
    "good.mjs": "console.log(process.argv);\n",
    "good.ts": "export const answer: number = 42;\n",
    "bindings-js/ts/index.ts": BAD_TS,
    "built/.gitignore": "/output/\n",
    "built/output/bad.js": BAD_JS,
  });
  assert.equal(output, "eslint checked 2 files\n");
  assert.equal(status, 0);
});

test("prettier accepts formatted files, and skips exempt, generated and ignored ones", () => {
  const { status, output } = lint("prettier", {
    "good.mjs": lineOf(120),
    "template.ts": "export const view = html`<p>a</p><p>b</p>`;\n",
    "bindings-js/ts/commands/generated.ts": UNFORMATTED,
    "bindings-js/ts/index.ts": UNFORMATTED,
    "built/.gitignore": "/output/\n",
    "built/output/bad.js": UNFORMATTED,
  });
  assert.equal(output, "prettier checked 2 files\n");
  assert.equal(status, 0);
});

test("format rewrites a new file and leaves an exempt one unchanged", () => {
  const { status, texts } = lint("format", { "new.ts": UNFORMATTED, "bindings-js/ts/index.ts": UNFORMATTED });
  assert.deepEqual(texts, [FORMATTED, UNFORMATTED]);
  assert.equal(status, 0);
});

test("clang-tidy accepts good files, and skips exempt and generated ones", () => {
  const { status, output } = lint("clang-tidy", {
    "tests/c/good.c":
      '#include <quorate.h>\n#include <quorate/hiredis.h>\n#include "check.h"\nint main(void) { return TWICE(0); }\n',
    "tests/c/good.h": "#include <quorate.h>\nstatic inline int answer(void) { return QUORATE_OK; }\n",
    "tests/c/check.h": "#define TWICE(x) x * 2\n",
    "tests/c/api.c": BAD_C,
    "bindings-c/include/quorate/new.h": BAD_C,
  });
  assert.match(output, /^clang-tidy checked 2 files$/m);
  assert.equal(status, 0, output);
});

test("exempt.txt lists no deleted file, whose name a new file could take", () => {
  assert.deepEqual(
    exemptPaths().filter((path) => !existsSync(new URL(`../../${path}`, import.meta.url))),
    [],
  );
});
