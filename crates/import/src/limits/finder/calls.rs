//! The calls of a group of spans, and how likely their durations are under a FIFO server.
//!
//! With c slots in FIFO order, the service of a call begins when fewer than c earlier calls remain. Each c therefore
//! gives a service time for every call. The right c is the one whose service times are most likely under a lognormal
//! distribution around their [`TokenFit`] and a moving level. The slots are shared, or each process has its own.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use super::Finding;
use crate::common::{Occupancy, Sample, grouped, highest};
use crate::limits::token_fit::{Terms, TokenFit, terms};
use crate::limits::{Supply, thresholds};
use crate::requests::{Label, Outcome, Requests};

/// The most consecutive calls that are tested. More add little information.
const CALL_COUNT_MAX: usize = 12_000;
/// The search ends after this many slot counts in a row that are no better.
const WORSE_COUNT_MAX: u32 = 6;
/// The fraction of the service times that may be anywhere.
const OUTLIER_RATIO: f64 = 0.005;
/// The weight of the latest call in the moving level of the service times.
const LEVEL_WEIGHT: f64 = 0.2;
/// The least standard deviation of the logarithm of a service time.
const SIGMA_MIN: f64 = 0.01;
/// The factors by which calls may take longer at the highest concurrency than alone.
const SLOWDOWN_FACTORS: [f64; 10] = [1.15, 1.3, 1.5, 1.8, 2.2, 2.8, 3.6, 5.0, 7.0, 10.0];
/// At the start of a part of the calls, this many times the peak concurrency are not scored.
const UNSCORED_PEAK_FACTOR: usize = 4;
/// The best of the `SLOWDOWN_FACTORS` is refined by this many steps in each direction.
const REFINEMENT_STEP_COUNT: i32 = 6;
/// Each step is this fraction of the slowdown.
const REFINEMENT_STEP_RATIO: f64 = 0.05;
/// Outliers are spread evenly up to this many mean durations.
const OUTLIER_RANGE_FACTOR: f64 = 10.0;
/// The services of calls with and without a wait are compared at this quantile, and at the median.
const SHORT_SERVICE_QUANTILE: f64 = 0.1;

/// A call may overtake one that has started at most this much earlier.
const TRANSIT_NS: i64 = 50_000_000;

/// A call as its caller has recorded it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Call {
    pub(super) start_ns: i64,
    pub(super) end_ns: i64,
    pub(super) label: Label,
    pub(super) terms: Terms,
    /// The process that has made it.
    pub(super) host: u32,
    /// Whether its duration is evidence. It is not if the call has failed, or if the calls around it are missing.
    pub(super) is_scored: bool,
}

/// The calls of a group, in the order of their starts.
pub(super) struct Calls {
    pub(super) list: Vec<Call>,
    pub(super) occupancy: Occupancy,
    /// Whether each process has its own slots.
    is_per_host: bool,
}

/// A call at a given server.
struct Served<'c> {
    call: &'c Call,
    has_waited: bool,
    /// Its seconds of work, and those ÷ the seconds that its tokens predict.
    work_s: f64,
    ratio: f64,
}

/// A server with some slots, whose calls slow down by the fraction `slowdown` for each further call in service.
#[derive(Clone, Copy, Debug)]
pub(super) struct Server {
    pub(super) slots: u32,
    pub(super) slowdown: f64,
}

impl Call {
    pub(super) fn seconds(&self) -> f64 {
        (self.end_ns - self.start_ns) as f64 / 1e9
    }

    pub(super) fn expected_s(&self, token_fits: &BTreeMap<Label, TokenFit>) -> f64 {
        token_fits[&self.label].seconds(self.terms)
    }
}

impl Server {
    /// The speed of a call while `count` are open.
    pub(super) fn speed(self, count: f64) -> f64 {
        1.0 / (1.0 + self.slowdown * (count.min(self.slots.into()) - 1.0))
    }
}

