// site.mjs reads {dir, pages: [{name, url, has, lacks}]} as JSON on stdin, and checks each page at the widths of a
// desktop and of a phone. It prints one line for each fault. With dir it also writes pictures.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { audit, launch } from "./browser.mjs";

const { dir, pages } = JSON.parse(readFileSync(0, "utf8"));
const height = 800;
let faults = 0;

// The table goes on refreshing after a click on a reason, which stays open and keeps the focus.
async function refreshesAroundReason(page, name) {
  await page.locator("#site summary").first().click();
  const before = await page.locator("#site caption").textContent();
  await page.waitForFunction((old) => document.querySelector("#site caption").textContent !== old, before, { timeout: 30000 });
  if (await page.evaluate(() => document.activeElement.matches("#site details[open] > summary"))) return;
  faults++;
  console.log(`${name}: a refresh closes a reason, or takes its focus`);
}

const browser = await launch();
try {
  const page = await browser.newPage();
  for (const { name, url, has, lacks } of pages) {
    await page.goto(url, { waitUntil: "load" });
    for (const width of [1200, 390]) {
      const fault = (what) => { faults++; console.log(`${name} ${width}: ${what}`); };
      await page.setViewportSize({ width, height });
      for (const line of await audit(page)) fault(line);
      const text = (await page.locator("main").innerText()).replace(/\s+/g, "");
      const shows = (words) => text.includes(words.replace(/\s+/g, ""));
      for (const words of has) if (!shows(words)) fault(`"${words}" is not visible`);
      for (const words of lacks ?? []) if (shows(words)) fault(`"${words}" is visible`);
      const cut = await page.locator("#site td, #site li > *, #headline dd").evaluateAll(
        (cells) => cells.filter((c) => c.getBoundingClientRect().right > innerWidth || c.scrollWidth > c.clientWidth + 1).map((c) => c.textContent));
      if (cut.length) fault(`these values do not fit: ${cut}`);
      const first = await page.locator("#site tbody th, .ops a").first().boundingBox();
      if (first.y + first.height > height) fault("the worst queue, or the first button, is below the first screen");
      if (dir) await page.screenshot({ path: join(dir, `${name}-${width}.png`), fullPage: true });
    }
    if (await page.locator("#site summary").count()) await refreshesAroundReason(page, name);
  }
} finally {
  await browser.close();
}
process.exit(faults ? 1 : 0);
