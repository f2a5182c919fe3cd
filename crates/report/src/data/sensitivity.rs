//! Reports how each parameter affects the ceiling, as CSV and JSON.

use ceiling_answer::basis::{Sensitivity, Tried};
use ceiling_experiment::analysis::{Estimate, could_be_zero, elasticity};
use ceiling_scenario::Variation;
use ceiling_search::search::{Ending, FoundBeside, FoundCeiling};
use serde_json::{Value, json};

use super::dataset::{Dataset, Rows};
use crate::studies::RunStudy;

/// The effect of changing a parameter.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Effect {
    /// The relative change of the ceiling.
    Moved(Estimate),
    /// The runs are identical, event for event.
    Unmoved,
    /// The search found no ceiling, and ended this way.
    NoCeiling(Ending),
    /// The changed value is invalid in this scenario.
    Refused,
}

/// A parameter with the effects of its variations.
pub(crate) struct Row<'a> {
    pub(crate) tried: &'a Tried,
    pub(crate) effects: Vec<(&'a Variation, Effect)>,
}

impl Effect {
    fn of(found: Option<&FoundBeside>, base: &FoundCeiling) -> Effect {
        match found {
            None => Effect::Refused,
            Some(FoundBeside::Unmoved) => Effect::Unmoved,
            Some(FoundBeside::Again(found)) => {
                let moved = found.change_from(base);
                moved.map_or(Effect::NoCeiling(found.ending), Effect::Moved)
            }
        }
    }

    fn is_significant(self) -> bool {
        match self {
            Effect::Moved(estimate) => !could_be_zero(estimate),
            Effect::NoCeiling(_) => true,
            Effect::Unmoved | Effect::Refused => false,
        }
    }

    fn size(self) -> f64 {
        match self {
            Effect::Moved(estimate) => estimate.mean.abs(),
            Effect::NoCeiling(_) => f64::INFINITY,
            Effect::Unmoved | Effect::Refused => 0.0,
        }
    }

    /// The name in CSV and JSON.
    fn name(self) -> &'static str {
        match self {
            Effect::Moved(_) => "moved",
            Effect::Unmoved => "unmoved",
            Effect::NoCeiling(ending) => ending.name(),
            Effect::Refused => "refused",
        }
    }

    fn estimate(self) -> Option<Estimate> {
        match self {
            Effect::Moved(estimate) => Some(estimate),
            _ => None,
        }
    }

    /// The text in tables and charts.
    pub(crate) fn label(self) -> String {
        match self {
            Effect::Moved(estimate) => signed(estimate),
            Effect::Unmoved => "0 %".to_owned(),
            Effect::NoCeiling(Ending::HoldsThroughout) => "no ceiling".to_owned(),
            Effect::NoCeiling(Ending::NeverHolds) => "supports no agents".to_owned(),
            Effect::NoCeiling(Ending::BudgetSpent) => "budget exhausted".to_owned(),
            Effect::NoCeiling(
                Ending::Precise | Ending::WholeNumbers | Ending::OutOfRange | Ending::NoCurve,
            ) => "no estimate".to_owned(),
            Effect::Refused => "–".to_owned(),
        }
    }
}

pub(crate) fn signed(estimate: Estimate) -> String {
    let half_width = estimate.half_width.map(|half_width| format!(" ± {:.1}", 100.0 * half_width));
    format!("{:+.1}{} %", 100.0 * estimate.mean, half_width.unwrap_or_default())
}

/// The parameters with a significant effect, largest first.
pub(crate) fn moving<'a>(sensitivity: &'a Sensitivity) -> Vec<Row<'a>> {
    let effect = |(variation, found): &'a (Variation, Option<FoundBeside>)| {
        (variation, Effect::of(found.as_ref(), &sensitivity.base))
    };
    let refined = sensitivity.tried.iter().filter(|tried| !tried.is_screened_out);
    let mut rows: Vec<Row<'a>> =
        refined.map(|tried| Row { tried, effects: tried.found.iter().map(effect).collect() }).collect();
    rows.retain(|row| row.effects.iter().any(|(_, effect)| effect.is_significant()));
    rows.sort_by(|one, other| other.size().total_cmp(&one.size()));
    rows
}

impl Row<'_> {
    fn size(&self) -> f64 {
        self.effects.iter().map(|(_, effect)| effect.size()).fold(0.0, f64::max)
    }

    /// The change in the ceiling per change in the parameter, both relative, between the values that were tested.
    pub(crate) fn elasticity(&self) -> Option<f64> {
        let known = self.effects.iter().filter_map(|(variation, effect)| match effect {
            Effect::Moved(estimate) => Some((variation.change, estimate.mean)),
            Effect::Unmoved => Some((variation.change, 0.0)),
            _ => None,
        });
        match known.collect::<Vec<_>>().as_slice() {
            [(change, moved)] => Some(moved / change),
            [(lower, at_lower), (higher, at_higher)] => Some((at_higher - at_lower) / (higher - lower)),
            _ => None,
        }
    }
}

