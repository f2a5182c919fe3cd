//! The form of an answer: a verdict for each topology, its labeled rows, and as many other notes as fit a few lines.
//! It chooses them by their effects, measures their text, and prints the same text only once.

use std::cmp::Ordering;
use std::collections::BTreeSet;

use ceiling_answer::answer::{Answers, Note, Row};
use ceiling_search::judge::{Effect, Rank};
use serde::Serialize;

use crate::document::{Document, HANGING_INDENT, LabeledText, WIDTH, wrapped};
use crate::notes::NoteRecord;
use crate::notes::values::Values;
use crate::rows::{self, RowContent};
use crate::terms::Terms;
use crate::verdict::Line;

/// With more verdicts, the short form has only their `Why` and the rows that it must not omit.
const DETAILED_COUNT_MAX: usize = 2;

/// The line before the rows that several topologies share.
const SHARED_HEADING: &str = "All topologies:";

/// The indentation of what belongs to a verdict.
const INDENT: usize = 2;

/// Words the answer of a command.
pub fn sentences(answers: &Answers, terms: &Terms) -> Form {
    let mut form = Form::default();
    for (name, line, notes) in &answers.topologies {
        form.add_verdict(Some(name), Line::of(line, terms));
        form.add(notes.iter().map(|note| Entry::of(note, terms).folded_if(note.is_replaced(notes))));
    }
    answers.common.iter().for_each(|note| form.push(Entry::of(note, terms)));
    form
}

/// A note in words, with its place in the answer.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The index of its verdict, or `None` if it is about all.
    owner: Option<usize>,
    rank: Rank,
    effect: Effect,
    record: NoteRecord,
    row: Option<(Row, RowContent)>,
    /// Whether it continues the line of the note before it.
    is_sequel: bool,
    /// Whether the short form has it even if it does not fit.
    is_required: bool,
}

/// The verdicts of an answer with their notes.
#[derive(Clone, Debug, Default)]
pub struct Form {
    /// Each with the name of its topology, if the line starts with that.
    verdicts: Vec<(Option<String>, Line)>,
    notes: Vec<Entry>,
}

/// A line of an answer, as the page reads it.
#[derive(Clone, Debug, Serialize)]
pub struct LineRecord {
    /// `verdict`, or the kind of a note.
    kind: &'static str,
    /// The topology that it is about, unless it is about all.
    #[serde(skip_serializing_if = "Option::is_none")]
    topology: Option<String>,
    text: String,
    /// The label of its row, which may be empty, and the lines after that.
    #[serde(skip_serializing_if = "Option::is_none")]
    row: Option<(&'static str, String)>,
    /// The numbers of a note.
    #[serde(skip_serializing_if = "Values::is_empty")]
    values: Values,
    /// The first clause of a verdict.
    #[serde(skip_serializing_if = "Option::is_none")]
    headline: Option<String>,
    /// Whether a verdict names a supported load.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_support: bool,
    /// Whether it is a note that may change a verdict.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_decisive: bool,
    /// Whether the short form omits it.
    is_folded: bool,
}

/// The part of an answer that fits.
#[derive(Clone, Debug)]
pub struct Brief {
    /// Its lines, within [`WIDTH`].
    pub text: Document,
    /// The same, without a limit on the width.
    pub lines: String,
    /// The omitted notes, apart from details.
    pub omitted_count: usize,
    has_omitted_warning: bool,
    /// The indices of the notes that fit.
    shown: BTreeSet<usize>,
}

impl Form {
    /// Starts the next verdict, after the name of its `topology` if it has one.
    pub fn add_verdict(&mut self, topology: Option<&str>, line: Line) {
        self.verdicts.push((topology.map(str::to_owned), line));
    }

    /// Adds notes to the last verdict.
    pub fn add(&mut self, notes: impl IntoIterator<Item = Entry>) {
        let owner = self.verdicts.len().checked_sub(1);
        notes.into_iter().for_each(|note| self.push(Entry { owner, ..note }));
    }

    /// Skips a note that would repeat an earlier line.
    fn push(&mut self, note: Entry) {
        let mut own = self.notes.iter_mut().rev().take_while(|known| known.owner == note.owner);
        match own.find(|known| known.record.text == note.record.text) {
            Some(known) => known.rank = known.rank.min(note.rank),
            None => self.notes.push(note),
        }
    }

