//! Measures the highest load that a system was seen to handle.

use std::collections::BTreeMap;

use ceiling_core::quantities::Number;
use ceiling_model::workload::RowKind;
use ceiling_scenario::ReachedFile;

use super::Structure;
use crate::common::{ImportCaveat, Occupancy, grouped, sorted};
use crate::limits::finder::throughput::Service;
use crate::limits::{Limit, Limits, Supply, thresholds};
use crate::requests::load::{Arrivals, Load};
use crate::requests::load_tests::Points;
use crate::requests::{Label, Node, Outcome, Recording, Requests, WorkKind, Workflow, Workload};

/// This many starts at a concurrency are enough, however many spans there are.
const START_COUNT_MAX: usize = 200;

pub(super) fn measure(
    workload: &Workload,
    load: &Load,
    limits: &Limits,
    structure: &Structure,
    caveats: &[ImportCaveat],
) -> ReachedFile {
    let requests = &workload.requests;
    let latency_s = structure.latency.mean;
    let mut most = 0;
    let mut sustained = 0.0;
    let mut calls = BTreeMap::<Label, u32>::new();
    let mut real_calls = calls.clone();
    let skews = skews(workload, load);
    if let Some(points) = Points::new(&workload.tests) {
        let level = points.most_productive().load.answers.rate_hz * latency_s;
        // A single load does not show whether its requests have waited.
        most = level.round() as u32;
        sustained = if points.all.len() > 1 { level } else { 0.0 };
    }
    let is_seen = |one: &&Recording| {
        workload.kind != WorkKind::Requests
            && (!one.is_test || failure_ratio(requests, one) < thresholds::TEST_FAILURE_RATIO_MAX)
    };
    for (index, recording) in workload.recordings.iter().enumerate().filter(|(_, one)| is_seen(one)) {
        let answered = recording.workflows.iter().filter(|one| !one.is_abandoned);
        let roots: Vec<(i64, i64)> = answered.map(|one| (one.began_ns, one.end_ns)).collect();
        let level = level_of(&roots, recording);
        let rate_hz = match &load.arrivals {
            Arrivals::Open { busiest_hz: Some(hz), .. } if index == load.peak_index => *hz,
            _ if recording.is_backlog() => recording.workflows.len() as f64 / recording.seconds(),
            _ => recording.rate_hz(),
        };
        most = most.max(level);
        sustained = f64::max(sustained, if recording.is_test { level.into() } else { rate_hz * latency_s });
        for (label, nodes) in innermost_spans(requests, recording) {
            let skew = skews.get(&label).filter(|_| recording.is_test);
            let level = level_with_skew(&nodes, recording, skew.copied());
            for all in std::iter::once(&mut calls).chain((!recording.is_probe()).then_some(&mut real_calls)) {
                all.entry(label).and_modify(|known| *known = level.max(*known)).or_insert(level);
            }
        }
    }
    let of_mock = calls.iter().filter(|(label, _)| requests.models.contains_key(label));
    let real_calls = of_mock.filter_map(|(label, level)| {
        let real = real_calls.get(label).copied().unwrap_or(0);
        (real < *level).then(|| (requests.labels.text(*label).to_owned(), real))
    });
    let real_calls = real_calls.collect();
    let bounded = |(label, level): (Label, u32)| {
        let own = limits.list.iter().filter(|limit| limit.subject.labels().contains(&label));
        (requests.labels.text(label).to_owned(), own.fold(level, within))
    };
    let has_signs = caveats.iter().any(|caveat| caveat.overestimates);
    ReachedFile {
        requests: most,
        sustained: Number::new(ceiling_numbers::rounded(if has_signs { 0.0 } else { sustained }, 3)),
        calls: calls.into_iter().map(bounded).collect(),
        real_calls,
        probe_clients: super::probes::latest(workload).and_then(Recording::probe_clients),
    }
}

