//! Charts how much a ceiling changes when each parameter is lowered or raised, with one chart per topology.

use ceiling_answer::basis::Sensitivity;
use ceiling_charts::{
    Axis, BarRow, Chart, ChartError, Color, IntervalBar, IntervalBars, Key, Part, Sample, Unit,
};
use ceiling_experiment::analysis::Estimate;
use ceiling_scenario::Variation;
use ceiling_wording::ceiling_value::in_agents;
use ceiling_wording::notation::ceiling_estimate;

use super::{heading_of_search, rendered};
use crate::data::sensitivity::{Effect, Row, changed, moving};
use crate::directory::file::OutputFile;
use crate::studies::RunStudy;

/// The most parameters in a chart. The table lists all of them.
const ROWS_MAX: usize = 12;

/// The colors for the lower value (pale) and the higher value (dark).
const PARTS: [usize; 2] = [0, 3];

/// Renders a chart, as SVG and PNG, for each topology whose ceiling depends significantly on a parameter.
///
/// # Errors
/// Fails if a chart cannot be drawn.
pub fn sensitivity_pictures(
    study: &RunStudy<'_>,
    sensitivities: &[Sensitivity],
) -> Result<Vec<OutputFile>, ChartError> {
    let mut files: Vec<OutputFile> = Vec::new();
    for sensitivity in sensitivities {
        let Some(chart) = chart(study, sensitivity) else { continue };
        let mut name = sensitivity_name(&study.loaded.scenario.topologies[sensitivity.topology].name);
        // The file systems of macOS and Windows ignore case.
        if files.iter().any(|file| file.name.to_lowercase() == format!("{name}.svg").to_lowercase()) {
            name = format!("{name}_{}", sensitivity.topology);
        }
        files.extend(rendered(&name, chart)?);
    }
    Ok(files)
}

/// A file name for a topology, with only letters, digits and underscores.
pub(crate) fn sensitivity_name(topology: &str) -> String {
    let sanitize = |character: char| if character.is_alphanumeric() { character } else { '_' };
    format!("sensitivity_{}", topology.chars().map(sanitize).collect::<String>())
}

fn chart(study: &RunStudy<'_>, sensitivity: &Sensitivity) -> Option<Chart> {
    let name = &study.loaded.scenario.topologies[sensitivity.topology].name;
    let estimate = in_agents(sensitivity.base.estimate?, sensitivity.base.is_need);
    let moving = moving(sensitivity);
    if moving.is_empty() {
        return None;
    }
    let rows = moving.iter().take(ROWS_MAX).map(row);
    let axis = Axis::linear("change in the ceiling", Unit::Ratio);
    let parts = [Part::new("lower value", PARTS[0]), Part::new("higher value", PARTS[1])];
    let keys = [Key::new("95 % interval", Sample::Interval)];
    let bars = IntervalBars::new(axis).with_rows(rows).with_parts(parts).with_keys(keys);
    let mut heading =
        heading_of_search(&study.loaded.scenario, &format!("{name}: sensitivity of the ceiling"));
    let (ceiling, count) = (ceiling_estimate(estimate), estimate.count);
    heading.subtitle =
        format!("Ceiling: {ceiling} agents. Changes are estimated from up to {count} paired replicates.");
    Some(Chart::intervals(heading, bars))
}

fn row(row: &Row<'_>) -> BarRow {
    let values: Vec<String> = row.effects.iter().map(|(variation, _)| changed(variation)).collect();
    let detail = format!("{} changed to {}", row.tried.parameter.text, values.join(" or ")).replace('-', "−");
    // Drop the common prefix, because the chart shortens long labels in the middle, where they differ.
    let label = row.tried.parameter.label.trim_start_matches("workload.").to_owned();
    BarRow::new(label, row.effects.iter().map(bar)).with_detail(detail)
}

fn bar((variation, effect): &(&Variation, Effect)) -> IntervalBar {
    let color = Color::Part(PARTS[usize::from(variation.change > 0.0)]);
    let note = effect.label().replace('-', "−");
    match effect {
        Effect::Moved(Estimate { mean, half_width, .. }) => {
            let half_width = half_width.unwrap_or(0.0);
            IntervalBar::to(*mean, color).with_interval(mean - half_width, mean + half_width).with_note(note)
        }
        Effect::Unmoved => IntervalBar::to(0.0, color).with_note(note),
        Effect::NoCeiling(_) => IntervalBar::absent(note, color),
        Effect::Refused => IntervalBar::absent("invalid value", color),
    }
}
