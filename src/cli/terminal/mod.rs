//! What every command writes to the terminal: data, messages, progress and the exit code.

mod bar;
pub(super) mod exit;
pub(super) mod failures;
pub(super) mod github;
pub(super) mod output;
pub(super) mod progress;
pub(super) mod shell_quote;
mod tally;
pub(super) mod time_left;
