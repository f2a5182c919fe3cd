//! Gives lines that coincide different widths and strokes, so that all of them show. A line looks the same in every panel.

use crate::canvas::panel_frame::PanelFrame;
use crate::canvas::placement::Obstacles;
use crate::canvas::scene::Scene;
use crate::description::{Color, Panel, Point, Reading, Series, Stroke};
use crate::lines::polylines::{draw_styled, polylines};
use crate::lines::ranges::y_range;
use crate::values::mapping::Mapping;

/// Two lines are compared at this many places along the x axis.
const PLACE_COUNT: u32 = 40;
/// They coincide if they touch at this many.
const TOUCHING_COUNT_MIN: usize = 6;
/// They touch within this fraction of the panel's height.
const TOUCHING_RATIO_MAX: f64 = 0.01;

/// The styles, from back to front.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Pen {
    Reference,
    Wide,
    Plain,
    Dashed,
    Dotted,
}

/// The pen of each line of the large panel, by its color.
pub(super) struct Pens(Vec<(Color, Pen)>);

impl Pens {
    pub(super) fn of(main: &Panel, x: Mapping) -> Pens {
        let y = y_range(&main.y, std::slice::from_ref(main));
        let heights: Vec<_> = main.series.iter().map(|series| heights(series, x, y)).collect();
        // Dashes then stand for unsettled runs.
        let mut points = main.series.iter().flat_map(|series| &series.points);
        let has_dashes = points.any(|point| matches!(point.reading, Reading::Unsettled(_)));

        let mut pens: Vec<(Color, Pen)> = Vec::new();
        for (index, series) in main.series.iter().enumerate() {
            let meets = |other: &usize| coincide(&heights[index], &heights[*other]);
            let taken: Vec<Pen> = (0..index).filter(meets).map(|other| pens[other].1).collect();
            let is_lowest = taken.is_empty() && (index + 1..heights.len()).any(|other| meets(&other));
            let is_free = |pen: &Pen| !(taken.contains(pen) || has_dashes && *pen == Pen::Dashed);
            let free = [Pen::Plain, Pen::Dashed].into_iter().find(is_free).unwrap_or(Pen::Dotted);
            pens.push((series.color, if is_lowest { Pen::Wide } else { free }));
        }
        Pens(pens)
    }

    pub(super) fn draw(
        &self,
        scene: &mut Scene,
        panel: &Panel,
        frame: &PanelFrame,
        obstacles: &mut Obstacles,
    ) {
        let pen_of = |series: &Series| {
            self.0.iter().find(|(color, _)| *color == series.color).map_or(Pen::Reference, |(_, pen)| *pen)
        };
        let mut all: Vec<&Series> = panel.series.iter().collect();
        all.sort_by_key(|series| pen_of(series));
        for series in all {
            let (stroke, width_px) = match pen_of(series) {
                Pen::Reference => (series.stroke, 1.2),
                Pen::Wide => (Stroke::Solid, 6.4),
                Pen::Plain => (Stroke::Solid, 2.8),
                Pen::Dashed => (Stroke::Dashed, 2.8),
                Pen::Dotted => (Stroke::Dotted, 2.8),
            };
            for polyline in polylines(series, frame) {
                draw_styled(scene, &polyline, series, (series.color.rgb(), stroke, width_px));
                obstacles.add_line(&polyline.spots);
            }
        }
    }
}

/// The height of a line at each place, as a fraction of the panel's.
fn heights(series: &Series, x: Mapping, y: Mapping) -> Vec<Option<f64>> {
    let position = |point: &Point| x.position(point.x).zip(y.position(point.value()?));
    let corners: Vec<(f64, f64)> = series.points.iter().filter_map(position).collect();
    let at = |place: f64| {
        let pair = corners.windows(2).find(|pair| (pair[0].0..pair[1].0).contains(&place))?;
        Some(pair[0].1 + (pair[1].1 - pair[0].1) * (place - pair[0].0) / (pair[1].0 - pair[0].0))
    };
    (0..PLACE_COUNT).map(|index| at(f64::from(index) / f64::from(PLACE_COUNT))).collect()
}

fn coincide(one: &[Option<f64>], other: &[Option<f64>]) -> bool {
    let distances = one.iter().zip(other).filter_map(|(one, other)| Some(((*one)? - (*other)?).abs()));
    distances.filter(|distance| *distance <= TOUCHING_RATIO_MAX).count() >= TOUCHING_COUNT_MIN
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::description::{Axis, Scale, Unit};

    #[test]
    fn only_lines_that_coincide_get_other_pens() {
        let line = |(index, y)| {
            Series::new("", Color::Topology(index)).with_points([Point::at(0.0, y), Point::at(1.0, y)])
        };
        let lines = [1.0, 5.0, 5.0, 5.01].into_iter().enumerate().map(line);
        let panel = Panel::new("", Axis::linear("", Unit::Count)).with_series(lines);
        let Pens(pens) = Pens::of(&panel, Mapping { scale: Scale::Linear, lower: 0.0, upper: 1.0 });
        assert!(
            pens.iter().map(|(_, pen)| *pen).eq([Pen::Plain, Pen::Wide, Pen::Plain, Pen::Dashed]),
            "{pens:?}"
        );
    }
}
