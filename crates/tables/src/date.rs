//! Parses a date and time as nanoseconds since 1970.
//!
//! No time zone database is used. A date without an offset is read as UTC, and the caller may apply a zone to it.

use jiff::Timestamp;
use jiff::civil::{DateTime, date};
use jiff::fmt::{rfc2822, strtime};
use jiff::tz::Offset;

const EPOCH: DateTime = date(1970, 1, 1).at(0, 0, 0, 0);

/// Formats with an unambiguous order of day and month, in addition to ISO 8601 and RFC 2822.
const FORMATS: [&str; 13] = [
    "%d.%m.%Y %H:%M:%S%.f",
    "%d.%m.%Y %H:%M",
    "%Y/%m/%d %H:%M:%S%.f",
    "%Y/%m/%d %H:%M",
    "%d/%b/%Y:%H:%M:%S",
    "%b %d, %Y %I:%M:%S %p",
    "%b %d, %Y %H:%M:%S",
    "%d %b %Y %H:%M:%S",
    "%d.%m.%y %H:%M:%S",
    "%d.%m.%y %H:%M",
    "%d-%b-%Y %H:%M:%S",
    "%b %d, %Y, %I:%M:%S %p",
    "%a %b %d %H:%M:%S %Y",
];
/// Common time zone abbreviations and their offsets.
const ZONES: [(&str, &str); 11] = [
    (" CEST", " +0200"),
    (" CET", " +0100"),
    (" BST", " +0100"),
    (" EDT", " -0400"),
    (" EST", " -0500"),
    (" CDT", " -0500"),
    (" CST", " -0600"),
    (" MDT", " -0600"),
    (" MST", " -0700"),
    (" PDT", " -0700"),
    (" PST", " -0800"),
];
const MONTH_FIRST: [&str; 4] =
    ["%m/%d/%Y %H:%M:%S%.f", "%m/%d/%Y %H:%M", "%m/%d/%Y %I:%M:%S %p", "%m/%d/%Y %I:%M %p"];
const DAY_FIRST: [&str; 4] =
    ["%d/%m/%Y %H:%M:%S%.f", "%d/%m/%Y %H:%M", "%d/%m/%Y %I:%M:%S %p", "%d/%m/%Y %I:%M %p"];

/// A parsed date and time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Date {
    /// Nanoseconds since 1970.
    pub ns: i128,
    /// Whether the text had an offset or a zone abbreviation. If not, `ns` assumes UTC.
    pub has_offset: bool,
}

impl Date {
    /// Parses any format that logs and spreadsheets commonly use. With `is_day_first`, `03/04/2026` is in April.
    pub fn parse(text: &str, is_day_first: bool) -> Option<Date> {
        let text = normalized(text);
        let with_slashes = if is_day_first { DAY_FIRST } else { MONTH_FIRST };
        Date::parse_exact(&text)
            .or_else(|| {
                text.parse().ok().map(|utc: Timestamp| Date { ns: utc.as_nanosecond(), has_offset: true })
            })
            .or_else(|| text.parse().ok().map(|local| Date::new(local, None)))
            .or_else(|| {
                rfc2822::parse(&text).ok().map(|zoned| Date::new(zoned.datetime(), Some(zoned.offset())))
            })
            .or_else(|| {
                FORMATS.iter().chain(&with_slashes).find_map(|format| Date::from_format(format, &text))
            })
    }

