//! Property tests: invariants that must hold for every knowledge model and learning strategy.

use ceiling_core::metrics::MetricKey::*;
use ceiling_core::metrics::{Manner, MetricKey, RunStatus, RunSummary};
use ceiling_experiment::run::Execution;
use ceiling_fuzz::parts::{
    broadcast, duration_or_none, gossip, hub_memory, knowledge, outcome_routing, problems, shared_store,
};
use ceiling_testing::two_forms;
use proptest::prelude::*;

use super::{Arrivals, WARM_UP_S, WINDOW_S, arrivals, config_of_form, metric_value};
use crate::sweep::{PLAINLY, Sweep, load};

/// A scenario in which agents learn.
#[derive(Clone, Debug)]
pub(super) struct Learned {
    seed: u64,
    agent_count: u32,
    arrivals: Arrivals,
    message_us: u32,
    loss: f64,
    jitter: String,
    problems: String,
    knowledge: String,
    planes: String,
}

impl Learned {
    fn text(&self) -> String {
        let Learned { seed, agent_count, message_us, loss, jitter, problems, knowledge, planes, .. } = self;
        let arrivals = match &self.arrivals {
            closed @ Arrivals::Closed { .. } => closed.text(1),
            // Here `load` applies to the agents, whose tasks take 1 s on average.
            Arrivals::Open { load, cv } => {
                format!("gamma = {{ rate_per_agent = \"{:.4} /s\", cv = {cv:.2} }}", load / 2.0)
            }
        };
        format!(
            "agents = [{agent_count}]\nseed = {seed}\nreplicates = 1\nbudget.events = 20_000_000\n\
             duration = \"{} s\"\nwarm_up = \"{WARM_UP_S} s\"\n\
             agent = {{ send = \"{message_us} us\", handle = \"{message_us} us\" }}\n\
             workload.arrivals.{arrivals}\nworkload.task.solve = {{ exponential = {{ mean = \"1 s\" }} }}\n\
             workload.tokens = {{ input = 1000, output = 100 }}\n\
             workload.problems = {{ {problems} }}\nknowledge = {{ {knowledge} }}\n\
             [[topology]]\nname = \"drawn\"\n\
             transport = {{ loss = {loss:.3}, jitter = {jitter}, retry.timeout = \"50 ms\" }}\n{planes}\n",
            WARM_UP_S + WINDOW_S
        )
    }

    /// Runs the scenario's single replicate, with the decision log enabled.
    pub(super) fn run(&self) -> RunSummary {
        let loaded = load(&self.text(), &[]).unwrap_or_else(|report| panic!("{report}"));
        let sweep = Sweep::of(loaded, &Execution { logs_decisions: true, ..PLAINLY });
        sweep.summaries().next().expect("there is one run").clone()
    }
}

fn planes() -> impl Strategy<Value = String> {
    let hub = prop::sample::select(
        &[
            "cores = 1, result = \"2 ms\"",
            "cores = 2, dispatch = \"separate\", instruction = \"5 ms\"",
            "cores = 1, discipline = \"processor_sharing\", result = \"5 ms\"",
            "cores = 1, result = \"0 s\", handle = \"0 s\", send = \"0 s\"",
        ][..],
    );
    let hub = hub.prop_map(|hub| format!("coordination.hub = {{ {hub} }}\n"));
    let independent = Just(String::from("coordination.independent = {}\n"));
    let table = |name: &'static str| move |keys| format!("[topology.learning.{name}]\n{keys}");
    let memory = hub_memory().prop_map(table("hub_memory"));
    let routing = || outcome_routing().prop_map(table("outcome_routing"));
    let others = prop_oneof![
        2 => shared_store().prop_map(table("shared_store")),
        2 => gossip().prop_map(table("gossip")),
        1 => broadcast().prop_map(table("broadcast")),
    ];
    prop_oneof![
        4 => (prop_oneof![hub.clone(), independent.clone()], others).prop_map(|(one, other)| one + &other),
        1 => independent.clone(),
        2 => (hub.clone(), memory).prop_map(|(hub, memory)| hub + &memory),
        4 => (prop_oneof![hub, independent], routing()).prop_map(|(one, other)| one + &other),
    ]
}

prop_compose! {
    pub(super) fn learned()(
        seed in 1..1_000_u64,
        agent_count in 1..25_u32,
        arrivals in arrivals(),
        message_us in prop_oneof![Just(0_u32), 1..500_u32],
        loss in prop_oneof![3 => Just(0.0), 1 => 0.0..0.4_f64],
        jitter in duration_or_none(5),
        problems in problems().prop_map(|problems| problems.keys + ", " + &problems.keys_of_interests),
        knowledge in knowledge(),
        planes in planes(),
    ) -> Learned {
        Learned { seed, agent_count, arrivals, message_us, loss, jitter, problems, knowledge, planes }
    }
}

