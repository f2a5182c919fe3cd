//! A scenario with the results of its cells, which is the input of all reports.

use ceiling_answer::answer::{Finding, Findings, Grid, JudgedCounts, failed_ratio};
use ceiling_core::metrics::{MetricKey, ResourceId};
use ceiling_experiment::analysis::{Estimate, SamplingError, late_binding, without_sharing};
use ceiling_experiment::run::{CellResult, fullest_resource};
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_model::swarm::Kind;
use ceiling_scenario::{Loaded, Scenario};
use ceiling_search::search::SizeJudgement;
use ceiling_wording::notation::Notation;

/// A scenario with the results of its cells.
#[derive(Clone, Copy, Debug)]
pub struct RunStudy<'a> {
    /// The scenario, as written and as run.
    pub loaded: &'a Loaded,
    /// The results, by topology and agent count.
    pub cells: &'a [CellResult],
    /// The finding on each topology.
    pub findings: &'a Findings,
}

/// What the agent count of a scenario counts: `agents` or `users`.
pub(crate) fn size_noun(scenario: &Scenario) -> &'static str {
    if scenario.agents_are_users() { "users" } else { "agents" }
}

/// A metric of a cell that is derived by comparison with another cell.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Derived {
    /// The estimate, or `None` if either cell has no data.
    pub estimate: Option<Estimate>,
}

impl Derived {
    /// The metric name of [`RunStudy::wait_due_to_binding`] in CSV and JSON.
    pub const WAIT_DUE_TO_BINDING: &'static str = "wait_due_to_binding_s_mean";
    /// The metric name of [`RunStudy::error_amplification`] in CSV and JSON.
    pub const ERROR_AMPLIFICATION: &'static str = "error_amplification_ratio";
}

impl<'a> RunStudy<'a> {
    /// Only `cells`, for tables and charts that state no verdict.
    pub fn of_cells(loaded: &'a Loaded, cells: &'a [CellResult]) -> Self {
        RunStudy { loaded, cells, findings: Findings::none() }
    }

    /// The color of a topology.
    #[cfg(feature = "charts")]
    pub(crate) fn color(&self, topology: usize) -> ceiling_charts::Color {
        ceiling_charts::Color::Topology(self.loaded.file.color_index(topology))
    }

    /// Whether the agents of a topology get each other's outcomes.
    pub(crate) fn shares(&self, topology: usize) -> bool {
        !self.loaded.file.topology[topology].learning.description().is_baseline
    }

