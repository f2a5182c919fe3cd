//! The released types of plans and searches.

use std::fmt;
use std::ops::Range;

use ceiling_core::internal::Convert;
use ceiling_core::metrics::Metric;
use ceiling_core::released_struct;
use ceiling_scenario::released::{Limit, Statement};
use ceiling_scenario::{Parameter, Scenario, Variation};
use ceiling_sim::RunError;

use crate::analysis::{Estimate, ScalabilityLaw};
use crate::experiment::{
    self as current, Cell, CellResult, Clock, Ending, Evaluation, Evidence, Piece, PlanError, SizeVerdict,
    SweepPlan, Trial, Trials,
};

#[derive(Clone, Debug)]
pub struct Plan<'a> {
    pub scenario: &'a Scenario,
    pub cells: Vec<Cell>,
}

impl<'a> Plan<'a> {
    pub fn new(scenario: &'a Scenario, names: &[String]) -> Result<Self, PlanError> {
        Ok(Plan { scenario, cells: current::Plan::new(&scenario.convert(), names)?.cells })
    }

    #[expect(
        clippy::redundant_closure_for_method_calls,
        reason = "a method path is not generic over the lifetime"
    )]
    pub fn run_count(&self) -> usize {
        self.with_current(|plan| plan.run_count())
    }

    pub fn pieces(&self, replicates: Range<u32>) -> Vec<Piece> {
        self.with_current(|plan| plan.pieces(replicates))
    }

    pub fn with_current<T>(&self, call: impl FnOnce(&current::Plan<'_>) -> T) -> T {
        call(&current::Plan { scenario: &self.scenario.convert(), cells: self.cells.clone() })
    }
}

#[derive(Clone, Copy)]
pub struct VariedScenario<'a> {
    pub read: &'a dyn Fn(f64) -> Option<Scenario>,
    pub is_whole: bool,
    pub agent_count: u32,
    pub topology: usize,
}

impl VariedScenario<'_> {
    pub fn with_current<T>(self, call: impl FnOnce(current::VariedScenario<'_>) -> T) -> T {
        let VariedScenario { read, is_whole, agent_count, topology } = self;
        call(current::VariedScenario {
            read: &|value| read(value).convert(),
            is_whole,
            agent_count,
            topology,
        })
    }
}

#[derive(Clone, Debug, PartialEq)]
pub enum Criterion {
    Limit(Limit),
    Stability,
}

impl Criterion {
    pub fn text(&self) -> &str {
        match self {
            Criterion::Limit(limit) => &limit.text,
            Criterion::Stability => current::Criterion::Stability.text(),
        }
    }
}

impl fmt::Display for Criterion {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.convert().fmt(formatter)
    }
}

impl Convert<Criterion> for current::Criterion {
    fn convert(&self) -> Criterion {
        match self {
            current::Criterion::Limit(limit) => Criterion::Limit(limit.convert()),
            current::Criterion::Stability => Criterion::Stability,
        }
    }
}

impl Convert<current::Criterion> for Criterion {
    fn convert(&self) -> current::Criterion {
        match self {
            Criterion::Limit(limit) => current::Criterion::Limit(limit.convert()),
            Criterion::Stability => current::Criterion::Stability,
        }
    }
}

released_struct! {
    #[derive(Clone, Debug)]
    FoundCeiling = current::FoundCeiling {
        per_replicate: Vec<f64>, estimate: Option<Estimate>, station: Option<String>, is_need: bool, ending: Ending,
        holds_at: Option<f64>, breaks_at: Option<f64>, is_censored: bool, event_count: u64, evaluations: Vec<Evaluation>;
        broke_first: Option<Criterion>, too_many: Option<Box<FoundCeiling>>, unmeasured: Vec<Limit>
    }
    fn whole() -> Option<u64>;
    fn verdict_on(agent_count: u32) -> SizeVerdict;
    fn capacity() -> Option<f64>;
    fn values_without_start() -> Vec<f64>;
    fn throughputs() -> Vec<(f64, f64)>;
    fn law() -> Option<ScalabilityLaw>;
}

#[derive(Clone, Debug)]
pub enum FoundBeside {
    Unmoved,
    Again(Box<FoundCeiling>),
}

impl Convert<FoundBeside> for current::FoundBeside {
    fn convert(&self) -> FoundBeside {
        match self {
            current::FoundBeside::Unmoved => FoundBeside::Unmoved,
            current::FoundBeside::Again(found) => FoundBeside::Again(found.convert()),
        }
    }
}

impl Convert<current::FoundBeside> for FoundBeside {
    fn convert(&self) -> current::FoundBeside {
        match self {
            FoundBeside::Unmoved => current::FoundBeside::Unmoved,
            FoundBeside::Again(found) => current::FoundBeside::Again(found.convert()),
        }
    }
}

released_struct! {
    #[derive(Clone, Debug)]
    Tried = current::Tried { parameter: Parameter; found: Vec<(Variation, Option<FoundBeside>)> }
}

released_struct! {
    #[derive(Clone, Debug)]
    Sensitivity = current::Sensitivity { topology: usize; base: FoundCeiling, tried: Vec<Tried> }
}

#[doc(hidden)]
impl CellResult {
    pub fn estimate(&self, metric: Metric) -> Option<Estimate> {
        self.estimate_of(metric.into())
    }

    pub fn figures(&self, metric: Metric) -> Vec<f64> {
        self.values_of(metric.into())
    }
}

#[doc(hidden)]
impl Evidence {
    pub fn of(statement: &Statement, cells: &[CellResult]) -> Option<Vec<Evidence>> {
        Evidence::for_statement(&statement.convert(), cells)
    }
}

#[doc(hidden)]
impl SweepPlan {
    pub fn plan_of<'a>(&self, combination: usize, scenario: &'a Scenario) -> Plan<'a> {
        Plan { scenario, cells: self.plan(combination, &scenario.convert()).cells }
    }
}

#[doc(hidden)]
impl Trial {
    #[deprecated(note = "use `Trials::of`, which separates the start of a run from the rest")]
    pub fn of(scenario: &Scenario, cell: Cell, clock: Clock) -> Result<Trial, RunError> {
        Trial::measure(&scenario.convert(), cell, clock)
    }
}

#[doc(hidden)]
impl Trials {
    pub fn of(scenario: &Scenario, cell: Cell, clock: Clock) -> Result<Trials, RunError> {
        Trials::measure(&scenario.convert(), cell, clock)
    }
}
