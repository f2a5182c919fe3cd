//! Scaling: agents come and go with the work that waits.
//!
//! Every role looks at its queue again and again, and wants so many agents as Kubernetes' horizontal autoscaler would: jobs
//! that wait or are being done ÷ `jobs_per_agent`, or the agents that it has × the age of the oldest job ÷ `oldest`. More are
//! started at once and are there after `start`. Some stop only if fewer have been wanted throughout `stop_after`: first who
//! has no work, then whoever has done its own.

use std::collections::VecDeque;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::quantities::Positive;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{WorkQueue, timer};
use crate::coordination::registry::ParameterError;
use crate::swarm::{AgentId, Fabric, Owner, Ports, Timer};

/// Further purposes of timers: a role looks at its queue, an agent is there.
pub(super) const SCALES: u8 = 3;
pub(super) const STARTS: u8 = 4;

/// When agents come and go.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Scaling")]
pub struct ScalingParameters {
    /// Agents of each role that are always there.
    pub least: u32,
    /// Jobs for each agent: more agents are started if there are more. Either this or `oldest`; left out, 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub jobs_per_agent: Option<Positive>,
    /// How long the oldest job may wait: more agents are started if it waits longer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub oldest: Option<SimDuration>,
    /// From one look at the queue to the next. 15 s: the default of Kubernetes.
    pub every: SimDuration,
    /// Until an agent that is started asks for work. Assumed.
    pub start: SimDuration,
    /// For how long fewer must have been wanted until agents stop. 5 min: the default of Kubernetes.
    pub stop_after: SimDuration,
}

impl Default for ScalingParameters {
    fn default() -> Self {
        ScalingParameters {
            least: 1,
            jobs_per_agent: None,
            oldest: None,
            every: SimDuration::from_ms(15_000),
            start: SimDuration::from_ms(30_000),
            stop_after: SimDuration::from_ms(300_000),
        }
    }
}

impl ScalingParameters {
    pub(super) fn contradiction(&self) -> Option<ParameterError> {
        if self.every.is_zero() {
            let help = "write a duration above zero, such as \"15 s\"";
            return Some(("scaling.every", "the queue would be looked at without end at one instant", help));
        }
        if self.oldest.is_some_and(SimDuration::is_zero) {
            let help = "write a duration above zero, such as \"1 min\"";
            return Some(("scaling.oldest", "no number of agents is enough for that", help));
        }
        let is_twice = self.oldest.is_some() && self.jobs_per_agent.is_some();
        let help = "leave one of the two out";
        is_twice.then_some(("scaling.oldest", "either the length or the age of the queue decides", help))
    }

    /// How many agents a role wants that has `running` of them, by its jobs and the age of the oldest that waits.
    fn wanted(&self, running: u32, jobs: u32, age: SimDuration) -> u32 {
        let wanted = match self.oldest {
            // Who is busy stays; without any, one begins.
            Some(oldest) => {
                let by_age = f64::from(running.max(1)) * (age.as_s() / oldest.as_s());
                by_age.max(f64::from(jobs.min(running)))
            }
            None => f64::from(jobs) / self.jobs_per_agent.map_or(1.0, Positive::get),
        };
        wanted.ceil() as u32
    }
}

/// Which agents are there.
#[derive(Clone, Debug)]
pub(super) struct Scaling {
    law: ScalingParameters,
    /// By agent: whether it is there or being started, and whether it is only being started.
    is_up: Vec<bool>,
    is_starting: Vec<bool>,
    staffings: Vec<Staffing>,
}

/// The agents of a role.
#[derive(Clone, Debug, Default)]
struct Staffing {
    first: u32,
    count: u32,
    /// Those that are there or being started.
    running: u32,
    /// Those that stop when they have done their work.
    surplus: u32,
    /// How many were wanted, and when.
    wanted: VecDeque<(SimTime, u32)>,
}

impl Scaling {
    /// The least of each role are there.
    pub(super) fn begin<P: Ports>(law: ScalingParameters, fabric: &mut Fabric<P>) -> Self {
        let teams: Vec<_> = fabric.teams().iter().map(|team| (team.first, team.count)).collect();
        let none = vec![false; fabric.member_count() as usize];
        let mut scaling = Scaling { law, is_up: none.clone(), is_starting: none, staffings: Vec::new() };
        for (role, (first, count)) in (0..).zip(teams) {
            let running = if fabric.is_gate(AgentId(first)) { count } else { law.least.min(count) };
            (first..first + running).for_each(|agent| scaling.is_up[agent as usize] = true);
            scaling.staffings.push(Staffing { first, count, running, ..Staffing::default() });
            if !fabric.is_gate(AgentId(first)) {
                let looks = Timer { owner: Owner::Coordination, purpose: SCALES, entity: role };
                fabric.set_timer(fabric.phase(law.every, role), looks);
            }
        }
        fabric.note_agents_up(scaling.running(fabric));
        scaling
    }

