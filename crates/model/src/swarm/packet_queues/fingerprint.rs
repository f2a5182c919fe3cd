//! The 32 bits of a problem by which a search skips the packets that cannot match.

use ceiling_outcome::Signature;
use wide::i8x16;

use super::ring::BLOCK_LEN;

/// The fingerprints that may match a problem.
pub(super) trait Near: Copy {
    /// A bit mask of the slots that may match.
    fn slots(self, fingerprints: &[u32; BLOCK_LEN]) -> u32;
}

/// The [folded] signatures within `distance_max` bits.
#[derive(Clone, Copy)]
pub(super) struct NearBits {
    folded: u32,
    distance_max: i8,
}

/// The [rounded] positions from `first` to `first + width`.
#[derive(Clone, Copy)]
pub(super) struct NearPositions {
    first: u32,
    width: u32,
}

impl NearBits {
    #[inline(always)]
    pub(super) fn new(signature: Signature, distance_max: u32) -> Self {
        NearBits { folded: folded(signature), distance_max: distance_max as i8 }
    }
}

impl NearPositions {
    #[inline(always)]
    pub(super) fn new(position: f64, radius: f64) -> Self {
        let first = rounded((position - radius).max(0.0));
        NearPositions { first, width: rounded(position + radius) - first }
    }
}

impl Near for NearBits {
    #[inline(always)]
    fn slots(self, fingerprints: &[u32; BLOCK_LEN]) -> u32 {
        slots_within(fingerprints, self.distance_max, |other| (other ^ self.folded).count_ones())
    }
}

impl Near for NearPositions {
    #[inline(always)]
    fn slots(self, fingerprints: &[u32; BLOCK_LEN]) -> u32 {
        slots_within(fingerprints, 0, |other| u32::from(other.wrapping_sub(self.first) > self.width))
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

/// A bit mask of the slots whose `distance`, which is below 128, is at most `distance_max`.
#[inline(always)]
fn slots_within(fingerprints: &[u32; BLOCK_LEN], distance_max: i8, distance: impl Fn(u32) -> u32) -> u32 {
    let mut distances = [0; BLOCK_LEN];
    for (slot, fingerprint) in distances.iter_mut().zip(fingerprints) {
        *slot = distance(*fingerprint) as i8;
    }
    let (halves, _) = distances.as_chunks();
    let beyond = |half: usize| i8x16::from(halves[half]).simd_gt(i8x16::splat(distance_max)).to_bitmask();
    !(beyond(0) | beyond(1) << 16)
}
