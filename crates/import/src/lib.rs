//! Builds a scenario that behaves like a real system, from that system's traces, transcripts, job logs or load tests.
//!
//! ```text
//!                     ┌─▶ spans and transcripts: requests and limits (replay) ──┐
//! files ──▶ record ───┼─▶ job logs: workflows and steps (shape, fitting) ───────┼─▶ system ──▶ scenario ──▶ backtest
//!           (input)   └─▶ load tests (load_test) ───────────────────────────────┘
//! ```
//!
//! The scenario and the report contain only times, token counts and the names of agents, models, tools, spans,
//! services and jobs. They contain
//! no prompts, responses, paths or hosts.
//!
//! A [`Record`] holds all the input. It has one or more *recordings*, each a continuous period of observation. The
//! *holdout* is the data that is reserved to test the scenario's forecast, and the rest is the *training data*.

mod backtest;
mod common;
mod error;
mod import;
mod limits;
mod read;
mod report;
mod requests;
mod scenario;
mod system;

use std::num::NonZeroU32;
use std::path::PathBuf;

use ceiling_serving::REPLICA_COUNT_MAX;

pub use self::backtest::{Backtest, Comparison};
pub use self::common::Sample;
pub use self::error::ImportError;
use self::import::Holdout;
use self::limits::spans::GivenLimits;
use self::read::Clock;
pub use self::read::formats::Format;
use self::read::formats::{DecimalMarks, NamedColumn, ReadOptions, Reader};
use self::read::record::KnownServer;
pub use self::read::record::{LeftOut, MeasuredLoad, Name, Names, Record, Span, SpanKind};
#[cfg(feature = "charts")]
pub use self::report::backtest_picture;
pub use self::report::{Imported, told, told_to_programs};
pub use self::requests::load::Arrivals;
use self::requests::load::{Profile, Schedule};
use self::requests::{HOLDOUT_WORKFLOWS_MIN, Recording};
pub use self::scenario::{Assumption, ImportedScenario, Parameter};
pub use self::system::System;

/// For the other crates of the workspace. These items are not public API and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::read::input::{BoundedError, decode_bounded, has_more_values};
    pub use crate::read::vocabulary::{
        SIGNATURE_ATTRIBUTE, has_read_members, input_signature, is_model_call, is_rate_limit,
        is_read_attribute,
    };
    pub use crate::read::without_free_text;
    pub use crate::system::replay::{LATENCY_COUNT_MIN, REQUEST_COUNT_MIN};
}

/// The largest holdout fraction. The rest of the data is needed to fit the scenario.
pub const HOLDOUT_MAX: f64 = 0.9;

/// The options of an import.
#[derive(Clone, Debug)]
pub struct Import {
    options: ReadOptions,
    holdout: f64,
    is_anonymous: bool,
    given: GivenLimits,
    known_server: KnownServer,
}

impl Default for Import {
    fn default() -> Self {
        let clock = Clock::in_zone("").expect("UTC is always available");
        let options =
            ReadOptions { reader: None, columns: Vec::new(), clock, decimal_marks: DecimalMarks::new() };
        let (given, known_server) = Default::default();
        Import { options, holdout: 1.0 / 3.0, is_anonymous: false, given, known_server }
    }
}

impl Import {
    /// Reads the files in this format instead of detecting it.
    #[must_use]
    pub fn with_format(mut self, format: Format) -> Self {
        self.options.reader = Some(format.reader());
        self
    }

    /// Like [`Import::with_format`], for any name that `ceiling import --as` accepts, such as `jaeger`.
    ///
    /// # Errors
    /// If there is no such format.
    pub fn with_format_named(mut self, name: &str) -> Result<Self, ImportError> {
        self.options.reader = Some(Reader::named(name).map_err(ImportError::UnknownFormat)?);
        Ok(self)
    }

    /// Reads the job-log column `column`, such as `started`, from the header `name`.
    ///
    /// # Errors
    /// If `column` is unknown. The message lists the known columns.
    pub fn with_column(mut self, column: &str, name: &str) -> Result<Self, String> {
        let known = read::formats::job_column(column).ok_or_else(|| {
            format!(
                "unknown column `{column}`; expected one of {}",
                read::formats::job_column_names().join(", ")
            )
        })?;
        self.options.columns.push((known, name.to_owned()) as NamedColumn);
        Ok(self)
    }

