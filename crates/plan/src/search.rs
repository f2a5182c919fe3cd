//! Searches for the ceiling, as precisely as a plan needs it.

use ceiling_scenario::CeilingFile;
use ceiling_study::experiment::{Criterion, Ending, FoundCeiling, find_ceiling};
use ceiling_study::session::{Searched, StudyError};

use crate::runner::Runner;

/// The events of a search, unless the scenario sets them.
const EVENT_COUNT: u64 = 100_000_000;
/// A replay first gets only this many. Its sampling error is larger than what further replicates would remove.
const REPLAY_EVENT_COUNT: u64 = 8_000_000;
/// The precision for a replay by utilization, and by another requirement.
const REPLAY_PRECISIONS: (f64, f64) = (0.015, 0.03);
const QUICK_PRECISION: f64 = 0.04;
/// The precision for a replay whose runs are too large for its first events.
const ROUGH_PRECISION: f64 = 0.08;

impl Runner<'_> {
    /// Searches as `ceiling find` does, and finds what the result rests on.
    pub(crate) fn search(&self) -> Result<FoundCeiling, StudyError> {
        let mut found = self.search_ceiling()?;
        let subject = (self.study.base(), self.topology);
        self.study
            .add_basis(subject, &self.searched(), &mut found, self.execution)
            .map_err(StudyError::Search)?;
        Ok(found)
    }

    fn searched(&self) -> Searched {
        self.axis.key.clone().map_or(Searched::Agents, Searched::Load)
    }

    fn search_ceiling(&self) -> Result<FoundCeiling, StudyError> {
        if let Some((limit, _)) = self.unreachable_limit() {
            let broke_first = Some(Criterion::Limit(limit.clone()));
            let (ending, breaks_at) = (Ending::NeverHolds, Some(0.0));
            return Ok(FoundCeiling { ending, breaks_at, broke_first, ..FoundCeiling::unknown() });
        }
        let (question, default) = (&self.scenario().ceiling, CeilingFile::default());
        let has_budget = question.event_count_max != default.events_max;
        let event_count = if has_budget { question.event_count_max } else { EVENT_COUNT };
        let is_replay = self.scenario().recording.is_some() && question.precision == default.precision.get();
        if self.is_quick {
            return self.search_within(event_count, question.precision.max(QUICK_PRECISION));
        } else if !is_replay {
            return self.search_within(event_count, question.precision);
        } else if question.is_of_busy_shares() || has_budget {
            return self.search_within(event_count, REPLAY_PRECISIONS.0);
        }
        let found = self.search_within(REPLAY_EVENT_COUNT, REPLAY_PRECISIONS.1)?;
        match found.ending == Ending::BudgetSpent && found.estimate.is_none() {
            true => self.search_within(event_count, ROUGH_PRECISION),
            false => Ok(found),
        }
    }

    fn search_within(&self, event_count_max: u64, precision: f64) -> Result<FoundCeiling, StudyError> {
        let mut loaded = self.study.base().clone();
        let question = &mut loaded.scenario.ceiling;
        (question.event_count_max, question.precision) = (event_count_max, precision);
        let row =
            self.study.search_with(find_ceiling, &loaded, self.topology, &self.searched(), self.execution);
        Ok(row.map_err(StudyError::Search)?.found)
    }
}
