//! The changes that are no input of a run: switches and modes, the agent counts, and the run's length.

use std::collections::BTreeSet;

use ceiling_core::kernel::SimDuration;
use ceiling_experiment::run::Study;
use ceiling_scenario::{ScenarioCheck, Sizes};
use ceiling_search::search::what_if::Variant;
use toml::Value;

use super::changes::Change;

const FACTORS: [(&str, f64); 2] = [("half", 0.5), ("double", 2.0)];
const BOTH: &[&str] = &["true", "false"];

/// The table that a scenario needs for a switch or a mode, its key in that table, and its values.
const SWITCHES: [(&str, &str, &[&str]); 14] = [
    ("hosts", "runs", &["agents", "everything"]),
    ("knowledge", "hit", &["adapt", "return"]),
    ("knowledge", "coalesce", &["none", "matching"]),
    ("knowledge", "emit", &["solved", "always"]),
    ("model", "accounting.finishes_abandoned_calls", BOTH),
    ("model", "accounting.serves_abandoned_calls", BOTH),
    ("model.server", "caches_answers", BOTH),
    ("fault", "keeps_work", BOTH),
    ("topology", "assignment", &["fixed", "any_idle"]),
    ("topology.coordination.hub", "discipline", &["fifo", "processor_sharing"]),
    ("topology.coordination.hub", "dispatch", &["with_result", "separate"]),
    ("topology.database", "durability", &["sync", "async"]),
    ("topology.learning.outcome_routing", "mode", &["push", "pull", "both"]),
    ("topology.learning.outcome_routing", "route", &["dht", "index", "topic"]),
];

/// The valid changes for one statement.
pub(super) fn changes<'a>(study: &Study, original: &Variant<'a>, check: &ScenarioCheck) -> Vec<Change<'a>> {
    let mut all = switches(study, original, check);
    for (label, factor) in FACTORS {
        all.extend(agent_counts(original, check, label, factor));
        all.extend(length(original, label, factor));
    }
    all
}

/// A key that is swept, or in which the topologies differ, says what the scenario compares.
fn switches<'a>(study: &Study, original: &Variant<'a>, check: &ScenarioCheck) -> Vec<Change<'a>> {
    let file: Value = toml::from_str(&original.loaded().unwrap().as_toml()).unwrap();
    let is_compared = |path: &str| {
        let topologies = check.subject.topologies();
        !path.starts_with("topology")
            || topologies.iter().any(|one| path.starts_with(&format!("topology[{one}]")))
    };
    let mut all = Vec::new();
    for (table, name, values) in SWITCHES {
        let key = format!("{table}.{name}");
        let tables = at(&file, "", table);
        let value_in =
            |table| at(table, "", name).first().map(|(_, value)| value.to_string().replace('"', ""));
        let written: BTreeSet<Option<String>> = tables.iter().map(|(_, table)| value_in(table)).collect();
        if written.len() != 1 || study.loaded.axes().iter().any(|axis| axis.name() == key) {
            continue;
        }
        for value in values.iter().filter(|value| !written.contains(&Some((**value).to_owned()))) {
            let paths = tables.iter().map(|(path, _)| path).filter(|path| is_compared(path));
            let settings = paths.map(|path| format!("{path}.{name}={value}")).collect();
            all.extend(Change::of(original, &key, value, settings));
        }
    }
    all
}

/// The values at `key` below `value`, with their paths. A key applies to each element of a list.
fn at<'v>(value: &'v Value, path: &str, key: &str) -> Vec<(String, &'v Value)> {
    if let Value::Array(all) = value {
        return all
            .iter()
            .enumerate()
            .flat_map(|(index, one)| at(one, &format!("{path}[{index}]"), key))
            .collect();
    }
    if key.is_empty() {
        return vec![(path.trim_start_matches('.').to_owned(), value)];
    }
    let (first, rest) = key.split_once('.').unwrap_or((key, ""));
    value.get(first).map(|inner| at(inner, &format!("{path}.{first}"), rest)).unwrap_or_default()
}

/// A sentence that names its agent count is about that count.
fn agent_counts<'a>(
    original: &Variant<'a>,
    check: &ScenarioCheck,
    label: &str,
    factor: f64,
) -> Option<Change<'a>> {
    let all = original.loaded()?.scenario.agents.of_cells();
    let own: Vec<u32> = match &check.sizes {
        Sizes::Each(counts) => counts.clone(),
        Sizes::Between(from, to) => {
            all.iter().copied().filter(|count| (from..=to).contains(&count)).collect()
        }
        Sizes::None => return None,
    };
    let is_count = |word: &str| word == "ten" || word.starts_with(|first: char| first.is_ascii_digit());
    let says = check.says.replace("directly connected ", "");
    if says
        .split(' ')
        .zip(says.split(' ').skip(1))
        .any(|(count, noun)| is_count(count) && noun.starts_with("agents"))
    {
        return None;
    }
    let scaled: Vec<u32> = own.iter().map(|count| (factor * f64::from(*count)).ceil() as u32).collect();
    let counts: BTreeSet<&u32> = all.iter().chain(&scaled).collect();
    let sizes = match check.sizes {
        Sizes::Between(..) => Sizes::Between(*scaled.first()?, *scaled.last()?),
        _ => Sizes::Each(scaled.clone()),
    };
    let mut change =
        Change::of(original, "agents", label, vec![format!("agents={:?}", Vec::from_iter(counts))])?;
    change.check = Some(ScenarioCheck { sizes, ..check.clone() });
    Some(change)
}

/// Scales the warm-up and the window. If something happens at a set time, the window only gets longer.
fn length<'a>(original: &Variant<'a>, label: &str, factor: f64) -> Option<Change<'a>> {
    let loaded = original.loaded()?;
    let file: Value = toml::from_str(&loaded.as_toml()).unwrap();
    let is_timed = ["fault.at", "workload.arrivals.trace"].iter().any(|key| !at(&file, "", key).is_empty());
    let mut settings = vec![format!("duration={} s", factor * loaded.scenario.horizon.duration?.as_s())];
    let warm_up =
        file.get("warm_up").and_then(Value::as_str).and_then(|text| text.parse::<SimDuration>().ok());
    settings.extend(warm_up.filter(|_| !is_timed).map(|time| format!("warm_up={} s", factor * time.as_s())));
    Change::of(original, "duration", label, settings).filter(|_| !is_timed || factor > 1.0)
}
