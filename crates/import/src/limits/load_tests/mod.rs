//! Orders the loads of load tests, in which `limit` finds the limit of the server.

pub(crate) mod limit;

pub(crate) use self::limit::Limit;
use crate::common::Sample;
use crate::read::record::{DURATION_S_MAX, DURATION_S_MIN, KEPT_RATIO, Load, LoadTest, Pacing, interpolated};

/// The number of values that are interpolated between the quantiles to measure their spread.
const VALUE_COUNT: usize = 400;

/// A load, and the test that it belongs to.
#[derive(Clone, Copy)]
pub(crate) struct Point<'t> {
    pub(crate) test: &'t LoadTest,
    pub(crate) load: &'t Load,
}

/// The loads that have answers, in ascending order, and how their requests arrive.
pub(crate) struct Points<'t> {
    pub(crate) all: Vec<Point<'t>>,
    pub(crate) light: Point<'t>,
    pub(crate) heavy: Point<'t>,
    /// The evidence for open arrivals. `None` stands for a closed loop.
    pub(crate) open: Option<&'static str>,
}

impl<'t> Points<'t> {
    pub(crate) fn new(tests: &'t [LoadTest]) -> Option<Self> {
        let points = tests.iter().flat_map(|test| test.loads().iter().map(move |load| Point { test, load }));
        let mut all: Vec<Point<'t>> = points.filter(|point| point.load.answers.count > 0).collect();
        all.sort_by(|one, other| one.load.pressure().total_cmp(&other.load.pressure()));
        let (light, heavy) = (*all.first()?, *all.last()?);
        // The heaviest test that shows its pacing decides.
        let open = match all.iter().rev().map(|point| point.test.pacing).find(|one| *one != Pacing::Unclear) {
            Some(Pacing::Open(evidence)) => Some(evidence),
            _ => None,
        };
        Some(Points { all, light, heavy, open })
    }

    /// The think time of a closed loop, and its source.
    pub(crate) fn think(&self) -> (f64, &'static str) {
        let heavy = self.heavy.load;
        let by_little = |load: &Load, mean_s: f64| f64::from(load.user_count()) / load.request_hz - mean_s;
        let (think_s, how) = match self.heavy.test.timed_think_s {
            _ if !heavy.answers.is_concurrency_told => {
                (by_little(heavy, heavy.answers.mean_s), "*assumed*: the test does not report its user count")
            }
            Some(think_s) => (think_s, "time from a response to the same user's next request"),
            None => {
                // The difference is most precise where the response time is shortest.
                let has_users = |point: &&Point<'_>| {
                    point.load.answers.is_concurrency_told && !matches!(point.test.pacing, Pacing::Open(_))
                };
                let Point { test, load } = self.all.iter().find(has_users).unwrap_or(&self.heavy);
                let think_s = test.derived_think_s.unwrap_or_else(|| by_little(load, load.mean_s()));
                (think_s, "users ÷ throughput − response time (Little's law)")
            }
        };
        (if think_s > 0.0 { think_s.min(DURATION_S_MAX) } else { 0.0 }, how)
    }
}

impl Point<'_> {
    /// Returns `count` values with the shape of the response times, and the mean `mean_s`.
    pub(crate) fn sample(self, count: usize, mean_s: f64) -> Sample {
        let own = &self.load.answers.quantiles_s;
        let values =
            interpolated(if own.is_empty() { &self.test.whole.answers.quantiles_s } else { own }, count);
        let scale = mean_s * count as f64 / values.iter().sum::<f64>();
        let values = if scale.is_finite() && scale > 0.0 {
            values.iter().map(|seconds| seconds * scale).collect()
        } else {
            vec![mean_s; count]
        };
        values.into_iter().map(|seconds| seconds.clamp(DURATION_S_MIN, DURATION_S_MAX)).collect()
    }

    /// The upper end of the 95 % confidence interval of the mean response time.
    pub(crate) fn mean_s_max(self) -> f64 {
        let answers = &self.load.answers;
        let cv = self.sample(VALUE_COUNT, answers.mean_s).cv();
        answers.mean_s * (1.0 + 2.0 * cv / (answers.count as f64).sqrt())
    }

    /// Whether the requests ended more slowly than they were due. A test also lasts until its last response, which
    /// takes `response_s`.
    pub(crate) fn has_fallen_behind(self, response_s: f64) -> bool {
        let count = self.load.request_count() as f64;
        let length_s = count / self.load.request_hz;
        count < KEPT_RATIO * self.test.offered_hz * (length_s - response_s).max(0.5 * length_s)
    }
}
