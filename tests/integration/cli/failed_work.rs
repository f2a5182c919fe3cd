//! Failed work: no answer passes work that is lost, given up or piling up for work that is done.

use super::Sandbox;

/// Four calls of 2 s at a time, and no second try: at 1 /s Erlang's B formula gives up 9.5 %.
const SHEDDING: &str = r#"
    agents = [100]
    duration = "2000 s"
    topology = [{ name = "hub", coordination.hub = { result = "1 ms" } }]
    workload.arrivals.poisson.rate = "1 /s"
    workload.task.solve = "2 s"
    provider = { concurrency = 4, queue_places = 0, retry.tries = 1 }
"#;

fn answer(sandbox: &Sandbox, command: &str, options: &[&str]) -> String {
    let told = sandbox.ceiling(&[&[command, "scenario.toml", "--quiet"], options].concat());
    told.data().lines().next().unwrap_or_default().to_owned()
}

#[test]
fn work_that_is_given_up_is_part_of_the_answer() {
    let sandbox = Sandbox::with(SHEDDING);
    let over = ["--over", "workload.arrivals.rate", "--precision", "5%"];
    for answer in [answer(&sandbox, "run", &[]), answer(&sandbox, "find", &over)] {
        assert!(answer.contains("% of the work is given up") && !answer.contains("saturates at"), "{answer}");
    }
}

/// Four agents end four jobs before the hub fails, and the four that they have then.
#[test]
fn a_backlog_that_is_lost_is_not_done_in_time() {
    let sandbox = Sandbox::with(
        r#"
        agents = [4]
        topology = [{ name = "hub", coordination.hub = { result = "1 ms" } }]
        workload.task.solve = "10 s"
        workload.backlog = { jobs = 100, deadline = "200 s" }
        fault = [{ of = "hub", at = "15 s", lasts = "1 s" }]
        "#,
    );
    let answer = answer(&sandbox, "run", &["--out", "out"]);
    assert!(answer.contains("does not succeed") && answer.contains("92 % of the work is lost"), "{answer}");
    let summary = String::from_utf8_lossy(&sandbox.contents("out")["summary.csv"]).into_owned();
    let late = summary.lines().find(|row| row.contains("backlog_late_ratio")).expect("it has a deadline");
    assert!(
        late.split(',')
            .filter_map(|field| field.parse::<f64>().ok())
            .any(|ratio| (ratio - 0.92).abs() < 1e-9),
        "{late}"
    );
}

/// 0.45 /s × 10 s keep 4.5 agents busy, and half of all are down.
#[test]
fn agents_that_are_often_down_are_not_enough() {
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
    assert!(
        answer.contains("14 agents are enough") && answer.contains("8 agents are not enough"),
        "{answer}"
    );
}

#[test]
fn more_work_given_up_is_a_regression() {
    let sandbox = Sandbox::with(SHEDDING);
    answer(&sandbox, "run", &["--out", "base"]);
    answer(&sandbox, "run", &["--out", "new", "--set", "provider.concurrency=3"]);
    assert_eq!(sandbox.ceiling(&["compare", "base", "new", "--metric", "given up"]).code, Some(98));
    assert_eq!(sandbox.ceiling(&["compare", "new", "base", "--metric", "given up"]).code, Some(0));
    let usual = sandbox.ceiling(&["compare", "base", "new"]).stdout;
    assert!(usual.contains("given up"), "{usual}");
}

/// 50 calls of 1,000 tokens are less than the burst of 60,000.
#[test]
fn a_backlog_within_the_burst_does_not_fill_the_provider() {
    let sandbox = Sandbox::with(
        r#"
        agents = [50]
        topology = [{ name = "queue", coordination.work_queue = {} }]
        workload = { tokens = { input = 900, output = 100 }, backlog.jobs = 50, start_within = "1 s" }
        provider.tokens_per_minute = 60000
        "#,
    );
    let usual = answer(&sandbox, "run", &[]);
    assert!(usual.contains("are done after") && !usual.contains("Bottleneck"), "{usual}");
    let limited = answer(&sandbox, "run", &["--set", "ceiling.limits=['late starts <= 5 %']"]);
    assert!(limited.contains("are enough (late starts"), "{limited}");
}
