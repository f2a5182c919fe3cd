//! Converts the rates of a chart to the unit of its study.

use ceiling_charts::{Axis as ChartAxis, Body, Chart, Guide, Panel, Reading, Unit, worded};
use ceiling_numbers::RateUnit;

/// Converts the values and limits of a panel if it shows a rate per second.
pub(super) fn convert_panel(unit: RateUnit, mut panel: Panel) -> Panel {
    if !convert_axis(unit, &mut panel.y) {
        return panel;
    }
    let factor = unit.seconds();
    for point in panel.series.iter_mut().flat_map(|series| &mut series.points) {
        if let Reading::Value(value) | Reading::Unsettled(value) = &mut point.reading {
            *value *= factor;
        }
        point.interval = point.interval.map(|(lower, upper)| (lower * factor, upper * factor));
    }
    for guide in &mut panel.guides {
        if let Guide::Limit { at, label, .. } = guide {
            *at *= factor;
            *label = format!("limit {}", worded(*at, &panel.y.unit));
        }
    }
    panel
}

/// Converts the values and contour levels of a heat map if it shows a rate per second.
pub(super) fn convert_map(unit: RateUnit, mut chart: Chart) -> Chart {
    if let Body::Map(map) = &mut chart.body
        && convert_axis(unit, &mut map.value)
    {
        let cells = map.panels.iter_mut().flat_map(|panel| &mut panel.cells);
        for value in cells.filter_map(|cell| cell.value.as_mut()).chain(&mut map.levels) {
            *value *= unit.seconds();
        }
    }
    chart
}

/// Relabels an axis of tasks, polls or turns per second. Returns `false` for any other axis.
fn convert_axis(unit: RateUnit, axis: &mut ChartAxis) -> bool {
    let Unit::Named(name) = &mut axis.unit else { return false };
    let Some(noun @ ("tasks" | "polls" | "turns")) = name.strip_suffix("/s") else { return false };
    *name = format!("{noun}{}", unit.symbol());
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panel_is_converted_with_its_axis_and_limit() {
        use ceiling_charts::{Color, Point, Series};

        let panel = |unit: &str, value: f64, label: &str| {
            let series = Series::new("hub", Color::Topology(0)).with_points([Point::at(1.0, value)]);
            Panel::new("", ChartAxis::linear("throughput", Unit::Named(unit.to_owned())))
                .with_series([series])
                .with_guides([Guide::limit(value, label)])
        };
        let converted = convert_panel(RateUnit::PerMinute, panel("tasks/s", 0.5, "limit 0.5"));
        assert_eq!(converted, panel("tasks/min", 30.0, "limit 30"));
    }
}
