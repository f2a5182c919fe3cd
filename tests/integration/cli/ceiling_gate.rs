//! Tests the default gate of `compare` on ceilings: of two runs, searches or plans, and of two topologies.

use ceiling_testing::{every, first_or_all, in_repository, two_forms};

use super::{CommandOutput, Sandbox};

/// The hub's ceiling is 0.8 × 5 cores × 5.3 s / 300 ms, about 70 agents. The run itself has far fewer.
const HUB: &str = r#"
agents = [30]
replicates = 3
duration = "400 s"
warm_up = "40 s"
workload = { task.solve = "4 s", arrivals.closed.think = { exponential = { mean = "1 s" } } }
topology = [{ name = "app", coordination.hub = { cores = 5, result = "300 ms" } }]
"#;

/// The quota's ceiling is about 70 agents.
const QUOTA: &str = r#"
agents = [30]
replicates = 3
duration = "2 h"
warm_up = "10 min"
workload.arrivals.closed.think = { exponential = { mean = "60 s" } }
topology = [{ name = "app", coordination.hub = {} }]
model = [{ name = "llm", tokens_per_minute = 250_000, requests_per_minute = 500, concurrency = 40 }]
body = [{ name = "agent", prompt = 3000, do = [{ call = "llm", output = 200 }] }]
"#;

/// The hosts' ceiling is about 70 agents.
const HOSTS: &str = r#"
agents = [30]
replicates = 3
duration = "400 s"
warm_up = "40 s"
hosts = { cores = 5, count = 1 }
workload = { task.solve = "4 s", arrivals.closed.think = { exponential = { mean = "1 s" } }, result.cpu = "300 ms" }
topology = [{ name = "app", coordination.independent = {} }]
"#;

/// Each change lowers the ceiling by about 20 %.
const HARMFUL: [(&str, &str); 18] = [
    (HUB, "topology.coordination.hub.result=380ms"),
    (HUB, "topology.coordination.hub.cores=4"),
    (HUB, "topology.coordination.hub.result={ exponential = { mean = '380 ms' } }"),
    (HUB, "topology.coordination.hub.instruction=80ms"),
    (HUB, "topology.coordination.hub.per_agent=1.45ms"),
    (HUB, "workload.arrivals.closed.think=0s"),
    (HUB, "hosts={ cores = 4, count = 1, runs = 'everything' }"),
    (HUB, "agent.cpu_per_kib=80ms"),
    (QUOTA, "model[0].tokens_per_minute=200000"),
    (QUOTA, "model[0].requests_per_minute=62"),
    (QUOTA, "model[0].input_tokens_per_minute=187000"),
    (QUOTA, "model[0].output_tokens_per_minute=12500"),
    (QUOTA, "model[0].concurrency=6"),
    (QUOTA, "body[0].prompt=3800"),
    (QUOTA, "workload.arrivals.closed.think={ exponential = { mean = '47 s' } }"),
    (HOSTS, "hosts.cores=4"),
    (HOSTS, "workload.result.cpu=380ms"),
    (HOSTS, "agent.step_cpu=80ms"),
];

const HARMLESS: [(&str, &str); 20] = [
    (HUB, "topology.coordination.hub.discipline=fifo"),
    (HUB, "agent.send=60us"),
    (HUB, "replicates=5"),
    (HUB, "duration=600s"),
    (HUB, "warm_up=80s"),
    (HUB, "question='Is it the same?'"),
    (HUB, "topology.coordination.hub.result=303ms"),
    (HUB, "topology.coordination.hub.result=240ms"),
    (HUB, "topology.coordination.hub.cores=6"),
    (HUB, "topology.coordination.hub.result_bytes=1KiB"),
    (HUB, "topology.transport.latency=1ms"),
    (QUOTA, "replicates=4"),
    (QUOTA, "model[0].tokens_per_minute=300000"),
    (QUOTA, "model[0].requests_per_minute=1000"),
    (QUOTA, "model[0].concurrency=80"),
    (QUOTA, "body[0].prompt=3030"),
    (QUOTA, "topology.coordination.hub.cores=16"),
    (HOSTS, "duration=500s"),
    (HOSTS, "hosts.cores=8"),
    (HOSTS, "workload.task.solve=4.04s"),
];

