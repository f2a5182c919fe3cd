//! Finds the scenario key that sets the size of a resource.

use ceiling_core::metrics::ResourceLoad;

use crate::runner::Runner;

/// A key with its value.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Setting {
    /// The key, in the form that `--set` accepts.
    pub(crate) key: String,
    pub(crate) value: f64,
}

impl Setting {
    pub(crate) fn of(runner: &Runner<'_>, resource: &ResourceLoad) -> Option<Setting> {
        let loaded = runner.study.base();
        let Some(parameter) = loaded.file.keys().size_of(runner.topology, &resource.id) else {
            let is_free = resource.is_of_agents() && runner.axis.key.is_some();
            let value = runner.axis.agent_count.into();
            return is_free.then(|| Setting { key: "agents".to_owned(), value });
        };
        let is_by_name = is_addressable(&parameter.label);
        let label = if is_by_name { parameter.label } else { parameter.path.clone() };
        let value = parameter.text.parse::<f64>().ok()?;
        let key = match (parameter.path.starts_with("topology"), &loaded.scenario.topologies[..]) {
            (false, _) => label,
            (true, [_]) if is_by_name => format!("topology.{label}"),
            (true, _) => parameter.path.clone(),
        };
        Some(Setting { key, value })
    }
}

/// Whether an override can use this path of names. It reads a number as an index, and knows no escapes.
fn is_addressable(label: &str) -> bool {
    !label.contains('\\') && label.split('.').all(|segment| segment.parse::<usize>().is_err())
}
