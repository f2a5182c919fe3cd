//! What `ceiling check` says back about kinds of work with their own streams.

use ceiling_core::kernel::SimTime;
use ceiling_model::workload::{ArrivalPlan, Phases, WorkloadPlan};
use ceiling_scenario::Scenario;

use super::LoneRequest;
use crate::answer::Demand;

/// The scenario in which only the `kind` with this index arrives.
pub(super) fn with_only(scenario: &Scenario, kind: usize) -> Scenario {
    scenario.changed(|own| {
        let workload = &mut own.workload;
        workload.arrivals = workload.arrivals_of(kind).clone();
        workload.streams.clear();
        workload.kinds.0.iter_mut().enumerate().for_each(|(index, one)| one.has_stream = index != kind);
    })
}

/// What all kinds together demand of each limit in one second of its heaviest part, the tightest first. `requests` has each
/// kind alone. A batch takes whatever it gets, so it is left out.
pub(super) fn peak_demands(scenario: &Scenario, requests: &[Option<LoneRequest>]) -> Vec<Demand> {
    let workload = &scenario.workload;
    let own = || requests.iter().enumerate().filter_map(|(kind, request)| Some((kind, request.as_ref()?)));
    let mut starts: Vec<SimTime> =
        workload.judged_parts().spans_ns().map(|(_, span)| SimTime::from_ns(span.start)).collect();
    starts.push(SimTime::ZERO);
    let mut all: Vec<Demand> = Vec::new();
    for first in own().flat_map(|(_, request)| &request.demands) {
        let id = &first.resource.id;
        // A quota for a day, and a pool that closes, meet the mean load.
        let is_averaged = first.size.period_s > Some(3_600.0) || scenario.pools().timetable_of(id).is_some();
        let in_part = |at: &SimTime| {
            let of_kind = |(kind, request): (usize, &LoneRequest)| {
                let amount = request.demands.iter().find(|one| one.resource.id == *id)?.amount;
                let phases = workload.stream_of(kind).map_or(&workload.phases, |stream| &stream.phases);
                let load = phases
                    .phase_at(*at)
                    .filter(|_| !is_averaged)
                    .map_or(phases.cycle_load(), |phase| phase.load);
                Some(amount * load * rate_hz(workload, kind, request, phases)?)
            };
            own().filter_map(of_kind).sum::<f64>()
        };
        let amount = starts.iter().map(in_part).fold(0.0, f64::max);
        if amount > 0.0 && all.iter().all(|known| known.resource.id != *id) {
            all.push(Demand { amount, peak_ratio: 1.0, ..first.clone() });
        }
    }
    all.sort_by(|one, other| one.capacity_hz().total_cmp(&other.capacity_hz()));
    all
}

/// The requests per second of a `kind` at a load of 1 in its `phases`.
fn rate_hz(workload: &WorkloadPlan, kind: usize, request: &LoneRequest, phases: &Phases) -> Option<f64> {
    let rate_hz = match workload.arrivals_of(kind) {
        ArrivalPlan::Bursts(_) => return None,
        ArrivalPlan::Closed { .. } => request.rate_hz? / phases.peak().map_or(1.0, |(phase, _)| phase.load),
        arrivals => arrivals.rate_hz(1)?,
    };
    Some(rate_hz * workload.kinds.share_of_stream(kind))
}
