//! Sharing: the same swarm in which agents tell each other nothing, with which wrong answers are compared.

use ceiling_model::learning::LearningChoice;
use ceiling_scenario::{Loaded, TopologyFile};

/// The topology without sharing with which `topology` is compared: the same with the learning plane `none`. `None` if no
/// agents mislead others, if `topology` does not share itself, or if there is no such topology.
pub fn without_sharing(loaded: &Loaded, topology: usize) -> Option<usize> {
    loaded.file.knowledge.misleading.as_ref()?;
    let shares = |file: &TopologyFile| file.learning != LearningChoice::default();
    let own = loaded.file.topology.get(topology).filter(|file| shares(file))?;
    let silent = TopologyFile { learning: LearningChoice::default(), ..own.clone() };
    loaded
        .file
        .topology
        .iter()
        .position(|file| TopologyFile { name: own.name.clone(), ..file.clone() } == silent)
}

#[cfg(test)]
mod tests {
    use ceiling_scenario::NoFiles;
    use ceiling_scenario::document::Sources;

    use super::*;

    #[test]
    fn a_swarm_is_compared_with_the_same_one_that_keeps_silent() {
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
            let loaded = loaded.unwrap_or_else(|mistakes| panic!("{mistakes}"));
            (0..4).map(|topology| without_sharing(&loaded, topology)).collect::<Vec<_>>()
        };
        assert_eq!(references("knowledge.misleading = {}"), [None, Some(0), None, None]);
        assert_eq!(references(""), [None; 4]);
    }
}
