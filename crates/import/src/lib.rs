//! Import: from what people recorded of their own system to a scenario that behaves like it.
//!
//! ```text
//! files ──▶ record of spans ──▶ workflows and their pieces ──▶ system ──▶ scenario ──▶ backtest
//!           (formats/)          (work, shape)                  (system)   (scenario_text)
//! ```
//!
//! Of a record nothing but times, tokens and the names of roles is kept: no prompt, no answer, no path and no host.

mod agents;
mod arrivals;
mod arrivals_text;
mod backtest;
mod calls;
mod clock;
mod clock_skew;
mod coordinator;
mod cores;
mod correlation;
mod crowding;
mod enclosing;
mod error;
mod file_groups;
mod fitting;
mod formats;
mod held_load;
mod hidden_queue;
mod limits_text;
mod load;
mod measured;
mod model_calls;
#[cfg(feature = "charts")]
mod picture;
mod privacy;
mod profile;
mod provider;
mod record;
mod recording;
mod results;
mod runs;
mod sample;
mod scenario_text;
mod schedule;
mod services;
mod shape;
mod spelling;
mod steps;
mod stragglers;
mod system;
mod token_law;
mod tokens;
mod told;
mod tool_calls;
mod tools;
mod topology_text;
mod users;
mod work;
mod work_text;
mod workers;

use std::path::{Path, PathBuf};

use ceiling_tables::internal::reopen;

pub use self::arrivals::Arrivals;
pub use self::backtest::{Backtest, Comparison};
use self::clock::Clock;
pub use self::error::ImportError;
pub use self::formats::Format;
use self::formats::{DecimalMarks, NamedColumn, Reading, join_subagents, read_file};
#[cfg(feature = "charts")]
pub use self::picture::backtest_picture;
use self::profile::Profile;
pub use self::record::{LeftOut, MeasuredLoad, Name, Names, Record, Span, SpanKind};
use self::recording::Recording;
pub use self::sample::Sample;
pub use self::scenario_text::{Assumption, ImportedScenario, Parameter};
use self::schedule::Schedule;
pub use self::system::System;
pub use self::told::{told, told_to_programs};
use self::work::recordings;

/// From so many workflows on a part is held back.
const WORKS_TO_SPLIT: usize = 30;

/// Something has to be left to learn from.
pub const HOLDOUT_MAX: f64 = 0.9;

/// The options of an import.
#[derive(Clone, Debug)]
pub struct Import {
    reading: Reading,
    holdout: f64,
    is_anonymous: bool,
}

/// The result of an import.
#[derive(Clone, Debug)]
pub struct Imported {
    /// What was read, without its spans.
    #[doc(hidden)]
    pub record: Record,
    /// What it says of the system.
    #[doc(hidden)]
    pub system: System,
    /// The system as a scenario.
    pub scenario: ImportedScenario,
    /// The forecast of the part that was held back; `None` if that part is too small.
    pub backtest: Option<Backtest>,
}

impl Default for Import {
    fn default() -> Self {
        let clock = Clock::in_zone("").expect("UTC is a zone");
        let reading =
            Reading { format: None, columns: Vec::new(), clock, decimal_marks: DecimalMarks::new() };
        Import { reading, holdout: 1.0 / 3.0, is_anonymous: false }
    }
}

impl Import {
    /// Reads the files in this format, and does not detect their format.
    #[must_use]
    pub fn with_format(mut self, format: Format) -> Self {
        self.reading.format = Some(format);
        self
    }

    /// Reads the job-log column `column`, such as `started`, from the header `name`.
    ///
    /// # Errors
    /// If `column` is unknown. The message lists the known columns.
    pub fn with_column(mut self, column: &str, name: &str) -> Result<Self, String> {
        let known = formats::job_column(column).ok_or_else(|| {
            format!("there is no column `{column}`: {}", formats::job_column_names().join(", "))
        })?;
        self.reading.columns.push((known, name.to_owned()) as NamedColumn);
        Ok(self)
    }

    /// Sets the time zone, such as `Europe/Berlin`, of timestamps that have none. The default is UTC.
    ///
    /// # Errors
    /// If there is no such zone.
    pub fn with_zone(mut self, zone: &str) -> Result<Self, String> {
        let clock = Clock::in_zone(zone);
        self.reading.clock =
            clock.ok_or_else(|| format!("there is no time zone `{zone}`, as in `Europe/Berlin`"))?;
        Ok(self)
    }

    /// Holds back this fraction at the end of each recording, to test the forecast.
    #[must_use]
    pub fn with_holdout(mut self, share: f64) -> Self {
        self.holdout = share.clamp(0.0, HOLDOUT_MAX);
        self
    }

