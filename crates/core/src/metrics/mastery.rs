//! Mastery: how long it takes a swarm to master a problem that is new to it.

use crate::kernel::{NumberTable, SimTime};
use crate::stations::Window;

/// How far the swarm is with each problem.
#[derive(Clone, Debug)]
pub struct Mastery {
    /// Right reuses in a row that make a problem a mastered one.
    needed_count: u32,
    indices: NumberTable,
    problems: Vec<Progress>,
}

#[derive(Clone, Copy, Debug)]
struct Progress {
    met_at: SimTime,
    decided_count: u32,
    /// Right reuses in a row, until it is mastered.
    row_count: u32,
    mastered_at: Option<SimTime>,
}

impl Mastery {
    /// A swarm that has met nothing yet.
    pub fn new(needed_count: u32) -> Self {
        Mastery { needed_count, indices: NumberTable::with_room(16), problems: Vec::new() }
    }

    /// A task about `problem`, released at `released_at`, has been decided: was it a right reuse?
    pub fn note(&mut self, problem: u64, released_at: SimTime, now: SimTime, is_right_reuse: bool) {
        let problems = &mut self.problems;
        let index = self.indices.get_or_insert_with(problem, || {
            problems.push(Progress {
                met_at: released_at,
                decided_count: 0,
                row_count: 0,
                mastered_at: None,
            });
            problems.len() as u32 - 1
        });
        let progress = &mut self.problems[index as usize];
        // Tasks are not decided in the order of their releases.
        progress.met_at = progress.met_at.min(released_at);
        progress.decided_count += 1;
        progress.row_count = if is_right_reuse { progress.row_count + 1 } else { 0 };
        if progress.row_count == self.needed_count && progress.mastered_at.is_none() {
            progress.mastered_at = Some(now);
        }
    }

    /// Of the problems met in `window` for the first time that came up often enough: the share that was mastered, and how
    /// long that took on average, in seconds.
    pub fn figures(&self, window: Window) -> (f64, f64) {
        let often = |progress: &&Progress| {
            progress.decided_count > self.needed_count && window.contains(progress.met_at)
        };
        let met = self.problems.iter().filter(often);
        let met_count = met.clone().count() as f64;
        let times_s = met.filter_map(|progress| Some((progress.mastered_at? - progress.met_at).as_s()));
        let mastered_count = times_s.clone().count() as f64;
        (mastered_count / met_count, times_s.sum::<f64>() / mastered_count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_problem_is_mastered_behind_enough_right_reuses_in_a_row() {
        let at = |s: u64| SimTime::from_ns(s * 1_000_000_000);
        let window = Window::new(at(0), at(100));
        let mut mastery = Mastery::new(2);
        for (s, is_right_reuse) in [(2, false), (3, true), (4, false), (5, true), (9, true), (10, false)] {
            mastery.note(7, at(1), at(s), is_right_reuse);
        }
        for s in 2..5 {
            mastery.note(8, at(1), at(s), false);
        }
        mastery.note(9, at(1), at(2), false);
        assert_eq!(mastery.figures(window), (0.5, 8.0));
    }
}
