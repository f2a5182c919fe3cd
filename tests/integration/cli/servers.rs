//! Tests `find` and `plan` on self-hosted models whose throughput peaks and falls.

use std::collections::BTreeMap;

use ceiling_testing::{first_or_all, sized, two_forms};
use serde_json::Value;

use super::Sandbox;

const LLAMA: &str = r#"
topology = [{ name = "app", coordination.independent = {} }]
[[model]]
name = "llama"
server = { kv_tokens = 461376, step = "19.6 ms", step_per_sqrt_call = "0.36 ms", step_per_1k_context = "23 us", prefill_per_1k_tokens = "83.5 ms", delay = "150 ms" }
"#;

/// Each session repeats a prompt of 50,000 tokens 40 times, so nine contexts fit into the cache.
const SESSIONS: &str = r#"
agents = [4]
replicates = 4
duration = "3 h"
warm_up = "1 h"
workload.arrivals.closed.think = { exponential = { mean = "2 s" } }
body = [{ name = "agent", prompt = 50000, do = [{ count = { uniform = { lower = 20, upper = 60 } }, loop = [
  { call = "llama", output = { uniform = { lower = 20, upper = 60 } } }, { tool = "read", time = { exponential = { mean = "1 s" } } }] }] }]
"#;

type Row = BTreeMap<String, String>;

fn sandbox(scenario: &str) -> Sandbox {
    Sandbox::with(format!("{scenario}{LLAMA}"))
}

/// Runs a command on the scenario, and returns its answer and the rows of the result file `table`.
fn results(sandbox: &Sandbox, command: &str, table: &str, options: &[&str]) -> (String, Vec<Row>) {
    let output =
        sandbox.ceiling(&[&[command, "scenario.toml", "--quiet", "--out", command], options].concat());
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    let mut reader = csv::Reader::from_path(sandbox.path(command).join(table)).unwrap();
    (output.stdout, reader.deserialize().map(Result::unwrap).collect())
}

fn find(scenario: &str, options: &[&str]) -> (String, Row) {
    let (answer, mut rows) =
        results(&sandbox(scenario), "find", "ceilings.csv", &[options, &["--verbose"]].concat());
    (answer, rows.remove(0))
}

/// Overrides of [`SESSIONS`] for the quick form of a test.
fn brief() -> &'static [&'static str] {
    sized(&["--set", "replicates=2", "--set", "duration=80 min", "--set", "warm_up=20 min"], &[])
}

fn find_sessions(options: &[&str]) -> (String, Row) {
    find(SESSIONS, &[brief(), options].concat())
}

fn number(row: &Row, column: &str) -> f64 {
    row[column].parse().unwrap_or_else(|_| panic!("{column} is no number in {row:?}"))
}

#[test]
fn find_reports_the_peak_from_either_side_and_warns_that_it_is_approximate() {
    two_forms!();
    let cases = [("1", 1.0), ("200", 1.0), ("2", 4.0)];
    for (start, agents_per_client) in cases.into_iter().skip(sized(2, 0)) {
        let shared = format!("workload.arrivals.closed.agents_per_client={agents_per_client}");
        let (answer, row) = find_sessions(&["--agents", start, "--set", &shared]);
        assert!((7.0..10.0).contains(&(number(&row, "peak") / agents_per_client)), "{answer}");
        assert_eq!((&*row["station"], &*row["ending"]), ("model llama (KV cache)", "peak"));
        assert!((number(&row, "ceiling") / number(&row, "peak") - 0.8).abs() < 1e-6);
        assert!(answer.contains("cache hits fall") && answer.contains("the peak is approximate"), "{answer}");
    }
}

/// Replaces the default requirement by one that holds at any load.
const NO_HEADROOM: &str = "--require=mean latency < 1000 h";

#[test]
fn each_metric_of_a_server_is_a_limit() {
    two_forms!();
    let limits = ["p99 TTFT < 8 s", "time/token < 150 ms", "cache hits >= 80 %", "KV use <= 80 %"];
    for limit in first_or_all(limits) {
        let (answer, row) = find_sessions(&["--limit", limit, NO_HEADROOM, "--precision", "0.1"]);
        assert!((6.0..=13.0).contains(&number(&row, "ceiling")), "{limit}: {answer}");
    }
    // The cache holds 20 whole answers, or 40 that are half written.
    let long = "agents = [4]\nduration = '3 h'\nwarm_up = '1 h'\n\
                body = [{ name = 'agent', prompt = 100, do = [{ call = 'llama', output = { uniform = { lower = 4000, upper = 6000 } } }] }]";
    let options = [
        "--limit",
        "preemptions <= 0.01",
        NO_HEADROOM,
        "--set",
        "model.server.kv_tokens=100000",
        "--precision",
        "0.1",
    ];
    let (answer, row) = find(long, &[brief(), &options].concat());
    assert!((18.0..=40.0).contains(&number(&row, "ceiling")), "{answer}");
}

