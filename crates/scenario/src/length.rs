//! The lengths of runs. They apply if a scenario has no `duration`, or one that is too short to judge.
//!
//! - The warm-up fills the system, and outlasts think times, sessions, repairs, a quota's allowance, outcomes and the
//!   delays of pools. It is at least a quarter of the window.
//! - The first window has several cycles of a client and a thousand tasks. It covers an even number of cycles of the
//!   streams and timetables, and each one-time fault with the time to catch up.
//!
//! Runs that have not settled at that length start again with a [longer](RunLength::longer) one.

pub(crate) mod horizon;
pub(crate) mod session_start;

use std::borrow::Cow;

use ceiling_core::kernel::{SimDuration, SimTime};

use ceiling_core::stations::Window;
use ceiling_model::swarm::{Coordination, FaultConfig, FaultSchedule, Learning};
use ceiling_model::workload::ArrivalPlan;

use self::horizon::{Chosen, Horizon};
use self::session_start::SessionStart;
use crate::unqueued::Latencies;
use crate::{Scenario, Topology};

/// The fewest workflows from which one run measures a utilization to about 2 %.
pub const WORKFLOW_COUNT_MIN: f64 = 3_000.0;

/// The tasks in the first window of runs that must settle.
const FIRST_TASK_COUNT: f64 = 1_000.0;

/// They are at least this multiple of the latency's squared coefficient of variation, so that a round has many rare long tasks.
const VARIANCE_COUNT: f64 = 40.0;

/// The most tasks that a first window gets for the sake of rare work.
const RARE_TASK_COUNT_MAX: f64 = 200_000.0;

/// The shortest warm-up of such runs, as a fraction of their window.
const WARM_UP_RATIO: f64 = 0.25;

/// Their first window is this multiple of Σl² ÷ Σl for the latencies l that the scenario states. They need 2 to settle.
const MEMORY_COUNT: f64 = 2.5;

/// The fewest tasks that show the state of a system. The mean of 200 exponential times has an error of 7 %.
pub const TASK_COUNT_MIN: f64 = 200.0;

/// The minimum warm-up, in client cycles or latencies.
pub const CYCLE_COUNT_MIN: f64 = 2.0;

/// The cycles of a client in the shortest window.
pub const WINDOW_CYCLE_COUNT: f64 = 5.0;

/// The factor by which a warm-up grows until it is long enough.
pub const WARM_UP_STEP: f64 = 1.25;

/// The maximum factor by which a warm-up or a window is lengthened.
pub const LONGER_FACTOR_MAX: f64 = 200.0;

/// Runs whose start lowers the load by this fraction are too short to judge.
pub const JUDGED_BIAS_MAX: f64 = 0.05;

/// The start of a run of a chosen length lowers the load by at most this fraction.
const CHOSEN_BIAS_MAX: f64 = 0.01;

/// A slow load gets the tasks of its first window only within this time, because idle agents may poll all the while. Rare faults
/// get no longer window either.
const DAY_S: f64 = 86_400.0;

/// The longest window that is chosen for the sake of its tasks.
const YEAR_S: f64 = 365.0 * DAY_S;

/// The warm-up needed to use up a provider's burst allowance.
const PROVIDER_WARM_UP_S: f64 = 120.0;

/// The maximum warm-up allowance for long-tailed think times, in mean think times.
const PAUSE_COUNT_MAX: f64 = 20.0;

/// The number of mean repair times after which the fraction of failed agents is steady.
const REPAIR_COUNT: f64 = 5.0;

/// A window has this many recurring faults, epochs or bursts, and lasts for this many rare holds of a resource.
const RECURRENCE_COUNT: f64 = 10.0;

/// Waiting work is done within this multiple of the time in which it has arrived, up to a utilization of 85 %.
const CATCH_UP_FACTOR: f64 = 6.0;

/// The drain of a chosen length lasts up to this many mean latencies, for the slowest tasks.
const DRAIN_LATENCY_COUNT: f64 = 50.0;

/// The time limit of a run that lasts until its backlog is done: 100 years.
const DURATION_MAX: SimDuration = SimDuration::from_ns(100 * 365 * 86_400 * 1_000_000_000);

