//! Rounds numbers and formats their digits. Callers choose the unit.

/// Thresholds for [`fixed`] that give three significant digits for values of 1 or more, even if rounding carries: 9.996
/// becomes `10.0`.
pub const THREE_DIGITS: [f64; 2] = [99.95, 9.995];

/// Rounds to `digits` significant digits.
pub fn rounded(value: f64, digits: usize) -> f64 {
    format!("{value:.*e}", digits.saturating_sub(1)).parse().unwrap_or(value)
}

/// The number of decimals for `value`: one for each threshold in `steps` that is above it.
pub fn decimals(value: f64, steps: &[f64]) -> usize {
    steps.iter().filter(|step| value < **step).count()
}

/// Formats with one decimal for each threshold in `steps` that is above the absolute value. Keeps trailing zeros.
pub fn fixed(value: f64, steps: &[f64]) -> String {
    format!("{value:.*}", decimals(value.abs(), steps))
}

/// Formats with at most `decimals` decimals. Trailing zeros are removed.
pub fn trimmed(value: f64, decimals: usize) -> String {
    let text = format!("{value:.decimals$}");
    if decimals == 0 { text } else { text.trim_end_matches('0').trim_end_matches('.').to_owned() }
}

/// The format of table cells: up to three significant `digits`, trailing zeros included, and at most four decimals.
pub fn significant(value: f64, digits: usize) -> String {
    // Allow for a carry: 9.99 is 10 in two digits.
    let magnitude = value.abs() / (1.0 - 0.5 / pow10(digits));
    let count = (digits + decimals(magnitude, &[100.0, 10.0, 1.0, 0.1])).saturating_sub(3);
    format!("{value:.*}", if value == 0.0 { 0 } else { count.min(4) })
}

/// The format of chart labels: three significant digits without trailing zeros, a typographic minus sign, and an
/// exponent for very large and very small numbers.
pub fn short(value: f64) -> String {
    let magnitude = value.abs();
    // The lower bound allows for rounding errors in 0.0001.
    let text = if magnitude != 0.0 && !(0.999_999e-4..1e6).contains(&magnitude) {
        format!("{value:.2e}").replace(".00e", "e").replace("0e", "e")
    } else if magnitude < 0.09995 {
        trimmed(value, 5)
    } else {
        trimmed(value, decimals(magnitude, &[99.95, 9.995, 0.9995]))
    };
    text.replace('-', "−")
}

/// The format of prices: two decimals, or as many as three significant digits need.
pub fn price(value: f64) -> String {
    let decimals = (2..12).find(|decimals| value.abs() >= 100.0 / pow10(*decimals)).unwrap_or(2);
    format!("{value:.decimals$}")
}

/// Inserts thousands separators into a formatted number: `12345.6` becomes `12,345.6`.
pub fn with_separators(number: &str) -> String {
    let start = usize::from(number.starts_with('-'));
    let mut end = start + number[start..].bytes().take_while(u8::is_ascii_digit).count();
    let mut text = number.to_owned();
    while end > start + 3 {
        end -= 3;
        text.insert(end, ',');
    }
    text
}

fn pow10(exponent: usize) -> f64 {
    (0..exponent).fold(1.0, |power, _| power * 10.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_format_has_the_expected_precision() {
        assert_eq!([1_234.5, 0.012_56].map(|value| rounded(value, 3)), [1_230.0, 0.0126]);
        assert_eq!([2.5, -9.996, 250.4].map(|value| fixed(value, &THREE_DIGITS)), ["2.50", "-10.0", "250"]);
        assert_eq!([trimmed(1.5, 3), trimmed(100.0, 3), trimmed(100.0, 0)], ["1.5", "100", "100"]);
        assert_eq!([0.0558, 0.0, 9.97].map(|value| significant(value, 2)), ["0.056", "0", "10"]);
        assert_eq!([0.0, -1.5, 0.012_34, 2.5e-7].map(short), ["0", "−1.5", "0.01234", "2.5e−7"]);
        assert_eq!([1.5, 0.0123, 0.000_456_7, 0.0].map(price), ["1.50", "0.0123", "0.000457", "0.00"]);
    }

    #[test]
    fn thousands_are_separated() {
        let formatted = ["999", "1000", "-1234567.8912", "0.12345"].map(with_separators);
        assert_eq!(formatted, ["999", "1,000", "-1,234,567.8912", "0.12345"]);
    }
}
