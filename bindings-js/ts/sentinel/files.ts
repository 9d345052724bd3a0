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
 * {@core sentinel::driver_directives}
 *
 * @throws {LineError}
 */
export function driverDirectives(lines: Iterable<string>): string[][] {
  const length = toInbox(packedArguments(checkLines(lines, "lines"), "lines"));
  call(() => raw.sentinel_driver_directives(length), sentinelError);
  return shown(() => undefined);
}

/** {@core sentinel::rewrite_config} */
export function rewriteConfig(file: Iterable<string>, persisted: Iterable<string>): string[] {
  const old = checkLines(file, "file");
  const length = toInbox(packedArguments([...old, ...checkLines(persisted, "persisted")], "file"));
  return shown(() => {
    raw.sentinel_rewrite_config(length, old.length);
  });
}

/** {@core sentinel::script_paths} Use `Sentinel.scriptMissing` for that. */
export function scriptPaths(argv: Iterable<Data>): string[] {
  const length = toInbox(packedArguments(argv, "argv"));
  return shown(() => {
    raw.sentinel_script_paths(length);
  });
}
