//! Detects how a file holds queries, and says why it has none.

use ceiling_queries::parse_embedding;
use ceiling_tables::{Table, excerpt};
use serde_json::Value;

use super::containers::{self, Content};
use super::detection::{REQUEST_LOG_HELP, first_byte};
use super::documents::{Broken, Documents, Flaw, Next};
use super::file_error::FileError;
use super::query_fields::{Fields, QueryColumns, is_query_text, rows_of};
use crate::read::formats::ReadOptions;

const PROBE_COUNT: usize = 20;
/// The fewest numbers in a row that are taken for an embedding without a header. Logs of numbers have fewer.
const BARE_COUNT_MIN: usize = 32;

const EMBEDDING_HELP: &str =
    "name the column with `--column embedding=NAME`; `ceiling.import_queries` in Python can embed texts";

/// Replaces the error of a content that is no recording, if it has queries. Extends it if there are only their texts.
pub(super) fn explained(error: FileError, content: &mut dyn Content, options: &ReadOptions) -> FileError {
    if !error.is_skippable || error.help == REQUEST_LOG_HELP {
        return error;
    }
    if syntax(content, &QueryColumns::default()).is_none() {
        let is_open = options.reader.is_none() && options.columns.is_empty();
        if !(is_open && error.is_foreign && has_texts(content) == Some(true)) {
            return error;
        }
        return FileError::foreign(
            format!("the file has texts, but no column `embedding`. As a recording, {}", error.message),
            format!("for queries, add their embeddings, or {EMBEDDING_HELP}. Otherwise, {}", error.help),
        );
    }
    FileError::foreign(
        "the file has queries with embeddings, but no recording of a system",
        "fit it by itself with `ceiling import FILE --out queries.toml`, or `ceiling.import_queries` in Python. Then use \
         `ceiling run queries.toml`, or `ceiling plan RECORDING --queries queries.toml`",
    )
}

/// Whether the first object, or a possible header, has a name such as `query`.
fn has_texts(content: &mut dyn Content) -> Option<bool> {
    containers::head_text(&containers::head(content.open().ok()?).ok()?).ok()?;
    if let Next::Document(object) = Documents::new(content.lines().ok()?).advance().ok()? {
        return Some(object.as_object()?.keys().any(|key| is_query_text(key)));
    }
    let headers = Table::headers(&mut content.lines().ok()?);
    Some(headers.iter().flat_map(|(_, names)| names).any(|name| is_query_text(name)))
}

pub(super) enum Syntax {
    Json,
    /// A table with this header.
    Table(Vec<String>),
    /// An embedding on each line and no header, as `np.savetxt` writes them.
    Bare,
}

/// `None` if the content has no embeddings.
pub(super) fn syntax(content: &mut dyn Content, columns: &QueryColumns) -> Option<Syntax> {
    containers::head_text(&containers::head(content.open().ok()?).ok()?).ok()?;
    let first_byte = first_byte(content.lines().ok()?).ok()?;
    // JSON may start with a comment or a Markdown fence, and so may a table.
    if b"{[#/`".contains(&first_byte) {
        let mut documents = Documents::new(content.lines().ok()?);
        let has_embedding = |(names, _): &(Vec<String>, Vec<&Value>)| Fields::find(names, columns).is_some();
        for _ in 0..PROBE_COUNT {
            match documents.advance().ok()? {
                Next::Document(object) if rows_of(&object, columns).iter().any(has_embedding) => {
                    return Some(Syntax::Json);
                }
                Next::Broken(Broken { flaw: Flaw::TooLarge, .. }) | Next::End => break,
                _ => (),
            }
        }
    }
    if !matches!(first_byte, b'{' | b'[')
        && let Some(names) = header(content, columns)
    {
        return Some(Syntax::Table(names));
    }
    let mut lines = content.lines().ok()?;
    while first_byte != b'{' && columns.embedding.is_none() && lines.advance().ok()? {
        if !lines.bytes().starts_with(b"#") {
            return is_bare(&lines.text()).then_some(Syntax::Bare);
        }
    }
    None
}

fn header(content: &mut dyn Content, columns: &QueryColumns) -> Option<Vec<String>> {
    let headers = Table::headers(&mut content.lines().ok()?).into_iter();
    let headers =
        headers.filter(|(_, names)| Fields::find(names, columns).is_some() && !is_bare(&names.join(" ")));
    // A single field may be a title.
    let is_single = |names: &[String]| names.iter().filter(|name| !name.is_empty()).count() == 1;
    headers.min_by_key(|(line, names)| (is_single(names), *line)).map(|(_, names)| names)
}

/// Whether a line is only an embedding. Consecutive integers are a header, as pandas writes it.
fn is_bare(line: &str) -> bool {
    let is_numeric = line.bytes().all(|byte| b"0123456789+-.eEnaif,; \t[]".contains(&byte));
    if !is_numeric {
        return false;
    }
    let mut values = parse_embedding(line).unwrap_or_default();
    values.sort_unstable_by(f64::total_cmp);
    values.len() >= BARE_COUNT_MIN && values.windows(2).any(|pair| (pair[1] - pair[0] - 1.0).abs() > 1e-9)
}

pub(super) fn no_embedding(content: &mut dyn Content, columns: &QueryColumns) -> FileError {
    let head = content.open().and_then(containers::head);
    match (head.and_then(|head| containers::head_text(&head)), &columns.embedding) {
        (Err(error), _) => error,
        (Ok(_), Some(name)) => no_column(name),
        (Ok(_), None) => FileError::new(
            "there is no column `embedding`, and there are no numbered columns such as `e0`, `e1`",
            EMBEDDING_HELP,
        ),
    }
}

pub(super) fn no_column(name: &str) -> FileError {
    FileError::new(format!("there is no column `{}`", excerpt(name)), "spell the name as in the file")
}
