//! A workload and a recorder written outside the crate, and a `Fabric` built from `FabricParts`.
//!
//! The event loop is private at d83aa13, so the program calls the fabric as a plane would.

use std::cell::RefCell;
use std::rc::Rc;

use coordination_ceiling::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use coordination_ceiling::outcome::Signature;
use coordination_ceiling::scenario::document::Sources;
use coordination_ceiling::scenario::{Loaded, NoFiles};
use coordination_ceiling::swarm::{
    AgentClass, AgentId, Arrival, ClosedTask, ContextAge, Decision, Discipline, Event, Fabric, FabricParts,
    Fate, Packet, Ports, Problem, Recorder, Role, RunSettings, Source, StationId, StationShape, Task, Work,
    Workload, WorkloadError,
};

const SCENARIO: &str =
    "agents = [3]\nduration = \"60 s\"\n[[topology]]\nname = \"hub\"\ncoordination.hub = {}\n";

/// Logs the name of every callback.
struct Log(Rc<RefCell<Vec<&'static str>>>);

impl Log {
    fn note(&mut self, callback: &'static str) {
        self.0.borrow_mut().push(callback);
    }
}

impl Recorder for Log {
    fn on_event(&mut self, _: SimTime, _: &Event) {
        self.note("event");
    }

    fn on_released(&mut self, _: SimTime) {
        self.note("released");
    }

    fn on_step_ended(&mut self, _: SimTime, _: &Task, _: bool) {
        self.note("step_ended");
    }

    fn on_joined(&mut self, _: &Task, _: i64) {
        self.note("joined");
    }

    fn on_completed(&mut self, _: SimTime, _: &Task) {
        self.note("completed");
    }

    fn on_lost(&mut self, _: SimTime, _: &Task, _: Fate) {
        self.note("lost");
    }

    fn on_decided(&mut self, _: SimTime, _: AgentId, _: &Task, _: &Decision) {
        self.note("decided");
    }

    fn on_similarity_judged(&mut self, _: SimTime, _: u32) {
        self.note("similarity_judged");
    }

    fn on_networks_compared(&mut self, _: SimTime, _: u32, _: bool) {
        self.note("networks_compared");
    }

    fn on_emitted(&mut self, _: SimTime, _: u32) {
        self.note("emitted");
    }

    fn on_usable(&mut self, _: SimTime, _: AgentId, _: &Packet, _: bool) {
        self.note("usable");
    }

    fn on_copy(&mut self, _: SimTime) {
        self.note("copy");
    }

    fn on_routed(&mut self, _: SimTime, _: u8) {
        self.note("routed");
    }

    fn on_fetched(&mut self, _: SimTime, _: SimDuration) {
        self.note("fetched");
    }

    fn on_agents_up(&mut self, _: SimTime, _: u32) {
        self.note("agents_up");
    }

    fn on_begun(&mut self, _: SimTime, _: &Task) {
        self.note("begun");
    }

    fn on_empty_fetch(&mut self, _: SimTime) {
        self.note("empty_fetch");
    }

    fn on_done_again(&mut self, _: SimTime) {
        self.note("done_again");
    }

    fn on_numbered(&mut self, _: StationId, _: u64) {
        self.note("numbered");
    }

    fn on_in_order(&mut self, _: AgentId, _: u64) {
        self.note("in_order");
    }

    fn on_censored(&mut self, _: SimTime, _: &Task) {
        self.note("censored");
    }

    fn on_coordinator_served(&mut self, _: SimTime, _: usize, _: SimDuration, _: SimDuration) {
        self.note("coordinator_served");
    }

    fn on_gate_reached(&mut self, _: SimTime) {
        self.note("gate_reached");
    }

    fn on_gate_served(&mut self, _: SimTime, _: usize, _: SimDuration) {
        self.note("gate_served");
    }

    fn on_load_changed(&mut self, _: SimTime, _: i64, _: i64) {
        self.note("load_changed");
    }

    fn on_tokens_spent(&mut self, _: SimTime, _: u32, _: u32) {
        self.note("tokens_spent");
    }

    fn on_call_admitted(&mut self, _: SimTime, _: u32) {
        self.note("call_admitted");
    }

    fn on_call_refused(&mut self, _: SimTime) {
        self.note("call_refused");
    }

    fn on_call_served(&mut self, _: SimTime, _: SimDuration) {
        self.note("call_served");
    }

    fn on_call_failed(&mut self, _: SimTime, _: &Work, _: SimDuration) {
        self.note("call_failed");
    }

    fn on_unit_taken(&mut self, _: SimTime, _: usize, _: SimDuration) {
        self.note("unit_taken");
    }

    fn on_record_written(&mut self, _: SimTime, _: usize, _: SimTime, _: bool) {
        self.note("record_written");
    }

    fn on_context_used(&mut self, _: SimTime, _: ContextAge) {
        self.note("context_used");
    }

    fn on_conflict(&mut self, _: SimTime) {
        self.note("conflict");
    }

    fn on_redone(&mut self, _: SimTime, _: SimDuration) {
        self.note("redone");
    }

    fn on_fault(&mut self, _: SimTime, _: bool) {
        self.note("fault");
    }

    fn on_adapted(&mut self, _: SimTime) {
        self.note("adapted");
    }

    fn on_minds_changed(&mut self, _: SimTime, _: i64) {
        self.note("minds_changed");
    }

    fn watches_load(&self) -> bool {
        true
    }
}

/// Implements only the required methods. A new required method would break it.
struct Silent;

impl Recorder for Silent {}

/// Three clients whose tasks take one second.
struct Steady;

impl Workload for Steady {
    fn source(&self) -> Source {
        Source::Closed { client_count: 3 }
    }

    fn closed_task(&self, client: u32, number: u32) -> ClosedTask {
        ClosedTask { think: SimDuration::ZERO, work: self.step_work(client, number, 0) }
    }

    fn step_work(&self, _client: u32, _number: u32, _step: u16) -> Work {
        Work { solve: SimDuration::from_us(1_000_000), ..Work::default() }
    }

    fn step_work_of(&self, client: u32, number: u32, (step, kind): (u16, u8)) -> Work {
        Work { kind, ..self.step_work(client, number, step) }
    }

    fn solve_anew(&self, work: &Work, _step: Option<u16>, _word: u64) -> SimDuration {
        work.solve
    }

    fn next_arrival(&mut self) -> Result<Option<Arrival>, WorkloadError> {
        Ok(None)
    }

    fn interest(&self, agent: AgentId, _index: u32, _progress: u64) -> Option<Signature> {
        Some(Signature::from_bits(agent.0.into()))
    }

    fn is_interested(&self, _agent: AgentId, _problem: Problem) -> bool {
        false
    }

    fn interested_count(&self, _originator: AgentId, _problem: Problem) -> u32 {
        0
    }

    fn slowdown(&self, _now: SimTime) -> f64 {
        1.0
    }
}

struct Logged;

impl Ports for Logged {
    type Workload = Steady;
    type Recorder = Log;
}

struct Plain;

impl Ports for Plain {
    type Workload = Steady;
    type Recorder = Silent;
    const IS_PLAIN: bool = true;
}

fn fabric<P: Ports<Workload = Steady>>(loaded: &Loaded, recorder: P::Recorder) -> Fabric<P> {
    let (scenario, topology) = (&loaded.scenario, &loaded.scenario.topologies[0]);
    let shape =
        |name| StationShape { name, cores: 1, discipline: Discipline::Fifo, places: None, send: None };
    let parts: FabricParts<P> = FabricParts {
        agent_count: 3,
        speeds: AgentClass::deal(&scenario.classes, 3),
        coordinators: vec![shape("hub")],
        stores: vec![shape("store")],
        transport: topology.transport.clone(),
        costs: scenario.costs,
        blueprint: scenario.workload.blueprint.clone(),
        teams: Role::divide(&scenario.roles, 3),
        gates: scenario.workload.gates.clone(),
        assignment: topology.assignment,
        context_flow: topology.context_flow,
        knowledge: scenario.knowledge.clone(),
        provider: scenario.provider.clone(),
        held: scenario.workload.held.clone(),
        records: scenario.workload.records.clone(),
        faults: scenario.faults.clone(),
        kinds: Vec::<(u8, bool)>::new(),
        workload: Steady,
        recorder,
    };
    let (window, drain_until) = scenario.window(3, SimTime::ZERO);
    let (queue_kind, tie_order) = (QueueKind::Auto, TieOrder::Schedule);
    Fabric::new(
        parts,
        RunSettings { seed: 7, window, drain_until, budget: scenario.budget, queue_kind, tie_order },
    )
}

pub(crate) fn main() -> Result<(), Box<dyn std::error::Error>> {
    let loaded =
        Loaded::from_sources(Sources::from_text("recorder.toml", SCENARIO), "recorder", &mut NoFiles)?;
    assert_eq!(fabric::<Plain>(&loaded, Silent).member_count(), 3);

    let log = Rc::new(RefCell::new(Vec::new()));
    let mut fabric = fabric::<Logged>(&loaded, Log(Rc::clone(&log)));
    assert_eq!((fabric.now(), fabric.agent_count(), fabric.seed()), (SimTime::ZERO, 3, 7));
    assert_eq!(fabric.source(), Source::Closed { client_count: 3 });
    assert_eq!(fabric.interest(AgentId(2), 0), Some(Signature::from_bits(2)));
    let hub: StationId = fabric.coordinator(0);
    assert_ne!(hub, fabric.store(0));

    fabric.spend_tokens(10, 20);
    fabric.note_routed(2);
    fabric.note_fetched(SimDuration::ZERO);
    fabric.note_agents_up(3);
    fabric.note_empty_fetch();
    fabric.note_done_again();
    fabric.note_numbered(hub, 1);
    fabric.note_in_order(AgentId(0), 1);
    let expected = "tokens_spent routed fetched agents_up empty_fetch done_again numbered in_order";
    assert_eq!(log.borrow().join(" "), expected);
    Ok(())
}
