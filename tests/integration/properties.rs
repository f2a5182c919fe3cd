//! Property tests: invariants that must hold for randomly generated scenarios.
//!
//! The seed is fixed, so a failure reproduces on every machine.

mod fuzzer;
mod laws;
mod learning;
mod metamorphic;
mod names;
mod schema_coverage;

use ceiling_core::metrics::MetricKey::*;
use ceiling_core::metrics::{MetricKey, RunStatus, RunSummary};
use ceiling_fuzz::parts::{Hub, duration_or_none, hub};
use ceiling_testing::{sized, two_forms};
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use crate::sweep::Sweep;

fn fixed_seed_config() -> Config {
    Config { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::with_cases(48) }
}

fn config_of_form() -> Config {
    Config { cases: sized(12, 48), ..fixed_seed_config() }
}

/// A scenario with one hub.
#[derive(Clone, Debug)]
struct Drawn {
    seed: u64,
    agent_count: u32,
    arrivals: Arrivals,
    solve: String,
    /// The CPU time to send a message, and also to handle one.
    message_us: u32,
    step_cpu_ms: u32,
    extras: &'static str,
    loss: f64,
    jitter: String,
    hub: Hub,
}

#[derive(Clone, Debug)]
enum Arrivals {
    Closed {
        think: String,
        clients_per_agent: u32,
    },
    /// `load` is the offered load per hub core, and `cv` is the coefficient of variation of the interarrival times.
    Open {
        load: f64,
        cv: f64,
    },
}

const WARM_UP_S: f64 = 30.0;
const WINDOW_S: f64 = 120.0;
const RESULT_MS: u32 = 40;
const INSTRUCTION_MS: u32 = 10;

impl Arrivals {
    fn text(&self, cores: u32) -> String {
        match self {
            Arrivals::Closed { think, clients_per_agent } => {
                format!("closed = {{ think = {think}, clients_per_agent = {clients_per_agent} }}")
            }
            Arrivals::Open { load, cv } => {
                let rate_hz = load * f64::from(cores) / (f64::from(RESULT_MS) / 1e3);
                format!("gamma = {{ rate = \"{rate_hz:.4} /s\", cv = {cv:.2} }}")
            }
        }
    }
}

impl Drawn {
    fn text(&self) -> String {
        let Drawn { seed, agent_count, solve, message_us, step_cpu_ms, extras, loss, jitter, .. } = self;
        let (arrivals, hub) = (self.arrivals.text(self.hub.cores), self.hub.text());
        let duration_s = WARM_UP_S + WINDOW_S;
        format!(
            "agents = [{agent_count}]\nseed = {seed}\nreplicates = 1\n\
             duration = \"{duration_s} s\"\nwarm_up = \"{WARM_UP_S} s\"\nbudget.events = 3_000_000\n\
             agent = {{ send = \"{message_us} us\", handle = \"{message_us} us\", step_cpu = \"{step_cpu_ms} ms\" }}\n\
             workload.arrivals.{arrivals}\nworkload.task.solve = {solve}\n{extras}\n\
             [[topology]]\nname = \"drawn\"\n\
             transport = {{ loss = {loss:.3}, jitter = {jitter}, retry.timeout = \"50 ms\" }}\n\
             [topology.coordination.hub]\n{hub}"
        )
    }

    /// Runs the scenario's single replicate.
    fn run(&self, overrides: &[&str]) -> RunSummary {
        let sweep = Sweep::of_text(&self.text(), overrides);
        sweep.summaries().next().expect("there is one run").clone()
    }

    fn client_count(&self) -> f64 {
        match self.arrivals {
            Arrivals::Closed { clients_per_agent, .. } => f64::from(self.agent_count * clients_per_agent),
            Arrivals::Open { .. } => 0.0,
        }
    }
}

fn arrivals() -> impl Strategy<Value = Arrivals> {
    prop_oneof![
        (duration_or_none(500), 1..4_u32)
            .prop_map(|(think, clients_per_agent)| Arrivals::Closed { think, clients_per_agent }),
        (0.1..1.6_f64, 0.3..4.0_f64).prop_map(|(load, cv)| Arrivals::Open { load, cv }),
    ]
}

const EXTRAS: [&str; 4] = [
    "",
    "agent_class = [{ share = 1, speed = 0.5 }, { share = 1, speed = 2 }]",
    "workload.correlation.round = 0.6",
    "workload.correlation.epoch = { length = \"10 s\", cv = 0.5 }",
];

