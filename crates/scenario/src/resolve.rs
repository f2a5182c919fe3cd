//! Validates a parsed file and builds its scenario. Each error is reported with the path of its key.
//!
//! Keys that have no effect, define the same thing twice, or could never finish are errors. Examples are `supervisor`
//! with `result`, a trace with phases, and a call of constant size that exceeds a quota or KV cache without a fallback.
//! These combinations are not modeled:
//!
//! - `hub_memory` needs `hub`, the only station that reads every result and instruction.
//! - `preempts` excludes resources, records, faults, providers, models, bodies and networks, which do not track
//!   interrupted tasks.
//! - `kills` and `newest_only` exclude `lease`, `claim_gap` and `claim_delay`, because each job must run on one agent.
//! - `serial` excludes `processor_sharing`, whose jobs do not take turns.
//! - Steps exclude `specialisation`, because they do not run on the client's agent, and `correlation.round`, which
//!   correlates single tasks.
//! - Queries exclude problems, similarity functions and networks, because each defines what matches.
//! - `[session]` needs a stream with a rate or clients. Bursts and a trace fix the time of every request.
//! - Agents that start and stop need one queue for each role, so `any_idle` and at most one hub.
//! - `coalesce` excludes `preempts`, subagents and workflows that hold a resource, with which tasks could wait for each
//!   other forever.
//! - `knowledge.changes` excludes `emit = "always"`, which hides the age of an outcome.
//! - `[recording]` excludes bodies, `[session]`, several roles, several steps and the streams of kinds.

mod arrivals;
mod behavior;
mod check_description;
mod check_scope;
pub(super) mod checks;
mod cpu;
mod cycle;
mod failover;
mod fan_out;
mod faults;
mod gates;
mod joins;
mod kinds;
mod knowledge;
pub(crate) mod logged_work;
mod omitted_agents;
mod pools;
mod provider;
mod queries;
mod reads;
mod records;
mod recovery;
pub(super) mod requirements;
mod resources;
mod results;
mod rework;
mod roles;
mod samplers;
mod step_configs;
mod streams;
mod topologies;
mod trust;
mod unrolling;
pub(crate) mod workers;
mod workflow;
mod workload;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_model::swarm::{AgentClass, Budget};
use ceiling_model::workload::{ArrivalPlan, WorkloadPlan};

use self::behavior::{Parts, Workload, behavior};
use self::faults::faults;
use self::knowledge::knowledge;
use self::provider::provider;
use self::roles::roles;
use self::topologies::{check_names, topology};
use self::workload::workload;
use super::document::{Findings, Mistake};
use super::file::ScenarioFile;
use super::file::ceiling::{AGENT_COUNT_MAX, merge_limits, question};
use super::file::warm_up::WarmUp;
use super::files::ScenarioFiles;
use crate::ignored::Ignored;
use crate::{Agents, Chosen, Horizon, Scenario, Topology};

/// The maximum length of a directory name on common file systems.
const NAME_BYTES_MAX: usize = 255;

