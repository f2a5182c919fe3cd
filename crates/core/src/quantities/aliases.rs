//! Common aliases of units. An alias is accepted only if it is unambiguous.
//!
//! `sec` means seconds, and `Mbps` means megabits per second because of its lowercase b. `5 m` (minutes or months) and
//! `10 mb/s` (bits or bytes) are errors.

use super::kind::Kind;

/// Aliases of time units. Their plurals are accepted too.
const DURATIONS: [(&str, &[&str]); 7] = [
    ("ns", &["nsec", "nano", "nanosec", "nanosecond"]),
    ("us", &["usec", "µsec", "μsec", "micro", "microsec", "microsecond"]),
    ("ms", &["msec", "milli", "millisec", "millisecond"]),
    ("s", &["sec", "second"]),
    ("min", &["min", "minute"]),
    ("h", &["hr", "hour"]),
    ("d", &["day"]),
];

const SIZES: [(&str, &[&str]); 9] = [
    ("B", &["byte"]),
    ("kB", &["kbyte", "kilobyte"]),
    ("KiB", &["kibyte", "kibibyte"]),
    ("MB", &["mbyte", "megabyte"]),
    ("MiB", &["mibyte", "mebibyte"]),
    ("GB", &["gbyte", "gigabyte"]),
    ("GiB", &["gibyte", "gibibyte"]),
    ("TB", &["tbyte", "terabyte"]),
    ("TiB", &["tibyte", "tebibyte"]),
];

const BITS: [(&str, &[&str]); 4] = [
    ("bit", &["bit"]),
    ("kbit", &["kbit", "kilobit"]),
    ("Mbit", &["mbit", "megabit"]),
    ("Gbit", &["gbit", "gigabit"]),
];

/// Bit units abbreviated with a lowercase b.
const SHORT_BITS: [(&str, &str); 5] =
    [("b", "bit"), ("kb", "kbit"), ("Kb", "kbit"), ("Mb", "Mbit"), ("Gb", "Gbit")];

/// Named units of rate.
const RATES: [(&str, &str); 7] = [
    ("hz", "/s"),
    ("khz", "/ms"),
    ("rps", "/s"),
    ("qps", "/s"),
    ("tps", "/s"),
    ("rpm", "/min"),
    ("qpm", "/min"),
];

/// Nouns that may precede a rate's unit and are ignored, as in `requests/s`.
const COUNTED: [&str; 8] = ["request", "req", "task", "call", "arrival", "job", "message", "event"];

/// The canonical symbol for a unit of the given kind, or for one of its aliases.
pub(super) fn canonical(spelling: &str, kind: Kind) -> Option<String> {
    match kind {
        Kind::Duration => duration(spelling).map(str::to_owned),
        Kind::Size => size(spelling).map(str::to_owned),
        Kind::Rate => rate(spelling),
        Kind::Bandwidth => bandwidth(spelling),
        Kind::Share => share(spelling).map(str::to_owned),
        Kind::Number | Kind::Positive | Kind::Count => None,
    }
}

fn duration(spelling: &str) -> Option<&'static str> {
    match spelling {
        "µs" | "μs" => Some("us"),
        _ => exact(spelling, Kind::Duration).or_else(|| alias(spelling, &DURATIONS)),
    }
}

fn size(spelling: &str) -> Option<&'static str> {
    match spelling {
        "KB" => Some("kB"),
        "kiB" => Some("KiB"),
        _ => exact(spelling, Kind::Size).or_else(|| alias(spelling, &SIZES)),
    }
}

fn share(spelling: &str) -> Option<&'static str> {
    let aliases = ["%", "％", "percent", "per cent", "pct"];
    aliases.contains(&spelling.to_lowercase().as_str()).then_some("%")
}

/// `/s` for `per second`, `1/s` and `requests/s`.
fn rate(spelling: &str) -> Option<String> {
    let lowered = spelling.to_lowercase();
    if let Some((_, unit)) = RATES.iter().find(|(name, _)| *name == lowered) {
        return Some((*unit).to_owned());
    }
    let (counted, time) = per(spelling).or_else(|| {
        let inverse = ["^-1", "⁻¹"].into_iter().find_map(|power| spelling.strip_suffix(power));
        inverse.map(|time| ("", time))
    })?;
    let counted = counted.to_lowercase();
    let is_counted = matches!(counted.as_str(), "" | "1") || COUNTED.contains(&singular(&counted));
    let unit = duration(time).filter(|_| is_counted)?;
    Some(format!("/{unit}"))
}

