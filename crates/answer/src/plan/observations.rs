//! What a plan observes: the search of `ceiling find`, the table of loads, and the headroom that follows from both.

use ceiling_core::metrics::{ResourceKind, ResourceLoad};
use ceiling_experiment::analysis::SamplingError;
use ceiling_experiment::run::{ExperimentError, Study, StudyError};
use ceiling_scenario::Scenario;
use ceiling_search::judge::{Basis, Bottleneck, Doubt, Outlook, Support, TOLERANCE};
use ceiling_search::search::what_if::{Budget, Edit, Effort, Part, SearchEffort, Variant};
use ceiling_search::search::{FoundCeiling, Purpose};

use super::headroom::{Demand, Headroom};
use super::loads::Loads;
use super::point::Point;
use super::{LoadAxis, PlanRequest};
use crate::answer::{Answer, Interval};
use crate::session::{RequestError, search_ceiling};

/// The precision of the search in a quick plan.
const QUICK_PRECISION: f64 = 0.04;

/// From this multiple of the capacity upward, two short runs suffice to show the overload.
const HOPELESS_RATIO: f64 = 1.15;

/// From this multiple of a load that fails, nearly all closed-loop clients of a quota are retrying.
const STORM_RATIO: f64 = 100.0;

/// The measurements of the unchanged system.
pub(super) struct Observations<'a> {
    pub(super) study: &'a Study,
    pub(super) request: &'a PlanRequest,
    pub(super) target: f64,
    /// The topology at today's load.
    pub(super) written: Variant<'a>,
    pub(super) found: FoundCeiling,
    /// What the result of that search rests on.
    pub(super) basis: Basis,
    pub(super) loads: Loads<'a>,
    pub(super) headroom: Headroom,
}

impl<'a> Observations<'a> {
    /// Searches and runs `variant`, which is a topology of `study` at today's load.
    pub(super) fn of(
        study: &'a Study,
        variant: &'a Variant<'a>,
        axis: LoadAxis,
        request: &'a PlanRequest,
        on_stage: &dyn Fn(&str),
    ) -> Result<Self, RequestError> {
        let target = axis.load(request)?;
        on_stage("searching for the ceiling");
        let (found, basis) = search(variant, &axis, request).map_err(StudyError::Search)?;

        on_stage("simulating today's load and the target");
        let ceiling = found.estimate.map(|estimate| estimate.mean).or(found.holds_at);
        let ceiling = ceiling.map(|value| axis.of_searched(value));
        let original = variant.edited(Edit::LongEnough);
        let loads = Loads::of(original, &variant.original().scenario, axis, ceiling, request.is_quick)?;
        let headroom = Headroom::of(&loads, &found, &basis);
        let mut seen =
            Observations { study, request, target, written: variant.clone(), found, basis, loads, headroom };
        seen.add_loads().map_err(StudyError::Search)?;
        Ok(seen)
    }

    fn add_loads(&mut self) -> Result<(), ExperimentError> {
        self.loads.add_curve(self.headroom.saturation().map(|load| load.value), self.target)?;
        self.headroom = Headroom::of(&self.loads, &self.found, &self.basis);
        let today = Some(self.loads.axis.today).filter(|today| *today != self.target);
        for load in [self.target].into_iter().chain(today) {
            match () {
                () if self.is_storm(load) => (),
                () if self.is_far_beyond_capacity(load) => self.loads.add_short(load, 2)?,
                () => self.loads.add_as_written(load)?,
            }
        }
        self.headroom = Headroom::of(&self.loads, &self.found, &self.basis);
        Ok(())
    }

    /// Whether `load` is far beyond the capacity, and its runs would be large or retry their calls very often.
    fn is_far_beyond_capacity(&self, load: f64) -> bool {
        // Short runs have a steady load, so they do not show what a fault does.
        let may_retry =
            self.is_limited_by_quota() && self.scenario().faults.is_empty() && !self.scenario().has_streams();
        self.lasting_ratio(load) > Some(HOPELESS_RATIO) && (may_retry || self.is_large(load))
    }

    /// Whether so many closed-loop clients would retry their rejected calls that runs would take too many events.
    fn is_storm(&self, load: f64) -> bool {
        let failing = self.found.breaks_at.map(|value| self.loads.axis.of_searched(value));
        self.loads.is_closed()
            && self.is_limited_by_quota()
            && failing.is_some_and(|failing| load > STORM_RATIO * failing)
            && self.is_large(load)
    }

    fn is_limited_by_quota(&self) -> bool {
        let quotas = [ResourceKind::ProviderRequests, ResourceKind::ProviderTokens];
        self.headroom.first_saturated().is_some_and(|one| quotas.contains(&one.kind))
    }

