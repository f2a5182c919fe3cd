//! Compares the program's closed-form predictions with simulations of scenarios that go beyond the textbook case.

use ceiling_core::metrics::MetricKey::{HottestStation, Throughput};
use ceiling_experiment::analysis::{closed_form_ceiling, predict, saturation};
use ceiling_testing::two_forms;

use super::assert_agrees;
use crate::sweep::{Sweep, load};

/// Two classes of agents, with mean step durations of 1 s and 8 s.
const CLASSES: &str = r#"
question = "Do fast agents load the hub more than slow ones?"
agents = [60, 122]
replicates = 10
duration = "4000 s"
warm_up = "100 s"
agent = { send = "0 s", handle = "0 s" }
agent_class = [{ share = 1, speed = 8 }, { share = 1, speed = 1 }]
workload.task.solve = { exponential = { mean = "8 s" } }
ceiling = { limits = ["hub CPU <= 80 %"], agents_max = 5000 }
[[topology]]
name = "hub"
coordination.hub = { cores = 4, result = { exponential = { mean = "50 ms" } } }
transport.latency = "0 s"
"#;

/// Epochs of 200 s in which all steps are slower or faster together.
const EPOCHS: &str = r#"
question = "Do slow and fast epochs change the ceiling?"
agents = [50]
replicates = 12
duration = "40000 s"
warm_up = "200 s"
agent = { send = "0 s", handle = "0 s" }
workload.task.solve = { exponential = { mean = "5 s" } }
workload.correlation.epoch = { length = "200 s", cv = 1 }
ceiling = { limits = ["hub CPU <= 40 %"], agents_max = 300 }
[[topology]]
name = "hub"
coordination.hub = { cores = 8, result = { exponential = { mean = "200 ms" } } }
transport.latency = "0 s"
"#;

/// The instruction travels while the client thinks, and both take about equally long.
const OVERLAP: &str = r#"
question = "How does network latency overlap with think time?"
agents = [396]
replicates = 5
duration = "800 s"
warm_up = "50 s"
agent = { send = "0 s", handle = "0 s" }
workload.task.solve = { exponential = { mean = "500 ms" } }
workload.arrivals.closed.think = { exponential = { mean = "300 ms" } }
ceiling = { limits = ["hub CPU <= 80 %"], agents_max = 3000 }
[[topology]]
name = "far"
coordination.hub = { cores = 8, result = { exponential = { mean = "20 ms" } } }
transport.latency = "300 ms"
"#;

/// A hierarchy with open arrivals. While no tasks are queued, its root grants one task at a time.
const TREE: &str = r#"
question = "How many tasks does a grant contain?"
agents = [107]
replicates = 10
duration = "3000 s"
warm_up = "100 s"
agent = { send = "1 ms", handle = "2 ms" }
workload.task.solve = { exponential = { mean = "3 s" } }
workload.arrivals.poisson.rate_per_agent = "0.1 /s"
ceiling = { limits = ["station utilization <= 70 %"], agents_max = 6000 }
[[topology]]
name = "tree"
[topology.coordination.hierarchy]
fan_out = 3
request = "100 ms"
[topology.coordination.hierarchy.hub]
cores = 2
submit = { exponential = { mean = "25 ms" } }
result = { exponential = { mean = "60 ms" } }
"#;

/// Returns the agent count at which the closed form reaches the scenario's limit.
fn ceiling(text: &str, overrides: &[&str]) -> Option<f64> {
    let scenario = load(text, overrides).unwrap_or_else(|report| panic!("{report}")).scenario;
    closed_form_ceiling(&scenario, &scenario.topologies[0], &scenario.ceiling)
}

/// Checks the predicted bottleneck utilization and throughput against the simulation.
fn assert_prediction_holds(text: &str, overrides: &[&str]) {
    let sweep = Sweep::of_text(text, overrides);
    let topology = &sweep.scenario.topologies[0];
    for agent_count in sweep.scenario.agents.of_cells() {
        let theory = predict(&sweep.scenario, topology, *agent_count).expect("there is a closed form");
        let claims = [(HottestStation, theory.utilisation), (Throughput, theory.throughput_hz)];
        assert_agrees(&sweep, &topology.name, *agent_count, &claims);
    }
}

#[test]
fn the_rates_of_fast_and_slow_agents_add_up() {
    two_forms!(25);
    assert!(
        ceiling(CLASSES, &[]).is_some_and(|found| (found - 121.7).abs() < 0.1),
        "{:?}",
        ceiling(CLASSES, &[])
    );
    let scenario = load(CLASSES, &[]).unwrap_or_else(|report| panic!("{report}")).scenario;
    let capacity = saturation(&scenario, &scenario.topologies[0]).expect("a hub saturates");
    assert!((capacity - 148.6).abs() < 0.05, "{capacity}");
    assert_prediction_holds(CLASSES, &[]);
}

