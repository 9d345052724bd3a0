/** Finds the packages of clients, and knows which versions are supported. */
import { readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { QuorateError } from "../error.js";

/** An installed package. Its name is that of its manifest, not of an alias. */
export interface Package {
  readonly root: string;
  readonly name: string;
  readonly version: string;
  readonly dependencies?: Record<string, string>;
}

/** The major versions that the live tests run. */
const MAJORS = new Map([
  ["ioredis", [4, 5, 6]],
  ["iovalkey", [0]],
  ["redis", [5, 6]],
  ["@redis/client", [5, 6]],
]);

/** Returns the main file of a package, as a program at `from` would load it. `from` is the path or URL of a file or folder. */
export function resolveMain(name: string, from: string): string {
  const path = String(from).startsWith("file:") ? fileURLToPath(from) : resolve(from);
  return createRequire(
    statSync(path, { throwIfNoEntry: false })?.isDirectory() ? join(path, "package.json") : path,
  ).resolve(name);
}

/** Returns the package that contains a file. */
export function packageOf(file: string): Package {
  for (let root = dirname(file); root !== dirname(root); root = dirname(root)) {
    // @redis/client has a copy of its manifest there.
    if (/[\\/]dist$/.test(root)) continue;
    const path = join(root, "package.json");
    const manifest =
      statSync(path, { throwIfNoEntry: false }) && (JSON.parse(readFileSync(path, "utf8")) as Partial<Package>);
    if (manifest?.name) return { version: "", ...manifest, name: manifest.name, root };
  }
  return { root: dirname(file), name: file, version: "" };
}

/** Returns whether a package is one of the clients, in any version. */
export function isClient({ name }: Package): boolean {
  return MAJORS.has(name);
}

/** Returns whether a package decodes with redis-parser. */
export function usesRedisParser({ dependencies }: Package): boolean {
  return dependencies?.["redis-parser"] !== undefined;
}

/** Returns the error for a client of an unsupported version, or `undefined`. */
export function versionError({ name, version, root }: Package): QuorateError | undefined {
  const majors = MAJORS.get(name);
  if (majors === undefined || majors.includes(parseInt(version))) return undefined;
  return noSuchParser(
    `${name} ${version} is not supported and keeps its own parser; the supported major versions are ${majors.join(", ")} (${root})`,
  );
}

/** Returns an error that says that a package lacks the parser to replace. Its code is that of a missing package. */
export function noSuchParser(message: string): QuorateError {
  return new QuorateError("MODULE_NOT_FOUND", message);
}
