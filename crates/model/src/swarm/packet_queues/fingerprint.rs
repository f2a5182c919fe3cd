//! The 32 bits of a problem by which a search skips the packets that cannot match.

use ceiling_outcome::Signature;
use multiversion::multiversion;

use super::ring::BLOCK_LEN;

/// The fingerprints that may match a problem.
#[derive(Clone, Copy)]
pub(super) enum Near {
    /// The [folded] signatures within `distance_max` bits.
    Bits { folded: u32, distance_max: u32 },
    /// The [rounded] positions from `first` to `first + width`.
    Positions { first: u32, width: u32 },
}

impl Near {
    #[inline]
    pub(super) fn around(position: f64, radius: f64) -> Near {
        let first = rounded((position - radius).max(0.0));
        Near::Positions { first, width: rounded(position + radius) - first }
    }

    /// A bit mask of the slots that may match.
    #[inline(always)]
    pub(super) fn slots(self, fingerprints: &[u32; BLOCK_LEN]) -> u32 {
        match self {
            Near::Bits { folded, distance_max } => slots_within(fingerprints, folded, distance_max),
            Near::Positions { first, width } => slots_between(fingerprints, first, width),
        }
    }
}

/// The two halves of a signature, combined by xor. Two folded signatures differ in no more bits than the signatures do.
#[inline(always)]
pub(super) fn folded(signature: Signature) -> u32 {
    (signature.bits() >> 32) as u32 ^ signature.bits() as u32
}

/// The position of a query with less precision. Rounded positions sort as the positions do.
#[inline(always)]
pub(super) fn rounded(position: f64) -> u32 {
    (position as f32).to_bits()
}

#[multiversion(targets("x86_64+avx2+popcnt"))]
fn slots_within(fingerprints: &[u32; BLOCK_LEN], folded: u32, distance_max: u32) -> u32 {
    let mut near = 0;
    for (slot, other) in fingerprints.iter().enumerate() {
        near |= u32::from((other ^ folded).count_ones() <= distance_max) << slot;
    }
    near
}

#[multiversion(targets("x86_64+avx2+popcnt"))]
fn slots_between(fingerprints: &[u32; BLOCK_LEN], first: u32, width: u32) -> u32 {
    let mut near = 0;
    for (slot, other) in fingerprints.iter().enumerate() {
        near |= u32::from(other.wrapping_sub(first) <= width) << slot;
    }
    near
}
