//! Finds the scenario key that sets the size of a resource.

use ceiling_core::metrics::{ResourceKind, ResourceLoad};
use ceiling_model::internal::PROVIDER;
use ceiling_scenario::Parameter;
use ceiling_scenario::internal::Spelling;
use ceiling_wording::phrases::integer;

use crate::runner::Runner;

/// A key with its value.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Setting {
    /// The key, in the form that `--set` accepts.
    pub(crate) key: String,
    pub(crate) value: f64,
    /// Whether the key takes only whole numbers. Otherwise it is an amount of money.
    is_whole: bool,
}

impl Setting {
    pub(crate) fn of(runner: &Runner<'_>, resource: &ResourceLoad) -> Option<Setting> {
        let loaded = runner.study.base();
        if resource.kind == ResourceKind::Agents && resource.name != ResourceLoad::ADMISSION {
            // A role with a `count` does not grow with the agent count.
            let of_role = loaded.file.parameters(runner.topology).into_iter().find_map(|parameter| {
                let label = parameter.label.replace('"', "");
                let name = label.strip_prefix("role.")?.strip_suffix(".count")?;
                let value =
                    parameter.text.parse().ok().filter(|_| resource.name == format!("agents ({name})"))?;
                Some(Setting { key: Spelling::standard_path(&parameter.label), value, is_whole: true })
            });
            let is_free = runner.axis.key.is_some();
            let value = runner.axis.agent_count.into();
            return of_role.or(is_free.then(|| Setting { key: "agents".to_owned(), value, is_whole: true }));
        }
        let mut quotas = loaded.scenario.behavior.models.iter().flat_map(|models| &models.quotas);
        let quota = quotas.find(|quota| quota.name == resource.name).map(|quota| quota.key.as_str());
        let is_match = |parameter: &&Parameter| {
            let label = parameter.label.replace('"', "");
            let is_cores = |plane: &str| label.starts_with(plane) && label.ends_with("cores");
            match resource.kind {
                ResourceKind::ProviderTokens | ResourceKind::ProviderRequests => {
                    parameter.path == quota.map_or_else(|| of_provider(resource.kind), str::to_owned)
                }
                ResourceKind::ProviderCalls => {
                    let keys =
                        [(resource.server(), "concurrency"), (resource.hosting_server(), "server.replicas")];
                    keys.into_iter().any(|(server, key)| {
                        server.is_some_and(|server| {
                            label == format!("{}.{key}", server.replacen("model ", "model.", 1))
                        })
                    })
                }
                ResourceKind::Held if resource.is_of_consumers() => label.ends_with(".partitions"),
                ResourceKind::Held => {
                    label
                        == format!(
                            "resource.{}.units",
                            resource.name.split(" (replica ").next().unwrap_or_default()
                        )
                }
                ResourceKind::Gate => {
                    let name = label
                        .strip_prefix("workload.workflow.gate.")
                        .and_then(|rest| rest.strip_suffix(".staff"));
                    name.is_some_and(|name| resource.name == format!("gate ({name})"))
                }
                ResourceKind::Agents => {
                    label == "admission.max_in_progress" || label == "admission.max_sessions"
                }
                ResourceKind::Coordinator => is_cores("coordination."),
                ResourceKind::Store if resource.is_database() => label == "database.cores",
                ResourceKind::Store => is_cores("learning."),
                ResourceKind::Inbox => resource.is_host() && label == "hosts.cores",
                ResourceKind::AgentsBroughtAlong => false,
            }
        };
        let parameters = loaded.file.parameters(runner.topology);
        // A coordinator may have its own number of cores.
        let own_cores = loaded.file.topology[runner.topology].coordination.description().own_cores;
        let is_for_others = |parameter: &&Parameter| {
            own_cores
                .iter()
                .any(|(station, key)| parameter.label.ends_with(key) != (resource.name == *station))
        };
        let parameter = parameters.iter().filter(is_match).min_by_key(is_for_others)?;
        let (label, value) = (Spelling::standard_path(&parameter.label), parameter.text.parse::<f64>().ok()?);
        let key = match (parameter.path.starts_with("topology"), &loaded.scenario.topologies[..]) {
            (false, _) => label,
            (true, [_]) => format!("topology.{label}"),
            (true, _) => Spelling::standard_path(&parameter.path),
        };
        Some(Setting { is_whole: value.fract() == 0.0 && !key.ends_with("budget_per_day"), key, value })
    }

    /// The setting with the least round value that is at least `value`. Round values have two significant digits.
    pub(crate) fn at_least(&self, value: f64) -> Setting {
        let step = libm::pow(10.0, libm::log10(value).floor() - 1.0);
        let step = if self.is_whole { step.max(1.0) } else { step };
        Setting { value: ceiling_numbers::rounded((value / step - 1e-9).ceil() * step, 6), ..self.clone() }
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

fn of_provider(kind: ResourceKind) -> String {
    format!(
        "{PROVIDER}.{}_per_minute",
        if kind == ResourceKind::ProviderTokens { "tokens" } else { "requests" }
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_rounded_up_to_two_digits() {
        let setting = Setting { key: "agents".to_owned(), value: 1.0, is_whole: true };
        let rounded =
            [0.2, 4.0, 4.01, 99.5, 101.0, 2_300.0, 2_301.0].map(|value| setting.at_least(value).value);
        assert_eq!(rounded, [1.0, 4.0, 5.0, 100.0, 110.0, 2_300.0, 2_400.0]);
    }
}
