// Measures the native code of a release, for `cargo xtask dist --check`. It needs binutils.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { statSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { checkBudgets } from "./budgets.mjs";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** The budgets for machine code, in bytes. The time of every build follows these sizes. */
const CRATES = [
  { name: "the core", target: "quorate", budget: 4_830_000 },
  { name: "the simulator", target: "quorate_simulator", budget: 3_130_000 },
  { name: "the Python binding", target: "_quorate", budget: 3_390_000 },
];

function output(program, words) {
  return execFileSync(program, words, { cwd: ROOT, encoding: "utf8", maxBuffer: 1 << 28 });
}

/** Compiles the crates as `pip install` does, but does not link them. Returns cargo's record of each. */
function compile() {
  const words = "rustc --package quorate-python --lib --crate-type rlib --profile source --message-format json";
  const messages = output("cargo", words.split(" ")).trim().split("\n");
  return messages.map((line) => JSON.parse(line)).filter(({ reason }) => reason === "compiler-artifact");
}

function machineCode(archive) {
  const sections = [...output("size", ["-A", archive]).matchAll(/^\.text\S* +(\d+)/gm)];
  assert.ok(sections.length > 0, `${archive} has no machine code`);
  return sections.reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}

test("the generated code of each large crate is within its budget", () => {
  const artifacts = compile();
  const measure = ({ name, target, budget }) => {
    const { filenames } = artifacts.find((artifact) => artifact.target.name === target);
    const bytes = machineCode(filenames.find((file) => file.endsWith(".rlib")));
    return { name: `generated code of ${name}`, bytes, budget };
  };
  checkBudgets(CRATES.map(measure));
});

test("the client-only C library is within its budget", () => {
  const name = "libquorate-client.so";
  checkBudgets([{ name, bytes: statSync(`${ROOT}/dist/c/lib/${name}`).size, budget: 1_960_000 }]);
});
