//! Finds the columns in the header of a `csv` trace.
//!
//! Other columns are ignored, unless one probably stands for a column that the trace lacks. A misspelling always does.
//! Another word for the same quantity does if the scenario would simulate a default in its place.

use ceiling_core::quantities::closest;
use ceiling_tables::{excerpt, is_same_name};

use super::error::TraceDefect;
use super::format::Expected;

/// The meaning of a column.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Column {
    Arrival,
    Work,
    Problem,
    InputTokens,
    OutputTokens,
    Kind,
}

/// The names that a header may use. The first name of a column is its usual one.
const COLUMNS: [(&str, Column); 7] = [
    ("arrival_s", Column::Arrival),
    ("work_s", Column::Work),
    ("work", Column::Work),
    ("problem", Column::Problem),
    ("input_tokens", Column::InputTokens),
    ("output_tokens", Column::OutputTokens),
    ("kind", Column::Kind),
];

const TIME_UNITS: [&str; 14] = [
    "s",
    "sec",
    "secs",
    "seconds",
    "ms",
    "msec",
    "millis",
    "milliseconds",
    "us",
    "µs",
    "ns",
    "min",
    "minutes",
    "h",
];
const DURATION_WORDS: [&str; 12] = [
    "duration",
    "latency",
    "elapsed",
    "took",
    "runtime",
    "servicetime",
    "responsetime",
    "requesttime",
    "processing",
    "exectime",
    "executiontime",
    "solve",
];
const TOKEN_WORDS: [&str; 3] = ["tok", "len", "size"];
const INPUT_WORDS: [&str; 3] = ["input", "prompt", "context"];
const OUTPUT_WORDS: [&str; 4] = ["output", "completion", "generated", "tokensout"];
const KIND_WORDS: [&str; 4] = ["kind", "type", "class", "category"];

/// The names in a header, as they are safe to print.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ColumnUse {
    /// The columns that are replayed.
    pub used: Vec<String>,
    /// The other columns that have a name.
    pub ignored: Vec<String>,
}

impl ColumnUse {
    pub(super) fn of(names: &[String], expected: &Expected) -> ColumnUse {
        let is_used = |name: &String| {
            Column::named(name).is_some_and(|column| column != Column::Kind || !expected.kinds.is_empty())
        };
        let named = names.iter().filter(|name| !name.is_empty());
        let (used, ignored) = named.map(|name| excerpt(name)).partition(is_used);
        ColumnUse { used, ignored }
    }
}

impl Column {
    pub(super) fn named(name: &str) -> Option<Column> {
        COLUMNS.iter().find(|(known, _)| is_same_name(name, known)).map(|(_, column)| *column)
    }

    fn name(self) -> &'static str {
        COLUMNS.iter().find(|(_, column)| *column == self).map_or("", |(name, _)| name)
    }

    /// Whether a name differs from that of this column only by a few characters, a unit, or a word such as `id`.
    fn is_misspelled_as(self, words: &[String]) -> bool {
        let fillers: &[&str] = match self {
            Column::Arrival | Column::Work => &["in", "time", "duration"],
            Column::InputTokens | Column::OutputTokens => &["n", "num", "count"],
            Column::Problem | Column::Kind => &["id", "name", "key", "hash"],
        };
        let is_filler = |word: &str| fillers.contains(&word) || TIME_UNITS.contains(&word);
        let stem: String = words.iter().map(String::as_str).filter(|word| !is_filler(word)).collect();
        let own = self.name().trim_end_matches("_s").replace('_', "");
        closest(&own, [stem.as_str()]).is_some() || stem.strip_prefix(&own).is_some_and(is_filler)
    }

    /// Whether a name is another word for this column.
    fn is_also_called(self, words: &[String]) -> bool {
        let name = words.concat();
        let has = |parts: &[&str]| parts.iter().any(|part| name.contains(part));
        let is_of_tokens = has(&["tokens", "toks"]);
        match self {
            Column::Work => {
                has(&DURATION_WORDS) || words.last().is_some_and(|last| TIME_UNITS.contains(&last.as_str()))
            }
            Column::InputTokens => {
                has(&INPUT_WORDS) && has(&TOKEN_WORDS) || is_of_tokens && !has(&OUTPUT_WORDS)
            }
            Column::OutputTokens => has(&OUTPUT_WORDS) && has(&TOKEN_WORDS),
            Column::Kind => words.last().is_some_and(|last| KIND_WORDS.contains(&last.as_str())),
            Column::Arrival | Column::Problem => false,
        }
    }
}

/// The position of each [`Column`] in a header.
pub(super) struct Positions([Option<usize>; 6]);

impl Positions {
    /// Fails if a column appears twice.
    pub(super) fn find(names: &[String]) -> Result<Positions, TraceDefect> {
        let mut positions = [None; 6];
        for (index, name) in names.iter().enumerate() {
            if Column::named(name).is_some_and(|column| positions[column as usize].replace(index).is_some()) {
                return Err(TraceDefect::RepeatedColumn { column: excerpt(name) });
            }
        }
        Ok(Positions(positions))
    }

    pub(super) fn of(&self, column: Column) -> Option<usize> {
        self.0[column as usize]
    }

    /// Fails if a column is missing that the scenario needs, or that another of the `names` stands for.
    pub(super) fn check(&self, names: &[String], expected: &Expected) -> Result<(), TraceDefect> {
        for name in names.iter().filter(|name| Column::named(name).is_none()) {
            if let Some(column) = self.meant_by(&words_of(name), expected) {
                return Err(TraceDefect::UnknownColumn { column: excerpt(name), nearest: column.name() });
            }
        }
        let missing = match [Column::InputTokens, Column::OutputTokens].map(|column| self.has(column)) {
            [true, false] => Column::OutputTokens,
            [false, true] => Column::InputTokens,
            [false, false] if expected.needs_work && !self.has(Column::Work) => Column::Work,
            _ => return Ok(()),
        };
        Err(TraceDefect::MissingColumn { column: missing.name() })
    }

    fn has(&self, column: Column) -> bool {
        self.of(column).is_some()
    }

    /// The missing column that a name stands for.
    fn meant_by(&self, words: &[String], expected: &Expected) -> Option<Column> {
        let is_read = |column: &Column| *column != Column::Kind || !expected.kinds.is_empty();
        let missing =
            || COLUMNS.iter().map(|(_, column)| *column).filter(|column| !self.has(*column)).filter(is_read);
        let misspelled = missing().filter(|column| column.is_misspelled_as(words));
        // `input_tokens` and `output_tokens` are near each other.
        let nearest = misspelled.min_by_key(|column| !column.is_also_called(words));
        nearest.or_else(|| {
            missing().find(|column| self.has_default(*column, expected) && column.is_also_called(words))
        })
    }

    /// Whether the scenario simulates a default if the trace lacks `column`.
    fn has_default(&self, column: Column, expected: &Expected) -> bool {
        let lacks_work = !self.has(Column::Work) && !self.has(Column::InputTokens) && !expected.states_work;
        match column {
            Column::Work => lacks_work,
            Column::InputTokens | Column::OutputTokens => {
                lacks_work || self.has(Column::Work) && expected.counts_tokens
            }
            Column::Arrival | Column::Problem | Column::Kind => true,
        }
    }
}

/// The words of a name in lowercase. `Work (ms)` and `workMs` have two.
fn words_of(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    for character in name.chars() {
        if character.is_uppercase() && spaced.ends_with(char::is_lowercase) {
            spaced.push(' ');
        }
        spaced.push(character);
    }
    let words = spaced.split(|character: char| !character.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}
