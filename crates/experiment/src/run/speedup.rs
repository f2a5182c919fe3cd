//! Compares the time and the cost of one job with those of the smallest team, which is usually one healthy agent of
//! average speed.
//!
//! M agents *help* over N if they are faster by 10 % or by (M/N − 1)/4.

use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_model::swarm::{AgentClass, FaultTarget};
use ceiling_scenario::{Limit, Scenario};

use super::{Cell, CellResult, Execution, ExperimentError, Plan, execute};

/// What a relative cost compares. The first that all runs have applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CostBasis {
    /// The price of the tokens.
    Money,
    /// The input and output tokens.
    Tokens,
    /// The time for which agents work.
    WorkTime,
}

impl CostBasis {
    /// The basis of the relative cost of a cell.
    pub fn of(cell: &CellResult) -> Option<CostBasis> {
        let is_known =
            |basis: &CostBasis| cell.runs.iter().all(|run| basis.amount(&run.summary.figures) > Some(0.0));
        [CostBasis::Money, CostBasis::Tokens, CostBasis::WorkTime].into_iter().find(is_known)
    }

    fn amount(self, run: &Figures) -> Option<f64> {
        match self {
            CostBasis::Money => run.value(MetricKey::TotalCost),
            CostBasis::Tokens => {
                Some(run.value(MetricKey::InputTokens)? + run.value(MetricKey::OutputTokens)?)
            }
            CostBasis::WorkTime => run.value(MetricKey::WorkTime),
        }
    }
}

/// Whether a limit compares a job with that of the smallest team. A search does not measure that.
pub fn is_of_speedup(limit: &Limit) -> bool {
    matches!(limit.figure(), Some(MetricKey::Speedup | MetricKey::RelativeCost))
}

/// The cells of the smallest team that `cells` need and lack. There are none unless the scenario is one job.
pub(super) fn missing_baselines(scenario: &Scenario, cells: &[Cell]) -> Vec<Cell> {
    if !scenario.is_one_job() || scenario.recording.is_some() || has_unequal_agents(scenario) {
        return Vec::new();
    }
    let agent_count = scenario.agent_count_min();
    let mut baselines: Vec<Cell> =
        cells.iter().map(|cell| Cell { topology: cell.topology, agent_count }).collect();
    baselines.dedup();
    baselines.retain(|baseline| !cells.contains(baseline));
    baselines
}

/// Whether agents differ in speed or health, so that the first of them is no fair baseline.
pub fn has_unequal_agents(scenario: &Scenario) -> bool {
    scenario.classes.len() > 1 || scenario.faults.iter().any(|fault| is_of_agents(&fault.target))
}

fn is_of_agents(target: &FaultTarget) -> bool {
    matches!(target, FaultTarget::Agent(_) | FaultTarget::Agents(_))
}

/// If the agents of one job are unequal, runs the smallest team of healthy agents of average speed for each topology of `plan`.
pub(super) fn average_baselines(
    plan: &Plan<'_>,
    execution: &Execution<'_>,
) -> Result<Option<Vec<CellResult>>, ExperimentError> {
    let scenario = plan.scenario;
    if !scenario.is_one_job() || scenario.recording.is_some() || !has_unequal_agents(scenario) {
        return Ok(None);
    }
    let average = scenario.changed(|copy| {
        let total = |of: fn(&AgentClass) -> f64| scenario.classes.iter().map(of).sum::<f64>();
        let speed = total(|class| class.share * class.speed) / total(|class| class.share);
        copy.classes = Vec::from_iter(speed.is_finite().then_some(AgentClass { share: 1.0, speed }));
        copy.faults.retain(|fault| !is_of_agents(&fault.target));
    });
    let agent_count = scenario.agent_count_min();
    let mut cells: Vec<Cell> =
        plan.cells.iter().map(|cell| Cell { topology: cell.topology, agent_count }).collect();
    cells.dedup();
    execute(&Plan { scenario: &average, cells }, execution).map(Some)
}

/// Sets the speed-up and the relative cost in the `cells` of one scenario. They include its baselines, unless it has `average` ones.
pub(super) fn set_speedups(scenario: &Scenario, cells: &mut [CellResult], average: Option<&[CellResult]>) {
    let agent_count = scenario.agent_count_min();
    let is_baseline = |cell: &&CellResult| cell.cell.agent_count == agent_count && cell.has_finished_job();
    let baselines: Vec<CellResult> = average
        .unwrap_or(cells)
        .iter()
        .filter(|_| scenario.is_one_job())
        .filter(is_baseline)
        .cloned()
        .collect();
    for baseline in &baselines {
        let is_compared =
            |cell: &&mut CellResult| cell.cell.topology == baseline.cell.topology && cell.has_finished_job();
        for cell in cells.iter_mut().filter(is_compared) {
            let times = |cell: &CellResult| cell.values_of(MetricKey::BacklogDoneMax);
            let speedups = ratios(&times(baseline), &times(cell), cell.runs.len());
            let basis = CostBasis::of(cell);
            let costs = |cell: &CellResult| -> Vec<f64> {
                cell.runs.iter().filter_map(|run| basis?.amount(&run.summary.figures)).collect()
            };
            let costs = ratios(&costs(cell), &costs(baseline), cell.runs.len());
            for (index, run) in cell.runs.iter_mut().enumerate() {
                run.summary.figures.set(MetricKey::Speedup, speedups[index]);
                run.summary.figures.set(MetricKey::RelativeCost, costs[index]);
            }
        }
    }
}

/// The ratios of `count` pairs of replicates, scaled so that their mean is the ratio of the means. A replicate that one
/// side lacks is paired with that side's mean.
fn ratios(values: &[f64], references: &[f64], count: usize) -> Vec<f64> {
    let mean = |all: &[f64]| all.iter().sum::<f64>() / all.len() as f64;
    let filled = |all: &[f64]| -> Vec<f64> {
        (0..count).map(|index| all.get(index).copied().unwrap_or_else(|| mean(all))).collect()
    };
    let (values, references) = (filled(values), filled(references));
    let own: Vec<f64> = values.iter().zip(&references).map(|(value, reference)| value / reference).collect();
    let factor = mean(&values) / mean(&references) / mean(&own);
    own.iter().map(|ratio| ratio * factor).collect()
}
