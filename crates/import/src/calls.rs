//! Calls: whether calls of models and tools that name no agent, one after the other, are steps that a program hands out, or
//! the loop of a single agent.
//!
//! Both look alike. Where a program spends time between them, and most workflows make the same ones, they are steps: then
//! that time is the program's, and it can be full.

use super::record::Name;
use super::sample::Sample;
use super::shape::Shape;
use super::work::{Piece, Work, in_one};

/// What a framework takes between two calls of a loop: no more than this, in seconds.
const FRAMEWORK_S: f64 = 0.02;

/// How such calls were read, with the median time between two, in seconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Calls {
    /// As steps.
    Steps(f64),
    /// As a loop, since next to nothing lies between them.
    Loop(f64),
    /// As a loop, since they differ from one workflow to the next.
    Varied,
}

/// Decides for all workflows of a record, and makes their pieces so; `None` if there are no such calls.
pub(super) fn settle(works: &mut [Vec<Work>]) -> Option<Calls> {
    let gaps_s: Sample = works.iter().flatten().flat_map(gaps_s).collect();
    let gap_s = gaps_s.quantile(0.5);
    let calls = if gaps_s.count() == 0 {
        None
    } else if gap_s <= FRAMEWORK_S {
        Some(Calls::Loop(gap_s))
    } else {
        let named: Vec<Work> = works.iter().flatten().map(as_steps).collect();
        Some(if Shape::of(named.iter()).is_whole { Calls::Varied } else { Calls::Steps(gap_s) })
    };
    for work in works.iter_mut().flatten() {
        match calls {
            Some(Calls::Steps(_)) => *work = as_steps(work),
            _ => work.pieces = in_one(&work.pieces, work.lead),
        }
    }
    calls
}

/// What lies between calls that name no agent, where nothing else is under way. Behind a failure it is a pause.
fn gaps_s(work: &Work) -> impl Iterator<Item = f64> {
    let is_call = |piece: &Piece| piece.agent == Name::NONE && piece.call != Name::NONE;
    let pairs = work.pieces.windows(2).filter(move |pair| pair.iter().all(is_call) && !pair[0].has_failed);
    let gaps_ns = pairs.map(|pair| pair[1].start_ns - pair[0].end_ns);
    gaps_ns.filter(|gap_ns| *gap_ns >= 0).map(|gap_ns| gap_ns as f64 / 1e9)
}

/// The workflow with its calls as steps, each of a role that is called like them.
fn as_steps(work: &Work) -> Work {
    let named = |piece: &Piece| match piece.agent {
        Name::NONE if piece.call != Name::NONE => Piece { agent: piece.call, ..*piece },
        Name::NONE => Piece { agent: work.lead.unwrap_or_default(), ..*piece },
        _ => *piece,
    };
    Work { pieces: work.pieces.iter().map(named).collect(), ..work.clone() }
}
