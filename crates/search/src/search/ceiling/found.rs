//! The result of a ceiling search.

use std::fmt;

use ceiling_core::metrics::{Exhausted, MetricKey, ResourceLoad, RunStatus};
use ceiling_experiment::analysis::{Estimate, ScalabilityLaw};
use ceiling_experiment::run::{FailedWork, QueueLoad, RunResult, queue_loads};
use ceiling_scenario::Limit;

use super::ending::Ending;
use super::evaluation::Evaluation;
use super::goal::is_floor;
use super::paired::Anchor;
use crate::judge::{Bottleneck, Doubt, Judgement, Support, Violation};
use crate::search::{Peak, Remedy};

/// Runs have collapsed if they complete less than this fraction of the work at a lighter load.
const COLLAPSED_RATIO: f64 = 0.95;

/// A resource with this utilization can set off a collapse.
const BUSY_RATIO: f64 = 0.8;

/// A condition that must hold up to the ceiling.
#[derive(Clone, Debug)]
pub enum Criterion {
    /// A metric must stay within its limit.
    Limit(Limit),
    /// The judge must not find this violation.
    Violation(Box<Violation>),
}

/// The verdict on an agent count, based on a search over agent counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SizeVerdict {
    /// The agent count meets all criteria.
    Holds,
    /// There are too few agents for the work.
    TooSmall,
    /// The agent count is above the ceiling.
    TooLarge,
    /// The agent count is within the confidence interval of the crossing.
    WithinError,
    /// The agent count is outside the range that the search covered.
    NotTried,
}

/// The ceiling of a topology, or the reason why none was found.
#[derive(Clone, Debug)]
pub struct FoundCeiling {
    /// The value at which each replicate crosses the first violated criterion. Empty if there is no estimate.
    pub per_replicate: Vec<f64>,
    /// How far the first of them would move if they did not share the shape of one curve.
    pub own_shifts: Vec<f64>,
    /// The mean crossing with its 95 % confidence interval.
    pub estimate: Option<Estimate>,
    /// The criterion that is violated first.
    pub broke_first: Option<Criterion>,
    /// The most utilized resource at the ceiling or, without one, that which is congested at the end of the range. The
    /// capacity is about it. An answer names [`FoundCeiling::named_bottleneck`].
    pub bottleneck: Option<ResourceLoad>,
    /// Whether the result is the smallest sufficient agent count instead of the largest supported one. This is the case
    /// if the workload does not grow with the agent count.
    pub is_need: bool,
    /// If `is_need` is set: the search for the largest agent count that meets the criteria.
    pub too_many: Option<Box<FoundCeiling>>,
    /// How the search ended.
    pub ending: Ending,
    /// The value nearest to the ceiling at which all criteria held, or to which they were
    /// [projected](FoundCeiling::projected_from).
    pub holds_at: Option<f64>,
    /// The value nearest to the ceiling at which a criterion was violated.
    pub breaks_at: Option<f64>,
    /// Whether the latencies near the crossing are lower bounds, in which case the true ceiling may be below the
    /// estimate.
    pub is_censored: bool,
    /// The limits whose metric no run produced.
    pub unmeasured: Vec<Limit>,
    /// The total number of events that the search simulated.
    pub event_count: u64,
    /// All evaluations, sorted by value and agent count.
    pub evaluations: Vec<Evaluation>,
    /// The verification of the reported value, if there is such a value.
    pub check: Option<Box<Check>>,
    /// The peak of the throughput, if a KV cache collapses beyond it.
    pub peak: Option<Box<Peak>>,
    /// The changes that avoid a deadlock at the scenario's own agent count, or else at the reported value.
    pub remedy: Option<Box<Remedy>>,
    /// The largest simulated value, if `holds_at` is projected from it.
    pub projected_from: Option<f64>,
    /// The scores near the crossing, from which a search in a modified scenario can start.
    pub anchor: Option<Box<Anchor>>,
    /// Whether a higher value is a higher load.
    pub adds_load: bool,
    /// Whether the evaluations have another load than the scenario as written.
    pub is_stand_in: bool,
    /// Whether the limits on utilization alone have given the result.
    pub is_proposed: bool,
    /// Whether that proposal has ended early, because it cannot stand.
    pub is_abandoned: bool,
}

