//! Runs a coordination strategy and a learning strategy from outside the crate, which have every documented callback.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use coordination_ceiling::plane::{
    AgentId, Coordination, Discipline, Fabric, Kind, Learning, Message, MetricKey, Model, NoLearning, Owner,
    Packet, Party, Ports, Problem, Readiness, RunStatus, RunSummary, SimDuration, SimTime, Simulation,
    StationId, StationShape, Tag, TaskId, Timer,
};

const SCENARIO: &str = r#"
agents = [6]
duration = "60 s"
warm_up = "0 s"
workload.task.solve = { exponential = { mean = "2 s" } }
workload.problems = { count = 20, families = 20 }
knowledge.reuse = "100 ms"

[[topology]]
name = "hub"
coordination.hub = {}
"#;

const BYTES: u32 = 256;
const MILLISECOND: SimDuration = SimDuration::from_us(1_000);

const SUBMIT: Kind = Kind(0);
const TASK: Kind = Kind(1);
const DONE: Kind = Kind(2);
const INSERT: Kind = Kind(Kind::LEARNING);
const QUERY: Kind = Kind(Kind::LEARNING + 1);
const ANSWER: Kind = Kind(Kind::LEARNING + 2);

/// The callbacks that were called. A run clones its strategies, so the clones share the set.
#[derive(Clone, Default)]
struct Calls(Rc<RefCell<BTreeSet<&'static str>>>);

impl Calls {
    fn note(&self, callback: &'static str) {
        self.0.borrow_mut().insert(callback);
    }

    fn assert_has(&self, callbacks: &str) {
        let called = self.0.borrow();
        callbacks.split(' ').for_each(|name| assert!(called.contains(name), "{name} is not in {called:?}"));
    }
}

fn station(name: &'static str) -> Vec<StationShape> {
    vec![StationShape { name, cores: 1, discipline: Discipline::Fifo, places: None, send: None }]
}

/// A dispatcher that sends each task to its home agent.
#[derive(Clone)]
struct Dispatcher(Calls);

impl Coordination for Dispatcher {
    const KINDS: &'static [&'static str] = &["submit", "task", "done"];
    const WATCHES_AGENTS: bool = false;

    fn coordinators(&self, _agent_count: u32) -> Vec<StationShape> {
        station("dispatcher")
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        fabric.set_timer(MILLISECOND, Timer { owner: Owner::Coordination, purpose: 1, entity: 2 });
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        fabric.submit(Message::new(Party::Client, fabric.coordinator(0), task, BYTES, SUBMIT));
    }

    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        self.0.note("is_free");
        message.kind != SUBMIT && fabric.inbox_handling(message.bytes).is_zero()
    }

    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        self.0.note("demand");
        if message.kind == SUBMIT { MILLISECOND } else { fabric.inbox_handling(message.bytes) }
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        if message.kind == SUBMIT {
            fabric.serve(message, MILLISECOND);
        } else {
            fabric.decide(message.task);
        }
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        self.0.note("on_served");
        let agent = fabric.home(job.task);
        fabric.assign(job.task, agent);
        fabric.reply(Message::new(Party::Station(job.to), agent.inbox(), job.task, BYTES, TASK));
    }

    fn on_lost<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {
        unreachable!("the transport loses no messages");
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        let done = Message::new(Party::Station(agent.inbox()), StationId::CLIENT, task, BYTES, DONE);
        fabric.send(done, SimDuration::ZERO);
    }

    fn memory_of<P: Ports>(&self, _task: TaskId, _fabric: &Fabric<P>) -> Option<StationId> {
        None
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        self.0.note("on_timer_fired");
        assert_eq!((timer.purpose, timer.entity, fabric.now()), (1, 2, SimTime::ZERO + MILLISECOND));
    }
}

/// Implements only the required methods.
#[derive(Clone)]
struct Direct;

impl Coordination for Direct {
    const KINDS: &'static [&'static str] = &["submit", "task", "done"];

    fn coordinators(&self, _agent_count: u32) -> Vec<StationShape> {
        Vec::new()
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let agent = fabric.home(task);
        fabric.assign(task, agent);
        fabric.submit(Message::new(Party::Client, agent.inbox(), task, BYTES, TASK));
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        fabric.decide(message.task);
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        Dispatcher(Calls::default()).on_decided(agent, task, fabric);
    }
}

impl Learning for Direct {
    const KINDS: &'static [&'static str] = &[];
}

