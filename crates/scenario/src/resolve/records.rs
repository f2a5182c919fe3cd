//! Validates the shared records that tasks update.

use std::num::NonZeroU16;

use ceiling_model::swarm::{RecordConfig, Retry, RetryPolicy};

use super::resources::check_exclusive_jobs;
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::record::{OnConflict, RecordFile};

/// The maximum total number of records. Each takes a few bytes of memory in every run.
const COUNT_MAX: u64 = 100_000_000;

/// The default `max_delay`, as a multiple of `wait`.
const DELAY_FACTOR_MAX: f64 = 1_000.0;

/// Validates the `[[record]]` tables.
pub(crate) fn records(file: &ScenarioFile, findings: &mut Findings) -> Vec<RecordConfig> {
    for (index, record) in file.record.iter().enumerate() {
        let path = format!("record[{index}]");
        if let Some(first) = file.record[..index].iter().position(|other| other.name == record.name) {
            let error = Mistake::new(format!("two `[[record]]` tables are named `{}`", record.name));
            let error =
                error.at(format!("{path}.name")).also(format!("record[{first}].name"), "first defined here");
            findings.report(error.help("give each table a unique name"));
        } else if !is_updated(file, &record.name) {
            let error = Mistake::new(format!("no task or step updates the record `{}`", record.name))
                .at(format!("{path}.name"));
            let help = format!(
                "remove it, or set `updates = \"{}\"` in `[workload.task]` or in a step",
                record.name
            );
            findings.report(error.help(help));
        }
    }
    let total: u64 = file.record.iter().map(|record| u64::from(record.count.get())).sum();
    if total > COUNT_MAX {
        let error = Mistake::new(format!("{total} records are too many")).at("record");
        findings.report(error.help(format!("a scenario can have at most {COUNT_MAX} records")));
    }
    if let Some(index) = file.record.iter().position(|record| record.newest_only) {
        let at = format!("record[{index}].newest_only");
        check_exclusive_jobs(
            file,
            &at,
            "`newest_only` requires that each job runs on only one agent",
            findings,
        );
    }
    let resolve = |record: &RecordFile| RecordConfig {
        name: record.name.clone(),
        count: record.count.get(),
        notices_conflicts: record.on_conflict == OnConflict::Retry,
        cancels_waiting: record.newest_only,
        retry: retry_policy(record),
    };
    file.record.iter().map(resolve).collect()
}

fn retry_policy(record: &RecordFile) -> Option<RetryPolicy> {
    let retry = record.retry?;
    let max_delay = retry.max_delay.unwrap_or(retry.wait.scaled(DELAY_FACTOR_MAX));
    Some(RetryPolicy {
        attempt_count_max: retry.max_attempts.map(NonZeroU16::get),
        backoff: Retry {
            timeout: retry.wait,
            factor: retry.factor.get(),
            max_delay,
            jitter: retry.jitter.get(),
        },
        heeds_retry_after: false,
        retry_after_max: None,
        stops_at_long_retry_after: false,
    })
}

/// Validates the retry policy of each `[[record]]` table.
pub(super) fn check_retries(file: &ScenarioFile, findings: &mut Findings) {
    for (index, record) in file.record.iter().enumerate() {
        let Some(retry) = record.retry else { continue };
        let at = format!("record[{index}].retry");
        if record.on_conflict != OnConflict::Retry {
            let error = Mistake::new("`retry` has no effect: a conflicting write overwrites the record");
            findings.report(error.at(at.as_str()).help("remove `on_conflict`, or `retry`"));
        }
        if retry.factor.get() < 1.0 {
            let error = Mistake::new("`factor` is below 1, so retry delays would shrink");
            findings.report(error.at(format!("{at}.factor")).help("use 1 or more"));
        }
    }
}

/// Returns the index of the `[[record]]` table called `name`. Reports an unknown name at the path `at`.
pub(crate) fn record(file: &ScenarioFile, name: &str, at: &str, findings: &mut Findings) -> Option<u16> {
    let known = file.record.iter().position(|record| record.name == name);
    if known.is_none() {
        let names: Vec<&str> = file.record.iter().map(|record| record.name.as_str()).collect();
        let error = Mistake::new(format!("there is no record `{name}`")).at(at);
        findings.report(error.help(match names.as_slice() {
            [] => format!("add one:\n[[record]]\nname = \"{name}\"\ncount = 100"),
            _ => remedy(name, &names),
        }));
    }
    known.map(|index| index as u16)
}

fn is_updated(file: &ScenarioFile, name: &str) -> bool {
    let steps = file.workload.workflow.iter().flat_map(|workflow| &workflow.step);
    let updated = steps.map(|step| &step.updates).chain([&file.workload.task.updates]);
    updated.flatten().any(|updated| updated == name)
}