/// The result of verifying the value that a search reports.
#[derive(Clone, Debug, Default)]
pub struct Check {
    /// The number of agents, or the value of the searched key.
    pub value: f64,
    /// The judgement at that value. It has only the violations and doubts that the search itself does not settle.
    pub judgement: Judgement,
    /// The resource that explains why the next value fails.
    pub bottleneck: Option<Bottleneck>,
    /// Whether the scenario as written was run at that value. Otherwise the nearest runs of the search were judged.
    pub is_simulated: bool,
    /// A smaller agent count that is not supported, with its judgement.
    pub too_few: Option<(u32, Judgement)>,
}

impl Criterion {
    /// Returns the label used in tables and output files.
    pub fn text(&self) -> &str {
        match self {
            Criterion::Limit(limit) => &limit.text,
            Criterion::Violation(violation) if violation.is_overload() => "stable queues",
            Criterion::Violation(_) => "successful work",
        }
    }
}

impl fmt::Display for Criterion {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(formatter)
    }
}

impl FoundCeiling {
    /// Returns the result of verifying the reported value.
    pub fn check(&self) -> Option<&Check> {
        self.check.as_deref()
    }

    /// The most serious violation at the reported value.
    pub fn violation(&self) -> Option<&Violation> {
        self.check()?.judgement.violations.first()
    }

    /// Whether it has searched a load, and no value meets the requirements.
    pub fn supports_no_load(&self) -> bool {
        self.adds_load && self.ending == Ending::NeverHolds
    }

    /// Whether a lower bound, such as a least throughput, is violated first.
    pub fn misses_floor(&self) -> bool {
        matches!(&self.broke_first, Some(Criterion::Limit(limit)) if is_floor(limit))
    }

    /// The changes that avoid a deadlock, if the scenario has one as written.
    pub fn remedy(&self) -> Option<&Remedy> {
        self.remedy.as_deref()
    }

    /// The peak of the throughput, if a KV cache collapses beyond it.
    pub fn peak(&self) -> Option<&Peak> {
        self.peak.as_deref()
    }

    /// Whether the peak has set the ceiling.
    pub fn is_set_by_peak(&self) -> bool {
        self.peak().is_some_and(|peak| peak.sets_ceiling)
    }

    /// The name of the bottleneck in result files.
    pub fn bottleneck_name(&self) -> Option<String> {
        self.named_bottleneck().map(|bottleneck| bottleneck.queue.resource.name())
    }

    /// The resource that explains why the next load fails, by the judge. Every answer names this one.
    pub fn named_bottleneck(&self) -> Option<Bottleneck> {
        let Some(peak) = self.peak().filter(|peak| peak.sets_ceiling) else {
            return self.check()?.bottleneck.clone();
        };
        let queues = queue_loads(&self.nearest_evaluation()?.runs);
        let queue = queues.into_iter().find(|queue| queue.resource.id == peak.cache.id)?;
        Some(Bottleneck::among(&QueueLoad { resource: peak.cache.clone(), ..queue }, []))
    }

    /// Asks the judge for that resource.
    pub(super) fn judged_bottleneck(&self, judged: impl Fn(&Evaluation) -> Judgement) -> Option<Bottleneck> {
        let limit = match &self.broke_first {
            Some(Criterion::Limit(limit)) => Some(limit),
            None if self.breaks_at.is_none() => {
                return judged(self.nearest_evaluation()?).bottleneck.filter(|_| self.bottleneck.is_some());
            }
            _ => None,
        };
        // A utilization changes smoothly, but waits and failures may begin only beyond the ceiling.
        let is_smooth = limit.is_some_and(|limit| limit.limited.is_utilization());
        let crossing = self.estimate.filter(|estimate| is_smooth && estimate.half_width.is_some());
        let failing = self.first_failing(&judged);
        let holding = self.evaluations.iter().rfind(|one| Some(one.value) == self.holds_at);
        // A collapse saturates further resources, which are then no cause.
        let before_collapse = holding.zip(failing).filter(|(holding, failing)| {
            let is_busy = |queue: QueueLoad| queue.resource.utilization >= BUSY_RATIO;
            self.adds_load
                && failing.value > holding.value
                && failing.deadlocked().is_none()
                && failing.throughput_hz() < holding.throughput_hz().map(|hz| COLLAPSED_RATIO * hz)
                && judged(holding).most_utilized.is_some_and(is_busy)
        });
        if let Some((holding, _)) = before_collapse.filter(|_| crossing.is_none()) {
            let judgement = judged(holding);
            return judgement
                .most_utilized
                .map(|queue| Bottleneck::among(&queue, &queue_loads(&holding.runs)));
        }
        // If every load fails, only a resource that explains the lightest is to blame.
        let lightest = self.evaluations.iter().filter(|_| self.supports_no_load() && !self.misses_floor());
        let nearest = [crossing.and_then(|one| self.best_near(one.mean)), failing, self.nearest_evaluation()];
        let mut judgements = lightest.chain(nearest.into_iter().flatten()).map(judged);
        let judgement = judgements.find(|one| one.most_utilized.is_some())?;
        match limit.and_then(|limit| judgement.check_of(limit)) {
            Some(check) if judgement.stability() != Support::Unsupported || is_smooth => {
                check.bottleneck.clone()
            }
            _ => judgement.bottleneck,
        }
    }