/// Returns the value of a metric, or zero if the run has none.
fn count(summary: &RunSummary, metric: MetricKey) -> f64 {
    summary.figures.value(metric).unwrap_or(0.0)
}

/// Returns how each step in the measurement window was executed: solved from scratch or by reuse.
fn executions(summary: &RunSummary) -> impl Iterator<Item = Manner> {
    let is_measured = |at_s: f64| (WARM_UP_S..WARM_UP_S + WINDOW_S).contains(&at_s);
    let measured = summary.decisions.iter().filter(move |record| is_measured(record.decided_at.as_s()));
    measured.map(|record| record.manner)
}

/// A metric that counts a subset of events never exceeds the metric for the whole set.
#[test]
fn knowledge_metrics_are_consistent_with_each_other() {
    two_forms!();
    proptest!(config_of_form(), |(learned in learned())| {
        let summary = learned.run();
        prop_assume!(summary.status != RunStatus::Unstable && count(&summary, Throughput) > 0.0);
        let of = |metric| count(&summary, metric);
        let redundant = of(RedundantByItself) + of(RedundantByOthers) + of(RedundantAfterFailedReuse);
        prop_assert!((redundant - of(RedundantSolves)).abs() < 1e-9);
        prop_assert!(of(RedundantSolves) + of(ConcurrentDuplicates) <= of(Solves) + 1e-9);
        prop_assert!(of(RedundantAfterFailedReuse) <= of(FailedReuse) + 1e-9);
        prop_assert!(of(FailedReuse) <= of(Solves) + 1e-9);
        prop_assert!(of(WrongSpread) <= of(WrongAnswers) + 1e-9);
        prop_assert!(of(WrongSpread) <= of(Reuse) + 1e-9);
        for ratio in [Reuse, WrongAnswers, WrongSpread, Coverage] {
            prop_assert!((0.0..=1.0).contains(&of(ratio)), "{}: {}", ratio.name(), of(ratio));
        }
        prop_assert!(of(PathsRealised) <= of(PathsPotential));
        let delays = [PropagationP50, PropagationP90, PropagationP99].map(of);
        prop_assert!(delays.is_sorted(), "{:?}", delays);
        let spread = summary.spread.as_ref().expect("tasks have problems");
        prop_assert!(spread.reached_ratios.is_sorted());
        prop_assert!(spread.reached_ratios.iter().all(|reached| *reached <= of(Coverage) + 1e-9));
        prop_assert!(spread.paths.is_sorted_by_key(|paths| (paths.tasks_per_agent, paths.realised)));
    });
}

/// Every logged step was either solved from scratch or reused, and the metrics match the counts in the log.
#[test]
fn solve_and_reuse_metrics_match_the_decision_log() {
    two_forms!();
    proptest!(config_of_form(), |(learned in learned())| {
        let summary = learned.run();
        prop_assume!(summary.status != RunStatus::Unstable && count(&summary, Throughput) > 0.0);
        let all = executions(&summary).count() as f64;
        prop_assume!(all > 0.0);
        let number = |manner: Manner| executions(&summary).filter(|logged| *logged == manner).count() as f64;
        let completed = (count(&summary, Throughput) * WINDOW_S).round();
        let solves = number(Manner::Solved) + number(Manner::SolvedAfterReuse);
        prop_assert!((metric_value(&summary, Reuse) - number(Manner::Reused) / all).abs() < 1e-9);
        prop_assert!((metric_value(&summary, Reuse) - (1.0 - solves / all)).abs() < 1e-9);
        prop_assert!((metric_value(&summary, Solves) - solves / completed).abs() < 1e-9);
        prop_assert!((metric_value(&summary, FailedReuse) - number(Manner::SolvedAfterReuse) / completed).abs() < 1e-9);
    });
}

/// Counts and latency components must add up despite parallel queries, replies, copies and lost messages.
#[test]
fn conservation_checks_hold_with_learning() {
    two_forms!();
    proptest!(config_of_form(), |(learned in learned())| {
        let summary = learned.run();
        let counts = summary.counts;
        prop_assert_eq!(counts.released, counts.completed + counts.lost + counts.in_progress);
        prop_assert_eq!(counts.sent, counts.delivered + counts.dropped + counts.in_flight);
        prop_assume!(summary.status == RunStatus::Complete && summary.figures.value(TaskLatencyMean).is_some());
        let latency_s = metric_value(&summary, TaskLatencyMean);
        let components_s: f64 = MetricKey::PARTS.iter().map(|component| metric_value(&summary, *component)).sum();
        prop_assert!((components_s - latency_s).abs() <= 1e-9 + 1e-9 * latency_s, "{} is not {}", components_s, latency_s);
    });
}
