//! What a scenario shows about its posts without a run: whether they die out, and how they grow with the agents.

use std::ops::RangeInclusive;

use ceiling_model::swarm::{Action, Bodies, Budget, Delivery, Headcount, Receivers, Role};

use crate::Scenario;

/// A run whose inboxes surely grow without bound stops at this many tasks in flight, or at this many for each client.
const IN_FLIGHT_MIN: usize = 200_000;
const IN_FLIGHT_PER_CLIENT: usize = 4;
/// A backlog whose posts may never end stops after this many events, and this many more for each job.
const EVENT_COUNT_MIN: u64 = 1_000_000;
const EVENTS_PER_JOB: u64 = 2_000;

/// The posts of a scenario, and the turns that they cause.
#[derive(Clone, Copy, Debug)]
pub struct Cascades<'a> {
    pub(crate) scenario: &'a Scenario,
}

impl Cascades<'_> {
    /// The turns that each turn causes in the long run, or `None` without posts.
    pub fn branching_factor(self, agent_count: u32) -> Option<f64> {
        let scenario = self.scenario;
        let bodies = scenario.bodies.as_ref().filter(|bodies| bodies.have_posts())?;
        let (teams, steps) = (Role::divide(&scenario.roles, agent_count), &scenario.workload.graph.steps);
        let own_steps = || bodies.list.iter().flat_map(|body| [body.subagent, body.turn]).flatten();
        let of_requests = bodies.of_steps.iter().flat_map(|of_steps| (0..).zip(of_steps));
        let of_requests = of_requests.filter(|(step, _)| own_steps().all(|own| own.step != *step));
        let entry = |(step, body): (u16, &Option<u16>)| {
            Some(((*body)?, teams[usize::from(steps[usize::from(step)].role)]))
        };
        let mut entries: Vec<_> = of_requests.filter_map(entry).collect();
        entries.sort_by_key(|(body, team)| (*body, team.first));
        entries.dedup();
        Some(bodies.branching_factor(&entries, &teams, agent_count))
    }

    /// Whether each turn causes at least one more, and no budget ends a cascade.
    pub fn has_endless_posts(self, agent_count: u32) -> bool {
        self.scenario.inbox().is_some_and(|inbox| inbox.turn_count_max.is_none())
            && self.branching_factor(agent_count) >= Some(1.0)
    }

    /// Whether endless posts also make the inboxes grow without bound, so that there is no steady state.
    pub fn is_runaway(self, agent_count: u32) -> bool {
        self.scenario.inbox().is_some_and(|inbox| inbox.delivery == Delivery::One && inbox.capacity.is_none())
            && self.has_endless_posts(agent_count)
    }

    /// The smallest of the agent `counts` at which [`Cascades::is_runaway`] holds, unless that is the first.
    pub fn first_runaway_count(self, counts: RangeInclusive<u32>) -> Option<u32> {
        let (mut stable, mut runaway) = counts.into_inner();
        if !self.is_runaway(runaway) || self.is_runaway(stable) {
            return None;
        }
        while runaway - stable > 1 {
            let middle = stable.midpoint(runaway);
            *(if self.is_runaway(middle) { &mut runaway } else { &mut stable }) = middle;
        }
        Some(runaway)
    }

    /// The budget of a run. It is lower than the scenario's if posts do not die out, so that such a run ends soon.
    pub fn budget_at(self, agent_count: u32) -> Budget {
        let scenario = self.scenario;
        let (mut budget, job_count) =
            (scenario.budget, scenario.workload.backlog.map_or(0, |backlog| backlog.job_count));
        if self.is_runaway(agent_count) {
            let client_count =
                scenario.workload.arrivals.client_count(agent_count) as usize + job_count as usize;
            budget.in_flight = budget.in_flight.min(IN_FLIGHT_MIN.max(IN_FLIGHT_PER_CLIENT * client_count));
        }
        if scenario.lasts_until_done() && self.has_endless_posts(agent_count) {
            budget.events = budget.events.min(EVENT_COUNT_MIN + EVENTS_PER_JOB * u64::from(job_count));
        }
        budget
    }

    /// Whether a post goes to all agents of a group that grows with the agent count.
    pub fn has_growing_posts(self) -> bool {
        let grows =
            |role: u16| matches!(self.scenario.roles[usize::from(role)].headcount, Headcount::Share(_));
        self.scenario.bodies.iter().flat_map(Bodies::actions).any(
            |action| matches!(action, Action::Post(post) if post.to == Receivers::All && post.role.is_none_or(grows)),
        )
    }

    /// Whether a lone agent has fewer turns than a team, because some of its posts reach nobody.
    pub fn has_posts_to_others(self) -> bool {
        let is_to_others = |action: &Action| matches!(action, Action::Post(post) if matches!(post.to, Receivers::All | Receivers::One));
        self.scenario.agent_count_min() == 1
            && self.scenario.bodies.iter().flat_map(Bodies::actions).any(is_to_others)
    }

    /// The agent count that can take the most requests, if more agents cause so many more turns that they take fewer.
    pub fn agent_count_of_highest_capacity(self, count_max: u32) -> Option<u32> {
        let next = |count: &u32| Some(count + (count / 4).max(1)).filter(|next| *next <= count_max);
        let counts = std::iter::successors(Some(self.scenario.agent_count_min()), next);
        let capacity = |count: u32| Some((count, f64::from(count) * (1.0 - self.branching_factor(count)?)));
        let all: Vec<(u32, f64)> = counts.map(capacity).collect::<Option<_>>()?;
        let (best, _) = all.iter().rev().max_by(|one, other| one.1.total_cmp(&other.1))?;
        (*best < all.last()?.0).then_some(*best)
    }
}