/// `Mbit/s` for `Mbps`, `Mb/s` and `megabits per second`; `MB/s` for `MBps`. Rejects the ambiguous `mb/s`.
fn bandwidth(spelling: &str) -> Option<String> {
    let short = ["bps", "Bps"].into_iter().any(|end| spelling.ends_with(end));
    let amount = match per(spelling) {
        Some((amount, time)) => (duration(time)? == "s").then_some(amount)?,
        None if short => &spelling[..spelling.len() - "ps".len()],
        None => return None,
    };
    let abbreviated = SHORT_BITS.iter().find(|(name, _)| *name == amount).map(|(_, unit)| *unit);
    // `mbps` means megabits in practice, never millibits.
    let lowered = match amount {
        "mb" if short => Some("Mbit"),
        "gb" if short => Some("Gbit"),
        _ => None,
    };
    let unit = abbreviated.or(lowered).or_else(|| size(amount)).or_else(|| alias(amount, &BITS))?;
    Some(format!("{unit}/s"))
}

/// Splits `a/b` or `a per b` into the counted noun and the time unit.
fn per(spelling: &str) -> Option<(&str, &str)> {
    let (counted, time) = match spelling.split_once('/') {
        Some(parts) => parts,
        None => {
            spelling.strip_prefix("per ").map(|time| ("", time)).or_else(|| spelling.split_once(" per "))?
        }
    };
    Some((counted.trim(), time.trim()))
}

fn exact(spelling: &str, kind: Kind) -> Option<&'static str> {
    kind.units().iter().map(|unit| unit.name).find(|name| *name == spelling)
}

/// Looks up an alias, ignoring case, a plural `s` and a trailing period.
fn alias(spelling: &str, aliases: &[(&'static str, &[&str])]) -> Option<&'static str> {
    let lowered = spelling.to_lowercase();
    let lowered = singular(lowered.trim_end_matches('.'));
    aliases.iter().find(|(_, aliases)| aliases.contains(&lowered)).map(|(unit, _)| *unit)
}

fn singular(noun: &str) -> &str {
    noun.strip_suffix('s').unwrap_or(noun)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unambiguous_aliases_map_to_canonical_units() {
        for (kind, spellings) in [
            (
                Kind::Duration,
                &["sec=s", "Seconds=s", "msec=ms", "µs=us", "μs=us", "mins=min", "hrs=h", "days=d"][..],
            ),
            (Kind::Size, &["KB=kB", "bytes=B", "megabytes=MB", "KiB=KiB"]),
            (
                Kind::Rate,
                &["Hz=/s", "per second=/s", "1/s=/s", "/sec=/s", "requests per minute=/min", "s^-1=/s"],
            ),
            (
                Kind::Bandwidth,
                &["Mbps=Mbit/s", "Mb/s=Mbit/s", "MBps=MB/s", "MB/sec=MB/s", "gigabits per second=Gbit/s"],
            ),
            (Kind::Share, &["percent=%", "pct=%"]),
        ] {
            for (spelling, unit) in spellings.iter().filter_map(|pair| pair.rsplit_once('=')) {
                assert_eq!(canonical(spelling, kind).as_deref(), Some(unit), "{spelling}");
            }
        }
    }

    #[test]
    fn ambiguous_units_are_rejected() {
        for (spelling, kind) in [
            ("m", Kind::Duration),
            ("MS", Kind::Duration),
            ("Mb", Kind::Size),
            ("K", Kind::Size),
            ("mb/s", Kind::Bandwidth),
            ("MBPS", Kind::Bandwidth),
            ("MB/min", Kind::Bandwidth),
            ("miles/h", Kind::Rate),
        ] {
            assert_eq!(canonical(spelling, kind), None, "{spelling}");
        }
    }
}
