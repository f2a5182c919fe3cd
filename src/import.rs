//! Make a scenario from traces, transcripts or job logs of a real system, as `ceiling import` does.
//!
//! The scenario keeps only times, token counts and the names of roles. It contains no prompt, answer, path or host. By
//! default the import holds out the end of the recording, and compares the scenario's forecast with it.
//!
//! ```
//! use std::fs;
//!
//! use coordination_ceiling::import::Import;
//! use coordination_ceiling::session::Study;
//!
//! // A job log: one job arrives every 10 s, and one of two workers takes 12 s for it.
//! let directory = tempfile::tempdir()?;
//! let rows = (0..200).map(|job| format!("{0},{0},{1},worker-{2}\n", 10 * job, 10 * job + 12, job % 2));
//! let log = directory.path().join("jobs.csv");
//! fs::write(&log, "queued,started,ended,worker\n".to_owned() + &rows.collect::<String>())?;
//!
//! let imported = Import::default().run(&[log], &[], "times.csv")?;
//! for parameter in &imported.scenario.parameters {
//!     println!("{} = {}", parameter.key, parameter.mean);
//! }
//!
//! // The scenario draws its durations from a table, which must be in the same directory.
//! fs::write(directory.path().join("times.csv"), &imported.scenario.table)?;
//! let study = Study::from_text(&imported.scenario.text, directory.path())?;
//! assert!(study.run()?.summary().row_count() > 0);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#[doc(inline)]
pub use ceiling_import::{
    Assumption, Backtest, Comparison, Format, Import, ImportError, Imported, ImportedScenario, Parameter,
};
