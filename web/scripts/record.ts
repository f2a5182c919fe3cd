/** Records the first screen of the page with the form as a GIF: `record PAGE.html OUT.gif`. */

import { writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import gifenc from "gifenc";
import { chromium, type Page } from "playwright-core";
import { PNG } from "pngjs";

const FRAME_COUNT = 30;
const FRAME_MS = 130;
const LAST_FRAME_MS = 2500;
const COLOR_COUNT = 63;

/** Makes the designs differ only in their processes, at a load between their ceilings. */
async function fillForm(page: Page): Promise<void> {
  const second = page.getByRole("group", { name: "Design 2" });
  await second.getByLabel("Sharing").selectOption("none");
  for (const [box, value] of [[second.getByLabel("Hub processes"), "8"], [page.getByRole("spinbutton", { name: "Users" }), "1000"]] as const) {
    await box.fill(value);
    await box.blur();
  }
  for (const part of ['.screen[data-stage="current"]', '.stage[aria-busy="false"]', '.curve[aria-busy="false"]']) {
    await page.locator(part).waitFor({ timeout: 120_000 });
  }
}

/** Takes a picture at evenly spaced times of the animation. */
async function frames(page: Page): Promise<PNG[]> {
  const all: PNG[] = [];
  for (let frame = 1; frame <= FRAME_COUNT; frame += 1) {
    await page.getByRole("slider", { name: "Simulated time" }).fill(String(Math.round((1000 * frame) / FRAME_COUNT)));
    all.push(PNG.sync.read(await page.screenshot({ style: ":focus-visible { outline: none }" })));
  }
  return all;
}

/** A frame stores only the pixels that differ from the one before. */
function encoded(pictures: PNG[]): Uint8Array {
  const gif = gifenc.GIFEncoder();
  const palette = gifenc.quantize(Uint8Array.from(pictures.at(-1)?.data ?? []), COLOR_COUNT);
  let before: Uint8Array | undefined;
  pictures.forEach(({ data, width, height }, frame) => {
    const pixels = gifenc.applyPalette(Uint8Array.from(data), palette);
    const changed = pixels.map((color, index) => (color === before?.[index] ? palette.length : color));
    const delay = frame === pictures.length - 1 ? LAST_FRAME_MS : FRAME_MS;
    const first = frame === 0 ? { palette: [...palette, [255, 255, 255]] } : {};
    gif.writeFrame(changed, width, height, { ...first, delay, transparent: true, transparentIndex: palette.length, dispose: 1 });
    before = pixels;
  });
  gif.finish();
  return gif.bytes();
}

const [source = "", target = ""] = process.argv.slice(2);
const quiet = ["gpu", "quic", "background-networking", "component-update", "sync"].map((what) => `--disable-${what}`);
const browser = await chromium.launch({ executablePath: process.env["CHROMIUM"] ?? "/usr/bin/chromium", args: quiet });
try {
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 }, reducedMotion: "reduce" });
  await page.goto(pathToFileURL(source).href);
  await fillForm(page);
  writeFileSync(target, encoded(await frames(page)));
} finally {
  await browser.close();
}