    /// All verdicts and notes in the order of [`Form::full`], for the page.
    pub fn lines(&self) -> Vec<LineRecord> {
        let notes = self.merged();
        let shown = self.brief().shown;
        let mut lines = Vec::new();
        for owner in (0..self.verdicts.len()).map(Some).chain([None]) {
            let verdict = owner.map(|index| &self.verdicts[index]);
            let topology = verdict.and_then(|(topology, _)| topology.clone());
            lines.extend(verdict.map(|verdict @ (_, check)| LineRecord {
                kind: "verdict",
                topology: topology.clone(),
                text: line_of(verdict),
                row: None,
                values: Values::new(),
                headline: Some(check.headline.clone()),
                is_support: check.is_support(),
                is_decisive: false,
                is_folded: false,
            }));
            for (index, note) in notes.iter().enumerate().filter(|(_, note)| note.owner == owner) {
                match lines.last_mut().filter(|_| note.is_sequel) {
                    Some(line) => {
                        line.text.extend([" ", &note.record.text]);
                        line.row.iter_mut().for_each(|(_, text)| text.extend([" ", &note.record.text]));
                    }
                    None => lines.push(LineRecord {
                        kind: note.record.kind,
                        topology: topology.clone(),
                        text: note.record.text.clone(),
                        row: note.row.as_ref().map(|(row, content)| (rows::label(*row), content.to_string())),
                        values: note.record.values.clone(),
                        headline: None,
                        is_support: false,
                        is_decisive: note.is_required,
                        is_folded: !shown.contains(&index),
                    }),
                }
            }
        }
        lines
    }

    /// All verdicts and notes.
    pub fn full(&self) -> Document {
        self.text(&self.merged().iter().collect::<Vec<_>>())
    }

    /// The verdicts, their rows, and the other notes that fit into one line for each verdict and two more.
    pub fn brief(&self) -> Brief {
        self.within(self.verdicts.len() + 2)
    }

    /// The verdicts, their rows, and the other notes that fit into `line_count` lines. A [required](Note::is_required) note
    /// stays even if it does not fit.
    pub fn within(&self, line_count: usize) -> Brief {
        let notes = self.merged();
        let mut ranked: Vec<usize> =
            (0..notes.len()).filter(|index| notes[*index].rank != Rank::Detail).collect();
        ranked.sort_by(|one, other| notes[*one].order(&notes[*other]));
        let is_detailed = self.verdicts.len() <= DETAILED_COUNT_MAX;
        let mut shown = BTreeSet::new();
        let mut omitted = Vec::new();
        let mut used_count = 0;
        for index in ranked {
            let note = &notes[index];
            let own_count = note.line_count();
            let fits = match note.row {
                Some((row, _)) => is_detailed || row == Row::Why || note.owner.is_none(),
                None => used_count + own_count <= line_count,
            };
            let has_start = !note.is_sequel || shown.contains(&(index - 1));
            if has_start && (note.is_required || fits) {
                shown.insert(index);
                used_count += own_count;
            } else {
                omitted.push(note.rank);
            }
        }
        let text = self.text(&shown.iter().map(|index| &notes[*index]).collect::<Vec<_>>());
        Brief {
            lines: text.to_string(),
            text: text.brief(),
            omitted_count: omitted.len(),
            has_omitted_warning: omitted.iter().any(|rank| *rank <= Rank::Warning),
            shown,
        }
    }

    /// The notes in the order of the answer. One that every verdict has stands once, for all.
    fn merged(&self) -> Vec<Entry> {
        let count = |text: &str| {
            self.notes.iter().filter(|note| note.owner.is_some() && note.record.text == text).count()
        };
        let is_general = |note: &&Entry| {
            note.owner == Some(0)
                && (note.row.is_some()
                    || matches!(note.rank, Rank::Alarm | Rank::Warning | Rank::Hint | Rank::Detail))
        };
        let has_sequel = |index: usize| self.notes[index..].iter().take(2).any(|note| note.is_sequel);
        let single = self.notes.iter().enumerate().filter(|(index, _)| !has_sequel(*index));
        let general = single.map(|(_, note)| note).filter(is_general).map(|note| note.record.text.as_str());
        let general: Vec<&str> =
            general.filter(|text| self.verdicts.len() > 1 && count(text) == self.verdicts.len()).collect();
        let merge = |note: &Entry| match note.owner {
            Some(index) if general.contains(&note.record.text.as_str()) => {
                (index == 0).then(|| Entry { owner: None, ..note.clone() })
            }
            None if self.verdicts.len() == 1 && note.row.is_some() => {
                Some(Entry { owner: Some(0), ..note.clone() })
            }
            _ => Some(note.clone()),
        };
        let mut merged: Vec<Entry> = self.notes.iter().filter_map(merge).collect();
        merged.sort_by_key(|note| (note.row.is_none(), note.row.as_ref().map(|(row, _)| *row)));
        merged
    }

