//! Writes the path of a key as a user would type it after `--set`.

use toml::Value;

use crate::file::ScenarioFile;

impl ScenarioFile {
    /// Replaces each index of `path` with the name of its table, as in `model.large.timeout`. A name that a shell or
    /// an override could misread stays a number, and an only topology needs neither.
    pub fn flag_key(&self, path: &str) -> String {
        let root = Value::Table(self.to_table());
        let mut value = Some(&root);
        let mut segments = Vec::new();
        for segment in path.split('.') {
            let (key, index) = segment.trim_end_matches(']').split_once('[').unwrap_or((segment, ""));
            segments.push(key.to_owned());
            value = value.and_then(|table| table.get(key));
            let Ok(number) = index.parse::<usize>() else { continue };
            value = value.and_then(|array| array.get(number));
            if key != "topology" || self.topology.len() > 1 {
                segments.push(value.and_then(segment_of).unwrap_or_else(|| index.to_owned()));
            }
        }
        segments.join(".")
    }
}

fn segment_of(table: &Value) -> Option<String> {
    let name = table.get("name")?.as_str()?;
    let is_plain = name.starts_with(|first: char| first.is_ascii_alphabetic())
        && name.chars().all(|one| one.is_ascii_alphanumeric() || "_-./:".contains(one));
    let segment = if name.contains(['.', '/', ':']) { format!("\"{name}\"") } else { name.to_owned() };
    (is_plain && table.get(name).is_none()).then_some(segment)
}
