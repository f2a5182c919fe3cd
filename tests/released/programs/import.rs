//! A program that imports a job log, reads the backtest, and runs the imported scenario.

use std::fmt::Write;
use std::fs;

use coordination_ceiling::import::{
    Backtest, Format, Import, ImportError, Imported, ImportedScenario, Record, told, told_to_programs,
};
use coordination_ceiling::session::Study;

/// Sixty jobs, ten seconds apart, that take 3 to 7 seconds.
fn job_log() -> String {
    let time = |s: u32| format!("2026-03-02 08:{:02}:{:02}", s / 60, s % 60);
    let mut log = "queued,went off,ended\n".to_owned();
    for job in 0..60 {
        let (started, ended) = (time(10 * job), time(10 * job + 3 + job % 5));
        writeln!(log, "{started},{started},{ended}").expect("a string can be written");
    }
    log
}

pub(crate) fn main() -> Result<(), Box<dyn std::error::Error>> {
    let folder = tempfile::tempdir()?;
    let files = [folder.path().join("jobs.csv")];
    fs::write(&files[0], job_log())?;
    let import: Import = Import::default()
        .with_format(Format::Jobs)
        .with_column("started", "went off")?
        .with_zone("Europe/Berlin")?
        .with_holdout(0.25)
        .anonymous();

    let record: Record = import.record(&files)?;
    assert_eq!((record.read_count, record.spans.len(), record.file_count), (60, 60, 1));

    let imported: Imported = import.run(&files, &[], "times.csv")?;
    assert!(!told(&imported).is_empty());
    assert!(told_to_programs(&imported)["parameters"].is_array());
    let ImportedScenario { text, table, parameters, .. } = imported.scenario;
    let solve = parameters.iter().find(|parameter| parameter.key.contains("solve")).expect("jobs take time");
    assert!((solve.mean - 5.0).abs() < 0.1, "{solve:?}");
    let backtest: Backtest = imported.backtest.expect("a quarter is held back");
    assert!(backtest.work_count > 0 && !backtest.comparisons.is_empty());

    fs::write(folder.path().join("times.csv"), table)?;
    assert!(Study::from_text(&text, folder.path())?.run()?.summary().row_count() > 0);

    let missing = import.run(&[folder.path().join("missing.csv")], &[], "times.csv");
    assert!(matches!(missing, Err(ImportError::File { file, .. }) if file.ends_with("missing.csv")));
    assert!(Import::default().with_zone("Nowhere").is_err());
    assert!(Import::default().with_column("begun", "went off").is_err());
    Ok(())
}
