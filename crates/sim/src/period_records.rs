//! Records latencies, waits and failures by the period in which the work arrived, for all work and for each kind.

use std::collections::BTreeMap;
use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{FaultTiming, Figures, MetricKey, Period};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{FaultConfig, FaultEffect, FaultSchedule, Task, TimeAxis};
use ceiling_model::workload::Phases;
use ceiling_scenario::{LogPeaks, Scenario};

use super::latency_record::LatencyRecord;
use super::period_waits::PeriodWaits;
use super::spans::hours_ns;

/// The state of the faults and batches, and the index of a part or of a peak.
type Key = (usize, Option<usize>);

/// The records of the periods of a run.
pub(super) struct PeriodRecords {
    calendar: Calendar,
    /// The record with which each period starts.
    empty: LatencyRecord,
    kind_count: usize,
    /// The start and the length of each event, in the order of the starts.
    events: Vec<(SimTime, SimDuration)>,
    records: BTreeMap<Key, PeriodRecord>,
}

/// Assigns instants to periods.
struct Calendar {
    axis: TimeAxis,
    phases: Phases,
    log: Option<LogPeaks>,
}

struct PeriodRecord {
    whole: LatencyRecord,
    kinds: BTreeMap<u8, LatencyRecord>,
    waits: PeriodWaits,
}

/// What the metrics of a period need to know about their run.
#[derive(Clone, Copy)]
pub(super) struct OfRun<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) window: Window,
    pub(super) whole: &'a Figures,
    pub(super) busiest_coordinator: Option<usize>,
}

impl Calendar {
    /// The periods of an instant in a `state` of the faults. It has several only where peaks overlap.
    fn keys(&self, state: usize, at: SimTime) -> impl Iterator<Item = Key> {
        let mut peaks = self.log.iter().flat_map(move |log| log.at(at));
        let first = self.phases.at(at).or_else(|| peaks.next());
        std::iter::once(first).chain(peaks.map(Some)).map(move |part| (state, part))
    }

    fn period(&self, scenario: &Scenario, (state, part): Key) -> Period {
        let span = part.and_then(|index| Some(self.phases.spans_ns().nth(index)?.1));
        let phase =
            span.as_ref().and_then(|span| scenario.workload.phases.phase_at(SimTime::from_ns(span.start)));
        let hours_ns = span.and_then(|span| hours_ns(scenario, span.start, span.end - span.start));
        let peak = part.and_then(|index| self.log.as_ref()?.peaks.get(index).copied());
        let time =
            Period { phase: phase.map(|phase| phase.name.clone()), hours_ns, peak, ..Period::default() };
        period(scenario, time, &self.axis.states()[state], &self.axis, state)
    }
}

impl PeriodRecords {
    /// Returns `None` if the run has only one period.
    pub(super) fn new(axis: TimeAxis, scenario: &Scenario, log: Option<LogPeaks>) -> Option<Self> {
        let workload = &scenario.workload;
        let log = log.filter(|log| !log.peaks.is_empty());
        let has_several = axis.states().len() > 1
            || !workload.judged_parts().is_empty()
            || workload.batch_kinds() != 0
            || log.is_some();
        (has_several || scenario.has_events()).then(|| PeriodRecords {
            calendar: Calendar { axis, phases: workload.judged_parts().clone(), log },
            empty: LatencyRecord::new(workload.start_within),
            kind_count: workload.kinds.0.len(),
            events: events(scenario),
            records: BTreeMap::new(),
        })
    }

    /// Records that the batches of these `kinds` of work run from `now` on.
    pub(super) fn set_batches(&mut self, now: SimTime, kinds: u64) {
        self.calendar.axis.set_batches(now, kinds);
    }

    /// Applies `note` to each record of `task`, which has arrived in the window.
    pub(super) fn note(&mut self, task: &Task, note: impl Fn(&mut LatencyRecord)) {
        self.note_at(task.released_at, task, note);
    }

    /// The start of an event that has interrupted a task with this `lifetime`. Users who all wait for such tasks send none in it.
    ///
    /// A task that is older than the event is long does not count, because old tasks are the slow ones even without it.
    pub(super) fn interrupting_event(&self, lifetime: Range<SimTime>) -> Option<SimTime> {
        let (at, length) = *self.events.get(self.events.partition_point(|(at, _)| *at <= lifetime.start))?;
        (at < lifetime.end && at - lifetime.start <= length).then_some(at)
    }

    /// Like [`PeriodRecords::note`], for the faults that are active `at` another instant.
    pub(super) fn note_at(&mut self, at: SimTime, task: &Task, note: impl Fn(&mut LatencyRecord)) {
        self.note_in(self.calendar.axis.state_at(at), task, note);
    }

