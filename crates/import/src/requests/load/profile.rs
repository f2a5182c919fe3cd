//! Fits a piecewise constant arrival rate over a day, a week, or a whole recording that has no period.
//!
//! Arrivals are counted in bins, and adjacent bins are merged into phases. The chosen partition maximizes the Poisson
//! log-likelihood minus a penalty per phase. Burstiness raises the penalty, so that bursts do not become phases.

use std::collections::BTreeMap;

use ceiling_experiment::analysis::Estimate;

use crate::common::{highest, lowest};
use crate::requests::recording::Recording;

const MINUTE_NS: i64 = 60_000_000_000;
const HOUR_NS: i64 = 60 * MINUTE_NS;
const DAY_NS: i64 = 24 * HOUR_NS;
const WEEK_NS: i64 = 7 * DAY_NS;

/// The minimum numbers of arrivals and of bins that are needed to detect a rate change.
const ARRIVALS_MIN: usize = 100;
const BINS_MIN: usize = 6;
const BINS_MAX: i64 = 168;
/// The log-likelihood penalties per phase: a strict one to test whether the rate changes at all, and a weaker one to
/// choose the phases.
const SIGNIFICANCE_PENALTY: f64 = 10.0;
const PHASE_PENALTY: f64 = 4.0;
/// The load counts as constant if the ratio of peak to mean rate is below this.
const PEAK_RATIO_MIN: f64 = 1.2;
/// A shorter period is preferred if it achieves this fraction of the best likelihood gain.
const EXPLAINED_MIN: f64 = 0.85;
/// A bin is at least this many requests wide. A shorter peak is a burst, not a load to size for.
const BIN_REQUESTS_MIN: f64 = 5.0;

/// A time interval with a constant arrival rate.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Phase {
    /// The start time. In a periodic profile, it is relative to the start of the period.
    from_ns: i64,
    length_ns: i64,
    pub(crate) count: usize,
    /// The total observed time, summed over all periods.
    observed_s: f64,
}

impl Phase {
    pub(crate) fn rate_hz(&self) -> f64 {
        self.count as f64 / self.observed_s
    }

    pub(crate) fn seconds(&self) -> f64 {
        self.length_ns as f64 / 1e9
    }

    fn joined(self, next: Phase) -> Phase {
        let length_ns = self.length_ns + next.length_ns;
        let count = self.count + next.count;
        Phase { length_ns, count, observed_s: self.observed_s + next.observed_s, ..self }
    }

