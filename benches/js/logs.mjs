// Measures how the Lab's time to open logs grows, from a usual size to ten times that, in headless Chromium.
import { Browser } from "../../tests/visualizer/browser.mjs";

const LINES = 20_000;
const RUNS = 3;

/** Returns a sentinel's log with one line a second, in which the master fails over again and again. */
function sentinelLog(count) {
  const master = "master mymaster 10.0.0.1 6379";
  const events = [
    `+sdown ${master}`,
    `+odown ${master} #quorum 2/2`,
    `+try-failover ${master}`,
    `+elected-leader ${master}`,
    "+switch-master mymaster 10.0.0.1 6379 10.0.0.2 6379",
    "an unknown line",
  ];
  const line = (_, second) => {
    const [, day, month, year, time] = new Date(Date.UTC(2026, 0, 1, 0, 0, second)).toUTCString().split(" ");
    return `1:X ${day} ${month} ${year} ${time}.000 # ${events[second % events.length]}\n`;
  };
  return Array.from({ length: count }, line).join("");
}

/** Returns the nanoseconds of script time that the page took to show the report. */
async function open(browser, count) {
  const page = await browser.open();
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable");
  const busy = async () =>
    (await session.send("Performance.getMetrics")).metrics.find(({ name }) => name === "TaskDuration").value;
  await page.evaluate(() => document.querySelector("quorum-lab").pause());
  const before = await busy();
  await page
    .getByLabel("Open logs")
    .setInputFiles({ name: "sentinel.log", mimeType: "text/plain", buffer: Buffer.from(sentinelLog(count)) });
  await page.locator("main.recorded").waitFor();
  const seconds = (await busy()) - before;
  await page.close();
  return seconds * 1e9;
}

/** Gives a line to `print`. */
export async function logGrowth(print) {
  const browser = await Browser.start();
  const [small, large] = [[], []];
  for (let run = 0; run < RUNS; run += 1) {
    small.push(await open(browser, LINES));
    large.push(await open(browser, 10 * LINES));
  }
  await browser.close();
  print(
    "growth",
    "Lab, log lines",
    "run",
    `a tenth: ${LINES.toLocaleString("en")}`,
    Math.min(...large),
    Math.min(...small),
  );
}
