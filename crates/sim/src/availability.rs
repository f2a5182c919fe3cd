//! Availability: a run with faults, compared with the same run without them.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_core::stations::Window;

/// Equal bins of the window in which completions are counted.
const BIN_COUNT: usize = 4096;

/// Completions that a stretch needs in the run without faults, so that half of them are no chance.
const COMPLETED_MIN: u32 = 30;

/// When workflows were completed in the window, and when anything was failed.
#[derive(Clone, Debug)]
pub(super) struct Completions {
    window: Window,
    counts: Vec<u32>,
    /// By bin, for which part of it a fault went on.
    failed_ratios: Vec<f64>,
    /// Completed while a fault went on.
    failed_count: u64,
    /// Faults that go on, and since when any does.
    fault_count: u32,
    failed_since: SimTime,
}

impl Completions {
    pub(super) fn new(window: Window) -> Self {
        let (counts, failed_ratios) = (vec![0; BIN_COUNT], vec![0.0; BIN_COUNT]);
        Completions {
            window,
            counts,
            failed_ratios,
            failed_count: 0,
            fault_count: 0,
            failed_since: SimTime::ZERO,
        }
    }

    /// A workflow was completed.
    pub(super) fn count(&mut self, now: SimTime) {
        if self.window.contains(now) {
            let bin = (self.offset(now) as usize).min(BIN_COUNT - 1);
            self.counts[bin] += 1;
            self.failed_count += u64::from(self.fault_count > 0);
        }
    }

    /// How many bins of the window are over at this instant.
    fn offset(&self, at: SimTime) -> f64 {
        let passed = at.clamp_to(self.window.opens_at(), self.window.closes_at()) - self.window.opens_at();
        passed.as_ns() as f64 / self.window.length().as_ns() as f64 * BIN_COUNT as f64
    }

    /// A fault begins or ends.
    pub(super) fn note_fault(&mut self, now: SimTime, begins: bool) {
        if begins {
            if self.fault_count == 0 {
                self.failed_since = now;
            }
            self.fault_count += 1;
            return;
        }
        self.fault_count -= 1;
        if self.fault_count == 0 {
            self.add_failed_until(now);
        }
    }

    fn add_failed_until(&mut self, now: SimTime) {
        let (from, until) = (self.offset(self.failed_since), self.offset(now));
        for bin in from as usize..(until.ceil() as usize).min(BIN_COUNT) {
            self.failed_ratios[bin] += until.min(bin as f64 + 1.0) - from.max(bin as f64);
        }
    }

    /// Compares this run with `calm`, the same without faults.
    pub(super) fn compare(mut self, calm: &Completions, figures: &mut Figures) {
        if self.fault_count > 0 {
            self.add_failed_until(self.window.closes_at());
        }
        let bin_s = self.window.length().as_s() / BIN_COUNT as f64;
        let stretches = self.stretches(calm);
        let bin_count: usize = stretches.iter().map(|(length, _)| length).sum();
        let gaps: Vec<usize> =
            stretches.iter().filter(|(_, is_available)| !is_available).map(|(length, _)| *length).collect();
        let gap_bin_count: usize = gaps.iter().sum();
        let available_ratio = 1.0 - gap_bin_count as f64 / bin_count as f64;
        figures.set(MetricKey::Availability, (bin_count > 0).then_some(available_ratio));
        figures.set(MetricKey::Recovery, gap_bin_count as f64 * bin_s / gaps.len() as f64);
        let expected: f64 =
            calm.counts.iter().zip(&self.failed_ratios).map(|(count, part)| f64::from(*count) * part).sum();
        figures.set(MetricKey::Halted, 1.0 - self.failed_count as f64 / expected);
    }

    /// Stretches in which enough is completed in the run without faults, those next to each other with the same answer
    /// as one: how many bins each has, and whether at least half as much is completed in this run.
    fn stretches(&self, calm: &Completions) -> Vec<(usize, bool)> {
        let mut stretches: Vec<(usize, bool)> = Vec::new();
        let (mut length, mut completed, mut expected) = (0, 0, 0);
        for (count, calm_count) in self.counts.iter().zip(&calm.counts) {
            length += 1;
            completed += count;
            expected += calm_count;
            if expected < COMPLETED_MIN {
                continue;
            }
            let is_available = 2 * completed >= expected;
            match stretches.last_mut() {
                Some((before, answer)) if *answer == is_available => *before += length,
                _ => stretches.push((length, is_available)),
            }
            (length, completed, expected) = (0, 0, 0);
        }
        stretches
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quarter_without_completions_is_a_quarter_without_availability() {
        let at = |bin: usize| SimTime::from_ns(1_000 + bin as u64 * 10);
        let window = Window::new(at(0), at(BIN_COUNT));
        let (mut calm, mut hit) = (Completions::new(window), Completions::new(window));
        let failed = BIN_COUNT / 2..BIN_COUNT * 3 / 4;
        for bin in 0..BIN_COUNT {
            if bin == failed.start {
                hit.note_fault(at(bin), true);
            }
            if bin == failed.end {
                hit.note_fault(at(bin), false);
            }
            for _ in 0..30 {
                calm.count(at(bin));
                if !failed.contains(&bin) {
                    hit.count(at(bin));
                }
            }
        }
        let mut figures = Figures::default();
        hit.compare(&calm, &mut figures);
        assert_eq!(figures.value(MetricKey::Availability), Some(0.75));
        assert_eq!(figures.value(MetricKey::Halted), Some(1.0));
        let recovery_s = figures.value(MetricKey::Recovery).expect("there was one gap");
        assert!((recovery_s - 1_024.0 * 10e-9).abs() < 1e-12);
    }
}
