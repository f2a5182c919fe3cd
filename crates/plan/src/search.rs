//! Searches for the ceiling, as precisely as a plan needs it.

use ceiling_answer::basis::basis_of_search;
use ceiling_experiment::run::StudyError;
use ceiling_scenario::CeilingFile;
use ceiling_search::judge::Basis;
use ceiling_search::search::what_if::{Budget, Part, SearchEffort, Searched, Variant};
use ceiling_search::search::{Criterion, Ending, FoundCeiling, Purpose};

use crate::runner::Runner;

/// The precision for a replay with a requirement other than utilization.
const REPLAY_PRECISION: f64 = 0.03;
const QUICK_PRECISION: f64 = 0.04;
/// The precision for a replay whose runs are too large for its first events.
const ROUGH_PRECISION: f64 = 0.08;

impl Runner<'_> {
    /// Searches as `ceiling find` does, and finds what the result rests on.
    pub(crate) fn search(&self) -> Result<(FoundCeiling, Basis), StudyError> {
        let found = self.search_ceiling()?;
        // The events of `self.original` are saved, and do not include those of the basis.
        let original = Variant::new(self.study, self.study.base(), self.topology, self.execution());
        let basis = basis_of_search(&original, &self.searched(), &found, None).map_err(StudyError::Search)?;
        Ok((found, basis))
    }

    fn searched(&self) -> Searched {
        self.axis.key.clone().map_or(Searched::Agents, Searched::Load)
    }

    fn search_ceiling(&self) -> Result<FoundCeiling, StudyError> {
        if let Some((limit, _)) = self.unreachable_limit() {
            let broke_first = Some(Criterion::Limit(limit.clone()));
            return Ok(FoundCeiling {
                ending: Ending::NeverHolds,
                breaks_at: Some(0.0),
                broke_first,
                ..FoundCeiling::unknown()
            });
        }
        let question = &self.scenario().ceiling;
        let default = CeilingFile::default();
        let has_budget = question.event_count_max != default.events_max;
        let event_count = if has_budget { f64::INFINITY } else { Budget::INITIAL.of(Part::PlanSearch) };
        let is_replay = self.scenario().recording.is_some() && !self.study.loaded.sets("ceiling.precision");
        if self.is_quick {
            return self.search_within(event_count, QUICK_PRECISION);
        } else if !is_replay || question.is_of_utilizations() || has_budget {
            return self.search_within(event_count, question.precision);
        }
        let found = self.search_within(Budget::INITIAL.of(Part::ReplaySearch), REPLAY_PRECISION)?;
        match found.ending == Ending::BudgetSpent && found.estimate.is_none() {
            true => self.search_within(event_count, ROUGH_PRECISION),
            false => Ok(found),
        }
    }

    fn search_within(&self, event_count: f64, precision: f64) -> Result<FoundCeiling, StudyError> {
        let effort = SearchEffort { precision, purpose: Purpose::Part, ..SearchEffort::within(event_count) };
        self.original.search(&self.searched(), effort).map_err(StudyError::Search)
    }
}
