//! The `ceiling` command line. The library crates do the computation.
//!
//! Each command has a directory, or a file in the directory of its group. `terminal`, `machine`, `options`, `files`,
//! `requirements` and `http` have what the commands share.
//!
//! Data goes to stdout, messages to stderr. A broken pipe is success.

mod arguments;
mod batch;
mod compare;
mod describe;
mod explain;
mod files;
mod find;
mod help;
mod http;
mod machine;
mod options;
mod page;
mod reproduce;
mod requirements;
mod run;
mod scenario;
mod self_check;
mod terminal;
#[cfg(feature = "traces")]
mod traces;
#[cfg(not(feature = "traces"))]
mod without_traces;

use std::ffi::OsString;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::process::ExitCode;

use arguments::{Arguments, CliCommand};
use clap::FromArgMatches;
pub use machine::clock::{memory_bytes_max, wall_ns};
pub use run::cluster::{Cluster, ClusterWork};
#[cfg(feature = "traces")]
pub use traces::import::destination::import_destination;

/// Executes the command line and returns its exit code.
pub fn main() -> ExitCode {
    ExitCode::from(execute(std::env::args_os(), None))
}

/// Executes the command line `args`, which starts with the program's name, and returns its exit code. `run --dask`
/// sends its runs to `cluster`.
pub fn execute(args: impl IntoIterator<Item = OsString>, cluster: Option<&dyn Cluster>) -> u8 {
    machine::interrupt::handle_signals_as_pid_1();
    let args: Vec<OsString> = args.into_iter().collect();
    machine::system::with_full_stack(|| parse_and_dispatch(&args, cluster))
}

fn parse_and_dispatch(args: &[OsString], cluster: Option<&dyn Cluster>) -> u8 {
    let matches = help::matches(args);
    let arguments = Arguments::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());
    if let Err(failure) = options::thousands::check_agents(&matches) {
        return failure.report();
    }
    match catch_unwind(AssertUnwindSafe(|| dispatch(arguments.command, cluster))) {
        Ok(Ok(())) => 0,
        Ok(Err(failure)) => failure.report(),
        Err(_) => terminal::exit::report_panic(),
    }
}

fn dispatch(command: CliCommand, cluster: Option<&dyn Cluster>) -> terminal::exit::Outcome {
    match command {
        CliCommand::Run(options) => run::run(&options, cluster),
        CliCommand::Explain(options) => explain::explain(&options),
        CliCommand::Trace(options) => explain::trace::trace_task(&options),
        CliCommand::Report(options) => page::report::report(&options),
        CliCommand::Reproduce(options) => reproduce::reproduce(&options),
        CliCommand::Watch(options) => page::watch::watch(&options),
        CliCommand::Check(options) => scenario::check::check(&options),
        CliCommand::List { words } => scenario::list::list(&words),
        CliCommand::Show(options) => scenario::show::show(&options),
        CliCommand::Init { file, example, force } => {
            scenario::init::init(file.as_deref(), example.as_deref(), force)
        }
        #[cfg(feature = "traces")]
        CliCommand::Import(options) => traces::import::import(&options),
        #[cfg(feature = "traces")]
        CliCommand::Record(options) => traces::record::record(&options),
        #[cfg(feature = "traces")]
        CliCommand::Probe(options) => traces::probe::probe(&options),
        #[cfg(not(feature = "traces"))]
        CliCommand::TraceTool(tool) => Err(tool.failure()),
        CliCommand::Verify(options) => self_check::verify::verify(&options),
        CliCommand::Fuzz(options) => self_check::fuzz::fuzz(&options),
        CliCommand::Find(options) => find::find(&options),
        #[cfg(feature = "traces")]
        CliCommand::Plan(options) => traces::plan::plan(&options),
        CliCommand::Coverage(options) => self_check::coverage::coverage(&options),
        CliCommand::Compare(options) => compare::compare(&options),
        CliCommand::Cell(options) => batch::cell::cell(&options),
        CliCommand::Merge(options) => batch::merge::merge(&options),
        CliCommand::Completions { shell } => describe::completions(shell),
        CliCommand::Man => describe::man(),
        CliCommand::Schema => scenario::schema::schema(),
        CliCommand::ExitCodes => describe::exit_codes(),
    }
}
