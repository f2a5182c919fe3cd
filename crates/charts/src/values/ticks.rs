//! Chooses and labels the ticks of an axis.
//!
//! Candidate tick sets are tried from dense to sparse, and the first whose labels fit is used. A log axis tries the
//! 1-2-5 sequence, then every decade, then every second decade, and so on. Time axes use clock units, so 10 s is
//! followed by 1 min.

use crate::description::{Scale, Unit};
use crate::values::mapping::{Mapping, decade_of, power_of_ten};
use crate::values::quantity;

/// A labeled value on an axis.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Tick {
    pub(crate) value: f64,
    pub(crate) label: String,
}

/// The major and minor ticks of an axis.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Ticks {
    /// Ticks with a label and a grid line.
    pub(crate) major: Vec<Tick>,
    /// Ticks with only a short mark.
    pub(crate) minor: Vec<f64>,
}

impl Ticks {
    /// Returns a single major tick at `value`.
    pub(crate) fn only(value: f64, unit: &Unit) -> Self {
        Self { major: labeled_ticks(&[value], unit, true), minor: Vec::new() }
    }
}

/// Returns the densest set of ticks that fits, or the sparsest set if none does.
pub(crate) fn ticks(range: &Mapping, unit: &Unit, fits: impl Fn(&[Tick]) -> bool) -> Ticks {
    let candidates = match range.scale {
        Scale::Linear => linear_candidates(range, unit),
        Scale::Log => log_candidates(range, unit),
    };
    let is_linear = range.scale == Scale::Linear;
    let labeled = candidates.into_iter().map(|values| labeled_ticks(&values, unit, is_linear));
    let mut enough: Vec<Vec<Tick>> = labeled.filter(|ticks| ticks.len() >= 2).collect();
    let sparsest = enough.pop().unwrap_or_default();
    let major = enough.into_iter().find(|ticks| fits(ticks)).unwrap_or(sparsest);
    let major = if is_linear { major } else { with_ends(major, range, unit, &fits) };
    let minor = if is_linear { Vec::new() } else { minor_values(range, unit, &major) };
    Ticks { major, minor }
}

/// Adds a tick near each end of a log axis that would otherwise have a long stretch without a label.
fn with_ends(
    mut major: Vec<Tick>,
    range: &Mapping,
    unit: &Unit,
    fits: impl Fn(&[Tick]) -> bool,
) -> Vec<Tick> {
    const UNLABELED_RATIO_MAX: f64 = 0.15;
    let round = on_axis(
        range,
        |decade| [1.0, 2.0, 3.0, 5.0].map(|digit| digit * power_of_ten(decade)).to_vec(),
        unit,
    );
    let is_far = |one: f64, other: f64| {
        libm::log(one / other).abs() > UNLABELED_RATIO_MAX * libm::log(range.upper / range.lower)
    };
    for (end, value, is_first) in [(range.lower, round.first(), true), (range.upper, round.last(), false)] {
        let mut values: Vec<f64> = major.iter().map(|tick| tick.value).collect();
        let nearest = if is_first { values.first() } else { values.last() };
        let Some((nearest, value)) = nearest.copied().zip(value.copied()) else { continue };
        values.insert(if is_first { 0 } else { values.len() }, value);
        let extended = labeled_ticks(&values, unit, false);
        if is_far(end, nearest) && value != nearest && fits(&extended) {
            major = extended;
        }
    }
    major
}

fn labeled_ticks(values: &[f64], unit: &Unit, is_linear: bool) -> Vec<Tick> {
    let labels = quantity::format_values(values, unit, is_linear);
    values.iter().zip(labels).map(|(&value, label)| Tick { value, label }).collect()
}

/// Returns tick sets at multiples of round steps, from about twenty steps per axis down to one.
fn linear_candidates(range: &Mapping, unit: &Unit) -> Vec<Vec<f64>> {
    let length = range.upper - range.lower;
    let first = decade_of(length / 20.0);
    let steps = round_steps(length / 20.0, length, unit, first);
    steps.into_iter().map(|step| multiples(range, step)).collect()
}

fn multiples(range: &Mapping, step: f64) -> Vec<f64> {
    let first = libm::ceil(range.lower / step - 1e-9) as i64;
    let last = libm::floor(range.upper / step + 1e-9) as i64;
    (first..=last).map(|multiple| multiple as f64 * step).collect()
}

/// Returns the round step sizes from `shortest` to `longest`: the 1-2-5 sequence, or clock steps for long times.
fn round_steps(shortest: f64, longest: f64, unit: &Unit, decade_first: i32) -> Vec<f64> {
    let is_clock = *unit == Unit::Seconds && longest > 60.0;
    let mut steps: Vec<f64> = (decade_first..=decade_of(longest) + 1)
        .flat_map(|decade| [1.0, 2.0, 5.0].map(|digit| digit * power_of_ten(decade)))
        .filter(|&step| !is_clock || step < 60.0)
        .collect();
    if is_clock {
        let minutes = [1.0, 2.0, 5.0, 10.0, 15.0, 30.0].map(|step| step * 60.0);
        let hours =
            (0..6).flat_map(|decade| [1.0, 2.0, 5.0].map(|digit| digit * power_of_ten(decade) * 3600.0));
        steps.extend(minutes.into_iter().chain(hours));
    }
    steps.retain(|&step| step >= shortest && step <= longest);
    steps
}

