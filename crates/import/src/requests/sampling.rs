//! Corrects for traces that were sampled at a stated rate.
//!
//! A sampler that prefers slow traces must write its rates to the trace state. One that names only its policies needs
//! `--sampled`.

use std::collections::BTreeMap;

use ceiling_core::random::{mixed, uniform};

use super::file_groups::recordings_of_files;
use super::recording::HOLDOUT_WORKFLOWS_MIN;
use super::workflow::traces;
use crate::common::ascending;
use crate::read::record::{FileSampling, LeftOut, Record, Span};

/// Traces are thinned to the weight below which this fraction of all requests lies.
const WEIGHT_QUANTILE: f64 = 0.9;

/// Weighs the traces of a tail sampler that names only its policies. `kept_ratio` is the fraction of all traces that it has kept.
pub(crate) fn weigh_policies(kept_ratio: Option<f64>, record: &mut Record) {
    let traces: BTreeMap<u64, bool> =
        record.details.iter().filter_map(|detail| Some((detail.trace, detail.is_preferred?))).collect();
    let preferred_count = traces.values().filter(|is_preferred| **is_preferred).count();
    if preferred_count == 0 {
        return;
    }
    let Some(ratio) = kept_ratio.filter(|_| preferred_count < traces.len()) else {
        return record.leave_open(
            "a tail sampler has preferred slow or failed traces",
            "let it keep a random part of the others, and pass the fraction of all traces that it keeps with `--sampled`",
        );
    };
    let weight =
        (traces.len() as f64 / ratio - preferred_count as f64) / (traces.len() - preferred_count) as f64;
    for detail in record.details.iter_mut().filter(|detail| detail.is_preferred == Some(false)) {
        detail.weight = weight as f32;
    }
}

/// Notes the files most of whose traces lack their root. `spans` are sorted by trace.
pub(super) fn find_callers(spans: &[Span], record: &mut Record) {
    let mut majorities: BTreeMap<u16, i64> = BTreeMap::new();
    for trace in traces(spans) {
        *majorities.entry(trace[0].file).or_default() +=
            if trace.iter().all(|span| span.parent != 0) { 1 } else { -1 };
    }
    for (file, sampling) in &mut record.sampling {
        sampling.has_callers = majorities.get(file).is_some_and(|majority| *majority > 0);
    }
}

/// A trace, and the number of requests for which it stands.
struct Weighted {
    trace: u64,
    file: u16,
    weight: f64,
}

/// Thins the traces that were more likely to be kept than others of their recording, such as failed ones. Returns, by file,
/// the number of requests for which each remaining trace stands. `spans` and the details of `record` are sorted by trace.
pub(super) fn equalize(spans: &mut Vec<Span>, record: &mut Record) -> BTreeMap<u16, f64> {
    let mut weights = BTreeMap::new();
    if record.details.iter().all(|detail| detail.weight <= 1.0) {
        return weights;
    }
    let mut dropped = Vec::new();
    for group in groups(spans, record) {
        let weight = thin(&group, &mut dropped);
        weights.extend(group.iter().map(|one| (one.file, weight)));
    }
    dropped.sort_unstable();
    let count = spans.extract_if(.., |span| dropped.binary_search(&span.trace).is_ok()).count();
    record.skip_all(LeftOut::Aside, count);
    if count > 0 {
        record
            .notes
            .push(format!("skipped {} traces that the sampler has favored over others", dropped.len()));
    }
    weights
}

/// The traces of each long recording, which may have its own sampler, and those of all short ones together.
fn groups(spans: &[Span], record: &Record) -> Vec<Vec<Weighted>> {
    let is_probe = |file: u16| record.probe_clients.contains_key(&file);
    let recording_of = recordings_of_files(spans, is_probe);
    let mut recordings: BTreeMap<usize, Vec<Weighted>> = BTreeMap::new();
    for spans in traces(spans).filter(|trace| !is_probe(trace[0].file)) {
        let Span { trace, file, .. } = spans[0];
        let stated = spans.iter().map(|span| f64::from(record.detail(span).weight)).fold(1.0, f64::max);
        let weight =
            if record.sampling.get(&file).is_some_and(FileSampling::is_overruled) { 1.0 } else { stated };
        recordings.entry(recording_of[usize::from(file)]).or_default().push(Weighted { trace, file, weight });
    }
    let (mut long, short): (Vec<_>, Vec<_>) =
        recordings.into_values().partition(|traces| traces.len() >= HOLDOUT_WORKFLOWS_MIN);
    long.push(short.into_iter().flatten().collect());
    long
}

/// Adds the favored `traces` to `dropped`, and returns the weight of the others.
fn thin(traces: &[Weighted], dropped: &mut Vec<u64>) -> f64 {
    let sorted = ascending(traces.iter().map(|one| one.weight).collect());
    let total: f64 = sorted.iter().sum();
    let mut left = WEIGHT_QUANTILE * total;
    let reaches = |weight: &&f64| {
        left -= **weight;
        left <= 0.0
    };
    let common = sorted.iter().find(reaches).copied().unwrap_or(1.0);
    let is_dropped = |one: &&Weighted| uniform(mixed(2, one.trace)) * common > one.weight;
    let kept_count = traces.len() - traces.iter().filter(is_dropped).count();
    dropped.extend(traces.iter().filter(is_dropped).map(|one| one.trace));
    (total / kept_count.max(1) as f64).max(1.0)
}
