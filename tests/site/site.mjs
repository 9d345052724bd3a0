// Serves the site that QUORATE_SITE names, below a path prefix, and opens its pages in Chromium.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { after, afterEach } from "node:test";
import { Browser, DIST } from "../visualizer/browser.mjs";

export const SITE = process.env.QUORATE_SITE ?? join(DIST, "site");
export const PHONE = { width: 375, height: 667 };

const vite = await import(createRequire(new URL("../../visualizer/package.json", import.meta.url)).resolve("vite"));
const server = await vite.preview({
  configFile: false,
  appType: "mpa",
  base: "/any/prefix/",
  build: { outDir: SITE },
  preview: { host: "127.0.0.1", port: 0 },
});
const browser = await Browser.start();
// Browsers ask the host for an icon if a page names none.
server.middlewares.stack.unshift({ route: "/favicon.ico", handle: (_request, response) => response.end() });

afterEach(async () => {
  await Promise.all(browser.chromium.contexts().map((context) => context.close()));
  // These include errors, missing files, and requests outside the prefix. Chromium warns about the way that rustdoc
  // preloads its fonts.
  const complaints = browser.complaints
    .splice(0)
    .filter((text) => !/^warning: .*rust\/static\.files.*woff2/.test(text));
  assert.deepEqual(complaints, []);
});
after(() => Promise.all([browser.close(), server.close()]));

/** @type {string} */
export const ROOT = server.resolvedUrls.local[0];

/** The paths of all HTML files. */
export const PAGES = readdirSync(SITE, { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".html"));

/** @param {string} path */
export const read = (path) => readFileSync(join(SITE, path), "utf8");

/** The pages that mdBook writes. */
export const BOOK = PAGES.filter((path) => !/^(api|lab)\//.test(path));
export const WITH_LABS = BOOK.filter((path) => read(path).includes("<quorum-lab "));

/**
 * @param {string} path
 * @param {{ width?: number, height?: number, colorScheme?: string }} screen
 */
export const open = (path, screen = {}) => browser.open({ ...screen, url: ROOT, hash: path, ready: false });
