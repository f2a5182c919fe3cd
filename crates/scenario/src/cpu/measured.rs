//! Gives a model the CPU times that `[[measured]]` tables state for its load.

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ResourceLoad;
use ceiling_core::random::Samplers;

use super::{CpuTables, TopologyCpu};
use crate::cost_curve::CostCurve;
use crate::{NoFiles, Scenario, Topology};

/// A curve is a power law, which has no value at a load of zero.
const LOAD_MIN: f64 = 1e-9;

/// A rising trend must not overflow the clock.
const CPU_S_MAX: f64 = 3_600.0;

/// The CPU times of one topology that depend on the load.
#[derive(Clone, Debug)]
pub(crate) struct MeasuredCpu {
    pub(crate) curves: Vec<CostCurve>,
    /// The tables in which the keys of the curves stand, as the scenario states them.
    pub(crate) tables: CpuTables,
}

impl Scenario {
    /// The model and the topology with the measured CPU times at `agent_count` agents. Returns `None` if there are none.
    pub fn at_load(&self, topology: &Topology, agent_count: u32) -> Option<(Scenario, Topology)> {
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

        let mut scenario = Scenario { costs: tables.agent_costs(), ..self.clone() };
        // The CPU times of the other topologies play no part in this run.
        for one in &mut scenario.topologies {
            one.cpu = topology.cpu.clone().filter(|_| one.name == topology.name);
        }
        Some((scenario, topology))
    }

    /// The stated tables, with the time of each curve at `agent_count` agents.
    fn tables_at(&self, measured: &MeasuredCpu, agent_count: u32) -> CpuTables {
        let mut tables = measured.tables.clone();
        for curve in &measured.curves {
            let load = self.load_on(curve, agent_count).max(LOAD_MIN);
            let mean = SimDuration::from_s(curve.cpu_s(load).min(CPU_S_MAX));
            tables = tables.with_time(&curve.key, mean).expect("validation has set this key");
        }
        tables
    }

    /// The load at `agent_count` agents, in the unit of `curve`.
    pub fn load_on(&self, curve: &CostCurve, agent_count: u32) -> f64 {
        match self.workload.arrivals.rate_hz(agent_count) {
            Some(rate_hz) if curve.is_by_rate => rate_hz,
            _ => agent_count.into(),
        }
    }

    /// The measured times that add to the utilization of `resource` in `topology`.
    pub fn curves_at(&self, topology: &Topology, resource: &ResourceLoad) -> Vec<CostCurve> {
        let runs_servers = self.hosts.is_some_and(|hosts| hosts.runs_servers);
        let curves = topology.curves().iter();
        curves.filter(|curve| curve.affects(resource, runs_servers)).cloned().collect()
    }

    /// The model in which each measured time takes an `end` of its range: 0 for the lower, and 1 for the upper.
    #[must_use]
    pub fn at_measured_end(mut self, end: usize) -> Scenario {
        for measured in self.topologies.iter_mut().filter_map(|one| one.cpu.as_mut()?.measured.as_mut()) {
            for curve in &mut Arc::make_mut(measured).curves {
                curve.end = Some(end);
            }
        }
        self
    }
}