/// Runs `command` without and with `setting`, and compares the results with the default gate.
fn compared(sandbox: &Sandbox, command: &[&str], setting: &str) -> CommandOutput {
    sandbox.shared_results("base", &[command, &["--quiet"]].concat());
    sandbox.ceiling(&[command, &["--quiet", "--out", "new", "--set", setting]].concat());
    sandbox.ceiling(&["compare", "base", "new"])
}

/// The two ceilings in a line such as `app: 69 → 34 agents`.
fn ceilings(output: &CommandOutput) -> Option<(f64, f64)> {
    let (before, after) = output.stdout.lines().next()?.split_once(": ")?.1.split_once(" → ")?;
    Some((before.parse().ok()?, after.split(' ').next()?.parse().ok()?))
}

#[test]
fn the_default_gate_catches_each_change_that_lowers_a_ceiling_by_a_fifth() {
    two_forms!();
    for (scenario, setting) in every(10, HARMFUL) {
        let output = compared(&Sandbox::with(scenario), &["run", "scenario.toml"], setting);
        let (before, after) = ceilings(&output).unwrap_or_else(|| panic!("{setting}: {output:?}"));
        assert!((0.75..0.85).contains(&(after / before)), "{setting}: {output:?}");
        assert!(output.stdout.lines().next().is_some_and(|line| line.ends_with("regressed")), "{output:?}");
        assert_eq!(output.code, Some(98), "{setting}");
    }
}

#[test]
fn the_default_gate_passes_harmless_changes() {
    two_forms!();
    for (scenario, setting) in every(11, HARMLESS) {
        let output = compared(&Sandbox::with(scenario), &["run", "scenario.toml"], setting);
        assert_eq!(output.code, Some(0), "{setting}: {output:?}");
    }
}

#[test]
fn a_ceiling_is_judged_by_its_agents_and_by_their_work() {
    let find = |settings: &[&str], out| {
        let sets = settings.iter().flat_map(|setting| ["--set", setting]);
        ["find", "scenario.toml", "--quiet", "--out", out]
            .into_iter()
            .chain(sets)
            .map(str::to_owned)
            .collect::<Vec<_>>()
    };
    let sandbox = Sandbox::with(HUB);
    let faster = ["workload.task.solve=2.95s"];
    let weaker = ["workload.task.solve=10s", "topology.coordination.hub.result=600ms"];
    for arguments in [find(&[], "base"), find(&faster, "faster"), find(&weaker, "weaker")] {
        sandbox.ceiling(&arguments.iter().map(String::as_str).collect::<Vec<_>>()).data();
    }
    let [faster, weaker] = ["faster", "weaker"].map(|new| sandbox.ceiling(&["compare", "base", new]));
    assert!(faster.code == Some(0) && faster.stdout.contains("which complete as many tasks"), "{faster:?}");
    assert!(weaker.code == Some(98) && weaker.stdout.contains("50 % fewer tasks"), "{weaker:?}");
}

#[test]
fn only_ceilings_with_the_same_requirements_are_compared() {
    two_forms!();
    for command in first_or_all(["find", "run", "plan"]) {
        let sandbox = Sandbox::with(HUB);
        let output = compared(
            &sandbox,
            &[command, "scenario.toml"],
            "ceiling.requirements=['peak utilization < 99 %']",
        );
        assert!(output.code == Some(97) && output.stderr.contains("different questions"), "{output:?}");
        let respelled = "ceiling.requirements=['peak utilization <= 0.8']";
        assert_eq!(compared(&sandbox, &[command, "scenario.toml"], respelled).code, Some(0), "{command}");
    }
}

#[test]
fn ceilings_without_their_requirements_are_compared_with_a_note() {
    let sandbox = Sandbox::with(HUB);
    compared(&sandbox, &["find", "scenario.toml"], HARMFUL[0].1);
    let path = sandbox.path("base/manifest.json");
    let mut manifest: serde_json::Value =
        serde_json::from_slice(&std::fs::read(&path).expect("it was written")).expect("it is JSON");
    manifest.as_object_mut().expect("it is a table").retain(|key, _| key != "requirements" && key != "work");
    sandbox.write("base/manifest.json", manifest.to_string());
    let output = sandbox.ceiling(&["compare", "base", "new"]);
    assert!(
        output.code == Some(98) && output.stdout.contains("did not record the requirements"),
        "{output:?}"
    );
}

#[test]
fn a_verdict_that_flips_fails_the_gate() {
    let run = ["run", "scenario.toml", "--agents", "40"];
    let output = compared(&Sandbox::with(QUOTA), &run, "model[0].tokens_per_minute=125000");
    assert!(output.code == Some(98) && output.stdout.contains("40 users no longer supported"), "{output:?}");
}

