//! The workers, replicas and windows of a recording, compared with M/M/c and with the utilization law.

use std::fs;

use ceiling_core::metrics::MetricKey::{AgentsBusy, TaskLatencyMean, Throughput};
use ceiling_core::metrics::RunSummary;
use ceiling_model::workload::{OPTIONAL_COLUMNS, RECORDED_COLUMNS};
use ceiling_scenario::Loaded;
use ceiling_testing::two_forms;

use super::theory::{ClosedHub, Mmc};
use super::{Comparison, assert_agrees, assert_all_agree, assert_disagrees, assert_group_agrees};
use crate::sweep::{PLAINLY, Sweep, load};

const SCENARIO: &str = r#"
    agents = [4]
    replicates = 16
    duration = "2500 s"
    warm_up = "200 s"
    agent = { send = "0 s", handle = "0 s" }
    workload.arrivals.poisson.rate = "20 /s"
    topology = [{ name = "only", coordination.independent = {} }]
"#;

/// Every `task` holds a unit of a pool, and the agents are no limit.
const POOL: [&str; 3] =
    ["resource=[{ name = 'pool', units = 4 }]", "recording.holds.task=pool", "recording.assumed_agents=4"];

/// The number of requests of a [`Group`].
const REQUEST_COUNT: u32 = 500;

/// Requests that spend `prepare_s` in the span `prepare`, and then an exponential time in the span `task`.
#[derive(Clone, Copy)]
struct Group {
    prepare_s: f64,
    task_s: f64,
    window: u32,
    replica: u32,
}

const GROUP: Group = Group { prepare_s: 0.0, task_s: 0.14, window: 1, replica: 1 };

/// The mean of an exponential distribution with mean 1 between two adjacent quantiles.
fn stratum_mean(index: u32) -> f64 {
    let integral = |index: u32| {
        let tail_ratio = f64::from(index) / f64::from(REQUEST_COUNT);
        if index == 0 { 0.0 } else { tail_ratio * (1.0 - libm::log(tail_ratio)) }
    };
    f64::from(REQUEST_COUNT) * (integral(index + 1) - integral(index))
}

fn load_groups(groups: &[Group], overrides: &[&str]) -> Result<Loaded, String> {
    let mut rows = vec![[&RECORDED_COLUMNS[..], &OPTIONAL_COLUMNS[..2]].concat().join(",")];
    let requests = groups.iter().flat_map(|group| (0..REQUEST_COUNT).map(move |index| (group, index)));
    for (request, (Group { prepare_s, task_s, window, replica }, index)) in (1..).zip(requests) {
        let task_s = task_s * stratum_mean(index);
        rows.extend([
            format!("{request},,,1,,,,,span,request,,,0,,,,,{window},"),
            format!("{request},,,2,1,1,,,tool,prepare,,0,{prepare_s},,,,,,"),
            format!("{request},,,3,1,2,,,tool,task,,0,{task_s:.9},,,,,,{replica}"),
        ]);
    }
    let directory = tempfile::tempdir().expect("a temporary directory");
    let file = directory.path().join("requests.csv");
    fs::write(&file, rows.join("\n")).expect("the table can be written");
    load(&format!("{SCENARIO}recording.file = {file:?}"), overrides)
}

fn simulate(groups: &[Group], overrides: &[&str]) -> Sweep {
    Sweep::of(load_groups(groups, overrides).unwrap_or_else(|report| panic!("{report}")), &PLAINLY)
}

/// Compares a value of each run that is not a metric.
fn comparison(sweep: &Sweep, label: &str, theory: f64, value: impl Fn(&RunSummary) -> f64) -> Comparison {
    Comparison::of_values(label.to_owned(), &sweep.summaries().map(value).collect::<Vec<f64>>(), theory)
}

fn utilization(sweep: &Sweep, resource: &str, theory: f64) -> Comparison {
    comparison(sweep, resource, theory, |summary| {
        let loads = summary.figures.loads();
        loads.iter().find(|load| load.name() == resource).unwrap_or_else(|| panic!("{loads:?}")).utilization
    })
}

