//! Divides a sweep among the panels of a chart. The first numeric axis becomes x, and each combination of the other
//! axes gets a panel.

use ceiling_scenario::{Axis, Combine, LoadedSweep};

/// The most panels that remain legible.
const PANELS_MAX: usize = 6;
/// The most points on a line that remain distinguishable.
const VALUES_MAX: usize = 1000;

/// The combinations of one panel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SweepPanel {
    /// The values of the other axes; empty without other axes.
    pub(super) title: String,
    /// The combination at each value of x, if it was run.
    pub(super) combinations: Vec<Option<usize>>,
}

/// The index of the sweep axis that is plotted on x.
pub(super) fn x_of(axes: &[Axis]) -> usize {
    axes.iter().position(|axis| axis.numbers().is_some()).unwrap_or(0)
}

/// Returns the panels of a sweep. The error is a note if the sweep is too large to draw, and `None` if nothing is
/// swept.
pub(super) fn sweep_panels(loaded: &LoadedSweep) -> Result<Vec<SweepPanel>, Option<String>> {
    let axes = loaded.axes();
    if axes.is_empty() {
        return Err(None);
    }
    let x = x_of(axes);
    let value_count = axes[x].values.len();
    if value_count > VALUES_MAX {
        return Err(Some(format!(
            "no charts: a sweep axis has {value_count} values, but a chart can show at most \
                 {VALUES_MAX}"
        )));
    }
    let is_zipped = loaded.sweep().is_some_and(|sweep| sweep.combine == Combine::Zipped);
    let mut found: Vec<(Vec<usize>, SweepPanel)> = Vec::new();
    for combination in 0..loaded.combination_count() {
        let mut others = loaded.value_indices(combination);
        let x_index = others.remove(x);
        // Zipped axes vary together with x, so they need no panels.
        let others = if is_zipped { Vec::new() } else { others };
        let index = found.iter().position(|(known, _)| *known == others).unwrap_or_else(|| {
            let sweep_panel =
                SweepPanel { title: title(axes, x, &others), combinations: vec![None; value_count] };
            found.push((others, sweep_panel));
            found.len() - 1
        });
        if found.len() > PANELS_MAX {
            return Err(Some(format!(
                "no charts: the axes other than `{}` have more than {PANELS_MAX} combinations, and each needs a panel",
                axes[x].name()
            )));
        }
        found[index].1.combinations[x_index] = Some(combination);
    }
    Ok(found.into_iter().map(|(_, sweep_panel)| sweep_panel).collect())
}

fn title(axes: &[Axis], x: usize, others: &[usize]) -> String {
    let others = axes.iter().enumerate().filter(|(index, _)| *index != x).zip(others);
    let others =
        others.map(|((_, axis), value)| format!("{} = {}", axis.label(), axis.values[*value].text()));
    others.collect::<Vec<String>>().join(", ")
}
