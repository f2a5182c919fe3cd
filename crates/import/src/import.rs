//! The options of an import, and the order in which it runs the stages.

use std::num::NonZeroU32;
use std::path::PathBuf;

use ceiling_core::kernel::SimDuration;
use ceiling_serving::REPLICA_COUNT_MAX;

use crate::backtest::BacktestRun;
use crate::error::ImportError;
use crate::limits::{self, Given};
use crate::read::formats::{self, Format, ReadOptions, Reader};
use crate::read::record::{KnownServer, Record};
use crate::read::{self, Clock};
use crate::report::Imported;
use crate::requests::{Workload, sampling};
use crate::scenario::ImportedScenario;
use crate::system::System;
use crate::timeline;

/// The largest holdout fraction. The rest of the data is needed to fit the scenario.
pub const HOLDOUT_MAX: f64 = 0.9;
pub(crate) const HOLDOUT_DEFAULT: f64 = 1.0 / 3.0;

/// The lowest sampling rate that can be stated.
const SAMPLED_RATIO_MIN: f64 = 1e-6;

/// The options of an import.
#[derive(Clone, Debug)]
pub struct Import {
    options: ReadOptions,
    holdout: f64,
    is_anonymous: bool,
    pub(crate) given: Given,
    pub(crate) known_server: KnownServer,
}

