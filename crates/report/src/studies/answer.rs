//! What a study has decided, and the terms in which it is worded.

use ceiling_answer::answer::{Observed, Sweep, TopologyAnswer};
use ceiling_wording::answer::AnswerRecord;
use ceiling_wording::notes::words;
use ceiling_wording::terms::Terms;

use super::{RunStudy, SweepStudy};

impl<'a> SweepStudy<'a> {
    /// The notes on reuse, as sentences.
    pub fn sharing_notes(&self) -> Vec<String> {
        self.sweep().notes_on_reuse().iter().map(|note| words(note, &self.terms())).collect()
    }

    /// The cells, from which the study decides the answer.
    pub(crate) fn sweep(&self) -> Sweep<'a> {
        Sweep { loaded: self.loaded, results: self.results, follow_ups: self.first().found }
    }

    /// The nouns and units of the answer.
    pub(crate) fn terms(&self) -> Terms {
        Terms { rate_unit: self.rate_unit(), ..Terms::of(&self.loaded.base().scenario) }
    }
}

impl RunStudy<'_> {
    /// A fixed label or footnote, with the answer's noun for a task.
    pub(crate) fn label(&self, text: &str) -> String {
        Terms::of(&self.loaded.scenario).label(text)
    }

    /// The typed answer for each topology.
    pub fn answers(&self) -> Vec<AnswerRecord> {
        let record = |observed| AnswerRecord::of(&self.loaded.scenario, &TopologyAnswer::of(observed));
        Observed::of_grid(self.grid()).iter().map(record).collect()
    }
}
