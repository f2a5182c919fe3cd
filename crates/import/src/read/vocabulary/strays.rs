//! Removes the traces that are no requests to the agents, such as health checks and the creation of an agent.
//!
//! Such a trace has no model call, tool or agent. It also differs from the requests with such work: by the name of its
//! root, by being a known health check, or by taking almost no time on a route that they do not state. So a request
//! that fails early stays.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_numbers::upper_median;

use super::hedges::{PAIR_COUNT_MIN, TIMER_RATIO_MAX};
use crate::common::{ascending, grouped};
use crate::read::record::{LeftOut, Name, PROBE_SERVICE, Record, Span, SpanKind, is_near};

/// The names of requests contain IDs if there are more than this many, and most requests have their own.
const PLAIN_NAME_COUNT_MAX: usize = 2;

/// A trace without work is no request if the median request with work takes this many times as long.
const DURATION_FACTOR: f64 = 100.0;

/// `routes` has the hash of the route for each trace that states one.
pub(super) fn remove(health_checks: &BTreeSet<u64>, routes: &BTreeMap<u64, u64>, record: &mut Record) {
    let is_job = |span: &Span| span.kind == SpanKind::Job;
    let is_real = |span: &Span| !is_job(span) && !record.probe_clients.contains_key(&span.file);
    record.has_jobs_beside_probe = !record.probe_clients.is_empty()
        && record.spans.iter().any(is_job)
        && !record.spans.iter().any(is_real);
    let is_work = |span: &&Span| !matches!(span.kind, SpanKind::Other | SpanKind::Job);
    let mut kept: BTreeSet<u64> = record.spans.iter().filter(is_work).map(|span| span.trace).collect();
    let has_work = !kept.is_empty();
    remove_polls(&kept, record);
    let is_check = |span: &Span| health_checks.contains(&span.trace);
    if !has_work && (health_checks.is_empty() || record.spans.iter().all(is_check)) {
        return;
    }
    let callers = missing_callers(&record.spans, &kept);
    let roots = || {
        record.spans.iter().filter(|span| span.parent == 0 || callers.contains(&(span.trace, span.parent)))
    };
    let entries: BTreeSet<Name> =
        roots().filter(|root| kept.contains(&root.trace)).map(|root| root.name).collect();
    // If the names of requests contain IDs, only a name that repeats is evidence.
    let have_ids = entries.len() > PLAIN_NAME_COUNT_MAX.max(kept.len() / 2);
    let mut counts: BTreeMap<Name, usize> = BTreeMap::new();
    roots().for_each(|root| *counts.entry(root.name).or_default() += 1);
    let working = roots().filter(|root| kept.contains(&root.trace));
    let working_routes: BTreeSet<&u64> = working.clone().filter_map(|root| routes.get(&root.trace)).collect();
    let least_s =
        upper_median(&ascending(working.map(Span::seconds).collect())).unwrap_or(0.0) / DURATION_FACTOR;
    let failed: BTreeSet<u64> =
        record.spans.iter().filter(|span| span.has_failed).map(|span| span.trace).collect();
    let is_trivial = |root: &&Span| {
        let is_served = routes.get(&root.trace).is_some_and(|route| working_routes.contains(route));
        health_checks.contains(&root.trace)
            || root.seconds() < least_s
                && entries.contains(&root.name)
                && !is_served
                && !failed.contains(&root.trace)
    };
    let is_alike =
        |root: &&Span| !has_work || entries.contains(&root.name) || have_ids && counts[&root.name] == 1;
    let (trivial, requests): (Vec<&Span>, Vec<&Span>) =
        roots().filter(|root| !kept.contains(&root.trace)).filter(is_alike).partition(is_trivial);
    kept.extend(requests.iter().map(|root| root.trace));
    if !trivial.is_empty() {
        record.warnings.push(format!(
            "{} requests without a model call or tool are skipped as health checks, by their route, their client or \
             their short duration",
            trivial.len()
        ));
    }
    if has_work && record.spans.iter().any(is_job) {
        let warning = "the jobs are skipped, because the input also has spans; import them separately";
        record.warnings.push(warning.to_owned());
    }
    // A trace without a root may be a request that the recording has cut.
    let is_stray =
        |root: &&Span| !kept.contains(&root.trace) && record.names.text(root.service) != PROBE_SERVICE;
    let strays: BTreeSet<u64> = roots().filter(is_stray).map(|root| root.trace).collect();
    if record.details.iter().any(|detail| detail.is_accepted && strays.contains(&detail.trace)) {
        record.leave_open(
            "requests were answered with status 202, and their work is in other traces, so its wait is unknown",
            "propagate the trace context to the worker, or import the log of the jobs",
        );
    }
    record.outside_count +=
        record.skip_spans(LeftOut::Aside, &mut |span| strays.contains(&span.trace)) as u64;
}

