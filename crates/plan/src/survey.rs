//! Measures the system as it is: its ceiling, the demand on each resource, and its behavior at a range of loads.

mod demands;

use ceiling_answer::answer::Answer;
use ceiling_answer::answer::Interval;
use ceiling_answer::plan::ImportSummary;
use ceiling_answer::session::RequestError;
use ceiling_core::metrics::{ResourceKind, ResourceLoad};
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::{QueueLoad, StudyError};
use ceiling_search::judge::{Basis, Bottleneck, Doubt, Standing, Support};
use ceiling_search::search::what_if::{Budget, Part};
use ceiling_search::search::{Ending, FoundCeiling};

use crate::PlanRequest;
use crate::headroom::Demand;
use crate::performance::Performance;
use crate::point::Point;
use crate::runner::{Pace, Proposal, Runner};
use crate::{names, outlook};

/// Up to this utilization, requests hardly wait.
pub(crate) const LIGHT_RATIO: f64 = 0.35;
/// The load is lowered at most this often to find a light one.
const LOWERING_COUNT_MAX: usize = 6;
/// Demands are measured at the highest load with at most this utilization, and at most this fraction of failures.
const REFERENCE_RATIO_MAX: f64 = 0.82;
pub(crate) const FAILURE_RATIO_MAX: f64 = 0.01;
/// The loads of the curve, as fractions of the capacity. Only closed-loop clients have a steady state above 1.
const CURVE_RATIOS: [f64; 9] = [0.1, 0.3, 0.55, 0.75, 0.87, 0.95, 1.1, 1.4, 2.0];
/// From this multiple of the capacity upward, a load gets only two runs.
pub(crate) const HOPELESS_RATIO: f64 = 1.15;
const CURVE_REPLICATE_COUNT: u32 = 3;

/// The measurements of the unchanged system.
pub(crate) struct Survey<'a> {
    pub(crate) runner: &'a Runner<'a>,
    pub(crate) report: Option<&'a ImportSummary>,
    pub(crate) today: f64,
    pub(crate) target: f64,
    pub(crate) found: FoundCeiling,
    /// What its result rests on.
    pub(crate) basis: Basis,
    pub(crate) pace: Pace,
    /// The simulated loads, in ascending order.
    pub(crate) points: Vec<Point>,
    /// The index of the point at which the demands were measured.
    reference: usize,
    /// The demand on each resource. The first saturates first.
    pub(crate) demands: Vec<Demand>,
}

impl<'a> Survey<'a> {
    pub(crate) fn of(
        runner: &'a Runner<'a>,
        request: &'a PlanRequest,
        on_stage: &dyn Fn(&str),
    ) -> Result<Self, RequestError> {
        let (today, target) = (runner.axis.today, runner.target);
        on_stage("searching for the ceiling");
        // If an import has found no limit, a search would only find the end of its range.
        let is_fitted = request.report.is_some() && runner.scenario().recording.is_none();
        let probe = if is_fitted { runner.run(&Proposal::default(), today, None, 1)? } else { None };
        let has_no_limit = probe.is_some_and(|point| point.resources.is_empty());
        let (found, basis) =
            if has_no_limit { (FoundCeiling::unknown(), Basis::default()) } else { runner.search()? };
        on_stage("simulating today's load and the target");
        let ceiling = found.estimate.map(|estimate| estimate.mean).or(found.holds_at);
        let light = light_point(
            runner,
            ceiling.map_or(today, |value| {
                (LIGHT_RATIO * runner.axis.of_searched(value)).clamp(today / 30.0, today)
            }),
        )?;
        let hz_per_load = match runner.scenario().workload.arrivals.rate_hz(light.cell.agent_count) {
            _ if runner.axis.key.is_some() => 1.0,
            Some(hz) => hz * runner.scenario().peak_load().unwrap_or(1.0) / light.load,
            None if light.throughput_hz == 0.0 => 1.0 / runner.scenario().steady().workflow_s_max(),
            None => light.offered_hz() / light.load,
        };
        let counts = light.runs[0].summary.counts;
        let request_count =
            hz_per_load * light.load * light.scenario.length().closes_at(light.cell.agent_count).as_s();
        let pace = Pace {
            hz_per_load,
            capacity_hz: f64::INFINITY,
            events_per_request: counts.events as f64 / request_count,
        };
        let mut survey = Survey {
            runner,
            report: request.report.as_ref(),
            today,
            target,
            found,
            basis,
            pace,
            points: vec![light],
            reference: 0,
            demands: Vec::new(),
        };
        survey.measure_demands();
        survey.add_curve(request.is_quick)?;
        survey.add_as_written(target)?;
        if today != target {
            survey.add_as_written(today)?;
        }
        survey.measure_demands();
        Ok(survey)
    }

