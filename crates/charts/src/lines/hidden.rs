//! Hidden lines: lines that another one covers completely, so that its name can mention them.

use crate::description::{Panel, Point, Series};
use crate::lines::runs::note_of;
use crate::sheet::frame::LABEL_PX;
use crate::sheet::typography::{Weight, width_px};
use crate::values::mapping::Mapping;

/// Points closer than this share of a panel's height cannot be told apart.
const SAME: f64 = 0.006;

/// The lines of a chart that cannot be seen.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Hidden<'a> {
    /// Of each series of each panel, which one of the panel hides it, if one does.
    panels: Vec<(&'a Panel, Vec<Option<usize>>)>,
}

impl<'a> Hidden<'a> {
    /// What is hidden in panels with these y axes.
    pub(crate) fn of(panels: &'a [Panel], ranges: &[Mapping]) -> Self {
        Self { panels: panels.iter().zip(ranges).map(|(panel, y)| (panel, hidden(panel, y))).collect() }
    }

    /// Whether a series of a panel is hidden there.
    pub(crate) fn is_hidden(&self, panel: usize, series: usize) -> bool {
        self.panels[panel].1[series].is_some()
    }

    /// What a series hides in a panel.
    pub(crate) fn under(&self, panel: usize, upper: usize) -> Vec<&'a Series> {
        let (panel, hidden) = &self.panels[panel];
        let lines = panel.series.iter().zip(hidden);
        lines.filter(|(_, under)| **under == Some(upper)).map(|(series, _)| series).collect()
    }

    /// The name of the line that hides all lines of a name in every panel that has one.
    pub(crate) fn always_under(&self, name: &str) -> Option<&'a str> {
        let mut uppers = self.panels.iter().flat_map(|(panel, hidden)| {
            let named = panel.series.iter().zip(hidden).filter(move |(series, _)| series.label == name);
            named.map(|(_, under)| under.map(|upper| panel.series[upper].label.as_str()))
        });
        let first = uppers.next()??;
        uppers.all(|upper| upper == Some(first)).then_some(first)
    }
}

/// Of each series of a panel, which one hides it: the uppermost that is seen itself.
fn hidden(panel: &Panel, y: &Mapping) -> Vec<Option<usize>> {
    let series = &panel.series;
    let mut hidden = vec![None; series.len()];
    let mut seen: Vec<usize> = Vec::new();
    for index in (0..series.len()).rev().filter(|&index| !series[index].label.is_empty()) {
        hidden[index] = seen.iter().copied().find(|&upper| hides(&series[upper], &series[index], y));
        if hidden[index].is_none() {
            seen.push(index);
        }
    }
    hidden
}

/// Whether a line passes over every point of another. One whose points without a value are shown is seen by them.
fn hides(upper: &Series, lower: &Series, y: &Mapping) -> bool {
    let is_noted = lower.points.iter().any(|point| note_of(point, y.scale).is_some());
    let place = |point: &Point| point.value().and_then(|value| y.position(value));
    let is_under = |point: &Point, at: f64| {
        let above = upper.points.iter().find(|other| other.x == point.x).and_then(place);
        above.is_some_and(|above| (above - at).abs() < SAME)
    };
    let mut places = lower.points.iter().filter_map(|point| Some((point, place(point)?))).peekable();
    !is_noted
        && upper.stroke == lower.stroke
        && places.peek().is_some()
        && places.all(|(point, at)| is_under(point, at))
}

/// What is said of hidden lines: their names, or how many there are where those take more than a width.
pub(crate) fn words(names: &[&str], width_px_max: f64) -> String {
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
    use crate::description::{Axis, Colour, Scale, Unit};

    const Y: Mapping = Mapping { scale: Scale::Linear, lower: 0.0, upper: 100.0 };

    fn panel(lines: &[[f64; 2]]) -> Panel {
        let series = lines.iter().enumerate().map(|(index, [first, last])| {
            let points = [Point::at(1.0, *first), Point::at(2.0, *last)];
            Series::new(format!("line {index}"), Colour::Topology(index)).with_points(points)
        });
        Panel::new("", Axis::linear("", Unit::Count)).with_series(series)
    }

    #[test]
    fn a_line_is_hidden_by_the_last_one_that_lies_on_all_of_it() {
        let panel = panel(&[[10.0, 20.0], [10.1, 20.0], [10.0, 50.0], [10.0, 20.1]]);
        assert_eq!(hidden(&panel, &Y), [Some(3), Some(3), None, None]);
    }

    #[test]
    fn a_line_that_ends_in_a_row_of_its_own_is_seen() {
        let mut panel = panel(&[[10.0, 20.0], [10.0, 20.0]]);
        panel.series[0].points.push(Point::absent(3.0, "unstable"));
        assert_eq!(hidden(&panel, &Y), [None, None]);
    }

    #[test]
    fn a_line_that_is_seen_in_one_panel_is_not_always_hidden() {
        let panels =
            [panel(&[[1.0, 2.0], [1.0, 2.0], [1.0, 2.0]]), panel(&[[1.0, 2.0], [50.0, 2.0], [1.0, 2.0]])];
        let hidden = Hidden::of(&panels, &[Y, Y]);
        let always = ["line 0", "line 1", "line 2"].map(|name| hidden.always_under(name));
        assert_eq!(always, [Some("line 2"), None, None]);
    }

    #[test]
    fn many_names_are_counted_where_they_have_no_room() {
        assert_eq!(words(&["hub", "peer"], 300.0), "= hub, peer");
        assert_eq!(words(&["hub", "peer"], 60.0), "= 2 others");
        assert_eq!(words(&["a long name"], 10.0), "= a long name");
    }
}
