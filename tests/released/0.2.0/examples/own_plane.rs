//! Implements a custom coordination strategy (a *plane*), and compares it with the built-in hub.
//!
//! client ──task──▶ the less loaded of two random agents ──done──▶ client
//!
//! The strategy has no coordinator, and assumes that a client can read an agent's load at no cost.

use coordination_ceiling::plane::{
    Address, AgentId, ChaCha8Rng, Coordination, Fabric, Kind, Message, MetricKey, Model, NoLearning, Party,
    Ports, Purpose, RunSummary, Simulation, StationId, StationShape, TaskId,
};
use rand::RngExt;

const SCENARIO: &str = r#"
agents = [100]
duration = "3000 s"
warm_up = "200 s"
drain = "600 s"
workload.task.solve = { exponential = { mean = "8 s" } }
workload.arrivals.poisson.rate_per_agent = "0.1 /s"

[[topology]]
name = "hub"
coordination.hub = { cores = 8, result = { exponential = { mean = "40 ms" } } }
"#;

/// The "power of two choices" strategy: picks two agents at random, and assigns the task to the one with fewer tasks.
#[derive(Clone)]
struct TwoChoices {
    random: ChaCha8Rng,
    /// The number of unfinished tasks assigned to each agent.
    task_counts: Vec<u32>,
}

const TASK: Kind = Kind(0);
const DONE: Kind = Kind(1);
const BYTES: u32 = 512;

impl TwoChoices {
    fn new(seed: u64) -> Self {
        let random = Address { seed, purpose: Purpose::Own, entity: 0, index: 0 }.generator();
        TwoChoices { random, task_counts: Vec::new() }
    }
}

impl Coordination for TwoChoices {
    const KINDS: &'static [&'static str] = &["task", "done"];

    fn coordinators(&self, _agent_count: u32) -> Vec<StationShape> {
        Vec::new()
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        self.task_counts = vec![0; fabric.agent_count() as usize];
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let drawn = [(); 2].map(|()| AgentId(self.random.random_range(0..fabric.agent_count())));
        let [one, other] = drawn.map(|agent| self.task_counts[agent.index()]);
        let agent = if one <= other { drawn[0] } else { drawn[1] };
        self.task_counts[agent.index()] += 1;
        fabric.assign(task, agent);
        fabric.submit(Message::new(Party::Client, agent.inbox(), task, BYTES, TASK));
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        fabric.decide(message.task);
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        self.task_counts[agent.index()] -= 1;
        let from = Party::Station(agent.inbox());
        let step_cpu = fabric.costs().step_cpu;
        fabric.send(Message::new(from, StationId::CLIENT, task, BYTES, DONE), step_cpu);
    }
}

fn print(name: &str, summary: &RunSummary) {
    let value = |metric| summary.figures.value(metric).unwrap_or(0.0);
    println!(
        "{name:<12} {:>10.2} s {:>14.2} s {:>13.1}",
        value(MetricKey::TaskLatencyMean),
        value(MetricKey::WaitForAgentMean),
        value(MetricKey::Messages)
    );
}

/// Runs the same workload with the hub and with [`TwoChoices`].
pub(crate) fn compared() -> Result<[RunSummary; 2], Box<dyn std::error::Error>> {
    let model = Model::from_text(SCENARIO)?;
    let simulation = Simulation::new(&model, "hub", 100).ok_or("no such topology")?;
    Ok([simulation.run()?, simulation.run_with(&TwoChoices::new(model.seed), &NoLearning)?])
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let [hub, two_choices] = compared()?;
    println!("{:<12} {:>12} {:>16} {:>13}", "", "task latency", "wait for agent", "messages/task");
    print("hub", &hub);
    print("two choices", &two_choices);
    Ok(())
}
