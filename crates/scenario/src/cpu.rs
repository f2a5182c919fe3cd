//! The CPU times that differ between the topologies of a scenario, or between its loads.

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ResourceLoad;
use ceiling_core::random::Samplers;
use ceiling_model::coordination::{CoordinationChoice, HubParameters};
use ceiling_model::internal::{CallWork, DatabaseConfig, ResultConfig};
use ceiling_model::learning::LearningChoice;
use ceiling_model::swarm::Costs;
use serde::{Deserialize, Serialize};
use toml::Value;

use super::document::decode_table;
use super::write;
use crate::cost_curve::CostCurve;
use crate::file::cpu::{MeasuredFile, ResultFile};
use crate::file::{AgentFile, ScenarioFile};
use crate::hub_presets::HubPreset;
use crate::{Loaded, Model, NoFiles, Topology};

/// The key of the work for each result.
pub(crate) const RESULT_KEY: &str = "workload.result.cpu";

/// The CPU times of one topology that its strategies do not hold.
#[derive(Clone, Debug, Default)]
pub struct TopologyCpu {
    /// The name of the topology.
    pub(crate) topology: String,
    /// The mean of the stated work for each result, unless a hub replaces it.
    pub result: Option<SimDuration>,
    /// Whether a hub does that work. Otherwise the agents do.
    pub is_at_hub: bool,
    /// The mean work of a database for each result, without its growth.
    pub database: SimDuration,
    /// The database, if it has a limit, the growth of the work, and whether it follows model calls.
    pub results: ResultConfig,
    /// With an exact search: the number of outcomes up to which searches get slower.
    pub scanned_count_max: Option<u32>,
    /// The times that depend on the load, and the tables that they change.
    pub(crate) measured: Option<Arc<(Vec<CostCurve>, CpuTables)>>,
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
pub(crate) enum NotSet {
    NoTime,
    /// Its distribution is not stated by a mean.
    NoMean,
}

/// The settings of the hubs of a strategy, if it has any.
pub(crate) fn hub_of(coordination: &mut CoordinationChoice) -> Option<&mut HubParameters> {
    coordination.hub().map(|(_, hub)| hub)
}

impl ScenarioFile {
    /// The stated work for each result in the topology at `index`.
    pub fn result_of(&self, index: usize) -> Option<&ResultFile> {
        self.topology[index].result.as_ref().or(self.workload.result.as_ref())
    }

    /// Whether the topology at `index` does the stated work for each result, and has no hub that replaces it.
    pub fn does_stated_work(&self, index: usize) -> bool {
        let stated = self.result_of(index).and_then(|result| result.cpu.as_ref());
        stated.is_some_and(|cpu| {
            self.hub_of(index).is_none_or(|hub| hub.supervisor.is_none() && hub.result == *cpu)
        })
    }

    /// Whether the stated work of a database applies to the topology at `index`.
    pub(crate) fn uses_database(&self, index: usize) -> bool {
        self.topology[index].database.is_some() || self.does_stated_work(index)
    }

    /// Whether a measurement replaces the value at `label`, a path as in [`crate::Parameter::label`], in the topology at `index`.
    pub(crate) fn is_measured(&self, index: usize, label: &str) -> bool {
        let is_own =
            |one: &&MeasuredFile| one.topology.as_ref().is_none_or(|name| *name == self.topology[index].name);
        let label = label.strip_prefix("topology.").unwrap_or(label);
        self.measured.iter().filter(is_own).any(|one| {
            let rest = label.strip_prefix(one.key.strip_prefix("topology.").unwrap_or(&one.key));
            rest.is_some_and(|rest| rest.is_empty() || rest.ends_with(".mean"))
        })
    }

    /// See [`Loaded::measured_hub`].
    pub(crate) fn measured_hub(&self, index: usize) -> Option<(&'static HubPreset, u32)> {
        let mut labels = self.hub_label(index, "result").into_iter().chain([RESULT_KEY.to_owned()]);
        let is_replaced = labels.any(|label| self.is_measured(index, &label));
        self.result_of(index).filter(|_| self.does_stated_work(index) && !is_replaced)?.measured_hub()
    }

