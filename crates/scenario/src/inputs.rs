//! Lists the numeric inputs of a topology, each with whether the scenario sets it, and scales their values.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use ceiling_numbers::rounded;

use crate::document::Document;
use crate::{Loaded, Parameter, implied, migrate, number_and_unit};

/// The families of distributions, whose name stands between a key and its parameters.
const FAMILIES: [&str; 9] =
    ["hyperexponential", "zipf", "exponential", "lognormal", "gamma", "uniform", "pareto", "weibull", "beta"];

/// The parameters that set the size of a distribution, as opposed to its shape.
const SIZES: [&str; 2] = ["mean", "median"];

/// The defaults of these keys define a unit or the structure, so they are no assumptions.
const DEFINITIONS: [&str; 7] = ["clients_per_agent", "share", "weight", "speed", "load", "repeat", "quorum"];

/// A key with one of these words in its path is a limit, or acts only when something fails.
#[rustfmt::skip]
const LIMIT_WORDS: [&str; 35] = [
    "attempts", "backoff", "breaker", "budget", "burst", "capacity", "compact", "concurrency", "cores", "deadline",
    "delay", "fails", "failure", "fault", "hosts", "lease", "lifetime", "limit", "live",
    "loss", "max", "memory", "min", "minute", "packets", "quota", "replicas", "retry",
    "scaling", "server", "timeout", "units", "wait", "window", "within",
];

/// What a number measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum InputKind {
    /// A length of time.
    Duration,
    /// A whole number.
    Count,
    /// A size in bytes.
    Size,
    /// A fraction, a rate or any other number.
    Other,
}

/// A number in a scenario.
#[derive(Clone, Debug, PartialEq)]
pub struct Input {
    /// The full path, such as `topology[0].coordination.hub.cores`.
    pub path: String,
    /// The key that a user sets, such as `workload.task.solve` for the median of that distribution.
    pub key: String,
    /// The value, as text.
    pub text: String,
    /// What it measures.
    pub kind: InputKind,
    /// Whether the file or an override has this key.
    pub is_set: bool,
    /// The other parameters of its distribution in TOML syntax, if an override has to state them too.
    pub(crate) siblings: Option<String>,
}

/// The input counts as not set.
impl From<Parameter> for Input {
    fn from(parameter: Parameter) -> Input {
        let Parameter { path, label, text, variations } = parameter;
        let is_whole = |text: &str| text.parse::<i64>().is_ok();
        let kind = match () {
            () if is_whole(&text) && variations.iter().all(|one| is_whole(&one.text)) => InputKind::Count,
            () if text.parse::<f64>().is_ok() => InputKind::Other,
            () if text.parse::<Bytes>().is_ok() => InputKind::Size,
            () if text.parse::<SimDuration>().is_ok() => InputKind::Duration,
            () => InputKind::Other,
        };
        let table = if path.starts_with("topology") { "topology." } else { "" };
        let key = format!("{table}{}", without_distribution(&label));
        Input { key: migrate::standard_path(&key), is_set: false, path, text, kind, siblings: None }
    }
}

impl Input {
    fn of(parameter: Parameter, document: &Document) -> Input {
        Input { is_set: document.states(&parameter.path), ..parameter.into() }
    }

    /// The override that multiplies the value by `factor`. A whole number stays at least 1. Returns `None` if nothing changes.
    pub fn scaled(&self, factor: f64) -> Option<String> {
        let whole = |number: f64| Some((number * factor).round().max(1.0)).filter(|new| *new != number);
        let (number, unit) = number_and_unit(&self.text)?;
        let value = match self.kind {
            InputKind::Count => whole(number)?.to_string(),
            InputKind::Size => format!("\"{} B\"", whole(self.text.parse::<Bytes>().ok()?.get() as f64)?),
            _ if unit.is_empty() => format!("{:?}", rounded(number * factor, 12)),
            _ => format!("\"{} {unit}\"", rounded(number * factor, 12)),
        };
        Some(match self.siblings.as_ref().zip(self.path.rsplit_once('.')) {
            Some((siblings, (table, key))) => format!("{table}={{ {key} = {value}, {siblings} }}"),
            None => format!("{}={value}", self.path),
        })
    }

