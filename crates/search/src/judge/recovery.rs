//! The recovery ceiling: the largest load at which nine of ten runs return to normal after a stall.

use ceiling_core::kernel::SimDuration;
use ceiling_model::LoopKind;
use ceiling_model::swarm::FaultTarget;
use ceiling_scenario::Settings;

use super::Support;

/// A pause of one part of the system, in which no work is lost. Arrivals and timers continue.
#[derive(Clone, Debug)]
pub struct Stall {
    /// What pauses.
    pub target: FaultTarget,
    /// How long it pauses.
    pub duration: SimDuration,
}

/// What the loads of a test of recovery count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoadUnit {
    /// Agents, which bring their own work.
    Agents,
    /// Closed-loop users.
    Users,
    /// Requests per second, for this number of agents.
    Rate(u32),
}

/// Whether a topology recovers from a stall, and up to which load.
#[derive(Clone, Debug)]
pub struct Recovery {
    /// The stall.
    pub stall: Stall,
    /// The unit of all loads.
    pub unit: LoadUnit,
    /// The load in question, such as the ceiling.
    pub load: f64,
    /// What the runs at that load show.
    pub outcome: RecoveryOutcome,
    /// The time until the system is back to normal, if it recovers.
    pub after_stall: Option<AfterStall>,
    /// What the result assumes about the silence that the stall causes.
    pub assumption: Option<SilenceAssumption>,
    /// Whether the user has asked, or the scenario has a known way to collapse. Otherwise an answer omits a success.
    pub is_suspected: bool,
}

/// The time from the end of a stall until the system is back to normal.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct AfterStall {
    /// Its length.
    pub normal_after_s: f64,
    /// The fraction that fails of the requests that end in it.
    pub failed_ratio: f64,
}

/// What a test of recovery assumes about the agents of a coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SilenceAssumption {
    /// The topology has no `takeover`.
    NoDrops,
    /// It has no `connect`.
    FreeReconnects,
    /// An attempt that its agent has abandoned still costs `connect`.
    CostlyAttempts,
}

/// The result of a test of recovery.
#[derive(Clone, Debug)]
pub enum RecoveryOutcome {
    /// The system returns to normal.
    Recovers,
    /// It does not.
    Collapses(Box<Collapse>),
    /// It does only if a self-hosted model drops the calls whose caller has left, or only if it serves them. The scenario does
    /// not say which.
    DependsOnServer {
        /// Whether it is the server that drops them which recovers.
        recovers_if_dropped: bool,
    },
    /// The test would take more events than it may.
    TooLong,
    /// The scenario cannot be tested.
    Impossible(Obstacle),
}

/// Why a stall cannot test a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// The work or a quota ends, or hardly any work completes.
    NoLastingLoad,
    /// Streams or timetables change over time, so no one stall stands for all.
    Scheduled,
    /// The topology lacks the part that should stall.
    NoTarget,
    /// The runtime cannot combine preemption with faults.
    Preemption,
}

/// What is known about a system that does not recover.
#[derive(Clone, Debug, Default)]
pub struct Collapse {
    /// The largest load that was seen to recover.
    pub recovers_at: Option<f64>,
    /// The smallest load that was seen not to.
    pub fails_at: f64,
    /// What prevents the recovery, if the runs show it.
    pub cause: Option<CollapseCause>,
    /// The first change that was seen to help.
    pub cure: Option<Cure>,
    /// Whether a longer stall was seen to lower the recovery ceiling.
    pub falls_with_longer_stall: bool,
    /// Whether it was seen to be lower if servers keep abandoned calls in their queues, which the scenario leaves open.
    pub assumes_dropped_calls: bool,
    /// Runs just below and above the recovery ceiling, and with the cure.
    pub courses: Vec<Course>,
}

/// Why a system does not recover.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CollapseCause {
    /// It recovers without these loops.
    Loops(Vec<LoopKind>),
    /// It recovers with more units of the resources that tasks hold while they wait for others.
    Deadlock,
    /// Even without any loop, the backlog outlasts the test.
    Backlog,
}

/// A change with which a higher load recovers, and which does no harm without a stall.
#[derive(Clone, Debug)]
pub struct Cure {
    /// Its overrides.
    pub settings: Settings,
    /// The load that was seen to recover.
    pub load: f64,
}

/// The successes of one run over time.
#[derive(Clone, Debug)]
pub struct Course {
    /// Its load.
    pub load: f64,
    /// Whether it has the cure.
    pub is_cured: bool,
    /// Whether it has recovered.
    pub has_recovered: bool,
    /// Pairs of the seconds since the start of the stall, and the successful tasks per second.
    pub successes: Vec<(f64, f64)>,
}

impl Recovery {
    /// Whether the load in question recovers.
    pub fn support(&self) -> Support {
        match self.outcome {
            RecoveryOutcome::Recovers => Support::Supported,
            RecoveryOutcome::Collapses(_) => Support::Unsupported,
            RecoveryOutcome::DependsOnServer { .. }
            | RecoveryOutcome::TooLong
            | RecoveryOutcome::Impossible(_) => Support::Unknown,
        }
    }

    /// What is known about the collapse, if there is one.
    pub fn collapse(&self) -> Option<&Collapse> {
        if let RecoveryOutcome::Collapses(collapse) = &self.outcome { Some(collapse) } else { None }
    }

    /// The largest load that was seen to recover.
    pub fn recovers_at(&self) -> Option<f64> {
        if self.support() == Support::Supported { Some(self.load) } else { self.collapse()?.recovers_at }
    }
}

impl AfterStall {
    /// The mean of several runs. Returns `None` if there are none.
    pub fn mean(all: &[AfterStall]) -> Option<AfterStall> {
        let time_s: f64 = all.iter().map(|one| one.normal_after_s).sum();
        let failed_s: f64 = all.iter().map(|one| one.failed_ratio * one.normal_after_s).sum();
        (!all.is_empty()).then(|| AfterStall {
            normal_after_s: time_s / all.len() as f64,
            failed_ratio: if time_s > 0.0 { failed_s / time_s } else { 0.0 },
        })
    }
}

impl Collapse {
    /// The recovery ceiling, if its bounds are close enough for one number.
    pub fn ceiling(&self, unit: LoadUnit) -> Option<f64> {
        let step = if matches!(unit, LoadUnit::Rate(_)) { 0.0 } else { 1.0 };
        self.recovers_at.filter(|load| self.fails_at <= (1.12 * load).max(load + step))
    }
}
