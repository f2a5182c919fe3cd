//! The checks of a forecast that the recordings alone decide.

use ceiling_scenario::EvidenceCheck;

use super::reached::failure_ratio;
use super::{Deck, Structure};
use crate::common::{ImportCaveat, duration, most_within};
use crate::limits::{Limits, Subject, thresholds};
use crate::read::record::Record;
use crate::requests::load::{Arrivals, Load};
use crate::requests::{Recording, WorkKind, Workload};

/// A shorter peak is a burst, not a load to size for.
pub(super) const PEAK_S_MIN: f64 = 300.0;
/// A peak of fewer mean latencies is a burst too.
const PEAK_LATENCIES_MIN: f64 = 10.0;
/// The most burstiness (variance ÷ mean) of the starts of sessions that excuses a peak.
const DISPERSION_MAX: f64 = 30.0;
/// Chance may also add this many bursts to a window.
const BURST_COUNT: f64 = 2.0;
/// Each length of a window that is tried is this many times the previous one.
const LENGTH_FACTOR: f64 = 4.0;

/// A caveat for each question that the input leaves open. Its requests may then seem slower than they are.
pub(super) fn of_input(record: &Record) -> impl Iterator<Item = ImportCaveat> {
    record.open_questions.iter().map(|(what, remedy)| ImportCaveat {
        underestimates: true,
        ..ImportCaveat::warning(what, remedy).failing(EvidenceCheck::Complete)
    })
}

/// Fails if more work was waiting at the end of a recording than ever ran at once, and no workers are known.
pub(super) fn backlog(record: &Record, limits: &Limits, structure: &Structure) -> Option<ImportCaveat> {
    let has_workers = limits.list.iter().any(|limit| matches!(limit.subject, Subject::Workers { .. }));
    let what = "work piled up in a queue after its requests were answered, and no limit explains that";
    let caveat = ImportCaveat::warning(what, "state how many jobs run at once with `--workers`");
    let is_long =
        record.unbegun_count > thresholds::REJECTION_COUNT_MIN.max(structure.peak_call_count as usize);
    (is_long && !has_workers).then(|| caveat.overestimating().unexplained())
}

/// A caveat for each check that fails.
pub(super) fn failed(
    workload: &Workload,
    load: &Load,
    deck: &Deck,
    structure: &Structure,
) -> Vec<ImportCaveat> {
    if workload.kind == WorkKind::Requests {
        return Vec::new();
    }
    let requests = &workload.requests;
    let peak = &workload.recordings[load.peak_index];
    let complete = workload.gap.as_ref().map(|what| {
        ImportCaveat::warning(
            what,
            "state the fraction of the requests that was recorded, as in `--sampled 10%`",
        )
        .failing(EvidenceCheck::Complete)
    });
    let tests = workload.recordings.iter().filter(|one| one.is_test);
    let ratio = tests.map(|one| failure_ratio(requests, one)).fold(0.0, f64::max);
    let of_probe = (ratio >= thresholds::TEST_FAILURE_RATIO_MAX).then(|| {
        let pct = 100.0 * ratio;
        let what =
            format!("{pct:.0} % of the requests of a load test or probe failed, and no limit explains it");
        ImportCaveat::warning(what, "find the cause in the application's log, and probe again")
            .overestimating()
    });
    let at_the_peak = missed_peak(peak, load, structure).or_else(|| heavier_recording(workload, load, deck));
    let at_the_peak = at_the_peak.map(|one| one.failing(EvidenceCheck::AtThePeak));
    [super::failures::doubt(requests, peak), complete, at_the_peak, of_probe].into_iter().flatten().collect()
}

/// Fails if more requests arrived in some window than the scenario's peak explains.
fn missed_peak(peak: &Recording, load: &Load, structure: &Structure) -> Option<ImportCaveat> {
    let Arrivals::Open { rate_hz, gap_cv, busiest_hz } = &load.arrivals else { return None };
    let rate_hz = busiest_hz.unwrap_or(rate_hz.mean) / peak.weight;
    let per_session = structure.replayed_count as f64 / structure.session_count as f64;
    let dispersion = (gap_cv * gap_cv).clamp(1.0, DISPERSION_MAX) * (2.0 * per_session - 1.0);
    let starts_ns: Vec<i64> = peak.settled().map(|one| one.start_ns).collect();
    let mut length_s = PEAK_S_MIN.max(PEAK_LATENCIES_MIN * structure.latency.mean);
    while length_s < peak.seconds() && load.schedule.is_none() {
        let count = most_within(&starts_ns, |ns| (ns as f64) < 1e9 * length_s) as f64;
        let expected = rate_hz * length_s;
        let chance =
            thresholds::PEAK_DEVIATIONS_MAX * (expected * dispersion).sqrt() + BURST_COUNT * dispersion;
        if count > thresholds::PEAK_FACTOR_MAX * expected + chance {
            let length = duration(length_s);
            let factor = count / expected;
            let what = format!(
                "within {length}, requests arrived {factor:.1} times as fast as at the scenario's peak"
            );
            return Some(ImportCaveat::warning(what, "import only that busy period"));
        }
        length_s *= LENGTH_FACTOR;
    }
    None
}

/// Fails if a recording with fewer requests per second has a higher load on some limit.
fn heavier_recording(workload: &Workload, load: &Load, deck: &Deck) -> Option<ImportCaveat> {
    let least = thresholds::PEAK_FACTOR_MAX * deck.strains[load.peak_index].utilization;
    let mut others = workload.real().iter().zip(&deck.strains);
    let is_heavier = others.any(|(one, strain)| one.is_long() && strain.utilization > least);
    let what = "a recording with fewer requests has larger ones, and a higher load than the scenario";
    is_heavier.then(|| ImportCaveat::warning(what, "plan that recording by itself"))
}
