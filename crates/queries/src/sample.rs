//! Draws a random sample of bounded size from a stream of rows.

use std::collections::BTreeMap;

use ceiling_core::random::mixed;

use crate::THRESHOLDS;
use crate::embedding::{cosine, mean_cosine, unit_vector};
use crate::error::{EmbeddingError, SampleError};
use crate::neighbors::Neighbors;

/// The fewest queries of a fit.
pub(crate) const QUERY_COUNT_MIN: usize = 50;
/// The most queries of a fit, whose time grows with their square.
const QUERY_COUNT_MAX: usize = 10_000;
/// The most characters that are retained of a text.
const CHARACTER_COUNT_MAX: usize = 2_000;
/// The most labels that are retained of a query.
const LABEL_COUNT_MAX: usize = 256;
/// Equal texts whose embeddings have a lower cosine are different queries.
const IDENTICAL_COSINE_MIN: f64 = 0.98;

const PRIORITY_KEY: u64 = 1;

/// One row of the input.
#[derive(Clone, Copy, Debug)]
pub struct Query<'row> {
    /// The embedding, of any length.
    pub embedding: &'row [f64],
    /// The text; empty if it is unknown.
    pub text: &'row str,
    /// The labels of the correct answers. Each may be several, separated by `|`.
    pub labels: &'row [String],
}

/// A query of the sample.
#[derive(Clone, Debug)]
pub(crate) struct Member {
    pub(crate) row_index: u64,
    pub(crate) vector: Vec<i16>,
    pub(crate) text: String,
    /// Equal for identical queries: the hash of the text, or else of the vector.
    pub(crate) identity: u64,
    /// The hashes of the labels, sorted.
    pub(crate) labels: Vec<u64>,
}

/// Gives each row a random priority, and retains the first rows by priority.
#[derive(Debug, Default)]
pub struct Sampler {
    members: BTreeMap<u64, Member>,
    dimension: Option<usize>,
}

impl Sampler {
    /// The indexes of the rows that are retained among `row_count`, in order. Only these need an embedding.
    pub fn retained_rows(row_count: u64) -> Vec<u64> {
        let mut rows: Vec<u64> = (0..row_count).collect();
        rows.sort_by_cached_key(|row_index| mixed(PRIORITY_KEY, *row_index));
        rows.truncate(QUERY_COUNT_MAX);
        rows.sort_unstable();
        rows
    }

    /// Whether this row would enter the sample. Other rows need not be parsed.
    pub fn wants(&self, row_index: u64) -> bool {
        let is_later = |(priority, _): (&u64, _)| *priority > mixed(PRIORITY_KEY, row_index);
        self.members.len() < QUERY_COUNT_MAX || self.members.last_key_value().is_some_and(is_later)
    }

    /// Offers a row.
    ///
    /// # Errors
    /// If its embedding has no direction, or another length than the first one.
    pub fn add(&mut self, row_index: u64, query: Query<'_>) -> Result<(), EmbeddingError> {
        let found = query.embedding.len();
        let expected = *self.dimension.get_or_insert(found);
        if found != expected {
            return Err(EmbeddingError::MixedLengths { found, expected });
        }
        let (vector, text) = (unit_vector(query.embedding)?, query.text.trim());
        let labels = query.labels.iter().flat_map(|labels| labels.split('|')).filter_map(label_hash);
        let mut labels: Vec<u64> = labels.take(LABEL_COUNT_MAX).collect();
        labels.sort_unstable();
        let identity = if text.is_empty() { vector_hash(&vector) } else { text_hash(text) };
        let member = Member { row_index, vector, text: shortened(text), identity, labels };
        self.members.insert(mixed(PRIORITY_KEY, row_index), member);
        if self.members.len() > QUERY_COUNT_MAX {
            self.members.pop_last();
        }
        Ok(())
    }