    fn add_curve(&mut self, is_quick: bool) -> Result<(), StudyError> {
        let is_closed = self.runner.is_closed();
        // The estimate from a light load may be far off, so the first loads refine it.
        for ratio in CURVE_RATIOS.into_iter().filter(|ratio| is_closed || *ratio < 1.0) {
            let scale = self.capacity().map_or(self.today.max(self.target), |capacity| capacity.value);
            let load = self.runner.axis.unit.nearest(ratio * scale);
            let is_cheap = self.runner.event_count(load, self.pace) <= Budget::INITIAL.of(Part::CurveRun);
            if load != self.today && load != self.target && is_cheap {
                self.add(load, if is_quick { 2 } else { CURVE_REPLICATE_COUNT })?;
                self.measure_demands();
            }
            let event_count = self.at(load).map_or(0.0, |point| point.runs[0].summary.counts.events as f64);
            if ratio > 1.0
                && event_count
                    > Budget::INITIAL
                        .of(Part::RetryingRun)
                        .max(2.0 * self.runner.event_count(load, self.pace))
            {
                break;
            }
        }
        Ok(())
    }

    /// Simulates the scenario as written at a load, or else a shorter one.
    fn add_as_written(&mut self, load: f64) -> Result<(), StudyError> {
        let runner = self.runner;
        // Far beyond the capacity, calls may be retried very often, and two runs suffice to show the overload.
        let is_hopeless = !runner.is_closed()
            && self.sustained(load) * self.pace.hz_per_load > HOPELESS_RATIO * self.pace.capacity_hz;
        // The shorter runs have a steady load, so they do not show what a fault does.
        let is_cheap = !is_hopeless
            || (!self.is_limited_by_quota() || !runner.scenario().faults.is_empty())
                && runner.event_count(load, self.pace) <= Budget::INITIAL.of(Part::HopelessRun);
        if is_cheap && self.try_as_written(load, self.pace)? {
            return Ok(());
        }
        self.add(load, if is_hopeless { 2 } else { runner.replicate_count })?;
        // At a light load, idle work such as polls makes each request seem costly, so the budget may have cut too much.
        if let Some(point) = self.at(load).filter(|one| one.judgement.first(Standing::Borderline).is_some()) {
            let counts = point.runs[0].summary.counts;
            let events_per_request = counts.events as f64 / counts.released.max(1) as f64;
            self.try_as_written(load, Pace { events_per_request, ..self.pace })?;
        }
        Ok(())
    }

    /// Returns whether the budget has allowed the runs.
    fn try_as_written(&mut self, load: f64, pace: Pace) -> Result<bool, StudyError> {
        let point = self.runner.run_as_written(&Proposal::default(), load, pace)?;
        Ok(point.map(|point| self.insert(point)).is_some())
    }

    fn insert(&mut self, point: Point) {
        self.points.retain(|known| known.load != point.load);
        self.points.insert(self.points.partition_point(|known| known.load < point.load), point);
    }

