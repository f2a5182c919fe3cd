//! The thread pool that executes runs.

use rayon::ThreadPoolBuildError;

/// Runs `work` in a pool of `job_count` threads.
///
/// # Errors
/// Returns an error if the threads cannot be started.
#[cfg(not(target_family = "wasm"))]
pub(super) fn in_pool<Done: Send>(
    job_count: usize,
    work: impl FnOnce() -> Done + Send,
) -> Result<Done, ThreadPoolBuildError> {
    Ok(rayon::ThreadPoolBuilder::new().num_threads(job_count).build()?.install(work))
}

/// Runs `work` on the current thread, because WebAssembly has no others.
#[cfg(target_family = "wasm")]
pub(super) fn in_pool<Done>(
    _job_count: usize,
    work: impl FnOnce() -> Done,
) -> Result<Done, ThreadPoolBuildError> {
    Ok(work())
}
