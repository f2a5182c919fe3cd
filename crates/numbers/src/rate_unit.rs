//! The units in which rates are shown, and the rules that choose one.

use crate::decimals;

/// Throughputs are shown per hour if the highest is below this value.
const HOURLY_BELOW_HZ: f64 = 0.01;

/// The unit in which rates are shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RateUnit {
    /// `/s`
    #[default]
    PerSecond,
    /// `/min`
    PerMinute,
    /// `/h`
    PerHour,
    /// `/d`
    PerDay,
}

impl RateUnit {
    /// All units, from the shortest time to the longest.
    pub const ALL: [RateUnit; 4] =
        [RateUnit::PerSecond, RateUnit::PerMinute, RateUnit::PerHour, RateUnit::PerDay];

    /// The shortest unit of time, up to a day, in which the rate `hz` is at least 1.
    pub fn fitting(hz: f64) -> RateUnit {
        RateUnit::ALL.into_iter().find(|unit| hz * unit.seconds() >= 1.0).unwrap_or(RateUnit::PerDay)
    }

    /// The unit for a table of throughputs: per second, or per hour if all are very low.
    pub fn for_throughputs(throughputs_hz: impl Iterator<Item = f64>) -> RateUnit {
        let highest_hz = throughputs_hz.fold(0.0, f64::max);
        if highest_hz > 0.0 && highest_hz < HOURLY_BELOW_HZ { RateUnit::PerHour } else { RateUnit::PerSecond }
    }

    /// Formats the rate `hz` in this unit, with one to three decimals.
    pub fn format(self, hz: f64) -> String {
        let value = hz * self.seconds();
        let decimals = 1 + decimals(value, &[100.0, 10.0]);
        format!("{value:.decimals$}{}", self.suffix())
    }

    /// The factor that converts a rate per second to this unit.
    pub fn seconds(self) -> f64 {
        match self {
            RateUnit::PerSecond => 1.0,
            RateUnit::PerMinute => 60.0,
            RateUnit::PerHour => 3_600.0,
            RateUnit::PerDay => 86_400.0,
        }
    }

    /// The symbol, such as `/min`.
    pub fn symbol(self) -> &'static str {
        self.suffix().trim_start()
    }

    /// The symbol with a leading space, to append to a number.
    pub fn suffix(self) -> &'static str {
        match self {
            RateUnit::PerSecond => " /s",
            RateUnit::PerMinute => " /min",
            RateUnit::PerHour => " /h",
            RateUnit::PerDay => " /d",
        }
    }

    /// The unit of throughput, for a column heading or an axis.
    pub fn tasks_label(self) -> &'static str {
        match self {
            RateUnit::PerSecond => "tasks/s",
            RateUnit::PerMinute => "tasks/min",
            RateUnit::PerHour => "tasks/h",
            RateUnit::PerDay => "tasks/d",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rate_takes_the_shortest_unit_in_which_it_reaches_one() {
        let texts = [250.0, 1.0, 0.5, 0.001, 1e-6].map(|hz| RateUnit::fitting(hz).format(hz));
        assert_eq!(texts, ["250.0 /s", "1.000 /s", "30.00 /min", "3.600 /h", "0.086 /d"]);
    }

    #[test]
    fn throughputs_are_hourly_only_if_all_are_low() {
        let units =
            [[0.001, 0.005], [0.001, 0.5], [0.0, 0.0]].map(|hz| RateUnit::for_throughputs(hz.into_iter()));
        assert_eq!(units, [RateUnit::PerHour, RateUnit::PerSecond, RateUnit::PerSecond]);
    }
}
