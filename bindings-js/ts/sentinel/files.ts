/** Functions for a sentinel's configuration file and scripts. */
import { ArgumentError } from "../error.js";
import { type Data, call, checkText, packedArguments, shown } from "./call.js";
import { sentinelError } from "./error.js";
import { raw, toInbox } from "./wasm.js";

/** @internal */
export function checkLines(lines: Iterable<string>, name: string): string[] {
  if (typeof lines === "string") throw new ArgumentError(`${name} must be a list of strings, found a string`);
  const all = [...lines];
  for (const [at, line] of all.entries()) checkText(line, `${name}[${at}]`);
  return all;
}

/**
 * Returns the directives of a configuration file that a `Sentinel` does not apply, each as its words with the name in lower case.
 *
 * Apply them, or tell the user that you do not. Refuse to start if you ignore one that restricts access.
 *
 * @throws {LineError}
 */
export function driverDirectives(lines: Iterable<string>): string[][] {
  const length = toInbox(packedArguments(checkLines(lines, "lines"), "lines"));
  call(() => raw.sentinel_driver_directives(length), sentinelError);
  return shown(() => undefined);
}

/** Returns a configuration file with the lines of a `persist` in it. Comments and other directives stay. */
export function rewriteConfig(file: Iterable<string>, persisted: Iterable<string>): string[] {
  const old = checkLines(file, "file");
  const length = toInbox(packedArguments([...old, ...checkLines(persisted, "persisted")], "file"));
  return shown(() => {
    raw.sentinel_rewrite_config(length, old.length);
  });
}

/** Returns the paths that a command would set as scripts. Report each missing one with `Sentinel.scriptMissing` first. */
export function scriptPaths(argv: Iterable<Data>): string[] {
  const length = toInbox(packedArguments(argv, "argv"));
  return shown(() => {
    raw.sentinel_script_paths(length);
  });
}
