//! Formats durations, rates and names for scenarios and reports.

use ceiling_core::kernel::SimDuration;
use ceiling_numbers::RateUnit;
use ceiling_wording::document::Table;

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

/// A table of `rows` under a `heading`.
pub(crate) fn table(
    heading: &[&str],
    rows: impl IntoIterator<Item = Vec<String>>,
    is_left: &[bool],
) -> Table {
    let heading = heading.iter().copied().map(str::to_owned).collect();
    Table::new([heading].into_iter().chain(rows), is_left)
}

/// Formats numbers as a list, such as "1, 2 and 3".
pub(crate) fn listed(counts: &[u32]) -> String {
    let mut texts: Vec<String> = counts.iter().map(u32::to_string).collect();
    let last = texts.pop().unwrap_or_default();
    if texts.is_empty() { last } else { format!("{} and {last}", texts.join(", ")) }
}
