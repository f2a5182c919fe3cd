//! Tests that `run`, `find` and `plan` accept the same requirements, merge them in the same way, and keep their exit codes.

use ceiling_testing::{every, two_forms};
use serde_json::Value;

use super::Sandbox;

/// At 80 %, `hub` supports about 26 agents, and `large` about 51.
const SCENARIO: &str = r#"
agents = [10]
replicates = 3
duration = "300 s"
warm_up = "30 s"
ceiling = { precision = "5 %", agents_max = 100 }
workload = { task.solve.exponential.mean = "6 s", result.cpu = "200 ms" }
topology = [{ name = "hub", coordination.hub.cores = 1 }, { name = "large", coordination.hub.cores = 2 }]
"#;

#[test]
fn each_command_accepts_each_form() {
    two_forms!();
    let forms = [
        ("hub ceiling >= 40", 99),
        ("ceiling >= 10", 0),
        ("hub latency < 3 s at 10 agents", 99),
        ("hub latency <= 1.2 * large", 0),
        ("hub latency <= 0.5 * large", 99),
        ("hub p95 latency < 60 s", 0),
        ("latency of hub < 3 s", 99),
        ("large latency < 3 s", 99),
        ("hub recovers", 0),
        ("recovery ceiling >= 10", 0),
    ];
    let sandbox = Sandbox::with(SCENARIO);
    for (text, code) in every(5, forms) {
        for (command, code) in [("run", code), ("find", 0), ("plan", code)] {
            let output = sandbox.ceiling(&[command, "scenario.toml", "--require", text]);
            assert_eq!(output.code, Some(code), "{command}, {text}: {output:?}");
        }
    }
}

#[test]
fn a_limit_of_one_topology_defines_only_its_ceiling() {
    let find = ["find", "scenario.toml", "--format", "json", "--require", "hub peak utilization <= 40 %"];
    let output = Sandbox::with(SCENARIO).ceiling(&[&find[..], &["--require", "ceiling >= 20"]].concat());
    let found: Value = serde_json::from_str(output.data()).unwrap();
    let [hub, large] = [0, 1].map(|index| found["ceilings"][index]["ceiling"].as_f64().unwrap());
    assert!((11.5..13.5).contains(&hub) && (48.0..55.0).contains(&large), "{hub}, {large}");
    for verdict in ["✗ hub: ceiling >= 20", "✓ large: ceiling >= 20"] {
        assert!(output.stderr.contains(verdict), "{output:?}");
    }
}

#[test]
fn a_run_without_agents_searches_for_their_number_within_a_required_limit() {
    let backlog = r#"workload = { task.solve = "10 s", backlog = { jobs = 12, deadline = "1 h" } }"#;
    let sandbox = Sandbox::with(backlog);
    let run = |text| sandbox.ceiling(&["run", "scenario.toml", "--require", text]);
    // Four agents need three rounds, and no number of agents needs less than one.
    let output = run("backlog done <= 35 s");
    assert!(output.code == Some(0) && output.stdout.contains("needs 4 agents"), "{output:?}");
    assert_eq!(run("backlog done <= 5 s").code, Some(99));
}

/// The verdict of `command` on each topology.
fn verdicts(sandbox: &Sandbox, command: &str, options: &[&str]) -> (Vec<String>, Option<i32>) {
    let output = sandbox.ceiling(&[&[command, "scenario.toml", "--format=json"], options].concat());
    let json: Value = serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    let answers = json["answers"].as_array().unwrap().iter();
    (answers.map(|answer| answer["verdict"].as_str().unwrap().to_owned()).collect(), output.code)
}

/// Tasks of 1 s arrive every 0.11 s, so 10 agents are 91 % utilized, and no task waits.
const BUSY: &str = r#"
agents = [10]
replicates = 2
duration = "60 s"
warm_up = "10 s"
workload = { task.solve = "1 s", arrivals.gamma = { rate = "9.1 /s", cv = 0.01 } }
ceiling.precision = "10 %"
"#;

#[test]
fn all_commands_merge_the_default_the_file_and_the_flags() {
    two_forms!();
    let strict = "ceiling.requirements = ['peak utilization <= 50 %']";
    let cases = [
        ("", "messages per task <= 100", "no"),
        (strict, "p95 latency < 9 s", "no"),
        (strict, "peak utilization <= 95 %", "yes"),
        ("", "p95 latency < 9 s", "yes"),
        ("require = ['p95 latency < 9 s']", "messages per task <= 100", "yes"),
        ("require = ['p95 latency < 1 ms']", "p95 latency < 9 s", "yes"),
    ];
    for (line, flag, verdict) in every(2, cases) {
        let sandbox = Sandbox::with(format!("{BUSY}{line}"));
        for (command, code) in [("run", 0), ("find", 0), ("plan", if verdict == "yes" { 0 } else { 99 })] {
            let expected = (vec![verdict.to_owned()], Some(code));
            assert_eq!(
                verdicts(&sandbox, command, &["--require", flag]),
                expected,
                "{command}: {line}, {flag}"
            );
        }
    }
}

#[test]
fn a_limit_of_one_topology_decides_only_its_verdict() {
    let topologies =
        ["a", "b"].map(|name| format!("[[topology]]\nname = '{name}'\ncoordination.work_queue = {{}}\n"));
    let sandbox = Sandbox::with(BUSY.to_owned() + &topologies.concat());
    for command in ["run", "find"] {
        assert_eq!(
            verdicts(&sandbox, command, &["--require", "b p95 latency < 9 s"]).0,
            ["no", "yes"],
            "{command}"
        );
    }
}

/// A tenth of the calls fails.
#[test]
fn a_check_tolerates_the_failures_that_the_file_tolerates() {
    let code = |percent: u32| {
        let lines = format!(
            "provider = {{ failures = '10 %', retry.max_attempts = 1 }}\nceiling.requirements = ['abandoned <= {percent} %']"
        );
        verdicts(
            &Sandbox::with(format!("{BUSY}{lines}")),
            "run",
            &["--replicates=5", "--require", "p95 latency < 9 s"],
        )
        .1
    };
    assert_eq!([50, 2].map(code), [Some(0), Some(99)]);
}

/// The cost of a backlog does not depend on the agents, and the default of 80 % does not apply to it.
#[test]
fn one_agent_does_a_backlog_within_a_budget() {
    let sandbox = Sandbox::with("agents = [1]\nworkload = { task.solve = '10 s', backlog.jobs = 100 }");
    let options = ["--require", "messages per task <= 100"];
    let output = sandbox.ceiling(&[&["find", "scenario.toml", "--format=json"][..], &options].concat());
    let found: Value = serde_json::from_str(output.data()).unwrap();
    assert_eq!(found["answers"][0]["holds_at"].as_f64(), Some(1.0), "{output:?}");
}
