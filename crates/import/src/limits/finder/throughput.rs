//! Finds a limit in the rising load of a probe, whatever form its waits take: more spans are open, but no more complete.
//!
//! By Little's law, the spans in service are the rate of completions times the duration at a low concurrency. Callers that retry
//! leave slots idle during their backoff. If a fraction p of them is served at once, Erlang's loss model has p ÷ (1 − p) idle slots.

use super::cpu::is_lagging;
use super::{Finder, Finding, step, waits};
use crate::common::{Occupancy, Sample, highest, sorted};
use crate::limits::token_fit::{Terms, TokenFit, terms};
use crate::limits::{Evidence, Limit, Subject, Supply, thresholds};
use crate::requests::{Node, Outcome, Requests};

/// The highest load lasts while spans start at this fraction of their usual maximum.
const HIGH_RATIO: f64 = 0.75;
/// The fewest spans from which a duration or a rate is taken.
const COUNT_MIN: usize = 12;
/// The fewest completions whose rate is too steady for its maximum to be chance.
const STEADY_COUNT_MIN: usize = 100;
/// How often the number of slots is refined.
const ROUND_COUNT: usize = 3;

/// A span has not waited if it is as short as this fraction of those at a low concurrency.
const USUAL_RATIO: f64 = 0.75;
/// The formula for the idle slots holds only if most spans wait.
const DIRECT_RATIO_MAX: f64 = 0.6;
/// The percentile of the concurrency at the starts that is its usual maximum.
const USUAL_MAX_PCT: usize = 95;

/// The mean numbers of spans at the highest load.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Service {
    pub(crate) open: f64,
    /// Those that do not wait.
    pub(crate) served: f64,
    /// The idle slots, and the most spans that were served during any third of the completions. Retries may lower the
    /// throughput at the highest load.
    slots: f64,
    count: usize,
    /// The start and the end of the highest load.
    period_ns: (i64, i64),
}

/// A span, with the number of spans that were open at its start.
struct Leveled {
    level: u32,
    start_ns: i64,
    end_ns: i64,
    terms: Terms,
}

impl Service {
    /// Measures the spans with these starts and ends. Returns `None` if too few ran at a low concurrency.
    pub(crate) fn measure(times: &[(i64, i64)]) -> Option<Service> {
        Service::with_tokens(times, &vec![[1.0, 0.0, 0.0]; times.len()])
    }

    /// `terms` has the tokens of each span. The few spans at a low concurrency may have more or fewer than the others.
    fn with_tokens(times: &[(i64, i64)], terms: &[Terms]) -> Option<Service> {
        let occupancy = Occupancy::new(times.iter().copied());
        let leveled = |(&(start_ns, end_ns), &terms): (&(i64, i64), &Terms)| Leveled {
            level: occupancy.at(start_ns),
            start_ns,
            end_ns,
            terms,
        };
        let mut spans: Vec<Leveled> = times.iter().zip(terms).map(leveled).collect();
        spans.sort_by_key(|span| (span.level, span.start_ns, span.end_ns));
        let usual_max = spans.get(spans.len() * USUAL_MAX_PCT / 100)?.level;
        let high = HIGH_RATIO * f64::from(usual_max);
        let starts_ns =
            || spans.iter().filter(|span| f64::from(span.level) >= high).map(|span| span.start_ns);
        let from_ns = starts_ns().min()?;
        let until_ns = starts_ns().max()?;
        let count = spans.iter().filter(|span| (from_ns..until_ns).contains(&span.end_ns)).count();
        let open_ns: i64 =
            spans.iter().map(|span| (span.end_ns.min(until_ns) - span.start_ns.max(from_ns)).max(0)).sum();
        let length_ns = (until_ns - from_ns) as f64;
        if count < COUNT_MIN || f64::from(spans[COUNT_MIN - 1].level) >= high {
            return None;
        }
        let ends_ns = sorted(times.iter().map(|(_, until_ns)| *until_ns));
        let third = (ends_ns.len() / 3).max(STEADY_COUNT_MIN);
        let least_ns = ends_ns.windows(third + 1).map(|ends_ns| ends_ns[third] - ends_ns[0]).min();
        let per_ns = count as f64 / length_ns;
        let most_per_ns = least_ns.map_or(0.0, |ns| third as f64 / ns.max(1) as f64).max(per_ns);
        let busy = &spans[spans.partition_point(|span| f64::from(span.level) < high)..];
        // The durations are those of the spans that started at no more than `level` at once.
        let from_level = |level: f64| {
            let light = &spans[..spans.partition_point(|span| f64::from(span.level) <= level).max(COUNT_MIN)];
            let light = light.iter().map(|span| (span.terms, (span.end_ns - span.start_ns) as f64 / 1e9));
            let token_fit = TokenFit::fit(light.clone());
            let mean_ns = 1e9 * terms.iter().map(|one| token_fit.seconds(*one)).collect::<Sample>().mean_s();
            let usual_ns = 1e9 * light.map(|(_, seconds)| seconds).collect::<Sample>().quantile(USUAL_RATIO);
            let quick_count =
                busy.iter().filter(|span| (span.end_ns - span.start_ns) as f64 <= usual_ns).count();
            let direct_ratio = (quick_count as f64 / USUAL_RATIO / busy.len() as f64).min(DIRECT_RATIO_MAX);
            Service {
                open: open_ns as f64 / length_ns,
                served: mean_ns * per_ns,
                slots: mean_ns * most_per_ns + direct_ratio / (1.0 - direct_ratio),
                count,
                period_ns: (from_ns, until_ns),
            }
        };
        // A proxy is slower with all its slots in use than with a few, so each estimate gives the level for the next.
        Some((0..ROUND_COUNT).fold(from_level(0.0), |last, _| from_level(last.slots.min(high / 2.0))))
    }
}

