/** The answer: a row of tiles for each topology, and the sentences that the command prints. */

import { isDetail } from "../answer";
import { colorOf } from "../chart";
import type { Line, Manifest, Tile, TileRow } from "../data";
import { h, sentence } from "../dom";
import { labeledRow } from "../rows";

/** The tiles from this index on are about one load, and not about the ceiling. */
const AT_LOAD_INDEX = 3;

export function tileText({ value, remark }: Tile): HTMLElement[] {
  return [h("strong", {}, value), h("span", { class: "quiet" }, remark)];
}

function standing({ is_supported, load }: TileRow): HTMLElement {
  if (is_supported === null) return h("span", { class: "standing unknown" }, `? ${load}: undecided`);
  return h("span", { class: `standing ${is_supported ? "yes" : "no"}` }, is_supported ? `✓ ${load}: supported` : `✗ ${load}: not supported`);
}

function group(heading: HTMLElement, tiles: Tile[]): HTMLElement {
  const item = (tile: Tile) => h("div", {}, h("dt", {}, tile.label), h("dd", {}, ...tileText(tile)));
  return h("div", {}, heading, h("dl", {}, ...tiles.map(item)));
}

export function tileRows(rows: TileRow[], { resolved_scenario }: Manifest): HTMLElement[] {
  return rows.map((row, index) =>
    h(
      "div",
      { class: "tile-row", style: `border-left-color:${colorOf(resolved_scenario, row.topology, index)}` },
      group(h("h2", {}, row.topology), row.tiles.slice(0, AT_LOAD_INDEX)),
      group(standing(row), row.tiles.slice(AT_LOAD_INDEX)),
    ),
  );
}

/** The notes that the command leaves to `--verbose` stay folded. */
export function sentences(lines: Line[], hasTiles: boolean): HTMLElement {
  const paragraph = (line: Line) => labeledRow(line) ?? h("p", { class: isDetail(line) ? "answer detail" : "answer" }, ...sentence(line.text));
  const withOwner = (line: Line) => h("p", { class: "answer detail" }, line.topology && `${line.topology}: `, ...sentence(line.text));
  const shown = lines.filter((line) => !line.is_folded);
  const firstShared = shown.find((line) => line.row && line.topology === undefined);
  const paragraphs = shown.flatMap((line) => [line === firstShared && h("p", { class: "answer" }, "All topologies:"), paragraph(line)]);
  const notes = lines.filter((line) => line.is_folded);
  const folded = notes.length > 0 && h("details", {}, h("summary", {}, "More notes"), ...notes.map(withOwner));
  return h("div", { class: hasTiles ? "sentences" : "banner" }, ...paragraphs, folded);
}
