//! The `ceiling` command line, with one file per command. The library crates do the computation.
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
mod help;
mod http;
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
mod plan;
mod probe;
mod progress;
mod record;
mod recordings;
mod replacement_warning;
mod report;
mod reproduce;
mod require;
mod results;
mod run;
mod run_cache;
mod schema;
mod shell_quote;
mod show;
mod spellings;
mod thousands;
mod time_left;
mod trace;
mod values;
mod verify;
mod watch;

use std::ffi::OsString;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::process::ExitCode;

use arguments::{Arguments, CliCommand};
use clap::FromArgMatches;
pub use clock::{memory_bytes_max, wall_ns};
pub use cluster::{Cluster, ClusterWork};

/// Executes the command line and returns its exit code.
pub fn main() -> ExitCode {
    ExitCode::from(execute(std::env::args_os(), None))
}

/// Executes the command line `args`, which starts with the program's name, and returns its exit code. `run --dask`
/// sends its runs to `cluster`.
pub fn execute(args: impl IntoIterator<Item = OsString>, cluster: Option<&dyn Cluster>) -> u8 {
    interrupt::handle_signals_as_pid_1();
    let matches = help::matches(args.into_iter().collect());
    let arguments = Arguments::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());
    if let Err(failure) = thousands::check_agents(&matches) {
        return failure.report();
    }
    match catch_unwind(AssertUnwindSafe(|| dispatch(arguments.command, cluster))) {
        Ok(Ok(())) => 0,
        Ok(Err(failure)) => failure.report(),
        Err(_) => exit::report_panic(),
    }
}

fn dispatch(command: CliCommand, cluster: Option<&dyn Cluster>) -> exit::Outcome {
    match command {
        CliCommand::Run(options) => run::run(&options, cluster),
        CliCommand::Explain(options) => explain::explain(&options),
        CliCommand::Trace(options) => trace::trace_task(&options),
        CliCommand::Report(options) => report::report(&options),
        CliCommand::Reproduce(options) => reproduce::reproduce(&options),
        CliCommand::Watch(options) => watch::watch(&options),
        CliCommand::Check(options) => check::check(&options),
        CliCommand::List { topic } => list::list(topic),
        CliCommand::Show(options) => show::show(&options),
        CliCommand::Init { file, example, force } => init::init(file.as_deref(), example.as_deref(), force),
        CliCommand::Import(options) => import::import(&options),
        CliCommand::Record(options) => record::record(&options),
        CliCommand::Probe(options) => probe::probe(&options),
        CliCommand::Verify(options) => verify::verify(&options),
        CliCommand::Fuzz(options) => fuzz::fuzz(&options),
        CliCommand::Find(options) => find::find(&options),
        CliCommand::Plan(options) => plan::plan(&options),
        CliCommand::Coverage(options) => coverage::coverage(&options),
        CliCommand::Compare(options) => compare::compare(&options),
        CliCommand::Cell(options) => cell::cell(&options),
        CliCommand::Merge(options) => merge::merge(&options),
        CliCommand::Completions { shell } => describe::completions(shell),
        CliCommand::Man => describe::man(),
        CliCommand::Schema => schema::schema(),
        CliCommand::ExitCodes => describe::exit_codes(),
    }
}
