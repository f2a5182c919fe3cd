//! The plans of runs in version 0.1.0, and the functions that execute a sweep.

use std::collections::BTreeMap;
use std::ops::Range;

use ceiling_sim::RunError;
use ceiling_study::analysis::{Precision, Side};
use ceiling_study::run::{Cell, CellResult, Clock, Execution, Piece, PlanError, SweepCell, SweepError};

use crate::released::Released;
use crate::released::scenario::{LoadedSweep, Scenario, Statement};

#[derive(Clone, Debug)]
pub struct Plan<'a> {
    pub scenario: &'a Scenario,
    pub cells: Vec<Cell>,
}

impl<'a> Plan<'a> {
    pub fn new(scenario: &'a Scenario, names: &[String]) -> Result<Self, PlanError> {
        Ok(Plan { scenario, cells: ceiling_study::run::Plan::new(&scenario.to_current(), names)?.cells })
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

    pub(super) fn with_current<T>(&self, call: impl FnOnce(&ceiling_study::run::Plan<'_>) -> T) -> T {
        call(&ceiling_study::run::Plan { scenario: &self.scenario.to_current(), cells: self.cells.clone() })
    }
}

#[derive(Clone, Debug)]
pub struct SweepPlan {
    pub(crate) current: ceiling_study::run::SweepPlan,
}

impl SweepPlan {
    pub fn new(loaded: &LoadedSweep, names: &[String]) -> Result<Self, PlanError> {
        Ok(SweepPlan { current: ceiling_study::run::SweepPlan::new(&loaded.current, names)? })
    }

    pub fn only(&self, is_wanted: impl Fn(usize) -> bool) -> SweepPlan {
        SweepPlan { current: self.current.only(is_wanted) }
    }

    pub fn plan_of<'a>(&self, combination: usize, scenario: &'a Scenario) -> Plan<'a> {
        Plan { scenario, cells: self.current.plan(combination, &scenario.to_current()).cells }
    }

    delegate! {
        fn cell_count() -> usize;
        fn left_out_count() -> usize;
        fn cell(index: usize) -> SweepCell;
        fn cells() -> impl ExactSizeIterator<Item = SweepCell>;
        fn combination_count() -> usize;
        fn cells_of(combination: usize) -> Range<usize>;
    }
}

pub fn execute_sweep(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    execution: &Execution<'_>,
    precision: Option<&Precision>,
) -> Result<Vec<Vec<CellResult>>, SweepError> {
    ceiling_study::run::execute_sweep(&loaded.current, &plan.current, execution, precision)
}

pub fn execute_cell(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    index: usize,
    execution: &Execution<'_>,
) -> Result<Option<CellResult>, SweepError> {
    ceiling_study::run::execute_cell(&loaded.current, &plan.current, index, execution)
}

released_struct! {
    #[derive(Clone, Debug, PartialEq, Eq)]
    Portion = ceiling_study::run::Portion { cell: usize, replicates: Range<u32>; }
}

impl Portion {
    pub fn cost(&self, loaded: &LoadedSweep, plan: &SweepPlan) -> u64 {
        self.to_current().cost(&loaded.current, &plan.current)
    }
}

pub fn missing_portions(loaded: &LoadedSweep, plan: &SweepPlan, execution: &Execution<'_>) -> Vec<Portion> {
    Released::from_current(&ceiling_study::run::missing_portions(&loaded.current, &plan.current, execution))
}

pub fn execute_portion(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    portion: &Portion,
    execution: &Execution<'_>,
) -> Result<(), SweepError> {
    ceiling_study::run::execute_portion(&loaded.current, &plan.current, &portion.to_current(), execution)
}

released_struct! {
    #[derive(Clone, Debug, PartialEq)]
    Evidence = ceiling_study::answer::Evidence { agent_counts: Vec<u32>, values: Vec<f64>, side: Side; }
}

impl Evidence {
    pub fn of(statement: &Statement, cells: &[CellResult]) -> Option<Vec<Evidence>> {
        Released::from_current(&ceiling_study::answer::Evidence::for_statement(
            &statement.to_current(),
            cells,
        ))
    }
}

#[derive(Clone, Debug, Default)]
pub struct Searched {
    pub(crate) current: ceiling_study::answer::FollowUps,
    evidence: BTreeMap<(usize, usize), Evidence>,
}

impl Searched {
    pub fn for_statements(
        loaded: &LoadedSweep,
        plan: &SweepPlan,
        execution: &Execution<'_>,
    ) -> Result<Searched, SweepError> {
        let current =
            ceiling_study::answer::FollowUps::for_statements(&loaded.current, &plan.current, execution)?;
        let evidence = current.all().iter().map(|(key, one)| (*key, Evidence::from_current(one))).collect();
        Ok(Searched { current, evidence })
    }

    pub fn evidence(&self, statement: usize, combination: usize) -> Option<&Evidence> {
        self.evidence.get(&(statement, combination))
    }
}

released_struct! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    Trial = ceiling_study::run::Timing { cell: Cell, ratio: f64, wall_ns: u64; }
    fn run_ns(agent_count: u32) -> f64;
}

impl Trial {
    #[deprecated(note = "use `Trials::of`, which separates the start of a run from the rest")]
    pub fn of(scenario: &Scenario, cell: Cell, clock: Clock) -> Result<Trial, RunError> {
        Ok(Trial::from_current(&ceiling_study::run::Timing::measure(&scenario.to_current(), cell, clock)?))
    }
}

released_struct! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    Trials = ceiling_study::run::Timings { ; beginning: Trial, longer: Trial }
    fn run_ns(agent_count: u32) -> f64;
}

impl Trials {
    pub fn of(scenario: &Scenario, cell: Cell, clock: Clock) -> Result<Trials, RunError> {
        Ok(Trials::from_current(&ceiling_study::run::Timings::measure(&scenario.to_current(), cell, clock)?))
    }
}
