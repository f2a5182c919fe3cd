//! Compares the model costs of designs by paired runs, and adds runs while noise hides a difference.
//!
//! Models can cost far more than cores, so their noise would otherwise decide. Replicates with the same number get the same requests.

use std::ops::Range;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{Execution, ExperimentError, RunResult, search_each};
use ceiling_scenario::{Chosen, Horizon};
use ceiling_search::search::what_if::{Budget, Effort, Part};

use super::choice::{CLEAR_FACTOR, Choice, Pricing};
use super::design::Design;
use super::topology::TopologySizing;

/// The replicates after which the costs are compared again.
const REPLICATE_COUNTS: [u32; 5] = [5, 10, 20, 40, 80];

/// Each look is a chance of an error, so the noise is this many half-widths.
const WIDTH_COUNT: f64 = 1.5;

/// Fewer pairs agree too easily by chance. Their noise is at least two standard errors of a Poisson count.
const PAIR_COUNT_MIN: usize = 5;

/// The least noise, as a fraction of the cost. The ends of a window cut off different calls in each design.
const NOISE_RATIO_MIN: f64 = 0.002;

/// Designs that reuse nothing make the same calls, unless runs with at most this noise show otherwise.
const SAME_NOISE_RATIO_MAX: f64 = 0.02;

/// The difference between the model costs per request of two designs.
#[derive(Clone, Copy, Debug)]
pub(super) struct CostDifference {
    /// What the first design pays less.
    pub(super) saving: f64,
    pub(super) noise: f64,
    cost: f64,
    may_differ_by_reuse: bool,
}

impl CostDifference {
    /// Compares the replicates that both designs have. Returns `None` if one has no cost.
    pub(super) fn of(design: &Design, other: &Design) -> Option<CostDifference> {
        let count = design.model_costs.len().min(other.model_costs.len());
        let [own, others] = [design, other].map(|one| &one.model_costs[..count]);
        let difference = Estimate::of_differences(others, own)?;
        let cost = (own.iter().chain(others).sum::<f64>()) / (2 * count) as f64;
        let completed = |one: &Design| Some(one.at_target.as_ref()?.runs[0].judged().counts.completed);
        let task_count = count as f64 * completed(design)?.min(completed(other)?).max(1) as f64;
        let least_ratio = if count < PAIR_COUNT_MIN { 2.0 / task_count.sqrt() } else { 0.0 };
        Some(CostDifference {
            saving: difference.mean,
            noise: (WIDTH_COUNT * difference.half_width.unwrap_or(0.0))
                .max(least_ratio.max(NOISE_RATIO_MIN) * cost),
            cost,
            may_differ_by_reuse: (design.shares_outcomes() || other.shares_outcomes()) && own != others,
        })
    }

    /// Whether both designs count as paying the same.
    pub(super) fn is_none(self) -> bool {
        !self.may_differ_by_reuse
            && self.saving.abs() <= self.noise
            && self.noise <= SAME_NOISE_RATIO_MAX * self.cost
    }

    pub(super) fn noise_ratio(self) -> f64 {
        self.noise / self.cost
    }

    /// Whether more pairs would change nothing.
    fn is_settled(self) -> bool {
        self.saving.abs() >= CLEAR_FACTOR * self.noise || self.noise <= NOISE_RATIO_MIN * self.cost
    }
}

/// The model cost per request in each run. It is empty unless all have one.
pub(super) fn of_runs(runs: &[RunResult]) -> Vec<f64> {
    let costs = runs.iter().map(|run| run.judged().figures.value(MetricKey::CostPerRequest));
    costs.collect::<Option<_>>().unwrap_or_default()
}

/// The model cost per request of each design. All rest on the design with the most replicates, so that they differ as the pairs do.
pub(super) fn model_costs(designs: &[Design]) -> Vec<Option<f64>> {
    let reference = designs.iter().max_by_key(|design| design.model_costs.len());
    let mut costs: Vec<Option<f64>> = Vec::new();
    for design in designs {
        let is_same = |known: &Design| CostDifference::of(known, design).is_some_and(CostDifference::is_none);
        let same = designs[..costs.len()].iter().position(is_same).and_then(|index| costs[index]);
        let own = reference.and_then(|reference| {
            Some(Estimate::of(&reference.model_costs)?.mean + CostDifference::of(reference, design)?.saving)
        });
        costs.push(same.or(own).map(|cost| cost.max(0.0)));
    }
    costs
}