    /// The settings of the hubs of the topology at `index`, if it has any.
    pub fn hub_of(&self, index: usize) -> Option<HubParameters> {
        hub_of(&mut self.topology[index].coordination.clone()).cloned()
    }

    /// The path of `key` in the hubs' table of the topology at `index`, as in [`crate::Parameter::label`].
    pub(crate) fn hub_label(&self, index: usize, key: &str) -> Option<String> {
        self.topology[index]
            .coordination
            .clone()
            .hub()
            .map(|(table, _)| format!("coordination.{table}.{key}"))
    }

    /// The mean CPU seconds that a hub of the topology at `index` spends on a result, unless they stand in a file.
    pub fn hub_result_s(&self, index: usize) -> Option<f64> {
        let (hub, mut no_files) = (self.hub_of(index).filter(|hub| hub.supervisor.is_none())?, NoFiles);
        let mut samplers = Samplers::of_table("", &mut no_files);
        let mean_s = samplers.make("result", &hub.result).mean();
        samplers.into_errors().is_empty().then_some(mean_s)
    }
}

impl Loaded {
    /// The orchestrator and the history that give the work for each result in the topology at `index`, unless the
    /// scenario replaces that time.
    pub fn measured_hub(&self, index: usize) -> Option<(&'static HubPreset, u32)> {
        self.file.measured_hub(index)
    }
}

impl TopologyCpu {
    /// The work for the results and the model calls of a run.
    pub fn result_config(&self) -> ResultConfig {
        let per_call = CallWork { process_cpu: self.result.unwrap_or_default(), ..self.results.per_call };
        ResultConfig { per_call, ..self.results.clone() }
    }
}

impl CpuTables {
    pub(crate) fn of(file: &ScenarioFile, index: usize) -> CpuTables {
        CpuTables {
            agent: file.agent,
            result: file.result_of(index).cloned().unwrap_or_default(),
            coordination: file.topology[index].coordination.clone(),
            learning: file.topology[index].learning.clone(),
        }
    }

    /// Sets the mean of `key`. Returns `None` if the topology lacks the table of the key.
    pub(crate) fn with(&self, key: &str, mean: SimDuration) -> Option<Result<CpuTables, NotSet>> {
        let path = key.strip_prefix("topology.").or(key.strip_prefix("workload.")).unwrap_or(key);
        let (parents, name) = path.rsplit_once('.')?;
        let mut root = write::table(self).expect("a parsed scenario serializes to TOML");
        let parent =
            parents.split('.').try_fold(&mut root, |table, name| table.get_mut(name)?.as_table_mut())?;
        let text = Value::String(mean.to_string());
        let value = parent.entry(name).or_insert(text.clone());
        let is_distribution = value.is_table();
        // A distribution that is stated by its mean keeps its shape.
        let shape = value.as_table_mut().and_then(|family| family.iter_mut().next()?.1.get_mut("mean"));
        match shape {
            Some(stated) => *stated = text,
            None if is_distribution => return Some(Err(NotSet::NoMean)),
            None => *value = text,
        }
        Some(decode_table(&root).ok_or(NotSet::NoTime).map(|mut changed: CpuTables| {
            let hub = hub_of(&mut changed.coordination).filter(|_| key == RESULT_KEY);
            let hub = hub.filter(|hub| Some(&hub.result) == self.result.cpu.as_ref());
            hub.into_iter().zip(&changed.result.cpu).for_each(|(hub, cpu)| hub.result = cpu.clone());
            changed
        }))
    }

    /// The mean of the stated work for each result.
    pub(crate) fn result_mean(&self, samplers: &mut Samplers<'_>) -> SimDuration {
        SimDuration::from_s(self.result.cpu.as_ref().map_or(0.0, |cpu| samplers.make("cpu", cpu).mean()))
    }

    /// Builds the strategies of `topology` again. Returns the costs of its agents, and the mean of the work for each result.
    pub(crate) fn prepare(
        self,
        topology: &mut Topology,
        samplers: &mut Samplers<'_>,
    ) -> (Costs, SimDuration) {
        topology.coordination = self.coordination.prepare(samplers);
        topology.learning = self.learning.prepare(samplers);
        (self.agent.costs(), self.result_mean(samplers))
    }
}

impl Model {
    /// The CPU times of `topology` that its strategies do not hold, if it has any.
    #[doc(hidden)]
    pub fn cpu_of(&self, topology: &Topology) -> Option<&TopologyCpu> {
        self.cpu.iter().find(|cpu| cpu.topology == topology.name)
    }

