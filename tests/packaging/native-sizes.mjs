// Measures the native code of a release, for `cargo xtask dist --check`.
import { statSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { checkBudgets } from "./budgets.mjs";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

test("the client-only C library is within its budget", () => {
  const name = "libquorate-client.so";
  checkBudgets([{ name, bytes: statSync(`${ROOT}/dist/c/lib/${name}`).size, budget: 2_440_000 }]);
});