/// Removes the traces without a root and without work whose spans start at a fixed interval. Where callers record no spans,
/// the requests lack a root too. A loop then differs from them by its many polls in one trace, and by being rare.
fn remove_polls(working: &BTreeSet<u64>, record: &mut Record) {
    let spans = &record.spans;
    let rooted: BTreeSet<u64> = spans.iter().filter(|span| span.parent == 0).map(|span| span.trace).collect();
    let rootless =
        || spans.iter().filter(|span| !rooted.contains(&span.trace) && !working.contains(&span.trace));
    let ids: BTreeSet<(u64, u64)> = rootless().map(|span| (span.trace, span.id)).collect();
    let orphans = rootless().filter(|span| !ids.contains(&(span.trace, span.parent)));
    let mut polls = periodic(orphans.map(|span| (span.trace, span)));
    if !polls.is_empty()
        && 2 * polls.len() >= spans.iter().map(|span| span.trace).collect::<BTreeSet<u64>>().len()
    {
        polls.clear();
    }
    polls.extend(periodic(rootless().filter(|_| !rooted.is_empty()).map(|span| (span.instance, span))));
    if !polls.is_empty() {
        let count = record.skip_spans(LeftOut::Aside, &mut |span| polls.contains(&span.trace));
        record.outside_count += count as u64;
        record.warn(format!("{count} periodic spans whose parent is missing are skipped as polls"));
    }
}

/// The traces of the spans that start at a fixed interval, among those with the same name and key.
fn periodic<'s, Key: Ord>(spans: impl Iterator<Item = (Key, &'s Span)>) -> BTreeSet<u64> {
    let mut traces = BTreeSet::new();
    for mut starts in
        grouped(spans.map(|(key, span)| ((span.name, key), (span.start_ns, span.trace)))).into_values()
    {
        starts.sort_unstable();
        let gaps = ascending(starts.windows(2).map(|pair| (pair[1].0 - pair[0].0) as f64).collect());
        // The quartiles agree.
        if gaps.len() >= PAIR_COUNT_MIN
            && gaps[gaps.len() / 4] > 0.0
            && is_near(gaps[gaps.len() / 4], gaps[3 * gaps.len() / 4], TIMER_RATIO_MAX)
        {
            traces.extend(starts.into_iter().map(|(_, trace)| trace));
        }
    }
    traces
}

/// The parents that the recording lacks, with their traces, whose children count as roots. If most `working` traces have no
/// root, callers record no spans. Otherwise the recording may have cut a request, unless no request has such a child.
fn missing_callers(spans: &[Span], working: &BTreeSet<u64>) -> BTreeSet<(u64, u64)> {
    let of_requests = || spans.iter().filter(|span| working.contains(&span.trace));
    let have_roots = 2 * of_requests().filter(|span| span.parent == 0).count() >= working.len();
    let usual: BTreeSet<Name> = of_requests().filter(|_| have_roots).map(|span| span.name).collect();
    let others = spans.iter().filter(|span| !usual.contains(&span.name));
    let mut parents: BTreeSet<(u64, u64)> = others.map(|span| (span.trace, span.parent)).collect();
    for span in spans {
        parents.remove(&(span.trace, span.id));
    }
    parents
}
