//! Reads tables and JSON with an embedding in each row, and samples the rows while it streams them.
//!
//! Texts identify repeats, ignoring case and spacing; without texts, equal embeddings do. Several labels are a list, or
//! separated by `|`. Rows without an embedding are skipped and counted. NaN, a zero vector or another length in the sample
//! is an error.

use std::io::Read;
use std::path::{Path, PathBuf};

use ceiling_queries::{EmbeddingError, Query, Sampler, parse_embedding, parse_number};
use ceiling_tables::{Table, excerpt};
use serde_json::Value;

use super::containers::{Content, each_content_below};
use super::detection::content_format;
use super::documents::{Broken, Documents, Flaw, Next};
use super::file_error::{FileError, FileResult};
use super::query_fields::{Fields, QueryColumns, folded, rows_of};
use super::query_syntax::{Syntax, no_column, no_embedding, syntax};
use crate::error::ImportError;
use crate::read::formats::ReadOptions;

/// A number with a decimal comma reads as a list of this many values.
const NUMBER_PART_COUNT_MAX: usize = 2;

/// The separators after an index, and the rows that show whether there is one.
const BARE_SEPARATORS: [char; 3] = [',', '\t', ' '];
const INDEX_ROW_COUNT: usize = 8;

/// The start of a file with queries that is checked for another format.
const PROBE_BYTES: u64 = 1 << 20;
/// The first cell of a spreadsheet's row of totals, folded.
const TOTAL_NAMES: [&str; 9] =
    ["total", "totals", "grandtotal", "sum", "average", "mean", "summe", "gesamt", "somme"];

#[derive(Debug, Default)]
pub(crate) struct QueryRows {
    pub(crate) sampler: Sampler,
    pub(crate) row_count: u64,
    /// The rows that were wanted for the sample, but have no embedding.
    pub(crate) empty_count: u64,
    /// The lines of JSON that are no complete object.
    pub(crate) unreadable_count: u64,
    /// The rows of totals at the end of a table, which `row_count` does not include.
    pub(crate) total_count: u64,
    /// The files in directories and archives that have no embeddings.
    pub(crate) skipped_file_count: u64,
    pub(crate) label_column: Option<String>,
    pub(crate) has_text_column: bool,
}

/// Whether some of the files have queries, and none has the format of a recording.
pub(crate) fn are_only_queries(paths: &[PathBuf]) -> bool {
    let mut has_queries = false;
    let all_visited = each_content_below(paths, &mut |name, content, _| {
        let options = ReadOptions::default();
        let is_recording = if syntax(content, &QueryColumns::default()).is_some() {
            has_queries = true;
            let mut start = Vec::new();
            let _ = content.open().map(|source| source.take(PROBE_BYTES).read_to_end(&mut start));
            content_format(&mut start, &options).is_ok()
        } else {
            content_format(content, &options).is_ok()
        };
        if is_recording { Err(FileError::new("", "").at(name)) } else { Ok(()) }
    });
    has_queries && all_visited.is_ok()
}

/// Whether the file at `path` has a column of embeddings, whatever else it has.
pub(crate) fn has_queries(mut path: &Path) -> bool {
    syntax(&mut path, &QueryColumns::default()).is_some()
}

pub(crate) fn read_queries(paths: &[PathBuf], columns: &QueryColumns) -> Result<QueryRows, ImportError> {
    let mut rows = QueryRows::default();
    each_content_below(paths, &mut |name, content, is_member| {
        let read = match syntax(content, columns) {
            Some(Syntax::Json) => rows.read_documents(content, columns),
            Some(Syntax::Table(header)) => rows.read_table(content, &header, columns),
            Some(Syntax::Bare) => rows.read_bare(content),
            None if is_member => {
                rows.skipped_file_count += 1;
                Ok(())
            }
            None => Err(no_embedding(content, columns)),
        };
        read.map_err(|error| error.at(name))
    })?;
    let found = [(&columns.text, rows.has_text_column), (&columns.label, rows.label_column.is_some())];
    let mut missing = found.into_iter().filter_map(|(given, is_found)| given.as_ref().filter(|_| !is_found));
    match missing.find(|name| !name.is_empty()).zip(paths.first()) {
        Some((name, path)) => Err(no_column(name).at(path.display())),
        None => Ok(rows),
    }
}

