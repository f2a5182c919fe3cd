//! Two implementations of PHOLD on NeXosim 1.0, using its single-threaded executor.
//!
//! In [`model_per_agent`], each agent is a model that schedules the next event directly on another model, using the ID
//! of that model's registered input. This takes one queue entry and one message per event. The simulation's global
//! scheduler was 12 % slower at 1,000 agents and equally fast with more. An output port with a delay at the receiver
//! would take two messages.
//!
//! In [`one_model`], a single model contains all agents and schedules events on itself. This is faster, but NeXosim is
//! unaware of the agents, and its ports, mailboxes and paths are unused.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use nexosim::model::{BuildContext, Context, Model, ProtoModel, SchedulableId, schedulable};
use nexosim::simulation::{Mailbox, SimInit, Simulation};
use nexosim::time::MonotonicTime;
use serde::{Deserialize, Serialize};

use crate::comparison::{Simulator, Tally};
use crate::work::{Agent, Delays, Event, first_draws};

/// The environment that all models share. It is separate from the model state, which must be serializable.
struct Environment {
    delays: Delays,
    agent_count: u32,
    registered: Mutex<Vec<SchedulableId<AgentModel, Event>>>,
    inputs: OnceLock<Vec<SchedulableId<AgentModel, Event>>>,
    handled_count: AtomicU64,
    checksum: AtomicU64,
}

impl Environment {
    fn new(agent_count: u32) -> Arc<Self> {
        Arc::new(Environment {
            delays: Delays::exponential(),
            agent_count,
            registered: Mutex::default(),
            inputs: OnceLock::new(),
            handled_count: AtomicU64::new(0),
            checksum: AtomicU64::new(0),
        })
    }

    /// Lets `agent` handle `event`. Returns the next event and its delay.
    fn handle(&self, agent: &mut Agent, event: Event, now: MonotonicTime) -> (Event, Duration) {
        let now_ns = now.as_secs().unsigned_abs() * 1_000_000_000 + u64::from(now.subsec_nanos());
        let draws = agent.handle(event, now_ns);
        let mut tally = self.tally();
        tally.add(now_ns ^ event.draws());
        // There is only one thread, so plain stores suffice instead of atomic additions.
        self.handled_count.store(tally.handled_count, Ordering::Relaxed);
        self.checksum.store(tally.checksum, Ordering::Relaxed);
        self.next_event(draws)
    }

    fn next_event(&self, draws: u64) -> (Event, Duration) {
        (Event::from_draws(draws, self.agent_count), Duration::from_nanos(self.delays.ns(draws)))
    }

    fn tally(&self) -> Tally {
        Tally {
            handled_count: self.handled_count.load(Ordering::Relaxed),
            checksum: self.checksum.load(Ordering::Relaxed),
        }
    }
}

#[derive(Serialize, Deserialize)]
struct AgentModel {
    agent: Agent,
    first_draws: u64,
}

#[Model(type Env = Arc<Environment>)]
impl AgentModel {
    #[nexosim(init)]
    async fn init(&mut self, context: &Context<Self>, environment: &mut Arc<Environment>) {
        Self::send(context, environment, environment.next_event(self.first_draws));
    }

    fn on_event(&mut self, event: Event, context: &Context<Self>, environment: &mut Arc<Environment>) {
        let next_event = environment.handle(&mut self.agent, event, context.time());
        Self::send(context, environment, next_event);
    }

    fn send(context: &Context<Self>, environment: &Environment, (event, delay): (Event, Duration)) {
        let inputs = environment.inputs.get().expect("the inputs are known before the first event");
        let input = &inputs[event.agent() as usize];
        context.schedule_event(delay, input, event).expect("the delay is positive");
    }
}

struct AgentPrototype {
    model: AgentModel,
    environment: Arc<Environment>,
}

impl ProtoModel for AgentPrototype {
    type Model = AgentModel;

    fn build(self, context: &mut BuildContext<Self>) -> (AgentModel, Arc<Environment>) {
        let input = context.register_schedulable(AgentModel::on_event);
        self.environment.registered.lock().expect("the lock is not poisoned").push(input);
        (self.model, self.environment)
    }
}

#[derive(Serialize, Deserialize)]
struct SwarmModel(Vec<Agent>);

#[Model(type Env = Arc<Environment>)]
impl SwarmModel {
    #[nexosim(init)]
    async fn init(&mut self, context: &Context<Self>, environment: &mut Arc<Environment>) {
        for draws in first_draws(environment.agent_count) {
            Self::send(context, environment.next_event(draws));
        }
    }

    #[nexosim(schedulable)]
    fn on_event(&mut self, event: Event, context: &Context<Self>, environment: &mut Arc<Environment>) {
        let agent = &mut self.0[event.agent() as usize];
        Self::send(context, environment.handle(agent, event, context.time()));
    }

    fn send(context: &Context<Self>, (event, delay): (Event, Duration)) {
        let input = schedulable!(Self::on_event);
        context.schedule_event(delay, input, event).expect("the delay is positive");
    }
}

struct SwarmPrototype(SwarmModel, Arc<Environment>);

impl ProtoModel for SwarmPrototype {
    type Model = SwarmModel;

    fn build(self, _context: &mut BuildContext<Self>) -> (SwarmModel, Arc<Environment>) {
        (self.0, self.1)
    }
}

pub(crate) struct NexosimPhold {
    simulation: Simulation,
    environment: Arc<Environment>,
}

/// Uses one model per agent.
pub(crate) fn model_per_agent(agent_count: u32) -> NexosimPhold {
    let environment = Environment::new(agent_count);
    let mut bench = SimInit::with_num_threads(1);
    for first_draws in first_draws(agent_count) {
        let model = AgentModel { agent: Agent::default(), first_draws };
        let prototype = AgentPrototype { model, environment: Arc::clone(&environment) };
        // Keep the mailboxes small, because a million larger ones would only cause more cache misses.
        bench = bench.add_model(prototype, Mailbox::with_capacity(2), "agent");
    }
    let inputs = std::mem::take(&mut *environment.registered.lock().expect("the lock is not poisoned"));
    assert!(environment.inputs.set(inputs).is_ok(), "the inputs are set once");
    NexosimPhold::begin(bench, environment)
}

/// Uses a single model for all agents.
pub(crate) fn one_model(agent_count: u32) -> NexosimPhold {
    let environment = Environment::new(agent_count);
    let agents = vec![Agent::default(); agent_count as usize];
    let prototype = SwarmPrototype(SwarmModel(agents), Arc::clone(&environment));
    let bench = SimInit::with_num_threads(1).add_model(prototype, Mailbox::new(), "swarm");
    NexosimPhold::begin(bench, environment)
}

impl NexosimPhold {
    fn begin(bench: SimInit, environment: Arc<Environment>) -> Self {
        let simulation = bench.init(MonotonicTime::EPOCH).expect("the models start");
        NexosimPhold { simulation, environment }
    }
}

impl Simulator for NexosimPhold {
    fn advance(&mut self, until_ns: u64) {
        let until = MonotonicTime::EPOCH + Duration::from_nanos(until_ns);
        self.simulation.step_until(until).expect("no model fails");
    }

    fn tally(&self) -> Tally {
        self.environment.tally()
    }
}
