//! Shape: the steps that most workflows of a record have in common, and which of them wait for which.
//!
//! A step waits for those that had ended when it began, in nearly all workflows: in a single one that may be chance. If the
//! workflows differ too much for common steps, each is one step.

use std::collections::BTreeMap;

use super::record::Name;
use super::tokens::Tokens;
use super::work::{Piece, Work};

/// Workflows with more pieces than this are one step: a scenario has 64 at most.
pub(super) const STEPS_MAX: usize = 40;
/// The share of the workflows that has to have a shape.
const SHARE_MIN: f64 = 0.6;
/// The share of them in which a step has to end before another begins to be waited for. The clocks of the rest may be off.
const ORDER_SHARE: f64 = 0.98;

/// Whose step it is, and what it is called: the steps of a workflow in a fixed order.
type Signature = Vec<(Name, Name)>;

/// A step: whose it is, and the steps directly before it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ShapeStep {
    pub(super) agent: Name,
    /// What it is called, if that was written.
    pub(super) name: Name,
    pub(super) after: Vec<u16>,
}

/// What the workflows of a record look like.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Shape {
    pub(super) steps: Vec<ShapeStep>,
    /// The share of the workflows that has these steps.
    pub(super) share: f64,
    /// Whether each workflow counts as one step, since they differ.
    pub(super) is_whole: bool,
    signature: Signature,
    /// For each step, its place in the signature.
    places: Vec<usize>,
}

impl Shape {
    /// The shape that most of these workflows have.
    pub(super) fn of<'w>(works: impl Iterator<Item = &'w Work> + Clone) -> Shape {
        let mut counts: BTreeMap<Signature, usize> = BTreeMap::new();
        let mut all_count = 0_usize;
        for work in works.clone() {
            all_count += 1;
            if let Some(pieces) = in_order(work) {
                *counts.entry(signature(&pieces)).or_default() += 1;
            }
        }
        let most = counts.into_iter().max_by_key(|(steps, count)| (*count, std::cmp::Reverse(steps.len())));
        let share = |count: usize| count as f64 / all_count.max(1) as f64;
        match most {
            Some((signature, count)) if share(count) >= SHARE_MIN => {
                Shape::ordered(works, signature, count, share(count))
            }
            _ => Shape {
                steps: vec![ShapeStep { agent: agent_of_most(works), name: Name::NONE, after: Vec::new() }],
                share: 1.0,
                is_whole: true,
                signature: Vec::new(),
                places: vec![0],
            },
        }
    }

    /// The shape of the `count` workflows with these steps: which waits for which.
    fn ordered<'w>(
        works: impl Iterator<Item = &'w Work>,
        signature: Signature,
        count: usize,
        share: f64,
    ) -> Shape {
        let size = signature.len();
        let mut before_counts = vec![0_usize; size * size];
        for pieces in works.filter_map(in_order).filter(|pieces| self::signature(pieces) == signature) {
            for (one, other) in (0..size).flat_map(|one| (0..size).map(move |other| (one, other))) {
                before_counts[one * size + other] += usize::from(is_before(&pieces[one], &pieces[other]));
            }
        }
        let is_usual = |before_count: &usize| *before_count as f64 >= ORDER_SHARE * count as f64;
        let mut before: Vec<bool> = before_counts.iter().map(is_usual).collect();
        // What is before a step is before all that come after that.
        for via in 0..size {
            for (one, other) in (0..size).flat_map(|one| (0..size).map(move |other| (one, other))) {
                before[one * size + other] |= before[one * size + via] && before[via * size + other];
            }
        }
        let is_before = |one: usize, other: usize| before[one * size + other];
        // How many steps are before each is an order in which none comes before those that it waits for.
        let mut places: Vec<usize> = (0..size).collect();
        places.sort_by_key(|place| (0..size).filter(|other| is_before(*other, *place)).count());
        let after = |place: usize| -> Vec<u16> {
            let before: Vec<usize> = (0..size).filter(|other| is_before(*other, place)).collect();
            let is_last = |one: usize| !before.iter().any(|other| is_before(one, *other));
            let directly = (0..size).filter(|step| before.contains(&places[*step]) && is_last(places[*step]));
            directly.map(|step| step as u16).collect()
        };
        let step = |place: &usize| {
            let (agent, name) = signature[*place];
            ShapeStep { agent, name, after: after(*place) }
        };
        let steps = places.iter().map(step).collect();
        Shape { steps, share, is_whole: false, signature, places }
    }

    /// The pieces of a workflow, one for each step; `None` if it has another shape.
    pub(super) fn pieces(&self, work: &Work) -> Option<Vec<Piece>> {
        if self.is_whole {
            let tokens =
                work.pieces.iter().map(|piece| piece.tokens).fold(Tokens::default(), Tokens::saturating_add);
            let first = work.pieces.first()?;
            let (start_ns, end_ns) = (work.start_ns, work.end_ns);
            return Some(vec![Piece {
                start_ns,
                end_ns,
                asked_ns: (start_ns, end_ns),
                transit_ns: None,
                tokens,
                ..*first
            }]);
        }
        let pieces = in_order(work).filter(|pieces| signature(pieces) == self.signature)?;
        Some(self.places.iter().map(|place| pieces[*place]).collect())
    }

    /// Agents that a workflow needs at the same time, by their names.
    pub(super) fn needs(&self) -> BTreeMap<Name, u32> {
        let levels = self.levels();
        let mut needs: BTreeMap<Name, u32> = BTreeMap::new();
        for level in 0..=levels.iter().copied().max().unwrap_or(0) {
            let mut at_once: BTreeMap<Name, u32> = BTreeMap::new();
            let of_level = self.steps.iter().zip(&levels).filter(|(_, own)| **own == level);
            of_level.for_each(|(step, _)| *at_once.entry(step.agent).or_default() += 1);
            for (agent, count) in at_once {
                let most = needs.entry(agent).or_default();
                *most = (*most).max(count);
            }
        }
        needs
    }

    fn levels(&self) -> Vec<usize> {
        let mut levels: Vec<usize> = Vec::with_capacity(self.steps.len());
        for step in &self.steps {
            let before = step.after.iter().map(|before| levels[usize::from(*before)] + 1);
            levels.push(before.max().unwrap_or(0));
        }
        levels
    }
}

