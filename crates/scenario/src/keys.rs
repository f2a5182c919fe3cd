//! Finds the keys of a file: the numeric parameters of a topology, each with values 10 % lower and higher, the key that
//! sizes a resource, and the one in which two topologies differ.
//!
//! A parameter is any number, or number with a unit, in the serialized scenario, so new tables need no code here. Run
//! settings and checks are excluded.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{ResourceId, Server, ServerLimit};
use ceiling_core::quantities::{Bandwidth, Bytes, Rate, Share};
use toml::Value;

use super::default_limits::DefaultLimit;
use super::file::ScenarioFile;
use super::migrate;

/// A numeric value in the scenario that can be varied.
#[derive(Clone, Debug, PartialEq)]
pub struct Parameter {
    /// The full path, such as `topology[0].coordination.hub.cores`.
    pub path: String,
    /// The path for display, such as `coordination.hub.cores`.
    pub label: String,
    /// The current value, as text.
    pub text: String,
    /// The lower value, then the higher one. An integer that is 1 has only the higher one.
    pub variations: Vec<Variation>,
}

impl Parameter {
    /// The label as results store it.
    pub fn stored_label(&self) -> String {
        let stored = migrate::stored_path(&self.path);
        let [key, stored_key] = [&self.path, &stored].map(|path| path.rsplit('.').next().unwrap_or_default());
        self.label
            .strip_suffix(key)
            .map_or_else(|| self.label.clone(), |tables| format!("{tables}{stored_key}"))
    }
}

/// An alternative value of a parameter.
#[derive(Clone, Debug, PartialEq)]
pub struct Variation {
    /// The value, as text.
    pub text: String,
    /// The relative change: about ±0.1, or more for small integers.
    pub change: f64,
    /// The override that sets this value, as `path=value`.
    pub assignment: String,
}

/// The top-level keys that hold run settings or checks instead of model parameters.
pub(crate) const NON_PARAMETER_KEYS: [&str; 18] = [
    "recovery",
    "range",
    "origin",
    "name",
    "question",
    "title",
    "seed",
    "replicates",
    "agents",
    "duration",
    "warm_up",
    "drain",
    "budget",
    "ceiling",
    "sweep",
    "require",
    "expect",
    "claim",
];

/// Parts of the keys whose values a recording replaces, or that only describe it.
const RECORDED_KEYS: [&str; 5] =
    ["recording.", "workload.tokens.", ".time_to_first_token", ".time_per_", ".clients_per_agent"];

/// The fraction by which parameters are varied.
pub const VARIATION_RATIO: f64 = 0.1;

/// A path with this many keys, such as `coordination.hub.result`, is a parameter even if it holds a table.
const PARAMETER_DEPTH: usize = 3;

/// The keys of a scenario file.
#[derive(Clone, Copy, Debug)]
pub struct Keys<'a>(pub(crate) &'a ScenarioFile);

