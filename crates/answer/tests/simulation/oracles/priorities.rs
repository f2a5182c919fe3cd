//! Non-preemptive and preemptive priority queues (Cobham 1954; Conway, Maxwell and Miller 1967).

use ceiling_core::metrics::MetricKey::{GivenUp, TaskLatencyMax, TaskLatencyMean, WaitForAgentMean};
use ceiling_model::coordination::CoordinationChoice;
use ceiling_scenario::Ignored;
use ceiling_testing::two_forms;

use super::assert_group_agrees;
use crate::sweep::{Sweep, load, loaded};

/// Runs one agent with two kinds of work. Each has a mean duration of 1 s and arrives 0.3 times per second.
fn simulate(preempts: bool, plane: &str) -> Sweep {
    let text = format!(
        r#"
        agents = [1]
        replicates = 40
        duration = "100000 s"
        warm_up = "1000 s"
        agent = {{ send = "0 s", handle = "0 s", step_cpu = "0 s" }}
        [workload]
        arrivals.poisson.rate = "0.6 /s"
        task.solve = {{ exponential = {{ mean = "1 s" }} }}
        [[workload.kind]]
        name = "urgent"
        share = 1
        priority = 1
        preempts = {preempts}
        [[workload.kind]]
        name = "other"
        share = 1
        [[topology]]
        name = "agent"
        transport.latency = "0 s"
        coordination.{plane}
        "#
    );
    Sweep::of_text(&text, &[])
}

/// The mean residual service time over both kinds, λ E[S²] ÷ 2.
const RESIDUAL_S: f64 = 0.6;
const LOAD: f64 = 0.3;

#[test]
fn non_preemptive_priorities_match_cobhams_formula() {
    two_forms!(64);
    let urgent_s = RESIDUAL_S / (1.0 - LOAD);
    let other_s = RESIDUAL_S / ((1.0 - LOAD) * (1.0 - 2.0 * LOAD));
    for plane in ["hub = { result = '0 s' }", "work_queue.fetch = 'notified'"] {
        let sweep = simulate(false, plane);
        assert_group_agrees(&sweep, 0, &[(WaitForAgentMean, urgent_s), (TaskLatencyMean, urgent_s + 1.0)]);
        assert_group_agrees(&sweep, 1, &[(WaitForAgentMean, other_s), (TaskLatencyMean, other_s + 1.0)]);
    }
}

#[test]
fn preempting_work_is_not_delayed_by_lower_priorities() {
    two_forms!(16);
    let sweep = simulate(true, "independent = {}");
    let urgent_s = 1.0 / (1.0 - LOAD);
    let other_s = 1.0 / (1.0 - LOAD) + RESIDUAL_S / ((1.0 - LOAD) * (1.0 - 2.0 * LOAD));
    assert_group_agrees(&sweep, 0, &[(TaskLatencyMean, urgent_s)]);
    assert_group_agrees(&sweep, 1, &[(TaskLatencyMean, other_s)]);
}

/// Each queue as one server that takes exactly 1 s.
const QUEUES: [(&str, &str); 9] = [
    ("admission", "workload.task.solve = '1 s'\nadmission.max_in_progress = 1"),
    (
        "gate",
        "workload.workflow.gate = [{ name = 'editor', staff = 1, service = '1 s' }]
        workload.workflow.step = [{ name = 'draft', solve = '0 s' }, { name = 'read', after = ['draft'], gate = 'editor' }]",
    ),
    ("pool of a step", "workload.task = { solve = '1 s', holds = ['db'] }\nresource = [{ name = 'db', units = 1 }]"),
    (
        "pool of a tool in a subagent",
        "body = [{ name = 'lead', do = [{ spawn = 'helper' }] }, { name = 'helper', do = [{ tool = 'query', time = '1 s', holds = ['db'] }] }]
        resource = [{ name = 'db', units = 1 }]",
    ),
    (
        "pool with a long `max_wait`",
        "workload.task = { solve = '1 s', holds = ['db'] }\nresource = [{ name = 'db', units = 1, max_wait = '2 min' }]",
    ),
    ("provider", "workload.task.solve = '1 s'\nprovider.concurrency = 1"),
    (
        "model in a branch",
        "body = [{ name = 'agent', do = [{ parallel = [{ call = 'llm', time = '1 s' }, { tool = 'log', time = '1 ms' }] }] }]
        model = [{ name = 'llm', concurrency = 1 }]",
    ),
    (
        "replica",
        "body = [{ name = 'agent', do = [{ call = 'llm', input = 1, output = 10_001 }] }]
        model = [{ name = 'llm', server = { max_running = 1, step = '100 us', prefill_per_1k_tokens = '1 ms' } }]",
    ),
    (
        "quota of a tool",
        "body = [{ name = 'agent', do = [{ tool = 'search', time = '1 s', quota = 'api' }] }]
        quota = [{ name = 'api', counts = 'requests', limit = 1, per = '1 s' }]",
    ),
];

const URGENT_AND_OTHER: &str =
    "workload.kind = [{ name = 'urgent', share = 1, priority = 1 }, { name = 'other', share = 1 }]";

