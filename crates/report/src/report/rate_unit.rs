//! Chooses one unit for rates, so that the answer, the tables and the charts of a study agree.
//!
//! The output repeats limits and sweep values as the user wrote them, so their unit takes priority. Otherwise rates are
//! per second, or per hour if all throughputs are very low. CSV and JSON always have rates per second.

#[cfg(feature = "charts")]
use ceiling_charts::{Axis as ChartAxis, Body, Chart, Guide, Panel, Reading, Unit, worded};
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::{Kind, Rate};
use ceiling_scenario::{Axis, Loaded};
use ceiling_study::experiment::CellResult;

use super::{CeilingStudy, Study, SweepStudy};

/// Rates are shown per hour if the highest throughput is below this value.
const HOURLY_BELOW_HZ: f64 = 0.01;

/// The unit in which rates are shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[expect(clippy::enum_variant_names, reason = "a bare `Second` would suggest a duration")]
pub(crate) enum RateUnit {
    #[default]
    PerSecond,
    PerMinute,
    PerHour,
    PerDay,
}

/// Returns `true` if the metric counts events per unit of simulated time.
pub(super) fn is_event_rate(metric: MetricKey) -> bool {
    // Correct answers per agent second has its unit in its label, and tokens are always counted per second.
    metric.unit() == "1/s" && !matches!(metric, MetricKey::RightPerMind | MetricKey::OutputRate)
}

impl Study<'_> {
    pub(super) fn rate_unit(&self) -> RateUnit {
        RateUnit::of_limits(self.loaded).unwrap_or_else(|| RateUnit::fitting(throughputs(self.cells)))
    }
}

impl SweepStudy<'_> {
    /// One unit for all combinations.
    pub(crate) fn rate_unit(&self) -> RateUnit {
        RateUnit::of_limits(self.loaded.base())
            .or_else(|| self.loaded.axes().iter().find_map(RateUnit::of_axis))
            .unwrap_or_else(|| RateUnit::fitting(self.results.iter().flat_map(|cells| throughputs(cells))))
    }
}

impl CeilingStudy<'_> {
    pub(super) fn rate_unit(&self) -> RateUnit {
        let points = self.ceilings.iter().flat_map(|row| row.found.throughputs());
        RateUnit::of_limits(self.loaded).unwrap_or_else(|| RateUnit::fitting(points.map(|(_, hz)| hz)))
    }
}

fn throughputs(cells: &[CellResult]) -> impl Iterator<Item = f64> {
    cells.iter().filter_map(|cell| Some(cell.estimate_of(MetricKey::Throughput)?.mean))
}

impl RateUnit {
    fn of_limits(loaded: &Loaded) -> Option<RateUnit> {
        let limits = loaded.scenario.ceiling.limits.iter();
        let mut rate_limits = limits.filter(|limit| limit.figure().is_some_and(is_event_rate));
        rate_limits.find_map(|limit| RateUnit::written_in(&limit.text))
    }

    /// The unit of the first value of a sweep axis, if its values are rates.
    pub(super) fn of_axis(axis: &Axis) -> Option<RateUnit> {
        axis.numbers().filter(|(_, kind)| *kind == Kind::Rate)?;
        RateUnit::written_in(&axis.values.first()?.text())
    }

    /// The unit at the end of `text`, such as `throughput >= 30 /min`.
    pub(crate) fn written_in(text: &str) -> Option<RateUnit> {
        let unit = text.rsplit(|character: char| character.is_ascii_digit()).next()?;
        let one_hz = format!("1{unit}").parse::<Rate>().ok()?.as_hz();
        let units = [RateUnit::PerSecond, RateUnit::PerMinute, RateUnit::PerHour, RateUnit::PerDay];
        units.into_iter().find(|unit| (one_hz * unit.seconds() - 1.0).abs() < 1e-9)
    }

    pub(super) fn fitting(throughputs_hz: impl Iterator<Item = f64>) -> RateUnit {
        let highest_hz = throughputs_hz.fold(0.0, f64::max);
        if highest_hz > 0.0 && highest_hz < HOURLY_BELOW_HZ { RateUnit::PerHour } else { RateUnit::PerSecond }
    }

    /// The factor that converts a rate per second to this unit.
    pub(super) fn seconds(self) -> f64 {
        match self {
            RateUnit::PerSecond => 1.0,
            RateUnit::PerMinute => 60.0,
            RateUnit::PerHour => 3_600.0,
            RateUnit::PerDay => 86_400.0,
        }
    }

    /// The symbol with a leading space, to append to a number.
    pub(super) fn suffix(self) -> &'static str {
        match self {
            RateUnit::PerSecond => " /s",
            RateUnit::PerMinute => " /min",
            RateUnit::PerHour => " /h",
            RateUnit::PerDay => " /d",
        }
    }

    pub(super) fn symbol(self) -> &'static str {
        self.suffix().trim_start()
    }

    /// The unit of throughput, for a column heading or an axis.
    pub(super) fn tasks_label(self) -> &'static str {
        match self {
            RateUnit::PerSecond => "tasks/s",
            RateUnit::PerMinute => "tasks/min",
            RateUnit::PerHour => "tasks/h",
            RateUnit::PerDay => "tasks/d",
        }
    }

    /// The `rate_unit` of the manifest, which the page reads. `None` for the default, which is not written.
    pub(crate) fn manifest_value(self) -> Option<&'static str> {
        (self != RateUnit::PerSecond).then(|| self.symbol())
    }
}

#[cfg(feature = "charts")]
impl RateUnit {
    /// Converts the values and limits of a panel if it shows a rate per second.
    pub(super) fn convert_panel(self, mut panel: Panel) -> Panel {
        if !self.convert_axis(&mut panel.y) {
            return panel;
        }
        let factor = self.seconds();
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
    pub(super) fn convert_map(self, mut chart: Chart) -> Chart {
        if let Body::Map(map) = &mut chart.body
            && self.convert_axis(&mut map.value)
        {
            let cells = map.panels.iter_mut().flat_map(|panel| &mut panel.cells);
            for value in cells.filter_map(|cell| cell.value.as_mut()).chain(&mut map.levels) {
                *value *= self.seconds();
            }
        }
        chart
    }

    /// Relabels an axis of tasks or polls per second. Returns `false` for any other axis.
    fn convert_axis(self, axis: &mut ChartAxis) -> bool {
        let Unit::Named(name) = &mut axis.unit else { return false };
        let Some(noun @ ("tasks" | "polls")) = name.strip_suffix("/s") else { return false };
        *name = format!("{noun}{}", self.symbol());
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::samples::Sample;

    #[test]
    fn the_unit_is_taken_from_the_end_of_a_text() {
        let units = ["throughput >= 30 /min", "2/h", "5 per day", "1 /s", "hub CPU <= 80 %"]
            .map(RateUnit::written_in);
        let expected =
            [RateUnit::PerMinute, RateUnit::PerHour, RateUnit::PerDay, RateUnit::PerSecond].map(Some);
        assert_eq!((&units[..4], units[4]), (&expected[..], None));
        assert_eq!(RateUnit::written_in("throughput >= 30 rpm"), Some(RateUnit::PerMinute));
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
        let converted = RateUnit::PerMinute.convert_panel(panel("tasks/s", 0.5, "limit 0.5"));
        assert_eq!(converted, panel("tasks/min", 30.0, "limit 30"));
    }
}
