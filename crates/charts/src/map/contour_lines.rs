//! Draws and labels the contour lines of one heat map panel.

use crate::canvas::placement::Obstacles;
use crate::canvas::scene::{Anchor, Ink, Position, Scene, Text};
use crate::canvas::theme::{TITLE, WHITE};
use crate::description::{MapChart, Scale};
use crate::map::cells::PlacedCells;
use crate::map::contour::Grid;
use crate::values::quantity::format_value;

const LINE_PX: f64 = 2.0;
/// The width of the white outline that keeps a line visible on dark cells.
const RIM_PX: f64 = 1.6;
const TEXT_PX: f64 = 13.0;
/// A contour shorter than this is labeled only if it is the longest at its level.
const LABELED_PX_MIN: f64 = 180.0;
/// Candidate label positions as fractions of a contour's length, in order of preference.
const LABEL_POSITIONS: [f64; 9] = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.12, 0.88];
/// A label is skipped at this placement cost, which means that it is clipped or covers another label. The color bar
/// shows the levels too.
const COST_MAX: f64 = 900.0;

/// Draws the contours of all levels, then their labels.
pub(crate) fn draw(scene: &mut Scene, chart: &MapChart, cells: &PlacedCells<'_>, scale: Scale) {
    let along = |value: f64| if scale == Scale::Log { libm::log10(value) } else { value };
    let values: Vec<Option<f64>> =
        cells.panel.cells.iter().map(|cell| cell.value_drawn().map(along)).collect();
    let grid = Grid { columns: chart.xs.len(), values: &values };
    let is_drawn = |level: &&f64| scale == Scale::Linear || **level > 0.0;
    let mut lines: Vec<(f64, Vec<Position>)> = Vec::new();
    for level in chart.levels.iter().filter(is_drawn) {
        let spots = |line: Vec<(f64, f64)>| {
            line.into_iter().map(|(column, row)| to_pixels(cells, column, row)).collect()
        };
        lines.extend(grid.lines(along(*level)).into_iter().map(|line| (*level, spots(line))));
    }
    let mut obstacles = Obstacles::default();
    for (_, line) in &lines {
        scene.path(line.clone(), Ink::translucent(WHITE, 0.85), LINE_PX + 2.0 * RIM_PX);
        obstacles.add_line(line);
    }
    for (_, line) in &lines {
        scene.path(line.clone(), Ink::solid(TITLE), LINE_PX);
    }
    for (index, (level, line)) in lines.iter().enumerate() {
        let of_level = lines.iter().enumerate().filter(|(_, (other, _))| other == level);
        let longest = of_level.max_by(|one, other| length_px(&one.1.1).total_cmp(&length_px(&other.1.1)));
        let is_longest = longest.is_some_and(|(longest_index, _)| longest_index == index);
        if is_longest || length_px(line) >= LABELED_PX_MIN {
            let text = format_value(*level, &chart.value.unit);
            let text_at = |fraction: &f64| {
                let at = along_line(line, *fraction).moved(0.0, 0.36 * TEXT_PX);
                Text::new(&*text, at, TEXT_PX, TITLE).semibold().anchored(Anchor::Middle)
            };
            let candidates = LABEL_POSITIONS.iter().map(text_at).collect();
            let best = obstacles.cheapest(candidates, &cells.plot.grown(-2.0));
            if let Some((_, label)) = best.filter(|(cost, _)| *cost < COST_MAX) {
                obstacles.add_text(&label);
                scene.text_on_white(label);
            }
        }
    }
}

/// Converts fractional grid coordinates to pixels.
fn to_pixels(cells: &PlacedCells<'_>, column: f64, row: f64) -> Position {
    Position::new(
        cells.x_px(between(&cells.columns.centers, column)),
        cells.y_px(between(&cells.rows.centers, row)),
    )
}

/// Converts a fractional row or column index to a position on the axis, by interpolating between cell centers.
fn between(centers: &[f64], fractional_index: f64) -> f64 {
    // The index is between 0 and the last row or column, so the cast is exact.
    let index = libm::floor(fractional_index) as usize;
    let (from, to) = (centers[index], centers[(index + 1).min(centers.len() - 1)]);
    from + (to - from) * (fractional_index - index as f64)
}

fn length_px(line: &[Position]) -> f64 {
    line.windows(2).map(|pair| distance(pair[0], pair[1])).sum()
}

fn distance(from: Position, to: Position) -> f64 {
    libm::sqrt((to.x - from.x) * (to.x - from.x) + (to.y - from.y) * (to.y - from.y))
}

/// Returns the point at `fraction` of the line's length.
fn along_line(line: &[Position], fraction: f64) -> Position {
    let mut remaining_px = fraction * length_px(line);
    for pair in line.windows(2) {
        let length_px = distance(pair[0], pair[1]);
        if remaining_px <= length_px && length_px > 0.0 {
            let fraction = remaining_px / length_px;
            return pair[0].moved((pair[1].x - pair[0].x) * fraction, (pair[1].y - pair[0].y) * fraction);
        }
        remaining_px -= length_px;
    }
    line[line.len() - 1]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn along_line_measures_by_arc_length() {
        let line = [Position::new(0.0, 0.0), Position::new(10.0, 0.0), Position::new(10.0, 30.0)];
        assert_eq!(along_line(&line, 0.5), Position::new(10.0, 10.0));
        assert_eq!(along_line(&line, 1.0), Position::new(10.0, 30.0));
    }

    #[test]
    fn fractional_index_is_interpolated_between_centers() {
        assert_eq!(between(&[0.1, 0.5, 0.9], 1.25), 0.6);
        assert_eq!(between(&[0.1, 0.5, 0.9], 2.0), 0.9);
    }
}
