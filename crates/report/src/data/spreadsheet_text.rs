//! Escapes CSV fields that a spreadsheet would evaluate as formulas.
//!
//! A field such as `=1+1` gets a leading apostrophe, which is removed when the table is read back. Numbers are not
//! escaped, even if they have a sign.

use std::borrow::Cow;

/// The characters that start a formula.
const FORMULA: [char; 6] = ['=', '+', '-', '@', '\t', '\r'];

/// Escapes text for a CSV field.
pub(crate) fn escaped(text: &str) -> Cow<'_, str> {
    if is_formula(text) { format!("'{text}").into() } else { text.into() }
}

/// Reverses [`escaped`].
pub(crate) fn unescaped(cell: &str) -> &str {
    cell.strip_prefix('\'').filter(|text| is_formula(text)).unwrap_or(cell)
}

/// Returns `true` if `text` looks like a formula, or like an escaped formula.
fn is_formula(text: &str) -> bool {
    text.trim_start_matches('\'').starts_with(FORMULA) && text.parse::<f64>().is_err()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_are_escaped_and_round_trip() {
        for (text, cell) in [
            ("=1+1", "'=1+1"),
            ("@SUM(A1)", "'@SUM(A1)"),
            ("-2+3", "'-2+3"),
            ("'=1", "''=1"),
            ("-0.5", "-0.5"),
            ("hub", "hub"),
            ("'quoted'", "'quoted'"),
            ("", ""),
        ] {
            assert_eq!((&*escaped(text), unescaped(cell)), (cell, text));
        }
    }
}
