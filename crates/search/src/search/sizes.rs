//! Determines which range of the simulated agent counts a topology supports.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::DemandCurve;
use ceiling_experiment::analysis::demand_curve::Reading;
use ceiling_experiment::analysis::utilization::{CONGESTED_RATIO, SATURATED_RATIO};
use ceiling_experiment::run::{Cell, CellResult};
use ceiling_scenario::Scenario;

use super::ceiling::collapse::fullest_cache;
use super::{FoundCeiling, Level, is_floor};
use crate::judge::outlook::grows_with_agents;
use crate::judge::{
    Basis, Caveat, Judgement, Outlook, Plateau, Sample, Standing, Support, Trend, Violation,
    allowed_utilization, judge,
};

/// The ceiling is interpolated between two agent counts that differ by at most this factor.
const INTERPOLATED_FACTOR_MAX: f64 = 2.0;

/// If interpolation is not possible, the ceiling is extrapolated from the smaller agent count by at most this factor.
const EXTRAPOLATED_FACTOR_MAX: f64 = 1.1;

/// A utilization is near its limit from this fraction of it upward.
const NEAR_RATIO: f64 = 0.97;

/// A cell and its verdict.
pub struct SizeJudgement<'a> {
    /// The runs at this agent count.
    pub cell: &'a CellResult,
    /// The verdict on those runs.
    pub judgement: Judgement,
}

/// The verdicts for one topology, in ascending order of agent count.
pub struct SupportedSizes<'a> {
    /// The verdict on each agent count.
    pub all: Vec<SizeJudgement<'a>>,
    /// The first and last index of the first contiguous range of supported agent counts.
    range: Option<(usize, usize)>,
    /// Whether the load grows with the agent count. Otherwise the question is how few agents are enough.
    pub grows: bool,
    /// The search that has narrowed the ceiling, if its result agrees with these runs.
    pub found: Option<&'a FoundCeiling>,
    /// The largest count that held in a search without a result, if it is beyond the supported ones.
    pub seen_count: Option<f64>,
    /// The search that has seen even one agent violate a requirement, if no count is supported.
    pub hopeless: Option<&'a FoundCeiling>,
    /// What the answer rests on.
    pub basis: Option<&'a Basis>,
    plateau: Option<Plateau>,
    /// Whether more agents bring more of the resource that is most utilized at the largest supported count.
    is_spread: bool,
}

impl SizeJudgement<'_> {
    /// The number of agents.
    pub fn agent_count(&self) -> u32 {
        self.cell.cell.agent_count
    }

    /// Whether it fails although it lies below the ceiling that a search has `found`, because more agents are better.
    pub(super) fn is_too_light(&self, found: &FoundCeiling) -> bool {
        let is_below = found.estimate.is_some_and(|ceiling| f64::from(self.agent_count()) < ceiling.mean);
        let is_below_window = found.check().is_some_and(|check| check.too_few.is_some())
            && found.evaluations.first().is_some_and(|first| f64::from(self.agent_count()) < first.value);
        is_below && (self.only_misses_floor() || is_below_window)
    }

    /// Whether it violates only floors, so that the ceiling may lie above it.
    pub fn only_misses_floor(&self) -> bool {
        let Judgement { violations, checks, .. } = &self.judgement;
        let mut broken = checks.iter().filter(|check| check.standing == Standing::Broken).peekable();
        violations.is_empty() && broken.peek().is_some() && broken.all(|check| is_floor(&check.limit))
    }
}