/// Adds replicates to the designs whose model costs could change the choice, as far as the budget allows.
pub(super) fn settle(
    execution: &Execution<'_>,
    sizings: &[TopologySizing<'_>],
    designs: &mut [Design],
    pricing: Pricing,
) -> Result<(), ExperimentError> {
    // Only runs of one length have the same requests, so all designs get that of the one that has settled last.
    let longest = designs.iter().filter_map(chosen_horizon).max_by_key(|horizon| horizon.duration);
    let mut are_paired: Vec<bool> = designs.iter().map(|design| chosen_horizon(design) == longest).collect();
    for count in REPLICATE_COUNTS.into_iter().filter(|_| pricing.priced_hz().is_some()) {
        let open = unsettled(designs, pricing);
        let added = search_each(execution, open.len(), |position| {
            let index = open[position];
            let first = if are_paired[index] { designs[index].model_costs.len() as u32 } else { 0 };
            further_costs(&sizings[index], &designs[index], first..count, longest)
        })?;
        for (index, costs) in open.into_iter().zip(added).filter(|(_, costs)| !costs.is_empty()) {
            if !std::mem::replace(&mut are_paired[index], true) {
                designs[index].model_costs.clear();
            }
            designs[index].model_costs.extend(costs);
        }
    }
    Ok(())
}

/// The horizon at which the runs of `design` have settled, unless it is stated.
fn chosen_horizon(design: &Design) -> Option<Horizon> {
    let done = design.at_target.as_ref()?;
    Some(done.scenario.length().first(done.cell.agent_count))
        .filter(|horizon| horizon.chosen != Chosen::Nothing)
}

/// The indices of the designs whose cost is not yet distinguished from that of one of the cheapest.
fn unsettled(designs: &[Design], pricing: Pricing) -> Vec<usize> {
    let cheapest = Choice::among(designs, pricing).cheapest;
    let is_open = |one: usize, other: usize| {
        let [design, rival] = [&designs[one], &designs[other]];
        let is_decided =
            pricing.core_price.is_some() && pricing.lead(design, rival).factor.abs() >= CLEAR_FACTOR;
        let is_unclear = |difference: CostDifference| {
            let has_few = design.model_costs.len().min(rival.model_costs.len()) < PAIR_COUNT_MIN;
            !difference.is_settled() && if difference.is_none() { has_few } else { !is_decided }
        };
        one != other
            && (cheapest.contains(&one) || cheapest.contains(&other))
            && design.is_candidate()
            && rival.is_candidate()
            && CostDifference::of(design, rival).is_some_and(is_unclear)
    };
    (0..designs.len()).filter(|one| (0..designs.len()).any(|other| is_open(*one, other))).collect()
}

/// The costs of these `replicates` of `design`, with its own horizon or a `longer` one, if the budget covers them.
fn further_costs(
    sizing: &TopologySizing<'_>,
    design: &Design,
    replicates: Range<u32>,
    longer: Option<Horizon>,
) -> Result<Vec<f64>, ExperimentError> {
    let Some(done) = &design.at_target else { return Ok(Vec::new()) };
    let own_s = done.scenario.length().closes_at(done.cell.agent_count).as_s();
    let factor = longer.and_then(|horizon| horizon.duration).map_or(1.0, |duration| duration.as_s() / own_s);
    let added_count = factor * f64::from(replicates.end) - done.runs.len() as f64;
    if replicates.is_empty()
        || added_count * done.runs[0].summary.counts.events as f64 > Budget::INITIAL.of(Part::ModelCost)
    {
        return Ok(Vec::new());
    }
    let effort =
        Effort { replicates, horizon: longer.or(Some(done.scenario.horizon)), ..Effort::of_count(1) };
    let variant = sizing.original.with(&design.settings).in_cell(done.cell);
    Ok(variant.run(&effort)?.map_or_else(Vec::new, |done| of_runs(&done.runs)))
}