/// A scenario in which only `queue` makes work wait. `load` has its arrivals and their kinds.
fn with_queue(load: &str, queue: &str) -> String {
    format!(
        "agents = [500]\nagent = {{ send = '0 s', handle = '0 s', step_cpu = '0 s' }}\n{load}\n{queue}
        topology = [{{ name = 'app', coordination.work_queue.fetch = 'notified', transport.latency = '0 s' }}]"
    )
}

/// The mean latency of each of two kinds, over all runs.
fn latencies_s(sweep: &Sweep) -> [f64; 2] {
    [0, 1].map(|kind| {
        let values: Vec<f64> =
            sweep.summaries().filter_map(|run| run.groups[kind].value(TaskLatencyMean)).collect();
        values.iter().sum::<f64>() / values.len() as f64
    })
}

#[test]
fn every_queue_matches_cobhams_formula() {
    two_forms!(64);
    let residual_s = RESIDUAL_S / 2.0;
    let urgent_s = 1.0 + residual_s / (1.0 - LOAD);
    let other_s = 1.0 + residual_s / ((1.0 - LOAD) * (1.0 - 2.0 * LOAD));
    let load = format!(
        "replicates = 20\nduration = '50000 s'\nwarm_up = '500 s'\nworkload.arrivals.poisson.rate = '0.6 /s'\n{URGENT_AND_OTHER}"
    );
    for (name, queue) in QUEUES {
        println!("{name}");
        let sweep = Sweep::of_text(&with_queue(&load, queue), &[]);
        assert_group_agrees(&sweep, 0, &[(TaskLatencyMean, urgent_s)]);
        assert_group_agrees(&sweep, 1, &[(TaskLatencyMean, other_s)]);
    }
}

#[test]
fn every_queue_orders_a_backlog_from_its_first_job() {
    let order = |kinds: &str, queue: &str| {
        let load = format!("replicates = 4\nworkload.backlog.jobs = 40\n{kinds}");
        Sweep::unreduced(loaded(&with_queue(&load, queue), &[]))
    };
    let in_turns = "workload.fair = true\nworkload.kind = [{ name = 'small', share = 1 }, { name = 'large', share = 4 }]";
    for (name, queue) in QUEUES {
        // The first kind gets every second of the server, or every other second.
        for (kinds, gap_s, early_s) in [(URGENT_AND_OTHER, 1.0, 0.0), (in_turns, 2.0, 1.0)] {
            for run in order(kinds, queue).summaries() {
                let last_s = run.groups[0].value(TaskLatencyMax).expect("the kind has jobs");
                let due_s = gap_s * run.groups[0].request_count() as f64;
                assert!(
                    (due_s - early_s - 0.01..due_s + 0.1).contains(&last_s),
                    "{name}: {last_s} s for {due_s} s"
                );
            }
        }
    }
}

#[test]
fn every_strategy_serves_urgent_work_first_unless_it_says_otherwise() {
    for plane in CoordinationChoice::PLANES {
        let text = |work: &str| {
            format!(
                "agents = [1]\nreplicates = 1\nduration = '20 h'\nwarm_up = '10 min'\nworkload.arrivals.poisson.rate = '0.06 /s'
                {work}\n{URGENT_AND_OTHER}\ntopology = [{{ name = 'app', coordination.{} = {{}} }}]",
                plane.name
            )
        };
        let tasks = load(&text("workload.task.solve = '10 s'"), &[]);
        let loaded = tasks.unwrap_or_else(|_| {
            loaded(&text("workload.workflow.step = [{ name = 'only', solve = '10 s' }]"), &[])
        });
        let is_log = loaded.scenario.topologies[0].ignored.contains(&Ignored::OrderByLog("priority"));
        let [urgent_s, other_s] = latencies_s(&Sweep::unreduced(loaded));
        // By Cobham's formula, the waits differ by the factor 1 − 2 × `LOAD`.
        let expected = if is_log { 1.0 } else { 1.0 - 2.0 * LOAD };
        let ratio = (urgent_s - 10.0) / (other_s - 10.0);
        assert!((ratio - expected).abs() < 0.15, "{}: {ratio}", plane.name);
    }
}

#[test]
fn a_wait_ends_at_its_limit_while_urgent_work_overtakes_it() {
    let load = format!(
        "replicates = 2\nduration = '30 min'\nworkload.arrivals.poisson.rate = '1.6 /s'\n{URGENT_AND_OTHER}"
    );
    let pool = "workload.task = { solve = '1 s', holds = ['db'] }\nresource = [{ name = 'db', units = 1, max_wait = '20 s' }]";
    for run in Sweep::unreduced(loaded(&with_queue(&load, pool), &[])).summaries() {
        let value = |kind: usize, metric| run.groups[kind].value(metric).expect("the kind has work");
        // The urgent 0.8 /s leave 0.2 /s for the other 0.8 /s.
        assert!(value(0, GivenUp) < 0.02 && (value(1, GivenUp) - 0.75).abs() < 0.08, "{}", value(1, GivenUp));
        assert!(value(1, TaskLatencyMax) < 21.1, "{}", value(1, TaskLatencyMax));
    }
}