    /// Parses only dates that are unambiguous and have seconds, as a trace needs them: `2023-11-16 18:17:03.97996`,
    /// optionally with a `T` and an offset. The date may also be `2023/11/16` or `16.11.2023`. Decimals are rounded to
    /// nanoseconds. Leap seconds are rejected.
    ///
    /// Trace replay calls this for every row. It reads fixed positions, which is twice as fast as jiff's own parser.
    pub fn parse_exact(text: &str) -> Option<Date> {
        let (head, rest) = text.as_bytes().split_first_chunk::<19>()?;
        let [.., b' ' | b'T', _, _, b':', _, _, b':', _, _] = head else { return None };
        let (year, month, day) = match (head[2], head[4], head[5], head[7]) {
            (_, b'-', _, b'-') | (_, b'/', _, b'/') => (0, 5, 8),
            (b'.', _, b'.', _) => (6, 3, 0),
            _ => return None,
        };
        let at = |index: usize| two_digits(head[index], head[index + 1]);
        let year = i16::from(at(year)?) * 100 + i16::from(at(year + 2)?);
        let local = DateTime::new(year, at(month)?, at(day)?, at(11)?, at(14)?, at(17)?, 0).ok()?;
        let (fraction_ns, rest) = split_fraction(rest);
        let date = Date::new(local, if rest.is_empty() { None } else { Some(offset(rest)?) });
        Some(Date { ns: date.ns + i128::from(fraction_ns), ..date })
    }

    fn from_format(format: &str, text: &str) -> Option<Date> {
        let fields =
            strtime::parse(format!("{format} %z"), text).or_else(|_| strtime::parse(format, text)).ok()?;
        // `%Y` also matches a two-digit year. Leave that to the `%y` formats.
        let local = fields.to_datetime().ok().filter(|local| local.year() > 1_000)?;
        Some(Date::new(local, fields.offset()))
    }

    fn new(local: DateTime, offset: Option<Offset>) -> Date {
        let offset_ns = offset.map_or(0, |offset| i128::from(offset.seconds()) * 1_000_000_000);
        Date { ns: local.duration_since(EPOCH).as_nanos() - offset_ns, has_offset: offset.is_some() }
    }
}

/// Reads the decimals of a second, if `bytes` starts with any. Returns them as nanoseconds, and the remaining bytes.
fn split_fraction(bytes: &[u8]) -> (u64, &[u8]) {
    let [b'.' | b',', b'0'..=b'9', ..] = bytes else { return (0, bytes) };
    let (mut rest, mut weight, mut tenths_ns) = (&bytes[1..], 1_000_000_000, 0);
    while let [digit @ b'0'..=b'9', after @ ..] = rest {
        tenths_ns += u64::from(digit - b'0') * weight;
        (rest, weight) = (after, weight / 10);
    }
    ((tenths_ns + 5) / 10, rest)
}

/// Parses `Z`, `+01`, `+0100` or `+01:00`.
fn offset(bytes: &[u8]) -> Option<Offset> {
    let (hours, minutes) = match *bytes {
        [b'Z'] => return Some(Offset::UTC),
        [b'+' | b'-', h1, h2] => (two_digits(h1, h2)?, 0),
        [b'+' | b'-', h1, h2, m1, m2] | [b'+' | b'-', h1, h2, b':', m1, m2] => {
            (two_digits(h1, h2)?, two_digits(m1, m2)?)
        }
        _ => return None,
    };
    let seconds = (hours < 24 && minutes < 60).then(|| i32::from(hours) * 3_600 + i32::from(minutes) * 60)?;
    Offset::from_seconds(if bytes[0] == b'-' { -seconds } else { seconds }).ok()
}

fn two_digits(tens: u8, ones: u8) -> Option<i8> {
    (tens.is_ascii_digit() && ones.is_ascii_digit()).then(|| ((tens - b'0') * 10 + (ones - b'0')) as i8)
}

