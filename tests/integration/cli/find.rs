//! Tests `ceiling find` and `ceiling coverage`: their answers, output files and errors.

use ceiling_testing::{first_or_all, two_forms};

use super::{GOOD, Sandbox, check_error};

#[test]
fn the_files_are_the_same_for_any_number_of_threads() {
    let sandbox = Sandbox::with(GOOD);
    let found = |jobs: &str| {
        let search = ["find", "scenario.toml", "--precision", "5%", "--out", jobs, "--jobs", jobs];
        sandbox.ceiling(&search).data().to_owned()
    };
    assert_eq!(found("1"), found("2"));
    let (one, two) = (sandbox.contents("1"), sandbox.contents("2"));
    assert_eq!(one.keys().collect::<Vec<_>>(), two.keys().collect::<Vec<_>>());
    let names =
        ["ceilings.csv", "crossings.csv", "evaluations.csv", "manifest.json", "answer.svg", "ceilings.svg"];
    assert!(names.iter().all(|name| one.contains_key(*name)), "{:?}", one.keys());
    assert!(one == two, "a file differs");
}

#[test]
fn the_answer_and_table_give_the_ceiling_and_the_bottleneck() {
    let sandbox = Sandbox::with(GOOD);
    let search = ["find", "scenario.toml", "--precision", "5%", "--quiet"];
    let output = sandbox.ceiling(&search);
    let table = output.data();
    let answer = table.lines().next().unwrap_or_default();
    assert!(answer.starts_with("hub: supports ") && answer.contains("hub CPU (80 % utilization"), "{table}");
    let row = table.lines().skip_while(|line| !line.starts_with("topology ")).nth(1).unwrap_or_default();
    assert!(row.starts_with("hub ") && row.contains(" ±"), "{table}");
    assert!(row.contains("peak utilization <= 80 %  hub CPU "), "{table}");
    let verbose = sandbox.ceiling(&[&search[..], &["--verbose"]].concat());
    let details = verbose.data();
    let is_precise = |line: &str| line.starts_with("hub ") && line.ends_with("precision reached");
    assert!(details.lines().any(is_precise) && details.contains("contention α"), "{details}");
    assert_eq!(output.stderr, "");
    assert_eq!(sandbox.names("results"), ["scenario_ceilings", "scenario_ceilings.cells"]);
}

/// The price must apply to the value at which the limit is crossed, not to an end of the range.
#[test]
fn a_priced_continuous_knob_needs_the_same_value_as_without_a_price() {
    let sandbox = Sandbox::with(super::compare::HUB);
    let knob = "topology.coordination.hub.result.exponential.mean=10ms..150ms@2";
    let output =
        sandbox.ceiling(&["find", "scenario.toml", "--topology", "hub", "--agents", "300", "--knob", knob]);
    let answer = output.data().lines().next().unwrap_or_default();
    let needed_ms = answer.split_once(" = ").and_then(|(_, rest)| rest.split_once(" ms (currently 150 ms)"));
    let needed_ms: f64 = needed_ms.and_then(|(number, _)| number.parse().ok()).expect(answer);
    // 300 agents finish a task every 9.8 s, and 2 cores may be 80 % utilized: 1.6 × 9.8 s ÷ 300 = 52 ms.
    assert!((needed_ms - 52.0).abs() < 3.0, "{answer}");
}

/// The ceiling is about 92 agents.
#[test]
fn the_answer_says_whether_the_given_agent_count_is_supported() {
    let sandbox = Sandbox::with(GOOD);
    for (agents, verdict) in
        [("1", " 1 agent is within the requirements."), ("500", " 500 agents are too many.")]
    {
        let output = sandbox.ceiling(&["find", "scenario.toml", "--precision", "5%", "--agents", agents]);
        let answer = output.data().replace("\n    ", " ");
        assert!(answer.contains(verdict), "{}", output.stdout);
        assert!(output.stderr.contains("hub: searching, topology 1 of 1"), "{}", output.stderr);
    }
}

