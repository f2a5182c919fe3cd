//! Tests that answers never count lost, abandoned or accumulating work as completed.

use super::{ROUGH, Sandbox};

/// A provider that serves four 2 s calls at a time, without a queue or retries. At 1 /s, the Erlang B formula predicts
/// that 9.5 % of the calls are rejected.
const SHEDDING: &str = r#"
    agents = [100]
    duration = "2000 s"
    topology = [{ name = "hub", coordination.hub = { result = "1 ms" } }]
    workload.arrivals.poisson.rate = "1 /s"
    workload.task.solve = "2 s"
    provider = { concurrency = 4, queue_capacity = 0, retry.max_attempts = 1 }
"#;

fn answer(sandbox: &Sandbox, command: &str, options: &[&str]) -> String {
    let output = sandbox.ceiling(&[&[command, "scenario.toml", "--quiet"][..], &ROUGH, options].concat());
    output.data().lines().next().unwrap_or_default().to_owned()
}

#[test]
fn the_answer_reports_abandoned_work() {
    let sandbox = Sandbox::with(SHEDDING);
    let over = ["--over", "workload.arrivals.rate"];
    let of_run = answer(&sandbox, "run", &[]);
    assert!(of_run.contains("% of the work is abandoned"), "{of_run}");
    let command = [&["find", "scenario.toml", "--quiet", "--format", "json"][..], &ROUGH, &over].concat();
    let found: serde_json::Value = serde_json::from_str(&sandbox.ceiling(&command).stdout).unwrap();
    // The provider rejects 1 % of an offered load of 0.87.
    let ceiling = found["answers"][0]["ceiling"].as_f64();
    assert!(ceiling.is_some_and(|hz| (hz / 0.435 - 1.0).abs() < 0.15), "{ceiling:?}");
}

/// Four agents complete four jobs before the hub fails, and then the four jobs in progress. The other 92 are lost.
#[test]
fn lost_backlog_jobs_count_as_late() {
    let sandbox = Sandbox::with(
        r#"
        agents = [4]
        topology = [{ name = "hub", coordination.hub = { result = "1 ms" } }]
        workload.task.solve = "10 s"
        workload.backlog = { jobs = 100, deadline = "200 s" }
        fault = [{ of = "hub", at = "15 s", duration = "1 s" }]
        "#,
    );
    let answer = answer(&sandbox, "run", &["--out", "out"]);
    assert!(answer.contains("the work fails") && answer.contains("92 % of the work is lost"), "{answer}");
    let summary = String::from_utf8_lossy(&sandbox.contents("out")["summary.csv"]).into_owned();
    let late = summary
        .lines()
        .find(|row| row.contains("backlog_late_ratio"))
        .expect("the summary has the late ratio, because the backlog has a deadline");
    assert!(
        late.split(',')
            .filter_map(|field| field.parse::<f64>().ok())
            .any(|ratio| (ratio - 0.92).abs() < 1e-9),
        "{late}"
    );
}

/// The load of 0.45 /s × 10 s keeps 4.5 agents busy, and on average half of the agents are down.
#[test]
fn agent_downtime_raises_the_required_agent_count() {
    let sandbox = Sandbox::with(
        r#"
        agents = [8, 14]
        duration = "5000 s"
        topology = [{ name = "queue", coordination.work_queue = {} }]
        workload.arrivals.poisson.rate = "0.45 /s"
        workload.task.solve = "10 s"
        fault = [{ of = "agents", mtbf = "100 s", mttr = "100 s", keeps_work = true }]
        "#,
    );
    let answer = answer(&sandbox, "run", &[]);
    // 4.5 ÷ 50 % ÷ 80 % = 11.25
    assert!(answer.contains("needs 12 agents"), "{answer}");
}

#[test]
fn more_abandoned_work_is_a_regression() {
    let sandbox = Sandbox::with(SHEDDING);
    answer(&sandbox, "run", &["--out", "base"]);
    answer(&sandbox, "run", &["--out", "new", "--set", "provider.concurrency=3"]);
    assert_eq!(sandbox.ceiling(&["compare", "base", "new", "--metric", "abandoned"]).code, Some(98));
    // `given up` is the released name of the same metric.
    assert_eq!(sandbox.ceiling(&["compare", "new", "base", "--metric", "given up"]).code, Some(0));
    let by_default = sandbox.ceiling(&["compare", "base", "new"]).stdout;
    assert!(by_default.contains("abandoned"), "{by_default}");
}

/// 50 calls of 1,000 tokens fit within the burst of 60,000 tokens.
#[test]
fn a_backlog_within_the_burst_does_not_saturate_the_provider() {
    let sandbox = Sandbox::with(
        r#"
        agents = [50]
        topology = [{ name = "queue", coordination.work_queue = {} }]
        workload = { tokens = { input = 900, output = 100 }, backlog.jobs = 50, start_within = "1 s" }
        provider.tokens_per_minute = 60000
        "#,
    );
    let by_default = answer(&sandbox, "run", &[]);
    assert!(
        by_default.contains("the backlog is done after") && !by_default.contains("Bottleneck"),
        "{by_default}"
    );
    let limited = answer(&sandbox, "run", &["--set", "ceiling.limits=['late starts <= 5 %']"]);
    assert!(limited.contains("are enough (late starts"), "{limited}");
}
