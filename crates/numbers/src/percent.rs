//! Formats a fraction as a percentage. The functions differ only in the digits that they keep.

use crate::{significant, trimmed, with_separators};

/// Formats a measured fraction with three significant digits: `81.2 %`.
pub fn percent(ratio: f64) -> String {
    format!("{} %", significant(100.0 * ratio, 3))
}

/// Formats a rough fraction as a whole percentage, or with one decimal below 10 %: `81 %`, `2.5 %`.
pub fn rough_percent(ratio: f64) -> String {
    match ratio.abs() {
        0.0 => "0 %".to_owned(),
        ..0.1 => format!("{:.1} %", 100.0 * ratio),
        _ => format!("{} %", with_separators(&format!("{:.0}", 100.0 * ratio))),
    }
}

/// Formats a fraction that the user wrote, without trailing zeros: `3 %`, `0.5 %`.
pub fn exact_percent(ratio: f64) -> String {
    // Six decimals preserve the digits that the user wrote, and hide rounding errors.
    format!("{} %", trimmed(100.0 * ratio, 6))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_format_has_the_expected_precision() {
        assert_eq!([0.0, 0.025, 0.8123].map(percent), ["0 %", "2.50 %", "81.2 %"]);
        assert_eq!([0.0, 0.025, 0.8123, 12.0].map(rough_percent), ["0 %", "2.5 %", "81 %", "1,200 %"]);
        assert_eq!([0.03, 0.005, 0.1, 1.0].map(exact_percent), ["3 %", "0.5 %", "10 %", "100 %"]);
    }
}
