//! The results of a study for people and programs: tables, result folders, figures and the HTML page.

pub mod page;
#[doc(hidden)]
pub mod released;
pub mod report;
pub mod session;

/// For the other crates of the workspace. These items are not public API and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::report::manifest::file_hashes;
    #[cfg(feature = "files")]
    pub use crate::report::overview::overview;
    #[cfg(feature = "charts")]
    pub use crate::report::pictures::rendered;
    pub use crate::report::recorded::is_hash_of;
    pub use crate::report::result_folder::{FolderScan, scan_result_folders};
    pub use crate::report::table::aligned;
}
