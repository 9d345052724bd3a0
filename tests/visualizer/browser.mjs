// A page of the built visualizer in headless Chromium. Whatever it says on the console, or asks of anybody but its own server, is kept.
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import { findBrowser } from "../browser/program.mjs";

const { chromium } = createRequire(new URL("../../visualizer/package.json", import.meta.url))("playwright-core");
const TYPES = { ".html": "text/html; charset=utf-8", ".js": "text/javascript", ".wasm": "application/wasm", ".css": "text/css" };

/** Where the built visualizer is. */
export const DIST = process.env.QUORATE_DIST ?? fileURLToPath(new URL("../../dist", import.meta.url));

export class Browser {
  /** What pages said that they should not have, of all pages so far. */
  complaints = [];
  /** The requests so far, each with its file. */
  fetched = [];

  static async start() {
    const browser = new Browser();
    browser.server = createServer((request, response) => void browser.#serve(request, response));
    await new Promise((resolve) => browser.server.listen(0, "127.0.0.1", resolve));
    browser.url = `http://127.0.0.1:${browser.server.address().port}/`;
    browser.chromium = await chromium.launch({
      executablePath: findBrowser(),
      args: ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-dev-shm-usage"],
    });
    return browser;
  }

  /** Opens the page. `width` and the like are those of the screen; `touch` makes it that of a phone. */
  async open({ hash = "#view=raft", url = this.url, width = 1280, height = 800, colorScheme = "light", locale = "en", still = false, touch = false, ready = true } = {}) {
    const context = await this.chromium.newContext({ viewport: { width, height }, colorScheme, locale, reducedMotion: still ? "reduce" : "no-preference", hasTouch: touch, isMobile: touch });
    const page = await context.newPage();
    page.on("console", (message) => this.complaints.push(`${message.type()}: ${message.text()}`));
    page.on("pageerror", (error) => this.complaints.push(String(error)));
    page.on("request", (request) => {
      if (!/^(data|blob):/.test(request.url()) && !request.url().startsWith(url.replace(/[^/]*$/, ""))) this.complaints.push(`asks ${request.url()}`);
    });
    await page.goto(url + hash);
    if (!ready) return page;
    await page.waitForFunction(() => document.querySelector("quorum-lab").run);
    const language = await page.evaluate(() => document.querySelector("quorum-lab").lang);
    if (language !== locale) throw new Error(`the page speaks ${language}, and is to speak ${locale}`);
    return page;
  }

  async close() {
    await this.chromium.close();
    this.server.close();
  }

  async #serve(request, response) {
    const path = new URL(request.url, this.url).pathname;
    try {
      const file = `${DIST}/visualizer/site${path === "/" ? "/index.html" : path}`;
      const body = await readFile(file);
      this.fetched.push({ path, file });
      response.writeHead(200, { "content-type": TYPES[extname(path) || ".html"] });
      response.end(body);
    } catch {
      response.writeHead(404).end();
    }
  }
}
