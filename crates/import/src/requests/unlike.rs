//! Skips the recordings of another system, whose requests must not be pooled with the others.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_model::workload::RowKind;

use super::{Label, Node, Recording, Requests, Workflow, Workload, workflow};
use crate::read::record::{LeftOut, Record};

/// Two recordings are of one system if this fraction of their calls has the same names.
const COMMON_RATIO_MIN: f64 = 0.3;
/// A recording with fewer requests may differ by chance.
const REQUEST_COUNT_MIN: usize = 30;

/// Keeps the recordings that are like the one with the most requests.
pub(super) fn remove(workload: &mut Workload, record: &mut Record) {
    let Workload { requests, recordings, .. } = workload;
    let is_real = |one: &&Recording| !one.is_probe();
    let largest = recordings.iter().filter(is_real).max_by_key(|one| one.workflows.len());
    let Some(own) = largest.filter(|_| recordings.len() > 1).map(|one| mix(requests, one)) else { return };
    let is_unlike = |one: &mut Recording| {
        let common = |(label, ratio): (Label, f64)| own.get(&label).map_or(0.0, |own| own.min(ratio));
        !one.is_probe()
            && one.workflows.len() >= REQUEST_COUNT_MIN
            && mix(requests, one).into_iter().map(common).sum::<f64>() < COMMON_RATIO_MIN
    };
    let mut skip = |workflows: Vec<Workflow>, cause: &str| {
        if let Some(count) = workflow::skip(&workflows, LeftOut::Aside, record) {
            record.warn(format!("{count} requests are skipped, because {cause}"));
        }
    };
    let cause = "their recording has other models, tools or jobs than the largest; import different systems separately";
    skip(recordings.extract_if(.., is_unlike).flat_map(|one| one.workflows).collect(), cause);
    let real = recordings.iter().filter(is_real).flat_map(|one| nodes(requests, one));
    let known: BTreeSet<(RowKind, Label)> = real.map(|node| (node.kind, node.label)).collect();
    let foreign = recordings.extract_if(.., |one| one.is_probe() && !is_probe_of(&known, requests, one));
    let cause = "their probe lacks the spans of the recording; probe the same application, and let it export its spans";
    skip(foreign.flat_map(|one| one.workflows).collect(), cause);
}

/// Whether a probe has tested the application with the `known` spans. Its mock model may have another name, and call no tool.
fn is_probe_of(known: &BTreeSet<(RowKind, Label)>, requests: &Requests, probe: &Recording) -> bool {
    let others = || nodes(requests, probe).filter(|node| node.kind != RowKind::Model);
    let has_calls = others().count() < nodes(requests, probe).count();
    (has_calls || known.iter().all(|(kind, _)| *kind != RowKind::Model))
        && 2 * others().filter(|node| known.contains(&(node.kind, node.label))).count() >= others().count()
}

fn nodes<'r>(requests: &'r Requests, recording: &'r Recording) -> impl Iterator<Item = &'r Node> {
    recording.nodes(requests).map(|node| requests.node(node))
}

/// The fraction of the calls with each name. Without calls, it is that of the innermost spans.
fn mix(requests: &Requests, recording: &Recording) -> BTreeMap<Label, f64> {
    let nodes = || recording.nodes(requests);
    let is_call = |node: &u32| matches!(requests.node(*node).kind, RowKind::Model | RowKind::Tool);
    let has_calls = nodes().any(|node| is_call(&node));
    let counted = || nodes().filter(|node| if has_calls { is_call(node) } else { requests.is_leaf(*node) });
    let mut mix = BTreeMap::new();
    let ratio = 1.0 / counted().count() as f64;
    counted().for_each(|node| *mix.entry(requests.node(node).label).or_default() += ratio);
    mix
}