#[test]
fn a_light_load_needs_only_one_agent() {
    let rate = "workload.arrivals.poisson.rate=0.001 /s";
    let search =
        ["find", "scenario.toml", "--agents", "8", "--set", rate, "--set", "duration=600 s", "--quiet"];
    let output = Sandbox::with(GOOD).ceiling(&search);
    assert!(output.data().starts_with("hub: 1 agent is enough."), "{}", output.stdout);
    assert!(output.stdout.contains("  at most 1"), "{}", output.stdout);
}

#[test]
fn knob_and_ceiling_searches_write_to_separate_directories() {
    let sandbox = Sandbox::with(GOOD);
    let search = ["find", "scenario.toml", "--agents", "20", "--quiet", "--precision", "10%"];
    for option in [&[][..], &["--knob", "topology.coordination.hub.cores=1..8"]] {
        sandbox.ceiling(&[&search, option].concat()).data();
    }
    let names = sandbox.names("results");
    assert!(["scenario_ceilings", "scenario_knob"].iter().all(|name| names.contains(&(*name).to_owned())));
}

#[test]
fn a_search_without_a_result_reports_the_limit_that_stopped_it() {
    let sandbox = Sandbox::with(GOOD);
    let output = sandbox.ceiling(&["find", "scenario.toml", "--agents-max", "8"]);
    assert!(output.data().contains("no bottleneck up to the search limit of 8 agents"), "{}", output.stdout);
    let output = sandbox.ceiling(&["find", "scenario.toml", "--events-max", "1000"]);
    assert!(output.data().contains("exhausted its event budget of 1,000 per topology"), "{}", output.stdout);
}

#[test]
fn an_invalid_limit_is_reported_at_its_location() {
    let sandbox = Sandbox::with(GOOD);
    let error =
        sandbox.ceiling(&["find", "scenario.toml", "--limit", "p99 coordnation latency < 30 s"]).failure();
    assert!(
        error.starts_with("exit code: 65\nerror: --require \"p99 coordnation latency < 30 s\""),
        "{error}"
    );
    assert!(error.contains("unknown metric `p99 coordnation latency`"), "{error}");
    let table =
        "[ceiling]\nlimits = [\"hub CPU 80 %\", \"hub CPU < 80 ms\"]\nprecision = \"0 %\"\n[[topology]]";
    let error = check_error("[[topology]]", table);
    for message in [
        "\"hub CPU 80 %\" has no comparison operator",
        "invalid requirement for hub CPU: ",
        "`precision` must be above zero",
    ] {
        assert!(error.contains(message), "{error}");
    }
    assert!(error.contains("^^^^^^^^^^^^^^"), "{error}");
}

#[test]
fn an_invalid_search_is_rejected_with_help() {
    let cases = [
        (&["--over", "topology.name"][..], "`topology.name` is not a positive number"),
        (&["--over", "workload.arrivals.rate"], "`workload.arrivals.rate` is not a positive number"),
        (&["--over", "topology.coordination.hub.cores"], "the scenario has 2"),
        (&["--knob", "topology.coordination.hub.cores"], "has no `=` and range after the key"),
        (&["--knob", "topology.coordination.hub.cores=4"], "has no `..` in its range"),
        (&["--knob", "topology.coordination.hub.cores=4..4"], "has an invalid range"),
        (&["--knob", "topology.transport.latency=1 ms..2 s"], "different units"),
        (&["--crossover", "latancy"], "unknown metric `latancy`"),
        (&["--topology", "hbu"], "no topology `hbu`"),
    ];
    let sandbox = Sandbox::with(GOOD);
    for (arguments, message) in cases {
        let error = sandbox.ceiling(&[&["find", "scenario.toml"], arguments].concat()).failure();
        assert!(error.starts_with("exit code: 2\n") && error.contains(message), "{arguments:?}: {error}");
        assert!(error.contains("help: "), "{error}");
    }
    assert_eq!(sandbox.names(""), ["scenario.toml"], "no file may be written");
}

#[test]
fn a_knob_with_an_unknown_key_suggests_a_similar_key() {
    let sandbox = Sandbox::with(GOOD);
    let knob = "topology.coordination.hub.coers=1..8";
    let error = sandbox.ceiling(&["find", "scenario.toml", "--agents", "20", "--knob", knob]).failure();
    assert!(error.starts_with("exit code: 65\n") && error.contains("cores"), "{error}");
}