    fn log_likelihood(&self) -> f64 {
        if self.count == 0 { 0.0 } else { self.count as f64 * libm::log(self.rate_hz()) }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Profile {
    pub(crate) phases: Vec<Phase>,
    /// The period (a day or a week), if the profile is periodic.
    pub(crate) period_ns: Option<i64>,
    /// The index of dispersion (variance ÷ mean) of the arrival counts at a constant rate.
    dispersion: f64,
    /// The penalized log-likelihood gain over a constant rate.
    gain: f64,
    is_significant: bool,
}

impl Profile {
    /// Fits the best profile to these recordings. Returns `None` if their load is constant.
    pub(crate) fn fit(recordings: &[Recording]) -> Option<Profile> {
        let starts: Vec<Vec<i64>> =
            recordings.iter().map(starts_ns).filter(|times| times.len() > 1).collect();
        let along = recordings.iter().filter_map(Profile::along).filter(Profile::is_uneven);
        let along = highest(along, |one| one.peak().rate_hz());
        let folded =
            [DAY_NS, WEEK_NS].into_iter().filter_map(|period_ns| Profile::folded(&starts, period_ns));
        let all: Vec<Profile> = folded.filter(Profile::is_uneven).chain(along).collect();
        let best = all.iter().map(|one| one.gain).fold(0.0, f64::max);
        all.into_iter().find(|one| one.gain >= EXPLAINED_MIN * best)
    }

    /// Fits a nonperiodic profile from the first arrival to the last, even if the load is constant. Returns `None` if
    /// all arrivals are simultaneous.
    pub(crate) fn along(recording: &Recording) -> Option<Profile> {
        let starts = starts_ns(recording);
        let first_ns = *starts.first()?;
        let last_ns = *starts.last()?;
        let works_s = recording.workflows.iter().map(|one| (one.end_ns - one.began_ns) as f64 / 1e9);
        let work_s = works_s.sum::<f64>() / recording.workflows.len() as f64;
        let least_ns =
            ((BIN_REQUESTS_MIN * 1e9 * work_s) as i64).min(HOUR_NS).max((last_ns - first_ns) / BINS_MAX);
        let widths_ns = [MINUTE_NS, 5 * MINUTE_NS, 15 * MINUTE_NS, HOUR_NS, 6 * HOUR_NS, DAY_NS];
        let width_ns = widths_ns.into_iter().find(|width_ns| *width_ns >= least_ns).unwrap_or(least_ns);
        let mut bins = bins(&starts, width_ns);
        // The first and last bins may be very short, which inflates their rates, so merge them with their neighbors.
        for is_last in [false, true] {
            let Some(last) = bins.len().checked_sub(2) else { break };
            let index = if is_last { last } else { 0 };
            if bins[index + usize::from(is_last)].length_ns < width_ns / 2 {
                let next = bins.remove(index + 1);
                bins[index] = bins[index].joined(next);
            }
        }
        Profile::fitted(&bins, None, dispersion(starts.iter(), width_ns))
    }

    /// Fits a periodic profile by summing the same hour of all days or weeks. Returns `None` if there are too few
    /// arrivals, or if any hour was observed for less than 30 minutes.
    fn folded(starts: &[Vec<i64>], period_ns: i64) -> Option<Profile> {
        if starts.iter().map(Vec::len).sum::<usize>() < ARRIVALS_MIN {
            return None;
        }
        let hour = |hour| Phase { from_ns: hour * HOUR_NS, length_ns: HOUR_NS, count: 0, observed_s: 0.0 };
        let mut hours: Vec<Phase> = (0..period_ns / HOUR_NS).map(hour).collect();
        for bin in starts.iter().flat_map(|starts| bins(starts, HOUR_NS)) {
            let hour = &mut hours[(bin.from_ns.rem_euclid(period_ns) / HOUR_NS) as usize];
            hour.count += bin.count;
            hour.observed_s += bin.observed_s;
        }
        if hours.iter().any(|hour| hour.observed_s < hour.seconds() / 2.0) {
            return None;
        }
        // Start the period at the quietest hour, so that runs start and end at low load and no peak is split.
        let quietest = lowest(0..hours.len(), |hour| hours[*hour].rate_hz())?;
        hours.rotate_left(quietest);
        Profile::fitted(&hours, Some(period_ns), dispersion(starts.iter().flatten(), HOUR_NS))
    }

    fn fitted(bins: &[Phase], period_ns: Option<i64>, dispersion: f64) -> Option<Profile> {
        let constant = bins.iter().copied().reduce(Phase::joined)?;
        let is_enough = bins.len() >= BINS_MIN && constant.count >= ARRIVALS_MIN;
        let is_significant = is_enough && partition(bins, SIGNIFICANCE_PENALTY * dispersion).len() > 1;
        let penalty = PHASE_PENALTY * dispersion;
        let phases = partition(bins, penalty);
        let score: f64 = phases.iter().map(|phase| phase.log_likelihood() - penalty).sum();
        let gain = score - constant.log_likelihood() + penalty;
        Some(Profile { phases, period_ns, dispersion, gain, is_significant })
    }

    /// The profile of a recording as one phase, at the mean rate.
    pub(crate) fn steady(recording: &Recording) -> Option<Profile> {
        let profile = Profile::along(recording)?;
        Some(Profile { phases: vec![profile.phases.iter().copied().reduce(Phase::joined)?], ..profile })
    }

    /// Multiplies all rates by `factor`, without changing their relative errors.
    pub(crate) fn scaled(mut self, factor: f64) -> Profile {
        self.phases.iter_mut().for_each(|phase| phase.observed_s /= factor);
        self
    }

    pub(crate) fn is_uneven(&self) -> bool {
        self.is_significant && self.peak().rate_hz() >= PEAK_RATIO_MIN * self.mean_hz().mean
    }

    /// Returns the phase with the highest rate.
    pub(crate) fn peak(&self) -> &Phase {
        highest(&self.phases, |phase| phase.rate_hz()).expect("a profile has at least one phase")
    }

    pub(crate) fn seconds(&self) -> f64 {
        self.phases.iter().map(Phase::seconds).sum()
    }

    /// Returns the time-weighted mean rate.
    pub(crate) fn mean_hz(&self) -> Estimate {
        let arrivals: f64 = self.phases.iter().map(|phase| phase.rate_hz() * phase.seconds()).sum();
        self.estimate(arrivals / self.seconds(), self.phases.iter().map(|phase| phase.count).sum())
    }

    /// Adds a 95 % confidence interval to a rate that was estimated from `count` arrivals.
    pub(crate) fn estimate(&self, mean: f64, count: usize) -> Estimate {
        let half_width = (count > 0).then(|| 1.96 * mean * (self.dispersion / count as f64).sqrt());
        Estimate { mean, half_width, count }
    }

    /// Names the phase that starts `offset_s` after the first.
    pub(crate) fn name(&self, offset_s: f64) -> String {
        const DAYS_FROM_1970: [&str; 7] = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"];
        let offset_ns = offset_s.round() as i64 * 1_000_000_000;
        let at_ns = (self.phases[0].from_ns + offset_ns).rem_euclid(WEEK_NS);
        let hour = at_ns % DAY_NS / HOUR_NS;
        match self.period_ns {
            Some(DAY_NS) => format!("from {hour:02}:00 UTC"),
            Some(_) => format!("from {} {hour:02}:00 UTC", DAYS_FROM_1970[(at_ns / DAY_NS) as usize]),
            None => {
                let minutes = (offset_ns + MINUTE_NS - 1) / MINUTE_NS;
                format!("after {}:{:02} h", minutes / 60, minutes % 60)
            }
        }
    }

    /// Each phase with the seconds from the start of the first to its own.
    pub(crate) fn offsets_s(&self) -> impl Iterator<Item = (&Phase, f64)> {
        let phases = self.phases.iter();
        phases.scan(0.0, |end_s, phase| {
            let offset_s = *end_s;
            *end_s += phase.seconds();
            Some((phase, offset_s))
        })
    }

    /// Returns the duration in seconds and the rate of each phase, for one period that starts at `at_ns`.
    pub(crate) fn rates_from(&self, at_ns: i64) -> Vec<(f64, f64)> {
        let later = self.elapsed_s(at_ns).map(|(phase, past_s)| (phase.seconds() - past_s, phase.rate_hz()));
        let earlier = self.elapsed_s(at_ns).map(|(phase, past_s)| (past_s, phase.rate_hz()));
        later.chain(earlier).filter(|(seconds, _)| *seconds > 0.0).collect()
    }

    /// Returns the expected cumulative number of arrivals at `at_ns`. On this time scale the arrival rate is constant.
    pub(crate) fn due(&self, at_ns: i64) -> f64 {
        let periods = self.since_start_s(at_ns).div_euclid(self.seconds());
        self.elapsed_s(at_ns).map(|(one, past_s)| one.rate_hz() * (periods * one.seconds() + past_s)).sum()
    }

    /// Each phase with its seconds that have passed at `at_ns`, in the current cycle.
    fn elapsed_s(&self, at_ns: i64) -> impl Iterator<Item = (&Phase, f64)> {
        self.phases.iter().scan(self.since_start_s(at_ns).rem_euclid(self.seconds()), |into_s, phase| {
            let past_s = into_s.clamp(0.0, phase.seconds());
            *into_s -= phase.seconds();
            Some((phase, past_s))
        })
    }

    /// Returns `true` if the profile defines the rate at `at_ns`.
    pub(crate) fn covers(&self, at_ns: i64) -> bool {
        self.period_ns.is_some() || (0.0..=self.seconds()).contains(&self.since_start_s(at_ns))
    }

    /// The seconds from the start of the first phase to `at_ns`, within one cycle.
    pub(crate) fn offset_s(&self, at_ns: i64) -> f64 {
        let since_s = self.since_start_s(at_ns);
        if self.period_ns.is_some() { since_s.rem_euclid(self.seconds()) } else { since_s.max(0.0) }
    }

    pub(crate) fn since_start_s(&self, at_ns: i64) -> f64 {
        (at_ns - self.phases[0].from_ns) as f64 / 1e9
    }
}

fn starts_ns(recording: &Recording) -> Vec<i64> {
    recording.settled().map(|one| one.start_ns).filter(|start_ns| *start_ns >= recording.from_ns).collect()
}

/// Counts sorted arrivals in bins that are aligned to multiples of `width_ns`. The last arrival ends the last bin, and
/// is not counted.
fn bins(starts_ns: &[i64], width_ns: i64) -> Vec<Phase> {
    let mut from_ns = starts_ns[0];
    let last_ns = starts_ns[starts_ns.len() - 1];
    let before = |at_ns: i64| starts_ns.partition_point(|start_ns| *start_ns < at_ns);
    let mut bins = Vec::new();
    while from_ns < last_ns {
        let length_ns = (width_ns - from_ns.rem_euclid(width_ns)).min(last_ns - from_ns);
        let count = before(from_ns + length_ns) - before(from_ns);
        bins.push(Phase { from_ns, length_ns, count, observed_s: length_ns as f64 / 1e9 });
        from_ns += length_ns;
    }
    bins
}

/// Estimates the index of dispersion (variance ÷ mean) of the counts, with a minimum of 1. It compares the middle half
/// of each bin with its outer quarters, so a linear trend cancels out.
fn dispersion<'s>(starts_ns: impl Iterator<Item = &'s i64>, width_ns: i64) -> f64 {
    let mut differences: BTreeMap<i64, f64> = BTreeMap::new();
    let mut count = 0.0;
    for start_ns in starts_ns {
        let is_inner = (width_ns / 4..width_ns / 4 * 3).contains(&start_ns.rem_euclid(width_ns));
        *differences.entry(start_ns.div_euclid(width_ns)).or_default() += if is_inner { 1.0 } else { -1.0 };
        count += 1.0;
    }
    // The first and last bins are only partly observed.
    differences.pop_first();
    differences.pop_last();
    (differences.values().map(|difference| difference * difference).sum::<f64>() / count).max(1.0)
}

/// A partition of some bins into phases.
struct Partition {
    score: f64,
    /// The first bin of its last phase, and that phase.
    first: usize,
    phase: Phase,
}

/// Merges adjacent bins into the phases that maximize the log-likelihood minus `penalty` per phase.
fn partition(bins: &[Phase], penalty: f64) -> Vec<Phase> {
    // The best partition of each prefix of the bins.
    let mut best: Vec<Partition> = Vec::with_capacity(bins.len());
    for last in 0..bins.len() {
        let mut phase = bins[last];
        let candidates = (0..=last).rev().map(|first| {
            if first < last {
                phase = bins[first].joined(phase);
            }
            let before = first.checked_sub(1).map_or(0.0, |before| best[before].score);
            Partition { score: before + phase.log_likelihood() - penalty, first, phase }
        });
        best.extend(highest(candidates, |candidate| candidate.score));
    }
    let backwards = std::iter::successors(best.last(), |one| best.get(one.first.checked_sub(1)?));
    Vec::from_iter(backwards).into_iter().rev().map(|one| one.phase).collect()
}
