/** Opens the Lab at an address, waits for an election, breaks a rule, and returns the page. */
export async function firstVisit(browser, url) {
  const page = await browser.open({ url, hash: "", ready: false });
  await page.locator('.headline h2:has-text("leads. It needs 3 of 5")').waitFor({ timeout: 120_000 });
  await page.locator("quorum-lab").evaluate((lab) => lab.load("raft\nbroken forget-vote"));
  await page.locator("p.broken").waitFor({ timeout: 120_000 });
  return page;
}
