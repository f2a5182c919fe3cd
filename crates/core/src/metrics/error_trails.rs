//! Tracks how far wrong outcomes spread, and for how long agents reuse them.

use crate::kernel::{NumberTable, SimTime};
use crate::stations::Window;

/// The published wrong outcomes, and the number of wrong answers that each has caused.
#[derive(Clone, Debug, Default)]
pub struct ErrorTrails {
    /// The index in `trails` of each packet number. A republished outcome shares the trail of its source.
    indices: NumberTable,
    trails: Vec<Trail>,
}

#[derive(Clone, Copy, Debug)]
struct Trail {
    published_at: SimTime,
    /// The time of the last reuse.
    reused_at: SimTime,
    /// The number of wrong answers caused.
    reached_count: u32,
}

/// The effect of the wrong outcomes published in a window.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ErrorSpread {
    /// The mean number of wrong answers that one outcome caused.
    pub reached_mean: f64,
    /// The largest number of wrong answers that one outcome caused.
    pub reached_max: f64,
    /// The mean time from publication to the last reuse, for the outcomes that were reused.
    pub life_s_mean: f64,
}

impl ErrorTrails {
    /// Records the publication of a wrong outcome. `source` is the number of the reused outcome that it repeats, if
    /// any.
    pub fn note_told(&mut self, number: u64, source: Option<u64>, now: SimTime) {
        let known = source.and_then(|source| self.indices.get(source));
        let index = known.unwrap_or_else(|| {
            self.trails.push(Trail { published_at: now, reused_at: now, reached_count: 0 });
            self.trails.len() as u32 - 1
        });
        self.indices.insert(number, index);
    }

    /// Records that reusing the outcome `number` caused a wrong answer.
    pub fn note_reused(&mut self, number: u64, now: SimTime) {
        if let Some(index) = self.indices.get(number) {
            let trail = &mut self.trails[index as usize];
            trail.reused_at = now;
            trail.reached_count += 1;
        }
    }

    /// The effect of the wrong outcomes published in `window`; `None` if there were none.
    pub fn spread(&self, window: Window) -> Option<ErrorSpread> {
        let published = || self.trails.iter().filter(|trail| window.contains(trail.published_at));
        let reused = published().filter(|trail| trail.reached_count > 0);
        let (published_count, reused_count) = (published().count() as f64, reused.clone().count() as f64);
        let reached: u64 = published().map(|trail| u64::from(trail.reached_count)).sum();
        let life_s: f64 = reused.map(|trail| (trail.reused_at - trail.published_at).as_s()).sum();
        let reached_max = published().map(|trail| trail.reached_count).max()?;
        Some(ErrorSpread {
            reached_mean: reached as f64 / published_count,
            reached_max: reached_max.into(),
            life_s_mean: life_s / reused_count,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_republished_error_extends_the_original_trail() {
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
