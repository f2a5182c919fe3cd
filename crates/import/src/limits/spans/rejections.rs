//! Finds the limits that reject calls: a number of slots without a queue, or a quota per minute.

use ceiling_model::internal::Counted;

use super::limit::{Evidence, Limit, Supply, charge};
use super::{Finder, Finding, divergence};
use crate::common::{Occupancy, Sample};
use crate::requests::{Node, Outcome, Requests};

/// The fewest rejections from which a limit is derived.
const REJECTION_COUNT_MIN: usize = 10;
/// A failure may be a rejection if it takes less than this fraction of the median call.
const QUICK_RATIO: f64 = 0.2;
/// A quota needs `CLOSE_RATIO` of its windows within `SPREAD_MAX` of their median, and this gain in log-likelihood.
const QUOTA_GAIN_MIN: f64 = 5.0;
const CLOSE_RATIO: f64 = 0.6;
const SPREAD_MAX: f64 = 0.03;
/// The fewest disjoint windows from which a quota is derived.
const WINDOW_COUNT_MIN: usize = 4;
/// The lengths of the windows that are tried.
const WINDOWS_S: [f64; 2] = [60.0, 15.0];

/// The calls of a group in one recording, in the order of their starts.
struct Attempts<'a> {
    accepted: Vec<&'a Node>,
    rejected_ns: Vec<i64>,
    /// Failures that are shorter than this count as rejections.
    quick_ns: i64,
}

impl Finder<'_> {
    pub(super) fn find_rejections(&mut self) {
        let mut groups = self.groups.candidates();
        groups.retain(|group| group.is_of_models);
        let all = self.test(groups, |group, nodes, _| {
            let attempts = Attempts::collect(self.requests, nodes)?;
            let supply = attempts.slots().map(|slots| (Supply::Slots(slots), 0.0));
            let (supply, spread) = supply.or_else(|| attempts.quota(group.labels.len() == 1))?;
            let count = attempts.rejected_ns.len();
            Some(Finding {
                supply,
                score: count as f64 / (spread + SPREAD_MAX / 10.0),
                count,
                detail: attempts.quick_ns,
            })
        });
        let mark = |requests: &mut Requests, nodes: &[u32], finding: &Finding<i64>| {
            for node in nodes {
                let call = requests.node_mut(*node);
                if is_rejected(call, finding.detail) {
                    call.outcome = Outcome::Rejected;
                }
            }
        };
        self.accept(all, mark, |limit, _| Limit { evidence: Evidence::Rejections, ..limit });
    }
}

fn is_rejected(call: &Node, quick_ns: i64) -> bool {
    call.outcome == Outcome::Rejected || (call.outcome == Outcome::Failed && call.recorded_ns() < quick_ns)
}

impl<'a> Attempts<'a> {
    /// Returns `None` if there are too few rejections.
    fn collect(requests: &'a Requests, nodes: &[u32]) -> Option<Self> {
        let calls = || nodes.iter().map(|node| requests.node(*node));
        let answered: Sample = calls()
            .filter(|call| call.outcome == Outcome::Done)
            .map(|call| call.recorded_ns() as f64)
            .collect();
        // If the spans state which calls were rejected, other failures are no rejections.
        let are_marked =
            calls().filter(|call| call.outcome == Outcome::Rejected).count() >= REJECTION_COUNT_MIN;
        let quick_ns = if are_marked { 0 } else { (QUICK_RATIO * answered.quantile(0.5)) as i64 };
        let (rejected, accepted): (Vec<&Node>, Vec<&Node>) =
            calls().partition(|call| is_rejected(call, quick_ns));
        let rejected_ns: Vec<i64> = rejected.iter().map(|call| call.start_ns).collect();
        (rejected.len() >= REJECTION_COUNT_MIN && !accepted.is_empty()).then_some(Attempts {
            accepted,
            rejected_ns,
            quick_ns,
        })
    }

    /// The number of open calls at which calls are rejected, and above which hardly any is accepted.
    fn slots(&self) -> Option<u32> {
        let occupancy = Occupancy::new(self.accepted.iter().map(|call| (call.start_ns, call.end_ns)));
        let at_rejections: Sample =
            self.rejected_ns.iter().map(|at_ns| occupancy.at(*at_ns).into()).collect();
        let slots = at_rejections.quantile(0.5).round();
        let above_count =
            self.accepted.iter().filter(|call| f64::from(occupancy.at(call.start_ns)) > slots).count();
        let is_sharp = at_rejections.quantile(0.25) >= 0.9 * slots && 20 * above_count <= self.accepted.len();
        let is_rare = occupancy.seconds_from(slots as u32) < 0.95 * occupancy.seconds_from(0);
        (is_sharp && slots >= 1.0 && (is_rare || self.rejected_ns.len() > self.accepted.len()))
            .then_some(slots as u32)
    }