/// Why runs are too short to judge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shortfall {
    /// No work arrives.
    NoArrivals,
    /// No work completes in the window.
    NoCompletions,
    /// The system is still filling up.
    StartUp,
    /// The sessions have not reached their steady load.
    Sessions,
    /// No task lies beyond a required percentile.
    FewTasks,
    /// The window lacks a phase, and has none that is as heavy and as long.
    Phase,
    /// A one-time fault lies outside the window.
    Fault,

    /// The window ends before the log does.
    Log,
}

/// The length of the runs of a scenario.
#[derive(Clone, Copy, Debug)]
pub struct RunLength<'a> {
    pub(crate) scenario: &'a Scenario,
}

impl<'a> RunLength<'a> {
    /// Whether the rule sets the length of the runs. A log and a backlog have their own.
    pub fn is_chosen(self) -> bool {
        let scenario = self.scenario;
        scenario.horizon.duration.is_none()
            && !scenario.is_one_job()
            && !matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_))
    }

    /// Whether the scenario leaves both the length and the number of its runs open.
    pub fn chooses_replicates(self) -> bool {
        self.is_chosen() && !self.scenario.states_replicates
    }

    /// Returns `true` if the window of a run ends only when the last job of its log is done.
    pub fn measures_whole_log(self) -> bool {
        let scenario = self.scenario;
        matches!(&scenario.workload.arrivals, ArrivalPlan::Trace(trace) if !trace.is_repeated)
            && scenario.horizon.duration.is_none()
            && !scenario.is_one_job()
    }

    /// The horizon of the first runs with `agent_count` agents. It has a duration, unless that of a log or a backlog applies.
    pub fn first(self, agent_count: u32) -> Horizon {
        self.first_with(agent_count, FIRST_TASK_COUNT)
    }

    /// Like [`RunLength::first`], but a window that must settle has `task_count` tasks.
    pub fn first_with(self, agent_count: u32, task_count: f64) -> Horizon {
        let scenario = self.scenario;
        if !self.is_chosen() {
            return scenario.horizon;
        }
        let rate_hz = scenario.unqueued().rate_hz(agent_count);
        let for_tasks_s = |count: f64| (count / rate_hz).min(DAY_S).max(TASK_COUNT_MIN / rate_hz).min(YEAR_S);
        if scenario.horizon.chosen == Chosen::Nothing {
            let backlog = scenario.workload.backlog.filter(|backlog| backlog.deadline.is_none());
            let backlog_s = backlog.map_or(0.0, |one| CATCH_UP_FACTOR * f64::from(one.job_count) / rate_hz);
            let wanted_s = for_tasks_s(WORKFLOW_COUNT_MIN).max(backlog_s.min(YEAR_S));
            let drain = scenario.horizon.drain;
            let duration = self.chosen_duration(wanted_s);
            let window = duration.saturating_sub(scenario.horizon.warm_up.unwrap_or_default());
            return Horizon {
                duration: Some(duration),
                drain: drain.or(Some(self.long_drain(window))),
                ..scenario.horizon
            };
        }
        let warm_up_s = scenario.horizon.warm_up.unwrap_or_default().as_s();
        let least_s = self.window_s_min(warm_up_s).max(self.settling_s_min(agent_count));
        // The fraction of the work that a one-time fault harms falls with the length, so all commands have the same.
        let wanted_s = self.calm_s().map_or(for_tasks_s(task_count), |calm_s| {
            let rest_s = warm_up_s + for_tasks_s(WORKFLOW_COUNT_MIN) - calm_s;
            for_tasks_s(FIRST_TASK_COUNT).max(rest_s / (1.0 + WARM_UP_RATIO))
        });
        self.with_span(least_s.max(wanted_s))
    }

    /// The shortest window in which the stated durations let runs with `agent_count` agents settle, or 0 if they need not.
    /// Shorter runs may lack rare long work, and then show no sign of it.
    pub fn settling_s_min(self, agent_count: u32) -> f64 {
        if self.scenario.horizon.chosen == Chosen::Nothing {
            return 0.0;
        }
        let unqueued = self.scenario.unqueued();
        let memory_s = unqueued.latencies().iter().map(Latencies::weighted_mean_s).fold(0.0, f64::max);
        let rate_hz = unqueued.rate_hz(agent_count);
        let rare_s = (VARIANCE_COUNT * unqueued.variance_ratio() / rate_hz)
            .max(RECURRENCE_COUNT * unqueued.rare_hold_s());
        let rare_s = rare_s.min(RARE_TASK_COUNT_MAX / rate_hz).min(YEAR_S);
        (MEMORY_COUNT * memory_s).min(LONGER_FACTOR_MAX * unqueued.latency_s()).max(rare_s)
    }

    /// The horizon of runs whose steady span is `factor` times that of the scenario's runs with `agent_count` agents. Returns
    /// `None` if the length is not chosen, or would be too long to count in nanoseconds.
    pub fn longer(self, agent_count: u32, factor: f64) -> Option<Horizon> {
        let opens_at = self.opens_at(agent_count)?;
        let span = self.steady_span(Window::new(opens_at, self.closes_at(agent_count)))?;
        let longer = self.with_span(factor * span.length().as_s());
        let duration = longer.duration?;
        let fits = duration.checked_mul(self.core_count_max().into()).is_some();
        (fits && duration.as_s() < RECURRENCE_COUNT * YEAR_S).then_some(longer)
    }

    /// The part of a `window` in which runs must be steady, or `None` if they need not settle. It follows all one-time
    /// faults, and has an even number of cycles of the load.
    pub fn steady_span(self, window: Window) -> Option<Window> {
        if self.scenario.horizon.chosen == Chosen::Nothing {
            return None;
        }
        let closes_s = window.closes_at().as_s();
        let window_s = window.length().as_s();
        let after_faults_s = self.calm_s().map(|calm_s| (closes_s - calm_s) / (1.0 + WARM_UP_RATIO));
        let span_s =
            after_faults_s.filter(|span_s| *span_s > 0.0).map_or(window_s, |span_s| span_s.min(window_s));
        let whole_s = self.cycle_s().map(|cycle_s| (span_s / (2.0 * cycle_s) + 1e-6).floor() * 2.0 * cycle_s);
        let span = SimDuration::from_s(whole_s.filter(|whole_s| *whole_s > 0.0).unwrap_or(span_s));
        Some(Window::new(window.opens_at() + window.length().saturating_sub(span), window.closes_at()))
    }

    /// The horizon whose [steady span](RunLength::steady_span) lasts for at least `span_s`.
    fn with_span(self, span_s: f64) -> Horizon {
        let horizon = self.scenario.horizon;
        let span_s = self.in_cycles(span_s, 2.0).min(RECURRENCE_COUNT * YEAR_S);
        let least = horizon.warm_up.unwrap_or_default();
        // The work that the first fault interrupts must arrive in the window, also if it has waited for long.
        let grown = SimDuration::from_s(rounded_up(WARM_UP_RATIO * span_s).min(self.first_fault_s() / 2.0));
        let warm_up = if horizon.chosen == Chosen::WindowAndWarmUp { least.max(grown) } else { least };
        let unsteady_s = self.calm_s().map_or(0.0, |calm_s| calm_s + WARM_UP_RATIO * span_s - warm_up.as_s());
        let window_s = span_s + if unsteady_s > 0.0 { self.in_cycles(unsteady_s, 1.0) } else { 0.0 };
        self.with_times(warm_up, warm_up + SimDuration::from_s(window_s.min(RECURRENCE_COUNT * YEAR_S)))
    }

    /// The horizon of runs for which the rule has chosen these times.
    pub fn with_times(self, warm_up: SimDuration, duration: SimDuration) -> Horizon {
        let horizon = self.scenario.horizon;
        let has_ramp = horizon.chosen == Chosen::WindowAndWarmUp && self.may_collapse_cold();
        let ramp = if has_ramp { warm_up.scaled(0.5) } else { SimDuration::ZERO };
        Horizon { duration: Some(duration), warm_up: Some(warm_up), ramp, ..horizon }
    }

    /// Rounds `time_s` up to a multiple of `count` cycles of the load, or to two digits if the load has no cycle.
    fn in_cycles(self, time_s: f64, count: f64) -> f64 {
        let of_cycle = |cycle_s: f64| (time_s / (count * cycle_s) - 1e-6).ceil().max(0.0) * count * cycle_s;
        self.cycle_s().map_or(rounded_up(time_s), of_cycle)
    }

    /// Returns the start of the measurement window for `agent_count` agents, or `None` if pilot runs must detect it.
    pub fn opens_at(self, agent_count: u32) -> Option<SimTime> {
        Some(SimTime::ZERO + self.first(agent_count).warm_up?)
    }

    /// Returns the end of the measurement window for `agent_count` agents. That of a log is the earliest.
    pub fn closes_at(self, agent_count: u32) -> SimTime {
        let scenario = self.scenario;
        let duration =
            self.first(agent_count).duration.unwrap_or_else(|| match &scenario.workload.arrivals {
                ArrivalPlan::Trace(trace) if !scenario.is_one_job() => {
                    trace.period.scaled(1.0 / trace.speedup(agent_count))
                }
                _ => DURATION_MAX,
            });
        SimTime::ZERO + duration
    }

    /// Returns the measurement window for `agent_count` agents, which opens at `opens_at`, and the time at which the
    /// drain ends.
    pub fn window(self, agent_count: u32, opens_at: SimTime) -> (Window, SimTime) {
        let horizon = self.scenario.horizon;
        let window = Window::new(opens_at, self.closes_at(agent_count));
        let is_chosen = self.is_chosen() || horizon.chosen != Chosen::Nothing;
        let drain = if is_chosen { self.long_drain(window.length()) } else { window.length() };
        (window, window.closes_at() + horizon.drain.unwrap_or(drain))
    }

    /// The drain after a chosen `window`, in which the slowest tasks finish.
    fn long_drain(self, window: SimDuration) -> SimDuration {
        window.max(SimDuration::from_s(DRAIN_LATENCY_COUNT * self.scenario.unqueued().latency_s()))
    }

    /// The time from the start of a window in which synthesis paths count. It is the same for all agent counts and
    /// topologies. `None` stands for all of a log or a backlog.
    pub fn paths_span(self) -> Option<SimDuration> {
        let Horizon { duration, warm_up, chosen, .. } = self.scenario.horizon;
        if chosen != Chosen::Nothing || self.is_chosen() {
            let least = warm_up.filter(|_| chosen == Chosen::Window).unwrap_or_else(|| self.chosen_warm_up());
            return Some(SimDuration::from_s(self.in_cycles(self.window_s_min(least.as_s()), 1.0)));
        }
        // A detected warm-up takes at most half of a run.
        duration.map(|duration| duration.saturating_sub(warm_up.unwrap_or(duration.scaled(0.5))))
    }

    /// The scenario without an end of its window.
    pub fn endless(self) -> Scenario {
        self.scenario.changed(|scenario| scenario.horizon.duration = Some(DURATION_MAX))
    }

    /// The written duration or, without one, the shortest that the rule chooses at any load.
    pub fn duration_min(self) -> Option<SimDuration> {
        self.scenario.horizon.duration.or_else(|| self.is_chosen().then(|| self.chosen_duration(0.0)))
    }

    /// The minimum warm-up for effects that latencies do not reveal: think times, repairs, the provider's burst allowance
    /// and agent memory.
    pub fn warm_up_s_min(self, latency_s: f64, agent_count: u32) -> f64 {
        let scenario = self.scenario;
        let cycles_s = match &scenario.workload.arrivals {
            ArrivalPlan::Closed { think, .. } => {
                let think_s = think.mean() * libm::pow(think.cv(), 4.0).clamp(1.0, PAUSE_COUNT_MAX);
                CYCLE_COUNT_MIN * (latency_s + think_s)
            }
            _ => CYCLE_COUNT_MIN * latency_s,
        };
        let repairs_s = scenario.faults.iter().map(|fault| match &fault.schedule {
            FaultSchedule::Repeated { duration, .. } => REPAIR_COUNT * duration.mean(),
            FaultSchedule::Once { .. } => 0.0,
        });
        let provider_s =
            scenario.service_limits().quotas_in_reach(agent_count).next().map(|_| PROVIDER_WARM_UP_S);
        let memory_s = scenario.knowledge.as_ref().and(scenario.horizon.warm_up).map(SimDuration::as_s);
        repairs_s.chain(provider_s).chain(memory_s).fold(cycles_s, f64::max)
    }

    /// The warm-up that the rule chooses. It ends before the first fault that a run must measure.
    pub(crate) fn chosen_warm_up(self) -> SimDuration {
        let scenario = self.scenario;
        if scenario.workload.backlog.is_some() {
            return SimDuration::ZERO;
        }
        let latency_s = scenario.unqueued().latency_s();
        let sessions_s = SessionStart::of(scenario, latency_s).map_or(0.0, SessionStart::warm_up_s);
        // The outcomes that exist after one lifetime come from a time without reuse.
        let least_s = self.warm_up_s_min(latency_s, u32::MAX).max(sessions_s).max(2.0 * self.lifetime_s());
        let delays = scenario.workload.bursts().filter(|one| one.every.is_some_and(|every| one.at >= every));
        let least_s = least_s.max(delays.map(|one| one.at).fold(scenario.pools().memory(), Ord::max).as_s());
        let latencies = scenario.unqueued().latencies();
        let is_filled = |at_s: f64| {
            let missing_s = latencies.iter().map(|one| one.missing_s(at_s, f64::MAX)).fold(0.0, f64::max);
            missing_s
                <= CHOSEN_BIAS_MAX * (2.0 * at_s).max(WINDOW_CYCLE_COUNT * scenario.unqueued().cycle_s())
        };
        let mut warm_up_s = least_s;
        while !is_filled(warm_up_s) && warm_up_s < LONGER_FACTOR_MAX * least_s {
            warm_up_s *= WARM_UP_STEP;
        }
        // The load rises during the first half.
        if scenario.horizon.chosen == Chosen::WindowAndWarmUp && self.may_collapse_cold() {
            warm_up_s *= 2.0;
        }
        // The work that the heaviest phase leaves behind must reach the next one within the window.
        let phases = scenario.workload.phases.spans_ns();
        let heaviest = phases.min_by(|one, other| other.0.load.total_cmp(&one.0.load));
        let warm_up_s =
            rounded_up(warm_up_s.min(YEAR_S)).max(heaviest.map_or(0.0, |(_, span)| span.start as f64 / 1e9));
        let fault_s = self.first_fault_s();
        let interrupted_s = match scenario.horizon.chosen {
            Chosen::Nothing => 0.0,
            _ => (WINDOW_CYCLE_COUNT * latency_s).min(fault_s / 2.0),
        };
        SimDuration::from_s(warm_up_s.min(fault_s - interrupted_s))
    }

    /// When the first fault begins that a run must measure. It is infinite without one.
    fn first_fault_s(self) -> f64 {
        let starts = self.scenario.faults.iter().filter_map(|fault| match &fault.schedule {
            FaultSchedule::Once { at, duration } if !at.is_zero() || duration.is_some() => Some(at.as_s()),
            _ => None,
        });
        starts.fold(f64::INFINITY, f64::min)
    }

    /// Whether the misses of an empty cache could collapse a system that is stable once the cache is warm.
    pub fn may_collapse_cold(self) -> bool {
        let scenario = self.scenario;
        scenario.knowledge.is_some()
            && (scenario.models.have_failures() || scenario.service_limits().bounds_queues())
    }

    /// Whether a longer window would dilute the harm at the start of a lasting fault.
    pub fn has_late_fault(self) -> bool {
        let is_late =
            |fault: &FaultConfig| matches!(fault.schedule, FaultSchedule::Once { at, .. } if !at.is_zero());
        self.scenario.faults.iter().any(|fault| is_late(fault) && !fault.is_event)
    }

    /// When the last one-time fault has begun for good, or has been caught up with. Returns `None` without one.
    fn calm_s(self) -> Option<f64> {
        let of_fault = |fault: &FaultConfig| match &fault.schedule {
            FaultSchedule::Once { at, duration: None } => Some(at.as_s()).filter(|at_s| *at_s > 0.0),
            _ => self.caught_up_s(fault),
        };
        self.scenario.faults.iter().filter_map(of_fault).reduce(f64::max)
    }

    /// The period with which the load repeats: that of the bursts, of the phases, or of a fault with constant times.
    fn cycle_s(self) -> Option<f64> {
        let of_fault = |fault: &FaultConfig| match &fault.schedule {
            FaultSchedule::Repeated { between, duration } if between.cv() == 0.0 && duration.cv() == 0.0 => {
                Some(between.mean() + duration.mean()).filter(|cycle_s| RECURRENCE_COUNT * cycle_s <= DAY_S)
            }
            _ => None,
        };
        self.load_cycle_s().or_else(|| self.scenario.faults.iter().filter_map(of_fault).reduce(f64::max))
    }

    /// The period with which the arrivals and the timetables repeat.
    pub fn load_cycle_s(self) -> Option<f64> {
        let workload = &self.scenario.workload;
        let of_arrivals = match workload.arrivals {
            ArrivalPlan::Bursts(bursts) => bursts.every,
            _ => workload.phases.period(),
        };
        workload.cycle.or(of_arrivals).map(SimDuration::as_s)
    }

    /// The most cores of a station, whose busy time must fit into 64 bits of nanoseconds.
    fn core_count_max(self) -> u32 {
        let Scenario { topologies, models, workload, .. } = self.scenario;
        let of_topology = |one: &Topology| {
            let shapes = one.coordination.coordinators(1).into_iter().chain(one.learning.stores(1));
            shapes.map(|shape| shape.cores).chain(one.database().map(|own| own.cores.ceil() as u32)).max()
        };
        let slots = models.servers.iter().filter_map(|server| server.concurrency);
        let units = workload.held.resources.iter().map(|resource| resource.units);
        let limited = topologies.iter().filter_map(of_topology).chain(slots).chain(units);
        limited.filter(|count| *count < u32::MAX).max().unwrap_or(1)
    }

    /// The duration after the scenario's warm-up, with a window of at least `wanted_s`.
    fn chosen_duration(self, wanted_s: f64) -> SimDuration {
        let scenario = self.scenario;
        let warm_up = scenario.horizon.warm_up.unwrap_or_default();
        let steady_s = self.window_s_min(warm_up.as_s()).max(wanted_s);
        let until_s = |fault: &FaultConfig| match &fault.schedule {
            FaultSchedule::Once { at, duration: None } => at.as_s() + steady_s,
            _ => self.caught_up_s(fault).unwrap_or(0.0) + WINDOW_CYCLE_COUNT * scenario.unqueued().cycle_s(),
        };
        let window_s =
            scenario.faults.iter().map(|fault| until_s(fault) - warm_up.as_s()).fold(steady_s, f64::max);
        let window_s =
            self.load_cycle_s().map_or(rounded_up(window_s), |cycle_s| (window_s / cycle_s).ceil() * cycle_s);
        warm_up + SimDuration::from_s(window_s.min(RECURRENCE_COUNT * YEAR_S))
    }

    /// The shortest window after a warm-up of `warm_up_s`, at any load.
    fn window_s_min(self, warm_up_s: f64) -> f64 {
        let scenario = self.scenario;
        let workload = &scenario.workload;
        let latency_s = scenario.unqueued().latency_s();
        let latencies = scenario.unqueued().latencies().into_iter().filter(|_| workload.backlog.is_none());
        let unbiased_s = latencies.map(|one| one.missing_s(warm_up_s, f64::MAX) / CHOSEN_BIAS_MAX);
        let unbiased_s = unbiased_s.map(|time_s| time_s.min(LONGER_FACTOR_MAX * latency_s.max(warm_up_s)));
        let sessions_s = SessionStart::of(scenario, latency_s).map(SessionStart::window_s);
        // The batch of a kind may take hours, so the settling of the runs decides how many a window needs.
        let burst = if let ArrivalPlan::Bursts(bursts) = workload.arrivals { bursts.every } else { None };
        let faults_s = scenario.faults.iter().filter_map(|fault| match &fault.schedule {
            // Agents fail independently, so that a large team sees many faults within a short time.
            FaultSchedule::Repeated { between, duration } if fault.target.is_agents() => {
                Some(duration.mean() + between.mean() / RECURRENCE_COUNT)
            }
            FaultSchedule::Repeated { between, duration } => Some(duration.mean() + between.mean()),
            FaultSchedule::Once { .. } => None,
        });
        let faults_s = faults_s.map(|time_s| (RECURRENCE_COUNT * time_s).min(DAY_S));
        let cycles = burst.into_iter().chain(workload.epoch.map(|epoch| epoch.length));
        let backlog_s = workload.backlog.and_then(|backlog| Some(2.0 * backlog.deadline?.as_s()));
        unbiased_s
            .chain(sessions_s)
            .chain(cycles.map(|cycle| RECURRENCE_COUNT * cycle.as_s()))
            .chain(faults_s)
            .chain(backlog_s)
            .chain([WINDOW_CYCLE_COUNT * scenario.unqueued().cycle_s(), self.lifetime_s()])
            .fold(1.0, f64::max)
    }

    /// When the work that has waited during a one-time fault is done. Returns `None` if the fault recurs or never ends.
    fn caught_up_s(self, fault: &FaultConfig) -> Option<f64> {
        let FaultSchedule::Once { at, duration: Some(duration) } = &fault.schedule else { return None };
        Some(at.as_s() + (1.0 + CATCH_UP_FACTOR) * duration.mean())
    }

    /// The lifetime of outcomes, or 0 if it has no limit.
    fn lifetime_s(self) -> f64 {
        self.scenario
            .knowledge
            .as_ref()
            .and_then(|one| one.policy.time_to_live_ns)
            .map_or(0.0, |ns| ns as f64 / 1e9)
    }

    /// The fraction of the load that is missing between `opens_s` and `closes_s`, by the durations that the scenario states.
    pub fn start_up_bias(self, opens_s: f64, closes_s: f64) -> f64 {
        let scenario = self.scenario;
        if scenario.workload.backlog.is_some() || matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_))
        {
            return 0.0;
        }
        // The duration of a body has no known distribution.
        let latencies = scenario.unqueued().latencies();
        let known = if scenario.bodies.is_some() { &latencies[latencies.len() - 1..] } else { &latencies };
        known.iter().map(|one| one.missing_s(opens_s, closes_s)).fold(0.0, f64::max) / (closes_s - opens_s)
    }

    /// Why the window from `opens_s` to `closes_s` does not cover the phases, the faults or the log.
    pub fn uncovered(self, opens_s: f64, closes_s: f64) -> Option<Shortfall> {
        match () {
            () if self.scenario.lasts_until_done() => None,
            () if self.misses_log(closes_s) => Some(Shortfall::Log),
            () if self.misses_peak(opens_s, closes_s) || self.misses_cycle(opens_s, closes_s) => {
                Some(Shortfall::Phase)
            }
            () => self.misses_fault(opens_s, closes_s).then_some(Shortfall::Fault),
        }
    }

    /// Whether the window is shorter than the cycle of the streams and timetables.
    fn misses_cycle(self, opens_s: f64, closes_s: f64) -> bool {
        self.scenario.workload.cycle.is_some_and(|cycle| closes_s - opens_s < (1.0 - 1e-9) * cycle.as_s())
    }

    /// Whether the window cuts a log off.
    fn misses_log(self, closes_s: f64) -> bool {
        let scenario = self.scenario;
        let ArrivalPlan::Trace(trace) = &scenario.workload.arrivals else { return false };
        let ratio = closes_s / (trace.period.as_s() / trace.speed);

        scenario.horizon.duration.is_some()
            && !trace.is_repeated
            && trace.recorded_for.is_none()
            && ratio < 1.0 - JUDGED_BIAS_MAX
    }

    /// Whether the window has some phase, or heavier ones, for less than half of that phase's length.
    fn misses_peak(self, opens_s: f64, closes_s: f64) -> bool {
        let phases = &self.scenario.workload.phases;
        let time_s = |index: usize, until_s: f64| {
            phases.time_in(index, SimTime::ZERO + SimDuration::from_s(until_s)).as_s()
        };
        let mut all: Vec<(f64, f64, f64)> = (phases.spans_ns().enumerate())
            .map(|(index, (phase, _))| {
                (phase.load, phase.duration.as_s(), time_s(index, closes_s) - time_s(index, opens_s))
            })
            .collect();
        all.sort_by(|one, other| other.0.total_cmp(&one.0).then(other.2.total_cmp(&one.2)));
        let mut heavier_s = 0.0;
        let is_missed = |(_, lasts_s, measured_s): (f64, f64, f64)| {
            heavier_s += measured_s.min(lasts_s);
            heavier_s < lasts_s.min(closes_s - opens_s) / 2.0
        };
        all.into_iter().any(is_missed)
    }

    /// Whether a one-time fault lies outside the window.
    pub fn misses_fault(self, opens_s: f64, closes_s: f64) -> bool {
        let is_outside = |fault: &FaultConfig| match &fault.schedule {
            FaultSchedule::Once { at, duration } => {
                at.as_s() >= closes_s
                    || duration.as_ref().is_some_and(|duration| at.as_s() + duration.mean() <= opens_s)
            }
            FaultSchedule::Repeated { .. } => false,
        };
        !self.scenario.lasts_until_done() && self.scenario.faults.iter().any(is_outside)
    }

    /// The written horizon as the first of runs that must settle. Returns `None` unless a longer run has more of the same
    /// open arrivals, and dilutes no fault or quota.
    pub fn as_first(self) -> Option<Horizon> {
        let Scenario { horizon, workload, faults, .. } = self.scenario;
        let is_repeating = matches!(
            workload.arrivals,
            ArrivalPlan::Open { .. } | ArrivalPlan::Bursts(_) | ArrivalPlan::Streams { .. }
        ) && workload.logs().all(|log| log.is_repeated)
            && workload.bursts().all(|bursts| bursts.every.is_some())
            && workload.backlog.is_none()
            && faults.iter().all(|fault| matches!(fault.schedule, FaultSchedule::Repeated { .. }))
            && !self.scenario.service_limits().has_final_quota();
        let duration = horizon.duration.filter(|_| is_repeating && horizon.chosen == Chosen::Nothing)?;
        let warm_up = horizon.warm_up.unwrap_or(duration.scaled(WARM_UP_RATIO / (1.0 + WARM_UP_RATIO)));
        Some(Horizon { warm_up: Some(warm_up), chosen: Chosen::WindowAndWarmUp, ..*horizon })
    }

    /// The scenario with runs that are long enough to judge. They measure for at least as long as the written ones.
    pub fn long_enough(self) -> Cow<'a, Scenario> {
        let scenario = self.scenario;
        let is_written = !scenario.is_one_job() && scenario.horizon.chosen == Chosen::Nothing;
        let Some(duration) = scenario.horizon.duration.filter(|_| is_written) else {
            return Cow::Borrowed(scenario);
        };
        let (opens_s, closes_s) = (scenario.horizon.warm_up.unwrap_or_default().as_s(), duration.as_s());
        let is_short = self.uncovered(opens_s, closes_s).is_some()
            || self.start_up_bias(opens_s, closes_s) >= JUDGED_BIAS_MAX;
        // The allowance of a quota that is never restored is meant for the written time.
        if !is_short || scenario.service_limits().has_final_quota() {
            return Cow::Borrowed(scenario);
        }
        Cow::Owned(scenario.changed(|copy| {
            if matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_)) {
                copy.horizon.duration = scenario.horizon.duration.filter(|_| !self.misses_log(closes_s));
                return;
            }
            let written = scenario.horizon.warm_up.filter(|_| !self.misses_fault(opens_s, f64::MAX));
            copy.horizon =
                Horizon { warm_up: written.max(Some(self.chosen_warm_up())), ..Horizon::default() };
            copy.horizon.duration = Some(copy.length().chosen_duration(closes_s - opens_s));
        }))
    }
}

/// Rounds up to two significant digits.
fn rounded_up(time_s: f64) -> f64 {
    let step_s = libm::pow(10.0, libm::floor(libm::log10(time_s.max(1.0))) - 1.0);
    (time_s / step_s).ceil() * step_s
}
