//! The options of `ceiling record`.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::Args;

pub(in crate::cli) const EXAMPLE: &str = "Example:\n  ceiling record --out traces.jsonl.gz -- python app.py\n\
    Runs app.py, and writes its spans without prompts and answers. Request bodies above\n\
    64 MiB are rejected. See docs/how-to/record-traces.md for each agent framework.\n\n\
    Next:\n  ceiling plan traces.jsonl.gz --scale 10\n\
    Says whether the application holds at ten times the recorded load.";

/// Options of `record`.
#[derive(Args, Debug)]
pub(in crate::cli) struct RecordOptions {
    /// Write the spans to FILE as OTLP JSON lines, with gzip if the name ends in .gz.
    #[arg(long, value_name = "FILE", default_value = "traces.jsonl.gz")]
    pub(super) out: PathBuf,
    /// Overwrite FILE if it is a recording, once the first span arrives.
    #[arg(long)]
    pub(super) force: bool,
    /// Port to listen on at 127.0.0.1. 0 picks a free port. [default: a free port, or 4318 without a command]
    #[arg(long, value_name = "PORT")]
    pub(super) port: Option<u16>,
    /// Write a signature in place of each input, so that `ceiling plan` can measure repetition.
    #[arg(long)]
    pub(super) signatures: bool,
    /// Write the spans with prompts, answers, user IDs and all other text. Only credentials are hashed.
    #[arg(long, conflicts_with = "signatures")]
    pub(super) keep_text: bool,
    /// Do not forward the spans to the application's own backend, which then gets no traces.
    #[arg(long)]
    pub(super) no_forward: bool,
    /// Print only warnings and errors.
    #[arg(long, short)]
    pub(super) quiet: bool,
    /// The application and its arguments. [default: listen until Ctrl-C]
    #[arg(trailing_var_arg = true, value_name = "COMMAND")]
    pub(super) command: Vec<OsString>,
}
