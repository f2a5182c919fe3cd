//! Tests that no answer calls an agent count supported if the work fails at that count, and that all commands agree.
//!
//! Each scenario in `tests/data/troubled` starts with a comment that derives its expected behavior by hand.

use std::fs;

use ceiling_testing::{every, first_or_all, in_repository, sized, two_forms};

use super::Sandbox;

const SEARCH: [&str; 4] = ["--agents-max", "300", "--precision", "5%"];

fn sandbox(case: &str) -> Sandbox {
    Sandbox::with(
        fs::read(in_repository(&format!("tests/data/{case}.toml"))).expect("the test scenario exists"),
    )
}

/// Returns the answer that `command` prints above its table. The results go to a directory named after the command.
fn answer(sandbox: &Sandbox, command: &str, options: &[&str]) -> String {
    let output =
        sandbox.ceiling(&[&[command, "scenario.toml", "--quiet", "--out", command], options].concat());
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    output.stdout.split("\n\n").next().unwrap_or_default().replace("\n    ", " ")
}

fn first_sentence(answer: &str) -> &str {
    answer.split_once(". ").map_or(answer, |(first, _)| first)
}

/// Reads a CSV file, and returns each row as pairs of column name and value.
fn rows(sandbox: &Sandbox, file: &str) -> Vec<Vec<(String, String)>> {
    let mut reader = csv::Reader::from_path(sandbox.path(file)).expect("the CSV file exists");
    let headers = reader.headers().expect("the file has a header").clone();
    let row = |record: csv::StringRecord| {
        headers.iter().zip(&record).map(|(name, field)| (name.to_owned(), field.to_owned())).collect()
    };
    reader.records().map(|record| row(record.expect("a row"))).collect()
}

/// Returns the value of `column` in the row for `metric` in `run/summary.csv`.
fn summary(sandbox: &Sandbox, metric: &str, column: &str) -> String {
    let row =
        rows(sandbox, "run/summary.csv").into_iter().find(|row| row.iter().any(|(_, field)| field == metric));
    let field = row.expect("the summary has the metric").into_iter().find(|(name, _)| name == column);
    field.expect("the summary has the column").1
}

fn mean(sandbox: &Sandbox, metric: &str) -> f64 {
    summary(sandbox, metric, "mean").parse().expect("a number")
}

/// Declares a test for each scenario, with the violation that its answers must name.
macro_rules! violations {
    ($($name:ident in $directory:literal: $violation:literal,)*) => {
        mod a_violation_is_the_first_sentence_of_every_answer_and_the_last_column {
            $(
                #[test]
                fn $name() {
                    ceiling_testing::two_forms!();
                    super::assert_violation(concat!($directory, "/", stringify!($name)), $violation);
                }
            )*
        }
    };
}

violations! {
    timeouts_forever in "answers": "no work completes",
    hub_dies in "answers": "down from 60 s onward",
    deadline_missed in "answers": "100 % of the work misses its `deadline`",
    backlog_dead_hub in "answers": "work is stuck",
    provider_dies in "troubled": "the provider is down from 500 s onward",
    most_calls_fail in "troubled": "the provider is faulty from 60 s onward",
    calls_fail in "troubled": " % of the work is abandoned",
    backlog_times_out in "troubled": "work is stuck, and 20 of the jobs",
    network_fails in "troubled": "the network is faulty from 100 s onward, and 100 %",
    calls_hang in "troubled": "of the clients wait for work that does not complete within the run",
}

fn assert_violation(case: &str, violation: &str) {
    let sandbox = sandbox(case);
    let explain = ["--agents", "10", "--no-sensitivity"];
    let brief = sized(true, false);
    let search = if brief { ["--agents-max", "30", "--precision", "20%"] } else { SEARCH };
    let quick_options: &[&str] = if brief { &["--set", "replicates=1"] } else { &[] };
    for (command, options) in every(2, [("run", &[][..]), ("explain", &explain), ("find", &search)]) {
        let answer = answer(&sandbox, command, &[options, quick_options].concat());
        let first = first_sentence(&answer);
        assert!(first.contains("the work fails") && first.contains(violation), "{command}: {answer}");
    }
    let (column, field) = rows(&sandbox, "find/ceilings.csv").remove(0).pop().expect("the row has columns");
    assert!(column == "violation" && field.contains(violation), "{column} = {field}");
}

#[test]
fn find_sizes_for_start_within() {
    // 100 jobs arrive at once, and each job that has to wait starts a minute late.
    let sized = answer(&sandbox("answers/start_within"), "find", &SEARCH);
    assert!(sized.contains("needs 99 agents") || sized.contains("needs 100 agents"), "{sized}");
    assert!(sized.contains("starts later than `start_within` (5 s)"), "{sized}");
}

