//! A data rate in bytes per second, such as `"200 MB/s"` or `"10 Gbit/s"`.

use std::fmt;

use super::bytes::Bytes;
use super::error::QuantityError;
use super::kind::Kind;
use super::quantity::{Quantity, number_with, written_as};
use super::units::{BANDWIDTH_UNITS, Unit, number_and_unit};
use crate::kernel::SimDuration;

/// Bytes per second: finite, above zero.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
pub struct Bandwidth(f64);

impl Bandwidth {
    /// Creates a bandwidth. Returns `None` unless `bytes_per_s` is finite and above zero.
    pub fn from_bytes_per_s(bytes_per_s: f64) -> Option<Bandwidth> {
        (bytes_per_s.is_finite() && bytes_per_s > 0.0).then_some(Bandwidth(bytes_per_s))
    }

    /// Bytes per second.
    pub const fn as_bytes_per_s(self) -> f64 {
        self.0
    }

    /// The time to transfer `size`, rounded to the nearest nanosecond.
    pub fn transfer(self, size: Bytes) -> SimDuration {
        SimDuration::from_s(size.get() as f64 / self.0)
    }
}

fn in_bytes_per_s(number: f64, unit: Unit) -> f64 {
    number * unit.numerator as f64 / unit.denominator as f64
}

impl Quantity for Bandwidth {
    const KIND: Kind = Kind::Bandwidth;

    fn from_text(text: &str) -> Result<Self, QuantityError> {
        let (decimal, unit) = number_and_unit(text, Self::KIND)?;
        let bytes_per_s = in_bytes_per_s(decimal.as_f64(), unit);
        Bandwidth::from_bytes_per_s(bytes_per_s).ok_or_else(|| match bytes_per_s {
            0.0 => QuantityError::Zero { kind: Self::KIND },
            _ => QuantityError::TooLarge { text: text.trim().to_string(), kind: Self::KIND },
        })
    }
}

written_as!(
    text,
    Bandwidth,
    "Bandwidth",
    "a bandwidth: a number and a unit, as in \"200 MB/s\"",
    number_with!("[kMG]?B/s|[KMG]iB/s|[kMG]?bit/s")
);

impl fmt::Display for Bandwidth {
    /// Writes the shortest form that parses back exactly. Prefers bytes to bits on a tie.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let spelling = |unit: &Unit| {
            let number = self.0 * unit.denominator as f64 / unit.numerator as f64;
            (in_bytes_per_s(number, *unit) == self.0).then(|| format!("{number} {}", unit.name))
        };
        let shortest = BANDWIDTH_UNITS.iter().filter_map(spelling).min_by_key(String::len);
        formatter.write_str(&shortest.expect("every bandwidth is exact in B/s"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bandwidth(text: &str) -> Bandwidth {
        text.parse().unwrap_or_else(|error| panic!("{error}"))
    }

    #[test]
    fn bit_and_byte_units_are_distinguished() {
        assert_eq!(bandwidth("200 MB/s").as_bytes_per_s(), 2e8);
        assert_eq!(bandwidth("1 GiB/s").as_bytes_per_s(), 1_073_741_824.0);
        assert_eq!(bandwidth("10 Gbit/s").as_bytes_per_s(), 1.25e9);
    }

    #[test]
    fn display_round_trips_exactly() {
        for text in ["200 MB/s", "1 GiB/s", "10 Gbit/s", "0.3 Mbit/s", "1 bit/s"] {
            assert_eq!(bandwidth(&bandwidth(text).to_string()), bandwidth(text));
        }
        assert_eq!(bandwidth("200 MB/s").to_string(), "200 MB/s");
    }

    #[test]
    fn transfer_time_is_size_divided_by_bandwidth() {
        assert_eq!(bandwidth("1 GB/s").transfer(Bytes::new(512)), SimDuration::from_ns(512));
    }

    #[test]
    fn a_size_or_zero_is_rejected() {
        let error = "5 MB".parse::<Bandwidth>().expect_err("must be rejected").to_string();
        assert!(error.starts_with("expected a bandwidth, but `5 MB` is a size"), "{error}");
        let error = "0 MB/s".parse::<Bandwidth>().expect_err("must be rejected").to_string();
        assert!(error.starts_with("a bandwidth must be above zero"), "{error}");
    }

    #[test]
    fn lowercase_b_means_bits_and_ambiguous_units_are_rejected() {
        for (text, same) in [("5 Gbps", "5 Gbit/s"), ("10 Mb/s", "10 Mbit/s"), ("10 MBps", "10 MB/s")] {
            assert_eq!(bandwidth(text), bandwidth(same));
        }
        let error = "10 mb/s".parse::<Bandwidth>().expect_err("must be rejected").to_string();
        assert!(error.ends_with("write `MB/s` for bytes, or `Mbit/s` for bits"), "{error}");
    }
}
