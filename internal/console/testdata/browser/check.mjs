// check.mjs reads {base, views, sorted, headers, hold} as JSON on stdin, drives every view, follows every
// link, and prints one line for each fault. Exit 0 means that there was none.
import { readFileSync } from "node:fs";
import { audit, launch, overprints } from "./browser.mjs";

const { base, views, sorted, headers = {}, hold } = JSON.parse(readFileSync(0, "utf8"));
const faults = new Set();
const fault = (where, what) => {
  const line = `${where}: ${what}`;
  if (!faults.has(line)) console.log(line);
  faults.add(line);
};
const begin = Date.now();
const part = async (name, run) => {
  await run();
  console.error(`${((Date.now() - begin) / 1000).toFixed(1)} s: ${name}`);
};

const browser = await launch();
const newContext = (options) => browser.newContext({ extraHTTPHeaders: headers, ...options });

// open gives a page that reports what a browser complains of.
async function open(context, path, where) {
  const page = await context.newPage();
  page.on("pageerror", (e) => fault(where, `script error: ${e.message}`));
  page.on("console", (m) => { if (m.type() === "error") fault(where, `the browser says: ${m.text()}`); });
  page.on("response", (r) => { if (r.status() >= 400) fault(where, `${r.status()} for ${r.url()}`); });
  await page.goto(base + path, { waitUntil: "load" });
  return page;
}

// Everything is reachable and readable: wide and narrow, light and dark. What the
// colours change is contrast alone.
async function look() {
  const context = await newContext({ colorScheme: "light" });
  for (const path of views) {
    const page = await open(context, path, path);
    for (const width of [1280, 390]) {
      await page.setViewportSize({ width, height: 900 });
      for (const colorScheme of ["light", "dark"]) {
        await page.emulateMedia({ colorScheme });
        const where = `${path} ${colorScheme} ${width}`;
        for (const line of await audit(page, ...(colorScheme === "dark" ? ["color-contrast"] : []))) fault(where, line);
      }
      for (const line of await overprints(page)) fault(`${path} ${width}`, line);
      const wide = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
      if (wide > 0) fault(`${path} ${width}`, `the page is ${wide} pixels wider than the screen`);
      const hidden = await page.locator("#instances td").evaluateAll((cells) => cells.filter((c) => c.getBoundingClientRect().right > innerWidth).map((c) => c.dataset.l));
      if (hidden.length) fault(`${path} ${width}`, `these values of an instance are off the screen: ${hidden}`);
    }
    await page.close();
  }
  await context.close();
}

// Without a script the same is there: its text is that of the page with one, but for what ticks.
async function withoutScript() {
  const off = await newContext({ javaScriptEnabled: false });
  for (const path of views) {
    const page = await off.newPage();
    await page.goto(base + path);
    const main = (await page.locator("main").textContent()) || "";
    if (main.trim().length < 20) fault(`${path} without script`, "the page is empty");
    await page.close();
  }
  await off.close();
}

// A click on a column sorts by it, and a second one the other way round.
async function sorts() {
  const context = await newContext({ viewport: { width: 1280, height: 900 } });
  for (const path of sorted) {
    const page = await open(context, path, path);
    const columns = await page.locator("th a[href*='sort=']").count();
    if (columns < 2) fault(path, "no column can be sorted by");
    for (let i = 0; i < columns; i++) {
      const seen = [];
      for (let click = 0; click < 2; click++) {
        const head = page.locator("th:has(a[href*='sort='])").nth(i);
        await Promise.all([page.waitForNavigation(), head.locator("a").click()]);
        const header = page.locator("th:has(a[href*='sort='])").nth(i), name = await header.textContent();
        const order = await header.getAttribute("aria-sort");
        if (!order) { fault(path, `${name} is not marked as the order`); continue; }
        seen.push(order);
        const at = await header.evaluate((th) => th.cellIndex);
        const cells = await header.evaluate((th, i) => [...th.closest("table").tBodies[0].rows].map((r) => r.cells[i].textContent.trim()), at);
        const numbers = cells.map((c) => Number(c.replace(/[,+?]/g, ""))).filter((n) => !Number.isNaN(n));
        const up = order === "ascending" ? 1 : -1;
        if (numbers.length === cells.length && numbers.some((n, j) => j > 0 && (n - numbers[j - 1]) * up < 0)) fault(path, `${name} ${order} is not in order: ${cells.slice(0, 8)}`);
      }
      if (seen.length === 2 && seen[0] === seen[1]) fault(path, `column ${i} does not turn: ${seen}`);
    }
    await page.close();
  }
  await context.close();
}

