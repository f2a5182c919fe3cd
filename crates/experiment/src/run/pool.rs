//! The thread pool that executes runs. Searches that run at the same time share one pool.

use std::cell::{Cell, RefCell};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread::JoinHandle;

use rayon::{ThreadBuilder, ThreadPool, ThreadPoolBuildError, ThreadPoolBuilder};

use super::{Execution, ExperimentError, each_on_threads};

/// A pool, and the number of searches that are using it.
struct SharedPool {
    pool: Pool,
    search_count: AtomicUsize,
}

thread_local! {
    /// The pool that executes the runs of this thread's search, if it shares one.
    static SHARED: RefCell<Option<Arc<SharedPool>>> = const { RefCell::new(None) };
    /// Whether this thread belongs to a pool.
    static IS_IN_POOL: Cell<bool> = const { Cell::new(false) };
}

/// The number of threads that can execute runs. WebAssembly has only one.
pub fn thread_count(execution: &Execution<'_>) -> usize {
    if cfg!(target_family = "wasm") { 1 } else { execution.job_count }
}

/// Runs `work` in the pool that this thread belongs to or shares, or else in a new pool of `job_count` threads.
///
/// # Errors
/// Returns an error if the threads cannot be started.
pub fn in_pool<Done: Send>(
    job_count: usize,
    work: impl FnOnce() -> Done + Send,
) -> Result<Done, ThreadPoolBuildError> {
    if cfg!(target_family = "wasm") || IS_IN_POOL.get() {
        return Ok(work());
    }
    Ok(match SHARED.with_borrow(Clone::clone) {
        Some(shared) => shared.pool.threads.install(work),
        None => new_pool(job_count)?.threads.install(work),
    })
}

/// Calls `search` for each index below `count`, and returns the results in order. Several searches run at once, so that
/// one that waits for a single run leaves no thread idle. Together they execute at most `job_count` runs at a time.
///
/// # Errors
/// Returns the error of the failed search with the lowest index. No search with a higher index starts after it fails.
pub fn search_each<T: Send>(
    execution: &Execution<'_>,
    count: usize,
    search: impl Fn(usize) -> Result<T, ExperimentError> + Sync,
) -> Result<Vec<T>, ExperimentError> {
    let one_by_one = || (0..count).map(&search).collect();
    if thread_count(execution).min(count) <= 1 {
        return one_by_one();
    }
    let shared =
        Arc::new(SharedPool { pool: new_pool(execution.job_count)?, search_count: AtomicUsize::new(0) });
    let first_failed = AtomicUsize::new(usize::MAX);
    let results = each_on_threads(execution.job_count, count, |index| {
        (index < first_failed.load(Ordering::Relaxed)).then(|| {
            SHARED.set(Some(Arc::clone(&shared)));
            shared.search_count.fetch_add(1, Ordering::Relaxed);
            let found = search(index);
            shared.search_count.fetch_sub(1, Ordering::Relaxed);
            found.inspect_err(|_| _ = first_failed.fetch_min(index, Ordering::Relaxed))
        })
    });
    results.map_or_else(|_| one_by_one(), |results| results.into_iter().flatten().collect())
}

/// Whether other searches can use the threads that this one leaves idle.
pub fn has_other_searches() -> bool {
    SHARED.with_borrow(|shared| {
        shared.as_ref().is_some_and(|shared| shared.search_count.load(Ordering::Relaxed) > 1)
    })
}

/// A thread pool that waits for the end of its threads. Otherwise the next pool may start first, and cannot reuse their
/// address space.
struct Pool {
    threads: ThreadPool,
    /// Fields are dropped in order, so the threads have been told to end.
    _handles: Joined,
}

struct Joined(Vec<JoinHandle<()>>);

impl Drop for Joined {
    fn drop(&mut self) {
        self.0.drain(..).for_each(|handle| drop(handle.join()));
    }
}

fn new_pool(job_count: usize) -> Result<Pool, ThreadPoolBuildError> {
    let mut handles = Vec::new();
    let builder = ThreadPoolBuilder::new().num_threads(job_count).start_handler(|_| IS_IN_POOL.set(true));
    let spawn = |thread: ThreadBuilder| {
        handles.push(std::thread::Builder::new().spawn(|| thread.run())?);
        Ok(())
    };
    Ok(Pool { threads: builder.spawn_handler(spawn).build()?, _handles: Joined(handles) })
}
