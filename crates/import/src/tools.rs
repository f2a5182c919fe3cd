//! Tools: the locks and pools at which calls of tools wait, and for how long each step holds them.
//!
//! A scenario simulates these calls with their waits, so both are taken out of the times of the steps.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::hidden_queue::{Slots, Stay, WAITED_MIN, slots, waits_ns};
use super::privacy::{Naming, public_name};
use super::provider::covered_ns;
use super::record::Name;
use super::recording::Recording;
use super::sample::Sample;
use super::shape::Shape;
use super::spelling::unique;
use super::tool_calls::ToolCall;
use super::work::Work;

/// Tools that are looked at: those that take the most time.
const TOOLS_MAX: usize = 32;
/// Of so many of them, any may share a pool.
const COMBINED_MAX: usize = 4;

/// A lock or pool behind one or several tools.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ToolPool {
    pub(super) name: String,
    pub(super) tools: BTreeSet<Name>,
    pub(super) slots: Slots,
    /// For how long steps hold a unit in all, by their place.
    pub(super) holds: BTreeMap<usize, Sample>,
    /// Whether each of these steps always makes one call.
    pub(super) is_called_once: bool,
}

impl ToolPool {
    /// Finds all, and notes their calls as idle time of pieces.
    pub(super) fn take_out(recordings: &mut [Recording], shape: &Shape, naming: Naming<'_>) -> Vec<ToolPool> {
        let mut pools: Vec<ToolPool> = Vec::new();
        for tools in groups(&busiest_tools(recordings)) {
            if pools.iter().any(|pool| !pool.tools.is_disjoint(&tools)) {
                continue;
            }
            let found = recordings.iter().filter_map(|recording| shared_slots(recording, &tools));
            let Some(slots) = found.max_by_key(|slots| slots.waited_count) else { continue };
            let name = unique(&name(&tools, naming), |name| pools.iter().any(|pool| pool.name == name));
            let mut pool = ToolPool { name, tools, slots, holds: BTreeMap::new(), is_called_once: true };
            recordings.iter_mut().for_each(|recording| pool.note_waits(recording));
            pool.measure(recordings, shape);
            pools.push(pool);
        }
        pools.retain(|pool| !pool.holds.is_empty());
        let limited: BTreeSet<Name> = pools.iter().flat_map(|pool| &pool.tools).copied().collect();
        if !limited.is_empty() {
            for work in recordings.iter_mut().flat_map(|recording| &mut recording.works) {
                note_idle(work, shape, &limited);
            }
        }
        pools
    }

    fn note_waits(&self, recording: &mut Recording) {
        let calls = recording.works.iter_mut().flat_map(|work| &mut work.tool_calls);
        let calls: Vec<&mut ToolCall> = calls.filter(|call| self.tools.contains(&call.stay.kind)).collect();
        let stays: Vec<Stay> = calls.iter().map(|call| call.stay).collect();
        for (call, wait_ns) in calls.into_iter().zip(waits_ns(&stays, self.slots.count)) {
            call.wait_ns = wait_ns.min(call.served_ns());
        }
    }

    fn measure(&mut self, recordings: &[Recording], shape: &Shape) {
        let mut uneven = BTreeSet::new();
        for work in recordings.iter().flat_map(Recording::settled) {
            for (place, (_, calls)) in by_step(work, shape, &self.tools).iter().enumerate() {
                let held_s =
                    calls.iter().map(|call| call.served_ns() as f64 / 1e9).fold(0.0, |sum, own| sum + own);
                self.holds.entry(place).or_default().push(held_s);
                uneven.extend((calls.len() != 1).then_some(place));
            }
        }
        self.holds.retain(|_, held| held.mean_s() > 0.0);
        self.is_called_once = self.holds.keys().all(|place| !uneven.contains(place));
    }
}

