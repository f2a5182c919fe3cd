//! Studies with invented results, for testing reports.

use ceiling_answer::answer::Findings;
use ceiling_core::metrics::{
    Figures, KindTraffic, MetricKey, OutcomeSpread, PathCount, Propagation, ResourceId, ResourceKind,
    ResourceLoad, RunCounts, RunStatus, RunSummary, TimelineBin,
};
use ceiling_experiment::run::{Cell, CellResult, RunResult};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{Loaded, NoFiles};

use super::RunStudy;

/// The agent counts of every sample.
const SIZES: [u32; 3] = [10, 100, 1000];

const HEAD: &str = r#"
question = "Made up?"
replicates = 2
agents = [10, 100, 1000]
duration = "100 s"
warm_up = "20 s"
"#;
const PROBLEMS: &str = r#"
[workload.problems]
count = 1000
popularity = 1.0
families = 10
turnover = "10 %"
"#;
const HUB: &str = r#"
[[topology]]
name = "hub that forgets"
[topology.coordination.hub]
result = "325 ms"
"#;
const HUB_MEMORY: &str = r#"
[[topology]]
name = "hub that remembers"
[topology.coordination.hub]
result = "325 ms"
[topology.learning.hub_memory]
"#;
const ROUTING: &str = r#"
[[topology]]
name = "routing, dht"
[topology.coordination.independent]
[topology.learning.outcome_routing]
"#;
const INDEPENDENT: &str = r#"
[[topology]]
name = "independent"
[topology.coordination.independent]
"#;

const STEPS: &str = r#"
[[workload.workflow.step]]
name = "only"
[[topology]]
name = "hub, early"
assignment = "round_robin"
[topology.coordination.hub]
[[topology]]
name = "hub, late"
assignment = "any_idle"
[topology.coordination.hub]
[[topology]]
name = "peers"
[topology.coordination.peer]
"#;

/// A scenario with invented results for its cells.
pub(crate) struct Sample {
    loaded: Loaded,
    pub(crate) cells: Vec<CellResult>,
    findings: Findings,
}

impl Sample {
    /// Four topologies: a hub without memory, a hub with memory, outcome routing, and independent agents.
    pub(crate) fn with_problems() -> Sample {
        Sample::of(&[HEAD, PROBLEMS, HUB, HUB_MEMORY, ROUTING, INDEPENDENT].concat(), |topology, run| {
            let mut summary = summary(topology, run);
            learn(topology, run, &mut summary);
            summary
        })
    }

    /// A hub and independent agents, with tasks that have no problems.
    pub(crate) fn without_problems() -> Sample {
        Sample::of(&[HEAD, HUB, INDEPENDENT].concat(), |topology, run| summary(topology * 3, run))
    }

    /// A hub with early binding, a hub with late binding, and peers.
    pub(crate) fn with_steps() -> Sample {
        Sample::of(&[HEAD, STEPS].concat(), |topology, run| {
            let mut summary = summary(topology, run);
            // Early binding adds 5 s of waiting to each run. The rest of the wait varies between replicates.
            let wait_s = [5.0, 0.0, 7.0][topology] + 100.0 * f64::from(run.replicate);
            summary.figures.set(MetricKey::WaitForAgentMean, wait_s);
            summary
        })
    }

    /// Runs without any metric values.
    pub(crate) fn without_values() -> Sample {
        Sample::of(&[HEAD, PROBLEMS, HUB, ROUTING].concat(), |_, _| RunSummary {
            figures: Figures::default(),
            traffic: Vec::new(),
            timeline: Vec::new(),
            ..summary(0, Run { agent_count: 10, replicate: 0 })
        })
    }

    pub(crate) fn study(&self) -> RunStudy<'_> {
        RunStudy { loaded: &self.loaded, cells: &self.cells, findings: &self.findings }
    }

    fn of(text: &str, summary: impl Fn(usize, Run) -> RunSummary) -> Sample {
        let loaded = Loaded::from_sources(Sources::from_text("sample.toml", text), "sample", &mut NoFiles);
        let loaded = loaded.unwrap_or_else(|errors| panic!("{}", errors.render(false)));
        let topologies = 0..loaded.scenario.topologies.len();
        let grid = topologies.flat_map(|topology| SIZES.map(|agent_count| Cell { topology, agent_count }));
        let result = |replicate, cell: Cell| RunResult {
            replicate,
            summary: summary(cell.topology, Run { agent_count: cell.agent_count, replicate }),
            wall_ns: 1_000_000,
        };
        let cells = grid.map(|cell| CellResult::new(cell, [0, 1].map(|at| result(at, cell)).to_vec()));
        let cells: Vec<CellResult> = cells.collect();
        Sample { findings: Findings::of_cells(&loaded, &cells), cells, loaded }
    }
}

/// Identifies one run of a topology.
#[derive(Clone, Copy)]
struct Run {
    agent_count: u32,
    replicate: u32,
}

impl Run {
    /// Varies `value` slightly between replicates.
    fn about(self, value: f64) -> f64 {
        value * (1.0 + 0.02 * f64::from(self.replicate))
    }

    fn n(self) -> f64 {
        f64::from(self.agent_count)
    }
}