impl Calls {
    pub(super) fn collect(requests: &Requests, nodes: &[u32]) -> Calls {
        let call = |index: &u32| {
            // Of nested reports of one call, the innermost has the least delay in transit.
            let (outer, mut inner) = (requests.node(*index), *index);
            while !requests.is_leaf(inner)
                && requests.node(inner + 1).label == outer.label
                && requests.node(inner + 1).subtree_end == outer.subtree_end
            {
                inner += 1;
            }
            let node = if requests.is_leaf(inner) { requests.node(inner) } else { outer };
            let is_scored = node.outcome == Outcome::Done && requests.request_of(*index).is_inner;
            // A rejected call occupies no slot.
            let end_ns = if node.outcome == Outcome::Rejected { node.start_ns } else { node.end_ns };
            Call {
                start_ns: node.start_ns,
                end_ns,
                label: node.label,
                terms: terms(node),
                host: node.host,
                is_scored,
            }
        };
        Calls::new(nodes.iter().map(call).collect())
    }

    pub(super) fn new(list: Vec<Call>) -> Calls {
        Calls {
            occupancy: Occupancy::new(list.iter().map(|call| (call.start_ns, call.end_ns))),
            list,
            is_per_host: false,
        }
    }

    pub(super) fn per_host(self) -> Calls {
        Calls { is_per_host: true, ..self }
    }

    /// The consecutive calls with the most time, if there are too many.
    pub(super) fn peak_period(requests: &Requests, nodes: &[u32]) -> Calls {
        let chunk_count = nodes.len().div_ceil(CALL_COUNT_MAX).max(1);
        let chunks = nodes.chunks(nodes.len().div_ceil(chunk_count).max(1));
        let chunk = chunks.max_by_key(|chunk| requests.recorded_ns(chunk)).unwrap_or_default();
        let mut calls = Calls::collect(requests, chunk);
        if chunk.len() < nodes.len() {
            // The first calls have waited for calls of the previous chunk.
            let count = (UNSCORED_PEAK_FACTOR * calls.occupancy.peak() as usize).min(chunk.len() / 2);
            calls.list[..count].iter_mut().for_each(|call| call.is_scored = false);
        }
        calls
    }

    /// Returns the server with at most `slots_max` slots that explains the durations, if there is one.
    pub(super) fn find_server(&self, may_batch: bool, slots_max: u32) -> Option<Finding<Server>> {
        let peak = self.occupancy.peak();
        let mut too_few = 0;
        let mut fewest = peak;
        while too_few + 1 < fewest {
            let middle = u32::midpoint(too_few, fewest);
            if self.is_feasible(middle) {
                fewest = middle;
            } else {
                too_few = middle;
            }
        }
        let counts = fewest..peak.min(slots_max.saturating_add(1));
        let (mut server, mut score) = self.best_slots(counts.clone(), 0.0)?;
        let mut unlimited = self.score(Server { slots: peak, slowdown: 0.0 });
        if may_batch && score > unlimited + thresholds::GAIN_MIN {
            let slowdown = self.with_best_slowdown(server.slots).0.slowdown;
            if slowdown > 0.0 {
                (server, score) = self.with_best_slowdown(self.best_slots(counts, slowdown)?.0.slots);
            }
            unlimited = self.with_best_slowdown(peak).1;
        }
        let count = self.waited_count(server).filter(|_| score > unlimited + thresholds::GAIN_MIN)?;
        Some(Finding { supply: Supply::Slots(server.slots), score: score - unlimited, count, detail: server })
    }

    fn best_slots(&self, counts: std::ops::Range<u32>, slowdown: f64) -> Option<(Server, f64)> {
        let mut best: Option<(Server, f64)> = None;
        for slots in counts {
            let server = Server { slots, slowdown };
            let score = self.score(Server { slots, slowdown });
            match best {
                Some((known, _)) if slots > known.slots + WORSE_COUNT_MAX => break,
                Some((_, highest)) if highest >= score => (),
                _ => best = Some((server, score)),
            }
        }
        best
    }

