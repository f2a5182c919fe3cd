//! Tests that a search saves runs without losing its answer, against the utilization law.

use super::Sandbox;

/// A cycle takes 2.03 s, and 10 ms of the hub's time. So 80 % of the hub serve 162 agents.
const HUB: &str = r#"
agents = [100]
duration = "10 min"
warm_up = "20 s"
agent = { send = "0 s", handle = "0 s" }
workload.task.solve = { exponential = { mean = "2 s" } }
workload.result.cpu = "10 ms"
topology = [{ name = "hub", coordination.hub.cores = 1 }]
"#;

/// The ceiling, its half-width and the events of the search.
fn found(options: &[&str]) -> [f64; 3] {
    let command = [&["find", "scenario.toml", "--quiet", "--format=csv"], options].concat();
    let output = Sandbox::with(HUB).ceiling(&command);
    let mut reader = csv::Reader::from_reader(output.stdout.as_bytes());
    let header = reader.headers().unwrap().clone();
    let row = reader.records().next().unwrap().unwrap();
    ["ceiling", "half_width", "events"]
        .map(|name| row[header.iter().position(|own| own == name).unwrap()].parse().unwrap())
}

#[test]
fn a_coarser_precision_takes_fewer_events_and_each_is_met() {
    let all = [(0.01, found(&["--precision=1%"])), (0.015, found(&[])), (0.03, found(&["--precision=3%"]))];
    for (precision, [ceiling, half_width, _]) in all {
        assert!(half_width <= precision * ceiling && (ceiling - 162.3).abs() <= 1.5 * half_width, "{all:?}");
    }
    assert!(all.windows(2).all(|pair| pair[1].1[2] < 0.8 * pair[0].1[2]), "{all:?}");
}

#[test]
fn explain_prints_only_what_matters_including_the_default_duration_of_a_task() {
    let scenario = HUB.replace("workload.task.solve", "#").replace("10 ms", "120 ms");
    let sandbox = Sandbox::with(scenario);
    let output = sandbox.ceiling(&["explain", "scenario.toml", "--quiet", "--out=out"]);
    for key in ["workload.task.solve", "workload.result.cpu", "coordination.hub.cores"] {
        assert!(output.stdout.contains(key), "{}", output.stdout);
    }
    assert!(!output.stdout.contains("transport."), "{}", output.stdout);

    let rows = String::from_utf8_lossy(&sandbox.contents("out")["sensitivity.csv"]).into_owned();
    let elasticities = |key: &str| -> Vec<f64> {
        let own = rows.lines().filter(|row| row.contains(key));
        own.map(|row| row.split(',').nth(9).unwrap().parse().unwrap()).collect()
    };
    for (key, exact) in [("workload.task.solve", 0.97), ("transport.latency", 0.0)] {
        let found = elasticities(key);
        assert!(found.len() == 2 && found.iter().all(|one| (one - exact).abs() < 0.2), "{rows}");
    }
}
