//! The cells of one scenario, from which `run` observes each topology.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::CellResult;
use ceiling_scenario::Loaded;
use ceiling_search::search::SupportedSizes;

use super::Parts;

/// The runs of each topology at each listed agent count.
#[derive(Clone, Copy, Debug)]
pub struct Grid<'a> {
    /// The scenario, as written and as run.
    pub loaded: &'a Loaded,
    /// The results, by topology and agent count.
    pub cells: &'a [CellResult],
    /// What has followed the cells of each topology.
    pub(crate) parts: &'a [Parts],
}

impl<'a> Grid<'a> {
    /// The `cells` of `loaded`, which no search has followed.
    pub fn new(loaded: &'a Loaded, cells: &'a [CellResult]) -> Self {
        Grid { loaded, cells, parts: &[] }
    }

    /// The indices of the topologies that have results, in the scenario's order.
    pub fn topologies(self) -> Vec<usize> {
        let mut indices: Vec<usize> = self.cells.iter().map(|cell| cell.cell.topology).collect();
        indices.dedup();
        indices
    }

    /// The results of one topology, by agent count.
    pub fn of_topology(self, topology: usize) -> impl Iterator<Item = &'a CellResult> {
        self.cells.iter().filter(move |cell| cell.cell.topology == topology)
    }

    /// What has followed the cells of one topology.
    pub(super) fn parts_of(self, topology: usize) -> Option<&'a Parts> {
        self.parts.iter().find(|one| one.topology == topology)
    }

    /// Judges each agent count of a topology against the requirements.
    pub(super) fn sizes(self, topology: usize) -> SupportedSizes<'a> {
        let own = self.parts_of(topology);
        let sizes = SupportedSizes::of(&self.loaded.asked_of(topology).scenario, self.of_topology(topology));
        sizes.narrowed(own.and_then(|one| one.found.as_ref())).with_basis(own.map(|one| &one.basis))
    }

    /// Whether a cost per day is meaningful. It is not for a backlog, which is paid for once.
    pub fn has_daily_cost(self) -> bool {
        self.loaded.scenario.workload.backlog.is_none()
            && self.cells.iter().any(|cell| cell.estimate_of(MetricKey::CostPerDay).is_some())
    }

    /// Whether every replicate of a cell has cleared its queue of waiting work. A run can detect this only before
    /// arrivals stop.
    pub fn has_caught_up(self, cell: &CellResult) -> bool {
        let closes_at_s = cell.closes_at(&self.loaded.scenario).as_s();
        let has_caught_up = |caught_up_s: f64| caught_up_s < closes_at_s;
        cell.runs.iter().all(|run| run.summary.figures.value(MetricKey::CaughtUp).is_some_and(has_caught_up))
    }
}
