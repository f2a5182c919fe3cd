//! Runs a scenario with one stall, and decides whether that run recovers.
//!
//! The rule is that of [`BackToNormal`]. To save time, a run ends as soon as it is back to
//! normal, or its backlog keeps growing.

use std::ops::{ControlFlow, Range};

use ceiling_core::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use ceiling_core::metrics::RunCounts;
use ceiling_core::random::Sampler;
use ceiling_experiment::run::Cell;
use ceiling_experiment::run::memory::in_flight_of_pair;
use ceiling_model::swarm::{FaultConfig, FaultEffect, FaultSchedule};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{BackToNormal, Chosen, Horizon, Scenario, Usual};
use ceiling_search::judge::{AfterStall, Stall};
use ceiling_search::search::what_if::{TASK_COUNT_MIN, Traffic, Window};
use ceiling_sim::{RunError, RunRequest, Watched, watch};

/// A run without a stall can collapse by chance. So it counts as undisturbed only up to the first multiple of the usual
/// latency, or up to the second if conversations grow or the load changes.
const DRIFT_FACTORS_MAX: [f64; 2] = [1.5, 4.0];

/// A *span* is long enough to show the state of a run: it has enough tasks, and this many cycles, mean latencies and seconds.
const SPAN_CYCLE_COUNT: f64 = 2.0;
const SPAN_LATENCY_COUNT: f64 = 5.0;
const SPAN_S_MIN: f64 = 60.0;

/// The ticks of a span or a period, whichever is shorter, unless the run would have too many.
const SPAN_TICK_COUNT: f64 = 50.0;
const TICK_COUNT_MAX: f64 = 50_000.0;

/// The search for the first normal span after a stall takes this many steps in a span.
const SPAN_STEP_COUNT: f64 = 25.0;

/// A task that is unfinished after this many mean latencies has not succeeded.
const DRAIN_LATENCY_COUNT: f64 = 20.0;

/// The longest run: 100 years.
const DURATION_S_MAX: f64 = 100.0 * 365.0 * 86_400.0;

/// The points of a chart in each period.
const PERIOD_POINT_COUNT: f64 = 4.0;

/// How the scenario behaves without a stall.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Undisturbed {
    pub(crate) usual: Usual,
    pub(crate) success_ratio: f64,
    pub(crate) warm_up_s: f64,
}

/// The events that a run may take.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Allowance {
    /// While it shows no sign of a collapse.
    pub(crate) healthy: u64,
    /// In any case.
    pub(crate) total: u64,
}

/// A scenario at one load, with the timing of its stall.
pub(crate) struct StalledRun {
    /// The scenario without the stall.
    scenario: Scenario,
    fault: FaultConfig,
    pub(crate) cell: Cell,
    undisturbed: Undisturbed,
    stall_s: Range<f64>,
    period_s: f64,
    span_s: f64,
    tick_s: f64,
    /// The time in which open sessions reach their steady number, at the start and after the stall.
    settling_s: f64,
}

/// What one run has shown.
pub(crate) struct Ending {
    /// `None` if its events did not suffice.
    pub(crate) has_recovered: Option<bool>,
    /// Exists if it has recovered.
    pub(crate) after_stall: Option<AfterStall>,
    pub(crate) event_count: u64,
    /// See [`Course::successes`](ceiling_search::judge::Course::successes).
    pub(crate) successes: Vec<(f64, f64)>,
}

/// The tasks in an interval of a run.
struct Flow {
    arrived: f64,
    succeeded: f64,
    ended: f64,
    /// The mean number in progress.
    level: f64,
}

