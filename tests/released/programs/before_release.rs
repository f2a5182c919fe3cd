//! A plane written against fdeffc4, with the `Fabric` methods that version 0.1.0 lacks.
#![allow(deprecated)]

use coordination_ceiling::experiment::Keeper;
use coordination_ceiling::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use coordination_ceiling::learning;
use coordination_ceiling::metrics::RunStatus;
use coordination_ceiling::report::RunStore;
use coordination_ceiling::scenario::document::Sources;
use coordination_ceiling::scenario::{Loaded, NoFiles};
use coordination_ceiling::simulation::{RunRequest, run_planes};
use coordination_ceiling::swarm::{
    AgentId, Coordination, Fabric, Kind, Message, Part, Party, Ports, StationId, StationShape, Tag, TaskId,
};

const SCENARIO: &str =
    "agents = [3]\nduration = \"60 s\"\n[[topology]]\nname = \"hub\"\ncoordination.hub = {}\n";

// These only have to compile.
const _: fn(&RunStore) -> &dyn Keeper = |store| store;

#[expect(dead_code, reason = "polls need a workflow")]
fn poll<P: Ports>(fabric: &mut Fabric<P>, task: TaskId) {
    fabric.leave_untold(task, AgentId(0), AgentId(1), Tag::NONE, 0);
    fabric.forget_untold(task, AgentId(0));
}

/// Sends the tasks of each client to the agent with the same number.
#[derive(Clone)]
struct ByNumber;

impl Coordination for ByNumber {
    const KINDS: &'static [&'static str] = &["task", "done"];

    fn coordinators(&self, _agent_count: u32) -> Vec<StationShape> {
        Vec::new()
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let agent = AgentId(fabric.workflow_number(task));
        assert_eq!(agent, fabric.home(task));
        fabric.assign(task, agent);
        fabric.submit(Message::new(Party::Client, agent.inbox(), task, 100, Kind(0)));
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        fabric.end_pass(message.task);
        fabric.charge_errand(message.task, &[(Part::StationWait, fabric.now())]);
        fabric.decide(message.task);
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        let done = Message::new(Party::Station(agent.inbox()), StationId::CLIENT, task, 100, Kind(1));
        fabric.send(done, SimDuration::ZERO);
    }
}

pub(crate) fn main() -> Result<(), Box<dyn std::error::Error>> {
    let loaded = Loaded::from_sources(Sources::from_text("old.toml", SCENARIO), "old", &mut NoFiles)?;
    let request = RunRequest {
        scenario: &loaded.scenario,
        topology: &loaded.scenario.topologies[0],
        agent_count: 3,
        replicate: 0,
        opens_at: SimTime::ZERO,
        timeline_bin_count: 0,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    };
    assert_eq!(run_planes(&request, &ByNumber, &learning::None)?.status, RunStatus::Complete);
    Ok(())
}
