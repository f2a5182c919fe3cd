//! The keyed 64-bit hash behind signatures and the slots of the index.
//!
//! Signatures are stored and exchanged between programs, so this function must never change.

/// Stafford's mix 13, the finaliser of SplitMix64 (Steele, Lea, Flood 2014).
#[inline]
fn finalise(word: u64) -> u64 {
    let word = (word ^ (word >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let word = (word ^ (word >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    word ^ (word >> 31)
}

/// The hash of `word` under `key`.
#[inline]
pub(crate) fn keyed_hash(key: u64, word: u64) -> u64 {
    finalise(key ^ finalise(word.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15)))
}
