//! Counts the agents or workers in a recording.

use std::collections::{BTreeMap, BTreeSet};

use crate::common::peak;
use crate::requests::{Recording, Segment};

/// Returns the peak number of agents or workers that were present at the same time. A worker is present from its first
/// job to its last. If workers have no IDs, or have several slots, this counts concurrent segments instead.
pub(crate) fn agent_count(recording: &Recording) -> u32 {
    let mut workers: BTreeMap<u64, (i64, i64)> = BTreeMap::new();
    let segments = || recording.workflows.iter().flat_map(|workflow| &workflow.segments);
    for segment in segments() {
        let (from_ns, until_ns) =
            workers.entry(segment.instance).or_insert((segment.start_ns, segment.end_ns));
        (*from_ns, *until_ns) = ((*from_ns).min(segment.start_ns), (*until_ns).max(segment.end_ns));
    }
    if workers.contains_key(&0) || have_multiple_slots(segments()) {
        return peak(segments().map(|segment| (segment.start_ns, segment.end_ns))).max(1);
    }
    peak(workers.into_values()).max(1)
}

/// Returns `true` if workers run several segments at once, which means that the IDs name hosts with several slots.
/// Small overlaps are ignored, because rounded timestamps cause them.
fn have_multiple_slots<'p>(segments: impl Iterator<Item = &'p Segment>) -> bool {
    let mut all: Vec<&Segment> = segments.collect();
    all.sort_by_key(|segment| (segment.instance, segment.start_ns));
    let overlaps = all.windows(2).filter(|pair| {
        let shorter_ns = pair.iter().map(|segment| segment.end_ns - segment.start_ns).min().unwrap_or(0);
        pair[0].instance == pair[1].instance && pair[1].start_ns < pair[0].end_ns - shorter_ns / 10
    });
    overlaps.count() * 10 > all.len()
}

/// Returns the number of distinct workers, or 0 if any job names none.
pub(crate) fn instance_count(workflows: &[Vec<Segment>]) -> u32 {
    let instances: BTreeSet<u64> = workflows.iter().flatten().map(|segment| segment.instance).collect();
    if instances.contains(&0) { 0 } else { instances.len() as u32 }
}
