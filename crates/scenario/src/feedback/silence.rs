//! The feedback loops of `takeover`: agents that reconnect together, and steps that run again.

use ceiling_model::LoopKind;

use super::{FeedbackLoop, longer};
use crate::Loaded;

/// The loops of a topology whose coordinator can drop its agents.
pub(super) fn loops(loaded: &Loaded, topology: usize) -> Vec<FeedbackLoop> {
    let own = &loaded.scenario.topologies[topology];
    let Some(takeover) = own.failover.takeover.filter(|_| own.coordination.coordinator_count(1) > 0) else {
        return Vec::new();
    };
    let key = |key: &str| format!("topology[{topology}].{key}");
    let mut drops = FeedbackLoop::of_timer(LoopKind::Drops, &key("takeover"), takeover);
    let connect = loaded.file.hub_label(topology, "connect").filter(|_| own.failover.has_connect_cost);
    let reconnects = connect.map(|connect| {
        let retry = own.transport.retry;
        let jitter =
            (retry.jitter < 1.0).then(|| vec![format!("{}=\"100 %\"", key("transport.retry.jitter"))]);
        let delays = longer(&key("transport.retry.max_delay"), retry.max_delay, &[4.0, 12.0]);
        let cures = jitter.into_iter().chain(delays).chain(drops.cures.clone()).collect();
        FeedbackLoop {
            timer: takeover,
            cures,
            ..FeedbackLoop::new(LoopKind::Reconnects, format!("{}=\"0 s\"", key(&connect)))
        }
    });
    if own.failover.grace.is_none() && !takeover.is_zero() {
        drops.cures.insert(0, vec![format!("{}=\"{takeover}\"", key("grace"))]);
    }
    reconnects.into_iter().chain([drops]).collect()
}
