//! Finds a limit in the rising load of a probe, whatever form its waits take: more spans are open, but no more complete.
//!
//! By Little's law, the spans in service are the rate of completions times the duration at a low concurrency. Callers that retry
//! leave slots idle during their backoff. If a fraction p of them is served at once, Erlang's loss model has p ÷ (1 − p) idle slots.

use super::cpu::is_lagging;
use super::{Finder, Finding, step, waits};
use crate::common::{Occupancy, Sample, highest, sorted};
use crate::limits::{Evidence, Limit, Subject, Supply, thresholds};
use crate::requests::{Node, Outcome, Requests};

/// The highest load lasts while spans start at this fraction of their usual maximum.
const HIGH_RATIO: f64 = 0.75;
/// The fewest spans from which a duration or a rate is taken.
const COUNT_MIN: usize = 12;
/// The fewest completions whose rate is too steady for its maximum to be chance.
const STEADY_COUNT_MIN: usize = 100;

/// A span has not waited if it is as short as this fraction of those at a low concurrency.
const USUAL_RATIO: f64 = 0.75;
/// The formula for the idle slots holds only if most spans wait.
const DIRECT_RATIO_MAX: f64 = 0.6;

/// The mean numbers of spans at the highest load.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Service {
    pub(crate) open: f64,
    /// Those that do not wait.
    pub(crate) served: f64,
    /// The most that were served during any third of the completions. Retries may lower the throughput at the highest load.
    most_served: f64,
    /// The slots that are idle.
    idle: f64,
    count: usize,
    /// The start and the end of the highest load.
    period_ns: (i64, i64),
}

impl Service {
    /// Measures the spans with these starts and ends. Returns `None` if too few ran at a low concurrency.
    pub(crate) fn measure(times: &[(i64, i64)]) -> Option<Service> {
        let occupancy = Occupancy::new(times.iter().copied());
        let spans =
            sorted(times.iter().map(|&(from_ns, until_ns)| (occupancy.at(from_ns), from_ns, until_ns)));
        let high = HIGH_RATIO * f64::from(spans.get(spans.len() * 19 / 20)?.0);
        let starts_ns = || spans.iter().filter(|span| f64::from(span.0) >= high).map(|span| span.1);
        let (from_ns, until_ns) = (starts_ns().min()?, starts_ns().max()?);
        let count = spans.iter().filter(|span| (from_ns..until_ns).contains(&span.2)).count();
        let open_ns: i64 = spans.iter().map(|span| (span.2.min(until_ns) - span.1.max(from_ns)).max(0)).sum();
        let length_ns = (until_ns - from_ns) as f64;
        // The durations are those of the spans that started at no more than `level` at once.
        let light = |level: f64| -> Sample {
            let light = &spans[..spans.partition_point(|span| f64::from(span.0) <= level).max(COUNT_MIN)];
            light.iter().map(|span| (span.2 - span.1) as f64).collect()
        };
        (count >= COUNT_MIN && f64::from(spans[COUNT_MIN - 1].0) < high).then_some(())?;
        let served = |durations: &Sample| durations.mean_s() * count as f64 / length_ns;
        let ends_ns = sorted(times.iter().map(|(_, until_ns)| *until_ns));
        let third = (ends_ns.len() / 3).max(STEADY_COUNT_MIN);
        let least_ns = ends_ns.windows(third + 1).map(|ends_ns| ends_ns[third] - ends_ns[0]).min();
        let most_served = |durations: &Sample| {
            let of_third = least_ns.map_or(0.0, |ns| durations.mean_s() * third as f64 / ns.max(1) as f64);
            served(durations).max(of_third)
        };
        let durations = light(most_served(&light(0.0)).min(high / 2.0));
        let usual_ns = durations.quantile(USUAL_RATIO);
        let busy = spans.partition_point(|span| f64::from(span.0) < high);
        let quick_count = spans[busy..].iter().filter(|span| (span.2 - span.1) as f64 <= usual_ns).count();
        let direct_ratio =
            (quick_count as f64 / USUAL_RATIO / (spans.len() - busy) as f64).min(DIRECT_RATIO_MAX);
        let (open, idle) = (open_ns as f64 / length_ns, direct_ratio / (1.0 - direct_ratio));
        let (served, most_served) = (served(&durations), most_served(&durations));
        Some(Service { open, served, most_served, idle, count, period_ns: (from_ns, until_ns) })
    }
}