/// A constant delay leaves the arrivals at the workers Poisson. Whole requests would need 23 workers.
#[test]
fn workers_that_run_only_some_spans_are_m_m_c() {
    two_forms!(16);
    let theory = Mmc { cores: 4, demand_s: 0.14, rate_hz: 20.0 };
    let claims = [(TaskLatencyMean, 1.14 + theory.wait_s()), (AgentsBusy, theory.utilization())];
    let groups = [Group { prepare_s: 1.0, ..GROUP }];
    let sweep = simulate(&groups, &["recording.workers=['task']"]);
    assert_agrees(&sweep, "only", 4, &claims);
    assert_all_agree([utilization(&sweep, "agents", theory.utilization())].into_iter());
    let more = ["recording.workers=['task']", "agents=[5]"];
    assert_disagrees(&simulate(&groups, &more), "only", 5, &claims[1..]);
}

#[test]
fn workers_whose_number_is_assumed_are_no_limit() {
    let assumed = ["recording.assumed_agents=2", "agents=[2]", "replicates=1", "duration=400 s"];
    let [with, without] = ["recording.workers=['task']", "recording.workers=[]"]
        .map(|workers| simulate(&[GROUP], &[&assumed[..], &[workers]].concat()));
    assert_eq!(with.mean("only", 2, TaskLatencyMean), without.mean("only", 2, TaskLatencyMean));
    assert!(with.cell("only", 2).values_of(AgentsBusy).is_empty());
}

#[test]
fn the_concurrency_of_the_provider_limits_jobs_like_m_m_c() {
    two_forms!(16);
    let theory = Mmc { cores: 4, demand_s: 0.14, rate_hz: 20.0 };
    let overrides = ["recording.jobs=true", "recording.assumed_agents=4", "provider.concurrency=4"];
    // `prepare` is a call too, but takes no time and keeps the order of the jobs.
    let sweep = simulate(&[GROUP], &overrides);
    assert_agrees(&sweep, "only", 4, &[(Throughput, 20.0), (TaskLatencyMean, 0.14 + theory.wait_s())]);
}

/// A third of the requests goes to the first replica. One pool of four units would have a seventh of the wait.
#[test]
fn the_units_of_each_replica_are_an_m_m_c_of_their_own() {
    two_forms!(16);
    let groups = [1, 2, 2].map(|replica| Group { replica, task_s: 0.1, ..GROUP });
    let [first, second] = [6.0, 12.0].map(|rate_hz| Mmc { cores: 2, demand_s: 0.1, rate_hz });
    let whole = [&POOL[..], &["workload.arrivals.poisson.rate=18 /s"]].concat();
    let sweep = simulate(&groups, &[&whole[..], &["recording.replicas.pool=2"]].concat());
    let wait_s = (first.wait_s() + 2.0 * second.wait_s()) / 3.0;
    let claims = [(TaskLatencyMean, wait_s + 0.1)];
    assert_agrees(&sweep, "only", 4, &claims);
    let parts = [("pool (replica 1)", first), ("pool (replica 2)", second)];
    assert_all_agree(parts.iter().map(|(name, theory)| utilization(&sweep, name, theory.utilization())));
    assert_disagrees(&simulate(&groups, &whole), "only", 4, &claims);
}

/// With hardly any wait, a replica's two units are Erlang's loss system.
#[test]
fn the_maximum_wait_for_a_pool_applies_to_each_of_its_replicas() {
    let pool = "resource=[{ name = 'pool', units = 4, max_wait = '1 ms' }]";
    let overrides = [pool, POOL[1], POOL[2], "recording.replicas.pool=2", "replicates=1", "duration=600 s"];
    let offered = 20.0 * GROUP.task_s;
    let theory_hz = 20.0 * (1.0 + offered) / (1.0 + offered + offered * offered / 2.0);
    for replica in [1, 2] {
        let found_hz = simulate(&[Group { replica, ..GROUP }], &overrides).mean("only", 4, Throughput);
        assert!((found_hz / theory_hz - 1.0).abs() < 0.05, "replica {replica}: {found_hz}, not {theory_hz}");
    }
}