/// Checks the rules between fields and builds the scenario. Returns `None` only if `findings` has an error. `default_name`
/// is used if the scenario has no `name`.
pub(super) fn resolve(
    file: &ScenarioFile,
    default_name: &str,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<Scenario> {
    check_name(file, findings);
    let agents = agents(file, findings);
    check_horizon(file, findings);
    let roles = roles(file, findings);
    let (mut workload, step_indices) = workload(file, findings, files).unzip();
    let logged_steps = workload.as_mut().zip(step_indices.as_deref()).and_then(|(plan, step_indices)| {
        logged_work::logged_steps(file, plan, step_indices, findings, files)
    });
    let provider = provider(file, workload.as_ref().filter(|_| !file.has_own_calls()), findings, files);
    let steps = workload
        .as_mut()
        .zip(step_indices.as_deref())
        .map(|(plan, step_indices)| Workload { plan, step_indices });
    let behavior = behavior(file, provider.as_ref(), steps, findings, files);
    let knowledge = workload.as_ref().and_then(|workload| knowledge(file, workload, findings, files));
    let queries = queries::queries(file, workload.as_ref(), findings);
    queries::check_reuse(file, workload.as_ref(), findings);

    check_sweep(file, findings);
    arrivals::check_time_advances(file, findings);
    let mut ceiling = question(file, findings);
    check_names(&file.topology, findings);
    let topologies: Vec<Topology> = (0..file.topology.len())
        .map(|index| topology(file, index, knowledge.as_ref(), findings, files))
        .collect();
    let faults = faults(file, &topologies, findings, files);
    ceiling.recovery = recovery::recovery(file, &topologies, findings);
    let mut scenario = Scenario {
        name: file.name.clone().unwrap_or_else(|| default_name.to_owned()),
        question: file.question.clone(),
        seed: file.seed,
        replicate_count: file.replicate_count(),
        states_replicates: file.replicates.is_some(),
        agents,
        horizon: horizon(file),
        budget: Budget { events: file.budget.events, in_flight: file.budget.in_flight as usize },
        costs: file.agent.costs(),
        model_slot_cpu_ratio: file.agent.mind_cpu_ratio.get(),
        classes: classes(file),
        roles,
        workload: WorkloadPlan { logged_steps, queries, ..workload? },
        knowledge,
        models: provider.unwrap_or_default(),
        bodies: None,
        admission: None,
        hosts: None,
        recording: None,
        faults,
        origin: crate::origin::Origin::of(file),
        is_steady_load: false,
        ceiling,
        topologies,
    };
    check_trace_length(&scenario, findings);
    check_clients(&scenario, findings);
    cpu::resolve(file, &mut scenario, findings, files);
    scenario.hosts = cpu::hosts(file, findings);
    completed(file, scenario, behavior?, findings)
}

/// Adds `parts`, and then those that depend on the whole scenario.
fn completed(
    file: &ScenarioFile,
    mut scenario: Scenario,
    parts: Parts,
    findings: &mut Findings,
) -> Option<Scenario> {
    scenario.models = parts.models;
    scenario.bodies = parts.bodies;
    scenario.workload.sessions = parts.sessions;
    scenario.admission = parts.admission;
    scenario.recording = parts.recording;
    merge_limits(file, &mut scenario);
    records::check_retries(file, findings);
    pools::check_agents(file, &scenario, findings);
    kinds::check_fair(file, findings);
    if findings.is_empty() {
        omitted_agents::resolve(file, &mut scenario, findings);
        cycle::resolve(&mut scenario, findings);
        crate::events::mark_events(&mut scenario);
        complete_horizon(file, &mut scenario, findings);
        workers::resolve(file, &mut scenario);
    }
    check_cores(&scenario, findings);
    if file.limits.and_then(|limits| limits.step_time).is_some_and(SimDuration::is_zero) {
        findings.report(
            Mistake::new("no step can end within 0 s").at("limits.step_time").help("state a longer time"),
        );
    }
    queries::check_limits(file, &mut scenario, findings);
    // The agents of a replay are no limit.
    let all_take_free_agents = scenario.recording.is_some() || scenario.holds_resources_across_spawns();
    for index in 0..file.topology.len() {
        scenario.topologies[index].takes_free_agents = all_take_free_agents;
        scenario.topologies[index].ignored = Ignored::all(file, &scenario, index);
    }
    findings.is_empty().then_some(scenario)
}

fn horizon(file: &ScenarioFile) -> Horizon {
    Horizon {
        // With only a backlog, the run lasts until the backlog is done.
        duration: file.duration.filter(|_| !file.workload.is_backlog_only()),
        warm_up: file.known_warm_up(),
        drain: file.drain,
        ..Horizon::default()
    }
}

/// Sets the duration of a backlog, or the warm-up of a chosen length.
fn complete_horizon(file: &ScenarioFile, scenario: &mut Scenario, findings: &mut Findings) {
    if scenario.is_one_job() {
        // Only `duration` ends a backlog whose posts never do.
        let is_endless =
            scenario.agents.of_cells().iter().any(|count| scenario.cascades().has_endless_posts(*count));
        scenario.horizon.duration = file.duration.filter(|_| is_endless);
        if scenario.workload.one_time_count() > 0
            && scenario.horizon.warm_up.replace(SimDuration::ZERO) > Some(SimDuration::ZERO)
        {
            findings.report(
                Mistake::new("a warm-up would exclude the only burst from measurement")
                    .at("warm_up")
                    .help("remove `warm_up`"),
            );
        }
        if scenario.horizon.warm_up.is_some_and(|warm_up| !warm_up.is_zero()) {
            let error =
                Mistake::new("a warm-up would exclude the jobs of the trace, which all arrive at once");
            findings.report(error.at("warm_up").help("remove `warm_up`"));
        }
    }
    if !scenario.length().is_chosen() {
        return;
    }
    // A backlog happens once, so it has no steady state to reach.
    if scenario.workload.backlog.is_none() {
        let is_auto = file.warm_up == WarmUp::Auto;
        scenario.horizon.chosen = if is_auto { Chosen::WindowAndWarmUp } else { Chosen::Window };
    }
    if file.warm_up == WarmUp::Auto {
        scenario.horizon.warm_up = Some(scenario.length().chosen_warm_up());
    }
    if scenario.service_limits().has_final_quota() {
        let error = Mistake::new("`duration` is missing, but a quota is never restored");
        findings
            .report(error.help("set the time for which the quota must last, such as `duration = \"8 h\"`"));
    }
}

fn classes(file: &ScenarioFile) -> Vec<AgentClass> {
    let classes = file.agent_class.iter();
    classes.map(|class| AgentClass { share: class.share.get(), speed: class.speed.get() }).collect()
}

/// The name is also the result directory, so it must be a single path component.
fn check_name(file: &ScenarioFile, findings: &mut Findings) {
    let Some(name) = &file.name else { return };
    let help = "use a short name such as \"hub_ceiling\"; it becomes the name of the result directory";
    let mut reject = |message: String| findings.report(Mistake::new(message).at("name").help(help));
    if name.trim().is_empty() {
        reject("the scenario name is empty".to_owned());
    } else if name.contains(|character: char| matches!(character, '/' | '\\') || character.is_control())
        || matches!(name.as_str(), "." | "..")
    {
        reject(format!("{name:?} is not a valid directory name"));
    } else if cfg!(windows) && is_forbidden_on_windows(name) {
        reject(format!("{name:?} is not a valid directory name on Windows"));
    } else if name.len() > NAME_BYTES_MAX {
        reject(format!("the scenario name is longer than {NAME_BYTES_MAX} bytes"));
    }
}

/// Whether `name` has a character that Windows reserves, or names a device there.
fn is_forbidden_on_windows(name: &str) -> bool {
    let stem = name.split('.').next().unwrap_or(name).trim_end().to_ascii_uppercase();
    let is_numbered_port =
        matches!(stem.as_bytes(), [b'C', b'O', b'M', b'1'..=b'9'] | [b'L', b'P', b'T', b'1'..=b'9']);
    let is_device = is_numbered_port || ["AUX", "CON", "NUL", "PRN"].contains(&stem.as_str());
    is_device || name.contains(['<', '>', ':', '"', '|', '?', '*'])
}

/// Validates the agent counts. Omitted agents are searched, unless `omitted_agents` finds that they come as needed.
fn agents(file: &ScenarioFile, findings: &mut Findings) -> Agents {
    if file.agents.is_empty() && !findings.is_written("agents") {
        return Agents::Searched;
    }
    if file.agents.is_empty() {
        let help = "list the agent counts to simulate, such as `agents = [10, 100, 1000]`";
        findings.report(Mistake::new("the `agents` list is empty").at("agents").help(help));
    }
    let mut counts: Vec<u32> = file.agents.iter().map(|count| count.get()).collect();
    for (index, count) in counts.iter().enumerate() {
        let path = format!("agents[{index}]");
        if *count > AGENT_COUNT_MAX {
            let message = format!("{count} agents are too many");
            let help = format!("a run supports at most {AGENT_COUNT_MAX} agents");
            findings.report(Mistake::new(message).at(path).help(help));
        } else if let Some(first) = counts[..index].iter().position(|earlier| earlier == count) {
            let error = Mistake::new(format!("the agent count {count} is listed twice")).at(path);
            findings.report(
                error.also(format!("agents[{first}]"), "first listed here").help("remove the duplicate"),
            );
        }
    }
    counts.sort_unstable();
    Agents::Counts(counts)
}

fn check_horizon(file: &ScenarioFile, findings: &mut Findings) {
    if file.workload.backlog.is_some() && matches!(file.warm_up, WarmUp::Given(warm_up) if !warm_up.is_zero())
    {
        let error = Mistake::new("a warm-up would exclude the backlog from measurement");
        let error = error.at("warm_up").also("workload.backlog", "queued at the start of the run");
        findings.report(error.help("remove `warm_up`"));
    }
    let Some(duration) = file.duration else { return };
    if duration.is_zero() {
        let help = "use a value such as \"600 s\"";
        findings.report(Mistake::new("`duration` must be above zero").at("duration").help(help));
    }
    if let WarmUp::Given(warm_up) = file.warm_up
        && warm_up >= duration
        && !duration.is_zero()
    {
        let relation = if warm_up > duration { "longer than" } else { "as long as" };
        let error = Mistake::new(format!("the warm-up is {relation} the run")).at("warm_up");
        let error = error.label("must be below `duration`").also("duration", "the run ends here");
        findings.report(error.help("shorten `warm_up`, or remove it to detect the warm-up automatically"));
    }
}

fn check_sweep(file: &ScenarioFile, findings: &mut Findings) {
    let errors = file.sweep.as_ref().map(|sweep| sweep.errors(findings));
    errors.into_iter().flatten().for_each(|error| findings.report(error));
}

/// Limits the number of closed-loop clients, because each always has a task in memory.
fn check_clients(scenario: &Scenario, findings: &mut Findings) {
    let ArrivalPlan::Closed { clients_per_agent, .. } = scenario.workload.arrivals else { return };
    let largest = scenario.agents.of_cells().last().copied().unwrap_or(0);
    let client_count = u64::from(largest) * u64::from(clients_per_agent);
    // Too many agents are reported by `agents`.
    if largest <= AGENT_COUNT_MAX && client_count > u64::from(AGENT_COUNT_MAX) {
        let message = format!("too many clients: {clients_per_agent} for each of {largest} agents");
        let help = format!("a run supports at most {AGENT_COUNT_MAX} clients");
        let at = "workload.arrivals.closed.clients_per_agent";
        findings.report(Mistake::new(message).at(at).also("agents", "the agent counts").help(help));
    }
}

/// If the trace sets the length of the run, it must outlast the warm-up at every agent count.
fn check_trace_length(scenario: &Scenario, findings: &mut Findings) {
    let (None, Some(warm_up)) = (scenario.horizon.duration, scenario.horizon.warm_up) else { return };
    if !matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_)) || scenario.is_one_job() {
        return;
    }
    let ends = scenario
        .agents
        .of_cells()
        .iter()
        .map(|count| (count, scenario.length().closes_at(*count) - SimTime::ZERO));
    if let Some((count, end)) = ends.into_iter().find(|(_, end)| *end <= warm_up) {
        let error = Mistake::new("the warm-up is longer than the trace").at("warm_up");
        let error = error.label(format!("with {count} agents the trace ends after {end}"));
        findings.report(error.help("shorten `warm_up`, or remove it to measure the whole trace"));
    }
}

