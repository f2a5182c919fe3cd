//! Study: a scenario with the results of its cells, from which all reports are made.

use ceiling_core::metrics::MetricKey;
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_model::swarm::Kind;
use ceiling_scenario::Loaded;
use ceiling_study::analysis::{Estimate, late_binding, without_sharing};
use ceiling_study::experiment::CellResult;

/// A scenario with the results of its cells.
#[derive(Clone, Copy, Debug)]
pub struct Study<'a> {
    /// The scenario, as written and as run.
    pub loaded: &'a Loaded,
    /// The results, by topology and size.
    pub cells: &'a [CellResult],
}

/// A figure of a cell that is derived from several cells.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Derived {
    /// Its mean; `None` if one of the cells has no data.
    pub estimate: Option<Estimate>,
}

impl Derived {
    /// What the wait due to binding is called in records.
    pub const WAIT_DUE_TO_BINDING: &'static str = "wait_due_to_binding_s_mean";
    /// What the amplification of errors is called in records.
    pub const ERROR_AMPLIFICATION: &'static str = "error_amplification_ratio";
}

impl<'a> Study<'a> {
    /// The name of a cell's topology.
    pub fn topology_name(&self, cell: &CellResult) -> &'a str {
        &self.loaded.scenario.topologies[cell.cell.topology].name
    }

    /// The names of all topologies of the scenario, run or not.
    pub fn topology_names(&self) -> Vec<&'a str> {
        self.loaded.scenario.topologies.iter().map(|topology| topology.name.as_str()).collect()
    }

    /// Whether tasks have problems, so that agents can learn.
    pub fn has_problems(&self) -> bool {
        self.loaded.scenario.knowledge.is_some()
    }

    /// Whether work waits as a run begins.
    pub fn has_backlog(&self) -> bool {
        self.loaded.scenario.workload.backlog.is_some()
    }

    /// Whether at the end of every run of a cell nothing waited for an agent any more, if a backlog waited at its beginning.
    /// Where more work comes beside it, a run tells that only as long as it comes.
    pub(super) fn has_caught_up(&self, cell: &CellResult) -> bool {
        let closes_at_s = self.loaded.scenario.closes_at(cell.cell.agent_count).as_s();
        let has_caught_up = |caught_up_s: f64| caught_up_s < closes_at_s;
        cell.runs.iter().all(|run| run.summary.figures.value(MetricKey::CaughtUp).is_some_and(has_caught_up))
    }

    /// The kinds of messages that its planes send, each once, in the order of the registries.
    pub fn kinds(&self) -> Vec<&'static str> {
        let topologies = &self.loaded.file.topology;
        let coordinates = |name: &str| topologies.iter().any(|topology| topology.coordination.name() == name);
        let teaches = |name: &str| topologies.iter().any(|topology| topology.learning.name() == name);
        let of_coordination = CoordinationChoice::PLANES.iter().filter(|plane| coordinates(plane.name));
        let of_learning = LearningChoice::PLANES.iter().filter(|plane| teaches(plane.name));
        let of_coordination = of_coordination.flat_map(|plane| plane.kinds);
        let mut kinds: Vec<&str> = Vec::new();
        let looks_back = self.loaded.scenario.workload.blueprint.looks_back();
        let of_context = Kind::OF_CONTEXT.iter().map(|(name, _)| name).filter(|_| looks_back);
        let of_learning = of_learning.flat_map(|plane| plane.kinds);
        for kind in of_coordination.chain(of_context).chain(of_learning) {
            if !kinds.contains(kind) {
                kinds.push(kind);
            }
        }
        kinds
    }

    /// The estimate of a metric over the replicates of a cell; `None` without data.
    pub fn estimate(&self, cell: &CellResult, metric: MetricKey) -> Option<Estimate> {
        cell.estimate_of(metric)
    }

    /// How much longer steps wait for an agent because of early binding: the wait in a cell less that with late binding
    /// of the same work, paired by replicate. `None` if there is no topology to compare with.
    pub fn wait_due_to_binding(&self, cell: &CellResult) -> Option<Derived> {
        let late = late_binding(self.loaded, cell.cell.topology)?;
        let pairs = self.paired(cell, late, MetricKey::WaitForAgentMean)?;
        let differences: Vec<f64> = pairs.iter().map(|(own, other)| own - other).collect();
        Some(Derived { estimate: Estimate::of(&differences) })
    }

    /// How many times as many answers are wrong as in the same swarm without sharing, paired by replicate; of agents that
    /// mislead others by mistake theirs are left out. `None` if there
    /// is no topology to compare with.
    pub fn error_amplification(&self, cell: &CellResult) -> Option<Derived> {
        let silent = without_sharing(self.loaded, cell.cell.topology)?;
        let is_by_mistake = cell.estimate_of(MetricKey::WrongOfOthers).is_some();
        let metric = if is_by_mistake { MetricKey::WrongOfOthers } else { MetricKey::WrongAnswers };
        let pairs = self.paired(cell, silent, metric)?;
        Some(Derived { estimate: Estimate::of_ratio(&pairs) })
    }

    /// A metric in the replicates of a cell, each beside that of the same replicate of another topology.
    fn paired(&self, cell: &CellResult, topology: usize, metric: MetricKey) -> Option<Vec<(f64, f64)>> {
        let reference = self.cell_of(topology, cell.cell.agent_count)?;
        // Where replicates were added for precision, one may have more of them.
        Some(cell.values_of(metric).into_iter().zip(reference.values_of(metric)).collect())
    }

    /// The indices of the topologies that have results, in the scenario's order.
    pub fn topologies(&self) -> Vec<usize> {
        let mut indices: Vec<usize> = self.cells.iter().map(|cell| cell.cell.topology).collect();
        indices.dedup();
        indices
    }

    /// The results of one topology at one size.
    pub fn cell_of(&self, topology: usize, agent_count: u32) -> Option<&'a CellResult> {
        self.of_topology(topology).find(|cell| cell.cell.agent_count == agent_count)
    }

    /// The results of one topology, by size.
    pub fn of_topology(&self, index: usize) -> impl Iterator<Item = &'a CellResult> {
        self.cells.iter().filter(move |cell| cell.cell.topology == index)
    }
}
