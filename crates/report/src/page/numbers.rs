//! Numbers: which parameters of a scenario matter most, so that a page can offer them as sliders.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Model, Parameter};
use ceiling_study::experiment::{Cell, Plan, execute};
use serde_json::{Value, json};

use crate::session::{Study, execution};

/// How many are offered.
const COUNT: usize = 6;

/// The largest swarm in which they are tried.
const AGENT_COUNT_MAX: u32 = 100;

/// Once so many events were simulated, or so many parameters tried, it is enough: people wait for this.
const EVENT_COUNT_MAX: u64 = 2_000_000;
const TRIED_COUNT_MAX: usize = 40;

/// The parameters that move latency and load most, each with how it is written.
///
/// One swarm is run with each of them a little higher: those that topologies share, with the first of them.
pub(super) fn numbers(study: &Study) -> Vec<Value> {
    let loaded = study.base();
    let (mut event_count, mut tried) = (0, Vec::new());
    let mut found: Vec<(f64, Parameter, &str)> = Vec::new();
    for (topology, of) in loaded.scenario.topologies.iter().enumerate() {
        let Some(base) = figures(&loaded.scenario, topology, &mut event_count) else { continue };
        // The work comes first, since long runs leave time for a few parameters only.
        let mut parameters = loaded.file.parameters(topology);
        parameters.sort_by_key(|parameter| !parameter.path.starts_with("workload"));
        for parameter in parameters {
            let is_enough = event_count > EVENT_COUNT_MAX || tried.len() >= TRIED_COUNT_MAX;
            if is_enough || tried.contains(&parameter.path) {
                continue;
            }
            tried.push(parameter.path.clone());
            let effect = parameter.variations.last().and_then(|variation| {
                let figures = figures(
                    &study.with_assignment(loaded, &variation.assignment)?,
                    topology,
                    &mut event_count,
                )?;
                let changes = figures.iter().zip(base).map(|(new, old)| change(*new, old));
                Some(changes.sum::<f64>() / variation.change)
            });
            if let Some(effect) = effect.filter(|effect| *effect > 0.0) {
                let is_own = parameter.path.starts_with("topology");
                found.push((effect, parameter, if is_own { &of.name } else { "" }));
            }
        }
    }
    found.sort_by(|(one, ..), (other, ..)| other.total_cmp(one));
    found.truncate(COUNT);
    let told = |(_, parameter, topology): &(f64, Parameter, &str)| json!({ "path": parameter.path, "label": parameter.label, "text": parameter.text, "topology": topology });
    found.iter().map(told).collect()
}

/// Latency, throughput and load of one run.
fn figures(scenario: &Model, topology: usize, event_count: &mut u64) -> Option<[f64; 3]> {
    let mut scenario = scenario.clone();
    scenario.replicate_count = 1;
    let sizes = &scenario.agent_counts;
    let agent_count = sizes.iter().copied().filter(|size| *size <= AGENT_COUNT_MAX).max().unwrap_or(sizes[0]);
    let plan = Plan { scenario: &scenario, cells: vec![Cell { topology, agent_count }] };
    let cells = execute(&plan, &execution()).ok()?;
    *event_count += cells[0].runs.iter().map(|run| run.summary.counts.events).sum::<u64>();
    let mean = |metric| cells[0].estimate_of(metric).map(|estimate| estimate.mean);
    Some([
        mean(MetricKey::TaskLatencyMean)?,
        mean(MetricKey::Throughput)?,
        mean(MetricKey::BusiestResource).unwrap_or_default(),
    ])
}

/// By how much a figure has changed, in proportion.
fn change(new: f64, old: f64) -> f64 {
    if old == 0.0 { 0.0 } else { (new / old - 1.0).abs() }
}
