//! Phases: how the rate of arrivals changes over time.

use ceiling_core::kernel::{SimDuration, SimTime};

/// A stretch of time with a load of its own.
#[derive(Clone, Debug, PartialEq)]
pub struct Phase {
    /// What it is called.
    pub name: String,
    /// How long it lasts.
    pub lasts: SimDuration,
    /// Its rate of arrivals ÷ that of the process.
    pub load: f64,
}

/// Phases that follow each other, and then begin again. None: the rate is always the same.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Phases {
    list: Vec<Phase>,
    /// From one beginning to the next.
    period: SimDuration,
    /// How long a gap at the usual rate may be that ends within a period.
    room_s: f64,
}

/// A phase in which more work arrives than a system can do.
#[derive(Clone, Debug, PartialEq)]
pub struct PhaseOverload {
    /// The name of the phase.
    pub phase: String,
    /// The time from the end of the phase until its backlog is gone, in seconds; `None` if it never is.
    pub drain_s: Option<f64>,
}

impl Phases {
    /// Phases in their order, of which one at least has a length and a load.
    pub fn of(phases: impl IntoIterator<Item = Phase>) -> Phases {
        let list: Vec<Phase> = phases.into_iter().collect();
        let period = list.iter().fold(SimDuration::ZERO, |sum, phase| sum + phase.lasts);
        let room_s = list.iter().map(|phase| phase.lasts.as_s() * phase.load).sum();
        Phases { list, period, room_s }
    }

    /// What the phases are called.
    pub(super) fn names(&self) -> impl Iterator<Item = String> {
        self.list.iter().map(|phase| phase.name.clone())
    }

    /// The index of the phase at an instant; `None` without any.
    pub fn at(&self, instant: SimTime) -> Option<usize> {
        let mut into = SimDuration::from_ns(instant.as_ns().checked_rem(self.period.as_ns())?);
        self.list.iter().position(|phase| {
            let is_here = into < phase.lasts;
            into = into.saturating_sub(phase.lasts);
            is_here
        })
    }

    /// The highest load ÷ the mean load; `None` without phases.
    pub fn peak_ratio(&self) -> Option<f64> {
        let peak = self.list.iter().map(|phase| phase.load).reduce(f64::max)?;
        Some(peak * self.period.as_s() / self.room_s)
    }

    /// The mean load between two instants.
    pub fn mean_load(&self, from: SimTime, until: SimTime) -> f64 {
        let time_s = |index| self.time_in(index, until).as_s() - self.time_in(index, from).as_s();
        let work = self.list.iter().enumerate().map(|(index, phase)| phase.load * time_s(index));
        work.sum::<f64>() / (until - from).as_s()
    }

    /// The phase with the highest load, if that is above `capacity`, which is a load too. Work is taken as a fluid.
    pub fn overload(&self, capacity: f64) -> Option<PhaseOverload> {
        let count = self.list.len();
        let peak = (0..count).max_by(|one, other| self.list[*one].load.total_cmp(&self.list[*other].load))?;
        let excess = |phase: &Phase| (phase.load - capacity) * phase.lasts.as_s();
        let mut backlog = excess(&self.list[peak]);
        if backlog <= 0.0 {
            return None;
        }
        // The backlog that earlier phases leave, by Lindley's recursion over one period.
        let others = || self.list.iter().cycle().skip(peak + 1).take(count - 1);
        backlog += others().fold(0.0, |left, phase| (left + excess(phase)).max(0.0));
        let mut elapsed_s = 0.0;
        let drain_s = others().find_map(|phase| {
            let drain_s =
                (backlog + excess(phase) <= 0.0).then(|| elapsed_s + backlog / (capacity - phase.load));
            (backlog, elapsed_s) = (backlog + excess(phase), elapsed_s + phase.lasts.as_s());
            drain_s
        });
        Some(PhaseOverload { phase: self.list[peak].name.clone(), drain_s })
    }

    /// The highest mean load over any time of length `span`; `None` without phases.
    pub fn load_max(&self, span: SimDuration) -> Option<f64> {
        let span_s = span.as_s().max(1e-9).min(self.period.as_s());
        let mean = |phases: &mut dyn Iterator<Item = &Phase>| {
            let (mut left_s, mut total) = (span_s, 0.0);
            while left_s > 0.0
                && let Some(phase) = phases.next()
            {
                total += phase.load * (phase.lasts.as_s().min(left_s) / span_s);
                left_s -= phase.lasts.as_s();
            }
            total
        };
        // That time begins or ends where a phase does.
        let means = (0..self.list.len()).map(|index| {
            let around = || self.list[index..].iter().chain(&self.list[..index]);
            mean(&mut around()).max(mean(&mut around().rev()))
        });
        means.reduce(f64::max)
    }

