//! Handles Ctrl-C and SIGTERM. They end the command immediately, unless files are being written.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use ceiling_experiment::cache::RunStore;
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag::register_conditional_shutdown;

use super::system::next_signal;
use crate::cli::terminal::exit::{Failure, RESUMABLE};
use crate::cli::terminal::output::eprint;
use crate::cli::terminal::progress::Progress;

/// The signal handler. It locks the shared state before it exits, so holding that lock delays the exit.
#[derive(Clone)]
pub(in crate::cli) struct Interrupt {
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    progress: Option<Arc<Progress>>,
    /// The result directory of the running scenario, if it has one.
    directory: Option<PathBuf>,
    /// The run caches of all scenarios.
    stores: Vec<Arc<RunStore>>,
    /// Directories whose results are complete.
    written: Vec<PathBuf>,
    /// Whether any other file has been written.
    has_changed_files: bool,
}

/// The handler of the process, once it listens.
static LISTENER: OnceLock<Interrupt> = OnceLock::new();

/// Whether a signal ends the process without a message. This is the case until `listen` is called.
static EXITS_SILENTLY: OnceLock<Arc<AtomicBool>> = OnceLock::new();

/// Makes signals end the process when it runs as PID 1 in a container. The kernel ignores unhandled signals for PID 1.
pub(in crate::cli) fn handle_signals_as_pid_1() {
    if std::process::id() != 1 {
        return;
    }
    let exits_silently = EXITS_SILENTLY.get_or_init(|| Arc::new(AtomicBool::new(true)));
    for signal in [SIGINT, SIGTERM] {
        // If registration fails, the container runtime kills the process a few seconds after the signal.
        let _ = register_conditional_shutdown(signal, 128 + signal, Arc::clone(exits_silently));
    }
}

/// Undoes [`handle_signals_as_pid_1`], for a command that handles the signals itself.
pub(in crate::cli) fn stop_exiting_silently() {
    if let Some(exits_silently) = EXITS_SILENTLY.get() {
        exits_silently.store(false, Ordering::Relaxed);
    }
}

impl Interrupt {
    /// Starts handling signals, unless that has been done.
    pub(in crate::cli) fn listen() -> Result<Self, Failure> {
        if let Some(interrupt) = LISTENER.get() {
            return Ok(interrupt.clone());
        }
        let state = Arc::new(Mutex::new(State::default()));
        let wait_for_signal = next_signal()
            .map_err(|error| Failure::input_output(format!("cannot listen for signals: {error}")))?;
        stop_exiting_silently();
        let shared = Arc::clone(&state);
        std::thread::spawn(move || {
            if let Some(signal) = wait_for_signal() {
                // `while_writing` holds the lock until all files are written.
                let state = shared.lock().unwrap_or_else(PoisonError::into_inner);
                state.report();
                std::process::exit(if state.is_resumable() { RESUMABLE } else { 128 + signal });
            }
        });
        Ok(LISTENER.get_or_init(|| Interrupt { state }).clone())
    }

    /// Records the running scenario's progress, and its result directory if it has one.
    pub(in crate::cli) fn set_work<'a>(
        &self,
        progress: &Arc<Progress>,
        directory: impl Into<Option<&'a Path>>,
    ) {
        let mut state = self.lock();
        state.progress = Some(Arc::clone(progress));
        state.directory = directory.into().map(Path::to_owned);
    }

    /// Adds a run cache.
    pub(in crate::cli) fn add_store(&self, store: Option<&Arc<RunStore>>) {
        self.lock().stores.extend(store.cloned());
    }

    /// Delays an interrupt until `work` is done, such as a probe that creates a temporary file.
    pub(in crate::cli) fn while_deferred<T>(&self, work: impl FnOnce() -> T) -> T {
        let _state = self.lock();
        work()
    }

    /// Delays an interrupt until files that are not the results of a scenario are written.
    pub(in crate::cli) fn while_replacing<E>(&self, write: impl FnOnce() -> Result<(), E>) -> Result<(), E> {
        let mut state = self.lock();
        write()?;
        state.has_changed_files = true;
        Ok(())
    }

    /// Delays an interrupt until the results of the running scenario are written.
    pub(in crate::cli) fn while_writing<T, E>(&self, write: impl FnOnce() -> Result<T, E>) -> Result<T, E> {
        let mut state = self.lock();
        let outcome = write()?;
        let directory = state.directory.clone();
        state.written.extend(directory);
        Ok(outcome)
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    /// Whether any finished runs are cached, so that the same command resumes.
    fn is_resumable(&self) -> bool {
        self.stores.iter().any(|store| !store.is_empty())
    }

    /// Reports which results are complete and which runs are cached.
    fn report(&self) {
        let Some(progress) = &self.progress else {
            return eprint(match self.has_changed_files {
                true => "interrupted",
                false => "interrupted before any run started; no files were changed",
            });
        };
        progress.finish();
        let (done, total) = progress.counts();
        let done = if done < total && !progress.is_searching() {
            format!("{done} of {total} runs")
        } else {
            format!("{done} runs")
        };
        for directory in &self.written {
            eprint(format_args!("the results in {} are complete", directory.display()));
        }
        let is_complete = self.directory.is_some() && self.written.last() == self.directory.as_ref();
        match &self.directory {
            _ if is_complete => (),
            Some(directory) => {
                let state = if directory.exists() { "is unchanged" } else { "was not created" };
                let directory = directory.display();
                eprint(format_args!("interrupted after {done}; {directory} {state}"));
            }
            None => eprint(format_args!("interrupted after {done}")),
        }
        for store in &self.stores {
            store.clear_away();
        }
        if self.is_resumable() && !is_complete {
            eprint("  = help: finished runs are cached; repeat the command to resume");
        }
    }
}
