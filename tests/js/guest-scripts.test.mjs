// Lua scripts on a simulated server. tests/python/test_guest_scripts_limits.py expects the same hash from native code.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { World } from "quorate/sim";

test("a Lua script gives the same state in WebAssembly as in native code", () => {
  const script = readFileSync(new URL("../corpus/lua/portable.lua", import.meta.url), "utf8");
  const world = World.fromScript("sentinel");
  const request = `*3\r\n$4\r\nEVAL\r\n$${script.length}\r\n${script}\r\n$1\r\n0\r\n`;
  world.write(world.connect("1"), new TextEncoder().encode(request));
  world.runFor(1_000_000);
  assert.equal(`-- hash ${world.stateHash()}`, script.split("\n")[0]);
});
