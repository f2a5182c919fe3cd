/** Records the pictures of the page's two designs under a growing load as a GIF: `record PAGE.html OUT.gif`. */

import { writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import gifenc from "gifenc";
import type { Page } from "playwright-core";
import { PNG } from "pngjs";
import { launched } from "./chromium";

const USER_COUNTS = [60, 120, 200, 300, 400, 480, 560, 700];
const FRAMES_EACH = 9;
const FRAME_MS = 110;

/** The step of the time slider from one frame to the next. */
const STEP = 5;
const COLOR_COUNT = 31;

/** Only the pictures stay, each with its name and its verdict. */
const STYLE = `.finding, .figures, .queue .quiet { display: none !important; } .card { border: 0 !important; }
.card > header { flex-direction: column; align-items: center !important; } .card h2 { color: var(--own); }
.body { grid-template-columns: 22rem !important; justify-content: center; } .queue { font-size: 1rem; }
.stage { grid-template-columns: 24rem 24rem !important; }`;

async function frames(page: Page, userCount: number): Promise<PNG[]> {
  const users = page.getByRole("spinbutton", { name: "Users" });
  await users.fill(String(userCount));
  await users.blur();
  await page.locator('.screen[data-stage="current"]:not(:has(.picture[aria-busy="true"]))').waitFor({ timeout: 120_000 });
  const [left, right] = await Promise.all((await page.locator(".card").all()).map((card) => card.boundingBox()));
  if (!left || !right) throw new Error("the page does not have two designs");
  const all: PNG[] = [];
  for (let frame = 0; frame < FRAMES_EACH; frame += 1) {
    await page.getByRole("slider", { name: "Simulated time" }).fill(String(500 + STEP * frame));
    all.push(PNG.sync.read(await page.screenshot({ clip: { ...left, width: right.x + right.width - left.x } })));
  }
  return all;
}

/** A frame stores only the pixels that differ from the one before. */
function encoded(pictures: PNG[]): Uint8Array {
  const gif = gifenc.GIFEncoder();
  const palette = gifenc.quantize(Uint8Array.from(Buffer.concat(pictures.filter((_, frame) => frame % FRAMES_EACH === 0).map(({ data }) => data))), COLOR_COUNT);
  let before: Uint8Array | undefined;
  pictures.forEach(({ data, width, height }, frame) => {
    const pixels = gifenc.applyPalette(Uint8Array.from(data), palette);
    const changed = pixels.map((color, index) => (color === before?.[index] ? palette.length : color));
    const first = frame === 0 ? { palette: [...palette, [255, 255, 255]] } : {};
    gif.writeFrame(changed, width, height, { ...first, delay: FRAME_MS, transparent: true, transparentIndex: palette.length, dispose: 1 });
    before = pixels;
  });
  gif.finish();
  return gif.bytes();
}

const [source = "", target = ""] = process.argv.slice(2);
const browser = await launched();
try {
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 }, reducedMotion: "reduce" });
  await page.goto(pathToFileURL(source).href);
  await page.addStyleTag({ content: STYLE });
  const pictures: PNG[] = [];
  for (const userCount of USER_COUNTS) pictures.push(...(await frames(page, userCount)));
  writeFileSync(target, encoded(pictures));
} finally {
  await browser.close();
}
