//! Crossings: where lines pass a limit, marked with the value of x that a reader would find there.

use ceiling_numbers::rounded;

use crate::description::{Colour, Guide, Panel, Scale, Series, Stroke, Unit};
use crate::lines::runs::Run;
use crate::sheet::frame::LABEL_PX;
use crate::sheet::panel_frame::PanelFrame;
use crate::sheet::placement::Obstacles;
use crate::sheet::scene::{Ink, Scene, Spot, Words};
use crate::sheet::typography::{Weight, width_px};
use crate::sheet::{dash, inks};
use crate::values::quantity::wording;

/// If the points around a crossing are farther apart than this ratio, both are shown instead of one value.
const RATIO_MAX: f64 = 4.0;
/// The same if one of them is a share as high as this: the curve has levelled off somewhere between them.
const FULL_RATIO: f64 = 0.98;
const RING_PX: f64 = 5.0;
const RING_LINE_PX: f64 = 2.0;

/// Where a line passes a limit for the first time.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Crossing {
    at: Spot,
    colour: Colour,
    /// The points before and behind it.
    between: (Spot, Spot),
}

/// Marks where the first of some lines pass the limits of a panel.
pub(crate) fn draw<'a>(
    scene: &mut Scene,
    panel: &Panel,
    lines: &(impl Iterator<Item = &'a (&'a Series, Vec<Run>)> + Clone),
    frame: &PanelFrame,
    x_unit: &Unit,
    obstacles: &mut Obstacles,
) {
    let levels = panel.guides.iter().filter_map(|guide| match guide {
        Guide::Limit { at, .. } => frame.y_px(*at).filter(|_| frame.y.holds(*at)),
        _ => None,
    });
    let crossings: Vec<Crossing> = levels
        .flat_map(|level| lines.clone().filter_map(move |(series, runs)| crossing(series, runs, level)))
        .collect();
    for Crossing { at, colour, .. } in &crossings {
        let foot = Spot::new(at.x, frame.plot.bottom);
        for piece in dash::pieces(&[*at, foot], Stroke::Dotted) {
            scene.path(piece, Ink::solid(colour.rgb()), 1.3);
        }
        scene.disc(*at, RING_PX, Ink::solid(colour.rgb()));
        scene.disc(*at, RING_PX - RING_LINE_PX, Ink::solid(inks::WHITE));
        obstacles.add_line(&[*at, foot]);
    }
    let mut told: Vec<(String, Crossing)> = Vec::new();
    for crossing in crossings {
        let text = crossing.words(frame, x_unit, &panel.y.unit);
        match told.iter_mut().find(|(known, _)| *known == text) {
            // What is true of several lines is said once, and is no line's own.
            Some((_, first)) => first.colour = Colour::Guide,
            None => told.push((text, crossing)),
        }
    }
    for (text, crossing) in told {
        obstacles.place(scene, candidates(&text, &crossing), &frame.plot);
    }
}

fn crossing(series: &Series, runs: &[Run], level: f64) -> Option<Crossing> {
    let pairs = runs.iter().flat_map(|run| run.spots.windows(2));
    let (from, to) =
        pairs.map(|pair| (pair[0], pair[1])).find(|(from, to)| (from.y > level) != (to.y > level))?;
    let share = (level - from.y) / (to.y - from.y);
    let at = Spot::new(from.x + share * (to.x - from.x), level);
    Some(Crossing { at, colour: series.colour, between: (from, to) })
}

impl Crossing {
    /// The value of x, or the two between which it lies.
    fn words(&self, frame: &PanelFrame, unit: &Unit, y_unit: &Unit) -> String {
        let value = |spot: Spot| frame.x.value((spot.x - frame.inner.left) / frame.inner.width());
        let (from, to) = (value(self.between.0), value(self.between.1));
        let is_close = frame.x.scale == Scale::Linear || to <= RATIO_MAX * from * (1.0 + 1e-9);
        let top_px = self.between.0.y.min(self.between.1.y);
        let is_full =
            *y_unit == Unit::Ratio && frame.y_px(FULL_RATIO).is_some_and(|full_px| top_px <= full_px);
        match is_close && !is_full {
            true => format!("≈ {}", wording(rounded(value(self.at), 2), unit)),
            false => format!("{} to {}", wording(rounded(from, 3), unit), wording(rounded(to, 3), unit)),
        }
    }
}

/// Beside the drop to the axis, then beside the crossing itself.
fn candidates(text: &str, crossing: &Crossing) -> Vec<Words> {
    let width = width_px(text, LABEL_PX, Weight::Semibold);
    let rows = (0..12).map(|row| 22.0 + 16.0 * f64::from(row));
    let below = rows.flat_map(|dy| [(8.0, dy), (-8.0 - width, dy)]);
    let above = [(-8.0 - width, -10.0), (8.0, -10.0), (-8.0 - width, -26.0), (8.0, -26.0)];
    let words = |(dx, dy): (f64, f64)| {
        Words::new(text, crossing.at.moved(dx, dy), LABEL_PX, crossing.colour.text_rgb()).semibold()
    };
    below.chain(above).map(words).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sheet::scene::Area;
    use crate::values::mapping::Mapping;

    fn words(x: (f64, f64), spots: [(f64, f64); 2]) -> Option<String> {
        words_in(&Unit::Count, x, spots)
    }

    fn words_in(y_unit: &Unit, x: (f64, f64), spots: [(f64, f64); 2]) -> Option<String> {
        let plot = Area { left: 0.0, top: 0.0, right: 100.0, bottom: 100.0 };
        let x = Mapping { scale: Scale::Log, lower: x.0, upper: x.1 };
        let y = Mapping { scale: Scale::Linear, lower: 0.0, upper: 1.0 };
        let frame = PanelFrame { plot, inner: plot, x, y };
        let run = Run { spots: spots.map(|(x, y)| Spot::new(x, y)).to_vec(), ..Run::default() };
        let series = Series::new("hub", Colour::Topology(0));
        crossing(&series, &[run], 20.0).map(|crossing| crossing.words(&frame, &Unit::Count, y_unit))
    }

    #[test]
    fn a_line_passes_a_limit_where_it_is_drawn_to() {
        assert_eq!(words((100.0, 400.0), [(0.0, 40.0), (100.0, 0.0)]), Some("≈ 200".to_owned()));
        assert_eq!(words((100.0, 400.0), [(0.0, 40.0), (100.0, 30.0)]), None);
    }

    #[test]
    fn before_a_point_that_is_full_both_are_told() {
        let words = |top| words_in(&Unit::Ratio, (100.0, 400.0), [(0.0, 30.0), (100.0, top)]);
        assert_eq!([words(0.0), words(10.0)], [Some("100 to 400".to_owned()), Some("≈ 200".to_owned())]);
    }

    #[test]
    fn between_points_far_apart_both_are_told() {
        assert_eq!(words((10.0, 1000.0), [(0.0, 40.0), (100.0, 0.0)]), Some("10 to 1k".to_owned()));
    }
}
