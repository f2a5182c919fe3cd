//! Varies the arrival rate over time in repeating phases.

use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};

/// A time interval with its own arrival rate.
#[derive(Clone, Debug, PartialEq)]
pub struct Phase {
    /// The phase's name.
    pub name: String,
    /// The phase's duration.
    pub duration: SimDuration,
    /// The phase's arrival rate, as a multiple of the base rate.
    pub load: f64,
}

/// A repeating sequence of phases. If it is empty, the arrival rate is constant.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Phases {
    list: Vec<Phase>,
    /// The end of each phase within the cycle.
    ends: Vec<SimDuration>,
    /// The total duration of all phases.
    period: SimDuration,
    /// The load-weighted duration of one period, in seconds. At the base rate, this much time has as many arrivals as
    /// one period.
    weighted_s: f64,
}

impl Phase {
    /// The name of a phase by its times since the start of a cycle, such as `12 h to 16 h`, or `9:30 h to 17 h`.
    pub fn name_by_hours(span: Range<SimDuration>) -> String {
        format!("{} to {}", Phase::name_of_hour(span.start), Phase::name_of_hour(span.end))
    }

    /// One of those times.
    pub fn name_of_hour(time: SimDuration) -> String {
        let seconds = (time.as_s() + 0.5) as u64;
        match (seconds / 3_600, seconds / 60 % 60, seconds % 60) {
            (hours, 0, 0) => format!("{hours} h"),
            (hours, minutes, 0) => format!("{hours}:{minutes:02} h"),
            (hours, minutes, seconds) => format!("{hours}:{minutes:02}:{seconds:02} h"),
        }
    }

    /// Whether `name` has the form of [`Phase::name_by_hours`].
    pub fn is_named_by_hours(name: &str) -> bool {
        name.starts_with(|first: char| first.is_ascii_digit())
            && name.contains(" h to ")
            && name.ends_with(" h")
    }
}

