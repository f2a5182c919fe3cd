//! Validates vectors, scales them to length 1, and computes their cosines.

use multiversion::multiversion;

use super::error::RouterError;
use super::router::VectorRouter;

/// The cosine of two vectors, from −1 to 1, exactly as a [`VectorRouter`] computes it.
///
/// # Errors
///
/// Returns an error if the lengths differ, or if a vector is empty, too long, zero or not finite.
pub fn cosine(one: &[f32], other: &[f32]) -> Result<f64, RouterError> {
    let (one, other) = (normalized(one)?, normalized(other)?);
    check_dimension(one.len(), other.len())?;
    Ok(unit_cosine(&one, &other))
}

pub(super) fn check_dimension(expected: usize, found: usize) -> Result<(), RouterError> {
    if found == expected { Ok(()) } else { Err(RouterError::MixedDimensions { expected, found }) }
}

/// Scales a vector to length 1.
pub(super) fn normalized(vector: &[f32]) -> Result<Box<[f32]>, RouterError> {
    if !(1..=VectorRouter::DIMENSION_MAX).contains(&vector.len()) {
        return Err(RouterError::DimensionOutOfRange);
    }
    if let Some(index) = vector.iter().position(|number| !number.is_finite()) {
        return Err(RouterError::NotFinite(index));
    }
    let length = length(vector);
    if length == 0.0 {
        return Err(RouterError::ZeroVector);
    }
    Ok(vector.iter().map(|number| (f64::from(*number) / length) as f32).collect())
}

/// The Euclidean length. In `f64`, the square of an `f32` neither overflows nor underflows.
pub(super) fn length(vector: &[f32]) -> f64 {
    vector.iter().map(|number| f64::from(*number) * f64::from(*number)).sum::<f64>().sqrt()
}

/// The cosine of two vectors of length 1. Unlike a dot product, it is exactly 1 for equal vectors.
pub(super) fn unit_cosine(one: &[f32], other: &[f32]) -> f64 {
    (1.0 - f64::from(squared_distance(one, other)) / 2.0).max(-1.0)
}

/// The order of the additions is fixed, so the result is the same on every processor.
#[multiversion(targets("x86_64+avx2"))]
pub(super) fn squared_distance(one: &[f32], other: &[f32]) -> f32 {
    const LANE_COUNT: usize = 32;
    let (one_chunks, one_rest) = one.as_chunks::<LANE_COUNT>();
    let (other_chunks, other_rest) = other.as_chunks::<LANE_COUNT>();
    let mut sums = [0.0; LANE_COUNT];
    for (one, other) in one_chunks.iter().zip(other_chunks) {
        for lane in 0..LANE_COUNT {
            let difference = one[lane] - other[lane];
            sums[lane] += difference * difference;
        }
    }
    let rest = one_rest.iter().zip(other_rest).map(|(one, other)| (one - other) * (one - other));
    sums.into_iter().chain(rest).sum()
}
