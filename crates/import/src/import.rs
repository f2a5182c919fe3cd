//! The options of an import, and the order in which it runs the stages for each kind of input.

use std::num::NonZeroU32;
use std::path::PathBuf;

use ceiling_serving::REPLICA_COUNT_MAX;

use crate::backtest::{self, EndTest};
use crate::error::ImportError;
use crate::limits;
use crate::limits::spans::GivenLimits;
use crate::read::formats::{self, Format, NamedColumn, ReadOptions, Reader};
use crate::read::record::{KnownServer, Names, Record, SpanKind};
use crate::read::{self, Clock};
use crate::report::Imported;
use crate::requests::load::{Profile, Schedule};
use crate::requests::{self, HOLDOUT_WORKFLOWS_MIN, Recording, Requests, Workload};
use crate::scenario::ImportedScenario;
use crate::system::{self, System};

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
        let (options, given, known_server) = Default::default();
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
        let known = formats::job_column(column).ok_or_else(|| {
            format!("unknown column `{column}`; expected one of {}", formats::job_column_names().join(", "))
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
            self.import_spans(record, held_back, table_name)
        } else if record.spans.is_empty() {
            self.import_load_tests(record, files, held_back, table_name)
        } else {
            self.import_jobs(record, held_back, table_name)
        }
    }

    /// Imports spans and transcripts as whole requests, which the scenario replays against explicit limits.
    fn import_spans(
        &self,
        mut record: Record,
        held_back: &[PathBuf],
        table_name: &str,
    ) -> Result<Imported, ImportError> {
        let separate = if held_back.is_empty() { None } else { Some(self.record(held_back)?) };
        let mut workload = Workload::from_spans(&mut record)?;
        let limits = limits::spans::find(&mut workload.requests, &workload.load, self.given);
        let (system, deck) = system::replay::fit(&workload, limits, &mut record);
        let scenario = ImportedScenario::of(&system, &record.source(), table_name);
        let backtest = if let Some(mut other) = separate {
            let (_, holdout) = Requests::from_spans(&mut other)?;
            record.notes.append(&mut other.notes);
            backtest::backtest(&system, &scenario, &[], &holdout, &other.names, table_name)?
        } else {
            let Workload { requests, mut recordings, load, .. } = workload;
            let test = EndTest { requests: &requests, deck: &deck, system: &system, scenario: &scenario };
            test.run(recordings.swap_remove(load.peak_index), self.holdout, &record, table_name)?
        };
        Ok(Imported { record, system, scenario, backtest })
    }

    /// Imports a job log as steps whose durations the scenario samples.
    fn import_jobs(
        &self,
        mut record: Record,
        held_back: &[PathBuf],
        table_name: &str,
    ) -> Result<Imported, ImportError> {
        let all = requests::job_recordings(&mut record);
        if record.has_too_few_usable() {
            return Err(ImportError::HardlyUsed { counts: record.counts_with_times() });
        }
        // Fit the load profile to all the data, because the peak may be in the holdout.
        let (profile, batches) = (Profile::fit(&all), Schedule::detect_batches(&all));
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
            let holdout = requests::job_recordings(&mut other);
            record.notes.append(&mut other.notes);
            (all, holdout, other.names)
        };
        if training.iter().all(|one| one.workflows.is_empty()) {
            return Err(ImportError::NothingUsed { counts: record.counts_with_times() });
        }
        let mut system = System::from_jobs(&training, &record.names, self.is_anonymous);
        if system.times().all(|(_, seconds)| seconds.mean_s() == 0.0) {
            return Err(ImportError::NothingUsed { counts: record.counts_with_times() });
        }
        system.set_varying_load(&training, profile, batches);
        let scenario = ImportedScenario::of(&system, &record.source(), table_name);
        let backtest =
            backtest::backtest(&system, &scenario, &training, &holdout, &holdout_names, table_name)?;
        Ok(Imported { record, system, scenario, backtest })
    }

    /// Imports load tests as requests of one call each to the tested server.
    fn import_load_tests(
        &self,
        mut record: Record,
        files: &[PathBuf],
        held_back: &[PathBuf],
        table_name: &str,
    ) -> Result<Imported, ImportError> {
        let mut tests = std::mem::take(&mut record.load_tests);
        let own_holdout = if held_back.is_empty() { self.holdout } else { 0.0 };
        let Some(system) = system::load_tests::fit(&mut tests, &mut record) else {
            let help = "look for the cause in the output of the test, and run it again at a lower load";
            let (file, message) =
                (files[0].display().to_string(), "all requests of the test failed".to_owned());
            return Err(ImportError::File { file, message, help: help.to_owned() });
        };
        let scenario = ImportedScenario::of(&system, &record.source(), table_name);
        let holdout = if held_back.is_empty() { Vec::new() } else { self.record(held_back)?.load_tests };
        let backtest = backtest::against_load_tests(&system, &scenario, &holdout, table_name)?;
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
        read::record(files, &self.options, self.known_server, self.is_anonymous)
    }
}
