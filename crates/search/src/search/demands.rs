//! Measures the demands from which a ceiling is estimated, with the scenario as written and few agents.

use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::{CellResult, ExperimentError, RunResult, horizon_of};
use ceiling_scenario::Scenario;

use super::ceiling::steadiness::follows_demands;
use super::what_if::{Budget, Edit, Effort, Part, Variant};
use crate::judge::estimate::ERROR_RATIO_MAX;
use crate::judge::outlook::has_rate_of_agents;
use crate::judge::{EstimatedCeiling, Gate, Sample, allowed_utilization, judge};

/// The agent counts that are tried, if no known runs show the demands.
const FIRST_COUNTS: [u32; 3] = [20, 4, 1];

/// Runs show the demands up to this multiple of a resource's allowed utilization.
const EXCESS_FACTOR_MAX: f64 = 1.1;

/// The tasks that further runs aim at, until the estimate is precise.
const TASK_COUNTS: [f64; 3] = [10_000.0, 40_000.0, 400_000.0];

/// With a larger error, not even a lower bound is of use.
const USEFUL_ERROR_RATIO_MAX: f64 = 1.0;

/// These keys add to the work per task with each agent, or with each stored outcome.
const RISING_KEYS: [&str; 4] = ["per_agent", "per_waiting", "tokens_per_agent", "scan"];

/// Those runs have at most this fraction of the estimated agents.
const COUNT_RATIO_MAX: f64 = 0.9;

/// The fewest and the most replicates at one count.
const REPLICATE_COUNTS: [u32; 2] = [4, 32];

/// An estimate beyond this multiple of the measured agents needs the trend of the demands.
const FAR_FACTOR: f64 = 1.25;

/// A trend comes from at most half of the agents, with at least this many tasks. New runs for it have a quarter.
const TREND_TASK_COUNT_MIN: f64 = 1_000.0;

/// The runs of one topology that show its demands.
pub struct Demands<'a> {
    variant: Variant<'a>,
    scenario: Scenario,
    /// In ascending order of agent count.
    loads: Vec<Load>,
    /// Whether the scenario has a reason for the work per task to rise with the agents.
    may_rise: bool,
    /// The smallest count that has turned out to be too heavy.
    heavy_count: Option<f64>,
    /// The events that further runs may take.
    left_count: f64,
}

struct Load {
    agent_count: u32,
    runs: Vec<RunResult>,
}

