//! Finds series that another series covers completely, so that the top one's label can list them.

use crate::canvas::frame::LABEL_PX;
use crate::canvas::typography::{Weight, width_px};
use crate::description::{Panel, Point, Series};
use crate::lines::polylines::note_of;
use crate::values::mapping::Mapping;

/// Two points are indistinguishable if they are closer than this fraction of the panel's height.
const TOLERANCE_RATIO: f64 = 0.006;

/// The series of a chart that are covered by other series.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Hidden<'a> {
    /// For each panel and series, the index of the series that hides it, if any.
    panels: Vec<(&'a Panel, Vec<Option<usize>>)>,
}

impl<'a> Hidden<'a> {
    /// Finds the hidden series, given the y range of each panel.
    pub(crate) fn of(panels: &'a [Panel], ranges: &[Mapping]) -> Self {
        Self { panels: panels.iter().zip(ranges).map(|(panel, y)| (panel, hidden(panel, y))).collect() }
    }

    /// Returns `true` if the series is hidden in the panel.
    pub(crate) fn is_hidden(&self, panel: usize, series: usize) -> bool {
        self.panels[panel].1[series].is_some()
    }

    /// Returns the series that series `upper` hides in the panel.
    pub(crate) fn under(&self, panel: usize, upper: usize) -> Vec<&'a Series> {
        let (panel, hidden) = &self.panels[panel];
        let lines = panel.series.iter().zip(hidden);
        lines.filter(|(_, under)| **under == Some(upper)).map(|(series, _)| series).collect()
    }

    /// If the series labeled `name` is hidden by the same series in every panel that contains it, returns that series'
    /// label.
    pub(crate) fn always_under(&self, name: &str) -> Option<&'a str> {
        let mut uppers = self.panels.iter().flat_map(|(panel, hidden)| {
            let named = panel.series.iter().zip(hidden).filter(move |(series, _)| series.label == name);
            named.map(|(_, under)| under.map(|upper| panel.series[upper].label.as_str()))
        });
        let first = uppers.next()??;
        uppers.all(|upper| upper == Some(first)).then_some(first)
    }
}

/// Returns, for each series, the index of the topmost visible series that hides it, if any.
fn hidden(panel: &Panel, y: &Mapping) -> Vec<Option<usize>> {
    let series = &panel.series;
    let mut hidden = vec![None; series.len()];
    let mut visible: Vec<usize> = Vec::new();
    for index in (0..series.len()).rev().filter(|&index| !series[index].label.is_empty()) {
        hidden[index] = visible.iter().copied().find(|&upper| hides(&series[upper], &series[index], y));
        if hidden[index].is_none() {
            visible.push(index);
        }
    }
    hidden
}

/// Returns `true` if `upper` has the same line style as `lower` and covers all of its points. A series that has markers
/// for missing values is never hidden, because those markers stay visible.
fn hides(upper: &Series, lower: &Series, y: &Mapping) -> bool {
    let is_noted = lower.points.iter().any(|point| note_of(point, y.scale).is_some());
    let position_of = |point: &Point| point.value().and_then(|value| y.position(value));
    let is_under = |point: &Point, at: f64| {
        let above = upper.points.iter().find(|other| other.x == point.x).and_then(position_of);
        above.is_some_and(|above| (above - at).abs() < TOLERANCE_RATIO)
    };
    let mut positions = lower.points.iter().filter_map(|point| Some((point, position_of(point)?))).peekable();
    !is_noted
        && upper.stroke == lower.stroke
        && positions.peek().is_some()
        && positions.all(|(point, at)| is_under(point, at))
}

/// Formats the note that lists hidden series. If several names exceed `width_px_max`, it gives their count instead.
pub(crate) fn note(names: &[&str], width_px_max: f64) -> String {
    let named = format!("= {}", names.join(", "));
    match names.len() {
        0 => String::new(),
        count if count > 1 && width_px(&named, LABEL_PX, Weight::Regular) > width_px_max => {
            format!("= {count} others")
        }
        _ => named,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::description::{Axis, Color, Scale, Unit};

    const Y: Mapping = Mapping { scale: Scale::Linear, lower: 0.0, upper: 100.0 };

    fn panel(lines: &[[f64; 2]]) -> Panel {
        let series = lines.iter().enumerate().map(|(index, [first, last])| {
            let points = [Point::at(1.0, *first), Point::at(2.0, *last)];
            Series::new(format!("line {index}"), Color::Topology(index)).with_points(points)
        });
        Panel::new("", Axis::linear("", Unit::Count)).with_series(series)
    }

    #[test]
    fn series_is_hidden_by_the_last_series_that_covers_all_its_points() {
        let panel = panel(&[[10.0, 20.0], [10.1, 20.0], [10.0, 50.0], [10.0, 20.1]]);
        assert_eq!(hidden(&panel, &Y), [Some(3), Some(3), None, None]);
    }

    #[test]
    fn series_with_a_missing_value_marker_is_not_hidden() {
        let mut panel = panel(&[[10.0, 20.0], [10.0, 20.0]]);
        panel.series[0].points.push(Point::absent(3.0, "unstable"));
        assert_eq!(hidden(&panel, &Y), [None, None]);
    }

    #[test]
    fn series_visible_in_one_panel_is_not_always_hidden() {
        let panels =
            [panel(&[[1.0, 2.0], [1.0, 2.0], [1.0, 2.0]]), panel(&[[1.0, 2.0], [50.0, 2.0], [1.0, 2.0]])];
        let hidden = Hidden::of(&panels, &[Y, Y]);
        let always = ["line 0", "line 1", "line 2"].map(|name| hidden.always_under(name));
        assert_eq!(always, [Some("line 2"), None, None]);
    }

    #[test]
    fn names_that_do_not_fit_are_replaced_by_their_count() {
        assert_eq!(note(&["hub", "peer"], 300.0), "= hub, peer");
        assert_eq!(note(&["hub", "peer"], 60.0), "= 2 others");
        assert_eq!(note(&["a long name"], 10.0), "= a long name");
    }
}