prop_compose! {
    fn drawn()(
        seed in 1..1_000_u64,
        agent_count in 1..80_u32,
        arrivals in arrivals(),
        solve in duration_or_none(1_000),
        message_us in prop_oneof![Just(0_u32), 1..3_000_u32],
        step_cpu_ms in prop_oneof![Just(0_u32), 1..100_u32],
        extras in prop::sample::select(&EXTRAS[..]),
        loss in prop_oneof![3 => Just(0.0), 1 => 0.0..0.5_f64],
        jitter in duration_or_none(5),
        hub in hub(RESULT_MS, INSTRUCTION_MS),
    ) -> Drawn {
        Drawn { seed, agent_count, arrivals, solve, message_us, step_cpu_ms, extras, loss, jitter, hub }
    }
}

/// Generates closed-loop clients and a hub with a constant service demand per task.
fn plain_closed() -> impl Strategy<Value = Drawn> {
    (drawn(), duration_or_none(500)).prop_map(|(drawn, think)| Drawn {
        arrivals: Arrivals::Closed { think, clients_per_agent: 1 },
        message_us: 0,
        hub: Hub {
            result: format!("\"{RESULT_MS} ms\""),
            serial: None,
            instruction: format!("\"{INSTRUCTION_MS} ms\""),
            queue_capacity: None,
            has_heartbeats: false,
            ..drawn.hub
        },
        ..drawn
    })
}

/// The hub's service demand per task in `plain_closed`.
const DEMAND_S: f64 = (RESULT_MS + INSTRUCTION_MS) as f64 / 1e3;

/// Generates open arrivals and a FIFO hub with no overhead for messages, instructions or heartbeats.
fn plain_open() -> impl Strategy<Value = Drawn> {
    (drawn(), 0.3..1.2_f64, 0.3..3.0_f64).prop_map(|(drawn, load, cv)| Drawn {
        agent_count: 400,
        arrivals: Arrivals::Open { load, cv },
        message_us: 0,
        step_cpu_ms: 0,
        loss: 0.0,
        extras: "",
        hub: Hub {
            dispatch: "with_result",
            discipline: "fifo",
            serial: None,
            instruction: String::from("\"0 s\""),
            queue_capacity: None,
            has_heartbeats: false,
            ..drawn.hub
        },
        ..drawn
    })
}

fn metric_value(summary: &RunSummary, metric: MetricKey) -> f64 {
    summary.figures.value(metric).unwrap_or_else(|| panic!("the run has no value for {}", metric.name()))
}

/// A run only produces a summary if its conservation checks pass, so this also covers the sum of the latency
/// components and Little's law at every station.
#[test]
fn work_and_messages_are_conserved() {
    two_forms!();
    proptest!(config_of_form(), |(drawn in drawn())| {
        let counts = drawn.run(&[]).counts;
        prop_assert_eq!(counts.released, counts.completed + counts.lost + counts.in_progress);
        prop_assert_eq!(counts.sent, counts.delivered + counts.dropped + counts.in_flight);
    });
}

#[test]
fn the_mean_latency_components_add_up_to_the_mean_latency() {
    two_forms!();
    proptest!(config_of_form(), |(drawn in drawn())| {
        let summary = drawn.run(&[]);
        // An unfinished task contributes its latency so far, but not its components, so only complete runs qualify.
        prop_assume!(summary.status == RunStatus::Complete && summary.figures.value(TaskLatencyMean).is_some());
        let latency_s = metric_value(&summary, TaskLatencyMean);
        let components_s: f64 = MetricKey::PARTS.iter().map(|component| metric_value(&summary, *component)).sum();
        prop_assert!((components_s - latency_s).abs() <= 1e-9 + 1e-9 * latency_s, "{} is not {}", components_s, latency_s);
        let outside_s = metric_value(&summary, DecideMean) + metric_value(&summary, WaitForAgentMean);
        let coordination_s = metric_value(&summary, CoordinationLatencyMean);
        prop_assert!((latency_s - outside_s - coordination_s).abs() <= 1e-9 + 1e-9 * latency_s);
    });
}

#[test]
fn utilizations_are_between_0_and_1_and_quantiles_are_sorted() {
    two_forms!();
    proptest!(config_of_form(), |(drawn in drawn())| {
        let summary = drawn.run(&[]);
        prop_assume!(summary.status != RunStatus::Unstable && summary.figures.value(TaskLatencyMean).is_some());
        for utilization in [HubCpu, HottestStation, AgentsBusy] {
            prop_assert!((0.0..=1.0).contains(&metric_value(&summary, utilization)), "{}", utilization.name());
        }
        let quantiles = [TaskLatencyP50, TaskLatencyP90, TaskLatencyP99, TaskLatencyMax];
        let quantiles = quantiles.map(|metric| metric_value(&summary, metric));
        prop_assert!(quantiles.is_sorted(), "{:?}", quantiles);
        prop_assert!(metric_value(&summary, TaskLatencyMean) <= quantiles[3]);
        prop_assert!(metric_value(&summary, HottestStation) >= metric_value(&summary, HubCpu));
    });
}