    /// Sets the time zone, such as `Europe/Berlin`, of timestamps that have none. The default is UTC.
    ///
    /// # Errors
    /// If there is no such zone.
    pub fn with_zone(mut self, zone: &str) -> Result<Self, String> {
        let clock = Clock::in_zone(zone);
        self.options.clock = clock
            .ok_or_else(|| format!("unknown time zone `{zone}`; use an IANA name such as `Europe/Berlin`"))?;
        Ok(self)
    }

    /// Reserves this fraction at the end of each recording to test the forecast. It is clamped to the range from 0 to
    /// [`HOLDOUT_MAX`].
    #[must_use]
    pub fn with_holdout(mut self, fraction: f64) -> Self {
        self.holdout = fraction.clamp(0.0, HOLDOUT_MAX);
        self
    }

    /// States a limit that the provider had during a recording of spans or transcripts, so that the import can remove the
    /// waits for it. `key` is `provider.concurrency`, `provider.requests_per_minute` or `provider.tokens_per_minute`.
    /// The keys `server.replicas`, `server.kv_tokens` and `server.max_running` describe a self-hosted model.
    ///
    /// # Errors
    /// If `key` is another one, or there are more than 1,024 replicas.
    pub fn with_limit(mut self, key: &str, value: NonZeroU32) -> Result<Self, ImportError> {
        let GivenLimits { concurrency, requests_per_minute, tokens_per_minute } = &mut self.given;
        let limit = match key {
            "provider.concurrency" => concurrency,
            "provider.requests_per_minute" => requests_per_minute,
            "provider.tokens_per_minute" => tokens_per_minute,
            "server.replicas" if value.get() <= REPLICA_COUNT_MAX => &mut self.known_server.replica_count,
            "server.replicas" => {
                let message = format!("a server can have at most {REPLICA_COUNT_MAX} replicas");
                let help = "test a part of the fleet".to_owned();
                return Err(ImportError::File { file: key.to_owned(), message, help });
            }
            "server.kv_tokens" => &mut self.known_server.kv_tokens,
            "server.max_running" => &mut self.known_server.running_max,
            _ => {
                return Err(ImportError::File {
                    file: key.to_owned(),
                    message: "an import cannot set this key".to_owned(),
                    help: "use `provider.concurrency`, `provider.requests_per_minute`, `provider.tokens_per_minute`, \
                           `server.replicas`, `server.kv_tokens` or `server.max_running`; set other keys in the scenario"
                        .to_owned(),
                });
            }
        };
        *limit = Some(value.get());
        Ok(self)
    }

    /// Replaces all recorded names with numbers.
    #[must_use]
    pub fn anonymous(mut self) -> Self {
        self.is_anonymous = true;
        self
    }

    /// Builds a scenario from `files`, which may be directories or archives, and compares its forecast with the end of those files, or with the recording in
    /// `held_back`. `table_name` is the name of the CSV file, next to the scenario, that has its requests or durations.
    ///
    /// # Errors
    /// If a file cannot be read, or the files contain no durations.
    pub fn run(
        &self,
        files: &[PathBuf],
        held_back: &[PathBuf],
        table_name: &str,
    ) -> Result<Imported, ImportError> {
        let mut imported = self.fit(files, held_back, table_name)?;
        if self.known_server != KnownServer::default() && imported.system.fitted_servers().next().is_none() {
            imported
                .record
                .warn("no model server was fitted, so the `server` keys of `--set` have no effect");
        }
        Ok(imported)
    }

