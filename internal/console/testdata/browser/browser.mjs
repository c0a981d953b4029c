// Finds the browser and opens pages as people do.
import { readFileSync, existsSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, join } from "node:path";
import { chromium } from "playwright-core";

const names = ["chromium", "chromium-browser", "google-chrome"];

export function browserPath() {
  if (process.env.CHROMIUM) return process.env.CHROMIUM;
  for (const dir of (process.env.PATH || "").split(delimiter)) {
    for (const name of names) if (existsSync(join(dir, name))) return join(dir, name);
  }
  throw new Error("there is no Chromium on PATH; install Debian's package chromium, or name it in CHROMIUM");
}

export const launch = () =>
  chromium.launch({
    executablePath: browserPath(),
    args: ["--disable-gpu", "--disable-lcd-text", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"],
  });

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

// audit runs axe-core, or only some of its rules, and gives one line for each fault.
export async function audit(page, ...rules) {
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe);
  const found = await page.evaluate(
    (rules) => window.axe.run(document, { resultTypes: ["violations"], ...(rules.length ? { runOnly: rules } : {}) }), rules);
  return found.violations.flatMap((v) => v.nodes.map((n) => `${v.id}: ${v.help}: ${n.target.join(" ")} ${n.failureSummary.replace(/\s+/g, " ")}`));
}

// overprints gives one line for each element whose content is wider than it, and so runs into its neighbour or off the screen.
export const overprints = (page) => page.evaluate(() =>
  [...document.querySelectorAll("main :is(section, th, td, dt, dd, li, p, h1, h2)")]
    .filter((e) => e.clientWidth > 0 && e.scrollWidth > e.clientWidth + 1 && getComputedStyle(e).overflowX === "visible")
    .map((e) => `the content of a ${e.localName} is ${e.scrollWidth - e.clientWidth} pixels too wide: ${e.textContent.trim().slice(0, 40)}`));
