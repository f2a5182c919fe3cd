//! Tests sweeps with one axis. Each value must give the same results as a separate run with `--set`.

use insta::assert_snapshot;

use super::{GOOD, Sandbox};

/// An axis to append to [`GOOD`].
pub(super) const SWEEP: &str = r#"
[[sweep.axis]]
key = "topology.coordination.hub.cores"
values = [1, 2, 4]
label = "cores of the hub"
"#;

pub(super) fn swept() -> String {
    format!("{GOOD}{SWEEP}")
}

fn read_file(sandbox: &Sandbox, directory: &str, name: &str) -> String {
    String::from_utf8(sandbox.contents(directory).remove(name).expect("the file was written"))
        .expect("the file is UTF-8")
}

/// Returns the rows of a CSV file without the header.
fn rows(text: &str) -> Vec<&str> {
    text.lines().skip(1).collect()
}

#[test]
fn each_value_matches_a_separate_run_with_that_value_set() {
    let sandbox = Sandbox::with(swept());
    sandbox.write("plain.toml", GOOD);
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "swept"]).data();
    let values = ["1", "2", "4"];
    for value in values {
        let set = format!("topology.coordination.hub.cores={value}");
        sandbox.ceiling(&["run", "plain.toml", "--quiet", "--out", value, "--set", &set]).data();
    }
    for name in ["runs.csv", "summary.csv", "timeline.csv"] {
        let mut expected = Vec::new();
        for value in values {
            let separate = read_file(&sandbox, value, name);
            expected.extend(rows(&separate).iter().map(|row| format!("{value},{row}")));
        }
        let together = read_file(&sandbox, "swept", name);
        assert!(together.starts_with("topology.coordination.hub.cores,topology,agents,"), "{name}");
        assert_eq!(rows(&together), expected, "{name}");
    }
}

#[test]
fn overrides_apply_to_all_swept_values() {
    let sandbox = Sandbox::with(swept());
    let changes = ["--agents", "5", "--replicates", "1", "--seed", "7", "--set", "topology.transport.loss=0"];
    let arguments = [&["run", "scenario.toml", "--quiet", "--out", "out"], &changes as &[&str]].concat();
    sandbox.ceiling(&arguments).data();
    let runs = read_file(&sandbox, "out", "runs.csv");
    let prefixes: Vec<String> =
        rows(&runs).iter().map(|row| row.split(',').take(4).collect::<Vec<_>>().join(",")).collect();
    assert_eq!(prefixes, ["1,hub,5,0", "2,hub,5,0", "4,hub,5,0"]);
}

#[test]
fn the_results_do_not_depend_on_the_thread_count() {
    let sandbox = Sandbox::with(swept());
    for jobs in ["1", "2"] {
        sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", jobs, "--jobs", jobs]).data();
    }
    let without_timing = |directory| {
        let mut contents = sandbox.contents(directory);
        assert!(contents.remove("timing.csv").is_some());
        contents
    };
    assert!(without_timing("1") == without_timing("2"));
}

#[test]
fn verify_covers_every_value_and_matches_the_output_of_run() {
    let sandbox = Sandbox::with(swept());
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out"]).data();
    let hash = blake3::hash(&sandbox.contents("out")["runs.csv"]).to_hex().to_string();
    let output = sandbox.ceiling(&["verify", "scenario.toml", "--quiet"]);
    assert_snapshot!(output.data().replace(&hash, "[HASH of runs.csv]"), @"both passes gave identical results for 12 runs: blake3 [HASH of runs.csv]");
}

#[test]
fn check_counts_every_value() {
    let output = Sandbox::with(swept()).ceiling(&["check", "scenario.toml", "--quiet"]);
    assert_snapshot!(output.data(), @"scenario.toml: valid, 3 values × 1 topology × 2 agent counts × 2 replicates = 12 runs");
}

#[test]
fn progress_counts_the_runs_of_all_values() {
    let output = Sandbox::with(swept()).ceiling(&["run", "scenario.toml", "--jobs", "1"]);
    assert!(output.stderr.contains("6 of 12 runs done, "), "{}", output.stderr);
}

#[test]
fn a_sweep_round_trips_through_show() {
    let sandbox = Sandbox::with(swept());
    let shown = sandbox.ceiling(&["show", "scenario.toml"]).data().to_owned();
    assert!(
        shown.contains("[[sweep.axis]]\nkey = \"topology.coordination.hub.cores\"\nvalues = [1, 2, 4]\n"),
        "{shown}"
    );
    sandbox.write("again.toml", &shown);
    assert_eq!(sandbox.ceiling(&["show", "again.toml"]).data(), shown);
}