    /// The answer at the target.
    pub(crate) fn answer(&self) -> Answer {
        let mut judgement =
            self.at(self.target).filter(|point| !point.is_cut_off).map(|point| point.judgement.clone());
        if let Some(judgement) = &mut judgement {
            judgement.doubt = judgement.doubt.or(self.doubt_of_report());
        }
        let axis = &self.runner.axis;
        let answer = self.found.answer_at(&self.basis, self.target / axis.of_searched(1.0), judgement);
        // The runs of the curve measure the capacity more precisely than those of the search.
        let capacity = self.capacity().map(|load| load.value);
        Answer { capacity, outlook: outlook::at_target(self), ..answer.scaled(axis.of_searched(1.0)) }
    }

    /// The doubt that only the report of an import has. The imports of version 0.2.0 do not write it into the scenario.
    fn doubt_of_report(&self) -> Option<Doubt> {
        let (scenario, report) = (self.runner.scenario(), self.report?);
        let is_fitted = scenario.recording.is_none();
        match () {
            () if is_fitted
                && self.has_no_limit()
                && (!self.is_recorded() || self.runner.utilization_max().is_some()) =>
            {
                Some(Doubt::NoLimitKnown)
            }
            () if self.unexplained_failures().is_some() => Some(Doubt::SignsOfLimit),
            () => {
                (is_fitted && report.warning.is_some() && !self.is_recorded()).then_some(Doubt::SignsOfLimit)
            }
        }
    }

    /// The fraction of a load test's requests that failed without a cause in the scenario, if it matters.
    pub(crate) fn unexplained_failures(&self) -> Option<f64> {
        let ratio = self
            .report
            .and_then(|report| report.unexplained_failure_ratio.or(report.load_test_failure_ratio));
        ratio.filter(|ratio| *ratio >= FAILURE_RATIO_MAX)
    }

    /// The recorded load, if the scenario was imported.
    pub(crate) fn recorded_load(&self) -> Option<f64> {
        self.runner.scenario().origin.load.or(self.report.map(|_| self.today))
    }

    /// Whether the target is at most the recorded load.
    pub(crate) fn is_recorded(&self) -> bool {
        self.recorded_load().is_some_and(|load| self.target <= 1.001 * load)
    }

    /// The fullest queue of a resource, with its worst period.
    pub(crate) fn queue(&self, resource: &ResourceLoad) -> Option<QueueLoad> {
        let stated =
            [self.target, self.today].into_iter().filter_map(|load| self.at(load)).chain([self.reference()]);
        let mut of_stated = stated.clone().filter_map(|point| point.queue(resource));
        if let Some(set_apart) = of_stated.find(|queue| queue.period.is_some() || queue.members.is_some()) {
            return Some(set_apart.clone());
        }
        let mut whole = stated.chain(&self.points).find_map(|point| point.queue(resource))?.clone();
        whole.resource = resource.clone();
        Some(whole)
    }

    /// Names that queue.
    pub(crate) fn label(&self, resource: &ResourceLoad) -> String {
        let terms = names::terms(self);
        self.queue(resource).map_or_else(|| terms.resource(resource), |queue| terms.queue_in_period(&queue))
    }

    /// Simulates a load, unless it has enough runs.
    fn add(&mut self, load: f64, replicate_count: u32) -> Result<(), StudyError> {
        if self.at(load).is_some_and(|point| point.runs.len() >= replicate_count as usize) {
            return Ok(());
        }
        if let Some(point) = self.runner.run(&Proposal::default(), load, Some(self.pace), replicate_count)? {
            self.insert(point);
        }
        Ok(())
    }

    pub(crate) fn at(&self, load: f64) -> Option<&Point> {
        self.points.iter().find(|point| point.load == load)
    }

    /// The highest simulated load at which the system works normally.
    pub(crate) fn reference(&self) -> &Point {
        &self.points[self.reference]
    }

    /// The runs at a load, if they show a state that can last.
    pub(crate) fn steady(&self, load: f64) -> Option<&Point> {
        self.measured_at(load).filter(|_| !self.is_overloaded(load))
    }

