//! Warns about characters in a scenario's names that the chart font lacks. PNG charts show them as boxes.

use ceiling_scenario::LoadedSweep;

/// Prints a note if the chart font lacks any characters in the scenario's names.
#[cfg(feature = "drawing")]
pub(in crate::cli) fn note_missing_glyphs(loaded: &LoadedSweep) {
    const SHOWN_COUNT: usize = 8;
    let missing = ceiling_report::report::charts::lacking_letters(&names(loaded));
    if missing.is_empty() {
        return;
    }
    let shown: String = missing.chars().take(SHOWN_COUNT).collect();
    let more = if missing.chars().count() > SHOWN_COUNT { " and others" } else { "" };
    crate::cli::terminal::output::eprint_text(format_args!(
        "note: PNG charts show boxes for `{shown}`{more}, because the font lacks these characters; \
             SVG charts are not affected"
    ));
}

/// Does nothing, because the `charts` feature is off.
#[cfg(not(feature = "drawing"))]
pub(in crate::cli) fn note_missing_glyphs(_loaded: &LoadedSweep) {}

/// All names of the scenario that appear in charts.
#[cfg(feature = "drawing")]
fn names(loaded: &LoadedSweep) -> String {
    let file = &loaded.base().file;
    let topologies = file.topology.iter().map(|topology| topology.name.clone());
    let workflow = file.workload.workflow.iter();
    let steps = workflow.clone().flat_map(|workflow| &workflow.step).map(|step| step.name.clone());
    let gates = workflow.flat_map(|workflow| &workflow.gate).map(|gate| gate.name.clone());
    let roles = file.role.iter().map(|role| role.name.clone());
    let values = loaded.axes().iter().flat_map(|axis| &axis.values).map(ceiling_scenario::SweptValue::text);
    let titles = file.name.iter().chain([&file.question]).cloned();
    let names = titles.chain(topologies).chain(steps).chain(gates).chain(roles).chain(values);
    names.collect::<Vec<String>>().join("\n")
}
