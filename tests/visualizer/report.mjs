// Opens logs in the Lab, and reads the report.
import assert from "node:assert/strict";

/** Returns the visible text of the report on files, given as `{name: content}`, once its simulations are checked. */
export async function report(page, files) {
  await page.getByRole("button", { name: "Paste", exact: true }).click();
  await page.locator("main.paste").waitFor();
  await page.locator(".wrong").waitFor({ state: "detached" });
  await page
    .getByLabel("Open logs")
    .setInputFiles(
      Object.entries(files).map(([name, content]) => ({ name, mimeType: "text/plain", buffer: Buffer.from(content) })),
    );
  return reportText(page);
}

export function reportText(page) {
  return page.locator("main.recorded[aria-busy=false], .wrong").innerText({ timeout: 120_000 });
}

/** Returns what happened in each incident. It stands below the cause, if the report gives one. */
export const headlines = (page) => page.locator(".incident hgroup > :last-child").allInnerTexts();

/** Returns the statements of the last incident under one heading: `shown`, `inferred`, `unknown` or `checks`. */
export const under = (page, heading) =>
  page.locator(".incident").last().locator(`.${heading}`).allInnerTexts().then(String);

/** Returns the headline at the end of the last incident's simulation, or undefined if the report offers none. */
export async function simulated(page) {
  const button = page.locator(".incident").last().getByRole("button", { name: "Simulate this" });
  if ((await button.count()) === 0) return undefined;
  await button.click();
  await page.getByRole("button", { name: "Next" }).click();
  assert.ok(await page.locator("quorum-lab").evaluate(({ tour }) => tour.ok));
  await page.locator(".card small", { hasText: "2 of 2" }).waitFor();
  const headline = await page.locator(".headline h2").innerText();
  await page.getByRole("button", { name: "More", exact: true }).click();
  return headline;
}
