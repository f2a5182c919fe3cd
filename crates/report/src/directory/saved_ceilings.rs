//! Writes the ceilings and verdicts of `run` for a comparison.

mod read;

use ceiling_compare::{SavedCeiling, SavedWork, Variable};
use ceiling_search::judge::Support;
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
                let counts = study.counts(topology);
                let answer = &counts.answer;
                // The one cell of a scenario without agents stands for its rate.
                let rate_hz = Variable::PeakRate
                    .rate_in(study.loaded)
                    .filter(|_| study.loaded.scenario.agents.are_as_needed());
                let (own, unit) = match rate_hz {
                    Some(_) if study.loaded.scenario.has_streams() => (Some(1.0), Variable::FACTOR_UNIT),
                    Some(_) => (rate_hz, Variable::RATE_UNIT),
                    None => (None, study.size_noun()),
                };
                let load = |count: f64| own.unwrap_or(count);
                let bounds = answer.ceiling;
                let with = |support: Support| {
                    let sizes = counts.all.iter().filter(|size| {
                        size.judgement.support() == support
                            && (support != Support::Unknown || size.judgement.leans_to_no())
                    });
                    sizes.map(|size| load(size.agent_count.into())).collect()
                };
                all.push(SavedCeiling {
                    is_projected: false,
                    combination: self.loaded.words(index),
                    topology: study.loaded.scenario.topologies[topology].name.clone(),
                    unit: unit.to_owned(),
                    is_needed: answer.is_need && rate_hz.is_none(),
                    ceiling: bounds.value,
                    is_interpolated: bounds.value.is_some() && counts.narrowed().is_none(),
                    variable: Variable::of_unit(unit),
                    half_width: bounds.half_width,
                    holds_at: bounds.holds_at.map(load),
                    breaks_at: bounds.breaks_at.map(load),
                    crossings: counts.crossings().to_vec(),
                    supported: with(Support::Supported),
                    unsupported: with(Support::Unsupported),
                    unconfirmed: with(Support::Unknown),
                    work: SavedWork::of_cells(
                        study.of_topology(topology),
                        counts.narrowed(),
                        answer,
                        &study.loaded.scenario,
                    )
                    .with_recovery(Some(&answer.basis), recovery::record),
                });
            }
            index += 1;
        });
        all
    }
}
