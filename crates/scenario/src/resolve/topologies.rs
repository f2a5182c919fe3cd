//! Validates the topologies: their names, strategies and networks.

use std::collections::BTreeMap;

use ceiling_core::quantities::listed;
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::swarm::{Assignment, ContextFlow, KnowledgeConfig, Retry, Transport};

use super::samplers::with_samplers;
use crate::Topology;
use crate::default_limits::{self, DefaultLimit};
use crate::document::{Findings, Mistake};
use crate::file::workload::ArrivalsFile;
use crate::file::{ScenarioFile, TopologyFile, TransportFile};
use crate::files::ScenarioFiles;

/// Admission control with a higher limit only guards against overload. It must change nothing until it is reached.
const SLOTS_PER_AGENT_MAX: u64 = 100;

pub(super) fn check_names(topologies: &[TopologyFile], findings: &mut Findings) {
    if topologies.is_empty() && !findings.is_doubtful("topology") {
        let planes: Vec<&str> = CoordinationChoice::PLANES.iter().map(|plane| plane.name).collect();
        let help = format!(
            "add one:\n[[topology]]\nname = \"hub\"\n{}\ncoordination strategies: {}",
            CoordinationChoice::PLANES[1].example.trim_end(),
            planes.join(", ")
        );
        findings.report(Mistake::new("the scenario has no topology").help(help));
    }
    let mut first_of: BTreeMap<&str, usize> = BTreeMap::new();
    for (index, topology) in topologies.iter().enumerate() {
        let first = *first_of.entry(&topology.name).or_insert(index);
        let path = format!("topology[{index}].name");
        if topology.name.trim().is_empty() {
            let error = Mistake::new("the topology name is empty").at(path);
            findings.report(error.help("use a short name such as \"hub\""));
        } else if topology.name.contains('\n') {
            let words: Vec<&str> = topology.name.split_whitespace().collect();
            let error = Mistake::new("the topology name contains a line break").at(path);
            findings.report(error.help(format!("write {:?}", words.join(" "))));
        } else if first < index {
            let error = Mistake::new(format!("two topologies are named `{}`", topology.name)).at(path);
            let error = error.also(format!("topology[{first}].name"), "first defined here");
            findings.report(error.help("give each topology a unique name"));
        }
    }
}

