//! What tables, charts and files show of the search for one ceiling.

use ceiling_experiment::analysis::{Estimate, ScalabilityLaw, closed_form_ceiling, saturation};
use ceiling_scenario::Limit;
use ceiling_search::judge::{Bottleneck, Violation, is_of_cost};
use ceiling_search::search::what_if::Searched;
use ceiling_search::search::{Ending, Evaluation, FoundCeiling, SPARSE_REPLICATES_MAX};

use crate::answer::{Amount, Observed};

/// The scalability law is fitted only if the simulated agent counts span this factor.
const LAW_SPAN_MIN: f64 = 4.0;

/// The result of a search. All values are those of the searched variable.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct SearchResult {
    /// The index of the topology.
    pub topology: usize,
    /// What the search has established.
    pub extent: Extent,
    /// How it has ended.
    pub ending: Ending,
    /// The crossing, with its interval and its range.
    pub amount: Option<Amount>,
    /// Whether that is the fewest agents that suffice, and not the most that are supported.
    pub is_need: bool,
    /// If so, the agent count above which a requirement is violated again.
    pub too_many: Option<f64>,
    /// The nearest value that meets all requirements.
    pub holds_at: Option<f64>,
    /// The nearest value that does not.
    pub breaks_at: Option<f64>,
    /// The largest simulated value, if `holds_at` is projected from it.
    pub projected_from: Option<f64>,
    /// The requirement that is violated first, as the files name it.
    pub broke_first: Option<String>,
    /// Whether runs deadlock at `breaks_at`.
    pub ends_in_deadlock: bool,
    /// Why the work fails at the reported value.
    pub violations: Vec<Violation>,
    /// The bottleneck, in its worst period.
    pub bottleneck: Option<Bottleneck>,
    /// The name of the bottleneck in result files.
    pub station: Option<String>,
    /// The value at which the bottleneck saturates.
    pub capacity: Option<f64>,
    /// The value with the highest throughput, if a KV cache collapses beyond it.
    pub peak: Option<f64>,
    /// Whether that peak has set the ceiling.
    pub is_set_by_peak: bool,
    /// The Universal Scalability Law, fitted to the throughputs.
    pub law: Option<ScalabilityLaw>,
    /// The ceiling that theory predicts.
    pub closed_form: Option<f64>,
    /// The capacity that theory predicts.
    pub predicted_capacity: Option<f64>,
    /// Whether the latencies near the crossing are lower bounds.
    pub is_censored: bool,
    /// The requirements whose metric no run has, unless a deadlock is the reason.
    pub unchecked: Vec<Limit>,
    /// The values at which the end of the warm-up was not detected.
    pub values_without_start: Vec<f64>,
    /// The events that the search has simulated.
    pub event_count: u64,
    found: FoundCeiling,
}

/// What a search has established about the ceiling.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Extent {
    /// Nothing has a limit, so there was no search.
    Unknown,
    /// The work fails at this reported value.
    FailsAt(f64),
    /// The runs decide nothing.
    Undecided,
    /// It has an estimate.
    Estimated,
    /// This lower end of a setting's range suffices.
    LeastIsEnough(f64),
    /// It is `holds_at`.
    Exact,
    /// The need is at most `holds_at`.
    AtMost,
    /// It is at least `holds_at`.
    AtLeast,
    /// It lies between `holds_at` and `breaks_at`.
    Between,
    /// It is below `breaks_at`.
    Below,
    /// No value up to `breaks_at` meets the requirements.
    NeverMet,
}

