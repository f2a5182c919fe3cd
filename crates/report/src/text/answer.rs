//! The answer of `ceiling run`: what the study has decided, in its terms.

use ceiling_answer::answer::Note;
use ceiling_answer::session::Preliminary;
use ceiling_scenario::LoadedSweep;
use ceiling_wording::document::Document;
use ceiling_wording::form::Form;
use ceiling_wording::sentences;

use crate::studies::SweepStudy;

/// Returns a line per topology: the number of agents it supports, the time to finish a backlog, or the metric that the
/// scenario's expectations and claims test. The notes on CPU and on reuse follow.
pub fn run_answers(study: &SweepStudy<'_>) -> Document {
    form(study, false).full()
}

/// The verdicts and their notes. An answer omits the reuse if a table `has_reuse`.
pub(crate) fn form(study: &SweepStudy<'_>, has_reuse: bool) -> Form {
    let Some(findings) = study.findings else { return Form::default() };
    let mut answers = findings.answers.clone();
    for (.., notes) in answers.topologies.iter_mut().filter(|_| has_reuse) {
        notes.retain(|note| !matches!(note, Note::Reuse { .. }));
    }
    sentences(&answers, &study.terms())
}

/// Returns a heading and a line per topology, from the cells that are done. Later runs may change it.
pub fn preliminary_answers(loaded: &LoadedSweep, preliminary: &Preliminary) -> Document {
    let source = if preliminary.awaits_larger { "from the smaller runs" } else { "before the searches" };
    let form = sentences(&preliminary.answers, &SweepStudy::of_cells(loaded, &preliminary.cells).terms());
    (Document::from(format!("Preliminary answer, {source}:")) + form.full()).brief()
}
