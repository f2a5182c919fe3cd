//! A coordination plane of your own beside the shipped hub: what is a hub worth that knows who is idle?
//!
//! ```text
//! client ──task──▶ the agent with less to do, of two drawn at random ──done──▶ client
//! ```
//!
//! Nobody leads these agents. Whoever sends a task looks at two of them and takes the one with fewer tasks; that
//! it can see so much costs nothing here. A plane draws whatever it needs from an address of its own, through
//! `rand`'s traits: the same seed gives the same run, event by event.

use coordination_ceiling::kernel::{QueueKind, SimTime, TieOrder};
use coordination_ceiling::learning;
use coordination_ceiling::metrics::{Metric, RunSummary};
use coordination_ceiling::random::{Address, ChaCha8Rng, Purpose};
use coordination_ceiling::scenario::{Loaded, NoFiles, document::Sources};
use coordination_ceiling::simulation::{RunRequest, run, run_planes};
use coordination_ceiling::swarm::{
    AgentId, Coordination, Fabric, Kind, Message, Party, Ports, StationId, StationShape, TaskId,
};
use rand::RngExt;

const SCENARIO: &str = r#"
agents = [100]
duration = "3000 s"
drain = "600 s"
workload.task.solve = { exponential = { mean = "8 s" } }
workload.arrivals.poisson.rate_per_agent = "0.1 /s"

[[topology]]
name = "hub"
coordination.hub = { cores = 8, result = { exponential = { mean = "40 ms" } } }
"#;

/// Two agents are drawn, and the one with less to do gets the task.
#[derive(Clone)]
struct TwoChoices {
    random: ChaCha8Rng,
    /// Tasks that each agent has been sent and has not decided.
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
    let figure = |metric| summary.figures.get(metric).unwrap_or(0.0);
    println!(
        "{name:<12} {:>10.2} s {:>14.2} s {:>13.1}",
        figure(Metric::TaskLatencyMean),
        figure(Metric::WaitForAgentMean),
        figure(Metric::Messages)
    );
}

/// The same work under the hub and under two choices.
pub(crate) fn compared() -> Result<[RunSummary; 2], Box<dyn std::error::Error>> {
    let sources = Sources::from_text("own_plane.toml", SCENARIO);
    let Loaded { scenario, .. } = Loaded::from_sources(sources, "own_plane", &mut NoFiles)?;
    let request = RunRequest {
        scenario: &scenario,
        topology: &scenario.topologies[0],
        agent_count: 100,
        replicate: 0,
        opens_at: SimTime::from_ns(200_000_000_000),
        timeline_bin_count: 0,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    };
    Ok([run(&request)?, run_planes(&request, &TwoChoices::new(scenario.seed), &learning::None)?])
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let [hub, two_choices] = compared()?;
    println!("{:<12} {:>12} {:>16} {:>13}", "", "task latency", "wait for agent", "messages/task");
    print("hub", &hub);
    print("two choices", &two_choices);
    Ok(())
}
