//! Takes the readings of a run of a chosen length, in the two halves of the part of its window that must be steady.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Half, Readings, TimeSums};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{Gauges, Part, Task};

use super::any_run::AnyRun;
use super::request::RunRequest;

/// The components of a latency in which a task waits in a queue.
const WAITS: [Part; 4] = [Part::WaitForAgent, Part::StationWait, Part::Provider, Part::Retry];

/// The readings of a run in progress.
pub(super) struct SettlingRecord {
    span: Window,
    middle: SimTime,
    readings: Readings,
    /// Whether the retained bytes include outcomes or a history, and not only the work in progress.
    has_store: bool,
    /// At the start, the middle and the end of the span: the gauges, and the seconds of all agents that have been up.
    marks: Vec<(Gauges, f64)>,
}

impl SettlingRecord {
    /// Returns `None` unless the run must settle.
    pub(super) fn of(request: &RunRequest<'_>) -> Option<Box<SettlingRecord>> {
        let (scenario, window) = (request.scenario, request.window());
        let span = scenario.length().steady_span(window)?;
        let latencies = vec![TimeSums::default(); 1 + scenario.group_names().len()];
        let half = Half { latencies, ..Half::default() };
        let readings = Readings {
            duration: window.closes_at() - SimTime::ZERO,
            warm_up: window.opens_at() - SimTime::ZERO,
            ramp: scenario.length().first(request.agent_count).ramp,
            span: span.length(),
            halves: [half.clone(), half],
            unfinished: (scenario.horizon.drain != Some(SimDuration::ZERO)).then(TimeSums::default),
            ..Readings::default()
        };
        Some(Box::new(SettlingRecord {
            span,
            middle: span.opens_at() + span.length().scaled(0.5),
            readings,
            has_store: scenario.knowledge.is_some() || scenario.has_history(request.topology),
            marks: Vec::new(),
        }))
    }

    /// Advances `run` to the start of each half, and reads its gauges there.
    pub(super) fn run_to_second_half(run: &mut dyn AnyRun) {
        let starts = run.recorder().settling.as_ref().map(|record| [record.span.opens_at(), record.middle]);
        for at in starts.into_iter().flatten() {
            // A run stops only after an event, which may lie beyond the next start.
            if run.now() < at && !run.is_over_budget() {
                run.run_until(at);
            }
            SettlingRecord::mark(run);
        }
    }

    /// Takes the readings of a finished `run`.
    pub(super) fn finish(run: &mut dyn AnyRun) {
        if run.recorder().settling.is_some() {
            SettlingRecord::mark(run);
        }
    }

    fn mark(run: &mut dyn AnyRun) {
        let gauges = run.gauges();
        let recorder = run.recorder();
        let up_s = recorder.bill.as_ref().map_or(0.0, |bill| bill.scaled_slot_s(gauges.at));
        if let Some(record) = &mut recorder.settling {
            record.marks.push((gauges, up_s));
        }
    }

    /// The half in which something at this instant counts.
    #[inline]
    pub(super) fn half_at(&mut self, at: SimTime) -> Option<&mut Half> {
        self.span.contains(at).then(|| &mut self.readings.halves[usize::from(at >= self.middle)])
    }

    /// Records a task of these `groups` that has completed, or is unfinished at the end of the run.
    #[inline]
    pub(super) fn note_latency(&mut self, task: &Task, latency: SimDuration, groups: [Option<usize>; 3]) {
        let Some(half) = self.half_at(task.released_at) else { return };
        half.latencies[0].record(latency.as_ns());
        for group in groups.into_iter().flatten() {
            half.latencies[1 + group].record(latency.as_ns());
        }
        self.readings.waits.record(WAITS.iter().map(|part| task.parts_ns()[*part as usize]).sum());
    }

    pub(super) fn note_unfinished(&mut self, now: SimTime, task: &Task) {
        if let Some(ages) = self.readings.unfinished.as_mut().filter(|_| self.span.contains(task.released_at))
        {
            ages.record((now - task.released_at).as_ns());
        }
    }

    pub(super) fn note_wait_at_gate(&mut self, now: SimTime, wait: SimDuration) {
        if self.span.contains(now) {
            self.readings.waits.record(wait.as_ns());
        }
    }

    pub(super) fn note_timeout(&mut self, now: SimTime) {
        self.readings.has_timeouts |= self.span.contains(now);
    }

    pub(super) fn into_readings(mut self) -> Readings {
        for (half, ends) in self.readings.halves.iter_mut().zip(self.marks.windows(2)) {
            let [(start, start_up_s), (end, end_up_s)] = ends else { continue };
            let length_s = (end.at - start.at).as_s().max(f64::MIN_POSITIVE);
            let busy = start.busy_s.iter().zip(&end.busy_s);
            half.utilizations = busy.map(|(start_s, end_s)| ((end_s - start_s) / length_s) as f32).collect();
            half.agents_up = (end_up_s - start_up_s) / length_s;
            if self.has_store {
                half.stored_bytes = (end.stored_byte_s - start.stored_byte_s) / length_s;
            }
        }
        self.readings
    }
}
