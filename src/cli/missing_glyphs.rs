//! Missing glyphs: warns of letters in a scenario's names that PNG charts show as boxes, since the font lacks them.

use ceiling_scenario::LoadedSweep;

/// Lists the letters that the font of the charts lacks, if there are any.
#[cfg(feature = "charts")]
pub(super) fn tell_missing_glyphs(loaded: &LoadedSweep) {
    const SHOWN_COUNT: usize = 8;
    let lacking = ceiling_report::report::charts::lacking_letters(&names(loaded));
    if lacking.is_empty() {
        return;
    }
    let shown: String = lacking.chars().take(SHOWN_COUNT).collect();
    let more = if lacking.chars().count() > SHOWN_COUNT { " and others" } else { "" };
    super::output::tell(format_args!(
        "note: PNG charts have boxes in place of `{shown}`{more}: the font lacks these letters. The SVG charts have them"
    ));
}

/// Nothing: the feature `charts` is off.
#[cfg(not(feature = "charts"))]
pub(super) fn tell_missing_glyphs(_loaded: &LoadedSweep) {}

/// All names of the scenario that appear in charts.
#[cfg(feature = "charts")]
fn names(loaded: &LoadedSweep) -> String {
    let file = &loaded.base().file;
    let topologies = file.topology.iter().map(|topology| topology.name.clone());
    let workflow = file.workload.workflow.iter();
    let steps = workflow.clone().flat_map(|workflow| &workflow.step).map(|step| step.name.clone());
    let gates = workflow.flat_map(|workflow| &workflow.gate).map(|gate| gate.name.clone());
    let roles = file.role.iter().map(|role| role.name.clone());
    let values = loaded.axes().iter().flat_map(|axis| &axis.values).map(ceiling_scenario::SweptValue::text);
    let whole = file.name.iter().chain([&file.question]).cloned();
    let names = whole.chain(topologies).chain(steps).chain(gates).chain(roles).chain(values);
    names.collect::<Vec<String>>().join("\n")
}