    /// Compares all queries of the sample with each other.
    ///
    /// # Errors
    /// If there are too few, or if unrelated ones match.
    pub fn finish(self) -> Result<Sample, SampleError> {
        let mut members: Vec<Member> = self.members.into_values().collect();
        if members.len() < QUERY_COUNT_MIN {
            return Err(SampleError::TooFew(members.len()));
        }
        let vectors: Vec<&[i16]> = members.iter().map(|member| &member.vector[..]).collect();
        let mean_cosine = mean_cosine(&vectors);
        if mean_cosine >= THRESHOLDS[0] {
            let are_equal = vectors.iter().all(|vector| *vector == vectors[0]);
            return Err(if are_equal { SampleError::AllEqual } else { SampleError::Alike(mean_cosine) });
        }
        let neighbors = Neighbors::among_first(&vectors);
        members.truncate(neighbors.query_count());
        let ambiguous_text_count = separate_ambiguous_texts(&mut members);
        Ok(Sample { members, neighbors, mean_cosine, ambiguous_text_count })
    }
}

/// A random sample of queries, in random order.
#[derive(Debug)]
pub struct Sample {
    pub(crate) members: Vec<Member>,
    pub(crate) neighbors: Neighbors,
    pub(crate) mean_cosine: f64,
    /// The queries that have the text of another one, but not its embedding.
    pub(crate) ambiguous_text_count: usize,
}

impl Sample {
    /// The number of queries.
    pub fn query_count(&self) -> usize {
        self.members.len()
    }

    /// The number of queries with a label.
    pub fn labeled_count(&self) -> usize {
        self.members.iter().filter(|member| !member.labels.is_empty()).count()
    }

    /// The length of the embeddings.
    pub fn dimension(&self) -> usize {
        self.members[0].vector.len()
    }

    /// The mean cosine of all pairs.
    pub fn mean_cosine(&self) -> f64 {
        self.mean_cosine
    }
}

/// Gives another identity to each query whose embedding differs from the first one of its text, and counts them.
fn separate_ambiguous_texts(members: &mut [Member]) -> usize {
    let (mut firsts, mut count) = (BTreeMap::new(), 0);
    for index in 0..members.len() {
        let first = *firsts.entry(members[index].identity).or_insert(index);
        if cosine(&members[first].vector, &members[index].vector) < IDENTICAL_COSINE_MIN {
            members[index].identity ^= vector_hash(&members[index].vector);
            count += 1;
        }
    }
    count
}

/// Ignores letter case, and the kind and amount of white space.
pub(crate) fn text_hash(text: &str) -> u64 {
    let characters = text.split_whitespace().flat_map(|word| word.chars().chain([' ']));
    characters.flat_map(char::to_lowercase).map(u64::from).fold(0, mixed)
}

fn vector_hash(vector: &[i16]) -> u64 {
    vector.iter().map(|value| u64::from(value.cast_unsigned())).fold(1, mixed)
}

/// `None` for the ways in which programs write a missing value.
fn label_hash(label: &str) -> Option<u64> {
    let label = label.trim();
    let missing = ["", "null", "NULL", "None", "nan", "NaN", "NA", "<NA>", "N/A", "n/a", "#N/A", "\\N", "-"];
    // A column of integers with gaps becomes one of floats.
    let whole = label.strip_suffix(".0").filter(|whole| whole.parse::<i64>().is_ok());
    (!missing.contains(&label)).then(|| text_hash(whole.unwrap_or(label)))
}

/// Cuts out the middle of a long text.
fn shortened(text: &str) -> String {
    let start = |(index, _): (usize, char)| index;
    let head_end = text.char_indices().nth(CHARACTER_COUNT_MAX / 2).map(start);
    match head_end.zip(text.char_indices().nth_back(CHARACTER_COUNT_MAX / 2).map(start)) {
        Some((head_end, tail_start)) if head_end < tail_start => {
            format!("{} […] {}", &text[..head_end], &text[tail_start..])
        }
        _ => text.to_owned(),
    }
}
