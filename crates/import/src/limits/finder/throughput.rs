//! Finds a limit in the rising load of a probe, whatever form its waits take: more spans are open, but no more complete.
//!
//! By Little's law, the spans in service are the rate of completions times the duration at a low concurrency.

use super::cpu::is_lagging;
use super::{Finder, Finding, step};
use crate::common::{Occupancy, Sample};
use crate::limits::{Evidence, Limit, Supply, thresholds};
use crate::requests::{Outcome, Requests};

/// The highest load lasts while spans start at this fraction of their usual maximum.
const HIGH_RATIO: f64 = 0.75;
/// The fewest spans from which a duration or a rate is taken.
const COUNT_MIN: usize = 12;

/// The mean numbers of spans at the highest load.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Service {
    pub(crate) open: f64,
    /// Those that do not wait.
    pub(crate) served: f64,
    count: usize,
}

impl Service {
    /// Measures the spans with these starts and ends. Returns `None` if too few ran at a low concurrency.
    pub(crate) fn measure(times: &[(i64, i64)]) -> Option<Service> {
        let occupancy = Occupancy::new(times.iter().copied());
        let mut spans: Vec<(u32, i64, i64)> =
            times.iter().map(|(from_ns, until_ns)| (occupancy.at(*from_ns), *from_ns, *until_ns)).collect();
        spans.sort_unstable();
        let high = HIGH_RATIO * f64::from(spans.get(spans.len() * 19 / 20)?.0);
        let starts_ns = || spans.iter().filter(|span| f64::from(span.0) >= high).map(|span| span.1);
        let (from_ns, until_ns) = (starts_ns().min()?, starts_ns().max()?);
        let count = spans.iter().filter(|span| (from_ns..until_ns).contains(&span.2)).count();
        let open_ns: i64 = spans.iter().map(|span| (span.2.min(until_ns) - span.1.max(from_ns)).max(0)).sum();
        let length_ns = (until_ns - from_ns) as f64;
        // The durations are those of the spans that started at no more than `level` at once.
        let served = |level: f64| {
            let light = &spans[..spans.partition_point(|span| f64::from(span.0) <= level).max(COUNT_MIN)];
            light.iter().map(|span| (span.2 - span.1) as f64).collect::<Sample>().mean_s() * count as f64
                / length_ns
        };
        (count >= COUNT_MIN && f64::from(spans[COUNT_MIN - 1].0) < high).then(|| Service {
            open: open_ns as f64 / length_ns,
            served: served(served(0.0).min(high / 2.0)),
            count,
        })
    }
}

impl Finder<'_> {
    pub(super) fn find_flat_throughputs(&mut self) {
        let all = self.test(self.groups_of_calls(), |group, nodes, recording| {
            self.recordings[recording].probe_clients()?;
            find(self.requests, nodes).filter(|_| !group.is_of_models || !is_lagging(self.requests, nodes))
        });
        let remove = |requests: &mut Requests, nodes: &[u32], finding: &Finding<u32>| {
            _ = step::remove_waits(requests, nodes, finding.detail);
        };
        // The spans behind the first limit do not get the probe's load.
        let has_limit = !self.limits.is_empty();
        let first = all.into_iter().take(usize::from(!has_limit)).collect();
        self.accept(first, remove, |limit, _| Limit { evidence: Evidence::Throughput, ..limit });
    }
}

fn find(requests: &Requests, nodes: &[u32]) -> Option<Finding<u32>> {
    let done = nodes.iter().map(|node| requests.node(*node)).filter(|node| node.outcome == Outcome::Done);
    let Service { open, served, count } =
        Service::measure(&done.map(|node| (node.start_ns, node.end_ns)).collect::<Vec<_>>())?;
    let slots = (served.round() as u32).max(1);
    let is_queued = open >= thresholds::QUEUEING_FACTOR.get() * f64::from(slots).max(served);
    is_queued.then_some(Finding { supply: Supply::Slots(slots), score: open - served, count, detail: slots })
}
