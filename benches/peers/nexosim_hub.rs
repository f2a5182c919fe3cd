//! Two implementations of the hub benchmark on NeXosim 1.0, using its single-threaded executor.
//!
//! In [`NexosimHub::model_per_agent`], each agent is a model that schedules the end of its own task and sends the
//! result through a port. The hub is a model that schedules its own service completions and replies through one port
//! per agent. This takes two scheduled events and two messages per task, the minimum for separate agent models.
//!
//! In [`NexosimHub::one_model`], the agents and the hub are a single model. This takes two scheduled events per task
//! and no messages, but NeXosim is unaware of the agents.
//!
//! The only measurements are the number of departures and their total time at the hub.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use nexosim::model::{BuildContext, Context, Model, ProtoModel, schedulable};
use nexosim::ports::Output;
use nexosim::simulation::{Mailbox, SimInit, Simulation};
use nexosim::time::MonotonicTime;
use serde::{Deserialize, Serialize};

use crate::rounds::Simulator;
use crate::work::{Tally, Work};

/// The environment that all models share. It is separate from the model state, which must be serializable.
struct Environment {
    work: Work,
    completed_count: AtomicU64,
    /// The number of departures in the measurement window, and their total time at the hub.
    measured_count: AtomicU64,
    hub_time_ns: AtomicU64,
}

impl Environment {
    fn new(work: Work) -> Arc<Self> {
        let zero = AtomicU64::default;
        Arc::new(Environment { work, completed_count: zero(), measured_count: zero(), hub_time_ns: zero() })
    }

    fn count_departure(&self, job: Job, now: MonotonicTime) {
        increase(&self.completed_count, 1);
        let now_ns = ns(now);
        if now_ns < self.work.closes_at.as_ns() {
            increase(&self.measured_count, 1);
            increase(&self.hub_time_ns, now_ns - job.arrived_at_ns);
        }
    }

    fn tally(&self) -> Tally {
        let read = |count: &AtomicU64| count.load(Ordering::Relaxed);
        let hub_time_s_mean = read(&self.hub_time_ns) as f64 / read(&self.measured_count) as f64 / 1e9;
        Tally { completed_count: read(&self.completed_count), hub_time_s_mean }
    }
}

/// Adds to a counter with a plain load and store. There is only one thread, so an atomic addition is unnecessary.
fn increase(count: &AtomicU64, amount: u64) {
    count.store(count.load(Ordering::Relaxed) + amount, Ordering::Relaxed);
}

fn ns(at: MonotonicTime) -> u64 {
    at.as_secs().unsigned_abs() * 1_000_000_000 + u64::from(at.subsec_nanos())
}

/// A task result that the hub has to process.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Job {
    agent: u32,
    key: u64,
    arrived_at_ns: u64,
}

/// The hub's cores and its queue.
#[derive(Default, Serialize, Deserialize)]
struct Station {
    busy_cores: u32,
    waiting: VecDeque<Job>,
}

impl Station {
    /// Admits a job. Returns `true` if a core is free, and otherwise queues the job.
    fn admit(&mut self, job: Job, cores: u32) -> bool {
        let admit = self.busy_cores < cores;
        if admit {
            self.busy_cores += 1;
        } else {
            self.waiting.push_back(job);
        }
        admit
    }

    /// Handles the end of a service. Returns the queued job that takes over the core, if any.
    fn finish_service(&mut self) -> Option<Job> {
        let next = self.waiting.pop_front();
        if next.is_none() {
            self.busy_cores -= 1;
        }
        next
    }
}

#[derive(Serialize, Deserialize)]
struct AgentModel {
    agent: u32,
    task_number: u32,
    key: u64,
    result: Output<Job>,
}

#[Model(type Env = Arc<Environment>)]
impl AgentModel {
    #[nexosim(init)]
    async fn init(&mut self, context: &Context<Self>, environment: &mut Arc<Environment>) {
        self.on_instructed((), context, environment);
    }

    fn on_instructed(&mut self, (): (), context: &Context<Self>, environment: &mut Arc<Environment>) {
        let (solve, key) = environment.work.task(self.agent, self.task_number);
        self.task_number += 1;
        self.key = key;
        let on_finished = schedulable!(Self::on_task_finished);
        let delay = Duration::from_nanos(solve.as_ns());
        context.schedule_event(delay, on_finished, ()).expect("the task duration is positive");
    }

    #[nexosim(schedulable)]
    async fn on_task_finished(&mut self, (): (), context: &Context<Self>) {
        let job = Job { agent: self.agent, key: self.key, arrived_at_ns: ns(context.time()) };
        self.result.send(job).await;
    }
}

#[derive(Default, Serialize, Deserialize)]
struct HubModel {
    station: Station,
    /// One port per agent.
    instructions: Vec<Output<()>>,
}

#[Model(type Env = Arc<Environment>)]
impl HubModel {
    async fn on_result(&mut self, job: Job, context: &Context<Self>, environment: &mut Arc<Environment>) {
        if self.station.admit(job, environment.work.cores) && !Self::begin(job, context, environment) {
            self.on_served(job, context, environment).await;
        }
    }

    #[nexosim(schedulable)]
    async fn on_served(&mut self, job: Job, context: &Context<Self>, environment: &mut Arc<Environment>) {
        let mut served = Some(job);
        while let Some(job) = served {
            environment.count_departure(job, context.time());
            let next = self.station.finish_service();
            served = next.filter(|next| !Self::begin(*next, context, environment));
            self.instructions[job.agent as usize].send(()).await;
        }
    }

