//! What a topology saves by reuse, against the same topology without any, and the best setting of a sweep.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::CellResult;
use ceiling_scenario::{Limit, Subject};
use ceiling_search::judge::{AnswerRange, Support};
use ceiling_search::search::SupportedSizes;

use super::{Grid, Note, Observed, Remark, Rival, Saved, Sweep, Verdict, VerdictLine};

/// A smaller relative change of the latency or the saving is stated as none.
pub const SAME_RATIO: f64 = 0.01;

/// The effect of reuse at one agent count.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Saving {
    /// The agent count.
    pub agent_count: u32,
    /// What reuse saves there.
    pub saved: Saved,
    /// The verdict on all requirements.
    pub support: Support,
    /// The first requirement on wrong answers, and the verdict on it.
    pub limit: Option<(Limit, Support)>,
}

impl Saving {
    /// The saving of `topology` at the largest agent count at which neither side is overloaded. There is none without
    /// prices, or without a topology that has the same coordination and reuses nothing.
    pub(super) fn of(grid: Grid<'_>, topology: usize) -> Option<Saving> {
        let scenario = &grid.loaded.scenario;
        let files = &grid.loaded.file.topology;
        let reuses = |index: usize| scenario.topologies[index].reuses();
        let is_reference =
            |other: &usize| !reuses(*other) && files[*other].coordination == files[topology].coordination;
        let reference = grid.topologies().into_iter().find(is_reference).filter(|_| reuses(topology))?;
        let mut judged = scenario.clone();
        let required = grid.loaded.checks.iter().filter(|one| one.subject == Subject::Topology(topology));
        judged.ceiling.limits.extend(required.filter_map(|one| one.limit(scenario)));
        let [own, other] =
            [topology, reference].map(|one| SupportedSizes::of(&judged, grid.of_topology(one)).all);
        let pairs = own.iter().zip(&other).rev();
        let (own, other) = pairs.into_iter().find(|(own, other)| {
            own.agent_count() == other.agent_count()
                && own.judgement.violations.is_empty()
                && other.judgement.violations.is_empty()
        })?;
        let mean = |cell: &CellResult, metric| Some(cell.estimate_of(metric)?.mean);
        let costs = |cell: &CellResult| cell.values_of(MetricKey::CostPerRequest);
        let each = Estimate::of_common_replicates(&costs(other.cell), &costs(own.cell))?;
        let before = mean(other.cell, MetricKey::CostPerRequest).filter(|cost| *cost > 0.0)?;
        // Faster agents may do more work, so both sides are charged for the requests of the reference.
        let daily = mean(other.cell, MetricKey::CostPerDay).filter(|_| grid.has_daily_cost());
        let factor = daily.map_or(1.0, |cost| cost / before);
        let is_of_wrong_answers = |limit: &&Limit| {
            matches!(
                limit.figure(),
                Some(MetricKey::WrongByReuse | MetricKey::WrongAnswers | MetricKey::StaleAnswers)
            )
        };
        let limit = judged.ceiling.limits.iter().find(is_of_wrong_answers);
        let [range, other_range] = [topology, reference].map(|one| grid.parts_of(one)?.basis.range.as_ref());
        let shifts = range.zip(other_range).and_then(|(own, other)| shifts_of_saving(own, other));
        let saved = Saved {
            amount: Estimate {
                mean: factor * each.mean,
                half_width: each.half_width.map(|half| factor * half),
                ..each
            },
            is_daily: daily.is_some(),
            amounts: shifts.map(|ends| ends.map(|shift| factor * (each.mean + shift))),
            wrong_ratios: range.and_then(|range| range.of(|headline| headline.wrong_ratio)),
            ratio: each.mean / before,
            latencies_s: [
                mean(other.cell, MetricKey::TaskLatencyMean)?,
                mean(own.cell, MetricKey::TaskLatencyMean)?,
            ],
            wrong_ratio: mean(own.cell, MetricKey::WrongByReuse),
            stale_ratio: mean(own.cell, MetricKey::StaleAnswers),
            has_false_matches: scenario.workload.queries.is_some(),
            has_errors: grid.loaded.file.knowledge.error_rate.get() > 0.0,
        };
        Some(Saving {
            agent_count: own.agent_count(),
            saved,
            support: own.judgement.support(),
            limit: limit.map(|limit| (limit.clone(), own.judgement.support_of(limit))),
        })
    }

    /// The largest of these savings that meets the requirements.
    pub fn best(all: &[(usize, Saving)]) -> Option<&(usize, Saving)> {
        largest(all, Support::Supported)
    }

    /// The requirement on wrong answers, unless it holds.
    pub(super) fn objection(&self) -> Option<Remark> {
        let (limit, support) = self.limit.clone()?;
        (support != Support::Supported).then_some(Remark::Objection { limit, support })
    }

