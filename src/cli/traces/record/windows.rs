//! `ceiling record` on Windows, which lacks the signals and process groups that control the application.

mod options;

pub(in crate::cli) use self::options::{EXAMPLE, RecordOptions};
use crate::cli::terminal::exit::{Failure, Outcome};

pub(in crate::cli) fn record(_options: &RecordOptions) -> Outcome {
    Err(Failure::usage("on Windows, `ceiling record` needs WSL").help(
        "install ceiling in WSL, and run the command there; `ceiling plan` reads its file on any system",
    ))
}
