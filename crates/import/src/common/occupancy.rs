//! The number of intervals that are open over time.

/// A step function: the number of open intervals after each change.
pub(crate) struct Occupancy {
    /// The instants at which the number changes, with the number from then on.
    steps: Vec<(i64, u32)>,
}

impl Occupancy {
    /// An interval is open from its start until just before its end.
    pub(crate) fn new(intervals: impl Iterator<Item = (i64, i64)>) -> Occupancy {
        let open = intervals.filter(|(from_ns, until_ns)| until_ns > from_ns);
        let (mut starts_ns, mut ends_ns): (Vec<i64>, Vec<i64>) = open.unzip();
        starts_ns.sort_unstable();
        ends_ns.sort_unstable();
        let mut steps = Vec::with_capacity(2 * ends_ns.len());
        let mut start_count = 0;
        let mut end_count = 0;
        while let Some(end_ns) = ends_ns.get(end_count) {
            let at_ns = *starts_ns.get(start_count).map_or(end_ns, |start_ns| start_ns.min(end_ns));
            start_count += starts_ns[start_count..].iter().take_while(|ns| **ns == at_ns).count();
            end_count += ends_ns[end_count..].iter().take_while(|ns| **ns == at_ns).count();
            steps.push((at_ns, (start_count - end_count) as u32));
        }
        Occupancy { steps }
    }

    /// The most intervals that are open at once.
    pub(crate) fn peak(&self) -> u32 {
        self.steps.iter().map(|(_, level)| *level).max().unwrap_or(0)
    }

    /// The number of open intervals at an instant, including those that start then.
    pub(crate) fn at(&self, at_ns: i64) -> u32 {
        let count = self.steps.partition_point(|(from_ns, _)| *from_ns <= at_ns);
        count.checked_sub(1).map_or(0, |last| self.steps[last].1)
    }

    /// The seconds during which at least `level` intervals are open. With 0, that is from the first start to the last end.
    pub(crate) fn seconds_from(&self, level: u32) -> f64 {
        let high = self.steps.windows(2).filter(|pair| pair[0].1 >= level);
        high.map(|pair| (pair[1].0 - pair[0].0) as f64 / 1e9).sum()
    }

    /// The total duration of the intervals, in seconds.
    pub(crate) fn total_s(&self) -> f64 {
        self.steps.windows(2).map(|pair| f64::from(pair[0].1) * (pair[1].0 - pair[0].0) as f64 / 1e9).sum()
    }

    /// The nanoseconds of work that an interval receives between two instants, if all open intervals share a server. `speed`
    /// gets their number.
    pub(crate) fn progress(&self, speed: impl Fn(f64) -> f64) -> impl Fn(i64, i64) -> f64 {
        let mut stretches: Vec<Stretch> = Vec::with_capacity(self.steps.len());
        for &(from_ns, level) in &self.steps {
            let done_ns = stretches.last().map_or(0.0, |last| last.work_ns(from_ns));
            stretches.push(Stretch { from_ns, done_ns, speed: speed(f64::from(level).max(1.0)) });
        }
        let until = move |at_ns: i64| {
            let count = stretches.partition_point(|stretch| stretch.from_ns <= at_ns);
            stretches[..count].last().map_or(0.0, |last| last.work_ns(at_ns))
        };
        move |from_ns, until_ns| until(until_ns) - until(from_ns)
    }
}

/// A period in which a shared server has a constant speed.
struct Stretch {
    from_ns: i64,
    /// The work before the period.
    done_ns: f64,
    speed: f64,
}

impl Stretch {
    /// The work until an instant of the period.
    fn work_ns(&self, at_ns: i64) -> f64 {
        self.done_ns + self.speed * (at_ns - self.from_ns) as f64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adjacent_intervals_do_not_overlap() {
        let occupancy = Occupancy::new([(0, 10), (10, 20), (5, 15), (15, 16), (3, 3)].into_iter());
        assert_eq!((occupancy.peak(), [-1, 0, 10, 16, 20].map(|at| occupancy.at(at))), (2, [0, 1, 2, 1, 0]));
    }

    #[test]
    fn intervals_that_share_a_server_divide_its_time() {
        let occupancy = Occupancy::new([(0, 10), (4, 14)].into_iter());
        assert_eq!(occupancy.progress(|count| 1.0 / count)(0, 10), 7.0);
    }
}