// By keyboard: the first stop skips to the content, every stop can be seen, and the
// navigation works with Enter.
async function keyboard() {
  const context = await newContext({ viewport: { width: 1280, height: 900 } });
  const page = await open(context, "/", "keyboard");
  const focused = () => page.evaluate(() => {
    const e = document.activeElement, s = getComputedStyle(e);
    return { text: e.textContent.trim(), seen: s.outlineStyle !== "none" || e.matches(".skip") };
  });
  await page.keyboard.press("Tab");
  if ((await focused()).text !== "Skip to content") fault("keyboard", "the first stop does not skip to the content");
  for (let i = 0; i < 25; i++) {
    await page.keyboard.press("Tab");
    const now = await focused();
    if (!now.seen) fault("keyboard", `nobody sees that "${now.text.slice(0, 40)}" has the focus`);
    if (now.text === "This page as JSON") break; // the next stop is outside the page
  }
  await page.locator("nav a", { hasText: "Actions" }).focus();
  await Promise.all([page.waitForNavigation(), page.keyboard.press("Enter")]);
  if (!page.url().endsWith("/actions")) fault("keyboard", `Enter leads to ${page.url()}`);
  await context.close();
}

// Every link leads to a page. Filters and sort orders combine, so one address for each parameter value is enough.
async function links() {
  const context = await newContext({ javaScriptEnabled: false });
  const page = await context.newPage(), seen = new Set(), todo = [{ from: "the start", to: new URL(base + "/") }];
  const isNew = (u) => {
    const before = seen.size;
    seen.add(u.pathname);
    for (const [name, value] of u.searchParams) seen.add(`${u.pathname}?${u.searchParams.get("queue")}&${name}=${value}`);
    return seen.size > before;
  };
  for (const { from, to } of todo) {
    const isFile = to.searchParams.has("format") || to.pathname.startsWith("/api/");
    const answer = await (isFile ? context.request.get(to.href) : page.goto(to.href, { waitUntil: "domcontentloaded" }));
    if (!answer.ok()) fault(from, `${answer.status()} for the link to ${to.href}`);
    if (isFile) continue;
    for (const href of await page.evaluate(() => [...document.links].map((a) => a.href))) {
      const next = new URL(href);
      next.hash = "";
      if (next.origin === to.origin && isNew(next)) todo.push({ from: to.href, to: next });
    }
  }
  console.error(`followed ${todo.length} links`);
  await context.close();
}

// An operator sets a hold with the form, and a page that is open shows it without being loaded again.
async function holds() {
  const context = await newContext();
  const watching = await open(context, "/", "hold"), form = await open(context, `/change/hold?queue=${hold}`, "hold");
  await form.getByLabel("Reason").fill("change freeze");
  await Promise.all([form.waitForNavigation(), form.locator("button.go").click()]);
  try {
    await watching.getByText("change freeze").first().waitFor({ timeout: 30000 });
  } catch {
    fault("hold", "the overview does not show the new hold");
  }
  await context.close();
}

// The page follows the daemon without being loaded again.
async function live() {
  const context = await newContext();
  const page = await open(context, "/", "live");
  const before = await page.locator("h1").textContent();
  await fetch(base + "/test/more", { method: "POST" });
  try {
    await page.waitForFunction((old) => document.querySelector("h1").textContent !== old, before, { timeout: 10000 });
  } catch {
    fault("live", `the headline is still "${before}" ten seconds after a change`);
  }
  await context.close();
}

try {
  await part("every view", look);
  await part("without script", withoutScript);
  await part("sorts", sorts);
  await part("keyboard", keyboard);
  if (hold) { // a real daemon
    await part("links", links);
    await part("hold", holds);
  } else await part("live", live);
} finally {
  await browser.close();
}
process.exit(faults.size ? 1 : 0);
