//! Probes: very short runs that show whether a large swarm is above or below a utilization limit.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::run::RunResult;
use ceiling_scenario::{CYCLE_COUNT_MIN, Scenario};

use super::arrivals::are_memoryless;
use super::evaluation::Evaluation;
use super::evaluations::{Evaluations, Halt};
use super::length::{LONG_EVENT_COUNT, Length, is_mostly_uncensored, is_throttled};
use super::steadiness::has_constant_work;

/// The window of a brief probe covers at least these many mean latencies and workflows. It is too noisy to locate a limit,
/// but can show that the limit is far away.
const BRIEF_LATENCY_COUNT: f64 = 0.25;
const BRIEF_WORKFLOW_COUNT: f64 = 1_000.0;

/// A probe is valid if it shows at least this fraction of the load of a longer run at the same value.
pub(super) const LOAD_RATIO_MIN: f64 = 0.6;

/// An open system is still filling up during a probe, so backlog growth up to this ratio does not indicate overload.
const GROWTH_RATIO_MAX: f64 = 0.3;

impl Evaluations<'_> {
    /// Probes a value. Returns `None` if a probe would be unreliable, or not much shorter than a normal run. The same
    /// applies to a brief probe, compared with a normal one.
    pub(super) fn probe(&mut self, value: f64, is_brief: bool) -> Result<Option<&RunResult>, Halt> {
        if self.probed(value).is_none() {
            let (scenario, agent_count) = self.variable.at(value).ok_or(Halt::OutOfRange)?;
            let Some((length, brief)) = self.probe_lengths(&scenario, value, agent_count) else {
                return Ok(None);
            };
            let Some(chosen) = (if is_brief { brief } else { Some(length) }) else { return Ok(None) };
            if !self.are_probes_valid(length)? {
                return Ok(None);
            }
            let mut probe = Evaluation::new(value, agent_count, chosen);
            probe.runs = self.further_runs(&scenario, &probe, 1)?;
            let summary = &mut probe.runs[0].summary;
            if is_throttled(summary) {
                self.are_probes_valid = Some(false);
                return Ok(None);
            }
            let is_open = scenario.workload.arrivals.rate_hz(agent_count).is_some();
            summary.is_growing &=
                !is_open || summary.figures.value(MetricKey::BacklogGrowth) > Some(GROWTH_RATIO_MAX);
            self.probes.push(probe);
        }
        Ok(self.probed(value))
    }

    /// Returns the earlier probe at a value, if there is one.
    pub(super) fn probed(&self, value: f64) -> Option<&RunResult> {
        self.probes.iter().find(|one| one.value == value)?.runs.first()
    }

    /// Returns the lengths of a probe and of a brief one, or `None` if a probe would be unrepresentative or not much
    /// shorter than a normal run.
    fn probe_lengths(
        &self,
        scenario: &Scenario,
        value: f64,
        agent_count: u32,
    ) -> Option<(Length, Option<Length>)> {
        // A probe ends before sessions or cascades have grown, or a long quota is used up.
        if scenario.workload.sessions.is_some() || scenario.inbox().is_some() || !self.long_quotas.is_empty()
        {
            return None;
        }
        let whole = scenario
            .length()
            .duration_min()
            .filter(|_| self.chooses_lengths && has_constant_work(scenario))?;
        let uncensored = self.done.iter().map(Evaluation::first).filter(|run| is_mostly_uncensored(run));
        let latency_s =
            uncensored.filter_map(|run| run.figures.value(MetricKey::TaskLatencyMean)).reduce(f64::min)?;
        let volume = self.volume(value, agent_count)?;
        let brief_s = (BRIEF_WORKFLOW_COUNT / volume.workflow_count * whole.as_s())
            .max(BRIEF_LATENCY_COUNT * latency_s);
        let of_window =
            |window_s| Length::of_window(CYCLE_COUNT_MIN * latency_s, window_s, 0.0, whole.as_s());
        let probe = of_window(latency_s);
        // Clients that start together arrive in waves, and a brief window could fall between two.
        let allows_brief =
            brief_s <= latency_s / 2.0 && are_memoryless(&scenario.workload.arrivals, latency_s);
        let duration_ratio = self.length(scenario, value, agent_count).duration_ratio;
        let is_long = duration_ratio * volume.event_count >= LONG_EVENT_COUNT;
        (is_long && latency_s > 0.0 && probe.duration_ratio <= duration_ratio / 2.0)
            .then(|| (probe, allows_brief.then(|| of_window(brief_s))))
    }

    /// Checks whether a probe reproduces the loads of the largest run so far. It does not if load builds up slowly, for
    /// example because clients start with a long think time or histories grow.
    fn are_probes_valid(&mut self, length: Length) -> Result<bool, Halt> {
        if let Some(are_valid) = self.are_probes_valid {
            return Ok(are_valid);
        }
        let Some(largest) = self.done.iter().max_by_key(|one| one.agent_count) else { return Ok(false) };
        let (loads, value) = (limiting_loads(&largest.runs[0]), largest.value);
        let (scenario, agent_count) = self.variable.at(value).ok_or(Halt::OutOfRange)?;
        let runs = self.further_runs(&scenario, &Evaluation::new(value, agent_count, length), 1)?;
        let probed = limiting_loads(&runs[0]);
        let is_shown = |load: &ResourceLoad| {
            probed
                .iter()
                .any(|other| other.id == load.id && other.utilization >= LOAD_RATIO_MIN * load.utilization)
        };
        let are_valid = !loads.is_empty() && loads.iter().all(is_shown);
        Ok(*self.are_probes_valid.insert(are_valid))
    }
}

