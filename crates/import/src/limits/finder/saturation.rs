//! Finds a server's concurrency limit in the summaries of load tests, from the requests that it has queued or rejected.
//!
//! | evidence | `provider.concurrency` |
//! | --- | --- |
//! | the response time grows until it slows the clients by a fifth, or triples | the highest throughput × the lowest response time; only assumed if the server may not have been saturated |
//! | 1 % of the requests are rejected (status 429, 503 or 529, or fast failures) | the number in service; the lowest, if several fit |
//! | single requests last longer as a queue predicts | the slots of that queue |

use crate::common::ImportCaveat;
use crate::limits::{Evidence, Limit, Limits, Subject, Supply, thresholds};
use crate::read::record::{FAILURE_RATIO_MIN, LOAD_MAX, is_near};
use crate::requests::Label;
use crate::requests::load_tests::{Point, Points};

/// The fewest failures in a stage that count.
const STAGE_FAILURE_COUNT_MIN: u64 = 5;
/// Above this fraction of the capacity, requests may have waited even at the lowest load.
const LIGHT_RATIO_MAX: f64 = 0.6;
/// A number of slots explains the rejections if Erlang's loss is at most this many times their fraction.
const LOSS_TOLERANCE_FACTOR: f64 = 1.02;
/// The requests in service are reduced by this factor before they are rounded up, because their mean is inexact.
const IN_SERVICE_FACTOR: f64 = 0.97;
/// A load fits a number of slots if at most this many times Erlang's loss is rejected, plus the two slacks.
const REJECTED_FACTOR_MAX: f64 = 2.0;
/// The slack as a fraction of the requests.
const REJECTED_SLACK_RATIO: f64 = 0.02;
/// The slack as a number of requests, for short tests.
const REJECTED_SLACK_COUNT: f64 = 2.0;
/// The load must also get this fraction of the answers that the slots allow.
const ANSWERED_RATIO_MIN: f64 = 0.8;
/// A load is at the limit if its throughput is within this fraction of that of the heaviest.
const AT_LIMIT_RATIO: f64 = 0.2;
/// The load causes failures if their fraction exceeds that of the light load by this many standard errors.
const FAILURE_ERRORS_MIN: f64 = 2.0;

/// What the loads show. With a limit, also the mean seconds for which a request holds a slot.
pub(crate) fn find(points: &Points<'_>) -> (Limits, Option<f64>) {
    let mut caveats = Vec::new();
    let (limit, service_s) = by_queueing(points).or_else(|| by_rejections(points, &mut caveats)).unzip();
    let light_s = points.light.load.answers.mean_s;
    let heavy_s = points.heavy.load.answers.mean_s;
    if limit.is_none() && heavy_s > thresholds::SLOWER_FACTOR * points.light.mean_s_max() {
        let what = format!(
            "responses took {:.0} % longer at the highest load, but the server was not saturated, so its capacity is unknown",
            100.0 * (heavy_s / light_s - 1.0)
        );
        caveats.push(ImportCaveat::warning(what, "import a heavier test").overestimating());
    }
    let is_queue = limit.as_ref().is_some_and(|limit| limit.evidence != Evidence::Rejections);
    let unexplained = |point: &Point<'_>| match limit {
        _ if is_queue && is_failing_under_load(*point, points.light) => 0.0,
        Some(_) => point.load.failure_ratio() - rejected_ratio(*point, points),
        None => point.load.failure_ratio(),
    };
    // A few failures in a short stage are chance.
    let has_failures = |point: &&Point<'_>| {
        point.test.stages.is_empty() || point.load.failed_count >= STAGE_FAILURE_COUNT_MIN
    };
    let ratio = points.all.iter().filter(has_failures).map(unexplained).fold(0.0, f64::max);
    let list = Vec::from_iter(limit);
    (Limits { list, caveats, unexplained_failure_ratio: Some(ratio), ..Limits::default() }, service_s)
}

/// The limit of the only model of a load test.
fn of_server(slots: u32, count: u64, evidence: Evidence) -> Limit {
    let subject = Subject::Models { labels: vec![Label(1)], are_all: true };
    Limit::new(subject, Supply::Slots(slots), evidence, count as usize)
}

/// Finds the limit of a server whose response time has grown because its throughput could not.
fn by_queueing(points: &Points<'_>) -> Option<(Limit, f64)> {
    let light_s = points.light.mean_s_max();
    let heavy_s = points.heavy.load.answers.mean_s;
    let is_throttled = if points.open.is_some() {
        heavy_s > thresholds::SLOWER_FACTOR * light_s && points.heavy.has_fallen_behind(light_s)
    } else {
        let (think_s, _) = points.think();
        heavy_s + think_s > thresholds::SLOWER_FACTOR * (light_s + think_s)
    };
    if !is_throttled && heavy_s <= thresholds::SATURATED_FACTOR * light_s {
        return None;
    }
    let best = points.most_productive();
    let capacity_hz = best.load.answers.rate_hz;
    let slots = (capacity_hz * points.light.load.answers.mean_s).round().clamp(1.0, LOAD_MAX);
    let is_flat =
        |point: &&Point<'_>| is_near(point.load.answers.rate_hz, capacity_hz, thresholds::FLAT_RATIO_MAX);
    let least =
        points.all.iter().filter(is_flat).map(|point| point.load.pressure()).fold(f64::INFINITY, f64::min);
    let is_confirmed = points.heavy.load.pressure() > thresholds::SLOWER_FACTOR * least;
    let may_batch = points.heavy.test.generation.is_some();
    let least_factor = if may_batch { thresholds::SATURATED_FACTOR } else { thresholds::QUEUEING_FACTOR };
    let is_seen = is_confirmed || heavy_s > least_factor * light_s;
    let evidence = if is_seen { Evidence::Throughput } else { Evidence::Assumed };
    let mut limit = of_server(slots as u32, best.load.request_count(), evidence);
    if points.light.load.answers.rate_hz > LIGHT_RATIO_MAX * capacity_hz {
        let what = "no request waited at the lowest load; otherwise the server has fewer and faster slots";
        limit.remark(what, "import a test with a single user too");
    }
    if !is_confirmed {
        let what = "the highest measured throughput is the capacity, but the server may not have been saturated; one \
                    that batches requests may reach more";
        let remedy = "import a heavier test too, and see whether the throughput rises";
        limit.remarks.push(ImportCaveat { underestimates: !is_seen, ..ImportCaveat::warning(what, remedy) });
    }
    // The slots are a whole number, so this time keeps the capacity at the measured throughput.
    Some((limit, slots / capacity_hz))
}

