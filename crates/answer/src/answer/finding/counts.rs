//! What tables, tiles and charts show of the listed agent counts of one topology.

use ceiling_core::metrics::ResourceLoad;
use ceiling_scenario::Limit;
use ceiling_search::judge::{Bottleneck, Judgement};
use ceiling_search::search::{Criterion, FoundCeiling, SizeJudgement, SupportedSizes};

use crate::answer::notes::one_job::helpful_count_max;
use crate::answer::{Amount, Answer, Axis, Grid, Saving};

/// The verdicts on the listed agent counts, and the ceiling among them.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct JudgedCounts {
    /// Each count, in ascending order.
    pub all: Vec<JudgedCount>,
    /// The count next to the last supported one that is not supported.
    pub beyond: Option<JudgedCount>,
    /// The answer in agents, even if the one cell stands for a rate.
    pub answer: Answer,
    /// The ceiling with its interval and its range, if there is an estimate.
    pub amount: Option<Amount>,
    /// The requirement that this estimate reaches.
    pub limit: Option<Limit>,
    /// What sets the ceiling, if a search has shown that.
    pub limited_by: Option<LimitedBy>,
    /// The resource that sets it. There is none if no load has reached a ceiling, or if work fails for another cause.
    pub limiting_resource: Option<ResourceLoad>,
    /// Whether a search has seen even one agent violate a requirement other than a utilization.
    pub is_hopeless: bool,
    /// Whether reuse saves anything against another topology.
    pub has_saving: bool,
    /// The count that no larger one beats on one job, unless it is the largest.
    pub helpful_count_max: Option<u32>,
    narrowed: Option<FoundCeiling>,
}

/// An agent count, and the verdict on its runs.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct JudgedCount {
    /// The number of agents.
    pub agent_count: u32,
    /// The verdict.
    pub judgement: Judgement,
}

/// What sets the ceiling of a search.
#[derive(Clone, Debug)]
pub enum LimitedBy {
    /// A requirement other than one on utilization.
    Requirement(Limit),
    /// A resource, in its worst period.
    Bottleneck(Box<Bottleneck>),
}

impl JudgedCounts {
    /// Returns `None` if `grid` has no cell of the topology.
    pub(super) fn of(grid: Grid<'_>, topology: usize) -> Option<JudgedCounts> {
        let scenario = &grid.loaded.scenario;
        let sizes = grid.sizes(topology);
        let answer = sizes.answer()?;
        let axis = &Axis::of_count(scenario);
        let of_search = sizes.found.and_then(|found| Amount::of_search(axis, found, sizes.basis));
        let interpolated = answer.ceiling.value.map(|count| Amount::interpolated(axis, count, sizes.basis));
        let amount = of_search.or(interpolated);
        Some(JudgedCounts {
            all: sizes.all.iter().map(JudgedCount::of).collect(),
            beyond: sizes.beyond().map(JudgedCount::of),
            limit: amount.as_ref().and(reached_limit(&sizes)).cloned(),
            limited_by: sizes.found.or(sizes.hopeless).and_then(LimitedBy::of),
            limiting_resource: limiting_resource(&sizes, &answer),
            is_hopeless: sizes.hopeless.is_some(),
            has_saving: Saving::of(grid, topology).is_some(),
            helpful_count_max: helpful_count_max(scenario, &sizes),
            narrowed: sizes.found.cloned(),
            answer,
            amount,
        })
    }

    /// The completed tasks per second at the ceiling or, if that is unknown, at the count that the answer is about.
    pub fn throughput_hz(&self) -> Option<f64> {
        Some(self.answer.outlook.as_ref()?.throughput_hz)
    }

    /// The search that has narrowed the ceiling, which a later comparison continues.
    pub fn narrowed(&self) -> Option<&FoundCeiling> {
        self.narrowed.as_ref()
    }

    /// The value at which each replicate of that search reaches the limit.
    pub fn crossings(&self) -> &[f64] {
        self.narrowed().map_or(&[], |found| &found.per_replicate)
    }
}

impl JudgedCount {
    fn of(size: &SizeJudgement<'_>) -> JudgedCount {
        JudgedCount { agent_count: size.agent_count(), judgement: size.judgement.clone() }
    }

    /// Whether the work fails for a reason other than overload.
    pub fn has_failing_work(&self) -> bool {
        self.judgement.violations.iter().any(|violation| !violation.is_overload())
    }
}

impl LimitedBy {
    fn of(found: &FoundCeiling) -> Option<LimitedBy> {
        match found.broke_first.as_ref().filter(|_| !found.is_set_by_peak())? {
            Criterion::Limit(limit) if !limit.limited.is_utilization() => {
                Some(LimitedBy::Requirement(limit.clone()))
            }
            _ => found.named_bottleneck().map(Box::new).map(LimitedBy::Bottleneck),
        }
    }
}

fn reached_limit<'a>(sizes: &'a SupportedSizes<'_>) -> Option<&'a Limit> {
    match sizes.found.and_then(|found| found.broke_first.as_ref()) {
        Some(Criterion::Limit(limit)) => {
            Some(limit).filter(|_| sizes.found.is_some_and(|found| !found.is_set_by_peak()))
        }
        Some(Criterion::Violation(_)) => None,
        None => Some(&sizes.beyond()?.judgement.exceeded()?.limit),
    }
}

fn limiting_resource(sizes: &SupportedSizes<'_>, answer: &Answer) -> Option<ResourceLoad> {
    if sizes.hopeless.is_some() {
        return None;
    }
    if let Some(found) = sizes.found {
        let succeeds = found.violation().is_none() && found.deadlocked().is_none();
        return Some(found.named_bottleneck().filter(|_| succeeds)?.queue.resource);
    }
    if let Some(estimate) = &answer.basis.estimate {
        return Some(estimate.bottleneck.resource.clone());
    }
    let is_bounded = answer.ceiling.value.or(answer.ceiling.breaks_at).is_some();
    let size = sizes.beyond().or(sizes.reported()).filter(|_| is_bounded)?;
    Some(size.judgement.exceeded()?.bottleneck.clone()?.queue.resource)
}
