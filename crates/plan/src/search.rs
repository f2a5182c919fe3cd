//! Searches for the ceiling, as precisely as a plan needs it.

use ceiling_scenario::CeilingFile;
use ceiling_study::experiment::{Criterion, Ending, FoundCeiling, find_ceiling};
use ceiling_study::session::{Searched, StudyError};

use crate::runner::Runner;

/// The events of a search, unless the scenario sets them.
const EVENT_COUNT: u64 = 100_000_000;
/// The precision for a replay by utilization, and by another requirement.
const REPLAY_PRECISIONS: (f64, f64) = (0.015, 0.03);
const QUICK_PRECISION: f64 = 0.04;

impl Runner<'_> {
    /// Searches as `ceiling find` does.
    pub(crate) fn search(&self) -> Result<FoundCeiling, StudyError> {
        if let Some((limit, _)) = self.unreachable_limit() {
            let broke_first = Some(Criterion::Limit(limit.clone()));
            let (ending, breaks_at) = (Ending::NeverHolds, Some(0.0));
            return Ok(FoundCeiling { ending, breaks_at, broke_first, ..FoundCeiling::unknown() });
        }
        let (question, default) = (&self.scenario().ceiling, CeilingFile::default());
        let has_budget = question.event_count_max != default.events_max;
        let is_replay = self.scenario().recording.is_some() && question.precision == default.precision.get();
        let mut loaded = self.study.base().clone();
        loaded.scenario.ceiling.event_count_max =
            if has_budget { question.event_count_max } else { EVENT_COUNT };
        loaded.scenario.ceiling.precision = match is_replay {
            _ if self.is_quick => question.precision.max(QUICK_PRECISION),
            false => question.precision,
            true if question.is_of_busy_shares() || has_budget => REPLAY_PRECISIONS.0,
            true => REPLAY_PRECISIONS.1,
        };
        let searched = self.axis.key.clone().map_or(Searched::Agents, Searched::Load);
        let row = self.study.search_with(find_ceiling, &loaded, self.topology, &searched, self.execution);
        Ok(row.map_err(StudyError::Search)?.found)
    }
}
