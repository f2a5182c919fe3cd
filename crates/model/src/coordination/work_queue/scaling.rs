//! The autoscaler, which starts and stops agents according to the backlog.
//!
//! It periodically computes each role's desired number of agents, as the Kubernetes Horizontal Pod Autoscaler does:
//! either (queued + running jobs) ÷ `jobs_per_agent`, or current agents × age of the oldest job ÷ `oldest`. New agents
//! are launched immediately and are ready after `start`. Agents stop only if the desired number has stayed lower
//! throughout `stop_after`. Idle agents stop first, and others when they finish their jobs.

use std::collections::VecDeque;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::quantities::Positive;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{WorkQueue, timer};
use crate::coordination::registry::ParameterError;
use crate::swarm::{AgentId, Fabric, Owner, Ports, Timer};

/// Timer purposes: the autoscaler evaluates a role, and a launched agent becomes ready.
pub(super) const SCALE_TIMER: u8 = 3;
pub(super) const STARTUP_TIMER: u8 = 4;

/// Configuration of the autoscaler.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Scaling")]
pub struct ScalingParameters {
    /// Minimum number of agents per role. Default: 1.
    pub least: u32,
    /// Target number of queued or running jobs per agent. Cannot be combined with `oldest`. Default: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub jobs_per_agent: Option<Positive>,
    /// Target age of the oldest queued job. More agents are started if it waits longer. Default: scale by
    /// `jobs_per_agent`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub oldest: Option<SimDuration>,
    /// If false, the autoscaler sees only the queued jobs, as one that reads the length of a queue does. It may then stop
    /// busy agents, which finish their jobs first. Default: true.
    #[serde(skip_serializing_if = "Clone::clone")]
    pub counts_running: bool,
    /// Interval at which the autoscaler checks the queue. Default: 15 s, as in Kubernetes.
    pub every: SimDuration,
    /// Startup time of an agent (its cold start), until its first fetch. Default: 30 s (assumed).
    pub start: SimDuration,
    /// Stabilization window: agents stop only after the desired number has stayed lower for this long. Default: 5 min,
    /// as in Kubernetes.
    pub stop_after: SimDuration,
}

impl Default for ScalingParameters {
    fn default() -> Self {
        ScalingParameters {
            least: 1,
            jobs_per_agent: None,
            oldest: None,
            counts_running: true,
            every: SimDuration::from_ms(15_000),
            start: SimDuration::from_ms(30_000),
            stop_after: SimDuration::from_ms(300_000),
        }
    }
}

impl ScalingParameters {
    pub(super) fn validation_error(&self) -> Option<ParameterError> {
        if self.every.is_zero() {
            let help = "use a duration greater than zero, such as \"15 s\"";
            return Some((
                "scaling.every",
                "the autoscaler's interval is zero, so simulated time would never advance",
                help,
            ));
        }
        if self.oldest.is_some_and(SimDuration::is_zero) {
            let help = "use a duration greater than zero, such as \"1 min\"";
            return Some(("scaling.oldest", "no number of agents can meet a target age of zero", help));
        }
        let has_both = self.oldest.is_some() && self.jobs_per_agent.is_some();
        let help = "remove one of the two keys";
        has_both.then_some(("scaling.oldest", "`oldest` cannot be combined with `jobs_per_agent`", help))
    }

    /// The desired number of agents for a role, given its `running` agents, its queued and running `jobs`, and the
    /// `age` of its oldest queued job.
    fn desired(&self, running: u32, jobs: u32, age: SimDuration) -> u32 {
        let desired = match self.oldest {
            // Keep all busy agents. With no running agents, scale as if there were one.
            Some(oldest) => {
                let by_age = f64::from(running.max(1)) * (age.as_s() / oldest.as_s());
                by_age.max(f64::from(jobs.min(running)))
            }
            None => f64::from(jobs) / self.jobs_per_agent.map_or(1.0, Positive::get),
        };
        desired.ceil() as u32
    }
}

/// The runtime state of the autoscaler.
#[derive(Clone, Debug)]
pub(super) struct Scaling {
    parameters: ScalingParameters,
    /// For each agent, whether it is running or starting. `is_starting` distinguishes the two.
    is_up: Vec<bool>,
    is_starting: Vec<bool>,
    pools: Vec<RolePool>,
}

/// The autoscaler's state for one role.
#[derive(Clone, Debug, Default)]
struct RolePool {
    first: u32,
    count: u32,
    /// The number of agents that are running or starting.
    running: u32,
    /// The number of agents that will stop when they finish their jobs.
    surplus: u32,
    /// The desired numbers of agents within the stabilization window, each with its time.
    desired: VecDeque<(SimTime, u32)>,
}

impl Scaling {
    /// Starts with the minimum number of agents in each role.
    pub(super) fn begin<P: Ports>(parameters: ScalingParameters, fabric: &mut Fabric<P>) -> Self {
        let teams: Vec<_> = fabric.teams().iter().map(|team| (team.first, team.count)).collect();
        let none = vec![false; fabric.member_count() as usize];
        let mut scaling = Scaling { parameters, is_up: none.clone(), is_starting: none, pools: Vec::new() };
        for (role, (first, count)) in (0..).zip(teams) {
            let running = if fabric.is_gate(AgentId(first)) { count } else { parameters.least.min(count) };
            (first..first + running).for_each(|agent| scaling.is_up[agent as usize] = true);
            scaling.pools.push(RolePool { first, count, running, ..RolePool::default() });
            if !fabric.is_gate(AgentId(first)) {
                let next_check = Timer { owner: Owner::Coordination, purpose: SCALE_TIMER, entity: role };
                fabric.set_timer(fabric.phase(parameters.every, role), next_check);
            }
        }
        fabric.note_agents_up(scaling.running(fabric));
        scaling
    }