    /// Whether even short runs at `load` take many events.
    fn is_large(&self, load: f64) -> bool {
        let short = self.loads.short(&self.loads.original, load, 0.0);
        short.is_some_and(|short| short.event_count > Budget::INITIAL.of(Part::HopelessRun))
    }

    /// The fraction of the capacity that open arrivals need over all phases. A queue can drain after the peak.
    fn lasting_ratio(&self, load: f64) -> Option<f64> {
        let capacity = self.headroom.saturation().filter(|_| !self.loads.is_closed())?;
        let queue = self.loads.reference().queue(&self.headroom.first_saturated()?.id);
        let fraction = queue.map(|queue| queue.lasting_ratio() / queue.resource.utilization);
        Some(load * fraction.filter(|fraction| *fraction > 0.0).unwrap_or(1.0).min(1.0) / capacity.value)
    }

    pub(super) fn scenario(&self) -> &'a Scenario {
        self.loads.scenario
    }

    pub(super) fn topology(&self) -> usize {
        self.loads.original.cell().topology
    }

    /// The scenario as the user has written it, at `load`.
    pub(super) fn as_written(&self, load: f64) -> Variant<'a> {
        self.loads.axis.variant_at(&self.written, load)
    }

    pub(super) fn ceiling(&self) -> Option<Interval> {
        self.loads.axis.ceiling_of(&self.found)
    }

    /// The bottleneck that `find` names. Without a load that fails, it is the resource that saturates first.
    pub(super) fn bottleneck(&self) -> Option<Bottleneck> {
        let named = self.found.named_bottleneck();
        if named.is_some() || self.found.breaks_at.is_some() {
            return named;
        }
        let point = self.steady(self.target).unwrap_or(self.loads.reference());
        Some(Bottleneck::among(point.queue(&self.headroom.first_saturated()?.id)?, &point.queues))
    }

    /// The most utilized resource at the ceiling, or else the one that saturates first. It need not explain a failed check.
    pub(super) fn most_utilized(&self) -> Option<&ResourceLoad> {
        let at_ceiling = self.found.bottleneck.as_ref().filter(|_| !self.headroom.demands.is_empty());
        at_ceiling.or(self.headroom.first_saturated())
    }

    /// The runs at the target, unless they were too large.
    pub(super) fn at_target(&self) -> Option<&Point> {
        self.loads.at(self.target).filter(|point| !point.is_cut_off)
    }

    /// The answer at the target, in the unit of the plan.
    pub(super) fn answer(&self) -> Answer {
        let mut judgement = self.at_target().map(|point| point.done.judgement.clone());
        if let Some(judgement) = &mut judgement {
            judgement.doubt = judgement.doubt.or(self.doubt_of_report());
        }
        let load_per_value = self.loads.axis.of_searched(1.0);
        let answer = self.found.answer_at(&self.basis, self.target / load_per_value, judgement);
        Answer { outlook: self.outlook(), ..answer.scaled(load_per_value) }
    }

    /// The next limits of the search, and the needs at the target or, if it is too high, of the load that it offers.
    fn outlook(&self) -> Option<Outlook> {
        let of_reference = self.loads.reference().done.judgement.outlook.as_ref()?;
        let offered_hz = self.loads.offered_hz(self.target);
        let mut outlook = self.basis.outlook.as_ref().unwrap_or(of_reference).clone();
        outlook.throughput_hz = offered_hz;
        outlook.take_needs(of_reference, offered_hz);
        self.bottleneck().inspect(|bottleneck| outlook.set_reached(&bottleneck.queue.resource));
        let exceeded = self.at_target().and_then(|point| point.done.judgement.exceeded()?.queue.as_ref());
        exceeded.inspect(|queue| outlook.set_reached(&queue.resource));
        // The work for a task can change with the load, and clients that wait send fewer tasks.
        if let Some(point) =
            self.steady(self.target).filter(|point| point.done.judgement.holds_in_simulation())
            && let Some(measured) = &point.done.judgement.outlook
        {
            outlook
                .take_needs(measured, if self.loads.is_closed() { point.throughput_hz } else { offered_hz });
        }
        Some(outlook)
    }

    /// The doubt that only the report of an import has. The imports of version 0.2.0 do not write it into the scenario.
    fn doubt_of_report(&self) -> Option<Doubt> {
        let report = self.request.report.as_ref()?;
        let is_fitted = self.scenario().recording.is_none();
        let needs_limit = !self.is_recorded() || super::utilization_max(self.scenario()).is_some();
        if is_fitted && needs_limit && self.has_no_limit() {
            return Some(Doubt::NoLimitKnown);
        }
        let has_warning = is_fitted && report.warning.is_some() && !self.is_recorded();
        (has_warning || self.unexplained_failure_ratio().is_some()).then_some(Doubt::SignsOfLimit)
    }

    /// The fraction of a load test's requests that failed without a cause in the scenario, if it matters.
    pub(super) fn unexplained_failure_ratio(&self) -> Option<f64> {
        let report = self.request.report.as_ref()?;
        let ratio = report.unexplained_failure_ratio.or(report.load_test_failure_ratio);
        ratio.filter(|ratio| *ratio >= TOLERANCE)
    }

    /// The recorded load, if the scenario was imported.
    pub(super) fn recorded_load(&self) -> Option<f64> {
        self.scenario().origin.load.or(self.request.report.as_ref().map(|_| self.loads.axis.today))
    }

    /// Whether the target is at most the recorded load.
    pub(super) fn is_recorded(&self) -> bool {
        self.recorded_load().is_some_and(|load| self.target <= 1.001 * load)
    }

    /// Whether the scenario comes from a real system, and has none of that system's limits.
    pub(super) fn has_no_limit(&self) -> bool {
        self.found.is_unknown() && self.found.doubt_of_requirement().is_none()
    }

    /// The latency of the recorded requests without any wait, if even that violates a requirement.
    pub(super) fn least_latency_s(&self) -> Option<f64> {
        let scenario = self.scenario();
        let recorded = SamplingError::of(scenario).filter(|_| scenario.knowledge.is_none())?;
        let mut upper = scenario.ceiling.limits.iter().filter(|limit| limit.relation.is_upper());
        upper.find_map(|limit| {
            Some(recorded.latency_without_waits(limit.figure()?)?.mean)
                .filter(|least_s| !limit.holds(*least_s))
        })
    }

    /// The runs at a load, if they show a state that can last.
    pub(super) fn steady(&self, load: f64) -> Option<&Point> {
        // At a very low load, a run may have no request.
        let is_empty = |point: &Point| point.throughput_hz == 0.0 && load < self.loads.reference().load;
        let holds = |point: &Point| point.throughput_hz > 0.0 && point.done.judgement.holds_in_simulation();
        let lasting =
            self.measured(load).filter(|point| is_empty(point) || holds(point) || point.is_steady());
        lasting.filter(|_| !self.is_overloaded(load))
    }

    /// The runs at a load, unless a budget has stopped them.
    fn measured(&self, load: f64) -> Option<&Point> {
        self.loads.at(load).filter(|point| !point.done.is_over_budget())
    }

    /// Whether queues grow without bound. Only a load without runs is compared with the capacity instead.
    pub(super) fn is_overloaded(&self, load: f64) -> bool {
        match self.measured(load) {
            Some(point) => point.done.judgement.stability() == Support::Unsupported,
            None => self.lasting_ratio(load) >= Some(1.0),
        }
    }

    /// The utilization of a resource in the runs at `load`. If they cannot serve that load, it is what the load would need.
    pub(super) fn utilization(&self, demand: &Demand, load: f64) -> f64 {
        let id = &demand.resource.id;
        let is_served = |point: &&Point| {
            point.done.judgement.support() == Support::Supported
                || self.headroom.saturation().is_none_or(|capacity| load < capacity.value)
        };
        let is_of_peak = self.found.peak().is_some_and(|peak| peak.cache.id == *id);
        let measured =
            self.measured(load).filter(is_served).filter(|point| !is_of_peak && point.throughput_hz > 0.0);
        measured.map_or_else(|| demand.at(load), |point| point.utilization(id))
    }
}

