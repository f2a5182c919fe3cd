//! Tests the recovery ceiling against independent simulations and a real server, and its use as a requirement.

use ceiling_testing::{sized, two_forms};
use serde_json::Value;

use super::{NO_SEARCH, Sandbox, repo_path};

/// A small system that supports 80 agents, and does not recover with 70.
const SMALL: &str = r#"
    agents = [70]
    replicates = 3
    duration = "60 min"
    warm_up = "1 min"
    ceiling.precision = "5 %"
    workload.arrivals.poisson.rate_per_agent = "0.005 /s"
    topology = [{ name = "app", coordination.work_queue = { lease = "100 s", fetch = "notified" } }]
    model = [{ name = "llm", concurrency = 4 }]
    body = [{ name = "job", do = [{ call = "llm", time = { gamma = { mean = "8 s", cv = 0.5 } } }] }]
"#;

fn data(name: &str) -> String {
    std::fs::read_to_string(repo_path("tests/data/recovery").join(name)).expect("the file exists")
}

/// The `recovery` of the answer of `find`.
fn found(text: &str, more: &[&str]) -> Value {
    let arguments = ["find", "scenario.toml", "--format", "json", "--precision", sized("5%", "1%")];
    let output = Sandbox::with(text).ceiling(&[&arguments, more].concat());
    serde_json::from_str::<Value>(output.data()).expect("the output is JSON")["answers"][0]["recovery"].take()
}

/// Compares a scenario with its row of `truth.csv`.
fn assert_matches_truth(name: &str, cause: &str) {
    let (truths, recovery) = (data("truth.csv"), found(&data(&format!("{name}.toml")), &[]));
    let row: Vec<&str> =
        truths.lines().find(|row| row.starts_with(name)).expect("a row").split(',').collect();
    let [lowest, highest] = [row[7], row[8]].map(|end| end.parse::<f64>().ok());
    assert!((lowest..=highest).contains(&recovery["ceiling"].as_f64()), "{recovery}");
    assert_eq!(recovery["falls_with_longer_stall"].to_string(), row[9]);
    assert!(recovery["causes"][0] == cause && recovery["cured_load"] == recovery["load"], "{recovery}");
}

#[test]
fn retried_timeouts_match_an_independent_simulation() {
    two_forms!();
    assert_matches_truth("timeouts", "retries");
}

#[test]
fn expiring_leases_match_an_independent_simulation() {
    two_forms!();
    assert_matches_truth("leases", "leases");
}

#[test]
fn a_scanning_hub_matches_an_independent_simulation() {
    two_forms!();
    assert_matches_truth("hub_scan", "hub_scan");
}

/// Compares a scenario with its row of `own_truth.csv`.
fn assert_matches_own_truth(name: &str, cause: &str) {
    let rough = ["--agents-max", sized("200", "1000")];
    let (truths, recovery) = (data("own_truth.csv"), found(&data(&format!("{name}.toml")), &rough));
    let truth =
        truths.lines().find_map(|row| row.strip_prefix(name)?.rsplit(',').next()?.parse::<f64>().ok());
    let ratio = recovery["ceiling"].as_f64().zip(truth).map(|(found, truth)| found / truth);
    assert!((Some(0.85)..=Some(1.1)).contains(&ratio) && recovery["causes"][0] == cause, "{recovery}");
}

#[test]
fn polling_matches_an_independent_simulation() {
    two_forms!();
    assert_matches_own_truth("polling", "polling");
}

#[test]
fn a_token_quota_matches_an_independent_simulation() {
    two_forms!();
    assert_matches_own_truth("token_quota", "prompt_cache");
}

#[test]
fn a_kv_cache_matches_an_independent_simulation() {
    two_forms!();
    assert_matches_own_truth("kv_cache", "kv_cache");
}

#[test]
fn the_controls_get_no_second_ceiling() {
    two_forms!();
    assert_eq!(found(&data("bounded_queue.toml"), &[])["verdict"], "yes");
    assert_eq!(found(&data("closed_loop.toml"), &[])["verdict"], "yes");
    if sized(false, true) {
        assert_eq!(found(&data("closed_loop.toml"), &["--set", "recovery={}"])["verdict"], "yes");
    }
}

#[test]
fn the_ceiling_lies_between_the_loads_at_which_a_real_server_recovered_and_failed() {
    two_forms!();
    for (serves, bounds) in &[(true, 200.0..300.0), (false, 300.0..400.0)][..sized(1, 2)] {
        let rule = format!("model.llm.accounting.serves_abandoned_calls={serves}");
        let recovery = found(&data("timeouts.toml"), &["--set", "recovery.stall=30s", "--set", &rule]);
        assert!(recovery["ceiling"].as_f64().is_some_and(|ceiling| bounds.contains(&ceiling)), "{recovery}");
    }
}

#[test]
fn the_result_does_not_depend_on_the_threads_and_its_cure_works() {
    two_forms!();
    let [one, other] = ["1", "3"].map(|count| found(SMALL, &["--jobs", count]));
    assert_eq!(one, other);
    let cure = one["cure"][0].as_str().expect("a cure was found");
    if sized(false, true) {
        assert_eq!(found(SMALL, &["--set", cure])["verdict"], "yes");
    }
}

