//! Interrupt: Ctrl-C and SIGTERM end the command at once, but never while result files are being written.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use ceiling_report::report::RunStore;
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag::register_conditional_shutdown;
use signal_hook::iterator::Signals;

use super::exit::{Failure, RESUMABLE};
use super::output::tell;
use super::progress::Progress;

/// The handler of signals. It holds the state that it reports from in a lock; whoever holds the lock delays the end of
/// the process.
#[derive(Clone)]
pub(super) struct Interrupt {
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    progress: Option<Arc<Progress>>,
    /// The result folder of the scenario that is running, if it writes any.
    folder: Option<PathBuf>,
    /// The run caches of all scenarios.
    stores: Vec<Arc<RunStore>>,
    /// Folders whose results are complete.
    written: Vec<PathBuf>,
}

/// Whether a signal ends the process without a report, as it does until `listen` is called.
static ENDS_AT_ONCE: OnceLock<Arc<AtomicBool>> = OnceLock::new();

/// Makes signals end this process if it is the first one of a container (PID 1), for which the system ignores signals
/// without a handler.
pub(super) fn end_as_first_process() {
    if std::process::id() != 1 {
        return;
    }
    let ends_at_once = ENDS_AT_ONCE.get_or_init(|| Arc::new(AtomicBool::new(true)));
    for signal in [SIGINT, SIGTERM] {
        // Without it the container is killed some seconds later.
        let _ = register_conditional_shutdown(signal, 128 + signal, Arc::clone(ends_at_once));
    }
}

impl Interrupt {
    /// Starts handling signals.
    pub(super) fn listen() -> Result<Self, Failure> {
        let state = Arc::new(Mutex::new(State::default()));
        let mut signals = Signals::new([SIGINT, SIGTERM])
            .map_err(|error| Failure::input_output(format!("cannot listen for signals: {error}")))?;
        if let Some(ends_at_once) = ENDS_AT_ONCE.get() {
            ends_at_once.store(false, Ordering::Relaxed);
        }
        let shared = Arc::clone(&state);
        std::thread::spawn(move || {
            if let Some(signal) = signals.forever().next() {
                // `while_writing` holds the lock until all files are written.
                let state = shared.lock().unwrap_or_else(PoisonError::into_inner);
                state.tell();
                std::process::exit(if state.is_resumable() { RESUMABLE } else { 128 + signal });
            }
        });
        Ok(Interrupt { state })
    }

    /// Sets the scenario that is running: its progress, and its result folder if it writes one.
    pub(super) fn set_work<'a>(&self, progress: &Arc<Progress>, folder: impl Into<Option<&'a Path>>) {
        let mut state = self.lock();
        state.progress = Some(Arc::clone(progress));
        state.folder = folder.into().map(Path::to_owned);
    }

    /// Adds a run cache.
    pub(super) fn add_store(&self, store: Option<&Arc<RunStore>>) {
        self.lock().stores.extend(store.cloned());
    }

    /// Delays an interrupt until `work` is done, such as a probe that creates a temporary file.
    pub(super) fn while_held<T>(&self, work: impl FnOnce() -> T) -> T {
        let _state = self.lock();
        work()
    }

    /// Delays an interrupt until all files are written.
    pub(super) fn while_writing<T, E>(&self, write: impl FnOnce() -> Result<T, E>) -> Result<T, E> {
        let mut state = self.lock();
        let outcome = write()?;
        let folder = state.folder.clone();
        state.written.extend(folder);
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
    fn tell(&self) {
        let Some(progress) = &self.progress else {
            return tell("interrupted: nothing was begun, nothing is changed");
        };
        progress.finish();
        let (done, total) = progress.counts();
        let done = if done < total && !progress.is_searching() {
            format!("{done} of {total} runs")
        } else {
            format!("{done} runs")
        };
        for folder in &self.written {
            tell(format_args!("kept: {} is complete", folder.display()));
        }
        match &self.folder {
            Some(folder) if self.written.last() == Some(folder) => (),
            Some(folder) => {
                let state = if folder.exists() { "is as it was before" } else { "was not made" };
                let folder = folder.display();
                tell(format_args!("interrupted: {done} were done; {folder} {state}"));
            }
            None => tell(format_args!("interrupted: {done} were done")),
        }
        for store in &self.stores {
            store.clear_away();
        }
        if self.is_resumable() {
            tell("  = help: finished runs are kept: the same command again goes on from here");
        }
    }
}