    /// The runs at a load, unless a budget has stopped them.
    fn measured_at(&self, load: f64) -> Option<&Point> {
        self.at(load).filter(|point| !point.is_over_budget())
    }

    /// The requests per second that `load` offers if nothing waits.
    pub(crate) fn offered_hz(&self, load: f64) -> f64 {
        self.runner.axis.fixed_hz.unwrap_or(load * self.pace.hz_per_load)
    }

    /// The load that the bottleneck must sustain. If the runs have phases, a queue can drain after the peak.
    pub(crate) fn sustained(&self, load: f64) -> f64 {
        let queue = self.first_saturated().and_then(|resource| self.reference().queue(resource));
        let ratio = queue
            .map(|queue| queue.lasting_ratio() / queue.resource.utilization)
            .filter(|ratio| *ratio > 0.0);
        load * ratio.unwrap_or(1.0).min(1.0)
    }

    /// Whether the scenario comes from a real system, and has none of that system's limits.
    pub(crate) fn has_no_limit(&self) -> bool {
        self.found.is_unknown() && self.found.doubt_of_requirement().is_none()
    }

    /// Whether queues grow without bound. The allowance of a quota can hide that for a whole run.
    pub(crate) fn is_overloaded(&self, load: f64) -> bool {
        let exceeds_capacity = !self.runner.is_closed()
            && self.capacity().is_some_and(|capacity| self.sustained(load) >= capacity.value);
        match self.measured_at(load) {
            // At a very low load, a run may have no request.
            Some(point) if point.throughput_hz == 0.0 && load < self.reference().load => false,
            Some(point) => !point.is_steady() || exceeds_capacity && !point.sheds_load(),
            None => exceeds_capacity,
        }
    }

    /// The largest load within all limits, if the search has found it. It is 0 if no load meets them.
    pub(crate) fn ceiling(&self) -> Option<Interval> {
        let (found, load) = (&self.found, |value| self.runner.axis.of_searched(value));
        let interval = match (found.estimate, found.holds_at, found.breaks_at) {
            (_, Some(holds_at), Some(breaks_at)) if breaks_at < holds_at => return None,
            (None, None, _) if found.ending == Ending::BudgetSpent => return None,
            (_, None, Some(_)) => Interval::around(0.0, 0.0),
            _ if found.violation().is_some() => return None,
            (Some(estimate), ..) => Interval::of(estimate),
            (None, Some(holds_at), Some(breaks_at)) => {
                Interval { value: holds_at, lower: holds_at, upper: breaks_at }
            }
            (None, _, None) => return None,
        };
        Some(Interval {
            value: load(interval.value),
            lower: load(interval.lower),
            upper: load(interval.upper),
        })
    }

    /// The load at which throughput peaks, if a KV cache collapses beyond it.
    pub(crate) fn peak(&self) -> Option<Interval> {
        let (peak, load) = (self.found.peak()?, |value| self.runner.axis.of_searched(value));
        Some(Interval::around(load(peak.top.value), load(peak.half_width)))
    }

    /// The load at which the bottleneck saturates.
    pub(crate) fn capacity(&self) -> Option<Interval> {
        self.saturation(self.demands.first()?)
    }

    /// The load at which a resource saturates, if it can be projected.
    pub(crate) fn saturation(&self, demand: &Demand) -> Option<Interval> {
        // Clients whose calls slow down send fewer of them, by an amount that no curve follows.
        let is_slowed = self.runner.is_closed() && self.found.has_slowing_calls();
        // Posts to all agents raise the work for a request without bound, which only the search follows.
        let is_unbounded =
            self.runner.scenario().cascades().has_growing_posts() && self.found.capacity().is_none();
        demand.saturation.filter(|_| {
            !is_slowed && !is_unbounded && !self.is_busy_with_polls() && !self.found.has_many_duplicates()
        })
    }

    /// The bottleneck that the search has found, as `find` names it. Without one, it is the resource that saturates first.
    pub(crate) fn bottleneck(&self) -> Option<&ResourceLoad> {
        self.found.bottleneck.as_ref().filter(|_| !self.demands.is_empty()).or(self.first_saturated())
    }