impl StalledRun {
    /// Returns `None` if tasks are so rare that the run would outlast the simulated clock.
    pub(crate) fn new(
        mut scenario: Scenario,
        cell: Cell,
        stall: &Stall,
        undisturbed: Undisturbed,
    ) -> Option<Self> {
        let Usual { throughput_hz, latency_s } = undisturbed.usual;
        let cycle_s = match &scenario.workload.arrivals {
            ArrivalPlan::Closed { think, .. } => think.mean(),
            ArrivalPlan::Bursts(bursts) => bursts.every.unwrap_or_default().as_s(),
            _ => scenario.workload.sessions.as_ref().map_or(0.0, |sessions| sessions.think.mean()),
        };
        let span_s = Traffic { throughput_hz, cycle_s }.window_s(Window {
            task_count: TASK_COUNT_MIN,
            min_s: SPAN_S_MIN.max(SPAN_LATENCY_COUNT * latency_s),
            max_s: f64::INFINITY,
            cycle_count: SPAN_CYCLE_COUNT,
        });
        let period_s = stall.duration.max(BackToNormal::PERIOD_MIN).as_s();
        let is_open = !matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. });
        let pause_count = if is_open { scenario.workload.session_turns_mean() - 1.0 } else { 0.0 };
        let settling_s = 3.0 * pause_count * (cycle_s + latency_s);
        // A warm-up that has grown until a queue settled would make the test too long.
        let is_chosen = scenario.horizon.chosen == Chosen::WindowAndWarmUp;
        let warm_up_s =
            scenario.horizon.warm_up.filter(|_| is_chosen).map_or(undisturbed.warm_up_s, SimDuration::as_s);
        let starts_s = warm_up_s.max(3.0 * latency_s).max(settling_s) + span_s;
        let stall_s = starts_s..starts_s + stall.duration.as_s();
        let opens_s = stall_s.end + BackToNormal::JUDGED_PERIODS.start * period_s;
        let closes_s = (stall_s.end + BackToNormal::JUDGED_PERIODS.end * period_s).max(opens_s + span_s);
        // The stall, and not the empty start, must be what a cache fails to recover from.
        let has_ramp = is_chosen && scenario.length().may_collapse_cold();
        let ramp = SimDuration::from_s(if has_ramp { warm_up_s / 2.0 } else { 0.0 });
        scenario.horizon =
            Horizon { ramp, ..Horizon::exactly(opens_s, closes_s, DRAIN_LATENCY_COUNT * latency_s) };
        let duration = Some(Sampler::constant(stall.duration));
        let fault = FaultConfig {
            target: stall.target.clone(),
            effect: FaultEffect::Crash { keeps_work: true },
            schedule: FaultSchedule::Once { at: SimDuration::from_s(starts_s), duration },
            is_event: true,
        };
        let tick_s =
            (span_s.min(period_s) / SPAN_TICK_COUNT).max(closes_s / TICK_COUNT_MAX).min(span_s / 2.0);
        (closes_s < DURATION_S_MAX).then_some(StalledRun {
            scenario,
            fault,
            cell,
            undisturbed: Undisturbed { warm_up_s, ..undisturbed },
            stall_s,
            period_s,
            span_s,
            tick_s,
            settling_s,
        })
    }

    /// The fewest tasks after which a run can be back to normal.
    pub(crate) fn task_count_min(&self) -> f64 {
        self.undisturbed.usual.throughput_hz * (self.stall_s.start + self.span_s)
    }

    /// Runs one replicate. A run that `is_charted` does not end early.
    pub(crate) fn run(
        &self,
        replicate: u32,
        allowance: Allowance,
        is_charted: bool,
    ) -> Result<Ending, RunError> {
        let (mut ticks, mut has_recovered) = (Vec::new(), None);
        let check_tick_count = (self.span_s.min(self.period_s) / self.tick_s / 2.0).ceil() as usize;
        let watched = self.watch(Some(&self.fault), replicate, allowance.total, &mut |counts| {
            ticks.push(counts);
            if is_charted || !ticks.len().is_multiple_of(check_tick_count) {
                return ControlFlow::Continue(());
            }
            has_recovered = self.early_verdict(&ticks);
            let is_too_long = counts.events > allowance.healthy && !self.is_suffering(&ticks);
            if has_recovered.is_some() || is_too_long {
                ControlFlow::Break(())
            } else {
                ControlFlow::Continue(())
            }
        })?;
        let mut event_count = watched.event_count;
        if let Some(window) = watched.window {
            let before_s = self.latency_s(&self.before(&ticks)).min(self.undisturbed.usual.latency_s);
            has_recovered = Some(
                window.success_ratio >= self.success_ratio_min()
                    && window.latency_s <= BackToNormal::LATENCY_FACTOR_MAX * self.undisturbed_s_max(),
            );
            // The latency may have grown without the stall too, for example with the length of sessions.
            if has_recovered == Some(true) && window.latency_s > BackToNormal::LATENCY_FACTOR_MAX * before_s {
                let twin =
                    self.watch(None, replicate, allowance.total, &mut |_| ControlFlow::Continue(()))?;
                event_count += twin.event_count;
                has_recovered = twin
                    .window
                    .map(|twin| window.latency_s <= BackToNormal::LATENCY_FACTOR_MAX * twin.latency_s);
            }
        } else if has_recovered.is_none() && self.is_diverging(&ticks, 1) {
            has_recovered = Some(false);
        }
        let successes = if is_charted { self.successes(&ticks) } else { Vec::new() };
        let after_stall = (has_recovered == Some(true)).then(|| self.after_stall(&ticks)).flatten();
        Ok(Ending { has_recovered, after_stall, event_count, successes })
    }

    fn watch(
        &self,
        fault: Option<&FaultConfig>,
        replicate: u32,
        event_count_max: u64,
        on_tick: &mut dyn FnMut(RunCounts) -> ControlFlow<()>,
    ) -> Result<Watched, RunError> {
        let mut scenario = self.scenario.changed(|copy| copy.faults.extend(fault.cloned()));
        scenario.budget.events = scenario.budget.events.min(event_count_max);
        scenario.budget.in_flight = in_flight_of_pair(&scenario, self.cell.agent_count);
        let request = RunRequest {
            scenario: &scenario,
            topology: &scenario.topologies[self.cell.topology],
            agent_count: self.cell.agent_count,
            replicate,
            opens_at: SimTime::ZERO + scenario.horizon.warm_up.unwrap_or_default(),
            timeline_bin_count: 0,
            logs_decisions: false,
            queue_kind: QueueKind::Auto,
            tie_order: TieOrder::Schedule,
        };
        watch(&request, SimDuration::from_s(self.tick_s), on_tick)
    }

    fn early_verdict(&self, ticks: &[RunCounts]) -> Option<bool> {
        // A storm of reconnects stops all work, and yet can end by itself as the backoffs grow.
        let can_storm = self.scenario.topologies[self.cell.topology].failover.has_heartbeats;
        if !can_storm && self.is_diverging(ticks, 3) {
            return Some(false);
        }
        let (latest, before) = (self.latest(ticks)?, self.before(ticks));
        let is_quick = self.latency_s(&latest)
            <= BackToNormal::EARLY_LATENCY_FACTOR_MAX * self.latency_s(&before).min(self.undisturbed_s_max());
        let succeeds =
            |flow: &Flow| flow.succeeded >= self.success_ratio_min() * flow.ended.max(flow.arrived);
        let calm_after_s = self.now_s(ticks) - self.span_s - self.stall_s.end;
        let is_in_time =
            (self.settling_s..=BackToNormal::JUDGED_PERIODS.start * self.period_s).contains(&calm_after_s);
        (is_quick && succeeds(&before) && succeeds(&latest) && is_in_time).then_some(true)
    }

    /// The system is back to normal when a normal span has begun, and no more tasks are in progress than before the stall.
    fn after_stall(&self, ticks: &[RunCounts]) -> Option<AfterStall> {
        let before = self.before(ticks);
        let is_normal = |from_s: &f64| {
            let span = self.flow(ticks, *from_s, self.span_s);
            self.latency_s(&span) <= BackToNormal::LATENCY_FACTOR_MAX * self.latency_s(&before)
                && span.succeeded >= self.success_ratio_min() * span.ended
        };
        let last_s = self.now_s(ticks) - self.span_s;
        let starts_s = (0..).map(|step| self.stall_s.end + f64::from(step) * self.span_s / SPAN_STEP_COUNT);
        let from_s = starts_s.take_while(|from_s| *from_s < last_s).chain([last_s]).find(is_normal)?;
        let index = |at_s: f64| ((at_s / self.tick_s).ceil() as usize).min(ticks.len() - 1);
        let is_cleared = |tick: &usize| ticks[*tick].in_progress as f64 <= before.level.ceil();
        // The level may have risen for good, as with sessions that grow.
        let normal = (index(from_s)..=index(from_s + self.span_s)).find(is_cleared).unwrap_or(index(from_s));
        let first = &ticks[((self.stall_s.end / self.tick_s) as usize).min(normal)];
        let failed_count = ticks[normal].lost - first.lost;
        let ended_count = failed_count + ticks[normal].completed - first.completed;
        Some(AfterStall {
            normal_after_s: (normal as f64 * self.tick_s - self.stall_s.end).max(0.0),
            failed_ratio: failed_count as f64 / ended_count.max(1) as f64,
        })
    }

    /// Whether the stall is over, and yet fewer tasks succeed than arrive, or than did before.
    fn is_suffering(&self, ticks: &[RunCounts]) -> bool {
        self.latest(ticks).is_some_and(|latest| {
            latest.succeeded < self.success_ratio_min() * latest.arrived.max(self.before(ticks).succeeded)
        })
    }

    /// Whether the backlog has clearly grown in each of the last `count` periods after the stall, and no slower at the end.
    fn is_diverging(&self, ticks: &[RunCounts], count: u32) -> bool {
        let length_s = self.period_s.max(self.span_s);
        let start_s = |age: u32| self.now_s(ticks) - f64::from(age) * length_s;
        if !self.scenario.workload.phases.is_empty() || start_s(count) < self.stall_s.end {
            return false;
        }
        let flow = |age: u32| self.flow(ticks, start_s(age), length_s);
        (1..=count).map(flow).all(|one| one.ended < 0.8 * one.arrived)
            && flow(1).ended <= 1.05 * flow(count).ended
    }

    /// The last span before the stall.
    fn before(&self, ticks: &[RunCounts]) -> Flow {
        self.flow(ticks, self.stall_s.start - self.span_s, self.span_s)
    }

    /// The last span, if it lies after the stall.
    fn latest(&self, ticks: &[RunCounts]) -> Option<Flow> {
        let from_s = self.now_s(ticks) - self.span_s;
        (from_s >= self.stall_s.end).then(|| self.flow(ticks, from_s, self.span_s))
    }

    fn flow(&self, ticks: &[RunCounts], from_s: f64, length_s: f64) -> Flow {
        let index = |at_s: f64| ((at_s / self.tick_s) as usize).min(ticks.len() - 1);
        let within = &ticks[index(from_s)..=index(from_s + length_s)];
        let (first, last) = (within[0], within[within.len() - 1]);
        // The ticks may cover a little more or less than the interval.
        let scale = length_s / self.tick_s / (within.len() - 1).max(1) as f64;
        Flow {
            arrived: scale * (last.released - first.released) as f64,
            succeeded: scale * (last.completed - first.completed) as f64,
            ended: scale * (last.completed + last.lost - first.completed - first.lost) as f64,
            level: within.iter().map(|tick| tick.in_progress as f64).sum::<f64>() / within.len() as f64,
        }
    }

    fn successes(&self, ticks: &[RunCounts]) -> Vec<(f64, f64)> {
        let bin_s = self.period_s / PERIOD_POINT_COUNT;
        let before_s = (self.stall_s.start - self.undisturbed.warm_up_s).min(self.period_s);
        let after = (0..(PERIOD_POINT_COUNT * (1.0 + BackToNormal::JUDGED_PERIODS.end)) as u32)
            .map(|bin| f64::from(bin) * bin_s);
        let after = after.take_while(|from_s| self.stall_s.start + from_s + bin_s <= self.now_s(ticks));
        let rate_hz = |from_s: f64, length_s| {
            self.flow(ticks, self.stall_s.start + from_s, length_s).succeeded / length_s
        };
        let before = [-before_s, 0.0].map(|at_s| (at_s, rate_hz(-before_s, before_s)));
        before.into_iter().chain(after.map(|from_s| (from_s + bin_s / 2.0, rate_hz(from_s, bin_s)))).collect()
    }

    fn now_s(&self, ticks: &[RunCounts]) -> f64 {
        ticks.len().saturating_sub(1) as f64 * self.tick_s
    }

    /// The mean latency in a span, by Little's law.
    fn latency_s(&self, span: &Flow) -> f64 {
        span.level * self.span_s / span.ended
    }

    fn undisturbed_s_max(&self) -> f64 {
        let workload = &self.scenario.workload;
        let can_drift =
            workload.sessions.is_some() || workload.history.is_some() || !workload.phases.is_empty();
        DRIFT_FACTORS_MAX[usize::from(can_drift)] * self.undisturbed.usual.latency_s
    }

    fn success_ratio_min(&self) -> f64 {
        BackToNormal::SUCCESS_RATIO_MIN * self.undisturbed.success_ratio
    }
}
