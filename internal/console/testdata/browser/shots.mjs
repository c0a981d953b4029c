// shots.mjs reads {base, headers, dir, shots: [{name, path, scheme, width, until}]} as JSON on stdin and writes PNG files.
// A picture shows a page from its top to the end of the element that until selects.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { launch } from "./browser.mjs";

const { base, headers, dir, shots } = JSON.parse(readFileSync(0, "utf8"));
const browser = await launch();
try {
  for (const { name, path, scheme, width, until } of shots) {
    const page = await browser.newPage({ colorScheme: scheme, viewport: { width, height: 800 }, extraHTTPHeaders: headers });
    await page.goto(base + path, { waitUntil: "load" });
    const end = await page.locator(until).first().boundingBox();
    await page.screenshot({ path: join(dir, name + ".png"), fullPage: true, clip: { x: 0, y: 0, width, height: Math.ceil(end.y + end.height) + 12 } });
    await page.close();
  }
} finally {
  await browser.close();
}
