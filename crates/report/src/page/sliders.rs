//! Finds the most influential parameters of a scenario, which the page offers as sliders.

use std::collections::BTreeSet;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{Cell, QueueLoad, Study, Text, execution, pooled_estimate, queue_loads};
use ceiling_scenario::{Loaded, Parameter, Scenario, migrate};
use ceiling_search::search::what_if::{Budget, Effort, Part, Variant};
use serde_json::{Value, json};

/// The most sliders for the sizes of limits, and the most for other parameters.
const COUNT: usize = 8;

/// A limit gets a slider from this fraction of the utilization of its topology's bottleneck.
const UTILIZATION_RATIO_MIN: f64 = 0.02;

/// The largest agent count at which parameters are tested.
const AGENT_COUNT_MAX: u32 = 100;

/// Testing stops after this many parameters, because each needs a load while the user is waiting.
const TRIED_COUNT_MAX: usize = 30;

/// The least effect of a slider: the relative change of the headline values per relative change of the parameter.
const EFFECT_MIN: f64 = 0.1;

/// The ends of the keys that get no slider. The slider of `cpu` replaces the time that `history` selects. The others
/// shape a distribution, or multiply the agent count.
const SKIPPED_KEYS: [&str; 6] = ["result.history", ".cv", ".sigma", ".lower", ".upper", ".clients_per_agent"];

/// Returns the sizes of the limits, and then the parameters with the largest effect on latency, throughput and
/// utilization, each with its written value.
///
/// Each parameter is changed for one run.
pub(super) fn slider_parameters(study: &Study) -> Vec<Value> {
    let loaded = study.base();
    let written = toml::Value::Table(loaded.as_toml().parse().unwrap_or_default());
    let sizes = loaded.scenario.agents.of_cells();
    let agent_count = sizes.iter().copied().filter(|size| *size <= AGENT_COUNT_MAX).max().unwrap_or(sizes[0]);
    let original = Variant::new(study, loaded, 0, &execution()).in_text(Text::Resolved);

    let limits = limits(loaded, &original, agent_count);
    let spent_count = original.spent_event_count();
    let mut tried_count = 0;
    let mut found: Vec<(f64, usize, Parameter)> = Vec::new();
    for (topology, parameter) in candidates(loaded, &written) {
        if (original.spent_event_count() - spent_count) as f64 > Budget::INITIAL.of(Part::Sliders)
            || tried_count >= TRIED_COUNT_MAX
        {
            break;
        }
        if limits.iter().chain(&found).any(|(.., known)| known.path == parameter.path) {
            continue;
        }
        let unchanged = original.in_cell(Cell { topology, agent_count });
        let Some((base, (assignment, change))) = headline_values(&unchanged).zip(trial(&parameter)) else {
            continue;
        };
        tried_count += 1;
        let Some(values) = headline_values(&unchanged.with([assignment])) else { continue };
        let effect =
            values.iter().zip(base).map(|(new, old)| relative_change(*new, old)).sum::<f64>() / change;
        if effect >= EFFECT_MIN {
            found.push((effect, topology, parameter));
        }
    }

    found.sort_by(|(one, ..), (other, ..)| other.total_cmp(one));
    found.truncate(COUNT);
    let to_json = |(_, topology, Parameter { path, label, text, .. }): &(f64, usize, Parameter)| {
        let topology =
            if path.starts_with("topology") { &loaded.scenario.topologies[*topology].name } else { "" };
        let stored = migrate::stored_path(path);
        let key = migrate::standard_path(&stored);
        json!({ "path": stored, "key": key, "label": label, "text": text, "topology": topology, "action": action(&written, path) })
    };
    limits.iter().chain(&found).map(to_json).collect()
}

/// The sizes of the resources, each with its utilization relative to the bottleneck, and its topology.
fn limits(loaded: &Loaded, original: &Variant<'_>, agent_count: u32) -> Vec<(f64, usize, Parameter)> {
    let mut all = Vec::new();
    for topology in 0..loaded.scenario.topologies.len().min(COUNT) {
        let variant = original.in_cell(Cell { topology, agent_count });
        let Ok(Some(done)) = variant.run(&Effort::of_count(1)) else { continue };
        let sized = |queue: QueueLoad| {
            Some((queue.resource.utilization, loaded.file.keys().size_of(topology, &queue.resource.id)?))
        };
        let own: Vec<(f64, Parameter)> = queue_loads(&done.runs).into_iter().filter_map(sized).collect();
        let peak_ratio = own.iter().map(|(ratio, _)| *ratio).fold(0.0, f64::max);
        all.extend(own.into_iter().map(|(ratio, size)| (ratio / peak_ratio, topology, size)));
    }
    all.sort_by(|(one, ..), (other, ..)| other.total_cmp(one));
    let mut paths = BTreeSet::new();
    all.retain(|(ratio, _, size)| *ratio >= UTILIZATION_RATIO_MIN && paths.insert(size.path.clone()));
    all.truncate(COUNT);
    all
}

