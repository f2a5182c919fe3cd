//! Chooses one unit for rates, so that the answer, the tables and the charts of a study agree.
//!
//! The output repeats limits and sweep values as the user wrote them, so their unit takes priority. Otherwise rates are
//! per second, or per hour if all throughputs are very low. CSV and JSON always have rates per second.

#[cfg(feature = "charts")]
use ceiling_charts::{Axis as ChartAxis, Body, Chart, Guide, Panel, Reading, Unit, worded};
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::Kind;
use ceiling_numbers::RateUnit;
use ceiling_scenario::{Axis, Loaded};
use ceiling_study::run::CellResult;
use ceiling_wording::metrics::{is_event_rate, unit_written_in};

use super::{CeilingStudy, RunStudy, SweepStudy};

impl RunStudy<'_> {
    pub(super) fn rate_unit(&self) -> RateUnit {
        unit_of_limits(self.loaded).unwrap_or_else(|| RateUnit::for_throughputs(throughputs(self.cells)))
    }
}

impl SweepStudy<'_> {
    /// One unit for all combinations.
    pub fn rate_unit(&self) -> RateUnit {
        unit_of_limits(self.loaded.base())
            .or_else(|| self.loaded.axes().iter().find_map(unit_of_axis))
            .unwrap_or_else(|| {
                RateUnit::for_throughputs(self.results.iter().flat_map(|cells| throughputs(cells)))
            })
    }
}

impl CeilingStudy<'_> {
    pub(super) fn rate_unit(&self) -> RateUnit {
        let points = self.ceilings.iter().flat_map(|row| row.found.throughputs());
        unit_of_limits(self.loaded).unwrap_or_else(|| RateUnit::for_throughputs(points.map(|(_, hz)| hz)))
    }
}

fn throughputs(cells: &[CellResult]) -> impl Iterator<Item = f64> {
    cells.iter().filter_map(|cell| Some(cell.estimate_of(MetricKey::Throughput)?.mean))
}

fn unit_of_limits(loaded: &Loaded) -> Option<RateUnit> {
    let limits = loaded.scenario.ceiling.limits.iter();
    let mut rate_limits = limits.filter(|limit| limit.figure().is_some_and(is_event_rate));
    rate_limits.find_map(|limit| unit_written_in(&limit.text))
}

/// The unit of the first value of a sweep axis, if its values are rates.
pub(super) fn unit_of_axis(axis: &Axis) -> Option<RateUnit> {
    axis.numbers().filter(|(_, kind)| *kind == Kind::Rate)?;
    unit_written_in(&axis.values.first()?.text())
}

/// The `rate_unit` of the manifest, which the page reads. `None` for the default, which is not written.
pub(crate) fn manifest_value(unit: RateUnit) -> Option<&'static str> {
    (unit != RateUnit::PerSecond).then(|| unit.symbol())
}

/// Converts the values and limits of a panel if it shows a rate per second.
#[cfg(feature = "charts")]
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
#[cfg(feature = "charts")]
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
#[cfg(feature = "charts")]
fn convert_axis(unit: RateUnit, axis: &mut ChartAxis) -> bool {
    let Unit::Named(name) = &mut axis.unit else { return false };
    let Some(noun @ ("tasks" | "polls" | "turns")) = name.strip_suffix("/s") else { return false };
    *name = format!("{noun}{}", unit.symbol());
    true
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::samples::Sample;

    #[test]
    fn the_unit_is_taken_from_the_end_of_a_text() {
        let units =
            ["throughput >= 30 /min", "2/h", "5 per day", "1 /s", "hub CPU <= 80 %"].map(unit_written_in);
        let expected =
            [RateUnit::PerMinute, RateUnit::PerHour, RateUnit::PerDay, RateUnit::PerSecond].map(Some);
        assert_eq!((&units[..4], units[4]), (&expected[..], None));
        assert_eq!(unit_written_in("throughput >= 30 rpm"), Some(RateUnit::PerMinute));
    }

    #[test]
    fn slow_work_is_shown_per_hour() {
        let mut sample = Sample::without_problems();
        assert_eq!(sample.study().rate_unit(), RateUnit::PerSecond);
        for run in sample.cells.iter_mut().flat_map(|cell| &mut cell.runs) {
            run.summary.figures.set(MetricKey::Throughput, 0.005);
        }
        let table = crate::report::table(&sample.study());
        assert!(table.contains("tasks/h") && table.contains(" 18.0 "), "{table}");
    }

    #[cfg(feature = "charts")]
    #[test]
    fn a_panel_is_converted_with_its_axis_and_limit() {
        use ceiling_charts::{Colour, Point, Series};

        let panel = |unit: &str, value: f64, label: &str| {
            let series = Series::new("hub", Colour::Topology(0)).with_points([Point::at(1.0, value)]);
            Panel::new("", ChartAxis::linear("throughput", Unit::Named(unit.to_owned())))
                .with_series([series])
                .with_guides([Guide::limit(value, label)])
        };
        let converted = convert_panel(RateUnit::PerMinute, panel("tasks/s", 0.5, "limit 0.5"));
        assert_eq!(converted, panel("tasks/min", 30.0, "limit 30"));
    }
}
