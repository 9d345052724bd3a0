/** A run, told for the message of a test that failed. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { env } from "node:process";
import { raw, toInbox } from "../sim/wasm.js";
import { type World, shown } from "../sim/world.js";

/** All reports of a world name one file, which has its latest script. */
const scripts = new WeakMap<object, string>();

export function report(world: World): string {
  const path = scripts.get(world) ?? join(mkdtempSync(join(tmpdir(), "quorate-")), "run.txt");
  scripts.set(world, path);
  writeFileSync(path, world.toScript());
  const lab = env["QUORATE_LAB"];
  return shown(() => raw.linked_report(world.raw, toInbox(lab === undefined ? path : `${path}\0${lab}`)));
}