    /// The server with `slots` and the most likely slowdown, which is 0 unless it is significant, and its score.
    pub(super) fn with_best_slowdown(&self, slots: u32) -> (Server, f64) {
        let scored = |slowdown: f64| (Server { slots, slowdown }, self.score(Server { slots, slowdown }));
        let plain = scored(0.0);
        let others = f64::from(slots.min(self.occupancy.peak()).max(2) - 1);
        let coarse = highest(SLOWDOWN_FACTORS.map(|factor| scored((factor - 1.0) / others)), |one| one.1);
        let refined = |(coarse, _): (Server, f64)| {
            let steps = -REFINEMENT_STEP_COUNT..=REFINEMENT_STEP_COUNT;
            let slowdowns = steps
                .map(|step| (coarse.slowdown * (1.0 + REFINEMENT_STEP_RATIO * f64::from(step))).min(1.0));
            highest(slowdowns.map(scored), |one| one.1)
        };
        coarse.filter(|one| one.1 > plain.1 + thresholds::GAIN_MIN).and_then(refined).unwrap_or(plain)
    }

    /// For each call, when its service begins with this many slots.
    pub(super) fn service_starts(&self, slots: u32) -> impl Iterator<Item = i64> + use<> {
        // By process: the latest ends, and the index of the latest call.
        let mut lanes = BTreeMap::<u32, (BinaryHeap<Reverse<i64>>, usize)>::new();
        let mut begins_ns: Vec<i64> = self.list.iter().map(|call| call.start_ns).collect();
        // Inner reports need not start in the order of the outer ones.
        let mut order: Vec<usize> = (0..self.list.len()).collect();
        order.sort_by_key(|index| self.list[*index].start_ns);
        for index in order {
            let call = &self.list[index];
            let (latest_ends, last) = lanes.entry(if self.is_per_host { call.host } else { 0 }).or_default();
            let is_full = latest_ends.len() == slots as usize;
            let free_ns = latest_ends.peek().filter(|_| is_full).map_or(i64::MIN, |end| end.0);
            let has_overtaken = call.end_ns <= free_ns
                && call.end_ns > begins_ns[*last].max(call.start_ns)
                && call.end_ns < self.list[*last].end_ns
                && call.start_ns - self.list[*last].start_ns <= TRANSIT_NS;
            begins_ns[index] = call.start_ns.max(if has_overtaken {
                std::mem::replace(&mut begins_ns[*last], call.end_ns)
            } else {
                *last = index;
                free_ns
            });
            latest_ends.push(Reverse(call.end_ns));
            if is_full {
                latest_ends.pop();
            }
        }
        begins_ns.into_iter()
    }

    /// Whether nearly all calls end after their service would begin.
    pub(super) fn is_feasible(&self, slots: u32) -> bool {
        let calls = self.list.iter().zip(self.service_starts(slots)).filter(|(call, _)| call.is_scored);
        let mut count = 0.0;
        let mut early_count = 0.0;
        for (call, begins_ns) in calls {
            count += 1.0;
            early_count += f64::from(begins_ns > call.start_ns && begins_ns >= call.end_ns);
        }
        early_count <= thresholds::EARLY_RATIO_MAX * count
    }

