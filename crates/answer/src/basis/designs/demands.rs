//! What the runs of one topology have shown about the demand on each of its dimensions.

use crate::basis::dimension::{AGENTS, Dimension, Kind};

/// The dimensions of one topology, with their demands at one load.
#[derive(Clone)]
pub(super) struct Demands {
    /// The load, as a fraction of the target.
    pub(super) load_ratio: f64,
    /// One for each key.
    pub(super) dimensions: Vec<Dimension>,
}

impl Demands {
    /// Assumes that each demand is proportional to the load.
    pub(super) fn scale_to(&mut self, load_ratio: f64) {
        let factor = load_ratio / self.load_ratio;
        self.load_ratio = load_ratio;
        for dimension in &mut self.dimensions {
            dimension.demand *= factor;
        }
    }

    /// An ample value for each dimension.
    pub(super) fn ample_values(&self) -> Vec<f64> {
        self.dimensions.iter().map(Dimension::ample).collect()
    }

    /// Takes the demands that a run has `seen`. Each key keeps the value that the scenario gives it.
    pub(super) fn update(&mut self, mut seen: Vec<Dimension>) {
        // Several resources can have one key. The largest demand comes last, and so replaces the others.
        seen.sort_by(|one, other| one.demand.total_cmp(&other.demand));
        for new in seen {
            match self.dimensions.iter_mut().find(|known| known.key == new.key) {
                Some(known) => *known = Dimension { written: known.written, ..new },
                None => self.dimensions.push(new),
            }
        }
        self.dimensions.sort_by(|one, other| one.key.cmp(&other.key));
    }

    /// Makes the agent count a dimension, unless it is one.
    pub(super) fn add_agents(&mut self, agent_count: u32) {
        if self.dimensions.iter().any(|known| known.key == AGENTS) {
            return;
        }
        self.dimensions.push(Dimension {
            key: AGENTS.to_owned(),
            kind: Kind::Pool,
            written: Some(agent_count.into()),
            demand: 0.0,
            level: 1.0,
        });
    }

    /// Raises the demand on each pool that `in_progress_count` tasks could exhaust. Returns whether there is such a pool.
    pub(super) fn grow_pools(&mut self, in_progress_count: f64) -> bool {
        let mut has_grown = false;
        for dimension in &mut self.dimensions {
            if dimension.kind == Kind::Pool && dimension.demand < in_progress_count {
                dimension.demand = dimension.ample();
                has_grown = true;
            }
        }
        has_grown
    }
}
