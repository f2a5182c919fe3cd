//! Ends a search whose runs deadlock.

use super::bracket::{Bracket, Ends, WIDTH_RATIO, holds_at, is_narrow};
use super::ending::Ending;
use super::evaluations::Halt;
use super::replicates::BLOCK_REPLICATES;
use super::search::Search;

impl Search<'_> {
    /// Brackets the last value at which no replicate deadlocks. The mean of the replicates' crossings would be a value
    /// at which half of them do.
    pub(super) fn bracket_deadlocks(&mut self, Ends { mut holds, mut breaks }: Ends) -> Result<Ending, Halt> {
        let (range, is_rising) = (self.range, breaks > holds);
        (self.holds_at, self.breaks_at) = (None, Some(breaks));
        while !holds_at(self.objective, holds, BLOCK_REPLICATES)? {
            (holds, breaks) = (range.nearest(if is_rising { holds / 2.0 } else { holds * 2.0 }), holds);
            self.breaks_at = Some(breaks);
            if holds == breaks {
                self.note_broken(breaks, BLOCK_REPLICATES)?;
                return Ok(Ending::NeverHolds);
            }
        }
        if range.is_whole {
            return self.decide(&Bracket::Between { holds, breaks });
        }
        self.holds_at = Some(holds);
        while !is_narrow(range, holds, breaks, WIDTH_RATIO) {
            let middle = range.nearest((holds + breaks) / 2.0);
            *(if holds_at(self.objective, middle, BLOCK_REPLICATES)? { &mut holds } else { &mut breaks }) =
                middle;
            (self.holds_at, self.breaks_at) = (Some(holds), Some(breaks));
        }
        self.note_broken(breaks, BLOCK_REPLICATES)?;
        Ok(Ending::NoCurve)
    }
}
