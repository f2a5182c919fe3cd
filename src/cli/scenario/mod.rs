//! The commands that write, check and describe scenario files, and run nothing.

pub(super) mod check;
pub(super) mod examples;
pub(super) mod init;
pub(super) mod list;
pub(super) mod schema;
pub(super) mod show;
pub(super) mod spellings;