    /// The CPU costs of the agents in `topology`, including the work for each result if they do it.
    #[doc(hidden)]
    pub fn costs_of(&self, topology: &Topology) -> Costs {
        let result = self.cpu_of(topology).filter(|cpu| !cpu.is_at_hub).and_then(|cpu| cpu.result);
        Costs { step_cpu: self.costs.step_cpu + result.unwrap_or_default(), ..self.costs }
    }

    /// The database of `topology`, if it has a limit.
    #[doc(hidden)]
    pub fn database_of(&self, topology: &Topology) -> Option<&DatabaseConfig> {
        self.cpu_of(topology)?.results.database.as_ref()
    }

    /// Whether the work for a result grows with its conversation in any topology.
    #[doc(hidden)]
    pub fn has_growing_results(&self) -> bool {
        self.cpu.iter().any(|cpu| !cpu.results.growth.is_zero())
    }

    /// The load at `agent_count` agents, in the unit of `curve`.
    #[doc(hidden)]
    pub fn load_on(&self, curve: &CostCurve, agent_count: u32) -> f64 {
        self.workload.arrivals.rate_hz(agent_count).filter(|_| curve.is_by_rate).unwrap_or(agent_count.into())
    }

    /// The measured times that add to the utilization of `resource` in `topology`.
    #[doc(hidden)]
    pub fn curves_at(&self, topology: &Topology, resource: &ResourceLoad) -> Vec<CostCurve> {
        let runs_servers = self.behavior.hosts.is_some_and(|hosts| hosts.runs_servers);
        self.curves_of(topology)
            .iter()
            .filter(|curve| curve.affects(resource, runs_servers))
            .cloned()
            .collect()
    }

    /// The measured times of `topology`.
    #[doc(hidden)]
    pub fn curves_of(&self, topology: &Topology) -> &[CostCurve] {
        self.cpu_of(topology).and_then(|cpu| cpu.measured.as_deref()).map_or(&[], |(curves, _)| curves)
    }

    /// The model in which the work that follows each model call in `original` does so too, although its time is another.
    #[doc(hidden)]
    #[must_use]
    pub fn with_work_per_call(mut self, original: &[CallWork]) -> Model {
        self.cpu.iter_mut().zip(original).for_each(|(cpu, work)| cpu.results.per_call = *work);
        self
    }

    /// The model in which each measured time takes an `end` of its range: 0 for the lower, and 1 for the upper.
    #[doc(hidden)]
    #[must_use]
    pub fn at_measured_end(mut self, end: usize) -> Model {
        let all = self.cpu.iter_mut().filter_map(|cpu| cpu.measured.as_mut());
        all.flat_map(|measured| &mut Arc::make_mut(measured).0).for_each(|curve| curve.end = Some(end));
        self
    }

    /// The model and the topology with the measured CPU times at `agent_count` agents. Returns `None` if there are none.
    #[doc(hidden)]
    pub fn at_load(&self, topology: &Topology, agent_count: u32) -> Option<(Model, Topology)> {
        let cpu = self.cpu_of(topology)?;
        let (curves, tables) = cpu.measured.as_deref()?;
        let tables = curves.iter().fold(tables.clone(), |tables, curve| {
            // A rising trend must not overflow the clock.
            let mean =
                SimDuration::from_s(curve.cpu_s(self.load_on(curve, agent_count).max(1e-9)).min(3_600.0));
            tables.with(&curve.key, mean).and_then(Result::ok).expect("validation has set this key")
        });
        let mut topology = topology.clone();
        let (costs, result) = tables.prepare(&mut topology, &mut Samplers::of_table("", &mut NoFiles));
        let cpu = vec![TopologyCpu { result: cpu.result.map(|_| result), measured: None, ..cpu.clone() }];
        Some((Model { costs, cpu, ..self.clone() }, topology))
    }
}