impl Default for Import {
    fn default() -> Self {
        Import {
            options: ReadOptions::default(),
            holdout: HOLDOUT_DEFAULT,
            is_anonymous: false,
            given: Given::default(),
            known_server: KnownServer::default(),
        }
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

    /// Reads the job-log column `column`, such as `started`, from the header `name`. For traces, the column `request` names the
    /// spans that are requests. A table of measurements has columns such as `users` and `p95`.
    ///
    /// # Errors
    /// If `column` is unknown. The message lists the known columns.
    pub fn with_column(mut self, column: &str, name: &str) -> Result<Self, String> {
        if column == "request" {
            self.options.request = Some(name.to_owned());
            return Ok(self);
        }
        if self.options.table.add(column, name) {
            return Ok(self);
        }
        let known = formats::job_column(column).ok_or_else(|| {
            format!(
                "unknown column `{column}`; expected one of {}, or `request`. You can also {}",
                formats::job_column_names().join(", "),
                formats::scaling_table::COLUMN_HELP
            )
        })?;
        self.options.columns.push((known, name.to_owned()));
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
    /// The keys `server.replicas`, `server.kv_tokens` and `server.max_running` describe a self-hosted model. `agents` is the
    /// number of workers, unless users wait for their responses.
    ///
    /// # Errors
    /// If `key` is another one, or there are more than 1,024 replicas.
    pub fn with_limit(mut self, key: &str, value: NonZeroU32) -> Result<Self, ImportError> {
        let Given { concurrency, requests_per_minute, tokens_per_minute, agent_count, .. } = &mut self.given;
        let limit = match key {
            "agents" => agent_count,
            "provider.concurrency" => concurrency,
            "provider.requests_per_minute" => requests_per_minute,
            "provider.tokens_per_minute" => tokens_per_minute,
            "server.replicas" if value.get() <= REPLICA_COUNT_MAX => &mut self.known_server.replica_count,
            "server.replicas" => {
                let message = format!("a server can have at most {REPLICA_COUNT_MAX} replicas");
                return Err(ImportError::file(key, message, "test a part of the fleet"));
            }
            "server.kv_tokens" => &mut self.known_server.kv_tokens,
            "server.max_running" => &mut self.known_server.running_max,
            _ => {
                let help = "use `provider.concurrency`, `provider.requests_per_minute`, `provider.tokens_per_minute`, \
                            `server.replicas`, `server.kv_tokens`, `server.max_running`, `model.timeout` or \
                            `model.retry.max_attempts`; set other keys in the scenario";
                return Err(ImportError::file(key, "an import cannot set this key", help));
            }
        };
        *limit = Some(value.get());
        Ok(self)
    }

    /// Like [`Import::with_limit`], for a value as `--set` has it. `model.timeout` is the time after which the client of the
    /// models repeats a call, such as `8 s`, and `model.retry.max_attempts` is the most attempts that it makes.
    ///
    /// # Errors
    /// If an import cannot set `key`, or the value does not suit it.
    pub fn with_setting(mut self, key: &str, value: &str) -> Result<Self, ImportError> {
        let key = key.trim();
        let key = key.strip_prefix("model.").filter(|rest| rest.starts_with("server.")).unwrap_or(key);
        let value = value.trim().trim_matches(['"', '\'']);
        let count = || {
            let count = value.replace('_', "").parse::<NonZeroU32>();
            count.map_err(|_| {
                ImportError::file(
                    key,
                    "expected a whole number above zero",
                    "write only its digits, as in 2048",
                )
            })
        };
        match Import::client_key(key) {
            Some("timeout") => {
                let timeout = value.parse::<SimDuration>().ok().filter(|time| !time.is_zero());
                let error = || {
                    ImportError::file(
                        key,
                        "expected a duration above zero, with its unit",
                        "write it as in `model.timeout=60s`",
                    )
                };
                self.given.client.timeout_s = Some(timeout.ok_or_else(error)?.as_s());
            }
            Some(_) => self.given.client.attempt_count = Some(count()?.get().min(u16::MAX.into())),
            None => {
                // An unknown key is the error, whatever its value.
                self.clone().with_limit(key, NonZeroU32::MIN)?;
                return self.with_limit(key, count()?);
            }
        }
        Ok(self)
    }

    /// If `key` describes the client of all models, returns it without its table.
    pub(crate) fn client_key(key: &str) -> Option<&str> {
        key.trim().strip_prefix("model.").filter(|rest| ["timeout", "retry.max_attempts"].contains(rest))
    }

    /// States the number of workers, each of which runs one request or job at a time.
    #[must_use]
    pub fn with_workers(mut self, count: NonZeroU32) -> Self {
        self.given.worker_count = Some(count.get());
        self
    }

    /// States that at most `size` spans with these `names`, which commas separate, run at once.
    #[must_use]
    pub fn with_pool(mut self, names: &str, size: NonZeroU32) -> Self {
        self.given.pools.retain(|(known, _)| known != names);
        self.given.pools.push((names.to_owned(), size.get()));
        self
    }

    /// States the fraction of the traces that a sampler has kept. A rate that the spans state takes precedence.
    ///
    /// # Errors
    /// If `ratio` is not from 0.000001 to 1.
    pub fn with_sampled(mut self, ratio: f64) -> Result<Self, String> {
        self.given.sampled_ratio = Some(ratio);
        let message = "a sampling rate is from 0.0001 % to 100 %, as in `10%`";
        if (SAMPLED_RATIO_MIN..=1.0).contains(&ratio) { Ok(self) } else { Err(message.to_owned()) }
    }

    /// Whether workers, a pool or a sampling rate are stated, for which a scenario has no single key.
    pub fn has_statements(&self) -> bool {
        let Given { worker_count, pools, sampled_ratio, .. } = &self.given;
        worker_count.is_some() || !pools.is_empty() || sampled_ratio.is_some()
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
        let mut record = self.record(files)?;
        if let Some(table) = record.table.take() {
            if self.has_statements() || !held_back.is_empty() {
                record.warn("limits and holdouts have no effect on a table of measurements");
            }
            let system = System::of_table(table, &mut record)?;
            let scenario = ImportedScenario::of(&system, &record.source(), table_name);
            return Ok(Imported { record, system, scenario, backtest: None });
        }
        let mut workload = Workload::from_record(&mut record)?;
        let holdout =
            if held_back.is_empty() { None } else { Some(self.holdout_workload(held_back, &mut record)?) };
        let given = self.given_with_tests(&workload, &mut record);
        // A timeline would lose the open questions.
        let timeline = if record.open_questions.is_empty() {
            timeline::encode(&workload, &given, self.known_server)
        } else {
            Vec::new()
        };
        let trial = BacktestRun::fit(&mut workload, &given, &mut record, timeline, table_name)?;
        let backtest = match &holdout {
            Some(other) => trial.against(other)?,
            None => trial.against_end(self.holdout)?,
        };
        let (mut system, scenario) = trial.concluded(backtest.as_ref(), &record);
        if holdout.is_some() && backtest.is_none() {
            let need = if workload.tests.is_empty() {
                "at least ten completed requests or jobs"
            } else {
                "a load test with answers, which is open if the others are, and which has kept its rate"
            };
            system.origin.warnings.push(format!("the holdout is skipped: it needs {need}"));
        }
        Ok(Imported { record, system, scenario, backtest })
    }

    /// What the user has stated, and the server of the load tests that are left in `record`.
    fn given_with_tests(&self, workload: &Workload, record: &mut Record) -> Given {
        Given { tested_server: limits::hosted::tested::server(workload, record), ..self.given.clone() }
    }

    fn holdout_workload(&self, files: &[PathBuf], record: &mut Record) -> Result<Workload, ImportError> {
        let mut other = self.record(files)?;
        let mut workload = Workload::from_record(&mut other)?;
        if let Some(ratio) = self.given.sampled_ratio {
            workload.set_sampled(ratio);
        }
        if !other.load_tests.is_empty() {
            record.warn("the load tests of the holdout are skipped, because it also has jobs or spans");
        }
        record.notes.append(&mut other.notes);
        Ok(workload)
    }

    /// Reads `files` without fitting a system.
    ///
    /// # Errors
    /// If a file cannot be read, or the files contain no durations.
    pub fn record(&self, files: &[PathBuf]) -> Result<Record, ImportError> {
        let worker_count = self.given.worker_count.or(self.given.agent_count).or(self.given.concurrency);
        let mut record =
            read::record(files, &self.options, self.known_server, worker_count, self.is_anonymous)?;
        sampling::weigh_policies(self.given.sampled_ratio, &mut record);
        Ok(record)
    }
}
