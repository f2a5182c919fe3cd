//! Converts the panels of a line chart to bars when the x axis is not continuous: for a sweep over names, or for a
//! single agent count.

use ceiling_charts::{
    Axis, BarRow, Color, Guide, IntervalBar, IntervalBars, Key, Panel, Part, Point, Reading, Sample, Scale,
    Series, Stroke, worded,
};

/// Draws a row for each of `names` in each panel, with a bar per series. Returns `None` if there are no panels.
pub(super) fn sweep_bars(panels: &[Panel], names: &[String]) -> Option<IntervalBars> {
    let first = panels.first()?;
    let rows = panels.iter().flat_map(|panel| {
        let row = |(index, name): (usize, &String)| {
            let bars = panel.series.iter().map(|series| bar(series, series.points.get(index), panel));
            BarRow::new(name, bars).with_detail(panel.title.clone())
        };
        names.iter().enumerate().map(row).collect::<Vec<BarRow>>()
    });
    let parts = first.series.iter().map(part);
    Some(IntervalBars::new(first.y.clone()).with_rows(rows).with_parts(parts))
}

/// Draws a bar for each single-point series of `panel`. Limits become marks on the bars that they apply to.
pub(super) fn single_bars(panel: &Panel) -> IntervalBars {
    let limits = || {
        panel.guides.iter().filter_map(|guide| match guide {
            Guide::Limit { at, label, color } => Some((*at, label, *color)),
            _ => None,
        })
    };
    let rows = measured(panel).map(|series| {
        let own =
            limits().filter(|(.., color)| !matches!(color, Color::Topology(_)) || *color == series.color);
        let point = series.points.first();
        let is_unsettled = point.is_some_and(|point| matches!(point.reading, Reading::Unsettled(_)));
        let row = BarRow::about(&series.label, bar(series, point, panel).with_marks(own.map(|(at, ..)| at)));
        row.with_detail(if is_unsettled { "no steady state or censored" } else { "" })
    });
    let has_interval =
        panel.series.iter().flat_map(|series| &series.points).any(|point| point.interval.is_some());
    let interval = has_interval.then(|| Key::new("95 % interval", Sample::Interval));
    let keys = interval.into_iter().chain(limits().map(|(_, label, _)| Key::new(label, Sample::Stroke)));
    IntervalBars::new(linear(panel)).with_rows(rows).with_keys(keys)
}

/// Draws a row per panel, with a bar for each single-point series. All rows use the axis of `first`.
pub(super) fn grouped_bars(first: &Panel, panels: &[Panel]) -> IntervalBars {
    let row = |panel: &Panel| {
        BarRow::new(&panel.title, measured(panel).map(|series| bar(series, series.points.first(), panel)))
    };
    let mut parts: Vec<Part> = Vec::new();
    for series in panels.iter().flat_map(measured) {
        if parts.iter().all(|known| known.label != series.label) {
            parts.push(part(series));
        }
    }
    IntervalBars::new(linear(first)).with_rows(panels.iter().map(row)).with_parts(parts)
}

/// The simulated series, without theoretical or ideal curves.
fn measured(panel: &Panel) -> impl Iterator<Item = &Series> {
    panel.series.iter().filter(|series| series.stroke == Stroke::Solid)
}

/// The panel's axis on a linear scale, because bars must start at zero.
fn linear(panel: &Panel) -> Axis {
    Axis { scale: Scale::Linear, ..panel.y.clone() }
}

fn part(series: &Series) -> Part {
    Part { label: series.label.clone(), color: series.color, is_hatched: false }
}

fn bar(series: &Series, point: Option<&Point>, panel: &Panel) -> IntervalBar {
    let Some(point) = point else { return IntervalBar::absent("–", series.color) };
    match &point.reading {
        Reading::Value(value) | Reading::Unsettled(value) => {
            let bar = IntervalBar::to(*value, series.color).with_note(worded(*value, &panel.y.unit));
            match point.interval {
                Some((lower, upper)) => bar.with_interval(lower, upper),
                None => bar,
            }
        }
        Reading::Absent(reason) => IntervalBar::absent(reason.clone(), series.color),
        Reading::Missing => IntervalBar::absent("–", series.color),
    }
}

#[cfg(test)]
mod tests {
    use ceiling_charts::{Axis, Color, Unit};

    use super::*;

    #[test]
    fn each_name_has_a_bar_for_each_topology() {
        let series = |index, values: [f64; 2]| {
            let points = [Point::at(1.0, values[0]).with_half_width(0.5), Point::at(2.0, values[1])];
            Series::new("any", Color::Topology(index)).with_points(points)
        };
        let panel = Panel::new("", Axis::linear("lost", Unit::Ratio));
        let panel = panel.with_series([series(0, [1.0, 2.0]), series(1, [3.0, 4.0])]);
        let bars = sweep_bars(&[panel], &["hub".to_owned(), "agent".to_owned()]).expect("there is a panel");
        assert_eq!(bars.parts.len(), 2);
        assert_eq!(bars.rows.iter().map(|row| row.label.as_str()).collect::<Vec<_>>(), ["hub", "agent"]);
        let second = &bars.rows[1].bars;
        assert_eq!(second.iter().flat_map(IntervalBar::values_drawn).collect::<Vec<_>>(), [2.0, 4.0]);
    }
}