    /// The name of a cell's topology.
    pub fn topology_name(&self, cell: &CellResult) -> &'a str {
        &self.loaded.scenario.topologies[cell.cell.topology].name
    }

    /// The names of all topologies in the scenario, including those that were not run.
    pub fn topology_names(&self) -> Vec<&'a str> {
        self.loaded.scenario.topologies.iter().map(|topology| topology.name.as_str()).collect()
    }

    /// Whether tasks have problems, so that agents can learn.
    pub fn has_problems(&self) -> bool {
        self.loaded.scenario.knowledge.is_some()
    }

    /// Whether any cell has a value for `metric`.
    pub(crate) fn has_values(&self, metric: MetricKey) -> bool {
        self.cells.iter().any(|cell| cell.estimate_of(metric).is_some())
    }

    /// Whether the runs start with a backlog.
    pub fn has_backlog(&self) -> bool {
        self.loaded.scenario.workload.backlog.is_some()
    }

    pub(crate) fn grid(&self) -> Grid<'a> {
        Grid::new(self.loaded, self.cells)
    }

    /// The verdicts on the agent counts of a topology that has been run.
    pub(crate) fn counts(&self, topology: usize) -> &'a JudgedCounts {
        self.findings
            .of_topology(topology)
            .and_then(Finding::counts)
            .expect("a run has a finding on each topology")
    }

    /// The cells of such a topology, each with its verdict.
    pub(crate) fn sizes(&self, topology: usize) -> Vec<SizeJudgement<'a>> {
        let all = self.of_topology(topology).zip(&self.counts(topology).all);
        all.map(|(cell, count)| SizeJudgement { cell, judgement: count.judgement.clone() }).collect()
    }

    /// The message types that the scenario's coordination and learning strategies send, without duplicates, in registry
    /// order.
    pub fn kinds(&self) -> Vec<&'static str> {
        let topologies = &self.loaded.file.topology;
        let coordinates = |name: &str| topologies.iter().any(|topology| topology.coordination.name() == name);
        let teaches = |name: &str| topologies.iter().any(|topology| topology.learning.name() == name);
        let of_coordination = CoordinationChoice::PLANES.iter().filter(|plane| coordinates(plane.name));
        let of_learning = LearningChoice::PLANES.iter().filter(|plane| teaches(plane.name));
        let of_coordination = of_coordination.flat_map(|plane| plane.kinds);
        let mut kinds: Vec<&str> = Vec::new();
        let looks_back = self.loaded.scenario.workload.graph.looks_back();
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
        Some(self.widened(cell, metric, cell.estimate_of(metric)?))
    }

    /// Adds the sampling error of the scenario's recording, if it has one, to an estimate of a metric or of a part of it.
    pub(crate) fn widened(&self, cell: &CellResult, metric: MetricKey, estimate: Estimate) -> Estimate {
        let Some(sampling) = SamplingError::of(&self.loaded.scenario) else { return estimate };
        let error = sampling.of_metric(metric, estimate.mean, fullest_resource(&cell.runs).as_ref());
        SamplingError::widened(estimate, error)
    }

    /// The peak utilization among the instances of a resource in a cell; `None` without data.
    pub(crate) fn utilization(&self, cell: &CellResult, id: &ResourceId) -> Option<Estimate> {
        let estimate = cell.utilization_of(id)?;
        let resource = cell.runs[0].summary.figures.loads().iter().find(|load| load.id == *id);
        let Some((sampling, resource)) = SamplingError::of(&self.loaded.scenario).zip(resource) else {
            return Some(estimate);
        };
        // Closed-loop users keep a saturated resource busy with any requests.
        let idle_ratio = if self.loaded.scenario.replay().counts_users() {
            1.0 - estimate.mean.min(1.0)
        } else {
            f64::MAX
        };
        Some(SamplingError::widened(
            estimate,
            (estimate.mean * sampling.of_utilization(resource)).min(idle_ratio),
        ))
    }

    /// The heading of the agent counts: `agents` or `users`.
    pub(crate) fn size_noun(&self) -> &'static str {
        size_noun(&self.loaded.scenario)
    }

    /// The agents of a cell, unless they come as needed.
    pub(crate) fn agent_count(&self, cell: &CellResult) -> Option<u32> {
        self.loaded.scenario.agents.shown(cell.cell.agent_count)
    }

    /// An agent count in the title of a chart.
    #[cfg(feature = "charts")]
    pub(crate) fn agents_label(&self, count: u32) -> String {
        use ceiling_wording::{phrases, terms};

        match self.loaded.scenario.agents.are_as_needed() {
            true => terms::AS_NEEDED.to_owned(),
            false => phrases::agents(count),
        }
    }

    /// The agent count of a cell in a table.
    pub(crate) fn size_label(&self, cell: &CellResult) -> String {
        let count = cell.cell.agent_count;
        if self.loaded.scenario.assumes_agents(count) { "as needed".to_owned() } else { count.to_string() }
    }

    /// The extra time that steps wait for an agent because of early binding: the cell's wait minus the wait with late
    /// binding, paired by replicate. `None` if no topology provides that comparison.
    pub fn wait_due_to_binding(&self, cell: &CellResult) -> Option<Derived> {
        let late = late_binding(self.loaded, cell.cell.topology)?;
        let pairs = self.paired(cell, late, MetricKey::WaitForAgentMean)?;
        let differences: Vec<f64> = pairs.iter().map(|(own, other)| own - other).collect();
        Some(Derived { estimate: Estimate::of(&differences) })
    }

    /// The ratio of wrong answers in this cell to those in the same swarm without sharing, paired by replicate. The
    /// answers of agents that mislead unintentionally are excluded. `None` if no topology provides that comparison.
    pub fn error_amplification(&self, cell: &CellResult) -> Option<Derived> {
        let silent = without_sharing(self.loaded, cell.cell.topology)?;
        let is_unintentional = cell.estimate_of(MetricKey::WrongOfOthers).is_some();
        let metric = if is_unintentional { MetricKey::WrongOfOthers } else { MetricKey::WrongAnswers };
        let pairs = self.paired(cell, silent, metric)?;
        Some(Derived { estimate: Estimate::of_ratio(&pairs) })
    }

    /// Pairs the metric in each replicate of a cell with the same replicate of another topology.
    fn paired(&self, cell: &CellResult, topology: usize, metric: MetricKey) -> Option<Vec<(f64, f64)>> {
        let reference = self.cell_of(topology, cell.cell.agent_count)?;
        // One cell may have added replicates. The extra ones are ignored.
        Some(cell.values_of(metric).into_iter().zip(reference.values_of(metric)).collect())
    }

    /// The indices of the topologies that have results, in the scenario's order.
    pub fn topologies(&self) -> Vec<usize> {
        self.grid().topologies()
    }

    /// The results of one topology at one agent count.
    pub fn cell_of(&self, topology: usize, agent_count: u32) -> Option<&'a CellResult> {
        self.of_topology(topology).find(|cell| cell.cell.agent_count == agent_count)
    }

    /// The results of one topology, by agent count.
    pub fn of_topology(&self, index: usize) -> impl Iterator<Item = &'a CellResult> {
        self.grid().of_topology(index)
    }

    /// The percentage of failed requests with which the cost of a cell is marked, if the scenario has named models.
    pub(crate) fn failed_requests(&self, cell: &CellResult) -> Option<String> {
        let ratio = failed_ratio(&cell.runs).filter(|_| self.loaded.scenario.named_models().is_some())?;
        Some(Notation::Percent.number(ratio, 2))
    }
}
