//! Runs jobs in parallel that each execute their own runs, such as searches or sampled scenarios.

use std::collections::BTreeMap;
use std::panic::resume_unwind;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{io, thread};

/// The stack size of a thread. It equals that of a typical main thread, because a job may load scenarios.
const STACK_BYTES: usize = 8 << 20;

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
        let spawn = |_| thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, work);
        let mut spawned = (0..job_count.min(count)).map(spawn);
        // The threads that start do the work of any that cannot.
        let threads: Vec<_> = spawned.next().transpose()?.into_iter().chain(spawned.flatten()).collect();
        // An observer cancels by unwinding, and its caller may need the payload.
        threads.into_iter().for_each(|one| one.join().unwrap_or_else(|cause| resume_unwind(cause)));
        io::Result::Ok(())
    })?;
    Ok(done.into_inner().expect("no thread panics while holding the lock").into_values().collect())
}
