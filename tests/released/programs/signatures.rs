//! The argument and return types, at d83aa13, of the functions that take or return scenarios, plans, limits,
//! statements, metrics and studies. The test is that this file compiles.
#![allow(dead_code, deprecated, clippy::all, clippy::pedantic)]

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};
use std::path::{Path, PathBuf};

use coordination_ceiling::analysis::{
    CellComparison, Change, Comparison, ComparisonVerdict, Estimate, Excess, Gate, KnownLoad, Pair,
    PairedStudy, Precision, Prediction, RecordedStudy, ScalabilityLaw, StartUp,
};
use coordination_ceiling::experiment::{
    Cell, CellResult, Clock, Evaluation, Evidence, Execution, ExperimentError, FileHash, FoundBeside,
    FoundCeiling, FoundCrossover, Piece, Plan, PlanError, Portion, RunResult, Searched, Sensitivity,
    SizeVerdict, SweepError, SweepPlan, Trial, Trials, VariedScenario,
};
use coordination_ceiling::import::{Format, Import, ImportError, Imported, Record};
use coordination_ceiling::kernel::SimTime;
use coordination_ceiling::metrics::{
    Better, Figures, LatencyBatches, Metric, Observations, Percentiles, RunStatus, RunSummary,
};
use coordination_ceiling::page::Shown;
use coordination_ceiling::quantities::QuantityError;
use coordination_ceiling::report::charts::ChartError;
use coordination_ceiling::report::{
    Annotation, CeilingRow, CeilingStudy, CrossoverRow, Dataset, DatasetOf, Derived, Judged, OutputFile,
    RecordsOf, Study, SweepStudy, TestedScenario, TraceRecord,
};
use coordination_ceiling::scenario::document::{Mistake, Mistakes, Sources};
use coordination_ceiling::scenario::{
    Axis, CeilingQuestion, FilesIn, LevelFile, Limit, Loaded, LoadedSweep, Measure, Parameter, Persistence,
    Scenario, ScenarioFiles, Statement, SweepFile, SweptValue, Topology, Variation,
};
use coordination_ceiling::session::{NamedTable, Results, StudyError};
use coordination_ceiling::simulation::{Difference, RunError, RunRequest, Trace, TraceRequest};
use coordination_ceiling::stations::Window;
use coordination_ceiling::swarm::{FaultLaw, FaultTarget};
use coordination_ceiling::{analysis, experiment, import, report, session, simulation};
use serde_json::Value;

/// Calls each function from a function with the released signature.
macro_rules! signatures {
    ($($($path:ident)::+ ($($argument:ident: $type:ty),*) $(-> $result:ty)?;)*) => {$(
        const _: () = {
            fn call<'a: 'b, 'b>($($argument: $type),*) $(-> $result)? {
                $($path)::+($($argument),*)
            }
        };
    )*};
}

