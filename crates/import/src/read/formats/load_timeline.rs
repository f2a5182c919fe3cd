//! Collects the requests of a load test second by second, and divides the test into stages of steady load.
//!
//! Each stage counts as a separate test. A slow start is skipped as a warm-up.

use std::collections::BTreeMap;

use ceiling_numbers::{nearest_rank, upper_median};

use crate::common::{Occupancy, ascending};
use crate::read::record::{
    DURATION_S_MAX, LeftOut, Load, LoadTest, MeasuredLoad, Outcome, Pacing, Record, Request, Resolution,
    is_near,
};

/// The quantiles of the response time that are retained.
const QUANTILES: [f64; 11] = [0.0, 0.05, 0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 0.999, 1.0];
const REQUEST_COUNT_MAX: usize = 20_000_000;
/// The most seconds of one test in which something has happened.
const SECOND_COUNT_MAX: usize = 1_000_000;
/// The most single requests that a test retains.
const TIMED_COUNT_MAX: usize = 50_000;
const SECOND_NS: i64 = 1_000_000_000;
/// With coarse timestamps, the whole seconds of a test give its rate if they have this many requests.
const INNER_COUNT_MIN: f64 = 50.0;
/// They must also last this long.
const INNER_S_MIN: f64 = 5.0;
/// A stage lasts at least this many mean response times.
const STAGE_LATENCIES_MIN: f64 = 5.0;
/// The shortest stage.
const STAGE_S_MIN: f64 = 3.0;
/// The fewest requests of a stage.
const STAGE_REQUEST_COUNT_MIN: f64 = 20.0;
/// The most stages of a test.
const STAGE_COUNT_MAX: f64 = 20.0;
/// Two parts have the same load if their users or their rates differ by at most this fraction, besides chance.
const SAME_LOAD_RATIO: f64 = 0.1;
/// Chance moves a rate by up to this many standard errors.
const RATE_ERRORS_MAX: f64 = 3.0;

/// The users in one second, and the requests that have ended in it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Second {
    pub(super) users: Option<f64>,
    pub(super) answer_count: f64,
    pub(super) failed_count: f64,
    pub(super) rejected_count: f64,
    /// The total duration of the answers.
    pub(super) answers_s: f64,
    pub(super) failures_s: f64,
}

/// Consecutive seconds, and the start of the first one after them.
#[derive(Clone, Copy)]
struct Period<'t> {
    seconds: &'t [(i64, Second)],
    until_s: i64,
}

#[derive(Debug, Default)]
pub(super) struct Timeline {
    pub(super) seconds: BTreeMap<i64, Second>,
    /// Empty if the tool reports only totals.
    pub(super) requests: Vec<Request>,
    /// Whether the tool's timestamps have fractions of a second.
    pub(super) is_fine: bool,
}

impl Timeline {
    pub(super) fn add(&mut self, request: Request, record: &mut Record) {
        let seconds = request.seconds;
        if !(0.0..=DURATION_S_MAX).contains(&seconds) {
            return record.skip(LeftOut::Unreadable);
        }
        if self.requests.len() == REQUEST_COUNT_MAX {
            return record.refuse("the test has more than 20,000,000 requests", SHORTEN);
        }
        self.requests.push(request);
        let second = self.second(request.end_ns, record);
        if request.outcome == Outcome::Done {
            second.answer_count += 1.0;
            second.answers_s += seconds;
        } else {
            second.failed_count += 1.0;
            second.failures_s += seconds;
            second.rejected_count += f64::from(request.outcome == Outcome::Rejected);
        }
    }

    pub(super) fn second(&mut self, at_ns: i64, record: &mut Record) -> &mut Second {
        if self.seconds.len() >= SECOND_COUNT_MAX {
            record.refuse("the test has data for more than 1,000,000 seconds", SHORTEN);
            self.seconds.clear();
        }
        self.seconds.entry(at_ns.div_euclid(SECOND_NS)).or_default()
    }

