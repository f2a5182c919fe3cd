//! The statistics and closed forms of version 0.1.0.

mod comparison;

use ceiling_core::metrics::RunSummary;
use ceiling_study::analysis as current;
pub use ceiling_study::analysis::{
    CellKey, ClosedForm, ComparisonVerdict, Estimate, FiniteSource, Fitted, Incomparable, Judgement,
    KnownLoad, LocalCurves, Missing, OpenQueue, Pair, Part, Pooled, Precision, Prediction, RecordedCell,
    RecordedRun, RecordedStudy, ScalabilityLaw, Side, Standing, Verdict, could_be_zero, elasticity,
    log_log_slope, relative_change, saturation_agents, saturation_agents_growing, start_up_bias,
};
pub use comparison::{CellComparison, Change, Comparison, Gate, OneSided, PairedStudy, StudyComparison};

use super::Released;
use super::scenario::{CeilingQuestion, Loaded, Scenario, Topology};

/// Declares functions of a scenario and one of its topologies.
macro_rules! closed_forms {
    ($(fn $name:ident($($argument:ident: $type:ty),*) -> $result:ty;)*) => {
        $(pub fn $name(scenario: &Scenario, topology: &Topology, $($argument: $type),*) -> $result {
            current::$name(&scenario.to_current(), &topology.to_current(), $($argument),*)
        })*
    };
}

closed_forms! {
    fn excess_of_placement(agent_count: u32, replicate: u32) -> Option<f64>;
    fn known_loads(agent_count: u32) -> Vec<KnownLoad>;
    fn predict(agent_count: u32) -> Option<Prediction>;
    fn saturation() -> Option<f64>;
}

pub fn closed_form_ceiling(
    scenario: &Scenario,
    topology: &Topology,
    question: &CeilingQuestion,
) -> Option<f64> {
    current::closed_form_ceiling(&scenario.to_current(), &topology.to_current(), &question.to_current())
}

pub fn is_overloaded<'r>(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    runs: impl IntoIterator<Item = &'r RunSummary>,
) -> bool {
    current::is_overloaded(&scenario.to_current(), &topology.to_current(), agent_count, runs)
}

pub fn late_binding(loaded: &Loaded, topology: usize) -> Option<usize> {
    current::late_binding(&loaded.to_current(), topology)
}

pub fn without_sharing(loaded: &Loaded, topology: usize) -> Option<usize> {
    current::without_sharing(&loaded.to_current(), topology)
}

pub fn work_bias(scenario: &Scenario, opens_s: f64, closes_s: f64) -> f64 {
    scenario.to_current().work_bias(opens_s, closes_s)
}

released_enum! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    Excess = current::Excess, "this kind of excess" { ; Load(f64), Agents(f64); }
}

impl Excess {
    pub fn of_placement(
        scenario: &Scenario,
        topology: &Topology,
        agent_count: u32,
        replicate: u32,
    ) -> Option<Excess> {
        let (scenario, topology) = (scenario.to_current(), topology.to_current());
        Released::from_current(&current::Excess::of_placement(&scenario, &topology, agent_count, replicate))
    }

    pub fn load(self, busy_ratio_mean: f64) -> f64 {
        self.to_current().load(busy_ratio_mean)
    }
}

#[derive(Clone, Debug)]
pub struct StartUp {
    pub latency_s: f64,
    pub wait_s: f64,
    current: current::StartUp,
}

impl StartUp {
    pub fn of(run: &RunSummary) -> Option<StartUp> {
        let current = current::StartUp::of(run)?;
        Some(StartUp { latency_s: current.latency_s, wait_s: current.wait_s, current })
    }

    pub fn bias(&self, scenario: &Scenario, opens_s: f64, closes_s: f64) -> f64 {
        let mut current = self.current.clone();
        (current.latency_s, current.wait_s) = (self.latency_s, self.wait_s);
        current.bias(&scenario.to_current(), opens_s, closes_s)
    }
}
