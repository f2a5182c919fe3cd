//! Detects the locks and pools for which tool calls queue, and measures how long each step holds them.
//!
//! The scenario simulates these calls and their waits, so both are subtracted from the step durations.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::formatting::unique;
use super::hidden_queue::{CallInterval, Slots, WAITED_MIN, slots, waits_ns};
use super::privacy::{Naming, public_name};
use super::provider::covered_ns;
use super::record::Name;
use super::recording::Recording;
use super::sample::Sample;
use super::shape::Shape;
use super::tool_calls::ToolCall;
use super::workflow::Workflow;

/// The maximum number of tools to analyze. The tools with the most total time are chosen.
const TOOLS_MAX: usize = 32;
/// Every combination of this many top tools is tested for a shared pool.
const COMBINED_MAX: usize = 4;

/// A lock or pool that limits one or more tools.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ToolPool {
    pub(super) name: String,
    pub(super) tools: BTreeSet<Name>,
    pub(super) slots: Slots,
    /// For each step index, the total time for which the step holds a unit.
    pub(super) holds: BTreeMap<usize, Sample>,
    /// Whether every step that uses the pool always makes exactly one call.
    pub(super) is_called_once: bool,
}

impl ToolPool {
    /// Detects all pools, and marks their calls as idle time of the calling segments.
    pub(super) fn extract(recordings: &mut [Recording], shape: &Shape, naming: Naming<'_>) -> Vec<ToolPool> {
        let mut pools: Vec<ToolPool> = Vec::new();
        for tools in groups(&busiest_tools(recordings)) {
            if pools.iter().any(|pool| !pool.tools.is_disjoint(&tools)) {
                continue;
            }
            let found = recordings.iter().filter_map(|recording| shared_slots(recording, &tools));
            let Some(slots) = found.max_by_key(|slots| slots.waited_count) else { continue };
            let name = unique(&name(&tools, naming), |name| pools.iter().any(|pool| pool.name == name));
            let mut pool = ToolPool { name, tools, slots, holds: BTreeMap::new(), is_called_once: true };
            recordings.iter_mut().for_each(|recording| pool.store_waits(recording));
            pool.measure(recordings, shape);
            pools.push(pool);
        }
        pools.retain(|pool| !pool.holds.is_empty());
        let limited: BTreeSet<Name> = pools.iter().flat_map(|pool| &pool.tools).copied().collect();
        if !limited.is_empty() {
            for workflow in recordings.iter_mut().flat_map(|recording| &mut recording.workflows) {
                mark_idle_time(workflow, shape, &limited);
            }
        }
        pools
    }

    fn store_waits(&self, recording: &mut Recording) {
        let calls = recording.workflows.iter_mut().flat_map(|workflow| &mut workflow.tool_calls);
        let calls: Vec<&mut ToolCall> =
            calls.filter(|call| self.tools.contains(&call.interval.kind)).collect();
        let intervals: Vec<CallInterval> = calls.iter().map(|call| call.interval).collect();
        for (call, wait_ns) in calls.into_iter().zip(waits_ns(&intervals, self.slots.count)) {
            call.wait_ns = wait_ns.min(call.served_ns());
        }
    }

    fn measure(&mut self, recordings: &[Recording], shape: &Shape) {
        let mut uneven = BTreeSet::new();
        for workflow in recordings.iter().flat_map(Recording::settled) {
            for (index, (_, calls)) in by_step(workflow, shape, &self.tools).iter().enumerate() {
                let held_s = calls
                    .iter()
                    .map(|call| call.served_ns() as f64 / 1e9)
                    .fold(0.0, |sum, seconds| sum + seconds);
                self.holds.entry(index).or_default().push(held_s);
                uneven.extend((calls.len() != 1).then_some(index));
            }
        }
        self.holds.retain(|_, held| held.mean_s() > 0.0);
        self.is_called_once = self.holds.keys().all(|index| !uneven.contains(index));
    }
}

/// Returns the tools with the most total time, in descending order.
pub(super) fn busiest_tools(recordings: &[Recording]) -> Vec<Name> {
    let mut totals_ns: BTreeMap<Name, i128> = BTreeMap::new();
    for call in
        recordings.iter().flat_map(|recording| &recording.workflows).flat_map(|workflow| &workflow.tool_calls)
    {
        *totals_ns.entry(call.interval.kind).or_default() +=
            i128::from(call.interval.end_ns - call.interval.start_ns);
    }
    let mut tools: Vec<Name> = totals_ns.keys().copied().collect();
    tools.sort_by_key(|tool| Reverse(totals_ns[tool]));
    tools.truncate(TOOLS_MAX);
    tools
}

/// Returns the sets of tools that may share a pool. Larger sets come first, because a subset of the tools that share a
/// lock can appear to have its own lock.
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

/// Returns the concurrency limit if calls queue behind those of other workflows. An agent that only makes its own calls
/// in sequence is not evidence of a shared limit.
fn shared_slots(recording: &Recording, tools: &BTreeSet<Name>) -> Option<Slots> {
    let intervals =
        |workflow: &Workflow| calls(workflow, tools).map(|call| call.interval).collect::<Vec<CallInterval>>();
    let all: Vec<CallInterval> = recording.workflows.iter().flat_map(intervals).collect();
    let slots = slots(all.clone())?;
    let isolated_ns =
        recording.workflows.iter().flat_map(|workflow| waits_ns(&intervals(workflow), slots.count));
    let waits = waits_ns(&all, slots.count).into_iter().zip(isolated_ns);
    (waits.filter(|(wait_ns, isolated_ns)| wait_ns > isolated_ns).count() >= WAITED_MIN).then_some(slots)
}

fn calls<'w>(workflow: &'w Workflow, tools: &BTreeSet<Name>) -> impl Iterator<Item = &'w ToolCall> {
    workflow.tool_calls.iter().filter(|call| tools.contains(&call.interval.kind))
}

/// For each step, returns the `tie_breaker` of its segment and its calls to `tools`. The list is empty if the workflow
/// has a different shape.
fn by_step(workflow: &Workflow, shape: &Shape, tools: &BTreeSet<Name>) -> Vec<(u64, Vec<ToolCall>)> {
    let segments = shape.segments(workflow).unwrap_or_default();
    let mut steps: Vec<_> = segments.iter().map(|segment| (segment.tie_breaker, Vec::new())).collect();
    for call in calls(workflow, tools) {
        if let Some(index) = call.index_in(&segments, workflow.lead) {
            steps[index].1.push(*call);
        }
    }
    steps
}

fn mark_idle_time(workflow: &mut Workflow, shape: &Shape, tools: &BTreeSet<Name>) {
    for (owner, calls) in by_step(workflow, shape, tools) {
        if let Some(segment) = workflow.segments.iter_mut().find(|segment| segment.tie_breaker == owner) {
            segment.idle_ns +=
                covered_ns(calls.iter().map(|call| (call.interval.start_ns, call.interval.end_ns)).collect());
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
