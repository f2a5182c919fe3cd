//! Finds the requirements that no run of a scenario can measure, or violate.

use ceiling_core::metrics::MetricKey;
use ceiling_model::swarm::{Action, Bodies, Counted};
use ceiling_model::workload::{ArrivalPlan, Solve};

use crate::{Group, Limit, Scenario};

/// What a scenario lacks to measure a requirement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lack {
    /// The metric is not measured by kind or by period.
    ValueOfGroup,
    /// A named model whose time follows from its tokens.
    TimedModel,
    /// A self-hosted model.
    SelfHostedModel,
    /// A backlog.
    Backlog,
    /// `workload.start_within`.
    StartWithin,
    /// Problems or queries.
    Problems,
    /// An agent count.
    Agents,
    /// Open arrivals.
    OpenArrivals,
}

impl Lack {
    /// The first of `limits` that no run can measure, with the reason.
    pub fn first_among<'a>(scenario: &Scenario, limits: &'a [Limit]) -> Option<(&'a Limit, Lack)> {
        limits.iter().find_map(|limit| Some((limit, Lack::of(scenario, limit)?)))
    }

    /// Why no run can measure `limit`. Returns `None` if some may.
    pub fn of(scenario: &Scenario, limit: &Limit) -> Option<Lack> {
        use MetricKey::*;
        let Some(metric) = limit.figure() else {
            return scenario.agents.are_as_needed().then_some(Lack::Agents);
        };
        if limit.of.as_ref().is_some_and(|group| !group.has_value_of(metric)) {
            return Some(Lack::ValueOfGroup);
        }
        let is_self_hosted = scenario.hosted().next().is_some();
        let (is_present, lack) = match metric {
            FirstTokenMean | FirstTokenP50 | FirstTokenP90 | FirstTokenP95 | FirstTokenP99 => {
                (is_self_hosted || has_calls_timed_by_tokens(scenario), Lack::TimedModel)
            }
            OutputTokenMean | OutputTokenP50 | OutputTokenP90 | OutputTokenP95 | OutputTokenP99
            | OutputRate | KvUse | MeasuredLoad => (is_self_hosted, Lack::SelfHostedModel),
            BacklogDoneP50 | BacklogDoneP90 | BacklogDoneP99 | BacklogDoneMax | CaughtUp | Speedup
            | RelativeCost | TotalCost | WorkTime | UsefulTime | DuplicatedTime | RedoneTime | WastedTime
            | ReadingTime | WaitingTime => (scenario.workload.backlog.is_some(), Lack::Backlog),
            StartWaitMean | StartWaitP50 | StartWaitP90 | StartWaitP99 => {
                (scenario.workload.start_within.is_some(), Lack::StartWithin)
            }
            PropagationMean | PropagationP50 | PropagationP90 | PropagationP99 | Coverage | Copies
            | RoutingHops | PathsPotential | PathsRealised | PathsInWindow | Solves | AvoidableWork
            | RightPerMind => (scenario.knowledge.is_some(), Lack::Problems),
            AgentsBusy => (!scenario.agents.are_as_needed(), Lack::Agents),
            OfferedLoad => {
                (!matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. }), Lack::OpenArrivals)
            }
            _ => return None,
        };
        (!is_present).then_some(lack)
    }
}

/// Whether `scenario` has what `limit` is about. Otherwise it holds at any load, as lateness does without a deadline.
pub(crate) fn has_subject(scenario: &Scenario, limit: &Limit) -> bool {
    use MetricKey::*;
    let Scenario { workload, models, .. } = scenario;
    let mut strategies = scenario.topologies.iter().map(|topology| &topology.coordination);
    let mut counted = models.quotas.iter().map(|quota| quota.counts);
    let has_slots = models.servers.iter().any(|server| server.concurrency.is_some());
    match limit.figure() {
        Some(LateRatio) => workload.graph.deadline.is_some(),
        Some(LateStarts) => workload.start_within.is_some(),
        Some(BacklogLate) => workload.backlog.is_some_and(|backlog| backlog.deadline.is_some()),
        Some(HubCpu | HubWaitRatio | HubWaitMean | HubWaitP50 | HubWaitP90 | HubWaitP99 | HubTimeMean) => {
            strategies.any(|strategy| strategy.coordinator_count(scenario.agents.of_last_cell()) > 0)
        }
        Some(QueueWaitMean | QueueWaitMax) => strategies.any(|one| one.description().reports_fetches),
        Some(GateBusy | GateWaitMean | HumanMean) => !workload.gates.is_empty(),
        Some(ResourceWait) => {
            !workload.held.resources.is_empty()
                || scenario.topologies.iter().any(|one| scenario.processes(one).have_pools())
        }
        Some(AdmissionWaitMean) => scenario.admission.as_ref().is_some_and(|one| one.counts_sessions),
        Some(ProviderBusy) => has_slots,
        Some(ProviderRequests) => counted.any(|counts| counts == Counted::Requests),
        Some(ProviderTokens) => counted.any(|counts| !matches!(counts, Counted::Requests | Counted::Cost)),
        Some(ProviderWaitMean) => has_slots || scenario.hosted().next().is_some(),
        Some(ProviderMean) => has_slots || scenario.hosted().next().is_some() || !models.quotas.is_empty(),
        _ => true,
    }
}

fn has_calls_timed_by_tokens(scenario: &Scenario) -> bool {
    let mut actions = scenario.bodies.iter().flat_map(Bodies::actions);
    let is_logged = matches!(&scenario.workload.arrivals, ArrivalPlan::Trace(trace) if trace.has_tokens);
    scenario.named_models().is_some()
        && (is_logged
            || scenario.recording.is_some()
            || scenario.workload.decided().any(|config| matches!(config.solve, Solve::ByTokens(_)))
            || actions.any(|action| matches!(action, Action::Call(call) if call.time.is_none())))
}

impl Group {
    /// Whether runs measure `metric` for this group.
    fn has_value_of(&self, metric: MetricKey) -> bool {
        use MetricKey::*;
        let is_of_tasks =
            ["task_latency_", "coordination_latency_"].iter().any(|name| metric.name().starts_with(name));
        match metric {
            Throughput | GivenUp | Rejected | Lost | LateRatio | LateStarts | StartWaitMean
            | StartWaitP50 | StartWaitP90 | StartWaitP99 => true,
            BusiestResource => self.is_period,
            _ => is_of_tasks || MetricKey::PARTS.contains(&metric),
        }
    }
}
