//! Attaches the turns of subagents, which have their own transcripts, to the calls that have started them.

use std::collections::{BTreeMap, BTreeSet};

use super::{DEPTH_MAX, LeftOut, Record};

/// The difference of times that still counts as simultaneous.
const SLACK_NS: i64 = 2_000_000_000;
/// The most calls that are considered as the parent of a subagent.
const CANDIDATE_COUNT_MAX: usize = 256;

/// A span of a transcript that may start a subagent, or the turn of a subagent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Link {
    /// The session in which the call is made.
    pub(crate) family: u64,
    pub(crate) start_ns: i64,
    pub(crate) end_ns: i64,
    /// The ID of the subagent, or zero if the transcript does not name it.
    pub(crate) agent: u64,
    pub(crate) trace: u64,
    pub(crate) id: u64,
}

/// A response of a model to a subagent, with the trace and the span that have it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Response {
    pub(crate) id: u64,
    pub(crate) trace: u64,
    pub(crate) span: u64,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Subagents {
    /// The calls of agents, and the turns in which a subagent may have started without a recorded call.
    pub(crate) calls: Vec<Link>,
    pub(crate) callers: Vec<Link>,
    pub(crate) turns: Vec<Link>,
    /// The responses of leads, and those of subagents with their traces and spans, if responses have unique IDs.
    pub(crate) lead_responses: BTreeSet<u64>,
    pub(crate) responses: Vec<Response>,
    /// The turns that were read from the copies in their caller's transcript.
    pub(crate) inline_traces: BTreeSet<u64>,
}

impl Subagents {
    pub(crate) fn join(mut self, record: &mut Record) {
        self.remove_copies(record);
        let count = self.calls.len();
        let missing_count = count.saturating_sub(self.turns.len());
        if missing_count > 0 {
            record.warn(format!(
                "{missing_count} of {count} subagents have no transcript, so their model calls are missing; import the \
                 whole directory"
            ));
        }
        // Without the transcript of any lead, each subagent is a request.
        let own: BTreeSet<u64> = self.turns.iter().map(|turn| turn.trace).collect();
        let has_lead = self.callers.iter().any(|caller| !own.contains(&caller.trace));
        if own.is_empty() || !has_lead && self.calls.is_empty() {
            return;
        }
        self.calls.sort_unstable();
        self.callers.sort_unstable();
        let parents: BTreeMap<u64, (Link, Link)> =
            self.turns.iter().filter_map(|turn| Some((turn.trace, (self.parent_of(turn)?, *turn)))).collect();
        let sessions: BTreeMap<u64, u64> =
            record.spans.iter().map(|span| (span.trace, span.session)).collect();
        let top = |trace: &u64| {
            let above = |trace: &u64| parents.get(trace).map(|(call, _)| call.trace);
            let top = std::iter::successors(Some(*trace), above).take(DEPTH_MAX as usize).last()?;
            Some((*trace, (top, *sessions.get(&top)?))).filter(|_| !parents.contains_key(&top))
        };
        let traces: BTreeMap<u64, (u64, u64)> = parents.keys().filter_map(top).collect();
        let is_orphan = |trace: u64| has_lead && own.contains(&traces.get(&trace).map_or(trace, |top| top.0));
        // A call that returns at once lasts as long as its subagent, which then works in the background.
        let mut ends_ns: BTreeMap<u64, i64> = BTreeMap::new();
        for (call, turn) in parents.values().filter(|(call, _)| call.id != call.trace) {
            let end_ns = ends_ns.entry(call.id).or_insert(turn.end_ns);
            *end_ns = turn.end_ns.max(*end_ns);
        }
        for span in &mut record.spans {
            span.end_ns = span.end_ns.max(ends_ns.get(&span.id).copied().unwrap_or(i64::MIN));
            if let Some((call, _)) = parents.get(&span.id).filter(|_| traces.contains_key(&span.id)) {
                span.parent = call.id;
            }
        }
        record.skip_spans(LeftOut::Unfinished, &mut |span| is_orphan(span.trace));
        record.move_traces(&traces);
    }

    /// Removes the calls that a subagent has inherited from the lead, the turns that have no others, and inline copies.
    fn remove_copies(&mut self, record: &mut Record) {
        let (copies, own): (Vec<&Response>, Vec<&Response>) =
            self.responses.iter().partition(|one| self.lead_responses.contains(&one.id));
        let (inline, originals): (Vec<&Response>, Vec<&Response>) =
            own.iter().partition(|one| self.inline_traces.contains(&one.trace));
        let originals: BTreeSet<u64> = originals.into_iter().map(|one| one.id).collect();
        let inline = inline.into_iter().filter(|one| originals.contains(&one.id));
        let own: BTreeSet<u64> = own.into_iter().map(|one| one.trace).collect();
        let mut copied: BTreeSet<u64> =
            copies.iter().map(|one| if own.contains(&one.trace) { one.span } else { one.trace }).collect();
        copied.extend(inline.map(|one| one.trace));
        record.skip_spans(LeftOut::Twice, &mut |span| {
            [span.id, span.trace].iter().any(|id| copied.contains(id))
        });
        for links in [&mut self.turns, &mut self.calls] {
            links.retain(|link| !copied.contains(&link.trace));
        }
    }

    /// The call that names the subagent, or else the one closest in time, or else the turn in progress.
    fn parent_of(&self, turn: &Link) -> Option<Link> {
        let latest = (turn.family, turn.start_ns.saturating_add(SLACK_NS));
        let is_open =
            |one: &Link| one.end_ns.saturating_add(SLACK_NS) >= turn.start_ns && one.trace != turn.trace;
        let candidates = |all: &[Link]| -> Vec<Link> {
            let earlier = &all[..all.partition_point(|one| (one.family, one.start_ns) <= latest)];
            let recent = earlier.iter().copied().rev().take(CANDIDATE_COUNT_MAX);
            recent.take_while(|one| one.family == turn.family).filter(is_open).collect()
        };
        let offset_ns = |call: &Link| {
            call.start_ns.abs_diff(turn.start_ns).saturating_add(call.end_ns.abs_diff(turn.end_ns))
        };
        let calls = candidates(&self.calls)
            .into_iter()
            .filter(|call| call.agent == 0 || [0, call.agent].contains(&turn.agent));
        calls
            .min_by_key(|call| (call.agent == 0, offset_ns(call)))
            .or_else(|| candidates(&self.callers).first().copied())
    }
}
