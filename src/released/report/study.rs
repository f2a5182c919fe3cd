//! The results of runs and checks in version 0.1.0.

use ceiling_core::metrics::Metric;
use ceiling_report::report::{self as current, Dataset, Derived};
use ceiling_study::analysis::{Estimate, Judgement};
use ceiling_study::run::CellResult;

use crate::released::Released;
use crate::released::experiment::{self, SweepPlan};
use crate::released::scenario::{Loaded, LoadedSweep, Statement};

#[derive(Clone, Copy, Debug)]
pub struct Study<'a> {
    pub loaded: &'a Loaded,
    pub cells: &'a [CellResult],
}

#[expect(
    clippy::redundant_closure_for_method_calls,
    reason = "a method path is not generic over the lifetime"
)]
impl<'a> Study<'a> {
    pub(crate) fn with_current<T>(&self, call: impl FnOnce(&current::RunStudy<'_>) -> T) -> T {
        call(&current::RunStudy { loaded: &self.loaded.to_current(), cells: self.cells, found: &[] })
    }

    pub fn topology_name(&self, cell: &CellResult) -> &'a str {
        &self.loaded.scenario.topologies[cell.cell.topology].name
    }

    pub fn topology_names(&self) -> Vec<&'a str> {
        self.loaded.scenario.topologies.iter().map(|topology| topology.name.as_str()).collect()
    }

    pub fn has_problems(&self) -> bool {
        self.with_current(|study| study.has_problems())
    }

    pub fn has_backlog(&self) -> bool {
        self.with_current(|study| study.has_backlog())
    }

    pub fn kinds(&self) -> Vec<&'static str> {
        self.with_current(|study| study.kinds())
    }

    pub fn estimate(&self, cell: &CellResult, metric: Metric) -> Option<Estimate> {
        cell.estimate(metric)
    }

    pub fn wait_due_to_binding(&self, cell: &CellResult) -> Option<Derived> {
        self.with_current(|study| study.wait_due_to_binding(cell))
    }

    pub fn error_amplification(&self, cell: &CellResult) -> Option<Derived> {
        self.with_current(|study| study.error_amplification(cell))
    }

    pub fn topologies(&self) -> Vec<usize> {
        self.with_current(|study| study.topologies())
    }

    pub fn cell_of(&self, topology: usize, agent_count: u32) -> Option<&'a CellResult> {
        self.of_topology(topology).find(|cell| cell.cell.agent_count == agent_count)
    }

    pub fn of_topology(&self, index: usize) -> impl Iterator<Item = &'a CellResult> {
        self.cells.iter().filter(move |cell| cell.cell.topology == index)
    }
}

#[derive(Clone, Copy)]
pub struct SweepStudy<'a> {
    pub loaded: &'a LoadedSweep,
    pub results: &'a [Vec<CellResult>],
    pub searched: Option<&'a experiment::Searched>,
}

pub type DatasetOf<'t> = (&'static str, &'t dyn Fn(&Study<'_>) -> Option<Dataset>);
pub type RecordsOf<'t> = (&'static str, &'t dyn Fn(&Study<'_>) -> Option<Vec<u8>>);

impl<'a> SweepStudy<'a> {
    pub(crate) fn with_current<T>(&self, call: impl FnOnce(&current::SweepStudy<'a>) -> T) -> T {
        let searched = self.searched.map(|searched| &searched.current);
        call(&current::SweepStudy { loaded: &self.loaded.current, results: self.results, searched })
    }

    pub fn first(&self) -> Study<'a> {
        Study { loaded: self.loaded.first(), cells: &self.results[0] }
    }

