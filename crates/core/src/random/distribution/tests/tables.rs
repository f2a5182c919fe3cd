//! Tests of empirical distributions: observed values and quantiles, inline and from a file.

use super::super::{Distribution, DistributionError};
use super::{duration, nth_draw, parse, sampler};
use crate::kernel::SimDuration;
use crate::quantities::Number;

/// A reader with two small mock files.
fn cells(file: &str, column: &str) -> Result<Vec<Option<f64>>, String> {
    match (file, column) {
        ("x.csv", "ms") => Ok(vec![Some(30.0), Some(10.0), Some(20.0), Some(20.0)]),
        ("x.csv", "holes") => Ok(vec![Some(30.0), None, Some(10.0)]),
        ("x.csv", "bad") => Ok(vec![Some(1.0), Some(-2.0)]),
        ("x.csv", "empty") => Ok(vec![]),
        ("q.csv", "p") => Ok(vec![Some(0.1), Some(0.5), Some(0.9)]),
        ("q.csv", "v") => Ok(vec![Some(1.0), Some(2.0), Some(10.0)]),
        ("q.csv", "falling") => Ok(vec![Some(1.0), Some(3.0), Some(2.0)]),
        _ => Err(format!("no column `{column}` in {file}\u{1f}the columns are `ms` and `holes`")),
    }
}

fn table(keys: &str) -> Result<super::Sampler, DistributionError> {
    duration(&format!("{{ empirical = {{ {keys} }} }}")).sampler(&mut cells)
}

fn error_text(keys: &str) -> String {
    table(keys).expect_err("must be rejected").to_string()
}

#[test]
fn observed_values_are_equally_likely() {
    let sampler = sampler("{ empirical = { values = [\"4 s\", \"1 s\", \"2 s\", \"2 s\"] } }");
    for (u, expected) in [(0.1, 1.0), (0.249, 1.0), (0.251, 2.0), (0.749, 2.0), (0.751, 4.0), (0.999, 4.0)] {
        assert_eq!(sampler.quantile(u), expected, "{u}");
    }
    assert_eq!(sampler.mean(), 2.25);
    // Variance (1.5625 + 2 · 0.0625 + 3.0625) / 4 = 1.1875.
    assert!((sampler.cv() - libm::sqrt(1.1875) / 2.25).abs() < 1e-15);
}

#[test]
fn a_column_is_scaled_by_its_unit() {
    let sampler = table("file = \"x.csv\", column = \"ms\", unit = \"ms\"").expect("a good table");
    assert_eq!(sampler.mean(), 0.02);
    assert_eq!(sampler.duration(u64::MAX / 10), SimDuration::from_ms(10));
}

#[test]
fn a_column_of_plain_numbers_needs_no_unit() {
    let tokens: Distribution<Number> = parse("{ empirical = { file = \"x.csv\", column = \"ms\" } }");
    assert_eq!(tokens.sampler(&mut cells).expect("a good table").mean(), 20.0);
}

#[test]
fn quantiles_are_linear_between_rows_and_constant_outside() {
    let keys =
        "file = \"q.csv\", column = \"v\", unit = \"s\", form = \"quantiles\", probability_column = \"p\"";
    let sampler = table(keys).expect("a good table");
    for (u, expected) in
        [(0.0, 1.0), (0.1, 1.0), (0.3, 1.5), (0.5, 2.0), (0.7, 6.0), (0.9, 10.0), (0.99, 10.0)]
    {
        assert!((sampler.quantile(u) - expected).abs() < 1e-14, "{u}");
    }
    // 0.1·1 + 0.4·1.5 + 0.4·6 + 0.1·10 = 4.1.
    assert!((sampler.mean() - 4.1).abs() < 1e-14);
    let count = 100_000;
    let mean = (0..count).map(|index| sampler.draw(nth_draw(index))).sum::<f64>() / count as f64;
    assert!((mean / 4.1 - 1.0).abs() < 4.0 * sampler.cv() / libm::sqrt(count as f64));
}

#[test]
fn an_empty_cell_is_an_error_unless_skipped() {
    let keys = "file = \"x.csv\", column = \"holes\", unit = \"s\"";
    assert_eq!(
        error_text(keys),
        "row 2 of column `holes` in x.csv is empty\u{1f}add empty = \"skip\" to skip rows with empty \
             cells"
    );
    assert_eq!(table(&format!("{keys}, empty = \"skip\"")).expect("a good table").mean(), 20.0);
}

#[test]
fn invalid_cells_columns_and_quantile_orders_are_rejected() {
    assert_eq!(
        error_text("file = \"x.csv\", column = \"bad\", unit = \"s\""),
        "row 2 of column `bad` in x.csv has the invalid value -2\u{1f}values must be finite and \
             non-negative"
    );
    assert_eq!(
        error_text("file = \"x.csv\", column = \"nope\", unit = \"s\""),
        "no column `nope` in x.csv\u{1f}the columns are `ms` and `holes`"
    );
    assert!(
        error_text("file = \"x.csv\", column = \"empty\", unit = \"s\"")
            .starts_with("column `empty` in x.csv contains no numbers")
    );
    let falling = "file = \"q.csv\", column = \"falling\", unit = \"s\", form = \"quantiles\", probability_column = \"p\"";
    assert!(error_text(falling).starts_with("row 3 of q.csv has an out-of-order quantile"));
}

#[test]
fn a_table_is_rejected_without_file_access() {
    let distribution = duration("{ empirical = { file = \"x.csv\", column = \"ms\", unit = \"s\" } }");
    let error = distribution.sampler(&mut super::NoTables).expect_err("must be rejected");
    assert_eq!(error.to_string(), "distributions cannot be read from files here");
}
