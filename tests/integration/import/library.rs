//! Imports a job log with the options of the library, and runs the imported scenario.

use std::fmt::Write;
use std::fs;

use coordination_ceiling::import::{Format, Import, ImportError, ImportedScenario};
use coordination_ceiling::session::Study;

/// Sixty jobs, ten seconds apart, that take 3 to 7 seconds.
fn job_log() -> String {
    let time = |s: u32| format!("2026-03-02 08:{:02}:{:02}", s / 60, s % 60);
    let mut log = "queued,went off,ended\n".to_owned();
    for job in 0..60 {
        let started = time(10 * job);
        let ended = time(10 * job + 3 + job % 5);
        writeln!(log, "{started},{started},{ended}").expect("a string can be written");
    }
    log
}

#[test]
fn the_library_imports_a_job_log_with_options() -> Result<(), Box<dyn std::error::Error>> {
    let directory = tempfile::tempdir()?;
    let files = [directory.path().join("jobs.csv")];
    fs::write(&files[0], job_log())?;
    let import = Import::default()
        .with_format(Format::Jobs)
        .with_column("started", "went off")?
        .with_zone("Europe/Berlin")?
        .with_holdout(0.25)
        .anonymous();

    let imported = import.run(&files, &[], "times.csv")?;
    let ImportedScenario { text, table, parameters, .. } = imported.scenario;
    let solve = parameters.iter().find(|parameter| parameter.key.contains("solve")).expect("jobs take time");
    assert!((solve.mean - 5.0).abs() < 0.1, "{solve:?}");
    let backtest = imported.backtest.expect("a quarter is held back");
    assert!(backtest.work_count > 0 && !backtest.comparisons.is_empty());

    fs::write(directory.path().join("times.csv"), table)?;
    assert!(Study::from_text(&text, directory.path())?.run()?.summary().row_count() > 0);

    let missing = import.run(&[directory.path().join("missing.csv")], &[], "times.csv");
    assert!(matches!(missing, Err(ImportError::File { file, .. }) if file.ends_with("missing.csv")));
    assert!(Import::default().with_zone("Nowhere").is_err());
    assert!(Import::default().with_column("begun", "went off").is_err());
    Ok(())
}