/// The topology at `index`, without the parts that depend on the whole scenario.
pub(super) fn topology(
    file: &ScenarioFile,
    index: usize,
    knowledge: Option<&KnowledgeConfig>,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Topology {
    let topology = &file.topology[index];
    let path = format!("topology[{index}]");
    let plane = format!("{path}.coordination.{}", topology.coordination.name());
    if let Some((key, message, help)) = topology.coordination.mistake() {
        findings.report(Mistake::new(message).at(format!("{plane}.{key}")).help(help));
    }
    let coordination =
        with_samplers(plane, findings, files, |samplers| topology.coordination.prepare(samplers));
    let plane = format!("{path}.learning.{}", topology.learning.name());
    let learning = with_samplers(plane, findings, files, |samplers| topology.learning.prepare(samplers));
    let default_limits = DefaultLimit::all(file, index);
    Topology {
        name: topology.name.clone(),
        failover: super::failover::of_topology(file, index, coordination.coordinator_count(1) > 0, findings),
        coordination,
        scaling: topology.coordination.effects().scaling,
        assignment: assignment(file, index, findings),
        context_flow: context_flow(file, index, findings),
        learning,
        transport: transport(&topology.transport, &format!("{path}.transport"), findings, files),
        cpu: None,
        memory: knowledge.map_or(0, |all| topology.memory.map_or(all.policy.capacity, |own| own as usize)),
        takes_free_agents: false,
        has_workers_as_needed: false,
        ignored: Vec::new(),
        limits: default_limits::of_run(file, index, &default_limits),
        default_limits,
        processes_per_hub: default_limits::cores_of_hub(file, index),
    }
}

/// Returns the topology's `assignment`, or the strategy's default. Reports an assignment that the strategy does not
/// support.
fn assignment(file: &ScenarioFile, index: usize, findings: &mut Findings) -> Assignment {
    let topology = &file.topology[index];
    let supported = topology.coordination.assignments();
    let has_consumer_groups = topology.coordination.effects().has_consumer_groups;
    let Some(written) = topology.assignment.or(has_consumer_groups.then_some(Assignment::Fixed)) else {
        // Recorded requests did not wait for a particular agent, and admission control counts on any free one.
        let can_preempt = file.workload.kind.iter().any(|kind| kind.preempts);
        let needs_own_agent = file.session.is_some() || can_preempt;
        let agent_count = file.agents.iter().map(|count| u64::from(count.get())).max().unwrap_or(1);
        let slots = file.admission.and_then(|admission| admission.max_in_progress);
        let has_slots =
            slots.is_some_and(|slots| u64::from(slots.get()) <= SLOTS_PER_AGENT_MAX * agent_count);
        let is_as_needed =
            file.agents.is_empty() && !matches!(file.workload.arrivals, ArrivalsFile::Closed(_));
        let binds_late = file.recording.is_some() || is_as_needed || (has_slots && !needs_own_agent);
        return if binds_late && supported.contains(&Assignment::AnyIdle) {
            Assignment::AnyIdle
        } else if can_preempt && topology.coordination.description().is_baseline {
            Assignment::Fixed
        } else {
            supported[0]
        };
    };
    let mut reject = |message: String, help: String| {
        findings.report(Mistake::new(message).at(format!("topology[{index}].assignment")).help(help));
    };
    let assigns_single_tasks =
        topology.coordination.description().assigns_single_tasks || has_consumer_groups;
    if file.workload.workflow.is_none() && !assigns_single_tasks {
        let message = "`assignment` has no effect: the scenario has no workflow".to_owned();
        reject(message, "remove `assignment`, or add a `[[workload.workflow.step]]`".to_owned());
    } else if !supported.contains(&written) {
        let plane = topology.coordination.name();
        let names: Vec<&str> = supported.iter().map(|assignment| assignment.name()).collect();
        let message = format!("`{plane}` does not support the assignment `{}`", written.name());
        reject(message, format!("use {}", listed(&names, "or")));
    }
    written
}

/// Returns the topology's `context`, or the strategy's default. Reports a value that the strategy does not support.
fn context_flow(file: &ScenarioFile, index: usize, findings: &mut Findings) -> Option<ContextFlow> {
    let topology = &file.topology[index];
    let supported = topology.coordination.context_flows();
    let Some(written) = topology.context else { return supported.first().copied() };
    let mut reject = |message: String, help: String| {
        findings.report(Mistake::new(message).at(format!("topology[{index}].context")).help(help));
    };
    let steps = file.workload.workflow.iter().flat_map(|workflow| &workflow.step);
    let names: Vec<&str> = supported.iter().map(|flow| flow.name()).collect();
    if !steps.into_iter().any(|step| step.look_back.is_some()) {
        let message = "`context` has no effect: no step sets `look_back`".to_owned();
        reject(message, "remove `context`, or set `look_back = \"parallel\"` in a step".to_owned());
    } else if !supported.contains(&written) {
        let plane = topology.coordination.name();
        let message = format!("`{plane}` does not support the context `{}`", written.name());
        let choices_help = format!("use {}", listed(&names, "or"));
        let remove_help =
            "remove `context`: with this strategy, every step gets its context at no cost".to_owned();
        reject(message, if names.is_empty() { remove_help } else { choices_help });
    }
    Some(written)
}

fn transport(
    file: &TransportFile,
    path: &str,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Transport {
    if file.loss.get() >= 1.0 {
        let error = Mistake::new("`loss` must be below 100 %, or no message would ever arrive")
            .at(format!("{path}.loss"));
        findings.report(error.help("use a probability below 1"));
    }
    if file.retry.factor.get() < 1.0 {
        let error = Mistake::new("`factor` is below 1, so retry delays would shrink")
            .at(format!("{path}.retry.factor"));
        findings.report(error.help("use 1 or more"));
    }
    if file.retry.timeout.is_zero() {
        let error =
            Mistake::new("the retry `timeout` must be above zero").at(format!("{path}.retry.timeout"));
        findings.report(error.help("use a duration such as \"1 s\""));
    }
    Transport {
        latency: file.latency,
        jitter: with_samplers(path, findings, files, |samplers| samplers.make("jitter", &file.jitter)),
        bandwidth: file.bandwidth,
        loss_ratio: file.loss.get(),
        retry: Retry {
            timeout: file.retry.timeout,
            factor: file.retry.factor.get(),
            max_delay: file.retry.max_delay,
            jitter: file.retry.jitter.get(),
        },
    }
}
