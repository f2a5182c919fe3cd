//! Decides whether a scenario replays the failures of its recording.

use ceiling_experiment::analysis::Estimate;
use ceiling_scenario::EvidenceCheck;
use ceiling_search::judge::{REQUESTS_FAILED, TOLERANCE};

use crate::common::{ImportCaveat, Occupancy, Sample};
use crate::limits::thresholds;
use crate::requests::{Recording, Requests};

/// Failures depend on the load if they start at a concurrency that is higher by this many half-widths.
const LEVEL_HALF_WIDTHS_MIN: f64 = 2.0;
/// That concurrency must also be higher by this fraction.
const LEVEL_RATIO_MIN: f64 = 0.2;
/// From this fraction of the tolerated failures upward, chance could decide the verdict of a run.
const NEAR_TOLERANCE_RATIO: f64 = 0.8;
/// The half-width of a 95 % interval, in standard deviations.
const DEVIATION_COUNT: f64 = 1.96;

/// The check that fails if a replay of the failures in `peak` would mislead: they came with the load, or they are too few to
/// show whether they exceed the tolerance. Otherwise each request that has failed does so again, at any load.
pub(super) fn doubt(requests: &Requests, peak: &Recording) -> Option<ImportCaveat> {
    let occupancy = Occupancy::new(peak.workflows.iter().map(|one| (one.start_ns, one.end_ns)));
    let levels = |has_failed: bool| -> Sample {
        let own =
            peak.settled().filter(|one| !one.is_abandoned && requests.has_failed(one.request) == has_failed);
        own.map(|one| occupancy.at(one.start_ns - 1).into()).collect()
    };
    let succeeded = levels(false);
    let failed = levels(true);
    let count = (failed.count() + succeeded.count()) as f64;
    let ratio = failed.count() as f64 / count;
    let share = format!("{:.0} % of the{REQUESTS_FAILED}", 100.0 * ratio);
    let deviation = (TOLERANCE * (1.0 - TOLERANCE) / count).sqrt();
    let caveat = if ratio >= TOLERANCE && succeeded.mean().zip(failed.mean()).is_some_and(is_higher) {
        let what = format!("{share}, mostly under load, and no limit in the scenario causes that");
        ImportCaveat::warning(what, "find their cause, and record again")
    } else if (NEAR_TOLERANCE_RATIO * TOLERANCE..TOLERANCE + DEVIATION_COUNT * deviation).contains(&ratio) {
        let what = format!(
            "{share}, which is within the margin of error of the {} % that may fail",
            100.0 * TOLERANCE
        );
        ImportCaveat::warning(what, "record ten times as many requests")
    } else {
        return None;
    };
    Some(caveat.failing(EvidenceCheck::Reproduces))
}

/// Whether the requests of the `high` concurrency have started at a clearly higher one than those of the `low`.
fn is_higher((low, high): (Estimate, Estimate)) -> bool {
    let low_width = low.half_width.unwrap_or(f64::MAX);
    let high_width = high.half_width.unwrap_or(f64::MAX);
    let least = (LEVEL_HALF_WIDTHS_MIN * libm::hypot(low_width, high_width)).max(LEVEL_RATIO_MIN * low.mean);
    high.count >= thresholds::REJECTION_COUNT_MIN && high.mean - low.mean > least
}
