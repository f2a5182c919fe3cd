//! Starts the variants of a study.

use ceiling_scenario::Loaded;

use super::Variant;
use crate::run::{Cell, Execution, Study};

impl Study {
    /// The unchanged variant of a topology of `loaded`, a combination of this study, at its first agent count. Every
    /// what-if question derives its variants from this one.
    pub fn variant<'a>(
        &'a self,
        loaded: &'a Loaded,
        topology: usize,
        execution: &Execution<'a>,
    ) -> Variant<'a> {
        let cell = Cell { topology, agent_count: loaded.scenario.agents.of_first_cell() };
        Variant::of(self.original(loaded), cell, execution)
    }
}
