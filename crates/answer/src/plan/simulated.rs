//! Makes a plan from runs: the finding at the target, and the tables beside it.

use ceiling_core::metrics::ResourceLoad;
use ceiling_experiment::run::{Execution, ExperimentError, Study, StudyError, topologies_named};
use ceiling_search::judge::{Bottleneck, Judgement, Recovery, Support};
use ceiling_search::search::what_if::{Budget, Variant};
use ceiling_search::search::{Criterion, FoundCeiling};

use super::observations::Observations;
use super::{
    CapacityPlan, Evidence, Grounds, LimitRow, LoadAxis, Performance, PlanRequest, Point, Requirement,
    Sharing, limits, requirements, unknowns,
};
use crate::answer::{Answer, Finding, Interval, Load, Observed, Simulated, Target};
use crate::basis::changes::{Change, ChangeRequest};
use crate::basis::designs::Designs;
use crate::basis::{RecoveryBudget, RecoveryRequest, Workbench, is_recovery_required, recovery};
use crate::session::RequestError;

/// What a plan from runs has, and one from a table lacks.
#[derive(Clone, Debug)]
pub struct PlanRuns {
    /// The answer at the target, as every command has it.
    pub finding: Finding,
    /// The search for the ceiling.
    pub found: FoundCeiling,
    /// The bottleneck at the ceiling or, without one, the resource that saturates first.
    pub bottleneck: Option<Bottleneck>,
    /// The load at which throughput peaks, if a KV cache collapses beyond it.
    pub peak: Option<Interval>,
    /// The limited resources, in the order of their saturation.
    pub limits: Vec<LimitRow>,
    /// What a forecast from a recording rests on.
    pub evidence: Evidence,
    /// What sharing outcomes would save.
    pub sharing: Option<Sharing>,
    /// The ways to reach the target, unless it holds.
    pub changes: Vec<Change>,
    /// What each topology needs for the target, if there are several.
    pub designs: Option<Designs>,
    /// The requests per second that the target offers if nothing waits.
    pub offered_hz: f64,
    /// The simulated loads, in ascending order.
    pub points: Vec<Point>,
    /// The one whose requests a page shows: the target, or else today's, if it has a steady state.
    typical_load: f64,
    /// The events of the search and of the runs.
    pub event_count: u64,
}

impl PlanRuns {
    /// The runs at `load`, if it was simulated.
    pub fn at(&self, load: f64) -> Option<&Point> {
        self.points.iter().find(|point| point.load == load)
    }

    /// The runs that show how single requests fare.
    pub fn typical(&self) -> &Point {
        self.at(self.typical_load).unwrap_or(&self.points[0])
    }
}

pub(super) fn plan(
    study: &Study,
    request: &PlanRequest,
    execution: &Execution<'_>,
    on_stage: &dyn Fn(&str),
) -> Result<CapacityPlan, RequestError> {
    if study.loaded.combination_count() > 1 {
        return Err(RequestError::of_sweep(
            study,
            "a plan needs a single system, but this scenario has a sweep",
        ));
    }
    let topology =
        topologies_named(&study.base().scenario, request.topology.as_slice()).map_err(StudyError::Plan)?[0];
    let axis = LoadAxis::of(study.base(), request)?;
    let variant = Variant::new(study, study.base(), topology, execution).with_agents(axis.agent_count);
    let seen = Observations::of(study, &variant, axis, request, on_stage)?;
    Ok(of_observations(&seen, on_stage).map_err(StudyError::Search)?)
}

fn of_observations(
    seen: &Observations<'_>,
    on_stage: &dyn Fn(&str),
) -> Result<CapacityPlan, ExperimentError> {
    let loads = &seen.loads;
    let answer = seen.answer();
    let evidence = Evidence::of(seen, &answer);
    let sharing = if seen.request.is_brief() { None } else { Sharing::of(seen, on_stage)? };
    let finding = finding(seen, &answer, &evidence)?;
    let is_sized = !seen.request.is_brief() && !evidence.is_contradicted;
    let (changes, designs) = match is_sized {
        true => changes_and_designs(seen, &finding, sharing.as_ref(), on_stage)?,
        false => (Vec::new(), None),
    };
    let typical = seen.steady(seen.target).or(seen.steady(loads.axis.today)).unwrap_or(loads.reference());
    // Runs that do not represent the real system estimate nothing.
    let has_estimates = !evidence.is_contradicted;
    let [at_today, at_target] = [loads.axis.today, seen.target].map(|load| Performance::at(seen, load));
    let stated = |at: Performance| if has_estimates { at } else { at.without_runs() };
    let curve = loads.points.iter().filter(|_| has_estimates).map(|point| Performance::at(seen, point.load));
    Ok(CapacityPlan {
        study: seen.study.clone(),
        scenario: seen.scenario().clone(),
        request: seen.request.clone(),
        topology: seen.topology(),
        axis: loads.axis.clone(),
        target: seen.target,
        verdict: answer.verdict,
        ceiling: seen.ceiling().filter(|_| has_estimates),
        limited_by: limited_by(&seen.found).filter(|_| has_estimates),
        capacity: seen.headroom.capacity.filter(|_| has_estimates),
        requirements: requirements::rows(seen, &answer, has_estimates),
        deciding_index: None,
        unknowns: unknowns::of(seen, &finding, &evidence, &at_target),
        at_today: stated(at_today),
        at_target: stated(at_target),
        curve: curve.collect(),
        grounds: Grounds::Runs(Box::new(PlanRuns {
            finding,
            found: seen.found.clone(),
            bottleneck: seen.bottleneck().filter(|_| has_estimates),
            peak: loads.axis.peak_of(&seen.found).filter(|_| has_estimates),
            limits: limits::rows(seen, has_estimates),
            evidence,
            sharing,
            changes,
            designs,
            offered_hz: loads.offered_hz(seen.target),
            points: loads.points.clone(),
            typical_load: typical.load,
            event_count: seen.found.event_count + loads.original.spent_event_count(),
        })),
    })
}

