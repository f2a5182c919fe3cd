//! Presents the results of a study or a plan as answers, tables, result directories, charts and an HTML page.

pub mod outputs;
pub mod page;
pub mod report;

/// For the other crates of the workspace. These items are not public API and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::report::ceilings::verbose_ceiling_table;
    pub use crate::report::comparison::ceiling_change::CeilingChange;
    pub use crate::report::comparison::report::ComparisonReport;
    pub use crate::report::comparison::saved_ceilings::{SavedCeilings, saved_ceilings};
    pub use crate::report::expectation_report::ExpectationReport;
    pub use crate::report::manifest::{file_hashes, with_version};
    #[cfg(feature = "files")]
    pub use crate::report::overview::overview;
    pub use crate::report::recorded::is_hash_of;
    pub use crate::report::remedies::{against_deadlock, deadlock_of_run};
    pub use crate::report::result_folder::{FolderScan, scan_result_folders};
}
