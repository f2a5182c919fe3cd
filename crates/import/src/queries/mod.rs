//! Imports a user's embedded queries: fits the query generator, and writes a scenario, a report and pairs to judge.
//!
//! The texts appear only in the pairs.

mod json;
mod scenario;
mod text;
mod warnings;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_numbers::counted;
pub use ceiling_queries::{EmbeddingError, Judgement, Pair, Query, Sampler};
use ceiling_queries::{Fit, Sample};

use crate::error::ImportError;
use crate::read::input::{
    Judgements, PAIR_COLUMNS, QueryColumns, QueryRows, are_only_queries, read_judgements, read_queries,
};

/// The name of the format for `--as`.
pub const FORMAT: &str = "queries";

/// The options of an import of queries.
#[derive(Clone, Debug, Default)]
pub struct QueryImport {
    columns: QueryColumns,
}

impl QueryImport {
    /// Whether some of the files have queries, and none has the format of a recording.
    pub fn applies_to(paths: &[PathBuf]) -> bool {
        are_only_queries(paths)
    }

    /// Whether the file at `path` has a column of embeddings, whatever else it has.
    pub fn has_embeddings(path: &Path) -> bool {
        crate::read::input::has_queries(path)
    }

    /// Reads `column` from the column or key `name`.
    ///
    /// # Errors
    /// If `column` is not `embedding`, `text` or `label`.
    pub fn with_column(mut self, column: &str, name: &str) -> Result<Self, ImportError> {
        let given = match column {
            "embedding" => &mut self.columns.embedding,
            "text" => &mut self.columns.text,
            "label" => &mut self.columns.label,
            _ => return Err(ImportError::UnknownQueryColumn(column.to_owned())),
        };
        *given = Some(name.to_owned());
        Ok(self)
    }

    /// Fits the queries in `files`, with the judgements in the file of pairs `judged`.
    ///
    /// # Errors
    /// If a file cannot be read, the embeddings are unusable, or the pairs are not from these queries.
    pub fn run(&self, files: &[PathBuf], judged: Option<&Path>) -> Result<FittedQueries, ImportError> {
        let judgements = judged.map(judgements_in).transpose()?.unwrap_or_default();
        let name = files.first().map(|file| file.display().to_string()).unwrap_or_default();
        let source = Source::new(read_queries(files, &self.columns)?, &name)?;
        let judged = judged.map(|file| file.display().to_string()).unwrap_or_default();
        FittedQueries::new(Arc::new(source), &judgements, &judged)
    }
}

/// Whether the file at `path` is a file of pairs in which nothing is judged, so that replacing it loses no work.
pub fn has_only_unjudged_pairs(path: &Path) -> bool {
    read_judgements(path).is_ok_and(|all| all.decided.is_empty() && all.undecided_count == 0)
}

fn judgements_in(path: &Path) -> Result<Judgements, ImportError> {
    let judgements = read_judgements(path)?;
    if judgements.decided.is_empty() {
        let help = "write `yes` or `no` in `same_answer`";
        return Err(ImportError::file(path.display(), "no pair is judged", help));
    }
    Ok(judgements)
}

/// A sample, and the input that it is from.
#[derive(Debug)]
struct Source {
    sample: Sample,
    /// The counts of the input. Its sampler is empty.
    rows: QueryRows,
}

impl Source {
    fn new(mut rows: QueryRows, name: &str) -> Result<Source, ImportError> {
        let sample = std::mem::take(&mut rows.sampler).finish();
        Ok(Source { sample: sample.map_err(|cause| ImportError::file(name, &cause, cause.help()))?, rows })
    }

    /// The kinds of entries of which any were skipped.
    fn left_out(&self) -> Vec<Skipped> {
        let rows = &self.rows;
        let all = [
            Skipped {
                key: "without_embedding",
                count: rows.empty_count,
                noun: "row",
                why: "without an embedding",
            },
            Skipped {
                key: "unreadable",
                count: rows.unreadable_count,
                noun: "line",
                why: "without a complete JSON object",
            },
            Skipped { key: "totals", count: rows.total_count, noun: "row", why: "of totals" },
            Skipped { key: "files", count: rows.skipped_file_count, noun: "file", why: "without embeddings" },
        ];
        all.into_iter().filter(|skipped| skipped.count > 0).collect()
    }
}

