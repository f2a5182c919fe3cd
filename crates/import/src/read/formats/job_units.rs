//! Splits the headers of a job log into names and units, and parses durations.
//!
//! A duration may be `80 s`, `1m 20s`, `00:01:20`, `PT1M20S`, or a number in the column's unit or in seconds.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Quantity;

use super::job_names::JobColumn;
use super::request_log;

/// Splits a header into a base name of lowercase letters and digits, and a unit in nanoseconds. `duration_ms`,
/// `Duration (ms)`, `durationMs` and `DURATIONMS` are the same.
pub(super) fn without_unit(name: &str) -> (String, Option<i64>) {
    const S: i64 = 1_000_000_000;
    const UNITS: [(&[&str], i64); 6] = [
        (&["ms", "msec", "millis", "milliseconds"], S / 1_000),
        (&["us", "µs", "μs", "usec", "micros", "microseconds"], S / 1_000_000),
        (&["ns", "nanos", "nanoseconds"], 1),
        (&["s", "sec", "secs", "seconds", "sekunden"], S),
        (&["min", "mins", "minutes", "minuten"], 60 * S),
        (&["h", "hr", "hrs", "hours", "std", "stunden"], 3_600 * S),
    ];
    let whole = folded(name);
    let last = folded(last_word(name));
    let split = |unit: &str| {
        let stem = whole.strip_suffix(unit).filter(|stem| !stem.is_empty())?;
        let stem = stem.strip_suffix("in").filter(|stem| is_usual(stem)).unwrap_or(stem);
        // Without a boundary, a single letter is no unit: `runs` and `ts` are not in seconds.
        (last == unit || unit.len() > 1 && is_usual(stem)).then(|| stem.to_owned())
    };
    let unit =
        UNITS.iter().find_map(|(units, ns)| Some((units.iter().find_map(|unit| split(unit))?, Some(*ns))));
    unit.unwrap_or((whole, None))
}

/// Returns the letters and digits of a name in lowercase.
pub(super) fn folded(name: &str) -> String {
    name.chars().filter(|one| one.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// Returns the text after the last separator, or from the last capital that follows a lowercase letter.
fn last_word(name: &str) -> &str {
    let word =
        name.rsplit(|one: char| !one.is_alphanumeric()).find(|word| !word.is_empty()).unwrap_or_default();
    let pairs = word.chars().zip(word.char_indices().skip(1));
    let capitals = pairs.filter(|(before, (_, one))| before.is_lowercase() && one.is_uppercase());
    &word[capitals.last().map_or(0, |(_, (at, _))| at)..]
}

/// Returns `true` if `stem` is the name `usual` without its underscores.
pub(super) fn is_stem_of(stem: &str, usual: &str) -> bool {
    usual.bytes().filter(|byte| *byte != b'_').eq(stem.bytes())
}

fn is_usual(stem: &str) -> bool {
    let of_jobs = JobColumn::ALL.into_iter().filter(|one| !one.is_text()).flat_map(JobColumn::usual_names);
    let mut names =
        of_jobs.chain(request_log::NAMES.into_iter().flat_map(|(_, names)| names.iter().copied()));
    stem.len() > 1 && names.any(|usual| is_stem_of(stem, usual))
}

/// Returns `true` if a header, split by [`without_unit`], matches the name `usual` of `column`. A unit is allowed, except
/// on text columns.
pub(super) fn header_matches((stem, unit): &(String, Option<i64>), column: JobColumn, usual: &str) -> bool {
    let is_run = column == JobColumn::Duration && stem == "run" && unit.is_some();
    is_run || is_stem_of(stem, usual) && !(column.is_text() && unit.is_some())
}

/// Parses a duration into nanoseconds. A plain number is in `unit_ns`, or else in seconds.
pub(super) fn duration_ns(text: &str, unit_ns: Option<i64>) -> Option<i64> {
    let ns = match text.parse::<f64>() {
        Ok(number) => number * unit_ns.unwrap_or(1_000_000_000) as f64,
        Err(_) => parse_duration_s(text)? * 1e9,
    };
    (ns.is_finite() && ns >= 0.0).then_some(ns as i64)
}

/// The warning about columns or keys whose numbers are assumed to be seconds.
pub(super) fn unit_warning(names: &[String], is_anonymous: bool) -> String {
    let (listed, first) = match names {
        [first, ..] if !is_anonymous => (format!(" in `{}`", names.join("`, `")), first.as_str()),
        _ => (String::new(), "duration"),
    };
    format!(
        "the numbers{listed} have no unit, and are read as seconds; for another unit, use a name such as `{first}_ms`"
    )
}

/// Returns `true` if the text starts like a duration of ISO 8601, such as `PT24.5S`.
pub(super) fn is_iso_duration(text: &str) -> bool {
    text.starts_with(['P', 'p'])
}

/// Parses a duration such as `00:01:20`, `1-02:03:04`, `1m 20s`, `80 s` or `PT1M20S` into seconds.
pub(super) fn parse_duration_s(text: &str) -> Option<f64> {
    if is_iso_duration(text) {
        let duration =
            text.parse::<jiff::Span>().ok()?.to_duration(jiff::SpanRelativeTo::days_are_24_hours());
        return Some(duration.ok()?.as_secs_f64());
    }
    if text.contains(':') {
        let clock =
            text.rsplit(|character: char| !character.is_ascii_digit() && !".:".contains(character)).next()?;
        let days = &text[..text.len() - clock.len()];
        let day_count = days.trim_end_matches(|character: char| !character.is_ascii_digit());
        let day_count = if days.is_empty() { 0.0 } else { day_count.parse::<f64>().ok()? };
        let parts = clock.split(':').map(|part| part.parse::<f64>().ok());
        let seconds = parts.reduce(|seconds, part| Some(seconds? * 60.0 + part?))??;
        return Some(day_count * 86_400.0 + seconds);
    }
    let mut total_s = 0.0;
    let mut rest = text.trim();
    while !rest.is_empty() {
        let unit_at = rest.find(char::is_alphabetic)?;
        let length = rest[unit_at..].find(|character: char| character.is_ascii_digit());
        let (part, later) = rest.split_at(length.map_or(rest.len(), |length| unit_at + length));
        let number = part[..unit_at].trim();
        let unit = part[unit_at..].trim();
        let unit = if unit == "m" { "min" } else { unit };
        total_s += SimDuration::from_text(&format!("{number} {unit}")).ok()?.as_s();
        rest = later;
    }
    Some(total_s).filter(|_| !text.trim().is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn human_readable_durations_are_parsed() {
        for (text, seconds) in [
            ("80 s", 80.0),
            ("1m 20s", 80.0),
            ("1 h 5 min", 3_900.0),
            ("1.5s", 1.5),
            ("PT24.5S", 24.5),
            ("PT1M20,5S", 80.5),
            ("P1DT2H3M4S", 93_784.0),
            ("00:01:20", 80.0),
            ("1:20.5", 80.5),
            ("1-02:03:04", 93_784.0),
            ("1 day, 2:03:04", 93_784.0),
        ] {
            assert_eq!(parse_duration_s(text), Some(seconds), "{text}");
        }
        for text in ["", "soon", "12:30 Uhr", "-0:10"] {
            assert_eq!(parse_duration_s(text), None, "{text}");
        }
    }
}
