//! Selects the reference topology for measuring the cost of early binding, where steps wait for their assigned agent
//! while others are idle.
//!
//! The reference runs the same work with late binding. It is the same topology with `any_idle` assignment or, failing
//! that, `independent` agents with `any_idle`.

use ceiling_model::swarm::Assignment;
use ceiling_scenario::{Loaded, TopologyFile};

/// Returns the index of the late-binding topology to compare `topology` with. Returns `None` if workflows have no
/// steps, if `topology` itself binds late, or if there is no suitable reference.
pub fn late_binding(loaded: &Loaded, topology: usize) -> Option<usize> {
    let (scenario, files) = (&loaded.scenario, &loaded.file.topology);
    let is_late = |index: &usize| scenario.topologies[*index].assignment == Assignment::AnyIdle;
    if scenario.workload.graph.is_a_task_alone() || is_late(&topology) {
        return None;
    }
    let late = || (0..scenario.topologies.len()).filter(is_late);
    let is_twin = |index: &usize| differ_only_in_assignment(&files[*index], &files[topology]);
    let is_control = |index: &usize| files[*index].coordination.description().is_baseline;
    late().find(is_twin).or_else(|| late().find(is_control))
}

/// Whether two topologies differ only in their looks and in `assignment`.
fn differ_only_in_assignment(one: &TopologyFile, other: &TopologyFile) -> bool {
    let renamed = TopologyFile {
        name: one.name.clone(),
        color: one.color,
        assignment: one.assignment,
        ..other.clone()
    };
    renamed == *one
}

#[cfg(test)]
mod tests {
    use ceiling_scenario::NoFiles;
    use ceiling_scenario::document::Sources;

    use super::*;

    const STEPS: &str = "agents = [4]\nduration = \"10 s\"\n[[workload.workflow.step]]\nname = \"only\"\n";

    /// Returns the reference of each topology. A topology is given as its `assignment` line and its coordination line.
    fn references(head: &str, topologies: &[(&str, &str)]) -> Vec<Option<usize>> {
        let written = topologies.iter().enumerate().map(|(index, (assignment, rest))| {
            format!("[[topology]]\nname = \"{index}\"\n{assignment}\n{rest}\n")
        });
        let text = head.to_owned() + &written.collect::<String>();
        let loaded = Loaded::from_sources(Sources::from_text("test", text), "test", &mut NoFiles);
        let loaded = loaded.unwrap_or_else(|errors| panic!("{}", errors.render(false)));
        (0..topologies.len()).map(|index| late_binding(&loaded, index)).collect()
    }

    const EARLY: &str = "assignment = \"round_robin\"";
    const LATE: &str = "assignment = \"any_idle\"";

    #[test]
    fn the_same_topology_with_late_binding_is_preferred_to_independent_agents() {
        let topologies = [
            (LATE, "coordination.independent = {}"),
            (EARLY, "coordination.hub = {}"),
            (LATE, "coordination.hub = {}"),
        ];
        assert_eq!(references(STEPS, &topologies), [None, Some(2), None]);
    }

    #[test]
    fn independent_agents_are_the_fallback_reference() {
        let topologies = [
            (EARLY, "coordination.hub = {}"),
            (LATE, "coordination.hub = { cores = 2 }"),
            (LATE, "coordination.independent = {}"),
            ("", "coordination.peer = {}"),
        ];
        assert_eq!(references(STEPS, &topologies), [Some(2), None, None, Some(2)]);
    }

    #[test]
    fn without_late_binding_or_without_steps_there_is_no_reference() {
        let early = [(EARLY, "coordination.hub = {}"), ("", "coordination.peer = {}")];
        assert_eq!(references(STEPS, &early), [None, None]);
        let without_steps = "agents = [4]\nduration = \"10 s\"\n";
        assert_eq!(
            references(
                without_steps,
                &[("", "coordination.hub = {}"), ("", "coordination.independent = {}")]
            ),
            [None, None]
        );
    }
}
