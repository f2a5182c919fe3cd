//! Recording: a stretch of time in which a system was watched, with the work that ended in it.

use super::calls::Calls;
use super::sample::Sample;
use super::work::Work;

/// What was seen in one go.
#[derive(Clone, Debug, Default)]
pub(super) struct Recording {
    /// By their beginning.
    pub(super) works: Vec<Work>,
    /// From when until when it lasted.
    pub(super) from_ns: i64,
    pub(super) until_ns: i64,
    /// Whether it is the later part of another, and so began with work under way.
    pub(super) is_later_part: bool,
    /// How calls that name no agent were read, if there are any.
    pub(super) calls: Option<Calls>,
    /// Whether it is a log of jobs.
    pub(super) is_of_jobs: bool,
    /// Whether its jobs were put together by their runs.
    pub(super) is_of_runs: bool,
}

/// The share of the works that is shorter than what is left of the record behind the last one that counts.
const SETTLED_SHARE: f64 = 0.99;
/// The last part of a record is one of so many.
const LAST_PART: i64 = 1_000;

impl Recording {
    /// The recording in which these works are all that was done.
    pub(super) fn of(mut works: Vec<Work>) -> Recording {
        works.sort_by_key(|work| (work.start_ns, work.end_ns));
        let from_ns = works.first().map_or(0, |work| work.start_ns);
        let until_ns = works.iter().map(|work| work.end_ns).max().unwrap_or(from_ns);
        Recording { works, from_ns, until_ns, ..Recording::default() }
    }

    /// How long it lasted, in seconds.
    pub(super) fn seconds(&self) -> f64 {
        (self.until_ns - self.from_ns).max(1) as f64 / 1e9
    }

    /// The works that began early enough to be done at its end, whatever they took. Of later ones only the short ones are
    /// there. At least half of all count.
    pub(super) fn settled(&self) -> impl Iterator<Item = &Work> + Clone {
        let mut lengths_ns: Vec<i64> = self.works.iter().map(|work| work.end_ns - work.start_ns).collect();
        lengths_ns.sort_unstable();
        let longest_ns =
            lengths_ns.get((lengths_ns.len() as f64 * SETTLED_SHARE) as usize).copied().unwrap_or(0);
        let middle_ns = self.works.get(self.works.len() / 2).map_or(0, |work| work.start_ns);
        let last_ns = (self.until_ns - longest_ns).max(middle_ns);
        self.works.iter().filter(move |work| work.start_ns <= last_ns && !work.is_carried_over)
    }

    /// The recording up to an instant, and from there on: the last `share` of its works ended later.
    pub(super) fn split(self, share: f64) -> (Recording, Recording) {
        let mut ends_ns: Vec<i64> = self.works.iter().map(|work| work.end_ns).collect();
        ends_ns.sort_unstable();
        let kept_count = ((1.0 - share) * ends_ns.len() as f64).round() as usize;
        let cut_ns = ends_ns.get(kept_count.max(1) - 1).copied().unwrap_or(self.until_ns);
        let (works, later) = self.works.into_iter().partition(|work| work.end_ns <= cut_ns);
        let (until_ns, is_of_jobs) = (self.until_ns, self.is_of_jobs);
        let earlier = Recording { works, until_ns: cut_ns, ..self };
        let later = Recording {
            works: later,
            from_ns: cut_ns,
            until_ns,
            is_later_part: true,
            calls: self.calls,
            is_of_jobs,
            is_of_runs: self.is_of_runs,
        };
        (earlier, later)
    }

    /// Leaves out work that was under way at the end and may have been written as if it were done: then more ends with the
    /// record than at any other time. Returns that work.
    pub(super) fn leave_out_cut(&mut self) -> Vec<Work> {
        let lengths: Sample =
            self.works.iter().map(|work| (work.end_ns - work.start_ns) as f64 / 1e9).collect();
        // In a long record with pauses, the last part could otherwise hold a whole batch of finished work.
        let window_ns =
            ((self.until_ns - self.from_ns) / LAST_PART).min((lengths.quantile(0.5) * 1e9) as i64);
        let last_ns = self.until_ns - window_ns;
        let (count, usual_count) = (self.works.len(), self.works.len() / LAST_PART as usize);
        let cut_count = self.works.iter().filter(|work| work.end_ns >= last_ns).count();
        if cut_count <= 3 + 5 * usual_count
            || 2 * cut_count >= count
            || cut_count <= self.most_ends_within(window_ns, last_ns)
        {
            return Vec::new();
        }
        self.works.extract_if(.., |work| work.end_ns >= last_ns).collect()
    }

    /// The largest number of works that ended within `window_ns` of each other, before `until_ns`.
    fn most_ends_within(&self, window_ns: i64, until_ns: i64) -> usize {
        let mut ends_ns: Vec<i64> =
            self.works.iter().map(|work| work.end_ns).filter(|end_ns| *end_ns < until_ns).collect();
        ends_ns.sort_unstable();
        let count_from =
            |first: usize| ends_ns[first..].partition_point(|end_ns| end_ns - ends_ns[first] <= window_ns);
        (0..ends_ns.len()).map(count_from).max().unwrap_or(0)
    }
}
