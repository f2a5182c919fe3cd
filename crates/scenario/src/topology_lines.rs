//! Finds the line of each topology in a scenario file, so that reports can point to it.

use super::document::{Document, Sources};

/// The source locations of a scenario's topologies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TopologyLines {
    /// The name of the scenario file, as given.
    pub file: String,
    /// The name of the scenario.
    pub scenario: String,
    /// The name of each topology, with the line of its `name` key (starting at 1).
    pub lines: Vec<(String, usize)>,
}

impl TopologyLines {
    /// Finds the topologies without validating the scenario. `default_name` is used if the scenario has no `name`.
    pub fn of(sources: Sources, default_name: &str) -> TopologyLines {
        let file = sources.name().to_owned();
        let document = Document::read(sources);
        let scenario =
            document.text_and_line("name").map_or_else(|| default_name.to_owned(), |(name, _)| name);
        let names = (0..).map_while(|index| document.text_and_line(&format!("topology[{index}].name")));
        TopologyLines { file, scenario, lines: names.collect() }
    }

    /// Returns the line of the topology with this name.
    pub fn line(&self, topology: &str) -> Option<usize> {
        self.lines.iter().find(|(name, _)| name == topology).map(|(_, line)| *line)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_topology_is_located_at_its_name_key() {
        let text = "seed = 1\n\n[[topology]]\n# É\nname = \"a hub\"\n[topology.coordination.hub]\n[[topology]]\nname = 'b'\n";
        let lines = TopologyLines::of(Sources::from_text("dir/hub.toml", text), "hub");
        assert_eq!((lines.file.as_str(), lines.scenario.as_str()), ("dir/hub.toml", "hub"));
        assert_eq!([lines.line("a hub"), lines.line("b"), lines.line("c")], [Some(5), Some(8), None]);
    }
}
