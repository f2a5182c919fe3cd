//! Tests that `find` supports only what `run` accepts, and stops if no load meets a requirement.

use serde_json::Value;

use super::Sandbox;

const RATE: &str = "workload.arrivals.poisson.rate = '1 /s'\n";
const USERS: &str = "agents = [10]\nworkload.arrivals.closed.think.exponential.mean = '20 s'\n";
const WORKERS: &str = "agents = [20]\nworkload.arrivals.poisson.rate = '1 /s'\n";

/// Twenty slots serve 2 calls per second. A call costs 0.0045, and 5 % take longer than 30 s.
const SLOTS: &str = r#"
body = [{ name = "a", do = [{ call = "llm", input = 1000, output = 100, time = { exponential.mean = "10 s" } }] }]
model = [{ name = "llm", concurrency = 20, prices_per_million = { input = 3, output = 15 } }]
"#;

/// The row of `ceilings` for a scenario with these `lines`.
fn found(lines: &[&str], options: &[&str]) -> Value {
    let command = ["find", "scenario.toml", "--quiet", "--format=json", "--precision=3%"];
    let output = Sandbox::with(lines.concat()).ceiling(&[&command, options].concat());
    let json: Value = serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    json["ceilings"][0].clone()
}

fn assert_ceiling(row: &Value, expected: std::ops::Range<f64>) {
    assert!(
        row["ceiling"].as_f64().is_some_and(|ceiling| expected.contains(&ceiling)),
        "{expected:?}: {row}"
    );
}

#[test]
fn a_ceiling_stays_below_saturation() {
    for requirement in ["peak utilization <= 100 %", "p95 latency <= 2 h"] {
        assert_ceiling(&found(&[RATE, SLOTS], &["--require", requirement]), 1.8..1.96);
    }
    let knob = ["--require", "peak utilization <= 100 %", "--knob", "model.llm.concurrency=1..40"];
    assert_eq!(found(&[RATE, SLOTS], &knob)["holds_at"], 11.0);
}

/// By the Erlang B formula, ten slots reject 1 % of an offered load of 4.46.
#[test]
fn a_search_goes_on_below_a_load_that_fails_and_run_accepts_its_result() {
    let lines = [RATE, SLOTS, "admission = { max_in_progress = 10, queue_capacity = 0 }"];
    let row = found(&lines, &[]);
    assert_ceiling(&row, 0.42..0.47);
    let rate =
        format!("workload.arrivals.poisson.rate={:.6} /s", row["ceiling"].as_f64().unwrap_or_default());
    let output =
        Sandbox::with(lines.concat()).ceiling(&["run", "scenario.toml", "--format=json", "--set", &rate]);
    let json: Value = serde_json::from_str(output.data()).expect("the output is JSON");
    assert_eq!(json["answers"][0]["verdict"], "yes");
}

/// exp(−2) = 13.5 % of the calls exceed the timeout at any load.
#[test]
fn a_search_stops_and_names_the_requirement_that_no_load_meets() {
    let with_timeout = &SLOTS.replace("output = 100,", "output = 100, timeout = '20 s',");
    let cases = [
        (with_timeout.as_str(), "abandoned <= 1 %", false),
        (SLOTS, "p95 latency <= 20 s", true),
        (SLOTS, "cost per request <= 0.001", true),
        (SLOTS, "throughput >= 5 /s", true),
    ];
    for load in [RATE, USERS, WORKERS] {
        for (system, requirement, is_stated) in cases {
            let options = ["--require", requirement];
            let row = found(&[load, system], if is_stated { &options } else { &[] });
            assert!(row["ending"] == "never_holds" && row["broke_first"] == requirement, "{row}");
            assert!(row["breaks_at"].as_f64() < Some(200.0), "{row}");
        }
    }
}

#[test]
fn a_requirement_that_holds_at_the_ceiling_does_not_move_it() {
    for load in [RATE, USERS] {
        let plain = found(&[load, SLOTS], &[]);
        for requirement in ["cost per request <= 1", "throughput >= 1.3 /s"] {
            assert_eq!(found(&[load, SLOTS], &["--require", requirement])["ceiling"], plain["ceiling"]);
        }
    }
}

/// 100 ÷ (0.0045 × 86,400 s) = 0.257 requests per second.
#[test]
fn a_budget_below_the_ceiling_lowers_it() {
    assert_ceiling(&found(&[RATE, SLOTS], &["--require", "cost per day <= 100"]), 0.245..0.27);
}
