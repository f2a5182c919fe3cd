//! Formats durations, rates and names for scenarios and reports.

use std::fmt::Write;

use ceiling_core::kernel::SimDuration;

/// Formats a duration with four significant digits, in scenario syntax.
pub(crate) fn duration(seconds: f64) -> String {
    let ns = (seconds.clamp(0.0, 3e9) * 1e9).round() as u64;
    let digits = if ns == 0 { 0 } else { ns.ilog10() };
    let unit = 10_u64.pow(digits.saturating_sub(3));
    SimDuration::from_ns((ns + unit / 2) / unit * unit).to_string()
}

/// Formats a rate in scenario syntax, in the unit that [`RateUnit::fitting`] chooses.
pub(crate) fn rate(hz: f64) -> String {
    RateUnit::fitting(hz).format(hz)
}

/// A unit of rate, such as `/min`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RateUnit {
    /// The length of the unit of time, in seconds.
    pub(crate) seconds: f64,
    pub(crate) symbol: &'static str,
}

impl RateUnit {
    /// Returns the shortest unit of time, up to a day, in which the rate `hz` is at least 1.
    pub(crate) fn fitting(hz: f64) -> RateUnit {
        let units = [(1.0, "/s"), (60.0, "/min"), (3_600.0, "/h"), (86_400.0, "/d")];
        let (seconds, symbol) =
            units.into_iter().find(|(seconds, _)| hz * seconds >= 1.0).unwrap_or(units[3]);
        RateUnit { seconds, symbol }
    }

    /// Formats the rate `hz` in this unit, with one to three decimals.
    pub(crate) fn format(self, hz: f64) -> String {
        let value = hz * self.seconds;
        let decimals = 1 + ceiling_numbers::decimals(value, &[100.0, 10.0]);
        format!("{value:.decimals$} {}", self.symbol)
    }
}

/// Formats text as a TOML string.
pub(crate) fn quoted(text: &str) -> String {
    toml::Value::from(text).to_string()
}

/// Returns `name`, with a number appended if the name is already taken.
pub(crate) fn unique(name: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let numbered = (2..).map(|number: u32| format!("{name} {number}"));
    let mut names = std::iter::once(name.to_owned()).chain(numbered);
    names.find(|name| !is_taken(name)).expect("some numbered name is free")
}

/// Formats numbers as a list, such as "1, 2 and 3".
pub(crate) fn listed(counts: &[u32]) -> String {
    let mut text = String::new();
    for (index, count) in counts.iter().enumerate() {
        let separator = if index == 0 {
            ""
        } else if index + 1 == counts.len() {
            " and "
        } else {
            ", "
        };
        let _ = write!(text, "{separator}{count}");
    }
    text
}
