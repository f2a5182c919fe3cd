//! Finds the limits that reject calls: a number of slots without a queue, or a quota per minute.

use ceiling_model::swarm::Counted;

use super::{Finder, Finding, divergence};
use crate::common::{Occupancy, Sample, lowest, quantile_of};
use crate::limits::{Evidence, Subject, Supply, thresholds};
use crate::requests::{Node, Outcome, Requests};

/// The lengths of the windows that are tried.
const WINDOWS_S: [f64; 2] = [60.0, 15.0];
/// The largest spread of a quota divided by this is added to each spread, so that a score is finite.
const SPREAD_FLOOR_DIVISOR: f64 = 10.0;
/// The quantile of the concurrency at rejections that must be near the slots.
const REJECTION_LEVEL_QUANTILE: f64 = 0.25;
/// The spread of a quota on only the input or the output counts this many times.
const PARTIAL_QUOTA_PENALTY: f64 = 2.0;
/// A window may differ from its intended length by that length divided by this.
const WINDOW_ERROR_DIVISOR: i64 = 4;

/// The calls of a group in one recording, in the order of their starts.
pub(super) struct Attempts<'a> {
    pub(super) requests: &'a Requests,
    pub(super) accepted: Vec<&'a Node>,
    pub(super) rejected_ns: Vec<i64>,
}

impl Finder<'_> {
    pub(super) fn find_rejections(&mut self) {
        let mut groups = self.groups.candidates();
        let is_root = |label| self.requests.roots().any(|root| root.label == label);
        groups.retain(|group| {
            group.is_of_models || group.is_queued || matches!(group.labels[..], [only] if is_root(only))
        });
        let all = self.test(groups, |group, nodes, _| {
            let (attempts, quick_ns) = Attempts::collect(self.requests, nodes, group.is_of_models)?;
            let supply = attempts.slots().map(|slots| (Supply::Slots(slots), 0.0));
            let quota = || attempts.quota(group.labels.len() == 1).filter(|_| group.is_of_models);
            let (supply, spread) = supply.or_else(quota)?;
            let count = attempts.rejected_ns.len();
            let score = count as f64 / (spread + thresholds::QUOTA_SPREAD_MAX / SPREAD_FLOOR_DIVISOR);
            Some(Finding { supply, score, count, detail: quick_ns })
        });
        let mark = |requests: &mut Requests, nodes: &[u32], finding: &Finding<i64>| {
            for node in nodes {
                if is_rejected(requests.node(*node), finding.detail) {
                    requests.node_mut(*node).outcome = Outcome::Rejected;
                }
            }
        };
        self.accept(all, Evidence::Rejections, mark, |limit, _| {
            if !matches!(limit.subject, Subject::Models { .. }) {
                let what = "the excess waits in the scenario, although it was rejected in the recording";
                limit.remark(what, "keep the load below the ceiling");
            }
        });
    }
}

fn is_rejected(call: &Node, quick_ns: i64) -> bool {
    call.outcome == Outcome::Rejected || (call.outcome == Outcome::Failed && call.recorded_ns() < quick_ns)
}

impl<'a> Attempts<'a> {
    /// Failures that are shorter than `quick_ns` count as rejections.
    pub(super) fn new(requests: &'a Requests, calls: Vec<&'a Node>, quick_ns: i64) -> Self {
        let (rejected, accepted): (Vec<_>, _) =
            calls.into_iter().partition(|call| is_rejected(call, quick_ns));
        Attempts { requests, accepted, rejected_ns: rejected.iter().map(|call| call.start_ns).collect() }
    }

    /// Also returns the `quick_ns` that it has chosen, or `None` if there are too few rejections.
    fn collect(requests: &'a Requests, nodes: &[u32], are_calls: bool) -> Option<(Self, i64)> {
        // A span with children has passed on the rejection of one of them.
        let is_own =
            |node: &&u32| requests.is_leaf(**node) || requests.node(**node).outcome != Outcome::Rejected;
        let calls: Vec<&Node> = nodes.iter().filter(is_own).map(|node| requests.node(*node)).collect();
        let with = |outcome| calls.iter().filter(move |call| call.outcome == outcome);
        let median_ns = quantile_of(with(Outcome::Done).map(|call| call.recorded_ns() as f64), 0.5);
        let least = thresholds::REJECTION_COUNT_MIN;
        // If the spans state which calls were rejected, other failures are no rejections.
        let may_hide = are_calls && with(Outcome::Rejected).count() < least;
        let quick_ns = if may_hide { (thresholds::QUICK_RATIO * median_ns) as i64 } else { 0 };
        let all = Attempts::new(requests, calls, quick_ns);
        (all.rejected_ns.len() >= least && !all.accepted.is_empty()).then_some((all, quick_ns))
    }

