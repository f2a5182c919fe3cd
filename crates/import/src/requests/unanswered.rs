//! Gives failed calls the model of the answered ones.
//!
//! A failed call has no response, so it may name its model as the request did, and an answered call as the server did.

use ceiling_model::workload::RowKind;

use super::{Outcome, Requests};
use crate::common::distinct;
use crate::read::record::Record;

/// More failures under another name, as a percentage of the answers, are those of another model.
const FAILED_PCT_MAX: usize = 5;

/// Renames the calls of other models, if only one model ever answers.
pub(super) fn rename(requests: &mut Requests, record: &mut Record) {
    let calls = || requests.nodes.iter().filter(|node| node.kind == RowKind::Model);
    let answered = calls().filter(|call| call.outcome != Outcome::Failed);
    let [label] = distinct(answered.clone().map(|call| call.label))[..] else { return };
    let other_count = calls().filter(|call| call.label != label).count();
    if other_count == 0 || 100 * other_count > FAILED_PCT_MAX * answered.count() {
        return;
    }
    record.notes.push(
        "failed calls that name a model without any answer count as calls of the one that answers".to_owned(),
    );
    requests.models.retain(|model, _| *model == label);
    requests.nodes.iter_mut().filter(|node| node.kind == RowKind::Model).for_each(|call| call.label = label);
}