    /// Like [`PeriodRecords::note`], for a task that fails `now`. It counts for a fault that has interrupted it.
    pub(super) fn note_failed(&mut self, now: SimTime, task: &Task, note: impl Fn(&mut LatencyRecord)) {
        let axis = &self.calendar.axis;
        let own = axis.state_at(task.released_at);
        let has_new_fault =
            |state: &usize| axis.states()[*state].iter().any(|fault| !axis.states()[own].contains(fault));
        let interrupting = axis.states_begun_in(task.released_at..now).find(has_new_fault);
        self.note_in(interrupting.unwrap_or(own), task, note);
    }

    fn note_in(&mut self, state: usize, task: &Task, note: impl Fn(&mut LatencyRecord)) {
        for key in self.calendar.keys(state, task.released_at) {
            let record = self.records.entry(key).or_insert_with(|| PeriodRecord::new(&self.empty));
            note(&mut record.whole);
            if usize::from(task.work.kind) < self.kind_count {
                note(record.kinds.entry(task.work.kind).or_insert_with(|| self.empty.clone()));
            }
        }
    }

    /// Applies `note` to the waits of each period in which a wait has begun.
    pub(super) fn note_wait(&mut self, began_at: SimTime, note: impl Fn(&mut PeriodWaits)) {
        for key in self.calendar.keys(self.calendar.axis.state_at(began_at), began_at) {
            note(&mut self.records.entry(key).or_insert_with(|| PeriodRecord::new(&self.empty)).waits);
        }
    }

    /// The metrics of each period in which work has arrived. Those of each kind are added to its metrics in `kinds`.
    pub(super) fn metrics(self, run: OfRun<'_>, kinds: &mut [Figures]) -> Vec<(Period, Figures)> {
        let of_record = |mut record: LatencyRecord| {
            let mut metrics = Figures::default();
            record.set_metrics(run.window, run.scenario.workload.graph.deadline.is_some(), &mut metrics);
            record.set_failures(run.whole, &mut metrics);
            metrics.set(MetricKey::Throughput, None);
            metrics
        };
        let mut all = Vec::new();
        for (key, record) in self.records {
            let period = self.calendar.period(run.scenario, key);
            for (kind, own) in record.kinds {
                kinds[usize::from(kind)].queues_mut().periods.push((period.clone(), of_record(own)));
            }
            let mut metrics = of_record(record.whole);
            record.waits.set_metrics(run, &mut metrics);
            all.extend((metrics.request_count() > 0).then_some((period, metrics)));
        }
        all
    }
}

impl PeriodRecord {
    fn new(empty: &LatencyRecord) -> PeriodRecord {
        PeriodRecord { whole: empty.clone(), kinds: BTreeMap::new(), waits: PeriodWaits::default() }
    }
}

fn events(scenario: &Scenario) -> Vec<(SimTime, SimDuration)> {
    let span = |fault: &FaultConfig| match &fault.schedule {
        FaultSchedule::Once { at, duration: Some(duration) } if fault.is_event => {
            Some((SimTime::ZERO + *at, SimDuration::from_s(duration.mean())))
        }
        _ => None,
    };
    let mut all: Vec<(SimTime, SimDuration)> = scenario.faults.iter().filter_map(span).collect();
    all.sort_by_key(|(at, length)| (*at, std::cmp::Reverse(*length)));
    all
}

/// Adds the faults with these indices, and the batches of a `state` of the `axis`, to the period of a `time`.
pub(super) fn period(
    scenario: &Scenario,
    time: Period,
    faults: &[u16],
    axis: &TimeAxis,
    state: usize,
) -> Period {
    let config = |index: &u16| &scenario.faults[usize::from(*index)];
    let timing = faults.iter().map(|index| timing(scenario, config(index))).max().unwrap_or_default();
    let described = |index: &u16| {
        let state = match config(index).effect {
            FaultEffect::Crash { keeps_work: true } => "stalled",
            FaultEffect::Crash { .. } => "down",
            FaultEffect::Cut => "cut off",
            FaultEffect::Slow(_) => "slow",
            _ => "faulty",
        };
        (*index, format!("{} {state}", config(index).target.subject()))
    };
    let faults = match axis.is_pooled(state) {
        true => vec![(faults[0], format!("one of {} faults is active", faults.len()))],
        false => faults.iter().map(described).collect(),
    };
    let kinds = scenario.workload.kinds.0.iter().enumerate();
    let batches =
        kinds.filter(|(index, _)| axis.batches(state) >> index & 1 == 1).map(|(_, kind)| kind.name.clone());
    Period { batches: batches.collect(), faults, timing, ..time }
}

fn timing(scenario: &Scenario, fault: &FaultConfig) -> FaultTiming {
    let recurs = matches!(fault.schedule, FaultSchedule::Repeated { .. }) || scenario.steady().passes(fault);
    match () {
        () if fault.is_event => FaultTiming::Event,
        () if recurs => FaultTiming::Recurring,
        () => FaultTiming::Lasting,
    }
}
