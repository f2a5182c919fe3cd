//! Clock: reads the times in a log, given as numbers or as dates, as nanoseconds since 1970.
//!
//! A date without an offset is in the clock's time zone: UTC, unless `--zone` names another.

use ceiling_tables::internal::Date;
use jiff::Timestamp;
use jiff::tz::TimeZone;

/// From the zero of spreadsheets to 1970.
const DAYS_TO_1970: f64 = 25_569.0;

/// How the times of a record are read.
#[derive(Clone, Debug)]
pub(crate) struct Clock {
    zone: TimeZone,
    /// Whether `03/04/2026` is the third of April.
    pub(crate) is_day_first: bool,
    /// Whether numbers are days since the end of 1899, as spreadsheets count them.
    counts_days: bool,
}

/// When something was, by a clock that may be set back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Instant {
    /// In nanoseconds since 1970.
    pub(crate) ns: i64,
    /// The other instant at which the clock showed the same: an hour later, as it was set back.
    pub(crate) again_ns: i64,
}

impl Instant {
    /// By a clock that is never set back.
    pub(crate) fn exact(ns: i64) -> Self {
        Instant { ns, again_ns: ns }
    }

    /// So much later, or earlier.
    pub(crate) fn later(self, by_ns: i64) -> Self {
        Instant { ns: self.ns.saturating_add(by_ns), again_ns: self.again_ns.saturating_add(by_ns) }
    }

    /// The one that is nearer to another instant, and no other.
    pub(crate) fn nearest(self, other_ns: i64) -> Instant {
        let is_again = self.again_ns.abs_diff(other_ns) < self.ns.abs_diff(other_ns);
        Instant::exact(if is_again { self.again_ns } else { self.ns })
    }

    /// The one that is not before `earlier_ns`, if one of them is.
    pub(crate) fn not_before(self, earlier_ns: i64) -> i64 {
        if self.ns < earlier_ns { self.again_ns } else { self.ns }
    }
}

impl Clock {
    /// A clock in the zone of this name, such as `Europe/Berlin`.
    pub(crate) fn in_zone(name: &str) -> Option<Clock> {
        let zone = if name.is_empty() { TimeZone::UTC } else { TimeZone::get(name).ok()? };
        Some(Clock { zone, is_day_first: false, counts_days: false })
    }

    /// The same clock, for dates with slashes that begin with the day.
    pub(crate) fn with_day_first(self) -> Clock {
        Clock { is_day_first: true, ..self }
    }

    /// The same clock, for numbers that a spreadsheet counts in days.
    pub(crate) fn in_days(self) -> Clock {
        Clock { counts_days: true, ..self }
    }

    /// Reads a number that counts from 1970, or a date and time. `None` if it is neither.
    pub(crate) fn read(&self, text: &str) -> Option<Instant> {
        // Spreadsheets write a narrow space before AM and PM.
        let text = text.trim().replace(['\u{a0}', '\u{202f}'], " ");
        if let Some(days) = text.parse::<f64>().ok().filter(|_| self.counts_days) {
            // To the millisecond: a day's fraction has no more digits.
            let local_ms = ((days - DAYS_TO_1970) * 86_400_000.0).round() as i64;
            return self.of_local(Timestamp::from_millisecond(local_ms).ok()?);
        }
        if let Some(ns) = counted_ns(&text) {
            return Some(Instant::exact(ns));
        }
        let date = Date::parse(&text, self.is_day_first)?;
        if date.has_offset {
            return i64::try_from(date.ns).ok().map(Instant::exact);
        }
        self.of_local(Timestamp::from_nanosecond(date.ns).ok()?)
    }

    /// Converts a wall-clock time in this clock's zone, given as if it were UTC.
    fn of_local(&self, as_utc: Timestamp) -> Option<Instant> {
        let instant = self.zone.to_ambiguous_timestamp(TimeZone::UTC.to_datetime(as_utc));
        let [ns, again_ns] = [instant.earlier(), instant.later()].map(|one| ns_of(one.ok()?));
        // Where a clock was set forward, the two readings are an hour apart the other way round.
        let (ns, again_ns) = (ns?, again_ns?);
        Some(Instant { ns: ns.min(again_ns), again_ns: ns.max(again_ns) })
    }
}

/// Seconds, milliseconds, microseconds or nanoseconds: by the number of their digits.
pub(crate) fn counted_ns(text: &str) -> Option<i64> {
    let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
    counted_in(
        text,
        match whole.len() {
            ..=11 => 1_000_000_000,
            12..=14 => 1_000_000,
            15..=17 => 1_000,
            _ => 1,
        },
    )
    .filter(|_| decimals.len() < 40)
}

/// A number that counts in this unit.
pub(crate) fn counted_in(text: &str, unit_ns: i64) -> Option<i64> {
    let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
    if whole.is_empty() || !whole.bytes().chain(decimals.bytes()).all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let part: f64 = format!("0.{decimals}0").parse().ok()?;
    whole.parse::<i64>().ok()?.checked_mul(unit_ns)?.checked_add((part * unit_ns as f64).round() as i64)
}

/// Whether the text is a date with slashes, and if so, its first two numbers.
pub(crate) fn slashed(text: &str) -> Option<(u32, u32)> {
    let mut parts = text.trim().splitn(3, '/');
    let (first, second) = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
    let has_year = parts.next()?.bytes().take_while(u8::is_ascii_digit).count() == 4;
    has_year.then_some((first, second))
}

fn ns_of(timestamp: Timestamp) -> Option<i64> {
    i64::try_from(timestamp.as_nanosecond()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ns(zone: &str, text: &str) -> Option<i64> {
        Clock::in_zone(zone)?.read(text).map(|instant| instant.ns)
    }

    #[test]
    fn one_instant_in_all_its_spellings() {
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
    fn an_hour_that_comes_twice_is_told_by_what_was_before() {
        let clock = Clock::in_zone("Europe/Berlin").expect("a zone");
        let began = clock.read("2026-10-25 02:50:00").expect("a time");
        let ended = clock.read("2026-10-25 02:10:00").expect("a time");
        assert_eq!((ended.not_before(began.ns) - began.ns) / 60_000_000_000, 20);
        assert!(Clock::in_zone("Europe/Nowhere").is_none());
    }
}
