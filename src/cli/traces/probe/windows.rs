//! `ceiling probe` on Windows, which lacks the signals and process groups that control the application.

mod options;

pub(in crate::cli) use self::options::{EXAMPLE, ProbeOptions};
use crate::cli::terminal::exit::{Failure, Outcome};

pub(in crate::cli) fn probe(_options: &ProbeOptions) -> Outcome {
    Err(Failure::usage("on Windows, `ceiling probe` needs WSL").help(
        "install ceiling in WSL, and run the command there; `ceiling plan` reads its file on any system",
    ))
}