impl SearchResult {
    /// Returns `None` if nothing was searched.
    pub(super) fn of(observed: &Observed<'_>, searched: &Searched) -> Option<Self> {
        let search = observed.search.as_ref()?;
        let found = search.found;
        let written = observed.scenario();
        let scenario = &*written.steady().as_searched(&written.ceiling);
        let topology = &scenario.topologies[observed.topology];
        // Theory predicts only agent counts, and knows nothing of named models, bodies, sessions and admission control.
        let has_theory = *searched == Searched::Agents && !written.has_behavior();
        Some(SearchResult {
            topology: observed.topology,
            extent: Extent::of(found, searched),
            ending: found.ending,
            amount: Amount::of_search(&search.axis, found, Some(&observed.answer.basis)),
            is_need: found.is_need,
            too_many: found.too_many.as_ref().and_then(|upper| Some(upper.estimate?.mean)),
            holds_at: found.holds_at,
            breaks_at: found.breaks_at,
            projected_from: found.projected_from(),
            broke_first: found.broke_first.as_ref().map(|first| first.text().to_owned()),
            ends_in_deadlock: found.deadlocked().is_some(),
            violations: found.check().map(|check| check.judgement.violations.clone()).unwrap_or_default(),
            bottleneck: found.named_bottleneck(),
            station: found.bottleneck_name(),
            // A replay has a capacity even if rejected calls end requests before it.
            capacity: if search.axis.is_of_recorded_load(written) {
                found.saturation()
            } else {
                found.capacity()
            },
            peak: found.peak().map(|peak| peak.top.value),
            is_set_by_peak: found.is_set_by_peak(),
            law: fitted_law(found, searched),
            closed_form: has_theory
                .then(|| closed_form_ceiling(scenario, topology, &scenario.ceiling))
                .flatten(),
            predicted_capacity: has_theory.then(|| saturation(scenario, topology)).flatten(),
            is_censored: found.is_censored,
            unchecked: if found.has_deadlocked() { Vec::new() } else { found.unmeasured.clone() },
            values_without_start: found.values_without_start(),
            event_count: found.event_count,
            found: found.clone(),
        })
    }

    /// The mean crossing, with its 95 % interval.
    pub fn estimate(&self) -> Option<Estimate> {
        self.found.estimate
    }

    /// Whether the estimate has as many replicates as a search gives to runs that complete little work.
    pub fn is_sparse(&self) -> bool {
        self.estimate().is_some_and(|estimate| estimate.count == SPARSE_REPLICATES_MAX as usize)
    }

    /// Whether the search has ended at runs that do not settle, which no budget of the scenario changes.
    pub fn is_unsettled(&self) -> bool {
        self.found.unsettled().is_some()
    }

    /// The value at which each replicate reaches the limit.
    pub fn crossings(&self) -> &[f64] {
        &self.found.per_replicate
    }

    /// The runs at each value, in ascending order.
    pub fn evaluations(&self) -> &[Evaluation] {
        &self.found.evaluations
    }

    /// The runs that are nearest to the ceiling.
    pub fn nearest_evaluation(&self) -> Option<&Evaluation> {
        self.found.nearest_evaluation()
    }

    /// The mean throughput at each value.
    pub fn throughputs(&self) -> Vec<(f64, f64)> {
        self.found.throughputs()
    }

    /// The search itself, for a comparison or a sizer that continues it.
    pub fn found(&self) -> &FoundCeiling {
        &self.found
    }
}

impl Extent {
    fn of(found: &FoundCeiling, searched: &Searched) -> Extent {
        if found.is_unknown() {
            return Extent::Unknown;
        }
        if let Some(check) = found.check().filter(|_| found.violation().is_some()) {
            return Extent::FailsAt(check.value);
        }
        if found.unmeasured.iter().any(is_of_cost) && found.holds_at.is_some() {
            return Extent::Undecided;
        }
        if found.estimate.is_some() {
            return Extent::Estimated;
        }
        match (found.ending, searched) {
            (Ending::BudgetSpent, _) if found.holds_at.or(found.breaks_at).is_none() => Extent::Undecided,
            (Ending::HoldsThroughout, Searched::Need(_, (least, _))) => Extent::LeastIsEnough(*least),
            (Ending::HoldsThroughout, _) if found.is_need => Extent::AtMost,
            (Ending::HoldsThroughout, _) => Extent::AtLeast,
            (Ending::NeverHolds, Searched::Agents) if !found.is_need && !found.misses_floor() => {
                Extent::Below
            }
            (Ending::NeverHolds, _) => Extent::NeverMet,
            (Ending::Precise | Ending::WholeNumbers, _) => Extent::Exact,
            (Ending::BudgetSpent | Ending::OutOfRange | Ending::NoCurve, _) if found.breaks_at.is_some() => {
                Extent::Between
            }
            (Ending::BudgetSpent | Ending::OutOfRange | Ending::NoCurve, _) => Extent::AtLeast,
        }
    }
}

/// The law fits only a search for the largest agent count. It cannot describe a collapse, and needs counts that are far apart.
fn fitted_law(found: &FoundCeiling, searched: &Searched) -> Option<ScalabilityLaw> {
    let applies = *searched == Searched::Agents && !found.is_need && found.peak().is_none();
    let counts = found.throughputs();
    let is_wide = counts.last()?.0 >= LAW_SPAN_MIN * counts[0].0;
    (applies && is_wide).then(|| found.law()).flatten()
}