    /// The seconds from the first start to the last end.
    pub(super) fn length_s(&self) -> f64 {
        let Some((first_s, last_s)) = self.seconds.keys().next().zip(self.seconds.keys().last()) else {
            return 1.0;
        };
        let first_ns = self.requests.iter().map(Request::start_ns).min();
        let last_ns = self.requests.iter().map(|request| request.end_ns).max();
        let length_s =
            first_ns.zip(last_ns).map_or(0.0, |(first, last)| last.saturating_sub(first) as f64 / 1e9);
        if self.is_fine { length_s.max(1e-3) } else { length_s.max((last_s - first_s + 1) as f64) }
    }

    /// Summarizes the test. Its stages follow the number of users, or the rate if the arrivals are open.
    pub(super) fn into_test(mut self, pacing: Pacing) -> LoadTest {
        self.requests.sort_unstable_by_key(|request| request.end_ns);
        let seconds: Vec<(i64, Second)> =
            self.seconds.iter().map(|(at_s, second)| (*at_s, *second)).collect();
        let Some(&(last_s, _)) = seconds.last() else { return LoadTest::default() };
        let all = Period { seconds: &seconds, until_s: last_s + 1 };
        // The test covers only a part of its first and its last second.
        let inner =
            Period { seconds: seconds.get(1..seconds.len() - 1).unwrap_or_default(), until_s: last_s };
        let total = all.total();
        let length_s = match inner.total().count() {
            count if !self.is_fine && count >= INNER_COUNT_MIN && inner.length_s() >= INNER_S_MIN => {
                inner.length_s() * total.count() / count
            }
            _ => self.length_s(),
        };
        let stages = Some(inner.stages(!matches!(pacing, Pacing::Open(_)))).filter(|stages| stages.len() > 1);
        let stages = stages.unwrap_or_default();
        let mean_users = all.mean_users().filter(|_| total.count() > 0.0);
        let users = if stages.is_empty() { all.median_users() } else { all.users().reduce(f64::max) };
        LoadTest {
            resolution: if self.requests.is_empty() { Resolution::Seconds } else { Resolution::Requests },
            pacing,
            derived_think_s: mean_users.map(|users| (users * length_s - total.total_s()) / total.count()),
            whole: self.load(all, length_s).with_users(users),
            stages: stages.iter().map(|stage| self.load(*stage, stage.length_s())).collect(),
            requests: if self.is_fine { self.into_timed() } else { Vec::new() },
            ..LoadTest::default()
        }
    }

    fn into_timed(mut self) -> Vec<Request> {
        self.requests.sort_by_key(Request::start_ns);
        let middle = self.requests.iter().skip(self.requests.len().saturating_sub(TIMED_COUNT_MAX) / 2);
        middle.take(TIMED_COUNT_MAX).copied().collect()
    }

    fn load(&self, period: Period<'_>, length_s: f64) -> Load {
        let total = period.total();
        let index = |at_s: i64| self.requests.partition_point(|one| one.end_ns.div_euclid(SECOND_NS) < at_s);
        let requests = &self.requests[index(period.seconds[0].0)..index(period.until_s)];
        let answered = requests.iter().filter(|request| request.outcome == Outcome::Done);
        let answers = MeasuredLoad {
            rate_hz: total.answer_count / length_s,
            quantiles_s: quantiles(answered.map(|request| request.seconds).collect()),
            mean_s: total.answers_s / total.answer_count.max(1.0),
            count: total.answer_count as u64,
            ..MeasuredLoad::default()
        };
        let load = Load {
            answers,
            request_hz: total.count() / length_s,
            failed_count: total.failed_count as u64,
            rejected_count: total.rejected_count as u64,
            failure_s: total.failures_s / total.failed_count.max(1.0),
            level_at_rejection: if self.is_fine { level_at_rejection(requests) } else { None },
        };
        load.with_users(period.median_users())
    }
}

const SHORTEN: &str = "import the summary of the test, or a part of the file";

pub(super) fn quantiles(seconds: Vec<f64>) -> Vec<(f64, f64)> {
    let seconds = ascending(seconds);
    QUANTILES.into_iter().filter_map(|ratio| Some((ratio, nearest_rank(&seconds, ratio)?))).collect()
}

