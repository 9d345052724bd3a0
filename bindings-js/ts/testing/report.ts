/** A run, told for the message of a test that failed. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { env } from "node:process";
import { raw, toInbox } from "../sim/wasm.js";
import { type World, shown } from "../sim/world.js";

export function report(world: World): string {
  const path = join(mkdtempSync(join(tmpdir(), "quorate-")), "run.txt");
  writeFileSync(path, world.toScript());
  const lab = env["QUORATE_LAB"];
  return shown(() => raw.linked_report(world.raw, toInbox(lab === undefined ? path : `${path}\0${lab}`)));
}
