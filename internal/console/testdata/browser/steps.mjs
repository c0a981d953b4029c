// steps.mjs calls one exported function of a test's file with the tools below. The test describes its site as JSON on stdin.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { audit, launch, overprints } from "./browser.mjs";

const spec = JSON.parse(readFileSync(0, "utf8"));
const patience = 60000;
const browser = await launch();
// The browser does not know the CA that init has made.
const context = await browser.newContext({ ignoreHTTPSErrors: true, httpCredentials: { username: "admin", password: spec.password }, viewport: { width: 1280, height: 900 } });
context.setDefaultTimeout(patience);
const scriptErrors = [];
context.on("weberror", (e) => scriptErrors.push(e.error().message));

const text = async (page, selector = "body") => (await page.locator(selector).allInnerTexts()).join(" ").replace(/\s+/g, " ");
// eventually repeats a check until it throws no error.
async function eventually(check) {
  for (const end = Date.now() + patience; ; await pause(200)) {
    try {
      return await check();
    } catch (e) {
      if (Date.now() > end) throw e;
    }
  }
}

const tools = {
  assert, text, eventually,
  // open loads a page of a member's console as the operator admin.
  async open(qmgr, path) {
    const page = await context.newPage();
    await page.goto(spec.consoles[qmgr] + path);
    return page;
  },
  // sees waits until the text of the page, or of one part, matches. It does not reload the page.
  sees: (page, pattern, selector) => eventually(async () => assert.match(await text(page, selector), pattern)),
  // lacks checks once that the text does not match.
  lacks: async (page, pattern, selector) => assert.doesNotMatch(await text(page, selector), pattern),
  // run runs a shell command in the test's folder, and returns its output.
  run: (command) => execFileSync("sh", ["-c", command], { cwd: spec.work, env: spec.env, encoding: "utf8", timeout: patience }),
  // kill sends a signal to a process that the test has started.
  kill: (name, signal = "SIGKILL") => process.kill(spec.pids[name], signal),
  // look checks the layout and the accessibility on a phone and on a desktop, and takes pictures if the test asks for them.
  async look(page, name) {
    for (const width of [390, 1280]) {
      await page.setViewportSize({ width, height: 900 });
      if (spec.shots) await page.screenshot({ path: join(spec.shots, `${name}-${width}.png`), fullPage: true });
      assert.deepEqual([...await audit(page), ...await overprints(page)], [], `${name} at ${width} pixels`);
    }
  },
};

try {
  await (await import(spec.file))[spec.function || "default"](tools);
  assert.deepEqual(scriptErrors, []);
} finally {
  await browser.close();
}