/// One agent uses only the first shard, and overwrites no update of another.
#[test]
fn a_ceiling_ends_before_the_first_violation() {
    for (case, violation) in [
        ("troubled/shard_dies", "(shard 1) is down from 100 s onward"),
        ("troubled/updates_are_lost", "of the updates are lost"),
    ] {
        let sandbox = sandbox(case);
        let of_run = answer(&sandbox, "run", &["--replicates", "2"]);
        assert!(first_sentence(&of_run).contains("the work fails") && of_run.contains(violation), "{of_run}");
        let found = answer(&sandbox, "find", &SEARCH);
        assert!(found.contains("supports 1 agent, or") && found.contains(violation), "{found}");
    }
}

#[test]
fn agents_that_are_always_busy_with_their_own_clients_are_supported() {
    let sandbox = sandbox("answers/headline_cannot_carry");
    assert!(answer(&sandbox, "run", &[]).starts_with("solo: supports 10 agents"));
    assert!(answer(&sandbox, "find", &SEARCH).starts_with("solo: no bottleneck"));
    assert_eq!(rows(&sandbox, "find/ceilings.csv")[0].last(), Some(&("violation".to_owned(), String::new())));
}

#[test]
fn overload_has_no_steady_state_whatever_the_work_waits_for() {
    two_forms!();
    let slight = ["--set", "workload.arrivals.poisson.rate=1.1 /s"];
    let cases = [
        ("answers/overload_status", &[][..], "provider (calls)"),
        ("answers/overload_status", &slight, "provider (calls)"),
        ("troubled/gate_overloaded", &[], "gate (review)"),
        ("troubled/lock_overloaded", &[], "lock"),
    ];
    for (case, options, bottleneck) in every(2, cases) {
        let sandbox = sandbox(case);
        let answer = answer(&sandbox, "run", options);
        assert!(answer.contains(&format!("no steady state ({bottleneck} at 100 %")), "{case}: {answer}");
        assert_eq!(summary(&sandbox, "throughput_hz", "status"), "no_steady_state", "{case}");
    }
}

/// For ten minutes, work arrives at twice the rate that the agents can process.
#[test]
fn overload_in_a_phase_is_not_averaged_away() {
    let answer = answer(&sandbox("answers/peak_overload"), "run", &[]);
    assert!(answer.contains("not enough: agents are overloaded in phase `test`"), "{answer}");
    assert!(answer.contains("offered 199 % of their capacity"), "{answer}");
}

#[test]
fn utilization_after_a_lasting_fault_is_not_averaged_away() {
    two_forms!();
    for (case, verdict) in first_or_all([
        ("troubled/hub_slows_down", "does not support the load with 1,000 agents: hub CPU"),
        ("troubled/agents_die", "not enough: agents"),
    ]) {
        let answer = answer(&sandbox(case), "run", &[]);
        let (_, after) = answer.split_once(&format!("{verdict} at ")).expect(&answer);
        let percent: f64 = after.split(' ').next().and_then(|number| number.parse().ok()).expect(&answer);
        assert!((percent - 90.0).abs() < 3.0, "{case}: {answer}");
    }
}

#[test]
fn slow_work_is_not_stuck() {
    two_forms!();
    let cases = [("backlog_waits_for_repair", 48.0 * 3600.0), ("backlog_is_throttled", 299.0 * 60.0)];
    for (case, done_s) in first_or_all(cases) {
        let sandbox = sandbox(&format!("troubled/{case}"));
        let fewer_heartbeats = ["--set", "topology.coordination.hub.heartbeat_interval=2 min"];
        let answer = answer(&sandbox, "run", sized(&fewer_heartbeats[..], &[]));
        assert!(answer.contains("the backlog is done after"), "{case}: {answer}");
        assert!((mean(&sandbox, "backlog_done_s_max") / done_s - 1.0).abs() < 0.01, "{case}: {answer}");
    }
}

#[test]
fn stuck_work_is_marked_unstable_long_before_the_event_budget_runs_out() {
    two_forms!();
    let sandbox = sandbox("answers/backlog_dead_hub");
    answer(&sandbox, "run", sized(&["--replicates", "1"][..], &[]));
    for run in rows(&sandbox, "run/runs.csv") {
        let field = |column: &str| &run.iter().find(|(name, _)| name == column).expect("the column exists").1;
        assert_eq!(field("status"), "unstable");
        assert!(field("events_count").parse::<u64>().expect("a count") < 2_000_000, "{run:?}");
    }
}

#[test]
fn rare_long_tasks_and_a_repaired_outage_are_not_violations() {
    let hub = "agents = [20]\nduration = '600 s'\nwarm_up = '0 s'\ntopology = [{ name = 'hub', coordination.hub = {} }]\n";
    let healthy = [
        "workload.kind = [{ name = 'a', share = 99, solve = '1 s' }, { name = 'b', share = 1, solve = '1000 s' }]",
        "workload.task.solve = '5 s'\nfault = [{ of = 'hub', at = '500 s', duration = '100 s', keeps_work = true }]",
    ];
    // The long tasks outlast the runs.
    for (rest, start) in healthy.into_iter().zip(["hub: undecided for 20 agents", "hub: supports 20 agents"])
    {
        let answer = answer(&Sandbox::with(format!("{hub}{rest}")), "run", &[]);
        assert!(answer.starts_with(start), "{rest}: {answer}");
    }
}