/// The tools that take the most time, in that order.
pub(super) fn busiest_tools(recordings: &[Recording]) -> Vec<Name> {
    let mut totals_ns: BTreeMap<Name, i128> = BTreeMap::new();
    for call in recordings.iter().flat_map(|recording| &recording.works).flat_map(|work| &work.tool_calls) {
        *totals_ns.entry(call.stay.kind).or_default() += i128::from(call.stay.end_ns - call.stay.start_ns);
    }
    let mut tools: Vec<Name> = totals_ns.keys().copied().collect();
    tools.sort_by_key(|tool| Reverse(totals_ns[tool]));
    tools.truncate(TOOLS_MAX);
    tools
}

/// Tools that may share a pool, the largest groups first: a part of those behind one lock may seem to have its own.
fn groups(tools: &[Name]) -> Vec<BTreeSet<Name>> {
    let (combined, others) = tools.split_at(tools.len().min(COMBINED_MAX));
    let mut groups = vec![BTreeSet::new()];
    for tool in combined {
        groups.extend(groups.clone().iter().map(|group| group | &BTreeSet::from([*tool])));
    }
    groups.extend(others.iter().map(|tool| BTreeSet::from([*tool])));
    groups.extend((!others.is_empty()).then(|| tools.iter().copied().collect()));
    groups.retain(|group| !group.is_empty());
    groups.sort_by_key(|group| Reverse(group.len()));
    groups
}

/// The slots at which calls wait for those of other workflows. An agent that takes its own in turn limits nobody else.
fn shared_slots(recording: &Recording, tools: &BTreeSet<Name>) -> Option<Slots> {
    let stays = |work: &Work| calls(work, tools).map(|call| call.stay).collect::<Vec<Stay>>();
    let all: Vec<Stay> = recording.works.iter().flat_map(stays).collect();
    let slots = slots(all.clone())?;
    let alone_ns = recording.works.iter().flat_map(|work| waits_ns(&stays(work), slots.count));
    let waits = waits_ns(&all, slots.count).into_iter().zip(alone_ns);
    (waits.filter(|(wait_ns, alone_ns)| wait_ns > alone_ns).count() >= WAITED_MIN).then_some(slots)
}

fn calls<'w>(work: &'w Work, tools: &BTreeSet<Name>) -> impl Iterator<Item = &'w ToolCall> {
    work.tool_calls.iter().filter(|call| tools.contains(&call.stay.kind))
}

/// For each step the tie breaker of its piece, and its calls of these tools; nothing of a workflow with another shape.
fn by_step(work: &Work, shape: &Shape, tools: &BTreeSet<Name>) -> Vec<(u64, Vec<ToolCall>)> {
    let pieces = shape.pieces(work).unwrap_or_default();
    let mut steps: Vec<_> = pieces.iter().map(|piece| (piece.tie_breaker, Vec::new())).collect();
    for call in calls(work, tools) {
        if let Some(place) = call.place_in(&pieces, work.lead) {
            steps[place].1.push(*call);
        }
    }
    steps
}

fn note_idle(work: &mut Work, shape: &Shape, tools: &BTreeSet<Name>) {
    for (owner, calls) in by_step(work, shape, tools) {
        if let Some(piece) = work.pieces.iter_mut().find(|piece| piece.tie_breaker == owner) {
            piece.idle_ns +=
                covered_ns(calls.iter().map(|call| (call.stay.start_ns, call.stay.end_ns)).collect());
        }
    }
}

fn name(tools: &BTreeSet<Name>, naming: Naming<'_>) -> String {
    let Naming { names, is_anonymous } = naming;
    let public: Option<BTreeSet<String>> = tools.iter().map(|tool| public_name(names.text(*tool))).collect();
    let noun = if tools.len() == 1 { "tool" } else { "tools" };
    match public.filter(|_| !is_anonymous && tools.len() <= COMBINED_MAX) {
        Some(public) => format!("{} {noun}", Vec::from_iter(public).join(" and ")),
        None => noun.to_owned(),
    }
}