#[test]
fn a_collapse_fails_a_run_only_if_recovery_is_required() {
    two_forms!();
    let sandbox = Sandbox::with(SMALL);
    let run = |more: &[&str]| sandbox.ceiling(&[&["run", "scenario.toml"], more].concat());
    assert!(run(&["--require", "recovery ceiling >= 20"]).data().contains("only up to about"));
    assert!(sandbox.path("results/scenario/recovery.svg").exists());
    if sized(false, true) {
        assert_eq!(run(&["--require", "recovers"]).code, Some(99));
        assert_eq!(run(&["--require", "recovery ceiling <= 20"]).code, Some(2));
        let absent = run(&["--require", "recovers", "--set", "recovery.of=queue 7"]);
        assert!(absent.code == Some(99) && absent.stdout.contains("no such part"), "{absent:?}");
    }
}

#[test]
fn a_collapse_fails_a_plan_only_if_recovery_is_required() {
    two_forms!();
    let sandbox = Sandbox::with(SMALL);
    let plan = |more: &[&str]| sandbox.ceiling(&[&["plan", "scenario.toml"], more].concat());
    assert!(plan(&[]).data().contains("only up to about"));
    if sized(false, true) {
        let required = plan(&["--require", "recovers"]);
        assert!(required.code == Some(99) && required.stdout.starts_with("No: "), "{required:?}");
        assert!(plan(&["--require", "recovers", "--users", "20"]).data().starts_with("Yes: "));
    }
}

#[test]
fn a_comparison_fails_if_a_change_adds_a_collapse_and_passes_if_it_removes_one() {
    let sandbox = Sandbox::with(SMALL);
    sandbox.ceiling(&["find", "scenario.toml", "--out", "leased"]).data();
    sandbox.write("scenario.toml", SMALL.replace("lease = \"100 s\", ", ""));
    sandbox.ceiling(&["find", "scenario.toml", "--out", "plain"]).data();
    let worse = sandbox.ceiling(&["compare", "plain", "leased"]);
    assert!(worse.code == Some(98) && worse.stdout.contains("recovery ceiling"), "{worse:?}");
    assert_eq!(sandbox.ceiling(&["compare", "leased", "plain"]).code, Some(0));
}

#[test]
fn a_recovery_time_that_is_only_the_end_of_the_run_is_no_time() {
    two_forms!();
    let stall = "[[fault]]\nof = 'provider'\nat = '2 min'\nduration = '1 min'\nkeeps_work = true\n";
    let sandbox = Sandbox::with(data("timeouts.toml") + stall);
    let [light, heavy] = ["100", "700"].map(|count| {
        let arguments = ["run", "scenario.toml", "--verbose", "--replicates", "1", "--agents", count];
        sandbox
            .ceiling(&[&arguments[..], &["--set", "duration=10 min"], &NO_SEARCH].concat())
            .data()
            .to_owned()
    });
    assert!(light.contains("unavailable for") && !light.contains("did not recover"), "{light}");
    assert!(heavy.contains("did not recover"), "{heavy}");
    if sized(false, true) {
        let bounded = ["--require", "recovery_s_mean < 1 h", "--require", "abandoned <= 100 %"];
        let arguments = ["run", "scenario.toml", "--replicates", "2", "--agents", "450"];
        assert_eq!(sandbox.ceiling(&[&arguments[..], &bounded, &NO_SEARCH].concat()).code, Some(99));
    }
}

/// The `recovery` of a plan for the scenario's own load.
fn planned(text: &str, more: &[&str]) -> Value {
    let arguments = ["plan", "scenario.toml", "--no-sizing", "--require", "recovers", "--format", "json"];
    let output = Sandbox::with(text).ceiling(&[&arguments, more].concat());
    serde_json::from_str::<Value>(&output.stdout).expect("the output is JSON")["answers"][0]["recovery"]
        .take()
}

#[test]
fn the_time_until_normal_is_that_in_which_the_spare_capacity_clears_the_backlog() {
    // The 300 s of the stall leave 1,800 calls, and 10 − 6 = 4 of them go each second.
    let recovery = planned(
        "workload.arrivals.poisson.rate = '6 /s'\nworkload.task.solve = '1 s'\nprovider.concurrency = 10",
        &[],
    );
    assert!((recovery["normal_after_s"].as_f64().unwrap() - 450.0).abs() < 45.0, "{recovery}");
    assert_eq!(recovery["failed_ratio"], 0.0);
}

#[test]
fn recovery_is_unknown_if_it_depends_on_what_a_server_does_with_abandoned_calls() {
    let text = "workload.arrivals.poisson.rate = '0.6 /s'
body = [{ name = 'ask', prompt = 10, do = [{ call = 'llama', output = 100 }] }]
[[model]]
name = 'llama'
client = 'openai_sdk'
timeout = '12 s'
server = { max_running = 1, kv_tokens = 4096, step = '10 ms', prefill_per_1k_tokens = '1 ms' }";
    let unstated = planned(text, &[]);
    assert!(
        unstated["verdict"] == "unknown" && unstated["text"].to_string().contains("serves_abandoned_calls"),
        "{unstated}"
    );
    let dropped = planned(text, &["--set", "model.llama.accounting.serves_abandoned_calls=false"]);
    assert!(
        dropped["verdict"] == "yes" && dropped["text"].to_string().contains("requests fail"),
        "{dropped}"
    );
    assert_eq!(
        planned(text, &["--set", "model.llama.accounting.serves_abandoned_calls=true"])["verdict"],
        "no"
    );
}
