//! Checks the given limits of the provider against the calls that it has accepted and rejected.

use ceiling_model::swarm::Counted;

use super::Finder;
use super::groups::Group;
use super::rejections::Attempts;
use crate::common::Occupancy;
use crate::limits::{Evidence, Limit, Subject, Supply, thresholds};
use crate::requests::Outcome;

const MINUTE_NS: i64 = 60_000_000_000;
/// Some providers enforce a quota on requests in windows of this length.
const SHORT_WINDOW_NS: i64 = 10_000_000_000;
/// A provider may accept the quota of this many minutes at once.
const BURST_MINUTES_MAX: f64 = 2.0;
/// The allowance for the chance of a sample grows with its weight, up to this one.
const ALLOWANCE_WEIGHT_MAX: f64 = 4.0;

impl Finder<'_> {
    /// Marks the given limits of `models` that the recordings contradict. Removes a measured quota if a given one explains
    /// its rejections.
    pub(super) fn check_agreement(&mut self, models: &Group) {
        let members = self.groups.members(self.requests, models);
        let real = members.iter().zip(self.recordings).filter(|(_, one)| !one.is_probe());
        let attempts = |nodes| Attempts::new(self.requests, self.requests.select(nodes).collect(), i64::MIN);
        let all: Vec<_> = real.map(|(nodes, one)| (attempts(nodes), one.weight)).collect();
        let rejected_count: usize = all.iter().map(|(one, _)| one.rejected_ns.len()).sum();
        let has_rejections = rejected_count >= thresholds::REJECTION_COUNT_MIN;
        let is_given = |limit: &Limit| {
            limit.evidence == Evidence::Given && matches!(limit.subject, Subject::Models { .. })
        };
        let mut by_quota = false;
        let mut by_slots = false;
        for limit in self.limits.iter_mut().filter(|limit| is_given(limit)) {
            let explained = all.iter().map(|(one, weight)| one.explained_count(limit.supply, *weight));
            let explains = has_rejections && 2 * explained.sum::<usize>() > rejected_count;
            let Supply::PerMinute(counts, amount) = limit.supply else {
                by_slots |= explains;
                continue;
            };
            if all.iter().any(|(one, weight)| one.exceed(counts, amount, *weight)) {
                limit.exceed("the provider has accepted more during the recording");
            } else if explains && !limit.is_exceeded {
                limit.conflict = None;
                by_quota = true;
            }
        }
        let is_repeated = |limit: &Limit| {
            limit.is_measured()
                && matches!(limit.supply, Supply::PerMinute(..))
                && limit.subject.labels() == models.labels
        };
        self.limits.retain(|limit| !(by_quota && is_repeated(limit)));
        let is_measured = self.limits.iter().any(|limit| limit.evidence == Evidence::Rejections);
        if has_rejections && !by_quota && !by_slots && !is_measured {
            let conflict = format!("{rejected_count} calls were rejected while less of it was in use");
            for limit in self.limits.iter_mut().filter(|limit| is_given(limit)) {
                limit.conflict.get_or_insert(conflict.clone());
            }
        }
    }
}

/// Each call stands for `weight` calls.
impl Attempts<'_> {
    /// Whether the accepted calls have used more than a quota of `amount` per minute allows.
    fn exceed(&self, counts: Counted, amount: f64, weight: f64) -> bool {
        let charge = self.requests.charges(counts);
        let capacity = BURST_MINUTES_MAX * amount * weight.sqrt();
        let mut available = capacity;
        let mut last_ns = self.accepted.first().map_or(0, |call| call.start_ns);
        self.accepted.iter().filter(|call| call.outcome == Outcome::Done).any(|call| {
            let elapsed_ns = (call.start_ns - last_ns) as f64;
            last_ns = call.start_ns;
            let refill = thresholds::QUOTA_EXCESS_FACTOR_MAX * amount * elapsed_ns / MINUTE_NS as f64;
            available = (available + refill).min(capacity) - weight * charge(call);
            available < 0.0
        })
    }

    /// The number of rejections at which nearly all of `supply` was in use.
    fn explained_count(&self, supply: Supply, weight: f64) -> usize {
        // In a sample, the use at an instant is too low by chance half of the time.
        let least = thresholds::EXPLAINING_USE_RATIO * supply.amount()
            / weight
            / weight.min(ALLOWANCE_WEIGHT_MAX).sqrt();
        let Supply::PerMinute(counts, _) = supply else {
            let occupancy = Occupancy::new(self.accepted.iter().map(|call| call.times()));
            let least = if weight > 1.0 { least.floor() } else { least };
            return self.rejected_ns.iter().filter(|at_ns| f64::from(occupancy.at(**at_ns)) >= least).count();
        };
        let charge = self.requests.charges(counts);
        let mut totals = vec![0.0];
        for call in &self.accepted {
            totals.push(totals[totals.len() - 1] + charge(call));
        }
        let until = |at_ns: i64| totals[self.accepted.partition_point(|call| call.start_ns <= at_ns)];
        let is_used = |at_ns: i64, length_ns: i64| {
            until(at_ns) - until(at_ns - length_ns) >= least * length_ns as f64 / MINUTE_NS as f64
        };
        let is_explained = |at_ns: &&i64| {
            is_used(**at_ns, MINUTE_NS) || counts == Counted::Requests && is_used(**at_ns, SHORT_WINDOW_NS)
        };
        self.rejected_ns.iter().filter(is_explained).count()
    }
}