/// Returns tick sets for the 1-2-5 sequence, for every decade, and for every 2nd, 3rd, 4th and 6th decade.
fn log_candidates(range: &Mapping, unit: &Unit) -> Vec<Vec<f64>> {
    let fine =
        on_axis(range, |decade| [1.0, 2.0, 5.0].map(|digit| digit * power_of_ten(decade)).to_vec(), unit);
    let decades = on_axis(range, |decade| vec![power_of_ten(decade)], unit);
    let thinned = [2, 3, 4, 6].map(|step| decades.iter().copied().step_by(step).collect());
    let mut candidates = vec![fine.clone(), decades];
    candidates.extend(thinned);
    // If the range contains fewer than two powers of ten, fall back to the 1-2-5 sequence even if it is crowded.
    if candidates[1].len() < 2 {
        candidates.push(fine);
    }
    candidates
}

/// Returns the values of `values_of` for each decade that are within the range. Long times use decades of minutes and
/// hours. Values of 45 to 60 seconds or minutes are skipped, because they would be too close to the next unit.
fn on_axis(range: &Mapping, values_of: impl Fn(i32) -> Vec<f64>, unit: &Unit) -> Vec<f64> {
    let decades = decade_of(range.lower) - 4..=decade_of(range.upper) + 1;
    let (seconds, clock): (Vec<f64>, Vec<f64>) = if *unit == Unit::Seconds {
        let plain = decades.clone().flat_map(&values_of).filter(|&value| value < 45.0).collect();
        let minutes = (0..2).flat_map(&values_of).map(|value| value * 60.0).filter(|&value| value < 2_700.0);
        let hours = (0..8).flat_map(&values_of).map(|value| value * 3600.0);
        (plain, minutes.chain(hours).collect())
    } else {
        (decades.flat_map(&values_of).collect(), Vec::new())
    };
    seconds.into_iter().chain(clock).filter(|&value| range.contains(value)).collect()
}

/// Returns the minor ticks of a log axis, excluding major ticks. Returns none if the axis spans too many decades.
fn minor_values(range: &Mapping, unit: &Unit, major: &[Tick]) -> Vec<f64> {
    const DECADES_MAX: f64 = 6.5;
    if libm::log10(range.upper / range.lower) > DECADES_MAX {
        return Vec::new();
    }
    let digits = |decade: i32| (2..10).map(|digit| f64::from(digit) * power_of_ten(decade)).collect();
    let is_major = |value: f64| major.iter().any(|tick| (tick.value - value).abs() < value * 1e-9);
    on_axis(range, digits, unit).into_iter().filter(|&value| !is_major(value)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels(scale: Scale, lower: f64, upper: f64, unit: &Unit, count_max: usize) -> Vec<String> {
        let range = Mapping { scale, lower, upper };
        let ticks = ticks(&range, unit, |ticks| ticks.len() <= count_max);
        ticks.major.into_iter().map(|tick| tick.label).collect()
    }

    #[test]
    fn long_log_axis_has_a_tick_per_decade() {
        assert_eq!(labels(Scale::Log, 10.0, 1e4, &Unit::Count, 6), ["10", "100", "1k", "10k"]);
    }

    #[test]
    fn short_log_axis_has_ticks_at_1_2_5() {
        assert_eq!(labels(Scale::Log, 10.0, 200.0, &Unit::Count, 6), ["10", "20", "50", "100", "200"]);
    }

    #[test]
    fn a_log_axis_is_labeled_near_both_ends() {
        assert_eq!(labels(Scale::Log, 4.0, 400.0, &Unit::Seconds, 4), ["5 s", "10 s", "1 min", "5 min"]);
    }

    #[test]
    fn twelve_decades_are_thinned() {
        assert_eq!(labels(Scale::Log, 1e-3, 1e9, &Unit::Count, 6), ["0.001", "1", "1k", "1M", "1G"]);
    }

    #[test]
    fn long_times_use_minutes_and_hours() {
        let expected = ["100 ms", "1 s", "10 s", "1 min", "10 min", "1 h"];
        assert_eq!(labels(Scale::Log, 0.1, 3600.0, &Unit::Seconds, 7), expected);
    }

    #[test]
    fn linear_ticks_are_round_numbers() {
        assert_eq!(labels(Scale::Linear, 0.0, 104.0, &Unit::Count, 6), ["0", "20", "40", "60", "80", "100"]);
    }

    #[test]
    fn linear_minutes_are_whole() {
        let expected = ["0", "2 min", "4 min", "6 min", "8 min", "10 min"];
        assert_eq!(labels(Scale::Linear, 0.0, 600.0, &Unit::Seconds, 6), expected);
    }
}
