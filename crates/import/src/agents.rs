//! Agents: how many agents or workers a record shows.

use std::collections::{BTreeMap, BTreeSet};

use super::coordinator::at_once;
use super::record::Name;
use super::recording::Recording;
use super::shape::Shape;
use super::work::Piece;

/// Agents or workers that were there at the same time: from their first work to their last, if it is told whose it was.
pub(super) fn agent_count(recording: &Recording) -> u32 {
    let mut workers: BTreeMap<u64, (i64, i64)> = BTreeMap::new();
    let pieces = || recording.works.iter().flat_map(|work| &work.pieces);
    for piece in pieces() {
        let (from_ns, until_ns) = workers.entry(piece.instance).or_insert((piece.start_ns, piece.end_ns));
        (*from_ns, *until_ns) = ((*from_ns).min(piece.start_ns), (*until_ns).max(piece.end_ns));
    }
    if workers.contains_key(&0) || have_slots(pieces()) {
        return at_once(pieces().map(|piece| (piece.start_ns, piece.end_ns)));
    }
    at_once(workers.into_values())
}

/// Whether workers do several things at once: then what is named are hosts with several slots. Times that were rounded
/// overlap a little.
fn have_slots<'p>(pieces: impl Iterator<Item = &'p Piece>) -> bool {
    let mut all: Vec<&Piece> = pieces.collect();
    all.sort_by_key(|piece| (piece.instance, piece.start_ns));
    let overlaps = all.windows(2).filter(|pair| {
        let shorter_ns = pair.iter().map(|piece| piece.end_ns - piece.start_ns).min().unwrap_or(0);
        pair[0].instance == pair[1].instance && pair[1].start_ns < pair[0].end_ns - shorter_ns / 10
    });
    overlaps.count() * 10 > all.len()
}

/// How many agents of each role there are, if their spans tell which one it was.
pub(super) fn instance_counts(
    shape: &Shape,
    of_shape: &[Vec<Piece>],
    roles: &BTreeMap<Name, String>,
) -> Vec<(String, u32)> {
    let mut instances: BTreeMap<Name, BTreeSet<u64>> = BTreeMap::new();
    for pieces in of_shape {
        for (step, piece) in shape.steps.iter().zip(pieces) {
            if piece.instance == 0 {
                return Vec::new();
            }
            instances.entry(step.agent).or_default().insert(piece.instance);
        }
    }
    instances.iter().map(|(agent, of_role)| (roles[agent].clone(), of_role.len() as u32)).collect()
}
