//! What a study has decided, and the terms in which it is worded.

use ceiling_wording::answer::AnswerRecord;
use ceiling_wording::notes::words;
use ceiling_wording::terms::Terms;

use super::{RunStudy, SweepStudy};

impl SweepStudy<'_> {
    /// The notes on reuse, as sentences.
    pub fn sharing_notes(&self) -> Vec<String> {
        self.findings
            .iter()
            .flat_map(|all| &all.notes_on_reuse)
            .map(|note| words(note, &self.terms()))
            .collect()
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
        self.findings.all().iter().map(|finding| AnswerRecord::of(&self.loaded.scenario, finding)).collect()
    }
}
