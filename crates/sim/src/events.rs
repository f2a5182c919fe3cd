//! Separates the events of a run from its load, and follows them until the system is back to normal.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Comeback, FaultReport, Figures, MetricKey, RunSummary};
use ceiling_core::random::Sampler;
use ceiling_model::swarm::FaultSchedule;

use ceiling_scenario::{BackToNormal, Scenario, TASK_COUNT_MIN, WINDOW_CYCLE_COUNT};

use super::availability::Completions;
use super::planes::Planes;
use super::request::{RunError, RunRequest};
use super::without_faults::{Compared, compare, without_drain};

/// The start of an event that is not to occur: after 200 years.
const NEVER: SimDuration = SimDuration::from_ms(200 * 365 * 86_400 * 1_000);
/// The factor by which a run that has not shown the end of a disturbance is lengthened.
const LONGER_FACTOR: f64 = 3.0;
/// A lengthened run may take this many events, or this multiple of the first run's.
const EVENT_COUNT_MAX: f64 = 2e7;
const EVENT_FACTOR_MAX: f64 = 10.0;
/// The metrics of the whole run that are about its faults, or about a backlog, which happens once too.
const OF_EVENTS: [MetricKey; 11] = {
    use MetricKey::*;
    [
        Availability,
        Recovery,
        Delayed,
        NormalAfter,
        Adapted,
        BacklogDoneP50,
        BacklogDoneP90,
        BacklogDoneP99,
        BacklogDoneMax,
        BacklogLate,
        CaughtUp,
    ]
};

/// The metrics that a lengthened run measures, if the window ends before the disturbance does.
pub(super) const OF_AFTERMATH: [MetricKey; 2] = [MetricKey::NormalAfter, MetricKey::Recovery];

/// The scenario of `request` without its events, and with the same window. Returns `None` if it has no event.
pub(super) fn without_events(request: &RunRequest<'_>) -> Option<Scenario> {
    let scenario = Some(request.scenario).filter(|scenario| scenario.has_events())?;
    Some(scenario.changed(|copy| {
        copy.horizon = scenario.length().first(request.agent_count);
        copy.horizon.duration = Some(request.window().closes_at() - SimTime::ZERO);
        if scenario.faults.iter().all(|fault| fault.is_event) {
            copy.faults.clear();
        }
        // The other faults keep their indices, and so their random draws.
        for fault in copy.faults.iter_mut().filter(|fault| fault.is_event) {
            if let FaultSchedule::Once { at, .. } = &mut fault.schedule {
                *at = NEVER;
            }
        }
    }))
}

/// Adds the periods and the effects of the events in the `written` run to the run of its `load`.
pub(super) fn add_effects(written: &RunSummary, load: &mut RunSummary) {
    let figures = &mut load.figures;
    for metric in OF_EVENTS {
        figures.set(metric, written.figures.value(metric));
    }
    figures.set(
        MetricKey::Halted,
        figures.value(MetricKey::Halted).or(written.figures.value(MetricKey::Halted)),
    );
    figures.set_faults(written.figures.faults().copied().unwrap_or_default());
    add_periods(&written.figures, figures);
    // The last group is that of all faults.
    let Some((of_faults, others)) = written.groups.split_last() else { return };
    load.groups.truncate(others.len());
    others.iter().zip(&mut load.groups).for_each(|(written, load)| add_periods(written, load));
    load.groups.push(of_faults.clone());
}

fn add_periods(written: &Figures, load: &mut Figures) {
    load.set(MetricKey::Lost, load.value(MetricKey::Lost).or(written.value(MetricKey::Lost).and(Some(0.0))));
    let of_events = written.queues().periods.iter().filter(|(period, _)| period.is_of_event());
    load.queues_mut().periods.extend(of_events.cloned());
}

/// Finds out whether the run of `request`, which has these `completions`, gets back to the state of its `load`. If its window is
/// too short to show that, longer runs do.
pub(super) fn follow(
    request: &RunRequest<'_>,
    planes: &dyn Planes,
    completions: &Completions,
    load: &mut Compared,
) -> Result<(), RunError> {
    let Some(aftermath) = Aftermath::of(request).filter(|_| !load.summary.is_growing) else { return Ok(()) };
    let first_s = request.window().closes_at().as_s();
    let figures = &mut load.summary.figures;
    let mut shown =
        aftermath.shown(first_s, figures, [completions, &load.completions], aftermath.has_other_faults);
    let first_count = load.summary.counts.events as f64;
    let mut closes_s = first_s;
    while shown.is_none() && can_lengthen(request.scenario) {
        closes_s =
            (LONGER_FACTOR * closes_s).max(aftermath.ends_s + 2.0 * aftermath.span_s).min(aftermath.last_s());
        if first_count * closes_s / first_s > EVENT_COUNT_MAX.max(EVENT_FACTOR_MAX * first_count) {
            shown = Some(Comeback::Unknown);
            break;
        }
        let horizon = without_drain(request, SimTime::ZERO + SimDuration::from_s(closes_s));
        let scenario = &request.scenario.changed(|copy| copy.horizon = horizon);
        let longer = RunRequest { scenario, ..*request };
        let mut written = Compared::of(&longer, scenario, planes)?;
        let usual = Compared::of(&longer, &without_events(&longer).expect("there is an event"), planes)?;
        if !written.has_metrics() || !usual.has_metrics() {
            let is_deadlocked = written.summary.figures.deadlock().is_some();
            shown = Some(if is_deadlocked { Comeback::Missed } else { Comeback::Unknown });
            break;
        }
        if !aftermath.has_other_faults {
            let own = &mut written.summary.figures;
            compare(&longer, &written.completions, &usual, false, own);
            figures.set_faults(own.faults().copied().unwrap_or_default());
            for metric in OF_AFTERMATH {
                figures.set(metric, own.value(metric));
            }
        }
        shown = aftermath.shown(closes_s, figures, [&written.completions, &usual.completions], true);
    }
    let report = figures.faults().copied().unwrap_or_default();
    figures.set_faults(FaultReport { comeback: shown.unwrap_or_default(), ..report });
    Ok(())
}