/// Adds the test of recovery and the runs behind `Why` and `Fix`, and decides what to say about the target.
fn finding(
    seen: &Observations<'_>,
    answer: &Answer,
    evidence: &Evidence,
) -> Result<Finding, ExperimentError> {
    let mut answer = answer.clone();
    if !evidence.is_contradicted {
        answer.basis.recovery = recovery_at_target(seen, &answer)?;
        let at = |load: &Load| seen.as_written(load.value);
        let workbench = Workbench {
            at: &at,
            budget: Budget::after(seen.found.event_count),
            raises_limits: !seen.request.is_brief(),
        };
        answer.basis = workbench.examine(observed(seen, &answer, evidence))?;
    }
    Ok(Finding::of(&observed(seen, &answer, evidence)))
}

fn observed<'a>(seen: &'a Observations<'_>, answer: &Answer, evidence: &Evidence) -> Observed<'a> {
    let axis = &seen.loads.axis;
    let load = axis.of_answer().at(seen.target);
    let simulated = seen.at_target().map(|point| Simulated {
        load: load.clone(),
        agent_count: point.done.cell.agent_count,
        runs: &point.done.runs,
        is_as_written: axis.peak_factor(seen.scenario()).is_none(),
    });
    let target = Target {
        load,
        today: axis.today,
        load_per_searched: axis.of_searched(1.0),
        agent_count: axis.agent_count_at(seen.target),
        answer: answer.clone(),
        simulated,
        ceiling: seen.ceiling(),
        capacity: seen.headroom.capacity,
        bottleneck: seen.bottleneck(),
        least_latency_s: seen.least_latency_s(),
        decisive: evidence.decisive.clone(),
        is_contradicted: evidence.is_contradicted,
        unexplained_failure_ratio: seen.unexplained_failure_ratio(),
        open_quotas: evidence.open_quotas,
        is_recovery_required: is_recovery_required(seen.study.base(), seen.topology()),
    };
    Observed::of_target((seen.written.original(), seen.topology()), &seen.found, target)
}

/// Stalls the target, unless it fails without a stall.
fn recovery_at_target(seen: &Observations<'_>, answer: &Answer) -> Result<Option<Recovery>, ExperimentError> {
    let Observations { study, loads, target, .. } = seen;
    let is_supported = answer.verdict == Support::Supported;
    let holds = is_supported || answer.judgement.as_ref().is_some_and(Judgement::holds_in_simulation);
    let Some(point) = loads.at(*target).filter(|_| holds) else { return Ok(None) };
    let budget = match is_recovery_required(study.base(), seen.topology()) {
        true => RecoveryBudget::Required,
        false => RecoveryBudget::OfSearch(Budget::after(seen.found.event_count)),
    };
    let original = seen.written.with_agents(loads.axis.agent_count_at(*target));
    let settings = loads.axis.settings(*target);
    let tested = recovery(&RecoveryRequest { original, settings, runs: &point.done.runs, budget })?;
    // If the real system may have further limits, only a collapse is a finding.
    Ok(tested.filter(|one| is_supported || one.collapse().is_some()))
}

/// The design in use takes the limits that a change raises, so that a plan has one size for each.
fn changes_and_designs(
    seen: &Observations<'_>,
    finding: &Finding,
    sharing: Option<&Sharing>,
    on_stage: &dyn Fn(&str),
) -> Result<(Vec<Change>, Option<Designs>), ExperimentError> {
    let needed = seen.headroom.demands.iter().map(|demand| ResourceLoad {
        utilization: seen.utilization(demand, seen.target),
        ..demand.resource.clone()
    });
    let request = ChangeRequest {
        variant: &seen.as_written(seen.target),
        finding,
        needed: &needed.collect::<Vec<_>>(),
        cache: sharing.and_then(Sharing::cache),
    };
    let mut changes = Vec::new();
    if request.is_needed() {
        on_stage("confirming changes");
        changes = request.fixes()?;
    }
    if seen.scenario().pools().have_prices() {
        on_stage("seeking the cheapest purchase");
    }
    if let Some(purchase) = request.purchase()? {
        changes.retain(|change| change.raises().is_none());
        changes.insert(0, purchase);
    }
    if seen.scenario().topologies.len() > 1 {
        on_stage("sizing each design");
    }
    let load = seen.loads.axis.of_answer().at(seen.target);
    let raises = changes.iter().find_map(Change::raises).unwrap_or_default();
    let designs = Designs::of(seen.study, request.variant, &load, raises, seen.request.core_price)?;
    if request.is_needed() {
        changes.extend(request.alternatives(designs.as_ref())?);
    }
    Ok((changes, designs))
}

/// What fails first above the ceiling.
fn limited_by(found: &FoundCeiling) -> Option<Requirement> {
    if found.deadlocked().is_some() {
        return Some(Requirement::NoDeadlock);
    }
    found.broke_first.as_ref().map(|criterion| match criterion {
        Criterion::Limit(limit) => Requirement::Limit(limit.clone()),
        Criterion::Violation(violation) if violation.is_overload() => Requirement::Stability,
        Criterion::Violation(_) => Requirement::Success,
    })
}
