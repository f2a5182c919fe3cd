/** Starts Chromium without its background traffic. */

import { type Browser, chromium } from "playwright-core";

export function launched(): Promise<Browser> {
  const quiet = ["gpu", "quic", "background-networking", "component-update", "sync"].map((what) => `--disable-${what}`);
  return chromium.launch({ executablePath: process.env["CHROMIUM"] ?? "/usr/bin/chromium", args: ["--no-sandbox", "--no-first-run", ...quiet] });
}
