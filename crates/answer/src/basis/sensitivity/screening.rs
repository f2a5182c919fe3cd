//! Screens the parameters with short runs, so that only those that matter get a precise search.
//!
//! A short run cannot show a change of a tenth, so it doubles or halves the parameter. It may miss a late effect, so runs of
//! full length confirm what it has dismissed.

use ceiling_experiment::analysis::{could_be_zero, relative_change};
use ceiling_experiment::run::original::Text;
use ceiling_experiment::run::{ExperimentError, search_each};
use ceiling_scenario::{Input, Parameter, Variation};
use ceiling_search::search::ceiling::ANY_PRECISION;
use ceiling_search::search::what_if::{Edit, Part, SearchEffort, Searched, Variant};
use ceiling_search::search::{FoundBeside, FoundCeiling};

use super::{Sensitivity, Tried, has_ceiling_in_agents, try_each};
use crate::basis::effect::{DECIDING_RATIO, Headlines};
use crate::basis::subject::Subject;

/// Unless the scenario states a precision, a change is measured to a quarter of the step of 10 %.
const PRECISION: f64 = 0.025;

/// What the short runs show of a parameter.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Influence {
    /// The runs have the same events.
    None,
    /// No limited metric moves by [`DECIDING_RATIO`].
    Small,
    /// One does.
    Large,
}

/// A ceiling, and the means to vary its scenario.
struct Screening<'a> {
    original: &'a Variant<'a>,
    base: &'a FoundCeiling,
    precision: f64,
}

/// Like [`sensitivity`](super::sensitivity), with screening.
pub(crate) fn screened_sensitivity(
    original: &Variant<'_>,
    parameters: &[Parameter],
) -> Result<Sensitivity, ExperimentError> {
    let original = &original.in_text(Text::Resolved);
    let precision = match original.sweep().sets("ceiling.precision") {
        true => original.original().scenario.ceiling.precision,
        false => PRECISION,
    };
    let base = match has_ceiling_in_agents(original) {
        true => original.search(&Searched::Agents, SearchEffort { precision, ..SearchEffort::FULL })?,
        false => FoundCeiling::unknown(),
    };
    let subject = Subject::of_search(original, &Searched::Agents, &base);
    let tried = match subject.filter(|_| base.estimate.is_some()) {
        Some(subject) => {
            let influences = influences(&subject, parameters)?;
            Screening { original, base: &base, precision }.tried(parameters, &influences)?
        }
        None => Vec::new(),
    };
    Ok(Sensitivity { topology: original.cell().topology, base, tried })
}

/// Without a short run that resembles the scenario, every parameter counts as large. No run at the ceiling
/// shows the collapse of a KV cache.
fn influences(subject: &Subject<'_>, parameters: &[Parameter]) -> Result<Vec<Influence>, ExperimentError> {
    let unchanged = subject.variant_at(subject.nearest, &[]).edited(Edit::AsSearched);
    let short = unchanged.shortened(subject.nearest.runs, subject.budget.of(Part::Screening), 0);
    let short = short.filter(|_| subject.found.and_then(FoundCeiling::peak).is_none());
    let base = short.as_ref().map(|short| unchanged.run_once(&short.effort)).transpose()?.flatten();
    let Some((short, base)) = short.zip(base) else { return Ok(vec![Influence::Large; parameters.len()]) };
    let headlines = Headlines::of(subject).of_ceiling();
    let defaults = subject.original.sweep().defaults(subject.loaded, subject.topology);

    search_each(unchanged.execution(), parameters.len(), |index| {
        let default = defaults.iter().find(|input| input.path == parameters[index].path);
        let input = default.cloned().unwrap_or_else(|| Input::from(parameters[index].clone()));
        let mut influence = Influence::None;
        for variation in parameters[index].variations.iter().rev() {
            let far = input.scaled(if variation.change > 0.0 { 2.0 } else { 0.5 });
            let far = far.map(|far| unchanged.with([far])).filter(|far| far.loaded().is_some());
            let varied = far.unwrap_or_else(|| unchanged.with([&variation.assignment]));
            let Some(run) = varied.run_once(&short.effort)? else { continue };
            if headlines.effect(&base, &run) >= DECIDING_RATIO {
                return Ok(Influence::Large);
            } else if run.summary.digest != base.summary.digest {
                influence = Influence::Small;
            }
        }
        Ok(influence)
    })
}

impl<'a> Screening<'a> {
    /// The ceilings for all `parameters`, in their order.
    fn tried(
        &self,
        parameters: &[Parameter],
        influences: &[Influence],
    ) -> Result<Vec<Tried>, ExperimentError> {
        let with = |influence: Influence| -> Vec<Parameter> {
            let all = parameters.iter().zip(influences);
            all.filter(|(_, own)| **own == influence).map(|(one, _)| one.clone()).collect()
        };
        let mut rough = self.confirm_unmoved(&with(Influence::None))?;
        rough.extend(self.try_each(&with(Influence::Small), ANY_PRECISION)?);
        let (missed, small): (Vec<Tried>, Vec<Tried>) = rough.into_iter().partition(|one| self.matters(one));

        let mut large = with(Influence::Large);
        large.extend(missed.into_iter().map(|one| one.parameter));
        let mut all = self.try_each(&large, self.precision)?;
        all.extend(small.into_iter().map(|one| Tried { is_screened_out: true, ..one }));
        all.sort_by_cached_key(|one| parameters.iter().position(|own| own.path == one.parameter.path));
        Ok(all)
    }

    fn varied(&self, variation: &Variation) -> Option<Variant<'a>> {
        Some(self.original.with([&variation.assignment])).filter(|varied| varied.loaded().is_some())
    }

    fn try_each(&self, parameters: &[Parameter], precision: f64) -> Result<Vec<Tried>, ExperimentError> {
        try_each(self.original, self.base, parameters, precision, |variation| self.varied(variation))
    }

    /// Tests parameters that seem to change no event together, and divides a group that does.
    fn confirm_unmoved(&self, parameters: &[Parameter]) -> Result<Vec<Tried>, ExperimentError> {
        if parameters.len() <= 2 {
            return self.try_each(parameters, ANY_PRECISION);
        }
        let of_variation = |one: &Variation| (one.clone(), self.varied(one).map(|_| FoundBeside::Unmoved));
        let of_parameter = |parameter: &Parameter| Tried {
            parameter: parameter.clone(),
            found: parameter.variations.iter().map(of_variation).collect(),
            is_screened_out: true,
        };
        let unmoved: Vec<Tried> = parameters.iter().map(of_parameter).collect();
        for is_higher in [false, true] {
            let all = unmoved.iter().flat_map(|one| &one.found);
            let valid = all.filter(|(one, found)| found.is_some() && (one.change > 0.0) == is_higher);
            if !self.original.with(valid.map(|(one, _)| &one.assignment)).has_runs_of(self.base)? {
                let (first, second) = parameters.split_at(parameters.len() / 2);
                return Ok([self.confirm_unmoved(first)?, self.confirm_unmoved(second)?].concat());
            }
        }
        Ok(unmoved)
    }

    /// Whether the fewest runs of full length show an effect after all.
    fn matters(&self, tried: &Tried) -> bool {
        tried.found.iter().any(|(_, found)| {
            let Some(FoundBeside::Again(found)) = found else { return false };
            relative_change(&found.per_replicate, &self.base.per_replicate).is_none_or(|change| {
                change.mean.abs() > self.precision * if could_be_zero(change) { 2.0 } else { 0.5 }
            })
        })
    }
}
