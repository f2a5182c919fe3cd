//! Measures availability by comparing a run that has faults with the same run without them.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_core::stations::Window;
use ceiling_model::swarm::Task;

use super::delays::{Ending, TaskEnds};

/// The number of equal bins into which the measurement window is divided.
const BIN_COUNT: usize = 4096;

/// The minimum number of completions per interval in the fault-free run. With fewer, a drop to half could be random
/// noise.
const COMPLETED_MIN: u32 = 30;

/// A histogram of workflow completions over the measurement window, with the periods during which a fault was active.
#[derive(Clone, Debug)]
pub(super) struct Completions {
    window: Window,
    counts: Vec<u32>,
    /// For each bin, the fraction of its time during which a fault was active.
    fault_ratios: Vec<f64>,
    /// The number of workflows completed while a fault was active.
    completed_during_fault_count: u64,
    /// The number of active faults. `fault_began_at` is the time at which it last rose from zero.
    fault_count: u32,
    fault_began_at: SimTime,
    fault_ended_at: SimTime,
    pub(super) tasks: TaskEnds,
    /// The failed tasks, in a sample of their own so that a few are counted exactly.
    pub(super) failures: TaskEnds,
    /// The workflows of the window that have arrived while a fault was active, and those of them that have failed.
    pub(super) arrivals_in_faults: [u64; 2],
}

impl Completions {
    pub(super) fn new(window: Window) -> Self {
        let (counts, fault_ratios) = (vec![0; BIN_COUNT], vec![0.0; BIN_COUNT]);
        Completions {
            window,
            counts,
            fault_ratios,
            completed_during_fault_count: 0,
            fault_count: 0,
            fault_began_at: SimTime::ZERO,
            fault_ended_at: SimTime::ZERO,
            tasks: TaskEnds::default(),
            failures: TaskEnds::default(),
            arrivals_in_faults: [0; 2],
        }
    }

    /// Counts an arrival.
    pub(super) fn note_released(&mut self, now: SimTime) {
        self.arrivals_in_faults[0] += u64::from(self.fault_count > 0 && self.window.contains(now));
    }

    /// Records a workflow that has failed.
    pub(super) fn note_failed(&mut self, now: SimTime, task: &Task) {
        self.tasks.note(now, task, Ending::Lost);
        self.failures.note(now, task, Ending::Lost);
    }

    /// Counts a completed workflow.
    pub(super) fn count(&mut self, now: SimTime) {
        if self.window.contains(now) {
            let bin = (self.offset(now) as usize).min(BIN_COUNT - 1);
            self.counts[bin] += 1;
            self.completed_during_fault_count += u64::from(self.fault_count > 0);
        }
    }

    /// Converts a time to a fractional bin index.
    fn offset(&self, at: SimTime) -> f64 {
        let passed = at.clamp_to(self.window.opens_at(), self.window.closes_at()) - self.window.opens_at();
        passed.as_ns() as f64 / self.window.length().as_ns() as f64 * BIN_COUNT as f64
    }

    /// Records the start or the end of a fault.
    pub(super) fn note_fault(&mut self, now: SimTime, begins: bool) {
        if begins {
            if self.fault_count == 0 {
                self.fault_began_at = now;
            }
            self.fault_count += 1;
            return;
        }
        self.fault_count -= 1;
        if self.fault_count == 0 {
            self.fault_ended_at = now;
            let (from, until) = (self.offset(self.fault_began_at), self.offset(now));
            add_time(&mut self.fault_ratios, from, until);
        }
    }

    /// The end of the last fault, unless one is still active.
    pub(super) fn faults_ended_at(&self) -> Option<SimTime> {
        (self.fault_count == 0).then_some(self.fault_ended_at)
    }

