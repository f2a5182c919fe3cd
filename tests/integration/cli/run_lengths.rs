//! Tests that runs without `duration` settle before they are judged. Each system needs much longer than the first window,
//! and its truth comes from theory.

use serde_json::Value;

use super::{NO_SEARCH, Sandbox, read_results};

/// 10 requests/s × 2 % × 36 s ÷ 8 sandboxes = 90 %.
const RARE_POOL: &str = r#"
workload.arrivals.poisson.rate = "10 /s"
resource = [{ name = "sandbox", units = 8 }]
[[body]]
name = "ask"
do = [
  { tool = "answer", time = "2 s" },
  { probability = "2 %", tool = "run_code", time = { exponential.mean = "36 s" }, holds = ["sandbox"] },
]
"#;

/// 20 slots ÷ 5 s serve four of the five requests in each second.
const SHEDDING: &str = r#"
workload.arrivals.poisson.rate = "5 /s"
admission = { max_in_progress = 20, max_wait = "2 min" }
ceiling.requirements = ["abandoned <= 25 %", "p95 latency <= 3 min"]
body = [{ name = "agent", do = [{ tool = "work", time = "5 s" }] }]
"#;

/// A lead keeps its agent while it waits for a worker, so as many leads as agents deadlock.
const LEADS: &str = r#"
agents = [20]
workload.arrivals.poisson.rate = "0.5 /s"
body = [
  { name = "lead", do = [{ tool = "plan", time = { exponential.mean = "5 s" } }, { spawn = "worker" }] },
  { name = "worker", do = [{ tool = "work", time = { exponential.mean = "5 s" } }] },
]
"#;

fn document(scenario: &str, command: &str, arguments: &[&str]) -> Value {
    let arguments = [&[command, "scenario.toml", "--quiet", "--format", "json"], arguments].concat();
    let output = Sandbox::with(scenario).ceiling(&arguments);
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr))
}

/// The verdict and the first cell of `run`.
fn run(scenario: &str) -> (String, Value) {
    let output = document(scenario, "run", &NO_SEARCH);
    (output["answers"][0]["verdict"].as_str().unwrap().to_owned(), output["cells"][0].clone())
}

#[track_caller]
fn assert_mean(cell: &Value, metric: &str, exact: f64, ratio: f64) {
    let mean = cell["metrics"][metric]["mean"].as_f64().unwrap();
    assert!((mean / exact - 1.0).abs() <= ratio, "{metric} is {mean}, not {exact}");
}

#[test]
fn a_pool_that_few_requests_visit_fills_before_it_is_judged() {
    let (verdict, cell) = run(RARE_POOL);
    assert_eq!(verdict, "no");
    assert_mean(&cell, "busiest_resource_ratio", 0.9, 0.04);
}

#[test]
fn an_overload_of_such_a_pool_has_no_steady_state() {
    let scenario = format!("ceiling.requirements = ['peak utilization <= 100 %']{RARE_POOL}");
    let (verdict, cell) = run(&scenario.replace("36 s", "48 s"));
    assert_eq!((verdict.as_str(), cell["status"].as_str()), ("no", Some("no_steady_state")));
}

#[test]
fn a_search_accepts_only_a_load_that_has_settled() {
    let ceiling_hz = document(RARE_POOL, "find", &[])["answers"][0]["ceiling"].as_f64().unwrap();
    let exact_hz = 0.8 * 8.0 / (0.02 * 36.0);
    assert!((ceiling_hz / exact_hz - 1.0).abs() < 0.05, "{ceiling_hz}");
}

#[test]
fn the_few_tasks_of_a_light_load_do_not_meet_a_requirement_by_luck() {
    // At any load, the p95 is at least 10 s × ln 20 = 30 s.
    let sandbox = Sandbox::with(
        r#"
agents = [100]
seed = 3
workload = { arrivals.poisson.rate = "7 /s", task.solve.exponential.mean = "10 s" }
ceiling.requirements = ["p95 latency <= 26.975 s"]
"#,
    );
    let text = sandbox.ceiling(&["run", "scenario.toml", "--quiet"]).stdout;
    assert!(text.contains("No load meets"), "{text}");
}