impl Finder<'_> {
    pub(super) fn find_flat_throughputs(&mut self) {
        let all = self.test(self.groups_of_calls(), |group, nodes, recording| {
            if !recording.is_probe() {
                return None;
            }
            find(self.requests, nodes).filter(|_| !group.is_of_models || !is_lagging(self.requests, nodes))
        });
        // The spans behind the first limit do not get the probe's load.
        if self.limits.is_empty() {
            let first = all.into_iter().take(1).collect();
            self.accept(first, Evidence::Throughput, step::remove_found_waits, |_, _| ());
        }
    }

    /// If requests have queued in a probe while even its fullest pool was idle at times, a unit needs that time between its spans.
    /// An event loop that also handles the connections is such a pool.
    pub(super) fn add_overhead(&mut self) -> Option<()> {
        let probes = self.recordings.iter().enumerate().filter(|(_, one)| one.is_probe());
        let (index, probe) = probes.max_by_key(|(_, one)| one.from_ns)?;
        let times: Vec<(i64, i64)> = probe.workflows.iter().map(|one| (one.start_ns, one.end_ns)).collect();
        let is_queued = |all: &Service| all.open >= thresholds::QUEUEING_FACTOR * all.served;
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
        let (fullest, (utilization, mean_ns)) =
            highest(self.limits.iter().map(usage).enumerate(), |one| one.1.0)?;
        let limit = &self.limits[fullest];
        let is_pool = limit.evidence == Evidence::Plateau && matches!(limit.subject, Subject::Spans(_));
        let ratios = thresholds::OVERHEAD_BUSY_RATIO_MIN..thresholds::SATURATED_RATIO;
        if !is_pool || !ratios.contains(&utilization) {
            return None;
        }
        let nodes = members(limit).concat();
        waits::add_overhead(self.requests, &nodes, (mean_ns * (1.0 / utilization - 1.0)) as i64);
        let what = format!(
            "the fullest pool or lock was idle for {:.0} % of the time while the probe's requests waited, which counts as part of each span",
            100.0 * (1.0 - utilization)
        );
        self.limits[fullest].remark(what, "check the CPU of the process, which may be the real limit");
        Some(())
    }
}

fn find(requests: &Requests, nodes: &[u32]) -> Option<Finding<u32>> {
    let done = requests.select(nodes).filter(|node| node.outcome == Outcome::Done);
    let (times, terms): (Vec<_>, Vec<_>) = done.map(|node| (Node::times(node), terms(node))).unzip();
    let Service { open, served, slots, count, .. } = Service::with_tokens(&times, &terms)?;
    let slots = (slots.round() as u32).max(1);
    let is_queued = open >= thresholds::QUEUEING_FACTOR * served.max(1.0);
    is_queued.then_some(Finding { supply: Supply::Slots(slots), score: open - served, count, detail: slots })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_answers_at_a_low_load_do_not_lower_the_slots() {
        // A token takes 10 ms. After 20 single calls, 32 calls of 100 tokens share 8 slots.
        let single =
            (0..20).map(|index| (2_000 * index, 2_000 * index + 500 * (1 + index % 2), 50 * (1 + index % 2)));
        let busy = (1..=400).map(|index| (50_000 + (125 * index - 4_000).max(0), 50_000 + 125 * index, 100));
        let call = |(from_ms, until_ms, tokens): (i64, i64, i64)| {
            ((1_000_000 * from_ms, 1_000_000 * until_ms), [1.0, 0.0, tokens as f64])
        };
        let (times, terms): (Vec<_>, Vec<_>) = single.chain(busy).map(call).unzip();
        assert_eq!(Service::with_tokens(&times, &terms).map(|service| service.slots.round() as u32), Some(8));
    }
}
