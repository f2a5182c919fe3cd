//! The checks of a forecast that the recordings alone decide.

use ceiling_scenario::internal::EvidenceCheck;
use ceiling_study::analysis::Estimate;

use super::reached::failure_ratio;
use super::{Deck, Structure};
use crate::common::{Caveat, Occupancy, Sample, duration};
use crate::limits::thresholds;
use crate::requests::load::{Arrivals, Load};
use crate::requests::{HOLDOUT_WORKFLOWS_MIN, Recording, Requests, WorkKind, Workload};

/// A shorter peak is a burst, not a load to size for. So is one of fewer than ten latencies.
pub(super) const PEAK_S_MIN: f64 = 300.0;

/// A caveat for each check that fails.
pub(super) fn of_recordings(
    workload: &Workload,
    load: &Load,
    deck: &Deck,
    structure: &Structure,
) -> Vec<Caveat> {
    if workload.kind == WorkKind::Requests {
        return Vec::new();
    }
    let (requests, peak) = (&workload.requests, &workload.recordings[load.peak_index]);
    let complete = workload.gap.as_ref().map(|what| {
        Caveat::warning(what, "state the fraction of the requests that was recorded, as in `--sampled 10%`")
            .failing(EvidenceCheck::Complete)
    });
    let probes = workload.recordings.iter().filter(|one| one.is_test).map(|one| failure_ratio(requests, one));
    let of_probe = probes
        .reduce(f64::max)
        .filter(|ratio| *ratio >= thresholds::TEST_FAILURE_RATIO_MAX.get())
        .map(|ratio| {
            let what = format!(
                "{:.0} % of the requests of a load test or probe failed, and no limit explains it",
                100.0 * ratio
            );
            Caveat::warning(what, "find the cause in the application's log, and probe again").overestimating()
        });
    let at_the_peak = missed_peak(peak, load, structure).or_else(|| heavier_recording(workload, load, deck));
    [
        failures(requests, peak),
        complete,
        at_the_peak.map(|one| one.failing(EvidenceCheck::AtThePeak)),
        of_probe,
    ]
    .into_iter()
    .flatten()
    .collect()
}

/// Fails if many requests have failed, or those at a high concurrency. A replay forecasts only the failures by a limit.
fn failures(requests: &Requests, peak: &Recording) -> Option<Caveat> {
    let occupancy = Occupancy::new(peak.workflows.iter().map(|one| (one.start_ns, one.end_ns)));
    let [succeeded, failed]: [Sample; 2] = [false, true].map(|has_failed| {
        let own =
            peak.settled().filter(|one| !one.is_abandoned && requests.has_failed(one.request) == has_failed);
        own.map(|one| occupancy.at(one.start_ns - 1).into()).collect()
    });
    let ratio = failed.count() as f64 / (failed.count() + succeeded.count()) as f64;
    let is_higher = |(low, high): (Estimate, Estimate)| {
        let chance =
            2.0 * libm::hypot(low.half_width.unwrap_or(f64::MAX), high.half_width.unwrap_or(f64::MAX));
        high.count >= thresholds::REJECTION_COUNT_MIN.count()
            && high.mean - low.mean > chance.max(0.2 * low.mean)
    };
    let depends_on_load = succeeded.mean().zip(failed.mean()).is_some_and(is_higher);
    let what = format!(
        "{:.0} % of the requests failed{}, and the replay forecasts no such failures",
        100.0 * ratio,
        if depends_on_load { ", mostly under load" } else { "" }
    );
    (depends_on_load && ratio >= 0.01 || ratio >= thresholds::FAILURE_RATIO_MAX.get()).then(|| {
        Caveat::warning(what, "find their cause, and record again").failing(EvidenceCheck::Reproduces)
    })
}

/// Fails if more requests arrived in some window than the scenario's peak explains.
fn missed_peak(peak: &Recording, load: &Load, structure: &Structure) -> Option<Caveat> {
    let Arrivals::Open { rate_hz, gap_cv, busiest_hz } = &load.arrivals else { return None };
    let rate_hz = busiest_hz.unwrap_or(rate_hz.mean) / peak.weight;
    let per_session = structure.replayed_count as f64 / structure.session_count as f64;
    let dispersion = (gap_cv * gap_cv).clamp(1.0, 30.0) * (2.0 * per_session - 1.0);
    let starts_ns: Vec<i64> = peak.settled().map(|one| one.start_ns).collect();
    let lengths_s = std::iter::successors(Some(PEAK_S_MIN.max(10.0 * structure.latency.mean)), |length_s| {
        Some(4.0 * length_s)
    });
    lengths_s.take_while(|length_s| *length_s < peak.seconds() && load.schedule.is_none()).find_map(
        |length_s| {
            let count_from = |first: usize| {
                starts_ns[first..].partition_point(|ns| ((ns - starts_ns[first]) as f64) < 1e9 * length_s)
            };
            let (count, expected) = ((0..starts_ns.len()).map(count_from).max()? as f64, rate_hz * length_s);
            let chance =
                thresholds::PEAK_DEVIATIONS_MAX.get() * (expected * dispersion).sqrt() + 2.0 * dispersion;
            (count > thresholds::PEAK_FACTOR_MAX.get() * expected + chance).then(|| {
                let what = format!(
                    "within {}, requests arrived {:.1} times as fast as at the scenario's peak",
                    duration(length_s),
                    count / expected
                );
                Caveat::warning(what, "import only that busy period")
            })
        },
    )
}

/// Fails if a recording with fewer requests per second has a higher load on some limit.
fn heavier_recording(workload: &Workload, load: &Load, deck: &Deck) -> Option<Caveat> {
    let least = thresholds::PEAK_FACTOR_MAX.get() * deck.strains[load.peak_index].utilization;
    let mut others = workload.real().iter().zip(&deck.strains);
    others
        .any(|(one, strain)| one.workflows.len() >= HOLDOUT_WORKFLOWS_MIN && strain.utilization > least)
        .then(|| {
            Caveat::warning(
                "a recording with fewer requests has larger ones, and a higher load than the scenario",
                "plan that recording by itself",
            )
        })
}
