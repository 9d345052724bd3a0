// Lints every file that `exempt.txt` does not list: `node xtask/lint/run.mjs eslint|clang-tidy|prettier|format [ROOT]`.
// Any warning gives exit status 1. `prettier` only checks the formatting, and `format` rewrites the files.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

import { filesToLint } from "./files.mjs";

const HERE = fileURLToPath(new URL(".", import.meta.url));
const PROJECT = resolve(HERE, "../..");

const JS_OR_TS = /\.([cm]?[jt]s|[jt]sx)$/;
/** `cargo xtask gen` decides the layout of these files. ESLint still checks them. */
const GENERATED = ["bindings-js/ts/client/constants.ts", "bindings-js/ts/commands/generated.ts"];
const LINTERS = new Map([
  ["eslint", { pattern: JS_OR_TS, lint: eslint }],
  ["clang-tidy", { pattern: /\.(c|h|cc|cpp|hpp)$/, lint: clangTidy }],
  ["prettier", { pattern: JS_OR_TS, skip: GENERATED, lint: (root, files) => prettier(root, files, { write: false }) }],
  ["format", { pattern: JS_OR_TS, skip: GENERATED, lint: (root, files) => prettier(root, files, { write: true }) }],
]);

const [name, root = PROJECT, ...extra] = process.argv.slice(2);
const linter = LINTERS.get(name);
if (linter === undefined || extra.length > 0) {
  console.error("usage: node xtask/lint/run.mjs eslint|clang-tidy|prettier|format [ROOT]");
  process.exit(2);
}
const files = filesToLint(root, linter.pattern).filter((file) => !linter.skip?.includes(file));
const clean = await linter.lint(resolve(root), files);
console.log(`${name} checked ${files.length} files`);
process.exitCode = clean ? 0 : 1;

/**
 * @param {string} root
 * @param {string[]} files
 * @returns {Promise<boolean>} Whether there was no warning.
 */
async function eslint(root, files) {
  const { ESLint } = await import("eslint");
  const engine = new ESLint({ cwd: root, overrideConfigFile: join(HERE, "eslint.config.mjs"), passOnNoPatterns: true });
  const results = await engine.lintFiles(files);
  const formatter = await engine.loadFormatter("stylish");
  process.stdout.write(await formatter.format(results));
  return results.every((result) => result.messages.length === 0);
}

/**
 * @param {string} root
 * @param {string[]} files
 * @param {{ write: boolean }} options Whether to rewrite unformatted files instead of reporting them.
 * @returns {boolean} Whether all files are formatted afterwards.
 */
function prettier(root, files, { write }) {
  if (files.length === 0) return true;
  const script = join(HERE, "node_modules/prettier/bin/prettier.cjs");
  // Formatting the Lab's `html` and `css` templates would add whitespace to its text and bytes to its bundle.
  const style = ["--no-config", "--print-width=120", "--embedded-language-formatting=off"];
  const args = [script, ...style, "--log-level=warn", write ? "--write" : "--check"];
  const { status, error } = spawnSync(process.execPath, [...args, ...files], { cwd: root, stdio: "inherit" });
  if (error) throw error;
  if (status === 1) console.error("To format these files, run: node xtask/lint/run.mjs format");
  return status === 0;
}

/**
 * Each file is compiled alone, headers too. Warnings inside the files that it includes are not reported.
 * @param {string} root
 * @param {string[]} files
 * @returns {boolean} Whether there was no warning.
 */
function clangTidy(root, files) {
  // The drop-in headers are installed as <quorate/NAME.h>, beside the generated headers that they include.
  const compat = mkdtempSync(join(tmpdir(), "quorate-lint-"));
  try {
    symlinkSync(join(PROJECT, "bindings-c/compat"), join(compat, "quorate"));
    const include = join(PROJECT, "bindings-c/include");
    const flags = [
      "-Wall",
      "-Wextra",
      "-pedantic",
      "-isystem",
      include,
      "-isystem",
      compat,
      "-idirafter",
      join(include, "quorate"),
    ];
    const failed = files.filter((file) => {
      const args = [
        "--quiet",
        `--config-file=${join(HERE, "clang-tidy.yml")}`,
        file,
        "--",
        ...flags,
        ...languageFlags(file),
      ];
      const { status, error } = spawnSync("clang-tidy", args, { cwd: root, stdio: "inherit" });
      if (error) throw error;
      return status !== 0;
    });
    return failed.length === 0;
  } finally {
    rmSync(compat, { recursive: true });
  }
}

/**
 * @param {string} file
 * @returns {string[]}
 */
function languageFlags(file) {
  const language = /\.[ch]$/.test(file) ? ["-xc", "-std=gnu99"] : ["-xc++", "-std=c++17"];
  // A header's definitions are used by the files that include it.
  const header = [
    "-Wno-unused-function",
    "-Wno-unused-variable",
    "-Wno-empty-translation-unit",
    "-Wno-pragma-once-outside-header",
  ];
  return /\.h(pp)?$/.test(file) ? [...language, ...header] : language;
}
