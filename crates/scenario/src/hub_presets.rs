//! The measured orchestrators, and how they fill in the work for each result.

use std::num::NonZeroU32;
use std::sync::LazyLock;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;
use serde::Deserialize;

use crate::default_limits::PresetLimit;
use crate::file::cpu::ResultFile;

/// The default of `history`.
const HISTORY: NonZeroU32 = NonZeroU32::MIN.saturating_add(49);

/// All measured orchestrators.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HubPresets {
    /// How they were measured.
    pub method: String,
    /// The lowest and the highest ratio of any measurement of a process to its preset. They give a preset its range.
    pub cpu_factors: [f64; 2],
    /// The lowest and the highest ratio of any measurement of a database to its preset.
    pub database_factors: [f64; 2],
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
    /// When it was measured.
    pub date: String,
    /// The model calls that one measured result contains.
    pub calls: u32,
    /// What the values do not say.
    pub note: String,
    /// The measured numbers of messages, in ascending order.
    pub history: Vec<u32>,
    /// The milliseconds of its process, for each of them.
    pub cpu_ms: Vec<f64>,
    /// The milliseconds of its database. Empty if it has none.
    #[serde(default)]
    pub database_ms: Vec<f64>,
    /// Whether its database has each step, so that a crash of its process loses no work.
    #[serde(default)]
    pub(crate) saves_steps: bool,
    /// The limits that it has by default.
    #[serde(default)]
    pub(crate) limit: Vec<PresetLimit>,
    /// Its own factors, if its machine is known to differ from that of the others.
    cpu_factors: Option<[f64; 2]>,
}

impl HubPresets {
    /// The presets of this version.
    pub fn all() -> &'static HubPresets {
        static ALL: LazyLock<HubPresets> =
            LazyLock::new(|| crate::document::decode_constant(include_str!("hub_presets.toml")));
        &ALL
    }
}

impl HubPreset {
    /// The factors that give the time of the process its range.
    pub fn cpu_factors(&self) -> [f64; 2] {
        self.cpu_factors.unwrap_or(HubPresets::all().cpu_factors)
    }

    /// The CPU time of the process for one result, with `history` messages.
    pub fn cpu_at(&self, history: u32) -> SimDuration {
        self.at(&self.cpu_ms, history)
    }

    /// The CPU time of its database for one result, if it has a database.
    pub fn database_at(&self, history: u32) -> Option<SimDuration> {
        (!self.database_ms.is_empty()).then(|| self.at(&self.database_ms, history))
    }

    /// Whether `history` lies within the measurements.
    pub fn covers(&self, history: u32) -> bool {
        self.history.first() <= Some(&history) && Some(&history) <= self.history.last()
    }

    /// Interpolates `values_ms` linearly. Beyond the longest history, the last segment continues. A single value holds everywhere.
    fn at(&self, values_ms: &[f64], history: u32) -> SimDuration {
        let from_ms = |ms: f64| SimDuration::from_us(libm::round(1e3 * ms) as u64);
        if let [only_ms] = values_ms {
            return from_ms(*only_ms);
        }
        let upper = self.history.partition_point(|count| *count < history).clamp(1, values_ms.len() - 1);
        let [from, to] = [upper - 1, upper].map(|index| f64::from(self.history[index]));
        let fraction = (f64::from(history) - from) / (to - from);
        from_ms(values_ms[upper - 1] + fraction * (values_ms[upper] - values_ms[upper - 1]))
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
        let measured = Distribution::Constant(self.for_calls(preset, preset.cpu_at(history)));
        if *self.cpu.get_or_insert(measured.clone()) == measured && self.database_cpu.is_none() {
            self.database_cpu = self.database_of_preset().map(Distribution::Constant);
        }
    }

    /// Gives a database that would have no work that of the preset, although `cpu` is another.
    pub(crate) fn keep_preset_database(&mut self) {
        if self.database_cpu.is_none() && self.database_cpu_growth.is_none() {
            self.database_cpu = self.database_of_preset().map(Distribution::Constant);
        }
    }

    /// Unsets the keys that have the values of the preset.
    pub(crate) fn forget_preset_values(&mut self) {
        let mut preset = ResultFile { cpu: None, database_cpu: None, ..self.clone() };
        preset.fill_from_preset();
        if self.cpu.take_if(|cpu| Some(&*cpu) == preset.cpu.as_ref()).is_some() {
            self.database_cpu.take_if(|cpu| Some(&*cpu) == preset.database_cpu.as_ref());
        }
    }

    /// The preset from which `database_cpu` comes, with that time.
    pub fn preset_database(&self) -> Option<(&'static HubPreset, SimDuration)> {
        self.measured_database().zip(self.database_of_preset())
    }

