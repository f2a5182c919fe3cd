//! Detects the unit of arrival times in `csv` traces.
//!
//! Logs have dates, or Unix timestamps in seconds or a smaller unit. Users need not convert them, because a trace is
//! replayed from its first row. The unit is detected from the first arrival and applies to all rows.

use ceiling_tables::Date;

use super::columns::Field;
use super::error::TraceDefect;
use super::number::time_ns;

/// The unit of arrivals.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ArrivalUnit {
    /// Numbers in units of 10^-`decimals` seconds: 0 for seconds, 3 for milliseconds.
    Unit { decimals: u8 },
    /// Dates. `first_ns` is the first one, in nanoseconds since 1970.
    Dates { first_ns: i128 },
}

impl ArrivalUnit {
    /// Detects the unit from the first arrival. Simulated time ends after 292 years, so seconds have at most 10 digits.
    /// Longer numbers are Unix timestamps: 13 digits in milliseconds, 16 in microseconds and 19 in nanoseconds.
    pub(super) fn of(first: &str) -> ArrivalUnit {
        if let Some(date) = Date::parse_exact(first) {
            return ArrivalUnit::Dates { first_ns: date.ns };
        }
        let digit_count = first.bytes().take_while(u8::is_ascii_digit).count();
        let decimals = match digit_count {
            12..=13 => 3,
            15..=16 => 6,
            18..=19 => 9,
            _ => 0,
        };
        ArrivalUnit::Unit { decimals }
    }

    /// `arrival` in nanoseconds.
    pub(super) fn instant_ns(self, arrival: Field<'_>) -> Result<i128, TraceDefect> {
        match self {
            ArrivalUnit::Unit { decimals } => {
                time_ns(arrival.column, &arrival.number()?, i64::from(9 - decimals)).map(i128::from)
            }
            ArrivalUnit::Dates { first_ns } => {
                Ok(Date::parse_exact(arrival.text).ok_or_else(|| arrival.broken_stamp())?.ns - first_ns)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_unit_is_detected_from_the_first_arrival() {
        let unit = |decimals| ArrivalUnit::Unit { decimals };
        let cases = [
            ("0.5", unit(0)),
            ("1700158623.97", unit(0)),
            ("1700158623970", unit(3)),
            ("1700158623970.5", unit(3)),
            ("1700158623970123", unit(6)),
            ("1700158623970123456", unit(9)),
            ("2023-11-16 18:17:03", ArrivalUnit::Dates { first_ns: 1_700_158_623_000_000_000 }),
            ("1e13", unit(0)),
        ];
        for (text, expected) in cases {
            assert_eq!(ArrivalUnit::of(text), expected, "{text}");
        }
    }
}