    /// The nearest runs beyond the ceiling that the judge rejects. The bracket of a search can end much farther out.
    fn first_failing(&self, judged: impl Fn(&Evaluation) -> Judgement) -> Option<&Evaluation> {
        let breaks_at = self.breaks_at?;
        let ceiling = self.estimate.map_or(breaks_at, |estimate| estimate.mean);
        let is_between = |one: &&Evaluation| (one.value - ceiling) * (breaks_at - one.value) > 0.0;
        let between = self.evaluations.iter().filter(is_between);
        let rejected = between.filter(|one| judged(one).support() == Support::Unsupported);
        let nearest = rejected
            .min_by(|one, other| (one.value - ceiling).abs().total_cmp(&(other.value - ceiling).abs()));
        nearest.or_else(|| self.evaluations.iter().rfind(|one| one.value == breaks_at))
    }

    /// The largest simulated value, if [`FoundCeiling::holds_at`] is projected from it.
    pub fn projected_from(&self) -> Option<f64> {
        self.projected_from
    }

    /// Rounds the estimate to the largest supported agent count or, if `is_need` is set, to the smallest sufficient
    /// one.
    pub fn whole(&self) -> Option<u64> {
        let round = if self.is_need { libm::ceil } else { libm::floor };
        self.estimate.map(|estimate| round(estimate.mean).max(0.0) as u64)
    }

    /// Returns whether `agent_count` meets the criteria. Only meaningful for a search over agent counts.
    pub fn verdict_on(&self, agent_count: u32) -> SizeVerdict {
        self.verdict_at(agent_count.into())
    }

    /// Like [`FoundCeiling::verdict_on`], for a value of any searched variable.
    pub(crate) fn verdict_at(&self, size: f64) -> SizeVerdict {
        if self.remedy().and_then(Remedy::enough_agents).is_some_and(|enough| size < enough.into()) {
            return SizeVerdict::TooSmall;
        }
        if let Some((count, _)) = self.check().and_then(|check| check.too_few.as_ref()) {
            if size <= f64::from(*count) {
                return SizeVerdict::TooSmall;
            } else if self.evaluations.first().is_some_and(|smallest| size < smallest.value) {
                return SizeVerdict::NotTried;
            }
        }
        let broken = if self.is_need { SizeVerdict::TooSmall } else { SizeVerdict::TooLarge };
        // The criteria hold above a required agent count, but below a ceiling.
        let is_beyond = |value: f64| if self.is_need { size < value } else { size > value };
        let verdict = match (self.estimate, self.holds_at, self.breaks_at) {
            (Some(Estimate { mean, half_width, .. }), ..) => match is_beyond(mean) {
                _ if half_width.is_some_and(|half| (size - mean).abs() <= half) => SizeVerdict::WithinError,
                true => broken,
                false => SizeVerdict::Holds,
            },
            (None, Some(holds_at), _) if !is_beyond(self.projected_from().unwrap_or(holds_at)) => {
                SizeVerdict::Holds
            }
            (None, _, Some(breaks_at)) if size == breaks_at || is_beyond(breaks_at) => broken,
            _ => SizeVerdict::NotTried,
        };
        match &self.too_many {
            Some(too_many) if verdict == SizeVerdict::Holds => too_many.verdict_at(size),
            _ => verdict,
        }
    }

    /// Returns the value that a search over a setting reports as sufficient. If the limits hold throughout, this is the
    /// lowest value tried.
    pub fn reported_setting(&self) -> Option<f64> {
        let crossing = self.estimate.filter(|_| !self.per_replicate.is_empty()).map(|estimate| estimate.mean);
        let least = self.evaluations.first().filter(|_| self.ending == Ending::HoldsThroughout);
        crossing.or(least.map(|one| one.value)).or(self.holds_at)
    }

