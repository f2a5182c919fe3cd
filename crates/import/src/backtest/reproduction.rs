//! The first check of a forecast: the scenario must reproduce the busiest period of its own recording, and its load tests.
//!
//! The p95 latency must match within 15 %, in addition to chance. Up to 12 load tests and the latest probe are checked. If
//! the check fails, a plan gives no numbers.

use ceiling_scenario::EvidenceCheck;

use super::forecast::{ABANDONED, REJECTED};
use super::load::HoldoutLoad;
use super::metrics::HoldoutMetrics;
use super::{Backtest, BacktestRun, Comparison};
use crate::common::{ImportCaveat, duration, highest, rate};
use crate::error::ImportError;
use crate::limits::{Evidence, Limit, Supply, thresholds};
use crate::read::record::FAILURE_RATIO_MIN;
use crate::requests::load::Profile;
use crate::requests::{HOLDOUT_WORKFLOWS_MIN, Recording, Workflow};

const RUN_COUNT: usize = 8;
/// The most spans of the period.
const SPAN_COUNT_MAX: usize = 12_000;
/// The most loads of tests that are replayed, and the most requests and users of each.
const LOAD_COUNT_MAX: usize = 12;
const REQUEST_COUNT_MAX: f64 = 2_000.0;
const USER_COUNT_MAX: u32 = 20_000;
/// An open test saturates a limit from this fraction of the highest throughput upward.
const SATURATED_RATIO: f64 = 0.85;