    /// The orchestrator from which `database_cpu` comes, unless the scenario has replaced that value.
    pub(crate) fn measured_database(&self) -> Option<&'static HubPreset> {
        let own = self.database_of_preset()?;
        self.named_preset().filter(|_| self.database_cpu == Some(Distribution::Constant(own)))
    }

    /// The orchestrator and the history from which `cpu` comes, unless the scenario has replaced that value.
    pub fn measured_hub(&self) -> Option<(&'static HubPreset, u32)> {
        let is_measured = self.cpu == Some(Distribution::Constant(self.cpu_of_preset()?));
        self.named_preset().zip(self.history.map(NonZeroU32::get)).filter(|_| is_measured)
    }

    /// The time that the preset gives `cpu`.
    pub fn cpu_of_preset(&self) -> Option<SimDuration> {
        let preset = self.named_preset()?;
        Some(self.for_calls(preset, preset.cpu_at(self.history?.get())))
    }

    fn database_of_preset(&self) -> Option<SimDuration> {
        let preset = self.named_preset()?;
        Some(self.for_calls(preset, preset.database_at(self.history?.get())?))
    }

    /// Converts a `time` that was measured with the model calls of `preset` to the stated calls.
    fn for_calls(&self, preset: &HubPreset, time: SimDuration) -> SimDuration {
        self.calls.map_or(time, |calls| time.scaled(f64::from(calls.get()) / f64::from(preset.calls)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_calls(count: u32) -> Vec<&'static HubPreset> {
        HubPresets::all().hub.iter().filter(|preset| preset.calls == count).collect()
    }

    #[test]
    fn every_value_of_one_agent_is_the_median_of_its_measurements() {
        let rows = include_str!("../../../tests/data/measurements/checkpoints.csv").lines();
        let rows: Vec<Vec<&str>> = rows.map(|line| line.split(',').collect()).collect();
        let (presets, savers) = (with_calls(1), ["none,async", "postgres,async", "postgres,exit"]);
        assert_eq!(presets.len(), savers.len());
        for (preset, saver) in presets.into_iter().zip(savers) {
            for (column, values_ms) in [(13, &preset.cpu_ms), (14, &preset.database_ms)] {
                for (history, value_ms) in preset.history.iter().zip(values_ms) {
                    let system = format!("agent,{saver},english,pglz,{history}");
                    let own = rows.iter().filter(|row| row[..6].join(",") == system && row[8] == "1");
                    let mut measured: Vec<f64> = own.map(|row| row[column].parse().unwrap()).collect();
                    measured.sort_by(f64::total_cmp);
                    let median_ms = measured[measured.len() / 2];
                    assert!((value_ms / median_ms - 1.0).abs() < 0.005, "{system}: {median_ms}");
                }
            }
        }
    }

    #[test]
    fn every_value_of_a_supervisor_is_the_mean_of_its_measurements() {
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
            "crewai,none,openai",
        ];
        let presets = with_calls(2);
        assert_eq!(presets.len(), systems.len());
        for (preset, system) in presets.into_iter().zip(systems) {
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
    fn the_factors_span_all_measurements_of_all_presets() {
        // For each table: the presets with the start of their rows, and the columns of the history and of both times.
        let supervisors = [
            ("autogen", "autogen,none,openai,"),
            ("openai_agents", "openai_agents,none,openai,"),
            ("langgraph", "langgraph,none,openai,"),
            ("langgraph_postgres", "langgraph,postgres,openai,"),
            ("temporal", "temporal,dev_server,fake,"),
            ("crewai", "crewai,none,openai,"),
        ];
        let agents = [
            ("langgraph_agent", "agent,none,async,english,pglz,"),
            ("langgraph_agent_postgres", "agent,postgres,async,english,pglz,"),
            ("langgraph_agent_postgres_exit", "agent,postgres,exit,english,pglz,"),
        ];
        let tables = [
            (include_str!("../../../tests/data/measurements/hubs.csv"), &supervisors[..], [5, 7, 8]),
            (include_str!("../../../tests/data/measurements/hubs_busier.csv"), &supervisors[..], [5, 7, 8]),
            (include_str!("../../../tests/data/measurements/checkpoints.csv"), &agents[..], [5, 13, 14]),
            (
                include_str!("../../../tests/data/measurements/ladder.csv"),
                &[("langgraph_agent_postgres", "")][..],
                [4, 18, 19],
            ),
        ];
        let (all, mut of_process, mut of_database) = (HubPresets::all(), Vec::new(), Vec::new());
        for (table, presets, columns) in tables {
            for (name, start) in presets {
                let preset = all.hub.iter().find(|preset| preset.name == *name).unwrap();
                for row in table.lines().skip(1).filter(|row| row.starts_with(start)) {
                    let fields: Vec<&str> = row.split(',').collect();
                    let [history, cpu_ms, database_ms] =
                        columns.map(|column| fields[column].parse().unwrap_or(f64::NAN));
                    if preset.covers(history as u32) && (preset.calls == 1 || fields[4] == "3") {
                        of_process.push(cpu_ms / 1e3 / preset.cpu_at(history as u32).as_s());
                        of_database.extend(
                            preset.database_at(history as u32).map(|time| database_ms / 1e3 / time.as_s()),
                        );
                    }
                }
            }
        }
        for (ratios, [lower, higher]) in [(of_process, all.cpu_factors), (of_database, all.database_factors)]
        {
            let [lowest, highest] =
                [f64::min, f64::max].map(|end| ratios.iter().copied().reduce(end).unwrap());
            assert!(
                (0.0..0.01).contains(&(lowest - lower)) && (0.0..0.01).contains(&(higher - highest)),
                "{lowest} {highest}"
            );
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
