//! Tests how `ceiling run` evaluates and reports expectations and claims.

use serde_json::Value;

use super::sweeps::SWEEP;
use super::{CommandOutput, GOOD, Sandbox};

/// An expectation that clearly holds for [`GOOD`]. [`FAILS`] clearly does not.
const HOLDS: &str = r#"
[[expect]]
says = "the hub has spare capacity"
metric = "hub CPU"
topology = "hub"
at_most = "80 %"
"#;
const FAILS: &str = r#"
[[expect]]
metric = "hub CPU"
topology = "hub"
agents = 10
at_least = "80 %"
"#;

fn run(checks: &str, arguments: &[&str]) -> (Sandbox, CommandOutput) {
    run_scenario(&format!("{GOOD}{checks}"), arguments)
}

fn run_scenario(scenario: &str, arguments: &[&str]) -> (Sandbox, CommandOutput) {
    let sandbox = Sandbox::with(scenario);
    let output =
        sandbox.ceiling(&[&["run", "scenario.toml", "--out", "out", "-q", "--verbose"], arguments].concat());
    (sandbox, output)
}

/// Returns the rows of `verdicts.csv` without the header.
fn verdicts(sandbox: &Sandbox) -> Vec<String> {
    let csv = std::fs::read_to_string(sandbox.path("out/verdicts.csv")).expect("verdicts.csv was written");
    csv.lines().skip(1).map(str::to_owned).collect()
}

#[test]
fn check_counts_expectations_and_claims() {
    let claim = FAILS.replace("[[expect]]", "[[claim]]\nsource = \"somebody\"");
    let sandbox = Sandbox::with(format!("{GOOD}{HOLDS}{FAILS}{claim}"));
    let output = sandbox.ceiling(&["check", "scenario.toml", "--quiet"]);
    assert_eq!(
        output.data(),
        "scenario.toml: valid, 1 topology × 2 agent counts × 2 replicates = 4 runs, 2 expectations, 1 claim\n"
    );
}

#[test]
fn a_passing_expectation_is_printed_and_written_to_the_verdicts_file() {
    let (sandbox, output) = run(HOLDS, &[]);
    let line =
        output.data().lines().find(|line| line.contains("the hub has spare capacity")).unwrap_or_default();
    assert!(line.starts_with("✓  ") && line.contains("≤ 80 %") && line.contains(" (+"), "{line}");
    let rows = verdicts(&sandbox);
    assert!(rows[0].starts_with("expect,the hub has spare capacity,,hub,hub_cpu_ratio,,10,,"), "{rows:?}");
    assert!(rows[0].contains(",<= 0.8,holds,"), "{rows:?}");
}

