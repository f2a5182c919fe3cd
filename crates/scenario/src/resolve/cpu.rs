//! Validates the work for each result, the hosts and the measured CPU times.

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ResourceKind;
use ceiling_core::random::{Sampler, Samplers};
use ceiling_model::coordination::CoordinationDescription;
use ceiling_model::learning::LearningDescription;
use ceiling_model::swarm::{Discipline, HostsConfig};

use super::results;
use super::samplers::with_samplers;
use crate::cost_curve::CostCurve;
use crate::cpu::{CpuTables, MeasuredCpu, RESULT_KEY, SetTimeError, TopologyCpu};
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::cpu::{HostsRun, MeasuredFile, ResultFile};
use crate::files::ScenarioFiles;
use crate::hub_presets::HubPresets;
use crate::migrate;
use crate::{NoFiles, Scenario};

/// The beginnings of the keys that can be measured, other than [`RESULT_KEY`].
const MEASURED_TABLES: [&str; 3] = ["agent.", "topology.coordination.", "topology.learning."];

pub(super) fn hosts(file: &ScenarioFile, findings: &mut Findings) -> Option<HostsConfig> {
    let hosts = file.hosts?;
    let mut reject =
        |message: &str, at: &str, help: &str| findings.report(Mistake::new(message).at(at).help(help));
    if hosts.count.is_some() && hosts.agents_each.is_some() {
        reject(
            "`count` and `agents_each` both set the number of hosts",
            "hosts.agents_each",
            "remove one of them",
        );
    }
    if file.agent.mind_cpu_ratio.get() > 0.0 {
        let help = "remove it, and limit the local model with `provider.concurrency`";
        reject("`mind_cpu_ratio` does not use the cores of `[hosts]`", "agent.mind_cpu_ratio", help);
    }
    let runs_servers = hosts.runs == HostsRun::Everything;
    let mut hubs = (0..file.topology.len()).filter_map(|index| file.stated_cpu().hub_of(index));
    if runs_servers
        && hubs
            .any(|hub| hub.serial.is_some() || hub.supervisor.is_some() || hub.discipline != Discipline::Fifo)
    {
        let message = "a hub with `serial`, `supervisor` or `processor_sharing` cannot run on the hosts";
        reject(message, "hosts.runs", "set `runs = \"agents\"`, which gives hubs cores of their own");
    }
    Some(HostsConfig {
        fixed_count: hosts.count.map_or(1, std::num::NonZeroU32::get),
        agents_each: hosts.agents_each.map(std::num::NonZeroU32::get),
        cores: hosts.cores.get(),
        runs_servers,
    })
}

/// Sets the CPU times of the topologies that have a stated work for each result, or a measured time.
pub(super) fn resolve(
    file: &ScenarioFile,
    scenario: &mut Scenario,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) {
    file.workload.result.iter().for_each(|result| check_result(file, result, "workload.result", findings));
    let mut curves = vec![Vec::new(); file.topology.len()];
    for (index, measured) in file.measured.iter().enumerate() {
        if let Err(error) = add_curves(file, scenario, measured, &format!("measured[{index}]"), &mut curves) {
            findings.report(error);
        }
        check_not_varied(file, measured, index, findings);
    }
    for (index, (topology, curves)) in file.topology.iter().zip(curves).enumerate() {
        let own_path = topology.result.as_ref().map(|result| {
            let path = format!("topology[{index}].result");
            check_result(file, result, &path, findings);
            path
        });
        check_supervisor(file, index, findings);
        let (tables, path) = (CpuTables::of(file, index), own_path.unwrap_or("workload.result".to_owned()));
        let has_scans =
            topology.learning.effects().has_scans && file.knowledge.scan.is_some_and(|scan| !scan.is_zero());
        let (result, database_cpu) = with_samplers(path, findings, files, |samplers| {
            let database_cpu =
                tables.result.database_cpu.as_ref().filter(|_| file.stated_cpu().uses_database(index));
            (tables.result_mean(samplers), database_cpu.map(|cpu| samplers.make("database_cpu", cpu)))
        });
        let database = SimDuration::from_s(database_cpu.as_ref().map_or(0.0, Sampler::mean));
        let results = results::of_topology(file, index, database_cpu, findings);
        if file.stated_cpu().result_of(index).is_some() || !curves.is_empty() || has_scans {
            scenario.topologies[index].cpu = Some(TopologyCpu {
                result: Some(result).filter(|_| file.stated_cpu().does_stated_work(index)),
                is_at_hub: file.stated_cpu().hub_of(index).is_some(),
                database,
                results,
                measured: (!curves.is_empty()).then(|| Arc::new(MeasuredCpu { curves, tables })),
            });
        }
    }
}