    fn fit(
        &self,
        files: &[PathBuf],
        held_back: &[PathBuf],
        table_name: &str,
    ) -> Result<Imported, ImportError> {
        let mut record = self.record(files)?;
        let has_calls = record.spans.iter().any(|span| span.kind == SpanKind::Model);
        if self.given != GivenLimits::default() && !has_calls {
            record.notes.push(
                "the input has no model calls, so no waits for the given limits are removed".to_owned(),
            );
        }
        if !record.loads.is_empty() && !record.spans.is_empty() {
            record.warn("the load tests are skipped, because the input also has jobs or spans; import them separately");
        }
        if record.spans.iter().any(|span| span.kind != SpanKind::Job) {
            let holdout = match held_back {
                [] => Holdout::End(self.holdout),
                files => Holdout::Separate(Box::new(self.record(files)?)),
            };
            return import::import(record, holdout, self.given, table_name);
        }
        if record.spans.is_empty() {
            return self.of_load_tests(record, files, held_back, table_name);
        }
        let all = build_recordings(&mut record);
        if record.has_too_few_usable() {
            return Err(ImportError::HardlyUsed { counts: record.counts_with_times() });
        }
        // Fit the load profile to all the data, because the peak may be in the holdout.
        let (profile, batches) = (Profile::of(&all), Schedule::of_batches(&all));
        let (training, holdout, holdout_names): (Vec<Recording>, Vec<Recording>, Names) = if held_back
            .is_empty()
        {
            // Do not split a short log, or a log of batches: the two parts of a batch are not comparable.
            let is_long = all.iter().map(|one| one.workflows.len()).sum::<usize>() >= HOLDOUT_WORKFLOWS_MIN;
            let fraction = if is_long && batches.is_none() { self.holdout } else { 0.0 };
            let (training, holdout) = all.into_iter().map(|one| one.split(fraction)).unzip();
            (training, holdout, record.names.clone())
        } else {
            let mut other = self.record(held_back)?;
            let holdout = build_recordings(&mut other);
            record.notes.append(&mut other.notes);
            (all, holdout, other.names)
        };
        if training.iter().all(|one| one.workflows.is_empty()) {
            return Err(ImportError::NothingUsed { counts: record.counts_with_times() });
        }
        let mut system = System::of(&training, &record.names, self.is_anonymous);
        if system.times().all(|(_, seconds)| seconds.mean_s() == 0.0) {
            return Err(ImportError::NothingUsed { counts: record.counts_with_times() });
        }
        batches.into_iter().for_each(|batches| system.set_batches(batches));
        if let Some(profile) = profile.filter(|_| system.is_open() && system.schedule.is_none()) {
            system.arrivals = Arrivals::in_phases(&training, &profile);
            system.profile = Some(profile);
        }
        let scenario = ImportedScenario::of(&system, &record.source(), table_name);
        let backtest =
            backtest::backtest(&system, &scenario, &training, &holdout, &holdout_names, table_name)?;
        Ok(Imported { record, system, scenario, backtest })
    }

    fn of_load_tests(
        &self,
        mut record: Record,
        files: &[PathBuf],
        held_back: &[PathBuf],
        table_name: &str,
    ) -> Result<Imported, ImportError> {
        let mut tests = std::mem::take(&mut record.load_tests);
        let own_holdout = if held_back.is_empty() { self.holdout } else { 0.0 };
        let Some(system) = system::load_tests::system(&mut tests, &mut record) else {
            let help = "look for the cause in the output of the test, and run it again at a lower load";
            let (file, message) =
                (files[0].display().to_string(), "all requests of the test failed".to_owned());
            return Err(ImportError::File { file, message, help: help.to_owned() });
        };
        let scenario = ImportedScenario::of(&system, &record.source(), table_name);
        let holdout = if held_back.is_empty() { Vec::new() } else { self.record(held_back)?.load_tests };
        let backtest = backtest::of_load_test(&system, &scenario, &holdout, table_name)?;
        let backtest = backtest
            .or_else(|| backtest::hosted::backtest(system.fitted_servers().next()?, &tests, own_holdout));
        if backtest.is_none() && !held_back.is_empty() {
            record.warn(
                "the holdout is skipped: it needs a load test with answers, which is open if the others are, and \
                 which has kept its rate",
            );
        }
        Ok(Imported { record, system, scenario, backtest })
    }

    /// Reads `files` without fitting a system.
    ///
    /// # Errors
    /// If a file cannot be read, or the files contain no durations.
    #[doc(hidden)]
    pub fn record(&self, files: &[PathBuf]) -> Result<Record, ImportError> {
        let mut record = Record { is_anonymous: self.is_anonymous, ..Record::default() };
        read::input::read(files, &self.options, &mut record)?;
        record.known_server = self.known_server.or(record.known_server);
        read::vocabulary::complete(&mut record);
        if record.spans.is_empty() && record.loads.is_empty() {
            return Err(ImportError::NothingUsed { counts: record.counts_with_times() });
        }
        Ok(record)
    }
}

/// Groups the jobs of `record` into workflows and recordings.
fn build_recordings(record: &mut Record) -> Vec<Recording> {
    let has_runs = requests::runs::join(record);
    let mut all = requests::workflow::recordings_of_jobs(record);
    all.iter_mut().for_each(|one| one.has_runs = has_runs);
    all
}