#[test]
fn a_minimum_throughput_is_met_up_to_a_load_beyond_the_peak() {
    two_forms!();
    let (answer, row) =
        find_sessions(&["--limit", "throughput >= 0.04 /s", NO_HEADROOM, "--precision", "0.1"]);
    assert!(number(&row, "ceiling") > number(&row, "peak") && number(&row, "ceiling") < 14.0, "{answer}");
    let (_, rest) = answer.split_once(" users, or ").unwrap_or_else(|| panic!("{answer}"));
    assert!(rest.split(' ').next().unwrap().parse::<f64>().unwrap() >= 0.04, "{answer}");
}

#[test]
fn no_peak_is_reported_without_a_fall_or_with_a_guessed_prefill_cost() {
    two_forms!();
    let (answer, row) = find_sessions(&["--set", "model.server.prefill_is_guessed=true"]);
    assert!(
        answer.contains("unknown whether and where")
            && !answer.contains("peaks near")
            && row["ending"] != "peak",
        "{answer}"
    );
    if sized(true, false) {
        return;
    }
    let (answer, row) = find_sessions(&[
        "--set",
        "model.server.prefill_per_1k_tokens=0 s",
        "--precision",
        "0.1",
        "--agents-max",
        "100000",
    ]);
    assert!(row["ending"] != "peak" && !answer.contains("peaks near"), "{answer}");
}

#[test]
fn a_run_that_is_too_short_shows_neither_a_false_peak_nor_a_recovery() {
    two_forms!();
    let options =
        ["--set", "model.server.kv_tokens=4000000000", "--set", "duration=70 min", "--precision", "0.1"];
    let (answer, _) = find(
        SESSIONS,
        &[&options[..], sized(&["--set", "replicates=2", "--agents-max", "30"], &[])].concat(),
    );
    assert!(!answer.contains("peaks near"), "{answer}");
    let (answer, _) = results(
        &sandbox(SESSIONS),
        "run",
        "runs.csv",
        &[&["--agents", sized("4,8,16,500", "4,8,16,2000")][..], sized(&["--replicates", "2"], &[])].concat(),
    );
    assert!(answer.contains("peaks near 8 users"), "{answer}");
}

#[test]
fn runs_with_open_arrivals_rarely_collapse_below_the_peak_and_mostly_far_above_it() {
    two_forms!();
    let open =
        SESSIONS.replace("closed.think = { exponential = { mean = \"2 s\" } }", "poisson.rate = '1 /h'");
    for limit in first_or_all(["peak utilization <= 80 %", "p95 TTFT < 60 s"]) {
        let agents = ["--agents", "500", "--set", "topology.assignment=fixed"];
        let options = ["--over", "workload.arrivals.rate", "--limit", limit];
        let (answer, row) = find(&open, &[&agents, &options, brief()].concat());
        assert!(
            answer.contains("runs collapse") && number(&row, "ceiling") <= number(&row, "peak"),
            "{answer}"
        );
        let collapsed_count = |factor: f64| {
            let rate = format!("workload.arrivals.poisson.rate={} /h", factor * number(&row, "peak"));
            let options = ["--seed", "7", "--set", "replicates=20", "--set", &rate];
            let (_, runs) = results(&sandbox(&open), "run", "runs.csv", &[&agents[..], &options].concat());
            runs.iter().filter(|run| number(run, "cache_hit_ratio") < 0.9).count()
        };
        if sized(false, true) {
            assert!(collapsed_count(0.8) <= 2 && collapsed_count(2.0) > 10, "{answer}");
        }
    }
}