    /// The bottleneck that the judge names at the ceiling. Without a ceiling, it is the resource that saturates first.
    pub(crate) fn named_bottleneck(&self) -> Option<Bottleneck> {
        if self.found.breaks_at.is_some() {
            return self.found.named_bottleneck();
        }
        Some(Bottleneck::among(&self.queue(self.bottleneck()?)?, []))
    }

    /// The resource whose saturation is the capacity.
    pub(crate) fn first_saturated(&self) -> Option<&ResourceLoad> {
        self.demands.first().filter(|demand| demand.saturation.is_some()).map(|demand| &demand.resource)
    }

    pub(crate) fn is_limited_by_quota(&self) -> bool {
        let quotas = [ResourceKind::ProviderRequests, ResourceKind::ProviderTokens];
        self.first_saturated().is_some_and(|resource| quotas.contains(&resource.kind))
    }

    /// The utilization of a resource at a load. From the capacity upward, it is what an unsupported load would need.
    pub(crate) fn utilization(&self, demand: &Demand, load: f64) -> f64 {
        let is_supported = self.at(load).is_some_and(|point| point.judgement.support() == Support::Supported);
        let is_served = is_supported || self.capacity().is_none_or(|capacity| load < capacity.value);
        let is_of_peak = self.found.peak().is_some_and(|peak| peak.cache.id == demand.resource.id);
        // The curve does not know that clients slow down, that idle agents poll or run more duplicates, or that posts spread.
        let is_off_curve = self.runner.is_closed()
            || self.found.has_many_duplicates()
            || self.is_busy_with_polls()
            || self.runner.scenario().cascades().has_growing_posts() && self.steady(load).is_some();
        let measured = self.measured_at(load).filter(|_| is_served && !is_of_peak && is_off_curve);
        measured.map_or_else(
            || demand.curve.at(load * self.pace.hz_per_load),
            |point| point.utilization(&demand.resource),
        )
    }

    pub(crate) fn performance(&self, load: f64) -> Performance {
        Performance::of(self, load, self.steady(load))
    }
}

/// Lowers the load from `start` until requests hardly wait.
fn light_point(runner: &Runner<'_>, start: f64) -> Result<Point, RequestError> {
    let least = if runner.axis.key.is_some() { 0.0 } else { runner.scenario().agent_count_min().into() };
    let (mut load, mut best): (f64, Option<Point>) = (runner.axis.unit.nearest(start).max(least), None);
    for _ in 0..LOWERING_COUNT_MAX {
        let point =
            runner.run(&Proposal::default(), load, None, 2)?.filter(|point| point.throughput_hz > 0.0);
        let utilization = point.as_ref().map_or(1.0, Point::peak_utilization);
        // The agents of a load that grows with their number are equally busy at any load.
        let is_constant = best.as_ref().is_some_and(|last| {
            last.is_steady() && utilization < CONGESTED_RATIO && utilization > 0.9 * last.peak_utilization()
        });
        let is_light = point.as_ref().is_some_and(|point| point.is_steady() && utilization <= LIGHT_RATIO);
        // At a lower load, more agents are idle and poll. Their events would make each request seem costly.
        if runner.has_polling_agents()
            && best.as_ref().is_some_and(|last| last.is_steady() && utilization >= last.peak_utilization())
        {
            break;
        }
        best = point.or(best);
        if is_light || is_constant || load <= least {
            break;
        }
        load = runner.axis.unit.nearest(load / 3.0).max(least);
    }
    // If no request completes at any load, the runs at today's load show why.
    let today = || runner.run(&Proposal::default(), runner.axis.today, None, 2).transpose();
    let point = best.map(Ok).or_else(today).transpose()?;
    point.ok_or_else(|| {
        RequestError::usage("this scenario cannot run at its own load", "use `ceiling run` to see why")
    })
}