/// The median number of successful requests in progress when a rejected one started. `requests` are sorted by their end.
fn level_at_rejection(requests: &[Request]) -> Option<f64> {
    let with = |outcome: Outcome| requests.iter().filter(move |request| request.outcome == outcome);
    if requests.iter().all(|request| request.outcome != Outcome::Rejected) {
        return None;
    }
    let occupancy = Occupancy::new(with(Outcome::Done).map(|request| (request.start_ns(), request.end_ns)));
    let levels = with(Outcome::Rejected).map(|request| occupancy.at(request.start_ns()).into());
    upper_median(&ascending(levels.collect()))
}

impl Second {
    fn count(&self) -> f64 {
        self.answer_count + self.failed_count
    }

    fn total_s(&self) -> f64 {
        self.answers_s + self.failures_s
    }

    fn plus(self, other: &Second) -> Second {
        Second {
            users: None,
            answer_count: self.answer_count + other.answer_count,
            failed_count: self.failed_count + other.failed_count,
            rejected_count: self.rejected_count + other.rejected_count,
            answers_s: self.answers_s + other.answers_s,
            failures_s: self.failures_s + other.failures_s,
        }
    }
}

impl<'t> Period<'t> {
    fn total(self) -> Second {
        self.seconds.iter().fold(Second::default(), |total, (_, second)| total.plus(second))
    }

    fn length_s(self) -> f64 {
        self.seconds.first().map_or(0.0, |(from_s, _)| (self.until_s - from_s) as f64)
    }

    fn users(self) -> impl Iterator<Item = f64> {
        self.seconds.iter().filter_map(|(_, second)| second.users)
    }

    fn median_users(self) -> Option<f64> {
        upper_median(&ascending(self.users().filter(|users| *users > 0.0).collect()))
    }

    fn mean_users(self) -> Option<f64> {
        self.median_users().map(|_| self.users().sum::<f64>() / self.users().count() as f64)
    }

    fn part(self, from: usize, until: usize) -> Period<'t> {
        let until_s = self.seconds.get(until).map_or(self.until_s, |(at_s, _)| *at_s);
        Period { seconds: &self.seconds[from..until], until_s }
    }

    /// Cuts the period into parts that are long enough to measure, and joins neighbors with the same load.
    fn stages(self, follows_users: bool) -> Vec<Period<'t>> {
        let mut cuts = vec![0];
        let mut total = Second::default();
        for (index, (_, second)) in self.seconds.iter().enumerate() {
            total = total.plus(second);
            // In a shorter part, only the fast requests would end.
            let of_requests_s = STAGE_LATENCIES_MIN * total.total_s() / total.count().max(1.0);
            let least_s = of_requests_s.max(self.length_s() / STAGE_COUNT_MAX).max(STAGE_S_MIN);
            if total.count() >= STAGE_REQUEST_COUNT_MIN
                && self.part(cuts[cuts.len() - 1], index + 1).length_s() >= least_s
            {
                cuts.push(index + 1);
                total = Second::default();
            }
        }
        let is_same = |one: Period<'_>, other: Period<'_>| match (one.mean_users(), other.mean_users()) {
            (Some(one), Some(other)) if follows_users => is_near(one, other, SAME_LOAD_RATIO),
            _ => {
                let count = one.total().count();
                let others = other.total().count();
                let noise_ratio = RATE_ERRORS_MAX / count.min(others).sqrt();
                is_near(count / one.length_s(), others / other.length_s(), SAME_LOAD_RATIO + noise_ratio)
            }
        };
        let mut stages: Vec<(usize, usize)> = Vec::new();
        for pair in cuts.windows(2) {
            match stages.last_mut() {
                Some(last) if is_same(self.part(last.0, last.1), self.part(pair[0], pair[1])) => {
                    last.1 = pair[1];
                }
                _ => stages.push((pair[0], pair[1])),
            }
        }
        stages.into_iter().map(|(from, until)| self.part(from, until)).collect()
    }
}