impl QueryRows {
    fn read_table(
        &mut self,
        content: &mut dyn Content,
        header: &[String],
        columns: &QueryColumns,
    ) -> FileResult {
        let fields = self.fields(header, columns)?.unwrap_or_default();
        let mut lines = content.lines()?;
        let mut table = Table::open(&mut lines, |names| (names == header).then(Vec::new))?;
        // Rows that are totals if no query follows them.
        let mut totals = Vec::new();
        while table.advance(&mut lines).map_err(|defect| FileError::from(defect).at_line(lines.line()))? {
            // Files that were concatenated repeat their header.
            let is_name = |(index, name)| table.field(index).trim_start_matches('\u{feff}') == name;
            if header.iter().map(String::as_str).enumerate().all(is_name) {
                continue;
            }
            let cells = || (0..header.len()).map(|index| Value::from(table.field(index))).collect::<Vec<_>>();
            if is_total(&table, &fields) && totals.len() < TOTAL_NAMES.len() {
                totals.push((cells(), lines.line()));
                continue;
            }
            for (cells, line) in totals.drain(..) {
                self.count(&fields, &|| cells.clone(), line)?;
            }
            self.count(&fields, &cells, lines.line())?;
        }
        self.total_count += totals.len() as u64;
        Ok(())
    }

    fn read_bare(&mut self, content: &mut dyn Content) -> FileResult {
        let fields = Fields { embedding: vec![0], ..Fields::default() };
        let has_index = has_index(content)?;
        let mut lines = content.lines()?;
        while lines.advance()? {
            let text = lines.text();
            let values = text
                .trim_start()
                .split_once(BARE_SEPARATORS)
                .filter(|_| has_index)
                .map_or(&*text, |(_, rest)| rest);
            if !text.starts_with('#') {
                self.count(&fields, &|| vec![Value::from(values)], lines.line())?;
            }
        }
        Ok(())
    }

    /// Counts a row, and adds its cells if the sample wants it.
    fn count(&mut self, fields: &Fields, cells: &dyn Fn() -> Vec<Value>, line: u64) -> FileResult {
        if self.sampler.wants(self.row_count) {
            self.add(fields, &cells().iter().collect::<Vec<&Value>>(), line)?;
        }
        self.row_count += 1;
        Ok(())
    }

    fn read_documents(&mut self, content: &mut dyn Content, columns: &QueryColumns) -> FileResult {
        let mut documents = Documents::new(content.lines()?);
        let mut names = Vec::new();
        let mut fields = None;
        // A line of a batch may have several queries, so it must be parsed to be counted.
        let mut may_be_batch = true;
        loop {
            if !may_be_batch && !self.sampler.wants(self.row_count) && documents.take_line(|_| true)? {
                self.row_count += 1;
                continue;
            }
            let object = match documents.advance()? {
                Next::End => return Ok(()),
                Next::Broken(Broken { flaw: Flaw::NotJson | Flaw::Truncated, .. }) => {
                    self.unreadable_count += 1;
                    continue;
                }
                Next::Broken(broken) => return Err(broken.into()),
                Next::Document(object) => object,
            };
            may_be_batch = object["response"].is_object() || object.get("custom_id").is_some();
            for (own_names, values) in rows_of(&object, columns) {
                if self.sampler.wants(self.row_count) {
                    if own_names != names {
                        fields = self.fields(&own_names, columns)?;
                        names = own_names;
                    }
                    self.add(fields.as_ref().unwrap_or(&Fields::default()), &values, documents.line())?;
                }
                self.row_count += 1;
            }
        }
    }

    /// Finds the fields among `names`, and notes which there are.
    fn fields(&mut self, names: &[String], columns: &QueryColumns) -> FileResult<Option<Fields>> {
        let Some(fields) = Fields::find(names, columns) else { return Ok(None) };
        if fields.is_ambiguous {
            let help = "choose one with `--column embedding=NAME`";
            return Err(FileError::new("several columns could be the embedding", help));
        }
        self.has_text_column |= fields.text.is_some();
        self.label_column = self.label_column.take().or(fields.label.map(|index| excerpt(&names[index])));
        Ok(Some(fields))
    }

