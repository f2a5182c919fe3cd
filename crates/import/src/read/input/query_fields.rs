//! Finds the embedding, the text and the label among the columns of a table or the keys of an object.

use std::collections::BTreeMap;

use serde_json::Value;

/// The names of each column in lowercase and without separators, the best first.
const EMBEDDING_NAMES: &[&str] = &["embedding", "embeddings", "vector", "vectors", "emb", "vec", "embed"];
/// The endings of a longer name of an embedding.
const EMBEDDING_ENDINGS: &[&str] = &["embedding", "embeddings", "vector"];
const TEXT_NAMES: &[&str] = &[
    "text",
    "query",
    "question",
    "prompt",
    "querytext",
    "request",
    "utterance",
    "sentence",
    "input",
    "message",
    "content",
    "document",
    "texts",
];
const LABEL_NAMES: &[&str] =
    &["label", "labels", "answerlabel", "answerid", "intent", "answer", "answers", "category", "class"];

/// The fewest numbered columns that are taken for an embedding, unless their name says so.
const NUMBERED_COUNT_MIN: usize = 8;
/// The fewest numbered columns of an embedding if their name says so.
const NAMED_COUNT_MIN: usize = 2;

/// The columns that the user has named.
#[derive(Clone, Debug, Default)]
pub(crate) struct QueryColumns {
    pub(crate) embedding: Option<String>,
    pub(crate) text: Option<String>,
    /// An empty name stands for no labels.
    pub(crate) label: Option<String>,
}

/// The indexes of the columns of a query.
#[derive(Clone, Debug, Default)]
pub(super) struct Fields {
    /// One column with all values, or a column for each.
    pub(super) embedding: Vec<usize>,
    /// Whether another column could be the embedding as well.
    pub(super) is_ambiguous: bool,
    pub(super) text: Option<usize>,
    pub(super) label: Option<usize>,
}

impl Fields {
    /// `None` if `names` have no embedding.
    pub(super) fn find(names: &[String], columns: &QueryColumns) -> Option<Fields> {
        let folded_names: Vec<String> = names.iter().map(|name| folded(name)).collect();
        let position = |wanted: &str| folded_names.iter().position(|name| name == wanted && !name.is_empty());
        let find = |given: &Option<String>, known: &[&str]| match given {
            Some(name) => position(&folded(name)),
            None => known.iter().copied().find_map(position),
        };
        // Such as `ada_embedding`. A name with other characters is a title, or a row split at the wrong separator.
        let is_qualified = |index: &usize| {
            names[*index].chars().all(|one| one.is_alphanumeric() || "_.-".contains(one))
                && EMBEDDING_ENDINGS.iter().any(|ending| folded_names[*index].ends_with(ending))
        };
        let qualified: Vec<usize> = (0..names.len()).filter(is_qualified).collect();
        let given = columns.embedding.as_deref().map(folded);
        // Without an ID, `values` could be anything.
        let of_pinecone = position("id").and(position("values")).filter(|_| given.is_none());
        let (embedding, is_ambiguous) = match find(&columns.embedding, EMBEDDING_NAMES) {
            Some(index) => (vec![index], folded_names[index + 1..].contains(&folded_names[index])),
            None if given.is_none() && !qualified.is_empty() => (vec![qualified[0]], qualified.len() > 1),
            None => numbered(&folded_names, given.as_deref()).or(of_pinecone.map(|at| (vec![at], false)))?,
        };
        let text = find(&columns.text, TEXT_NAMES);
        let label = find(&columns.label, LABEL_NAMES);
        Some(Fields { embedding, is_ambiguous, text, label })
    }
}

