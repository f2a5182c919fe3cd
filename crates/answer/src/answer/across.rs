//! The notes that compare topologies: their ranking, the slower one, and what makes the comparison unfair.

mod cores;
mod latency;
mod ranking;
mod work;

use ceiling_scenario::Loaded;

pub use self::cores::UnequalCores;
pub(super) use self::ranking::notes as rankings;
pub use self::work::busy_cores;
pub(super) use self::work::notes as work;
use ceiling_experiment::run::RunResult;

use super::Note;
use super::notes::assignment;

/// A topology, and the runs by which it is compared.
pub type Side<'a> = (usize, &'a [RunResult]);

/// Why the sized designs of a plan may differ for another reason than their structure. Each note has its topology, if it
/// is about one.
pub fn notes_on_designs(loaded: &Loaded, sides: &[Side<'_>]) -> Vec<(Option<usize>, Note)> {
    // A design is cheap if it omits work, and not if it merely needs less.
    let omitted = work::unequal(loaded, None, sides)
        .filter(|work| work.omitted_s.is_some() || work.with_own_work.is_some());
    let of_design = |(topology, runs): &Side<'_>| {
        Some((Some(*topology), assignment::of_teams(loaded, *topology, &[runs])?))
    };
    let unequal = omitted.map(|work| (None, Note::UnequalWork { work, at: None, is_expected: false }));
    unequal.into_iter().chain(sides.iter().filter_map(of_design)).collect()
}
