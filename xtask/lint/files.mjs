// Finds the files to lint. It does not call git, so it also works in a source archive.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

import ignore from "ignore";

/**
 * Returns the entries of `exempt.txt`: paths from the project's root. A folder ends with a slash.
 * @returns {string[]}
 */
export function exemptPaths() {
  const lines = readFileSync(new URL("exempt.txt", import.meta.url), "utf8").split(/\r?\n/);
  return lines.filter((line) => line !== "" && !line.startsWith("#"));
}

/**
 * Returns the files below `root` that match `pattern` and are neither exempt nor named by a `.gitignore`.
 * @param {string} root
 * @param {RegExp} pattern
 * @returns {string[]} Sorted paths, relative to `root`.
 */
export function filesToLint(root, pattern) {
  const excluded = new Set([".git/", ...exemptPaths()]);
  return [...walk(root, "", excluded, [])].filter((path) => pattern.test(path)).sort();
}

/**
 * @param {string} root
 * @param {string} folder Empty, or a path from `root` that ends with a slash.
 * @param {Set<string>} excluded
 * @param {{ base: string, rules: import("ignore").Ignore }[]} inherited The `.gitignore` files of the parent folders.
 * @returns {Generator<string>}
 */
function* walk(root, folder, excluded, inherited) {
  const gitignore = join(root, folder, ".gitignore");
  const gitignores = existsSync(gitignore)
    ? [...inherited, { base: folder, rules: ignore().add(readFileSync(gitignore, "utf8")) }]
    : inherited;
  for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
    const path = folder + entry.name + (entry.isDirectory() ? "/" : "");
    if (excluded.has(path) || gitignores.some(({ base, rules }) => rules.ignores(path.slice(base.length)))) continue;
    if (entry.isDirectory()) yield* walk(root, path, excluded, gitignores);
    else if (entry.isFile()) yield path;
  }
}