/// The first run of columns with one prefix and consecutive numbers from 0 or 1, and whether there are several.
fn numbered(names: &[String], given_prefix: Option<&str>) -> Option<(Vec<usize>, bool)> {
    let mut groups: BTreeMap<&str, BTreeMap<usize, usize>> = BTreeMap::new();
    for (index, name) in names.iter().enumerate() {
        let prefix = name.trim_end_matches(|one: char| one.is_ascii_digit());
        if let Ok(number) = name[prefix.len()..].parse() {
            groups.entry(prefix).or_default().insert(number, index);
        }
    }
    let is_embedding = |(prefix, columns): &(&str, BTreeMap<usize, usize>)| {
        let is_named = given_prefix.is_some() || *prefix == "e" || EMBEDDING_NAMES.contains(prefix);
        let first = columns.keys().next().copied().filter(|first| *first <= 1);
        given_prefix.is_none_or(|given| given == *prefix)
            && columns.len() >= if is_named { NAMED_COUNT_MIN } else { NUMBERED_COUNT_MIN }
            && first.is_some_and(|first| columns.keys().copied().eq(first..first + columns.len()))
    };
    let mut found = groups.into_iter().filter(is_embedding);
    Some((found.next()?.1.into_values().collect(), found.next().is_some()))
}

/// Whether `name` is that of a query's text, and unusual in a log.
pub(super) fn is_query_text(name: &str) -> bool {
    let name = folded(name);
    TEXT_NAMES.contains(&&*name) && !["request", "input", "message", "content"].contains(&&*name)
}

/// `Answer ID`, `answer_id` and `answerId` are the same name. numpy puts `# ` before the first name of a header.
pub(super) fn folded(name: &str) -> String {
    let is_separator = |one: &char| one.is_whitespace() || "_-.[]#".contains(*one);
    name.chars().filter(|one| !is_separator(one)).flat_map(char::to_lowercase).collect()
}

/// The rows in an object: one, one for each embedding in a line of OpenAI's batch output, or those of a data frame.
pub(super) fn rows_of<'v>(object: &'v Value, columns: &QueryColumns) -> Vec<(Vec<String>, Vec<&'v Value>)> {
    // pandas' `orient="split"` has the names once, and a list for each row.
    if let (Some(names), Some(rows)) = (object["columns"].as_array(), object["data"].as_array()) {
        let names: Vec<String> =
            names.iter().map(|name| name.as_str().map_or_else(|| name.to_string(), str::to_owned)).collect();
        return rows
            .iter()
            .map(|row| (names.clone(), (0..names.len()).map(|index| &row[index]).collect()))
            .collect();
    }
    let (names, values) = flattened(object, columns);
    if let Some(rows) = rows_of_frame(&names, &values, columns) {
        return rows;
    }
    let entries = object["response"]["body"]["data"].as_array().into_iter().flatten();
    let embeddings: Vec<&Value> = entries.filter_map(|entry| entry.get("embedding")).collect();
    if embeddings.is_empty() || Fields::find(&names, columns).is_some() {
        return vec![(names, values)];
    }
    let names = [names, vec!["embedding".to_owned()]].concat();
    embeddings.into_iter().map(|embedding| (names.clone(), [&values[..], &[embedding]].concat())).collect()
}

/// The rows of a frame that pandas has written by columns. Each column then maps the index of a row to its value.
fn rows_of_frame<'v>(
    names: &[String],
    values: &[&'v Value],
    columns: &QueryColumns,
) -> Option<Vec<(Vec<String>, Vec<&'v Value>)>> {
    if !values.iter().all(|value| value.is_object()) {
        return None;
    }
    let first = values[*Fields::find(names, columns)?.embedding.first()?].as_object()?;
    let mut keys: Vec<&String> = first.keys().collect();
    keys.sort_by_key(|key| key.parse::<u64>().ok());
    let row = |key: &String| (names.to_vec(), values.iter().map(|column| &column[key]).collect());
    Some(keys.into_iter().map(row).collect())
}

/// The names and the values of an object's fields. A path that the user has named, such as `metadata.text`, is a field too.
fn flattened<'v>(object: &'v Value, columns: &QueryColumns) -> (Vec<String>, Vec<&'v Value>) {
    // Pinecone has the text and the label in `metadata`.
    let metadata = object["metadata"].as_object().filter(|_| object["values"].is_array());
    let own =
        object.as_object().into_iter().chain(metadata).flatten().map(|(key, value)| (key.clone(), value));
    let paths = [&columns.embedding, &columns.text, &columns.label].into_iter().flatten();
    let paths = paths.filter(|path| path.contains('.') && object.get(path).is_none());
    own.chain(paths.filter_map(|path| Some((path.clone(), crate::read::fields::at(object, path)?)))).unzip()
}
