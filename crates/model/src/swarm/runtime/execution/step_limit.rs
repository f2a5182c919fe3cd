//! Fails the request of a step whose result does not count.

use ceiling_core::stations::JobId;

use crate::swarm::runtime::engine::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::{Ports, StepLimit};

/// Abandons the request of an `execution` that ends, if it is beyond `limit`. A human gate has no limit.
#[inline(never)]
pub(in crate::swarm) fn enforce<P: Ports>(limit: StepLimit, engine: &mut Engine<P>, execution: JobId) {
    let job = *engine.stations.jobs.get(execution);
    let setback = match limit {
        _ if engine.is_at_gate(job.message.to) => return,
        StepLimit::Time(time_max) if engine.now().since(job.visit.began_at) <= time_max => return,
        StepLimit::Time(_) => Setback::TimeLimit,
        StepLimit::History => Setback::HistoryLimit,
    };
    engine.abandon(job.message.task, setback);
}
