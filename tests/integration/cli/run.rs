//! Tests the output and result files of `ceiling run`, and that they are deterministic.

use ceiling_testing::{sized, two_forms};
use insta::assert_snapshot;

use super::{GOOD, NO_SEARCH, Sandbox};

/// 2 topologies × 5 sizes × 20 replicates.
const TWO_HUNDRED_RUNS: &str = r#"replicates = 20
agents = [1, 2, 5, 10, 20]
duration = "60 s"
warm_up = "10 s"
[[topology]]
name = "hub"
[topology.coordination.hub]
cores = 2
result = { exponential = { mean = "150 ms" } }
[topology.transport]
jitter = { exponential = { mean = "1 ms" } }
loss = 0.01
[[topology]]
name = "independent"
[topology.coordination.independent]
"#;

/// Two topologies with a learning strategy, and one without.
const LEARNING: &str = r#"replicates = 2
agents = [5, 10]
duration = "100 s"
warm_up = "20 s"
[workload.problems]
count = 50
popularity = 1.0
families = 10
[[topology]]
name = "hub that remembers"
[topology.coordination.hub]
result = { exponential = { mean = "40 ms" } }
[topology.learning.hub_memory]
[[topology]]
name = "routing"
[topology.coordination.independent]
[topology.learning.outcome_routing]
[[topology]]
name = "alone"
[topology.coordination.independent]
"#;

#[test]
fn the_table_goes_to_stdout_and_progress_to_stderr() {
    let sandbox = Sandbox::with(GOOD.replace("\"60 s\"", "\"10 min\""));
    let output = sandbox.ceiling(&["run", "scenario.toml", "--jobs", "1"]);
    assert!(output.data().starts_with("hub: supports 108 ± 2 agents"), "{}", output.stdout);
    assert!(output.data().contains("\n\ntopology "), "{}", output.stdout);
    let lines: Vec<&str> = output.stderr.lines().collect();
    assert!(lines[0].starts_with("1 of 4 runs done, "), "{}", output.stderr);
    assert_eq!(
        lines[lines.len() - 2..],
        [
            "wrote the page results/scenario/report.html, which links 24 more files;",
            "    the chart is results/scenario/ceiling.svg"
        ]
    );
}

#[test]
fn quiet_prints_nothing_to_stderr() {
    let output = Sandbox::with(GOOD).ceiling(&["run", "scenario.toml", "--quiet"]);
    assert_eq!((output.code, output.stderr.as_str()), (Some(0), ""));
}

#[test]
fn csv_output_equals_the_summary_file() {
    let sandbox = Sandbox::with(GOOD);
    let output = sandbox.ceiling(&["run", "scenario.toml", "--format", "csv", "--out", "out"]);
    assert_eq!(output.data().as_bytes(), sandbox.contents("out")["summary.csv"]);
}

#[test]
fn json_has_every_cell() {
    let output = Sandbox::with(GOOD).ceiling(&["run", "scenario.toml", "--format", "json"]);
    let json: serde_json::Value = serde_json::from_str(output.data()).expect("valid JSON");
    let cells = json["cells"].as_array().expect("a JSON array").iter();
    assert_eq!(cells.map(|cell| cell["agents"].as_u64()).collect::<Vec<_>>(), [Some(5), Some(10)]);
}

#[test]
fn a_single_agent_can_be_simulated() {
    let output = Sandbox::with(GOOD).ceiling(&["run", "scenario.toml", "--agents", "1", "--quiet"]);
    assert!(output.data().lines().any(|line| line.starts_with("hub")), "{}", output.stdout);
}

#[test]
fn a_million_agents_can_be_simulated() {
    two_forms!();
    let agents = sized("100000", "1000000");
    let changes = ["--agents", agents, "--replicates", "1", "--topology", "independent"];
    let short = ["--set", "duration=3 s", "--set", "warm_up=1 s", "--set", "drain=1 s"];
    let arguments = [&["run", "scenario.toml", "--quiet"], &changes as &[&str], &short].concat();
    let output = Sandbox::with(TWO_HUNDRED_RUNS).ceiling(&arguments);
    assert!(output.data().contains(&format!("independent  {agents}")), "{}", output.stdout);
}

#[test]
fn the_results_do_not_depend_on_the_thread_count_or_cpu_features() {
    two_forms!();
    let sandbox = Sandbox::with(TWO_HUNDRED_RUNS);
    let without_avx = "glibc.cpu.hwcaps=-AVX2_Usable,-AVX2,-FMA,-FMA_Usable,-AVX512F";
    let runs_csv = |jobs, tunables| {
        let arguments = ["run", "scenario.toml", "--quiet", "--out", "out", "--jobs", jobs];
        let arguments = [&arguments[..], sized(&NO_SEARCH[..], &[])].concat();
        let output = sandbox.command(&arguments).env("GLIBC_TUNABLES", tunables).output();
        sandbox.capture(&output.expect("the program starts")).data();
        sandbox.contents("out").remove("runs.csv").expect("the file was written")
    };
    let one = runs_csv("1", "");
    assert_eq!(one.iter().filter(|byte| **byte == b'\n').count(), 201);
    let cases = [("2", ""), ("1", ""), ("2", without_avx)];
    for (jobs, tunables) in cases.into_iter().skip(sized(2, 0)) {
        assert!(runs_csv(jobs, tunables) == one, "--jobs {jobs}, {tunables}");
    }
}