/// Its users slow down as the batches grow, so they may never saturate it.
#[test]
fn an_imported_server_has_a_ceiling_but_no_capacity_for_any_target() {
    two_forms!();
    let test = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/crates/import/tests/data/llm_tests/guidellm_concurrent.json.gz"
    );
    for users in first_or_all(["16", "100"]) {
        let options = ["--users", users, "--set", "server.kv_tokens=461376", "--format", "json"];
        let output = Sandbox::with("").ceiling(&[&["plan", test], &options[..]].concat());
        let plan: Value =
            serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr));
        assert!((18.0..25.0).contains(&plan["ceiling"]["value"].as_f64().unwrap()), "{plan}");
        assert!(plan["capacity"].is_null(), "{plan}");
    }
}

/// The quick form omits the second plan.
#[test]
fn plan_names_the_cache_and_adds_replicas_until_a_second_plan_says_yes() {
    two_forms!();
    let plan = |setting: &str| {
        let options = ["--users", "12", "--set", "model.server.router=prefix_affinity", "--set", setting];
        let output = sandbox(SESSIONS)
            .ceiling(&[&["plan", "scenario.toml", "--format", "json"], brief(), &options[..]].concat());
        serde_json::from_str::<Value>(&output.stdout).unwrap()
    };
    let first = plan("seed=1");
    assert_eq!([&first["verdict"], &first["bottleneck"]], ["no", "model llama (KV cache)"], "{first}");
    assert!((7.0..=9.0).contains(&first["peak"]["value"].as_f64().unwrap()), "{first}");
    assert!(first["answer"].as_str().unwrap().contains("approximate"));
    let change = first["changes"][0]["settings"][0].as_str().unwrap();
    assert!(change.starts_with("model.llama.server.replicas="), "{first}");
    if sized(false, true) {
        assert_eq!(plan(change)["verdict"], "yes");
        let count: u32 = change.rsplit('=').next().unwrap().parse().unwrap();
        assert_ne!(plan(&format!("model.llama.server.replicas={}", count - 1))["verdict"], "yes");
    }
}

#[test]
fn only_the_calls_of_a_fitted_server_count_as_its_distance_from_the_measurements() {
    let scenario = "agents = [40]\nreplicates = 2\nduration = '1 h'\nwarm_up = '10 min'\n\
                    body = [{ name = 'agent', prompt = 100, do = [{ call = 'llama', output = 50 }, { call = 'api', output = 1, time = '60 s' }] }]";
    let answer = |measured: &str| {
        let sandbox = Sandbox::with(format!("{scenario}{LLAMA}[[model]]\nname = 'api'"));
        results(
            &sandbox,
            "run",
            "runs.csv",
            &["--set", &format!("model.llama.server.measured_calls={measured}")],
        )
        .0
    };
    assert!(!answer("8").contains("90 % interval") && answer("0.25").contains("90 % interval"));
}

/// The cache has twice the size of the measured one, because the largest call has 469,139 tokens.
#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn real_sessions_collapse_unless_their_number_is_capped_with_public_data() {
    let sandbox = sandbox(
        "replicates = 3\nagents = [10]\nduration = '200 h'\nwarm_up = '40 h'\nworkload.arrivals.closed.think = '10 s'\n\
         recording = { file = 'weka.csv', model = 'llama' }",
    );
    let sessions = &ceiling_testing::public_data("servers/weka_sessions");
    assert_eq!(sandbox.ceiling(&["import", sessions, "--out", "weka.toml", "--holdout", "0"]).code, Some(0));
    let rate_hz = |users: &str, settings: &[&str]| {
        let options = [&["--agents", users, "--set", "model.server.kv_tokens=922752"], settings].concat();
        let (_, runs) = results(&sandbox, "run", "runs.csv", &options);
        let mean = |column| runs.iter().map(|run| number(run, column)).sum::<f64>() / runs.len() as f64;
        let (rate_hz, hit_pct) = (mean("output_token_rate_hz"), 100.0 * mean("cache_hit_ratio"));
        println!("{users} sessions {settings:?}: {rate_hz:.1} output tokens/s, {hit_pct:.0} % cache hits");
        rate_hz
    };
    let [few, peak, many] = ["3", "7", "40"].map(|users| rate_hz(users, &[]));
    assert!(few < 0.7 * peak && many < 0.7 * peak);
    assert!(rate_hz("40", &["--set", "model.server.max_running=4"]) < 0.7 * peak);
    assert!((rate_hz("40", &["--set", "admission.max_sessions=7"]) / peak - 1.0).abs() < 0.1);
}
