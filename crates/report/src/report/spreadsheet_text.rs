//! Spreadsheet text: keeps spreadsheets from taking names in tables for formulas, which they would calculate or
//! execute.
//!
//! A text that would be a formula, such as `=1+1`, gets an apostrophe before it, which is removed when the table is
//! read again. Numbers stay as they are, also with a sign.

use std::borrow::Cow;

/// The first characters of formulas.
const FORMULA: [char; 6] = ['=', '+', '-', '@', '\t', '\r'];

/// A text as it is written to a table.
pub(super) fn escaped(text: &str) -> Cow<'_, str> {
    if is_formula(text) { format!("'{text}").into() } else { text.into() }
}

/// The text of a field that was read from a table.
pub(super) fn unescaped(cell: &str) -> &str {
    cell.strip_prefix('\'').filter(|text| is_formula(text)).unwrap_or(cell)
}

/// Whether a spreadsheet would take it for a formula, or for an escaped one.
fn is_formula(text: &str) -> bool {
    text.trim_start_matches('\'').starts_with(FORMULA) && text.parse::<f64>().is_err()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_formula_becomes_a_text_and_a_name_again() {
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