#[test]
fn verify_prints_the_hash_of_the_runs_file_that_run_writes() {
    let sandbox = Sandbox::with(TWO_HUNDRED_RUNS);
    let output = sandbox.ceiling(&["verify", "scenario.toml", "--quiet", "--agents", "5,10"]);
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--agents", "5,10", "--out", "out"]).data();
    let hash = blake3::hash(&sandbox.contents("out")["runs.csv"]).to_hex().to_string();
    assert_snapshot!(output.data().replace(&hash, "[HASH of runs.csv]"), @"both passes gave identical results for 80 runs: blake3 [HASH of runs.csv]");
    assert_eq!(output.stderr, "");
}

#[test]
fn check_prints_the_run_count_of_each_valid_scenario() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.write("one.toml", GOOD.replace("[5, 10]", "[5]").replace("replicates = 2", "replicates = 1"));
    assert_snapshot!(sandbox.ceiling(&["check", "scenario.toml", "one.toml"]).data(), @"
    scenario.toml: valid, 1 topology × 2 agent counts × 2 replicates = 4 runs
    one.toml: valid, 1 topology × 1 agent count × 1 replicate = 1 run
    ");
}

#[test]
fn init_followed_by_run_produces_results() {
    let sandbox = Sandbox::with("");
    assert_snapshot!(sandbox.ceiling(&["init", "first.toml"]).code_and_stderr(), @"
    exit code: 0
    wrote first.toml; next: ceiling run first.toml
    ");
    let output = sandbox.ceiling(&["run", "first.toml", "--agents", "10", "--replicates", "1", "--quiet"]);
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    assert!(sandbox.names("results/first").contains(&"latency.svg".to_owned()));
}

#[test]
fn learning_scenarios_write_additional_tables_and_charts() {
    let sandbox = Sandbox::with(LEARNING);
    let output = sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out"]);
    assert!(output.data().contains("\n\ntopology "), "{}", output.stdout);
    assert!(output.stdout.lines().all(|line| line.chars().count() <= 150), "{}", output.stdout);
    let files = sandbox.contents("out");
    let manifest: serde_json::Value = serde_json::from_slice(&files["manifest.json"]).expect("valid JSON");
    for name in ["propagation.csv", "synthesis_paths.csv"] {
        let hash = blake3::hash(&files[name]).to_hex().to_string();
        assert_eq!(manifest["files_blake3"][name], hash, "{name}");
    }
    for chart in ["redundant_work", "synthesis_paths", "load", "traffic", "propagation"] {
        assert!(files.contains_key(&format!("{chart}.svg")), "{chart}");
        assert!(files.contains_key(&format!("{chart}.png")), "{chart}");
    }
}

#[test]
fn a_workload_without_problems_writes_no_learning_results() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out"]);
    let names = sandbox.names("out");
    for name in ["propagation.csv", "synthesis_paths.csv", "redundant_work.svg", "traffic.svg"] {
        assert!(!names.contains(&name.to_owned()), "{name} among {names:?}");
    }
}

#[test]
fn charts_are_drawn_for_16_topologies() {
    let mut text = String::from("agents = [1]\nreplicates = 1\nduration = \"10 s\"\nwarm_up = \"0 s\"\n");
    for number in 0..16 {
        text += &format!("[[topology]]\nname = \"t{number}\"\ncoordination.independent = {{}}\n");
    }
    let sandbox = Sandbox::with(&text);
    let output = sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out"]);
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    assert!(sandbox.names("out").contains(&"time_parts.svg".to_owned()));
}

#[test]
fn a_backlog_that_never_completes_is_reported() {
    two_forms!();
    let text = "agents = [1]\nworkload.backlog.jobs = 4\nfault = [{ of = 'hub', at = '0 s' }]\nbudget.events = 10000\n\
                topology = [{ name = 'hub', coordination.hub = {} }]";
    let output = Sandbox::with(text).ceiling(&["run", "scenario.toml", "--quiet"]);
    assert!(output.data().starts_with("hub: undecided for 1 agent: a run needs more events"), "{output:?}");
    let text = text.replace("budget.events = 10000", sized("replicates = 1", ""));
    let output = Sandbox::with(text).ceiling(&["run", "scenario.toml"]);
    assert!(output.data().starts_with("hub: the work fails with 1 agent: work is stuck"), "{output:?}");
}

#[test]
fn the_page_links_every_other_file_of_the_run() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.ceiling(&[&["run", "scenario.toml", "--out", "out"][..], &super::NO_SEARCH].concat()).data();
    let page = std::fs::read_to_string(sandbox.path("out/report.html")).expect("a page");
    let links = page.split("<a href=\"./").skip(1).filter_map(|rest| rest.split('"').next());
    let mut names: Vec<&str> = links.chain(["report.html"]).collect();
    names.sort_unstable();
    assert_eq!(names, sandbox.names("out"));
}
