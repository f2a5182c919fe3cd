//! Leaves out the recordings of another system, whose requests must not be pooled with the others.

use std::collections::BTreeMap;

use ceiling_model::internal::RowKind;

use super::{Label, Recording, Requests, Workload};
use crate::read::record::{LeftOut, Record};

/// Two recordings are of one system if this fraction of their calls has the same names.
const COMMON_RATIO_MIN: f64 = 0.3;
/// A recording with fewer requests may differ by chance.
const REQUEST_COUNT_MIN: usize = 30;

/// Keeps the recordings that are like the one with the most requests.
pub(super) fn remove(workload: &mut Workload, record: &mut Record) {
    let Workload { requests, recordings, .. } = workload;
    let is_real = |one: &&Recording| one.probe_clients().is_none();
    let largest = recordings.iter().filter(is_real).max_by_key(|one| one.workflows.len());
    let Some(own) = largest.filter(|_| recordings.len() > 1).map(|one| mix(requests, one)) else { return };
    let is_unlike = |one: &mut Recording| {
        let common = |(label, ratio): (Label, f64)| own.get(&label).map_or(0.0, |own| own.min(ratio));
        is_real(&&*one)
            && one.workflows.len() >= REQUEST_COUNT_MIN
            && mix(requests, one).into_iter().map(common).sum::<f64>() < COMMON_RATIO_MIN
    };
    let unlike: Vec<_> = recordings.extract_if(.., is_unlike).flat_map(|one| one.workflows).collect();
    if !unlike.is_empty() {
        *record.left_out.entry(LeftOut::Aside).or_default() +=
            unlike.iter().map(|workflow| u64::from(workflow.span_count)).sum::<u64>();
        record.warn(format!(
            "{} requests are skipped, because their recording has other models, tools or jobs than the largest; import \
             different systems separately",
            unlike.len()
        ));
    }
}

/// The fraction of the calls with each name. Without calls, it is that of the innermost spans.
fn mix(requests: &Requests, recording: &Recording) -> BTreeMap<Label, f64> {
    let nodes = || recording.workflows.iter().flat_map(|workflow| requests.nodes_of(workflow.request));
    let is_call = |node: &u32| matches!(requests.node(*node).kind, RowKind::Model | RowKind::Tool);
    let has_calls = nodes().any(|node| is_call(&node));
    let counted = || nodes().filter(|node| if has_calls { is_call(node) } else { requests.is_leaf(*node) });
    let (mut mix, ratio) = (BTreeMap::new(), 1.0 / counted().count() as f64);
    counted().for_each(|node| *mix.entry(requests.node(node).label).or_default() += ratio);
    mix
}
