//! Error trails: how far a wrong outcome travels, and how long it lives.

use crate::kernel::{NumberTable, SimTime};
use crate::stations::Window;

/// All wrong outcomes that were told, and the decisions that they made wrong.
#[derive(Clone, Debug, Default)]
pub struct ErrorTrails {
    /// The trail of each packet, by its number. One that was reused and told on belongs to that of its source.
    indices: NumberTable,
    trails: Vec<Trail>,
}

#[derive(Clone, Copy, Debug)]
struct Trail {
    told_at: SimTime,
    /// When it was reused for the last time.
    reused_at: SimTime,
    /// Decisions that it made wrong.
    reached_count: u32,
}

/// What became of the errors that were told in a window.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ErrorSpread {
    /// Decisions that one of them made wrong: mean over all.
    pub reached_mean: f64,
    /// The most.
    pub reached_max: f64,
    /// From when it was told until it was reused for the last time: mean over those that were reused.
    pub life_s_mean: f64,
}

impl ErrorTrails {
    /// A wrong outcome is told under a number; `source` is that of the outcome from which it was taken over.
    pub fn note_told(&mut self, number: u64, source: Option<u64>, now: SimTime) {
        let known = source.and_then(|source| self.indices.get(source));
        let index = known.unwrap_or_else(|| {
            self.trails.push(Trail { told_at: now, reused_at: now, reached_count: 0 });
            self.trails.len() as u32 - 1
        });
        self.indices.insert(number, index);
    }

    /// The wrong outcome of this number has made a decision wrong.
    pub fn note_reused(&mut self, number: u64, now: SimTime) {
        if let Some(index) = self.indices.get(number) {
            let trail = &mut self.trails[index as usize];
            trail.reused_at = now;
            trail.reached_count += 1;
        }
    }

    /// What became of the errors told in `window`; `None` if there were none.
    pub fn spread(&self, window: Window) -> Option<ErrorSpread> {
        let told = || self.trails.iter().filter(|trail| window.contains(trail.told_at));
        let reused = told().filter(|trail| trail.reached_count > 0);
        let (told_count, reused_count) = (told().count() as f64, reused.clone().count() as f64);
        let reached: u64 = told().map(|trail| u64::from(trail.reached_count)).sum();
        let life_s: f64 = reused.map(|trail| (trail.reused_at - trail.told_at).as_s()).sum();
        let reached_max = told().map(|trail| trail.reached_count).max()?;
        Some(ErrorSpread {
            reached_mean: reached as f64 / told_count,
            reached_max: reached_max.into(),
            life_s_mean: life_s / reused_count,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_trail_goes_on_with_those_who_tell_the_error_again() {
        let at = |s: u64| SimTime::from_ns(s * 1_000_000_000);
        let window = Window::new(at(10), at(100));
        let mut trails = ErrorTrails::default();
        trails.note_told(1, None, at(5));
        trails.note_reused(1, at(6));
        trails.note_told(2, None, at(20));
        trails.note_reused(2, at(30));
        trails.note_told(3, Some(2), at(30));
        trails.note_reused(3, at(44));
        trails.note_told(4, None, at(50));
        trails.note_reused(99, at(60));
        let expected = ErrorSpread { reached_mean: 1.0, reached_max: 2.0, life_s_mean: 24.0 };
        assert_eq!(trails.spread(window), Some(expected));
    }
}
