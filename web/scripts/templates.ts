/** The templates that the page offers. */

import { readdirSync } from "node:fs";

/** The runs of these last for whole days, which is too slow for a slider. */
const TOO_LARGE = ["launch.toml"];

/** The names of their files in `directory`, in the order of the menu. */
export function pageTemplates(directory: string): string[] {
  return readdirSync(directory).filter((file) => !TOO_LARGE.includes(file)).sort();
}