/// Searches as `ceiling find` does, but gives up earlier, because the verdict rarely needs the ceiling. If the scenario of a load
/// test has no limit, a search would only find the end of its range.
fn search(
    variant: &Variant<'_>,
    axis: &LoadAxis,
    request: &PlanRequest,
) -> Result<(FoundCeiling, Basis), ExperimentError> {
    if request.report.is_some() && variant.original().scenario.recording.is_none() {
        let done = variant.edited(Edit::LongEnough).run_judged(&Effort::of_count(1))?;
        if done.is_some_and(|done| Point::of(axis.today, done).queues.is_empty()) {
            return Ok((FoundCeiling::unknown(), Basis::default()));
        }
    }
    let within = |part| SearchEffort::within(Budget::INITIAL.of(part));
    let has_budget = variant.sweep().sets("ceiling.events_max");
    let effort = match () {
        () if request.is_quick => {
            SearchEffort { precision: QUICK_PRECISION, purpose: Purpose::Part, ..within(Part::QuickSearch) }
        }
        () if has_budget => SearchEffort { purpose: Purpose::Answer, ..SearchEffort::FULL },
        () => SearchEffort { purpose: Purpose::Answer, ..within(Part::PlanSearch) },
    };
    search_ceiling(variant, &axis.searched(), effort)
}