impl<'a> SupportedSizes<'a> {
    /// Judges the cells of one topology.
    pub fn of(scenario: &Scenario, cells: impl IntoIterator<Item = &'a CellResult>) -> Self {
        let cells: Vec<&CellResult> = cells.into_iter().collect();
        let smallest = cells.first().filter(|cell| cell.cell.agent_count == scenario.agent_count_min());
        let solo_throughput_hz = smallest
            .and_then(|cell| {
                Some(cell.estimate_of(MetricKey::Throughput)?.mean / f64::from(cell.cell.agent_count))
            })
            .filter(|hz| *hz > 0.0);
        let sample = |cell: &'a CellResult| {
            let Cell { topology, agent_count } = cell.cell;
            Sample { scenario, topology, agent_count, runs: &cell.runs, solo_throughput_hz }
        };
        let judged = |cell: &'a CellResult| {
            let mut judgement = judge(sample(cell));
            judgement.outlook.iter_mut().for_each(|outlook| outlook.exclude_needed_agents(scenario));
            SizeJudgement { cell, judgement }
        };
        let mut all: Vec<SizeJudgement<'a>> = cells.into_iter().map(judged).collect();
        if let Some(count) = peak_count(scenario, &all) {
            reject_near_peak(&mut all, count, count);
        }
        let range = supported_range(&all);
        let loads: Vec<_> = all.iter().map(|size| (size.agent_count(), &size.cell.runs[..])).collect();
        let plateau = Plateau::first(scenario, &loads);
        let is_spread = range.map(|(_, last)| &all[last]).is_some_and(|SizeJudgement { cell, judgement }| {
            let queue = judgement.most_utilized.as_ref();
            queue.is_some_and(|queue| grows_with_agents(sample(cell), &queue.resource))
        });
        let mut sizes = SupportedSizes {
            is_spread,
            all,
            range,
            grows: scenario.grows_with_agents(),
            found: None,
            seen_count: None,
            hopeless: None,
            basis: None,
            plateau,
        };
        sizes.qualify_ceiling();
        sizes
    }

    /// Repeats the caveat on measured CPU times of the first count beyond the ceiling at the last one within it.
    fn qualify_ceiling(&mut self) -> Option<()> {
        let is_beyond = |caveat: &&Caveat| matches!(caveat, Caveat::BeyondMeasured(_));
        let caveat = self.above().filter(|_| self.grows)?.judgement.caveats.iter().find(is_beyond)?.clone();
        let caveats = &mut self.all[self.range?.1].judgement.caveats;
        caveats.extend(caveats.iter().all(|known| !is_beyond(&known)).then_some(caveat));
        Some(())
    }

    /// Adds the result of a search, unless it has no estimate, is in doubt, or contradicts the verdict on an agent count.
    #[must_use]
    pub fn narrowed(mut self, found: Option<&'a FoundCeiling>) -> Self {
        // No single count shows how near it is to a peak.
        let by_peak = found.filter(|found| found.is_set_by_peak());
        if let Some((ceiling, peak)) = by_peak.and_then(|found| found.estimate.zip(found.peak())) {
            reject_near_peak(&mut self.all, ceiling.mean, peak.top.value);
            self.range = supported_range(&self.all);
        }
        let agrees = |found: &&FoundCeiling| {
            let (Some(estimate), Some(check)) = (found.estimate, found.check()) else { return false };
            let is_on_its_side = |size: &SizeJudgement<'_>| {
                let excess =
                    (f64::from(size.agent_count()) - estimate.mean) * if self.grows { 1.0 } else { -1.0 };
                match size.judgement.support() {
                    Support::Supported => excess <= 0.0,
                    Support::Unsupported => excess > 0.0 || self.grows && size.is_too_light(found),
                    Support::Unknown => true,
                }
            };
            found.is_need != self.grows
                && check.judgement.violations.is_empty()
                && check.judgement.doubt.is_none()
                && self.reported().into_iter().chain(self.beyond()).all(is_on_its_side)
        };
        SupportedSizes {
            hopeless: found.filter(|found| found.supports_no_load() && self.last().is_none()),
            seen_count: found.and_then(|found| self.seen_in(found)),
            found: found.filter(agrees),
            ..self
        }
    }

    fn seen_in(&self, found: &FoundCeiling) -> Option<f64> {
        let count = found.largest_seen().filter(|_| self.grows && self.ceiling().is_none())?;
        let next = if self.last().is_some() { self.beyond() } else { self.all.first() };
        let is_beyond = self.last().is_none_or(|last| count > last.agent_count().into());
        (is_beyond && next.is_none_or(|next| count < next.agent_count().into())).then_some(count)
    }

    /// Adds what the answer rests on. A count that a measured CPU time may support within its range becomes undecided.
    #[must_use]
    pub fn with_basis(mut self, basis: Option<&'a Basis>) -> Self {
        if let Some(range) = basis.and_then(|basis| basis.range.as_ref()) {
            let reported = self.reported().map(SizeJudgement::agent_count);
            let has_ceilings = self.grows && range.ceilings().is_some();
            for size in
                self.all.iter_mut().filter(|size| has_ceilings || Some(size.agent_count()) == reported)
            {
                if range.may_support_by_measurement(if has_ceilings {
                    size.agent_count().into()
                } else {
                    0.0
                }) {
                    size.judgement.doubt_measurement();
                }
            }
        }
        SupportedSizes { basis, ..self }
    }

    /// Returns the smallest supported agent count.
    pub fn smallest(&self) -> Option<&SizeJudgement<'a>> {
        self.all.get(self.range?.0)
    }

    /// Returns the largest agent count in the first contiguous supported range.
    pub fn largest(&self) -> Option<&SizeJudgement<'a>> {
        self.all.get(self.range?.1)
    }

    /// Returns the agent count just below the supported range.
    pub fn below(&self) -> Option<&SizeJudgement<'a>> {
        self.all.get(self.range?.0.checked_sub(1)?)
    }

    /// Returns the agent count just above the supported range.
    pub fn above(&self) -> Option<&SizeJudgement<'a>> {
        self.all.get(self.range?.1 + 1)
    }

    /// The supported agent count at the ceiling: the largest or, for a fixed load, the smallest.
    pub fn last(&self) -> Option<&SizeJudgement<'a>> {
        if self.grows { self.largest() } else { self.smallest() }
    }

    /// The agent count next to [`SupportedSizes::last`] that is not supported.
    pub fn beyond(&self) -> Option<&SizeJudgement<'a>> {
        if self.grows { self.above() } else { self.below() }
    }

    /// The agent count that an answer is about: the last supported one, or else the one with the best chance.
    pub fn reported(&self) -> Option<&SizeJudgement<'a>> {
        self.last().or(if self.grows { self.all.first() } else { self.all.last() })
    }

    /// The projections at the ceiling or, if that is unknown, at the reported agent count.
    pub fn outlook(&self) -> Option<Outlook> {
        let settled = self.basis.and_then(|basis| basis.outlook.as_ref());
        let of_search = self.found.and_then(|found| settled.or(found.outlook()));
        let mut outlook = of_search.cloned().or_else(|| self.outlook_of_runs())?;
        outlook.plateau = self.plateau.or(outlook.plateau);
        for other in self.all.iter().filter_map(|size| size.judgement.outlook.as_ref()) {
            outlook.adopt_approached(other);
        }
        Some(outlook)
    }

    fn outlook_of_runs(&self) -> Option<Outlook> {
        let reported = self.reported()?;
        let mut outlook = reported.judgement.outlook.clone()?;
        let lighter = self.all.iter().rfind(|size| size.agent_count() < reported.agent_count());
        lighter
            .and_then(|size| size.judgement.outlook.as_ref())
            .inspect(|lighter| outlook.follow_trend(lighter, Trend::Rising));
        let exceeded = self.beyond().and_then(|size| size.judgement.exceeded()?.queue.as_ref());
        exceeded.inspect(|queue| outlook.set_reached(&queue.resource));
        if let Some(count) = self.ceiling() {
            outlook.throughput_hz =
                self.throughput_at(count, reported.agent_count().into(), outlook.throughput_hz);
        }
        Some(outlook)
    }

    /// The throughput with `count` agents, if `last_count` agents complete `last_hz`.
    ///
    /// Below saturation, the two neighboring runs are interpolated. A saturated run says only that the throughput is no higher.
    fn throughput_at(&self, count: f64, last_count: f64, last_hz: f64) -> f64 {
        let proportional_hz = last_hz * count / last_count;
        let Some(above) = self.above() else { return proportional_hz };
        let above_hz = above.judgement.outlook.as_ref().map(|outlook| outlook.throughput_hz);
        let Some(above_hz) = above_hz.filter(|hz| *hz >= last_hz) else { return proportional_hz };
        match &above.judgement.most_utilized {
            Some(queue) if queue.resource.utilization >= CONGESTED_RATIO => proportional_hz.min(above_hz),
            _ => {
                let fraction = (count - last_count) / (f64::from(above.agent_count()) - last_count);
                last_hz + fraction * (above_hz - last_hz)
            }
        }
    }

    /// Estimates the agent count at which a utilization reaches its limit, if the neighboring counts are close enough.
    /// The result has two significant digits, because a few replicates give no more.
    pub fn ceiling(&self) -> Option<f64> {
        let exact = self.interpolated().filter(|_| self.grows)?;
        let step = libm::pow(10.0, libm::floor(libm::log10(exact)) - 1.0).max(1.0);
        let rounded = if step > 1.0 { libm::round(exact / step) * step } else { libm::floor(exact) };
        Some(rounded.clamp(self.largest()?.agent_count().into(), self.above()?.agent_count().into()))
    }

    fn interpolated(&self) -> Option<f64> {
        let (lower, upper) = (self.largest()?, self.above()?);
        let exceeded = upper.judgement.exceeded()?;
        let limit = &exceeded.limit;
        let is_only_cause = upper
            .judgement
            .checks
            .iter()
            .all(|check| check.limit == *limit || check.limit.holds(check.value.mean))
            && upper.judgement.violations.iter().all(Violation::is_overload);
        if !is_only_cause || !limit.limited.is_utilization() || !limit.relation.is_upper() {
            return None;
        }
        let (from, to) = (f64::from(lower.agent_count()), f64::from(upper.agent_count()));
        let (low, high) = (lower.judgement.check_of(limit)?.value.mean, exceeded.value.mean);
        // An undecided count that is not even near the limit says nothing about the ceiling.
        if high < NEAR_RATIO * limit.level {
            return None;
        }
        if high < SATURATED_RATIO && to <= INTERPOLATED_FACTOR_MAX * from {
            return Some(from + (to - from) * (limit.level - low) / (high - low));
        }
        // More agents can bring more of a resource, such as hosts. Its utilization then rises more slowly than their number.
        if self.is_spread || high < CONGESTED_RATIO.min(low * to / from / EXTRAPOLATED_FACTOR_MAX) {
            return None;
        }
        let reached =
            DemandCurve::proportional(Reading { load: from, utilization: low }).reaches(limit.level)?;
        (reached <= EXTRAPOLATED_FACTOR_MAX * from).then(|| reached.min(to))
    }
}

