//! Glance: a run of a few latencies, which is enough to see on which side of a limit on busy shares a large swarm is.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_scenario::Model;

use super::super::RunResult;
use super::evaluations::{Evaluation, Evaluations, Halt};
use super::length::{LONG_EVENT_COUNT, Length, has_constant_work, is_followed, is_held_up};

/// The warm-up and the window of a glance, in latencies.
const LATENCY_COUNTS: (f64, f64) = (2.0, 1.0);

/// The share of the load of a longer run that a glance at the same value must show.
const LOAD_RATIO_MIN: f64 = 0.6;

/// An open swarm still fills during a glance: up to this growth of its backlog is no sign of overload.
const GROWTH_RATIO_MAX: f64 = 0.3;

impl Evaluations<'_> {
    /// A glance at a value, if that is enough to see on which side of the limits it is, and much shorter than a run.
    pub(super) fn glance(&mut self, value: f64) -> Result<Option<&RunResult>, Halt> {
        if self.glanced(value).is_none() {
            let (scenario, agent_count) = self.variable.at(value).ok_or(Halt::OutOfRange)?;
            let Some(length) = self.length_of_glance(&scenario, value, agent_count) else { return Ok(None) };
            if !self.are_glances_valid(length)? {
                return Ok(None);
            }
            let mut glance = Evaluation::new(value, agent_count, length);
            glance.runs = self.further_runs(&scenario, &glance, 1)?;
            let summary = &mut glance.runs[0].summary;
            if is_held_up(summary) {
                self.are_glances_valid = Some(false);
                return Ok(None);
            }
            let is_open = scenario.workload.arrivals.rate_hz(agent_count).is_some();
            summary.is_growing &=
                !is_open || summary.figures.value(MetricKey::BacklogGrowth) > Some(GROWTH_RATIO_MAX);
            self.glances.push(glance);
        }
        Ok(self.glanced(value))
    }

    /// The glance at a value, if one was taken.
    pub(super) fn glanced(&self, value: f64) -> Option<&RunResult> {
        self.glances.iter().find(|one| one.value == value)?.runs.first()
    }

    /// `None` if a glance would not be much shorter than a run, or would not show the same.
    fn length_of_glance(&self, scenario: &Model, value: f64, agent_count: u32) -> Option<Length> {
        let whole =
            scenario.horizon.duration.filter(|_| self.chooses_lengths && has_constant_work(scenario))?;
        let followed = self.done.iter().map(Evaluation::first).filter(|run| is_followed(run));
        let latency_s =
            followed.filter_map(|run| run.figures.value(MetricKey::TaskLatencyMean)).reduce(f64::min)?;
        let (before, within) = LATENCY_COUNTS;
        let glance = Length::of_window(before * latency_s, within * latency_s, 0.0, whole.as_s());
        let share = self.length(scenario, value, agent_count).share;
        let is_long = share * self.volume(value, agent_count)?.event_count >= LONG_EVENT_COUNT;
        (is_long && latency_s > 0.0 && glance.share <= share / 2.0).then_some(glance)
    }

    /// Whether a glance at the largest swarm that was run shows about all its loads. It does not where a load builds up
    /// slowly: clients begin with a long pause, or histories grow.
    fn are_glances_valid(&mut self, length: Length) -> Result<bool, Halt> {
        if let Some(are_valid) = self.are_glances_valid {
            return Ok(are_valid);
        }
        let Some(largest) = self.done.iter().max_by_key(|one| one.agent_count) else { return Ok(false) };
        let (loads, value) = (limiting_loads(&largest.runs[0]), largest.value);
        let (scenario, agent_count) = self.variable.at(value).ok_or(Halt::OutOfRange)?;
        let runs = self.further_runs(&scenario, &Evaluation::new(value, agent_count, length), 1)?;
        let glanced = limiting_loads(&runs[0]);
        let is_shown = |load: &ResourceLoad| {
            glanced.iter().any(|other| {
                other.sort() == load.sort() && other.busy_ratio >= LOAD_RATIO_MIN * load.busy_ratio
            })
        };
        let are_valid = !loads.is_empty() && loads.iter().all(is_shown);
        Ok(*self.are_glances_valid.insert(are_valid))
    }
}

/// The loads of a run that limit the size of the swarm.
fn limiting_loads(run: &RunResult) -> Vec<ResourceLoad> {
    run.summary.figures.resources().iter().filter(|load| load.is_limit()).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::super::samples::{PLAINLY, hubs};
    use super::super::variable::Size;
    use super::*;

    /// Whether glances were taken at two sizes, and the largest swarm that is tried, after a run of 100 agents.
    fn seen(overrides: &[&str]) -> ([Option<u64>; 2], f64) {
        let scenario = hubs(overrides);
        let variable = Size::of(&scenario);
        let mut evaluations = Evaluations::new(&variable, 0, &PLAINLY, 100_000_000);
        evaluations.chooses_lengths = true;
        assert!(evaluations.runs(100.0, 1).is_ok(), "a small run fits into the budget");
        let largest = evaluations.within_run_budget(100_000.0);
        let glance = |value| {
            let run = evaluations.glance(value).unwrap_or_else(|halt| panic!("{halt:?}"));
            run.map(|run| run.summary.counts.events)
        };
        ([1_000.0, 30_000.0].map(glance), largest)
    }

    #[test]
    fn a_glance_at_a_large_swarm_takes_a_small_part_of_a_run() {
        let ([small, large], _) = seen(&["topology.near.coordination.hub.cores=1000"]);
        assert_eq!(small, None, "a whole run takes no longer");
        assert!(large.is_some_and(|events| (50_000..1_000_000).contains(&events)), "{large:?}");
    }

    #[test]
    fn no_glance_is_taken_where_the_load_comes_later() {
        let overrides = [
            "topology.near.coordination.hub.cores=1000",
            "duration=3600 s",
            "workload.arrivals.closed.think=50 s",
        ];
        assert_eq!(seen(&overrides).0, [None, None]);
    }

    #[test]
    fn no_swarm_is_tried_whose_run_would_exceed_its_budget() {
        let cores = "topology.near.coordination.hub.cores=1000";
        let [few, many] =
            ["budget.events=1000000", "budget.events=2000000"].map(|events| seen(&[cores, events]).1);
        assert!((5_000.0..50_000.0).contains(&few) && (many / few - 2.0).abs() < 1e-9, "{few} and {many}");
    }
}