/// Whether a longer run has more of the same load. Once a log has ended, so has all that an event has done to it.
fn can_lengthen(scenario: &Scenario) -> bool {
    !scenario.has_finite_load() && !scenario.service_limits().has_final_quota()
}

/// The time after the events of a run.
struct Aftermath {
    /// The start of the first event, and the end of the last.
    begins_s: f64,
    ends_s: f64,
    period_s: f64,
    /// The shortest time that shows the state of the system.
    span_s: f64,
    has_other_faults: bool,
}

impl Aftermath {
    /// Returns `None` if no event begins before the window closes.
    fn of(request: &RunRequest<'_>) -> Option<Aftermath> {
        let scenario = request.scenario;
        let times_s = scenario.faults.iter().filter_map(|fault| match &fault.schedule {
            FaultSchedule::Once { at, duration } if fault.is_event => {
                Some((at.as_s(), duration.as_ref().map_or(0.0, Sampler::mean)))
            }
            _ => None,
        });
        let times_s = times_s.filter(|(at_s, _)| *at_s < request.window().closes_at().as_s());
        let unqueued = scenario.unqueued();
        let for_tasks_s = TASK_COUNT_MIN / unqueued.rate_hz(request.agent_count);
        Some(Aftermath {
            begins_s: times_s.clone().map(|(at_s, _)| at_s).reduce(f64::min)?,
            ends_s: times_s.clone().map(|(at_s, length_s)| at_s + length_s).fold(0.0, f64::max),
            period_s: times_s.map(|(_, length_s)| length_s).fold(BackToNormal::PERIOD_MIN.as_s(), f64::max),
            span_s: for_tasks_s.max(WINDOW_CYCLE_COUNT * unqueued.latency_s()).min(NEVER.as_s() / 4.0),
            has_other_faults: scenario.faults.iter().any(|fault| !fault.is_event),
        })
    }

    /// When the system must be back to normal.
    fn due_s(&self) -> f64 {
        self.ends_s + BackToNormal::JUDGED_PERIODS.start * self.period_s
    }

    /// The end of the tasks that show whether it is.
    fn last_s(&self) -> f64 {
        (self.ends_s + BackToNormal::JUDGED_PERIODS.end * self.period_s).max(self.due_s() + self.span_s)
    }

    /// What a window that `closes_s` shows, by its `figures` and by the completions with and without the events. Its last tasks count
    /// before they are due only if it `may_end_early`.
    fn shown(
        &self,
        closes_s: f64,
        figures: &Figures,
        completions: [&Completions; 2],
        may_end_early: bool,
    ) -> Option<Comeback> {
        let is_normal = |from_s: f64, until_s: f64, latency_factor: f64| {
            let [from, until] = [from_s, until_s].map(|at_s| SimTime::ZERO + SimDuration::from_s(at_s));
            let [own, usual] = completions.map(|run| run.tasks.completed_in(&(from..=until)));
            usual.0 == 0.0
                || own.0 >= BackToNormal::SUCCESS_RATIO_MIN * usual.0 && own.1 <= latency_factor * usual.1
        };
        if figures
            .value(MetricKey::NormalAfter)
            .is_some_and(|after_s| self.begins_s + after_s <= self.due_s())
        {
            return Some(Comeback::InTime);
        }
        if closes_s >= self.last_s() {
            let is_in_time = is_normal(self.due_s(), self.last_s(), BackToNormal::LATENCY_FACTOR_MAX);
            return Some(if is_in_time { Comeback::InTime } else { Comeback::Missed });
        }
        let from_s = (closes_s - self.span_s).min(self.ends_s.midpoint(closes_s));
        let is_early = may_end_early && (self.ends_s..=self.due_s()).contains(&from_s);
        (is_early && is_normal(from_s, closes_s, BackToNormal::EARLY_LATENCY_FACTOR_MAX))
            .then_some(Comeback::InTime)
    }
}
