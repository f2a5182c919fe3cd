//! Validates the database of a topology, and the growth of its results with their conversation.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Distribution, Sampler};
use ceiling_model::swarm::{CallWork, DatabaseConfig, ResultConfig, ResultGrowth};

use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::cpu::{DatabaseFile, Durability, ResultFile};

/// The range of a database's cores. A smaller quota could stretch a write beyond the end of the clock.
const CORES: std::ops::RangeInclusive<f64> = 0.001..=1e6;

/// The most instances of a database.
const INSTANCE_COUNT_MAX: u32 = 100_000;

/// The most CPU time that one earlier result may add.
const GROWTH_MAX: SimDuration = SimDuration::from_ms(60_000);

/// Returns the database and the growth of the topology at `index`. `database_cpu` is the time to save a result.
pub(super) fn of_topology(
    file: &ScenarioFile,
    index: usize,
    database_cpu: Option<Sampler>,
    findings: &mut Findings,
) -> ResultConfig {
    let result = file.stated_cpu().result_of(index);
    let own =
        result.and_then(|result| result.cpu_growth).filter(|_| file.stated_cpu().does_stated_work(index));
    let of_database = result
        .and_then(|result| result.database_cpu_growth)
        .filter(|_| file.stated_cpu().uses_database(index));
    let (agent, hub) = if file.stated_cpu().hub_of(index).is_some() { (None, own) } else { (own, None) };
    let [agent, hub, database] = [agent, hub, of_database].map(Option::unwrap_or_default);
    let growth = ResultGrowth { agent, hub, database };
    let database = file.topology[index].database.and_then(|written| {
        let cpu = database_cpu.filter(|cpu| !cpu.is_zero());
        if let Some(error) =
            database_error(file, written, cpu.is_some(), &format!("topology[{index}].database"))
        {
            findings.report(error);
        }
        Some(DatabaseConfig {
            cores: written.cores.get(),
            count: (!written.per_host).then(|| written.count.map_or(1, NonZeroU32::get)),
            is_async: written.durability == Durability::Async,
            cpu: cpu?,
        })
    });
    ResultConfig { database, growth, per_call: per_call(file, index) }
}

/// The times of a preset, which a task pays for each of its model calls, unless the result states them. A run fills in the time itself.
fn per_call(file: &ScenarioFile, index: usize) -> CallWork {
    let result = file
        .stated_cpu()
        .result_of(index)
        .filter(|result| file.has_varying_calls() && result.calls.is_none());
    CallWork {
        process_call_count: result.and(file.stated_cpu().measured_hub(index)).map(|(preset, _)| preset.calls),
        database_call_count: result
            .and_then(ResultFile::measured_database)
            .filter(|_| file.stated_cpu().uses_database(index))
            .map(|preset| preset.calls),
        process_cpu: SimDuration::ZERO,
        is_at_hub: file.stated_cpu().hub_of(index).is_some(),
    }
}

fn database_error(file: &ScenarioFile, written: DatabaseFile, has_work: bool, path: &str) -> Option<Mistake> {
    let error = |key: &str, message: &str, help: &str| {
        Some(Mistake::new(message).at(format!("{path}{key}")).help(help))
    };
    if !has_work {
        let help = "set `workload.result.database_cpu`, or a `preset` that has a database, such as `langgraph_postgres`";
        return error("", "the database has no work", help);
    }
    if !CORES.contains(&written.cores.get()) {
        return error(".cores", "the number of cores is out of range", "use 0.001 to 1,000,000");
    }
    if written.count.is_some_and(|count| count.get() > INSTANCE_COUNT_MAX) {
        return error(".count", "the database has too many instances", "use at most 100,000");
    }
    if written.per_host && written.count.is_some() {
        return error(
            ".count",
            "`count` and `per_host` both set the number of instances",
            "remove one of them",
        );
    }
    if written.per_host && file.hosts.is_none() {
        return error(".per_host", "`per_host` needs hosts", "add them:\n[hosts]\ncount = 4\ncores = 8");
    }
    None
}

/// Checks that the growth of the result at `path` has a time to add to, and a conversation to grow with.
pub(super) fn check_growth(file: &ScenarioFile, result: &ResultFile, path: &str, findings: &mut Findings) {
    let has_conversation = file.session.is_some() || file.workload.workflow.is_some();
    let keys = [
        ("cpu", &result.cpu, result.cpu_growth),
        ("database_cpu", &result.database_cpu, result.database_cpu_growth),
    ];
    for (key, base, growth) in keys {
        let Some(growth) = growth.filter(|growth| !growth.is_zero()) else { continue };
        let (message, help) =
            if base.as_ref().is_none_or(|cpu| *cpu == Distribution::Constant(SimDuration::ZERO)) {
                (format!("`{key}_growth` needs a `{key}` above zero"), "set the CPU time of the first result")
            } else if !has_conversation {
                let help = "state the steps of a conversation:\n[session]\nturns = 40";
                (format!("`{key}_growth` has no effect, because each task has only one result"), help)
            } else if growth > GROWTH_MAX {
                (
                    format!("`{key}_growth` is above 1 min"),
                    "state the time that one earlier result adds, such as \"15 ms\"",
                )
            } else {
                continue;
            };
        findings.report(Mistake::new(message).at(format!("{path}.{key}_growth")).help(help));
    }
}
