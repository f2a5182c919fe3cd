//! The commands that write, check and describe scenario files, and run nothing.

pub(super) mod check;
pub(super) mod examples;
mod index;
pub(super) mod init;
pub(super) mod list;
pub(super) mod schema;
mod search;
pub(super) mod show;