/// The phase with fewer arrivals has the higher utilization, because its requests are longer.
#[test]
fn each_phase_has_the_utilization_and_the_latency_of_its_window() {
    two_forms!(16);
    let groups = [Group { task_s: 0.24, ..GROUP }, Group { task_s: 0.06, window: 2, ..GROUP }];
    let phases = "workload.phase=[{ name = 'day', duration = '500 s', load = 1 }, \
                  { name = 'night', duration = '500 s', load = 0.5 }]";
    let sweep = simulate(
        &groups,
        &[&POOL[..], &[phases, "recording.windows=[2, 1]", "duration=8000 s", "warm_up=0 s"]].concat(),
    );
    for (index, (phase, rate_hz, demand_s)) in
        [("day", 20.0, 0.06), ("night", 10.0, 0.24)].into_iter().enumerate()
    {
        let theory = Mmc { cores: 4, demand_s, rate_hz };
        assert_group_agrees(&sweep, index, &[(TaskLatencyMean, demand_s + theory.wait_s())]);
        let in_phase = |summary: &RunSummary| {
            let queues = &summary.figures.queues().queues;
            let pool =
                queues.iter().find(|queue| queue.resource.name() == "pool").expect("the pool is metered");
            let used = pool.periods.iter().find(|used| used.period.phase.as_deref() == Some(phase));
            f64::from(used.expect("each window can have the peak").ratios[0])
        };
        assert_all_agree([comparison(&sweep, phase, theory.utilization(), in_phase)].into_iter());
    }
}

#[test]
fn closed_users_are_the_machine_repairman_model_in_each_window() {
    two_forms!(8);
    let groups = [Group { task_s: 0.1, ..GROUP }, Group { task_s: 0.3, window: 2, ..GROUP }];
    let overrides = [
        "resource=[{ name = 'pool', units = 1 }]",
        POOL[1],
        "workload.arrivals={ closed.think = { exponential = { mean = '1 s' } } }",
        "workload.phase=[{ duration = '1000 s', load = 1 }, { duration = '1000 s', load = 1 }]",
        "recording.windows=[1, 2]",
        "duration=16000 s",
        "warm_up=0 s",
    ];
    let sweep = simulate(&groups, &overrides);
    for (index, Group { task_s, .. }) in groups.into_iter().enumerate() {
        let (utilization, time_s) = ClosedHub { cores: 1, demand_s: task_s, think_s: 1.0 }.solve(4);
        assert_group_agrees(&sweep, index, &[(TaskLatencyMean, time_s), (Throughput, utilization / task_s)]);
    }
}

#[test]
fn impossible_workers_windows_and_replicas_are_errors() {
    let (closed, phase) =
        ("workload.arrivals={ closed = {} }", "workload.phase=[{ duration = '1 h', load = 2 }]");
    let [pool, holds, _] = POOL;
    let cases: [(&[&str], &str); 12] = [
        (&["recording.workers=['tusk']"], "the recording has no span `tusk`"),
        (&["recording.workers=['task']", closed], "`agents` is not the number of workers"),
        (&["provider.concurrency=4"], "the recording has no model calls"),
        (&["recording.windows=[2]", phase], "the recorded requests have no window 2"),
        (&["recording.windows=[1, 1]", phase], "the number of windows is 2, but that of phases is 1"),
        (&["recording.windows=[0]", phase], "cannot be 0"),
        (&["recording.windows=[1]", phase, closed], "phases require `poisson` or `gamma` arrivals"),
        (&[pool, holds, "recording.replicas.pond=2"], "pond"),
        (&[pool, holds, "recording.replicas.pool=0"], "cannot be 0"),
        (&[pool, holds, "recording.replicas.pool=2000"], "too many replicas"),
        (&[pool, "recording.opens.task=pool", "recording.replicas.pool=2"], "`pool` cannot have replicas"),
        (&["resource=[{ name = 'pool', units = 0 }]", holds, "recording.replicas.pool=2"], "units"),
    ];
    for (overrides, message) in cases {
        let error = load_groups(&[GROUP], overrides).err().unwrap_or_default();
        assert!(error.contains(message), "{overrides:?}: {error}");
    }
}

#[test]
fn windows_out_of_order_and_a_replica_0_are_errors_of_the_table() {
    let cases = [
        (Group { window: 3, ..GROUP }, "the requests must be sorted by `window`"),
        (Group { replica: 0, ..GROUP }, "`0` in column `replica` is not a whole number from 1"),
    ];
    for (group, message) in cases {
        let error = load_groups(&[GROUP, group], &[]).err().unwrap_or_default();
        assert!(error.contains(message), "{error}");
    }
}
