//! Tests that a number at the end of a name does not make two locks one resource.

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