    fn running<P: Ports>(&self, fabric: &Fabric<P>) -> u32 {
        let staffings = self.staffings.iter().filter(|staffing| !fabric.is_gate(AgentId(staffing.first)));
        staffings.map(|staffing| staffing.running).sum()
    }
}

impl WorkQueue {
    /// Whether an agent is there.
    pub(super) fn is_up(&self, agent: AgentId) -> bool {
        let is_there =
            |scaling: &Scaling| scaling.is_up[agent.index()] && !scaling.is_starting[agent.index()];
        self.scaling.as_ref().is_none_or(is_there)
    }

    /// Whether an agent that has done its work stops, since it is one too many.
    pub(super) fn stops<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) -> bool {
        let role = usize::from(self.workers.get(agent).role);
        let Some(scaling) = self.scaling.as_mut().filter(|scaling| scaling.staffings[role].surplus > 0)
        else {
            return false;
        };
        let staffing = &mut scaling.staffings[role];
        staffing.surplus -= 1;
        staffing.running -= 1;
        scaling.is_up[agent.index()] = false;
        self.workers.get_mut(agent).stop();
        fabric.note_agents_up(scaling.running(fabric));
        true
    }

    /// An agent that was started is there.
    pub(super) fn start_agent<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if let Some(scaling) = &mut self.scaling {
            scaling.is_starting[agent.index()] = false;
        }
        // Who stopped a moment ago may still be about to ask.
        if !self.workers.get(agent).asks_later {
            self.ask(agent, fabric);
        }
    }

    /// A role looks at its queue.
    pub(super) fn scale<P: Ports>(&mut self, role: u16, fabric: &mut Fabric<P>) {
        let now = fabric.now();
        let queue = &self.queues[usize::from(role)];
        let (waiting, age) = (queue.waiting.len() as u32, queue.age(now));
        let scaling = self.scaling.as_mut().expect("it has set the timer");
        let (law, staffing) = (scaling.law, &mut scaling.staffings[usize::from(role)]);
        let agents = (staffing.first..staffing.first + staffing.count).map(AgentId);
        let taken = |agent: AgentId| {
            let worker = self.workers.get(agent);
            worker.left_count + worker.batch.len() as u32
        };
        let taken_count: u32 = agents.clone().map(taken).sum();
        let most = staffing.count;
        let wanted =
            law.wanted(staffing.running, waiting + taken_count, age).clamp(law.least.min(most), most);
        staffing.wanted.push_back((now, wanted));
        while staffing.wanted.front().is_some_and(|(since, _)| now - *since > law.stop_after) {
            staffing.wanted.pop_front();
        }
        let highest = staffing.wanted.iter().map(|(_, wanted)| *wanted).max().unwrap_or(wanted);
        let staying = staffing.running - staffing.surplus;
        if wanted > staying {
            let kept = (wanted - staying).min(staffing.surplus);
            staffing.surplus -= kept;
            let more = (wanted - staying - kept) as usize;
            staffing.running += more as u32;
            let down: Vec<AgentId> =
                agents.filter(|agent| !scaling.is_up[agent.index()]).take(more).collect();
            for agent in down {
                scaling.is_up[agent.index()] = true;
                scaling.is_starting[agent.index()] = true;
                fabric.set_timer(law.start, timer(STARTS, agent));
            }
            fabric.note_agents_up(scaling.running(fabric));
        } else {
            // Who was asking for work at the last look may have found none.
            staffing.surplus += staying.saturating_sub(highest);
            let idle = agents.rev().filter(|agent| self.workers.get(*agent).is_idle());
            for agent in idle.collect::<Vec<AgentId>>() {
                if self.is_up(agent) {
                    self.stops(agent, fabric);
                }
            }
        }
        let looks = Timer { owner: Owner::Coordination, purpose: SCALES, entity: role.into() };
        fabric.set_timer(law.every, looks);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn so_many_agents_are_wanted_as_jobs_or_their_age_ask_for() {
        let by_length = ScalingParameters { jobs_per_agent: Positive::new(5.0), ..Default::default() };
        assert_eq!([0, 1, 5, 51].map(|jobs| by_length.wanted(3, jobs, SimDuration::ZERO)), [0, 1, 1, 11]);
        let by_age = ScalingParameters { oldest: Some(SimDuration::from_ms(60_000)), ..Default::default() };
        let after = |seconds: u64| by_age.wanted(4, 2, SimDuration::from_ms(1000 * seconds));
        assert_eq!([0, 30, 60, 150].map(after), [2, 2, 4, 10]);
    }
}