#[test]
fn the_manifest_contains_the_sweep() {
    let sandbox = Sandbox::with(swept());
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out"]).data();
    let manifest: serde_json::Value =
        serde_json::from_slice(&sandbox.contents("out")["manifest.json"]).expect("valid JSON");
    let shown = sandbox.ceiling(&["show", "scenario.toml"]);
    // `show` adds a comment to each key that has a second spelling.
    let lines =
        shown.data().lines().map(|line| line.split_once("  # same as ").map_or(line, |(code, _)| code));
    let expected: String = lines.map(|line| format!("{line}\n")).collect();
    assert_eq!(manifest["resolved_scenario"].as_str(), Some(expected.as_str()));
}

#[test]
fn a_sweep_draws_charts_against_the_swept_value() {
    let sandbox = Sandbox::with(swept());
    let output = sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out", "--agents", "10"]);
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    let names = sandbox.names("out");
    let charts: Vec<&String> = names.iter().filter(|name| name.ends_with(".svg")).collect();
    assert_eq!(charts, ["answer.svg", "coordination.svg", "latency.svg", "throughput.svg"]);
    assert!(read_file(&sandbox, "out", "latency.svg").contains("cores of the hub"));
}

#[test]
fn a_sweep_with_several_agent_counts_draws_one_chart_per_metric() {
    let sandbox = Sandbox::with(swept());
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out"]).data();
    let charts = sandbox.names("out").into_iter().filter(|name| name.ends_with(".svg"));
    let expected = [
        "answer.svg",
        "coordination_cpu.svg",
        "coordination_hottest.svg",
        "latency_mean.svg",
        "latency_p99.svg",
        "throughput.svg",
    ];
    assert_eq!(charts.collect::<Vec<String>>(), expected);
}

#[test]
fn a_requested_map_is_drawn_only_with_at_least_two_agent_counts() {
    let map = "[sweep.map]\nmetric = \"hub_cpu_ratio\"\ncontours = [\"80 %\", 0.95]\n";
    let sandbox = Sandbox::with(format!("{GOOD}{SWEEP}{map}"));
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out"]).data();
    assert!(read_file(&sandbox, "out", "map.svg").contains("Where does hub CPU cross 80 % and 0.95?"));
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "one", "--agents", "5"]).data();
    assert!(!sandbox.names("one").contains(&"map.svg".to_owned()));
    let shown = sandbox.ceiling(&["show", "scenario.toml"]).data().to_owned();
    sandbox.write("again.toml", &shown);
    assert_eq!(sandbox.ceiling(&["show", "again.toml"]).data(), shown);
}

#[test]
fn a_table_is_printed_for_each_value() {
    let output =
        Sandbox::with(swept()).ceiling(&["run", "scenario.toml", "--quiet", "--verbose", "--agents", "5"]);
    let prefixes = output.data().lines().map(|line| line.split("  ").next().unwrap_or_default());
    assert_snapshot!(prefixes.collect::<Vec<_>>().join("\n"), @"
    hub: peak utilization is 5.95 % at cores of the hub = 1, and 1.49 % at cores of the hub = 4.

    topology.coordination.hub.cores = 1

    topology
    hub

    censored: some tasks were unfinished at the end of the drain period, so latencies are lower bounds

    topology.coordination.hub.cores = 2

    topology
    hub

    censored: some tasks were unfinished at the end of the drain period, so latencies are lower bounds

    topology.coordination.hub.cores = 4

    topology
    hub

    censored: some tasks were unfinished at the end of the drain period, so latencies are lower bounds
    ");
}

#[test]
fn csv_output_is_one_table_and_json_output_is_one_list() {
    let sandbox = Sandbox::with(swept());
    let run = |format| {
        let output =
            sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out", "--format", format]);
        output.data().to_owned()
    };
    assert_eq!(run("csv"), read_file(&sandbox, "out", "summary.csv"));
    let json: serde_json::Value = serde_json::from_str(&run("json")).expect("valid JSON");
    let list = json.as_array().expect("a JSON array").iter();
    let summaries = list.map(|entry| {
        format!(
            "{} {}",
            entry["axes"]["topology.coordination.hub.cores"],
            entry["cells"].as_array().map_or(0, Vec::len)
        )
    });
    assert_eq!(summaries.collect::<Vec<String>>(), ["\"1\" 2", "\"2\" 2", "\"4\" 2"]);
}

/// An axis that sets two keys to the same value.
const MULTI_KEY_SWEEP: &str = r#"
[[sweep.axis]]
key = ["agent.send", "agent.handle"]
values = ["1 ms", "2 ms"]
"#;

#[test]
fn several_keys_take_each_value_together() {
    let sandbox = Sandbox::with(format!("{GOOD}{MULTI_KEY_SWEEP}"));
    sandbox.write("plain.toml", GOOD);
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "swept"]).data();
    let mut expected = Vec::new();
    for value in ["1 ms", "2 ms"] {
        let set = ["agent.send", "agent.handle"].map(|key| format!("{key}={value}"));
        let changes = ["--out", value, "--set", &set[0], "--set", &set[1]];
        sandbox.ceiling(&[&["run", "plain.toml", "--quiet"], &changes as &[&str]].concat()).data();
        let separate = read_file(&sandbox, value, "runs.csv");
        expected.extend(rows(&separate).iter().map(|row| format!("{value},{row}")));
    }
    assert_eq!(rows(&read_file(&sandbox, "swept", "runs.csv")), expected);
    assert!(read_file(&sandbox, "swept", "latency_mean.svg").contains("agent.send = agent.handle"));
}