#[test]
fn the_closed_form_averages_over_long_epochs() {
    two_forms!(25);
    assert!(
        ceiling(EPOCHS, &[]).is_some_and(|found| (found - 49.7).abs() < 0.15),
        "{:?}",
        ceiling(EPOCHS, &[])
    );
    // Shorter epochs need less simulated time.
    let short = [
        "workload.task.solve.exponential.mean=1 s",
        "workload.correlation.epoch={ length = '40 s', cv = 0.5 }",
        "topology.hub.coordination.hub.cores=2",
        "agents=[8]",
    ];
    assert_prediction_holds(EPOCHS, &short);
}

#[test]
fn the_closed_form_uses_the_mean_of_the_maximum_of_think_time_and_latency() {
    two_forms!(9);
    assert!(
        ceiling(OVERLAP, &[]).is_some_and(|found| (found - 395.4).abs() < 0.5),
        "{:?}",
        ceiling(OVERLAP, &[])
    );
    assert_prediction_holds(OVERLAP, &[]);
}

#[test]
fn an_open_hierarchy_grants_one_task_at_a_time() {
    two_forms!(9);
    assert!(ceiling(TREE, &[]).is_some_and(|found| (found - 107.2).abs() < 0.5), "{:?}", ceiling(TREE, &[]));
    assert_prediction_holds(TREE, &[]);
}

/// A basic hub with closed-loop clients.
const BASIC: &str = r#"
question = "Which settings does the closed form support?"
agents = [70]
replicates = 10
duration = "3000 s"
warm_up = "100 s"
agent = { send = "0 s", handle = "0 s" }
workload.task.solve = { exponential = { mean = "2 s" } }
ceiling = { limits = ["hub CPU <= 80 %"], agents_max = 5000 }
[[topology]]
name = "hub"
coordination.hub = { cores = 2, result = { exponential = { mean = "50 ms" } } }
transport.latency = "0 s"
"#;

#[test]
fn the_closed_form_accounts_for_optional_settings() {
    two_forms!(64);
    let hub = "topology.hub.coordination.hub";
    let cases = [
        vec![format!("{hub}.heartbeat_interval=1 s"), format!("{hub}.heartbeat=2 ms")],
        vec![format!("{hub}.result=50 ms"), "agents=[60]".to_owned()],
        vec![format!("{hub}.result=50 ms"), format!("{hub}.discipline=processor_sharing")],
        vec![
            format!("{hub}.dispatch=separate"),
            format!("{hub}.instruction=10 ms"),
            "agents=[50]".to_owned(),
        ],
        vec![format!("{hub}.per_agent=200 us"), "agents=[60]".to_owned()],
        vec![
            "topology.hub.transport={ latency = '200 ms', jitter = { exponential = { mean = '200 ms' } } }"
                .to_owned(),
        ],
        vec!["workload.correlation.epoch={ length = '20 ms', cv = 0.5 }".to_owned()],
        vec![
            "agent_class=[{ share = 1, speed = 4 }, { share = 2, speed = 1 }, { share = 2, speed = 0.5 }]"
                .to_owned(),
        ],
        vec!["agent={ send = '1 ms', handle = '2 ms', step_cpu = '20 ms' }".to_owned()],
    ];
    for case in cases {
        println!("{case:?}");
        assert_prediction_holds(BASIC, &case.iter().map(String::as_str).collect::<Vec<&str>>());
    }
}

#[test]
fn there_is_no_prediction_where_the_closed_form_does_not_apply() {
    let unsupported = [
        "topology.hub.transport.loss=1 %",
        "topology.hub.coordination.hub.queue_capacity=3",
        "topology.hub.coordination.hub.result={ hyperexponential = { mean = '50 ms', cv = 5 } }",
        "workload.arrivals.closed.clients_per_agent=2",
        "workload.correlation.round=50 %",
        "workload.correlation.epoch={ length = '4 s', cv = 1 }",
        "workload.arrivals.poisson.rate_per_agent=1 /s",
        "provider.concurrency=20",
        "workload.workflow.step=[{ name = 'one' }, { name = 'two', after = ['one'] }]",
    ];
    for case in unsupported {
        let scenario = load(BASIC, &[case]).unwrap_or_else(|report| panic!("{report}")).scenario;
        let topology = &scenario.topologies[0];
        assert_eq!(predict(&scenario, topology, 70), None, "{case}");
        assert_eq!(closed_form_ceiling(&scenario, topology, &scenario.ceiling), None, "{case}");
    }
    assert!(ceiling(BASIC, &[]).is_some());
}
