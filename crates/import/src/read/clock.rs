//! Parses the timestamps of a log, given as numbers or dates, into nanoseconds since 1970.
//!
//! A date without an offset is in the clock's time zone: UTC, unless `--zone` names another.

use ceiling_tables::Date;
use jiff::Timestamp;
use jiff::tz::TimeZone;

/// Days from the spreadsheet epoch (December 30, 1899) to the Unix epoch.
const DAYS_TO_1970: f64 = 25_569.0;
/// A number with this many decimals is no timestamp.
const DECIMAL_COUNT_LIMIT: usize = 40;

#[derive(Clone, Debug, Default)]
pub(crate) struct Clock {
    /// `None` stands for UTC.
    zone: Option<TimeZone>,
    /// Whether `03/04/2026` means April 3.
    pub(crate) is_day_first: bool,
    /// Whether numbers are days since the end of 1899, as spreadsheets count them.
    pub(crate) counts_days: bool,
}

/// A parsed timestamp. A local time has two possible values during the hour that repeats when daylight saving time
/// ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Instant {
    pub(crate) ns: i64,
    /// The later value. It equals `ns` if the timestamp is unambiguous.
    pub(crate) later_ns: i64,
}

impl Instant {
    pub(crate) fn exact(ns: i64) -> Self {
        Instant { ns, later_ns: ns }
    }

    pub(crate) fn later(self, by_ns: i64) -> Self {
        Instant { ns: self.ns.saturating_add(by_ns), later_ns: self.later_ns.saturating_add(by_ns) }
    }

    /// Resolves the ambiguity by choosing the value nearer to `other_ns`.
    pub(crate) fn nearest(self, other_ns: i64) -> Instant {
        let is_later = self.later_ns.abs_diff(other_ns) < self.ns.abs_diff(other_ns);
        Instant::exact(if is_later { self.later_ns } else { self.ns })
    }

    /// Returns the earlier value, or the later value if the earlier one precedes `earlier_ns`.
    pub(crate) fn not_before(self, earlier_ns: i64) -> i64 {
        if self.ns < earlier_ns { self.later_ns } else { self.ns }
    }
}

impl Clock {
    /// Creates a clock for a time zone such as `Europe/Berlin`, or for UTC if `name` is empty.
    pub(crate) fn in_zone(name: &str) -> Option<Clock> {
        let zone = if name.is_empty() { None } else { Some(TimeZone::get(name).ok()?) };
        Some(Clock { zone, ..Clock::default() })
    }

    pub(crate) fn with_day_first(&self) -> Clock {
        Clock { is_day_first: true, ..self.clone() }
    }

    /// Parses a Unix timestamp or a date and time. Returns `None` if the text is neither.
    pub(crate) fn read(&self, text: &str) -> Option<Instant> {
        // Spreadsheets write a narrow space before AM and PM.
        let text = text.trim().replace(['\u{a0}', '\u{202f}'], " ");
        if let Some(days) = text.parse::<f64>().ok().filter(|_| self.counts_days) {
            // Round to milliseconds, because a fractional day count is no more precise.
            let local_ms = ((days - DAYS_TO_1970) * 86_400_000.0).round() as i64;
            return self.resolve_local(Timestamp::from_millisecond(local_ms).ok()?);
        }
        if let Some(ns) = parse_unix_ns(&text) {
            return Some(Instant::exact(ns));
        }
        let date = Date::parse(&text, self.is_day_first)?;
        if date.has_offset {
            return i64::try_from(date.ns).ok().map(Instant::exact);
        }
        self.resolve_local(Timestamp::from_nanosecond(date.ns).ok()?)
    }

    /// Converts a wall-clock time in this clock's zone, given as if it were UTC.
    fn resolve_local(&self, as_utc: Timestamp) -> Option<Instant> {
        let zone = self.zone.clone().unwrap_or(TimeZone::UTC);
        let instant = zone.to_ambiguous_timestamp(TimeZone::UTC.to_datetime(as_utc));
        let ns_of = |one: Timestamp| i64::try_from(one.as_nanosecond()).ok();
        let ns = ns_of(instant.earlier().ok()?)?;
        let later_ns = ns_of(instant.later().ok()?)?;
        // In the hour that is skipped when daylight saving time starts, the two values may be in reverse order.
        Some(Instant { ns: ns.min(later_ns), later_ns: ns.max(later_ns) })
    }
}

