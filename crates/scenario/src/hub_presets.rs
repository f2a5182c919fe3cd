//! The measured orchestrators, and how they fill in the work for each result.

use std::num::NonZeroU32;
use std::sync::LazyLock;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;
use serde::Deserialize;

use crate::file::cpu::ResultFile;

/// The default of `history`.
const HISTORY: NonZeroU32 = NonZeroU32::MIN.saturating_add(49);

/// All measured orchestrators.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HubPresets {
    /// When they were measured.
    pub date: String,
    /// How they were measured.
    pub method: String,
    /// The values of `result.preset`.
    pub hub: Vec<HubPreset>,
}

/// The CPU time that one orchestrator spends on a result.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HubPreset {
    /// The name that `preset` refers to.
    pub name: String,
    /// The name in sentences.
    pub label: String,
    /// The versions that were measured.
    pub source: String,
    /// What the values do not say.
    pub note: String,
    /// The measured numbers of messages, in ascending order.
    pub history: Vec<u32>,
    /// The milliseconds of its process, for each of them.
    pub cpu_ms: Vec<f64>,
    /// The milliseconds of its database. Empty if it has none.
    #[serde(default)]
    pub database_ms: Vec<f64>,
}

impl HubPresets {
    /// The presets of this version.
    pub fn all() -> &'static HubPresets {
        static ALL: LazyLock<HubPresets> = LazyLock::new(|| {
            toml::from_str(include_str!("hub_presets.toml")).expect("the presets are valid")
        });
        &ALL
    }
}

impl HubPreset {
    /// The CPU time of the process for one result, with `history` messages.
    pub fn cpu_at(&self, history: u32) -> SimDuration {
        self.at(&self.cpu_ms, history)
    }

    /// Interpolates `values_ms` linearly. Beyond the longest history, the last segment continues.
    fn at(&self, values_ms: &[f64], history: u32) -> SimDuration {
        let upper = self.history.partition_point(|count| *count < history).clamp(1, values_ms.len() - 1);
        let [from, to] = [upper - 1, upper].map(|index| f64::from(self.history[index]));
        let fraction = (f64::from(history) - from) / (to - from);
        let ms = values_ms[upper - 1] + fraction * (values_ms[upper] - values_ms[upper - 1]);
        SimDuration::from_us(libm::round(1e3 * ms) as u64)
    }
}

impl ResultFile {
    /// The orchestrator that `preset` names, if it exists.
    pub(crate) fn named_preset(&self) -> Option<&'static HubPreset> {
        HubPresets::all().hub.iter().find(|preset| Some(&preset.name) == self.preset.as_ref())
    }

    /// Fills the unset keys from the preset. With another `cpu`, its database does not apply either.
    pub(crate) fn fill_from_preset(&mut self) {
        let Some(preset) = self.named_preset() else { return };
        let history = self.history.get_or_insert(HISTORY).get();
        let measured = Distribution::Constant(preset.cpu_at(history));
        if *self.cpu.get_or_insert(measured.clone()) == measured && !preset.database_ms.is_empty() {
            self.database_cpu.get_or_insert(preset.at(&preset.database_ms, history));
        }
    }

    /// Unsets the keys that have the values of the preset.
    pub(crate) fn forget_preset_values(&mut self) {
        let mut preset = ResultFile { cpu: None, database_cpu: None, ..self.clone() };
        preset.fill_from_preset();
        if self.cpu.take_if(|cpu| Some(&*cpu) == preset.cpu.as_ref()).is_some() {
            self.database_cpu.take_if(|cpu| Some(*cpu) == preset.database_cpu);
        }
    }

    /// The orchestrator and the history from which `cpu` comes, unless the scenario has replaced that value.
    pub fn measured_hub(&self) -> Option<(&'static HubPreset, u32)> {
        let (preset, history) = (self.named_preset()?, self.history?.get());
        let is_measured = self.cpu == Some(Distribution::Constant(preset.cpu_at(history)));
        is_measured.then_some((preset, history))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_value_is_the_mean_of_its_measurements() {
        let rows = include_str!("../../../tests/data/measurements/hubs.csv")
            .lines()
            .map(|line| line.split(',').collect());
        let rows: Vec<Vec<&str>> = rows.collect();
        let systems = [
            "autogen,none,openai",
            "openai_agents,none,openai",
            "langgraph,none,openai",
            "langgraph,postgres,openai",
            "temporal,dev_server,fake",
        ];
        assert_eq!(HubPresets::all().hub.len(), systems.len());
        for (preset, system) in HubPresets::all().hub.iter().zip(systems) {
            for (column, values_ms) in [(7, &preset.cpu_ms), (8, &preset.database_ms)] {
                for (history, value_ms) in preset.history.iter().zip(values_ms) {
                    let own =
                        rows.iter().filter(|row| row[..6].join(",") == format!("{system},10,3,{history}"));
                    let measured: Vec<f64> = own.map(|row| row[column].parse().unwrap()).collect();
                    let mean_ms = measured.iter().sum::<f64>() / measured.len() as f64;
                    assert!(
                        (value_ms / mean_ms - 1.0).abs() < 0.005,
                        "{} at {history}: {mean_ms}",
                        preset.name
                    );
                }
            }
        }
    }

    #[test]
    fn the_time_grows_linearly_between_and_beyond_the_measured_histories() {
        let langgraph = &HubPresets::all().hub[2];
        assert_eq!(
            [1, 125, 1_400].map(|history| langgraph.cpu_at(history).as_ns() / 1_000),
            [12_600, 26_150, 131_900]
        );
    }
}
