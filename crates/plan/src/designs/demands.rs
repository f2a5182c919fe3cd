//! What the runs of one topology have shown about the demand on each of its dimensions.

use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;

use super::dimension::{AGENTS, Dimension, Kind};
use crate::point::Point;

/// A size is ample up to this fraction of the utilization that is allowed.
const AMPLE_RATIO_MAX: f64 = 0.75;

/// The dimensions of one topology, with their demands at one load.
#[derive(Clone)]
pub(super) struct Demands {
    pub(super) load: f64,
    /// One for each key.
    pub(super) dimensions: Vec<Dimension>,
}

impl Demands {
    /// Assumes that each demand is proportional to the load.
    pub(super) fn scale_to(&mut self, load: f64) {
        let factor = load / self.load;
        self.load = load;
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

/// Whether the run of `point` had ample sizes, so that larger ones would show the same demands as it has `seen`.
pub(super) fn are_ample(seen: &[Dimension], point: &Point) -> bool {
    // Work holds agents and pools while it waits for a lock, so these would seem too small at any size.
    let ignores_pools = is_blocked(seen, point);
    let mut judged = seen.iter().filter(|one| !(ignores_pools && one.kind == Kind::Pool));
    !judged.any(is_tight)
}

/// Whether a resource that no key sizes, such as a lock, is congested.
fn is_blocked(seen: &[Dimension], point: &Point) -> bool {
    let congested_count = point.resources.iter().filter(|one| one.utilization >= CONGESTED_RATIO).count();
    let sized = seen.iter().filter_map(Dimension::utilization);
    congested_count > sized.filter(|ratio| *ratio >= CONGESTED_RATIO).count()
}

/// A resource without a limit has no size yet, so it needs another run.
fn is_tight(dimension: &Dimension) -> bool {
    dimension.utilization().is_none_or(|ratio| ratio / dimension.level > AMPLE_RATIO_MAX)
}
