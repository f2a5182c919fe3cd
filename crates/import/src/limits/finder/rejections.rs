//! Finds the limits that reject calls: a number of slots without a queue, or a quota per minute.

use ceiling_model::internal::Counted;

use super::{Finder, Finding, divergence};
use crate::common::{Caveat, Occupancy, Sample};
use crate::limits::{Evidence, Limit, Subject, Supply, thresholds};
use crate::requests::{Node, Outcome, Requests};

/// The lengths of the windows that are tried.
const WINDOWS_S: [f64; 2] = [60.0, 15.0];

/// The calls of a group in one recording, in the order of their starts.
struct Attempts<'a> {
    requests: &'a Requests,
    accepted: Vec<&'a Node>,
    rejected_ns: Vec<i64>,
    /// Failures that are shorter than this count as rejections.
    quick_ns: i64,
}

impl Finder<'_> {
    pub(super) fn find_rejections(&mut self) {
        let mut groups = self.groups.candidates();
        let is_root = |label| {
            (0..self.requests.list.len() as u32).any(|request| self.requests.root(request).label == label)
        };
        groups.retain(|group| {
            group.is_of_models || group.is_queued || matches!(group.labels[..], [only] if is_root(only))
        });
        let all = self.test(groups, |group, nodes, _| {
            let attempts = Attempts::collect(self.requests, nodes, group.is_of_models)?;
            let supply = attempts.slots().map(|slots| (Supply::Slots(slots), 0.0));
            let (supply, spread) =
                supply.or_else(|| attempts.quota(group.labels.len() == 1).filter(|_| group.is_of_models))?;
            let count = attempts.rejected_ns.len();
            Some(Finding {
                supply,
                score: count as f64 / (spread + thresholds::QUOTA_SPREAD_MAX.get() / 10.0),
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
        let describe = |mut limit: Limit, _: &i64| {
            if !matches!(limit.subject, Subject::Models { .. }) {
                let what = "the excess waits in the scenario, although it was rejected in the recording";
                limit.remarks.push(Caveat::warning(what, "keep the load below the ceiling"));
            }
            Limit { evidence: Evidence::Rejections, ..limit }
        };
        self.accept(all, mark, describe);
    }
}

fn is_rejected(call: &Node, quick_ns: i64) -> bool {
    call.outcome == Outcome::Rejected || (call.outcome == Outcome::Failed && call.recorded_ns() < quick_ns)
}

impl<'a> Attempts<'a> {
    /// Returns `None` if there are too few rejections.
    fn collect(requests: &'a Requests, nodes: &[u32], are_calls: bool) -> Option<Self> {
        // A span with children has passed on the rejection of one of them.
        let is_own =
            |node: &&u32| requests.is_leaf(**node) || requests.node(**node).outcome != Outcome::Rejected;
        let calls = || nodes.iter().filter(is_own).map(|node| requests.node(*node));
        let answered: Sample = calls()
            .filter(|call| call.outcome == Outcome::Done)
            .map(|call| call.recorded_ns() as f64)
            .collect();
        // If the spans state which calls were rejected, other failures are no rejections.
        let are_marked = calls().filter(|call| call.outcome == Outcome::Rejected).count()
            >= thresholds::REJECTION_COUNT_MIN.count();
        let quick_ns = if are_marked || !are_calls {
            0
        } else {
            (thresholds::QUICK_RATIO.get() * answered.quantile(0.5)) as i64
        };
        let (rejected, accepted): (Vec<&Node>, Vec<&Node>) =
            calls().partition(|call| is_rejected(call, quick_ns));
        let rejected_ns: Vec<i64> = rejected.iter().map(|call| call.start_ns).collect();
        (rejected.len() >= thresholds::REJECTION_COUNT_MIN.count() && !accepted.is_empty())
            .then_some(Attempts { requests, accepted, rejected_ns, quick_ns })
    }

    /// The number of open calls at which calls are rejected, and above which hardly any is accepted.
    fn slots(&self) -> Option<u32> {
        let occupancy = Occupancy::new(self.accepted.iter().map(|call| (call.start_ns, call.end_ns)));
        let at_rejections: Sample =
            self.rejected_ns.iter().map(|at_ns| occupancy.at(*at_ns).into()).collect();
        let slots = at_rejections.quantile(0.5).round();
        let above_count =
            self.accepted.iter().filter(|call| f64::from(occupancy.at(call.start_ns)) > slots).count();
        let is_sharp = at_rejections.quantile(0.25) >= thresholds::REJECTION_LEVEL_RATIO.get() * slots
            && above_count as f64 <= thresholds::ABOVE_SLOTS_RATIO_MAX.get() * self.accepted.len() as f64;
        let is_rare = occupancy.seconds_from(slots as u32)
            < thresholds::FULL_TIME_RATIO_MAX.get() * occupancy.seconds_from(0);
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
            let windows = Some(self.windows(length_s))
                .filter(|windows| windows.len() >= thresholds::QUOTA_WINDOW_COUNT_MIN.count())?;
            let fits = kinds.iter().flat_map(|(counts, penalty)| {
                let fits = self.fits(&windows, *counts, length_s == 60.0);
                fits.into_iter().map(move |(supply, spread)| (supply, penalty * spread))
            });
            fits.filter(|(_, spread)| *spread < thresholds::QUOTA_SPREAD_MAX.get())
                .min_by(|one, other| one.1.total_cmp(&other.1))
        })
    }

    /// The amounts per minute that are more constant over `windows` than chance allows, with their relative spreads.
    fn fits(&self, windows: &[(i64, i64)], counts: Counted, may_reset: bool) -> Vec<(Supply, f64)> {
        let charge = self.requests.charges(counts);
        let amounts: Vec<(f64, f64)> = windows.iter().map(|window| self.amount(*window, &charge)).collect();
        // A quota that refills grows with the window. One that resets allows the same in any window of about a minute.
        let refilled: Sample = amounts.iter().map(|(amount, seconds)| 60.0 * amount / seconds).collect();
        let totals: Sample = amounts.iter().map(|(amount, _)| *amount).collect();
        // Without a quota, the amount in a window would vary at least as that of Poisson arrivals does.
        let charges: Sample = self.accepted.iter().map(|call| charge(call)).collect();
        let chance_cv = ((1.0 + charges.cv() * charges.cv()) * charges.mean_s() / totals.mean_s()).sqrt();
        let fit = |per_minute: Sample| {
            let median = per_minute.quantile(0.5);
            let errors: Sample =
                per_minute.values().iter().map(|amount| (amount / median - 1.0).abs()).collect();
            let spread = errors.quantile(thresholds::QUOTA_CLOSE_RATIO.get());
            let chance = libm::erf(spread / chance_cv / std::f64::consts::SQRT_2);
            let gain = (windows.len() - 1) as f64 * divergence(thresholds::QUOTA_CLOSE_RATIO.get(), chance);
            (median >= 1.0
                && chance < thresholds::QUOTA_CLOSE_RATIO.get()
                && gain >= thresholds::QUOTA_GAIN_MIN.get())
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
    fn amount(&self, (from_ns, until_ns): (i64, i64), charge: &impl Fn(&Node) -> f64) -> (f64, f64) {
        let [first, end] =
            [from_ns, until_ns].map(|at_ns| self.accepted.partition_point(|call| call.start_ns < at_ns));
        (self.accepted[first..end].iter().map(|call| charge(call)).sum(), (until_ns - from_ns) as f64 / 1e9)
    }
}
