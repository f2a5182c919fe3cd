//! Simulates a two-core hub with 10, 100 and 1,000 agents, without using files or threads.

use coordination_ceiling::plane::{MetricKey, Model, Simulation};

const SCENARIO: &str = r#"
agents = [10, 100, 1000]
duration = "600 s"
warm_up = "100 s"

[[topology]]
name = "hub"
[topology.coordination.hub]
cores = 2
result = { exponential = { mean = "150 ms" } }
"#;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let model = Model::from_text(SCENARIO)?;
    for agent_count in &model.agent_counts {
        let summary = Simulation::new(&model, "hub", *agent_count).ok_or("no such topology")?.run()?;
        let cpu = summary.figures.value(MetricKey::HubCpu).unwrap_or(0.0);
        let latency_s = summary.figures.value(MetricKey::TaskLatencyMean).unwrap_or(0.0);
        println!("{agent_count:>5} agents: hub CPU {:>5.1} %, task latency {latency_s:.1} s", 100.0 * cpu);
    }
    Ok(())
}