    pub fn visit(&self, mut visit: impl FnMut(&[String], &Study<'_>)) {
        self.with_current(|all| all.visit(|values, study| as_released(study, |study| visit(values, study))));
    }

    pub fn datasets(&self, tables: &[DatasetOf<'_>]) -> Vec<(&'static str, Dataset)> {
        let makers = tables.iter().map(|(_, of)| move |study: &current::RunStudy<'_>| as_released(study, of));
        let makers: Vec<_> = makers.collect();
        let tables: Vec<current::DatasetOf<'_>> =
            tables.iter().zip(&makers).map(|((name, _), of)| (*name, of as _)).collect();
        self.with_current(|all| all.datasets(&tables))
    }

    pub fn dataset(&self, of: &dyn Fn(&Study<'_>) -> Dataset) -> Dataset {
        self.with_current(|all| all.dataset(&|study| as_released(study, of)))
    }

    #[deprecated(note = "use `datasets`, which returns typed tables")]
    pub fn records(&self, tables: &[RecordsOf<'_>]) -> Vec<(&'static str, Vec<u8>)> {
        let table = |(name, of): &RecordsOf<'_>| {
            self.datasets(&[(name, &|study| of(study).map(|csv| Dataset::of_csv(&csv)))])
        };
        tables.iter().flat_map(table).map(|(name, table)| (name, table.to_csv())).collect()
    }

    #[deprecated(note = "use `dataset`, which returns a typed table")]
    pub fn table_of(&self, of: &dyn Fn(&Study<'_>) -> Vec<u8>) -> Vec<u8> {
        self.dataset(&|study| Dataset::of_csv(&of(study))).to_csv()
    }

    pub fn judged(&self) -> Vec<Judged<'a>> {
        Judged::paired(self.with_current(current::SweepStudy::judged), &self.loaded.first().statements)
    }

    pub fn is_swept(&self) -> bool {
        self.with_current(current::SweepStudy::is_swept)
    }

    pub fn runs_csv(&self) -> Vec<u8> {
        self.with_current(current::SweepStudy::runs_csv)
    }

    pub fn kinds(&self) -> Vec<&'static str> {
        self.with_current(current::SweepStudy::kinds)
    }

    pub fn table(&self) -> String {
        self.with_current(current::SweepStudy::table)
    }

    pub fn verdicts_csv(&self) -> Option<Vec<u8>> {
        self.with_current(current::SweepStudy::verdicts_csv)
    }

    pub fn summary_json(&self) -> String {
        self.with_current(current::SweepStudy::summary_json)
    }
}

fn as_released<T>(study: &current::RunStudy<'_>, call: impl FnOnce(&Study<'_>) -> T) -> T {
    call(&Study { loaded: &Loaded::from_current(study.loaded), cells: study.cells })
}

#[derive(Clone, Debug)]
pub struct Judged<'a> {
    pub statement: &'a Statement,
    pub judgement: Judgement,
    pub agent_counts: Vec<u32>,
    pub combination: String,
    pub holds_at: String,
}

impl<'a> Judged<'a> {
    pub fn recorded(statements: &'a [Statement], verdicts_csv: &[u8]) -> Option<Vec<Judged<'a>>> {
        Some(Judged::paired(
            current::Judged::recorded(&statements.to_vec().to_current(), verdicts_csv)?,
            statements,
        ))
    }

    pub fn is_failure(&self) -> bool {
        self.current(&self.statement.to_current()).is_failure()
    }

    pub fn deciding_count(&self) -> Option<u32> {
        self.current(&self.statement.to_current()).deciding_count()
    }

    pub fn sizes(&self) -> String {
        self.current(&self.statement.to_current()).sizes()
    }

    pub(crate) fn with_current<T>(all: &[Judged<'_>], call: impl FnOnce(&[current::Judged<'_>]) -> T) -> T {
        let statements: Vec<_> = all.iter().map(|judged| judged.statement.to_current()).collect();
        call(
            &all.iter()
                .zip(&statements)
                .map(|(judged, statement)| judged.current(statement))
                .collect::<Vec<_>>(),
        )
    }

    fn current<'s>(&self, statement: &'s ceiling_scenario::Statement) -> current::Judged<'s> {
        let Judged { judgement, agent_counts, combination, holds_at, .. } = self.clone();
        current::Judged { statement, judgement, agent_counts, combination, holds_at, cause: String::new() }
    }

    /// Converts current verdicts. `all` must have one verdict per entry of `statements`, in the same order.
    fn paired(all: Vec<current::Judged<'_>>, statements: &'a [Statement]) -> Vec<Judged<'a>> {
        let released = |(judged, statement)| {
            let current::Judged { judgement, agent_counts, combination, holds_at, .. } = judged;
            Judged { statement, judgement, agent_counts, combination, holds_at }
        };
        all.into_iter().zip(statements).map(released).collect()
    }
}

pub struct TestedScenario<'a> {
    pub command: String,
    pub topologies: Vec<&'a str>,
    pub judged: Vec<Judged<'a>>,
}

impl TestedScenario<'_> {
    pub(crate) fn with_current<T>(
        all: &[TestedScenario<'_>],
        call: impl FnOnce(&[current::TestedScenario<'_>]) -> T,
    ) -> T {
        let judged: Vec<Judged<'_>> = all.iter().flat_map(|tested| tested.judged.clone()).collect();
        Judged::with_current(&judged, |mut rest| {
            let scenarios = all.iter().map(|tested| current::TestedScenario {
                command: tested.command.clone(),
                topologies: tested.topologies.clone(),
                judged: rest.split_off(..tested.judged.len()).unwrap_or_default().to_vec(),
            });
            call(&scenarios.collect::<Vec<_>>())
        })
    }
}

#[derive(Clone, Copy)]
pub struct CellList<'a> {
    pub loaded: &'a LoadedSweep,
    pub plan: &'a SweepPlan,
}

impl<'a> CellList<'a> {
    fn to_current(self) -> current::CellList<'a> {
        current::CellList { loaded: &self.loaded.current, plan: &self.plan.current }
    }

    forward! {
        fn table() -> String;
        fn csv() -> Vec<u8>;
        fn json() -> String;
    }
}