#[test]
fn a_failing_expectation_exits_with_99_after_writing_all_results() {
    let (sandbox, output) = run(&format!("{HOLDS}{FAILS}"), &[]);
    insta::assert_snapshot!(output.code_and_stderr(), @r"
    exit code: 99
    error: 1 of 2 expectations does not hold
      --> scenario.toml:21: hub CPU of hub at 10 agents is at least 80 %
    ");
    assert!(output.stdout.contains("\n✗  hub CPU of hub at 10 agents is at least 80 %"), "{}", output.stdout);
    assert!(sandbox.names("out").contains(&"manifest.json".to_owned()));
}

#[test]
fn a_failure_in_one_scenario_does_not_stop_the_others() {
    let sandbox = Sandbox::with(format!("{GOOD}{FAILS}"));
    sandbox.write("other.toml", format!("{GOOD}{HOLDS}"));
    let output = sandbox.ceiling(&["run", "scenario.toml", "other.toml", "--out", "out", "-q"]);
    assert_eq!(output.code, Some(99));
    assert!(sandbox.names("out/other").contains(&"verdicts.csv".to_owned()));
}

#[test]
fn a_false_claim_is_printed_with_its_source_and_does_not_fail_the_run() {
    let claim = FAILS.replace("[[expect]]", "[[claim]]\nsource = \"somebody\"");
    let (_, output) = run(&claim, &[]);
    assert!(output.data().contains("\nclaims\n✗  hub CPU"), "{}", output.stdout);
    assert!(output.data().contains("\n   — somebody\n"), "{}", output.stdout);
}

#[test]
fn the_summary_counts_expectations_but_not_claims() {
    let claim = FAILS.replace("[[expect]]", "[[claim]]\nsource = \"somebody\"");
    let output = Sandbox::with(format!("{GOOD}{HOLDS}{claim}")).ceiling(&["run", "scenario.toml", "--quiet"]);
    let summary = "\n1 of 1 expectation holds. `--verbose` shows the tests of claims.\n";
    assert!(output.data().contains(summary), "{}", output.stdout);
}

#[test]
fn an_undecided_expectation_passes_and_suggests_more_replicates() {
    let sandbox = Sandbox::with(format!("{GOOD}{FAILS}"));
    let output = sandbox.ceiling(&["run", "scenario.toml", "--replicates", "1", "--verbose"]);
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    assert!(output.stdout.contains("try 2 replicates"), "{}", output.stdout);
    let note = "1 of 1 expectation is undecided, which is not a failure; `--replicates 2` may give a verdict";
    assert!(output.stderr.contains(note), "{}", output.stderr);
}

#[test]
fn an_expectation_without_data_fails() {
    let (_, output) = run(&FAILS.replace("hub CPU", "provider wait").replace("80 %", "1 s"), &[]);
    assert_eq!(output.code, Some(99), "{}", output.stderr);
    assert!(output.stderr.trim_end().ends_with(": no data"), "{}", output.stderr);
}

#[test]
fn an_expectation_excluded_by_the_agents_flag_is_skipped() {
    let (sandbox, output) = run(FAILS, &["--agents", "5,7"]);
    assert!(output.data().contains("not run"), "{}", output.stdout);
    assert!(verdicts(&sandbox)[0].contains(",not_run,"));
}

#[test]
fn a_censored_latency_can_prove_a_lower_bound_but_not_an_upper_bound() {
    let long = GOOD.replace("replicates = 2", "replicates = 8");
    let censored = long.replace("duration = \"60 s\"", "duration = \"60 s\"\ndrain = \"1 s\"");
    let expectation = |bound: &str| {
        format!("[[expect]]\nmetric = \"task latency\"\ntopology = \"hub\"\nagents = 10\n{bound}\n")
    };
    let checks = [expectation("above = \"1 s\""), expectation("below = \"60 s\"")].concat();
    let (sandbox, output) = run_scenario(&format!("{censored}{checks}"), &[]);
    assert!(output.data().contains("≥ lower bound"), "{}", output.stdout);
    let rows = verdicts(&sandbox);
    assert!(rows[0].contains(",> 1,holds,"), "{rows:?}");
    assert!(rows[1].contains(",< 60,undecided,") && rows[1].ends_with(",true,"), "{rows:?}");
}

#[test]
fn the_slope_is_about_one_for_a_metric_proportional_to_the_agent_count() {
    let slope = r#"
[[expect]]
metric = "throughput"
aggregation = "slope"
topology = "hub"
above = 0.5
below = "150 %"
"#;
    let (sandbox, output) =
        run_scenario(&format!("{}{slope}", GOOD.replace("replicates = 2", "replicates = 8")), &[]);
    assert_eq!(output.code, Some(0), "{}", output.stdout);
    let rows = verdicts(&sandbox);
    let row = rows[0].replace("\"> 0.5, < 1.5\"", "> 0.5 and < 1.5");
    assert!(row.contains(",throughput_hz,slope,5 to 10,,"), "{row}");
    assert!(row.contains(",> 0.5 and < 1.5,holds,"), "{row}");
}

#[test]
fn topologies_are_compared_in_paired_runs() {
    let other = "[[topology]]\nname = \"same\"\n[topology.coordination.hub]\ncores = 2\n\
                 result = { exponential = { mean = \"150 ms\" } }\n[topology.transport]\nloss = 0.01\n";
    let expectation = |subject: &str, bound: &str| {
        format!("[[expect]]\nmetric = \"throughput\"\n{subject} = [\"hub\", \"same\"]\n{bound}\n")
    };
    let ratio = expectation("ratio", "at_least = 1\nat_most = 1");
    let difference = expectation("difference", "below = \"1 /h\"");
    let (sandbox, output) = run(&format!("{other}{ratio}{difference}"), &[]);
    assert_eq!(output.code, Some(0), "{}", output.stdout);
    assert!(verdicts(&sandbox).iter().all(|row| row.contains(",holds,")), "{}", output.stdout);
}

#[test]
fn an_expectation_reports_the_worst_swept_value_unless_at_selects_one() {
    let named = FAILS.replace("at_least", "at = { \"topology.coordination.hub.cores\" = 4 }\nat_least");
    let (sandbox, output) = run(&format!("{SWEEP}{HOLDS}{named}"), &[]);
    assert_eq!(output.code, Some(99), "{}", output.stderr);
    let rows = verdicts(&sandbox);
    assert!(
        rows[0].contains(",10,topology.coordination.hub.cores = 1,"),
        "the fewest cores have the highest utilization: {rows:?}"
    );
    assert!(rows[1].contains(",10,topology.coordination.hub.cores = 4,"), "{rows:?}");
    assert!(output.stdout.contains("topology.coordination.hub.cores = 4, 10 agents"), "{}", output.stdout);
}

#[test]
fn json_lists_the_checks_under_each_swept_value() {
    let named = FAILS.replace("at_least", "at = { \"topology.coordination.hub.cores\" = 4 }\nat_least");
    let (_, output) = run(&format!("{SWEEP}{HOLDS}{named}"), &["--format", "json"]);
    let json: Value = serde_json::from_str(&output.stdout).expect("valid JSON");
    let counts: Vec<usize> = json
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|value| Some(value["statements"].as_array()?.len()))
        .collect();
    assert_eq!(counts, [1, 1, 2]);
    assert_eq!(json[2]["statements"][1]["verdict"], "does_not_hold");
    let (_, output) = run(HOLDS, &["--format", "json"]);
    let json: Value = serde_json::from_str(&output.stdout).expect("valid JSON");
    assert_eq!(
        (&json["statements"][0]["verdict"], &json["statements"][0]["line"]),
        (&"holds".into(), &15.into())
    );
}

#[test]
fn verdicts_do_not_depend_on_the_thread_count() {
    let results_with = |jobs: &str| {
        let (sandbox, _) = run(&format!("{SWEEP}{HOLDS}{FAILS}"), &["--jobs", jobs]);
        let mut files = sandbox.contents("out");
        files.remove("timing.csv").expect("the file exists");
        files
    };
    let (one, two) = (results_with("1"), results_with("2"));
    assert!(one.contains_key("verdicts.csv"));
    assert!(one == two);
}