impl Phases {
    /// Creates a sequence of phases. At least one must have a positive duration and a positive load.
    pub fn of(phases: impl IntoIterator<Item = Phase>) -> Phases {
        let list: Vec<Phase> = phases.into_iter().collect();
        let mut period = SimDuration::ZERO;
        let end = |phase: &Phase| {
            period += phase.duration;
            period
        };
        let ends = list.iter().map(end).collect();
        let weighted_s = list.iter().map(|phase| phase.duration.as_s() * phase.load).sum();
        Phases { list, ends, period, weighted_s }
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = String> {
        self.list.iter().map(|phase| phase.name.clone())
    }

    /// Each phase with its start and end within the cycle, in nanoseconds.
    pub fn spans_ns(&self) -> impl Iterator<Item = (&Phase, Range<u64>)> {
        self.list.iter().scan(0_u64, |end_ns, phase| {
            let start_ns = std::mem::replace(end_ns, end_ns.saturating_add(phase.duration.as_ns()));
            Some((phase, start_ns..*end_ns))
        })
    }

    /// The longest of the phases with the highest load, with its start and end within the cycle.
    pub fn peak(&self) -> Option<(&Phase, Range<u64>)> {
        let phases = self.spans_ns().filter(|(_, span)| !span.is_empty());
        phases.max_by(|(one, _), (other, _)| {
            one.load.total_cmp(&other.load).then(one.duration.cmp(&other.duration))
        })
    }

    /// The index of the phase at `instant`, or `None` if there are no phases.
    pub fn at(&self, instant: SimTime) -> Option<usize> {
        let offset = SimDuration::from_ns(instant.as_ns().checked_rem(self.period.as_ns())?);
        Some(self.ends.partition_point(|end| *end <= offset))
    }

    /// The phase at `instant`, if there are any.
    pub fn phase_at(&self, instant: SimTime) -> Option<&Phase> {
        Some(&self.list[self.at(instant)?])
    }

    /// The time after which they repeat, if there are any.
    pub fn period(&self) -> Option<SimDuration> {
        (!self.is_empty()).then_some(self.period)
    }

    /// The mean load of a cycle.
    pub fn cycle_load(&self) -> f64 {
        self.period().map_or(1.0, |period| self.weighted_s / period.as_s())
    }

    /// The ratio of the highest load to the mean load, or `None` if there are no phases.
    pub fn peak_ratio(&self) -> Option<f64> {
        let peak = self.list.iter().map(|phase| phase.load).reduce(f64::max)?;
        Some(peak * self.period.as_s() / self.weighted_s)
    }

    /// The mean load between two instants.
    pub fn mean_load(&self, from: SimTime, until: SimTime) -> f64 {
        let time_s = |index| self.time_in(index, until).as_s() - self.time_in(index, from).as_s();
        let work = self.list.iter().enumerate().map(|(index, phase)| phase.load * time_s(index));
        work.sum::<f64>() / (until - from).as_s()
    }

    /// The highest mean load over any window of length `span`, or `None` if there are no phases.
    pub fn load_max(&self, span: SimDuration) -> Option<f64> {
        let span_s = span.as_s().max(1e-9).min(self.period.as_s());
        let mean = |phases: &mut dyn Iterator<Item = &Phase>| {
            let (mut left_s, mut total) = (span_s, 0.0);
            while left_s > 0.0
                && let Some(phase) = phases.next()
            {
                total += phase.load * (phase.duration.as_s().min(left_s) / span_s);
                left_s -= phase.duration.as_s();
            }
            total
        };
        // The maximal window starts or ends at a phase boundary.
        let means = (0..self.list.len()).map(|index| {
            let around = || self.list[index..].iter().chain(&self.list[..index]);
            mean(&mut around()).max(mean(&mut around().rev()))
        });
        means.reduce(f64::max)
    }

    /// The total time spent in the phase at `index` before `until`.
    pub fn time_in(&self, index: usize, until: SimTime) -> SimDuration {
        let begins_ns: u64 = self.list[..index].iter().map(|phase| phase.duration.as_ns()).sum();
        let (duration_ns, period_ns) = (self.list[index].duration.as_ns(), self.period.as_ns());
        let last_ns = (until.as_ns() % period_ns).saturating_sub(begins_ns).min(duration_ns);
        SimDuration::from_ns(until.as_ns() / period_ns * duration_ns + last_ns)
    }

    /// Whether there are no phases, so that the arrival rate is constant.
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// The time of the next arrival, which would come `gap_s` seconds after `last` at the base rate. A higher load
    /// shortens the gap proportionally.
    pub fn next(&self, last: SimTime, gap_s: f64) -> SimTime {
        if self.list.is_empty() || self.weighted_s <= 0.0 {
            return last + SimDuration::from_s(gap_s);
        }
        let period_count = (gap_s / self.weighted_s) as u64;
        let mut left_s = gap_s - period_count as f64 * self.weighted_s;
        let periods_ns = period_count.saturating_mul(self.period.as_ns());
        // At a load near zero, the next arrival is beyond the end of simulated time.
        if periods_ns >= (SimTime::MAX - last).as_ns() {
            return SimTime::MAX;
        }
        let mut at = last + SimDuration::from_ns(periods_ns);
        let mut offset = SimDuration::from_ns(last.as_ns() % self.period.as_ns());
        for phase in self.list.iter().cycle() {
            if offset >= phase.duration {
                offset = offset.saturating_sub(phase.duration);
                continue;
            }
            let rest = phase.duration.saturating_sub(offset);
            offset = SimDuration::ZERO;
            let weighted_s = rest.as_s() * phase.load;
            if left_s < weighted_s {
                return at + SimDuration::from_s(left_s / phase.load);
            }
            (left_s, at) = (left_s - weighted_s, at + rest);
        }
        unreachable!("a gap shorter than one period ends within the next period")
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
            let duration = SimDuration::from_ms(seconds * 1_000);
            Phase { name: seconds.to_string(), duration, load }
        };
        Phases::of([phase(10, 2.0), phase(5, 0.0), phase(5, 0.5)])
    }

    #[test]
    fn peak_load_is_the_highest_mean_over_a_window() {
        let peaks =
            [1, 15, 60].map(|seconds| day().load_max(at(seconds) - SimTime::ZERO).expect("there are phases"));
        for (peak, expected) in peaks.into_iter().zip([2.0, 22.5 / 15.0, 22.5 / 20.0]) {
            assert!((peak - expected).abs() < 1e-12, "{peaks:?}");
        }
    }

    #[test]
    fn a_higher_load_shortens_the_gap() {
        assert_eq!(day().next(at(0), 4.0), at(2));
        // The gap covers 2 s at load 2, 5 s at load 0, and 2 s at load 0.5.
        assert_eq!(day().next(at(8), 5.0), at(17));
        assert_eq!(day().next(at(12), 1.0), at(17));
    }

    #[test]
    fn a_gap_can_span_several_periods() {
        // The load-weighted duration of one period is 22.5 s.
        assert_eq!(day().next(at(0), 3.0 * 22.5 + 4.0), at(62));
        assert_eq!(day().next(at(25), 22.5), at(45));
    }

    #[test]
    fn nothing_arrives_at_a_load_near_zero() {
        let phase = Phase { name: "night".to_owned(), duration: SimDuration::from_ms(1_000), load: 1e-12 };
        assert_eq!(Phases::of([phase]).next(at(5), 1e6), SimTime::MAX);
    }

    #[test]
    fn each_instant_belongs_to_one_phase() {
        assert_eq!([0, 9, 10, 16, 20].map(|second| day().at(at(second))), [0, 0, 1, 2, 0].map(Some));
        assert_eq!(Phases::default().at(at(3)), None);
    }

    #[test]
    fn without_phases_the_gap_is_unchanged() {
        assert_eq!(Phases::default().next(at(3), 4.0), at(7));
    }
}
