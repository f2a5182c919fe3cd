//! Tests that a plan gets the same summary from an import as from the report that it has saved.

use std::path::Path;

use ceiling_import::summary::ImportSummary;
use ceiling_import::{Import, Imported, told_to_programs};

use crate::helpers::Files;
use crate::office_log::log;

/// An import of a job log, with a backtest.
fn job_log() -> Imported {
    let files = Files::of(&[("jobs.csv", log(3.0, 1, |_| 1.0).as_bytes())]);
    Import::default().run(&files.paths, &[], "times.csv").expect("the import succeeds")
}

/// Asserts that the summary of `imported` is that of its report, and returns it.
#[track_caller]
fn checked_summary(imported: &Imported) -> ImportSummary {
    let summary = ImportSummary::from(imported);
    let report = told_to_programs(imported);
    let read = |text: &str| serde_json::from_str::<ImportSummary>(text).expect("the text has a summary");
    // Parsing may change the last bit of a number, so the summary takes the same way through text as the report.
    let text = serde_json::to_string(&summary).expect("a summary is valid JSON");
    assert_eq!(read(&text), read(&report.to_string()));
    assert_eq!(summary, serde_json::from_value(report).expect("the report has a summary"));
    summary
}

#[test]
fn the_summary_of_a_job_log_equals_that_of_its_report() {
    let summary = checked_summary(&job_log());
    assert!(summary.has_measured("agents", 6.0) && !summary.assumed.is_empty(), "{summary:?}");
    assert!(summary.backtest.is_some_and(|backtest| !backtest.compared.is_empty()));
}

#[test]
fn the_summary_of_a_failed_load_test_equals_that_of_its_report() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/locust_mostly_failed_stats.csv");
    let imported = Import::default().run(&[path], &[], "times.csv").expect("the import succeeds");
    let summary = checked_summary(&imported);
    assert!(
        summary.load_test_failure_ratio > Some(0.5) && summary.unexplained_failure_ratio > Some(0.5),
        "{summary:?}"
    );
    assert!(summary.warning.is_some() && !summary.input_warnings.is_empty(), "{summary:?}");
}

#[test]
fn a_number_that_json_cannot_store_is_missing_from_the_summary() {
    let mut imported = job_log();
    imported.scenario.parameters[0].mean = f64::NAN;
    let comparisons = &mut imported.backtest.as_mut().expect("there is a holdout").comparisons;
    comparisons[0].measured = 0.0;
    comparisons[0].forecast = 1.0;
    comparisons[1].measured = f64::INFINITY;
    comparisons[1].forecast = f64::NAN;
    let compared = checked_summary(&imported).backtest.expect("there is a holdout").compared;
    assert_eq!((compared[0].measured, compared[0].error), (Some(0.0), None));
    assert_eq!((compared[1].measured, compared[1].forecast), (None, None));
}
