//! Pool: the threads on which runs are executed.

use rayon::ThreadPoolBuildError;

/// Does `work` on so many threads.
///
/// # Errors
/// If they cannot be started.
#[cfg(not(target_family = "wasm"))]
pub(super) fn in_pool<Done: Send>(
    job_count: usize,
    work: impl FnOnce() -> Done + Send,
) -> Result<Done, ThreadPoolBuildError> {
    Ok(rayon::ThreadPoolBuilder::new().num_threads(job_count).build()?.install(work))
}

/// Does `work` on the only thread that there is.
#[cfg(target_family = "wasm")]
pub(super) fn in_pool<Done>(
    _job_count: usize,
    work: impl FnOnce() -> Done,
) -> Result<Done, ThreadPoolBuildError> {
    Ok(work())
}
