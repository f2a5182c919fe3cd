//! Spelling: numbers and names as scenarios write them.

use std::fmt::Write;

use ceiling_core::kernel::SimDuration;

/// A time with four digits, as scenarios write it.
pub(super) fn duration(seconds: f64) -> String {
    let ns = (seconds.clamp(0.0, 3e9) * 1e9).round() as u64;
    let digits = if ns == 0 { 0 } else { ns.ilog10() };
    let unit = 10_u64.pow(digits.saturating_sub(3));
    SimDuration::from_ns((ns + unit / 2) / unit * unit).to_string()
}

/// A rate with four digits, in the smallest unit of time in which it is a number above one.
pub(super) fn rate(hz: f64) -> String {
    let units = [(1.0, "/s"), (60.0, "/min"), (3_600.0, "/h"), (86_400.0, "/d")];
    let (scale, unit) = units.into_iter().find(|(scale, _)| hz * scale >= 1.0).unwrap_or(units[3]);
    let value = hz * scale;
    let decimals = 1 + ceiling_numbers::decimals(value, &[100.0, 10.0]);
    format!("{value:.decimals$} {unit}")
}

/// Text as TOML writes it.
pub(super) fn quoted(text: &str) -> String {
    toml::Value::from(text).to_string()
}

/// The name, with a number behind it if it is taken.
pub(super) fn unique(name: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let numbered = (2..).map(|number: u32| format!("{name} {number}"));
    let mut names = std::iter::once(name.to_owned()).chain(numbered);
    names.find(|name| !is_taken(name)).expect("there are more numbers than names")
}

/// Numbers as a sentence lists them.
pub(super) fn listed(counts: &[u32]) -> String {
    let mut text = String::new();
    for (place, count) in counts.iter().enumerate() {
        let between = if place == 0 {
            ""
        } else if place + 1 == counts.len() {
            " and "
        } else {
            ", "
        };
        let _ = write!(text, "{between}{count}");
    }
    text
}
