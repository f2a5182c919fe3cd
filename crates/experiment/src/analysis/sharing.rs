//! Selects the reference topology without knowledge sharing, against which wrong answers are compared.
//!
//! `error_amplification_ratio` divides the wrong answers by those without a learning strategy, and excludes agents that
//! mislead unintentionally.

use ceiling_model::learning::LearningChoice;
use ceiling_scenario::{Loaded, TopologyFile};

/// Returns the index of the topology that equals `topology` except for having the learning plane `none`. Returns `None`
/// if the scenario has no misleading agents, if `topology` does not share outcomes, or if there is no such topology.
pub fn without_sharing(loaded: &Loaded, topology: usize) -> Option<usize> {
    loaded.file.knowledge.misleading.as_ref()?;
    let shares = |file: &TopologyFile| !file.learning.description().is_baseline;
    let own = loaded.file.topology.get(topology).filter(|file| shares(file))?;
    let silent = TopologyFile { learning: LearningChoice::default(), ..own.clone() };
    loaded
        .file
        .topology
        .iter()
        .position(|file| TopologyFile { name: own.name.clone(), color: own.color, ..file.clone() } == silent)
}

#[cfg(test)]
mod tests {
    use ceiling_scenario::NoFiles;
    use ceiling_scenario::document::Sources;

    use super::*;

    #[test]
    fn the_reference_is_the_same_topology_without_learning() {
        let topologies =
            ["hub", "hub = {}\nlearning.hub_memory", "peer", "independent = {}\nlearning.broadcast"];
        let written = topologies.iter().enumerate().map(|(index, planes)| {
            format!("[[topology]]\nname = \"{index}\"\ncoordination.{planes} = {{}}\n")
        });
        let written: String = written.collect();
        let references = |misleading: &str| {
            let text = format!(
                "agents = [4]\nduration = \"10 s\"\nworkload.problems = {{}}\n{misleading}\n{written}"
            );
            let loaded = Loaded::from_sources(Sources::from_text("a test", text), "a test", &mut NoFiles);
            let loaded = loaded.unwrap_or_else(|errors| panic!("{errors}"));
            (0..4).map(|topology| without_sharing(&loaded, topology)).collect::<Vec<_>>()
        };
        assert_eq!(references("knowledge.misleading = {}"), [None, Some(0), None, None]);
        assert_eq!(references(""), [None; 4]);
    }
}
