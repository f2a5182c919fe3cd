//! Finds what makes one topology slower than another, and whether that is why it supports more agents.

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_experiment::analysis::closed_loop_latency_s;
use ceiling_experiment::run::{RunResult, judged_estimate, queue_loads};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Loaded;

use crate::answer::{Difference, Note, Slower};

/// A latency, an agent count or a throughput differs from another from this factor upward.
const FACTOR_MIN: f64 = 1.1;

/// Polling explains the wait for an agent if the gap until the next poll is at least this fraction of it.
const POLL_RATIO_MIN: f64 = 0.2;

/// The runs of a topology at one agent count.
#[derive(Clone, Copy)]
pub(super) struct Compared<'a> {
    pub(super) topology: usize,
    pub(super) runs: &'a [RunResult],
}

/// The load that an answer gives a topology, with the runs that are nearest to it.
#[derive(Clone, Copy)]
pub(super) struct SupportedLoad<'a> {
    pub(super) near: Compared<'a>,
    pub(super) agent_count: f64,
    pub(super) throughput_hz: f64,
}

impl Compared<'_> {
    fn mean(&self, metric: MetricKey) -> f64 {
        judged_estimate(self.runs, metric).map_or(0.0, |estimate| estimate.mean)
    }

    /// The latency component in which these runs exceed the `faster` ones most. Returns `None` if the latencies are close.
    pub(super) fn difference(self, faster: Compared<'_>, loaded: &Loaded) -> Option<Difference> {
        let latency = MetricKey::TaskLatencyMean;
        let added =
            MetricKey::PARTS.map(|component| (component, self.mean(component) - faster.mean(component)));
        let (component, added_s) = added.into_iter().max_by(|one, other| one.1.total_cmp(&other.1))?;
        let only = loaded.file.keys().only_difference([self.topology, faster.topology]);
        let key = only.or_else(|| self.key_of(component, loaded));
        let key = key.unwrap_or_else(|| self.table_of(component, faster, loaded).to_owned());
        (self.mean(latency) >= FACTOR_MIN * faster.mean(latency)).then_some(Difference {
            component,
            added_s,
            key,
        })
    }

    /// The key that governs a latency component, if there is a single one.
    fn key_of(self, component: MetricKey, loaded: &Loaded) -> Option<String> {
        let file = &loaded.file;
        let strategy = &file.topology[self.topology].coordination;
        let size_of = |is_own: fn(&ResourceLoad) -> bool| {
            let resources = queue_loads(self.runs).into_iter().map(|queue| queue.resource).filter(is_own);
            let fullest = resources.max_by(|one, other| one.utilization.total_cmp(&other.utilization))?;
            file.keys().size_of(self.topology, &fullest.id).map(|size| size.label)
        };
        let containing = |word: &str| {
            let labels = file.keys().parameters(self.topology).into_iter().map(|parameter| parameter.label);
            labels
                .filter(|label| label.starts_with("coordination."))
                .find_map(|label| label.find(word).map(|start| label[..start + word.len()].to_owned()))
        };
        match component {
            MetricKey::WaitForAgentMean if strategy.effects().chooses_at_random => {
                Some(format!("coordination.{}.forwards", strategy.name()))
            }
            // Work also waits while all agents sleep between their polls.
            MetricKey::WaitForAgentMean
                if self.mean(MetricKey::PollGapMean) > POLL_RATIO_MIN * self.mean(component) =>
            {
                containing("interval")
            }
            MetricKey::StationWaitMean => {
                size_of(|one| one.kind != ResourceKind::Agents && one.is_limit() && one.server().is_none())
            }
            MetricKey::ProviderMean => size_of(|one| one.server().is_some()),
            MetricKey::StationServiceMean => {
                let demands = self.runs.first()?.judged().figures.cpu().demands.iter();
                demands
                    .max_by(|one, other| one.cpu_s.total_cmp(&other.cpu_s))
                    .map(|demand| demand.key.trim_start_matches("topology.").to_owned())
            }
            MetricKey::WireMean => Some("transport.latency".to_owned()),
            MetricKey::RetryMean => Some("transport.retry".to_owned()),
            MetricKey::PollGapMean => containing("interval"),
            MetricKey::ReplicationMean => containing("replication"),
            _ => None,
        }
    }

    /// The table or the key in which the two topologies differ, and that affects a latency component.
    fn table_of(self, component: MetricKey, faster: Compared<'_>, loaded: &Loaded) -> &'static str {
        let [own, other] = [self, faster].map(|one| &loaded.file.topology[one.topology]);
        match component {
            MetricKey::WaitForAgentMean if own.assignment != other.assignment => "assignment",
            MetricKey::DecideMean if own.learning != other.learning => "learning",
            _ if own.coordination == other.coordination && own.learning != other.learning => "learning",
            _ => "coordination",
        }
    }
}

/// A note for each topology that supports more closed-loop agents than a faster one. Slower agents send less work.
pub(super) fn slower_notes(loaded: &Loaded, all: &[SupportedLoad<'_>]) -> Vec<Note> {
    let measured_s = |one: &SupportedLoad<'_>| one.near.mean(MetricKey::TaskLatencyMean);
    let latency_s = |one: &SupportedLoad<'_>| {
        let is_censored = one.near.runs.iter().any(|run| run.judged().counts.censored > 0);
        let by_law_s = closed_loop_latency_s(&loaded.scenario, one.agent_count, one.throughput_hz);
        by_law_s.filter(|_| is_censored).unwrap_or_else(|| measured_s(one))
    };
    let pace_hz = |one: &SupportedLoad<'_>| one.throughput_hz / one.agent_count;
    let of_topology = |own: &SupportedLoad<'_>| {
        let smaller = all.iter().filter(|other| own.agent_count >= FACTOR_MIN * other.agent_count);
        let faster = smaller.filter(|other| {
            pace_hz(other) >= FACTOR_MIN * pace_hz(own) && latency_s(own) >= FACTOR_MIN * latency_s(other)
        });
        let other = faster.max_by(|one, other| one.throughput_hz.total_cmp(&other.throughput_hz))?;
        let completes_more = own.throughput_hz >= FACTOR_MIN * other.throughput_hz;
        let cause = own.near.difference(other.near, loaded).map(|cause| {
            let factor = (latency_s(own) - latency_s(other)) / (measured_s(own) - measured_s(other));
            // The unfinished tasks are mostly those with a long execution.
            let factor = if cause.component == MetricKey::DecideMean { factor } else { 1.0 };
            Difference { added_s: factor * cause.added_s, ..cause }
        });
        // A design without reuse that also completes more work does not owe its agent count to being slower.
        let is_by_reuse = cause.as_ref().is_some_and(|cause| cause.component == MetricKey::DecideMean);
        let slower = Slower {
            names: [own, other].map(|one| loaded.scenario.topologies[one.near.topology].name.clone()),
            latencies_s: [own, other].map(latency_s),
            completes_more,
            cause,
        };
        (!completes_more || !is_by_reuse).then(|| Note::Slower { slower: Box::new(slower) })
    };
    let is_closed = matches!(loaded.scenario.workload.arrivals, ArrivalPlan::Closed { .. });
    all.iter().filter(|_| is_closed).filter_map(of_topology).collect()
}
