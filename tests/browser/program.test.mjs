import assert from "node:assert/strict";
import { test } from "node:test";
import { findBrowser } from "./program.mjs";

test("Chrome is found on the PATH and among the applications of macOS", () => {
  for (const installed of ["/opt/bin/google-chrome", "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome"]) {
    assert.equal(
      findBrowser({ PATH: "/usr/bin:/opt/bin" }, (path) => path === installed),
      installed,
    );
  }
});

test("a browser that CHROMIUM names is never replaced by another", () => {
  const exists = (path) => path.startsWith("/usr/bin/");
  assert.equal(findBrowser({ PATH: "/usr/bin", CHROMIUM: "brave" }, exists), "/usr/bin/brave");
  assert.equal(findBrowser({ PATH: "/usr/bin", CHROMIUM: "/missing" }, exists), undefined);
});