    /// Schedules the end of a service. Returns `false` if the service time is zero, which NeXosim cannot schedule.
    fn begin(job: Job, context: &Context<Self>, environment: &Environment) -> bool {
        let delay = Duration::from_nanos(environment.work.demand(job.key).as_ns());
        context.schedule_event(delay, schedulable!(Self::on_served), job).is_ok()
    }
}

/// The agents and the hub in a single model.
#[derive(Serialize, Deserialize)]
struct SwarmModel {
    /// The number of each agent's next task.
    task_numbers: Vec<u32>,
    station: Station,
}

#[Model(type Env = Arc<Environment>)]
impl SwarmModel {
    #[nexosim(init)]
    async fn init(&mut self, context: &Context<Self>, environment: &mut Arc<Environment>) {
        for agent in 0..environment.work.agent_count {
            self.start_task(agent, context, environment);
        }
    }

    fn start_task(&mut self, agent: u32, context: &Context<Self>, environment: &Environment) {
        let number = &mut self.task_numbers[agent as usize];
        let (solve, key) = environment.work.task(agent, *number);
        *number += 1;
        let on_finished = schedulable!(Self::on_task_finished);
        let delay = Duration::from_nanos(solve.as_ns());
        let job = Job { agent, key, arrived_at_ns: 0 };
        context.schedule_event(delay, on_finished, job).expect("the task duration is positive");
    }

    #[nexosim(schedulable)]
    fn on_task_finished(&mut self, job: Job, context: &Context<Self>, environment: &mut Arc<Environment>) {
        let job = Job { arrived_at_ns: ns(context.time()), ..job };
        if self.station.admit(job, environment.work.cores) && !Self::begin(job, context, environment) {
            self.on_served(job, context, environment);
        }
    }

    #[nexosim(schedulable)]
    fn on_served(&mut self, job: Job, context: &Context<Self>, environment: &mut Arc<Environment>) {
        let mut served = Some(job);
        while let Some(job) = served {
            environment.count_departure(job, context.time());
            let next = self.station.finish_service();
            served = next.filter(|next| !Self::begin(*next, context, environment));
            self.start_task(job.agent, context, environment);
        }
    }

    /// Schedules the end of a service. Returns `false` if the service time is zero, which NeXosim cannot schedule.
    fn begin(job: Job, context: &Context<Self>, environment: &Environment) -> bool {
        let delay = Duration::from_nanos(environment.work.demand(job.key).as_ns());
        context.schedule_event(delay, schedulable!(Self::on_served), job).is_ok()
    }
}

/// A model with its shared environment.
struct Prototype<M>(M, Arc<Environment>);

impl<M: Model<Env = Arc<Environment>>> ProtoModel for Prototype<M> {
    type Model = M;

    fn build(self, _context: &mut BuildContext<Self>) -> (M, Arc<Environment>) {
        (self.0, self.1)
    }
}

/// The NeXosim simulation, which is rebuilt for each round. The timing excludes building it.
pub(crate) struct NexosimHub {
    work: Work,
    build: fn(&Arc<Environment>) -> SimInit,
    prepared: Option<(Simulation, Arc<Environment>)>,
}

impl NexosimHub {
    /// Uses one model per agent, and one for the hub.
    pub(crate) fn model_per_agent(work: Work) -> Self {
        NexosimHub { work, build: bench_of_models, prepared: None }
    }

    /// Uses a single model for the agents and the hub.
    pub(crate) fn one_model(work: Work) -> Self {
        NexosimHub { work, build: bench_of_one_model, prepared: None }
    }
}

fn bench_of_models(environment: &Arc<Environment>) -> SimInit {
    let hub_mailbox = Mailbox::new();
    let mut hub = HubModel::default();
    let mut bench = SimInit::with_num_threads(1);
    for agent in 0..environment.work.agent_count {
        // Keep the mailboxes small, because larger ones would only cause more cache misses.
        let mailbox = Mailbox::with_capacity(2);
        let mut instruction = Output::default();
        instruction.connect(AgentModel::on_instructed, &mailbox);
        hub.instructions.push(instruction);
        let mut result = Output::default();
        result.connect(HubModel::on_result, &hub_mailbox);
        let model = AgentModel { agent, task_number: 0, key: 0, result };
        bench = bench.add_model(Prototype(model, Arc::clone(environment)), mailbox, "agent");
    }
    bench.add_model(Prototype(hub, Arc::clone(environment)), hub_mailbox, "hub")
}

fn bench_of_one_model(environment: &Arc<Environment>) -> SimInit {
    let task_numbers = vec![0; environment.work.agent_count as usize];
    let model = SwarmModel { task_numbers, station: Station::default() };
    let prototype = Prototype(model, Arc::clone(environment));
    SimInit::with_num_threads(1).add_model(prototype, Mailbox::new(), "swarm")
}

impl Simulator for NexosimHub {
    fn prepare(&mut self) {
        let environment = Environment::new(self.work.clone());
        let bench = (self.build)(&environment);
        let simulation = bench.init(MonotonicTime::EPOCH).expect("the models start");
        self.prepared = Some((simulation, environment));
    }

    fn simulate(&mut self) -> Tally {
        let prepared = self.prepared.as_mut();
        let (simulation, environment) = prepared.expect("prepare was called first");
        let until = MonotonicTime::EPOCH + Duration::from_nanos(self.work.closes_at.as_ns());
        simulation.step_until(until).expect("no model fails");
        environment.tally()
    }
}