    /// The number of open calls at which calls are rejected, and above which hardly any is accepted.
    fn slots(&self) -> Option<u32> {
        let occupancy = Occupancy::new(self.accepted.iter().map(|call| call.times()));
        let at_rejections: Sample =
            self.rejected_ns.iter().map(|at_ns| occupancy.at(*at_ns).into()).collect();
        let slots = at_rejections.quantile(0.5).round();
        let above_count =
            self.accepted.iter().filter(|call| f64::from(occupancy.at(call.start_ns)) > slots).count();
        let is_sharp = at_rejections.quantile(REJECTION_LEVEL_QUANTILE)
            >= thresholds::REJECTION_LEVEL_RATIO * slots
            && above_count as f64 <= thresholds::ABOVE_SLOTS_RATIO_MAX * self.accepted.len() as f64;
        let is_rare = occupancy.seconds_from(slots as u32)
            < thresholds::FULL_TIME_RATIO_MAX * occupancy.seconds_from(0);
        (is_sharp && slots >= 1.0 && (is_rare || self.rejected_ns.len() > self.accepted.len()))
            .then_some(slots as u32)
    }

    /// The quota that is the most constant between rejections, with its relative spread.
    fn quota(&self, is_of_one_model: bool) -> Option<(Supply, f64)> {
        // Input tokens are nearly all tokens, so a quota on a part has to fit much better.
        let whole = [(Counted::Requests, 1.0), (Counted::Tokens, 1.0)];
        let parts =
            [(Counted::InputTokens, PARTIAL_QUOTA_PENALTY), (Counted::OutputTokens, PARTIAL_QUOTA_PENALTY)];
        WINDOWS_S.into_iter().find_map(|length_s| {
            let windows = self.windows(length_s);
            if windows.len() < thresholds::QUOTA_WINDOW_COUNT_MIN {
                return None;
            }
            let fits =
                whole.iter().chain(parts.iter().filter(|_| is_of_one_model)).flat_map(|(counts, penalty)| {
                    let fits = self.fits(&windows, *counts, length_s == 60.0);
                    fits.into_iter().map(move |(supply, spread)| (supply, penalty * spread))
                });
            lowest(fits.filter(|(_, spread)| *spread < thresholds::QUOTA_SPREAD_MAX), |fit| fit.1)
        })
    }

    /// The amounts per minute that are more constant over `windows` than chance allows, with their relative spreads.
    fn fits(&self, windows: &[(i64, i64)], counts: Counted, may_reset: bool) -> Vec<(Supply, f64)> {
        let charge = self.requests.charges(counts);
        let before = |at_ns: i64| self.accepted.partition_point(|call| call.start_ns < at_ns);
        let calls = |window: &(i64, i64)| self.accepted[before(window.0)..before(window.1)].iter();
        let totals: Sample =
            windows.iter().map(|window| calls(window).map(|call| charge(call)).sum()).collect();
        // A quota that refills grows with the window. One that resets allows the same in any window of about a minute.
        let per_minute =
            |(total, window): (&f64, &(i64, i64))| 60.0 * total / ((window.1 - window.0) as f64 / 1e9);
        let refilled: Sample = totals.values().iter().zip(windows).map(per_minute).collect();
        // Without a quota, the amount in a window would vary at least as that of Poisson arrivals does.
        let charges: Sample = self.accepted.iter().map(|call| charge(call)).collect();
        let chance_cv = ((1.0 + charges.cv() * charges.cv()) * charges.mean_s() / totals.mean_s()).sqrt();
        let fit = |per_minute: Sample| {
            let median = per_minute.quantile(0.5);
            let close_ratio = thresholds::QUOTA_CLOSE_RATIO;
            let errors = per_minute.values().iter().map(|amount| (amount / median - 1.0).abs());
            let spread = quantile_of(errors, close_ratio);
            let chance = libm::erf(spread / chance_cv / std::f64::consts::SQRT_2);
            let gain = (windows.len() - 1) as f64 * divergence(close_ratio, chance);
            (median >= 1.0 && chance < close_ratio && gain >= thresholds::QUOTA_GAIN_MIN)
                .then_some((Supply::PerMinute(counts, median), spread))
        };
        std::iter::once(refilled).chain(may_reset.then_some(totals)).filter_map(fit).collect()
    }

    /// Disjoint periods from one rejection to another about `length_s` later.
    fn windows(&self, length_s: f64) -> Vec<(i64, i64)> {
        let length_ns = (length_s * 1e9) as i64;
        let mut windows = Vec::new();
        let mut first = 0;
        while let Some(from_ns) = self.rejected_ns.get(first) {
            let next = self.rejected_ns.partition_point(|at_ns| *at_ns < from_ns + length_ns);
            let error_ns = |last: &usize| (self.rejected_ns[*last] - from_ns - length_ns).abs();
            let nearest = (next - 1..self.rejected_ns.len()).take(2).min_by_key(error_ns);
            let last = nearest.filter(|last| error_ns(last) <= length_ns / WINDOW_ERROR_DIVISOR);
            if let Some(last) = last {
                windows.push((*from_ns, self.rejected_ns[last]));
            }
            first = last.unwrap_or(first + 1);
        }
        windows
    }
}
