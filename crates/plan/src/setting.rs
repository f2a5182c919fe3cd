//! Finds the scenario key that sets the size of a resource.

use ceiling_core::metrics::ResourceLoad;
use ceiling_experiment::analysis::round_up;
use ceiling_wording::phrases::integer;

use crate::runner::Runner;

/// A key with its value.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Setting {
    /// The key, in the form that `--set` accepts.
    pub(crate) key: String,
    /// The same key with indices in place of names, as the sizes of a design have it.
    pub(crate) path: String,
    pub(crate) value: f64,
    /// Whether the key takes only whole numbers. Otherwise it is an amount of money.
    is_whole: bool,
}

impl Setting {
    pub(crate) fn of(runner: &Runner<'_>, resource: &ResourceLoad) -> Option<Setting> {
        let loaded = runner.study.base();
        let Some(parameter) = loaded.file.keys().size_of(runner.topology, &resource.id) else {
            let is_free = resource.is_of_agents() && runner.axis.key.is_some();
            let value = runner.axis.agent_count.into();
            return is_free.then(|| Setting {
                key: "agents".to_owned(),
                path: "agents".to_owned(),
                value,
                is_whole: true,
            });
        };
        let is_by_name = is_addressable(&parameter.label);
        let label = if is_by_name { parameter.label } else { parameter.path.clone() };
        let value = parameter.text.parse::<f64>().ok()?;
        let key = match (parameter.path.starts_with("topology"), &loaded.scenario.topologies[..]) {
            (false, _) => label,
            (true, [_]) if is_by_name => format!("topology.{label}"),
            (true, _) => parameter.path.clone(),
        };
        let is_whole = value.fract() == 0.0 && !key.ends_with("budget_per_day");
        Some(Setting { key, path: parameter.path, value, is_whole })
    }

    /// The setting with the least round value that is at least `value`.
    pub(crate) fn at_least(&self, value: f64) -> Setting {
        Setting { value: round_up(value, self.is_whole), ..self.clone() }
    }

    /// The amount that makes [`Setting::at_least`] round a midpoint down.
    pub(crate) fn half_step(&self) -> f64 {
        if self.is_whole { 0.5 } else { 0.0 }
    }

    pub(crate) fn assignment(&self) -> String {
        format!("{}={}", self.key, self.value)
    }

    pub(crate) fn amount(&self) -> String {
        integer(self.value)
    }
}

/// Whether an override can use this path of names. It reads a number as an index, and knows no escapes.
fn is_addressable(label: &str) -> bool {
    !label.contains('\\') && label.split('.').all(|segment| segment.parse::<usize>().is_err())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_rounded_up_to_two_digits() {
        let setting = Setting { key: String::new(), path: String::new(), value: 1.0, is_whole: true };
        let rounded =
            [0.2, 4.0, 4.01, 99.5, 101.0, 2_300.0, 2_301.0].map(|value| setting.at_least(value).value);
        assert_eq!(rounded, [1.0, 4.0, 5.0, 100.0, 110.0, 2_300.0, 2_400.0]);
    }
}
