//! Maps library errors to exit codes and hints.

use ceiling_answer::session::RequestError;
use ceiling_core::quantities::did_you_mean;
use ceiling_experiment::run::{ExperimentError, PlanError, StudyError, SweepError};
use ceiling_scenario::LoadedSweep;
use ceiling_sim::RunError;

use super::exit::Failure;

impl From<StudyError> for Failure {
    fn from(error: StudyError) -> Failure {
        match error {
            StudyError::Mistakes(errors) => Failure::invalid("").with_errors(&errors),
            StudyError::Plan(error) => unknown_topology(&error),
            StudyError::Search(error) => failed(&error, ""),
            error => Failure::input_output(error),
        }
    }
}

impl From<RequestError> for Failure {
    fn from(error: RequestError) -> Failure {
        match error {
            RequestError::Usage { message, help } => Failure::usage(message).help(help),
            RequestError::Study(error) => error.into(),
        }
    }
}

impl From<PlanError> for Failure {
    fn from(error: PlanError) -> Failure {
        unknown_topology(&error)
    }
}

/// Converts the error of a run of `loaded`, and names the combination that has failed.
pub(in crate::cli) fn failed_in(loaded: &LoadedSweep, error: StudyError) -> Failure {
    let StudyError::Run(SweepError { combination, error }) = error else { return error.into() };
    let label = combination.map(|combination| loaded.words(combination)).unwrap_or_default();
    failed(&error, &if label.is_empty() { label } else { format!("{label}: ") })
}

pub(in crate::cli) fn unknown_topology(error: &PlanError) -> Failure {
    let PlanError::UnknownTopology { name, known } = error;
    let known: Vec<&str> = known.iter().map(String::as_str).collect();
    Failure::usage(error).help(did_you_mean(name, &known))
}

/// Gives a run's error the exit code for invalid input or for a bug.
pub(in crate::cli) fn failed_run(error: &RunError, message: String) -> Failure {
    match error {
        RunError::Workload(_) => Failure::invalid(message),
        RunError::Books(_) => Failure::internal(message),
    }
}

/// Converts an experiment's error. `prefix` says where it happened, and precedes the message.
pub(in crate::cli) fn failed(error: &ExperimentError, prefix: &str) -> Failure {
    let message = format!("{prefix}{error}");
    match error {
        ExperimentError::Run { error, .. } => failed_run(error, message),
        ExperimentError::Threads(_) => Failure::input_output(message).help("use fewer threads with `--jobs`"),
    }
}
