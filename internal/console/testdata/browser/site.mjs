// site.mjs reads {dir, pages: [{name, url, has, lacks, find}]} as JSON on stdin, and checks each page at the widths of a
// desktop and of a phone. It prints one line for each fault. With dir it also writes pictures.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { audit, launch, overprints } from "./browser.mjs";

const { dir, pages } = JSON.parse(readFileSync(0, "utf8"));
let faults = 0;

// A part goes on refreshing after a click on a fold, which stays open and keeps the focus.
async function refreshesAroundFold(page, name) {
  const summary = page.locator("#incidents summary, #queues summary").first();
  await summary.click();
  await page.waitForFunction((old) => !old.isConnected, await summary.elementHandle(), { timeout: 30000 });
  if (await page.evaluate(() => document.activeElement.matches("details[open] > summary"))) return;
  faults++;
  console.log(`${name}: a refresh closes a fold, or takes its focus`);
}

// A button copies its command, also without navigator.clipboard, as over plain http.
async function copies(page, name) {
  const command = await page.locator(".command code").first().textContent();
  const clipboard = await page.evaluateHandle(() => navigator.clipboard);
  for (const isSecure of [true, false]) {
    await clipboard.evaluate((c) => c.writeText(""));
    if (!isSecure) await page.evaluate(() => { Object.defineProperty(navigator, "clipboard", { value: undefined }); });
    await page.locator(".command .copy").first().click();
    const copied = await clipboard.evaluate((c) => c.readText());
    if (copied === command) continue;
    faults++;
    console.log(`${name}: the clipboard has "${copied}", want "${command}" (https: ${isSecure})`);
  }
}

// On a phone too, each count leads to its rows, a heading sorts all pages, and the search takes a pattern.
async function findsQueues(page, name, { deepest, pattern, matches }) {
  const expect = (what, got, want) => { if (got !== want) { faults++; console.log(`${name}: ${what} is ${got}, want ${want}`); } };
  const follow = (link) => Promise.all([page.waitForNavigation(), link.click()]);
  const rows = page.locator("#queues tbody th"), counts = page.locator("#queues .counts a");
  await follow(page.getByRole("link", { name: "Messages", exact: true }));
  expect("the deepest queue", await rows.first().textContent(), deepest);
  for (let i = 0; i < await counts.count(); i++) {
    const count = await counts.nth(i).textContent();
    await follow(counts.nth(i));
    expect(`the total of "${count}"`, parseInt(await page.locator("#queues caption").textContent()), parseInt(count));
    expect(`the number of rows of "${count}"`, await rows.count(), Math.min(parseInt(count), 50));
  }
  await page.getByRole("searchbox").fill(` ${pattern} `);
  await follow(page.getByRole("button", { name: "Find" }));
  expect(`the number of rows of ${pattern}`, await rows.count(), matches);
}

// Without colour, only its shape distinguishes a fault from a working instance.
const wrongTicks = (page) => page.evaluate(() => {
  const shape = (e) => getComputedStyle(e, "::before").clipPath, tick = document.querySelector(".st.good");
  return [...document.querySelectorAll(".st:not(.good, .done)")].filter((e) => tick && shape(e) === shape(tick)).map((e) => e.parentElement.textContent);
});

const browser = await launch();
try {
  const page = await browser.newPage({ permissions: ["clipboard-read", "clipboard-write"] });
  for (const { name, url, has, lacks, find } of pages) {
    await page.goto(url, { waitUntil: "load" });
    for (const [width, height] of [[1440, 900], [1200, 800], [390, 800]]) {
      const fault = (what) => { faults++; console.log(`${name} ${width}: ${what}`); };
      await page.setViewportSize({ width, height });
      for (const line of await audit(page)) fault(line);
      for (const line of await overprints(page)) fault(line);
      for (const words of await wrongTicks(page)) fault(`a fault has a tick: ${words}`);
      const text = (await page.locator("main").innerText()).replace(/\s+/g, "");
      const shows = (words) => text.includes(words.replace(/\s+/g, ""));
      for (const words of has) if (!shows(words)) fault(`"${words}" is not visible`);
      for (const words of lacks ?? []) if (shows(words)) fault(`"${words}" is visible`);
      const cut = await page.locator(":is(#site, #queues) :is(th, td), #queues li > *, dd, h2, .incident, .command, .lines li").evaluateAll(
        (cells) => cells.filter((c) => c.getBoundingClientRect().right > innerWidth || c.scrollWidth > c.clientWidth + 1).map((c) => c.textContent));
      if (cut.length) fault(`these values do not fit: ${cut}`);
      // One step finds and measures the element, because a refresh may replace it between two.
      const bottom = await page.evaluate(() => document.querySelector(".members > li, #queues tbody th > *, .ops a")?.getBoundingClientRect().bottom);
      if (bottom > height) fault("the first member, queue or button is below the first screen");
      const row = await page.evaluate(() => document.querySelector(".grid tbody tr")?.getBoundingClientRect().bottom);
      if (width === 1440 && row > height) fault("the grid is below the first screen");
      if (dir) await page.screenshot({ path: join(dir, `${name}-${width}.png`), fullPage: true });
    }
    if (await page.locator("#incidents summary, #queues summary").count()) await refreshesAroundFold(page, name);
    if (await page.locator(".command").count()) await copies(page, name);
    if (find) await findsQueues(page, name, find);
  }
} finally {
  await browser.close();
}
process.exit(faults ? 1 : 0);