    fn text(&self, notes: &[&Entry]) -> Document {
        let of_verdicts = self.verdicts.iter().map(|verdict| Document::from(line_of(verdict)));
        // Each block has the row of its last note. The common notes are the last block.
        let mut blocks: Vec<(Document, Option<Row>)> =
            of_verdicts.chain([Document::default()]).map(|text| (text, None)).collect();
        for note in notes {
            let (block, last_row) = &mut blocks[note.owner.unwrap_or(self.verdicts.len())];
            if block.is_empty() && note.row.is_some() {
                *block += SHARED_HEADING;
            }
            match &note.row {
                _ if note.is_sequel => block.continue_with(&note.record.text),
                Some((_, RowContent::Table(table))) => *block += table.clone().indented(INDENT),
                Some((row, RowContent::Text(text))) => {
                    let is_first = last_row.replace(*row) != Some(*row);
                    *block += Document::labeled(if is_first { rows::label(*row) } else { "" }, text.clone());
                }
                None => *block += " ".repeat(note.owner.map_or(0, |_| INDENT)) + &note.record.text,
            }
        }
        blocks.into_iter().map(|(text, _)| text).collect()
    }
}

impl Entry {
    /// Words a note.
    pub fn of(note: &Note, terms: &Terms) -> Entry {
        Entry {
            owner: None,
            rank: note.rank(),
            effect: note.effect(),
            record: NoteRecord::of(note, terms),
            row: note.row().map(|row| (row, RowContent::of(note, terms))),
            is_sequel: note.is_sequel(),
            is_required: note.is_required(),
        }
    }

    /// Keeps the note in the short form even if it does not fit.
    pub(crate) fn required(self) -> Entry {
        Entry { is_required: true, ..self }
    }

    /// A note that only one command has, and words.
    pub fn new(record: NoteRecord, rank: Rank, effect: Effect) -> Entry {
        Entry {
            owner: None,
            rank,
            effect,
            record,
            row: None,
            is_sequel: false,
            is_required: effect.may_be_decisive(rank),
        }
    }

    /// Gives the note another place in the short form. A required one stays so.
    #[must_use]
    pub fn ranked(self, rank: Rank) -> Entry {
        Entry { rank, ..self }
    }

    /// Puts the note into a row, where it has this `text`.
    #[must_use]
    pub fn in_row(self, row: Row, text: LabeledText) -> Entry {
        Entry { row: Some((row, RowContent::Text(text))), ..self }
    }

    /// Leaves the note to the full form, if a row says the same.
    #[must_use]
    pub fn folded_if(self, is_replaced: bool) -> Entry {
        if is_replaced { self.ranked(Rank::Detail) } else { self }
    }

    /// The lines that it takes of the short form. Those of a row do not count.
    fn line_count(&self) -> usize {
        let count = |line| wrapped(&" ".repeat(INDENT), line, INDENT + HANGING_INDENT, WIDTH).len();
        if self.row.is_some() { 0 } else { self.record.text.lines().map(count).sum() }
    }