impl Finder<'_> {
    pub(super) fn find_flat_throughputs(&mut self) {
        let all = self.test(self.groups_of_calls(), |group, nodes, recording| {
            recording.probe_clients()?;
            find(self.requests, nodes).filter(|_| !group.is_of_models || !is_lagging(self.requests, nodes))
        });
        // The spans behind the first limit do not get the probe's load.
        let first = all.into_iter().take(usize::from(self.limits.is_empty())).collect();
        self.accept(first, Evidence::Throughput, step::remove_found_waits, |_, _| ());
    }

    /// If requests have queued in a probe while even its fullest pool was idle at times, a unit needs that time between its spans.
    /// An event loop that also handles the connections is such a pool.
    pub(super) fn add_overhead(&mut self) -> Option<()> {
        let probes = self.recordings.iter().enumerate().filter(|(_, one)| one.is_probe());
        let (index, probe) = probes.max_by_key(|(_, one)| one.from_ns)?;
        let times: Vec<(i64, i64)> = probe.workflows.iter().map(|one| (one.start_ns, one.end_ns)).collect();
        let is_queued = |all: &Service| all.open >= thresholds::QUEUEING_FACTOR.get() * all.served;
        let (from_ns, until_ns) = Service::measure(&times).filter(is_queued)?.period_ns;
        let members = |limit: &Limit| {
            self.groups.members(self.requests, &self.groups.group(limit.subject.labels().to_vec()))
        };
        // The utilization of a limit, and the mean duration of its spans.
        let usage = |limit: &Limit| {
            let Supply::Slots(slots) = limit.supply else { return (1.0, 0.0) };
            let nodes = &members(limit)[index];
            let inside_ns = |node: &Node| node.end_ns.min(until_ns) - node.start_ns.max(from_ns);
            let inside = self.requests.select(nodes).map(inside_ns);
            let lengths: Sample = inside.filter(|ns| *ns > 0).map(|ns| ns as f64).collect();
            let busy_count = lengths.mean_s() * lengths.count() as f64 / (until_ns - from_ns) as f64;
            (busy_count / f64::from(slots), lengths.mean_s())
        };
        let (fullest, (busy_ratio, mean_ns)) =
            highest(self.limits.iter().map(usage).enumerate(), |one| one.1.0)?;
        let limit = &self.limits[fullest];
        let is_pool = limit.evidence == Evidence::Plateau && matches!(limit.subject, Subject::Spans(_));
        let ratios = thresholds::OVERHEAD_BUSY_RATIO_MIN.get()..thresholds::SATURATED_RATIO.get();
        (is_pool && ratios.contains(&busy_ratio)).then_some(())?;
        let nodes = members(limit).concat();
        waits::add_overhead(self.requests, &nodes, (mean_ns * (1.0 / busy_ratio - 1.0)) as i64);
        let what = format!(
            "the fullest pool or lock was idle for {:.0} % of the time while the probe's requests waited, which counts as part of each span",
            100.0 * (1.0 - busy_ratio)
        );
        self.limits[fullest].remark(what, "check the CPU of the process, which may be the real limit");
        Some(())
    }
}

fn find(requests: &Requests, nodes: &[u32]) -> Option<Finding<u32>> {
    let done = requests.select(nodes).filter(|node| node.outcome == Outcome::Done);
    let times: Vec<(i64, i64)> = done.map(Node::times).collect();
    let Service { open, served, most_served, idle, count, .. } = Service::measure(&times)?;
    let slots = ((most_served + idle).round() as u32).max(1);
    let is_queued = open >= thresholds::QUEUEING_FACTOR.get() * served.max(1.0);
    is_queued.then_some(Finding { supply: Supply::Slots(slots), score: open - served, count, detail: slots })
}
