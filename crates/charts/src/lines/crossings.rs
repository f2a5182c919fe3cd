//! Marks the points at which series cross a limit line, and labels them with the interpolated x value.

use ceiling_numbers::rounded;

use crate::canvas::frame::LABEL_PX;
use crate::canvas::panel_frame::PanelFrame;
use crate::canvas::placement::Obstacles;
use crate::canvas::scene::{Ink, Position, Scene, Text};
use crate::canvas::typography::{Weight, width_px};
use crate::canvas::{dash, theme};
use crate::description::{Colour, Guide, Panel, Scale, Series, Stroke, Unit};
use crate::lines::polylines::Polyline;
use crate::values::quantity::format_value;

/// On a log axis, if the x values on both sides of a crossing differ by more than this factor, the label shows both
/// instead of an interpolated value.
const RATIO_MAX: f64 = 4.0;
/// If a ratio reaches this value on either side of a crossing, the label also shows both x values. The curve saturates
/// somewhere between them, so interpolation would mislead.
const SATURATED_RATIO: f64 = 0.98;
const RING_PX: f64 = 5.0;
const RING_LINE_PX: f64 = 2.0;

/// The point at which a series first crosses a limit.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Crossing {
    at: Position,
    colour: Colour,
    /// The data points before and after the crossing.
    between: (Position, Position),
}

/// Marks the first crossing of each of the panel's limits by each series in `lines`.
pub(crate) fn draw<'a>(
    scene: &mut Scene,
    panel: &Panel,
    lines: &(impl Iterator<Item = &'a (&'a Series, Vec<Polyline>)> + Clone),
    frame: &PanelFrame,
    x_unit: &Unit,
    obstacles: &mut Obstacles,
) {
    let levels = panel.guides.iter().filter_map(|guide| match guide {
        Guide::Limit { at, .. } => frame.y_px(*at).filter(|_| frame.y.contains(*at)),
        _ => None,
    });
    let crossings: Vec<Crossing> = levels
        .flat_map(|level| {
            lines.clone().filter_map(move |(series, polylines)| crossing(series, polylines, level))
        })
        .collect();
    for Crossing { at, colour, .. } in &crossings {
        let foot = Position::new(at.x, frame.plot.bottom);
        for dash in dash::split(&[*at, foot], Stroke::Dotted) {
            scene.path(dash, Ink::solid(colour.rgb()), 1.3);
        }
        scene.disc(*at, RING_PX, Ink::solid(colour.rgb()));
        scene.disc(*at, RING_PX - RING_LINE_PX, Ink::solid(theme::WHITE));
        obstacles.add_line(&[*at, foot]);
    }
    let mut labels: Vec<(String, Crossing)> = Vec::new();
    for crossing in crossings {
        let text = crossing.label(frame, x_unit, &panel.y.unit);
        match labels.iter_mut().find(|(known, _)| *known == text) {
            // Crossings with the same text get one label, in the neutral color.
            Some((_, first)) => first.colour = Colour::Guide,
            None => labels.push((text, crossing)),
        }
    }
    for (text, crossing) in labels {
        obstacles.place(scene, candidates(&text, &crossing), &frame.plot);
    }
}

fn crossing(series: &Series, polylines: &[Polyline], level: f64) -> Option<Crossing> {
    let pairs = polylines.iter().flat_map(|polyline| polyline.spots.windows(2));
    let (from, to) =
        pairs.map(|pair| (pair[0], pair[1])).find(|(from, to)| (from.y > level) != (to.y > level))?;
    let fraction = (level - from.y) / (to.y - from.y);
    let at = Position::new(from.x + fraction * (to.x - from.x), level);
    Some(Crossing { at, colour: series.colour, between: (from, to) })
}

impl Crossing {
    /// Formats the interpolated x value, or the range that contains it if interpolation is unreliable.
    fn label(&self, frame: &PanelFrame, unit: &Unit, y_unit: &Unit) -> String {
        let value = |spot: Position| frame.x.value((spot.x - frame.inner.left) / frame.inner.width());
        let (from, to) = (value(self.between.0), value(self.between.1));
        let is_close = frame.x.scale == Scale::Linear || to <= RATIO_MAX * from * (1.0 + 1e-9);
        let top_px = self.between.0.y.min(self.between.1.y);
        let is_saturated = *y_unit == Unit::Ratio
            && frame.y_px(SATURATED_RATIO).is_some_and(|saturated_px| top_px <= saturated_px);
        match is_close && !is_saturated {
            true => format!("≈ {}", format_value(rounded(value(self.at), 2), unit)),
            false => {
                format!("{} to {}", format_value(rounded(from, 3), unit), format_value(rounded(to, 3), unit))
            }
        }
    }
}

/// Returns candidate label positions: first along the dotted line down to the axis, then above the crossing.
fn candidates(text: &str, crossing: &Crossing) -> Vec<Text> {
    let width = width_px(text, LABEL_PX, Weight::Semibold);
    let rows = (0..12).map(|row| 22.0 + 16.0 * f64::from(row));
    let below = rows.flat_map(|dy| [(8.0, dy), (-8.0 - width, dy)]);
    let above = [(-8.0 - width, -10.0), (8.0, -10.0), (-8.0 - width, -26.0), (8.0, -26.0)];
    let label = |(dx, dy): (f64, f64)| {
        Text::new(text, crossing.at.moved(dx, dy), LABEL_PX, crossing.colour.text_rgb()).semibold()
    };
    below.chain(above).map(label).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::scene::Area;
    use crate::values::mapping::Mapping;

    fn label(x: (f64, f64), spots: [(f64, f64); 2]) -> Option<String> {
        label_in(&Unit::Count, x, spots)
    }

    fn label_in(y_unit: &Unit, x: (f64, f64), spots: [(f64, f64); 2]) -> Option<String> {
        let plot = Area { left: 0.0, top: 0.0, right: 100.0, bottom: 100.0 };
        let x = Mapping { scale: Scale::Log, lower: x.0, upper: x.1 };
        let y = Mapping { scale: Scale::Linear, lower: 0.0, upper: 1.0 };
        let frame = PanelFrame { plot, inner: plot, x, y };
        let polyline =
            Polyline { spots: spots.map(|(x, y)| Position::new(x, y)).to_vec(), ..Polyline::default() };
        let series = Series::new("hub", Colour::Topology(0));
        crossing(&series, &[polyline], 20.0).map(|crossing| crossing.label(&frame, &Unit::Count, y_unit))
    }

    #[test]
    fn crossing_is_interpolated_along_the_drawn_line() {
        assert_eq!(label((100.0, 400.0), [(0.0, 40.0), (100.0, 0.0)]), Some("≈ 200".to_owned()));
        assert_eq!(label((100.0, 400.0), [(0.0, 40.0), (100.0, 30.0)]), None);
    }

    #[test]
    fn crossing_next_to_a_saturated_point_is_labeled_as_a_range() {
        let label = |top| label_in(&Unit::Ratio, (100.0, 400.0), [(0.0, 30.0), (100.0, top)]);
        assert_eq!([label(0.0), label(10.0)], [Some("100 to 400".to_owned()), Some("≈ 200".to_owned())]);
    }

    #[test]
    fn crossing_between_distant_points_is_labeled_as_a_range() {
        assert_eq!(label((10.0, 1000.0), [(0.0, 40.0), (100.0, 0.0)]), Some("10 to 1k".to_owned()));
    }
}