/// A hub that shares its cores among all jobs cannot keep one for a visit that waits for a model.
fn check_supervisor(file: &ScenarioFile, index: usize, findings: &mut Findings) {
    let hub = file.stated_cpu().hub_of(index);
    let is_shared = hub.is_some_and(|hub| hub.supervisor.is_some() && hub.discipline != Discipline::Fifo);
    if is_shared && (file.provider.is_some() || !file.model.is_empty()) {
        let mistake = Mistake::new("a supervisor that calls a model cannot use `processor_sharing`");
        let help = "remove `discipline`; the hub's `cores` are the calls that it makes at once";
        findings.report(mistake.at(format!("topology[{index}].coordination")).help(help));
    }
}

fn check_result(file: &ScenarioFile, result: &ResultFile, path: &str, findings: &mut Findings) {
    results::check_growth(file, result, path, findings);
    let names: Vec<&str> = HubPresets::all().hub.iter().map(|preset| preset.name.as_str()).collect();
    let error = match &result.preset {
        Some(name) if result.named_preset().is_none() => Mistake::new(format!("there is no preset `{name}`"))
            .at(format!("{path}.preset"))
            .help(remedy(name, &names)),
        None if result.history.or(result.calls).is_some() => {
            let key = if result.history.is_some() { "history" } else { "calls" };
            Mistake::new(format!("`{key}` has no effect without a `preset`"))
                .at(format!("{path}.{key}"))
                .help("remove it, or name a preset")
        }
        None if result.cpu.is_none() && !findings.is_doubtful(path) => {
            let help = format!("set `cpu`, such as \"40 ms\", or a `preset`: {}", names.join(", "));
            Mistake::new("the work for each result is not stated").at(path).help(help)
        }
        _ => return,
    };
    findings.report(error);
}

/// Adds the measurements to the `curves` of each topology to which they apply.
fn add_curves(
    file: &ScenarioFile,
    scenario: &Scenario,
    measured: &MeasuredFile,
    path: &str,
    curves: &mut [Vec<CostCurve>],
) -> Result<(), Mistake> {
    let (key, points) = (&measured.key, points(measured, scenario, path)?);
    let error = |message: String, help: &str| Mistake::new(message).at(format!("{path}.key")).help(help);
    let example = "use `workload.result.cpu`, or a CPU time in `agent`, `topology.coordination` or `topology.learning`; name a \
                   topology with `topology = \"…\"`";
    let names: Vec<&str> = file.topology.iter().map(|topology| topology.name.as_str()).collect();
    if let Some(name) = measured.topology.as_deref().filter(|name| !names.contains(name)) {
        let error = Mistake::new(format!("there is no topology `{name}`")).at(format!("{path}.topology"));
        return Err(error.help(remedy(name, &names)));
    }
    if is_other_duration(&migrate::standard_path(key))
        || (key != RESULT_KEY && !MEASURED_TABLES.iter().any(|table| key.starts_with(table)))
    {
        return Err(error(format!("`{key}` cannot depend on the load"), example));
    }
    let mut is_used = false;
    for (index, curves) in curves.iter_mut().enumerate() {
        let is_selected = measured.topology.as_deref().is_none_or(|name| name == names[index])
            && (key != RESULT_KEY || file.stated_cpu().does_stated_work(index));
        if !is_selected {
            continue;
        }
        let tables = match CpuTables::of(file, index).with_time(key, measured.cpu[0]) {
            Ok(tables) => tables,
            Err(SetTimeError::MissingTable) => continue,
            Err(SetTimeError::NotATime) => return Err(error(format!("`{key}` is not a CPU time"), example)),
            Err(SetTimeError::NoMean) => {
                let message = format!("the distribution of `{key}` has no `mean` to replace");
                return Err(error(message, "state it by `mean` and `cv`"));
            }
        };
        if curves.iter().any(|curve| curve.key == *key) {
            return Err(error(
                format!("`{key}` of `{}` is measured twice", names[index]),
                "join the two tables",
            ));
        }
        if curves.iter().any(|curve| curve.is_by_rate == measured.rates.is_empty()) {
            let message = format!("`{}` has measurements by `agents` and by `rates`", names[index]);
            return Err(error(message, "state all loads in one way"));
        }
        // Each load builds these distributions again, and cannot read a file then. Only the errors matter here.
        let mut no_files = NoFiles;
        let mut samplers = Samplers::of_table("", &mut no_files);
        tables.prepare_strategies(&mut scenario.topologies[index].clone(), &mut samplers);
        tables.result_mean(&mut samplers);
        if let Some((other, _)) = samplers.into_errors().first() {
            let message = format!("`{key}` cannot be combined with the distribution of `{other}`");
            return Err(error(message, "state that distribution by its parameters, without a file"));
        }
        let (is_by_rate, spent_at) = (!measured.rates.is_empty(), spent_at(file, scenario, index, key));
        curves.push(CostCurve {
            key: key.clone(),
            is_by_rate,
            points: points.clone(),
            beyond: measured.beyond,
            end: None,
            spent_at,
        });
        is_used = true;
    }
    if is_used { Ok(()) } else { Err(error(format!("no measured topology uses `{key}`"), example)) }
}

