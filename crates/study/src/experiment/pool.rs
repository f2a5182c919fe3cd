//! The thread pool that executes runs. Searches that run at the same time share one pool.

use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use rayon::{ThreadPool, ThreadPoolBuildError, ThreadPoolBuilder};

use super::threads::each_on_threads;
use super::{Execution, ExperimentError};

/// A pool, and the number of searches that are using it.
struct SharedPool {
    pool: ThreadPool,
    search_count: AtomicUsize,
}

thread_local! {
    /// The pool that executes the runs of this thread, if it shares one.
    static SHARED: RefCell<Option<Arc<SharedPool>>> = const { RefCell::new(None) };
}

/// WebAssembly has no threads.
const HAS_THREADS: bool = cfg!(not(target_family = "wasm"));

/// Runs `work` in the pool that this thread shares, or else in a new pool of `job_count` threads.
///
/// # Errors
/// Returns an error if the threads cannot be started.
pub(super) fn in_pool<Done: Send>(
    job_count: usize,
    work: impl FnOnce() -> Done + Send,
) -> Result<Done, ThreadPoolBuildError> {
    Ok(if HAS_THREADS { shared_or_new(job_count)?.pool.install(work) } else { work() })
}

/// Calls `search` for each index below `count`, and returns the results in order. Several searches run at once, so that
/// one that waits for a single run leaves no thread idle. Together they execute at most `job_count` runs at a time.
///
/// # Errors
/// Returns the error of the first search that fails. No search starts after a failure.
pub fn search_each<T: Send>(
    execution: &Execution<'_>,
    count: usize,
    search: impl Fn(usize) -> Result<T, ExperimentError> + Sync,
) -> Result<Vec<T>, ExperimentError> {
    let has_failed = AtomicBool::new(false);
    let results = each_in_one_pool(execution.job_count, count, |index| {
        if has_failed.load(Ordering::Relaxed) {
            return None;
        }
        let shared = SHARED.with_borrow(Clone::clone);
        shared.iter().for_each(|shared| _ = shared.search_count.fetch_add(1, Ordering::Relaxed));
        let found = search(index);
        shared.iter().for_each(|shared| _ = shared.search_count.fetch_sub(1, Ordering::Relaxed));
        has_failed.fetch_or(found.is_err(), Ordering::Relaxed);
        Some(found)
    })?;
    results.into_iter().flatten().collect()
}

/// Whether other searches can use the threads that this one leaves idle.
pub(super) fn has_other_searches() -> bool {
    SHARED.with_borrow(|shared| {
        shared.as_ref().is_some_and(|shared| shared.search_count.load(Ordering::Relaxed) > 1)
    })
}

/// Calls `act` for each index below `count` on up to `job_count` threads, whose runs share one pool.
pub(super) fn each_in_one_pool<T: Send>(
    job_count: usize,
    count: usize,
    act: impl Fn(usize) -> T + Sync,
) -> Result<Vec<T>, ThreadPoolBuildError> {
    if !HAS_THREADS || job_count <= 1 {
        return Ok((0..count).map(act).collect());
    }
    let shared = shared_or_new(job_count)?;
    let done = each_on_threads(job_count, count, |index| {
        SHARED.set(Some(Arc::clone(&shared)));
        act(index)
    });
    // Without further threads, this one does all the work.
    Ok(done.unwrap_or_else(|_| (0..count).map(act).collect()))
}

fn shared_or_new(job_count: usize) -> Result<Arc<SharedPool>, ThreadPoolBuildError> {
    if let Some(shared) = SHARED.with_borrow(Clone::clone) {
        return Ok(shared);
    }
    let pool = ThreadPoolBuilder::new().num_threads(job_count).build()?;
    Ok(Arc::new(SharedPool { pool, search_count: AtomicUsize::new(0) }))
}
