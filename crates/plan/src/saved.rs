//! What a plan saves for `compare`.

use ceiling_answer::answer::Answer;
use ceiling_compare::SavedWork;
use ceiling_experiment::run::Study;
use ceiling_report::report::SavedScenario;
use ceiling_wording::recovery;
use serde::Serialize;

use crate::survey::Survey;

/// All that is needed to simulate a plan again.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Inputs {
    #[serde(flatten)]
    scenario: SavedScenario,
    /// Today's number.
    agents: u32,
    /// The events of the search and of the runs, from which a comparison takes its budget.
    events: u64,
}

impl Inputs {
    pub(crate) fn of(study: &Study, survey: &Survey<'_>) -> Inputs {
        Inputs {
            scenario: SavedScenario::of(study),
            agents: survey.runner.axis.agent_count,
            events: survey.found.event_count + survey.runner.original.spent_event_count(),
        }
    }
}

/// The work at the ceiling and at the target.
pub(crate) fn work(survey: &Survey<'_>, answer: &Answer) -> SavedWork {
    SavedWork::at_ceiling(&survey.found, survey.runner.scenario())
        .with_own_load(survey.at(survey.target).map(|point| (point.load, &point.runs[..])))
        .with_recovery(Some(&answer.basis), recovery::record)
}
