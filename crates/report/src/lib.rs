//! Presents the results of a study as answers, tables, result directories, charts and an HTML page.

pub mod outputs;
pub mod page;
pub mod report;

/// For the other crates of the workspace. These items are not public API and may change in any release.
#[doc(hidden)]
pub mod internal {
    /// Where the scenario of a saved result may be, relative to the working directory.
    pub const SCENARIO_FOLDERS: [&str; 4] = ["", "scenarios", "scenarios/claims", "scenarios/examples"];

    pub use crate::page::question::respond;
    pub use crate::report::answer::preliminary_answers;
    pub use crate::report::ceilings::{brief_ceiling_table, verbose_ceiling_table};
    pub use crate::report::comparison::report::ComparisonReport;
    pub use crate::report::comparison::saved_ceilings::saved_ceilings;
    pub use crate::report::comparison::saved_scenario::{SavedScenario, ScenarioSource};
    pub use crate::report::comparison::sentences::comparison_stage;
    pub use crate::report::expectation_report::ExpectationReport;
    pub use crate::report::junit::{Case, CaseOutcome, Suite, report as junit_report};
    pub use crate::report::manifest::{differ_only_in_checks, file_hashes, with_keys_of, with_version};
    pub use crate::report::markdown_text::escaped as escaped_markdown;
    pub use crate::report::overview::overview;
    #[cfg(feature = "charts")]
    pub use crate::report::pictures::rendered;
    pub use crate::report::recorded::is_hash_of;
    pub use crate::report::result_folder::{FolderScan, scan_result_folders};
}
