//! Reports how each parameter affects the ceiling, as a table, CSV and JSON.

use ceiling_scenario::Variation;
use ceiling_scenario::internal::Spelling;
use ceiling_study::analysis::{Estimate, could_be_zero, elasticity};
use ceiling_study::basis::{Sensitivity, Tried};
use ceiling_study::search::{Ending, FoundBeside, FoundCeiling};
use ceiling_wording::ceiling_value::in_agents;
use ceiling_wording::notation::ceiling_estimate;
use ceiling_wording::phrases::{agents, limit_label};
use ceiling_wording::terms::Terms;
use ceiling_wording::verdict::fails;
use serde_json::{Value, json};

use super::RunStudy;
use super::ceilings::bottleneck;
use super::dataset::{Dataset, Rows};
use super::table::grouped;

/// From this relative change of a parameter, the elasticity differs noticeably from that of a small change.
const LARGE_CHANGE: f64 = 0.25;

/// The effect of changing a parameter.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Effect {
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
pub(super) struct Row<'a> {
    pub(super) tried: &'a Tried,
    pub(super) effects: Vec<(&'a Variation, Effect)>,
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
    pub(super) fn label(self) -> String {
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

fn signed(estimate: Estimate) -> String {
    let half_width = estimate.half_width.map(|half_width| format!(" ± {:.1}", 100.0 * half_width));
    format!("{:+.1}{} %", 100.0 * estimate.mean, half_width.unwrap_or_default())
}

/// The parameters with a significant effect, largest first.
pub(super) fn moving<'a>(sensitivity: &'a Sensitivity) -> Vec<Row<'a>> {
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

/// Counts the parameters that the table omits, and names those for which no changed value is valid.
fn omitted(name: &str, sensitivity: &Sensitivity, moving_count: usize) -> String {
    let refused =
        sensitivity.tried.iter().filter(|tried| tried.found.iter().all(|(_, found)| found.is_none()));
    let refused: Vec<String> = refused.map(|tried| Spelling::standard_path(&tried.parameter.label)).collect();
    let count = sensitivity.tried.len();
    let small_count = count - moving_count - refused.len();
    let mut text = String::new();
    if small_count > 0 {
        text += &format!(
            "{name}: the runs show little or no effect for {small_count} of {count} parameters. `sensitivity.csv` lists all.\n"
        );
    }
    if !refused.is_empty() {
        text += &format!("{name}: cannot be varied: {}\n", refused.join(", "));
    }
    text
}

impl Row<'_> {
    fn size(&self) -> f64 {
        self.effects.iter().map(|(_, effect)| effect.size()).fold(0.0, f64::max)
    }

    /// The change in the ceiling per change in the parameter, both relative, between the values that were tested.
    fn elasticity(&self) -> Option<f64> {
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

    fn fields(&self, topology: &str) -> Vec<String> {
        let mut fields = vec![
            topology.to_owned(),
            Spelling::standard_path(&self.tried.parameter.label),
            self.tried.parameter.text.clone(),
        ];
        for is_higher in [false, true] {
            let found = self.effects.iter().find(|(variation, _)| (variation.change > 0.0) == is_higher);
            fields.extend(match found {
                Some((variation, effect)) => [changed(variation), effect.label()],
                None => ["–".to_owned(), "–".to_owned()],
            });
        }
        fields.push(self.elasticity().map_or_else(|| "–".to_owned(), |found| format!("{found:+.2}")));
        fields
    }
}

/// The changed value, followed by its relative change unless that is ± 10 %.
pub(super) fn changed(variation: &Variation) -> String {
    let percent = 100.0 * variation.change;
    match percent.abs() {
        tenth if (tenth - 10.0).abs() < 0.5 => variation.text.clone(),
        _ => format!("{} ({percent:+.1} %)", variation.text),
    }
}

/// Formats a table of the parameters that affect each ceiling, followed by the ceilings and a count of the other
/// parameters.
pub fn sensitivity_table(study: &RunStudy<'_>, sensitivities: &[Sensitivity]) -> String {
    let columns = [
        "topology",
        "parameter",
        "value",
        "lower",
        "ceiling change",
        "higher",
        "ceiling change",
        "elasticity",
    ];
    let mut rows = vec![columns.map(str::to_owned).to_vec()];
    let mut notes = String::new();
    let mut has_large_change = false;
    for sensitivity in sensitivities {
        let name = study.loaded.scenario.topologies[sensitivity.topology].name.as_str();
        let moving = moving(sensitivity);
        rows.extend(moving.iter().map(|row| row.fields(name)));
        let mut variations = moving.iter().flat_map(|row| &row.effects);
        has_large_change |= variations.any(|(variation, _)| variation.change.abs() >= LARGE_CHANGE);
        notes += &format!("{name}: {}\n", ceiling(study, &sensitivity.base));
        notes += &omitted(name, sensitivity, moving.len());
    }
    let mut legend = "\nelasticity: % change in the ceiling per 1 % increase in the parameter\n".to_owned();
    if has_large_change && study.loaded.scenario.behavior.models.is_some() {
        legend += "elasticity is averaged over the change shown: a ceiling that halves as the parameter doubles \
                   has -0.50\n";
    }
    let table = if rows.len() > 1 { grouped(&rows, &[true, true]) + &legend + "\n" } else { String::new() };
    table + &notes
}

/// States the ceiling of a topology, or why it has none.
fn ceiling(study: &RunStudy<'_>, base: &FoundCeiling) -> String {
    if base.is_unknown() {
        return "no parameter was varied. To see what a limit changes, run `ceiling find` with `--set`."
            .to_owned();
    }
    let (largest, noun) = (study.loaded.scenario.ceiling.agent_count_max, study.size_noun());
    let limit =
        base.broke_first.as_ref().map(|first| format!(" Requirement: {}.", limit_label(first.text())));
    let limit = limit.unwrap_or_default();
    let bottleneck = bottleneck(base).map(|name| format!(" Bottleneck: {name}.")).unwrap_or_default();
    if let Some(check) = base.check().filter(|check| !check.judgement.violations.is_empty()) {
        let failure = fails(&agents(check.value), &check.judgement.violations, &Terms::default()).text();
        return format!("{failure} The changes in the ceiling consider only the requirements.");
    }
    if let Some((deadlocked, count)) =
        base.deadlocked().zip(base.breaks_at).filter(|_| base.estimate.is_none())
    {
        return format!(
            "with {}, {}, so no parameter was varied.",
            agents(count),
            ceiling_wording::phrases::deadlock(&deadlocked)
        );
    }
    match (base.estimate, base.ending) {
        (Some(estimate), _) => {
            let found = ceiling_estimate(in_agents(estimate, base.is_need));
            format!(
                "the ceiling is {found} {noun}.{limit}{bottleneck} Changes are estimated from up to \
                     {} paired replicates.",
                estimate.count
            )
        }
        (None, Ending::HoldsThroughout) => {
            format!("no ceiling up to the search limit of {}, so no parameter was varied.", agents(largest))
        }
        (None, Ending::NeverHolds) => {
            format!("does not support even 1 agent, so no parameter was varied.{limit}")
        }
        (None, Ending::BudgetSpent) => {
            "the search exhausted its event budget before it found a ceiling. Increase \
                 `ceiling.events_max`."
                .to_owned()
        }
        (None, Ending::Precise | Ending::WholeNumbers | Ending::OutOfRange | Ending::NoCurve) => {
            "the search found no ceiling.".to_owned()
        }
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
        .text("parameter", "The parameter that is changed.", |row| &row.tried.parameter.label)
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

/// Returns [`sensitivity`] as the contents of `sensitivity.csv`.
pub fn sensitivity_csv(study: &RunStudy<'_>, sensitivities: &[Sensitivity]) -> Vec<u8> {
    sensitivity(study, sensitivities).to_csv()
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
                "parameter": tried.parameter.label,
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
