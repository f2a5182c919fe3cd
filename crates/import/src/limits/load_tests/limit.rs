//! Finds a server's concurrency limit in load tests, from the requests that it has queued or rejected.

use super::{Point, Points};
use crate::read::record::{FAILURE_RATIO_MIN, LOAD_MAX, is_near};

/// A time has grown with the load if it exceeds the light load's by this factor.
const SLOWER_FACTOR: f64 = 1.25;
/// Response times that have grown by this factor show saturation, even if the clients are hardly slowed down.
const SATURATED_FACTOR: f64 = 3.0;

/// The number of requests that a server serves at once.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Limit {
    pub(crate) slot_count: u32,
    /// The mean time for which a request holds a slot.
    pub(crate) service_s: f64,
    /// The number of requests that show the limit.
    pub(crate) request_count: usize,
    /// Whether the server has rejected the excess instead of queueing it.
    pub(crate) is_by_rejections: bool,
    /// The most slots that also fit the rejections.
    pub(crate) slot_count_max: u32,
    /// Whether two loads have reached the same throughput.
    pub(crate) is_confirmed: bool,
    /// Whether the response times have grown so little that a server that merely slows down explains them too.
    pub(crate) is_weak: bool,
    /// Whether the lowest load was so near the capacity that its response times may include waiting.
    pub(crate) lacks_light_load: bool,
}

/// What the loads show.
#[derive(Default)]
pub(crate) struct Finding {
    pub(crate) limit: Option<Limit>,
    pub(crate) doubts: Vec<String>,
    pub(crate) unexplained_failure_ratio: f64,
}

pub(crate) fn find(points: &Points<'_>) -> Finding {
    let mut doubts = Vec::new();
    let limit = by_queueing(points).or_else(|| by_rejections(points, &mut doubts));
    let (light_s, heavy_s) = (points.light.load.answers.mean_s, points.heavy.load.answers.mean_s);
    if limit.is_none() && heavy_s > SLOWER_FACTOR * points.light.mean_s_max() {
        doubts.push(format!(
            "Warning: responses took {:.0} % longer at the highest load, but the server was not saturated, so its \
             capacity is unknown. Import a heavier test.",
            100.0 * (heavy_s / light_s - 1.0)
        ));
    }
    let unexplained = |point: &Point<'_>| match &limit {
        Some(limit) if !limit.is_by_rejections && is_failing_under_load(*point, points.light) => 0.0,
        Some(_) => point.load.failure_ratio() - rejected_ratio(*point, points),
        None => point.load.failure_ratio(),
    };
    // A few failures in a short stage are chance.
    let has_failures = |point: &&Point<'_>| point.test.stages.is_empty() || point.load.failed_count >= 5;
    let unexplained_failure_ratio =
        points.all.iter().filter(has_failures).map(unexplained).fold(0.0, f64::max);
    Finding { limit, doubts, unexplained_failure_ratio }
}

/// Finds the limit of a server whose response time has grown because its throughput could not.
fn by_queueing(points: &Points<'_>) -> Option<Limit> {
    let (light_s, heavy_s) = (points.light.mean_s_max(), points.heavy.load.answers.mean_s);
    let is_throttled = if points.open.is_some() {
        heavy_s > SLOWER_FACTOR * light_s && points.heavy.has_fallen_behind(light_s)
    } else {
        let (think_s, _) = points.think();
        heavy_s + think_s > SLOWER_FACTOR * (light_s + think_s)
    };
    if !is_throttled && heavy_s <= SATURATED_FACTOR * light_s {
        return None;
    }
    let best = most_productive(points);
    let capacity_hz = best.load.answers.rate_hz;
    let slots = (capacity_hz * points.light.load.answers.mean_s).round().clamp(1.0, LOAD_MAX);
    let saturated = points.all.iter().filter(|point| is_near(point.load.answers.rate_hz, capacity_hz, 0.1));
    let least = saturated.map(|point| point.load.pressure()).fold(f64::INFINITY, f64::min);
    Some(Limit {
        slot_count: slots as u32,
        // The slots are a whole number, so this time keeps the capacity at the measured throughput.
        service_s: slots / capacity_hz,
        request_count: best.load.request_count() as usize,
        is_by_rejections: false,
        slot_count_max: slots as u32,
        is_confirmed: points.heavy.load.pressure() > SLOWER_FACTOR * least,
        is_weak: heavy_s <= SATURATED_FACTOR * light_s,
        lacks_light_load: points.light.load.answers.rate_hz > 0.6 * capacity_hz,
    })
}

