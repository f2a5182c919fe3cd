//! Ends a search at a violation that no curve leads up to, such as a deadlock, or work that fails from one load on.

use super::bracket::{Bracket, Ends, WIDTH_RATIO, holds_at, is_narrow};
use super::ending::Ending;
use super::evaluations::Halt;
use super::replicates::BLOCK_REPLICATES;
use super::search::Search;

impl Search<'_> {
    /// Bisects to the last value at which a block of replicates holds. That value is the estimate, and has no interval.
    /// A deadlock is too rare an event for any estimate.
    pub(super) fn bisect(&mut self, Ends { mut holds, mut breaks }: Ends) -> Result<Ending, Halt> {
        let range = self.range;
        let factor = if breaks > holds { 0.5 } else { 2.0 };
        self.holds_at = None;
        self.breaks_at = Some(breaks);
        while !holds_at(self.objective, holds, BLOCK_REPLICATES)? {
            breaks = holds;
            holds = range.nearest(factor * holds);
            self.breaks_at = Some(breaks);
            if holds == breaks {
                self.note_broken(breaks, BLOCK_REPLICATES)?;
                return Ok(Ending::NeverHolds);
            }
        }
        let has_deadlocked = self.objective.has_deadlocked();
        if has_deadlocked && range.is_whole {
            return self.decide(&Bracket::Between { holds, breaks });
        }

        self.holds_at = Some(holds);
        while !is_narrow(range, holds, breaks, if has_deadlocked { WIDTH_RATIO } else { self.precision }) {
            let middle = range.nearest((holds + breaks) / 2.0);
            // Values have six digits, so there may be none in between.
            if middle == holds || middle == breaks {
                break;
            }
            *(if holds_at(self.objective, middle, BLOCK_REPLICATES)? { &mut holds } else { &mut breaks }) =
                middle;
            self.holds_at = Some(holds);
            self.breaks_at = Some(breaks);
        }
        self.note_broken(breaks, BLOCK_REPLICATES)?;
        if let Some(crossed) = self.crossed.as_mut().filter(|_| !has_deadlocked) {
            crossed.per_replicate = vec![holds];
        }
        Ok(Ending::NoCurve)
    }
}