/// The results common to all samples. Topologies 0 and 1 have a hub, 2 uses routing, and 3 sends no messages.
fn summary(topology: usize, run: Run) -> RunSummary {
    let mut figures = Figures::default();
    let utilization = [0.9, 0.9, 0.004, 0.0][topology] * run.n() / 1000.0;
    let latency_s = [9.0, 4.5, 4.0, 10.0][topology];
    for (metric, value) in [
        (MetricKey::Throughput, run.n() / latency_s),
        (MetricKey::TaskLatencyMean, latency_s),
        (MetricKey::TaskLatencyP50, latency_s * 0.7),
        (MetricKey::TaskLatencyP99, latency_s * 5.0),
        (MetricKey::CoordinationLatencyP99, 0.2),
        (MetricKey::DecideMean, latency_s * 0.9),
        (MetricKey::StationServiceMean, latency_s * 0.1),
        (MetricKey::HottestStation, utilization),
        (MetricKey::CoordinationCpu, [0.04, 0.04, 0.004, 0.0][topology]),
        (MetricKey::Links, [run.n(), run.n(), run.n() * run.n() / 4.0, 0.0][topology]),
        (MetricKey::Messages, [2.0, 2.0, 40.0, 0.0][topology]),
        (MetricKey::InboxBusyMax, [2e-5, 2e-5, 4e-6 * run.n(), 0.0][topology]),
        (MetricKey::InboxBusyP99, [2e-5, 2e-5, 1e-4, 0.0][topology]),
        (MetricKey::InboxBusyP50, [1e-5, 1e-5, 2e-5, 0.0][topology]),
    ] {
        figures.set(metric, run.about(value));
    }
    figures.set(MetricKey::HubCpu, (topology < 2).then_some(utilization));
    let hub =
        ResourceLoad::new(ResourceKind::Coordinator, ResourceId::Coordinator("hub".to_owned()), utilization);
    figures.set_loads(vec![hub]);
    let amounts = |kinds: &[(&'static str, f64)]| {
        let traffic = |(kind, count): &(&'static str, f64)| KindTraffic {
            kind,
            messages_per_task: Some(*count),
            bytes_per_task: Some(count * 512.0),
            cpu_s_per_task: Some(count * 1e-4),
        };
        kinds.iter().map(traffic).collect::<Vec<KindTraffic>>()
    };
    let traffic = match topology {
        0 | 1 => amounts(&[("submit", 0.0), ("result", 1.0), ("instruction", 1.0), ("heartbeat", 0.0)]),
        2 => amounts(&[("step", 0.0), ("publish", 4.0), ("push", 8.0), ("join", 0.0), ("index_update", 0.5)]),
        _ => amounts(&[("step", 0.0)]),
    };
    let bin = |index: u32| TimelineBin {
        at_s: f64::from(index) * 10.0 + 5.0,
        hub_cpu_ratio: (topology < 2).then_some(utilization),
        hub_queue_count: (topology < 2).then_some(3.0),
        in_progress_count: run.about(run.n()),
        agents_busy_ratio: Some(run.about(0.9)),
        throughput_hz: run.about(run.n() / latency_s),
    };
    let is_largest = run.agent_count == SIZES[2];
    RunSummary {
        status: RunStatus::Complete,
        is_growing: false,
        figures,
        traffic,
        hottest_station: "hub".to_owned(),
        counts: RunCounts { released: 1, ..RunCounts::default() },
        warm_up_s: 20.0,
        digest: 7,
        spread: None,
        decisions: Vec::new(),
        timeline: if is_largest { (0..10).map(bin).collect() } else { Vec::new() },
        groups: Vec::new(),
        without_events: None,
    }
}

/// Adds the learning metrics. Only topologies 1 and 2 share outcomes.
fn learn(topology: usize, run: Run, summary: &mut RunSummary) {
    let is_sharing = topology == 1 || topology == 2;
    let pairs = run.n() * (run.n() - 1.0) / 2.0;
    for (metric, value) in [
        (MetricKey::RedundantSolves, if is_sharing { 0.002 } else { 0.6 }),
        (MetricKey::ConcurrentDuplicates, 0.001),
        (MetricKey::Reuse, if is_sharing { 0.98 } else { 0.2 }),
        (MetricKey::PathsPotential, if is_sharing { pairs } else { 0.0 }),
        (MetricKey::PathsRealised, if is_sharing { pairs / 2.0 } else { 0.0 }),
        (MetricKey::PathsInWindow, if is_sharing { pairs / 4.0 } else { 0.0 }),
        (MetricKey::PathsRealisedError, 0.0),
    ] {
        summary.figures.set(metric, value);
    }
    summary.figures.set(MetricKey::Coverage, [None, Some(0.4), Some(0.6), None][topology]);
    let steps: &[(f64, f64)] = match topology {
        1 => &[(10.0, 0.1), (100.0, 0.4)],
        2 => &[(0.1, 0.3), (1.0, 0.6)],
        _ => &[],
    };
    let reached = |bound_s: &f64| {
        steps.iter().rev().find(|(after_s, _)| after_s <= bound_s).map_or(0.0, |(_, ratio)| *ratio)
    };
    // The hub with memory is slow: at the largest agent count, it completes less than one task per agent.
    let tasks_max = match (topology, run.agent_count) {
        (1, 1000) => 0,
        (1, 100) => 2,
        _ => 8,
    };
    let counts = [1, 2, 4, 8].into_iter().take_while(|tasks| *tasks <= tasks_max);
    let realised = |tasks: u64| if is_sharing { tasks * u64::from(run.agent_count) } else { 0 };
    summary.spread = Some(OutcomeSpread {
        reached_ratios: Propagation::BOUNDS_S.iter().map(reached).collect(),
        paths: counts.map(|tasks| PathCount { tasks_per_agent: tasks, realised: realised(tasks) }).collect(),
    });
}