impl BacktestRun<'_> {
    /// Returns a caveat if the replay differs from the recording in the p95 latency or the rejections.
    pub(crate) fn reproduction(&self) -> Result<Option<ImportCaveat>, ImportError> {
        let system = &self.system;
        let peak_index = self.system.origin.peak_index;
        // An overload has no steady state, and a limit that the recording contradicts belongs to another system.
        let is_comparable = self.workload.tests.is_empty()
            && system.batches().is_none()
            && !self.deck.strains[peak_index].is_overloaded
            && system.limits.list.iter().all(|limit| limit.conflict.is_none());
        if !is_comparable {
            return Ok(None);
        }
        let Some((earlier, period)) = self.busiest_period() else { return Ok(None) };
        let load = HoldoutLoad::given(system, Some(&earlier), &period);
        let Some(mut measured) = HoldoutMetrics::measure(system, self.workload, &period, load) else {
            return Ok(None);
        };
        let requests = &self.workload.requests;
        if system.limits.list.iter().any(|limit| limit.evidence == Evidence::Rejections) {
            let count = period.nodes(requests).filter(|node| requests.is_rejection(*node)).count();
            measured.rejections_per_request = Some(count as f64 / period.workflows.len() as f64);
        }
        let deck = self.deck.of_period(&period).sampled(requests, SPAN_COUNT_MAX);
        let Some(Backtest { comparisons, .. }) =
            self.forecast(&measured, &self.table_of(&deck), RUN_COUNT)?
        else {
            return Ok(Some(unchecked()));
        };
        let is_overloaded = comparisons.is_empty() && !system.limits.is_empty();
        let overload =
            is_overloaded.then(|| ("the replay cannot keep up with the recorded load".to_owned(), true));
        let Some((what, is_too_slow)) = comparisons.iter().find_map(difference).or(overload) else {
            return Ok(None);
        };
        // A replay that is several times too slow has too little of its tightest limit, which then cannot give a "no".
        let factor_max = thresholds::REPRODUCED_FAILURE_FACTOR_MAX;
        let mut p95 = comparisons.iter().filter(|one| one.what == "latency, p95");
        let is_far_off = is_too_slow && p95.all(|one| one.forecast > factor_max * one.measured);
        let demand = |limit: &&Limit| limit.demands.iter().sum::<f32>().to_bits();
        let tightest = system.limits.list.iter().max_by_key(demand).filter(|_| is_far_off);
        let about = tightest.map(|limit| limit.name(&system.replay.names));
        let remedy = if is_too_slow {
            "check the limits in the scenario"
        } else if system.origin.reached.probe_clients.is_some() {
            "find what the requests wait for, and state its size with `--pool` or `--workers`"
        } else {
            "run `ceiling probe` to find what the requests wait for"
        };
        let caveat = ImportCaveat::warning(what, remedy).failing(EvidenceCheck::Reproduces);
        Ok(Some(ImportCaveat { overestimates: !is_too_slow, underestimates: is_too_slow, about, ..caveat }))
    }

    /// Returns a caveat if the replay differs from a load test in the latency, from which the throughput of its users follows.
    pub(crate) fn reproduction_of_tests(&self) -> Result<Option<ImportCaveat>, ImportError> {
        let (system, tests) = (&self.system, &self.workload.tests);
        // A server's fit states its own errors, and a given concurrency may describe another system.
        let is_comparable =
            system.limits.servers.is_empty()
                && system.limits.list.iter().all(|limit| {
                    limit.evidence != Evidence::Given || !matches!(limit.supply, Supply::Slots(_))
                })
                && tests.iter().all(|test| !test.is_burst);
        let mut loads = self.comparable_loads(if is_comparable { tests } else { &[] });
        loads.retain(|load| load.failure_ratio() < FAILURE_RATIO_MIN && load.user_count() <= USER_COUNT_MAX);
        loads.retain(|load| system.is_open() || load.answers.is_concurrency_told);
        // At a rate that saturates a limit, the latency depends on the length of the test.
        let saturated_hz =
            SATURATED_RATIO * loads.iter().map(|load| load.answers.rate_hz).fold(0.0, f64::max);
        loads.retain(|load| {
            !system.is_open() || system.limits.is_empty() || load.answers.rate_hz < saturated_hz
        });
        loads.sort_by(|one, other| one.pressure().total_cmp(&other.pressure()));
        let stride = loads.len().div_ceil(LOAD_COUNT_MAX).max(1);
        let mut reproduced_hz = None;
        for load in loads.iter().rev().step_by(stride).rev().filter(|_| loads.len() > 1) {
            let mut measured = self.metrics_of(load);
            measured.length_s = measured.length_s.min(REQUEST_COUNT_MAX / measured.throughput_hz);
            let Some(Backtest { comparisons, .. }) =
                self.forecast(&measured, &self.scenario.table, RUN_COUNT)?
            else {
                return Ok(Some(unchecked()));
            };
            // Without a limit, every request takes as long as under the highest load.
            let matters = |(_, is_too_slow): &(String, bool)| !is_too_slow || !system.limits.is_empty();
            if let Some((what, is_too_slow)) = comparisons.iter().find_map(difference_of_test).filter(matters)
            {
                // A latency is convex in the rate, so the error between two tests is at most linear.
                let errors = comparisons.iter().filter(|one| difference_of_test(one).is_some());
                let error = errors.map(|one| one.error().abs()).fold(0.0, f64::max);
                let ratio = thresholds::REPRODUCED_ERROR_MAX / error;
                let passing_hz =
                    reproduced_hz.map(|from_hz: f64| from_hz + ratio * (load.request_hz - from_hz));
                let test = match system.is_open() {
                    true => rate(ceiling_numbers::rounded(load.request_hz, 3)),
                    false => ceiling_numbers::counted(load.user_count(), "user"),
                };
                let what = format!("in the load test with {test}, the replay {what}");
                let caveat = ImportCaveat::warning(what, "test the load that you need")
                    .failing(EvidenceCheck::Reproduces);
                return Ok(Some(ImportCaveat {
                    overestimates: !is_too_slow,
                    underestimates: is_too_slow,
                    passing_hz: passing_hz.filter(|_| !is_too_slow),
                    ..caveat
                }));
            }
            reproduced_hz = system.is_open().then_some(load.request_hz);
        }
        Ok(None)
    }

    /// The phase of the recording with the most requests in progress, and the part before it.
    fn busiest_period(&self) -> Option<(Recording, Recording)> {
        let system = &self.system;
        let peak = &self.workload.recordings[self.system.origin.peak_index];
        let cycle = system.profile.clone().or_else(|| Profile::along(peak))?;
        let phase =
            |one: &Workflow| system.phases.partition_point(|at| at.offset_s <= cycle.offset_s(one.start_ns));
        let concurrency = |all: &&[Workflow]| {
            let total_ns: f64 = all.iter().map(|one| one.latency_ns() as f64).sum();
            total_ns / (all[all.len() - 1].start_ns - all[0].start_ns + 1) as f64
        };
        let periods = peak.workflows.chunk_by(|one, next| phase(one) == phase(next));
        let all = highest(periods.filter(|all| all.len() >= HOLDOUT_WORKFLOWS_MIN), concurrency)?;
        let count = (SPAN_COUNT_MAX * peak.workflows.len() / peak.span_count())
            .clamp(HOLDOUT_WORKFLOWS_MIN, all.len());
        let own = &all[(all.len() - count) / 2..][..count];
        let from_ns = own[0].start_ns;
        let first = peak.workflows.partition_point(|one| one.start_ns < from_ns);
        let weight = peak.weight;
        let user_count = peak.user_count;
        let part = |all: &[Workflow]| Recording { weight, user_count, ..Recording::new(all.to_vec()) };
        let earlier =
            Recording { until_ns: from_ns, ..part(&peak.workflows[first.saturating_sub(count)..first]) };
        Some((earlier, Recording { is_later_part: first > 0, ..part(own) }))
    }
}

