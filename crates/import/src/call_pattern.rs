//! Decides whether consecutive model and tool calls without an agent name are workflow steps or the loop of a single
//! agent.
//!
//! The spans look the same in both cases. The calls are steps if the calling program spends time between them and most
//! workflows make the same calls. That program then becomes a coordinator, which can saturate.

use super::record::Name;
use super::sample::Sample;
use super::shape::Shape;
use super::workflow::{Segment, Workflow, merge_lead_segments};

/// The longest gap between two calls, in seconds, that counts as framework overhead within an agent's loop.
const FRAMEWORK_S: f64 = 0.02;

/// How calls without an agent name were interpreted. The number is the median gap between two calls, in seconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum CallPattern {
    /// The calls are steps that a program dispatches.
    Steps(f64),
    /// The calls are one agent's loop, because the gaps between them are negligible.
    Loop(f64),
    /// The calls are one agent's loop, because they differ between workflows.
    Varied,
}

/// Chooses one interpretation for all workflows, and rewrites their segments to match. Returns `None` if there are no
/// consecutive calls without an agent name.
pub(super) fn classify(workflows: &mut [Vec<Workflow>]) -> Option<CallPattern> {
    let gaps_s: Sample = workflows.iter().flatten().flat_map(gaps_s).collect();
    let gap_s = gaps_s.quantile(0.5);
    let calls = if gaps_s.count() == 0 {
        None
    } else if gap_s <= FRAMEWORK_S {
        Some(CallPattern::Loop(gap_s))
    } else {
        let named: Vec<Workflow> = workflows.iter().flatten().map(as_steps).collect();
        Some(if Shape::of(named.iter()).is_whole { CallPattern::Varied } else { CallPattern::Steps(gap_s) })
    };
    for workflow in workflows.iter_mut().flatten() {
        match calls {
            Some(CallPattern::Steps(_)) => *workflow = as_steps(workflow),
            _ => workflow.segments = merge_lead_segments(&workflow.segments, workflow.lead),
        }
    }
    calls
}

/// Returns the gaps between consecutive calls without an agent name. Skips overlapping calls, and the gap after a
/// failed call, which is a retry delay.
fn gaps_s(workflow: &Workflow) -> impl Iterator<Item = f64> {
    let is_call = |segment: &Segment| segment.agent == Name::NONE && segment.call != Name::NONE;
    let pairs =
        workflow.segments.windows(2).filter(move |pair| pair.iter().all(is_call) && !pair[0].has_failed);
    let gaps_ns = pairs.map(|pair| pair[1].start_ns - pair[0].end_ns);
    gaps_ns.filter(|gap_ns| *gap_ns >= 0).map(|gap_ns| gap_ns as f64 / 1e9)
}

/// Returns a copy of the workflow in which each call is a step, with a role named after the call.
fn as_steps(workflow: &Workflow) -> Workflow {
    let named = |segment: &Segment| match segment.agent {
        Name::NONE if segment.call != Name::NONE => Segment { agent: segment.call, ..*segment },
        Name::NONE => Segment { agent: workflow.lead.unwrap_or_default(), ..*segment },
        _ => *segment,
    };
    Workflow { segments: workflow.segments.iter().map(named).collect(), ..workflow.clone() }
}