impl<'a> Demands<'a> {
    /// Starts from the `cells` of `original`, or else from a small run. Returns `None` if the demands do not give the ceiling.
    pub fn of(
        original: &Variant<'a>,
        cells: &[CellResult],
        budget: Budget,
    ) -> Result<Option<Demands<'a>>, ExperimentError> {
        let variant = original.edited(Edit::LongEnough);
        let scenario = variant.scenario().filter(|own| follows_demands(own) && has_rate_of_agents(own));
        let Some(scenario) = scenario else { return Ok(None) };
        let has_same_length = original.scenario().is_some_and(|own| own.horizon == scenario.horizon);
        let mut demands = Demands {
            may_rise: may_rise(original, &scenario),
            variant,
            scenario,
            loads: Vec::new(),
            heavy_count: None,
            left_count: budget.of(Part::Demands),
        };
        for cell in cells.iter().filter(|_| has_same_length) {
            demands.add(Load { agent_count: cell.cell.agent_count, runs: cell.runs.clone() });
        }
        let scenario = &demands.scenario;
        for count in FIRST_COUNTS
            .map(|count| count.min(scenario.ceiling.agent_count_max).max(scenario.agent_count_min()))
        {
            if demands.loads.is_empty() {
                demands.run(count, REPLICATE_COUNTS[0])?;
            }
        }
        Ok((!demands.loads.is_empty()).then_some(demands))
    }

    /// The estimate from the runs so far.
    pub fn rough(&self) -> Option<EstimatedCeiling> {
        let lighter = self.lighter().map(|load| self.sample(load));
        EstimatedCeiling::of(self.sample(self.loads.last()?), lighter, self.may_rise)
    }

    /// That estimate, if it is good enough to state. It lies between a count that `holds` and one that `breaks`.
    pub fn estimate(&self, holds: Option<f64>, breaks: Option<f64>) -> Option<EstimatedCeiling> {
        let is_founded =
            |one: &EstimatedCeiling| !self.lacks_trend(one) && one.error_ratio <= USEFUL_ERROR_RATIO_MAX;
        let gate = Gate { holding: self.loads.last().map(|load| self.sample(load)), failing: None };
        let estimate = self.rough().filter(is_founded).filter(|estimate| gate.admits_estimate(estimate))?;
        estimate.between(holds, breaks.into_iter().chain(self.heavy_count).reduce(f64::min))
    }

    /// The events of one run with `agent_count` agents.
    pub fn run_event_count(&self, agent_count: f64) -> f64 {
        self.loads.last().map_or(0.0, |load| agent_count * load.per_agent(|run| run.summary.counts.events))
    }

    /// Adds runs until the estimate is precise and has a trend, as far as the budget allows.
    pub fn refine(&mut self) -> Result<(), ExperimentError> {
        for task_count in TASK_COUNTS {
            // Without the trend, the next runs could be far beyond the ceiling.
            if self.may_rise {
                self.add_trend()?;
            }
            let Some(rough) = self.rough().filter(|one| one.error_ratio > ERROR_RATIO_MAX) else { break };
            self.add_tasks(task_count, &rough)?;
        }
        self.add_trend()
    }

    fn lacks_trend(&self, estimate: &EstimatedCeiling) -> bool {
        let highest = estimate.agent_count * (1.0 + estimate.error_ratio);
        highest > FAR_FACTOR * f64::from(estimate.measured_count) && self.lighter().is_none()
    }

    fn add_trend(&mut self) -> Result<(), ExperimentError> {
        let Some(rough) = self.rough().filter(|one| self.lacks_trend(one)) else { return Ok(()) };
        let count = (rough.measured_count / 4).max(self.scenario.agent_count_min());
        self.run(count, self.replicates_for(2.0 * TREND_TASK_COUNT_MIN, count.into()))
    }

    /// Runs about `task_count` tasks, with more agents if the estimate leaves room, and otherwise with more replicates.
    fn add_tasks(&mut self, task_count: f64, rough: &EstimatedCeiling) -> Result<(), ExperimentError> {
        let fewest = f64::from(REPLICATE_COUNTS[0]);
        // A part of the budget is left for the trend.
        let event_count = 0.75 * self.left_count;
        let count = (task_count / fewest / self.run_task_count(1.0))
            .min(event_count / fewest / self.run_event_count(1.0))
            .min(COUNT_RATIO_MAX * rough.agent_count)
            .min(self.heavy_count.map_or(f64::INFINITY, |count| count / 2.0))
            .min(self.scenario.ceiling.agent_count_max.into()) as u32;
        let count = if count >= 2 * rough.measured_count { count } else { rough.measured_count };
        let known =
            self.loads.iter().find(|one| one.agent_count == count).map_or(0, |one| one.runs.len() as u32);
        let affordable = known + (event_count / self.run_event_count(count.into())) as u32;
        let wanted = self.replicates_for(task_count, count.into()).max(REPLICATE_COUNTS[0]).max(2 * known);
        self.run(count, wanted.min(affordable))
    }

    fn run_task_count(&self, agent_count: f64) -> f64 {
        self.loads
            .last()
            .map_or(0.0, |load| agent_count * load.per_agent(|run| run.judged().counts.completed))
    }

    fn replicates_for(&self, task_count: f64, agent_count: f64) -> u32 {
        ((task_count / self.run_task_count(agent_count)).ceil() as u32).clamp(1, REPLICATE_COUNTS[1])
    }

    /// Runs the missing ones among the first `replicate_count` replicates with `agent_count` agents.
    fn run(&mut self, agent_count: u32, replicate_count: u32) -> Result<(), ExperimentError> {
        let known = self.loads.iter().find(|one| one.agent_count == agent_count);
        let mut runs = known.map_or_else(Vec::new, |load| load.runs.clone());
        let variant = self.variant.with_agents(agent_count);
        if runs.is_empty()
            && let Some(done) = variant.run_judged(&Effort::of_replicates(0..replicate_count))?
        {
            self.left_count -= done.events_per_run() * f64::from(replicate_count);
            self.add(Load { agent_count, runs: done.runs });
            return Ok(());
        }
        let horizon = Some(horizon_of(&self.scenario, &runs));
        let effort = Effort { horizon, ..Effort::of_replicates(runs.len() as u32..replicate_count) };
        if !effort.replicates.is_empty()
            && let Some(done) = variant.run(&effort)?
        {
            self.left_count -= done.event_count() as f64;
            runs.extend(done.runs);
            self.add(Load { agent_count, runs });
        }
        Ok(())
    }

    /// Keeps runs in which the work succeeds, and hardly waits.
    fn add(&mut self, load: Load) {
        let judgement = judge(self.sample(&load));
        let is_light = judgement.most_utilized.as_ref().is_none_or(|queue| {
            let allowed = allowed_utilization(&self.scenario, &queue.resource);
            queue.resource.utilization < CONGESTED_RATIO.min(EXCESS_FACTOR_MAX * allowed)
        });
        if !is_light {
            self.heavy_count = self.heavy_count.into_iter().chain([load.agent_count.into()]).reduce(f64::min);
        } else if judgement.violations.is_empty() && judgement.doubt.is_none() {
            self.loads.retain(|known| known.agent_count != load.agent_count);
            self.loads.insert(self.loads.partition_point(|known| known.agent_count < load.agent_count), load);
        }
    }

    /// The load that shows the trend of the demands at the heaviest. If the budget leaves that with few tasks, a tenth suffices.
    fn lighter(&self) -> Option<&Load> {
        let heaviest = self.loads.last()?;
        let enough = TREND_TASK_COUNT_MIN.min(heaviest.task_count() / 10.0);
        self.loads
            .iter()
            .rfind(|one| 2 * one.agent_count <= heaviest.agent_count && one.task_count() >= enough)
    }

    fn sample<'s>(&'s self, load: &'s Load) -> Sample<'s> {
        Sample {
            scenario: &self.scenario,
            topology: self.variant.cell().topology,
            agent_count: load.agent_count,
            runs: &load.runs,
            solo_throughput_hz: None,
        }
    }
}

/// Posts go to more agents, polls adapt to the load, and some keys say so themselves.
fn may_rise(original: &Variant<'_>, scenario: &Scenario) -> bool {
    let topology = original.cell().topology;
    let parameters =
        original.loaded().map(|loaded| loaded.file.keys().parameters(topology)).unwrap_or_default();
    scenario.cascades().has_growing_posts()
        || scenario.topologies[topology].coordination.is_asked_by_idle_agents()
        || parameters.iter().any(|one| one.path.split('.').any(|key| RISING_KEYS.contains(&key)))
}

impl Load {
    fn task_count(&self) -> f64 {
        self.runs.iter().map(|run| run.judged().counts.completed).sum::<u64>() as f64
    }

    /// The mean of a count in one run, for each agent.
    fn per_agent(&self, count: impl Fn(&RunResult) -> u64) -> f64 {
        self.runs.iter().map(count).sum::<u64>() as f64 / self.runs.len() as f64 / f64::from(self.agent_count)
    }
}
