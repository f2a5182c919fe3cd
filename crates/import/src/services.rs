//! Services: the pieces that other programs do of a workflow, where no span of theirs tells of an agent.
//!
//! The program at the root calls them, and what lies between these calls is its own time. A call and the span that answers
//! it are one piece, done by the program that answers.

use std::collections::BTreeMap;

use super::enclosing::enclosing;
use super::record::{Name, Span, SpanKind};
use super::work::{DEPTH_MAX, Piece, own_call, parent_of, piece_of, tokens_below};

/// The spans of a workflow by what caused them, and what its programs are.
pub(super) struct Tree<'t> {
    pub(super) children: BTreeMap<u64, Vec<&'t Span>>,
    /// Those that nothing in the record has caused.
    pub(super) roots: Vec<&'t Span>,
    /// Whether nothing in it tells of agents, models, tools or queues.
    pub(super) is_plain: bool,
    /// The span that leads, if a single one does: that at the root, or the one that answers it.
    pub(super) leader: Option<&'t Span>,
    programs: Programs,
}

/// Who calls whom.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Programs {
    /// All spans are of one.
    One,
    /// That of the root calls others.
    Caller(Name),
    /// That of the root waits, and another leads.
    Client,
}

impl<'t> Tree<'t> {
    pub(super) fn of(trace: &'t [Span]) -> Tree<'t> {
        let mut children: BTreeMap<u64, Vec<&Span>> = BTreeMap::new();
        let mut roots: Vec<&Span> = Vec::new();
        for span in trace {
            match parent_of(trace, span) {
                Some(parent) => children.entry(parent.id).or_default().push(span),
                None => roots.push(span),
            }
        }
        children.values_mut().for_each(|below| below.sort_by_key(|span| (span.start_ns, span.id)));
        let is_plain = trace.iter().all(|span| is_other(span) && span.queued_ns.is_none());
        let below = |span: &Span| children.get(&span.id).map_or(&[][..], Vec::as_slice);
        let leader = match roots[..] {
            // Whoever sends requests to a system has no part in it.
            [root] if root.kind == SpanKind::Other && root.agent != Name::NONE => match below(root) {
                [answer] if answer.service != root.service && !below(answer).is_empty() => Some(*answer),
                _ => Some(root),
            },
            [root] => Some(root),
            _ => None,
        };
        let leader = leader.filter(|leader| !below(leader).is_empty());
        let programs = match leader {
            Some(leader) if trace.iter().all(|span| span.service == leader.service) => Programs::One,
            Some(leader) if is_plain || has_own_calls(trace, leader) => Programs::Caller(leader.service),
            _ => Programs::Client,
        };
        Tree { children, roots, is_plain, leader, programs }
    }

    /// What a span caused, in its order.
    pub(super) fn below(&self, span: &Span) -> &[&'t Span] {
        self.children.get(&span.id).map_or(&[], Vec::as_slice)
    }

    /// Whether the spans of other programs are what the one at the root has called, and no coordinator's.
    pub(super) fn calls_services(&self) -> bool {
        matches!(self.programs, Programs::Caller(_))
    }

    /// Whether a span is of the program that leads, or none does.
    pub(super) fn is_own(&self, span: &Span) -> bool {
        !matches!(self.programs, Programs::Caller(caller) if caller != span.service)
    }

    /// The piece that a span is if another program did it; `None` if it is a part of who leads, or holds agents.
    pub(super) fn service_piece(&self, span: &Span) -> Option<Piece> {
        if span.queued_ns.is_some() || self.holds_agents(span, 0) {
            return None;
        }
        let tokens = tokens_below(span, self, 0);
        let below = self.below(span);
        match (self.programs, below) {
            (Programs::Client, _) => None,
            (Programs::Caller(caller), _) if span.service != caller => {
                Some(Piece { agent: span.service, tokens, ..piece_of(span, None) })
            }
            (Programs::Caller(caller), [answer]) if answer.service != caller => {
                Some(Piece { agent: answer.service, tokens, ..piece_of(span, Some(answer)) })
            }
            // A database, or whoever else writes no spans.
            (Programs::Caller(_), []) if self.is_plain && span.agent != Name::NONE => {
                Some(piece_of(span, None))
            }
            (Programs::Caller(_), _) => None,
            // Around all that a program does there may be a second span.
            (Programs::One, [_, ..]) if self.children[&span.parent].len() == 1 => None,
            (Programs::One, _) => self.is_plain.then(|| own_call(span)),
        }
    }

    fn holds_agents(&self, span: &Span, depth: u32) -> bool {
        let is_named = !is_other(span) && span.agent != Name::NONE;
        span.kind == SpanKind::Agent
            || is_named
            || depth < DEPTH_MAX && self.below(span).iter().any(|below| self.holds_agents(below, depth + 1))
    }
}

fn is_other(span: &Span) -> bool {
    matches!(span.kind, SpanKind::Other | SpanKind::Workflow)
}

/// Whether the program that leads has written more than that it waits.
fn has_own_calls(trace: &[Span], leader: &Span) -> bool {
    trace.iter().any(|span| span.id != leader.id && span.service == leader.service)
}

/// Puts spans whose callers nobody wrote below the shortest span of another program that they lie in, if their workflow has
/// a root: so it is where servers write spans, and those who call them do not.
pub(super) fn adopt(spans: &mut [Span]) {
    for trace in spans.chunk_by_mut(|one, other| one.trace == other.trace) {
        if trace.iter().filter(|span| span.parent == 0).count() != 1 || !trace.iter().all(is_other) {
            continue;
        }
        let lost = |span: &&Span| span.parent != 0 && parent_of(trace, span).is_none();
        let found = enclosing(trace, trace.iter().filter(lost).collect());
        for span in trace.iter_mut() {
            span.parent = found.get(&span.id).copied().unwrap_or(span.parent);
        }
    }
}