fn unchecked() -> ImportCaveat {
    let what = "the replay is not checked against the recording, because its runs would exceed the budget of an import";
    ImportCaveat::warning(what, "import a period with a lower load too").overestimating()
}

/// Like [`difference`], for the mean latency and the p95 latency of a load test.
fn difference_of_test(one: &Comparison) -> Option<(String, bool)> {
    let is_off = !one.is_covered() && one.error().abs() > thresholds::REPRODUCED_ERROR_MAX;
    let is_too_slow = one.forecast > one.measured;
    // A real queue may serve more evenly than the scenario's, which shortens its tail.
    let statistic = match one.what {
        "latency, mean" => "mean",
        "latency, p95" if !is_too_slow => "p95",
        _ => return None,
    };
    let [replayed, tested] =
        [one.forecast, one.measured].map(|time_s| duration(ceiling_numbers::rounded(time_s, 3)));
    is_off.then(|| (format!("has a {statistic} latency of {replayed} instead of {tested}"), is_too_slow))
}

/// How a metric differs by more than chance and its tolerance, and whether the replay is the worse one.
fn difference(one: &Comparison) -> Option<(String, bool)> {
    let &Comparison { measured, forecast, .. } = one;
    let error_max = thresholds::REPRODUCED_ERROR_MAX;
    let least = thresholds::REPRODUCED_FAILURE_FACTOR_MAX * measured.min(forecast);
    let fails_differently =
        |scale: f64| measured.max(forecast) > least.max(scale * thresholds::REPRODUCED_FAILURE_RATIO_MIN);
    let what = match one.what {
        _ if one.is_covered() => return None,
        "latency, p95" if one.error().abs() > error_max => {
            let text = |seconds: f64| duration(ceiling_numbers::rounded(seconds, 3));
            let replayed = text(forecast);
            let recorded = text(measured);
            format!("has a p95 latency of {replayed} instead of {recorded}")
        }
        ABANDONED if fails_differently(100.0) => {
            format!("abandons {forecast:.0} % of the requests instead of {measured:.0} %")
        }
        REJECTED if fails_differently(1.0) => {
            format!("has {forecast:.2} rejected calls per request instead of {measured:.2}")
        }
        _ => return None,
    };
    Some((format!("in the busiest period of the recording, the replay {what}"), forecast > measured))
}
