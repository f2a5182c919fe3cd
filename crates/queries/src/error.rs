//! The reasons why queries cannot be fitted. A message never quotes a query.

use thiserror::Error;

use crate::embedding::DIMENSION_MAX;
use crate::sample::QUERY_COUNT_MIN;

/// Why one embedding is unusable.
#[derive(Clone, Debug, Error, PartialEq)]
pub enum EmbeddingError {
    /// The value at this position, which starts at 1, is no number.
    #[error("value {0} of the embedding is not a number")]
    NotNumber(usize),
    /// The value at this position, which starts at 1, is NaN or infinite.
    #[error("value {0} of the embedding is NaN, infinite or missing")]
    NotFinite(usize),
    /// The text has `...` in place of most values.
    #[error("the embedding is abbreviated with `...`")]
    Abbreviated,
    /// The text has no closing bracket.
    #[error("the embedding has no closing bracket, so it is cut off")]
    Unclosed,
    /// The embedding is a list of lists.
    #[error("the embedding is a list of several vectors")]
    Nested,
    /// The embedding has no direction.
    #[error("all values of the embedding are zero")]
    Zero,
    /// The embedding has this length, which is too short or too long.
    #[error("the embedding has length {0}, but needs 2 to {DIMENSION_MAX} values")]
    Length(usize),
    /// The embeddings differ in length.
    #[error("the embedding has {found} values, but the first one has {expected}")]
    MixedLengths {
        /// The length of this embedding.
        found: usize,
        /// The length of the first one.
        expected: usize,
    },
}

impl EmbeddingError {
    /// Advice on how to fix the error.
    pub fn help(&self) -> &'static str {
        match self {
            Self::NotNumber(_) | Self::Length(_) => {
                "write each embedding as a list of numbers, such as [0.12, -0.03, 0.4]"
            }
            Self::NotFinite(_) | Self::Zero => "embed that query again, or remove it",
            Self::Abbreviated => "numpy and torch abbreviate long arrays; write `vector.tolist()` instead",
            Self::Unclosed => "a spreadsheet cuts a cell at 32,767 characters; export the embeddings again",
            Self::Nested => "pool the vectors of a query into one, such as their mean",
            Self::MixedLengths { .. } => {
                "embed all queries with the same model, and check that none is cut off"
            }
        }
    }
}

/// Why the queries as a whole are unusable.
#[derive(Clone, Debug, Error, PartialEq)]
pub enum SampleError {
    /// There is only this number of queries.
    #[error("a fit needs at least {QUERY_COUNT_MIN} queries with an embedding, but the input has {0}")]
    TooFew(usize),
    /// All embeddings have the same direction.
    #[error("all queries have the same embedding")]
    AllEqual,
    /// Random pairs have this mean cosine, which is above the lowest threshold.
    #[error("two random queries have a mean cosine of {0:.2}, so unrelated queries would match each other")]
    Alike(f64),
}

impl SampleError {
    /// Advice on how to fix the error.
    pub fn help(&self) -> &'static str {
        match self {
            Self::TooFew(_) => "use a random sample of 500 queries or more",
            Self::AllEqual => "check that each query's own text is passed to the embedding model",
            Self::Alike(_) => {
                "remove any common template before you embed the queries. Some models, such as E5, give all texts high \
                 cosines: use another model, or subtract the mean embedding, here and in your system"
            }
        }
    }
}

/// Why a judged pair does not belong to the queries. Each variant has the line of the pair.
#[derive(Clone, Debug, Error, PartialEq)]
pub enum JudgementError {
    /// The ID names a query that is not in the sample.
    #[error("line {0}: the pair is not from these queries")]
    Foreign(u64),
    /// The queries are not similar enough to be a hit.
    #[error("line {0}: the two queries do not match, so the pair was drawn with other embeddings")]
    Unmatched(u64),
    /// The row has the text of another pair.
    #[error("line {0}: the text belongs to another pair")]
    Shifted(u64),
    /// An earlier row has the opposite judgement.
    #[error("line {0}: an earlier line has the opposite judgement of this pair")]
    Contradicted(u64),
}

impl JudgementError {
    /// Advice on how to fix the error.
    pub fn help(&self) -> &'static str {
        match self {
            Self::Foreign(_) | Self::Unmatched(_) => {
                "import the queries and embeddings that the pairs were drawn from, and leave the column `pair` unchanged"
            }
            Self::Shifted(_) => "sort whole rows, not single columns",
            Self::Contradicted(_) => "remove one of the two lines",
        }
    }
}