impl Keys<'_> {
    /// Returns the parameters that affect a topology, in the alphabetical order of their stored keys. Zeros are skipped,
    /// because a relative change has no effect on them.
    pub fn parameters(self, topology: usize) -> Vec<Parameter> {
        let mut all = self.numbers(topology);
        all.retain(|one| self.0.workload.draws_problems() || !one.path.starts_with("knowledge."));
        all
    }

    /// Like [`Keys::parameters`], with those of `[knowledge]` even if no task has a problem.
    pub(crate) fn numbers(self, topology: usize) -> Vec<Parameter> {
        let root = self.0.to_table();
        let mut collector = Collector { found: Vec::new() };
        for (key, value) in &root {
            if NON_PARAMETER_KEYS.contains(&key.as_str()) {
                continue;
            }
            match (key.as_str(), value) {
                ("topology", Value::Array(topologies)) => {
                    if let Some(selected) = topologies.get(topology) {
                        collector.visit(key, &format!("topology[{topology}]"), "", selected);
                    }
                }
                _ => collector.visit(key, key, key, value),
            }
        }
        collector.found.retain(|found| {
            !found.path.ends_with(".server.measured_calls") && !found.path.starts_with("workload.queries.")
        });
        // A measured time replaces the value of its key, and a hub has a copy of the stated work for each result.
        let copy = self
            .0
            .stated_cpu()
            .hub_label(topology, "result")
            .filter(|_| self.0.stated_cpu().does_stated_work(topology));
        collector.found.retain(|found| {
            let within_copy = copy.as_ref().and_then(|copy| found.label.strip_prefix(copy));
            let is_copy = within_copy.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'));
            !found.path.starts_with("measured")
                && !self.0.stated_cpu().is_measured(topology, &found.label)
                && !is_copy
        });
        // Another time than a preset's is spent for each result, so it is no variation of the time for each model call.
        if self.0.has_varying_calls() && self.0.stated_cpu().measured_hub(topology).is_some() {
            collector.found.retain(|found| !found.path.ends_with(".result.cpu"));
        }
        if self.0.has_varying_calls()
            && self
                .0
                .stated_cpu()
                .result_of(topology)
                .is_some_and(|result| result.measured_database().is_some())
        {
            collector.found.retain(|found| !found.path.ends_with(".result.database_cpu"));
        }
        if self.0.recording.is_some() {
            collector.found.retain(|found| !RECORDED_KEYS.iter().any(|key| found.path.contains(key)));
        }
        collector.found
    }

    /// The key that sizes a resource of `topology`, with the highest value of a timetable. Returns `None` if the agent count does, or no key.
    pub fn size_of(self, topology: usize, id: &ResourceId) -> Option<Parameter> {
        let mut parameters = self.parameters(topology).into_iter();
        let is_cores_of = |table: &str, one: &Parameter| {
            one.path.starts_with(&format!("topology[{topology}].{table}.")) && one.path.ends_with("cores")
        };
        match id {
            ResourceId::Coordinator(station) => {
                // A coordinator may have its own number of cores.
                let own_cores = self.0.topology[topology].coordination.description().own_cores;
                let is_for_others = |one: &Parameter| {
                    own_cores.iter().any(|(own, key)| one.path.ends_with(key) != (station == own))
                };
                parameters.filter(|one| is_cores_of("coordination", one)).min_by_key(is_for_others)
            }
            ResourceId::Store(_) => parameters.find(|one| is_cores_of("learning", one)),
            ResourceId::Consumers(_) => parameters.find(|one| one.path.ends_with(".partitions")),
            ResourceId::Admission => parameters
                .find(|one| ["admission.max_in_progress", "admission.max_sessions"].contains(&&*one.path)),
            ResourceId::Pool { name, .. } if let Some(size) = self.size_of_process_pool(topology, name) => {
                Some(size)
            }
            _ => {
                let path = self.size_path(topology, id)?;
                match self.timetable(&path) {
                    Some(counts) => Some(Parameter {
                        label: self.flag_key(&path),
                        path,
                        text: counts.highest().to_string(),
                        variations: Vec::new(),
                    }),
                    None => parameters.find(|one| one.path == path),
                }
            }
        }
    }

    /// The key of `[limits]` that sizes the pool with this name, with its value even if that is a default.
    fn size_of_process_pool(self, topology: usize, name: &str) -> Option<Parameter> {
        let limits = DefaultLimit::all(self.0, topology);
        let limit = limits.iter().find(|limit| limit.pool.as_deref() == Some(name))?;
        let mut collector = Collector { found: Vec::new() };
        collector.visit(limit.of.key(), limit.of.key(), limit.of.key(), &Value::Integer(limit.max as i64));
        collector.found.pop()
    }

    /// The path of the key that sizes a resource, if only one key can.
    fn size_path(self, topology: usize, id: &ResourceId) -> Option<String> {
        let gates = self.0.workload.workflow.iter().flat_map(|workflow| &workflow.gate);
        Some(match id {
            ResourceId::Database => format!("topology[{topology}].database.cores"),
            ResourceId::AdmissionOf(name) => {
                let index = self.0.workload.kind.iter().position(|kind| kind.name == *name)?;
                format!("workload.kind[{index}].max_in_progress")
            }
            ResourceId::Host => "hosts.cores".to_owned(),
            ResourceId::Agents(None) if matches!(&self.0.role[..], [role] if role.count.is_some()) => {
                "role[0].count".to_owned()
            }
            ResourceId::Agents(Some(name)) => {
                format!("role[{}].count", self.0.role.iter().position(|role| role.name == *name)?)
            }
            ResourceId::Gate(name) => {
                let index = gates.into_iter().position(|gate| gate.name == *name)?;
                format!("workload.workflow.gate[{index}].staff")
            }
            ResourceId::Pool { name, .. } => {
                format!("resource[{}].units", self.0.resource.iter().position(|pool| pool.name == *name)?)
            }
            ResourceId::Server(server, ServerLimit::Calls) => {
                format!("{}.concurrency", self.table_of(server)?)
            }
            ResourceId::Server(server, _) => format!("{}.server.replicas", self.table_of(server)?),
            ResourceId::Quota(server, quota) => format!("{}.{}", self.table_of(server)?, quota.key()),
            ResourceId::SharedQuota(name) => {
                format!("quota[{}].limit", self.0.quota.iter().position(|quota| quota.name == *name)?)
            }
            _ => return None,
        })
    }

    fn table_of(self, server: &Server) -> Option<String> {
        match server {
            Server::Provider => Some("provider".to_owned()),
            Server::Model(name) => self
                .0
                .model
                .iter()
                .position(|model| model.name == *name)
                .map(|index| format!("model[{index}]")),
        }
    }

    /// Replaces each index of `path` with the name of its table, as in `model.large.timeout`. A name that a shell or
    /// an override could misread stays a number, and an only topology needs neither.
    pub fn flag_key(self, path: &str) -> String {
        let root = Value::Table(self.0.to_table());
        let mut value = Some(&root);
        let mut segments = Vec::new();
        for segment in path.split('.') {
            let (key, index) = segment.trim_end_matches(']').split_once('[').unwrap_or((segment, ""));
            segments.push(key.to_owned());
            value = value.and_then(|table| table.get(key));
            let Ok(number) = index.parse::<usize>() else { continue };
            value = value.and_then(|array| array.get(number));
            if key != "topology" || self.0.topology.len() > 1 {
                segments.push(value.and_then(segment_of).unwrap_or_else(|| index.to_owned()));
            }
        }
        segments.join(".")
    }

    /// The only key in which the topologies with these indices differ, such as `coordination.hub.serial`.
    pub fn only_difference(self, indices: [usize; 2]) -> Option<String> {
        let [Some(one), Some(other)] =
            indices.map(|index| crate::write::table(&self.0.topology[index]).map(Value::Table))
        else {
            return None;
        };
        let mut values = [Some(&one), Some(&other)];
        let mut path: Vec<&str> = Vec::new();
        while path.len() < PARAMETER_DEPTH && values.iter().flatten().any(|value| value.is_table()) {
            let child = |key: &str| values.map(|value| value?.get(key));
            let keys =
                values.into_iter().flatten().filter_map(Value::as_table).flat_map(|table| table.keys());
            let is_label = |key: &str| path.is_empty() && ["name", "color"].contains(&key);
            let mut differing = keys.filter(|key| !is_label(key) && child(key)[0] != child(key)[1]);
            let key = differing.next()?;
            if differing.any(|other| other != key) {
                return None;
            }
            values = child(key);
            path.push(key);
        }
        Some(path.join("."))
    }
}

