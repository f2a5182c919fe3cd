//! Tables, files and charts for the result types of version 0.1.0.

mod ceilings;
mod study;

use ceiling_report::report as current;
#[cfg(feature = "drawing")]
use ceiling_report::report::charts::ChartError;
pub use ceiling_report::report::{
    Annotation, CLAIMS_TITLE, Column, Dataset, Derived, OutputError, OutputFile, OutputFolder, ResultFolder,
    ResultsError, Severity, Sort, SpanNames, Values, append_to_file, byte_count, latency_part_names,
    new_file_in, perfetto_json, recorded_studies, result_folders, spans_jsonl, trace_entries, trace_table,
    with_combination, with_text, write_file,
};
pub use ceiling_study::cache::{
    ForeignFile, OpenedStore, Opening, Origin, Program, ReadStore, RunStore, StoreError,
};
pub use ceiling_study::run::TraceRecord;
pub use ceiling_tables::internal::reason;
use serde_json::Value;

pub use self::ceilings::{
    CeilingRow, CeilingStudy, Coverage, CrossoverRow, Searched, Trial, coverage_csv, coverage_table,
};
pub use self::study::{CellList, DatasetOf, Judged, RecordsOf, Study, SweepStudy, TestedScenario};
use super::Released;
use super::analysis::{Comparison, Precision};
use super::experiment::Sensitivity;

#[cfg(feature = "drawing")]
pub mod charts {
    pub use ceiling_report::report::charts::{
        Arrangement, Axis, Bar, BarPanel, BarRow, Body, CellMark, Chart, ChartError, Colour, Guide, Heading,
        Heights, IntervalBar, IntervalBars, Key, LineChart, MapCell, MapChart, MapPanel, Measure, Panel,
        Part, Point, Reach, Reading, Region, Rgb, Sample, Scale, Series, Size, StackedBars, Stroke, Timeline,
        Unit, lacking_letters, render_png, render_svg, worded,
    };
}

#[deprecated(note = "renamed to `ForeignFile`")]
pub type Stranger = ForeignFile;

/// Declares wrappers that convert their first argument, and those after the `;`.
macro_rules! wrappers {
    ($first:ty { $(fn $name:ident($($same:ident: $same_type:ty),* $(; $other:ident: $other_type:ty)?) -> $result:ty;)* }) => {$(
        pub fn $name(study: &$first, $($same: $same_type,)* $($other: $other_type)?) -> $result {
            study.with_current(|study| current::$name(study, $($same,)* $(&$other.to_vec().to_current())?))
        }
    )*};
}

wrappers!(Study<'_> {
    fn decisions() -> Option<Dataset>;
    fn decisions_csv() -> Option<Vec<u8>>;
    fn explanation() -> Dataset;
    fn explanation_csv() -> Vec<u8>;
    fn explanation_json() -> Value;
    fn explanation_table() -> String;
    fn groups() -> Option<Dataset>;
    fn manifest(traces: &[TraceRecord], precision: Option<&Precision>, files: &[(&str, &[u8])]) -> Vec<u8>;
    fn propagation() -> Dataset;
    fn propagation_csv() -> Vec<u8>;
    fn runs(kinds: &[&'static str]) -> Dataset;
    fn runs_csv(kinds: &[&'static str]) -> Vec<u8>;
    fn sensitivity(; sensitivities: &[Sensitivity]) -> Dataset;
    fn sensitivity_csv(; sensitivities: &[Sensitivity]) -> Vec<u8>;
    fn sensitivity_json(; sensitivities: &[Sensitivity]) -> Value;
    fn sensitivity_table(; sensitivities: &[Sensitivity]) -> String;
    fn summary() -> Dataset;
    fn summary_csv() -> Vec<u8>;
    fn synthesis_paths() -> Dataset;
    fn synthesis_paths_csv() -> Vec<u8>;
    fn table() -> String;
    fn timeline() -> Dataset;
    fn timeline_csv() -> Vec<u8>;
    fn timing(memory_bytes_max: Option<u64>) -> Dataset;
    fn timing_csv(memory_bytes_max: Option<u64>) -> Vec<u8>;
    fn with_manifest(traces: &[TraceRecord], precision: Option<&Precision>, files: Vec<OutputFile>) -> Vec<OutputFile>;
});

wrappers!(CeilingStudy<'_> {
    fn ceiling_table() -> String;
    fn ceilings() -> Dataset;
    fn ceilings_csv() -> Vec<u8>;
    fn ceilings_json() -> String;
    fn crossings() -> Dataset;
    fn crossings_csv() -> Vec<u8>;
    fn crossovers() -> Dataset;
    fn crossovers_csv() -> Vec<u8>;
    fn evaluations() -> Dataset;
    fn evaluations_csv() -> Vec<u8>;
});

wrappers!(SweepStudy<'_> { fn run_answers() -> String; });

#[cfg(feature = "drawing")]
wrappers!(Study<'_> {
    fn pictures() -> Result<Vec<OutputFile>, ChartError>;
    fn sensitivity_pictures(; sensitivities: &[Sensitivity]) -> Result<Vec<OutputFile>, ChartError>;
    fn time_parts_pictures() -> Result<Vec<OutputFile>, ChartError>;
});

#[cfg(feature = "drawing")]
wrappers!(CeilingStudy<'_> { fn ceiling_pictures() -> Result<Vec<OutputFile>, ChartError>; });

#[cfg(feature = "drawing")]
wrappers!(SweepStudy<'_> { fn sweep_pictures() -> Result<(Vec<OutputFile>, Option<String>), ChartError>; });

pub fn summary_json(study: &Study<'_>, judged: &[Judged<'_>]) -> String {
    study.with_current(|study| Judged::with_current(judged, |judged| current::summary_json(study, judged)))
}

pub fn verdicts(judged: &[Judged<'_>], topologies: &[&str]) -> Dataset {
    Judged::with_current(judged, |judged| current::verdicts(judged, topologies))
}

pub fn verdicts_csv(judged: &[Judged<'_>], topologies: &[&str]) -> Vec<u8> {
    Judged::with_current(judged, |judged| current::verdicts_csv(judged, topologies))
}

pub fn claims_markdown(scenarios: &[TestedScenario<'_>]) -> Option<String> {
    TestedScenario::with_current(scenarios, current::claims_markdown)
}

pub fn comparison_annotations(
    comparison: &Comparison,
    locate: impl Fn(&str, &str) -> Option<(String, usize)>,
) -> Vec<Annotation> {
    current::comparison_annotations(&comparison.to_current(), locate)
}

pub fn comparison_json(comparison: &Comparison) -> String {
    current::comparison_json(&comparison.to_current())
}

pub fn comparison_junit(comparison: &Comparison) -> String {
    current::comparison_junit(&comparison.to_current())
}

pub fn comparison_lacking(comparison: &Comparison) -> String {
    current::comparison_lacking(&comparison.to_current())
}

pub fn comparison_markdown(comparison: &Comparison, bytes_max: usize) -> String {
    current::comparison_markdown(&comparison.to_current(), bytes_max)
}

pub fn comparison_table(comparison: &Comparison) -> String {
    current::comparison_table(&comparison.to_current())
}
