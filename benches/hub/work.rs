//! The workload of the hub benchmark, which is the same for all simulators.
//!
//! Each agent executes a task, sends the result to a hub, and waits for the reply before it starts the next task. The
//! hub has eight cores and serves results first come, first served.
//!
//! Messages are free, so that departure times do not depend on how each simulator models a transport. Random draws are
//! addressed by agent and task number, as in all runs of this crate, so all simulators draw the same numbers at the
//! same cost.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Address, NoTables, Purpose, Sampler, mixed};
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::workload::TaskConfig;
use ceiling_scenario::document::Sources;
use ceiling_scenario::{Loaded, NoFiles};
use ceiling_sim::replicate_seed;

/// The approximate number of tasks that each simulator completes per round.
const TASK_COUNT: u64 = 1_000_000;
/// The approximate simulated time between consecutive tasks of an agent, in seconds.
const CYCLE_S: f64 = 6.09;
/// The salt that selects a task's service time at the hub. It must match the one in the `hub` plane.
const RESULT_SALT: u64 = 2;

/// The cost of messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Costs {
    /// Messages take no CPU time at the agents and have no network latency.
    None,
    /// Messages have the scenario defaults.
    Default,
}

/// The outcome of a round. Simulators with the same workload must have equal tallies.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Tally {
    pub(crate) completed_count: u64,
    /// The mean time that a result spends at the hub. It depends on all departures, so it serves as a checksum.
    pub(crate) hub_time_s_mean: f64,
}

/// Builds the hub scenario. The service time is scaled by the agent count to keep the hub's utilization at 80 %.
pub(crate) fn scenario(agent_count: u32, duration_s: u64, costs: Costs) -> Loaded {
    let demand_ns = 39_000_000_000 / u64::from(agent_count);
    let (agent, transport) = match costs {
        Costs::None => ("send = \"0 s\"\nhandle = \"0 s\"", "latency = \"0 s\""),
        Costs::Default => ("", ""),
    };
    let text = format!(
        r#"agents = [{agent_count}]
duration = "{duration_s} s"
warm_up = "0 s"
drain = "0 s"
[agent]
{agent}
[workload.task]
solve = {{ exponential = {{ mean = "6.078 s" }} }}
[[topology]]
name = "hub"
[topology.coordination.hub]
cores = 8
result = {{ exponential = {{ mean = "{demand_ns} ns" }} }}
[topology.transport]
{transport}
"#
    );
    let loaded = Loaded::from_sources(Sources::from_text("hub.toml", text), "hub", &mut NoFiles);
    loaded.unwrap_or_else(|errors| panic!("invalid scenario: {errors:?}"))
}

/// Returns the simulated duration in which the agents complete about `TASK_COUNT` tasks.
pub(crate) fn duration_s(agent_count: u32) -> u64 {
    (TASK_COUNT as f64 / f64::from(agent_count) * CYCLE_S) as u64
}

/// The workload in the form that other simulators use.
#[derive(Clone, Debug)]
pub(crate) struct Work {
    pub(crate) agent_count: u32,
    pub(crate) cores: u32,
    pub(crate) closes_at: SimTime,
    task_config: TaskConfig,
    demand: Sampler,
    seed: u64,
}

impl Work {
    pub(crate) fn of_scenario(loaded: &Loaded) -> Self {
        let CoordinationChoice::Hub(hub) = &loaded.file.topology[0].coordination else {
            panic!("the topology must be a hub");
        };
        let scenario = &loaded.scenario;
        let agent_count = scenario.agents.of_first_cell();
        Work {
            agent_count,
            cores: hub.cores.get(),
            closes_at: scenario.length().closes_at(agent_count),
            task_config: scenario.workload.task.clone(),
            demand: hub.result.sampler(&mut NoTables).expect("the scenario was resolved"),
            seed: replicate_seed(scenario.seed, 0),
        }
    }

    /// Returns the duration of task `number` of `agent`, and the key for the task's other random draws.
    #[inline]
    pub(crate) fn task(&self, agent: u32, number: u32) -> (SimDuration, u64) {
        let (entity, index) = (agent.into(), number.into());
        let address = Address { seed: self.seed, purpose: Purpose::Task, entity, index };
        let work = self.task_config.work(self.seed, &address.block(), number);
        (work.solve, work.key)
    }

    /// Returns the hub's service time for the task with `key`.
    #[inline]
    pub(crate) fn demand(&self, key: u64) -> SimDuration {
        self.demand.duration(mixed(key, RESULT_SALT))
    }
}
