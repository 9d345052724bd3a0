/** Installs the drop-ins in every copy of a client that Node loads, and warns wherever that fails. */
import { Module, createRequire } from "node:module";
import process, { cwd, emitWarning } from "node:process";
import { setTimeout } from "node:timers";
import { type Entry, usage } from "./active.js";
import { install as installDecoder } from "./node-redis.js";
import { type Package, packageOf, resolveMain, usesRedisParser, versionError } from "./packages.js";
import { Parser, install as installParser } from "./redis-parser.js";

/** For each entry: the file in which its clients create their parsers, and the packages that have it. */
const CLIENTS: Record<Entry, { file: RegExp; packages: string[]; description: string }> = {
  ioredis: {
    file: /[\\/]built[\\/]DataHandler\.js$/,
    packages: ["ioredis", "iovalkey"],
    description: "ioredis or iovalkey",
  },
  redis: { file: /[\\/]client[\\/]commands-queue\.js$/, packages: ["@redis/client"], description: "node-redis 5 or 6" },
};

/** How long a program may take to load its client before the drop-in is reported as unused. */
const UNUSED_AFTER_MS = 5000;

/** Installs the drop-ins in the clients of an entry: those that are loaded, and those that will be. */
export function installEverywhere(entry: Entry): void {
  const { cache, main } = createRequire(`${cwd()}/`);
  const isHooked = isWritable(cache);
  if (isHooked) installFrom(entry, cwd());
  else installInJest(entry, main?.filename ?? cwd());
  for (const [file, module] of Object.entries(cache)) {
    if (module?.loaded) visit(entry, file, "loaded");
  }
  if (!isHooked) return;
  // Node does not declare this method.
  const prototype = Module.prototype as Module & { load: (this: unknown, file: string) => unknown };
  const { load } = prototype;
  prototype.load = function (file) {
    visit(entry, file, "loading");
    return load.call(this, file);
  };
  warnIfUnused(entry);
}

/** Jest's module cache ignores writes. */
function isWritable(cache: NodeJS.Require["cache"]): boolean {
  const key = "quorate:probe";
  cache[key] = {} as NodeJS.Module;
  const isKept = key in cache;
  delete cache[key];
  return isKept;
}

/** Jest has no hook for the modules that it loads, so this covers the clients that the test file or the working directory would get. */
function installInJest(entry: Entry, testFile: string): void {
  const names = [...new Set([entry, ...CLIENTS[entry].packages])];
  const clients = [testFile, cwd()].flatMap((from) => names.flatMap((name) => installFrom(name, from) ?? []));
  const problem =
    clients.length === 0
      ? `found no ${CLIENTS[entry].description} from ${testFile}`
      : clients.map(versionError).find(Boolean)?.message;
  if (problem) emitWarning(`quorate/compat/${entry}: ${problem}`);
}

/** Covers runtimes that do not load modules through `Module.prototype.load`. Returns the client's package, if it is found. */
function installFrom(name: string, from: string): Package | undefined {
  try {
    const client = packageOf(resolveMain(name, from));
    if (!versionError(client)) (usesRedisParser(client) ? installSocketParser : installDecoder)(name, from);
    return client;
  } catch (error) {
    if ((error as { code?: string }).code !== "MODULE_NOT_FOUND") throw error;
    return undefined;
  }
}

/** Installs the drop-in if a file belongs to a client. */
function visit(entry: Entry, file: string, state: "loaded" | "loading"): void {
  if (!CLIENTS[entry].file.test(file)) return;
  const client = packageOf(file);
  if (!CLIENTS[entry].packages.includes(client.name)) return;
  usage.entries.add(entry);
  const problem = versionError(client)?.message ?? installIn(client, file, state);
  if (problem) emitWarning(`quorate/compat/${entry}: ${problem}`);
}

/** Returns why the drop-in cannot be installed, or `undefined` once it is. */
function installIn(client: Package, file: string, state: "loaded" | "loading"): string | undefined {
  if (!usesRedisParser(client)) return void installDecoder(client.root, file);
  const { cache, resolve } = createRequire(file);
  const parser = resolve("redis-parser");
  if (usage.classes.has(cache[parser]?.exports as object)) return undefined;
  if (state === "loaded")
    return `${client.name} was loaded before this import and keeps its own parser (${client.root})`;
  // Another package may have loaded the original, and keeps it.
  delete cache[parser];
  return void installSocketParser(client.root, file);
}

/** A parser for the chunks of a socket. They are never reused, so buffers can be views of them. */
class SocketParser extends Parser {
  static override buffers = "views" as const;
}

function installSocketParser(client: string, from: string): void {
  installParser(client, from);
  const { cache, resolve } = createRequire(resolveMain(client, from));
  usage.classes.add((cache[resolve("redis-parser")]!.exports = SocketParser));
}

function warnIfUnused(entry: Entry): void {
  let hasChecked = false;
  const check = (): void => {
    if (hasChecked || usage.entries.has(entry)) return;
    hasChecked = true;
    const warning = new Error(
      `quorate/compat/${entry} is not in use: Node has loaded no ${CLIENTS[entry].description} so far. If the client is bundled, mark it as external.`,
    );
    // `emitWarning` waits for the next tick, which never comes at exit.
    process.emit("warning", Object.assign(warning, { name: "Warning" }));
  };
  setTimeout(check, UNUSED_AFTER_MS).unref();
  process.once("exit", check);
}
