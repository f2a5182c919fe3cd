//! Chooses one unit for rates, so that the answer, the tables and the charts of a study agree.
//!
//! The output repeats limits and sweep values as the user wrote them, so their unit takes priority. Otherwise rates are
//! per second, or per hour if all throughputs are very low. CSV and JSON always have rates per second.

use ceiling_answer::answer::SearchResult;
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::Kind;
use ceiling_experiment::run::CellResult;
use ceiling_numbers::RateUnit;
use ceiling_scenario::{Axis, Loaded};
use ceiling_wording::metrics::{is_event_rate, unit_written_in};

use super::{CeilingStudy, RunStudy, SweepStudy};

impl RunStudy<'_> {
    pub(crate) fn rate_unit(&self) -> RateUnit {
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
    pub(crate) fn rate_unit(&self) -> RateUnit {
        let points = self.searches().flat_map(SearchResult::throughputs);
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
pub(crate) fn unit_of_axis(axis: &Axis) -> Option<RateUnit> {
    axis.numbers().filter(|(_, kind)| *kind == Kind::Rate)?;
    unit_written_in(&axis.values.first()?.text())
}

/// The `rate_unit` of the manifest, which the page reads. `None` for the default, which is not written.
pub(crate) fn manifest_value(unit: RateUnit) -> Option<&'static str> {
    (unit != RateUnit::PerSecond).then(|| unit.symbol())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_unit_is_taken_from_the_end_of_a_text() {
        let units =
            ["throughput >= 30 /min", "2/h", "5 per day", "1 /s", "hub CPU <= 80 %"].map(unit_written_in);
        let expected =
            [RateUnit::PerMinute, RateUnit::PerHour, RateUnit::PerDay, RateUnit::PerSecond].map(Some);
        assert_eq!((&units[..4], units[4]), (&expected[..], None));
        assert_eq!(unit_written_in("throughput >= 30 rpm"), Some(RateUnit::PerMinute));
    }
}
