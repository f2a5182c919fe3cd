//! Threads: for many jobs of which each executes runs itself, such as searches or drawn scenarios.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{io, thread};

/// What `act` makes of each number below `count`, in their order. The threads are none of rayon's: those would begin
/// another job while they wait for the runs of one.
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
            done.lock().expect("nothing panics while it is held").insert(number, made);
        }
    };
    thread::scope(|scope| {
        let mut threads = (0..job_count.min(count)).map(|_| thread::Builder::new().spawn_scoped(scope, work));
        threads.try_for_each(|thread| thread.map(drop))
    })?;
    Ok(done.into_inner().expect("nothing panics while it is held").into_values().collect())
}
