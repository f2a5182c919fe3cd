//! Decides what a file without `agents` means, and rejects what depends on their number.

use ceiling_model::workload::ArrivalPlan;

use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::workload::ArrivalsFile;
use crate::{Agents, Scenario};

const HELP: &str = "list the agent counts to simulate, such as `agents = [10, 100, 1000]`";

/// Sets the meaning of the omitted key.
pub(super) fn resolve(file: &ScenarioFile, scenario: &mut Scenario, findings: &mut Findings) {
    if scenario.agents.are_stated() {
        return;
    }
    let workload = &scenario.workload;
    let is_question = scenario.is_one_job() || matches!(workload.arrivals, ArrivalPlan::Closed { .. });
    let has_load = match workload.backlog.filter(|_| scenario.is_one_job()) {
        Some(backlog) => backlog.deadline.is_some() || !scenario.ceiling.is_of_utilizations(),
        None => findings.is_written("workload.arrivals") || !file.workload.shares_arrivals(),
    };
    let idle = file.workload.kind.iter().position(|kind| kind.arrivals.is_none());
    if let Some(index) = idle.filter(|_| !has_load && file.workload.has_streams()) {
        let error = Mistake::new(format!("the kind `{}` has no arrivals", file.workload.kind[index].name));
        let help =
            "give it its own, such as `arrivals.poisson.rate = \"5 /min\"`, or set `[workload.arrivals]`";
        return findings.report(error.at(format!("workload.kind[{index}].name")).help(help));
    }
    if !has_load {
        let message =
            "`agents` is missing, and the scenario has no users, rate, log or deadline in its place";
        return findings.report(Mistake::new(message).help(HELP));
    }
    if let Some(what) = counting(file, scenario).or_else(|| needing_count(file).filter(|_| is_question)) {
        let message = format!("`agents` is missing, but {what} depends on their number");
        return findings.report(Mistake::new(message).help(HELP));
    }
    if !is_question {
        scenario.agents = Agents::AsNeeded;
    }
}

/// The first part of the scenario that counts the agents.
fn counting(file: &ScenarioFile, scenario: &Scenario) -> Option<&'static str> {
    let has_growing_rate = scenario.workload.arrivals.rate_hz(1).is_some() && scenario.grows_with_agents();
    let is_trace = matches!(file.workload.arrivals, ArrivalsFile::Trace(_));
    let hubs = || (0..file.topology.len()).filter_map(|index| file.stated_cpu().hub_of(index));
    let topologies = || file.topology.iter();
    let all = [
        (!file.role.is_empty(), "`[[role]]`"),
        (scenario.inbox().is_some(), "a `post`"),
        (has_growing_rate && is_trace, "`recorded_for`"),
        (has_growing_rate, "`rate_per_agent`"),
        (topologies().any(|one| !one.learning.description().is_baseline), "`learning`"),
        (scenario.knowledge.is_some(), "the memory of each agent"),
        (file.hosts.is_some_and(|hosts| hosts.agents_each.is_some()), "`hosts.agents_each`"),
        (hubs().any(|hub| hub.heartbeat_interval.is_some()), "`heartbeat_interval`"),
        (hubs().any(|hub| !hub.per_agent.is_zero()), "`per_agent`"),
        (hubs().any(|hub| hub.supervisor.is_some()), "a `supervisor`"),
        (
            file.agent.scaling.is_some() || scenario.topologies.iter().any(|one| one.scaling.is_some()),
            "`scaling`",
        ),
        (scenario.faults.iter().any(|fault| fault.target.is_agents()), "a fault of agents"),
        (file.measured.iter().any(|one| !one.agents.is_empty()), "`measured.agents`"),
        (file.resource.iter().any(|one| one.memory_per_agent.is_some()), "`memory_per_agent`"),
        (file.recording.is_some(), "`[recording]`"),
        (
            scenario.workload.arrivals.rate_hz(1) > Some(0.0) && polls(file, scenario),
            "the polling of idle agents",
        ),
    ];
    all.into_iter().find_map(|(counts, what)| counts.then_some(what))
}

fn polls(file: &ScenarioFile, scenario: &Scenario) -> bool {
    scenario.topologies.iter().any(|one| one.coordination.is_asked_by_idle_agents())
        || file.topology.iter().any(|one| one.coordination.description().can_pile_up_messages)
}

/// The first part of the scenario that needs runs at a stated count.
fn needing_count(file: &ScenarioFile) -> Option<&'static str> {
    let all = [
        (file.sweep.is_some(), "`[sweep]`"),
        (!file.expect.is_empty(), "`[[expect]]`"),
        (!file.claim.is_empty(), "`[[claim]]`"),
    ];
    all.into_iter().find_map(|(needs, what)| needs.then_some(what))
}