#[test]
fn an_axis_with_several_keys_names_all_of_them_in_the_output() {
    let sandbox = Sandbox::with(format!("{GOOD}{MULTI_KEY_SWEEP}"));
    let shown = sandbox.ceiling(&["show", "scenario.toml"]).data().to_owned();
    assert!(shown.contains("key = [\"agent.send\", \"agent.handle\"]\n"), "{shown}");
    let run = ["run", "scenario.toml", "--quiet", "--verbose", "--agents", "5"];
    let output = sandbox.ceiling(&run);
    assert!(output.data().contains("\n\nagent.send = agent.handle = 1 ms\n"), "{}", output.data());
    let json = sandbox.ceiling(&[&run, &["--format", "json"] as &[&str]].concat());
    let json: serde_json::Value = serde_json::from_str(json.data()).expect("valid JSON");
    assert_eq!(json[0]["axes"], serde_json::json!({ "agent.send = agent.handle": "1 ms" }));
}

#[test]
fn a_sweep_can_be_given_on_the_command_line() {
    let sandbox = Sandbox::with(GOOD);
    let sweep = ["--set", "sweep.axis=[{ key = 'duration', values = ['30 s', '60 s'] }]"];
    let output = sandbox.ceiling(&[&["check", "scenario.toml", "--quiet"], &sweep as &[&str]].concat());
    assert_snapshot!(output.data(), @"scenario.toml: valid, 2 values × 1 topology × 2 agent counts × 2 replicates = 8 runs");
    let mistyped = ["--set", "sweep.axis=[{ key = 'duratoin', values = ['30 s', '60 s'] }]"];
    let output = sandbox.ceiling(&[&["check", "scenario.toml"], &mistyped as &[&str]].concat());
    assert_snapshot!(output.failure(), @"
    exit code: 65
    error: unknown key `duratoin`
     |
     | --set sweep.axis=[{ key = 'duratoin', values = ['30 s', '60 s'] }]
     |                            ^^^^^^^^
     |
     = help: did you mean `duration`?
    ");
}

/// The hub is at 80 % with 0.8 ÷ cpu tasks/s, and each agent sends one every 10 s + cpu, plus a short wait.
#[test]
fn each_combination_without_agents_has_its_own_ceiling() {
    let sandbox = Sandbox::with(
        "replicates = 2\nduration = '5 min'\nwarm_up = '1 min'\nceiling.precision = '10 %'\n\
         workload.task.solve.exponential.mean = '10 s'\nworkload.arrivals.closed.think = '0 s'\n\
         topology = [{ name = 'hub', coordination.hub.cores = 1 }]\n\
         sweep.axis = [{ key = 'workload.result.cpu', values = ['200 ms', '50 ms'] }]\n",
    );
    let output = sandbox.ceiling(&["run", "scenario.toml", "--quiet"]);
    let text = output.data();
    for (cpu, expected) in [("200 ms", 42.0), ("50 ms", 162.0)] {
        let (_, rest) = text.split_once(&format!("{cpu}: supports ")).unwrap_or_else(|| panic!("{text}"));
        let ceiling: f64 = rest.split(' ').next().unwrap().parse().unwrap();
        assert!((ceiling / expected - 1.0).abs() < 0.1, "{text}");
    }
}
