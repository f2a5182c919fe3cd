//! Formats results as answers, tables, CSV, JSON, charts and a manifest, and writes them to disk atomically. This
//! module runs no simulations.

mod annotation;
pub(crate) mod answer;
pub(crate) mod ceilings;
mod cell_list;
#[cfg(feature = "charts")]
pub use ceiling_charts as charts;
mod claims;
pub(crate) mod comparison;
mod dataset;
mod decisions;
pub(crate) mod expectation_report;
mod explanation;
mod file;
mod finding;
mod groups;
#[cfg(feature = "charts")]
mod headline_chart;
pub(crate) mod junit;
pub(crate) mod latency_components;
pub(crate) mod manifest;
pub(crate) mod markdown_text;
#[cfg(feature = "charts")]
mod metric_labels;
pub(crate) mod models;
mod output_folder;
pub(crate) mod overview;
#[cfg(feature = "charts")]
mod panel_bars;
mod paths;
#[cfg(feature = "charts")]
pub(crate) mod pictures;
pub(crate) mod rate_unit;
pub(crate) mod recorded;
mod records;
#[cfg(feature = "charts")]
mod replicates;
mod resource_types;
pub(crate) mod result_folder;
#[cfg(test)]
mod samples;
mod sensitivity;
mod spreadsheet_text;
mod status;
mod study;
#[cfg(feature = "charts")]
mod sweep_axis;
#[cfg(feature = "charts")]
mod sweep_best;
#[cfg(feature = "charts")]
mod sweep_map;
#[cfg(feature = "charts")]
mod sweep_panels;
#[cfg(feature = "charts")]
mod sweep_pictures;
#[cfg(feature = "charts")]
mod sweep_savings;
mod sweep_study;
#[cfg(feature = "charts")]
mod sweep_subjects;
pub(crate) mod table;
pub(crate) mod tiles;
mod trace;
#[cfg(feature = "charts")]
mod turnover;
mod verdicts;

pub use annotation::{Annotation, Severity};
pub use answer::run_answers;
#[cfg(feature = "charts")]
pub use ceilings::ceiling_pictures;
pub use ceilings::{
    CeilingStudy, Coverage, CoverageSearch, ceiling_table, ceilings, ceilings_csv, ceilings_json,
    coverage_csv, coverage_table, crossings, crossings_csv, crossovers, crossovers_csv, evaluations,
    evaluations_csv,
};
pub use cell_list::CellList;
pub use claims::{CLAIMS_TITLE, TestedScenario, claims_markdown};
pub use comparison::{
    comparison_annotations, comparison_json, comparison_junit, comparison_lacking, comparison_markdown,
    comparison_table,
};
pub use dataset::{Column, Dataset, Sort, Values};
pub use decisions::{decisions, decisions_csv};
pub use explanation::{explanation, explanation_csv, explanation_json, explanation_table};
pub use file::{append_to_file, byte_count, write_file};
pub use groups::groups;
pub use latency_components::latency_part_names;
pub use manifest::{manifest, with_combination, with_manifest, with_text};
pub use output_folder::{OutputError, OutputFile, OutputFolder, new_file_in};
#[cfg(feature = "charts")]
pub(crate) use pictures::{ceiling_svg, recovery_svg, titled_pictures};
#[cfg(feature = "charts")]
pub use pictures::{pictures, sensitivity_pictures, time_parts_pictures};
pub use recorded::{ResultsError, recorded_studies};
pub use records::{
    propagation, propagation_csv, runs, runs_csv, summary, summary_csv, summary_json, synthesis_paths,
    synthesis_paths_csv, timeline, timeline_csv, timing, timing_csv,
};
pub use result_folder::{ResultFolder, result_folders};
pub use sensitivity::{sensitivity, sensitivity_csv, sensitivity_json, sensitivity_table};
pub use study::{Derived, RunStudy};
#[cfg(feature = "charts")]
pub use sweep_pictures::sweep_pictures;
pub use sweep_study::{DatasetOf, SweepStudy};
pub use table::table;
pub use trace::{SpanNames, TraceLabels, perfetto_json, spans_jsonl, trace_entries, trace_table};
pub use verdicts::{Judged, verdicts, verdicts_csv};
