//! Runs jobs in parallel that each execute their own runs, such as searches or sampled scenarios.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{io, thread};

/// Calls `act` for each index below `count` on up to `job_count` threads, and returns the results in order.
///
/// This uses plain threads, because a rayon thread would start another job while waiting for the runs of the current
/// one.
pub fn each_on_threads<T: Send>(
    job_count: usize,
    count: usize,
    act: impl Fn(usize) -> T + Sync,
) -> io::Result<Vec<T>> {
    let next = AtomicUsize::new(0);
    let done: Mutex<BTreeMap<usize, T>> = Mutex::new(BTreeMap::new());
    let work = || {
        let numbers = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
        for number in numbers.take_while(|number| *number < count) {
            let made = act(number);
            done.lock().expect("no thread panics while holding the lock").insert(number, made);
        }
    };
    thread::scope(|scope| {
        let mut threads = (0..job_count.min(count)).map(|_| thread::Builder::new().spawn_scoped(scope, work));
        threads.try_for_each(|thread| thread.map(drop))
    })?;
    Ok(done.into_inner().expect("no thread panics while holding the lock").into_values().collect())
}