#[test]
fn a_run_that_is_too_short_gives_no_verdict() {
    assert!(
        answer(&sandbox("troubled/run_too_short"), "run", &[]).starts_with("hub: undecided for 10 agents")
    );
}

#[test]
fn work_that_completes_after_the_measurement_window_counts_as_done() {
    let scenario = in_repository("scenarios/questions/02_jobs_that_hang.toml");
    let output = Sandbox::with("").ceiling(&["run", &scenario.to_string_lossy(), "--quiet"]);
    let text = output.data();
    assert!(text.starts_with("reviews: undecided for 8 agents") && text.contains("`duration`"), "{text}");
    assert!(text.contains("1 of 1 expectation holds"), "{text}");
}

#[test]
fn the_serial_part_of_a_hub_is_a_bottleneck_although_cores_are_idle() {
    let sandbox = sandbox("troubled/serial_part_saturates");
    let answer = answer(&sandbox, "run", &[]);
    assert!(answer.contains("does not support 50 agents: hub (serial part) at 100 %"), "{answer}");
    assert!((mean(&sandbox, "throughput_hz") - 20.0).abs() < 0.1);
}

#[test]
fn two_defaults_that_decide_the_answer_are_named_unless_they_are_set() {
    two_forms!();
    let sandbox = sandbox("answers/all_defaults");
    // With these agents, the hub is near its limit.
    let sandbox = Sandbox::with(
        std::fs::read_to_string(sandbox.path("scenario.toml"))
            .unwrap()
            .replace("[10]", "[1000, 2000]")
            .replace("600 s", "100 s"),
    );
    let set = [
        "topology.coordination.hub.cores=8",
        "topology.coordination.hub.result=40ms",
        "workload.task.solve=9.75s",
    ];
    let set: Vec<&str> = set.into_iter().flat_map(|assignment| ["--set", assignment]).collect();
    for (command, options) in first_or_all([("run", &[][..]), ("find", &["--precision", "5%"])]) {
        let options = &[options, sized(&["--replicates", "2"], &[])].concat()[..];
        let by_default = answer(&sandbox, command, options);
        let named = ["hub.cores` (8)", "hub.result` (40 ms)", "`workload.task.solve` (median 6.08 s)"];
        assert_eq!(named.iter().filter(|default| by_default.contains(*default)).count(), 2, "{by_default}");
        let written = answer(&sandbox, command, &[options, &set].concat());
        assert!(named.iter().all(|default| !written.contains(default)), "{written}");
    }
}

#[test]
fn the_order_of_roles_does_not_change_the_latency() {
    two_forms!();
    let sandbox = sandbox("answers/role_order");
    let swapped = r#"role=[{ name = "worker", share = 1 }, { name = "lead", count = 4 }]"#;
    for options in first_or_all([&["--set", swapped][..], &[]]) {
        answer(
            &sandbox,
            "run",
            &[options, sized(&["--replicates", "2", "--set", "duration=4000 s"], &[])].concat(),
        );
        let latency_s = mean(&sandbox, "task_latency_s_mean");
        assert!((latency_s - 32.0).abs() < 2.5, "{options:?}: {latency_s}");
    }
}

#[test]
fn no_percentile_is_above_the_maximum() {
    let sandbox = sandbox("answers/small_backlog");
    answer(&sandbox, "run", &[]);
    for family in ["backlog_done_s", "task_latency_s", "coordination_latency_s"] {
        let values = ["p50", "p90", "p99", "max"].map(|end| mean(&sandbox, &format!("{family}_{end}")));
        assert!(values.windows(2).all(|pair| pair[0] <= pair[1] * (1.0 + 1e-9)), "{family}: {values:?}");
    }
}

/// The comment in each file derives its utilization.
#[test]
fn each_period_is_measured_where_no_scaling_of_the_mean_is_valid() {
    two_forms!();
    let cases = [
        ("peak_with_heartbeats", ["100 agents are enough (hub CPU at 68.", "in phase `peak`"]),
        ("spike_before_long_step", ["60 agents are enough", "in phase `spike`"]),
        ("calls_fail_late", ["20 agents are not enough", "while the provider is faulty"]),
    ];
    for (case, expected) in first_or_all(cases) {
        let answer = answer(&sandbox(&format!("troubled/{case}")), "run", &[]);
        assert!(expected.iter().all(|part| answer.contains(part)), "{case}: {answer}");
    }
}