/// Parses a Unix timestamp. The number of digits determines the unit: seconds, milliseconds, microseconds or
/// nanoseconds.
fn parse_unix_ns(text: &str) -> Option<i64> {
    let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
    let unit_ns = match whole.len() {
        ..=11 => 1_000_000_000,
        12..=14 => 1_000_000,
        15..=17 => 1_000,
        _ => 1,
    };
    parse_in_unit(text, unit_ns).filter(|_| decimals.len() < DECIMAL_COUNT_LIMIT)
}

/// Parses a decimal number in units of `unit_ns`, and returns nanoseconds.
pub(crate) fn parse_in_unit(text: &str, unit_ns: i64) -> Option<i64> {
    let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
    if whole.is_empty() || !whole.bytes().chain(decimals.bytes()).all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let fraction: f64 = if decimals.is_empty() { 0.0 } else { text[whole.len()..].parse().ok()? };
    whole.parse::<i64>().ok()?.checked_mul(unit_ns)?.checked_add((fraction * unit_ns as f64).round() as i64)
}

/// Returns the first two numbers of a date such as `03/04/2026`, or `None` if the text has another format.
pub(crate) fn slash_date_prefix(text: &str) -> Option<(u32, u32)> {
    let mut parts = text.trim().splitn(3, '/');
    let first = parts.next()?.parse().ok()?;
    let second = parts.next()?.parse().ok()?;
    let has_year = parts.next()?.bytes().take_while(u8::is_ascii_digit).count() == 4;
    has_year.then_some((first, second))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ns(zone: &str, text: &str) -> Option<i64> {
        Clock::in_zone(zone)?.read(text).map(|instant| instant.ns)
    }

    #[test]
    fn all_timestamp_formats_parse_to_the_same_instant() {
        let spellings = [
            "1797530641500",
            "1797530641.5",
            "1797530641500000000",
            "2026-12-17T18:04:01.5Z",
            "2026-12-17 18:04:01.500000",
            "2026-12-17 18:04:01,500",
            "2026-12-17T19:04:01.5+01:00",
            "2026-12-17 19:04:01.5 +0100",
            "2026-12-17 18:04:01.5 UTC",
            "2026-12-17 18:04:01.5 +0000 UTC",
            "17.12.2026 18:04:01.5",
            "17.12.2026 18:04:01,5",
            "2026/12/17 18:04:01.5",
            "12/17/2026 18:04:01.5",
            "2026-12-17\u{a0}18:04:01.5",
        ];
        for text in spellings {
            assert_eq!(ns("", text), Some(1_797_530_641_500_000_000), "{text}");
        }
        for text in [
            "12/17/2026 6:04:01 PM",
            "12/17/2026 6:04:01\u{202f}PM",
            "Thu, 17 Dec 2026 18:04:01 +0000",
            "Thu, 17 Dec 2026 18:04:01 GMT",
            "17.12.2026 18:04:01 UTC",
            "17/Dec/2026:18:04:01 +0000",
        ] {
            assert_eq!(ns("", text), Some(1_797_530_641_000_000_000), "{text}");
        }
        for text in
            ["", "soon", "2026-13-01 00:00:00", "12:30", "2026-12-17T18:04:0äöü", "9999999999999999999999"]
        {
            assert_eq!(ns("", text), None, "{text}");
        }
    }

    #[test]
    fn a_repeated_hour_is_resolved_by_the_preceding_timestamp() {
        let clock = Clock::in_zone("Europe/Berlin").expect("a zone");
        let began = clock.read("2026-10-25 02:50:00").expect("a time");
        let ended = clock.read("2026-10-25 02:10:00").expect("a time");
        assert_eq!((ended.not_before(began.ns) - began.ns) / 60_000_000_000, 20);
        assert!(Clock::in_zone("Europe/Nowhere").is_none());
    }
}
