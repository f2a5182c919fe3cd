//! Tests that resources stay apart if their names look alike.

use serde_json::Value;

use super::Sandbox;

const TWO_TABLES: &str = r#"
agents = [100]
replicates = 3
duration = "200 s"
warm_up = "40 s"
workload.arrivals.closed.think = { exponential = { mean = "1 s" } }
workload.task.solve = { exponential = { mean = "4 s" } }
workload.task.holds_for = { "table 1" = "2 ms", "table 2" = "45 ms" }
resource = [{ name = "table 1" }, { name = "table 2" }]
topology = [{ name = "agents", coordination.independent = {} }]
"#;

#[test]
fn the_capacity_of_numbered_locks_is_that_of_the_slower_one() {
    let output = Sandbox::with(TWO_TABLES).ceiling(&["find", "scenario.toml", "--format", "json", "--quiet"]);
    let document: Value = serde_json::from_str(output.data()).unwrap();
    let ceiling = &document["ceilings"][0];
    assert_eq!(ceiling["station"], "table 2");
    // An agent's cycle takes 5.047 s, and holds the lock for 45 ms.
    let capacity = ceiling["capacity"].as_f64().unwrap();
    assert!((capacity / (5.047 / 0.045) - 1.0).abs() < 0.06, "{capacity}");
}

#[test]
fn a_lock_with_the_name_of_the_hub_has_its_own_column() {
    let scenario = TWO_TABLES.replace("table 2", "hub").replace("independent = {}", "hub.result = \"5 ms\"");
    let output = Sandbox::with(scenario).ceiling(&["run", "scenario.toml", "--verbose", "--quiet"]);
    let columns = ["utilization of hub", "utilization of resource hub"];
    assert_eq!(columns.map(|column| output.data().matches(column).count()), [1, 1], "{}", output.stdout);
}

#[test]
fn a_plan_can_raise_a_lock_whose_name_is_a_number_or_has_a_quote() {
    for name in ["'0'", r#"'a"b'"#] {
        let sandbox = Sandbox::with(TWO_TABLES.replace("\"table 2\"", name));
        let plan = sandbox.ceiling(&["plan", "scenario.toml", "--agents", "150", "--verbose"]).stdout;
        assert!(plan.contains("resource.1.units=2") && plan.contains("Simulated: holds"), "{plan}");
    }
}
