//! Adjusts default values that conflict with values that the scenario sets.
//!
//! Explicit values are never changed, so a conflict between two of them is still an error.

use ceiling_model::coordination::{CoordinationChoice, Fetch};

use super::document::Findings;
use super::file::ScenarioFile;

/// Moves each conflicting default in `file` to the nearest valid value.
pub(super) fn adjust(file: &mut ScenarioFile, findings: &Findings) {
    for (index, topology) in file.topology.iter_mut().enumerate() {
        let is_default = |key: &str| !findings.is_written(&format!("topology[{index}].coordination.{key}"));
        match &mut topology.coordination {
            CoordinationChoice::WorkQueue(queue) => {
                if let Fetch::Poll(poll) = &mut queue.fetch {
                    if is_default("work_queue.fetch.poll.longest") {
                        poll.longest = poll.longest.max(poll.interval);
                    } else if is_default("work_queue.fetch.poll.interval") && !poll.longest.is_zero() {
                        poll.interval = poll.interval.min(poll.longest);
                    }
                }
            }
            CoordinationChoice::Hierarchy(tree) if is_default("hierarchy.low_water") => {
                tree.low_water = tree.low_water.min(tree.quota.get() - 1);
            }
            CoordinationChoice::Hierarchy(tree) if is_default("hierarchy.quota") => {
                tree.quota = tree.quota.max(std::num::NonZeroU32::MIN.saturating_add(tree.low_water));
            }
            _ => (),
        }
    }
    if let Some(problems) = &mut file.workload.problems {
        let is_default = |key: &str| !findings.is_written(&format!("workload.problems.{key}"));
        if is_default("families") {
            problems.families = problems.families.max(problems.interests).min(problems.count);
        } else if is_default("count") {
            problems.count = problems.count.max(problems.families);
        }
    }
    if !findings.is_written("knowledge.top_k") {
        file.knowledge.top_k = file.knowledge.top_k.max(file.knowledge.quorum);
    }
}
