//! The steps of a search for the ceilings of a scenario.

use std::sync::atomic::{AtomicUsize, Ordering};

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{ExperimentError, search_each};
use ceiling_scenario::Loaded;
use ceiling_search::judge::Basis;
use ceiling_search::search::what_if::{Budget, Searched, Variant};
use ceiling_search::search::{Ending, FoundCeiling, Purpose};

use super::crossovers::crossovers;
use super::descent::{needs_descent, over_rate};
use super::fixes::examine;
use super::search::search;
use super::{CrossoverRow, Session, Stage};
use crate::answer::{Findings, Observed, Parts};
use crate::basis::recovery_at_ceiling;

/// What to search for.
#[derive(Clone, Debug)]
pub struct FindRequest {
    /// The indices of the topologies to search.
    pub topologies: Vec<usize>,
    /// The variable of the searches.
    pub searched: Searched,
    /// The metrics in which to search for the crossover of each pair of topologies.
    pub crossovers: Vec<MetricKey>,
    /// Whether to simulate the further agent counts to which the scalability law is fitted.
    pub fits_law: bool,
}

impl FindRequest {
    /// The ceilings of all topologies, over the variable of [`Searched::load_of`].
    pub fn all(loaded: &Loaded) -> FindRequest {
        FindRequest {
            topologies: (0..loaded.scenario.topologies.len()).collect(),
            searched: Searched::load_of(loaded),
            crossovers: Vec::new(),
            fits_law: false,
        }
    }
}

/// The results of a [`FindRequest`].
#[derive(Clone, Debug)]
pub struct FoundCeilings {
    /// The variable of the searches.
    pub searched: Searched,
    /// Whether the searches have simulated the further agent counts for the scalability law.
    pub fits_law: bool,
    /// The finding on each topology.
    pub findings: Findings,
    /// The crossover of each pair of topologies, in each metric.
    pub crossovers: Vec<CrossoverRow>,
}

impl Session<'_> {
    /// Searches for the ceilings, and then for the crossovers. `loaded` must be a combination of the session's study.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn find(&self, loaded: &Loaded, request: &FindRequest) -> Result<FoundCeilings, ExperimentError> {
        let FindRequest { topologies, searched, crossovers: metrics, fits_law } = request;
        let count = topologies.len();
        let done = AtomicUsize::new(0);
        let parts = search_each(&self.execution, count, |index| {
            let topology = &loaded.scenario.topologies[topologies[index]].name;
            self.watcher.on_stage(Stage::SearchStarted { topology, number: index + 1, count });
            let parts =
                parts(&Variant::new(self.study, loaded, topologies[index], &self.execution), request)?;
            let done_count = done.fetch_add(1, Ordering::Relaxed) + 1;
            self.watcher.on_stage(Stage::SearchDone { topology, done_count, count });
            Ok(parts)
        })?;
        let mut rows = Vec::new();
        for metric in metrics {
            rows.extend(crossovers(&loaded.scenario, topologies, *metric, &self.execution)?);
        }
        let findings = Findings::of_searches(loaded, searched, &parts);
        Ok(FoundCeilings { searched: searched.clone(), fits_law: *fits_law, findings, crossovers: rows })
    }
}

/// Searches one topology, tests whether its ceiling recovers from a stall, and looks for a fix.
fn parts(variant: &Variant<'_>, request: &FindRequest) -> Result<Parts, ExperimentError> {
    let searched = &request.searched;
    let loaded = variant.original();
    let topology = variant.cell().topology;
    let purpose = if request.fits_law { Purpose::Law } else { Purpose::Answer };

    let (found, basis) = search(variant, searched, purpose)?;
    let basis = Basis { recovery: recovery_at_ceiling(variant, searched, &found)?, ..basis };
    let basis = examine(
        variant,
        Observed::of_search((loaded, topology), searched, &found, &basis),
        searched,
        found.event_count,
    )?;
    let over_rate = if *searched == Searched::Agents { lower_rate(variant, &found)? } else { None };
    Ok(Parts { topology, found: Some(found), over_rate, basis })
}

/// Searches for a rate that the most stated agents support, if the search has `found` no number of them for the fixed one.
fn lower_rate(variant: &Variant<'_>, found: &FoundCeiling) -> Result<Option<FoundCeiling>, ExperimentError> {
    let scenario = &variant.original().scenario;
    let agents = &scenario.agents;
    let is_too_much = found.ending == Ending::NeverHolds
        && !agents.are_searched()
        && (found.named_bottleneck().is_some()
            || found.check().is_some_and(|check| needs_descent(scenario, &check.judgement)));
    let Some(failing) = found.nearest_evaluation().filter(|_| is_too_much) else { return Ok(None) };
    over_rate(&variant.with_agents(agents.of_last_cell()), &failing.runs, Budget::after(found.event_count))
}
