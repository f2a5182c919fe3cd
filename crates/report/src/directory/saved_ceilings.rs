//! Writes the ceilings and verdicts of `run` for a comparison.

mod read;

use ceiling_study::compare::{SavedCeiling, SavedWork, Variable};
use ceiling_study::judge::Support;
use ceiling_wording::recovery;

use crate::studies::SweepStudy;

pub use self::read::saved_ceilings;

/// The key of the ceilings in the manifest of `ceiling run`.
pub(crate) const CEILINGS_KEY: &str = "ceilings";

/// The key of the requirements that the ceilings meet, in a manifest and in a plan.
pub(crate) const REQUIREMENTS_KEY: &str = "requirements";

/// The key of each topology's [`SavedWork`] in the manifest of `ceiling find`, and in a plan.
pub(crate) const WORK_KEY: &str = "work";

/// A sweep with more combinations records no verdicts.
const COMBINATION_COUNT_MAX: usize = 100;

impl SweepStudy<'_> {
    /// The ceilings and verdicts for the manifest.
    pub(crate) fn saved_ceilings(&self) -> Vec<SavedCeiling> {
        let (mut all, mut index) = (Vec::new(), 0);
        if self.results.len() > COMBINATION_COUNT_MAX {
            return all;
        }
        self.visit(|_, study| {
            for topology in study.topologies() {
                let sizes = study.supported_sizes(topology);
                let is_of_load = study.loaded.scenario.has_agents_as_needed();
                let bounds = sizes.answer().map(|answer| answer.ceiling).unwrap_or_default();
                let with = |support: Support| {
                    let sizes = sizes.all.iter().filter(|size| {
                        size.judgement.support() == support
                            && (support != Support::Unknown || size.judgement.leans_to_no())
                    });
                    sizes.map(|size| f64::from(size.agent_count())).collect()
                };
                all.push(SavedCeiling {
                    is_projected: false,
                    combination: self.loaded.words(index),
                    topology: study.loaded.scenario.topologies[topology].name.clone(),
                    unit: if is_of_load { "times its load" } else { study.size_noun() }.to_owned(),
                    is_needed: !sizes.grows && !is_of_load,
                    ceiling: bounds.value,
                    is_interpolated: bounds.value.is_some() && sizes.found.is_none(),
                    variable: Variable::Count,
                    half_width: bounds.half_width,
                    holds_at: bounds.holds_at,
                    breaks_at: bounds.breaks_at,
                    crossings: sizes.found.map(|found| found.per_replicate.clone()).unwrap_or_default(),
                    supported: with(Support::Supported),
                    unsupported: with(Support::Unsupported),
                    unconfirmed: with(Support::Unknown),
                    work: SavedWork::of_sizes(&sizes, &study.loaded.scenario, recovery::record),
                });
            }
            index += 1;
        });
        all
    }
}