    /// The quota that is the most constant between rejections, with its relative spread.
    fn quota(&self, is_of_one_model: bool) -> Option<(Supply, f64)> {
        // Input tokens are nearly all tokens, so a quota on a part has to fit much better.
        let all = [
            (Counted::Requests, 1.0),
            (Counted::Tokens, 1.0),
            (Counted::InputTokens, 2.0),
            (Counted::OutputTokens, 2.0),
        ];
        let kinds = &all[..if is_of_one_model { 4 } else { 2 }];
        WINDOWS_S.into_iter().find_map(|length_s| {
            let windows = Some(self.windows(length_s)).filter(|windows| windows.len() >= WINDOW_COUNT_MIN)?;
            let fits = kinds.iter().flat_map(|(counts, penalty)| {
                let fits = self.fits(&windows, *counts, length_s == 60.0);
                fits.into_iter().map(move |(supply, spread)| (supply, penalty * spread))
            });
            fits.filter(|(_, spread)| *spread < SPREAD_MAX).min_by(|one, other| one.1.total_cmp(&other.1))
        })
    }

    /// The amounts per minute that are more constant over `windows` than chance allows, with their relative spreads.
    fn fits(&self, windows: &[(i64, i64)], counts: Counted, may_reset: bool) -> Vec<(Supply, f64)> {
        let amounts: Vec<(f64, f64)> = windows.iter().map(|window| self.amount(*window, counts)).collect();
        // A quota that refills grows with the window. One that resets allows the same in any window of about a minute.
        let refilled: Sample = amounts.iter().map(|(amount, seconds)| 60.0 * amount / seconds).collect();
        let totals: Sample = amounts.iter().map(|(amount, _)| *amount).collect();
        // Without a quota, the amount in a window would vary at least as that of Poisson arrivals does.
        let charges: Sample = self.accepted.iter().map(|call| charge(call, counts)).collect();
        let chance_cv = ((1.0 + charges.cv() * charges.cv()) * charges.mean_s() / totals.mean_s()).sqrt();
        let fit = |per_minute: Sample| {
            let median = per_minute.quantile(0.5);
            let errors: Sample =
                per_minute.values().iter().map(|amount| (amount / median - 1.0).abs()).collect();
            let spread = errors.quantile(CLOSE_RATIO);
            let chance = libm::erf(spread / chance_cv / std::f64::consts::SQRT_2);
            let gain = (windows.len() - 1) as f64 * divergence(CLOSE_RATIO, chance);
            (median >= 1.0 && chance < CLOSE_RATIO && gain >= QUOTA_GAIN_MIN)
                .then_some((Supply::PerMinute(counts, median), spread))
        };
        std::iter::once(refilled).chain(may_reset.then_some(totals)).filter_map(fit).collect()
    }

    /// Disjoint periods from one rejection to another about `length_s` later.
    fn windows(&self, length_s: f64) -> Vec<(i64, i64)> {
        let (length_ns, mut windows, mut first) = ((length_s * 1e9) as i64, Vec::new(), 0);
        while let Some(from_ns) = self.rejected_ns.get(first) {
            let next = self.rejected_ns.partition_point(|at_ns| *at_ns < from_ns + length_ns);
            let error_ns = |last: &usize| (self.rejected_ns[*last] - from_ns - length_ns).abs();
            let nearest = [next - 1, next]
                .into_iter()
                .filter(|last| *last < self.rejected_ns.len())
                .min_by_key(error_ns);
            match nearest.filter(|last| error_ns(last) <= length_ns / 4) {
                Some(last) => {
                    windows.push((*from_ns, self.rejected_ns[last]));
                    first = last;
                }
                None => first += 1,
            }
        }
        windows
    }

    /// What the accepted calls have used in a window, and its seconds.
    fn amount(&self, (from_ns, until_ns): (i64, i64), counts: Counted) -> (f64, f64) {
        let [first, end] =
            [from_ns, until_ns].map(|at_ns| self.accepted.partition_point(|call| call.start_ns < at_ns));
        (
            self.accepted[first..end].iter().map(|call| charge(call, counts)).sum(),
            (until_ns - from_ns) as f64 / 1e9,
        )
    }
}