/// Replaces a zone abbreviation by its offset and a decimal comma by a point, and removes the space before the offset
/// of an ISO date.
fn normalized(text: &str) -> String {
    if let Some((stem, offset)) =
        ZONES.iter().find_map(|(name, offset)| Some((text.strip_suffix(name)?, offset)))
    {
        return normalized(&format!("{stem}{offset}"));
    }
    let text = text.strip_suffix(" UTC").or_else(|| text.strip_suffix(" GMT")).map_or_else(
        || text.to_owned(),
        |stem| match stem.as_bytes().get(4) {
            _ if stem.contains(" +") => stem.to_owned(),
            Some(b'-') => format!("{stem}Z"),
            _ => format!("{stem} +0000"),
        },
    );
    // A comma directly after the seconds is a decimal mark.
    let text = match text.rfind(',').filter(|comma| text[..*comma].rfind(':') == comma.checked_sub(3)) {
        Some(comma) => format!("{}.{}", &text[..comma], &text[comma + 1..]),
        None => text,
    };
    let is_iso = text.as_bytes().get(4) == Some(&b'-') && text.len() > 18;
    if !is_iso {
        return text;
    }
    let Some((date, time)) = text.split_at_checked(19) else { return text };
    format!("{date}{}", time.replace(" +", "+").replace(" -", "-").replace(',', "."))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 2026-12-17 18:04:01 UTC.
    const NS: i128 = 1_797_530_641_000_000_000;

    #[test]
    fn exact_dates_are_read_by_both_functions() {
        for (text, ns, has_offset) in [
            ("1970-01-01 00:00:00", 0, false),
            ("1969-12-31 23:59:59.999999999", -1, false),
            ("2000-02-29 12:00:00", 951_825_600_000_000_000, false),
            ("9999-12-31 23:59:59.9999999995", 253_402_300_800_000_000_000, false),
            ("2026-12-17 18:04:01.9799600", NS + 979_960_000, false),
            ("2026-12-17 18:04:01,0000000014999", NS + 1, false),
            ("2026-12-17T18:04:01Z", NS, true),
            ("2026-12-17 20:04:01+02:00", NS, true),
            ("2026-12-17 12:34:01.0000000000-0530", NS, true),
            ("2026/12/17T19:04:01+01", NS, true),
            ("17.12.2026 18:04:01,5", NS + 500_000_000, false),
        ] {
            assert_eq!(Date::parse_exact(text), Some(Date { ns, has_offset }), "{text}");
            assert_eq!(Date::parse(text, false), Some(Date { ns, has_offset }), "{text}");
        }
    }

    #[test]
    fn other_formats_are_accepted_by_parse_but_not_by_parse_exact() {
        for (text, ns, has_offset) in [
            ("2026-12-17", NS - 65_041_000_000_000, false),
            ("2026-12-17 18:04", NS - 1_000_000_000, false),
            ("2026-12-17 18:03:60", NS - 2_000_000_000, false),
            ("2026-12-17 19:04:01 +0100", NS, true),
            ("2026-12-17 19:04:01 CET", NS, true),
            ("2026-12-17 18:04:01 +0000 UTC", NS, true),
            ("17.12.2026 18:04:01 UTC", NS, true),
            ("17.12.26 18:04:01", NS, false),
            ("12/17/2026 6:04:01 PM", NS, false),
            ("Thu, 17 Dec 2026 18:04:01 GMT", NS, true),
            ("17/Dec/2026:18:04:01 +0000", NS, true),
        ] {
            assert_eq!(Date::parse(text, false), Some(Date { ns, has_offset }), "{text}");
            assert_eq!(Date::parse_exact(text), None, "{text}");
        }
        assert_eq!(Date::parse("17/12/2026 18:04:01", true), Some(Date { ns: NS, has_offset: false }));
    }

    #[test]
    fn invalid_dates_are_rejected() {
        for text in [
            "",
            "12:30",
            "2023-13-01 00:00:00",
            "2023-02-29 00:00:00",
            "2023-11-16 24:00:00",
            "2023-11-16 18:60:00",
            "2023-11-16 18:17:03.",
            "2023-11-16 18:17:3.5",
            "2023-11-16 18:17:003",
            "2023-11-16 18:17:03.5.5",
            "2023-11-16 18:17:03+1:00",
            "2023-11-16 18:17:0äöü",
            "+023-11-16 18:17:03",
            "16/11/2023 18:17:03",
            "2023.11.16 18:17:03",
        ] {
            assert_eq!((Date::parse_exact(text), Date::parse(text, false)), (None, None), "{text}");
        }
    }
}