fn segment_of(table: &Value) -> Option<String> {
    let name = table.get("name")?.as_str()?;
    let is_plain = name.starts_with(|first: char| first.is_ascii_alphabetic())
        && name.chars().all(|one| one.is_ascii_alphanumeric() || "_-./:".contains(one));
    let segment = if name.contains(['.', '/', ':']) { format!("\"{name}\"") } else { name.to_owned() };
    (is_plain && table.get(name).is_none()).then_some(segment)
}

/// Collects parameters from nested tables and arrays.
struct Collector {
    found: Vec<Parameter>,
}

impl Collector {
    /// Adds the parameters in `value`. The `header` is the `path` without its indices.
    fn visit(&mut self, header: &str, path: &str, label: &str, value: &Value) {
        match value {
            // The keys of a timetable are times, and its counts change only as a whole.
            Value::Table(table) if table.keys().all(|key| key.parse::<SimDuration>().is_ok()) => (),
            Value::Table(table) => {
                let mut entries: Vec<_> = table.iter().filter(|(key, _)| *key != "name").collect();
                entries.sort_by_key(|&(key, _)| migrate::stored_key(header, key));
                for (key, value) in entries {
                    // A label names a distribution as `show` names its table.
                    let shown = if value.is_table() { migrate::stored_key(header, key) } else { key };
                    let inner_path = format!("{path}.{}", quoted(key));
                    self.visit(
                        &format!("{header}.{key}"),
                        &inner_path,
                        &joined(label, &quoted(shown)),
                        value,
                    );
                }
            }
            Value::Array(elements) => {
                for (index, element) in elements.iter().enumerate() {
                    let name = element.get("name").and_then(Value::as_str);
                    let segment = name.map_or_else(|| index.to_string(), quoted);
                    self.visit(header, &format!("{path}[{index}]"), &joined(label, &segment), element);
                }
            }
            Value::Integer(number) => self.add(path, label, number.to_string(), vary_integer(*number)),
            Value::Float(number) => self.add(path, label, number.to_string(), vary_float(*number)),
            Value::String(text) => self.add(path, label, text.clone(), quantity(text)),
            Value::Boolean(_) | Value::Datetime(_) => (),
        }
    }

