/** Times the same changes of the form in two pages, in turn: `time BASELINE.html PAGE.html`. */

import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { launched } from "./chromium";

/** One change of each number that both pages have, from the state with which they open: its label, and its new value. */
const CHANGES: [RegExp, number][] = [
  [/^Users/, 800], [/pause/i, 40], [/^Model calls per request/, 6], [/^Seconds per call/, 5], [/^Hub processes/, 2], [/^Database cores/, 2], [/calls\/min/, 3000],
];

const browser = await launched();
const session = await browser.newBrowserCDPSession();

/** The CPU time of all processes of the browser so far. */
async function cpuS(): Promise<number> {
  return (await session.send("SystemInfo.getProcessInfo")).processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
}

/** Waits until the page simulates nothing. */
async function rest(page: Page): Promise<void> {
  for (let before = -1, now = await cpuS(); now - before > 0.03; before = now, now = await cpuS()) await page.waitForTimeout(400);
}

/** The CPU time until the ceilings are confirmed, and until the page rests. */
async function change(page: Page, [name, value]: [RegExp, number]): Promise<[number, number]> {
  const box = page.getByRole("spinbutton", { name }).first();
  await box.fill(String(value));
  const beganS = await cpuS();
  await box.evaluate((input) => new Promise<void>((resolve) => {
    const screen = document.querySelector(".screen") as HTMLElement;
    new MutationObserver(() => screen.dataset["stage"] !== "running" && resolve()).observe(screen, { attributeFilter: ["data-stage"] });
    input.blur();
  }));
  const confirmedS = await cpuS();
  await rest(page);
  return [confirmedS - beganS, (await cpuS()) - beganS];
}

/** The milliseconds from each move of each slider until the next picture is painted. */
function moveTimesMs(page: Page): Promise<number[]> {
  return page.evaluate(async () => {
    const times = [];
    for (const slider of document.querySelectorAll<HTMLInputElement>(".form input[type=range]")) {
      for (const fraction of [0.2, 0.4, 0.6, 0.8]) {
        const began = performance.now();
        slider.value = String(Math.round(fraction * Number(slider.max)));
        slider.dispatchEvent(new Event("input"));
        await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
        times.push(performance.now() - began);
      }
    }
    return times;
  });
}

const totals = [[0, 0], [0, 0]];
const movesMs: number[] = [];
for (const one of CHANGES) {
  const confirmedS = [];
  for (const [index, file] of process.argv.slice(2, 4).entries()) {
    const page = await browser.newPage({ viewport: { width: 1366, height: 768 }, reducedMotion: "reduce" });
    await page.goto(pathToFileURL(file).href);
    await rest(page);
    const timesS = await change(page, one);
    confirmedS.push(timesS[0].toFixed(2));
    totals[index] = timesS.map((timeS, column) => timeS + (totals[index]?.[column] ?? 0));
    if (index === 1) movesMs.push(...(await moveTimesMs(page)));
    await page.close();
  }
  console.log(`${one.join(" = ")}: ${confirmedS.join(" s, then ")} s`);
}
for (const [column, name] of ["until the ceilings are confirmed", "until the page rests"].entries()) {
  const [baselineS = NaN, ownS = NaN] = totals.map((own) => own[column]);
  console.log(`CPU time ${name}: ${ownS.toFixed(1)} s against ${baselineS.toFixed(1)} s, a ratio of ${(ownS / baselineS).toFixed(2)}`);
}
movesMs.sort((one, other) => one - other);
console.log(`An estimate after a move: ${movesMs[movesMs.length >> 1]?.toFixed(0)} ms in the median, and at most ${movesMs.at(-1)?.toFixed(0)} ms`);
await browser.close();