/// In a FIFO queue with the same arrivals and demands, an additional core never increases any wait (Kiefer and
/// Wolfowitz 1955).
#[test]
fn one_more_core_never_lengthens_a_wait() {
    two_forms!();
    proptest!(config_of_form(), |(drawn in plain_open())| {
        let submit = format!("topology.coordination.hub.submit={}", drawn.hub.result);
        let wait_s = |cores: u32| {
            let cores = format!("topology.coordination.hub.cores={cores}");
            let overrides = [&submit, "topology.coordination.hub.result=0 s", &cores, "drain=1000 s"];
            metric_value(&drawn.run(&overrides), HubWaitMean)
        };
        prop_assert!(wait_s(drawn.hub.cores + 1) <= wait_s(drawn.hub.cores) + 1e-12);
    });
}

#[test]
fn an_overloaded_hub_never_reports_a_steady_state() {
    two_forms!();
    proptest!(config_of_form(), |(drawn in plain_open(), load in 1.5..4.0_f64)| {
        let drawn = Drawn { arrivals: Arrivals::Open { load, cv: 1.0 }, ..drawn };
        let status = drawn.run(&["drain=5 s"]).status;
        prop_assert!(status >= RunStatus::NoSteadyState, "{}", status.name());
    });
}

/// Busy time equals completions × demand, except for jobs that straddle either end of the measurement window.
#[test]
fn the_utilization_law_holds() {
    two_forms!();
    proptest!(config_of_form(), |(drawn in plain_closed())| {
        let summary = drawn.run(&[]);
        let cores = f64::from(drawn.hub.cores);
        let busy_s = metric_value(&summary, HubCpu) * cores * WINDOW_S;
        let served_s = metric_value(&summary, Throughput) * WINDOW_S * DEMAND_S;
        let cut_off_s = DEMAND_S * (drawn.client_count() + cores);
        prop_assert!((busy_s - served_s).abs() <= cut_off_s, "{} s busy, {} s served", busy_s, served_s);
    });
}

#[test]
fn throughput_is_bounded_by_both_the_hub_and_the_agents() {
    two_forms!();
    proptest!(config_of_form(), |(drawn in plain_closed())| {
        let drawn = Drawn { solve: String::from("\"800 ms\""), extras: "", ..drawn };
        let summary = drawn.run(&[]);
        let (hub_bound, agent_bound) = (f64::from(drawn.hub.cores) / DEMAND_S, drawn.client_count() / 0.8);
        let cut_off = (drawn.client_count() + f64::from(drawn.hub.cores)) / WINDOW_S;
        prop_assert!(metric_value(&summary, Throughput) <= hub_bound.min(agent_bound) + cut_off);
    });
}

/// Relates three metrics that are measured independently: jobs at the hub, throughput, and time at the hub.
#[test]
fn littles_law_holds_at_the_hub() {
    two_forms!();
    proptest!(config_of_form(), |(drawn in plain_closed())| {
        let drawn = Drawn { hub: Hub { dispatch: "with_result", ..drawn.hub }, ..drawn };
        let summary = drawn.run(&[]);
        let present = metric_value(&summary, HubLevelMean);
        let passed = metric_value(&summary, Throughput) * metric_value(&summary, HubTimeMean);
        // A job that straddles an end of the measurement window counts on only one side of the equation.
        let cut_off = 2.0 * drawn.client_count() * metric_value(&summary, TaskLatencyMax) / WINDOW_S;
        let cut_off = cut_off.min(0.1 * drawn.client_count());
        prop_assert!((present - passed).abs() <= cut_off, "{} present, {} passed", present, passed);
    });
}

/// In a closed loop, a faster hub also receives more tasks, so the theorem does not apply. It holds approximately
/// if the agents are not synchronized.
#[test]
fn one_more_core_does_not_noticeably_lengthen_the_wait_in_a_closed_loop() {
    two_forms!();
    proptest!(config_of_form(), |(drawn in plain_closed())| {
        let hub = Hub { discipline: "fifo", ..drawn.hub };
        let solve = String::from("{ exponential = { mean = \"1 s\" } }");
        let drawn = Drawn { hub, solve, ..drawn };
        let wait_s = |cores: u32| {
            metric_value(&drawn.run(&[&format!("topology.coordination.hub.cores={cores}")]), HubWaitMean)
        };
        prop_assert!(wait_s(drawn.hub.cores + 1) <= 1.05 * wait_s(drawn.hub.cores) + 1e-4);
    });
}

#[test]
fn a_lightly_loaded_hub_reaches_a_steady_state() {
    two_forms!();
    proptest!(config_of_form(), |(drawn in plain_open(), load in 0.05..0.5_f64)| {
        let drawn = Drawn { arrivals: Arrivals::Open { load, cv: 1.0 }, ..drawn };
        let status = drawn.run(&[]).status;
        prop_assert!(status == RunStatus::Complete, "{}", status.name());
    });
}