    /// Sets the availability metrics by comparing this run with `baseline`, the same run without faults.
    pub(super) fn compare(&self, baseline: &Completions, are_faults_recurring: bool, metrics: &mut Figures) {
        let mut fault_ratios = self.fault_ratios.clone();
        if self.fault_count > 0 {
            add_time(&mut fault_ratios, self.offset(self.fault_began_at), BIN_COUNT as f64);
        }
        let bin_s = self.window.length().as_s() / BIN_COUNT as f64;
        let intervals = self.intervals(baseline);
        let bin_count: usize = intervals.iter().map(|(length, _)| length).sum();
        let gaps: Vec<usize> =
            intervals.iter().filter(|(_, is_available)| !is_available).map(|(length, _)| *length).collect();
        let gap_bin_count: usize = gaps.iter().sum();
        let available_ratio = 1.0 - gap_bin_count as f64 / bin_count as f64;
        metrics.set(MetricKey::Availability, (bin_count > 0).then_some(available_ratio));
        // The end of the run cuts off a last gap. If no earlier gap was as long, nothing shows that it would have ended.
        let is_cut_off = intervals.last().is_some_and(|(_, is_available)| !is_available);
        let is_longest =
            gaps.split_last().is_some_and(|(last, earlier)| earlier.iter().all(|gap| gap < last));
        // A recurring fault may just happen to be active at the end.
        let last_gap = &fault_ratios[bin_count - gaps.last().unwrap_or(&0)..bin_count];
        let is_explained =
            are_faults_recurring && 4.0 * last_gap.iter().sum::<f64>() >= last_gap.len() as f64;
        let has_recovered = !is_cut_off || !is_longest || is_explained;
        let mean_gap_s = gap_bin_count as f64 * bin_s / gaps.len() as f64;
        metrics.set(MetricKey::Recovery, has_recovered.then_some(mean_gap_s));
        let expected: f64 = baseline
            .counts
            .iter()
            .zip(&fault_ratios)
            .map(|(count, fault_ratio)| f64::from(*count) * fault_ratio)
            .sum();
        metrics.set(MetricKey::Halted, 1.0 - self.completed_during_fault_count as f64 / expected);
    }

    /// Divides the window into intervals in which `baseline` completes at least `COMPLETED_MIN` workflows. An interval
    /// is available if this run completes at least half as many.
    ///
    /// Returns the bin count and availability of each interval, after merging neighbors with the same availability.
    fn intervals(&self, baseline: &Completions) -> Vec<(usize, bool)> {
        let mut intervals: Vec<(usize, bool)> = Vec::new();
        let (mut length, mut completed, mut expected) = (0, 0, 0);
        for (count, baseline_count) in self.counts.iter().zip(&baseline.counts) {
            length += 1;
            completed += count;
            expected += baseline_count;
            if expected < COMPLETED_MIN {
                continue;
            }
            let is_available = 2 * completed >= expected;
            match intervals.last_mut() {
                Some((before, was_available)) if *was_available == is_available => *before += length,
                _ => intervals.push((length, is_available)),
            }
            (length, completed, expected) = (0, 0, 0);
        }
        intervals
    }
}

/// Adds the time between two fractional bin indices to the `ratios` of the bins.
fn add_time(ratios: &mut [f64], from: f64, until: f64) {
    for (bin, ratio) in ratios.iter_mut().enumerate().take(until.ceil() as usize).skip(from as usize) {
        *ratio += until.min(bin as f64 + 1.0) - from.max(bin as f64);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outage_for_a_quarter_of_the_window_gives_75_percent_availability() {
        let at = |bin: usize| SimTime::from_ns(1_000 + bin as u64 * 10);
        let window = Window::new(at(0), at(BIN_COUNT));
        let (mut baseline, mut faulty) = (Completions::new(window), Completions::new(window));
        let failed = BIN_COUNT / 2..BIN_COUNT * 3 / 4;
        for bin in 0..BIN_COUNT {
            if bin == failed.start {
                faulty.note_fault(at(bin), true);
            }
            if bin == failed.end {
                faulty.note_fault(at(bin), false);
            }
            for _ in 0..30 {
                baseline.count(at(bin));
                if !failed.contains(&bin) {
                    faulty.count(at(bin));
                }
            }
        }
        let mut metrics = Figures::default();
        faulty.compare(&baseline, false, &mut metrics);
        assert_eq!(metrics.value(MetricKey::Availability), Some(0.75));
        assert_eq!(metrics.value(MetricKey::Halted), Some(1.0));
        let recovery_s = metrics.value(MetricKey::Recovery).expect("there was one gap");
        assert!((recovery_s - 1_024.0 * 10e-9).abs() < 1e-12);
    }
}