    /// Gives roles and steps numbers in place of their names.
    #[must_use]
    pub fn anonymous(mut self) -> Self {
        self.is_anonymous = true;
        self
    }

    /// Makes a scenario of `files`, and compares its forecast with their end, or with the recording in `held_back`.
    /// `table_name` is the file beside the scenario from which it will draw its times.
    ///
    /// # Errors
    /// If a file cannot be read, or the files contain no durations.
    pub fn run(
        &self,
        files: &[PathBuf],
        held_back: &[PathBuf],
        table_name: &str,
    ) -> Result<Imported, ImportError> {
        let mut record = self.record(files)?;
        if let Some(system) = load::system(&record.loads).filter(|_| record.spans.is_empty()) {
            let scenario = ImportedScenario::of(&system, &source(&record), table_name);
            let held = if held_back.is_empty() { Vec::new() } else { self.record(held_back)?.loads };
            let backtest = backtest::of_load_test(&system, &scenario, &held, table_name)?;
            return Ok(Imported { record, system, scenario, backtest });
        }
        let all = recorded(&mut record);
        if record.is_hardly_used() {
            return Err(ImportError::HardlyUsed { counts: record.counts_with_times() });
        }
        // The peak may lie in the part that is held back.
        let (profile, batches) = (Profile::of(&all), Schedule::of_batches(&all));
        let (mut known, mut held, held_names): (Vec<Recording>, Vec<Recording>, Names) =
            if held_back.is_empty() {
                // Few workflows leave none to spare, and a cut through a batch leaves two parts that cannot be compared.
                let is_long = all.iter().map(|one| one.works.len()).sum::<usize>() >= WORKS_TO_SPLIT;
                let share = if is_long && batches.is_none() { self.holdout } else { 0.0 };
                let (known, held) = all.into_iter().map(|one| one.split(share)).unzip();
                (known, held, record.names.clone())
            } else {
                let mut other = self.record(held_back)?;
                let held = recorded(&mut other);
                record.notes.append(&mut other.notes);
                (all, held, other.names)
            };
        if known.iter().all(|one| one.works.is_empty()) {
            return Err(ImportError::NothingUsed { counts: record.counts_with_times() });
        }
        let mut system = System::of(&mut known, &record.names, self.is_anonymous);
        batches.into_iter().for_each(|batches| system.set_batches(batches));
        if let Some(profile) = profile.filter(|_| system.is_open() && system.schedule.is_none()) {
            system.arrivals = Arrivals::in_phases(&known, &profile);
            system.profile = Some(profile);
        }
        let scenario = ImportedScenario::of(&system, &source(&record), table_name);
        let backtest = backtest::backtest(&system, &scenario, &known, &mut held, &held_names, table_name)?;
        Ok(Imported { record, system, scenario, backtest })
    }

    /// What stands in files.
    ///
    /// # Errors
    /// If one cannot be read.
    #[doc(hidden)]
    pub fn record(&self, files: &[PathBuf]) -> Result<Record, ImportError> {
        let mut record = Record { is_anonymous: self.is_anonymous, ..Record::default() };
        for path in files {
            let name = path.display().to_string();
            let open = || reopen(path).map_err(|error| refused(path, &error.to_string(), &error.help()));
            read_file(&name, &open, &self.reading, &mut record)?;
            record.file_count = record.file_count.checked_add(1).ok_or_else(|| {
                refused(
                    path,
                    "there are more files than can be told apart",
                    "join them: `cat *.jsonl > all.jsonl`",
                )
            })?;
        }
        join_subagents(&mut record);
        if record.spans.is_empty() && record.loads.is_empty() {
            return Err(ImportError::NothingUsed { counts: record.counts_with_times() });
        }
        Ok(record)
    }
}

/// The recordings of a record, with what it tells of them as a whole.
fn recorded(record: &mut Record) -> Vec<Recording> {
    let is_of_jobs = record.spans.iter().all(|span| span.kind == SpanKind::Job);
    users::join_conversations(record);
    let is_of_runs = is_of_jobs && runs::join(record);
    let mut all = recordings(record);
    all.iter_mut().for_each(|one| (one.is_of_jobs, one.is_of_runs) = (is_of_jobs, is_of_runs));
    all
}

fn refused(path: &Path, message: &str, help: &str) -> ImportError {
    let file = path.display().to_string();
    ImportError::File { file, message: message.to_owned(), help: help.to_owned() }
}

/// What a scenario was made of, in words.
fn source(record: &Record) -> String {
    format!("{} ({} records)", record.formats.join(", "), record.used_count())
}
