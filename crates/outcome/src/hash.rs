//! The keyed 64-bit hash used by signatures and by the index's hash map.
//!
//! Signatures are stored and exchanged between programs, so this function must never change.

/// Stafford's mix 13, the finalizer of SplitMix64 (Steele, Lea, Flood 2014).
#[inline]
fn finalize(value: u64) -> u64 {
    let value = (value ^ (value >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    value ^ (value >> 31)
}

/// The hash of `value` under `key`.
#[inline]
pub(crate) fn keyed_hash(key: u64, value: u64) -> u64 {
    finalize(key ^ finalize(value.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15)))
}
