//! The steps of a search for the ceilings of a scenario.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{ExperimentError, search_each};
use ceiling_scenario::{Limit, Loaded};
use ceiling_search::search::Purpose;
use ceiling_search::search::what_if::Searched;

use super::fixes::examine_search;
use super::search::search_for;
use super::{CeilingRow, CrossoverRow, Session, Stage, crossovers};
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
    /// The requirements of the topologies that do not have the scenario's.
    pub own_limits: BTreeMap<usize, Vec<Limit>>,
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
            own_limits: BTreeMap::new(),
            fits_law: false,
        }
    }

    /// `loaded` with the requirements of one topology.
    pub fn asked_of<'a>(&self, loaded: &'a Loaded, topology: usize) -> Cow<'a, Loaded> {
        let mut asked = Cow::Borrowed(loaded);
        if let Some(limits) = self.own_limits.get(&topology) {
            asked.to_mut().scenario.ceiling.limits.clone_from(limits);
        }
        asked
    }
}

/// The results of a [`FindRequest`].
#[derive(Clone, Debug)]
pub struct FoundCeilings {
    /// The variable of the searches.
    pub searched: Searched,
    /// The result for each topology.
    pub ceilings: Vec<CeilingRow>,
    /// The crossover of each pair of topologies, in each metric.
    pub crossovers: Vec<CrossoverRow>,
}

impl Session<'_> {
    /// Searches for the ceilings, and then for the crossovers. `loaded` must be a combination of the session's study.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn find(&self, loaded: &Loaded, request: &FindRequest) -> Result<FoundCeilings, ExperimentError> {
        let FindRequest { topologies, searched, crossovers: metrics, own_limits, fits_law } = request;
        let purpose = if *fits_law { Purpose::Law } else { Purpose::Answer };
        let count = topologies.len();
        let done = AtomicUsize::new(0);
        let ceilings = search_each(&self.execution, count, |index| {
            let loaded = &*request.asked_of(loaded, topologies[index]);
            let topology = &loaded.scenario.topologies[topologies[index]].name;
            self.watcher.on_stage(Stage::SearchStarted { topology, number: index + 1, count });
            let mut row =
                search_for(self.study, purpose, (loaded, topologies[index]), searched, &self.execution)?;
            row.own_limits = own_limits.get(&row.topology).cloned();
            row.found.basis.recovery = recovery_at_ceiling(
                self.study,
                (loaded, row.topology),
                searched,
                &row.found,
                &self.execution,
            )?;
            examine_search(self.study, (loaded, row.topology), searched, &mut row.found, &self.execution)?;
            let done_count = done.fetch_add(1, Ordering::Relaxed) + 1;
            self.watcher.on_stage(Stage::SearchDone { topology, done_count, count });
            Ok(row)
        })?;
        let mut found = FoundCeilings { searched: searched.clone(), ceilings, crossovers: Vec::new() };
        for metric in metrics {
            found.crossovers.extend(crossovers(&loaded.scenario, topologies, *metric, &self.execution)?);
        }
        Ok(found)
    }
}