/// Checks that cores × duration fits in 64 bits of nanoseconds.
fn check_cores(scenario: &Scenario, findings: &mut Findings) {
    use ceiling_model::swarm::{Coordination, Learning, StationShape};

    let max_cores = |shapes: &[StationShape]| shapes.iter().map(|shape| shape.cores).max().unwrap_or(0);
    // The fewest agents have the slowest load, and so the longest runs.
    let fewest = scenario
        .agents
        .of_cells()
        .iter()
        .min()
        .filter(|_| findings.is_empty() && scenario.length().is_chosen());
    let longest = fewest.map(|count| scenario.length().closes_at(*count) - SimTime::ZERO);
    let Some(duration) = scenario.horizon.duration.or(longest) else { return };
    let mut check = |cores: u32, at: String| {
        if u64::from(cores).checked_mul(duration.as_ns()).is_none() {
            let message = format!("{cores} cores for {duration} would overflow the CPU time counter");
            let help = "reduce the cores or `duration`: their product can be at most 584 core-years";
            findings.report(Mistake::new(message).at(at).help(help));
        }
    };
    let provider = scenario.models.default_server().and_then(|server| server.concurrency);
    check(provider.unwrap_or(0), "provider.concurrency".to_owned());
    for (index, topology) in scenario.topologies.iter().enumerate() {
        let planes = [
            ("coordination", max_cores(&topology.coordination.coordinators(1))),
            ("learning", max_cores(&topology.learning.stores(1))),
        ];
        for (plane, cores) in planes {
            check(cores, format!("topology[{index}].{plane}"));
        }
        let database = topology.database();
        check(database.map_or(0, |one| one.cores.ceil() as u32), format!("topology[{index}].database.cores"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_forbids_devices_and_reserved_characters_as_names() {
        assert_eq!(["a: first try", "why?", "nul", "Aux.2", "com1"].map(is_forbidden_on_windows), [true; 5]);
        assert_eq!(["hub_ceiling", "console", "com10", "a.aux"].map(is_forbidden_on_windows), [false; 4]);
    }
}
