//! Finds the notes of an answer. Each module has one subject, and gives every command the same notes for what it has observed.

pub(super) mod arithmetic;
pub(super) mod assignment;
pub(super) mod assumptions;
pub(super) mod caveats;
pub(super) mod cost;
pub(super) mod cpu;
pub(super) mod deadlock;
pub(super) mod groups;
pub(super) mod hosting;
pub(super) mod kinds;
pub(super) mod one_job;
pub(super) mod outlook;
mod recovery;
pub(super) mod replay;
pub(super) mod requirements;
pub(super) mod reuse;
pub(super) mod shed;
pub(super) mod threshold;

use super::{Note, Observed, VerdictLine};

/// The notes that follow the `line` of one topology. They do not repeat what that states.
pub(super) fn own(observed: &Observed<'_>, line: &VerdictLine) -> Vec<Note> {
    let caveats = caveats::notes(observed);
    let shed = shed::notes(observed, line, &caveats);
    let deadlocks = deadlock::notes(observed, line);
    let possible_deadlock = deadlock::unseen(observed, &deadlocks);
    [
        arithmetic::notes(observed),
        reuse::of_saving(observed),
        caveats,
        deadlocks,
        shed,
        recovery::notes(observed),
        possible_deadlock,
        requirements::notes(observed, line),
        // A next limit is stated as one rate.
        if observed.scenario().has_streams() { Vec::new() } else { outlook::notes(observed) },
        one_job::notes(observed, line),
        hosting::notes(observed),
        replay::notes(observed),
        reuse::notes(observed),
        cost::notes(observed),
        assumptions::notes(observed),
        assignment::notes(observed),
        kinds::notes(observed),
        groups::notes(observed),
    ]
    .concat()
}

/// The notes that stand once for `all` topologies.
pub(super) fn shared(all: &[Observed<'_>]) -> Vec<Note> {
    [
        assumptions::shared(all),
        outlook::shared(all),
        cpu::shared(all),
        reuse::shared(all),
        requirements::shared(all),
        cost::shared(all),
    ]
    .concat()
}