/// The first and last index of the first contiguous range of supported agent counts.
fn supported_range(all: &[SizeJudgement<'_>]) -> Option<(usize, usize)> {
    let is_supported = |size: &SizeJudgement<'_>| size.judgement.support() == Support::Supported;
    let first = all.iter().position(is_supported)?;
    Some((first, first + all[first..].iter().take_while(|size| is_supported(size)).count() - 1))
}

/// The agent count with the highest throughput, if a collapse follows it and a requirement limits the utilization.
fn peak_count(scenario: &Scenario, all: &[SizeJudgement<'_>]) -> Option<f64> {
    let is_open = !scenario.workload.is_closed();
    let is_known = scenario.grows_with_agents() && scenario.hosted().all(|(_, one)| !one.is_prefill_guessed);
    let cells = all.iter().map(|size| size.cell).filter(|_| is_known);
    let levels: Vec<Level> =
        cells.filter_map(|cell| Level::of(cell.cell.agent_count.into(), &cell.runs, is_open)).collect();
    let (top, _) = Level::collapse(&levels)?;
    let cache = fullest_cache(&all.last()?.cell.runs)?;
    (allowed_utilization(scenario, &cache) < 1.0).then_some(top.value)
}

/// A peak of the throughput is a capacity, so the counts above `count_max` are not supported, whatever their utilization.
fn reject_near_peak(all: &mut [SizeJudgement<'_>], count_max: f64, peak_count: f64) {
    for size in all.iter_mut().filter(|size| f64::from(size.agent_count()) > count_max) {
        if size.judgement.support() != Support::Unsupported {
            size.judgement.violations.push(Violation::BeyondPeak(peak_count as u32));
        }
    }
}
