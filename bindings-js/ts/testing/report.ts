/** A run, told for the message of a test that failed. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { env } from "node:process";
import { deflateRawSync } from "node:zlib";
import type { World } from "../sim/world.js";

/** The longest script that Quorum Lab takes from a link. */
const LINKED = 200_000;

export function report(world: World): string {
  const script = world.toScript();
  const path = join(mkdtempSync(join(tmpdir(), "quorate-")), "run.txt");
  writeFileSync(path, script);
  const lines = [`${world.guestReport()}script: ${path}`];
  if (script.length <= LINKED) lines.push(`watch it: ${env["QUORATE_LAB"] ?? "http://127.0.0.1:4173/"}#run=${deflateRawSync(script).toString("base64url")}`);
  return lines.join("\n");
}
