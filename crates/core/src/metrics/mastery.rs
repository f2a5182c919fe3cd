//! Measures how long the agents take to master a new problem.

use crate::kernel::{NumberTable, SimTime};
use crate::stations::Window;

/// The agents' progress on each problem.
#[derive(Clone, Debug)]
pub struct Mastery {
    /// The number of consecutive correct reuses after which a problem counts as mastered.
    needed_count: u32,
    indices: NumberTable,
    problems: Vec<Progress>,
}

#[derive(Clone, Copy, Debug)]
struct Progress {
    first_seen_at: SimTime,
    decided_count: u32,
    /// The current number of consecutive correct reuses.
    streak_count: u32,
    mastered_at: Option<SimTime>,
}

impl Mastery {
    /// Starts without problems. A problem is mastered after `needed_count` consecutive correct reuses.
    pub fn new(needed_count: u32) -> Self {
        Mastery { needed_count, indices: NumberTable::with_room(16), problems: Vec::new() }
    }

    /// Records the answer to a task about `problem` that arrived at `released_at`.
    pub fn note(&mut self, problem: u64, released_at: SimTime, now: SimTime, is_right_reuse: bool) {
        let problems = &mut self.problems;
        let index = self.indices.get_or_insert_with(problem, || {
            problems.push(Progress {
                first_seen_at: released_at,
                decided_count: 0,
                streak_count: 0,
                mastered_at: None,
            });
            problems.len() as u32 - 1
        });
        let progress = &mut self.problems[index as usize];
        // Tasks can finish in a different order than they arrive.
        progress.first_seen_at = progress.first_seen_at.min(released_at);
        progress.decided_count += 1;
        progress.streak_count = if is_right_reuse { progress.streak_count + 1 } else { 0 };
        if progress.streak_count == self.needed_count && progress.mastered_at.is_none() {
            progress.mastered_at = Some(now);
        }
    }

    /// Returns the fraction of problems that were mastered, and the mean time to master one in seconds. A problem
    /// counts if it first arrived in `window` and occurred often enough to be mastered.
    pub fn figures(&self, window: Window) -> (f64, f64) {
        let often = |progress: &&Progress| {
            progress.decided_count > self.needed_count && window.contains(progress.first_seen_at)
        };
        let met = self.problems.iter().filter(often);
        let met_count = met.clone().count() as f64;
        let times_s =
            met.filter_map(|progress| Some((progress.mastered_at? - progress.first_seen_at).as_s()));
        let mastered_count = times_s.clone().count() as f64;
        (mastered_count / met_count, times_s.sum::<f64>() / mastered_count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_problem_is_mastered_after_enough_consecutive_correct_reuses() {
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