    /// Alarms, warnings and results come first by rank, then the other required notes, and then the rest. Within each group,
    /// the larger effect comes first.
    fn order(&self, other: &Entry) -> Ordering {
        let group = |note: &Entry| match note.effect {
            Effect::Ratio(_) if note.rank == Rank::Warning && !note.is_required => (Rank::Basis, true),
            _ if note.is_required => (note.rank.min(Rank::Basis), false),
            _ => (note.rank, true),
        };
        group(self).cmp(&group(other)).then(other.effect.size().total_cmp(&self.effect.size()))
    }
}

impl LineRecord {
    /// Whether it is a verdict, and no note.
    pub fn is_verdict(&self) -> bool {
        self.headline.is_some()
    }
}

fn line_of((topology, check): &(Option<String>, Line)) -> String {
    topology.as_ref().map(|name| format!("{name}: ")).unwrap_or_default() + &check.text()
}

impl Brief {
    /// The line that points to `--verbose`, which prints the omitted notes and `rest`.
    pub fn footer(&self, rest: &str) -> String {
        let notes = match (self.omitted_count, self.has_omitted_warning) {
            (0, _) => String::new(),
            (1, true) => "1 more warning, and ".to_owned(),
            (1, false) => "1 more note, and ".to_owned(),
            (count, true) => format!("{count} more warnings and notes, and "),
            (count, false) => format!("{count} more notes, and "),
        };
        format!("`--verbose` prints {notes}{rest}.\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn form_of(topologies: &[&str], notes: &[Entry]) -> Form {
        let mut form = Form::default();
        for name in topologies {
            form.add_verdict(Some(name), Line::new("yes".to_owned(), Vec::new()));
            form.add(notes.to_vec());
        }
        form
    }

    fn entry(text: String, rank: Rank, effect: Effect) -> Entry {
        Entry::new(NoteRecord::new("note", text, effect, Values::new()), rank, effect)
    }

    /// A note without an effect.
    fn repeated(rank: Rank, word: &str, count: usize) -> [Entry; 1] {
        [entry(vec![word; count].join(" ") + ".", rank, Effect::None)]
    }

    /// Two warnings, of one line each.
    fn warnings(ratios: [f64; 2]) -> [Entry; 2] {
        let warning = |text: &str, ratio| entry(text.to_owned(), Rank::Warning, Effect::Ratio(ratio));
        [
            warning("Admission control rejects some requests.", ratios[0]),
            warning("A fallback answers some model calls.", ratios[1]),
        ]
    }

    #[test]
    fn notes_of_a_later_rank_yield_and_the_footer_counts_them() {
        let mut form = form_of(&["a"], &[]);
        form.add(repeated(Rank::Hint, "hint", 50));
        form.add(repeated(Rank::Warning, "warn", 50));
        repeated(Rank::Detail, "detail", 1).into_iter().for_each(|note| form.push(note));
        let brief = form.brief();
        let text = brief.text.to_string();
        assert!(text.lines().count() <= 5 && text.contains("warn") && !text.contains("hint"));
        assert_eq!(brief.footer("the rest"), "`--verbose` prints 1 more note, and the rest.\n");
        let full = form.full().to_string();
        assert!(full.contains("hint") && full.ends_with("detail.\n"));
        let folded: Vec<bool> = form.lines().iter().map(|line| line.is_folded).collect();
        assert_eq!(folded, [false, true, false, true]);
    }

    #[test]
    fn the_larger_effect_comes_first_and_a_decisive_one_is_never_omitted() {
        let shown = |ratios: [f64; 2], line_count| {
            let text = form_of(&["a"], &warnings(ratios)).within(line_count).lines;
            ["rejects", "fallback"].map(|word| text.contains(word))
        };
        assert_eq!(shown([0.02, 0.2], 0), [false, false]);
        assert_eq!(shown([0.02, 0.2], 2), [true, true]);
        assert_eq!(shown([0.02, 0.3], 0), [false, true]);
        assert_eq!(shown([0.9, 0.3], 0), [true, true]);
        let mut form = form_of(&["a"], &[]);
        form.add(warnings([0.02, 0.2]));
        let text = form.within(1).lines;
        assert!(text.contains("fallback") && !text.contains("rejects"), "{text}");
    }

    #[test]
    fn an_alarm_stays_if_its_sequel_does_not_fit() {
        let mut form = form_of(&["a"], &[]);
        form.add(repeated(Rank::Alarm, "alarm", 1));
        form.add(repeated(Rank::Warning, "cure", 30));
        form.notes[1].is_sequel = true;
        assert_eq!(form.within(1).lines, "a: yes.\n  alarm.\n");
        assert!(form.brief().lines.contains("alarm. cure"));
    }

    #[test]
    fn a_warning_stands_once() {
        let notes = [repeated(Rank::Warning, "warn", 1), repeated(Rank::Warning, "warn", 1)].concat();
        assert_eq!(form_of(&["a", "b"], &notes).full().to_string(), "a: yes.\nb: yes.\nwarn.\n");
    }

    #[test]
    fn every_kind_of_note_has_its_own_name() {
        let names: std::collections::BTreeSet<&str> = Note::kinds().chain(["verdict"]).collect();
        assert_eq!(names.len(), Note::kinds().count() + 1);
    }
}
