//! Command line: arguments, progress, exit codes; one file per verb. Computations are in the library.
//!
//! Data goes to stdout, messages to stderr. A broken pipe is success.

mod arguments;
mod cell;
mod cells;
mod check;
mod clock;
mod cluster;
mod compare;
mod coverage;
mod describe;
mod dry_run;
mod examples;
mod exit;
mod expectations;
mod explain;
mod failures;
mod find;
mod footprint;
mod fuzz;
mod github;
mod import;
mod init;
mod input;
mod interrupt;
mod list;
mod memory;
mod merge;
mod missing_glyphs;
mod notes;
mod output;
mod overwrite;
mod progress;
mod replaced;
mod report;
mod reproduce;
mod results;
mod run;
mod run_cache;
mod schema;
mod show;
mod suggested;
mod thousands;
mod time_left;
mod trace;
mod verify;
mod watch;

use std::ffi::OsString;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::process::ExitCode;

use arguments::{Arguments, Verb};
use clap::{CommandFactory, FromArgMatches};
pub use clock::{memory_bytes_max, wall_ns};
pub use cluster::{Cluster, ClusterWork};

/// Executes the command line and returns its exit code.
pub fn main() -> ExitCode {
    ExitCode::from(execute(std::env::args_os(), None))
}

/// Executes a command line, the first of whose words is the program's name, and returns its exit code. `cluster` is
/// where `run --dask` has runs computed.
pub fn execute(words: impl IntoIterator<Item = OsString>, cluster: Option<&dyn Cluster>) -> u8 {
    interrupt::end_as_first_process();
    let matches = Arguments::command().get_matches_from(words);
    let arguments = Arguments::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());
    if let Err(failure) = thousands::check_agents(&matches) {
        return failure.report();
    }
    match catch_unwind(AssertUnwindSafe(|| outcome(arguments.verb, cluster))) {
        Ok(Ok(())) => 0,
        Ok(Err(failure)) => failure.report(),
        Err(_) => exit::report_panic(),
    }
}

fn outcome(verb: Verb, cluster: Option<&dyn Cluster>) -> exit::Outcome {
    match verb {
        Verb::Run(options) => run::run(&options, cluster),
        Verb::Explain(options) => explain::explain(&options),
        Verb::Trace(options) => trace::trace_task(&options),
        Verb::Report(options) => report::report(&options),
        Verb::Reproduce(options) => reproduce::reproduce(&options),
        Verb::Watch(options) => watch::watch(&options),
        Verb::Check(options) => check::check(&options),
        Verb::List { what } => list::list(what),
        Verb::Show(options) => show::show(&options),
        Verb::Init { file, example, force } => init::init(file.as_deref(), example.as_deref(), force),
        Verb::Import(options) => import::import(&options),
        Verb::Verify(options) => verify::verify(&options),
        Verb::Fuzz(options) => fuzz::fuzz(&options),
        Verb::Find(options) => find::find(&options),
        Verb::Coverage(options) => coverage::coverage(&options),
        Verb::Compare(options) => compare::compare(&options),
        Verb::Cell(options) => cell::cell(&options),
        Verb::Merge(options) => merge::merge(&options),
        Verb::Completions { shell } => describe::completions(shell),
        Verb::Man => describe::man(),
        Verb::Schema => schema::schema(),
        Verb::ExitCodes => describe::exit_codes(),
    }
}