/// For each name of an innermost span: the fraction of the real load that its busiest process gets.
fn skews(workload: &Workload, load: &Load) -> BTreeMap<Label, f64> {
    let all = innermost_spans(&workload.requests, &workload.recordings[load.peak_index]);
    let skew = |nodes: &[&Node]| {
        let by_host = grouped(nodes.iter().map(|node| (node.host, ())));
        by_host.values().map(Vec::len).max().unwrap_or(0) as f64 / nodes.len() as f64
    };
    all.into_iter().map(|(label, nodes)| (label, skew(&nodes))).collect()
}

/// The concurrency of `nodes`. If a test has spread them more evenly than the real load, only what one process has handled counts.
fn level_with_skew(nodes: &[&Node], recording: &Recording, skew: Option<f64>) -> u32 {
    let level = level_of(&Vec::from_iter(nodes.iter().map(|node| node.times())), recording);
    let Some(skew) = skew.filter(|skew| *skew < 1.0) else { return level };
    let by_host = grouped(nodes.iter().map(|node| (node.host, node.times())));
    let most = by_host.values().map(|times| level_of(times, recording)).max().unwrap_or(level);
    level.min((f64::from(most) / skew) as u32)
}

/// The fraction of the requests that have failed, but not by a rejection.
pub(super) fn failure_ratio(requests: &Requests, recording: &Recording) -> f64 {
    let has_failed = |one: &&Workflow| !one.is_abandoned && requests.has_failed(one.request);
    recording.workflows.iter().filter(has_failed).count() as f64 / recording.workflows.len() as f64
}

/// Spans that wait inside for a limit are not in service, and work that has waited has reached it.
fn within(level: u32, limit: &Limit) -> u32 {
    let has_waits = limit.count > 0 && limit.is_confirmed();
    match limit.supply {
        Supply::Slots(slots) if has_waits => slots,
        Supply::Slots(slots) if !limit.is_exceeded => level.min(slots),
        _ => level,
    }
}

/// The successful calls of each model and tool, and of the other innermost spans that take much time.
fn innermost_spans<'r>(requests: &'r Requests, recording: &Recording) -> BTreeMap<Label, Vec<&'r Node>> {
    let leaves = recording.nodes(requests).filter(|node| requests.is_leaf(*node));
    let done = leaves.map(|node| requests.node(node)).filter(|node| node.outcome == Outcome::Done);
    let mut all = grouped(done.map(|node| ((node.label, node.kind), node)));
    let total_ns = |nodes: &Vec<&Node>| nodes.iter().map(|node| node.recorded_ns() as f64).sum::<f64>();
    let least_ns = thresholds::REACHED_TIME_RATIO_MIN * all.values().map(total_ns).sum::<f64>();
    all.retain(|(_, kind), nodes| *kind == RowKind::Model || total_ns(nodes) >= least_ns);
    all.into_iter().map(|((label, _), nodes)| (label, nodes)).collect()
}

/// The concurrency at which enough of the spans have started. A sample shows only the mean.
fn level_of(times: &[(i64, i64)], recording: &Recording) -> u32 {
    let occupancy = Occupancy::new(times.iter().copied());
    if recording.is_sampled() {
        return (recording.weight * occupancy.total_s() / recording.seconds()).ceil() as u32;
    }
    let levels = sorted(times.iter().map(|(start_ns, _)| occupancy.at(*start_ns)));
    let count = ((thresholds::REACHED_START_RATIO * levels.len() as f64) as usize).min(START_COUNT_MAX);
    levels.iter().rev().nth(count).copied().unwrap_or(0).max(1).min(unhindered(times, recording))
}

/// In a test, spans that take much longer at the highest load have waited. Returns the most that count as handled.
fn unhindered(times: &[(i64, i64)], recording: &Recording) -> u32 {
    if !recording.is_test {
        return u32::MAX;
    }
    let slowed = Service::measure(times).filter(|one| one.open > thresholds::SLOWER_FACTOR * one.served);
    slowed.map_or(u32::MAX, |one| one.served.ceil() as u32)
}