/// Finds the limit of a server that has rejected requests.
///
/// The mean number of requests in service is a lower bound, which evenly spaced arrivals reach. Random arrivals are
/// also rejected while some slots are idle on average, so Erlang's loss formula gives an upper bound.
fn by_rejections(points: &Points<'_>, caveats: &mut Vec<ImportCaveat>) -> Option<(Limit, f64)> {
    let heavy = points.heavy.load;
    let service_s = points.light.load.answers.mean_s;
    let ratio = rejected_ratio(points.heavy, points);
    if ratio < FAILURE_RATIO_MIN {
        return None;
    }
    let offered = |point: Point<'_>| (point.load.request_hz * service_s).min(LOAD_MAX);
    let is_enough = |loss: f64| loss <= ratio * LOSS_TOLERANCE_FACTOR;
    let slot_count_max = (losses(offered(points.heavy)).position(is_enough)? as u32).max(1);
    let in_service = points.most_productive().load.answers.rate_hz * service_s;
    // The requests in progress include those in a queue, if the server has one.
    let has_no_queue = heavy.answers.mean_s < thresholds::SLOWER_FACTOR * service_s;
    let observed = heavy.level_at_rejection.filter(|_| has_no_queue);
    let slot_count = ((IN_SERVICE_FACTOR * in_service).ceil().max(observed.unwrap_or(0.0)) as u32)
        .clamp(1, slot_count_max);
    let fits = |point: &Point<'_>| {
        let loss = losses(offered(*point)).nth(slot_count as usize).unwrap_or(0.0);
        let rejected = rejected_ratio(*point, points);
        let count = point.load.request_count() as f64;
        let rejected_max = REJECTED_FACTOR_MAX * loss + REJECTED_SLACK_RATIO + REJECTED_SLACK_COUNT / count;
        rejected <= rejected_max && 1.0 - rejected >= ANSWERED_RATIO_MIN * (1.0 - loss)
    };
    if !points.all.iter().all(fits) {
        let remedy = format!(
            "if it has a quota, set `provider.requests_per_minute`; it answered {:.0} requests per minute",
            60.0 * heavy.answers.rate_hz
        );
        let what = "the server rejected requests, but not as a concurrency limit would";
        caveats.push(ImportCaveat::warning(what, remedy).overestimating());
        return None;
    }
    let mut limit = of_server(slot_count, heavy.request_count(), Evidence::Rejections);
    if observed.is_none() && slot_count_max > slot_count {
        let what = format!(
            "the server has {slot_count} slots; the rejections fit {slot_count} to {slot_count_max} slots"
        );
        limit.remark(what, "import a test with more rejections, or look up the server's limit");
    }
    let what =
        "a concurrency limit caused the rejections, and not a quota; in the scenario, the excess waits";
    limit.remark(what, "look up the server's limits");
    Some((limit, service_s))
}

/// Erlang's loss probabilities for 0, 1, 2, … slots.
fn losses(offered: f64) -> impl Iterator<Item = f64> {
    let next = move |loss: &mut f64, slots: u32| {
        let current = *loss;
        *loss = offered * current / (f64::from(slots) + offered * current);
        Some(current)
    };
    (1..=2 * LOAD_MAX as u32).scan(1.0, next)
}

/// The fraction of the requests that the server has rejected. Without a status, a rejection is a fast failure that the
/// load has caused.
fn rejected_ratio(point: Point<'_>, points: &Points<'_>) -> f64 {
    let load = point.load;
    let light = points.light;
    let heavy = points.heavy;
    // A light load that reaches the throughput of the heavy one is at the limit too.
    let is_at_limit = is_near(load.answers.rate_hz, heavy.load.answers.rate_hz, AT_LIMIT_RATIO)
        && is_failing_under_load(heavy, light);
    let is_fast = load.failure_s < thresholds::TEST_QUICK_RATIO * load.answers.mean_s;
    if is_fast && (is_at_limit || is_failing_under_load(point, light)) {
        return load.failure_ratio();
    }
    load.rejected_count as f64 / load.request_count().max(1) as f64
}

/// Whether significantly more requests have failed than at the light load.
fn is_failing_under_load(point: Point<'_>, light: Point<'_>) -> bool {
    let ratio = point.load.failure_ratio();
    let light_ratio = light.load.failure_ratio();
    let error = (ratio * (1.0 - ratio) / light.load.request_count() as f64).sqrt();
    ratio > light_ratio + FAILURE_ERRORS_MIN * error
        && point.load.pressure() > thresholds::SLOWER_FACTOR * light.load.pressure()
}
