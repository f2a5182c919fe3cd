//! Presents the results of a study as answers, tables, result directories, charts and an HTML page.

#[cfg(feature = "charts")]
mod charts;
mod data;
mod directory;
pub mod outputs;
pub mod page;
pub mod report;
mod studies;
mod text;

/// For the other crates of the workspace. These items are not public API and may change in any release.
#[doc(hidden)]
pub mod internal {
    /// Where the scenario of a saved result may be, relative to the working directory.
    pub const SCENARIO_FOLDERS: [&str; 4] = ["", "scenarios", "scenarios/claims", "scenarios/examples"];

    #[cfg(feature = "charts")]
    pub use crate::charts::pictures::rendered;
    pub use crate::directory::manifest::{
        FITS_LAW, differ_only_in_checks, file_hashes, with_keys_of, with_version,
    };
    pub use crate::directory::recorded::is_hash_of;
    pub use crate::directory::result_folder::{FolderScan, scan_result_folders};
    pub use crate::directory::saved_ceilings::saved_ceilings;
    pub use crate::directory::saved_scenario::{SavedScenario, ScenarioSource};
    pub use crate::page::question::{Host, answer_with, respond};
    pub use crate::text::answer::preliminary_answers;
    pub use crate::text::ceilings::{brief_ceiling_table, verbose_ceiling_table};
    pub use crate::text::comparison::failure_markdown;
    pub use crate::text::comparison::report::ComparisonReport;
    pub use crate::text::comparison::sentences::comparison_stage;
    pub use crate::text::expectation_report::ExpectationReport;
    pub use crate::text::junit::{Case, CaseOutcome, Suite, report as junit_report};
    pub use crate::text::markdown_text::escaped as escaped_markdown;
    pub use crate::text::overview::overview;
}
