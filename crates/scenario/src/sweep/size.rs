//! Counts the runs of a sweep without validating its combinations.

use super::load::document;
use crate::document::Sources;
use crate::file::ScenarioFile;
use crate::file::sweep::SweepFile;

/// The factors of a sweep's run count: cells per topology, topologies and replicates.
pub struct SweepSize {
    /// The number of pairs of a combination and an agent count that pass `skip` and `only`.
    cells_per_topology: u64,
    topologies: Vec<String>,
    replicate_count: u32,
}

impl SweepSize {
    /// Returns `None` if the scenario has no sweep, or has errors that are found before its combinations are resolved.
    pub fn of(sources: &Sources) -> Option<SweepSize> {
        let draft = document(sources.clone()).decode::<ScenarioFile>();
        draft.look(|file, findings| {
            let axes =
                SweepFile::valid_axes(file.sweep.as_ref(), findings).filter(|_| findings.is_empty())?;
            let kept_sizes = |combination| {
                let indices = axes.indices(combination);
                file.agents.iter().filter(|size| axes.keeps(&indices, size.get())).count() as u64
            };
            let cells_per_topology = match axes.skip.is_empty() && axes.only.is_empty() {
                _ if file.agents.is_empty() => axes.raw_count() as u64,
                true => axes.raw_count() as u64 * file.agents.len() as u64,
                false => (0..axes.raw_count()).map(kept_sizes).sum(),
            };
            let topologies = file.topology.iter().map(|topology| topology.name.clone()).collect();
            Some(SweepSize { cells_per_topology, topologies, replicate_count: file.replicate_count() })
        })?
    }

    /// Returns the number of runs of the topologies in `names`, or of all topologies if `names` is empty.
    pub fn run_count(&self, names: &[String]) -> u64 {
        let chosen = self.topologies.iter().filter(|name| names.is_empty() || names.contains(name));
        self.cells_per_topology
            .saturating_mul(chosen.count() as u64)
            .saturating_mul(self.replicate_count.into())
    }
}