/// A store of the latest outcome of each problem. Agents query it before they decide.
#[derive(Clone, Default)]
struct Board {
    calls: Calls,
    sent: Vec<Packet>,
    latest: BTreeMap<u64, Packet>,
}

impl Learning for Board {
    const KINDS: &'static [&'static str] = &["insert", "query", "answer"];

    fn kinds(&self) -> &'static [&'static str] {
        Self::KINDS
    }

    fn stores(&self, _agent_count: u32) -> Vec<StationShape> {
        station("board")
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        fabric.set_timer(MILLISECOND, Timer { owner: Owner::Learning, purpose: 0, entity: 0 });
    }

    fn on_consult<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) -> Readiness {
        if fabric.is_known(agent, fabric.task(task).work.problem) {
            return Readiness::Ready;
        }
        let query = Message::new(Party::Station(agent.inbox()), fabric.store(0), task, BYTES, QUERY);
        fabric.send(query, SimDuration::ZERO);
        Readiness::Asking
    }

    fn on_concluded<P: Ports>(
        &mut self,
        agent: AgentId,
        _problem: Problem,
        packet: Option<Packet>,
        fabric: &mut Fabric<P>,
    ) {
        let Some(packet) = packet else { return };
        let insert =
            Message::new(Party::Station(agent.inbox()), fabric.store(0), TaskId::NONE, BYTES, INSERT);
        fabric.send(Message { tag: Tag(self.sent.len() as u32), ..insert }, SimDuration::ZERO);
        self.sent.push(packet);
    }

    fn is_free<P: Ports>(&self, _message: &Message, _fabric: &Fabric<P>) -> bool {
        self.calls.note("is_free");
        false
    }

    fn demand<P: Ports>(&mut self, _message: &mut Message, _fabric: &mut Fabric<P>) -> SimDuration {
        self.calls.note("demand");
        MILLISECOND
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        match message.kind {
            INSERT => fabric.serve(message, MILLISECOND),
            QUERY => {
                let to = fabric.task(message.task).agent().expect("an agent asked").inbox();
                fabric.reply(Message { from: Party::Station(message.to), to, kind: ANSWER, ..message });
            }
            _ => {
                if let Some(packet) = self.latest.get(&fabric.task(message.task).work.problem.id) {
                    fabric.offer(message.task, packet);
                }
                fabric.queue_decision(message.task);
            }
        }
    }

    fn on_served<P: Ports>(&mut self, job: Message, _fabric: &mut Fabric<P>) {
        self.calls.note("on_served");
        let packet = self.sent[job.tag.0 as usize];
        self.latest.insert(packet.problem().id, packet);
    }

    fn on_lost<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {
        unreachable!("the transport loses no messages");
    }

    fn synthesis_paths(&self, agent_count: u32) -> u64 {
        self.calls.note("synthesis_paths");
        u64::from(agent_count * (agent_count - 1) / 2)
    }

    fn on_timer_fired<P: Ports>(&mut self, _timer: Timer, _fabric: &mut Fabric<P>) {
        self.calls.note("on_timer_fired");
    }
}

#[test]
fn own_strategies_get_every_callback() -> Result<(), Box<dyn std::error::Error>> {
    let scenario = Model::from_text(SCENARIO)?;
    let simulation = Simulation::new(&scenario, "hub", 6).expect("the topology exists");
    let dispatcher = Dispatcher(Calls::default());
    let board = Board::default();
    let alone = simulation.run_with(&dispatcher, &NoLearning)?;
    let shared = simulation.run_with(&dispatcher, &board)?;
    let direct = simulation.run_with(&Direct, &Direct)?;
    assert_eq!([alone.status, shared.status, direct.status], [RunStatus::Complete; 3]);
    dispatcher.0.assert_has("is_free demand on_served on_timer_fired");
    board.calls.assert_has("is_free demand on_served synthesis_paths on_timer_fired");

    let throughput = |summary: &RunSummary| summary.figures.value(MetricKey::Throughput);
    assert!(throughput(&shared) > throughput(&alone), "shared outcomes save work");
    let kinds: Vec<&str> = shared.traffic.iter().map(|traffic| traffic.kind).collect();
    assert_eq!(kinds[..6], ["submit", "task", "done", "insert", "query", "answer"]);
    assert_eq!(simulation.run_with(&dispatcher, &board)?, shared);
    assert_eq!(
        [alone.digest, shared.digest, direct.digest],
        [2925096187054252469, 909432502844146983, 17129737859960782651]
    );
    Ok(())
}