/// Whether `key` is a duration of a strategy, but no CPU time.
fn is_other_duration(key: &str) -> bool {
    let name = key.rsplit('.').next().unwrap_or_default();
    let of_coordination = CoordinationDescription::ALL.iter().map(|strategy| strategy.keys);
    let of_learning = LearningDescription::ALL.iter().map(|strategy| strategy.keys);
    name.ends_with("interval")
        || of_coordination.chain(of_learning).any(|keys| keys.other_durations.contains(&name))
}

/// A measurement replaces the value of its key, so an override or a sweep of that key would have no effect.
fn check_not_varied(file: &ScenarioFile, measured: &MeasuredFile, index: usize, findings: &mut Findings) {
    let key = &measured.key;
    let mut paths =
        (0..file.topology.len()).map(|own| key.replacen("topology.", &format!("topology[{own}]."), 1));
    let is_swept = file.sweep.iter().flat_map(|sweep| &sweep.axis).any(|axis| axis.key.all().contains(key));
    if measured.topology.is_none() && (is_swept || paths.any(|path| findings.is_from_command_line(&path))) {
        let error = Mistake::new(format!("another value of `{key}` has no effect, because it is measured"));
        findings.report(
            error
                .at(format!("measured[{index}].key"))
                .help(format!("change `measured[{index}].cpu` instead")),
        );
    }
}

/// The loads, each with its CPU time in seconds.
fn points(measured: &MeasuredFile, scenario: &Scenario, path: &str) -> Result<Vec<(f64, f64)>, Mistake> {
    let error = |message: &str, key: &str, help: &str| {
        Err(Mistake::new(message).at(format!("{path}{key}")).help(help))
    };
    let (key, loads): (&str, Vec<f64>) = match (&measured.agents[..], &measured.rates[..]) {
        ([_, ..], []) => (".agents", measured.agents.iter().map(|count| count.get().into()).collect()),
        ([], [_, ..]) => (".rates", measured.rates.iter().map(|rate| rate.as_hz()).collect()),
        _ => {
            return error(
                "the measured loads need either `agents` or `rates`",
                "",
                "set one, such as `agents = [10, 100]`",
            );
        }
    };
    if !scenario.workload.phases.is_empty() || (key == ".rates" && scenario.workload.backlog.is_some()) {
        let help =
            "a run has one CPU time for its whole duration: simulate each load as a scenario of its own";
        return error(
            "a measured time needs a constant load, without phases or a backlog besides arrivals",
            key,
            help,
        );
    }
    let has_rate = scenario.workload.arrivals.rate_hz(1).is_some_and(|hz| hz > 0.0);
    if key == ".rates" && !has_rate {
        return error("the workload has no arrival rate", key, "state the measured loads as `agents`");
    }
    if key == ".agents" && has_rate && !scenario.grows_with_agents() {
        return error(
            "the load of this workload does not depend on the agents",
            key,
            "state the measured loads as `rates`",
        );
    }
    if loads[0] <= 0.0 || !loads.is_sorted_by(|lower, higher| lower < higher) {
        return error(
            "the loads must be above zero and ascend",
            key,
            "sort them, and average repeated measurements",
        );
    }
    if measured.cpu.len() != loads.len() || measured.cpu.iter().any(|cpu| cpu.is_zero()) {
        return error(
            "each load needs one CPU time above zero",
            ".cpu",
            &format!("list {} durations", loads.len()),
        );
    }
    Ok(loads.into_iter().zip(measured.cpu.iter().map(|cpu| cpu.as_s())).collect())
}

/// The kind of station that spends the time of `key` in the topology at `index`.
fn spent_at(file: &ScenarioFile, scenario: &Scenario, index: usize, key: &str) -> ResourceKind {
    let is_at_coordinator = (key == RESULT_KEY && file.stated_cpu().hub_of(index).is_some())
        || (key.starts_with("topology.coordination.")
            && scenario.topologies[index].coordination.coordinator_count(2) > 0);
    match () {
        () if is_at_coordinator => ResourceKind::Coordinator,
        () if key.starts_with("topology.learning.") => {
            file.topology[index].learning.description().cpu_spent_at
        }
        () => ResourceKind::Inbox,
    }
}
