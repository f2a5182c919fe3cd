//! The items of `studies`, `data`, `directory`, `text` and `charts` that other crates use, under one path.

#[cfg(feature = "charts")]
pub use ceiling_charts as charts;

#[cfg(feature = "charts")]
pub use crate::charts::ceilings::ceiling_pictures;
#[cfg(feature = "charts")]
pub use crate::charts::pictures::rendered;
#[cfg(feature = "charts")]
pub use crate::charts::pictures::{sensitivity_pictures, time_parts_pictures};
pub use crate::data::ceilings::{
    ceilings, ceilings_csv, ceilings_json, crossings, crossovers, evaluations, evaluations_csv,
};
pub use crate::data::dataset::{Column, Dataset, Sort, Values};
pub use crate::data::decisions::decisions;
pub use crate::data::explanation::{explanation, explanation_csv, explanation_json};
pub use crate::data::groups::groups;
pub use crate::data::records::{
    propagation, runs, runs_csv, summary, summary_json, synthesis_paths, timeline, timing,
};
pub use crate::data::sensitivity::{sensitivity, sensitivity_json};
pub use crate::data::sweep::DatasetOf;
pub use crate::data::trace::{SpanNames, TraceLabels, perfetto_json, spans_jsonl, trace_entries};
pub use crate::data::verdicts::{Judged, verdicts, verdicts_csv};
pub use crate::directory::destination::{Destination, Existing, PLAN, PLAN_PAGE};
pub use crate::directory::file::{OutputFile, append_to_file, byte_count, is_same_file, is_stream};
pub use crate::directory::file_type::{FileType, RUN_HASHES_HEADING};
pub use crate::directory::manifest::{
    FITS_LAW, differ_only_in_checks, file_hashes, manifest, with_combination, with_keys_of, with_manifest,
    with_text, with_version,
};
pub use crate::directory::output_error::OutputError;
pub use crate::directory::recorded::{ResultsError, is_hash_of, recorded_studies};
pub use crate::directory::result_directory::{DirectoryScan, ResultDirectory, scan_result_directories};
pub use crate::directory::saved_ceilings::saved_ceilings;
pub use crate::directory::saved_scenario::{SCENARIO_DIRECTORIES, SavedScenario, ScenarioSource};
pub use crate::directory::version::with_saved_version;
pub use crate::studies::latency_components::latency_part_names;
pub use crate::studies::{CeilingStudy, Derived, RunStudy, SweepStudy};
pub use crate::text::annotation::{Annotation, Severity};
pub use crate::text::answer::{preliminary_answers, run_answers};
pub use crate::text::ceilings::{brief_ceiling_table, ceiling_answers, ceiling_table, verbose_ceiling_table};
pub use crate::text::cell_list::CellList;
pub use crate::text::claims::{TestedScenario, claims_markdown};
pub use crate::text::comparison::report::ComparisonReport;
pub use crate::text::comparison::sentences::comparison_stage;
pub use crate::text::comparison::{comparison_annotations, comparison_lacking, failure_markdown};
pub use crate::text::coverage::{Coverage, CoverageSearch, coverage_csv, coverage_table};
pub use crate::text::expectation_report::ExpectationReport;
pub use crate::text::explanation::explanation_table;
pub use crate::text::junit::{Case, CaseOutcome, Suite, report as junit_report};
pub use crate::text::overview::overview;
pub use crate::text::sensitivity::sensitivity_table;
pub use crate::text::table::table;
