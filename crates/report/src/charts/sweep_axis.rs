//! Positions the values of a sweep on a chart axis. Numbers of one kind go on a numeric axis, and other values are
//! evenly spaced and labeled.

use ceiling_charts::{Axis, Unit};
use ceiling_core::quantities::Kind;
use ceiling_scenario::{Axis as SweptAxis, SweptValue};

/// Values that span a larger ratio than this get a log axis.
const LINEAR_SPAN_MAX: f64 = 20.0;

/// The x axis of a chart against the values of a sweep.
pub(super) struct SweepAxis {
    pub(super) axis: Axis,
    /// The position of each value, in sweep order.
    pub(super) positions: Vec<f64>,
    /// The labels of the values. Empty if they are numbers.
    pub(super) names: Vec<String>,
}

impl SweepAxis {
    pub(super) fn of(sweep: &SweptAxis) -> Self {
        match numbers(sweep) {
            Some((positions, unit)) => {
                let axis = if needs_log_axis(&positions) {
                    Axis::log(sweep.label(), unit)
                } else {
                    Axis::linear(sweep.label(), unit)
                };
                SweepAxis { axis, positions, names: Vec::new() }
            }
            None => {
                let positions: Vec<f64> = (1..=sweep.values.len()).map(|position| position as f64).collect();
                let name = |value: &SweptValue| match &*value.text() {
                    text @ ("true" | "false") => format!("{} = {text}", sweep.label()),
                    text => text.to_owned(),
                };
                let names = sweep.values.iter().map(name).collect();
                SweepAxis { axis: Axis::linear(sweep.label(), Unit::Count), positions, names }
            }
        }
    }
}

fn needs_log_axis(numbers: &[f64]) -> bool {
    let lowest = numbers.iter().copied().fold(f64::INFINITY, f64::min);
    let highest = numbers.iter().copied().fold(0.0, f64::max);
    lowest > 0.0 && highest / lowest > LINEAR_SPAN_MAX
}

/// Returns the values as numbers with their unit, if all are of one kind. Rates keep the unit of the first value.
pub(super) fn numbers(sweep: &SweptAxis) -> Option<(Vec<f64>, Unit)> {
    let (mut numbers, kind) = sweep.numbers()?;
    let named = |name: &str| Unit::Named(name.to_owned());
    let unit = match kind {
        Kind::Share => Unit::Ratio,
        Kind::Duration => Unit::Seconds,
        Kind::Size => Unit::Bytes,
        Kind::Rate => {
            let rate_unit = crate::studies::rate_unit::unit_of_axis(sweep).unwrap_or_default();
            for number in &mut numbers {
                *number *= rate_unit.seconds();
            }
            named(&format!("1{}", rate_unit.symbol()))
        }
        Kind::Bandwidth => named("B/s"),
        Kind::Number | Kind::Positive | Kind::Count => Unit::Count,
    };
    Some((numbers, unit))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn axis(values: &str) -> SweepAxis {
        let text = format!("key = \"a.b\"\nvalues = {values}");
        let axis: ceiling_scenario::AxisFile = toml::from_str(&text).expect("an axis");
        SweepAxis::of(&axis.resolved().expect("the axis is valid"))
    }

    #[test]
    fn numbers_of_one_kind_go_on_a_numeric_axis() {
        let positions = |values| (axis(values).positions, axis(values).axis.unit);
        assert_eq!(positions("[1, 2.5]"), (vec![1.0, 2.5], Unit::Count));
        assert_eq!(positions("['100 %', '20 %']"), (vec![1.0, 0.2], Unit::Ratio));
        assert_eq!(positions("['50 us', '5 ms']"), (vec![50e-6, 5e-3], Unit::Seconds));
        assert_eq!(positions("['512 B', '1 KiB']"), (vec![512.0, 1024.0], Unit::Bytes));
        assert_eq!(positions("['30 /min', '60 /min']"), (vec![30.0, 60.0], Unit::Named("1/min".to_owned())));
    }

    #[test]
    fn a_wide_range_gets_a_log_axis() {
        assert_eq!(axis("['50 us', '5 ms']").axis, Axis::log("a.b", Unit::Seconds));
        assert_eq!(axis("[0, 1, 1000]").axis, Axis::linear("a.b", Unit::Count));
    }

    #[test]
    fn other_values_are_evenly_spaced_and_labeled() {
        for values in ["['push', 'both']", "['1 s', 2]", "['1 s', '2 B']", "[true, false]"] {
            let axis = axis(values);
            assert_eq!((axis.positions, axis.names.len()), (vec![1.0, 2.0], 2), "{values}");
        }
    }
}