/// The load with the highest throughput. Among many short stages that would be a matter of chance, so each rate is
/// reduced by its standard error.
fn most_productive<'t>(points: &Points<'t>) -> Point<'t> {
    let sure_hz = |point: &Point<'_>| {
        point.load.answers.rate_hz * (1.0 - 1.0 / (point.load.answers.count as f64).sqrt())
    };
    let best = points.all.iter().max_by(|one, other| sure_hz(one).total_cmp(&sure_hz(other)));
    best.copied().unwrap_or(points.heavy)
}

/// Finds the limit of a server that has rejected requests.
///
/// The mean number of requests in service is a lower bound, which evenly spaced arrivals reach. Random arrivals are
/// also rejected while some slots are idle on average, so Erlang's loss formula gives an upper bound.
fn by_rejections(points: &Points<'_>, doubts: &mut Vec<String>) -> Option<Limit> {
    let (heavy, service_s) = (points.heavy.load, points.light.load.answers.mean_s);
    let ratio = rejected_ratio(points.heavy, points);
    if ratio < FAILURE_RATIO_MIN {
        return None;
    }
    let offered = |point: Point<'_>| (point.load.request_hz * service_s).min(LOAD_MAX);
    let is_enough = |loss: f64| loss <= ratio * 1.02;
    let slot_count_max = (losses(offered(points.heavy)).position(is_enough)? as u32).max(1);
    let in_service = most_productive(points).load.answers.rate_hz * service_s;
    // The requests in progress include those in a queue, if the server has one.
    let observed = heavy.level_at_rejection.filter(|_| heavy.answers.mean_s < SLOWER_FACTOR * service_s);
    let slot_count =
        ((0.97 * in_service).ceil().max(observed.unwrap_or(0.0)) as u32).clamp(1, slot_count_max);
    let fits = |point: &Point<'_>| {
        let loss = losses(offered(*point)).nth(slot_count as usize).unwrap_or(0.0);
        let (rejected, count) = (rejected_ratio(*point, points), point.load.request_count() as f64);
        rejected <= 2.0 * loss + 0.02 + 2.0 / count && 1.0 - rejected >= 0.8 * (1.0 - loss)
    };
    if !points.all.iter().all(fits) {
        doubts.push(format!(
            "Warning: the server rejected requests, but not as a concurrency limit would. If it has a quota, set \
             `provider.requests_per_minute`; it answered {:.0} requests per minute.",
            60.0 * heavy.answers.rate_hz
        ));
        return None;
    }
    Some(Limit {
        slot_count,
        service_s,
        request_count: heavy.request_count() as usize,
        is_by_rejections: true,
        slot_count_max: if observed.is_some() { slot_count } else { slot_count_max },
        is_confirmed: true,
        is_weak: false,
        lacks_light_load: false,
    })
}

/// Erlang's loss probabilities for 0, 1, 2, … slots.
fn losses(offered: f64) -> impl Iterator<Item = f64> {
    let next = move |loss: &mut f64, slots: u32| {
        Some(std::mem::replace(loss, offered * *loss / (f64::from(slots) + offered * *loss)))
    };
    (1..=2 * LOAD_MAX as u32).scan(1.0, next)
}

/// The fraction of the requests that the server has rejected. Without a status, a rejection is a fast failure that the
/// load has caused.
fn rejected_ratio(point: Point<'_>, points: &Points<'_>) -> f64 {
    let (load, light, heavy) = (point.load, points.light, points.heavy);
    // A light load that reaches the throughput of the heavy one is at the limit too.
    let is_at_limit =
        is_near(load.answers.rate_hz, heavy.load.answers.rate_hz, 0.2) && is_failing_under_load(heavy, light);
    let is_fast = load.failure_s < 0.5 * load.answers.mean_s;
    if is_fast && (is_at_limit || is_failing_under_load(point, light)) {
        return load.failure_ratio();
    }
    load.rejected_count as f64 / load.request_count().max(1) as f64
}

/// Whether significantly more requests have failed than at the light load.
fn is_failing_under_load(point: Point<'_>, light: Point<'_>) -> bool {
    let (ratio, light_ratio) = (point.load.failure_ratio(), light.load.failure_ratio());
    let error = (ratio * (1.0 - ratio) / light.load.request_count() as f64).sqrt();
    ratio > light_ratio + 2.0 * error && point.load.pressure() > SLOWER_FACTOR * light.load.pressure()
}