signatures! {
    analysis::late_binding(a: &Loaded, b: usize) -> Option<usize>;
    analysis::closed_form_ceiling(a: &Scenario, b: &Topology, c: &CeilingQuestion) -> Option<f64>;
    analysis::is_overloaded(a: &Scenario, b: &Topology, c: u32, d: impl IntoIterator<Item = &'a RunSummary>) -> bool;
    RecordedStudy::metric(a: &RecordedStudy, b: Metric) -> Option<usize>;
    analysis::without_sharing(a: &Loaded, b: usize) -> Option<usize>;
    analysis::work_bias(a: &Scenario, b: f64, c: f64) -> f64;
    StartUp::bias(a: &StartUp, b: &Scenario, c: f64, d: f64) -> f64;
    Gate::usual_metrics() -> Vec<Metric>;
    Gate::delta_min(a: &Gate, b: Metric) -> f64;
    Comparison::of(a: &[Pair], b: Gate) -> Comparison;
    Comparison::verdict(a: &Comparison) -> ComparisonVerdict;
    Comparison::lacking_count(a: &Comparison) -> usize;
    Comparison::paired(a: &'b Comparison) -> impl Iterator<Item = (&'b str, &'b PairedStudy)>;
    Comparison::cells(a: &'b Comparison) -> impl Iterator<Item = &'b CellComparison>;
    Comparison::changes(a: &'b Comparison) -> impl Iterator<Item = &'b Change>;
    analysis::known_loads(a: &Scenario, b: &Topology, c: u32) -> Vec<KnownLoad>;
    analysis::predict(a: &Scenario, b: &Topology, c: u32) -> Option<Prediction>;
    analysis::excess_of_placement(a: &Scenario, b: &Topology, c: u32, d: u32) -> Option<f64>;
    Excess::of_placement(a: &Scenario, b: &Topology, c: u32, d: u32) -> Option<Excess>;
    analysis::saturation(a: &Scenario, b: &Topology) -> Option<f64>;
    Evidence::of(a: &Statement, b: &[CellResult]) -> Option<Vec<Evidence>>;
    experiment::execute(a: &Plan<'_>, b: &Execution<'_>) -> Result<Vec<CellResult>, ExperimentError>;
    experiment::execute_replicates(a: &Plan<'_>, b: Range<u32>, c: &Execution<'_>) -> Result<Vec<CellResult>, ExperimentError>;
    experiment::measuring_starts(a: &Plan<'_>, b: &Execution<'_>) -> Result<Vec<SimTime>, ExperimentError>;
    experiment::execute_sweep(a: &LoadedSweep, b: &SweepPlan, c: &Execution<'_>, d: Option<&Precision>) -> Result<Vec<Vec<CellResult>>, SweepError>;
    experiment::execute_cell(a: &LoadedSweep, b: &SweepPlan, c: usize, d: &Execution<'_>) -> Result<Option<CellResult>, SweepError>;
    Plan::new(a: &'a Scenario, b: &[String]) -> Result<Plan<'a>, PlanError>;
    Plan::run_count(a: &Plan<'a>) -> usize;
    Plan::pieces(a: &Plan<'a>, b: Range<u32>) -> Vec<Piece>;
    Portion::cost(a: &Portion, b: &LoadedSweep, c: &SweepPlan) -> u64;
    experiment::missing_portions(a: &LoadedSweep, b: &SweepPlan, c: &Execution<'_>) -> Vec<Portion>;
    experiment::execute_portion(a: &LoadedSweep, b: &SweepPlan, c: &Portion, d: &Execution<'_>) -> Result<(), SweepError>;
    CellResult::meets(a: &CellResult, b: &Precision) -> bool;
    CellResult::status(a: &CellResult) -> RunStatus;
    CellResult::of_group(a: &CellResult, b: usize) -> CellResult;
    CellResult::has_arrivals(a: &CellResult) -> bool;
    CellResult::estimate(a: &CellResult, b: Metric) -> Option<Estimate>;
    CellResult::figures(a: &CellResult, b: Metric) -> Vec<f64>;
    CellResult::busy_share(a: &CellResult, b: &str) -> Option<Estimate>;
    CellResult::wait_for(a: &CellResult, b: &str) -> Option<Estimate>;
    experiment::pooled_estimate(a: &[RunResult], b: Metric) -> Option<Estimate>;
    experiment::pooled_values(a: &[RunResult], b: Metric) -> Vec<f64>;
    Searched::for_statements(a: &LoadedSweep, b: &SweepPlan, c: &Execution<'_>) -> Result<Searched, SweepError>;
    experiment::sensitivity(a: &Scenario, b: usize, c: Vec<Parameter>, d: impl FnMut(&Variation) -> Option<Scenario>, e: &Execution<'_>) -> Result<Sensitivity, ExperimentError>;
    SweepPlan::new(a: &LoadedSweep, b: &[String]) -> Result<SweepPlan, PlanError>;
    SweepPlan::plan_of(a: &SweepPlan, b: usize, c: &'a Scenario) -> Plan<'a>;
    Trial::of(a: &Scenario, b: Cell, c: Clock) -> Result<Trial, RunError>;
    Trials::of(a: &Scenario, b: Cell, c: Clock) -> Result<Trials, RunError>;
    experiment::find_ceiling_beside(a: &Scenario, b: usize, c: &CeilingQuestion, d: &FoundCeiling, e: &Execution<'_>) -> Result<FoundBeside, ExperimentError>;
    experiment::find_crossover(a: &Scenario, b: (usize, usize), c: Metric, d: RangeInclusive<u32>, e: &CeilingQuestion, f: &Execution<'_>) -> Result<FoundCrossover, ExperimentError>;
    Evaluation::closes_s(a: &Evaluation, b: &Scenario) -> f64;
    experiment::find_ceiling(a: &Scenario, b: usize, c: &CeilingQuestion, d: &Execution<'_>) -> Result<FoundCeiling, ExperimentError>;
    experiment::find_ceiling_and_law(a: &Scenario, b: usize, c: &CeilingQuestion, d: &Execution<'_>) -> Result<FoundCeiling, ExperimentError>;
    experiment::find_enough_agents(a: &Scenario, b: usize, c: (f64, f64), d: &CeilingQuestion, e: &Execution<'_>) -> Result<FoundCeiling, ExperimentError>;
    FoundCeiling::whole(a: &FoundCeiling) -> Option<u64>;
    FoundCeiling::verdict_on(a: &FoundCeiling, b: u32) -> SizeVerdict;
    FoundCeiling::capacity(a: &FoundCeiling) -> Option<f64>;
    FoundCeiling::values_without_start(a: &FoundCeiling) -> Vec<f64>;
    FoundCeiling::throughputs(a: &FoundCeiling) -> Vec<(f64, f64)>;
    FoundCeiling::law(a: &FoundCeiling) -> Option<ScalabilityLaw>;
    experiment::find_load(a: VariedScenario<'_>, b: f64, c: &CeilingQuestion, d: &Execution<'_>) -> Result<FoundCeiling, ExperimentError>;
    experiment::find_need(a: VariedScenario<'_>, b: (f64, f64), c: &CeilingQuestion, d: &Execution<'_>) -> Result<FoundCeiling, ExperimentError>;
    Shown::of_runs(a: &Results<'_>) -> Shown;
    Shown::of_ceilings(a: &CeilingStudy<'_>) -> Shown;
    report::claims_markdown(a: &[TestedScenario<'_>]) -> Option<String>;
    report::decisions(a: &Study<'_>) -> Option<Dataset>;
    report::decisions_csv(a: &Study<'_>) -> Option<Vec<u8>>;
    report::explanation_table(a: &Study<'_>) -> String;
    report::explanation(a: &Study<'_>) -> Dataset;
    report::explanation_csv(a: &Study<'_>) -> Vec<u8>;
    report::explanation_json(a: &Study<'_>) -> Value;
    report::groups(a: &Study<'_>) -> Option<Dataset>;
    report::manifest(a: &Study<'_>, b: &[TraceRecord], c: Option<&Precision>, d: &[(&str, &[u8])]) -> Vec<u8>;
    report::with_manifest(a: &Study<'_>, b: &[TraceRecord], c: Option<&Precision>, d: Vec<OutputFile>) -> Vec<OutputFile>;
    report::runs(a: &Study<'_>, b: &[&'static str]) -> Dataset;
    report::runs_csv(a: &Study<'_>, b: &[&'static str]) -> Vec<u8>;
    report::summary(a: &Study<'_>) -> Dataset;
    report::summary_csv(a: &Study<'_>) -> Vec<u8>;
    report::summary_json(a: &Study<'_>, b: &[Judged<'_>]) -> String;
    report::timeline(a: &Study<'_>) -> Dataset;
    report::timeline_csv(a: &Study<'_>) -> Vec<u8>;
    report::propagation(a: &Study<'_>) -> Dataset;
    report::propagation_csv(a: &Study<'_>) -> Vec<u8>;
    report::synthesis_paths(a: &Study<'_>) -> Dataset;
    report::synthesis_paths_csv(a: &Study<'_>) -> Vec<u8>;
    report::timing(a: &Study<'_>, b: Option<u64>) -> Dataset;
    report::timing_csv(a: &Study<'_>, b: Option<u64>) -> Vec<u8>;
    report::run_answers(a: &SweepStudy<'_>) -> String;
    report::sensitivity_table(a: &Study<'_>, b: &[Sensitivity]) -> String;
    report::sensitivity(a: &Study<'_>, b: &[Sensitivity]) -> Dataset;
    report::sensitivity_csv(a: &Study<'_>, b: &[Sensitivity]) -> Vec<u8>;
    report::sensitivity_json(a: &Study<'_>, b: &[Sensitivity]) -> Value;
    Study::topology_name(a: &Study<'a>, b: &CellResult) -> &'a str;
    Study::topology_names(a: &Study<'a>) -> Vec<&'a str>;
    Study::has_problems(a: &Study<'a>) -> bool;
    Study::has_backlog(a: &Study<'a>) -> bool;
    Study::kinds(a: &Study<'a>) -> Vec<&'static str>;
    Study::estimate(a: &Study<'a>, b: &CellResult, c: Metric) -> Option<Estimate>;
    Study::wait_due_to_binding(a: &Study<'a>, b: &CellResult) -> Option<Derived>;
    Study::error_amplification(a: &Study<'a>, b: &CellResult) -> Option<Derived>;
    Study::topologies(a: &Study<'a>) -> Vec<usize>;
    Study::cell_of(a: &Study<'a>, b: usize, c: u32) -> Option<&'a CellResult>;
    Study::of_topology(a: &Study<'a>, b: usize) -> impl Iterator<Item = &'a CellResult>;
    report::sweep_pictures(a: &SweepStudy<'_>) -> Result<(Vec<OutputFile>, Option<String>), ChartError>;
    SweepStudy::first(a: &SweepStudy<'a>) -> Study<'a>;
    SweepStudy::is_swept(a: &SweepStudy<'a>) -> bool;
    SweepStudy::visit(a: &SweepStudy<'a>, b: impl FnMut(&[String], &Study<'_>));
    SweepStudy::datasets(a: &SweepStudy<'a>, b: &[DatasetOf<'_>]) -> Vec<(&'static str, Dataset)>;
    SweepStudy::dataset(a: &SweepStudy<'a>, b: &dyn Fn(&Study<'_>) -> Dataset) -> Dataset;
    SweepStudy::runs_csv(a: &SweepStudy<'a>) -> Vec<u8>;
    SweepStudy::records(a: &SweepStudy<'a>, b: &[RecordsOf<'_>]) -> Vec<(&'static str, Vec<u8>)>;
    SweepStudy::table_of(a: &SweepStudy<'a>, b: &dyn Fn(&Study<'_>) -> Vec<u8>) -> Vec<u8>;
    SweepStudy::kinds(a: &SweepStudy<'a>) -> Vec<&'static str>;
    SweepStudy::table(a: &SweepStudy<'a>) -> String;
    SweepStudy::verdicts_csv(a: &SweepStudy<'a>) -> Option<Vec<u8>>;
    SweepStudy::summary_json(a: &SweepStudy<'a>) -> String;
    Judged::recorded(a: &'a [Statement], b: &[u8]) -> Option<Vec<Judged<'a>>>;
    Judged::is_failure(a: &Judged<'a>) -> bool;
    Judged::deciding_count(a: &Judged<'a>) -> Option<u32>;
    Judged::sizes(a: &Judged<'a>) -> String;
    SweepStudy::judged(a: &SweepStudy<'a>) -> Vec<Judged<'a>>;
    report::verdicts(a: &[Judged<'_>], b: &[&str]) -> Dataset;
    report::verdicts_csv(a: &[Judged<'_>], b: &[&str]) -> Vec<u8>;
    report::Trial::of(a: &FoundCeiling) -> report::Trial;
    report::ceiling_pictures(a: &CeilingStudy<'_>) -> Result<Vec<OutputFile>, ChartError>;
    report::ceilings(a: &CeilingStudy<'_>) -> Dataset;
    report::ceilings_csv(a: &CeilingStudy<'_>) -> Vec<u8>;
    report::ceilings_json(a: &CeilingStudy<'_>) -> String;
    report::crossovers(a: &CeilingStudy<'_>) -> Dataset;
    report::crossovers_csv(a: &CeilingStudy<'_>) -> Vec<u8>;
    report::crossings(a: &CeilingStudy<'_>) -> Dataset;
    report::crossings_csv(a: &CeilingStudy<'_>) -> Vec<u8>;
    report::evaluations(a: &CeilingStudy<'_>) -> Dataset;
    report::evaluations_csv(a: &CeilingStudy<'_>) -> Vec<u8>;
    report::ceiling_table(a: &CeilingStudy<'_>) -> String;
    report::comparison_annotations(a: &Comparison, b: impl Fn(&str, &str) -> Option<(String, usize)>) -> Vec<Annotation>;
    report::comparison_json(a: &Comparison) -> String;
    report::comparison_junit(a: &Comparison) -> String;
    report::comparison_markdown(a: &Comparison, b: usize) -> String;
    report::comparison_lacking(a: &Comparison) -> String;
    report::comparison_table(a: &Comparison) -> String;
    report::pictures(a: &Study<'_>) -> Result<Vec<OutputFile>, ChartError>;
    report::time_parts_pictures(a: &Study<'_>) -> Result<Vec<OutputFile>, ChartError>;
    report::sensitivity_pictures(a: &Study<'_>, b: &[Sensitivity]) -> Result<Vec<OutputFile>, ChartError>;
    report::table(a: &Study<'_>) -> String;
    Limit::figure(a: &Limit) -> Option<Metric>;
    Limit::holds(a: &Limit, b: f64) -> bool;
    Limit::from_text(a: &str) -> Result<Limit, Mistake>;
    Loaded::from_sources(a: Sources, b: &str, c: &mut dyn ScenarioFiles) -> Result<Loaded, Mistakes>;
    Loaded::as_toml(a: &Loaded) -> String;
    Scenario::lasts_until_done(a: &Scenario) -> bool;
    Scenario::closes_at(a: &Scenario, b: u32) -> SimTime;
    Scenario::is_undisturbed(a: &Scenario) -> bool;
    Scenario::can_hold(a: &Scenario, b: u32) -> bool;
    Scenario::agent_count_min(a: &Scenario) -> u32;
    Scenario::grows_with_agents(a: &Scenario) -> bool;
    Scenario::window(a: &Scenario, b: u32, c: SimTime) -> (Window, SimTime);
    Measure::metric(a: Measure) -> Option<Metric>;
    Scenario::as_searched(a: &'b Scenario, b: &CeilingQuestion) -> Cow<'b, Scenario>;
    Scenario::of_steady_work(a: &Scenario) -> Option<Scenario>;
    Scenario::peak_load(a: &Scenario) -> Option<f64>;
    Scenario::persistence(a: &Scenario, b: &FaultLaw) -> Persistence;
    Scenario::up_ratio(a: &Scenario, b: impl Fn(&FaultTarget) -> f64) -> f64;
    CeilingQuestion::is_of_busy_shares(a: &CeilingQuestion) -> bool;
    LevelFile::number(a: &LevelFile, b: Metric) -> Result<f64, QuantityError>;
    LoadedSweep::from_sources(a: Sources, b: &str, c: impl ScenarioFiles + Send + 'static) -> Result<LoadedSweep, Mistakes>;
    LoadedSweep::sweep(a: &'b LoadedSweep) -> Option<&'b SweepFile>;
    LoadedSweep::axes(a: &'b LoadedSweep) -> &'b [Axis];
    LoadedSweep::is_zipped(a: &LoadedSweep) -> bool;
    LoadedSweep::combination_count(a: &LoadedSweep) -> usize;
    LoadedSweep::combination_count_unfiltered(a: &LoadedSweep) -> usize;
    LoadedSweep::values(a: &'b LoadedSweep, b: usize) -> Vec<&'b SweptValue>;
    LoadedSweep::value_indices(a: &LoadedSweep, b: usize) -> Vec<usize>;
    LoadedSweep::words(a: &LoadedSweep, b: usize) -> String;
    LoadedSweep::is_at(a: &LoadedSweep, b: usize, c: &[(String, String)]) -> bool;
    LoadedSweep::keeps(a: &LoadedSweep, b: usize, c: u32) -> bool;
    LoadedSweep::first(a: &'b LoadedSweep) -> &'b Loaded;
    LoadedSweep::variant(a: &LoadedSweep, b: usize) -> Loaded;
    LoadedSweep::traces(a: &'b LoadedSweep) -> &'b [String];
    session::Study::run_files(a: &session::Study, b: &SweepStudy<'_>, c: Option<&Precision>, d: Option<u64>) -> Result<(Vec<OutputFile>, Option<String>), StudyError>;
    session::Study::ceiling_files(a: &session::Study, b: &CeilingStudy<'_>) -> Result<Vec<OutputFile>, StudyError>;
    session::Study::explanation_files(a: &session::Study, b: &Study<'_>, c: Option<&[Sensitivity]>) -> Result<Vec<OutputFile>, StudyError>;
    session::run_tables(a: &SweepStudy<'_>, b: Option<u64>) -> Vec<NamedTable>;
    session::ceiling_tables(a: &CeilingStudy<'_>) -> Vec<NamedTable>;
    session::explanation_tables(a: &Study<'_>, b: Option<&[Sensitivity]>) -> Vec<NamedTable>;
    Results::cells(a: &'b Results<'a>) -> &'b [Vec<CellResult>];
    Results::summary(a: &Results<'a>) -> Dataset;
    Results::verdicts(a: &Results<'a>) -> Option<Dataset>;
    Results::first(a: &'b Results<'a>) -> Study<'b>;
    Results::answer(a: &Results<'a>) -> String;
    Results::runs(a: &Results<'a>) -> Dataset;
    session::Study::search(a: &session::Study, b: &Loaded, c: usize, d: &report::Searched, e: &Execution<'_>) -> Result<CeilingRow, ExperimentError>;
    session::crossovers(a: &Scenario, b: &[usize], c: Metric, d: &Execution<'_>) -> Result<Vec<CrossoverRow>, ExperimentError>;
    session::Study::from_path(a: impl AsRef<Path>) -> Result<session::Study, StudyError>;
    session::Study::from_text(a: &str, b: impl AsRef<Path>) -> Result<session::Study, StudyError>;
    session::Study::from_sources(a: Sources, b: &Path) -> Result<session::Study, StudyError>;
    session::Study::with_sources(a: &session::Study, b: Sources) -> Result<session::Study, StudyError>;
    session::Study::with_files(a: Sources, b: &Path, c: FilesIn) -> Result<session::Study, StudyError>;
    session::Study::run(a: &'b session::Study) -> Result<Results<'b>, StudyError>;
    session::Study::run_topologies(a: &'b session::Study, b: &[String]) -> Result<Results<'b>, StudyError>;
    session::Study::find(a: &'b session::Study) -> Result<CeilingStudy<'b>, StudyError>;
    session::Study::ceilings(a: &'b session::Study, b: impl IntoIterator<Item = usize>, c: &Execution<'_>) -> Result<CeilingStudy<'b>, ExperimentError>;
    session::Study::at(a: &session::Study, b: usize) -> Result<session::Study, StudyError>;
    session::Study::varied(a: &session::Study, b: &Loaded, c: &str) -> Option<Scenario>;
    session::Study::sources(a: &'b session::Study) -> &'b Sources;
    session::Study::path(a: &'b session::Study) -> &'b Path;
    session::Study::place(a: &session::Study, b: &str) -> PathBuf;
    session::Study::loaded(a: &'b session::Study) -> &'b LoadedSweep;
    session::Study::first(a: &'b session::Study) -> &'b Loaded;
    session::Study::traces(a: &'b session::Study) -> &'b [TraceRecord];
    session::Study::files(a: &'b session::Study) -> &'b [FileHash];
    session::Study::calls_failed(a: &'b session::Study) -> &'b BTreeMap<String, u64>;
    simulation::first_difference(a: &RunRequest<'_>, b: &RunRequest<'_>) -> Result<Option<Difference>, RunError>;
    simulation::run_pilot(a: &RunRequest<'_>) -> Result<LatencyBatches, RunError>;
    simulation::run(a: &RunRequest<'_>) -> Result<RunSummary, RunError>;
    simulation::trace(a: &TraceRequest<'_>) -> Result<Option<Trace>, RunError>;
    Import::with_format(a: Import, b: Format) -> Import;
    Import::with_column(a: Import, b: &str, c: &str) -> Result<Import, String>;
    Import::with_zone(a: Import, b: &str) -> Result<Import, String>;
    Import::with_holdout(a: Import, b: f64) -> Import;
    Import::anonymous(a: Import) -> Import;
    Import::run(a: &Import, b: &[PathBuf], c: &[PathBuf], d: &str) -> Result<Imported, ImportError>;
    Import::record(a: &Import, b: &[PathBuf]) -> Result<Record, ImportError>;
    import::told(a: &Imported) -> String;
    import::told_to_programs(a: &Imported) -> Value;
    Metric::better(a: Metric) -> Option<Better>;
    Metric::is_always_written(a: Metric) -> bool;
    Metric::is_of_latency(a: Metric) -> bool;
    Figures::get(a: &Figures, b: Metric) -> Option<f64>;
    Figures::set(a: &mut Figures, b: Metric, c: impl Into<Option<f64>>);
    Figures::set_all(a: &mut Figures, b: [Metric; 2], c: [Option<f64>; 2]);
    Metric::is_percentile(a: Metric) -> bool;
    Figures::observe(a: &mut Figures, b: [Metric; 3], c: &mut Percentiles);
    Figures::observed(a: &'b Figures, b: Metric) -> Option<(&'b Observations, f64)>;
    Figures::observations(a: &'b Figures) -> &'b [Option<Observations>; Metric::PERCENTILES.len()];
    Figures::with_observations(a: Figures, b: [Option<Observations>; Metric::PERCENTILES.len()]) -> Figures;
    Metric::words(a: Metric) -> (String, Option<&'static str>);
    Metric::spoken(a: Metric) -> String;
    Metric::from_words(a: &str) -> Option<Metric>;
}
