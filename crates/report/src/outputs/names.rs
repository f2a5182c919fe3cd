//! The names of the files that each command may write, as far as they are known before it has results.

use ceiling_scenario::{Loaded, LoadedSweep};

#[cfg(feature = "charts")]
use crate::charts::{pictures, sweep_pictures};
use crate::data::models::MODELS;
use crate::data::pools::POOLS;
#[cfg(feature = "charts")]
use crate::directory::result_directory::NARROW_CHART;

/// The names that `ceiling run` may write, apart from its manifest and its page.
pub fn run_names(loaded: &LoadedSweep, logs_decisions: bool) -> Vec<String> {
    let scenario = &loaded.base().scenario;
    let has_problems = scenario.knowledge.is_some();
    let tables = wanted([
        ("runs.csv", true),
        ("summary.csv", true),
        ("groups.csv", !scenario.group_names().is_empty()),
        (MODELS, may_have_models(loaded.base())),
        (POOLS, scenario.is_product()),
        ("timeline.csv", true),
        ("propagation.csv", has_problems),
        ("synthesis_paths.csv", has_problems),
        ("decisions.csv", logs_decisions),
        ("timing.csv", true),
        ("verdicts.csv", !loaded.base().checks.is_empty()),
    ]);
    #[cfg(feature = "charts")]
    let tables = tables.chain(match loaded.axes().is_empty() {
        true => {
            let charts = in_both_formats(pictures::chart_names(has_problems));
            charts.chain([NARROW_CHART.to_owned()]).collect::<Vec<_>>()
        }
        false => in_both_formats(sweep_pictures::chart_names()).collect(),
    });
    tables.collect()
}

/// The names that `ceiling find` may write, apart from its manifest.
pub fn ceiling_names(has_crossovers: bool) -> Vec<String> {
    let tables = wanted([
        ("ceilings.csv", true),
        ("crossings.csv", true),
        ("evaluations.csv", true),
        ("crossovers.csv", has_crossovers),
    ]);
    let charts = ["answer", "ceilings", "throughput_law", "recovery"].map(str::to_owned);
    tables.chain(in_both_formats(charts.into_iter())).collect()
}

/// The names that `ceiling explain` may write, apart from its manifest.
pub fn explanation_names(loaded: &Loaded, has_sensitivity: bool) -> Vec<String> {
    let tables = wanted([
        ("explain.csv", true),
        (MODELS, may_have_models(loaded)),
        ("sensitivity.csv", has_sensitivity),
    ]);
    let charts = wanted([("time_parts", true), ("cost", may_have_models(loaded))]);
    #[cfg(feature = "charts")]
    let charts = {
        let topologies = loaded.scenario.topologies.iter().filter(|_| has_sensitivity);
        charts.chain(topologies.map(|topology| pictures::sensitivity_name(&topology.name)))
    };
    tables.chain(in_both_formats(charts)).collect()
}

/// Whether a run may count tokens.
fn may_have_models(Loaded { scenario, file, .. }: &Loaded) -> bool {
    let has_supervisor =
        |topology| file.stated_cpu().hub_of(topology).is_some_and(|hub| hub.supervisor.is_some());
    scenario.named_models().is_some()
        || scenario.workload.knows_tokens()
        || (0..scenario.topologies.len()).any(has_supervisor)
}

fn wanted<const N: usize>(names: [(&'static str, bool); N]) -> impl Iterator<Item = String> {
    names.into_iter().filter(|(_, is_wanted)| *is_wanted).map(|(name, _)| name.to_owned())
}

fn in_both_formats(charts: impl Iterator<Item = String>) -> impl Iterator<Item = String> {
    let charts = charts.filter(|_| cfg!(feature = "charts"));
    charts.flat_map(|name| [format!("{name}.svg"), format!("{name}.png")])
}