    fn add(&mut self, path: &str, label: &str, text: String, candidates: Vec<Candidate>) {
        if candidates.is_empty() {
            return;
        }
        let variation = |Candidate { text, value, change }: Candidate| {
            let assignment = format!("{path}={value}");
            Variation { text, change, assignment }
        };
        let variations = candidates.into_iter().map(variation).collect();
        self.found.push(Parameter { path: path.to_owned(), label: label.to_owned(), text, variations });
    }
}

/// A varied value: its display text, its TOML form, and its relative change.
struct Candidate {
    text: String,
    value: String,
    change: f64,
}

impl Candidate {
    fn number(text: String, change: f64) -> Self {
        Candidate { value: text.clone(), text, change }
    }

    fn quantity(text: String, change: f64) -> Self {
        Candidate { value: format!("{text:?}"), text, change }
    }
}

fn joined(label: &str, segment: &str) -> String {
    if label.is_empty() { segment.to_owned() } else { format!("{label}.{segment}") }
}

fn quoted(key: &str) -> String {
    let is_plain = |character: char| character.is_alphanumeric() || character == '_' || character == '-';
    if key.chars().all(is_plain) { key.to_owned() } else { format!("{key:?}") }
}

/// Varies an integer by 10 %, and by at least 1. Results below 1 are dropped.
fn vary_integer(number: i64) -> Vec<Candidate> {
    nearby_integers(number).map(|(varied, change)| Candidate::number(varied.to_string(), change)).collect()
}

fn nearby_integers(number: i64) -> impl Iterator<Item = (i64, f64)> {
    let tenth = |ratio: f64| libm::round(number as f64 * ratio) as i64;
    let lower = tenth(1.0 - VARIATION_RATIO).min(number - 1);
    let higher = tenth(1.0 + VARIATION_RATIO).max(number.saturating_add(1));
    let is_valid = move |varied: &i64| number > 0 && *varied > 0;
    let with_change = move |varied: i64| (varied, (varied - number) as f64 / number as f64);
    [lower, higher].into_iter().filter(is_valid).map(with_change)
}

fn vary_float(number: f64) -> Vec<Candidate> {
    let is_valid = number.is_finite() && number != 0.0;
    let varied = |change: f64| {
        // `{:?}` keeps the decimal point, so the value is parsed as a float again.
        Candidate::number(format!("{:?}", rounded(number * (1.0 + change))), change)
    };
    if is_valid { [-VARIATION_RATIO, VARIATION_RATIO].map(varied).into() } else { Vec::new() }
}

/// Varies a number with a unit, and keeps the unit. Sizes are converted to whole bytes.
fn quantity(text: &str) -> Vec<Candidate> {
    if let Ok(bytes) = text.parse::<Bytes>() {
        let bytes = i64::try_from(bytes.get()).unwrap_or(0);
        return nearby_integers(bytes)
            .map(|(varied, change)| Candidate::quantity(format!("{varied} B"), change))
            .collect();
    }
    let is_quantity = text.parse::<SimDuration>().is_ok()
        || text.parse::<Rate>().is_ok()
        || text.parse::<Share>().is_ok()
        || text.parse::<Bandwidth>().is_ok();
    let unit_at = text.find(|character: char| !character.is_ascii_digit() && !matches!(character, '.' | '_'));
    let Some((number, unit)) = unit_at.filter(|_| is_quantity).map(|at| text.split_at(at)) else {
        return Vec::new();
    };
    let number = number.replace('_', "").parse::<f64>().ok().filter(|number| *number > 0.0);
    let varied = |number: f64, change: f64| {
        Candidate::quantity(format!("{}{unit}", rounded(number * (1.0 + change))), change)
    };
    number.map_or_else(Vec::new, |number| {
        [-VARIATION_RATIO, VARIATION_RATIO].map(|change| varied(number, change)).into()
    })
}