#[test]
fn a_crossover_between_two_topologies_is_found() {
    let far = "name = \"far\"\ntransport.latency = \"400 ms\"\ncoordination.hub = { cores = 8, result = \"150 ms\" }\n";
    let sandbox = Sandbox::with(format!("{GOOD}[[topology]]\n{far}"));
    let search =
        ["find", "scenario.toml", "--precision", "5%", "--crossover", "mean task latency", "--quiet"];
    let output = sandbox.ceiling(&search);
    assert!(output.data().contains("mean task latency  hub"), "{}", output.stdout);
    assert!(sandbox.names("results/scenario_ceilings").contains(&"crossovers.csv".to_owned()));
}

#[test]
fn neither_of_two_identical_topologies_is_reported_as_better() {
    let twin = "name = \"twin\"\ntransport.loss = 0.01\ncoordination.hub = { cores = 2, result = { exponential = { mean = \"150 ms\" } } }\n";
    let sandbox = Sandbox::with(format!("{GOOD}[[topology]]\n{twin}"));
    let crossover = ["--crossover", "mean task latency", "--agents-max", "8", "--quiet"];
    let output = sandbox.ceiling(&[&["find", "scenario.toml"], &crossover[..]].concat());
    let row = output.data().lines().find(|line| line.starts_with("mean task latency"));
    let fields: Vec<&str> = row.unwrap_or_default().split_whitespace().collect();
    assert_eq!(fields.get(3..5), Some(&["–", "–"][..]), "{}", output.stdout);
}

#[test]
fn coverage_reports_a_percentage_and_requires_a_closed_form_ceiling() {
    let sandbox = Sandbox::with(GOOD.replacen("loss = 0.01", "loss = 0", 1));
    let output =
        sandbox.ceiling(&["coverage", "scenario.toml", "--seeds", "3", "--precision", "10%", "--quiet"]);
    assert!(output.data().contains(" %)"), "{}", output.stdout);
    assert_eq!(sandbox.names("results/scenario_coverage"), ["coverage.csv", "manifest.json"]);
    let error = Sandbox::with(GOOD).ceiling(&["coverage", "scenario.toml"]).failure();
    assert!(error.contains("topology `hub` has no closed-form ceiling"), "{error}");
}

/// An M/D/1 queue whose runs have only a few requests each.
const SPARSE: &str = r#"agents = [10]
duration = "2 h"
warm_up = "20 min"
workload.arrivals.poisson.rate = "0.002 /s"
topology = [{ name = "plain", coordination.hub.result = "1 ms" }]
model = [{ name = "m", concurrency = 1 }]
ceiling.limits = ["p95 latency < 30 s"]
body = [{ name = "lead", do = [{ call = "m", time = "20 s" }] }]"#;

/// The queue meets its requirement up to 46 agents, but some runs violate it with fewer.
#[test]
fn runs_with_few_requests_give_no_ceiling_beyond_the_search_limit() {
    let sandbox =
        Sandbox::with(SPARSE.replace("rate = \"0.002", "rate_per_agent = \"0.0001").replace("2 h", "50 min"));
    let output = sandbox.ceiling(&["find", "scenario.toml", "--agents-max", "36", "--set", "seed=2"]);
    let answer = output.data();
    assert!(answer.starts_with("plain: meets all requirements up to the search limit of 36"), "{answer}");
}

/// An exponential service time alone has a mean of 20 s and a 95th percentile of 59.9 s.
#[test]
fn a_requirement_that_few_requests_meet_by_chance_has_no_ceiling() {
    two_forms!();
    let sandbox = Sandbox::with(SPARSE.replace("time =", "time.exponential.mean ="));
    for requirement in first_or_all(["mean latency < 19 s", "p95 latency < 55 s"]) {
        let output = sandbox.ceiling(&[
            "find",
            "scenario.toml",
            "--over",
            "workload.arrivals.rate",
            "--require",
            requirement,
        ]);
        assert!(output.data().starts_with("plain: does not support"), "{}", output.data());
    }
}