/// The entries of the input that were skipped for one reason.
struct Skipped {
    /// Their name in the JSON report.
    key: &'static str,
    count: u64,
    noun: &'static str,
    why: &'static str,
}

impl Skipped {
    fn clause(&self) -> String {
        format!("skipped {} {}", counted(self.count, self.noun), self.why)
    }
}

/// The result of an import of queries.
#[derive(Clone, Debug)]
pub struct FittedQueries {
    source: Arc<Source>,
    fit: Fit,
    /// The pairs with a judgement such as "maybe".
    undecided_count: u64,
}

impl FittedQueries {
    /// Fits the queries that `sampler` has drawn from `row_count` rows.
    ///
    /// # Errors
    /// If there are too few, or if unrelated ones match.
    pub fn from_sampler(sampler: Sampler, row_count: u64) -> Result<Self, ImportError> {
        let source = Source::new(QueryRows { sampler, row_count, ..QueryRows::default() }, "the queries")?;
        FittedQueries::new(Arc::new(source), &Judgements::default(), "")
    }

    /// Fits the same queries with `judgements`.
    ///
    /// # Errors
    /// If a pair is not from these queries.
    pub fn with_judgements(&self, judgements: &[Judgement]) -> Result<Self, ImportError> {
        let judgements = Judgements { decided: judgements.to_vec(), undecided_count: 0 };
        FittedQueries::new(self.source.clone(), &judgements, "the judgements")
    }

    /// Fits the same queries with the judgements in a file of pairs.
    ///
    /// # Errors
    /// If the file cannot be read or has no judgement, or a pair is not from these queries.
    pub fn with_judged_file(&self, path: &Path) -> Result<Self, ImportError> {
        FittedQueries::new(self.source.clone(), &judgements_in(path)?, &path.display().to_string())
    }

    fn new(source: Arc<Source>, judgements: &Judgements, name: &str) -> Result<Self, ImportError> {
        let fit = Fit::new(&source.sample, &judgements.decided)
            .map_err(|cause| ImportError::file(name, &cause, cause.help()))?;
        Ok(FittedQueries { source, fit, undecided_count: judgements.undecided_count })
    }

    /// Whether judged pairs would say more about the wrong hits than is known.
    pub fn needs_judgements(&self) -> bool {
        self.fit.needs_judgements()
    }

    /// Up to 50 random hits between different queries.
    pub fn pairs(&self) -> Vec<Pair> {
        self.source.sample.pairs()
    }

    /// The pairs as CSV, with an empty column for the judgements. Without `has_texts`, only their rows identify them.
    pub fn pairs_table(&self, has_texts: bool) -> String {
        // A spreadsheet would evaluate a cell that starts like a formula. In some locales, a semicolon starts a cell.
        let quoted = |text: &String| {
            let text = if has_texts { text.replace(char::is_control, " ") } else { String::new() };
            let escaped = |part: &str| {
                let is_formula = part.trim_start_matches([' ', '"']).starts_with(['=', '+', '-', '@']);
                format!("{}{}", if is_formula { "'" } else { "" }, part.replace('"', "\"\""))
            };
            format!("\"{}\"", text.split(';').map(escaped).collect::<Vec<_>>().join(";"))
        };
        let line = |Pair { id, rows: [row, matched_row], texts }: &Pair| {
            format!(",{},{row},{matched_row},{id}\n", texts.each_ref().map(quoted).join(","))
        };
        let table =
            format!("{}\n{}", PAIR_COLUMNS.join(","), self.pairs().iter().map(line).collect::<String>());
        // Excel needs the byte order mark to read UTF-8.
        if table.is_ascii() { table } else { format!("\u{feff}{table}") }
    }
}
