// Lints every file that `exempt.txt` does not list: `node xtask/lint/run.mjs eslint|clang-tidy [ROOT]`.
// Any warning gives exit status 1.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

import { filesToLint } from "./files.mjs";

const HERE = fileURLToPath(new URL(".", import.meta.url));
const PROJECT = resolve(HERE, "../..");

const LINTERS = new Map([
  ["eslint", { pattern: /\.([cm]?[jt]s|[jt]sx)$/, lint: eslint }],
  ["clang-tidy", { pattern: /\.(c|h|cc|cpp|hpp)$/, lint: clangTidy }],
]);

const [name, root = PROJECT, ...extra] = process.argv.slice(2);
const linter = LINTERS.get(name);
if (linter === undefined || extra.length > 0) {
  console.error("usage: node xtask/lint/run.mjs eslint|clang-tidy [ROOT]");
  process.exit(2);
}
const files = filesToLint(root, linter.pattern);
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
    const flags = ["-Wall", "-Wextra", "-pedantic", "-isystem", include, "-isystem", compat, "-idirafter", join(include, "quorate")];
    const failed = files.filter((file) => {
      const args = ["--quiet", `--config-file=${join(HERE, "clang-tidy.yml")}`, file, "--", ...flags, ...languageFlags(file)];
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
  const header = ["-Wno-unused-function", "-Wno-unused-variable", "-Wno-empty-translation-unit", "-Wno-pragma-once-outside-header"];
  return /\.h(pp)?$/.test(file) ? [...language, ...header] : language;
}