    /// For how long the phase at `index` has lasted in all, up to an instant.
    pub fn time_in(&self, index: usize, until: SimTime) -> SimDuration {
        let begins_ns: u64 = self.list[..index].iter().map(|phase| phase.lasts.as_ns()).sum();
        let (lasts_ns, period_ns) = (self.list[index].lasts.as_ns(), self.period.as_ns());
        let last_ns = (until.as_ns() % period_ns).saturating_sub(begins_ns).min(lasts_ns);
        SimDuration::from_ns(until.as_ns() / period_ns * lasts_ns + last_ns)
    }

    /// Whether the rate is always the same.
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// When the next arrival comes, which at the usual rate would be `gap_s` behind `last`: the gap is used up faster
    /// the higher the load is.
    pub fn next(&self, last: SimTime, gap_s: f64) -> SimTime {
        if self.list.is_empty() || self.room_s <= 0.0 {
            return last + SimDuration::from_s(gap_s);
        }
        let whole = (gap_s / self.room_s) as u64;
        let mut left_s = gap_s - whole as f64 * self.room_s;
        let periods_ns = whole.saturating_mul(self.period.as_ns());
        // With next to no load the next one never comes.
        if periods_ns >= (SimTime::MAX - last).as_ns() {
            return SimTime::MAX;
        }
        let mut at = last + SimDuration::from_ns(periods_ns);
        let mut into = SimDuration::from_ns(last.as_ns() % self.period.as_ns());
        for phase in self.list.iter().cycle() {
            if into >= phase.lasts {
                into = into.saturating_sub(phase.lasts);
                continue;
            }
            let rest = phase.lasts.saturating_sub(into);
            into = SimDuration::ZERO;
            let room_s = rest.as_s() * phase.load;
            if left_s < room_s {
                return at + SimDuration::from_s(left_s / phase.load);
            }
            (left_s, at) = (left_s - room_s, at + rest);
        }
        unreachable!("a gap that is shorter than a period ends in the next one")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(second: u64) -> SimTime {
        SimTime::from_ns(second * 1_000_000_000)
    }

    fn day() -> Phases {
        let phase = |seconds: u64, load| {
            let lasts = SimDuration::from_ms(seconds * 1_000);
            Phase { name: seconds.to_string(), lasts, load }
        };
        Phases::of([phase(10, 2.0), phase(5, 0.0), phase(5, 0.5)])
    }

    #[test]
    fn a_peak_is_a_mean_over_a_span() {
        let peaks =
            [1, 15, 60].map(|seconds| day().load_max(at(seconds) - SimTime::ZERO).expect("there are phases"));
        for (peak, expected) in peaks.into_iter().zip([2.0, 22.5 / 15.0, 22.5 / 20.0]) {
            assert!((peak - expected).abs() < 1e-12, "{peaks:?}");
        }
    }

    #[test]
    fn a_gap_is_used_up_by_the_load() {
        assert_eq!(day().next(at(0), 4.0), at(2));
        // Two seconds of twice the load, none of nothing, and two of half of it.
        assert_eq!(day().next(at(8), 5.0), at(17));
        assert_eq!(day().next(at(12), 1.0), at(17));
    }

    #[test]
    fn a_gap_may_last_for_days() {
        // A period has room for 22.5 s.
        assert_eq!(day().next(at(0), 3.0 * 22.5 + 4.0), at(62));
        assert_eq!(day().next(at(25), 22.5), at(45));
    }

    #[test]
    fn with_next_to_no_load_nothing_comes() {
        let phase = Phase { name: "night".to_owned(), lasts: SimDuration::from_ms(1_000), load: 1e-12 };
        assert_eq!(Phases::of([phase]).next(at(5), 1e6), SimTime::MAX);
    }

    #[test]
    fn an_instant_is_in_one_phase() {
        assert_eq!([0, 9, 10, 16, 20].map(|second| day().at(at(second))), [0, 0, 1, 2, 0].map(Some));
        assert_eq!(Phases::default().at(at(3)), None);
    }

    #[test]
    fn without_phases_nothing_changes() {
        assert_eq!(Phases::default().next(at(3), 4.0), at(7));
    }
}