    fn add(&mut self, fields: &Fields, values: &[&Value], line: u64) -> FileResult {
        let invalid = |error: EmbeddingError| FileError::new(error.to_string(), error.help()).at_line(line);
        let cells: Vec<&Value> = fields.embedding.iter().map(|index| values[*index]).collect();
        let embedding = match cells[..] {
            _ if cells.iter().all(|cell| is_missing(cell)) => {
                self.empty_count += 1;
                return Ok(());
            }
            [Value::String(text)] => parse_embedding(text),
            [Value::Array(list)] => match &list[..] {
                [Value::Array(inner)] => numbers(inner.iter()),
                [Value::Array(_), ..] => Err(EmbeddingError::Nested),
                _ => numbers(list.iter()),
            },
            _ => numbers(cells.iter().copied()),
        };
        let text = fields.text.map(|index| plain(values[index])).unwrap_or_default();
        let labels = fields.label.map(|index| labels(values[index])).unwrap_or_default();
        let query = Query { embedding: &embedding.map_err(invalid)?, text: &text, labels: &labels };
        self.sampler.add(self.row_count, query).map_err(invalid)
    }
}

/// Whether the first column of a table without a header numbers its rows, as pandas or `np.savetxt` writes it.
fn has_index(content: &mut dyn Content) -> FileResult<bool> {
    let mut lines = content.lines()?;
    let mut indices = Vec::new();
    let mut has_fractions = false;
    while indices.len() < INDEX_ROW_COUNT && lines.advance()? {
        let text = lines.text();
        if let Some((first, rest)) =
            text.trim_start().split_once(BARE_SEPARATORS).filter(|_| !text.starts_with('#'))
        {
            let index = first.parse::<f64>().ok().filter(|index| index.fract() == 0.0 && *index >= 0.0);
            indices.push(index.map(|index| index as u64));
            has_fractions |=
                parse_embedding(rest).is_ok_and(|values| values.iter().any(|value| value.fract() != 0.0));
        }
    }
    let Some(indices) = indices.into_iter().collect::<Option<Vec<u64>>>() else { return Ok(false) };
    let are_consecutive = indices.is_sorted_by(|one, next| one.checked_add(1) == Some(*next));
    Ok(indices.len() > 1 && (are_consecutive || has_fractions && indices.iter().any(|index| *index > 0)))
}

/// Whether the current row starts with a word such as "total", and has no list of numbers in one cell.
fn is_total(table: &Table, fields: &Fields) -> bool {
    let first = (0..table.names().len()).map(|index| table.field(index)).find(|cell| !cell.is_empty());
    let is_list = |index: &usize| {
        parse_embedding(table.field(*index)).is_ok_and(|values| values.len() > NUMBER_PART_COUNT_MAX)
    };
    TOTAL_NAMES.contains(&folded(first.unwrap_or_default()).trim_end_matches(':'))
        && !fields.embedding.iter().any(is_list)
}

fn is_missing(value: &Value) -> bool {
    match value {
        Value::String(text) => ["", "[]", "null", "NULL", "None", "NA", "\\N"].contains(&text.as_str()),
        Value::Array(list) => list.is_empty(),
        _ => value.is_null(),
    }
}

fn numbers<'v>(values: impl Iterator<Item = &'v Value>) -> Result<Vec<f64>, EmbeddingError> {
    let number = |value: &Value| match value {
        Value::String(text) => parse_number(text),
        Value::Null => Some(f64::NAN),
        _ => value.as_f64(),
    };
    let numbered = values.zip(1..);
    numbered.map(|(value, position)| number(value).ok_or(EmbeddingError::NotNumber(position))).collect()
}

fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Null => String::new(),
        _ => value.to_string(),
    }
}

/// The labels in a list, which may be text as JSON, Python, numpy or PostgreSQL writes it.
fn labels(value: &Value) -> Vec<String> {
    if let Value::Array(list) = value {
        return list.iter().map(plain).collect();
    }
    let text = plain(value);
    let inside = |open: char, close: char| text.strip_prefix(open)?.strip_suffix(close);
    let is_object = value.is_object() || text.starts_with('{') && text.contains(':');
    let Some(inside) = inside('[', ']').or_else(|| inside('{', '}')).filter(|_| !is_object) else {
        return vec![text];
    };
    let mut all = vec![String::new()];
    let mut quote = None;
    for character in inside.chars() {
        let last = all.len() - 1;
        match (quote, character) {
            (None, '"' | '\'') if all[last].trim().is_empty() => quote = Some(character),
            (None, ',') => all.push(String::new()),
            (Some(open), _) if open == character => {
                quote = None;
                all.push(String::new());
            }
            _ => all[last].push(character),
        }
    }
    all
}