    /// Returns the work that is lost or abandoned at the ceiling or, without an estimate, at the last value that met
    /// the criteria.
    pub fn failed_work(&self) -> Option<FailedWork> {
        let value = self.estimate.map(|estimate| estimate.mean).or(self.holds_at)?;
        let distance = |one: &&Evaluation| (one.value - value).abs();
        let measured = self
            .evaluations
            .iter()
            .filter(|one| one.runs.iter().all(|run| run.judged().status != RunStatus::Unstable));
        FailedWork::of(&measured.min_by(|one, other| distance(one).total_cmp(&distance(other)))?.runs)
    }

    /// The budget that kept the search from a result, if the runs beyond its last value exceeded one.
    pub fn exhausted(&self) -> Option<Exhausted> {
        let is_cut_off = self.ending == Ending::BudgetSpent && self.estimate.is_none();
        self.evaluations.iter().find_map(Evaluation::exhausted).filter(|_| is_cut_off)
    }

    /// The doubt about the runs that kept the search from a result, if they have not settled.
    pub fn unsettled(&self) -> Option<Doubt> {
        let is_cut_off = self.ending == Ending::BudgetSpent && self.estimate.is_none();
        let undecided = self.evaluations.iter().find(|one| one.is_cut_short() && is_cut_off)?;
        undecided.trend.map(Doubt::Unsettled)
    }

    /// Returns the values at which warm-up detection failed although the backlog was stable. Those runs discard their
    /// first half.
    pub fn values_without_start(&self) -> Vec<f64> {
        let is_without =
            |run: &RunResult| run.judged().status == RunStatus::NoSteadyState && !run.judged().is_growing;
        let without = self.evaluations.iter().filter(|one| one.runs.iter().any(is_without));
        let mut values: Vec<f64> = without.map(|one| one.value).collect();
        values.dedup();
        values
    }

    /// Returns the mean throughput at each measured agent count, in ascending order. Only meaningful for a search over
    /// agent counts.
    pub fn throughputs(&self) -> Vec<(f64, f64)> {
        self.throughput_estimates().into_iter().map(|(size, estimate)| (size, estimate.mean)).collect()
    }

    fn throughput_estimates(&self) -> Vec<(f64, Estimate)> {
        let estimate_at = |one: &Evaluation| {
            let figures = one.runs.iter().map(|run| run.judged().figures.value(MetricKey::Throughput));
            let figures: Vec<f64> = figures.collect::<Option<_>>()?;
            Some((one.value, Estimate::of(&figures)?))
        };
        self.evaluations.iter().filter_map(estimate_at).collect()
    }

    /// Fits the Universal Scalability Law to the measured throughputs. Only meaningful for a search over agent counts.
    pub fn law(&self) -> Option<ScalabilityLaw> {
        ScalabilityLaw::fit_estimates(&self.throughput_estimates())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(is_need: bool, mean: f64) -> FoundCeiling {
        FoundCeiling {
            per_replicate: vec![mean - 1.0, mean + 1.0],
            estimate: Some(Estimate { mean, half_width: Some(5.0), count: 2 }),
            is_need,
            ending: Ending::Precise,
            ..FoundCeiling::unknown()
        }
    }

    #[test]
    fn an_agent_count_is_compared_with_the_confidence_interval() {
        use SizeVerdict::{Holds, TooLarge, TooSmall, WithinError};
        let supported = found(false, 200.0);
        assert_eq!([190, 198, 210].map(|size| supported.verdict_on(size)), [Holds, WithinError, TooLarge]);
        let needed = FoundCeiling { too_many: Some(Box::new(supported)), ..found(true, 100.0) };
        assert_eq!([90, 150, 210].map(|size| needed.verdict_on(size)), [TooSmall, Holds, TooLarge]);
    }

    #[test]
    fn without_a_crossing_an_agent_count_is_compared_with_the_values_tried() {
        use SizeVerdict::{Holds, NotTried, TooLarge};
        let none = FoundCeiling { estimate: None, holds_at: Some(50.0), ..found(false, 0.0) };
        assert_eq!([50, 51].map(|size| none.verdict_on(size)), [Holds, NotTried]);
        let some = FoundCeiling { breaks_at: Some(60.0), ..none };
        assert_eq!([55, 60, 70].map(|size| some.verdict_on(size)), [NotTried, TooLarge, TooLarge]);
    }
}