/// The parameters to test, each with a topology. The likeliest come first, because long runs use up the event budget
/// after a few. A parameter that topologies share is tested on the first, and on the first without a hub.
fn candidates(loaded: &Loaded, written: &toml::Value) -> Vec<(usize, Parameter)> {
    let topologies = 0..loaded.scenario.topologies.len();
    let without_hub =
        topologies.clone().find(|topology| loaded.file.stated_cpu().hub_of(*topology).is_none());
    let is_candidate = |(topology, Parameter { path, .. }): &(usize, Parameter)| {
        let is_tested = path.starts_with("topology") || *topology == 0 || Some(*topology) == without_hub;
        // A slider for a hub's `result` would cut it off from the slider for `workload.result`.
        let follows = path.contains(".coordination.")
            && path.contains(".result")
            && along(written, path).count() < segments(path).count();
        is_tested && !follows && !SKIPPED_KEYS.iter().any(|key| path.ends_with(key))
    };
    let own =
        |topology: usize| loaded.file.keys().parameters(topology).into_iter().map(move |one| (topology, one));
    let mut all: Vec<(usize, Parameter)> = topologies.flat_map(own).filter(is_candidate).collect();
    all.sort_by_key(|(_, parameter)| rank(&parameter.path, &loaded.scenario));
    all
}

fn rank(path: &str, scenario: &Scenario) -> usize {
    let parts: &[&str] = match scenario.has_behavior() {
        false => &[
            ".result",
            "workload.",
            "provider.",
            "hosts.",
            ".cores",
            "resource",
            ".coordination.",
            ".learning.",
        ],
        true => &[
            "workload.arrivals",
            "admission",
            "quota",
            "resource",
            "model",
            "provider.",
            ".result",
            "body",
            "hosts.",
            ".cores",
            "workload.",
        ],
    };
    let is_unlikely = ["price", "_bytes", "workload.tokens"].iter().any(|part| path.contains(part));
    let rank = parts.iter().position(|part| path.contains(part)).unwrap_or(parts.len());
    if is_unlikely { parts.len() + 1 } else { rank }
}

/// The override that tests a parameter, and the size of its relative change. Spare cores have no effect until most are
/// gone, so the hosts are tested at the lower end of their sliders.
fn trial(parameter: &Parameter) -> Option<(String, f64)> {
    let is_of_hosts = ["hosts.cores", "hosts.count"].contains(&parameter.path.as_str());
    match parameter.text.parse::<f64>() {
        Ok(value) if is_of_hosts && value > 1.0 => Some((format!("{}=1", parameter.path), value - 1.0)),
        _ => parameter.variations.last().map(|variation| (variation.assignment.clone(), variation.change)),
    }
}

/// The action of a body to which `path` belongs, as its kind and its subject: `["tool", "search"]`.
fn action<'a>(written: &'a toml::Value, path: &'a str) -> Option<[&'a str; 2]> {
    let of_table = |table: &'a toml::Value| {
        ["call", "tool", "spawn"].into_iter().find_map(|kind| Some([kind, table.get(kind)?.as_str()?]))
    };
    along(written, path).filter_map(of_table).last()
}

fn segments(path: &str) -> impl Iterator<Item = &str> {
    path.split(['.', '[', ']']).filter(|segment| !segment.is_empty())
}

/// The values that `path` passes, as far as they exist.
fn along<'a>(root: &'a toml::Value, path: &'a str) -> impl Iterator<Item = &'a toml::Value> {
    segments(path).scan(root, |value, segment| {
        *value = segment.parse::<usize>().map_or_else(|_| value.get(segment), |index| value.get(index))?;
        Some(*value)
    })
}

/// Runs one replicate, and returns its mean latency, throughput and peak utilization.
fn headline_values(variant: &Variant<'_>) -> Option<[f64; 3]> {
    let runs = variant.run(&Effort::of_count(1)).ok()??.runs;
    let mean = |metric| pooled_estimate(&runs, metric).map(|estimate| estimate.mean);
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