/// The changed value, followed by its relative change unless that is ± 10 %.
pub(crate) fn changed(variation: &Variation) -> String {
    let percent = 100.0 * variation.change;
    match percent.abs() {
        tenth if (tenth - 10.0).abs() < 0.5 => variation.text.clone(),
        _ => format!("{} ({percent:+.1} %)", variation.text),
    }
}

/// Returns a row per topology, parameter and changed value.
pub fn sensitivity(study: &RunStudy<'_>, sensitivities: &[Sensitivity]) -> Dataset {
    let tried = sensitivities.iter().flat_map(|one| one.tried.iter().map(move |tried| (one, tried)));
    let rows = tried.flat_map(|(one, tried)| {
        tried.found.iter().map(move |(variation, found)| {
            let effect = Effect::of(found.as_ref(), &one.base);
            let moved = effect.estimate();
            Varied {
                one,
                tried,
                variation,
                mean: ceiling_mean(found.as_ref(), &one.base),
                effect: effect.name(),
                moved,
            }
        })
    });
    let elastic = |row: &Varied<'_>| Some(elasticity(row.moved?, row.variation.change));
    Rows::new(rows)
        .text("topology", "The topology's name.", |row| {
            &study.loaded.scenario.topologies[row.one.topology].name
        })
        .text("parameter", "The parameter that is changed.", |row| row.tried.parameter.stored_label())
        .text("value", "The parameter's value in the scenario.", |row| &row.tried.parameter.text)
        .text("varied_value", "The changed value.", |row| &row.variation.text)
        .number("parameter_change_ratio", "1", "Relative change in the parameter.", |row| {
            Some(row.variation.change)
        })
        .text("outcome", "The effect on the ceiling, or how the search ended if it found none.", |row| {
            row.effect
        })
        .number("ceiling_agents_mean", "1", "The ceiling with the changed value.", |row| row.mean)
        .number("ceiling_change_ratio_mean", "1", "Relative change in the ceiling.", |row| {
            Some(row.moved?.mean)
        })
        .number(
            "ceiling_change_ratio_half_width",
            "1",
            "Half-width of the change's 95 % confidence interval.",
            |row| row.moved?.half_width,
        )
        .number(
            "elasticity_mean",
            "1",
            "Relative change in the ceiling ÷ relative change in the parameter.",
            |row| Some(elastic(row)?.mean),
        )
        .number(
            "elasticity_half_width",
            "1",
            "Half-width of the elasticity's 95 % confidence interval.",
            |row| elastic(row)?.half_width,
        )
        .number("replicates", "1", "Number of paired replicates.", |row| Some(row.moved?.count as f64))
        .finish()
}

/// The ceiling after changing one parameter.
struct Varied<'a> {
    one: &'a Sensitivity,
    tried: &'a Tried,
    variation: &'a Variation,
    mean: Option<f64>,
    effect: &'static str,
    moved: Option<Estimate>,
}

fn ceiling_mean(found: Option<&FoundBeside>, base: &FoundCeiling) -> Option<f64> {
    match found? {
        FoundBeside::Unmoved => base.estimate.map(|estimate| estimate.mean),
        FoundBeside::Again(found) => found.estimate.map(|estimate| estimate.mean),
    }
}

/// Returns a JSON array with the ceiling and the parameter effects of each topology.
pub fn sensitivity_json(study: &RunStudy<'_>, sensitivities: &[Sensitivity]) -> Value {
    let of_topology = |sensitivity: &Sensitivity| {
        let parameters = sensitivity.tried.iter().map(|tried| {
            let variations = tried.found.iter().map(|(variation, found)| {
                let effect = Effect::of(found.as_ref(), &sensitivity.base);
                let moved = effect.estimate();
                json!({
                    "value": variation.text,
                    "parameter_change_ratio": variation.change,
                    "outcome": effect.name(),
                    "ceiling_change_ratio_mean": moved.map(|moved| moved.mean),
                    "ceiling_change_ratio_half_width": moved.and_then(|moved| moved.half_width),
                })
            });
            json!({
                "parameter": tried.parameter.stored_label(),
                "value": tried.parameter.text,
                "variations": variations.collect::<Vec<Value>>(),
            })
        });
        json!({
            "topology": study.loaded.scenario.topologies[sensitivity.topology].name,
            "ceiling": sensitivity.base.estimate.map(|estimate| json!({
                "agents_mean": estimate.mean,
                "agents_half_width": estimate.half_width,
                "replicates": estimate.count,
            })),
            "ending": sensitivity.base.ending.name(),
            "parameters": parameters.collect::<Vec<Value>>(),
        })
    };
    sensitivities.iter().map(of_topology).collect()
}
