// Size budgets. Most apply only to release builds, which are in dist/; QUORATE_DIST names the folder of any other build.
import assert from "node:assert/strict";

/** Test options that skip a test outside release builds. xtask lets a skip whose reason starts this way pass with CI=true. */
export const RELEASE_ONLY = {
  skip: process.env.QUORATE_DIST
    ? "release only: this build is not optimized for size; run `cargo xtask dist --check`"
    : false,
};

/** Prints every `{ name, bytes, budget }` in a line that `dist --check` shows, then fails if any is over its budget. */
export function checkBudgets(sizes) {
  assert.ok(sizes.length > 0, "nothing was measured");
  for (const { name, bytes, budget } of sizes) console.log(`SIZE ${name}: ${bytes} bytes, budget ${budget}`);
  assert.deepEqual(
    sizes.filter(({ bytes, budget }) => !(bytes < budget)),
    [],
  );
}