#[test]
fn searches_and_plans_are_compared_by_their_ceilings() {
    two_forms!();
    let recording = in_repository("tests/data/recordings/langgraph_openinference_6users.jsonl.gz");
    let plan = ["plan", recording.to_str().expect("the path is UTF-8"), "--scale", "1"];
    let find = ["find", "scenario.toml"];
    for (command, setting) in first_or_all([(&find[..], HARMFUL[1].1), (&plan, "provider.concurrency=2")]) {
        let sandbox = Sandbox::with(HUB);
        let output = compared(&sandbox, command, setting);
        assert!(ceilings(&output).is_some_and(|(before, after)| after < before), "{output:?}");
        assert_eq!([output.code, sandbox.ceiling(&["compare", "new", "base"]).code], [Some(98), Some(0)]);
    }
}

/// The hub's tasks take 4.8 s, and the bus's 4 s.
const HUB_AND_BUS: &str = r#"
agents = [5]
replicates = 3
duration = "100 s"
warm_up = "10 s"
workload.task.solve = "4 s"
topology = [{ name = "hub", coordination.hub = { result = "800 ms" } }, { name = "a bus", coordination.event_spine = {} }]
"#;

#[test]
fn two_topologies_of_one_result_are_compared() {
    let sandbox = Sandbox::with(HUB_AND_BUS);
    sandbox.ceiling(&["run", "scenario.toml", "--out", "out"]).data();
    let code = |pair| sandbox.ceiling(&["compare", "out", "--topologies", pair, "--metric", "latency"]).code;
    assert_eq!(["a bus,hub", "hub,a bus"].map(code), [Some(98), Some(0)]);
    assert!(sandbox.ceiling(&["compare", "out", "--topologies", "hub,bsu"]).failure().contains("a bus"));
}

#[test]
fn a_requirement_on_the_command_line_decides_the_exit_code() {
    let code = |scenario, requirement| {
        Sandbox::with(scenario).ceiling(&["run", "scenario.toml", "--require", requirement]).code
    };
    assert_eq!(["ceiling >= 60", "app ceiling >= 80"].map(|text| code(HUB, text)), [Some(0), Some(99)]);
    let between = ["hub latency <= 1.3 * a bus", "hub latency <= 1.1 * a bus"];
    assert_eq!(between.map(|text| code(HUB_AND_BUS, text)), [Some(0), Some(99)]);
    let wrong = ["hbu ceiling > 5", "latency", "latency < 2 * app"];
    assert_eq!(wrong.map(|text| code(HUB, text)), [Some(2); 3]);
    let once = ["run", "scenario.toml", "--replicates", "1", "--require", between[1]];
    assert_eq!(Sandbox::with(HUB_AND_BUS).ceiling(&once).code, Some(99));
}

#[test]
fn a_requirement_is_written_to_junit_and_the_step_summary() {
    let sandbox = Sandbox::with(HUB);
    let run = ["run", "scenario.toml", "--require", "latency < 1 s", "--junit", "junit.xml"];
    let output = sandbox.command(&run).env("GITHUB_STEP_SUMMARY", "summary.md").output();
    assert_eq!(output.expect("the program starts").status.code(), Some(99));
    let read = |name| std::fs::read_to_string(sandbox.path(name)).expect("the file was written");
    assert!(read("junit.xml").contains("<failure") && read("junit.xml").contains("latency &lt; 1 s"));
    assert!(read("summary.md").contains("latency"));
}

#[test]
fn run_narrows_a_ceiling_without_more_rows_and_writes_the_page() {
    let sandbox = Sandbox::with(HUB);
    let output = sandbox.ceiling(&["run", "scenario.toml", "--agents", "30,300", "--out", "out"]);
    let ceiling =
        output.data().strip_prefix("app: supports ").and_then(|rest| rest.split(' ').next()?.parse().ok());
    assert!(ceiling.is_some_and(|ceiling: f64| (69.0..73.0).contains(&ceiling)), "{output:?}");
    assert!(output.stdout.lines().all(|line| line.chars().count() <= 100), "{output:?}");
    let files = sandbox.contents("out");
    assert_eq!(String::from_utf8_lossy(&files["runs.csv"]).lines().count(), 1 + 2 * 3);
    assert!(files.contains_key("report.html"));
}