#[test]
fn a_saturated_closed_loop_has_the_latency_of_littles_law() {
    let (_, cell) = run(r#"
agents = [600]
workload.arrivals.closed.think.exponential.mean = "10 s"
resource = [{ name = "pool", units = 1 }]
body = [{ name = "ask", do = [{ tool = "work", time = { exponential.mean = "0.25 s" }, holds = ["pool"] }] }]
"#);
    assert_mean(&cell, "task_latency_s_mean", 600.0 * 0.25 - 10.0, 0.05);
}

#[test]
fn a_call_that_is_rarer_than_a_first_window_counts_with_its_whole_time() {
    let (verdict, cell) = run(r#"
workload.arrivals.poisson.rate = "0.5 /s"
ceiling.requirements = ["mean latency <= 2.5 s"]
body = [{ name = "ask", do = [{ tool = "answer", time = "2 s" }, { probability = "0.02 %", tool = "review", time = "2 h" }] }]
"#);
    assert_eq!(verdict, "no");
    assert_mean(&cell, "task_latency_s_mean", 2.0 + 0.0002 * 7200.0, 0.15);
}

#[test]
fn users_fill_the_queue_of_a_lock_that_they_seldom_take() {
    let (_, cell) = run(r#"
agents = [200]
workload.arrivals.closed.think.exponential.mean = "30 s"
resource = [{ name = "lock" }]
[[body]]
name = "ask"
do = [
  { tool = "answer", time = "2 s" },
  { probability = "1 %", tool = "write", time = { exponential.mean = "20 s" }, holds = ["lock"] },
]
"#);
    // The lock serves 5 requests/s, so a cycle takes 200 ÷ 5 = 40 s.
    assert_mean(&cell, "task_latency_s_mean", 40.0 - 30.0, 0.15);
}

#[test]
fn a_pool_that_sheds_less_than_the_tolerance_is_no_overload() {
    let scenario = format!("ceiling.requirements = ['mean latency <= 10 s']{RARE_POOL}");
    let (verdict, cell) =
        run(&scenario.replace("36 s", "52 s").replace("units = 8", "units = 8, max_wait = '5 min'"));
    assert_eq!(verdict, "yes");
    assert_mean(&cell, "given_up_ratio", (0.2 - 8.0 / 52.0) / 10.0, 0.15);
}

#[test]
fn a_queue_that_grows_toward_a_bound_is_judged_at_that_bound() {
    let (verdict, cell) = run(SHEDDING);
    assert_eq!(verdict, "yes");
    assert_mean(&cell, "given_up_ratio", 0.2, 0.1);
}

#[test]
fn a_system_that_may_shed_work_has_a_ceiling_beyond_its_capacity() {
    let ceiling_hz = document(SHEDDING, "find", &[])["answers"][0]["ceiling"].as_f64().unwrap();
    assert!((ceiling_hz / (4.0 / 0.75) - 1.0).abs() < 0.03, "{ceiling_hz}");
}

#[test]
fn an_autoscaler_under_a_constant_load_starts_no_task_late() {
    let (verdict, _) = run(r#"
agents = [400]
workload = { arrivals.poisson.rate = "4 /s", task.solve.exponential.mean = "10 s", start_within = "10 s" }
ceiling.requirements = ["late starts <= 1 %"]
[[topology]]
name = "pods"
coordination.work_queue.scaling = { least = 10, jobs_per_agent = 0.7, start = "4 min", stop_after = "30 min" }
"#);
    assert_eq!(verdict, "yes");
}

#[test]
fn runs_that_cannot_settle_within_their_budget_never_say_yes() {
    let scenario = format!("ceiling.requirements = ['peak utilization <= 95 %']{RARE_POOL}");
    assert_eq!(run(&scenario).0, "yes");
    assert_eq!(run(&format!("budget.events = 40000\n{scenario}")).0, "unknown");
}

#[test]
fn all_agent_counts_have_their_synthesis_paths_counted_for_the_same_time() {
    let scenario = r#"
agents = [100, 1000]
workload = { task.solve = "10 s", queries.preset = "support_desk" }
knowledge.time_to_live = "1 min"
topology = [{ name = "routing", coordination.independent = {}, learning.outcome_routing.route = "topic" }]
"#;
    let output = document(scenario, "run", &NO_SEARCH);
    let mean = |cell: usize, metric: &str| output["cells"][cell]["metrics"][metric]["mean"].as_f64().unwrap();
    // With so many pairs of agents, nearly every reuse is a new path.
    let span_s = |cell| {
        mean(cell, "synthesis_paths_in_window_count")
            / (mean(cell, "throughput_hz") * mean(cell, "reuse_ratio"))
    };
    assert!((span_s(0) / span_s(1) - 1.0).abs() < 0.25, "{} s and {} s", span_s(0), span_s(1));
}

#[test]
fn agents_that_can_deadlock_get_a_margin() {
    // The leads in progress are Poisson with a mean of 5, so 17 of them meet about once a week.
    let need = document(LEADS, "find", &[])["answers"][0]["holds_at"].as_f64().unwrap();
    assert!(need >= 19.0, "{need}");
}

#[test]
fn compare_adds_pairs_to_runs_that_were_lengthened() {
    let sandbox = Sandbox::with(
        "agents = [4]\nworkload = { arrivals.poisson.rate = '3.1 /s', task.solve.exponential.mean = '1 s' }",
    );
    for (out, mean) in [("old", "1 s"), ("new", "1.035 s")] {
        let setting = format!("workload.task.solve.exponential.mean={mean}");
        let arguments = ["run", "scenario.toml", "--replicates", "3", "--out", out, "--set", &setting];
        sandbox.ceiling(&[&arguments[..], &NO_SEARCH[..]].concat());
    }
    let text = sandbox.ceiling(&["compare", "old", "new"]).stdout;
    assert!(text.contains("\nsimulated ") && !text.contains("cannot simulate"), "{text}");
}

#[test]
fn a_repeated_command_takes_all_its_rounds_from_the_cache() {
    let sandbox = Sandbox::with(SHEDDING);
    let arguments = [&["run", "scenario.toml", "--out", "out"][..], &NO_SEARCH].concat();
    assert!(sandbox.ceiling(&arguments).stderr.contains(" runs done"));
    let first = read_results(&sandbox, "out");
    let again = sandbox.ceiling(&arguments).stderr;
    assert!(again.contains("reused ") && !again.contains(" runs done"), "{again}");
    assert!(first == read_results(&sandbox, "out"));
}

#[test]
fn the_rounds_are_the_same_with_any_number_of_threads() {
    let sandbox = Sandbox::with(SHEDDING);
    for jobs in ["1", "3"] {
        let arguments = ["run", "scenario.toml", "--fresh", "--out", jobs, "--jobs", jobs];
        assert_eq!(sandbox.ceiling(&arguments).code, Some(0));
    }
    assert!(read_results(&sandbox, "1") == read_results(&sandbox, "3"));
}
