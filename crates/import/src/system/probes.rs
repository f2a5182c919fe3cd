//! Checks the limits against every step of the latest probe, and states what that probe has found.
//!
//! With n requests in flight, the throughput is at most n ÷ the latency of a light load, and at most what the tightest limit
//! allows. A step that stays far below both has met a limit that the scenario lacks.

use ceiling_numbers::significant;
use ceiling_scenario::EvidenceCheck;

use super::reached::failure_ratio;
use crate::common::{ImportCaveat, Occupancy, highest, mean_of};
use crate::limits::{Evidence, Limit, Limits, Subject, Supply, thresholds};
use crate::requests::{Recording, Requests, Workflow, Workload};

/// The fewest requests from which a latency is taken.
const REQUEST_COUNT_MIN: usize = 10;
/// From this fraction upward, the failures are the finding of a probe.
const FAILURE_RATIO_MIN: f64 = 0.02;

/// A successful request, with the mean number in flight while it lasted.
type Leveled<'w> = (f64, &'w Workflow);

pub(super) fn latest(workload: &Workload) -> Option<&Recording> {
    workload.recordings.iter().filter(|one| one.is_probe()).max_by_key(|one| one.from_ns)
}

/// Returns a caveat if a step contradicts the limits. The tightest of them is then no longer called measured.
pub(super) fn misfit(workload: &Workload, limits: &mut Limits) -> Option<ImportCaveat> {
    let requests = &workload.requests;
    let all = by_level(latest(workload)?, requests);
    let light = all.get(..REQUEST_COUNT_MIN)?;
    let light_s = mean_of(light.iter().map(|(_, one)| one.latency_s()));
    // The server was fitted to this probe, or explains its slowdown.
    if limits.servers.iter().any(|server| server.has_answered_probe(requests)) {
        return None;
    }
    let allowed_hz = |limit: &Limit| {
        1.0 / mean_of(light.iter().map(|(_, one)| limit.demands[one.request as usize].into()))
    };
    // A mock has no quota.
    let slots = limits.list.iter_mut().filter(|limit| matches!(limit.supply, Supply::Slots(_)));
    let tightest = highest(slots, |limit| -allowed_hz(limit));
    let capacity_hz = tightest.as_deref().map_or(f64::INFINITY, allowed_hz);
    let is_of_application = tightest.as_ref().is_some_and(|one| matches!(one.subject, Subject::Spans(_)));
    let steps = all.chunk_by(|one, next| (one.0 as u32).max(1).ilog2() == (next.0 as u32).max(1).ilog2());
    let (level, measured_hz, expected_hz) =
        steps.rev().filter(|step| step.len() >= REQUEST_COUNT_MIN).find_map(|step| {
            let level = mean_of(step.iter().map(|(level, _)| *level));
            let measured_hz = level / mean_of(step.iter().map(|(_, one)| one.latency_s()));
            let expected_hz = capacity_hz.min(level / light_s);
            let is_off = expected_hz > thresholds::PROBE_SHORTFALL_FACTOR_MAX * measured_hz
                || is_of_application && measured_hz > thresholds::PROBE_EXCESS_FACTOR_MAX * capacity_hz;
            is_off.then_some((level, measured_hz, expected_hz))
        })?;
    let is_too_slow = measured_hz > expected_hz;
    let about = tightest.as_ref().filter(|_| is_too_slow).map(|limit| limit.name(requests.labels.texts()));
    if let Some(limit) = tightest.filter(|limit| limit.is_measured()) {
        limit.evidence = Evidence::Assumed;
    }
    let what = format!(
        "with {level:.0} clients, the probe completed {} requests/s, but the scenario would complete {}",
        significant(measured_hz, 3),
        significant(expected_hz, 3)
    );
    let remedy = match is_too_slow {
        true => "state the size of the limit with `--pool` or `--workers`",
        false => "find what the requests wait for, and state its size with `--pool` or `--workers`",
    };
    let caveat = ImportCaveat::warning(what, remedy).failing(EvidenceCheck::Reproduces);
    Some(ImportCaveat { overestimates: !is_too_slow, underestimates: is_too_slow, about, ..caveat })
}

/// The successful requests of a probe, in ascending order of their levels.
fn by_level<'w>(probe: &'w Recording, requests: &Requests) -> Vec<Leveled<'w>> {
    let occupancy = Occupancy::new(probe.workflows.iter().map(|one| (one.start_ns, one.end_ns)));
    let total_ns = occupancy.progress(|count| count);
    let has_succeeded =
        |one: &&Workflow| !one.is_abandoned && !requests.has_failed(one.request) && one.latency_ns() > 0;
    let leveled = |one: &'w Workflow| (total_ns(one.start_ns, one.end_ns) / one.latency_ns() as f64, one);
    let mut all: Vec<Leveled<'w>> = probe.workflows.iter().filter(has_succeeded).map(leveled).collect();
    all.sort_by(|one, other| one.0.total_cmp(&other.0));
    all
}

/// What a plan takes from the latest probe, as a clause: its failures, its `misfit`, or the measured limits.
pub(super) fn finding(workload: &Workload, limits: &Limits, misfit: Option<&ImportCaveat>) -> Option<String> {
    let (probe, requests) = (latest(workload)?, &workload.requests);
    let rejected_count = probe.workflows.iter().filter(|one| one.is_abandoned).count();
    let ratio = failure_ratio(requests, probe) + rejected_count as f64 / probe.workflows.len() as f64;
    let failures = (ratio >= FAILURE_RATIO_MIN)
        .then(|| format!("{:.0} % of the requests are rejected or fail", 100.0 * ratio));
    let measured = limits.list.iter().filter(|limit| limit.is_measured());
    let sizes =
        measured.map(|limit| format!("{} = {}", limit.key(requests.labels.texts()), limit.supply.amount()));
    let all = sizes.chain(failures).chain(misfit.map(|caveat| caveat.what.clone()));
    all.reduce(|all, one| format!("{all}; {one}"))
}
