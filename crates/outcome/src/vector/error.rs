//! The errors of the vector router.

use super::router::VectorRouter;
use crate::packet::PacketError;

/// An error from a call of a [`VectorRouter`]. The call has changed nothing.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum RouterError {
    /// The policy's threshold is not from 0 to 1.
    #[error("the cosine threshold must be from 0 to 1, but is {0}")]
    ThresholdOutOfRange(f64),
    /// The policy's capacity is zero.
    #[error("the capacity must be 1 or more")]
    NoCapacity,
    /// The vector is empty, or has more than [`VectorRouter::DIMENSION_MAX`] numbers.
    #[error("a vector must have 1 to {} numbers", VectorRouter::DIMENSION_MAX)]
    DimensionOutOfRange,
    /// The vector has another length than the vectors that it is compared with.
    #[error(
        "the vector has {found} numbers, but the others have {expected}; use one embedding model for all"
    )]
    MixedDimensions {
        /// The length of the other vectors.
        expected: usize,
        /// The length of this vector.
        found: usize,
    },
    /// The number at this index of the vector is infinite or not a number.
    #[error("the vector is NaN or infinite at index {0}")]
    NotFinite(usize),
    /// All numbers of the vector are zero.
    #[error("the vector is zero, so it has no cosine with any other")]
    ZeroVector,
    /// The agent name, the confidence or an adjustment is invalid.
    #[error(transparent)]
    InvalidSolution(#[from] PacketError),
    /// The input was not written by a vector router.
    #[error("the input is not a saved router or an encoded outcome")]
    UnknownFormat,
    /// The input is an [`OutcomePacket`](crate::OutcomePacket).
    #[error(
        "the input is a packet, which has no vector, key or scope; emit the outcome with a `VectorRouter`"
    )]
    PacketWithoutVector,
    /// The input has this version of the format, which this library cannot read.
    #[error("the input has format version {0}; read it with a newer version of this library")]
    UnknownVersion(u32),
    /// The input ends early, after this number of bytes.
    #[error("the input is truncated after {0} bytes")]
    Truncated(usize),
    /// The input does not match its checksum, or its content is invalid.
    #[error("the input is corrupted")]
    Corrupted,
    /// A message has this number of outcomes, instead of one.
    #[error("the input is a saved router with {0} outcomes; read it with `load`")]
    NotOneOutcome(usize),
    /// The input has the vectors of another embedding model.
    #[error("the vectors are from the model {found:?}, but this router has the model {expected:?}")]
    OtherModel {
        /// The model of this router.
        expected: String,
        /// The model of the input.
        found: String,
    },
    /// The outcome does not belong to this scope, which the receiver requires.
    #[error("the outcome does not belong to the scope {0:?}")]
    OtherScope(String),
}
