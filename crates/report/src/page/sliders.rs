//! Finds the most influential parameters of a scenario, which the page offers as sliders.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::internal::Spelling;
use ceiling_scenario::{Model, Parameter};
use ceiling_study::experiment::{Cell, Plan, execute};
use ceiling_study::session::{Study, execution};
use serde_json::{Value, json};

/// The number of sliders.
const COUNT: usize = 6;

/// The largest agent count at which parameters are tested.
const AGENT_COUNT_MAX: u32 = 100;

/// Testing stops after this many events or this many parameters, because the user is waiting.
const EVENT_COUNT_MAX: u64 = 2_000_000;
const TRIED_COUNT_MAX: usize = 40;

/// Returns the parameters with the largest effect on latency, throughput and utilization, each with its written value.
///
/// Each parameter is raised slightly for one run. A parameter that topologies share is tested on the first topology
/// only.
pub(super) fn slider_parameters(study: &Study) -> Vec<Value> {
    let loaded = study.base();
    let (mut event_count, mut tried) = (0, Vec::new());
    let mut found: Vec<(f64, Parameter, &str)> = Vec::new();
    for (topology, tested) in loaded.scenario.topologies.iter().enumerate() {
        let Some(base) = headline_values(&loaded.scenario, topology, &mut event_count) else { continue };
        let mut parameters = loaded.file.parameters(topology);
        parameters.sort_by_key(|parameter| rank(&parameter.path, &loaded.scenario));
        for parameter in parameters {
            let is_budget_spent = event_count > EVENT_COUNT_MAX || tried.len() >= TRIED_COUNT_MAX;
            if is_budget_spent || tried.contains(&parameter.path) {
                continue;
            }
            tried.push(parameter.path.clone());
            let effect = parameter.variations.last().and_then(|variation| {
                let headline_values = headline_values(
                    &study.with_assignment(loaded, &variation.assignment)?.scenario,
                    topology,
                    &mut event_count,
                )?;
                let changes = headline_values.iter().zip(base).map(|(new, old)| relative_change(*new, old));
                Some(changes.sum::<f64>() / variation.change)
            });
            if let Some(effect) = effect.filter(|effect| *effect > 0.0) {
                let is_topology_parameter = parameter.path.starts_with("topology");
                found.push((effect, parameter, if is_topology_parameter { &tested.name } else { "" }));
            }
        }
    }
    found.sort_by(|(one, ..), (other, ..)| other.total_cmp(one));
    found.truncate(COUNT);
    let to_json = |(_, parameter, topology): &(f64, Parameter, &str)| {
        let Parameter { path, label, text, .. } = parameter;
        json!({ "path": path, "label": Spelling::standard_path(label), "text": text, "topology": topology })
    };
    found.iter().map(to_json).collect()
}

/// The order in which parameters are tested. The likeliest come first, because long runs use up the event budget after
/// a few parameters.
fn rank(path: &str, scenario: &Model) -> usize {
    let prefixes: &[&str] = match scenario.behavior.is_empty() {
        true => &["workload"],
        false => &["workload.arrivals", "admission", "quota", "resource", "model", "body", "workload"],
    };
    let rank = prefixes.iter().position(|prefix| path.starts_with(prefix));
    // Prices do not affect the headline values.
    rank.filter(|_| !path.contains("prices_per_million")).unwrap_or(prefixes.len())
}

/// Runs one replicate, and returns its mean latency, throughput and peak utilization.
fn headline_values(scenario: &Model, topology: usize, event_count: &mut u64) -> Option<[f64; 3]> {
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

/// The absolute relative change, or 0 if `old` is 0.
fn relative_change(new: f64, old: f64) -> f64 {
    if old == 0.0 { 0.0 } else { (new / old - 1.0).abs() }
}