    /// How the scored calls were served.
    fn services<'c>(&'c self, server: Server) -> Vec<Served<'c>> {
        let progress = (server.slowdown > 0.0).then(|| self.occupancy.progress(|count| server.speed(count)));
        let served = |(call, begins_ns): (&'c Call, i64)| {
            let work_ns =
                progress.as_ref().map_or((call.end_ns - begins_ns) as f64, |of| of(begins_ns, call.end_ns));
            Served { call, has_waited: begins_ns > call.start_ns, work_s: work_ns / 1e9, ratio: 1.0 }
        };
        let calls = self.list.iter().zip(self.service_starts(server.slots));
        let mut all: Vec<Served<'_>> = calls.filter(|(call, _)| call.is_scored).map(served).collect();
        let token_fits = token_fits(all.iter().map(|one| (one.call, one.work_s)));
        all.iter_mut().for_each(|one| one.ratio = one.work_s / one.call.expected_s(&token_fits));
        all
    }

    /// The log-likelihood of the recorded ends.
    fn score(&self, server: Server) -> f64 {
        let services = self.services(server);
        let logs = without_level(services.iter().map(|one| libm::log(one.ratio)).collect());
        let finite = || logs.iter().filter(|log| log.is_finite());
        let count = finite().count().max(1) as f64;
        let mean = finite().sum::<f64>() / count;
        let variance = finite().map(|log| (log - mean) * (log - mean)).sum::<f64>() / count;
        let sigma = variance.sqrt().max(SIGMA_MIN);
        let recorded_s = self.occupancy.total_s() / self.list.len() as f64;
        let density = |(Served { call, work_s, .. }, log): (&Served<'_>, &f64)| {
            let deviation = (log - mean) / sigma;
            let lognormal =
                libm::exp(-deviation * deviation / 2.0) / (sigma * work_s * std::f64::consts::TAU.sqrt());
            let open_count = || self.occupancy.at(call.end_ns - 1).max(1).into();
            let speed = if server.slowdown > 0.0 { server.speed(open_count()) } else { 1.0 };
            let density = if log.is_finite() { speed * lognormal } else { 0.0 };
            libm::log(OUTLIER_RATIO / (OUTLIER_RANGE_FACTOR * recorded_s) + density)
        };
        services.iter().zip(&logs).map(density).sum()
    }

    /// The number of calls that have waited, unless they are few, or served for a shorter time than the others.
    fn waited_count(&self, server: Server) -> Option<usize> {
        let services = self.services(server);
        let ratios = |has_waited: bool| -> Sample {
            services.iter().filter(|one| one.has_waited == has_waited).map(|one| one.ratio).collect()
        };
        let direct = ratios(false);
        let waited = ratios(true);
        let is_alike =
            |ratio| waited.quantile(ratio) >= thresholds::SERVICE_RATIO_MIN * direct.quantile(ratio);
        // Calls of a constant duration end in order, and so fit any queue.
        let durations: Sample = services.iter().map(|one| one.call.seconds()).collect();
        let is_plausible = if direct.count() < thresholds::WAITED_COUNT_MIN {
            durations.cv() > thresholds::DURATION_CV_MIN
        } else {
            is_alike(SHORT_SERVICE_QUANTILE) && is_alike(0.5)
        };
        (waited.count() >= thresholds::WAITED_COUNT_MIN && is_plausible).then_some(waited.count())
    }
}

/// Subtracts from each value what the values before it predict. A provider has slow periods, in which more calls are open,
/// and these would otherwise look like a queue or a slowdown.
fn without_level(mut logs: Vec<f64>) -> Vec<f64> {
    let finite = || logs.iter().filter(|log| log.is_finite());
    let mean = finite().sum::<f64>() / finite().count().max(1) as f64;
    let mut level = 0.0;
    let mut product = 0.0;
    let mut square = f64::MIN_POSITIVE;
    let mut levels = Vec::with_capacity(logs.len());
    for log in &logs {
        levels.push(level);
        if log.is_finite() {
            product += level * (log - mean);
            square += level * level;
            level += LEVEL_WEIGHT * (log - mean - level);
        }
    }
    let slope = (product / square).clamp(0.0, 1.0);
    logs.iter_mut().zip(levels).for_each(|(log, level)| *log -= slope * level);
    logs
}

/// The token fit of each name, from calls with their seconds.
pub(super) fn token_fits<'c>(calls: impl Iterator<Item = (&'c Call, f64)>) -> BTreeMap<Label, TokenFit> {
    let points = grouped(calls.map(|(call, seconds)| (call.label, (call.terms, seconds.max(0.0)))));
    points.into_iter().map(|(label, points)| (label, TokenFit::fit(points.into_iter()))).collect()
}
