//! Forecasts the first attempt of `benches/model_server`, a LangGraph agent on llama.cpp, from its calibration.

use std::collections::BTreeMap;

use super::{Sandbox, repo_path};

/// The requests per second that five users have completed.
const CAPACITY_HZ: f64 = 0.738;

type Row = BTreeMap<String, String>;

fn data(name: &str) -> String {
    repo_path(&format!("benches/model_server/attempt_1/{name}")).display().to_string()
}

fn rows(path: impl AsRef<std::path::Path>) -> Vec<Row> {
    csv::Reader::from_path(path).unwrap().deserialize().map(Result::unwrap).collect()
}

fn imported(test: &str, options: &[&str]) -> Sandbox {
    let sandbox = Sandbox::with("");
    let command = ["import", &data("light.jsonl.gz"), &data(test), "--holdout", "0", "--out", "app.toml"];
    let output = sandbox.ceiling(&[&command, options].concat());
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    sandbox
}

/// The values of `metric` in the runs of the imported scenario, in ascending order.
fn values(sandbox: &Sandbox, metric: &str, options: &[&str], settings: &[&str]) -> Vec<f64> {
    let settings: Vec<&str> = settings.iter().flat_map(|setting| ["--set", setting]).collect();
    let output =
        sandbox.ceiling(&[&["run", "app.toml", "--quiet", "--out", "out"], options, &settings].concat());
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    let mut values: Vec<f64> =
        rows(sandbox.path("out/runs.csv")).iter().map(|run| run[metric].parse().unwrap()).collect();
    values.sort_by(f64::total_cmp);
    values
}

/// Like [`values`], for 40 replays of the measured arrivals of a point.
fn replayed(sandbox: &Sandbox, point: &str, metric: &str, settings: &[&str]) -> Vec<f64> {
    let arrivals =
        rows(data(&format!("rows/{point}.csv"))).into_iter().map(|row| row["arrival_s"].clone() + ",1\n");
    sandbox.write("arrivals.csv", "arrival_s,work_s\n".to_owned() + &arrivals.collect::<String>());
    let load = "workload.arrivals={ trace = { file = 'arrivals.csv', format = 'csv' } }";
    values(sandbox, metric, &["--replicates", "40"], &[&[load, "drain=90s"], settings].concat())
}

#[test]
fn the_load_test_and_the_probe_each_give_the_capacity_within_a_tenth() {
    for test in ["loadtest.csv", "probe.jsonl.gz"] {
        let settings = ["workload.arrivals={ closed = {} }", "duration=3000s"];
        let options = ["--agents", "5", "--replicates", "1"];
        let throughput_hz = values(&imported(test, &[]), "throughput_hz", &options, &settings)[0];
        assert!((throughput_hz / CAPACITY_HZ - 1.0).abs() < 0.1, "{test}: {throughput_hz}");
    }
}

/// No real request has failed at 62 % of the capacity, and 0.05 per second have succeeded at 108 %.
#[test]
fn the_runs_collapse_beyond_the_capacity_and_not_well_below_it() {
    let sandbox = imported("loadtest.csv", &["--set", "model.timeout=8s"]);
    let goodputs_hz = replayed(&sandbox, "load130", "throughput_hz", &["duration=130s", "warm_up=70s"]);
    assert!(goodputs_hz[20] < 0.1 && goodputs_hz[39] < CAPACITY_HZ / 2.0, "{goodputs_hz:?}");
    let failures = replayed(&sandbox, "load75", "given_up_ratio", &["duration=150s", "warm_up=0s"]);
    assert!(failures[37] < 0.02, "{failures:?}");
}
