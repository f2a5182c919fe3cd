//! Reports how each parameter affects the ceiling, as a table.

use ceiling_answer::basis::Sensitivity;
use ceiling_search::search::{Ending, FoundCeiling};
use ceiling_wording::ceiling_value::in_agents;
use ceiling_wording::document::Document;
use ceiling_wording::notation::ceiling_estimate;
use ceiling_wording::phrases::{agents, limit_label};
use ceiling_wording::terms::Terms;
use ceiling_wording::verdict::fails;

use super::table::grouped;
use crate::data::sensitivity::{Row, changed, moving};
use crate::studies::RunStudy;

/// From this relative change of a parameter, the elasticity differs noticeably from that of a small change.
const LARGE_CHANGE: f64 = 0.25;

/// Counts the parameters that the table omits, and names those for which no changed value is valid.
fn omitted(name: &str, sensitivity: &Sensitivity, moving_count: usize) -> String {
    let refused =
        sensitivity.tried.iter().filter(|tried| tried.found.iter().all(|(_, found)| found.is_none()));
    let refused: Vec<String> = refused.map(|tried| tried.parameter.label.clone()).collect();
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
    fn fields(&self, topology: &str) -> Vec<String> {
        let mut fields =
            vec![topology.to_owned(), self.tried.parameter.label.clone(), self.tried.parameter.text.clone()];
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

/// Formats a table of the parameters that affect each ceiling, followed by the ceilings and a count of the other
/// parameters.
pub fn sensitivity_table(study: &RunStudy<'_>, sensitivities: &[Sensitivity]) -> Document {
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
    if has_large_change && study.loaded.scenario.named_models().is_some() {
        legend += "elasticity is averaged over the change shown: a ceiling that halves as the parameter doubles \
                   has -0.50\n";
    }
    if rows.len() > 1 {
        grouped(rows, &[true, true]) + legend + Document::gap() + notes
    } else {
        notes.into()
    }
}

/// States the ceiling of a topology, or why it has none.
fn ceiling(study: &RunStudy<'_>, base: &FoundCeiling) -> String {
    if base.is_unknown() {
        return "no parameter was varied. To see what a limit changes, run `ceiling find` with `--set`, \
                for example with `provider.concurrency` or a quota of tokens per minute."
            .to_owned();
    }
    let (largest, noun) = (study.loaded.scenario.ceiling.agent_count_max, study.size_noun());
    let limit =
        base.broke_first.as_ref().map(|first| format!(" Requirement: {}.", limit_label(first.text())));
    let limit = limit.unwrap_or_default();
    let bottleneck = base
        .named_bottleneck()
        .map(|one| format!(" Bottleneck: {}.", Terms::default().bottleneck(&one)))
        .unwrap_or_default();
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
