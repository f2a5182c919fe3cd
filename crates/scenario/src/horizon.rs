//! The timing of a model's runs, and the agent counts that it can run with.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::Window;
use ceiling_model::swarm::Role;
use ceiling_model::workload::ArrivalPlan;

use super::Scenario;
use super::file::ceiling::AGENT_COUNT_MAX;
use super::length::DRAIN_LATENCY_COUNT;

/// The duration, warm-up and drain time of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Horizon {
    /// The time from the start to the end of measurement. `None` means until a log or a backlog is done, and
    /// otherwise a length that suits the load.
    pub duration: Option<SimDuration>,
    /// The initial time that is excluded from measurement. `None` means that MSER-5 detects it.
    pub warm_up: Option<SimDuration>,
    /// How long the run continues after the window so that its workflows can finish. `None` means the length of the
    /// window.
    pub drain: Option<SimDuration>,
}

/// The time limit of a run that lasts until its backlog is done: 100 years.
const DURATION_MAX: SimDuration = SimDuration::from_ns(100 * 365 * 86_400 * 1_000_000_000);

impl Scenario {
    /// Returns `true` if a run has no fixed length and lasts until its backlog is done.
    pub fn lasts_until_done(&self) -> bool {
        self.horizon.duration.is_none() && self.is_one_job()
    }

    /// Returns `true` if the window of a run ends only when the last job of its log is done.
    pub fn measures_whole_log(&self) -> bool {
        matches!(&self.workload.arrivals, ArrivalPlan::Trace(trace) if !trace.is_repeated)
            && self.horizon.duration.is_none()
            && !self.is_one_job()
    }

    /// The scenario without an end of its window.
    pub fn endless(&self) -> Scenario {
        self.changed(|scenario| scenario.horizon.duration = Some(DURATION_MAX))
    }

    /// Returns `true` if clients start at random points of their conversations. A run without a warm-up shows a cold start.
    pub fn staggers_clients(&self) -> bool {
        matches!(self.workload.arrivals, ArrivalPlan::Closed { .. })
            && self.horizon.warm_up != Some(SimDuration::ZERO)
    }

    /// Returns `true` if the first session of each client ends at a random turn, because their contexts would otherwise
    /// grow in step.
    pub fn staggers_sessions(&self) -> bool {
        let mut sessions = self.workload.sessions.iter();
        let mut bodies = self.bodies.iter().flat_map(|bodies| &bodies.list);
        self.staggers_clients()
            && sessions.any(|sessions| sessions.recorded.is_none() && sessions.has_equal_lengths())
            && (bodies.any(|body| body.continues_session) || self.has_growing_results())
    }

    /// Returns `true` if a backlog is the only work.
    pub fn is_one_job(&self) -> bool {
        self.workload.backlog.is_some() && self.workload.arrivals.rate_hz(1) == Some(0.0)
    }

    /// Returns the end of the measurement window for `agent_count` agents. That of a log is the earliest.
    pub fn closes_at(&self, agent_count: u32) -> SimTime {
        let duration = self.horizon.duration.unwrap_or_else(|| match &self.workload.arrivals {
            _ if self.is_one_job() => DURATION_MAX,
            ArrivalPlan::Trace(trace) => trace.period.scaled(1.0 / trace.speedup(agent_count)),
            _ => self.chosen_duration_at(agent_count),
        });
        SimTime::ZERO + duration
    }

    /// Returns `true` if the scenario can run with `agent_count` agents: the agents and clients are within the maximum,
    /// every role has an agent, and the run outlasts the warm-up. More agents can replay a trace faster and so shorten
    /// the run.
    pub fn can_hold(&self, agent_count: u32) -> bool {
        let client_count = self.workload.arrivals.client_count(agent_count).max(agent_count.into());
        let length = self.closes_at(agent_count) - SimTime::ZERO;
        client_count <= u64::from(AGENT_COUNT_MAX)
            && Role::are_filled(&self.roles, agent_count)
            && self.horizon.warm_up.is_none_or(|warm_up| warm_up < length)
    }

    /// Returns the smallest agent count at which every role has an agent.
    pub fn agent_count_min(&self) -> u32 {
        let mut above = 1;
        while !Role::are_filled(&self.roles, above) && above < AGENT_COUNT_MAX {
            above = above.saturating_mul(2).min(AGENT_COUNT_MAX);
        }
        let mut below = above / 2;
        while above - below > 1 {
            let middle = below.midpoint(above);
            *(if Role::are_filled(&self.roles, middle) { &mut above } else { &mut below }) = middle;
        }
        above
    }

    /// Returns `true` if the load grows with the agent count, as it does with closed-loop clients, a rate per agent, or
    /// posts to all agents.
    pub fn grows_with_agents(&self) -> bool {
        match &self.workload.arrivals {
            _ if !self.is_one_job() && self.has_growing_posts() => true,
            ArrivalPlan::Closed { .. } => true,
            ArrivalPlan::Open { rate, .. } => rate.hz(2) > rate.hz(1),
            ArrivalPlan::Bursts { .. } => false,
            ArrivalPlan::Trace(trace) => !self.is_one_job() && trace.speedup(2) > trace.speedup(1),
        }
    }

    /// Returns the measurement window for `agent_count` agents, which opens at `opens_at`, and the time at which the
    /// drain ends.
    pub fn window(&self, agent_count: u32, opens_at: SimTime) -> (Window, SimTime) {
        let closes_at = self.closes_at(agent_count);
        let window = Window::new(opens_at, closes_at);
        let tail_s =
            if self.chooses_length() { DRAIN_LATENCY_COUNT * self.unqueued_latency_s() } else { 0.0 };
        (window, closes_at + self.horizon.drain.unwrap_or(window.length().max(SimDuration::from_s(tail_s))))
    }
}