/// Returns the loads of the resources that can limit the agent count.
fn limiting_loads(run: &RunResult) -> Vec<ResourceLoad> {
    run.judged().figures.loads().iter().filter(|load| load.is_limit()).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::ceiling::fixtures::{SINGLE_THREADED, hubs};
    use crate::search::ceiling::variable::Size;
    use crate::search::{Ending, FoundCeiling, find_ceiling};

    /// After a run with 100 agents, returns the event counts of probes at two agent counts, and the largest agent count
    /// within the run budget.
    fn probe_results(overrides: &[&str]) -> ([Option<u64>; 2], f64) {
        let scenario = hubs(overrides);
        let variable = Size::of(&scenario);
        let mut evaluations = Evaluations::new(&variable, 0, &SINGLE_THREADED, 100_000_000);
        evaluations.chooses_lengths = true;
        assert!(evaluations.runs(100.0, 1).is_ok(), "a small run fits into the budget");
        let largest = evaluations.within_run_budget(100_000.0);
        let probe = |value| {
            let run = evaluations.probe(value, false).unwrap_or_else(|halt| panic!("{halt:?}"));
            run.map(|run| run.summary.counts.events)
        };
        ([1_000.0, 30_000.0].map(probe), largest)
    }

    #[test]
    fn a_probe_of_a_large_swarm_is_much_cheaper_than_a_run() {
        let ([small, large], _) = probe_results(&["topology.near.coordination.hub.cores=1000"]);
        assert_eq!(small, None, "a full run is cheap enough");
        assert!(large.is_some_and(|events| (50_000..1_000_000).contains(&events)), "{large:?}");
    }

    /// Searches up to 70,000 agents on a large hub, and returns the window at that count in latencies.
    fn window_at_the_limit(think: &str, per_agent: &str) -> (FoundCeiling, f64) {
        let hub = format!(
            "topology.near.coordination.hub={{ cores = 8000, result = '195 ms', per_agent = '{per_agent}' }}"
        );
        let think = format!("workload.arrivals.closed.think={think}");
        let scenario =
            hubs(&[&hub, &think, "ceiling.agents_max=70000", "ceiling.events_max=2000000", "duration=900 s"]);
        let found = find_ceiling(&scenario, 0, &scenario.ceiling, &SINGLE_THREADED);
        let found = found.unwrap_or_else(|error| panic!("{error}"));
        let last = found.evaluations.last().filter(|one| one.value == 70_000.0).expect("the limit is tried");
        let latency_count = (last.closes_s(&scenario) - last.first().warm_up_s) / 6.273;
        (found, latency_count)
    }

    const RANDOM_THINK: &str = "{ exponential = { mean = '8 s' } }";

    #[test]
    fn a_brief_probe_confirms_a_distant_limit() {
        let (found, latency_count) = window_at_the_limit(RANDOM_THINK, "0 s");
        assert_eq!(found.ending, Ending::HoldsThroughout);
        assert!(latency_count < 0.3, "{latency_count}");
    }

    #[test]
    fn a_probe_is_not_brief_if_clients_arrive_in_waves_or_the_load_grows_faster_than_expected() {
        for (think, per_agent) in [("1.8 s", "0 s"), (RANDOM_THINK, "10 us")] {
            let (_, latency_count) = window_at_the_limit(think, per_agent);
            assert!(latency_count > 0.9, "{think}, {per_agent}: {latency_count}");
        }
    }

    #[test]
    fn probes_are_skipped_if_load_builds_up_slowly() {
        let overrides = [
            "topology.near.coordination.hub.cores=1000",
            "duration=3600 s",
            "workload.arrivals.closed.think=50 s",
        ];
        assert_eq!(probe_results(&overrides).0, [None, None]);
    }

    #[test]
    fn the_largest_agent_count_tried_scales_with_the_run_budget() {
        let cores = "topology.near.coordination.hub.cores=1000";
        let [few, many] = ["budget.events=1000000", "budget.events=2000000"]
            .map(|events| probe_results(&[cores, events]).1);
        assert!((5_000.0..50_000.0).contains(&few) && (many / few - 2.0).abs() < 1e-9, "{few} and {many}");
    }
}