/// Rounds away floating-point error.
fn rounded(number: f64) -> f64 {
    ceiling_numbers::rounded(number, 12)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::document::Sources;
    use crate::{Loaded, NoFiles};

    fn parameters(text: &str, topology: usize) -> Vec<Parameter> {
        let text = format!("agents = [10]\nduration = \"100 s\"\nwarm_up = \"20 s\"\n{text}");
        let loaded = Loaded::from_sources(Sources::from_text("test", text), "test", &mut NoFiles);
        loaded.unwrap_or_else(|errors| panic!("{}", errors.render(false))).file.keys().parameters(topology)
    }

    const HUB: &str = "[[topology]]\nname = \"hub\"\n[topology.coordination.hub]\ncores = 8\nresult = \"40 ms\"\n\
                       [[topology]]\nname = \"none\"\n[topology.coordination.independent]\n";

    fn variations_of(text: &str, label: &str) -> Vec<(String, f64)> {
        let found = parameters(text, 0).into_iter().find(|parameter| parameter.label == label);
        let found = found.unwrap_or_else(|| panic!("there is no {label}"));
        let rounded = |change: f64| (change * 1e6).round() / 1e6;
        found.variations.into_iter().map(|one| (one.text, rounded(one.change))).collect()
    }

    #[test]
    fn other_topologies_and_run_settings_are_excluded() {
        let labels: Vec<String> = parameters(HUB, 1).into_iter().map(|parameter| parameter.label).collect();
        assert!(labels.contains(&"transport.latency".to_owned()), "{labels:?}");
        let is_wrong = |label: &&String| {
            ["hub", "budget", "seed", "duration", "agents", "knowledge"]
                .iter()
                .any(|word| label.contains(word))
        };
        assert_eq!(labels.iter().find(is_wrong), None);
    }

    #[test]
    fn a_quantity_keeps_its_unit() {
        let expected = [("36 ms".to_owned(), -0.1), ("44 ms".to_owned(), 0.1)];
        assert_eq!(variations_of(HUB, "coordination.hub.result"), expected);
    }

    #[test]
    fn a_small_integer_changes_by_one() {
        let expected = [("7".to_owned(), -0.125), ("9".to_owned(), 0.125)];
        assert_eq!(variations_of(HUB, "coordination.hub.cores"), expected);
        let one = HUB.replace("cores = 8", "cores = 1");
        assert_eq!(variations_of(&one, "coordination.hub.cores"), [("2".to_owned(), 1.0)]);
    }

    #[test]
    fn byte_sizes_stay_integers() {
        let expected = [("461 B".to_owned(), -0.099609), ("563 B".to_owned(), 0.099609)];
        assert_eq!(variations_of(HUB, "coordination.hub.submit_bytes"), expected);
    }

    #[test]
    fn zero_values_are_excluded() {
        let labels: Vec<String> = parameters(HUB, 0).into_iter().map(|parameter| parameter.label).collect();
        assert!(
            !labels.contains(&"transport.loss".to_owned())
                && !labels.contains(&"transport.jitter".to_owned())
        );
    }

    #[test]
    fn a_step_is_labeled_with_its_name() {
        let steps = "[[workload.workflow.step]]\nname = \"write it\"\nsolve = \"5 s\"\n";
        let found = parameters(&format!("{steps}{HUB}"), 0);
        let step = found.iter().find(|parameter| parameter.label.contains("write it"));
        let step = step.map(|parameter| (parameter.path.as_str(), parameter.label.as_str()));
        assert_eq!(
            step,
            Some(("workload.workflow.step[0].solve", "workload.workflow.step.\"write it\".solve"))
        );
    }

    #[test]
    fn every_variation_loads_and_changes_the_scenario() {
        for parameter in parameters(HUB, 0) {
            for variation in parameter.variations {
                let text = format!("agents = [10]\nduration = \"100 s\"\nwarm_up = \"20 s\"\n{HUB}");
                let base = Loaded::from_sources(Sources::from_text("test", text), "test", &mut NoFiles);
                let base = base.unwrap_or_else(|errors| panic!("{}", errors.render(false)));
                let sources = Sources::from_text("test", base.as_toml()).with_override(&variation.assignment);
                let read = Loaded::from_sources(sources, "test", &mut NoFiles);
                let read = read.unwrap_or_else(|errors| panic!("{}", errors.render(false)));
                assert_ne!(read.file, base.file, "{}", variation.assignment);
            }
        }
    }
}
