//! The `[[sweep.axis]]` table and its validation.

use ceiling_core::quantities::listed;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::range::RangeFile;
use crate::document::{Findings, Mistake};
use crate::sweep::axes::Axis;
use crate::sweep::keys::SweptKeys;
use crate::sweep::value::SweptValue;

/// One dimension of a sweep: one or more keys, and the values to run them with.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Axis")]
pub struct AxisFile {
    /// The key to sweep, in the form that `--set` accepts, such as `topology.coordination.hub.cores`. With a list of
    /// keys, all of them are set to the same value.
    pub key: SweptKeys,
    /// The values to run: at least two, without duplicates. Set either this or `range`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub values: Option<Vec<SweptValue>>,
    /// A range that generates the values. Set either this or `values`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub range: Option<RangeFile>,
    /// The axis label in charts. Default: the keys.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
}

impl AxisFile {
    /// Resolves this axis on its own. Returns `None` if its values are missing or its range is invalid.
    pub fn resolved(&self) -> Option<Axis> {
        self.axis("sweep.axis[0]").ok()
    }

    /// Resolves the axis, which is at `path` in the scenario.
    ///
    /// # Errors
    /// Fails if the values are missing or the range is invalid.
    pub(crate) fn axis(&self, path: &str) -> Result<Axis, Mistake> {
        let values = self.swept(path)?;
        let is_range = self.values.is_none();
        Ok(Axis::new(path.to_owned(), self.key.clone(), self.label.clone(), is_range, values))
    }

    /// Returns the listed values, or generates them from the range.
    ///
    /// # Errors
    /// Fails if the values are missing or the range is invalid.
    fn swept(&self, path: &str) -> Result<Vec<SweptValue>, Mistake> {
        match (&self.values, &self.range) {
            (Some(values), _) => Ok(values.clone()),
            (None, Some(range)) => range.values(&format!("{path}.range")),
            (None, None) => {
                let help = "write `values = […]`, or `range = { from = …, to = …, count = … }`";
                Err(Mistake::new("the axis has no values").at(path).help(help))
            }
        }
    }

    /// Checks the rules between the fields of the axis at `path`.
    pub(crate) fn errors(&self, path: &str, findings: &Findings) -> Vec<Mistake> {
        let mut errors = self.key_errors(path);
        // The command line may override the values, even with a single value or in place of a range.
        let is_overridden = findings.is_from_command_line(&format!("{path}.values"));
        if self.values.is_some() && self.range.is_some() && !is_overridden {
            let error = Mistake::new("the axis has both `values` and a `range`").at(format!("{path}.range"));
            let error = error.also(format!("{path}.values"), "the values");
            errors.push(error.help("remove one of them"));
            return errors;
        }
        let values = match self.swept(path) {
            Ok(values) => values,
            Err(error) => {
                errors.push(error);
                return errors;
            }
        };
        if values.is_empty() || (values.len() == 1 && !is_overridden) {
            errors.push(self.too_few_values_error(&values, path));
        }
        let texts: Vec<String> = values.iter().map(SweptValue::text).collect();
        let path_of = |index| format!("{path}.values[{index}]");
        errors.extend(repeated(&texts, path_of, |text| format!("the value {text:?} is listed twice")));
        errors
    }

    fn too_few_values_error(&self, values: &[SweptValue], path: &str) -> Mistake {
        let keys: Vec<&str> = self.key.all().iter().map(String::as_str).collect();
        let message = match values {
            [] => "the list of values is empty",
            _ => "a sweep axis needs at least two values",
        };
        let help = match values.first() {
            Some(only) if !keys.is_empty() => format!(
                "add another value, or remove the axis and set {} to {:?}",
                listed(&keys, "and"),
                only.text()
            ),
            _ => "list at least two values".to_owned(),
        };
        Mistake::new(message).at(format!("{path}.values")).help(help)
    }

    /// Reports an empty key list, duplicate keys, and keys that cannot be swept.
    fn key_errors(&self, path: &str) -> Vec<Mistake> {
        let (keys, paths) = (self.key.all(), self.key.paths(path));
        if keys.is_empty() {
            let help = "list at least one key, such as `workload.problems.new`";
            return vec![Mistake::new("the list of keys is empty").at(format!("{path}.key")).help(help)];
        }
        let keys_and_paths = keys.iter().zip(&paths);
        let errors =
            keys_and_paths.filter_map(|(key, path_of)| Some(unsweepable_key_error(key)?.at(path_of.clone())));
        let path_of = |index: usize| paths[index].clone();
        let repeated =
            repeated(&self.key.standard(), path_of, |key| format!("the key `{key}` is swept twice"));
        errors.chain(repeated).collect()
    }
}

/// Returns an error if `key` can be set but not swept.
fn unsweepable_key_error(key: &str) -> Option<Mistake> {
    let is_quote = |character: char| matches!(character, '"' | '\'' | ' ');
    let first = key.split(['.', '[']).next().unwrap_or_default().trim_matches(is_quote);
    let is_top_level = key.trim_matches(is_quote) == first;
    let is_name = key.rsplit('.').next().unwrap_or_default().trim_matches(is_quote) == "name";
    let (message, help) = match first {
        "sweep" => {
            ("the `sweep` table cannot be swept", "sweep another key, such as `workload.problems.new`")
        }
        "agents" => (
            "`agents` cannot be swept: it is already a list, and every sweep value runs with each \
                 agent count",
            "list the agent counts in `agents`; charts plot them without a [sweep]",
        ),
        "seed" => (
            "`seed` cannot be swept: all sweep values use the same seed so that they are comparable",
            "for more independent runs, raise `replicates`",
        ),
        "replicates" => (
            "`replicates` cannot be swept: it sets the number of runs and is not a model parameter",
            "sweep another key, such as `workload.problems.new`",
        ),
        "name" => (
            "`name` cannot be swept: all sweep values share one result directory",
            "remove this key; the results are already labeled with each sweep value",
        ),
        "topology" if is_top_level => (
            "`topology` cannot be swept: every run of a scenario already compares its topologies",
            "add a [[topology]] table for each one, or sweep a key inside them, such as \
                 `topology.transport.latency`",
        ),
        "topology" if is_name => (
            "topology names cannot be swept: they identify the topologies in the results",
            "sweep another key, such as `topology.transport.latency`",
        ),
        _ => return None,
    };
    Some(Mistake::new(message).help(help))
}

/// Reports each duplicate in `texts`. `path_of` returns the path of the entry at an index.
pub(crate) fn repeated(
    texts: &[String],
    path_of: impl Fn(usize) -> String,
    message: impl Fn(&str) -> String,
) -> Vec<Mistake> {
    let mut order: Vec<usize> = (0..texts.len()).collect();
    order.sort_by_key(|index| (&texts[*index], *index));
    let mut errors = Vec::new();
    let mut first = 0;
    for (rank, index) in order.iter().enumerate() {
        if rank == 0 || texts[*index] != texts[first] {
            first = *index;
            continue;
        }
        let error = Mistake::new(message(&texts[*index])).at(path_of(*index));
        errors.push(error.also(path_of(first), "first listed here").help("remove the duplicate"));
    }
    errors
}
