//! Finds the work for each result that a scenario file states for a topology, and who does it.
//!
//! `[topology.result]` takes precedence over `[workload.result]`. A hub does that work, unless it has a supervisor or a
//! `result` of its own. Without a hub, the agents do it.

use ceiling_core::random::Samplers;
use ceiling_model::coordination::{CoordinationChoice, HubParameters};

use super::RESULT_KEY;
use crate::NoFiles;
use crate::file::ScenarioFile;
use crate::file::cpu::{MeasuredFile, ResultFile};
use crate::hub_presets::HubPreset;

/// The work that a scenario file states for each result.
#[derive(Clone, Copy, Debug)]
pub struct StatedCpu<'a>(pub(crate) &'a ScenarioFile);

impl<'a> StatedCpu<'a> {
    /// The orchestrator and the history that give the work for each result in the topology at `index`, unless the
    /// scenario replaces that time.
    pub fn measured_hub(self, index: usize) -> Option<(&'static HubPreset, u32)> {
        let is_measured_at_hub =
            self.hub_label(index, "result").is_some_and(|label| self.is_measured(index, &label));
        if is_measured_at_hub || self.is_measured(index, RESULT_KEY) || !self.does_stated_work(index) {
            return None;
        }
        self.result_of(index)?.measured_hub()
    }

    /// Whether the stated work of a database applies to the topology at `index`.
    pub(crate) fn uses_database(self, index: usize) -> bool {
        self.0.topology[index].database.is_some() || self.does_stated_work(index)
    }

    /// Whether the topology at `index` does the stated work for each result, and has no hub that replaces it.
    pub fn does_stated_work(self, index: usize) -> bool {
        let Some(stated) = self.result_of(index).and_then(|result| result.cpu.as_ref()) else { return false };
        match self.hub_of(index) {
            Some(hub) => hub.supervisor.is_none() && hub.result == *stated,
            None => true,
        }
    }

    /// The stated work for each result in the topology at `index`.
    pub fn result_of(self, index: usize) -> Option<&'a ResultFile> {
        self.0.topology[index].result.as_ref().or(self.0.workload.result.as_ref())
    }

    /// Whether a measurement replaces the value at `label`, a path as in [`crate::Parameter::label`], in the topology at `index`.
    pub(crate) fn is_measured(self, index: usize, label: &str) -> bool {
        let topology = &self.0.topology[index].name;
        self.0.measured.iter().any(|measured| applies_to(measured, topology) && replaces(measured, label))
    }

    /// The mean CPU seconds that a hub of the topology at `index` spends on a result, unless they stand in a file.
    pub fn hub_result_s(self, index: usize) -> Option<f64> {
        let hub = self.hub_of(index).filter(|hub| hub.supervisor.is_none())?;
        let mut no_files = NoFiles;
        let mut samplers = Samplers::of_table("", &mut no_files);
        let mean_s = samplers.make("result", &hub.result).mean();
        samplers.into_errors().is_empty().then_some(mean_s)
    }

    /// The settings of the hubs of the topology at `index`, if it has any.
    pub fn hub_of(self, index: usize) -> Option<HubParameters> {
        let mut coordination = self.0.topology[index].coordination.clone();
        hub_of(&mut coordination).cloned()
    }

    /// The path of `key` in the hubs' table of the topology at `index`, as in [`crate::Parameter::label`].
    pub(crate) fn hub_label(self, index: usize, key: &str) -> Option<String> {
        let mut coordination = self.0.topology[index].coordination.clone();
        let (table, _) = coordination.hub()?;
        Some(format!("coordination.{table}.{key}"))
    }
}

/// The settings of the hubs of a strategy, if it has any.
pub(crate) fn hub_of(coordination: &mut CoordinationChoice) -> Option<&mut HubParameters> {
    coordination.hub().map(|(_, hub)| hub)
}

/// A measurement that names no topology applies to all.
fn applies_to(measured: &MeasuredFile, topology: &str) -> bool {
    measured.topology.as_deref().is_none_or(|name| name == topology)
}

/// Whether `label` is the measured key, or the mean of its distribution.
fn replaces(measured: &MeasuredFile, label: &str) -> bool {
    match within_topology(label).strip_prefix(within_topology(&measured.key)) {
        Some(rest) => rest.is_empty() || rest.ends_with(".mean"),
        None => false,
    }
}

fn within_topology(path: &str) -> &str {
    path.strip_prefix("topology.").unwrap_or(path)
}
