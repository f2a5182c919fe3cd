//! Writes a measured CPU time into the table of its key.
//!
//! Any key with a CPU time can be measured. So the tables are converted to TOML, edited by the key's path, and read again.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Samplers;
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_model::swarm::Costs;
use serde::{Deserialize, Serialize};
use toml::{Table, Value};

use super::{RESULT_KEY, hub_of};
use crate::document::decode_table;
use crate::file::cpu::ResultFile;
use crate::file::{AgentFile, ScenarioFile};
use crate::{Topology, write};

/// The tables of one topology in which a measured key can stand.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct CpuTables {
    agent: AgentFile,
    pub(crate) result: ResultFile,
    coordination: CoordinationChoice,
    learning: LearningChoice,
}

/// Why a key cannot take a measured time.
#[derive(Clone, Copy, Debug)]
pub(crate) enum SetTimeError {
    /// The topology lacks the table of the key.
    MissingTable,
    /// The key does not accept a time.
    NotATime,
    /// The key's distribution is not stated by a mean.
    NoMean,
}

impl CpuTables {
    /// The tables of the topology at `index`.
    pub(crate) fn of(file: &ScenarioFile, index: usize) -> CpuTables {
        CpuTables {
            agent: file.agent,
            result: file.result_of(index).cloned().unwrap_or_default(),
            coordination: file.topology[index].coordination.clone(),
            learning: file.topology[index].learning.clone(),
        }
    }

    /// The tables in which `key` has this `mean`.
    pub(crate) fn with_time(&self, key: &str, mean: SimDuration) -> Result<CpuTables, SetTimeError> {
        let mut root = write::table(self).expect("a parsed scenario serializes to TOML");
        let (table, name) = table_of(&mut root, key).ok_or(SetTimeError::MissingTable)?;
        set_mean(table, name, mean)?;
        let mut changed: CpuTables = decode_table(&root).ok_or(SetTimeError::NotATime)?;
        // A hub that does the stated work holds a copy of its time.
        if key == RESULT_KEY
            && let Some(hub) = hub_of(&mut changed.coordination)
            && self.result.cpu.as_ref() == Some(&hub.result)
            && let Some(cpu) = &changed.result.cpu
        {
            hub.result = cpu.clone();
        }
        Ok(changed)
    }

    /// Builds the strategies of `topology` from these tables.
    pub(crate) fn prepare_strategies(&self, topology: &mut Topology, samplers: &mut Samplers<'_>) {
        topology.coordination = self.coordination.prepare(samplers);
        topology.learning = self.learning.prepare(samplers);
    }

    /// The mean of the stated work for each result.
    pub(crate) fn result_mean(&self, samplers: &mut Samplers<'_>) -> SimDuration {
        match &self.result.cpu {
            Some(cpu) => SimDuration::from_s(samplers.make("cpu", cpu).mean()),
            None => SimDuration::ZERO,
        }
    }

    pub(super) fn agent_costs(&self) -> Costs {
        self.agent.costs()
    }
}

/// The table below `root` in which `key` stands, and its name there.
fn table_of<'t, 'k>(root: &'t mut Table, key: &'k str) -> Option<(&'t mut Table, &'k str)> {
    let path = key.strip_prefix("topology.").or(key.strip_prefix("workload.")).unwrap_or(key);
    let (parents, name) = path.rsplit_once('.')?;
    let mut table = root;
    for parent in parents.split('.') {
        table = table.get_mut(parent)?.as_table_mut()?;
    }
    Some((table, name))
}

/// A distribution, such as `{ lognormal = { mean = "5 ms", cv = 2 } }`, keeps its shape. Any other value becomes a constant.
fn set_mean(table: &mut Table, name: &str, mean: SimDuration) -> Result<(), SetTimeError> {
    let time = Value::String(mean.to_string());
    let Some(Value::Table(distribution)) = table.get_mut(name) else {
        table.insert(name.to_owned(), time);
        return Ok(());
    };
    let (_family, parameters) = distribution.iter_mut().next().ok_or(SetTimeError::NoMean)?;
    let stated = parameters.get_mut("mean").ok_or(SetTimeError::NoMean)?;
    *stated = time;
    Ok(())
}
