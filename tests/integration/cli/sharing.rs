//! Tests what `run`, `check` and `plan` say about the evidence for reuse.

use ceiling_testing::{sized, two_forms};
use serde_json::Value;

use super::Sandbox;
use super::form::is_row;

const SWARM: &str = r#"
agents = [20]
replicates = 2
duration = "400 s"
warm_up = "200 s"
ceiling.events_max = 100_000
workload = { task.solve = "10 s", arrivals.closed.think = "0 s" }
topology = [{ name = "routing", coordination.independent = {}, learning.outcome_routing = { route = "index", mode = "pull" } }]
"#;

fn ceiling(command: &[&str], settings: &[&str]) -> super::CommandOutput {
    let settings: Vec<&str> = settings.iter().flat_map(|setting| ["--set", setting]).collect();
    Sandbox::with(SWARM).ceiling(&[command, &["scenario.toml"], &settings].concat())
}

/// The lines above the table of `run`.
fn answer(settings: &[&str]) -> String {
    let output = ceiling(&["run", "--quiet", "--verbose"], settings);
    output.data().split("\n\n").next().unwrap_or_default().to_owned()
}

#[test]
fn a_threshold_at_which_unrelated_problems_match_is_warned_of() {
    let settings = ["workload.problems.new=1", "knowledge.threshold=0.7"];
    let warning = "unrelated problems match by chance (one of 1,000 outcomes with probability 54 %)";
    assert!(answer(&settings).contains(warning));
    assert!(ceiling(&["check"], &settings).stderr.contains(warning));
    assert!(!answer(&settings[..1]).contains("unrelated"));
}

#[test]
fn a_default_of_the_catalog_is_named_unless_it_is_set() {
    assert!(
        answer(&["workload.problems.new=0.1"])
            .contains("`workload.problems.popularity` (1, in a default catalog of 10,000 problems)")
    );
    assert!(!answer(&["workload.problems={ count = 9, popularity = 0 }"]).contains("workload.problems"));
}

#[test]
fn full_buckets_are_named_only_if_they_limit_reuse() {
    two_forms!();
    let queries = "workload.queries.preset=search_log";
    assert!(
        answer(&[queries, "topology.learning.outcome_routing.bucket_packets=1"]).contains("Full buckets")
    );
    assert!(!answer(&[queries]).contains("Full buckets"));
    let generations = "workload.problems={ count = 50, families = 5, similar = 0.4, new = 0.4, turnover = 0.5, turnover_families = true }";
    let small = "topology.learning.outcome_routing={ route = 'index', mode = 'pull', bands = '16x4', bucket_packets = 1 }";
    if sized(false, true) {
        assert!(answer(&[generations, small, "agents=[100]"]).contains("Full buckets"));
    }
}

#[test]
fn the_limits_of_a_fit_are_stated() {
    two_forms!();
    let plain = answer(&["workload.queries.preset=support_desk", "knowledge.time_to_live=100 s"]);
    assert!(
        plain.lines().filter(|line| !is_row(line)).count() == 2 && plain.contains("of all answers wrong"),
        "{plain}"
    );
    if sized(true, false) {
        return;
    }
    assert!(
        answer(&["workload.queries.preset=support_desk", "knowledge.time_to_live=24 h"])
            .contains("still growing")
    );
    let text =
        answer(&["workload.queries={ preset = 'search_log', sample = 100 }", "knowledge.threshold=0.7"]);
    for part in ["is a forecast", "Wrong answers and redundant work are unknown", "is an extrapolation"] {
        assert!(text.contains(part), "{text}");
    }
    assert!(answer(&["workload.queries={ preset = 'assistant', texts = 9 }"]).contains("are assumed"));
}

#[test]
fn invalid_queries_are_rejected() {
    for (settings, cause) in [
        (&["workload.queries.texts=5"][..], "need a `preset`"),
        (
            &["workload.queries.preset=search_log", "ceiling.limits=['wrong by reuse < 1 %']"],
            "cannot be checked",
        ),
        (&["workload.queries={ preset = 'assistant', far = 90 }"], "`far` is out of range"),
        (&["workload.queries={ preset = 'search_log', reach = 9 }"], "both `reach` and `stray`"),
        (&["workload.queries.preset=search_log", "knowledge.threshold=0.5"], "every query would match"),
        (&["workload.queries.preset=assistant", "workload.problems.count=9"], "cannot be combined"),
    ] {
        let error = ceiling(&["check"], settings).failure();
        assert!(error.contains(cause), "{error}");
    }
}

const SERVICE: &str = r#"
agents = [40]
replicates = 2
duration = "1500 s"
warm_up = "50 s"
ceiling.precision = "10 %"
workload.arrivals.poisson.rate = "1 /s"
workload.task.solve = "10 s"
topology = [{ name = "today", coordination.work_queue = {} }]
"#;

/// The parameters of a support desk, as a fit to 600 queries.
const FIT: &str = "workload.queries = { texts = 1.64e6, spread = 2.11, step = 5.44, near = 4.13, far = 77.6, \
                   reach = 48.8, stray = 0.0154, sample = 600 }\n";

#[test]
fn a_plan_quotes_savings_from_a_fit_but_not_from_a_preset() {
    let sandbox = Sandbox::with(SERVICE);
    sandbox.write("fit.toml", [FIT, SERVICE].concat());
    sandbox.write("preset.toml", ["workload.queries.preset = 'support_desk'\n", SERVICE].concat());
    let plan =
        |arguments: &[&str]| sandbox.ceiling(&[&["plan", "--format", "json", "--quiet"], arguments].concat());
    let sharing = |arguments: &[&str]| {
        serde_json::from_str::<Value>(&plan(arguments).stdout).expect("JSON")["sharing"].take()
    };
    let fitted = sharing(&["scenario.toml", "--queries", "fit.toml"]);
    assert_eq!(fitted["fit"]["requests_per_lifetime"], 600.0);
    // The reference implementation reuses 22 % of the queries if an outcome serves the next 600.
    for (saving, strategy) in
        fitted["savings"].as_array().expect("savings").iter().zip(["outcome routing", "shared store"])
    {
        assert_eq!(saving["strategy"], strategy);
        assert!(saving["reuse_ratio"].as_f64().is_some_and(|ratio| (ratio - 0.22).abs() < 0.03), "{saving}");
        assert!(saving["wrong_ratio"].as_f64().is_some_and(|ratio| ratio > 0.0), "{saving}");
    }
    assert_eq!(fitted["savings"].as_array().map(Vec::len), Some(2));
    assert!(sharing(&["preset.toml"]).is_null());
    assert!(
        plan(&["scenario.toml", "--queries", "preset.toml"]).failure().contains("no fit to your own queries")
    );
}
