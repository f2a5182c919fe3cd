//! The CPU times of a topology that its strategies do not hold, and their values at the loads that `[[measured]]` states.
//!
//! Any key with a CPU time can be measured. So its tables are converted to TOML, edited by the key's path, and read again.

mod stated;

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ResourceLoad;
use ceiling_core::random::Samplers;
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_model::swarm::{CallWork, Costs, ResultConfig};
use serde::{Deserialize, Serialize};
use toml::{Table, Value};

pub use self::stated::StatedCpu;
pub(crate) use self::stated::hub_of;
use crate::cost_curve::CostCurve;
use crate::document::decode_table;
use crate::file::cpu::ResultFile;
use crate::file::{AgentFile, ScenarioFile};
use crate::{NoFiles, Scenario, Topology, write};

/// The key of the work for each result.
pub(crate) const RESULT_KEY: &str = "workload.result.cpu";

/// A curve is a power law, which has no value at a load of zero.
const LOAD_MIN: f64 = 1e-9;

/// A rising trend must not overflow the clock.
const CPU_S_MAX: f64 = 3_600.0;

/// The CPU times of one topology that its strategies do not hold.
#[derive(Clone, Debug, Default)]
pub struct TopologyCpu {
    /// The mean of the stated work for each result, unless a hub replaces it.
    pub result: Option<SimDuration>,
    /// Whether a hub does that work. Otherwise the agents do.
    pub is_at_hub: bool,
    /// The mean work of a database for each result, without its growth.
    pub database: SimDuration,
    /// The database, if it has a limit, the growth of the work, and whether it follows model calls.
    pub results: ResultConfig,
    /// The times that depend on the load, if there are any.
    pub(crate) measured: Option<Arc<MeasuredCpu>>,
}

impl TopologyCpu {
    /// The work for the results and the model calls of a run.
    pub fn result_config(&self) -> ResultConfig {
        let per_call = CallWork { process_cpu: self.result.unwrap_or_default(), ..self.results.per_call };
        ResultConfig { per_call, ..self.results.clone() }
    }
}

/// The CPU times of one topology that depend on the load.
#[derive(Clone, Debug)]
pub(crate) struct MeasuredCpu {
    pub(crate) curves: Vec<CostCurve>,
    /// The tables in which the keys of the curves stand, as the scenario states them.
    pub(crate) tables: CpuTables,
}

/// The CPU times that the `[[measured]]` tables of a scenario state.
#[derive(Clone, Copy, Debug)]
pub struct MeasuredTimes<'a> {
    pub(crate) scenario: &'a Scenario,
}

impl MeasuredTimes<'_> {
    /// The scenario and the topology with the measured CPU times at `agent_count` agents. Returns `None` if there are none.
    pub fn at_load(self, topology: &Topology, agent_count: u32) -> Option<(Scenario, Topology)> {
        let cpu = topology.cpu.as_ref()?;
        let tables = self.tables_at(cpu.measured.as_deref()?, agent_count);
        let mut no_files = NoFiles;
        let mut samplers = Samplers::of_table("", &mut no_files);

        let mut topology = topology.clone();
        tables.prepare_strategies(&mut topology, &mut samplers);
        let mut cpu = TopologyCpu { measured: None, ..cpu.clone() };
        if cpu.result.is_some() {
            cpu.result = Some(tables.result_mean(&mut samplers));
        }
        topology.cpu = Some(cpu);

        let mut scenario = Scenario { costs: tables.agent_costs(), ..self.scenario.clone() };
        // The CPU times of the other topologies play no part in this run.
        for one in &mut scenario.topologies {
            one.cpu = topology.cpu.clone().filter(|_| one.name == topology.name);
        }
        Some((scenario, topology))
    }

    /// The stated tables, with the time of each curve at `agent_count` agents.
    fn tables_at(self, measured: &MeasuredCpu, agent_count: u32) -> CpuTables {
        let mut tables = measured.tables.clone();
        for curve in &measured.curves {
            let load = self.load_on(curve, agent_count).max(LOAD_MIN);
            let mean = SimDuration::from_s(curve.cpu_s(load).min(CPU_S_MAX));
            tables = tables.with_time(&curve.key, mean).expect("validation has set this key");
        }
        tables
    }

    /// The load at `agent_count` agents, in the unit of `curve`.
    pub fn load_on(self, curve: &CostCurve, agent_count: u32) -> f64 {
        match self.scenario.workload.arrivals.rate_hz(agent_count) {
            Some(rate_hz) if curve.is_by_rate => rate_hz,
            _ => agent_count.into(),
        }
    }

    /// The measured times that add to the utilization of `resource` in `topology`.
    pub fn curves_at(self, topology: &Topology, resource: &ResourceLoad) -> Vec<CostCurve> {
        let runs_servers = self.scenario.hosts.is_some_and(|hosts| hosts.runs_servers);
        let curves = topology.curves().iter();
        curves.filter(|curve| curve.affects(resource, runs_servers)).cloned().collect()
    }

    /// The scenario in which each measured time takes an `end` of its range: 0 for the lower, and 1 for the upper.
    #[must_use]
    pub fn at_end(self, end: usize) -> Scenario {
        let mut scenario = self.scenario.clone();
        for measured in scenario.topologies.iter_mut().filter_map(|one| one.cpu.as_mut()?.measured.as_mut()) {
            for curve in &mut Arc::make_mut(measured).curves {
                curve.end = Some(end);
            }
        }
        scenario
    }
}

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
            agent: file.agent.clone(),
            result: file.stated_cpu().result_of(index).cloned().unwrap_or_default(),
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

    fn agent_costs(&self) -> Costs {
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