    pub(super) fn running_of(&self, role: u16) -> u32 {
        self.pools[usize::from(role)].running
    }

    pub(super) fn is_by_age(&self) -> bool {
        self.parameters.oldest.is_some()
    }

    fn running<P: Ports>(&self, fabric: &Fabric<P>) -> u32 {
        let pools = self.pools.iter().filter(|pool| !fabric.is_gate(AgentId(pool.first)));
        pools.map(|pool| pool.running).sum()
    }
}

impl WorkQueue {
    /// Whether `agent` is running and has finished starting.
    pub(super) fn is_up(&self, agent: AgentId) -> bool {
        let is_ready =
            |scaling: &Scaling| scaling.is_up[agent.index()] && !scaling.is_starting[agent.index()];
        self.scaling.as_ref().is_none_or(is_ready)
    }

    /// Stops `agent`, which has no work, if its role has surplus agents. Returns whether it stopped.
    pub(super) fn stop_if_surplus<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) -> bool {
        let role = usize::from(self.workers.get(agent).role);
        let Some(scaling) = self.scaling.as_mut().filter(|scaling| scaling.pools[role].surplus > 0) else {
            return false;
        };
        let pool = &mut scaling.pools[role];
        pool.surplus -= 1;
        pool.running -= 1;
        scaling.is_up[agent.index()] = false;
        self.workers.get_mut(agent).stop();
        fabric.note_agents_up(scaling.running(fabric));
        true
    }

    /// Marks a launched agent as ready, and lets it fetch work.
    pub(super) fn start_agent<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if let Some(scaling) = &mut self.scaling {
            scaling.is_starting[agent.index()] = false;
        }
        // An agent that was stopped recently may still have a pending poll timer.
        if !self.workers.get(agent).has_poll_timer {
            self.request_work(agent, fabric);
        }
    }

    /// The number of agents that the autoscaler wants for `role`.
    pub(super) fn desired_agents(&self, role: u16, now: SimTime) -> u32 {
        let queue = &self.queues[usize::from(role)];
        let Scaling { parameters, pools, .. } =
            self.scaling.as_ref().expect("only an autoscaler wants agents");
        let pool = &pools[usize::from(role)];
        let taken = |agent: u32| {
            let worker = self.workers.get(AgentId(agent));
            worker.unfinished_count + worker.batch.len() as u32
        };
        let taken_count: u32 = if parameters.counts_running {
            (pool.first..pool.first + pool.count).map(taken).sum()
        } else {
            0
        };
        parameters
            .desired(pool.running, queue.waiting.len() as u32 + taken_count, queue.age(now))
            .clamp(parameters.least.min(pool.count), pool.count)
    }

    /// Starts or stops agents of `role` to match the desired number.
    pub(super) fn scale<P: Ports>(&mut self, role: u16, fabric: &mut Fabric<P>) {
        let now = fabric.now();
        let desired = self.desired_agents(role, now);
        let scaling = self.scaling.as_mut().expect("only the autoscaler sets this timer");
        let (parameters, pool) = (scaling.parameters, &mut scaling.pools[usize::from(role)]);
        let agents = (pool.first..pool.first + pool.count).map(AgentId);
        pool.desired.push_back((now, desired));
        while pool.desired.front().is_some_and(|(since, _)| now - *since > parameters.stop_after) {
            pool.desired.pop_front();
        }
        let highest = pool.desired.iter().map(|(_, desired)| *desired).max().unwrap_or(desired);
        let staying = pool.running - pool.surplus;
        if desired > staying {
            let kept = (desired - staying).min(pool.surplus);
            pool.surplus -= kept;
            let more = (desired - staying - kept) as usize;
            pool.running += more as u32;
            let down: Vec<AgentId> =
                agents.filter(|agent| !scaling.is_up[agent.index()]).take(more).collect();
            for agent in down {
                scaling.is_up[agent.index()] = true;
                scaling.is_starting[agent.index()] = true;
                fabric.set_timer(parameters.start, timer(STARTUP_TIMER, agent));
            }
            fabric.note_agents_up(scaling.running(fabric));
        } else {
            // Also check agents that were fetching during the last evaluation, because they may be idle by now.
            pool.surplus += staying.saturating_sub(highest);
            let idle = agents.rev().filter(|agent| self.workers.get(*agent).is_idle());
            for agent in idle.collect::<Vec<AgentId>>() {
                if self.is_up(agent) {
                    self.stop_if_surplus(agent, fabric);
                }
            }
        }
        let next_check = Timer { owner: Owner::Coordination, purpose: SCALE_TIMER, entity: role.into() };
        fabric.set_timer(parameters.every, next_check);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn desired_agents_follow_the_job_count_or_the_oldest_age() {
        let by_length = ScalingParameters { jobs_per_agent: Positive::new(5.0), ..Default::default() };
        assert_eq!([0, 1, 5, 51].map(|jobs| by_length.desired(3, jobs, SimDuration::ZERO)), [0, 1, 1, 11]);
        let by_age = ScalingParameters { oldest: Some(SimDuration::from_ms(60_000)), ..Default::default() };
        let after = |seconds: u64| by_age.desired(4, 2, SimDuration::from_ms(1000 * seconds));
        assert_eq!([0, 30, 60, 150].map(after), [2, 2, 4, 10]);
    }
}
