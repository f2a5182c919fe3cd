//! Computes the axis range of an interval bar chart.

use crate::description::{IntervalBar, IntervalBars, Scale};
use crate::values::extent::{Edge, extent};
use crate::values::mapping::{Mapping, decade_of, power_of_ten};

/// A log axis starts at a power of ten no greater than this fraction of the range's lower end, so that every bar has a
/// visible length.
const LOG_BELOW: f64 = 0.7;

/// Returns a range that includes all values and intervals, and any marks and lower bounds that are close to them.
pub(crate) fn x_range(chart: &IntervalBars) -> Mapping {
    let bars = || chart.rows.iter().flat_map(|row| &row.bars);
    let values: Vec<f64> = bars().flat_map(IntervalBar::values_drawn).collect();
    let nearby: Vec<f64> = bars().flat_map(IntervalBar::values_nearby).collect();
    // If no value is negative, an interval that crosses zero does not extend the axis below zero.
    let is_signed = bars().any(|bar| bar.values_drawn().first().is_some_and(|&value| value < 0.0));
    let floor = if is_signed { f64::NEG_INFINITY } else { 0.0 };
    let values: Vec<f64> = values.into_iter().map(|value| value.max(floor)).collect();
    let range = match values.is_empty() {
        true => extent(&chart.x, Edge::Y, &nearby, &[]),
        false => extent(&chart.x, Edge::Y, &values, &nearby),
    };
    match range.scale {
        Scale::Linear => range,
        Scale::Log => Mapping { lower: power_of_ten(decade_of(range.lower * LOG_BELOW)), ..range },
    }
}

/// Returns the value at which the bars start.
pub(crate) fn base(range: &Mapping) -> f64 {
    match range.scale {
        Scale::Linear => range.clamp(0.0),
        Scale::Log => range.lower,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::description::{Axis, BarRow, Color, Unit};

    fn range_of(axis: Axis, bars: impl IntoIterator<Item = IntervalBar>) -> Mapping {
        x_range(&IntervalBars::new(axis).with_rows([BarRow::new("", bars)]))
    }

    fn bar(value: f64) -> IntervalBar {
        IntervalBar::to(value, Color::Topology(0)).with_interval(value - 5.0, value + 5.0)
    }

    #[test]
    fn range_includes_negative_and_positive_bars() {
        let range = range_of(Axis::linear("", Unit::Count), [bar(-20.0), bar(10.0)]);
        assert!(range.contains(-25.0) && range.contains(15.0));
        assert_eq!(base(&range), 0.0);
    }

    #[test]
    fn log_axis_starts_at_a_power_of_ten_below_all_bars() {
        let range = range_of(Axis::log("", Unit::Count), [bar(10.0), bar(840.0)]);
        assert_eq!(base(&range), 1.0);
    }

    #[test]
    fn interval_crossing_zero_does_not_make_the_axis_negative() {
        assert_eq!(range_of(Axis::linear("", Unit::Count), [bar(3.0)]).lower, 0.0);
    }
}
