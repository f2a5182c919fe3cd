//! Stalls a model server, a lock or a pool.
//!
//! Such a station starts no job, and a model also pauses the calls in service. Unlike at other stations, jobs can leave
//! during the fault, because they time out or release their units. Their cores then stay out of service until its end.

use ceiling_core::kernel::SimTime;

use super::Affected;
use crate::swarm::{Ports, StationId};

pub(super) fn begin<P: Ports>(run: &mut Affected<'_, P>, station: StationId, ends_at: SimTime) {
    let idle_count = run.engine.stations.block(station);
    let stall = run.engine.outages.present().stalls.entry(station).or_default();
    stall.fault_count += 1;
    stall.blocked_count += idle_count;
    stall.ends_at = stall.ends_at.max(ends_at);
    if run.executor.is_model_server(station) {
        run.executor.calls.present().pause_all(run.engine, station);
    }
}

/// Returns the number of cores that the caller must give to waiting jobs.
pub(super) fn end<P: Ports>(run: &mut Affected<'_, P>, station: StationId) -> u32 {
    let stalls = &mut run.engine.outages.present().stalls;
    let stall = stalls.get_mut(&station).expect("a stall ends after it has begun");
    stall.fault_count -= 1;
    if stall.fault_count > 0 {
        return 0;
    }
    let blocked_count = stall.blocked_count;
    stalls.remove(&station);
    run.engine.stations.unblock_idle(station, blocked_count)
}
