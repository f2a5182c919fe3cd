//! Finds the key in which two topologies of a file differ.

use toml::Value;

use crate::file::ScenarioFile;

/// A path with this many keys, such as `coordination.hub.result`, is a parameter even if it holds a table.
const PARAMETER_DEPTH: usize = 3;

impl ScenarioFile {
    /// The only key in which the topologies with these indices differ, such as `coordination.hub.serial`.
    pub fn only_difference(&self, indices: [usize; 2]) -> Option<String> {
        let [Some(one), Some(other)] =
            indices.map(|index| crate::write::table(&self.topology[index]).map(Value::Table))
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