    /// The override that spreads the duration of a step or a pause by 1 %, if it is a constant.
    pub fn spread(&self) -> Option<String> {
        let is_drawn = matches!(last_key(&self.path), "solve" | "think" | "pause" | "time");
        (is_drawn && self.kind == InputKind::Duration)
            .then(|| format!("{}={{ gamma = {{ mean = {:?}, cv = 0.01 }} }}", self.path, self.text))
    }

    /// Whether a key without an effect may be a limit that was not reached.
    /// A priority counts too, because only its rank matters, and so do timeouts that matter by being set at all.
    pub fn is_limit(&self) -> bool {
        ["priority", "takeover", "grace"].contains(&last_key(&self.path))
            || self.path.split(['.', '_', '[']).any(|word| LIMIT_WORDS.contains(&word))
    }

    /// The value for a sentence, such as `3.6 s` or `median 6.08 s`.
    pub fn value(&self) -> String {
        match last_key(&self.path) {
            size if SIZES.contains(&size) => format!("{size} {}", self.text),
            _ => self.text.clone(),
        }
    }

    /// Whether the value is an assumption of the program.
    fn is_assumed(&self) -> bool {
        let name = last_key(&self.path);
        let is_shape = without_distribution(&self.path) != self.path && !SIZES.contains(&name);
        let is_structure = self.path.starts_with("workload.workflow.") && self.kind == InputKind::Count;
        !self.is_set && !is_shape && !is_structure && !DEFINITIONS.contains(&name)
    }
}

/// The numbers that `document` sets for a topology of `loaded`.
pub(crate) fn stated(document: &Document, loaded: &Loaded, topology: usize) -> Vec<Input> {
    let all = loaded.file.keys().numbers(topology).into_iter().filter(|one| document.has(&one.path));
    all.map(|parameter| Input::of(parameter, document)).collect()
}

/// The numbers of a topology of `loaded` that `document` does not set. A preset's CPU time has a range instead.
pub(crate) fn defaults(document: &Document, loaded: &Loaded, topology: usize) -> Vec<Input> {
    let has_preset =
        loaded.file.stated_cpu().result_of(topology).is_some_and(|result| result.preset.is_some());
    let cores =
        loaded.file.stated_cpu().hub_label(topology, "cores").map(|label| format!("topology.{label}"));
    let is_of_preset = |input: &Input| {
        has_preset
            && (Some(&input.key) == cores.as_ref()
                || input.key.ends_with("result.cpu")
                || input.key.ends_with("result.database_cpu"))
    };
    // These are copies of other keys.
    let is_copy = |input: &Input| match last_key(&input.path) {
        "time_to_first_token" => document.has("workload.tokens.base"),
        "time_per_output_token" => document.has("workload.tokens.per_output"),
        "time_per_input_token" => document.has("workload.tokens.per_input"),
        _ => input.path.starts_with("workload.workflow.") && !document.has("workload.workflow"),
    };
    let all =
        loaded.file.keys().parameters(topology).into_iter().map(|parameter| Input::of(parameter, document));
    let own = all.filter(|input| input.is_assumed() && !is_of_preset(input) && !is_copy(input));
    own.chain(implied::defaults(document, loaded, topology)).collect()
}

fn last_key(path: &str) -> &str {
    path.rsplit('.').next().unwrap_or_default()
}

/// Cuts a path such as `solve.lognormal.median` after the key that has the distribution.
fn without_distribution(path: &str) -> &str {
    let family = path.rsplit_once('.').and_then(|(rest, _)| rest.rsplit_once('.'));
    family.filter(|(_, family)| FAMILIES.contains(family)).map_or(path, |(key, _)| key)
}