    /// The note on the latency, and on the causes of the wrong answers.
    pub(super) fn details(&self, rival: Option<Rival>) -> Note {
        Note::SavingDetails { saved: Box::new(self.saved), rival: rival.map(Box::new) }
    }
}

/// How far the saving per request falls and rises within the ranges, if it moves. The effects of the inputs are added.
fn shifts_of_saving(own: &AnswerRange, reference: &AnswerRange) -> Option<[f64; 2]> {
    let central = reference.central.cost? - own.central.cost?;
    // The first corners move one input each, in the same order for all topologies.
    let shift = |corner: usize| Some(reference.ends[corner].1.cost? - own.ends[corner].1.cost? - central);
    let [fall, rise] = (0..own.inputs.len()).fold([0.0; 2], |[fall, rise], input| {
        // An overloaded corner has no cost.
        let [one, other] = [2 * input, 2 * input + 1].map(|corner| shift(corner).unwrap_or(0.0));
        [fall + one.min(other).min(0.0), rise + one.max(other).max(0.0)]
    });
    (rise - fall > SAME_RATIO * central.abs()).then_some([fall, rise])
}

impl Observed<'_> {
    /// Whether the question is what a cache saves, because the scenario has no loads to choose among.
    pub(super) fn asks_for_saving(&self) -> bool {
        let scenario = self.scenario();
        self.combination.is_none() && (!scenario.agents.has_several_counts() || !scenario.grows_with_agents())
    }
}

impl Sweep<'_> {
    /// The saving of `topology` at each setting of a cache that has one, with the index of that combination. There are none
    /// if the sweep has other axes.
    pub(super) fn savings(self, topology: usize) -> Vec<(usize, Saving)> {
        let mut all = Vec::new();
        if self.tunes_reuse() {
            self.visit(|index, grid| all.extend(Saving::of(grid, topology).map(|saving| (index, saving))));
        }
        all
    }

    fn tunes_reuse(self) -> bool {
        let mut keys = self.loaded.axes().iter().flat_map(|axis| axis.keys.all());
        self.has_axes() && keys.all(|key| SETTINGS.contains(&key.as_str()))
    }

    /// The verdict on a topology if the sweep is one of the settings of a cache, with its details.
    pub(super) fn line_on_cache(self, topology: usize) -> Option<(VerdictLine, Vec<Note>)> {
        let all = self.savings(topology);
        let best = Saving::best(&all);
        let wrong = |own: &Saving| own.saved.wrong_ratio.unwrap_or(0.0);
        let Some((index, own)) =
            best.or_else(|| all.iter().min_by(|one, other| wrong(&one.1).total_cmp(&wrong(&other.1))))
        else {
            return Some((VerdictLine::new(self.cost_without_reuse(topology)?), Vec::new()));
        };
        let undecided = largest(&all, Support::Unknown)
            .filter(|(_, other)| best.is_some() && other.saved.amount.mean > own.saved.amount.mean);
        let rival =
            undecided.map(|(index, other)| Rival { at: self.loaded.short_words(*index), saved: other.saved });
        let verdict = Verdict::BestSetting {
            combination: self.loaded.short_words(*index),
            saved: Box::new(own.saved),
            limit: own.limit.clone().map(|(limit, _)| limit),
            is_supported: best.is_some(),
        };
        Some((VerdictLine::new(verdict), vec![own.details(rival)]))
    }

    /// The cost of `topology`, if it reuses nothing, and so is the same at every setting of a cache.
    fn cost_without_reuse(self, topology: usize) -> Option<Verdict> {
        let first = self.tunes_reuse().then(|| self.first())?;
        let scenario = &first.loaded.scenario;
        let is_daily = first.has_daily_cost();
        let metric = if is_daily { MetricKey::CostPerDay } else { MetricKey::CostPerRequest };
        let saving = first.topologies().into_iter().find_map(|other| Saving::of(first, other))?;
        let cell = first.of_topology(topology).find(|cell| cell.cell.agent_count == saving.agent_count)?;
        let cost = cell.estimate_of(metric).filter(|_| !scenario.topologies[topology].reuses())?;
        Some(Verdict::Costs { cost, is_daily })
    }
}

/// The keys that the owner of a cache chooses.
const SETTINGS: [&str; 5] = [
    "knowledge.threshold",
    "knowledge.time_to_live",
    "knowledge.invalidate_after",
    "knowledge.coalesce",
    "knowledge.hit",
];

fn largest(all: &[(usize, Saving)], support: Support) -> Option<&(usize, Saving)> {
    let own = all.iter().filter(|(_, saving)| saving.support == support);
    own.max_by(|one, other| one.1.saved.amount.mean.total_cmp(&other.1.saved.amount.mean))
}
