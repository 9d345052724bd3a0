// Finds the browser for the tests. Run as a program, it fails if there is none.
import { existsSync } from "node:fs";
import { delimiter, resolve } from "node:path";

const NAMES = [
  // It draws no browser window around each page, so it takes less CPU time.
  "chromium-headless-shell",
  "chromium",
  "chromium-browser",
  "google-chrome",
  "google-chrome-stable",
  "/Applications/Chromium.app/Contents/MacOS/Chromium",
  "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
];

/** Returns the path of the program that `CHROMIUM` names, or else of an installed Chromium or Chrome. */
export function findBrowser({ CHROMIUM, PATH = "" } = process.env, exists = existsSync) {
  const paths = (name) => (name.includes("/") ? [name] : PATH.split(delimiter).map((folder) => resolve(folder, name)));
  return (CHROMIUM ? [CHROMIUM] : NAMES).flatMap(paths).find((path) => exists(path));
}

if (process.argv[1] === import.meta.filename && !findBrowser()) process.exit(1);