fn agent_of_most<'w>(works: impl Iterator<Item = &'w Work>) -> Name {
    let mut counts: BTreeMap<Name, usize> = BTreeMap::new();
    works.filter_map(|work| work.lead.or(work.pieces.first().map(|piece| piece.agent))).for_each(|agent| {
        *counts.entry(agent).or_default() += 1;
    });
    counts.into_iter().max_by_key(|(_, count)| *count).map_or(Name::NONE, |(agent, _)| agent)
}

/// The pieces of a workflow by whose they are, and those of one agent by their beginning; `None` if they are too many.
fn in_order(work: &Work) -> Option<Vec<Piece>> {
    let mut pieces = work.pieces.clone();
    // Those that begin together are told apart by chance, and not by which of them ended first.
    pieces.sort_by_key(|piece| (piece.agent, piece.step, piece.start_ns, piece.tie_breaker));
    pieces.dedup_by(|next, last| take_retry(last, next));
    (pieces.len() <= STEPS_MAX).then_some(pieces)
}

/// Makes `next` a part of `last` if it is another try of that, and tells whether it is.
fn take_retry(last: &mut Piece, next: &Piece) -> bool {
    let is_retry =
        last.has_failed && (last.agent, last.step) == (next.agent, next.step) && last.end_ns <= next.start_ns;
    if is_retry {
        // What goes back into a queue holds nobody meanwhile.
        let wait_ns =
            if next.queued_ns.is_some() { next.start_ns - last.end_ns } else { next.wait_before_ns };
        last.idle_ns += next.idle_ns + wait_ns;
        (last.end_ns, last.asked_ns.1) = (next.end_ns, next.asked_ns.1);
        (last.tokens, last.has_failed) = (next.tokens, next.has_failed);
    }
    is_retry
}

/// The steps of a workflow; `None` if they are too many.
pub(super) fn signature_of(work: &Work) -> Option<Signature> {
    in_order(work).map(|pieces| signature(&pieces))
}

fn signature(pieces: &[Piece]) -> Signature {
    pieces.iter().map(|piece| (piece.agent, piece.step)).collect()
}

fn is_before(one: &Piece, other: &Piece) -> bool {
    one.end_ns <= other.start_ns && one.start_ns < other.end_ns
}

#[cfg(test)]
mod tests {
    use super::*;

    fn work(pieces: &[(u32, i64, i64)]) -> Work {
        let piece = |&(agent, start_ns, end_ns): &(u32, i64, i64)| Piece {
            agent: Name(agent),
            start_ns,
            end_ns,
            asked_ns: (start_ns, end_ns),
            ..Piece::default()
        };
        let pieces: Vec<Piece> = pieces.iter().map(piece).collect();
        Work { session: 0, lead: None, start_ns: 0, end_ns: 100, pieces, ..Work::default() }
    }

    #[test]
    fn who_had_ended_was_waited_for() {
        // A plan, two at the same time that begin and end in any order, and a join.
        let one = work(&[(1, 0, 10), (2, 11, 30), (3, 12, 20), (1, 31, 40)]);
        let other = work(&[(1, 0, 10), (3, 11, 50), (2, 13, 20), (1, 51, 60)]);
        let shape = Shape::of([&one, &other].into_iter());
        let after: Vec<&[u16]> = shape.steps.iter().map(|step| &step.after[..]).collect();
        assert_eq!(after, [&[][..], &[0], &[0], &[1, 2]]);
        assert_eq!((shape.share, shape.needs().values().sum::<u32>()), (1.0, 3));
        assert_eq!(shape.pieces(&one).map(|pieces| pieces[1].end_ns), Some(30));
    }

    #[test]
    fn what_is_before_by_chance_is_not_waited_for() {
        // Beside a search a page is fetched and parsed; either is the longer way.
        let long = |search_ns: i64| {
            work(&[(1, 0, 10), (2, 11, 11 + search_ns), (3, 11, 20), (4, 21, 30), (5, 60, 70)])
        };
        let works = [long(5), long(40), long(15), long(45), long(9)];
        let shape = Shape::of(works.iter());
        let after = |agent: u32| -> Vec<u32> {
            let step = shape.steps.iter().find(|step| step.agent == Name(agent)).expect("it has a step");
            step.after.iter().map(|before| shape.steps[usize::from(*before)].agent.0).collect()
        };
        assert_eq!([after(2), after(3), after(4)], [vec![1], vec![1], vec![3]]);
        assert_eq!(after(5).len(), 2);
        assert!((shape.share - 1.0).abs() < 1e-9);
    }

    #[test]
    fn workflows_that_differ_are_one_step() {
        let works: Vec<Work> = (1..6).map(|agent| work(&[(agent, 0, 10), (1, 20, 30)])).collect();
        let shape = Shape::of(works.iter());
        assert!(shape.is_whole);
        assert_eq!(
            shape.pieces(&works[0]).map(|pieces| (pieces[0].start_ns, pieces[0].end_ns)),
            Some((0, 100))
        );
    }
}
