//! A found limit counts only if the scenario then explains its recordings. Otherwise it is a suspicion, and gives no capacity.

use ceiling_scenario::EvidenceCheck;

use super::Backtest;
use crate::common::ImportCaveat;
use crate::limits::{Evidence, thresholds};
use crate::requests::WorkKind;
use crate::system::System;

impl System {
    /// Doubts the found limits if waits remain that none explains, or if the replay differs from the recording.
    pub(super) fn doubt_limits_by_caveats(&mut self) {
        if self.caveats.iter().any(|caveat| caveat.is_unexplained) {
            self.doubt_limits("the scenario does not explain all waits");
        }
    }

    /// Doubts the found limits if a latency of the holdout differs by more than chance and the tolerance of a replay.
    pub(super) fn doubt_limits_by_backtest(&mut self, backtest: &Backtest) {
        // Near saturation, the latency depends on the backlog before the holdout.
        if self.origin.has_overload || backtest.is_wide() {
            return;
        }
        let mut latencies = backtest
            .comparisons
            .iter()
            .filter(|one| ["latency, mean", "latency, median"].contains(&one.what));
        if latencies.any(|one| !one.is_covered() && one.error().abs() > thresholds::REPRODUCED_ERROR_MAX) {
            self.doubt_limits("the backtest misses");
        }
    }

    /// The rows of load tests answer in place of a scenario that contradicts them.
    fn doubt_limits(&mut self, cause: &str) {
        for limit in
            self.limits.list.iter_mut().filter(|limit| limit.is_measured() && self.kind != WorkKind::Requests)
        {
            limit.evidence = Evidence::Suspected;
            let key = limit.key(&self.replay.names);
            let what =
                format!("`{key}` = {} is only a suspected limit, because {cause}", limit.supply.amount());
            let remedy = "look up your limits, and state them with `--workers`, `--pool` or `--set provider.concurrency=N`";
            self.caveats.push(ImportCaveat {
                about: Some(limit.name(&self.replay.names)),
                underestimates: true,
                ..ImportCaveat::warning(what, remedy).failing(EvidenceCheck::Reproduces)
            });
        }
    }
}
